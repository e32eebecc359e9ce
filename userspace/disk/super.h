/* SPDX-License-Identifier: GPL-2.0 */
/* Reading a member's superblock. */
#ifndef RAFTBLK_TOOL_SUPER_H
#define RAFTBLK_TOOL_SUPER_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

/**
 * device_super() - read the superblock from whichever copy is good
 * @copy: 0 or 1: the copy that was used
 * @why: what is wrong, if anything
 *
 * Copy B counts only if A is damaged, as for the module.
 *
 * Return: as first_super_decode(), or -errno of the read.  If both copies are bad, the better
 * result counts.
 */
int device_super(const struct device *dev, struct raftblk_super *s, int *copy,
		 const char **why);

/* The same without the secrets, for a caller that needs no details */
static inline int super_peek(const struct device *dev, struct raftblk_super *s)
{
	const char *why;
	int copy, err = device_super(dev, s, &copy, &why);

	raftblk_secrets_forget(&s->secrets);
	return err;
}

/* From now on, a superblock with RAFTBLK_RETIRED counts as a good one. */
void super_accept_retired(void);

/**
 * struct supers - what a device has in the places of its superblocks
 * @copy, @why: as for device_super()
 * @whole: how many good copies were read
 * @name: that of the volume, even if it needs a newer release
 */
struct supers {
	int copy;
	const char *why;
	int whole;
	char name[RAFTBLK_NAME_LEN + 1];
};

/* The same, with more results.  @both: read copy B even if A is good */
int device_supers(const struct device *dev, struct raftblk_super *s, struct supers *f, bool both);

#endif /* RAFTBLK_TOOL_SUPER_H */
