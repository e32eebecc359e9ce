// SPDX-License-Identifier: GPL-2.0
/* How a member starts, how it goes on from another point of the log, and how it stops. */
#include "replica_internal.h"

static void lists_init(struct raftblk_replica *rep)
{
	INIT_LIST_HEAD(&rep->owner.opens);
	INIT_LIST_HEAD(&rep->change.waiting);
	INIT_LIST_HEAD(&rep->write.waiting);
	INIT_LIST_HEAD(&rep->write.proposed);
	INIT_LIST_HEAD(&rep->read.waiting);
	INIT_LIST_HEAD(&rep->read.broken);
	INIT_LIST_HEAD(&rep->read.planned);
	INIT_LIST_HEAD(&rep->read.reading);
	INIT_LIST_HEAD(&rep->told.done);
	INIT_LIST_HEAD(&rep->told.opened);
	INIT_LIST_HEAD(&rep->told.changed);
}

/* Recovery has found a CONFIG entry or, if @payload is NULL, has cut the entries from @index on. */
static void config_found(void *ctx, u64 index, const void *payload)
{
	struct raftblk_replica *rep = ctx;

	if (!payload)
		raft_config_cut(&rep->raft, index);
	else if (raft_config_appended(&rep->raft, index, payload))
		rep->fault = -EUCLEAN;
}

void raftblk_replica_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at)
{
	rep->applied = *at;
	rep->size = max(rep->size, at->volume_sectors);
	raftblk_track_restart(rep);
	raftblk_apply_restart(rep);
	raftblk_owner_restart(rep);
	raftblk_feature_restart(rep);
}

/*
 * Do superblock and configuration agree on whether this member is a witness?  The other members
 * know only the configuration.
 */
static bool kind_agrees(const struct raftblk_super *super, const struct raftblk_config *config)
{
	int slot = raftblk_config_find(config, super->node_id);

	return slot < 0 || raftblk_member_has_data(&config->member[slot]) == !!super->data_sectors;
}

int raftblk_replica_init(struct raftblk_replica *rep, const struct raftblk_super *super,
			 const struct raftblk_vote *vote, const struct raftblk_ckpt *ckpt,
			 const struct raftblk_replica_params *params,
			 const struct raftblk_payload_ops *ops,
			 struct raftblk_entry *slot, const struct raftblk_reader *reader,
			 struct raftblk_vmap *vmap, u64 now, u64 life,
			 struct raftblk_recovered *out)
{
	int err;

	if (!kind_agrees(super, &ckpt->applied.config))
		return -EUCLEAN;
	if ((raftblk_super_features(super) | raftblk_sections_features(&ckpt->applied.sections)) &
	    ~params->features)
		return -EOPNOTSUPP;
	memset(rep, 0, sizeof(*rep));
	lists_init(rep);
	rep->super = *super;
	rep->params = *params;
	rep->ops = *ops;
	raftblk_replica_wake(rep, now);
	rep->ckpt = *ckpt;
	raftblk_feature_init(rep);
	rep->vmap = vmap;
	rep->repair.lost = ckpt->lost;
	/* After a rescue, the data area may have changes that the map does not know of. */
	if (!(ckpt->flags & RAFTBLK_CKPT_F_VMAP))
		raftblk_vmap_doubt(vmap, ckpt->applied.index);
	raftblk_log_init(&rep->log, super, ops, slot);
	raft_init(&rep->raft, super->node_id, &params->raft, &rep->log, vote,
		  &ckpt->applied.config);
	memset(out, 0, sizeof(*out));
	err = raftblk_log_recover(&rep->log, ckpt, vote, reader, config_found, rep, out);
	if (!err)
		err = rep->fault;
	if (err) {
		raftblk_log_exit(&rep->log);
		return err;
	}
	rep->owner.committed = ckpt->applied.owner;
	raftblk_replica_restart(rep, &ckpt->applied);
	raft_start(&rep->raft, out->proof, now, life);
	raft_promises_load(&rep->raft, ckpt->promise);
	rep->told.config_gen = rep->raft.config_gen;
	raftblk_replica_follow_settings(rep);
	rep->told.term = rep->raft.term;
	rep->told.size = rep->size;
	raftblk_replica_ckpt_init(rep);
	rep->save.clock = life - now;
	rep->save.vote.generation = vote->generation;
	/*
	 * One of the two slots has this vote, but the other one may be torn or damaged.  So count
	 * the vote as changed.  Then raftblk_replica_vote_next() writes it to the other slot, too.
	 */
	rep->save.vote.written = ++rep->raft.vote_wanted;
	rep->apply.ended_at = now;
	rep->health.majority_at = now;
	/*
	 * Start request numbers above all that were used before this restart.  Otherwise a late
	 * answer to an old request could be taken for the answer to a new one.
	 */
	rep->ctx = life;
	raftblk_catchup_init(rep);
	raft_log_durable(&rep->raft, now);
	raftblk_lost_retry(rep);
	raftblk_replica_track(rep);
	return 0;
}

void raftblk_replica_exit(struct raftblk_replica *rep)
{
	raftblk_catchup_exit(rep);
	raftblk_log_exit(&rep->log);
}

static void end_all(struct raftblk_replica *rep, int status)
{
	raftblk_replica_requests_end(rep, status);
	raftblk_replica_opens_end(rep, status, 0);
	raftblk_replica_changes_end(rep, status);
	raftblk_verify_end(rep, status);
	rep->raft.device.holding = false;
	rep->busy = true;
}

/*
 * Stop this member, because storage has failed or an invariant is broken.  Nothing that it says is
 * reliable any more.  So it sends no vote and no acknowledgement until it has been restarted and
 * has read what is really on disk.
 */
void raftblk_replica_fault(struct raftblk_replica *rep, int err)
{
	if (rep->fault)
		return;
	rep->fault = err;
	raftblk_replica_event(rep, RAFTBLK_EVENT_FAULT, err, 0);
	end_all(rep, -EIO);
}

void raftblk_replica_stop(struct raftblk_replica *rep, u64 now)
{
	rep->now = now;
	rep->stopping = true;
	end_all(rep, -ESHUTDOWN);
}
