// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "../disk/replay.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/terminal.h"
#include "image.h"

#define PIECE_CLUSTERS	16	/* read at a time */

/**
 * struct image - a backup in progress
 * @once: what is read now will not be read again
 * @unexplained: clusters that differ from the chain, although nothing has written them
 */
struct image {
	struct frozen *from;
	struct replay content;
	struct base *base;
	struct footing footing;
	struct qcow2 file;
	bool once;
	u64 unexplained;
};

static u8 piece[PIECE_CLUSTERS * CLUSTER_BYTES];

/* ---- reading ---- */

/* A backup must not push the data of other programs out of the page cache. */
static int read_sectors(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct image *im = ctx;

	return frozen_read(im->from, sector, nsect, buf,
			   !im->once || sector < im->content.super->data_start);
}

static int load(struct image *im)
{
	const struct find *f = &im->from->find;
	struct replay *c = &im->content;
	int err;

	*c = (struct replay){
		.read = read_sectors, .ctx = im,
		.super = &f->super, .vote = &f->vote, .ckpt = &f->ckpt,
	};
	err = replay_load(c);
	if (!err && (c->found.proof.index || c->moment.end.index != f->last))
		err = -EIO;
	return !err ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s: the log or a map cannot be read: %s", f->path, strerror(-err));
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
	int err = replay_read(&im->content, first * CLUSTER_SECTORS, nsect, piece);

	memset(piece + nsect * 512, 0, nr * CLUSTER_BYTES - nsect * 512);
	return !err ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s: cannot read the volume near byte %" PRIu64 ": %s",
		    im->from->find.path, first * CLUSTER_BYTES, strerror(-err));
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
		if (ret || !cluster_is_zeros(piece))
			return ret;
		cluster[i] = im->footing.base ? CLUSTER_ZEROS : CLUSTER_ABSENT;
	}
	return EXIT_OK;
}

/* @now: NULL for zeros */
static int compare_cluster(struct image *im, u64 i, const u8 *now)
{
	bool same = false;
	int ret = base_compare(im->base, i, now, &same);

	im->unexplained += !ret && !same;
	im->file.cluster[i] = same ? CLUSTER_ABSENT : now ? CLUSTER_STORED : CLUSTER_ZEROS;
	return ret;
}

static bool needs_read(const struct image *im, u64 i)
{
	return im->file.cluster[i] == CLUSTER_UNDECIDED &&
	       rules_changed(&im->content.map, NULL, i * CLUSTER_SECTORS, sectors_of(im, i, 1));
}

/* Store those clusters that differ from the chain.  What was never written is zeros. */
static int compare(struct image *im, u64 first, u64 end)
{
	int ret = EXIT_OK;

	im->once = true;
	for (u64 i = first, nr; i < end && !ret; i += nr ?: 1) {
		for (nr = 0; nr < PIECE_CLUSTERS && i + nr < end && needs_read(im, i + nr); nr++)
			;
		if (nr)
			ret = read_piece(im, i, nr);
		else if (im->file.cluster[i] == CLUSTER_UNDECIDED)
			ret = compare_cluster(im, i, NULL);
		for (u32 k = 0; k < nr && !ret; k++) {
			const u8 *now = piece + k * CLUSTER_BYTES;

			ret = compare_cluster(im, i + k, cluster_is_zeros(now) ? NULL : now);
		}
	}
	im->once = false;
	return ret;
}

static int find_need(const struct image *im, u64 i, enum need *need)
{
	bool foreign = false;
	int ret = im->footing.own ? base_is_foreign(im->base, i, &foreign) : EXIT_OK;

	*need = rules_need(&im->content.map, &im->footing, foreign, i * CLUSTER_SECTORS,
			   sectors_of(im, i, 1));
	return ret;
}

/*
 * The tables come first, so zeros have to be found before anything is written.  To find all would
 * mean to read the data twice.  Most are at the ends of an extent, or fill it.
 */
static int plan_extent(struct image *im, s64 first, s64 end)
{
	u8 *cluster = im->file.cluster;
	int ret = EXIT_OK;
	enum need need;

	for (s64 i = first; i < end && !ret; i++) {
		ret = find_need(im, i, &need);
		cluster[i] = need == NEED_STORE ? CLUSTER_STORED :
			     need == NEED_COMPARE ? CLUSTER_UNDECIDED : CLUSTER_ABSENT;
	}
	return ret ?: trim(im, first, end, 1) ?: trim(im, end - 1, first - 1, -1) ?:
	       compare(im, first, end);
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
	if (!ret && im->unexplained) {
		progress_end();
		fprintf(stderr, "%" PRIu64 " KiB differ from the chain without a write, and this backup takes "
			"them from this copy. That is right after a repair or a set-back. Otherwise this copy "
			"or a file is damaged: run 'raftblk verify', and 'sha256sum -c *.sha256' in the "
			"directory.\n", im->unexplained * (CLUSTER_BYTES >> 10));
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
		ret = (cluster_is_zeros(p) ? sink_write_zeros : sink_write)(out, p, CLUSTER_BYTES);
	return ret;
}

static int copy(struct image *im, struct sink *out)
{
	u64 all = qcow2_clusters(&im->file), total = 0, done = 0;
	int ret = EXIT_OK;

	im->once = true;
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

static void find_footing(struct image *im, u64 generation)
{
	const struct base *base = im->base;
	const struct moment *now = &im->content.moment;
	const char *why = rules_why_full(&base->label[0].moment, now);

	if (why) {
		fprintf(stderr, "This backup is full, because %s.\n", why);
		return;
	}
	im->footing.base = &base->label[0].moment;
	if (base->own < base->nr && rules_same_generation(base->generation, generation)) {
		im->footing.own = &base->label[base->own].moment;
		return;
	}
	fprintf(stderr, "This backup compares the whole volume with the chain, because %s.\n",
		!generation ? "the module cannot say whether this copy was repaired" :
		base->own < base->nr ? "this copy was started, repaired or caught up since its last one" :
		"this machine has added no file to it since it was booted");
}

static void describe(struct image *im, const char *name)
{
	const struct base *base = im->base;
	struct label *l = &im->file.label;

	snprintf(l->name, sizeof(l->name), "%s", name);
	l->moment = im->content.moment;
	l->block_size = im->content.super->block_size;
	l->time = time(NULL);
	random_uuid(l->id);
	im->file.backing = "";
	if (!im->footing.base)
		return;
	im->file.backing = base->file[0];
	l->depth = base->label[0].depth + 1;
	memcpy(l->base_id, base->label[0].id, sizeof(l->base_id));
}

static int check_intact(const struct image *im)
{
	const char *path = im->from->find.path;

	return frozen_is_intact(path) ? EXIT_OK : fail(REFUSED(DAMAGED), "%s can no longer be read", path);
}

int image_write(struct frozen *from, const char *name, u64 generation, struct base *base,
		struct sink *out)
{
	struct image im = { .from = from, .base = base };
	int ret = load(&im);

	if (!ret && base->nr)
		find_footing(&im, generation);
	if (!ret)
		describe(&im, name);
	ret = ret ?: plan(&im) ?: qcow2_write_head(&im.file, out) ?: copy(&im, out) ?:
	      check_intact(&im) ?: qcow2_write_end(&im.file, out);
	free(im.file.cluster);
	replay_free(&im.content);
	return ret;
}
