// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../lib/error.h"
#include "base.h"

#define NO_TABLE	(~0ULL)

/**
 * struct base_reader - the open files, and where the clusters of one table are in them
 * @nr_open: how many of @fd are in use
 * @table: its number
 * @place: see qcow2_read_table()
 * @file: the newest file in which the cluster is not absent
 * @one, @data: buffers for a table of one file, and for a cluster
 */
struct base_reader {
	int fd[CHAIN_FILES];
	u32 nr_open;
	u64 table;
	u64 place[TABLE_CLUSTERS];
	u8 file[TABLE_CLUSTERS];
	u64 one[TABLE_CLUSTERS];
	u8 data[CLUSTER_BYTES];
};

int base_refuse(const struct base *b, u32 i, const char *why)
{
	return fail(REFUSED(DAMAGED), "%s/%s %s, so no backup can build on it. Put the right file back, or "
		    "begin a new chain with --full", b->path, b->file[i], why);
}

static int unreadable(const struct base *b, u32 i, int err)
{
	char why[128];

	snprintf(why, sizeof(why), "cannot be read (%s)", strerror(-err));
	return base_refuse(b, i, err == -EUCLEAN ? "has a damaged table" : why);
}

static int open_files(struct base *b)
{
	struct base_reader *r = calloc(1, sizeof(*r));

	if (!r)
		return fail(EXIT_ERROR, "no memory");
	b->reader = r;
	r->table = NO_TABLE;
	for (u32 i = 0; i < b->nr; i++) {
		r->fd[i] = openat(b->dir, b->file[i], O_RDONLY | O_CLOEXEC);
		if (r->fd[i] < 0)
			return unreadable(b, i, -errno);
		r->nr_open++;
	}
	return EXIT_OK;
}

void base_close(struct base *b)
{
	for (u32 i = 0; b->reader && i < b->reader->nr_open; i++)
		close(b->reader->fd[i]);
	free(b->reader);
	b->reader = NULL;
}

/* Lay the tables of all files over each other, the oldest first. */
static int read_tables(const struct base *b, u64 table)
{
	struct base_reader *r = b->reader;

	memset(r->place, CLUSTER_ABSENT, sizeof(r->place));
	for (u32 i = b->nr; i--;) {
		int found = qcow2_read_table(r->fd[i], &b->label[i], table, r->one);

		if (found < 0)
			return unreadable(b, i, found);
		for (u32 k = 0; found && k < TABLE_CLUSTERS; k++) {
			if (r->one[k] == CLUSTER_ABSENT)
				continue;
			r->place[k] = r->one[k];
			r->file[k] = i;
		}
	}
	r->table = table;
	return EXIT_OK;
}

static int find(struct base *b, u64 cluster, u64 *place, u32 *file)
{
	int ret = b->reader ? EXIT_OK : open_files(b);

	if (!ret && b->reader->table != cluster / TABLE_CLUSTERS)
		ret = read_tables(b, cluster / TABLE_CLUSTERS);
	*place = ret ? CLUSTER_ABSENT : b->reader->place[cluster % TABLE_CLUSTERS];
	*file = ret ? 0 : b->reader->file[cluster % TABLE_CLUSTERS];
	return ret;
}

int base_is_foreign(struct base *b, u64 cluster, bool *foreign)
{
	u64 place = CLUSTER_ABSENT;
	u32 file = 0;
	int ret = b->own ? find(b, cluster, &place, &file) : EXIT_OK;

	*foreign = place != CLUSTER_ABSENT && file < b->own;
	return ret;
}

int base_compare(struct base *b, u64 cluster, const u8 *data, bool *same)
{
	struct base_reader *r;
	u64 place;
	u32 file;
	int err, ret = find(b, cluster, &place, &file);

	*same = !data;
	if (ret || place == CLUSTER_ABSENT || place == CLUSTER_ZEROS)
		return ret;
	r = b->reader;
	err = qcow2_read_cluster(r->fd[file], place, r->data);
	if (err)
		return unreadable(b, file, err);
	/* A backup must not push the data of other programs out of the page cache. */
	posix_fadvise(r->fd[file], place, CLUSTER_BYTES, POSIX_FADV_DONTNEED);
	*same = data ? !memcmp(data, r->data, CLUSTER_BYTES) : cluster_is_zeros(r->data);
	return EXIT_OK;
}
