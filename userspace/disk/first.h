/* SPDX-License-Identifier: GPL-2.0 */
/* Disks of the first release of raftblk: recognising, reading and converting them. */
#ifndef RAFTBLK_FIRST_H
#define RAFTBLK_FIRST_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

/* As raftblk_super_decode(), but RAFTBLK_CONVERTING is accepted, and shows in @s->incompat. */
int first_super_decode(struct raftblk_super *s, const void *buf, const char **why);

enum ckpt_layout {
	LAYOUT_TODAY,
	LAYOUT_FIRST,
	LAYOUT_EITHER,	/* the tail is all zeros, which means the same in both */
};

/* A checkpoint without its sections.  @encoded has today's layout, whatever it @was on the disk. */
struct first_slot {
	struct raftblk_ckpt ckpt;
	struct raftblk_disk_ckpt encoded;
	enum ckpt_layout was;
};

/* Read slot @nr of the member @s, in either layout.  Return 0 or -errno. */
int first_slot_read(const struct device *dev, const struct raftblk_super *s, int nr,
		    struct first_slot *slot);

/* Read the newest slot that is whole.  Return false if there is none. */
bool first_slot_newest(const struct device *dev, const struct raftblk_super *s,
		       struct first_slot *newest);

/* Does the member @s on this device need 'raftblk convert', to begin or to go on? */
bool first_needs_convert(const struct device *dev, const struct raftblk_super *s);

/**
 * first_convert() - convert a member that needs it
 * @copy: the superblock that counts, from device_super()
 * @home: where the disk belongs from now on, unless it names a machine already
 *
 * 1. Both superblocks get RAFTBLK_CONVERTING, so that every module refuses the disk.
 * 2. The newest checkpoint is written in today's layout, first over the older slot.
 * 3. RAFTBLK_FEATURE_SECTIONS replaces that bit, so that older modules go on refusing the disk.
 *
 * Each write is flushed before the next one begins, and leaves the other copy whole.  A slot shows
 * which layout it has.  So after a power cut, the same steps are right again.
 *
 * Return: 0; -EBADMSG, without a change, if no checkpoint can be read; or -errno of the device.
 */
int first_convert(const struct device *dev, const struct raftblk_super *s, int copy,
		  const struct raftblk_home *home);

#endif /* RAFTBLK_FIRST_H */
