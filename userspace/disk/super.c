// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>

#include "first.h"
#include "head.h"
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

static bool accepts_retired;

void super_accept_retired(void)
{
	accepts_retired = true;
}

/* Like first_super_decode().  This may change @buf. */
static int decode(struct raftblk_super *s, void *buf, int copy, const char **why)
{
	u64 incompat = le64_to_cpu(((struct raftblk_disk_super *)buf)->incompat);
	u64 retired = accepts_retired ? incompat & RAFTBLK_RETIRED : 0;
	int err;

	if (retired)
		raftblk_super_set(buf, offsetof(struct raftblk_disk_super, incompat),
				  incompat & ~retired);
	err = first_super_decode(s, buf, why);
	s->incompat |= retired;
	if (err != -ENODATA || copy || head_block_marked(buf) == MARKED_NOT)
		return err;
	*why = HEAD_INTERRUPTED;
	return -EBADMSG;
}

int device_supers(const struct device *dev, struct raftblk_super *s, struct supers *f, bool both)
{
	static char needs[RAFTBLK_NEEDS_TEXT];
	/* The device may be open with O_DIRECT. */
	_Alignas(RAFTBLK_META_BYTES) u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super one = { 0 };
	int best = -EIO;

	*f = (struct supers){ .why = CANNOT_READ };
	/* If A is for another version, B may be left over from before. */
	for (int i = 0; i < 2 && (best || both) && best != -EOPNOTSUPP; i++) {
		int err = device_read(dev, RAFTBLK_SUPER_SECTOR(i) * 512, buf, sizeof(buf));
		const char *why = CANNOT_READ;

		if (!err)
			err = decode(&one, buf, i, &why);
		f->whole += !err;
		if (i && super_rank(err) >= super_rank(best))
			continue;
		best = err;
		f->copy = i;
		f->why = err == -EOPNOTSUPP ? raftblk_super_needs(buf, needs) : why;
		if (!err || err == -EOPNOTSUPP)
			memcpy(f->name, ((struct raftblk_disk_super *)buf)->name, RAFTBLK_NAME_LEN);
		if (!err)
			*s = one;
	}
	explicit_bzero(buf, sizeof(buf));
	explicit_bzero(&one, sizeof(one));
	return best;
}

int device_super(const struct device *dev, struct raftblk_super *s, int *copy,
		 const char **why)
{
	struct supers f;
	int err = device_supers(dev, s, &f, false);

	*copy = f.copy;
	*why = f.why;
	return err;
}
