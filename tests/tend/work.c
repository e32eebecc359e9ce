// SPDX-License-Identifier: GPL-2.0
/* The chores of tend, step by step.  They know only the catalog that tend has last read. */
#include "snapshots.h"

const struct chore *chore_of(const struct process *p)
{
	return &p->chores[p->chore - 1];
}

static struct copy *copy_of(const struct process *p)
{
	return &p->node->copy[p->volume->nr];
}

static const struct pool_volume *record_of(const struct process *p)
{
	return p->has_catalog ? catalog_volume(p->catalog, p->volume->uuid) : NULL;
}

void chore_end(struct process *p, bool ok)
{
	if (!ok)
		trace("n%u: the chore fails", p->node->id);
	if (!ok || chore_of(p)->kind == CHORE_START)
		memory_put_off(p->node->memory, chore_of(p)->uuid, chore_of(p)->kind, w.now);
	tend_next_chore(p);
}

void chore_end_round(struct process *p, bool ok)
{
	p->nr_chores = p->chore;
	chore_end(p, ok);
}

bool lvm_works(const struct node *n)
{
	return !ails(n, AIL_DISK) && !ails(n, AIL_LVM_SILENT) && !mishap();
}

static void start(struct process *p)
{
	struct copy *copy = copy_of(p);
	bool ok = copy->exists && copy->member && !copy->spoilt && lvm_works(p->node);

	if (copy->exists && copy->member) {
		copy->state = ok ? COPY_UP : COPY_DOWN;
		copy->deposed_until = 0;
		copy->led_at = w.now;
	}
	if (ok && copy->old)
		fail("n%u starts an old copy of v%u that is its own majority", p->node->id,
		     p->volume->nr);
	memory_set_unusable(p->node->memory, p->volume->uuid,
			    copy->exists && (copy->unusable || !copy->member), w.now);
	if (ok && copy->unstarted)
		oracle_founder_starts(p->volume, p->node);
	if (!ok)
		memory_fail(p->node->memory, "a copy does not start", NULL, w.now);
	chore_end(p, ok);
}

static void attach(struct process *p)
{
	p->node->device[p->volume->nr].up = !mishap();
	chore_end(p, p->node->device[p->volume->nr].up);
}

static void detach(struct process *p)
{
	oracle_detach(p->volume, p->node);
	p->node->device[p->volume->nr] = (struct device){ 0 };
	chore_end(p, true);
}

static void drop(struct process *p)
{
	chore_end(p, group_remove(p->volume, p->node, chore_of(p)->member));
}

static bool lvremove(struct process *p)
{
	if (!lvm_works(p->node))
		return false;
	oracle_free(p->volume, p->node);
	trace("v%u: n%u frees its copy", p->volume->nr, p->node->id);
	count.freed++;
	*copy_of(p) = (struct copy){ 0 };
	return true;
}

static void free_copy(struct process *p)
{
	const struct pool_volume *v = record_of(p);
	bool in_use = p->node->device[p->volume->nr].open && copy_of(p)->state > COPY_DOWN;

	chore_end(p, (!in_use || (v && v->state == VOLUME_DELETED)) && lvremove(p));
}

static void free_if_left(struct process *p)
{
	struct sight_group g;
	u32 next_id = group_list(p->volume, p->node, &g);

	/* A deposed leader may never have heard of this member. */
	if (copy_of(p)->member >= next_id || group_member_on(&g, p->node->id)) {
		chore_end(p, false);
		return;
	}
	count.freed_unasked++;
	process_next(p, free_copy);
}

static void make_thin(struct process *p)
{
	p->node->has_thin |= lvm_works(p->node);
	chore_end(p, p->node->has_thin);
}

static void refuse(struct process *p)
{
	if (copy_of(p)->exists)
		lvremove(p);
	count.refused++;
	memory_fail(p->node->memory, "a copy cannot be made", p->volume->uuid, w.now);
	chore_end(p, false);
}

static void write_superblock(struct process *p)
{
	struct copy *copy = copy_of(p);

	if (!copy->exists || ails(p->node, AIL_FULL) || !lvm_works(p->node)) {
		refuse(p);
		return;
	}
	if (chore_of(p)->kind == CHORE_FOUND)
		group_found(p->volume, p->node);
	else
		copy->member = p->member;
	copy->state = COPY_DOWN;
	process_next(p, start);
}

