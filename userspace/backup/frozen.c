// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>

#include "frozen.h"
#include "rules.h"

int frozen_open(struct frozen *f, const char *path)
{
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open(&dev, path, false);

	f->find = (struct find){ .path = path, .in_part = true };
	if (ret)
		return ret;
	/* The reads are large, and to read ahead would be to read what nobody has asked for. */
	posix_fadvise(dev.fd, 0, 0, POSIX_FADV_RANDOM);
	return read_disk(&dev, false, &f->find);
}

int frozen_read(const struct frozen *f, u64 sector, u32 nsect, void *buf, bool again)
{
	struct device dev;
	int err;

	if (device_open_shared(&dev, f->find.path))
		return -errno;
	posix_fadvise(dev.fd, 0, 0, POSIX_FADV_RANDOM);
	err = device_read(&dev, sector * 512, buf, nsect * 512);
	if (!again)
		posix_fadvise(dev.fd, sector * 512, nsect * 512, POSIX_FADV_DONTNEED);
	device_close(&dev);
	return err;
}

void frozen_close(struct frozen *f)
{
	find_release(&f->find);
}

const char *frozen_flaw(const struct frozen *f, bool force)
{
	const char *flaw = rules_flaw(&f->find.ckpt, f->find.last, f->find.proof);

	if (find_is_damaged(&f->find))
		return "has damaged metadata";
	return force && flaw == rules_lost_blocks ? NULL : flaw;
}

bool frozen_is_intact(const char *path)
{
	_Alignas(RAFTBLK_META_BYTES) u8 buf[RAFTBLK_META_BYTES];
	struct device dev = { .path = path, .fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC) };
	bool intact = !device_read_meta(&dev, RAFTBLK_CKPT_SECTOR(0), buf) ||
		      !device_read_meta(&dev, RAFTBLK_CKPT_SECTOR(1), buf);

	explicit_bzero(buf, sizeof(buf));
	device_close(&dev);
	return intact;
}
