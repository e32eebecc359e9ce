// SPDX-License-Identifier: GPL-2.0
/* A catch-up begins when all parts have come to rest.  Then they go on from its boundary. */
#include "internal.h"

/*
 * Is nothing in flight that could collide with the new log, or with chunks from other members?  A
 * search for bad blocks could not, and may take minutes.
 */
static bool is_drained(struct raftblk_replica *rep)
{
	return rep->applied.index + 1 == rep->apply.next && !rep->cache.loading &&
	       !rep->save.map_writing && !rep->log.nr_writes && !raftblk_scrub_has_disk(rep) &&
	       rep->save.state == RAFTBLK_CKPT_IDLE && list_empty(&rep->ini.read.reading) &&
	       list_empty(&rep->ini.read.planned) && raftblk_fetch_stop(rep) &&
	       raftblk_serve_is_idle(rep) && !raftblk_repair_is_writing(rep);
}

void raftblk_catchup_step(struct raftblk_replica *rep)
{
	if (raftblk_catchup_is_due(rep) && is_drained(rep) && raftblk_feature_is_marked(rep))
		raftblk_catchup_begin(rep, raftblk_ckpt_begin(rep));
	if (rep->catchup.state == RAFTBLK_CATCHUP_FETCH)
		raftblk_fetch_step(rep);
}

/* The checkpoint is on disk.  Begin the log again after the boundary. */
void raftblk_catchup_restart(struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;
	struct raft *r = &rep->raft;

	raftblk_replica_changes_cut(rep, 0);
	raft_reset(r, &c->boundary.config, r->leader == c->leader && r->term == c->term);
	raftblk_replica_restart(rep, &c->boundary);
	raftblk_replica_track(rep);
	raftblk_catchup_begun(rep);
}