static void ask_to_join(struct process *p)
{
	p->member = group_join(p->volume, p->node, p->plan.replaces, copy_of(p)->room);
	if (p->member)
		process_next(p, write_superblock);
	else
		chore_end(p, false);
}

static void lvcreate(struct process *p)
{
	const struct pool_volume *v = record_of(p);
	bool founds = chore_of(p)->kind == CHORE_FOUND;

	if (copy_of(p)->exists || p->node->draft[p->volume->nr].exists)
		fail("n%u makes a second copy of v%u", p->node->id, p->volume->nr);
	if (!p->node->has_thin || ails(p->node, AIL_LVCREATE) || !lvm_works(p->node)) {
		refuse(p);
		return;
	}
	*copy_of(p) = (struct copy){ .exists = true, .room = v->wanted_size };
	process_next(p, founds || chore_of(p)->kind == CHORE_RENEW ? write_superblock : ask_to_join);
}

static void free_unusable(struct process *p)
{
	if (!lvremove(p)) {
		chore_end(p, false);
		return;
	}
	count.renewed++;
	memory_set_unusable(p->node->memory, p->volume->uuid, false, w.now);
	process_next(p, lvcreate);
}

static void ask_to_renew(struct process *p)
{
	p->member = group_join(p->volume, p->node, p->plan.replaces, record_of(p)->wanted_size);
	if (p->member)
		process_next(p, free_unusable);
	else
		chore_end(p, false);
}

static void set_back(struct process *p)
{
	bool ok = lvm_works(p->node);

	for (const struct sight_copy *seen = p->sight->copy;
	     ok && seen < p->sight->copy + p->sight->nr_copies; seen++) {
		struct copy *copy = &p->node->copy[volume_of(seen->uuid)->nr];

		if (!seen->alone || !copy->exists)
			continue;
		count.old_held_back += copy->old;
		copy->spoilt = true;
		copy->unusable = true;
		copy->state = min_t(int, copy->state, COPY_STOPPED);
	}
	p->node->set_back &= !ok;
	chore_end(p, ok);
}

static void join(struct process *p)
{
	struct sight_group g;

	if (!group_list(p->volume, p->node, &g)) {
		chore_end(p, false);
		return;
	}
	p->plan = join_plan(record_of(p), &g, p->node->id);
	if (p->plan.drop) {
		chore_end(p, group_remove(p->volume, p->node, p->plan.drop));
		return;
	}
	oracle_join(p);
	process_next(p, chore_of(p)->kind == CHORE_RENEW ? ask_to_renew : lvcreate);
}

static void extend(struct process *p)
{
	bool ok = copy_of(p)->exists && lvm_works(p->node);

	if (ok)
		copy_of(p)->room = max(copy_of(p)->room, record_of(p)->wanted_size);
	chore_end(p, ok);
}

static void resize(struct process *p)
{
	chore_end(p, group_resize(p->volume, p->node, record_of(p)->wanted_size));
}

void chore_begin(struct process *p)
{
	static const struct {
		const char *name;
		step_fn *begin;
	} kinds[CHORE_KINDS] = {
		[CHORE_SET_BACK] = { "set back", set_back },
		[CHORE_TAKE] = { "take", chore_take },
		[CHORE_START] = { "start", start },
		[CHORE_ATTACH] = { "attach", attach },
		[CHORE_DETACH] = { "detach", detach },
		[CHORE_FOLLOW] = { "follow", chore_follow },
		[CHORE_DROP] = { "drop", drop },
		[CHORE_FREE] = { "free", free_copy },
		[CHORE_FREE_IF_LEFT] = { "free if left", free_if_left },
		[CHORE_CHECK] = { "check", chore_check },
		[CHORE_FREE_SNAPSHOT] = { "free snapshot", chore_free_snapshot },
		[CHORE_MAKE_THIN] = { "make thin", make_thin },
		[CHORE_FOUND] = { "found", lvcreate },
		[CHORE_CLONE] = { "clone", chore_clone },
		[CHORE_JOIN] = { "join", join },
		[CHORE_RENEW] = { "renew", join },
		[CHORE_EXTEND] = { "extend", extend },
		[CHORE_RESIZE] = { "resize", resize },
	};
	const struct chore *chore = chore_of(p);

	p->volume = chore->uuid[0] ? volume_of(chore->uuid) : NULL;
	trace("%c%d: n%u has the chore '%s'", p->volume ? 'v' : 's', chore->uuid[!p->volume] - 1,
	      p->node->id, kinds[chore->kind].name);
	kinds[chore->kind].begin(p);
}
