// SPDX-License-Identifier: GPL-2.0
/*
 * Features: who has them, how the log switches them on, and the mark on the disk.  See "How formats
 * grow" in Documentation/internals/on-disk-format.md.
 *
 * An older module takes an entry that it does not know for the remains of a torn write, and cuts
 * it off.  But it refuses a superblock with a bit that it does not know.  So nothing that needs a
 * feature is written before both superblocks have its bit (rule 23).
 */
#include "../../base/crc.h"
#include "common.h"

/* ---- what the other members offer ---- */

const struct raftblk_offer *raftblk_feature_offer(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_offer *o;

	raftblk_for_each(o, rep->feature.offer)
		if (o->id == id)
			return o;
	return NULL;
}

/*
 * A peer may connect before it is in this member's configuration, and is not greeted again then.
 * Ids ascend, so the lowest one that is not in the configuration is the first to give up its place.
 */
void raftblk_feature_greeted(struct raftblk_replica *rep, u32 id, const struct raftblk_greeting *g)
{
	struct raftblk_offer *o, *place = NULL;

	raftblk_for_each(o, rep->feature.offer) {
		if (o->id == id) {
			place = o;
			break;
		}
		if (raftblk_config_find(&rep->raft.config, o->id) < 0 &&
		    (!place || o->id < place->id))
			place = o;
	}
	*place = (struct raftblk_offer){ .id = id, .features = g->features };
	memcpy(place->public_key, g->public_key, sizeof(g->public_key));
}

/* ---- the mark on the disk ---- */

void raftblk_feature_need(struct raftblk_replica *rep, u64 features)
{
	rep->feature.needed |= features;
}

bool raftblk_feature_mark_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (raftblk_feature_is_marked(rep) || rep->feature.marking)
		return false;
	rep->feature.marking = rep->feature.needed;
	a->type = RAFTBLK_ACT_MARK;
	a->features = rep->feature.marking;
	return true;
}

void raftblk_replica_marked(struct raftblk_replica *rep, u64 now, int status)
{
	raftblk_disk_ended(rep, now, RAFTBLK_ACT_MARK);
	if (status)
		raftblk_replica_fault(rep, status);
	else
		rep->feature.marked |= rep->feature.marking;
	rep->feature.marking = 0;
}

/* ---- following the log ---- */

void raftblk_feature_init(struct raftblk_replica *rep)
{
	rep->feature.marked = raftblk_super_features(&rep->super);
	rep->feature.needed = rep->feature.marked;
	rep->ini.features = raftblk_sections_features(&rep->ckpt.applied.sections);
}

static void switch_on(struct raftblk_replica *rep, u64 features)
{
	if (features & ~rep->ini.features)
		raftblk_replica_event(rep, RAFTBLK_EVENT_UPGRADED, 0, features | rep->ini.features);
	rep->ini.features |= features;
	raftblk_feature_need(rep, features);
}

const struct raftblk_disk_keys *raftblk_replica_keys(const struct raftblk_replica *rep)
{
	const struct raftblk_disk_keys *first = &rep->super.secrets.keys, *applied;

	applied = raftblk_sections_content(&rep->applied.sections, RAFTBLK_SECTION_KEYS);
	return applied && raftblk_keys_version(applied) >= raftblk_keys_version(first) ?
	       applied : first;
}

static void keyring_follow(struct raftblk_replica *rep)
{
	u64 version = raftblk_keys_version(raftblk_replica_keys(rep));

	if (version == rep->keyring.version)
		return;
	/* Until a checkpoint has the new keyring, a restart would bring the old one back. */
	if (rep->applied.sections.crc != rep->ckpt.applied.sections.crc)
		raftblk_ckpt_wish(rep, RAFTBLK_WISH_KEYS);
	rep->keyring = (struct raftblk_keyring){ .version = version, .check = true };
}

/* The applied sections may have changed, so pass on the settings in them. */
void raftblk_sections_follow(struct raftblk_replica *rep)
{
	bool paxos = rep->params.raft.paxos;

	raftblk_sections_paxos(&rep->applied.sections, &paxos);
	raft_set_paxos(&rep->raft, paxos);
	rep->ini.writeback = raftblk_sections_writeback(&rep->applied.sections);
	keyring_follow(rep);
	raftblk_roster_follow(rep);
}

void raftblk_feature_restart(struct raftblk_replica *rep)
{
	switch_on(rep, raftblk_sections_features(&rep->applied.sections));
	rep->feature.logged_at = 0;
	rep->feature.locked_at = 0;
	raftblk_sections_follow(rep);
}

void raftblk_feature_logged(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	raftblk_feature_need(rep, e->sector);
	rep->feature.locked_at = index;
	if (!e->payload || !raftblk_sections_entry_is(rep->ops.map(e->payload, 0), e->bytes,
						      RAFTBLK_SECTION_LOCKS))
		rep->feature.logged_at = index;
}

void raftblk_feature_cut(struct raftblk_replica *rep, u64 from)
{
	rep->feature.logged_at = min(rep->feature.logged_at, from - 1);
	rep->feature.locked_at = min(rep->feature.locked_at, from - 1);
}

void raftblk_feature_committed(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	switch_on(rep, e->sector);
}

struct raftblk_hash_key raftblk_replica_hash_key(const struct raftblk_replica *rep)
{
	struct raftblk_hash_key key = rep->params.hash_key;

	raftblk_sections_hash_key(&rep->applied.sections, &key);
	return key;
}

/* ---- sections in a payload ---- */

struct raftblk_payload *raftblk_sections_pack(struct raftblk_replica *rep, u32 *bytes, u32 *crc)
{
	const struct raftblk_sections *s = &rep->applied.sections;
	struct raftblk_payload *p;
	u32 at;

	*bytes = round_up(s->bytes, 512);
	*crc = raftblk_crc(s->list, *bytes);
	p = rep->ops.alloc(rep->ops.ctx, *bytes);
	for (at = 0; p && at < *bytes; at += RAFTBLK_MAP_BYTES)
		memcpy(rep->ops.map(p, at), (const u8 *)s->list + at,
		       min_t(u32, *bytes - at, RAFTBLK_MAP_BYTES));
	return p;
}

enum raftblk_doubt raftblk_sections_unpack(struct raftblk_replica *rep,
					   const struct raftblk_msg *m, struct raftblk_sections *s)
{
	u64 features;
	u32 at;

	memset(s, 0, sizeof(*s));
	for (at = 0; at < m->bytes; at += RAFTBLK_MAP_BYTES)
		memcpy((u8 *)s->list + at, rep->ops.map(m->payload, at),
		       min_t(u32, m->bytes - at, RAFTBLK_MAP_BYTES));
	if (m->bytes && raftblk_sections_take(s, m->bytes))
		return RAFTBLK_DOUBT_SECTIONS;
	features = raftblk_sections_features(s);
	if (features & ~rep->params.features)
		return RAFTBLK_DOUBT_FEATURE;
	/* A boundary is newer than what is applied here, and no feature is ever switched off. */
	return raftblk_sections_features(&rep->applied.sections) & ~features ?
	       RAFTBLK_DOUBT_SECTIONS : RAFTBLK_DOUBT_NONE;
}
