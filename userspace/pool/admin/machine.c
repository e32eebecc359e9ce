// SPDX-License-Identifier: GPL-2.0
/* The machines of a pool: draining one, removing one, and when its copies are replaced. */
#include <errno.h>
#include <stdio.h>

#include "../../cluster/ask.h"
#include "../../lib/address.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/terminal.h"
#include "../local/fence.h"
#include "../local/store.h"
#include "../plan/choose.h"
#include "../plan/lost.h"
#include "../plan/orders.h"
#include "../plan/snapshot.h"
#include "../plan/witness.h"
#include "admin.h"

#define STUCK_MS		60000

/* ---- balance ---- */

struct drain {
	u32 machine;
	bool drained;
};

static int enter_drain(struct pool *p, void *arg)
{
	const struct drain *d = arg;

	return pool_refused(p, "", order_drain(p->catalog, d->machine, d->drained));
}

int pool_set_drained(struct pool *p, u32 machine, bool drained)
{
	return store_change(p, enter_drain, &(struct drain){ machine, drained });
}

static const struct place *find_seen(const struct pool_volume *v, enum seen seen)
{
	volume_for_each_part(place, v)
		if (place->wanted && place->seen == seen)
			return place;
	return NULL;
}

/* A witness can lead although no copy has all writes.  Then a new copy gets nothing. */
static bool has_source(const struct pool *p, const struct pool_volume *v)
{
	volume_for_each_place(place, v)
		if (place->seen == SEEN_GOOD)
			return volume_is_led(p->sight, v);
	return false;
}

bool pool_is_copying(const struct pool *p)
{
	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (r->volume.state == VOLUME_READY && find_seen(&r->volume, SEEN_ARRIVING) &&
		    has_source(p, &r->volume))
			return true;
	return false;
}

static void tell_stuck(const struct pool *p, const struct pool_volume *v, u32 machine)
{
	const struct place *next = find_seen(v, SEEN_ABSENT) ?: find_seen(v, SEEN_SILENT);

	if (lost_keeps_copy(p->sight, p->catalog, v)) {
		pooled_refuse_kept(p, v);
		return;
	}
	fprintf(stderr, "%s/%s: ", p->name, v->name);
	if (!volume_is_led(p->sight, v)) {
		fputs("it has no leader; start the machines that have its copies\n", stderr);
	} else if (!has_source(p, v)) {
		fprintf(stderr, "no copy that works has all writes; see 'raftblk status %s'\n", p->name);
	} else if (find_seen(v, SEEN_WAITING)) {
		fprintf(stderr, "its new copy is ready, but %s writes to it; unmount or close it there\n",
			pool_host(p, machine));
	} else if (next) {
		fputs("its new copy does not get on:\n", stderr);
		pool_tell_trouble(p, next->machine);
	} else if (catalog_is_witness(p->catalog, machine) && volume_wants(v, machine) &&
		   !witness_choose(p->sight, p->catalog, v)) {
		fputs("it needs its witness; let another witness join, or give the volume three copies\n",
		      stderr);
	} else if (volume_wants(v, machine) && !catalog_is_witness(p->catalog, machine) &&
		   !machine_choose(p->sight, p->catalog, v)) {
		fputs("no other machine can take its copy; let one more join\n", stderr);
		pool_tell_unfit(p, v);
	} else {
		fputs("the machine of its leader has not acted; check that tend runs on each machine\n",
		      stderr);
	}
}

/* So that it can be removed right afterwards. */
static void await_freed(struct pool *p, u32 machine)
{
	u64 until = now_ms() + STUCK_MS;

	while (volume_that_needs(p->catalog, p->sight, machine) && now_ms() < until)
		pool_poll(p);
}

int pool_await_drain(struct pool *p, u32 machine)
{
	u32 all = catalog_copies(p->catalog, machine), left = all;
	const char *host;

	for (u64 moved_at = now_ms(); left && now_ms() < moved_at + STUCK_MS;) {
		u32 before = left;

		progress_show("moving copies", all - min(all, left), all, false);
		if (!pool_poll(p))
			continue;
		left = catalog_copies(p->catalog, machine);
		if (left < before && !on_terminal(fileno(stderr)))
			fprintf(stderr, "%u of %u copies have moved\n", all - min(all, left), all);
		if (left < before || pool_is_copying(p))
			moved_at = now_ms();
	}
	progress_end();
	host = pool_host(p, machine);
	if (!left) {
		await_freed(p, machine);
		printf("%s has no copies, and gets none; 'raftblk member remove %s %s' removes it\n", host,
		       p->name, host);
		return EXIT_OK;
	}
	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (volume_has_copy(&r->volume, machine))
			tell_stuck(p, &r->volume, machine);
	return fail(EXIT_TIMEOUT, "%s still has %u of its copies. They move by themselves as soon as they "
		    "can; 'raftblk balance %s --undrain %s' stops that", host, left, p->name, host);
}

/* ---- member remove, client remove ---- */

static int refuse_if_attached(struct pool *p, u32 machine)
{
	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (volume_has_user(&r->volume, machine) && sight_hears(p->sight, machine))
			return fail(REFUSED(IN_USE), "%s has attached %s/%s; first run 'raftblk detach %s/%s' there",
				    pool_host(p, machine), p->name, r->volume.name, p->name,
				    r->volume.name);
	return EXIT_OK;
}

