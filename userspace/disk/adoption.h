/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Making a member of a device, and keeping the data on it.  See
 * Documentation/internals/adoption.md.  Each int is EXIT_OK or an exit code.
 */
#ifndef RAFTBLK_TOOL_ADOPTION_H
#define RAFTBLK_TOOL_ADOPTION_H

#include "../../kernel/core/format/meta.h"
#include "content.h"

/**
 * struct adoption - a device that is to be adopted
 * @was_member: it is the disk of a member, whose superblock is @old.  Otherwise @content counts
 * @places_version, @places_sum: of that member's place map, which is kept
 */
struct adoption {
	bool was_member;
	struct raftblk_super old;
	struct content content;
	u64 places_version;
	u64 places_sum;
};

/* Find out what is on the device.  No move may be pending. */
int adoption_look(const struct device *dev, struct adoption *ad);

/* Is there nothing but zeros in what adoption overwrites behind the data of a plain device? */
bool adoption_room_is_blank(const struct device *dev, const struct raftblk_super *s);

/*
 * Like format_device().  This may be repeated with another @s.  move_resume() undoes it, except on
 * the disk of a former member.
 */
int adoption_prepare(const struct device *dev, struct adoption *ad, const struct raftblk_super *s);

/* Like format_finish().  @config has index 0 if the volume is new. */
int adoption_finish(const struct device *dev, const struct adoption *ad,
		    const struct raftblk_super *s, const struct raftblk_config *config);

#endif /* RAFTBLK_TOOL_ADOPTION_H */
