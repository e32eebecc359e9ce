// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "copy.h"

#define PIECE	(1U << 20)
#define BLOCK	4096U

static u8 buf[PIECE];

int copy_result(const struct device *dev, int err)
{
	progress_end();
	return !err ? EXIT_OK :
	       fail(EXIT_ERROR, "%s: %s; check the disk, and run this command again", dev->path,
		    strerror(-err));
}

static int read_piece(const struct copier *c, u64 from, u32 len)
{
	if (!device_read(c->dev, from, buf, len))
		return EXIT_OK;
	progress_end();
	for (u32 at = 0; at < len; at += BLOCK) {
		u32 n = min(len - at, BLOCK);
		int err = device_read(c->dev, from + at, buf + at, n);

		if (!err)
			continue;
		if (!c->skip_bad)
			return fail(REFUSED(DAMAGED), "%s: the block at byte %" PRIu64 " cannot be read: %s",
				    c->dev->path, from + at, strerror(-err));
		fprintf(stderr, "%s: the block at byte %" PRIu64 " cannot be read, and becomes zeros.\n",
			c->dev->path, from + at);
		memset(buf + at, 0, n);
	}
	return EXIT_OK;
}

static int write_piece(const struct copier *c, u64 to, u32 len)
{
	int err = !buf[0] && !memcmp(buf, buf + 1, len - 1) ? device_zero(c->dev, to, len, NULL) :
							       device_write(c->dev, to, buf, len);

	return err ? copy_result(c->dev, err) : EXIT_OK;
}

/* @to: NULL to read only.  @crc: NULL, or receives the CRC of what was read */
static int pass(struct copier *c, u64 from, const u64 *to, u64 len, u32 *crc)
{
	int ret = EXIT_OK;

	for (u64 at = 0; at < len && !ret; at += PIECE) {
		u32 n = min_t(u64, len - at, PIECE);

		ret = read_piece(c, from + at, n);
		if (!ret && to)
			ret = write_piece(c, *to + at, n);
		if (crc)
			*crc = raftblk_crc_update(*crc, buf, n);
		c->done += n;
		if (!ret)
			progress_show(c->what, c->done, c->total, true);
	}
	return ret;
}

int copy_range(struct copier *c, u64 from, u64 to, u64 len)
{
	return pass(c, from, &to, len, NULL);
}

int copy_in_place(struct copier *c, u64 at, u64 len, u32 *crc)
{
	*crc = 0;
	return pass(c, at, &at, len, crc) ?: copy_result(c->dev, device_sync(c->dev));
}

int copy_checked(struct copier *c, u64 from, u64 to, u64 len)
{
	u32 written = 0, found = 0;
	int ret = pass(c, from, &to, len, &written) ?: copy_result(c->dev, device_sync(c->dev));

	if (ret)
		return ret;
	posix_fadvise(c->dev->fd, to, len, POSIX_FADV_DONTNEED);
	ret = pass(c, to, NULL, len, &found);
	progress_end();
	return ret || found == written ? ret :
	       fail(REFUSED(DAMAGED), "%s returns other data than was written to it; replace the disk. The "
		    "data is still in its place", c->dev->path);
}
