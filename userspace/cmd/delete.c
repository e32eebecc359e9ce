// SPDX-License-Identifier: GPL-2.0
/* delete: end a volume of a pool, and free its copies. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../module/volume.h"
#include "../pool/fence.h"
#include "../pool/orders.h"
#include "../pool/store.h"
#include "pools.h"
#include "verbs.h"

#define PATIENCE_MS	60000

/* The users that @arg lists are fenced. */
static int enter_deletion(struct pool *p, void *arg)
{
	const struct pool_volume *v = arg;
	int err = order_delete(p->catalog, v->uuid, v->user, v->nr_users);

	return err != -EBUSY ? pool_refused(p, v->name, err) :
	       fail(REFUSED(IN_USE), "%s/%s was attached just now, and stays; 'raftblk status %s' says where",
		    p->name, v->name, p->name);
}

/* How many machines that answer have not freed their part? */
static u32 count_left(const struct pool *p, const struct pool_volume *v)
{
	u32 left = 0;

	volume_for_each_place(place, v)
		left += sight_hears(p->sight, place->machine);
	return left;
}

void pooled_await_freed(struct pool *p, const struct pool_volume *v)
{
	struct pool_volume rest = *v;
	u64 until = now_ms() + PATIENCE_MS;

	while (count_left(p, &rest) && now_ms() < until) {
		const struct pool_volume *now = pool_poll_volume(p, &rest);

		rest = now ? *now : (struct pool_volume){ .nr_places = 0 };
		progress_show("freeing copies", v->nr_places - min(v->nr_places, rest.nr_places),
			      v->nr_places, false);
	}
	progress_end();
	if (rest.nr_places) {
		fputs("Some machines will free their copies later:\n", stderr);
		volume_for_each_place(place, &rest)
			pool_tell_trouble(p, place->machine);
	}
}

/* ---- those who have attached it ---- */

static int refuse_if_attached(const struct pool *p, const struct pool_volume *v)
{
	char host[ADDRESS_HOST];

	for (u32 i = 0; i < v->nr_users; i++)
		if (v->user[i] != p->self && pool_hears(p, v->user[i]))
			return fail(REFUSED(IN_USE), "%s/%s is attached on %s; first run 'raftblk detach %s/%s' there",
				    p->name, v->name, pool_host(p, v->user[i], host), p->name,
				    v->name);
	return EXIT_OK;
}

/* A machine that the pool does not hear may still reach the volume. */
static int fence_users(struct pool *p, const struct pool_volume *v, bool force)
{
	char host[ADDRESS_HOST];

	for (u32 i = 0; i < v->nr_users; i++) {
		int err = pool_fence(p, v, v->user[i], !force);

		pool_host(p, v->user[i], host);
		if (!err)
			fprintf(stderr, "%s has attached the volume, and is fenced until 'raftblk unfence'\n", host);
		else if (force)
			return EXIT_OK;
		else if (err == -EBUSY)
			return pool_refuse_unheard(p, v, v->user[i], "give --force");
		else
			return fail(with_cause(code_of(-err), RAFTBLK_REFUSAL_IN_USE), "%s/%s is attached on %s, which does not answer and cannot "
				    "be fenced: %s. --force deletes the volume anyway", p->name, v->name, host,
				    p->nl->error);
	}
	return EXIT_OK;
}

static int delete_in(struct pool *p, const char *volume, const struct args *a, void *arg)
{
	bool force = a->opt[OPT_FORCE];
	struct pool_volume v;
	char warning[160];
	int ret;

	(void)arg;
	if (!volume)
		return fail(EXIT_USAGE, "name the volume, as in '%s/NAME'. To end the pool itself, run "
			    "'raftblk down %s' and 'raftblk wipe' on each machine", p->name, p->name);
	ret = pool_check_member(p) ?: pool_find_volume(p, volume, &v) ?:
	      pool_refused(p, volume, volume_is_kept(p->catalog, &v) ? -ENOTEMPTY : 0) ?:
	      force ? EXIT_OK : refuse_if_attached(p, &v);
	snprintf(warning, sizeof(warning), "This destroys all data of %s/%s, on all machines.", p->name,
		 volume);
	if (!ret && !a->opt[OPT_YES])
		ret = confirm_if_terminal(warning, "volume", volume);
	if (!ret && volume_has_user(&v, p->self)) {
		ret = pooled_end_device(p, volume, a);
		volume_user_remove(&v, p->self);
	}
	ret = ret ?: fence_users(p, &v, force) ?: store_change(p, enter_deletion, &v);
	if (ret)
		return ret;
	pooled_await_freed(p, &v);
	printf("volume '%s/%s' is deleted\n", p->name, volume);
	return EXIT_OK;
}

static int run_delete(const struct args *a)
{
	return pool_run(a, delete_in, NULL);
}

static const struct opt delete_opts[] = {
	OPT_DEF_YES,
	{ OPT_FORCE, "force", NULL, "go on even if the volume is in use, or has no majority", false },
	OPT_END
};

const struct verb delete_verb = {
	.name = "delete", .args = "POOL/NAME", .min = 1, .max = 1,
	.summary = "destroy a volume of a pool, and free its copies",
	.opts = delete_opts, .run = run_delete, .pools = POOLS_OWN_WAY,
	.help =
	"This works on any machine of the pool that has disks. On a terminal, it asks for the\n"
	"volume's name. Without a terminal, as in a script, it only warns, and deletes the\n"
	"volume even without --yes.\n"
	"\n"
	"It is refused while the volume has snapshots, while another machine has it attached,\n"
	"or while the device is open here. A machine that has attached it and does not answer\n"
	"is fenced first. A machine that is away frees its copy when it is back.\n"
	"\n"
	"Example: raftblk delete tank/db",
};
