// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "../lib/error.h"
#include "gaps.h"

#define GAPS_MAX	(1U << 20)	/* with more, the whole disk has failed */

static int compare_sectors(const void *a, const void *b)
{
	const u64 *one = a, *other = b;

	return (*one > *other) - (*one < *other);
}

static bool is_noted(const struct gaps *g, u64 sector)
{
	return g->nr && bsearch(&sector, g->sector, g->nr, sizeof(sector), compare_sectors);
}

static int note(struct gaps *g, u64 sector, u32 nsect)
{
	u32 at;

	if (g->counted || g->nr == GAPS_MAX)
		return -EIO;
	if (!g->sector)
		g->sector = zalloc(GAPS_MAX * sizeof(*g->sector));
	for (at = g->nr++; at && g->sector[at - 1] > sector; at--)
		g->sector[at] = g->sector[at - 1];
	g->sector[at] = sector;
	g->sectors += nsect;
	return 0;
}

/* The disk returns old data for such a block, without an error. */
static bool is_stale(const struct replay *r, u64 sector)
{
	u32 chunk_sectors = r->map.chunk_sectors;
	u64 stale = raftblk_lost_at(&r->ckpt->lost, sector / chunk_sectors).stale;

	return stale >> (sector % chunk_sectors / RAFTBLK_BLOCK_SECTORS) & 1;
}

/* The log has the whole block if the result does not depend on what was below. */
static bool read_from_log(const struct replay *r, u64 sector, u32 nsect, u8 *buf)
{
	u8 other[RAFTBLK_BLOCK_SECTORS * 512] = { 0 };

	memset(buf, 0xff, nsect * 512);
	return !replay_lay_log_over(r, sector, nsect, buf) &&
	       !replay_lay_log_over(r, sector, nsect, other) && !memcmp(buf, other, nsect * 512);
}

/* @is_read: @buf has what replay_read() gives */
static int read_block(struct gaps *g, const struct replay *r, u64 sector, u32 nsect, u8 *buf,
		      bool is_read)
{
	int err = 0;

	if (!is_noted(g, sector)) {
		err = is_stale(r, sector) ? -EIO : is_read ? 0 : replay_read(r, sector, nsect, buf);
		if (err != -EIO)
			return err;
		if (read_from_log(r, sector, nsect, buf))
			return 0;
		err = note(g, sector, nsect);
	}
	memset(buf, 0, nsect * 512);
	return err;
}

int gaps_read(struct gaps *g, const struct replay *r, u64 sector, u32 nsect, u8 *buf)
{
	bool is_read = !replay_read(r, sector, nsect, buf);
	int err = 0;

	for (u32 at = 0; at < nsect && !err; at += RAFTBLK_BLOCK_SECTORS)
		err = read_block(g, r, sector + at, min_t(u32, RAFTBLK_BLOCK_SECTORS, nsect - at),
				 buf + at * 512, is_read);
	return err;
}

void gaps_list(const struct gaps *g, const struct replay *r)
{
	if (g->nr)
		fprintf(stderr, "This backup LACKS %u lost block%s. An older one may have that data. A restore of "
			"this one gives zeros for:\n", g->nr, g->nr == 1 ? "" : "s");
	for (u32 i = 0; i < g->nr;) {
		u64 first = g->sector[i], end = first;

		for (; i < g->nr && g->sector[i] == end; i++)
			end += RAFTBLK_BLOCK_SECTORS;
		fprintf(stderr, "  bytes %" PRIu64 " to %" PRIu64 "\n", first * 512,
			min(end, r->moment.sectors) * 512 - 1);
	}
}
