// SPDX-License-Identifier: GPL-2.0
/* Users who move copies and change their number, and what must hold when they do. */
#include "../../userspace/pool/plan/lost.h"
#include "snapshots.h"

#define COMMAND_MS	(7200 * SECOND)

/* ---- the users ---- */

/* Chance alone seldom attaches a volume just where a copy is leaving, or restarts that machine. */
static void disturb_leaving(void)
{
	for_each_machine(n) {
		for_each_volume(v) {
			if (!n->copy[v->nr].released || !copy_member(v, n))
				continue;
			if (!n->device[v->nr].listed && chance(50))
				command_attach(n, v);
			else if (n->runs && n->device[v->nr].listed && chance(10))
				node_power_off(n, w.now);
		}
	}
}

static u32 any_copies(void)
{
	return rnd_range(1, w.has_witnesses ? 3 : 5);
}

void placement_users_step(void)
{
	struct volume *v = &w.volume[rnd(w.nr_volumes)];

	if (chance(30))
		command_copies(any_machine(), v, any_copies());
	if (v->group.nr && chance(50))
		command_move(any_machine(), v, v->group.member[rnd(v->group.nr)].machine,
			     any_machine()->id);
	if (chance(5))
		command_balance(any_machine());
	disturb_leaving();
}

/* ---- the oracle ---- */

static void check_new(const struct volume *v, const struct pool_volume *record)
{
	u32 present = 0, voters = v->copies;

	if (v->from)
		return;
	volume_for_each_place(p, record) {
		present += current->heard >> (p->machine - 1) & 1;
		voters += node_of(p->machine)->witness;
	}
	if (2 * present <= voters || !(current->heard >> (record->founder - 1) & 1))
		wrong("v%u is made without a majority, or without its founder", v->nr);
	if (current->intent.to && !volume_wants(record, current->intent.to))
		wrong("v%u gets no copy on the machine that was named", v->nr);
	count.made_while_away += present < voters;
	count.made_again += current->orders++ > 0;
}

/* How many machines have both @snap and a wanted copy? */
static u32 count_beside(const struct pool_snapshot *snap, const struct pool_volume *record)
{
	u32 nr = 0;

	snapshot_for_each_taker(t, snap)
		nr += t->take == TAKE_HAS && volume_wants(record, t->machine);
	return nr;
}

static void check_snapshots(const struct pool_volume *old, const struct pool_volume *new)
{
	catalog_for_each(r, &stored, RECORD_SNAPSHOT) {
		const struct pool_snapshot *snap = &r->snapshot;
		u32 before = count_beside(snap, old), after = count_beside(snap, new);

		if (snap->state == SNAPSHOT_GOOD && !strcmp(snap->volume, new->name) &&
		    after < before && (!after || current->intent.kind == BALANCE))
			wrong("the copies of %s leave its snapshot %s", new->name, snap->name);
	}
}

/* Is this the command's way back to what was before? */
static bool takes_back(const struct pool_volume *old, const struct pool_volume *new)
{
	if (current->intent.kind == SET_COPIES)
		return new->copies != current->intent.copies && current->orders;
	volume_for_each_place(p, new)
		if (p->wanted && !volume_wants(old, p->machine))
			return seen_votes(p->seen);
	return false;
}

static void check_order(struct volume *v, const struct pool_volume *old,
			const struct pool_volume *new)
{
	const struct intent *meant = &current->intent;
	bool back = takes_back(old, new);

	if (meant->kind < SET_COPIES || (meant->name[0] && strcmp(meant->name, v->name)) ||
	    (!back && new->copies != (meant->copies ?: old->copies)))
		wrong("nobody has asked for other copies of v%u", v->nr);
	if (!v->upgraded)
		wrong("the copies of v%u change, although a device would end with its copy", v->nr);
	v->copies = new->copies;
	current->orders++;
	count.taken_back += back;
	count.fewer_undone += back && new->copies > old->copies;
	if (back)
		return;
	if (meant->kind == MOVE &&
	    (volume_wants(new, meant->from) || !volume_wants(new, meant->to)))
		wrong("another copy of v%u moves than was named", v->nr);
	volume_for_each_place(p, new)
		if (p->wanted && volume_wants(old, p->machine) && p->seen != SEEN_GOOD &&
		    !node_of(p->machine)->witness)
			wrong("v%u relies on the copy of n%u, which is not good", v->nr, p->machine);
	check_snapshots(old, new);
	count.more_copies += new->copies > old->copies;
	count.fewer_copies += new->copies < old->copies;
	count.moved += meant->kind == MOVE;
	count.balanced += meant->kind == BALANCE;
}

