// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>

#include "first.h"
#include "super.h"

#define CANNOT_READ	"the superblock cannot be read; check the disk, dmesg may say more"

static int super_rank(int err)
{
	switch (err) {
	case 0:
		return 0;
	case -EOPNOTSUPP:
		return 1;
	case -EBADMSG:
		return 2;
	case -ENODATA:
		return 3;
	default:
		return 4;
	}
}

int device_super(const struct device *dev, struct raftblk_super *s, int *copy,
		 const char **why)
{
	static char needs[RAFTBLK_NEEDS_TEXT];
	const char *copy_why = CANNOT_READ;
	struct raftblk_super one;
	u8 buf[RAFTBLK_META_BYTES];
	int best = -EIO;

	*why = copy_why;
	/* If A is for another version, B may be left over from before. */
	for (int i = 0; i < 2 && best && best != -EOPNOTSUPP; i++) {
		int err = device_read(dev, RAFTBLK_SUPER_SECTOR(i) * 512, buf, sizeof(buf));

		copy_why = CANNOT_READ;
		if (!err)
			err = first_super_decode(&one, buf, &copy_why);
		if (i && super_rank(err) >= super_rank(best))
			continue;
		best = err;
		*copy = i;
		*why = err == -EOPNOTSUPP ? raftblk_super_needs(buf, needs) : copy_why;
		if (!err)
			*s = one;
	}
	explicit_bzero(buf, sizeof(buf));
	explicit_bzero(&one, sizeof(one));
	return best;
}
