// SPDX-License-Identifier: GPL-2.0
/* Reading the lower devices when a volume comes up: superblocks, slots, version map, log. */
#include <linux/blkdev.h>
#include <linux/random.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>

#include "../../core/secure/crypto.h"
#include "../base/extack.h"
#include "../base/copy.h"
#include "../net/net.h"
#include "load.h"
#include "lower_internal.h"

#define RECOVERY_BUF_BYTES	(1U << 20)
/* Each flush probes the thin pool.  Until then, a read may miss a write that was dropped. */
#define PROBE_NS		RAFTBLK_NSEC_PER_SEC
/* A flush that is shorter is not worth the wait for a round. */
#define ROUND_NS		RAFTBLK_NSEC_PER_MSEC

static int read_slot(struct block_device *bdev, u64 sector, void *buf)
{
	return raftblk_lower_read_sync(bdev, sector, buf, RAFTBLK_META_BYTES);
}

static int read_super_copy(struct block_device *bdev, int copy, void *buf, struct raftblk_super *s,
			   const char **why)
{
	int err = read_slot(bdev, RAFTBLK_SUPER_SECTOR(copy), buf);

	if (err)
		*why = "the superblock cannot be read; check the disk";
	return err ?: raftblk_super_decode(s, buf, why);
}

/*
 * Read copy A of the superblock.  If A is damaged, use copy B and set @copy to 1.  If A is valid
 * but has a format version or features that this module does not know, fail without looking at B.
 * The module must not use such a device, even if B is an older copy that the module could read.
 */
static int read_super(struct block_device *bdev, void *buf, struct raftblk_super *s, u8 *copy,
		      const char **why)
{
	const char *why_b;
	int err, err_b;

	err = read_super_copy(bdev, 0, buf, s, why);
	if (!err || err == -EOPNOTSUPP)
		return err;
	err_b = read_super_copy(bdev, 1, buf, s, &why_b);
	*copy = !err_b;
	if (err_b && err != -ENODATA && err_b != -EOPNOTSUPP)
		return err;
	*why = why_b;
	return err_b;
}

/* Say how @other differs from @s.  Both copies are valid, and @s is the one that is used. */
static const char *super_difference(const struct raftblk_super *s,
				    const struct raftblk_super *other)
{
	if (memcmp(other->incarnation, s->incarnation, sizeof(s->incarnation)))
		return "is that of another member";
	if (other->data_sectors < s->data_sectors)
		return "is from before the volume grew";
	return "is from before the last change";
}

/*
 * Return what is wrong with the copy that is not @good.  Return NULL if both copies are the same,
 * or if the other copy has a version or features that are not known here.
 *
 * If both copies are valid but differ, A is right.  Each change is prepared first; for example, new
 * space is zeroed and flushed.  Then the change is written to A, and then to B.  So if a crash
 * comes before the write to B, only B is out of date.
 */
static const char *super_copy_fault(struct block_device *bdev, int good, void *buf)
{
	struct raftblk_super *s = kmalloc_array(2, sizeof(*s), GFP_KERNEL);
	const char *fault = NULL, *why;
	int err;

	/* If this fails, leave the other copy as it is.  The next start checks it again. */
	if (!s || read_super_copy(bdev, good, buf, &s[0], &why))
		goto out;
	err = read_super_copy(bdev, !good, buf, &s[1], &why);
	if (err && err != -EOPNOTSUPP)
		fault = "is damaged";
	else if (!err && memcmp(&s[0], &s[1], sizeof(*s)))
		fault = super_difference(&s[0], &s[1]);
out:
	kfree_sensitive(s);
	return fault;
}

static void restore_super(struct block_device *bdev, const char *path, int good, void *buf)
{
	const char *fault = super_copy_fault(bdev, good, buf);
	int err;

	if (!fault)
		return;
	/* Copy the bytes from disk, because there may be compatible features unknown here. */
	err = read_slot(bdev, RAFTBLK_SUPER_SECTOR(good), buf);
	if (!err)
		err = raftblk_lower_write_sync(bdev, RAFTBLK_SUPER_SECTOR(!good), buf,
					       RAFTBLK_META_BYTES);
	if (err)
		pr_warn("raftblk: %s: superblock %c %s and could not be rewritten: error %d; the other copy is good, but check the disk\n",
			path, 'B' - good, fault, -err);
	else
		pr_warn("raftblk: %s: superblock %c %s and was rewritten from %c\n", path,
			'B' - good, fault, 'A' + good);
}

