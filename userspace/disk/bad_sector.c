// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "../lib/file.h"
#include "bad_sector.h"

#define LEAST_CHUNK	(64 << 10)	/* of dm-thin.  Each chunk size is a multiple of this */
#define LONGEST_WRITE	(1 << 20)

static u64 chunk_bytes(const char *path)
{
	char line[32];

	read_attribute(block_number(path), "queue/discard_granularity", line, sizeof(line));
	return max_t(u64, strtoull(line, NULL, 10), LEAST_CHUNK);
}

bool bad_sector_is_beside(const char *path, u64 offset)
{
	static u8 buf[LEAST_CHUNK] __attribute__((aligned(4096)));
	int fd __close = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	u64 chunk = chunk_bytes(path);
	u64 end = DIV_ROUND_UP(offset + LONGEST_WRITE, chunk) * chunk;

	for (u64 at = offset - offset % chunk; fd >= 0 && at < end; at += sizeof(buf))
		if (pread(fd, buf, sizeof(buf), at) < 0)
			return errno == EILSEQ || errno == ENODATA;
	return false;
}
