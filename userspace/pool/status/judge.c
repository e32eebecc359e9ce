// SPDX-License-Identifier: GPL-2.0
/* The verdict on a pool, and the findings about its root, its catalog and this machine. */
#include <errno.h>
#include <string.h>

#include "../../view/health.h"
#include "judge_internal.h"

void clause_add(const struct finding *f, struct clauses *list, struct clause clause)
{
	if (!clause.on.nr && f->machine)
		clause.on = (struct ids){ 1, { f->machine } };
	if (list->nr < ARRAY_SIZE(list->clause))
		list->clause[list->nr++] = clause;
}

void judge_emit(struct judge *j, const struct finding *f)
{
	if (raftblk_cause_grade(f->cause) > raftblk_cause_grade(j->verdict.cause))
		j->verdict.cause = f->cause;
	j->found(f, j->arg);
}

/* Emit @f with one condition and one piece of advice. */
static void emit(struct judge *j, struct finding f, enum pool_condition condition,
		 enum pool_advice advice)
{
	state(&f, condition);
	advise(&f, advice);
	judge_emit(j, &f);
}

/* ---- the groups that are up here ---- */

enum raftblk_cause group_cause(const struct nl_volume *group)
{
	return health_stored_cause(group);
}

void finding_from_group(struct finding *f, const struct nl_volume *group)
{
	*f = FINDING(f->pool, group_cause(group), .volume = f->volume, .name = f->name,
		     .group = group, .good = f->good, .alone_since = f->alone_since,
		     .stopped = f->stopped);
	f->stopped |= raftblk_cause_grade(f->cause) == RAFTBLK_GRADE_STOPPED;
	state(f, CONDITION_AS_GROUP);
	advise(f, ADVICE_AS_GROUP);
}

static void judge_group(struct judge *j, const struct nl_volume *group, const char *name)
{
	struct finding f = { .pool = j->pool, .name = name };

	finding_from_group(&f, group);
	if (f.cause != RAFTBLK_CAUSE_NONE)
		judge_emit(j, &f);
}

/* ---- the catalog ---- */

static void judge_unread(struct judge *j, int err)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_NO_CATALOG);

	if (err == -EACCES || err == -EPERM) {
		emit(j, FINDING(j->pool, RAFTBLK_CAUSE_NONE), CONDITION_NOT_ROOT, ADVICE_BE_ROOT);
	} else if (raftblk_cause_grade(group_cause(j->pool->root)) < RAFTBLK_GRADE_ELECTING) {
		state(&f, CONDITION_NO_CATALOG, .amount = -err);
		advise(&f, ADVICE_RETRY);
		judge_emit(j, &f);
	}
}

/* Without the catalog, the volumes that are up here speak for themselves. */
static void judge_without_catalog(struct judge *j, int err)
{
	judge_group(j, j->pool->root, NULL);
	judge_unread(j, err);
	list_for_each(vol, j->pool->up)
		if (pool_has(j->pool, vol) && group_matters(vol))
			judge_group(j, vol, vol->name);
}

static void judge_damaged(struct judge *j)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_DAMAGED_RECORD);
	u32 nr = catalog_count(j->pool->catalog, RECORD_DAMAGED);

	if (!nr)
		return;
	state(&f, CONDITION_CATALOG_DAMAGED, .count = nr);
	advise(&f, j->pool->sight->nr_machines > 1 ? ADVICE_AWAIT_CATALOG : ADVICE_RESCUE_CATALOG);
	if (j->pool->is_client)
		advise(&f, ADVICE_ON_LEADER);
	judge_emit(j, &f);
}

bool judge_is_stray(const struct pool_facts *facts, const u8 *uuid)
{
	return !facts->unread && !catalog_volume(facts->pool->catalog, uuid);
}

/* A volume can be deleted or rescued while a machine that is cut off has its device. */
static void judge_dead_devices(struct judge *j)
{
	list_for_each(vol, j->pool->up) {
		enum raftblk_cause cause = group_cause(vol);
		const struct pool_volume *v;
		u8 uuid[16];

		if (!pool_has(j->pool, vol) || vol->bare ||
		    raftblk_cause_grade(cause) < RAFTBLK_GRADE_STOPPED ||
		    member_parse_hex(vol->uuid, uuid, sizeof(uuid)))
			continue;
		v = catalog_volume(j->pool->catalog, uuid);
		if (!v)
			judge_group(j, vol, vol->name);
		else if (v->state == VOLUME_DELETED)
			emit(j, FINDING(j->pool, cause, .name = vol->name), CONDITION_DEAD_DEVICE,
			     ADVICE_CLOSE_HERE);
	}
}

/* ---- the verdict ---- */

static void judge_machines(struct judge *j)
{
	sight_for_each_machine(m, j->pool->sight)
		judge_machine(j, m);
	/* The findings about machines say more than the root about those that are away. */
	if (group_cause(j->pool->root) != RAFTBLK_CAUSE_AWAY ||
	    j->verdict.cause == RAFTBLK_CAUSE_NONE)
		judge_group(j, j->pool->root, NULL);
}

static void judge_volumes(struct judge *j)
{
	catalog_for_each(record, j->pool->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &record->volume;
		struct finding f = judge_volume(j->pool, v);

		if (!f.redundant)
			judge_emit(j, &f);
		judge_service(j, &f);
		j->verdict.volumes += v->state != VOLUME_DELETED;
		j->verdict.alone += !!f.alone_since;
		if (f.stopped)
			j->verdict.stopped++;
		else if (v->state == VOLUME_READY && f.good < v->copies)
			j->verdict.lacking++;
	}
}

struct pool_verdict judge_pool(const struct pool_facts *facts, finding_fn *found, void *arg)
{
	struct judge j = { facts->pool, found, arg, { .cause = RAFTBLK_CAUSE_NONE } };
	const struct thin *thin = j.pool->thin;

	if (facts->suspect_at_restart)
		judge_before_restart(&j);
	if (facts->unread)
		judge_without_catalog(&j, facts->unread);
	else
		judge_machines(&j);
	if (!facts->tended && !own_is(j.pool->root, REMOVED))
		emit(&j, FINDING(j.pool, RAFTBLK_CAUSE_NO_TEND),
		     j.pool->is_client ? CONDITION_NO_CLIENT_TEND : CONDITION_NO_TEND,
		     ADVICE_START_TEND);
	if (facts->holder)
		emit(&j, FINDING(j.pool, RAFTBLK_CAUSE_NONE, .machine = facts->holder),
		     CONDITION_CATALOG_HELD, ADVICE_END_HOLDER);
	for (u32 i = 0; i < facts->nr_deviceless; i++)
		emit(&j, FINDING(j.pool, RAFTBLK_CAUSE_NO_DEVICE, .name = facts->deviceless[i]),
		     CONDITION_NO_DEVICE, ADVICE_UP);
	judge_damaged(&j);
	judge_volumes(&j);
	if (!facts->unread)
		judge_dead_devices(&j);
	for (u32 i = 0; i < thin->nr; i++)
		if (judge_is_stray(facts, thin->lv[i].uuid))
			emit(&j, FINDING(j.pool, RAFTBLK_CAUSE_NONE, .name = thin->lv[i].path),
			     CONDITION_STRAY, ADVICE_KEEP_STRAY);
	return j.verdict;
}
