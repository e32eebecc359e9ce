/* SPDX-License-Identifier: GPL-2.0 */
/* Superblock, vote slots and checkpoint slots: encoding and checking. */
#ifndef RAFTBLK_META_H
#define RAFTBLK_META_H

#include "config.h"
#include "entry.h"
#include "keys.h"
#include "lost.h"
#include "sections.h"

#define RAFTBLK_META_SECTORS	48	/* superblocks, votes and checkpoints are below this */
#define RAFTBLK_SECTIONS_END	(RAFTBLK_SECTIONS_SECTOR(1) + RAFTBLK_SECTIONS_BYTES / 512)
#define RAFTBLK_RING_SECTORS_MIN	128
#define RAFTBLK_ENTRIES_MIN	16	/* limits of raftblk_super.max_entries */
#define RAFTBLK_ENTRIES_MAX	(1U << 20)
#define RAFTBLK_SECTOR_MAX	(1ULL << 54)	/* more than any device has */
#define RAFTBLK_RESCUE_TERMS	65536	/* the rescue of a shard raises its term by so much */
#define RAFTBLK_POS_MAX		(1ULL << 62)	/* maximum ring position; sums do not overflow */
#define RAFTBLK_INCOMPAT_KNOWN	(RAFTBLK_LOG_APART | RAFTBLK_LOG_DEVICE | RAFTBLK_SHARDED | \
				 RAFTBLK_WRITES_ONCE | RAFTBLK_ADOPTED | RAFTBLK_POOLED | \
				 RAFTBLK_FEATURES)

/**
 * struct raftblk_home - where a member's disk belongs, see struct raftblk_disk_super
 */
struct raftblk_home {
	u64 system;
	u64 board;
	u64 device;
};

#define RAFTBLK_HOME_NOWHERE	(~0ULL)

/**
 * struct raftblk_slot_layout - where a member that writes once has its slots; zeros on the others
 *
 * See struct raftblk_disk_super.
 */
struct raftblk_slot_layout {
	u32 unit_sectors;
	u32 spare_slots;
	u64 spare_start;
	u64 places_start;
	u32 places_blocks;
};

/**
 * struct raftblk_super - struct raftblk_disk_super in host byte order
 */
struct raftblk_super {
	u8 uuid[16];
	u8 incarnation[16];
	struct raftblk_secrets secrets;
	char name[RAFTBLK_NAME_LEN];	/* NUL terminated */
	u64 compat;
	u64 incompat;
	u32 node_id;
	u32 block_size;
	u64 ring_start;
	u64 ring_sectors;
	u64 data_start;
	u64 data_sectors;
	u64 volume_sectors;
	u32 log_align;
	u32 max_entries;
	u32 extent_sectors;
	u32 minor;
	u64 vmap_start;
	struct raftblk_addr listen;
	struct raftblk_home home;
	u8 other[16];
	char other_path[RAFTBLK_PATH_LEN];	/* NUL terminated */
	u64 starts;
	u8 shards;
	u8 copies;
	u8 shard;
	u64 shard_sectors;
	struct raftblk_slot_layout once;
	u64 adopted_sectors;
	u8 pool[16];
};

/* Is this the root of a pool? */
static inline bool raftblk_super_is_pool(const struct raftblk_super *s)
{
	return s->incompat & RAFTBLK_POOLED && !memcmp(s->pool, s->uuid, sizeof(s->pool));
}

/* Is this one of a pool's volumes? */
static inline bool raftblk_super_in_pool(const struct raftblk_super *s)
{
	return s->incompat & RAFTBLK_POOLED && !raftblk_super_is_pool(s);
}

/* Does this group take machines, keys, clients and port from a root? */
static inline bool raftblk_super_borrows(const struct raftblk_super *s)
{
	return s->shard || raftblk_super_in_pool(s);
}

/* Make @s, which has its UUID, the root of a pool. */
static inline void raftblk_super_make_pool(struct raftblk_super *s)
{
	s->incompat |= RAFTBLK_POOLED;
	memcpy(s->pool, s->uuid, sizeof(s->pool));
}

/* Turn the UUID of a volume into that of its shard @shard, or back. */
static inline void raftblk_uuid_shard(u8 *uuid, u32 shard)
{
	uuid[15] ^= shard;
}

/* Can a volume with @shards shards use this many sectors of each? */
static inline bool raftblk_shard_sectors_ok(u32 shards, u64 sectors)
{
	return shards && sectors && !(sectors % RAFTBLK_STRIPE_SECTORS) &&
	       sectors <= RAFTBLK_SECTOR_MAX / RAFTBLK_MAX_SHARDS;
}

