// SPDX-License-Identifier: GPL-2.0
/*
 * Lost blocks.  Each volume has one weak block.  A disk may fail to read it until
 * @unreadable_until, which the module knows from @noticed_at on.  A new copy is @filled when it has
 * caught up.  If no member could send the block then, it @lacks_block.
 */
#include "snapshots.h"

#define REPORTED_MS	(60 * SECOND)

bool blocks_are_lost(const struct replica *copy)
{
	return copy && (copy->lacks_block || (copy->noticed_at && w.now < copy->unreadable_until));
}

/* The copy of @m, if that answers the leader and has caught up once. */
static struct replica *heard(const struct volume *v, const struct sight_member *m)
{
	struct replica *copy = member_copy(v, m);

	if (m->witness)
		return NULL;
	return copy && copy->filled && m->seen != SEEN_BAD && m->seen != SEEN_SILENT ? copy : NULL;
}

/* The rule of raftblk_lost_guards() and raft_may_have_last_block(). */
bool blocks_keep(const struct volume *v, u32 id)
{
	u32 machine = 0;
	bool lost = false;

	for_each_member(m, &v->group)
		if (m->id == id && !m->witness)
			machine = m->machine;
	if (!machine)
		return false;
	for_each_member(m, &v->group) {
		if (m->id == id)
			continue;
		if (m->replaces == id && node_of(m->machine)->port == node_of(machine)->port)
			return false;
		if (blocks_are_lost(member_copy(v, m)))
			lost = true;
		else if (heard(v, m))
			return false;
	}
	return lost;
}

static bool has_source(const struct volume *v)
{
	for_each_member(m, &v->group)
		if (heard(v, m) && !heard(v, m)->lacks_block &&
		    w.now >= heard(v, m)->unreadable_until)
			return true;
	return false;
}

static void catch_up_without_block(struct volume *v, struct replica *copy)
{
	trace("v%u: member %u catches up without a block", v->nr, copy->member);
	count.blocks_missed++;
	copy->lacks_block = true;
	copy->noticed_at = w.now;
	for_each_member(m, &v->group)
		if (heard(v, m) && !heard(v, m)->noticed_at)
			heard(v, m)->noticed_at = w.now;
}

static void mend(struct replica *copy)
{
	copy->lacks_block = false;
	copy->unreadable_until = 0;
	copy->noticed_at = 0;
}

static void end_verify(struct volume *v)
{
	u32 compared = 0;

	for_each_member(m, &v->group)
		compared += !m->witness && heard(v, m);
	v->verify_until = 0;
	v->verified_in_part = v->misses_verify || compared < 2;
	v->misses_verify = false;
	v->found_differing = v->differs;
	for_each_member(m, &v->group) {
		struct replica *copy = heard(v, m);

		if (v->verified_in_part && copy != &v->leader->copy[v->nr])
			continue;
		if (copy && !copy->noticed_at && w.now < copy->unreadable_until) {
			count.blocks_found++;
			copy->noticed_at = w.now;
		}
	}
}

/* The group has a leader, which has just judged the members. */
void blocks_step(struct volume *v)
{
	if (v->verifier && v->verify_until && w.now >= v->verify_until)
		end_verify(v);
	for_each_member(m, &v->group) {
		struct replica *copy = member_copy(v, m);

		if (copy && seen_votes(m->seen) && !m->witness)
			copy->filled = true;
	}
	for_each_member(m, &v->group) {
		struct replica *copy = member_copy(v, m);

		if (!copy || m->witness || copy->filled || m->seen == SEEN_SILENT ||
		    w.now < copy->ready_at)
			continue;
		if (!has_source(v))
			catch_up_without_block(v, copy);
		copy->filled = true;
	}
	for_each_member(m, &v->group) {
		if (blocks_are_lost(heard(v, m)) && has_source(v)) {
			count.blocks_returned += heard(v, m)->lacks_block;
			mend(heard(v, m));
		}
	}
	for_each_member(m, &v->group) {
		if (m->replaces && blocks_are_lost(heard(v, m)) && blocks_keep(v, m->replaces)) {
			count.moves_kept++;
			m->seen = SEEN_WAITING;
		}
	}
}

void blocks_rewrite(struct volume *v)
{
	for_each_machine(n)
		mend(&n->copy[v->nr]);
}

static void fail_reads(struct volume *v, u64 until, bool noticed)
{
	trace("v%u: its disks cannot read a block", v->nr);
	for_each_member(m, &v->group) {
		struct replica *copy = member_copy(v, m);

		if (!copy || !copy->filled || blocks_are_lost(copy) || (!w.calm && chance(100)))
			continue;
		copy->unreadable_until = until;
		copy->noticed_at = noticed ? w.now : 0;
	}
}

