/* SPDX-License-Identifier: GPL-2.0 */
/* What only the tool does with the formats: making superblocks, checkpoints and requests. */
#ifndef RAFTBLK_FORMAT_USER_H
#define RAFTBLK_FORMAT_USER_H

#include "../../kernel/core/format/meta.h"
#include "../../kernel/core/msg/wire_change.h"

/* Encode into @buf, which is cleared first; RAFTBLK_META_BYTES long. */
void raftblk_super_encode(const struct raftblk_super *s, void *buf);

/*
 * Make the superblock of the log device that the member @s names.  It does not say yet where
 * the two devices are (home.device, other_path).
 */
void raftblk_super_for_log(const struct raftblk_super *s, struct raftblk_super *log);

/* Change an encoded superblock.  All other fields, known or not, stay the same. */
void raftblk_super_move(void *buf, const struct raftblk_addr *listen);
void raftblk_super_settle(void *buf, const struct raftblk_home *home);

/**
 * raftblk_home_is_other() - does a disk belong to another machine?
 * @disk: the machine that its superblock names
 * @here: this machine
 *
 * That machine may run the same member, so this one must not.  Otherwise each of them could
 * complete a majority, and neither majority would know of the other.  It is enough that one
 * of the two identities differs, because cloned machines often share the other one.
 */
bool raftblk_home_is_other(const struct raftblk_home *disk, const struct raftblk_home *here);

/**
 * raftblk_ckpt_first() - content of the slots of a member that was never started
 * @config: configuration of a new volume; or the one that a joiner was told, with the index
 *	of its entry.  The joiner's log begins long before that, and older configurations in
 *	it do not count
 *
 * The matching vote has only a term, that of the last applied entry.
 */
void raftblk_ckpt_first(struct raftblk_ckpt *c, const struct raftblk_super *s,
			const struct raftblk_config *config);

/*
 * Change the first checkpoint of a new volume whose data area has data.  That data counts as
 * written by entry 1, which no log has.  So every joiner has to catch up, and gets all extents.
 */
void raftblk_ckpt_adopted(struct raftblk_ckpt *c);

/* Change the first checkpoint of a joiner whose data area has data, so that it compares all. */
void raftblk_ckpt_blind(struct raftblk_ckpt *c);

/* Make the member @s the only one.  The rest of the configuration stays as it is. */
void raftblk_config_alone(struct raftblk_config *config, const struct raftblk_super *s);

/**
 * raftblk_ckpt_alone() - make a checkpoint that of a new volume with this member only
 * @last: the last entry of this member's log
 *
 * Nobody else has to agree any more, so everything in the log counts.  The configurations in it
 * do not, because the new one has the index @last.  If the member was catching up, or had lost
 * entries (proof), this is forgotten: what it has is all there is.
 */
void raftblk_ckpt_alone(struct raftblk_ckpt *c, const struct raftblk_super *s, u64 last);

union raftblk_change_body {
	struct raftblk_wire_change change;
	struct raftblk_wire_lock lock;
	struct raftblk_wire_share share;
	struct raftblk_wire_keys keys;
	struct raftblk_wire_client client;
};

/* Encode the whole body for @c, which is not a JOIN.  Return its length. */
u32 raftblk_change_body_encode(const struct raftblk_change *c, union raftblk_change_body *body);
void raftblk_lock_encode(const struct raftblk_change *c, struct raftblk_wire_lock *d);

#endif /* RAFTBLK_FORMAT_USER_H */