/* Snapshots do not move with the copies. */
static int refuse_last_snapshot(struct pool *p, u32 machine)
{
	const struct pool_snapshot *snap = snapshot_only_on(p->catalog, p->sight, machine);

	return !snap ? EXIT_OK :
	       fail(REFUSED(LAST_COPY), "%s has the snapshot %s/%s@%s, and no other machine that answers does. "
		    "If you need its data, run 'raftblk create --from' first. Then run 'raftblk snapshot "
		    "delete %s/%s@%s'", pool_host(p, machine),
		    p->name, snap->volume, snap->name, p->name, snap->volume, snap->name);
}

static int check_removal(struct pool *p, u32 machine)
{
	u32 nr = catalog_copies(p->catalog, machine);
	const char *host = pool_host(p, machine);

	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (volume_has_copy(&r->volume, machine))
			return fail(REFUSED(IN_USE), "%s has %u cop%s, such as that of %s/%s; first run "
				    "'raftblk balance %s --drain %s', also if the machine is dead", host, nr,
				    nr == 1 ? "y" : "ies", p->name, r->volume.name, p->name, host);
	if (volume_that_needs(p->catalog, p->sight, machine))
		return fail(REFUSED(IN_PROGRESS), "%s has not freed all its old copies yet; try again in a moment. If "
			    "its tend or its LVM does not work, first switch that machine off", host);
	return refuse_if_attached(p, machine) ?: refuse_last_snapshot(p, machine);
}

/*
 * It is drained in the same change, so that it gets no copy before it has left.  @d->drained is set
 * if this command may have drained it.
 */
static int enter_removal(struct pool *p, void *arg)
{
	struct drain *d = arg;
	int ret = check_removal(p, d->machine);

	d->drained |= !ret && !catalog_is_drained(p->catalog, d->machine);
	return ret ?: enter_drain(p, &(struct drain){ d->machine, true });
}

/*
 * The leader of a volume may be on a machine that does not hear of the removal in time.  A machine
 * that the pool does not hear may still write.  A client is cut off in any case.
 */
static int shut_out(struct pool *p, const struct pool_volume *v, u32 user)
{
	int err = pool_fence(p, v, user, !raftblk_is_client(user));
	const char *host = pool_host(p, user);
	char way_out[2 * RAFTBLK_NAME_LEN + ADDRESS_HOST + 32];

	snprintf(way_out, sizeof(way_out), "run 'raftblk fence %s/%s %s'", p->name, v->name, host);
	if (err == -EBUSY)
		return pool_refuse_unheard(p, v, user, way_out);
	if (err)
		fprintf(stderr, "%s could not be fenced in %s/%s: %s. It is shut out there when the machines "
			"with the copies hear of its removal.\n", host, p->name, v->name, p->nl->error);
	else
		fprintf(stderr, "%s has attached %s/%s, and is fenced there\n", host, p->name, v->name);
	return EXIT_OK;
}

static int shut_out_of_all(struct pool *p, u32 user)
{
	int ret = EXIT_OK;

	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (!ret && r->volume.state == VOLUME_READY && volume_has_user(&r->volume, user))
			ret = shut_out(p, &r->volume, user);
	return ret;
}

static void tell_drained(const struct pool *p, u32 machine, bool certain)
{
	const char *host = pool_host(p, machine);

	fprintf(stderr, "%s %s drained. If you keep it in the pool, 'raftblk balance %s --undrain %s' lets it "
		"get copies again.\n", host, certain ? "stays" : "may still be", p->name, host);
}

/* A machine that has to stay gets copies again. */
static int prepare_machine(struct pool *p, u32 id)
{
	struct drain d = { .machine = id };
	int ret = store_change(p, enter_removal, &d) ?: shut_out_of_all(p, id);

	if (ret && d.drained && pool_set_drained(p, id, false))
		tell_drained(p, id, false);
	return ret;
}

int pool_prepare_removal(struct pool *p, u32 id)
{
	return pool_check_member(p) ?: store_read(p) ?:
	       sight_machine(p->sight, id) ? prepare_machine(p, id) : shut_out_of_all(p, id);
}

struct removal {
	const struct target *root;
	struct raftblk_change *request;
	bool done;
};

/* Somebody may have ended the drain.  Nobody can while this command holds the catalog. */
static int remove_if_drained(struct pool *p, void *arg)
{
	struct removal *r = arg;
	u32 machine = r->request->to;
	int ret;

	if (r->done)
		return EXIT_OK;
	if (!catalog_is_drained(p->catalog, machine))
		return fail(REFUSED(IN_PROGRESS), "another command has just undrained or removed %s; see "
			    "'raftblk status %s'", pool_host(p, machine), p->name);
	ret = check_removal(p, machine);
	if (ret || machine == p->self)
		return ret;
	ret = target_change(r->root, r->request);
	r->done = !ret;
	return ret;
}

int pool_ask_removal(const struct target *root, struct raftblk_change *request)
{
	struct removal r = { root, request, false };
	struct pool *p = root->pool;
	int ret;

	if (!sight_machine(p->sight, request->to))
		return target_change(root, request);
	ret = store_change(p, remove_if_drained, &r);
	if (r.done)
		return EXIT_OK;
	/* The leader removes no writer, so this machine has to close the root before it leaves. */
	ret = ret ?: target_change(root, request);
	/* The removal may still take effect, so the drain is not undone. */
	if (ret)
		tell_drained(p, request->to, catalog_is_drained(p->catalog, request->to));
	return ret;
}

/* ---- replace-after ---- */

static int enter_replace_after(struct pool *p, void *ms)
{
	return pool_refused(p, "", order_replace_after(p->catalog, *(u64 *)ms));
}

int pool_set_replace_after(struct pool *p, u64 ms)
{
	return store_change(p, enter_replace_after, &ms);
}
