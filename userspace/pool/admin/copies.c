// SPDX-License-Identifier: GPL-2.0
/* The number of copies in a whole pool: its default, and which losses the volumes survive. */
#include <stdio.h>
#include <stdlib.h>

#include "../../lib/error.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "../plan/witness.h"
#include "admin.h"

#define SAFE_COPIES	3	/* the fewest with which a volume goes on without any one machine */

/* Count the volumes that have from @least to @most copies. */
static u32 count_volumes(const struct catalog *c, u32 least, u32 most)
{
	u32 nr = 0;

	catalog_for_each(r, c, RECORD_VOLUME)
		nr += r->volume.state != VOLUME_DELETED && r->volume.copies >= least &&
		      r->volume.copies <= most;
	return nr;
}

/* A machine that has not reported yet counts as one for copies. */
u32 pool_count_servers(const struct pool *p)
{
	u32 nr = 0;

	sight_for_each_machine(m, p->sight)
		nr += !catalog_is_witness(p->catalog, m->id);
	return nr;
}

/* ---- set POOL copies=N ---- */

static int enter_default(struct pool *p, void *copies)
{
	if (!p->sight->upgraded)
		return pool_refuse_old_release(p);
	return pool_refused(p, "", order_default_copies(p->catalog, *(u32 *)copies));
}

static void tell_default(const struct pool *p, u32 copies)
{
	u32 machines = pool_count_servers(p);

	printf("new volumes of pool '%s' get %u cop%s\n", p->name, copies, copies == 1 ? "y" : "ies");
	fflush(stdout);
	if (copies > machines)
		fprintf(stderr, "Warning: the pool has only %u machine%s%s. Until more join, a new volume needs "
			"--copies.\n", machines, machines == 1 ? "" : "s",
			machines < p->sight->nr_machines ? " for copies" : "");
}

static void tell_others(const struct pool *p, u32 copies)
{
	u32 nr = count_volumes(p->catalog, 1, POOL_MACHINES) -
		 count_volumes(p->catalog, copies, copies);

	if (nr)
		fprintf(stderr, "%u volume%s another number. 'raftblk set %s copies=%u --all' changes all, and "
			"'raftblk set %s/NAME copies=%u' one.\n", nr, nr == 1 ? " keeps" : "s keep", p->name,
			copies, p->name, copies);
}

static bool has_its_copies(const struct pool_volume *v)
{
	u32 voters = 0;

	volume_for_each_place(place, v)
		voters += seen_votes(place->seen);
	return voters == v->copies;
}

/*
 * Return the number of volumes in @list.  A volume that has the number may not have the copies yet,
 * because an earlier command was interrupted.  Those come first.
 */
static u32 list_changes(const struct catalog *c, u32 copies, struct pool_volume *list)
{
	u32 nr = 0;

	catalog_for_each(r, c, RECORD_VOLUME)
		if (r->volume.state == VOLUME_READY && r->volume.copies == copies &&
		    !has_its_copies(&r->volume))
			list[nr++] = r->volume;
	catalog_for_each(r, c, RECORD_VOLUME)
		if (r->volume.state != VOLUME_DELETED && r->volume.copies != copies)
			list[nr++] = r->volume;
	return nr;
}

/* The earlier volumes may have taken hours, so @listed may be gone or rolled back. */
static int change_volume(struct pool *p, const struct pool_volume *listed, u32 copies, bool force,
			 confirm_fn *confirm)
{
	const struct pool_volume *now;
	struct pool_volume v;
	int ret = store_read(p);

	now = ret ? NULL : catalog_named(p->catalog, listed->name);
	if (!now)
		return ret;
	v = *now;
	ret = pooled_set_copies(p, &v, copies, force, confirm);
	fflush(stdout);
	return ret;
}

/* A refusal concerns only its volume.  After a time-out, the next volumes would wait as long. */
static int change_volumes(struct pool *p, u32 copies, bool force, confirm_fn *confirm)
{
	struct pool_volume *list = zalloc(p->catalog->nr * sizeof(*list));
	u32 nr = list_changes(p->catalog, copies, list), left = nr;
	int last = EXIT_OK;

	for (u32 i = 0; i < nr && last != EXIT_TIMEOUT; i++) {
		int ret = change_volume(p, &list[i], copies, force, confirm);

		left -= !ret;
		last = ret ?: last;
	}
	free(list);
	return !left ? EXIT_OK :
	       fail(with_cause(last, fail_cause(last)), "%s: the default is set, but %u of %u volumes are not "
		    "changed; see above. Run this command again for them", p->name, left, nr);
}