static int write_super_copy(struct raftblk_lower_dev *d, int copy, void *buf)
{
	return raftblk_lower_write_sync(d->bdev, RAFTBLK_SUPER_SECTOR(copy), buf,
					RAFTBLK_META_BYTES);
}

/* As at the start, a copy with a version or features that are not known here stays as it is. */
static bool super_copy_is_bad(struct raftblk_lower_dev *d, int copy, void *buf)
{
	struct raftblk_super *s;
	const char *why;
	bool is_foreign;

	if (read_slot(d->bdev, RAFTBLK_SUPER_SECTOR(copy), buf))
		return true;
	if (!memcmp(buf, d->super, sizeof(d->super)))
		return false;
	s = kmalloc(sizeof(*s), GFP_KERNEL);
	is_foreign = !s || raftblk_super_decode(s, buf, &why) == -EOPNOTSUPP;
	kfree_sensitive(s);
	return !is_foreign;
}

void raftblk_load_scrub_super(struct raftblk_lower_dev *d, void *buf,
			      struct raftblk_scrub_count *count)
{
	int copy, err;

	for (copy = 0; copy < 2; copy++) {
		if (!super_copy_is_bad(d, copy, buf))
			continue;
		memcpy(buf, d->super, sizeof(d->super));
		err = write_super_copy(d, copy, buf);
		count->damaged++;
		count->mended += !err;
		pr_warn("raftblk: %s: superblock %c is damaged and %s rewritten; check the disk\n",
			d->path, 'A' + copy, err ? "could not be" : "was");
	}
}

int raftblk_load_write_super(struct raftblk_lower_dev *d, void *buf)
{
	memcpy(d->super, buf, sizeof(d->super));
	return write_super_copy(d, 0, buf) ?: write_super_copy(d, 1, buf);
}

/* Change the bytes as they are on disk: there may be fields that this version does not know. */
int raftblk_load_change_super(struct raftblk_lower_dev *d, int good, void *buf,
			      u32 field, u64 value)
{
	if (read_slot(d->bdev, RAFTBLK_SUPER_SECTOR(good), buf) ||
	    raftblk_super_set(buf, field, value))
		return -EBADMSG;
	return raftblk_load_write_super(d, buf);
}

/*
 * Count this start in the superblocks of both devices.  If an older copy of the log device is used
 * later, its number is too low, and it is refused.  Write the log device first: if the machine
 * crashes in between, the log device has the higher number, and that is allowed.
 */
static void count_start(struct raftblk_copy *copy, void *buf)
{
	const u32 field = offsetof(struct raftblk_disk_super, starts);
	int err = raftblk_load_change_super(copy->lower->log_dev, copy->log_copy, buf,
					    field, copy->grp.super.starts) ?:
		  raftblk_load_change_super(&copy->lower->main, copy->super_copy, buf,
					    field, copy->grp.super.starts);

	if (err)
		grp_warn(&copy->grp, "a superblock cannot be written: error %d; check the disks. Until the next start without this message, do not restore an older copy of %s, because this member would not notice that writes are missing\n",
			 -err, copy->log_path);
}

/* A peer must not see a key that the next start would lack. */
static int store_private_key(struct raftblk_copy *copy, void *buf)
{
	const u8 *key = copy->grp.super.secrets.private_key;
	struct raftblk_lower_dev *d = &copy->lower->main;

	if (!copy->key_is_new)
		return 0;
	return read_slot(d->bdev, RAFTBLK_SUPER_SECTOR(copy->super_copy), buf) ?:
	       raftblk_super_set_private_key(buf, key) ?: raftblk_load_write_super(d, buf);
}