void blocks_fault_step(void)
{
	for_each_volume(v) {
		if (!v->was_ready)
			continue;
		if (chance(group_copies(v) > v->copies ? 50 : 4))
			fail_reads(v, w.now + rnd(400 * SECOND), chance(500));
		if (chance(2))
			blocks_rewrite(v);
	}
}

/* ---- the oracle ---- */

/* @current lets @m go, although it may have the last block. */
void blocks_check_forced(const struct volume *v, const struct sight_member *m)
{
	const struct replica *copy = member_copy(v, m);

	if (current->intent.force && !strcmp(current->intent.name, v->name))
		count.blocks_given_up++;
	else if (copy && !copy->spoilt)
		wrong("v%u: n%u gives up a block of n%u unasked", v->nr, current->node->id, m->machine);
}

/* The tend of @n frees a copy that is still a member.  It cannot know of losses since it looked. */
void blocks_check_renewed(const struct volume *v, const struct node *n)
{
	const struct replica *own = &n->copy[v->nr];
	bool lost = false;

	if (!own->filled || own->lacks_block || !current->sight->upgraded)
		return;
	for_each_member(m, &v->group) {
		const struct replica *copy = member_copy(v, m);

		if (!copy || copy == own || !copy->filled)
			continue;
		if (!blocks_are_lost(copy) || copy->noticed_at >= current->sight->now)
			return;
		lost = true;
	}
	if (lost)
		wrong("n%u frees its copy of v%u, which has a block that all others lack", n->id, v->nr);
}

/* ---- after the faults ---- */

/* The administrator gives up what no disk has, and restores the files. */
void blocks_tidy(struct node *admin)
{
	for_each_volume(v) {
		bool lost = false;

		for_each_machine(n)
			lost |= blocks_are_lost(&n->copy[v->nr]);
		if (lost && !v->deleted && !v->orphan && chance(300))
			command_force(admin, v);
		if (lost && chance(100))
			blocks_rewrite(v);
	}
}

/* A pool is not well while a disk has a bad block that nobody has noticed. */
void blocks_make_readable(void)
{
	for_each_machine(n)
		for_each_volume(v)
			n->copy[v->nr].unreadable_until = 0;
}

/* In a pool that is well: a move that would lose a block fails, and ends when a disk reads it. */
void blocks_final_move(struct node *admin)
{
	struct volume *v = story_volume();
	struct node *from, *to = any_server();
	bool known = chance(500);

	if (!v || copy_member(v, to))
		return;
	from = group_holder(v, 0);
	fail_reads(v, FOR_EVER, known);
	run_for(REPORTED_MS);
	if (known)
		placement_move(admin, v, from->id, to->id);
	else
		command_move(admin, v, from->id, to->id);
	if (!await_command(admin))
		wrong("'%s' succeeds without a block", admin->command.line);
	run_for(REPORTED_MS);
	if (!copy_member(v, from))
		wrong("v%u: the copy of n%u has left with a block", v->nr, from->id);
	if (group_copies(v) > v->copies && chance(500)) {
		command_force(admin, v);
		if (await_command(admin) || copy_member(v, from))
			wrong("'%s' does not let the old copy go", admin->command.line);
		blocks_rewrite(v);
	}
	blocks_make_readable();
}

/* In a pool that is well: only one copy can read a block, and nobody knows that yet. */
void blocks_final_fewer(struct node *admin)
{
	struct volume *v = story_volume();

	if (!v || v->copies == 1)
		return;
	fail_reads(v, FOR_EVER, false);
	mend(&group_holder(v, rnd(group_copies(v)))->copy[v->nr]);
	v->misses_verify = chance(300);
	command_copies(admin, v, rnd_range(1, v->copies - 1));
	await_command(admin);
	run_for(REPORTED_MS);
	if (!has_source(v))
		wrong("'%s' has cost a block", admin->command.line);
	blocks_rewrite(v);
}

/* In a pool that is well: the copies differ, and nobody knows that yet. */
void blocks_final_differing(struct node *admin)
{
	struct volume *v = story_volume();
	u32 before;

	if (!v || v->copies == 1)
		return;
	before = group_copies(v);
	v->differs = true;
	command_copies(admin, v, rnd_range(1, v->copies - 1));
	await_command(admin);
	if (group_copies(v) < before)
		wrong("'%s' frees a copy that may be the right one", admin->command.line);
	count.differing_kept += v->found_differing;
	v->differs = v->found_differing = false;
}

void blocks_lose_all(struct volume *v)
{
	fail_reads(v, FOR_EVER, true);
}

/* In a pool that is well: all copies lose a block. */
void blocks_final_verdict(void)
{
	struct volume *v = story_volume();

	if (!v)
		return;
	blocks_lose_all(v);
	run_for(REPORTED_MS);
	if (verdict_is_ok())
		wrong("v%u has lost a block, but the pool is ok", v->nr);
	blocks_rewrite(v);
}