/* No volume could be changed, and the new default would stop each 'create'. */
static int check_servers(struct pool *p, u32 copies)
{
	int ret = store_read(p);

	if (ret || copies <= pool_count_servers(p))
		return ret;
	return fail(REFUSED(NO_ROOM), "%s: nothing was changed, because %u copies need %u machines that are no "
		    "witnesses, and the pool has %u; let more join first", p->name, copies, copies,
		    pool_count_servers(p));
}

int pool_set_copies(struct pool *p, u32 copies, bool all, bool force, confirm_fn *confirm)
{
	int ret = all ? check_servers(p, copies) : EXIT_OK;

	ret = ret ?: store_change(p, enter_default, &copies);
	if (ret)
		return ret;
	tell_default(p, copies);
	if (all)
		return change_volumes(p, copies, force, confirm);
	tell_others(p, copies);
	return EXIT_OK;
}

/* ---- after a join ---- */

/* With two servers and a witness, no volume could get the usual number of copies. */
static int enter_two_copies(struct pool *p, void *arg)
{
	(void)arg;
	if (catalog_chosen_copies(p->catalog) || pool_count_servers(p) != 2)
		return EXIT_OK;
	return pool_refused(p, "", order_default_copies(p->catalog, 2));
}

int pool_fit_default(struct pool *p)
{
	if (!catalog_offers_witness(p->catalog))
		return EXIT_OK;
	return store_change(p, enter_two_copies, NULL);
}

static void tell_survival_with_witness(const struct pool *p, u32 servers)
{
	u32 copies = catalog_default_copies(p->catalog), unsafe = count_volumes(p->catalog, 1, 1);

	if (servers < 2) {
		fputs("Warning: only one machine can have copies, so the pool does not survive its loss. Let a "
		      "second server join.\n", stderr);
		return;
	}
	fprintf(stderr, "A volume with 2 copies gets a witness, and then survives the loss of any one machine. "
		"New volumes get %u cop%s.\n", copies, copies == 1 ? "y" : "ies");
	if (unsafe)
		fprintf(stderr, "%u volume%s only 1 copy, and stop%s with its machine.\n", unsafe,
			unsafe == 1 ? " has" : "s have", unsafe == 1 ? "s" : "");
	if (unsafe || copies == 1 || copies > servers)
		fprintf(stderr, "'raftblk set %s copies=2 --all' gives 2 copies to new and old volumes.\n",
			p->name);
}

void pool_tell_survival(const struct pool *p)
{
	u32 machines = p->sight->nr_machines, copies = catalog_default_copies(p->catalog);
	u32 unsafe = count_volumes(p->catalog, 1, SAFE_COPIES - 1);

	fflush(stdout);
	if (catalog_offers_witness(p->catalog)) {
		tell_survival_with_witness(p, pool_count_servers(p));
		return;
	}
	if (machines == 2)
		fputs("Warning: a pool of 2 machines survives the loss of neither. Its commands need both. A "
		      "volume with 1 copy starts only if both are up, and one with 2 copies needs both all the "
		      "time. Let a third machine join, if only with --role witness.\n", stderr);
	if (machines < SAFE_COPIES)
		return;
	fprintf(stderr, "With %u machines, the pool goes on while %u of them %s away. A volume with 3 copies "
		"survives the loss of any one machine.\n", machines, (machines - 1) / 2,
		machines < 5 ? "is" : "are");
	if (unsafe)
		fprintf(stderr, "%u volume%s fewer copies, and stop%s with any machine that has one.\n", unsafe,
			unsafe == 1 ? " has" : "s have", unsafe == 1 ? "s" : "");
	if (copies < SAFE_COPIES)
		fprintf(stderr, "New volumes get only %u. 'raftblk set %s copies=3 --all' gives 3 copies to new "
			"and old ones.\n", copies, p->name);
	else if (unsafe)
		fprintf(stderr, "'raftblk set %s/NAME copies=3' changes that.\n", p->name);
}
