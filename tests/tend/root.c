// SPDX-License-Identifier: GPL-2.0
/*
 * The catalog on the root's device, and the exclusive right to write it.  A change can end after
 * each record, as if each had a block of its own.
 */
#include "../../userspace/pool/catalog/blocks.h"
#include "../../userspace/pool/plan/orders.h"
#include "snapshots.h"

const u8 pool_uuid[16] = { 1 };

/* What the bytes on the device decode to. */
struct catalog stored;

static struct manifest manifest;
static struct profile_table profiles, next_profiles;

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
		printf("\t\tn%u%s%s, %u %% full, trouble %u, error '%s'\n", r->machine.id,
		       r->machine.witness ? " witness" : "", r->machine.drained ? " drained" : "",
		       r->machine.space.data, r->machine.space.trouble, r->machine.error);
}

static void put(u32 slot, const u8 *bytes)
{
	record_decode(&stored.record[slot], pool_uuid, bytes);
	stored.nr = max(stored.nr, slot + 1);
	if (stored.record[slot].kind == RECORD_MACHINE)
		profiles_decode(&stored, pool_uuid, &profiles);
}

/* How many records does a machine count as damaged if its copy has @bytes in @slot? */
static u32 count_damaged(u32 slot, const u8 *bytes)
{
	static struct catalog seen;

	memcpy(&seen, &stored, (u8 *)&stored.record[stored.nr] - (u8 *)&stored);
	record_decode(&seen.record[slot], pool_uuid, bytes);
	manifest_check(&manifest, &seen);
	return catalog_count(&seen, RECORD_DAMAGED);
}

void root_init(void)
{
	u8 bytes[RECORD_BYTES];

	manifest = (struct manifest){ .has_marks = true };
	memset(&profiles, 0, sizeof(profiles));
	order_replace_after(&stored, w.replace_after);
	record_encode(&stored.record[0], pool_uuid, bytes);
	put(0, bytes);
}

/* Without a majority, a request fails only after some seconds. */
static int reach(void)
{
	if (!current->node->has_root)
		process_sleep(5 * SECOND);
	return current->node->has_root ? 0 : -EIO;
}

int root_open(bool exclusive)
{
	/* Others may undo a change before its command has found out whether it was stored. */
	if (current->unsure && !is_tend(current) && chance(300))
		process_sleep(rnd(300 * SECOND));
	current->unsure = false;
	if (exclusive && current->taken && current->taken->good)
		snapshot_hold_up(400);
	process_step();
	if (!exclusive)
		return 0;
	if (reach())
		return -EIO;
	if (w.holder)
		return -EBUSY;
	w.holder = current;
	current->heard = current->node->reaches;
	return 0;
}

void root_close(const struct process *p)
{
	if (w.holder == p)
		w.holder = NULL;
}

REPLACE(int, blocks_read, struct blocks *b, int fd)
{
	b->catalog->nr = 0;
	if (reach())
		return -EIO;
	memcpy(b->catalog, &stored, (u8 *)&stored.record[stored.nr] - (u8 *)&stored);
	catalog_settle(b->catalog);
	return 0;
}

REPLACE(bool, blocks_are_changed, const struct blocks *b)
{
	u8 bytes[RECORD_BYTES];

	for (u32 i = 0; i < b->catalog->nr; i++)
		if (record_encode(&b->catalog->record[i], pool_uuid, bytes))
			return true;
	return profiles_encode(b->catalog, pool_uuid, &profiles, &next_profiles);
}

/* All machines have the same damage, so none can help another. */
REPLACE(bool, blocks_are_asked_for, const struct blocks *b)
{
	return true;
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
		wrong("the manifest takes record %u for stale", slot);
	if (w.now % 2)
		return;
	manifest_renew(&manifest, &stored);
	if (state >= 0 && state != state_of(old) && state_of(old) != VOLUME_DELETED &&
	    (state != VOLUME_DELETED || state_of(old) >= 0) &&
	    count_damaged(slot, old->stored) == damaged)
		wrong("a lost write of record %u is not found", slot);
}