/* The tool does not start such a member in a thin pool that has stopped zeroing. */
static int note_thin(struct raftblk_copy *copy, void *buf)
{
	struct raftblk_super *s = &copy->grp.super;

	if (!copy->thin || s->compat & RAFTBLK_ZEROED_BELOW)
		return 0;
	s->compat |= RAFTBLK_ZEROED_BELOW;
	return raftblk_load_change_super(&copy->lower->main, copy->super_copy, buf,
					 offsetof(struct raftblk_disk_super, compat), s->compat);
}

int raftblk_load_restore_super(struct raftblk_copy *copy, void *buf,
			       struct netlink_ext_ack *extack)
{
	int err;

	restore_super(raftblk_lower_bdev(copy), copy->path, copy->super_copy, buf);
	if (copy->log_path) {
		restore_super(raftblk_lower_log_bdev(copy), copy->log_path, copy->log_copy, buf);
		count_start(copy, buf);
	}
	err = store_private_key(copy, buf) ?: note_thin(copy, buf);
	if (err)
		NL_SET_ERR_MSG(extack, "the superblock cannot be written; check the disk, dmesg may say more");
	return err;
}

/* Are version map and data area inside the lower device, and do they fit its sectors? */
static int check_geometry(struct raftblk_copy *copy, struct netlink_ext_ack *extack)
{
	struct block_device *bdev = raftblk_lower_bdev(copy);
	const struct raftblk_super *s = &copy->grp.super;
	u64 vmap_end = 0;

	if (s->vmap_start)
		vmap_end = s->vmap_start + raftblk_vmap_sectors(s);
	if (vmap_end > bdev_nr_sectors(bdev) ||
	    s->data_start + s->data_sectors > bdev_nr_sectors(bdev)) {
		NL_SET_ERR_MSG(extack,
			       "the device is smaller than its superblock says; give it its former size back");
		return -ENOSPC;
	}
	if (s->block_size < bdev_logical_block_size(bdev) ||
	    ((s->data_start << SECTOR_SHIFT) & (bdev_logical_block_size(bdev) - 1))) {
		NL_SET_ERR_MSG(extack,
			       "the device has larger sectors than the one that this member was created on; use a disk with the same sectors");
		return -EINVAL;
	}
	return 0;
}

/* The same checks for the ring and the device that it is on. */
static int check_log_geometry(struct raftblk_copy *copy, struct netlink_ext_ack *extack)
{
	struct block_device *bdev = raftblk_lower_log_bdev(copy);
	const struct raftblk_super *s = &copy->grp.super;

	if (s->ring_start + s->ring_sectors > bdev_nr_sectors(bdev)) {
		NL_SET_ERR_MSG(extack, "the device with the log is smaller than its superblock says; give it its former size back");
		return -ENOSPC;
	}
	if (s->log_align < bdev_logical_block_size(bdev)) {
		NL_SET_ERR_MSG(extack,
			       "the device with the log has larger sectors than the one that this member was created with; use a disk with the same sectors");
		return -EINVAL;
	}
	return 0;
}

/* Refuse a log device that is blank, an older copy or not ours, because it lacks entries. */
static int check_log_owner(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack)
{
	struct raftblk_super *log = kmalloc(sizeof(*log), GFP_KERNEL);
	const char *why;
	int err = -ENOMEM;

	if (!log)
		return err;
	err = read_super(raftblk_lower_log_bdev(copy), buf, log, &copy->log_copy, &why);
	if (err) {
		raftblk_extack(extack, err == -ENODATA ? "the log device does not hold a raftblk log; connect the right one" :
			       err == -EBADMSG ? "the superblock of the log device is damaged" :
			       err == -EOPNOTSUPP ? "a newer version of raftblk has written the log device; install that version" :
			       "the superblock of the log device cannot be read; check that disk");
	} else if (!raftblk_super_is_log_of(log, &copy->grp.super)) {
		raftblk_extack(extack, "the log device belongs to another member, or is an older copy; connect the right one. If it is lost, run 'raftblk member replace' on another member");
		err = -EMEDIUMTYPE;
	} else {
		copy->grp.super.starts = log->starts + 1;	/* this start, see count_start() */
		memcpy(copy->lower->apart.super, buf, RAFTBLK_META_BYTES);
	}
	kfree(log);
	return err;
}

