// SPDX-License-Identifier: GPL-2.0
/*
 * A volume's group, with the rules of kernel/core/replica/admin/change.c.  An entry is committed at
 * once or not at all.  ../sim tests the real one.
 */
#include "../../userspace/pool/local/copy.h"
#include "snapshots.h"

#define WITNESS_ENTRIES	10	/* its log keeps no more */

struct replica *member_copy(const struct volume *v, const struct sight_member *m)
{
	struct replica *copy = &node_of(m->machine)->copy[v->nr];

	return copy->lv && copy->member == m->id ? copy : NULL;
}

static struct sight_member *member_by_id(const struct sight_group *g, u32 id)
{
	for_each_member(m, g)
		if (m->id == id)
			return (struct sight_member *)m;
	return NULL;
}

const struct sight_member *copy_member(const struct volume *v, const struct node *n)
{
	return n->copy[v->nr].lv ? member_by_id(&v->group, n->copy[v->nr].member) : NULL;
}

/* Is the copy of @n a majority by itself, as far as it knows? */
bool copy_votes_alone(const struct volume *v, const struct node *n)
{
	const struct sight_member *own = copy_member(v, n);

	for_each_member(m, &v->group)
		if (m != own && seen_votes(m->seen))
			return n->copy[v->nr].old;
	return own || n->copy[v->nr].old;
}

u32 group_copies(const struct volume *v)
{
	u32 nr = 0;

	for_each_member(m, &v->group)
		nr += !m->witness;
	return nr;
}

struct node *group_holder(const struct volume *v, u32 nr)
{
	for_each_member(m, &v->group)
		if (!m->witness && !nr--)
			return node_of(m->machine);
	wrong("v%u has too few members with data", v->nr);
}

static void member_delete(struct sight_group *g, u32 id)
{
	struct sight_member *m = member_by_id(g, id);

	memmove(m, m + 1, (g->member + --g->nr - m) * sizeof(*m));
}

bool member_answers(const struct volume *v, const struct sight_member *m, const struct node *to)
{
	const struct replica *copy = member_copy(v, m);

	return copy && copy->state == COPY_UP && !copy->lv->suspended &&
	       reaches(to, node_of(m->machine));
}

static u32 voters(const struct sight_group *g)
{
	u32 nr = 0;

	for_each_member(m, g)
		nr += seen_votes(m->seen);
	return nr;
}

static u32 data_voters(const struct sight_group *g)
{
	u32 nr = 0;

	for_each_member(m, g)
		nr += seen_votes(m->seen) && !m->witness;
	return nr;
}

static bool has_majority(const struct volume *v, const struct sight_group *g, const struct node *n)
{
	u32 nr = 0;

	for_each_member(m, g)
		nr += seen_votes(m->seen) && member_answers(v, m, n);
	return 2 * nr > voters(g);
}

bool group_is_past_witness(const struct volume *v, const struct sight_member *m)
{
	return !m->witness && member_copy(v, m)->index + WITNESS_ENTRIES < v->index;
}

/* A witness can send a copy only what its log has. */
static bool is_out_of_reach(const struct volume *v, const struct sight_member *m)
{
	return v->leader->witness && group_is_past_witness(v, m);
}

bool group_waits_for_data(const struct volume *v)
{
	if (!v->leader || !v->leader->witness)
		return false;
	for_each_member(m, &v->group)
		if (!m->witness && seen_votes(m->seen) && member_answers(v, m, v->leader) &&
		    !is_out_of_reach(v, m))
			return false;
	return true;
}

static bool may_lead(const struct volume *v, const struct node *n)
{
	const struct sight_member *m = copy_member(v, n);

	return m && seen_votes(m->seen) && member_answers(v, m, n) && has_majority(v, &v->group, n) &&
	       (!v->alone || v->alone == m->id);
}

/* A witness that leads has to bring a copy up to date, and then hands over. */
static bool could_serve(const struct volume *v, const struct node *leader)
{
	if (leader->copy[v->nr].index != v->index || !may_lead(v, leader))
		return false;
	for_each_member(m, &v->group)
		if (!m->witness && seen_votes(m->seen) && member_answers(v, m, leader) &&
		    !group_is_past_witness(v, m) && may_lead(v, node_of(m->machine)))
			return true;
	return false;
}

bool group_can_serve(struct volume *v, struct node *dead)
{
	enum copy_state state = dead ? dead->copy[v->nr].state : 0;
	bool can = false;

	if (dead)
		dead->copy[v->nr].state = COPY_DOWN;
	for_each_member(m, &v->group)
		can = can || could_serve(v, node_of(m->machine));
	if (dead)
		dead->copy[v->nr].state = state;
	return can;
}

