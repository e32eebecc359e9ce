// SPDX-License-Identifier: GPL-2.0
/* The catalog on the root's device, and the exclusive right to write it. */
#include "../../userspace/pool/manifest.h"
#include "snapshots.h"

static const u8 pool[16] = "a pool";

/* What the bytes on the device decode to. */
struct catalog stored;

static struct manifest manifest;

static void trace_volume(const struct pool_volume *v)
{
	static const char *const states[] = { "new", "founded", "ready", "deleted" };
	static const char *const seen[] = {
		"absent", "arriving", "waiting", "silent", "good", "behind", "bad"
	};
	static const char *const own[] = { "none", "works", "leaderless", "broken", "refused" };

	printf("\t\tv%u %s, %u copies, %u users:", volume_of(v->uuid)->nr, states[v->state],
	       v->copies, v->nr_users);
	volume_for_each_place(p, v)
		printf(" %cn%u %s/%s", p->wanted ? '+' : '-', p->machine, seen[p->seen],
		       own[p->own]);
	putchar('\n');
}

static void trace_snapshot(const struct pool_snapshot *snap)
{
	static const char *const states[] = { "asked", "cut", "good", "deleted" };
	static const char *const takes[] = { "asked", "ready", "has", "failed" };

	printf("\t\ts%u of v%u, %s@%s, %s:", snapshot_of(snap->uuid)->nr,
	       volume_of(snap->group)->nr, snap->volume, snap->name, states[snap->state]);
	snapshot_for_each_taker(t, snap)
		printf(" n%u %s", t->machine, takes[t->take]);
	putchar('\n');
}

static void trace_record(const struct record *r)
{
	if (r->kind == RECORD_VOLUME)
		trace_volume(&r->volume);
	else if (r->kind == RECORD_SNAPSHOT)
		trace_snapshot(&r->snapshot);
	else if (r->kind == RECORD_MACHINE)
		printf("\t\tn%u%s, %u %% full, trouble %u, error '%s'\n", r->machine.id,
		       r->machine.drained ? " drained" : "", r->machine.space.data,
		       r->machine.space.trouble, r->machine.error);
}

static void put(u32 slot, const u8 *bytes)
{
	record_decode(&stored.record[slot], pool, bytes);
	stored.nr = SLOTS + w.nr_snapshots;
	while (stored.nr && stored.record[stored.nr - 1].kind == RECORD_BLANK)
		stored.nr--;
}

/* How many records does a machine count as damaged if its copy has @bytes in @slot? */
static u32 count_damaged(u32 slot, const u8 *bytes)
{
	static struct catalog seen;

	memcpy(&seen, &stored, (u8 *)&stored.record[stored.nr] - (u8 *)&stored);
	record_decode(&seen.record[slot], pool, bytes);
	manifest_check(&manifest, &seen);
	return catalog_count(&seen, RECORD_DAMAGED);
}

void store_init(void)
{
	u8 bytes[RECORD_BYTES];

	manifest = (struct manifest){ .has_marks = true };
	memset(&stored, 0, offsetof(struct catalog, record[SLOTS + SNAPSHOTS]));
	order_replace_after(&stored, w.replace_after);
	record_encode(&stored.record[0], pool, bytes);
	put(0, bytes);
}

bool store_read(struct process *p)
{
	p->has_catalog = p->node->has_root;
	p->slot = 0;
	if (!p->has_catalog)
		return false;
	memcpy(p->catalog, &stored, (u8 *)&stored.record[stored.nr] - (u8 *)&stored);
	catalog_settle(p->catalog);
	return true;
}

bool store_is_changed(const struct process *p)
{
	u8 bytes[RECORD_BYTES];

	for (u32 i = p->slot; i < p->catalog->nr; i++)
		if (record_encode(&p->catalog->record[i], pool, bytes))
			return true;
	return false;
}

bool store_take(struct process *p)
{
	if (!w.holder && p->node->has_root)
		w.holder = p;
	return w.holder == p;
}

void store_release(struct process *p)
{
	if (w.holder == p)
		w.holder = NULL;
}