/* Is this a volume's name, padded with NULs to RAFTBLK_NAME_LEN? */
bool raftblk_name_ok(const u8 *name);

/* Is the ring on another device than the superblock of the member? */
static inline bool raftblk_super_log_is_apart(const struct raftblk_super *s)
{
	return s->incompat & RAFTBLK_LOG_APART;
}

/* Does this member write large payloads only once?  Then it has a place map, see places.h. */
static inline bool raftblk_super_writes_once(const struct raftblk_super *s)
{
	return s->incompat & RAFTBLK_WRITES_ONCE;
}

/* The end of the adopted data that has stayed where it was; 0 if none has. */
static inline u64 raftblk_super_kept_end(const struct raftblk_super *s)
{
	return s->adopted_sectors > s->data_start ? s->adopted_sectors : 0;
}

/* How far most sectors of the device are from the same sectors of the volume. */
static inline u64 raftblk_super_shift(const struct raftblk_super *s)
{
	return raftblk_super_kept_end(s) ? 0 : s->data_start;
}

/* Is this the superblock of a log device, not that of a member? */
static inline bool raftblk_super_is_log(const struct raftblk_super *s)
{
	return s->incompat & RAFTBLK_LOG_DEVICE;
}

/* The features that the disk is marked with. */
static inline u64 raftblk_super_features(const struct raftblk_super *s)
{
	return s->incompat & RAFTBLK_FEATURE_BITS;
}

/* The features that this code can use on the disk: none if there is no room for sections. */
u64 raftblk_super_offers(const struct raftblk_super *s);

/* Do the log device @log and the member @s belong together, and is @log not an older copy? */
bool raftblk_super_is_log_of(const struct raftblk_super *log, const struct raftblk_super *s);

/**
 * struct raftblk_vote - term and vote, with the generation of the slot
 */
struct raftblk_vote {
	u64 generation;
	u64 term;
	u32 voted_for;		/* 0: nobody */
	struct raftblk_point durable;
	u64 durable_pos;	/* from raftblk_log_durable_pos() */
};

/**
 * struct raftblk_promise - struct raftblk_disk_promise in host byte order
 */
struct raftblk_promise {
	u32 id;
	u64 life;
	u64 term;
	u64 ack_term;
	u64 index;
	u64 log_term;
};

/**
 * struct raftblk_range - struct raftblk_disk_range in host byte order
 */
struct raftblk_range {
	u64 from;
	u64 to;
	u64 above;
};

/**
 * struct raftblk_owner - the member that may write to the volume
 * @node: its node id, 0 for none
 * @token: index of the OWNER entry that made it the owner
 */
struct raftblk_owner {
	u32 node;
	u64 token;
};

/**
 * struct raftblk_snapshot - the state of the volume after one entry was applied, without the data
 * @index, @term: index and term of that entry; 0 if no entry was applied yet
 * @volume_sectors: size of the volume
 */
struct raftblk_snapshot {
	u64 index;
	u64 term;
	struct raftblk_owner owner;
	u64 volume_sectors;
	struct raftblk_config config;
	struct raftblk_sections sections;
};

/**
 * struct raftblk_ckpt - struct raftblk_disk_ckpt in host byte order
 */
struct raftblk_ckpt {
	u64 generation;
	struct raftblk_snapshot applied;
	u64 replay_pos;
	u64 retain_pos;
	u32 replay_prev_crc;
	u32 retain_prev_crc;
	struct raftblk_point durable;
	u64 durable_pos;
	struct raftblk_point proof;
	u32 flags;		/* RAFTBLK_CKPT_F_* */
	struct raftblk_point boundary;
	u64 tag_index;
	struct raftblk_range todo[RAFTBLK_TODO_RANGES];
	struct raftblk_promise promise[RAFTBLK_MAX_MEMBERS];
	struct raftblk_lost lost;
	u64 heard_at;
	u64 places_version;
	u64 places_sum;
};

/*
 * Encode a vote (RAFTBLK_VOTE_BYTES) or a checkpoint (RAFTBLK_META_BYTES) of volume @uuid.  With a
 * checkpoint, raftblk_ckpt_list_bytes() of its list go to RAFTBLK_SECTIONS_SECTOR().
 */
void raftblk_vote_encode(const struct raftblk_vote *v, const u8 *uuid, void *buf);
void raftblk_ckpt_encode(const struct raftblk_ckpt *c, const u8 *uuid, void *buf);