void group_depose(struct volume *v, u64 ms)
{
	struct replica *copy = &v->leader->copy[v->nr];

	/* One that has left has handed over.  One that was paused learns of its end late. */
	if (copy->state == COPY_UP && copy_member(v, v->leader)) {
		copy->deposed_until = w.now + ms;
		copy->view = v->group;
		copy->view_next_id = v->next_id;
	}
	trace("v%u: n%u no longer leads", v->nr, v->leader->id);
	v->leader = NULL;
}

bool group_is_led(struct volume *v)
{
	if (v->leader && !may_lead(v, v->leader))
		group_depose(v, rnd((!w.calm && chance(300) ? 600 : 2) * SECOND));
	return v->leader;
}

static void lead(struct volume *v, struct node *n)
{
	trace("v%u: n%u leads", v->nr, n->id);
	count.witnesses_led += n->witness;
	v->leader = n;
	v->pause = (struct pause){ 0 };
	v->verifier = NULL;
	if (n->copy[v->nr].writes != v->writes)
		wrong("v%u has lost completed writes", v->nr);
}

static void elect(struct volume *v)
{
	struct node *n = node_of(v->group.member[rnd(v->group.nr)].machine);

	if (n->copy[v->nr].index == v->index && may_lead(v, n))
		lead(v, n);
}

/* Give the voters that answer all that the leader has. */
static void replicate(struct volume *v)
{
	u64 writes = v->leader->copy[v->nr].writes;

	for_each_member(m, &v->group) {
		if (!seen_votes(m->seen) || !member_answers(v, m, v->leader) || is_out_of_reach(v, m))
			continue;
		member_copy(v, m)->index = v->index;
		member_copy(v, m)->writes = writes;
	}
}

static void commit(struct volume *v, const struct sight_group *g)
{
	for_each_member(m, &v->group)
		if (!member_by_id(g, m->id))
			placement_member_leaves(v, m);
	v->index++;
	replicate(v);
	v->group = *g;
	if (!member_by_id(g, v->alone))
		v->alone = 0;
	replicate(v);
	v->changed_at = w.now;
	v->most_voters = max(v->most_voters, voters(g));
}

static bool is_writing(const struct volume *v, const struct node *n)
{
	return n->device[v->nr].open && reaches(v->leader, n) && !v->fenced_at[n->nr];
}

/* A machine whose copy is down writes as a client. */
static bool member_is_in_use(const struct volume *v, const struct sight_member *m)
{
	return !v->upgraded && or_zero(member_copy(v, m), minor) &&
	       is_writing(v, node_of(m->machine));
}

static bool waits(const struct volume *v, const struct sight_member *m)
{
	return m->replaces && member_is_in_use(v, member_by_id(&v->group, m->replaces));
}

static enum seen judge(struct volume *v, const struct sight_member *m)
{
	struct replica *copy = member_copy(v, m);
	bool votes = seen_votes(m->seen);

	if (!member_answers(v, m, v->leader)) {
		if (copy)
			copy->ready_at = 0;
		return votes ? SEEN_BAD : SEEN_SILENT;
	}
	copy->led_at = w.now;
	copy->next_id = v->next_id;
	if (is_out_of_reach(v, m))
		return votes ? SEEN_BEHIND : SEEN_ARRIVING;
	if (!copy->ready_at)
		copy->ready_at = w.now + (votes ? (copy->index < v->index) * rnd(10 * SECOND) :
					  rnd(v->writes && !m->witness ? 60 * SECOND : 3 * SECOND));
	if (w.now < copy->ready_at)
		return votes ? SEEN_BEHIND : SEEN_ARRIVING;
	return votes ? SEEN_GOOD : waits(v, m) ? SEEN_WAITING : SEEN_ARRIVING;
}

static bool promote(struct volume *v, const struct sight_member *learner)
{
	struct sight_group g = v->group;
	struct sight_member *m = member_by_id(&g, learner->id);

	m->seen = SEEN_GOOD;
	m->replaces = 0;
	if (learner->replaces)
		member_delete(&g, learner->replaces);
	if (!has_majority(v, &g, v->leader) || pause_is_on(v))
		return false;
	trace("v%u: member %u on n%u votes, in place of %u", v->nr, learner->id, learner->machine,
	      learner->replaces);
	count.replaced += !!learner->replaces;
	count.witnesses_replaced += learner->replaces && learner->witness;
	commit(v, &g);
	return true;
}

/* A copy dials only the members that it knows. */
static void tell_those_who_left(struct volume *v)
{
	for_each_machine(n) {
		struct replica *copy = &n->copy[v->nr];

		if (copy->state != COPY_UP || copy_member(v, n))
			continue;
		for_each_member(m, &v->group)
			if (m->id < max(copy->next_id, copy->member) && member_answers(v, m, n))
				copy->state = COPY_LEFT;
	}
}

