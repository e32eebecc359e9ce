// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../lib/error.h"
#include "../port/format_user.h"
#include "decoy.h"
#include "format.h"
#include "head.h"
#include "identity.h"
#include "layout.h"
#include "super.h"

static int format_error(const struct device *dev, int err)
{
	return fail(REFUSED(DAMAGED), "%s: cannot be written: %s; the device is now only partly "
		    "formatted. Check the device, and run this command again",
		    dev->path, strerror(-err));
}

/* Remove what was there.  Other formats keep a second copy of their superblock at the end. */
static int clear_ends(const struct device *dev, u64 tail)
{
	int err = device_zero(dev, 0, HEAD_BYTES, NULL);

	if (!err)
		err = device_sync(dev);
	if (!err && tail)
		err = device_zero(dev, dev->bytes - tail, tail, NULL);
	return err;
}

int format_clear_log(const struct device *dev)
{
	int err = dev->log ? clear_ends(dev->log, MIB) : 0;

	return err ? format_error(dev->log, err) : EXIT_OK;
}

/*
 * The ring needs no zeroing, because records from an earlier use have another UUID.
 * The same is true for blocks of the version map, but there a block that is neither zero
 * nor valid would count as torn.  A spare slot is only read where it was written.
 */
int format_maps(const struct device *dev, const struct raftblk_super *s, bool places)
{
	int err = 0;

	if (places && raftblk_super_writes_once(s))
		err = device_zero(dev, s->once.places_start * 512,
				  (s->once.spare_start - s->once.places_start) * 512, NULL);
	if (!err && s->vmap_start)
		err = device_zero(dev, s->vmap_start * 512, (s->data_start - s->vmap_start) * 512,
				  NULL);
	err = err ?: device_sync(dev);
	return err ? format_error(dev, err) : EXIT_OK;
}

int format_device(const struct device *dev, const struct raftblk_super *s, bool assume_zero)
{
	u64 data_end = (s->data_start + s->data_sectors) * 512;
	/* On a witness's device there is no data area that would be zeroed up to the end. */
	u64 tail = s->data_sectors ? min(dev->bytes - data_end, MIB) : MIB;
	int err;

	/*
	 * Do this first, because an older superblock must not outlive the data that it
	 * describes.
	 */
	err = clear_ends(dev, tail);
	/* Where a thin volume has an origin, its signatures show again afterwards. */
	if (!err && !assume_zero && device_thin_free(dev))
		err = clear_ends(dev, tail);
	if (!err && s->data_sectors && !assume_zero)
		err = device_zero(dev, s->data_start * 512, s->data_sectors * 512,
				  "zeroing the data area");
	return err ? format_error(dev, err) : format_clear_log(dev) ?: format_maps(dev, s, true);
}

/* The member's own superblock comes later, so no member can lack its log device. */
static int finish_log(const struct device *dev, const struct raftblk_super *s)
{
	struct raftblk_home home;
	struct raftblk_super log;
	u8 buf[RAFTBLK_META_BYTES];
	int err;

	home_here(dev->log->path, &home);
	raftblk_super_for_log(s, &log);
	log.home.device = home.device;
	device_lasting_name(dev->path, log.other_path);
	raftblk_super_encode(&log, buf);
	err = device_write_supers(dev->log, buf, 1);
	return err ? format_error(dev->log, err) : EXIT_OK;
}

