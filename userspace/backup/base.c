// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "../lib/error.h"
#include "base.h"

int base_refuse(const struct base *b, u32 i, const char *why)
{
	if (b->label[i].later)
		return fail(REFUSED(UNSUPPORTED), "%s/%s %s. Upgrade this machine, or back up on one that has "
			    "that release", b->path, b->file[i], why);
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
	for (u32 i = b->nr_open; i < b->nr; i++) {
		b->fd[i] = openat(b->dir, b->file[i], O_RDONLY | O_CLOEXEC);
		if (b->fd[i] < 0)
			return unreadable(b, i, -errno);
		b->nr_open++;
	}
	return EXIT_OK;
}

void base_close(struct base *b)
{
	while (b->nr_open)
		close(b->fd[--b->nr_open]);
}

/* Lay the tables of all files over each other, the oldest first. */
static int read_tables(struct base *b, u64 table)
{
	static u64 one[TABLE_CLUSTERS];

	if (b->filled)
		memset(b->place, CLUSTER_ABSENT, sizeof(b->place));
	b->filled = false;
	for (u32 i = b->nr; i--;) {
		int found = qcow2_read_table(b->fd[i], &b->label[i], table, one);

		if (found < 0)
			return unreadable(b, i, found);
		b->filled |= found;
		for (u32 k = 0; found && k < TABLE_CLUSTERS; k++) {
			if (one[k] == CLUSTER_ABSENT)
				continue;
			b->place[k] = one[k];
			b->newest[k] = i;
		}
	}
	b->table = table;
	return EXIT_OK;
}

static int load_table(struct base *b, u64 table)
{
	return b->nr_open && b->table == table ? EXIT_OK : open_files(b) ?: read_tables(b, table);
}

int base_has_table(struct base *b, u64 table, bool *has)
{
	int ret = load_table(b, table);

	*has = b->filled;
	return ret;
}

int base_is_foreign(struct base *b, u64 cluster, bool *foreign)
{
	int ret = b->own ? load_table(b, cluster / TABLE_CLUSTERS) : EXIT_OK;
	u32 k = cluster % TABLE_CLUSTERS;

	*foreign = b->place[k] != CLUSTER_ABSENT && b->newest[k] < b->own;
	return ret;
}

int base_compare(struct base *b, u64 cluster, const u8 *data, bool *same)
{
	static u8 stored[CLUSTER_BYTES];
	int err, ret = load_table(b, cluster / TABLE_CLUSTERS);
	u64 place = b->place[cluster % TABLE_CLUSTERS];
	u32 file = b->newest[cluster % TABLE_CLUSTERS];

	*same = !data;
	if (ret || place == CLUSTER_ABSENT || place == CLUSTER_ZEROS)
		return ret;
	err = qcow2_read_cluster(b->fd[file], place, stored);
	if (err)
		return unreadable(b, file, err);
	/* A backup must not push the data of other programs out of the page cache. */
	posix_fadvise(b->fd[file], place, CLUSTER_BYTES, POSIX_FADV_DONTNEED);
	*same = data ? !memcmp(data, stored, CLUSTER_BYTES) : cluster_is_zeros(stored);
	return EXIT_OK;
}