/* A witness leads only until a member with data has all its entries. */
static void hand_over(struct volume *v)
{
	for_each_member(m, &v->group) {
		if (m->witness || m->seen != SEEN_GOOD || !may_lead(v, node_of(m->machine)))
			continue;
		lead(v, node_of(m->machine));
		return;
	}
}

/* The leader goes alone a while after the witness's log has wrapped, and until a copy is good. */
static void step_alone(struct volume *v)
{
	const struct sight_member *self = copy_member(v, v->leader);
	bool is_past = false, has_twin = false;

	for_each_member(m, &v->group) {
		if (m == self || m->witness || !seen_votes(m->seen))
			continue;
		has_twin |= m->seen == SEEN_GOOD;
		is_past |= m->seen == SEEN_BAD && member_copy(v, m) && group_is_past_witness(v, m);
	}
	if (has_twin || data_voters(&v->group) == voters(&v->group)) {
		v->alone = 0;
	} else if (is_past && !v->alone && voters(&v->group) == 3 && chance(300)) {
		count.gone_alone++;
		v->alone = self->id;
	}
}

void group_step(struct volume *v)
{
	if (!v->group.nr)
		return;
	tell_those_who_left(v);
	if (!group_is_led(v))
		elect(v);
	if (!v->leader)
		return;
	for_each_member(m, &v->group)
		m->seen = judge(v, m);
	blocks_step(v);
	replicate(v);
	if (v->leader->witness) {
		count.waits_for_data += group_waits_for_data(v);
		if (chance(500))
			hand_over(v);
		return;
	}
	step_alone(v);
	for_each_member(m, &v->group)
		if (m->seen == SEEN_ARRIVING && w.now >= member_copy(v, m)->ready_at &&
		    !(m->replaces && blocks_keep(v, m->replaces)) && promote(v, m))
			return;
}

void group_found(struct volume *v, struct node *n, u64 size)
{
	oracle_found(v);
	count.founded++;
	count.founded_again += !!v->group.nr;
	v->group = (struct sight_group){ 1, { { .id = 1, .machine = n->id, .seen = SEEN_GOOD } } };
	v->leader = NULL;
	v->alone = 0;
	v->next_id = 2;
	v->index = 0;
	v->most_voters = 1;
	v->size = size;
}

/* The group of a clone exists from its first copy on.  Its founders keep their ids. */
void group_clone(struct volume *v)
{
	for_each_machine(n)
		if (v->founders >> n->nr & 1)
			v->group.member[v->group.nr++] = (struct sight_member){
				snapshot_voter_on(v->from, n->id)->id, n->id, 0, SEEN_GOOD, false
			};
	v->next_id = v->from->next_id;
	v->index = v->from->index;
	v->writes = v->from->writes;
	v->size = v->from->size;
	v->upgraded = v->from->upgraded;
}

bool group_can_ask(struct volume *v, const struct node *asker)
{
	return group_is_led(v) && !group_waits_for_data(v) && reaches(asker, v->leader) &&
	       !mishap();
}

static bool can_change(struct volume *v, const struct node *asker)
{
	return group_can_ask(v, asker) && !pause_is_on(v);
}

u32 group_list(struct volume *v, struct node *asker, struct sight_group *g)
{
	const struct sight_group *answer = group_can_ask(v, asker) ? &v->group : NULL;
	u32 next_id = v->next_id;

	for_each_machine(n) {
		const struct replica *copy = &n->copy[v->nr];

		if (copy->state == COPY_UP && w.now < copy->deposed_until && reaches(asker, n) &&
		    chance(500)) {
			answer = &copy->view;
			next_id = copy->view_next_id;
			count.deposed_answers++;
		}
	}
	if (!answer)
		return 0;
	*g = *answer;
	return next_id;
}

u32 group_join(struct volume *v, struct node *n, u32 replaces, bool witness)
{
	const struct sight_member *old = member_by_id(&v->group, replaces);
	struct sight_group g = v->group;

	witness_check_join(v, n, replaces, witness);
	if (!can_change(v, n) || g.nr == RAFTBLK_MEMBERS_LIMIT || (witness && !v->upgraded))
		return 0;
	if (replaces && (!old || old->replaces || group_replaces(&g, replaces)))
		return 0;
	for_each_member(m, &g)
		if (node_of(m->machine)->port == n->port && m != member_by_id(&g, replaces))
			return 0;
	trace("v%u: n%u joins as member %u, to replace %u", v->nr, n->id, v->next_id, replaces);
	count.joined++;
	count.witnesses_joined += witness;
	if (old && member_copy(v, old) && member_copy(v, old)->state <= COPY_DOWN)
		member_copy(v, old)->outlived = member_copy(v, old)->unusable;
	count.replaced_itself += old && old->machine == n->id;
	g.member[g.nr++] = (struct sight_member){
		v->next_id, n->id, replaces, SEEN_SILENT, witness
	};
	v->shared = true;
	v->next_id++;
	commit(v, &g);
	return mishap() ? 0 : v->next_id - 1;
}

