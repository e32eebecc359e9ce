// SPDX-License-Identifier: GPL-2.0
/* How a member starts, and how it stops. */
#include "internal.h"

/* Recovery has found a CONFIG entry or, if @payload is NULL, has cut the entries from @index on. */
static void config_found(void *ctx, u64 index, const void *payload)
{
	struct raftblk_replica *rep = ctx;

	if (!payload)
		raft_config_cut(&rep->raft, index);
	else if (raft_config_appended(&rep->raft, index, payload))
		raftblk_replica_fault(rep, -EUCLEAN);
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

static void prepare(struct raftblk_replica *rep, const struct raftblk_super *super,
		    const struct raftblk_replica_params *params,
		    const struct raftblk_payload_ops *ops, u64 now, u64 life)
{
	const struct raftblk_ini_params ini_params = raftblk_ini_params_of(params);

	memset(rep, 0, sizeof(*rep));
	rep->super = *super;
	rep->params = *params;
	/* A witness applies nothing, and no zeros may take the place of its old entries. */
	if (raftblk_replica_is_witness(rep))
		rep->params.thin_sectors = 0;
	rep->ops = *ops;
	raftblk_replica_wake(rep, now);
	raftblk_ini_init(&rep->ini, super, &rep->raft.config, &ini_params, ops, life);
	raftblk_replica_set_refusal(rep);
	raftblk_served_init(rep);
	raftblk_changes_init(rep);
	raftblk_health_init(rep, life);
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
	prepare(rep, super, params, ops, now, life);
	rep->ckpt = *ckpt;
	raftblk_feature_init(rep);
	raftblk_apply_init(rep, &raftblk_apply_users);
	raftblk_owner_load(&rep->ini, ckpt->applied.owner);
	rep->vmap = vmap;
	/* After a rescue, the data area may have changes that the map does not know of. */
	if (!(ckpt->flags & RAFTBLK_CKPT_F_VMAP))
		raftblk_vmap_doubt(vmap, ckpt->applied.index);
	raftblk_log_init(&rep->log, super, ops, slot);
	params->random(rep->log.hash_key, sizeof(rep->log.hash_key));
	raft_init(&rep->raft, super->node_id, &params->raft, &rep->log, vote,
		  &ckpt->applied.config);
	if (raftblk_ini_in_pool(&rep->ini))
		raft_set_pool(&rep->raft, rep->health.clock);
	raftblk_lost_init(rep);
	memset(out, 0, sizeof(*out));
	err = raftblk_once_init(rep);
	if (!err)
		err = raftblk_log_recover(&rep->log, ckpt, vote, reader, config_found, rep, out);
	if (!err)
		err = rep->fault;
	if (err) {
		raftblk_log_exit(&rep->log);
		return err;
	}
	raftblk_replica_restart(rep, &ckpt->applied);
	raft_start(&rep->raft, out->proof, now, life);
	raft_promises_load(&rep->raft, ckpt->promise);
	raftblk_settings_init(rep);
	raftblk_tell_init(rep);
	raftblk_replica_ckpt_init(rep);
	raftblk_vote_init(rep, vote);
	raftblk_catchup_init(rep);
	raft_log_durable(&rep->raft, now);
	raftblk_replica_track(rep);
	return 0;
}

void raftblk_replica_exit(struct raftblk_replica *rep)
{
	raftblk_served_drop(rep);
	raftblk_catchup_exit(rep);
	raftblk_repair_exit(rep);
	raftblk_serve_exit(rep);
	raftblk_survey_exit(rep);
	raftblk_log_exit(&rep->log);
}

/* This member has stopped, or has had a fault.  End everything that does not wait for a move. */
void raftblk_replica_end_all(struct raftblk_replica *rep)
{
	int status = rep->fault ? -EIO : -ESHUTDOWN;

	if (rep->ini.refusal) {
		raftblk_ini_end_all(&rep->ini, status);
	} else {
		raftblk_reads_take_back(rep);
		raftblk_requests_expire(&rep->ini, false);
	}
	raftblk_replica_changes_end(rep, status);
	raftblk_verify_end(rep, status);
	raftblk_queue_drop(rep);
	raftblk_served_drop(rep);
	rep->ini.busy = true;
}

void raftblk_replica_stop(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	rep->ini.stopping = true;
	raftblk_replica_set_refusal(rep);
	raftblk_replica_end_all(rep);
}