static int find_log(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack)
{
	int err = 0;

	if (raftblk_super_log_is_apart(&copy->grp.super) != !!copy->log_path) {
		raftblk_extack(extack, copy->log_path ?
			       "this member's log is on the member's own device; do not name a log device" :
			       "this member has its log on another device, which was not named; 'raftblk up' finds it");
		return -EINVAL;
	}
	if (copy->log_path)
		err = raftblk_lower_open_log(copy, extack) ?: check_log_owner(copy, buf, extack);
	return err ?: check_log_geometry(copy, extack);
}

static int meta_read(void *bdev, u64 sector, void *buf)
{
	return read_slot(bdev, sector, buf);
}

static int read_slots(struct raftblk_copy *copy, void *buf, struct raftblk_vote *vote,
		      struct raftblk_ckpt *ckpt, struct netlink_ext_ack *extack)
{
	const struct raftblk_meta_reader reader = { meta_read, raftblk_lower_bdev(copy), buf };
	const char *why;
	int err = raftblk_slots_read(vote, ckpt, copy->grp.super.uuid, &reader, &why);

	if (err)
		raftblk_extack(extack, why);
	return err;
}

static int check_ckpt(struct raftblk_copy *copy, const struct raftblk_ckpt *ckpt,
		      struct netlink_ext_ack *extack)
{
	const struct raftblk_super *s = &copy->grp.super;
	u64 most = raftblk_group_is_witness(&copy->grp) ? S64_MAX >> SECTOR_SHIFT : s->data_sectors;
	u64 size = ckpt->applied.volume_sectors;
	u32 i;

	if (!size || size > most || size & ((s->block_size >> SECTOR_SHIFT) - 1)) {
		NL_SET_ERR_MSG(extack, "the checkpoint is damaged: the volume size in it does not fit this device");
		return -EUCLEAN;
	}
	for (i = 0; i < ckpt->lost.nr; i++)
		if (ckpt->lost.at[i].chunk * raftblk_vmap_chunk_sectors(s) >= size) {
			NL_SET_ERR_MSG(extack, "the checkpoint is damaged: it names blocks beyond the end of the volume");
			return -EUCLEAN;
		}
	return 0;
}

/*
 * Load @nr blocks of the version map, which says which entry last changed each extent.  Each block
 * has two slots.  Read the slots of all blocks at once or, if that fails, one by one.  A bad slot
 * may have been the newer one.  Then all extents of the block count as changed by entry @applied.
 */
static void load_map_blocks(struct raftblk_copy *copy, u32 first, u32 nr, void *buf, u64 applied)
{
	struct block_device *bdev = raftblk_lower_bdev(copy);
	u64 sector = raftblk_vmap_sector(&copy->grp.super, first, 0);
	bool whole = !raftblk_lower_read_sync(bdev, sector, buf, nr * 2 * RAFTBLK_META_BYTES);
	u32 i, k;

	for (i = 0; i < nr; i++) {
		void *slot[2];

		for (k = 0; k < 2; k++) {
			slot[k] = buf + (2 * i + k) * RAFTBLK_META_BYTES;
			sector = raftblk_vmap_sector(&copy->grp.super, first + i, k);
			if (!whole && read_slot(bdev, sector, slot[k]))
				slot[k] = NULL;
		}
		raftblk_vmap_load(&copy->vmap, first + i, slot[0], slot[1], applied);
	}
}

static void free_tables(struct raftblk_copy *copy)
{
	kvfree(copy->slot);
	copy->slot = NULL;
	kvfree(copy->vmap.version);
	kvfree(copy->vmap.block);
	memset(&copy->vmap, 0, sizeof(copy->vmap));
	kvfree(copy->once);
	copy->once = NULL;
	memset(&copy->places, 0, sizeof(copy->places));
}

/* Read the version map.  @buf has RECOVERY_BUF_BYTES. */
static int load_vmap(struct raftblk_copy *copy, void *buf, u64 applied,
		     struct netlink_ext_ack *extack)
{
	const u32 step = RECOVERY_BUF_BYTES / (2 * RAFTBLK_META_BYTES);
	const struct raftblk_super *s = &copy->grp.super;
	struct raftblk_vmap_block *block;
	u64 *version;
	u32 i;