static void write_record(const struct process *p, u32 slot, const u8 *bytes)
{
	struct record old = stored.record[slot];

	if (slot >= SLOTS + w.nr_snapshots)
		wrong("the catalog keeps growing");
	put(slot, bytes);
	if (state_of(&stored.record[slot]) < 0 || old.kind != stored.record[slot].kind ||
	    memcmp(uuid_of(&old), uuid_of(&stored.record[slot]), 16))
		manifest_loosen(&manifest, &stored);
	check_manifest(slot, &old);
	w.written_at = w.now;
	trace("n%u writes record %u, of kind %u", p->node->id, slot, stored.record[slot].kind);
	oracle_stored(p, &old, &stored.record[slot]);
	if (tracing)
		trace_record(&stored.record[slot]);
}

static int try_write(u32 slot, const u8 *bytes)
{
	process_step();
	if (w.holder != current || mishap() || snapshot_write_fails(&stored.record[slot]))
		return -EIO;
	write_record(current, slot, bytes);
	current->unsure = mishap();
	return current->unsure ? -EIO : 0;
}

/*
 * The real one stops at an error.  This one may go on, as if the records had other slots.  But
 * records are freed in their order, on which is_spent() of revise.c relies.
 */
REPLACE(int, blocks_write, struct blocks *b, int fd)
{
	u8 bytes[RECORD_BYTES];
	int err = 0;

	if (catalog_count(b->catalog, RECORD_DAMAGED))
		wrong("a catalog with a damaged record is changed");
	if (profiles_encode(b->catalog, pool_uuid, &profiles, &next_profiles)) {
		if (w.holder != current)
			return -EIO;
		profiles = next_profiles;
		profiles_decode(&stored, pool_uuid, &profiles);
		w.written_at = w.now;
	}
	for (u32 slot = 0; slot < b->catalog->nr; slot++) {
		if (!record_encode(&b->catalog->record[slot], pool_uuid, bytes))
			continue;
		if (err && (slot > stored.nr || chance(300)))
			break;
		err = try_write(slot, bytes) ?: err;
		if (err && b->catalog->record[slot].kind == RECORD_FREE)
			break;
	}
	if (!is_tend(current))
		module_send_event();
	return err;
}

/* Is this record all that says so far that a rollback has happened? */
static bool stands_alone(const struct record *r)
{
	const struct pool_volume *old = r->kind == RECORD_VOLUME ?
					catalog_volume(&stored, r->volume.replaces) : NULL;

	return old && old->state != VOLUME_DELETED;
}

/* All copies lose a record.  Not under a writer, whose stale copy would bring the record back. */
void root_damage(void)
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
		wrong("a damaged record passes for a good one");
	if (!memcmp(bytes, (u8[RECORD_BYTES]){ 0 }, sizeof(bytes)))
		record_encode(&(struct record){ .kind = RECORD_FREE }, pool_uuid, bytes);
	put(slot, bytes);
	manifest_loosen(&manifest, &stored);
	count.damaged++;
}

/* The record of @n was damaged, and an administrator has given it up. */
void root_lose_machine(const struct node *n)
{
	u8 bytes[RECORD_BYTES];

	record_encode(&(struct record){ .kind = RECORD_FREE }, pool_uuid, bytes);
	catalog_for_each(r, &stored, RECORD_MACHINE)
		if (r->machine.id == n->id)
			put(r - stored.record, bytes);
	manifest_loosen(&manifest, &stored);
}

/* An administrator gives the damaged records up. */
void root_rescue(void)
{
	u8 bytes[RECORD_BYTES];

	catalog_for_each(r, &stored, RECORD_DAMAGED) {
		record_encode(&(struct record){ .kind = RECORD_FREE }, pool_uuid, bytes);
		put(r - stored.record, bytes);
		manifest_loosen(&manifest, &stored);
	}
}
