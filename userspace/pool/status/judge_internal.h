/* SPDX-License-Identifier: GPL-2.0 */
/* What the files share that judge a pool. */
#ifndef RAFTBLK_TOOL_JUDGE_INTERNAL_H
#define RAFTBLK_TOOL_JUDGE_INTERNAL_H

#include "../../module/observe.h"
#include "judge.h"

/* A run of judge_pool() */
struct judge {
	const struct pool *pool;
	finding_fn *found;
	void *arg;
	struct pool_verdict verdict;
};

/* judge.c */

#define FINDING(of, ...)	((struct finding){ .pool = (of), .cause = __VA_ARGS__ })

#define ON(machine)	((struct ids){ 1, { machine } })

/* Add a clause to @f.  The fields of struct clause follow; @on is @f->machine by default. */
#define state(f, ...)	clause_add(f, &(f)->conditions, (struct clause){ .condition = __VA_ARGS__ })
#define advise(f, ...)	clause_add(f, &(f)->advice, (struct clause){ .advice = __VA_ARGS__ })
void clause_add(const struct finding *f, struct clauses *list, struct clause clause);

/* Count @f for the verdict, and hand it out. */
void judge_emit(struct judge *j, const struct finding *f);

/* What core/verdict has found for a @group that is up here; and make @f say just that. */
enum raftblk_cause group_cause(const struct nl_volume *group);
void finding_from_group(struct finding *f, const struct nl_volume *group);

/* A copy that has left its volume is no trouble, unless it still has the device. */
static inline bool group_matters(const struct nl_volume *group)
{
	return !own_is(group, REMOVED) || !group->bare;
}

/* judge_service.c */

/* Add what the finding about a @volume leaves out about its service. */
void judge_service(struct judge *j, const struct finding *volume);

/* judge_machine.c */

void judge_machine(struct judge *j, const struct sight_machine *m);

/* State why the pool replaces no copy now, however long that is away.  Return false if it does. */
bool judge_no_replacing(struct finding *f);

/* Can a machine take another copy of @v, at least after its present rebuilds? */
bool judge_has_spare(const struct pool *pool, const struct pool_volume *v);

/* judge_restart.c */

/* Warn that this machine's copies become suspect at its restart, and say how to avoid that. */
void judge_before_restart(struct judge *j);

/* judge_room.c */

void judge_room(struct judge *j, const struct pool_machine *m);

/* judge_witness.c: add to the finding about a volume that is ready. */
void judge_witness(struct finding *f);

#endif /* RAFTBLK_TOOL_JUDGE_INTERNAL_H */
