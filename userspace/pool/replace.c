// SPDX-License-Identifier: GPL-2.0
/*
 * A machine with a new disk replaces its own member of the root, and so gets a new node id.  tend
 * then finds that the old machine has left, and builds its copies again.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../cluster/member.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/signals.h"
#include "../lib/text.h"
#include "../module/observe.h"
#include "../site/lvm.h"
#include "admin.h"
#include "devices.h"
#include "fence.h"
#include "presence.h"
#include "store.h"
#include "tend.h"

#define POLL_MS	100

/* ---- what is lost with the old disk ---- */

/* Name the volumes that cannot be built again without @machine.  Return how many there are. */
static u32 tell_lost_volumes(const struct pool *p, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume;
		enum loss loss = volume_loss_without(p->sight, v, machine);

		if (loss == LOSS_ALL)
			fprintf(stderr, "%s/%s has NO OTHER COPY that works.\n", p->name, v->name);
		else if (loss == LOSS_MAJORITY)
			fprintf(stderr, "%s/%s has no majority without the old disk. Unless another copy comes "
				"back, it needs 'raftblk rescue %s/%s'.\n", p->name, v->name, p->name, v->name);
		nr += loss != LOSS_NONE;
	}
	return nr;
}

static u32 tell_lost_snapshots(const struct pool *p, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT) {
		if (!snapshot_is_lost_without(p->sight, &r->snapshot, machine))
			continue;
		fprintf(stderr, "%s/%s@%s is on no other machine that answers.\n", p->name, r->snapshot.volume,
			r->snapshot.name);
		nr++;
	}
	return nr;
}

/* A fence names the old node id, and the devices come back under the new one. */
static u32 tell_lost_fences(struct pool *p, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume;
		struct user_fences fences;
		int err;

		if (v->state != VOLUME_READY || !volume_has_user(v, machine) ||
		    !volume_is_led(p->sight, v))
			continue;
		err = pool_find_fences(p, v, machine, &fences);
		if (!err && !fences.any)
			continue;
		fprintf(stderr, "%s %s fenced in %s/%s. The replacement ends that.\n", pool_host(p, machine),
			err ? "may be" : "is", p->name, v->name);
		nr++;
	}
	return nr;
}

int pool_check_replacement(struct pool *p, u32 machine, confirm_fn *confirm)
{
	const char *host = pool_host(p, machine);
	int ret = pool_check_member(p) ?: store_read(p);
	u32 nr;

	if (ret)
		return ret;
	if (machine == p->self && own_is(p->root, FAILED))
		return fail(REFUSED(UNSUPPORTED), "run this command on another machine of the pool '%s'", p->name);
	if (sight_hears(p->sight, machine))
		return fail(REFUSED(IN_USE), "%s still answers. If its disk has failed, first run 'raftblk down "
			    "%s' there. Otherwise a machine is replaced in three steps. Add the new one, see "
			    "'raftblk member add %s'. Run 'raftblk balance %s --drain %s'. Then run 'raftblk "
			    "member remove %s %s'", host, p->name, p->name, p->name, host, p->name, host);
	nr = tell_lost_volumes(p, machine);
	nr += tell_lost_snapshots(p, machine);
	nr += tell_lost_fences(p, machine);
	if (!nr)
		return EXIT_OK;
	return confirm(FORMAT("After the replacement, the pool never uses the old disk of %s again.", host),
		       "pool", p->name);
}

/* ---- before the join ---- */

/* The new machine could neither start nor free a copy of the old one, and it may be the last. */
static int check_disk_is_gone(const struct raftblk_super *s)
{
	struct lvm_listing l __listing = { 0 };
	int ret = lvm_search(&l);

	for_each_lv(lv, &l)
		if (!memcmp(lv->pool, s->uuid, sizeof(lv->pool)))
			return fail(REFUSED(EXISTS), "this machine still has %s of the pool '%s'. If that disk "
				    "works, run 'raftblk up %s'. Otherwise take it out, or see \"A new disk\" in "
				    DOCUMENTS "/recovery-disk.md", lv->path, s->name, s->name);
	return ret;
}

/* systemd starts no new tend while the old one runs. */
static int stop_old_root(struct nl *nl, struct nl_volume *root)
{
	int ret = down_with_units(nl, root, DOWN_IF_UNUSED);
	u64 until = now_ms() + POOL_PATIENCE_MS;

	while (!ret && presence_test(PRESENCE_TEND, root->name) && now_ms() < until)
		usleep(POLL_MS * 1000);
	return ret;
}

int pool_prepare_rejoin(struct nl *nl, const struct raftblk_super *s, const struct root_join *q,
			confirm_fn *confirm)
{
	struct nl_volume *root __put = volume_or_empty(nl, VOLUME_GROUP(s->name));
	bool is_up = root->is_pool && !strcmp(root->uuid, UUID_TEXT(s->uuid));
	struct lvm lvm;
	int ret;

	ret = check_disk_is_gone(s) ?: lvm_read(&lvm, s->uuid, q->vg) ?:
	      thin_check_group(&lvm, lvm_round(&lvm, layout_bytes(q->layout))) ?:
	      confirm(FORMAT("The pool '%s' gives up the old disk of this machine, and all that was only "
			     "there. On another machine, 'raftblk member replace %s %s' lists that beforehand.",
			     s->name, s->name, ADDRESS_TEXT(&s->listen)), "pool", s->name);
	return ret || !is_up ? ret : stop_old_root(nl, root);
}

/* ---- the join ---- */

/* The catalog has kept a deletion or a rollback only for the old machine, so tend would miss it. */
static int update_attachment(struct pool *p, const struct nl_borrowed *attached)
{
	const struct pool_volume *v = catalog_named(p->catalog, attached->name);

	if (v && !memcmp(v->uuid, attached->uuid, sizeof(v->uuid)))
		return EXIT_OK;
	if (v && !memcmp(v->replaces, attached->uuid, sizeof(v->replaces)))
		return devices_end(p, attached->uuid, v);
	fprintf(stderr, "%s/%s was deleted or made anew meanwhile, so it is no longer attached here.\n", p->name,
		attached->name);
	return devices_end(p, attached->uuid, NULL);
}

static int restore_devices(struct pool *p)
{
	int ret = store_read(p);

	for_each_attached(attached, p->uuid)
		ret = ret ?: pool_look_at_volumes(p) ?: update_attachment(p, attached);
	ret = ret ?: pool_report(p) ?: pool_start(p);
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && !vol->bare)
			member_await_device(vol->name, vol->minor);
	return ret;
}

static int finish(struct nl *nl, const char *name)
{
	struct pool p;
	int ret = pool_open(&p, nl, name) ?: restore_devices(&p);

	if (!ret)
		printf("The pool now builds the lost copies again. Replace no other disk before 'raftblk "
		       "status %s' says OK.\n", name);
	pool_close(&p);
	return ret;
}

/* Without the lock, or after an interrupt, tend could detach a volume that was rolled back. */
int pool_rejoin(struct nl *nl, const struct raftblk_super *s, const struct root_join *q)
{
	int lock __close = pool_lock_early(s->name), ret;
	sigset_t before;

	signals_defer(&before);
	ret = root_join(nl, s, q) ?: finish(nl, s->name);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}
