// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/terminal.h"
#include "content.h"
#include "image.h"

#define PIECE_CLUSTERS	16	/* read at a time */

/**
 * struct image - a backup in progress
 * @since: NULL, or what the backing file has
 * @copying: the tables are written, so nothing will be read a second time
 */
struct image {
	struct frozen *from;
	struct content content;
	const struct moment *since;
	struct qcow2 file;
	bool copying;
};

static u8 piece[PIECE_CLUSTERS * CLUSTER_BYTES];

/* ---- reading ---- */

/* A backup must not push the data of other programs out of the page cache. */
static int read_sectors(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct image *im = ctx;
	const struct device *dev = &im->from->dev;
	int err = device_read(dev, sector * 512, buf, nsect * 512);

	if (im->copying && sector >= im->content.super->data_start)
		posix_fadvise(dev->fd, sector * 512, nsect * 512, POSIX_FADV_DONTNEED);
	return err;
}

static int load(struct image *im)
{
	const struct find *f = &im->from->find;
	struct content *c = &im->content;
	int err;

	*c = (struct content){
		.read = read_sectors, .ctx = im,
		.super = &f->super, .vote = &f->vote, .ckpt = &f->ckpt,
	};
	err = content_load(c);
	if (!err && (c->proof.index || c->moment.end.index != f->last))
		err = -EIO;
	return !err ? EXIT_OK :
	       fail(EXIT_ERROR, "%s: the log or a map cannot be read: %s", f->path, strerror(-err));
}

/* The last cluster may reach beyond the volume. */
static u32 sectors_of(const struct image *im, u64 first, u32 nr)
{
	u64 left = im->content.moment.sectors - first * CLUSTER_SECTORS;

	return min_t(u64, nr * CLUSTER_SECTORS, left);
}

static int read_piece(const struct image *im, u64 first, u32 nr)
{
	u32 nsect = sectors_of(im, first, nr);
	int err = content_read(&im->content, first * CLUSTER_SECTORS, nsect, piece);

	memset(piece + nsect * 512, 0, nr * CLUSTER_BYTES - nsect * 512);
	return !err ? EXIT_OK :
	       fail(EXIT_ERROR, "%s: cannot read the volume near byte %" PRIu64 ": %s",
		    im->from->dev.path, first * CLUSTER_BYTES, strerror(-err));
}

static bool is_zeros(const u8 *cluster)
{
	return !cluster[0] && !memcmp(cluster, cluster + 1, CLUSTER_BYTES - 1);
}

/* ---- what is to be stored ---- */

/* Leave out zeros from cluster @i on, in the direction @step, until data or @end is reached. */
static int trim(struct image *im, s64 i, s64 end, int step)
{
	u8 *cluster = im->file.cluster;

	for (; i != end; i += step) {
		int ret;

		if (cluster[i] != CLUSTER_STORED)
			continue;
		ret = read_piece(im, i, 1);
		if (ret || !is_zeros(piece))
			return ret;
		cluster[i] = im->since ? CLUSTER_ZEROS : CLUSTER_ABSENT;
	}
	return EXIT_OK;
}

/*
 * The tables come first, so zeros have to be found before anything is written.  To find all would
 * mean to read the data twice.  Most are at the ends of an extent, or fill it.
 */
static int plan_extent(struct image *im, s64 first, s64 end)
{
	const struct raftblk_vmap *map = &im->content.map;

	for (s64 i = first; i < end; i++)
		if (rules_changed(map, im->since, i * CLUSTER_SECTORS, sectors_of(im, i, 1)))
			im->file.cluster[i] = CLUSTER_STORED;
	return trim(im, first, end, 1) ?: trim(im, end - 1, first - 1, -1);
}

static int plan(struct image *im)
{
	u64 step = DIV_ROUND_UP(im->content.map.extent_sectors, CLUSTER_SECTORS);
	u64 nr = qcow2_clusters(&im->file);
	int ret = EXIT_OK;

	im->file.cluster = calloc(nr, sizeof(*im->file.cluster));
	if (!im->file.cluster)
		return fail(EXIT_ERROR, "no memory");
	for (u64 i = 0; i < nr && !ret; i += step) {
		progress_show("looking for data", i * CLUSTER_BYTES, nr * CLUSTER_BYTES, true);
		ret = plan_extent(im, i, min(i + step, nr));
	}
	return ret;
}

/* ---- writing ---- */

/* How many clusters from @first on make the next piece? */
static u32 stored_from(const struct qcow2 *q, u64 first)
{
	u32 nr = 0, most = min_t(u64, PIECE_CLUSTERS, qcow2_clusters(q) - first);

	while (nr < most && q->cluster[first + nr] == CLUSTER_STORED)
		nr++;
	return nr;
}

static int copy_piece(const struct image *im, u64 first, u32 nr, struct sink *out)
{
	int ret = read_piece(im, first, nr);

	for (const u8 *p = piece; p < piece + nr * CLUSTER_BYTES && !ret; p += CLUSTER_BYTES)
		ret = (is_zeros(p) ? sink_write_zeros : sink_write)(out, p, CLUSTER_BYTES);
	return ret;
}

static int copy(struct image *im, struct sink *out)
{
	u64 all = qcow2_clusters(&im->file), total = 0, done = 0;
	int ret = EXIT_OK;

	im->copying = true;
	for (u64 i = 0; i < all; i++)
		total += im->file.cluster[i] == CLUSTER_STORED;
	for (u64 i = 0, nr; i < all && !ret; i += nr ?: 1) {
		nr = stored_from(&im->file, i);
		if (!nr)
			continue;
		progress_show("copying", done * CLUSTER_BYTES, total * CLUSTER_BYTES, true);
		ret = copy_piece(im, i, nr, out);
		done += nr;
	}
	progress_end();
	return ret;
}

static void describe(struct image *im, const char *name, const struct base *base)
{
	const struct moment *now = &im->content.moment;
	const char *why = base->file[0] ? rules_why_full(&base->label.moment, now) : NULL;
	struct label *l = &im->file.label;

	snprintf(l->name, sizeof(l->name), "%s", name);
	l->moment = *now;
	l->block_size = im->content.super->block_size;
	l->time = time(NULL);
	random_uuid(l->id);
	im->file.backing = "";
	if (why)
		fprintf(stderr, "This backup is full, because %s.\n", why);
	if (why || !base->file[0])
		return;
	im->since = &base->label.moment;
	im->file.backing = base->file;
	l->depth = base->label.depth + 1;
	memcpy(l->base_id, base->label.id, sizeof(l->base_id));
}

static int check_intact(const struct image *im)
{
	const char *path = im->from->dev.path;

	return frozen_is_intact(path) ? EXIT_OK : fail(EXIT_ERROR, "%s can no longer be read", path);
}

int image_write(struct frozen *from, const char *name, const struct base *base, struct sink *out)
{
	struct image im = { .from = from };
	int ret = load(&im);

	if (!ret)
		describe(&im, name, base);
	ret = ret ?: plan(&im) ?: qcow2_write_head(&im.file, out) ?: copy(&im, out) ?:
	      check_intact(&im) ?: qcow2_write_end(&im.file, out);
	free(im.file.cluster);
	content_free(&im.content);
	return ret;
}