	if (raftblk_vmap_nr_extents(s) > RAFTBLK_VMAP_EXTENTS_MAX) {
		NL_SET_ERR_MSG(extack, "the extents are too small for a volume of this size: their map would take too much memory");
		return -E2BIG;
	}
	version = kvcalloc(raftblk_vmap_nr_extents(s), sizeof(*version), RAFTBLK_VMAP_GFP);
	block = kvcalloc(raftblk_vmap_nr_blocks(s), sizeof(*block), RAFTBLK_VMAP_GFP);
	raftblk_vmap_init(&copy->vmap, s, version, block);
	if (!version || !block) {
		NL_SET_ERR_MSG(extack, "not enough memory for the version map; free some memory, and try again");
		return -ENOMEM;
	}
	for (i = 0; i < copy->vmap.nr_blocks; i += step)
		load_map_blocks(copy, i, min(step, copy->vmap.nr_blocks - i), buf, applied);
	if (copy->vmap.vague)
		grp_warn(&copy->grp, "parts of the version map cannot be read, so %llu extents count as changed; no data is lost, but catching up may take longer\n",
			 copy->vmap.vague);
	return 0;
}

#define AHEAD_SECTORS	(RECOVERY_BUF_BYTES / 4 >> SECTOR_SHIFT)

/* What was read ahead of each copy of the place map: AHEAD_SECTORS from @start on. */
struct places_ahead {
	struct raftblk_copy *of;
	struct copy_ahead {
		void *buf;
		u64 start;
		bool whole;	/* otherwise that read has failed, and each block is read alone */
	} copy[2];
};

/* The map of 100 TiB has 200,000 blocks, which would take too long one by one. */
static int places_read(void *ctx, u64 sector, void *buf)
{
	struct places_ahead *ahead = ctx;
	struct block_device *bdev = raftblk_lower_bdev(ahead->of);
	u64 second = raftblk_places_sector(&ahead->of->places, 0, 1);
	struct copy_ahead *c = &ahead->copy[sector >= second];

	if (!c->start || sector - c->start >= AHEAD_SECTORS) {
		c->start = sector;
		c->whole = !raftblk_lower_read_sync(bdev, sector, c->buf,
						    AHEAD_SECTORS << SECTOR_SHIFT);
	}
	if (!c->whole)
		return read_slot(bdev, sector, buf);
	memcpy(buf, c->buf + ((sector - c->start) << SECTOR_SHIFT), RAFTBLK_META_BYTES);
	return 0;
}

/* Read the place map, if this member has one.  @buf has RECOVERY_BUF_BYTES. */
static int load_places(struct raftblk_copy *copy, void *buf, const struct raftblk_ckpt *ckpt,
		       struct netlink_ext_ack *extack)
{
	struct places_ahead ahead = {
		.of = copy,
		.copy[0].buf = buf + RECOVERY_BUF_BYTES / 4,
		.copy[1].buf = buf + RECOVERY_BUF_BYTES / 2,
	};
	const struct raftblk_meta_reader reader = { places_read, &ahead, buf };
	const char *why;
	int err;

	if (!raftblk_super_writes_once(&copy->grp.super)) {
		raftblk_places_init(&copy->places, &copy->grp.super, NULL);
		return 0;
	}
	copy->once = kvzalloc(sizeof(*copy->once) + raftblk_places_bytes(&copy->grp.super),
			      RAFTBLK_VMAP_GFP);
	if (!copy->once) {
		NL_SET_ERR_MSG(extack, "not enough memory for the place map; free some memory, and try again");
		return -ENOMEM;
	}
	copy->once->places = &copy->places;
	raftblk_places_init(&copy->places, &copy->grp.super, copy->once + 1);
	err = raftblk_places_read(&copy->places, ckpt, &reader, &why);
	if (err)
		raftblk_extack(extack, why);
	return err;
}

/* If this page cannot be read, members that come back get whole chunks from here for a while. */
static void load_history(struct raftblk_copy *copy, void *buf)
{
	u64 sector = raftblk_replica_history_tail(&copy->replica);

	if (sector && !read_slot(raftblk_lower_bdev(copy), sector, buf))
		raftblk_replica_history_found(&copy->replica, buf);
}

