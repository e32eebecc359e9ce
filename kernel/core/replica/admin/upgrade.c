// SPDX-License-Identifier: GPL-2.0
/* The leader switches features on, and sets sections.  See common/feature.c for the rest. */
#include "../../base/crc.h"
#include "admin.h"

/* Would @bytes more fit, even if an entry that is not applied yet fills the table of locks? */
static bool has_room_for_locks(const struct raftblk_replica *rep, u32 bytes)
{
	return rep->applied.sections.bytes + bytes + sizeof(struct raftblk_lock_list) <=
	       RAFTBLK_SECTIONS_BYTES;
}

int raftblk_sections_propose(struct raftblk_replica *rep, u64 features, const void *list,
			     u32 bytes, u64 *index)
{
	struct raftblk_entry e = {
		.op = RAFTBLK_OP_SECTIONS,
		.sector = features | rep->ini.features,
		.bytes = round_up(max(bytes, 1U), 512),
	};

	/* An entry that does not fit would stop every member, so judge by the newest list. */
	if (!(has_room_for_locks(rep, bytes) ? raftblk_sections_are_newest(rep) :
					       raftblk_locks_are_newest(rep))) {
		raftblk_apply_hurry(rep);
		return -EAGAIN;
	}
	if (bytes > RAFTBLK_SECTIONS_ENTRY_BYTES ||
	    !raftblk_sections_fit(&rep->applied.sections, list, bytes))
		return -E2BIG;
	e.payload = rep->ops.alloc(rep->ops.ctx, e.bytes);
	if (!e.payload)
		return -EAGAIN;
	memcpy(rep->ops.map(e.payload, 0), list, bytes);
	e.crc = raftblk_crc(rep->ops.map(e.payload, 0), e.bytes);
	if (!raftblk_replica_propose(rep, &e, index))
		return 0;
	rep->ops.put(e.payload);
	return -EAGAIN;
}

/*
 * Propose @features, with the sections that they begin with.  The key for comparing blocks keeps
 * its value, so it does not matter that members apply the entry at different times.
 */
static int upgrade_propose(struct raftblk_replica *rep, u64 features, u64 *index)
{
	const struct raftblk_hash_key key = raftblk_replica_hash_key(rep);
	const __le64 word[] = { cpu_to_le64(key.word[0]), cpu_to_le64(key.word[1]) };
	__le64 *list = rep->scratch.body.sections;
	u32 bytes;

	memset(list, 0, sizeof(rep->scratch.body.sections));
	bytes = raftblk_section_encode(list, RAFTBLK_SECTION_HASH_KEY, word, sizeof(word));
	if (features & ~rep->ini.features & (RAFTBLK_FEATURE_WRITERS | RAFTBLK_FEATURE_CLIENTS))
		bytes += raftblk_section_encode((u8 *)list + bytes, RAFTBLK_SECTION_WRITERS, NULL,
						raftblk_writers_bytes(features));
	if (features & ~rep->ini.features & RAFTBLK_FEATURE_KEYS)
		bytes += raftblk_keys_first(rep, (u8 *)list + bytes);
	return raftblk_sections_propose(rep, features, list, bytes, index);
}

/*
 * Return 0 if the member in @slot has @features.  It must answer now, because a member that is away
 * may be going back to an older module.
 */
static int member_has(const struct raftblk_replica *rep, u32 slot, u64 features)
{
	const struct raft_peer *p = &rep->raft.peer[slot];
	const struct raftblk_offer *o = raftblk_feature_offer(rep, p->id);

	if (p->id == rep->raft.id)
		return features & ~rep->params.features ? -EPROTONOSUPPORT : 0;
	if (!o || rep->now >= p->recall.spoke_at + rep->raft.params.election_ns)
		return raftblk_replica_unreachable(rep);
	return features & ~o->features ? -EPROTONOSUPPORT : 0;
}

int raftblk_upgrade_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raft *r = &rep->raft;
	int err;
	u32 i;

	c->who = 0;
	if (!(c->features & ~rep->ini.features)) {
		c->index = r->commit;
		return 0;
	}
	/* An uncommitted configuration may still be cut, and bring back a removed member. */
	if (r->config.index > r->commit)
		return -EAGAIN;
	for (i = 0; i < r->config.nr; i++) {
		err = member_has(rep, i, c->features);
		if (err) {
			c->who = r->config.member[i].id;
			return err;
		}
	}
	if (!raftblk_features_ok(c->features | rep->ini.features))
		return -EINVAL;
	return upgrade_propose(rep, c->features, &c->index);
}

/*
 * 'raftblk create' only marks the disk of a new volume.  Its member switches the features on, so
 * that a joiner gets them with the log, like everything else.
 */
void raftblk_feature_step(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	u64 index;

	if (rep->feature.marked & ~rep->ini.features && r->config.nr == 1 && raft_leads(r) &&
	    r->config.index <= r->commit)
		upgrade_propose(rep, rep->feature.marked, &index);
}
