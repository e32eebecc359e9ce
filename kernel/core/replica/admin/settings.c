// SPDX-License-Identifier: GPL-2.0
/* Settings: following those of the configuration, and proposing those that are sections. */
#include "admin.h"

/*
 * Apply those settings that have changed in the volume's configuration.  The others are left alone,
 * because they may have been changed for this member only.
 */
static void raftblk_replica_follow_settings(struct raftblk_replica *rep)
{
	const struct raftblk_config *c = &rep->raft.config;
	int slot = raftblk_config_find(c, rep->raft.id);
	struct raftblk_settings new = {
		.io_timeout_ms = c->io_timeout_ms,
		.quorum_reads = c->quorum_reads,
		.rate_min = slot < 0 ? 0 : c->member[slot].rate_min,
		.rate_max = slot < 0 ? 0 : c->member[slot].rate_max,
	};
	struct raftblk_settings old = rep->settings.last;

	rep->settings.last = new;
	if (new.io_timeout_ms != old.io_timeout_ms)
		raftblk_ini_set_io_timeout(&rep->ini, rep->now,
					   new.io_timeout_ms * RAFTBLK_NSEC_PER_MSEC);
	if (new.quorum_reads != old.quorum_reads)
		raft_set_quorum_reads(&rep->raft, new.quorum_reads);
	if (new.rate_min && (new.rate_min != old.rate_min || new.rate_max != old.rate_max))
		raftblk_replica_set_rates(rep, rep->now, new.rate_min, new.rate_max);
}

void raftblk_settings_init(struct raftblk_replica *rep)
{
	rep->settings.config_gen = rep->raft.config_gen;
	raftblk_replica_follow_settings(rep);
}

void raftblk_replica_config_moved(struct raftblk_replica *rep)
{
	if (rep->raft.config_gen == rep->settings.config_gen)
		return;
	rep->settings.config_gen = rep->raft.config_gen;
	raftblk_keys_config_moved(rep);
	raftblk_owed_clear(rep);
	raftblk_replica_follow_settings(rep);
	raftblk_replica_event(rep, RAFTBLK_EVENT_CONFIG, 0, rep->raft.config.index);
}

/* Set a section that is 0 or 1.  Without @feature, it can only be 0. */
static int choice_begin(struct raftblk_replica *rep, struct raftblk_change *c, u64 feature,
			u32 section, bool on)
{
	const __le64 choice = cpu_to_le64(on);
	__le64 list[2] = { };
	u32 bytes = raftblk_section_encode(list, section, &choice, sizeof(choice));

	if (rep->ini.features & feature)
		return raftblk_sections_propose(rep, 0, list, bytes, &c->index);
	/* A new volume is about to switch its features on. */
	if (rep->feature.marked & feature && rep->raft.config.nr == 1)
		return -EAGAIN;
	c->index = 0;
	return on ? -EOPNOTSUPP : 0;
}

int raftblk_election_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	return choice_begin(rep, c, RAFTBLK_FEATURE_PAXOS, RAFTBLK_SECTION_ELECTION, c->paxos);
}

/*
 * Only the last owner may not know yet that the volume is shared.  A member learns it before the
 * setting, and a client with the setting.  But one of release 0.4 could begin to cache (C6).
 */
static int last_owner_check(struct raftblk_replica *rep)
{
	const struct raftblk_writers *t = &rep->track.writers;
	const struct raftblk_writer *w;

	for (w = t->row; w < t->row + t->nr; w++) {
		if (w->token != t->owner.token || !raftblk_writer_writes(w) ||
		    !raftblk_is_client(w->node))
			continue;
		if (raftblk_sender_is_heard(rep, w->node))
			return raftblk_sender_find(rep, w->node)->wish.suspends ? 0 : -EMEDIUMTYPE;
		return raftblk_replica_owner_holds(rep, w->node) ? -EAGAIN : -EMEDIUMTYPE;
	}
	return 0;
}

int raftblk_cache_mode_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	int err = c->writeback ? raftblk_check_unexported(rep) : 0;

	if (!err && c->writeback && !rep->ini.writeback && rep->track.writers.shared)
		err = last_owner_check(rep);
	if (err)
		return err;
	return choice_begin(rep, c, RAFTBLK_FEATURE_CACHE, RAFTBLK_SECTION_CACHE, c->writeback);
}

int raftblk_shards_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const __le64 sectors = cpu_to_le64(c->size);
	__le64 list[2] = { };
	u32 bytes = raftblk_section_encode(list, RAFTBLK_SECTION_SHARDS, &sectors, sizeof(sectors));

	if (!raftblk_ini_is_root(&rep->ini))
		return -EOPNOTSUPP;
	if (!raftblk_shard_sectors_ok(rep->super.shards, c->size))
		return -EINVAL;
	if (!rep->ini.features || !raftblk_sections_are_newest(rep))
		return -EAGAIN;
	if (c->size <= rep->ini.roster.shard_sectors)
		return c->size == rep->ini.roster.shard_sectors ? 0 : -ERANGE;
	/* The change ends above, when the device has its new size here. */
	return raftblk_sections_propose(rep, 0, list, bytes, &c->index) ?: -EAGAIN;
}