static const u8 *uuid_of(const struct record *r)
{
	return r->kind == RECORD_VOLUME ? r->volume.uuid : r->snapshot.uuid;
}

static int state_of(const struct record *r)
{
	return r->kind == RECORD_VOLUME ? r->volume.state :
	       r->kind == RECORD_SNAPSHOT ? r->snapshot.state : -1;
}

/*
 * @old has just been replaced.  The manifest accuses no good record, although only some changes get
 * as far as renewing it.  After those it finds a copy that has missed a new state.
 */
static void check_manifest(u32 slot, const struct record *old)
{
	const struct record *new = &stored.record[slot];
	u32 damaged = catalog_count(&stored, RECORD_DAMAGED);
	int state = state_of(new);

	if (state >= 0 && count_damaged(slot, new->stored) != damaged)
		fail("the manifest takes record %u for stale", slot);
	if (w.now % 2)
		return;
	manifest_renew(&manifest, &stored);
	if (state >= 0 && state != state_of(old) && state_of(old) != VOLUME_DELETED &&
	    (state != VOLUME_DELETED || state_of(old) >= 0) &&
	    count_damaged(slot, old->stored) == damaged)
		fail("a lost write of record %u is not found", slot);
}

static void write_record(const struct process *p, u32 slot, const u8 *bytes)
{
	struct record old = stored.record[slot];

	if (slot >= SLOTS + w.nr_snapshots)
		fail("the catalog keeps growing");
	put(slot, bytes);
	if (state_of(&stored.record[slot]) < 0 || old.kind != stored.record[slot].kind ||
	    memcmp(uuid_of(&old), uuid_of(&stored.record[slot]), 16))
		manifest_loosen(&manifest, &stored);
	check_manifest(slot, &old);
	w.written_at = w.now;
	trace("n%u writes record %u, of kind %u", p->node->id, slot, stored.record[slot].kind);
	if (tracing)
		trace_record(&stored.record[slot]);
	oracle_stored(p, &old, &stored.record[slot]);
}

int store_write(struct process *p)
{
	u8 bytes[RECORD_BYTES];

	while (p->slot < p->catalog->nr) {
		u32 slot = p->slot++;

		if (!record_encode(&p->catalog->record[slot], pool, bytes))
			continue;
		if (w.holder != p || mishap() || snapshot_write_fails(&stored.record[slot]))
			return -1;
		write_record(p, slot, bytes);
		return mishap() ? -1 : 1;
	}
	return 0;
}

/* Is this record all that says so far that a rollback has happened? */
static bool stands_alone(const struct record *r)
{
	const struct pool_volume *old = r->kind == RECORD_VOLUME ?
					catalog_volume(&stored, r->volume.replaces) : NULL;

	return old && old->state != VOLUME_DELETED;
}

/*
 * All copies lose a record.  The real store refuses until somebody gives it up.  This one goes on,
 * so the decisions have to be right by themselves.  Nothing is damaged under a writer, whose stale
 * copy would bring the record back.
 */
void store_damage(void)
{
	u32 slot = rnd(stored.nr);
	struct record *r = &stored.record[slot];
	u8 bytes[RECORD_BYTES] = { 0 };

	if (w.holder || r->kind == RECORD_DAMAGED || stands_alone(r))
		return;
	if (r->kind == RECORD_VOLUME)
		volume_of(r->volume.uuid)->orphan = true;
	if (r->kind == RECORD_SNAPSHOT)
		snapshot_of(r->snapshot.uuid)->orphan = true;
	if (chance(500)) {
		memcpy(bytes, r->stored, sizeof(bytes));
		bytes[rnd(sizeof(bytes))] ^= 1 << rnd(8);
	}
	trace("record %u is destroyed", slot);
	manifest_renew(&manifest, &stored);
	if (count_damaged(slot, bytes) == catalog_count(&stored, RECORD_DAMAGED))
		fail("a damaged record passes for a good one");
	if (!memcmp(bytes, (u8[RECORD_BYTES]){ 0 }, sizeof(bytes)))
		record_encode(&(struct record){ .kind = RECORD_FREE }, pool, bytes);
	put(slot, bytes);
	manifest_loosen(&manifest, &stored);
	count.damaged++;
}