/* Write vote and checkpoint, either of which may be NULL, each to the slot of its generation. */
static int write_slots(const struct device *dev, const u8 *uuid, const struct raftblk_vote *vote,
		       const struct raftblk_ckpt *ckpt)
{
	u8 buf[RAFTBLK_META_BYTES] = { 0 };
	int err = 0;

	if (vote) {
		raftblk_vote_encode(vote, uuid, buf);
		err = device_write(dev, RAFTBLK_VOTE_SECTOR(vote->generation) * 512, buf,
				   sizeof(buf));
	}
	if (ckpt && !err) {
		raftblk_ckpt_encode(ckpt, uuid, buf);
		err = device_write(dev, RAFTBLK_CKPT_SECTOR(ckpt->generation) * 512, buf,
				   sizeof(buf));
	}
	if (ckpt && !err && ckpt->applied.sections.bytes)
		err = device_write(dev, RAFTBLK_SECTIONS_SECTOR(ckpt->generation) * 512,
				   ckpt->applied.sections.list, raftblk_ckpt_list_bytes(ckpt));
	return err ? err : device_sync(dev);
}

int format_new_log(const struct device *dev, struct raftblk_super *s)
{
	name_log(dev->log, s);
	return finish_log(dev, s);
}

int format_finish_with(const struct device *dev, const struct raftblk_super *s,
		       struct raftblk_ckpt *ckpt)
{
	struct raftblk_vote vote = { .term = ckpt->applied.term };
	u8 buf[RAFTBLK_META_BYTES];
	int err;

	if (dev->log && finish_log(dev, s))
		return EXIT_ERROR;
	err = decoy_write(dev, s);
	/* Otherwise the superblock could reach the disk before the data that it relies on. */
	for (; vote.generation < 2 && !err; vote.generation++, ckpt->generation++)
		err = write_slots(dev, s->uuid, &vote, ckpt);
	raftblk_super_encode(s, buf);
	/* B comes first, because the module would not repair one that is still retired. */
	err = err ?: device_write_supers(dev, buf, 0);
	explicit_bzero(buf, sizeof(buf));
	return err ? format_error(dev, err) : EXIT_OK;
}

int format_finish(const struct device *dev, const struct raftblk_super *s,
		  const struct raftblk_config *config)
{
	struct raftblk_ckpt ckpt;

	raftblk_ckpt_first(&ckpt, s, config);
	return format_finish_with(dev, s, &ckpt);
}

int format_slots(const struct device *dev, const u8 *uuid, struct raftblk_vote *vote,
		 struct raftblk_ckpt *ckpt)
{
	const char *why;

	return !raftblk_slots_read(vote, ckpt, uuid, device_reader(dev), &why) ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s: %s, so this member cannot start. " REPLACE_ADVICE
		    ". Otherwise restore a backup", dev->path, why);
}

static int change_error(const struct device *dev, int err)
{
	return err ? fail(REFUSED(DAMAGED), "%s: cannot be written: %s; check the disk, and run this command again",
			  dev->path, strerror(-err)) : EXIT_OK;
}

/* A counts, so it comes first.  But a torn write must not hit the only whole superblock. */
static int replace_supers(const struct device *dev, const void *buf)
{
	struct raftblk_super old;
	struct supers found;

	device_supers(dev, &old, &found, true);
	raftblk_secrets_forget(&old.secrets);
	return device_write_supers(dev, buf, found.whole == 1 ? found.copy : 1);
}

int format_identity(const struct device *dev, const struct raftblk_super *s,
		    struct raftblk_vote *vote, struct raftblk_ckpt *ckpt)
{
	u8 buf[RAFTBLK_META_BYTES];
	int err;

	vote->generation++;
	ckpt->generation++;
	err = write_slots(dev, s->uuid, vote, ckpt);
	raftblk_super_encode(s, buf);
	if (!err)
		err = replace_supers(dev, buf);
	explicit_bzero(buf, sizeof(buf));
	vote->generation++;
	ckpt->generation++;
	if (!err)
		err = write_slots(dev, s->uuid, vote, ckpt);
	return change_error(dev, err);
}

int format_cut_log(const struct device *dev, const struct raftblk_super *s, u64 from, u64 to)
{
	const struct device *log = device_log(dev);
	u64 start = s->ring_start * 512, size = s->ring_sectors * 512;
	u64 at = from % s->ring_sectors * 512, bytes = (to - from) * 512;
	u64 first = min(bytes, size - at);
	int err = device_zero(log, start + at, first, NULL);

	if (!err && first < bytes)
		err = device_zero(log, start, bytes - first, NULL);
	return change_error(log, err ? err : device_sync(log));
}

