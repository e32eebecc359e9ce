// SPDX-License-Identifier: GPL-2.0
/* The chores for clones, step by step as copy_clone() and devices_end() do them. */
#include "snapshots.h"

const struct sight_member *snapshot_voter_on(const struct snapshot *s, u32 machine)
{
	for_each_member(m, &s->group)
		if (m->machine == machine && seen_votes(m->seen))
			return m;
	return NULL;
}

/* ---- a founder's copy ---- */

static struct image *draft_of(const struct process *p)
{
	return &p->node->draft[p->volume->nr];
}

static const struct pool_volume *record_of(const struct process *p)
{
	return catalog_volume(p->catalog, p->volume->uuid);
}

static void refuse(struct process *p)
{
	count.refused++;
	memory_fail(p->node->memory, "a clone cannot be made", p->volume->uuid, w.now);
	chore_end_round(p, false);
}

/* The group exists from its first copy on.  Its founders keep their ids. */
static void group_clone(struct volume *v)
{
	for_each_machine(n)
		if (v->founders >> n->nr & 1)
			v->group.member[v->group.nr++] = (struct sight_member){
				snapshot_voter_on(v->from, n->id)->id, n->id, 0, SEEN_GOOD
			};
	v->next_id = v->from->next_id;
	v->index = v->from->index;
	v->writes = v->from->writes;
	v->size = v->from->size;
}

static void finish(struct process *p)
{
	struct image *draft = draft_of(p);
	struct volume *v = p->volume;
	struct node *n = p->node;

	if (!lvm_works(n)) {
		refuse(p);
		return;
	}
	if (!draft->whole)
		fail("n%u makes a copy of v%u from half a draft", n->id, v->nr);
	trace("v%u: n%u has its copy from the snapshot", v->nr, n->id);
	if (!v->made)
		group_clone(v);
	v->made |= 1 << n->nr;
	n->copy[v->nr] = (struct copy){
		.exists = true, .unstarted = true, .state = COPY_DOWN, .member = draft->member,
		.room = draft->room, .index = draft->index, .writes = draft->writes,
	};
	*draft = (struct image){ 0 };
	if (mishap())
		refuse(p);
	else
		chore_end_round(p, true);
}

static int enter_drafted(struct process *p)
{
	return order_drafted(p->catalog, p->volume->uuid, p->node->id);
}

static void not_entered(struct process *p)
{
	chore_end_round(p, false);
}

static void rename_draft(struct process *p)
{
	const struct pool_volume *v = record_of(p);
	u32 founders = 0;

	if (ails(p->node, AIL_FULL) || !lvm_works(p->node)) {
		refuse(p);
		return;
	}
	for (u32 i = 0; i < v->nr_cloners; i++)
		founders |= 1 << node_of(v->cloner[i])->nr;
	oracle_founder(p->volume, p->node, founders);
	draft_of(p)->whole = true;
	change_or(p, enter_drafted, finish, not_entered);
}

void chore_clone(struct process *p)
{
	const struct pool_volume *v = record_of(p);
	struct node *n = p->node;
	const struct image *image = &n->image[snapshot_of(v->from)->nr];

	if (volume_place(v, n->id)->drafted) {
		count.drafts_kept++;
		finish(p);
		return;
	}
	if (draft_of(p)->exists || n->copy[p->volume->nr].exists)
		fail("n%u makes a second copy of v%u", n->id, p->volume->nr);
	if (!image->exists || ails(n, AIL_LVCREATE) || !lvm_works(n)) {
		refuse(p);
		return;
	}
	*draft_of(p) = *image;
	process_next(p, rename_draft);
}

/* ---- the device after a rollback ---- */

/* One write to the file replaces the UUID. */
static void list_heir(struct process *p)
{
	struct volume *heir = volume_of(volume_heir(p->catalog, record_of(p), p->node->id)->uuid);

	if (mishap()) {
		chore_end(p, false);
		return;
	}
	oracle_follow(p->volume, heir);
	p->node->device[p->volume->nr] = (struct device){ 0 };
	p->node->device[heir->nr].listed = true;
	chore_end(p, true);
}

void chore_follow(struct process *p)
{
	p->node->device[p->volume->nr].up = false;
	p->node->device[p->volume->nr].open = false;
	process_next(p, list_heir);
}
