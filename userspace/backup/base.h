/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The chain that a backup builds on, and the data that a restore of it would give.  The functions
 * that return an int return EXIT_OK or an exit code.  After an error, only base_close() may follow.
 */
#ifndef RAFTBLK_TOOL_BACKUP_BASE_H
#define RAFTBLK_TOOL_BACKUP_BASE_H

#include "qcow2.h"

#define CHAIN_FILES	30	/* a restore needs each of them to be sound */

/**
 * struct base - the files of a chain, the newest first
 * @path, @dir: their directory, and its file descriptor
 * @nr: how many there are; 0: the backup builds on nothing
 * @own: the last one that this machine has made; @nr: none is known
 * @generation: of the member, before the snapshot for that file
 * @nr_open: how many of @fd are in use; 0 until data is read
 * @filled: a file has table number @table
 * @place: for each cluster of that table, see qcow2_read_table()
 * @newest: for each of these, the newest file in which it is not absent
 */
struct base {
	const char *path;
	int dir;
	u32 nr;
	char file[CHAIN_FILES][BACKING_NAME];
	struct label label[CHAIN_FILES];
	u32 own;
	u64 generation;
	u32 nr_open;
	int fd[CHAIN_FILES];
	u64 table;
	bool filled;
	u64 place[TABLE_CLUSTERS];
	u8 newest[TABLE_CLUSTERS];
};

/* Refuse to build on file @i.  @why: words that follow its name */
int base_refuse(const struct base *b, u32 i, const char *why);

/* Does any file have a cluster in table number @table? */
int base_has_table(struct base *b, u64 table, bool *has);

/* Does a file above @b->own have this cluster of the volume? */
int base_is_foreign(struct base *b, u64 cluster, bool *foreign);

/* Would a restore give @data for this cluster?  @data: NULL for zeros */
int base_compare(struct base *b, u64 cluster, const u8 *data, bool *same);

void base_close(struct base *b);

#endif /* RAFTBLK_TOOL_BACKUP_BASE_H */
