/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A directory of backups: 0001.qcow2, 0002.qcow2 and so on.  A chain is a full one, and those that
 * build on it.  The functions that return an int return EXIT_OK or an exit code.
 */
#ifndef RAFTBLK_TOOL_BACKUP_CHAIN_H
#define RAFTBLK_TOOL_BACKUP_CHAIN_H

#include "image.h"

#define CHAIN_FILES	30	/* a restore needs each of them to be sound */
#define CHAIN_PART	64

/**
 * struct chain - a directory that is locked for the next backup
 * @dir, @lock: file descriptors
 * @base: what that backup may build on
 * @file: its name
 * @part, @sum_part: its name, and that of its checksum, until it is whole
 */
struct chain {
	const char *path;
	int dir;
	int lock;
	struct base base;
	char file[BACKING_NAME];
	char part[CHAIN_PART];
	char sum_part[CHAIN_PART];
};

/*
 * Lock the directory.  Unless the backup of the volume @name is to be @full, check the newest
 * chain.  Call chain_close() in any case.
 */
int chain_open(struct chain *c, const char *path, const char *name, bool full);

/* Write the next file and its checksum.  They do not get their names yet. */
int chain_write(const struct chain *c, struct frozen *from, const char *name);

/* Give them their names, and print a line about the backup. */
int chain_publish(const struct chain *c);

/* Remove what has not got its name, and unlock. */
void chain_close(struct chain *c);

#endif /* RAFTBLK_TOOL_BACKUP_CHAIN_H */