int format_ckpt(const struct device *dev, const struct raftblk_super *s, struct raftblk_ckpt *ckpt)
{
	int err = 0;

	for (int i = 0; i < 2 && !err; i++) {
		ckpt->generation++;
		err = write_slots(dev, s->uuid, NULL, ckpt);
	}
	return change_error(dev, err);
}

/* Reads the superblock that counts, without its secrets. Returns an exit code. */
static int find_super(const struct device *dev, struct raftblk_super *s, int *copy)
{
	const char *why;
	int err = device_super(dev, s, copy, &why);

	raftblk_secrets_forget(&s->secrets);
	return err ? fail(EXIT_ERROR, "%s: %s", dev->path, why) : EXIT_OK;
}

/* @listen and @home may be NULL.  @compat: bits to add */
static int change_super(const struct device *dev, const struct raftblk_addr *listen,
			const struct raftblk_home *home, u64 compat)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super s;
	int copy, err = find_super(dev, &s, &copy);

	if (err)
		return err;
	/* The bytes from disk, because there may be features that this version does not know. */
	err = device_read(dev, RAFTBLK_SUPER_SECTOR(copy) * 512, buf, sizeof(buf));
	if (!err && listen)
		raftblk_super_move(buf, listen);
	if (!err && home)
		raftblk_super_settle(buf, home);
	if (!err && compat)
		err = raftblk_super_set(buf, offsetof(struct raftblk_disk_super, compat),
					s.compat | compat);
	if (!err)
		err = replace_supers(dev, buf);
	explicit_bzero(buf, sizeof(buf));
	return err ? fail(REFUSED(DAMAGED), "%s: the superblock cannot be changed: %s; check the disk, "
			  "and run this command again", dev->path,
			  strerror(-err)) : EXIT_OK;
}

int format_move(const struct device *dev, const struct raftblk_addr *listen)
{
	return change_super(dev, listen, NULL, 0);
}

int format_settle(const struct device *dev, const struct raftblk_home *home)
{
	return change_super(dev, NULL, home, 0);
}

int format_suspect(const struct device *dev)
{
	return change_super(dev, NULL, NULL, RAFTBLK_SUSPECT);
}

int format_retire(const struct device *dev)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super s;
	int copy, err = find_super(dev, &s, &copy);

	if (err)
		return err;
	/* An adoption may have left its label, which would count again. */
	err = head_labels_erase(dev) ?:
	      device_read(dev, RAFTBLK_SUPER_SECTOR(copy) * 512, buf, sizeof(buf)) ?:
	      raftblk_super_set(buf, offsetof(struct raftblk_disk_super, incompat),
				s.incompat | RAFTBLK_RETIRED) ?:
	      device_write_supers(dev, buf, copy);
	explicit_bzero(buf, sizeof(buf));
	return change_error(dev, err);
}

int format_erase_keys(const struct device *dev, const struct raftblk_super *s)
{
	u64 slots = RAFTBLK_VOTE_SECTOR(0) * 512, ring = min(dev->bytes, s->ring_start * 512);
	int err = device_zero(dev, slots, min(dev->bytes, HEAD_BYTES) - slots, NULL) ?:
		  device_sync(dev);

	if (err || (raftblk_super_log_is_apart(s) && !raftblk_super_is_log(s)))
		return err;
	return device_zero(dev, ring, min(dev->bytes - ring, s->ring_sectors * 512),
			   "erasing the log") ?: device_sync(dev);
}

int format_erase(const struct device *dev)
{
	u64 head = min(dev->bytes, HEAD_BYTES);

	return device_zero(dev, 0, head, NULL) ?: device_sync(dev);
}