/* If @buf is a whole superblock, take the features that it lacks away from @s. */
void raftblk_super_agree(struct raftblk_super *s, const void *buf);

/* The length of the list of sections on disk, in whole blocks. */
static inline u32 raftblk_ckpt_list_bytes(const struct raftblk_ckpt *c)
{
	return DIV_ROUND_UP(c->applied.sections.bytes, RAFTBLK_META_BYTES) * RAFTBLK_META_BYTES;
}

/*
 * Change the field of 64 bits at offset @field in the superblock @buf.  Return 0, or -EBADMSG
 * without changing anything if the superblock is not valid.
 */
int raftblk_super_set(void *buf, u32 field, u64 value);

/* Add @features to the superblock @buf.  Return as raftblk_super_set(). */
int raftblk_super_mark(void *buf, u64 features);

/* Store the member's own key in the superblock @buf.  Return as raftblk_super_set(). */
int raftblk_super_set_private_key(void *buf, const u8 *key);

/*
 * Some formats, such as RAID, ZFS and partition tables, have a label at the end of their device.
 * If the volume ended where its lower device does, programs would take the volume's label for that
 * of the lower device.  So this many sectors stay free at the end of the lower device.
 */
#define RAFTBLK_TAIL_SECTORS	2048

/* The error of a member that stops, or does not start, because of RAFTBLK_SUSPECT */
#define RAFTBLK_FAULT_SUSPECT	(-EROFS)

/**
 * raftblk_super_room() - largest possible data area, in sectors
 * @sectors: size of the device
 *
 * RAFTBLK_TAIL_SECTORS stay free at the end of the device.  If the ring comes after the data area,
 * the data area ends before the ring.  The version map grows with the data area, so the room for
 * the map is a limit as well.  The result is the present size if the data area has no room to grow,
 * or if the map comes after the data area.
 */
u64 raftblk_super_room(const struct raftblk_super *s, u64 sectors);

/**
 * raftblk_super_decode() - check and decode a superblock
 * @why: set to a text that says what is wrong, or to NULL
 *
 * Sizes and offsets are checked against each other, not against the size of the device.
 *
 * Return: 0; -ENODATA: not a raftblk superblock; -EBADMSG: a damaged one; -EOPNOTSUPP: it
 * has a version or a feature that this code does not know.
 */
int raftblk_super_decode(struct raftblk_super *s, const void *buf, const char **why);

/*
 * raftblk_super_decode() has returned -EOPNOTSUPP for @buf.  Write to @text what the disk needs, as
 * a sentence for users.  @text has RAFTBLK_NEEDS_TEXT bytes.  Return @text.
 */
#define RAFTBLK_NEEDS_TEXT	200
const char *raftblk_super_needs(const void *buf, char *text);

/*
 * Return 0, or -EBADMSG if the slot is torn, damaged or belongs to another volume.  Of the
 * sections, a checkpoint gets only length and CRC; raftblk_ckpt_read() reads their list as well.
 */
int raftblk_vote_decode(struct raftblk_vote *v, const u8 *uuid, const void *buf);
int raftblk_ckpt_decode(struct raftblk_ckpt *c, const u8 *uuid, const void *buf);

/**
 * struct raftblk_meta_reader - how the slots are read
 * @read: read RAFTBLK_META_BYTES at @sector of the member's device into @buf; return 0 or -errno
 */
struct raftblk_meta_reader {
	int (*read)(void *ctx, u64 sector, void *buf);
	void *ctx;
	void *buf;
};

/*
 * Read checkpoint slot @slot with its sections.  Return 0; -EBADMSG if the checkpoint is unreadable
 * or not valid; or -EILSEQ if only its sections are.
 */
int raftblk_ckpt_read(struct raftblk_ckpt *c, const u8 *uuid, u32 slot,
		      const struct raftblk_meta_reader *rd);

/**
 * raftblk_slots_read() - read the newest valid vote and the newest valid checkpoint
 * @why: on failure, set to a text that says what is wrong
 *
 * If one of two slots is torn, damaged or unreadable, the other one is enough, because a member
 * relies only on what both slots have.  Return: 0 or -EUCLEAN.
 */
int raftblk_slots_read(struct raftblk_vote *vote, struct raftblk_ckpt *ckpt, const u8 *uuid,
		       const struct raftblk_meta_reader *rd, const char **why);

#endif /* RAFTBLK_META_H */