void placement_stored(struct volume *v, const struct pool_volume *old,
		      const struct pool_volume *new)
{
	bool moves = false;

	for_each_machine(n) {
		bool had = old && volume_wants(old, n->id), has = volume_wants(new, n->id);

		if (has && !sectors_fit(n, v))
			wrong("n%u is chosen for v%u, but its sectors are too large", n->id, v->nr);
		if (had && !has)
			n->copy[v->nr].released = !is_tend(current) && n->copy[v->nr].lv;
		moves |= had != has;
	}
	if (!old)
		check_new(v, new);
	else if (new->copies != old->copies || (moves && !is_tend(current)))
		check_order(v, old, new);
}

void placement_member_leaves(const struct volume *v, const struct sight_member *m)
{
	const struct attachment *d = &node_of(m->machine)->device[v->nr];
	const struct replica *copy = member_copy(v, m);

	count.attached_while_leaving += copy && copy->released && d->open;
}

/* ---- in a pool that is well ---- */

int await_command(const struct node *n)
{
	for (u64 until = w.now + COMMAND_MS; n->command.pid; run_for(SECOND))
		if (w.now > until)
			wrong("'%s' never ends", n->command.line);
	return n->command.code;
}

static int dry_run(struct node *admin, const char *words)
{
	count.dry_runs++;
	command(admin, "balance " POOL "%s --dry-run", words);
	return await_command(admin);
}

int placement_move(struct node *admin, struct volume *v, u32 from, u32 to)
{
	char words[2 * RAFTBLK_NAME_LEN];
	int foreseen;

	if (from == to)
		return EXIT_USAGE;
	sprintf(words, "/%s --from %u --to %u", v->name, from, to);
	foreseen = dry_run(admin, words);
	command_move(admin, v, from, to);
	if (await_command(admin) != foreseen)
		wrong("'%s' does not end as its dry run has said", admin->command.line);
	return foreseen;
}

/* A success means that the group has just the members that were asked for. */
static void check_done(const struct node *admin, const struct volume *v)
{
	const struct intent *meant = &admin->command.intent;
	bool done = true;

	if (await_command(admin)) {
		if (admin->command.orders)
			wrong("'%s' fails half-way in a pool that is well", admin->command.line);
		return;
	}
	for_each_member(m, &v->group)
		done &= m->witness ? v->copies > 1 :
				     seen_votes(m->seen) && m->machine != meant->from;
	if (!done || group_copies(v) != (meant->copies ?: v->copies))
		wrong("'%s' succeeds, but has not done that", admin->command.line);
}

/* The block has become readable, and the machine is about to report that. */
static bool has_stale_loss(const struct node *n, const struct volume *v)
{
	const struct pool_volume *record = catalog_volume(&stored, v->uuid);

	return n->runs && record && lost_on(&stored, record, n->id) &&
	       !blocks_are_lost(&n->copy[v->nr]);
}

static bool is_misled(void)
{
	for_each_machine(n)
		for_each_volume(v)
			if (w.now < n->copy[v->nr].deposed_until || has_stale_loss(n, v))
				return true;
	return false;
}

void stall_tend(struct node *n)
{
	if (!n->runs)
		return;
	process_end(&n->tend);
	process_start(&n->tend, "tend " POOL, STALL_MS);
}

/* No tend works, so a lower number stalls.  The volume has to keep its copies. */
static void check_stalled(struct node *admin, struct volume *v)
{
	u32 copies = v->copies;

	for_each_machine(n)
		stall_tend(n);
	command_copies(admin, v, 1);
	if (!await_command(admin) || v->copies != copies)
		wrong("'%s' stalls, and does not leave the volume as it was", admin->command.line);
	run_for(STALL_MS);
}

void placement_final(struct node *admin)
{
	struct volume *v = &w.volume[rnd(w.nr_volumes ?: 1)];
	struct node *to = any_machine();

	while (is_misled())
		run_for(60 * SECOND);
	for_each_machine(n)
		await_command(n);
	if (v->was_ready && !v->deleted && !v->orphan) {
		if (v->copies > 1 && chance(300))
			check_stalled(admin, v);
		command_copies(admin, v, any_copies());
		check_done(admin, v);
		placement_move(admin, v, group_holder(v, 0)->id, to->id);
		check_done(admin, v);
	}
	for (u32 run = 1; run <= 2; run++) {
		u32 planned = dry_run(admin, "") ? ~0U : admin->command.planned;

		command_balance(admin);
		if (await_command(admin) || (run == 2 && admin->command.orders))
			wrong("run %u of 'balance' fails, or moves copies again", run);
		if (admin->command.orders != planned)
			wrong("'balance' moves %u copies, but its dry run has named %u",
			      admin->command.orders, planned);
	}
}