static int ring_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	struct raftblk_copy *copy = ctx;

	return raftblk_lower_read_sync(raftblk_lower_log_bdev(copy),
				       copy->grp.super.ring_start + sector, buf,
				       nsect << SECTOR_SHIFT);
}

static int slot_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	return raftblk_lower_read_sync(raftblk_lower_bdev(ctx), sector, buf, nsect << SECTOR_SHIFT);
}

static void tell_recovered(struct raftblk_copy *copy, const struct raftblk_recovered *found)
{
	const struct raftblk_replica *rep = &copy->replica;

	grp_info(&copy->grp, "node %u starts on %s: newest log entry %llu, applied to %llu, term %llu\n",
		 copy->grp.super.node_id, copy->path, rep->log.last, rep->applied.index,
		 rep->raft.term);
	if (found->torn)
		grp_info(&copy->grp, "remains of incompletely written records are behind the end of the log, as after a power cut; they are ignored, and nothing is lost\n");
	/* Entries from before the checkpoint may be overwritten, because only peers need them. */
	if (found->discarded)
		grp_dbg(&copy->grp, "old log entries that were kept for members that are behind are gone; this is normal\n");
	if (found->corrupt_index)
		grp_err(&copy->grp, "the log is damaged at entry %llu: %s; this member cannot become the leader until it has got the lost entries from the others\n",
			found->corrupt_index, found->why ?: "unreadable");
}

/* Make a private key if the disk is from an older release, and derive what the replica needs. */
static int take_keys(struct raftblk_copy *copy, struct raftblk_replica_params *params)
{
	struct raftblk_secrets *s = &copy->grp.super.secrets;
	__le64 word[RAFTBLK_KEY_LEN / sizeof(__le64)];
	int err = wait_for_random_bytes();

	if (err)
		return err;
	copy->key_is_new = !raftblk_key_is_set(s->private_key);
	if (copy->key_is_new)
		curve25519_generate_secret(s->private_key);
	raftblk_derive((u8 *)word, s->first, "raftblk hashes");
	params->hash_key.word[0] = le64_to_cpu(word[0]);
	params->hash_key.word[1] = le64_to_cpu(word[1]);
	memzero_explicit(word, sizeof(word));
	params->random = get_random_bytes;
	return curve25519_generate_public(params->public_key, s->private_key) ? 0 : -EINVAL;
}

static int start_replica(struct raftblk_copy *copy, const struct raftblk_vote *vote,
			 const struct raftblk_ckpt *ckpt, struct netlink_ext_ack *extack)
{
	struct raftblk_replica_params params = RAFTBLK_REPLICA_PARAMS_DEFAULT;
	struct raftblk_recovered found = {};
	struct raftblk_reader reader = {
		.read = ring_read,
		.ctx = copy,
		.buf_bytes = RECOVERY_BUF_BYTES,
		.read_slot = slot_read,
	};
	struct raftblk_payload_ops ops;
	int err;

	copy->slot = kvcalloc(copy->grp.super.max_entries, sizeof(*copy->slot), GFP_KERNEL);
	reader.buf = vmalloc(RECOVERY_BUF_BYTES);
	if (!copy->slot || !reader.buf) {
		err = -ENOMEM;
		goto err_free;
	}
	err = take_keys(copy, &params) ?:
	      load_vmap(copy, reader.buf, ckpt->applied.index, extack) ?:
	      load_places(copy, reader.buf, ckpt, extack);
	if (err)
		goto err_free;
	params.once = copy->once;
	params.probe_ns = raftblk_probe_place(copy) ? PROBE_NS : 0;
	/* Without the probe, a copy cannot vouch that its thin pool has kept a write. */
	if (copy->thin && !params.probe_ns)
		params.lend_sectors = 0;
	if (copy->thin && !copy->log_dev)
		params.thin_sectors = bdev_discard_granularity(raftblk_lower_bdev(copy)) >>
				      SECTOR_SHIFT;
	/* A thin volume claims FUA, whatever is below it. */
	if (params.thin_sectors || !copy->lower->log_dev->fua)
		params.round_ns = ROUND_NS;
	params.features = raftblk_super_offers(&copy->grp.super);
	params.reaches = raftblk_net_reaches;
	/* The shards of a volume share what one group would take. */
	if (copy->grp.super.shard)
		params.cache_bytes = max_t(u32, params.cache_bytes / copy->grp.super.shards, SZ_4M);
	params.slow_zeroes = copy->grp.super.data_sectors &&
			     !bdev_write_zeroes_sectors(raftblk_lower_bdev(copy));
	raftblk_payload_fill_ops(&ops, &copy->grp);
	err = raftblk_replica_init(&copy->replica, &copy->grp.super, vote, ckpt, &params, &ops,
				   copy->slot, &reader, &copy->vmap, raftblk_now(),
				   raftblk_life(ktime_get_real_ns(), get_random_u64()),
				   &found);
	if (err) {
		raftblk_extack(extack, found.why ?: "the log is damaged or cannot be read; check the disk, dmesg may say more");
		goto err_free;
	}
	err = raftblk_thin_unmark(copy, reader.buf);
	if (err) {
		NL_SET_ERR_MSG(extack, "the thin volume cannot be written; check its pool");
		raftblk_replica_exit(&copy->replica);
		goto err_free;
	}
	load_history(copy, reader.buf);
	vfree(reader.buf);
	tell_recovered(copy, &found);
	return 0;

err_free:
	vfree(reader.buf);
	free_tables(copy);
	return err;
}