/* A forced removal of a member that is being replaced lets that go on. */
static int end_replacement(struct volume *v, u32 id)
{
	for_each_member(m, &v->group)
		if (m->replaces == id && m->seen == SEEN_WAITING && !waits(v, m) && promote(v, m))
			return 0;
	return -ETIMEDOUT;
}

int group_remove(struct volume *v, struct node *asker, const struct raftblk_change *c)
{
	const struct sight_member *m = member_by_id(&v->group, c->to);
	struct sight_group g = v->group;

	if (!can_change(v, asker) || !m)
		return -ETIMEDOUT;
	if (blocks_keep(v, m->id) && !c->force) {
		count.removals_kept++;
		return -ENODATA;
	}
	if (blocks_keep(v, m->id))
		blocks_check_forced(v, m);
	if (group_replaces(&g, m->id))
		return c->force ? end_replacement(v, m->id) : -EALREADY;
	if (seen_votes(m->seen) && !m->witness &&
	    data_voters(&g) <= (c->copies ?: v->leader->copy[v->nr].copies))
		return -ESTALE;
	if (member_is_in_use(v, m))
		return -ETXTBSY;
	member_delete(&g, m->id);
	if (seen_votes(m->seen) && !has_majority(v, &g, v->leader))
		return -EHOSTDOWN;
	trace("v%u: member %u on n%u is removed", v->nr, m->id, m->machine);
	witness_check_removal(v, m);
	count.dropped++;
	commit(v, &g);
	return mishap() ? -ETIMEDOUT : 0;
}

bool group_resize(struct volume *v, struct node *asker, u64 size)
{
	if (!can_change(v, asker) || size < v->size)
		return false;
	for_each_member(m, &v->group)
		if (!m->witness &&
		    (!member_answers(v, m, v->leader) ||
		     copy_room(member_copy(v, m)->lv->bytes, v->log_bytes, v->extent) < size))
			return false;
	count.resized++;
	v->size = size;
	v->index++;
	replicate(v);
	return !mishap();
}

int group_upgrade(struct volume *v, struct node *asker, u32 *who)
{
	oracle_upgrade(v);
	if (!can_change(v, asker))
		return -ETIMEDOUT;
	if (v->upgraded)
		return 0;
	for_each_member(m, &v->group)
		if (!member_answers(v, m, v->leader))
			*who = m->id;
	if (*who)
		return -EHOSTDOWN;
	trace("v%u is upgraded", v->nr);
	count.upgraded++;
	v->upgraded = true;
	v->index++;
	replicate(v);
	return mishap() ? -ETIMEDOUT : 0;
}

int group_fence(struct volume *v, struct node *asker, struct node *user, bool if_idle)
{
	if (!can_change(v, asker))
		return -ETIMEDOUT;
	if (if_idle && is_writing(v, user))
		return -ETXTBSY;
	if (is_writing(v, user) && current->intent.kind != DELETE_BY_FORCE && !is_client(user))
		wrong("n%u is fenced while it writes to v%u", user->id, v->nr);
	trace("v%u: n%u is fenced", v->nr, user->id);
	count.fenced++;
	v->fenced_at[user->nr] = ++v->index;
	replicate(v);
	return mishap() ? -ETIMEDOUT : 0;
}

int group_unfence(struct volume *v, struct node *asker, struct node *user, u64 *at)
{
	u64 *fence = &v->fenced_at[user->nr];

	if (!can_change(v, asker))
		return -ETIMEDOUT;
	if (!*fence)
		return 0;
	if (*fence != *at) {
		*at = *fence;
		return -ESTALE;
	}
	trace("v%u: n%u is no longer fenced", v->nr, user->id);
	count.fences_lifted++;
	*fence = 0;
	return mishap() ? -ETIMEDOUT : 0;
}

void group_write(struct volume *v, struct node *n)
{
	if (!group_is_led(v) || v->leader->witness || !is_writing(v, n) || pause_is_on(v))
		return;
	if (v->deleted)
		wrong("n%u writes to v%u, which is deleted", n->id, v->nr);
	count.writes++;
	v->writes = ++w.writes;
	oracle_written(v);
	if (!w.crowded)
		v->used = min(v->used + (8 << 20), v->size);
	v->leader->copy[v->nr].writes = v->writes;
	v->index++;
	replicate(v);
}