void raftblk_unload_replica(struct raftblk_copy *copy)
{
	raftblk_replica_exit(&copy->replica);
	free_tables(copy);
}

int raftblk_load_replica(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack)
{
	struct raftblk_ckpt *ckpt = kvzalloc(sizeof(*ckpt), GFP_KERNEL);
	struct raftblk_vote vote;
	int err;

	if (!ckpt)
		return -ENOMEM;
	err = read_slots(copy, buf, &vote, ckpt, extack) ?:
	      check_ckpt(copy, ckpt, extack) ?:
	      start_replica(copy, &vote, ckpt, extack);
	kvfree_sensitive(ckpt, sizeof(*ckpt));
	return err;
}

/*
 * A crash may have come before all superblocks were marked.  A feature counts only if each valid
 * one has it.  Otherwise the replica has them marked again before it uses the feature.
 */
static void agree_on_features(struct raftblk_copy *copy, struct block_device *bdev, void *buf)
{
	int i;

	for (i = 0; i < 2; i++)
		if (!read_slot(bdev, RAFTBLK_SUPER_SECTOR(i), buf))
			raftblk_super_agree(&copy->grp.super, buf);
}

int raftblk_load_super(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack)
{
	const char *why;
	int err = read_super(raftblk_lower_bdev(copy), buf, &copy->grp.super, &copy->super_copy,
			     &why);

	if (!err && raftblk_super_is_log(&copy->grp.super)) {
		why = "this is only the log of a member; name the member's device";
		err = -EMEDIUMTYPE;
	}
	if (!err && copy->grp.super.compat & RAFTBLK_SUSPECT) {
		why = "it may have lost data, because its thin pool has failed or has stopped zeroing new blocks";
		err = RAFTBLK_FAULT_SUSPECT;
	}
	if (err == -EOPNOTSUPP) {
		char text[RAFTBLK_NEEDS_TEXT];

		pr_warn("raftblk: %s: %s\n", copy->path, raftblk_super_needs(buf, text));
	}
	if (err) {
		raftblk_extack(extack, err == -ENODATA ? "it has no raftblk superblock: it belongs to no member, or was overwritten; check that this is the right device" : why);
		return err;
	}
	memcpy(copy->lower->main.super, buf, RAFTBLK_META_BYTES);
	err = check_geometry(copy, extack) ?: find_log(copy, buf, extack);
	if (err)
		return err;
	agree_on_features(copy, raftblk_lower_bdev(copy), buf);
	if (copy->log_path)
		agree_on_features(copy, raftblk_lower_log_bdev(copy), buf);
	return 0;
}
