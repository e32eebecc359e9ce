/* SPDX-License-Identifier: GPL-2.0 */
/* The backups in a directory, and how they build on each other.  Nothing here reads their data. */
#ifndef RAFTBLK_TOOL_BACKUP_INVENTORY_H
#define RAFTBLK_TOOL_BACKUP_INVENTORY_H

#include <sys/stat.h>

#include "sums.h"

#define FILE_NAME	"%04u.qcow2"
#define NUMBER_MAX	999999999
#define FLAW_TEXT	160

/**
 * struct backup - a number that the directory has a file or a sum for
 * @has_label: raftblk has written the file under this name, so @label and @stat are valid
 * @below: the backup that it builds on; NULL if it is full, or has a @flaw that hides this
 * @sum: the SHA-256 that it should have
 * @flaw: what is wrong with it, in words that follow its name; or ""
 * @marked: a check has found it damaged
 * @checked: this process has read all of it, or has tried to
 */
struct backup {
	u32 number;
	char file[BACKING_NAME];
	bool has_label;
	struct label label;
	struct stat stat;
	struct backup *below;
	char sum[SINK_SUM_TEXT];
	char flaw[FLAW_TEXT];
	bool marked;
	bool checked;
};

/* @backup: in the order of their numbers, with room for one more */
struct inventory {
	const char *path;
	int dir;
	u32 nr;
	struct backup *backup;
};

#define inventory_for_each(b, inv) \
	for (struct backup *b = (inv)->backup; b < (inv)->backup + (inv)->nr; b++)

/* Return EXIT_OK or an exit code.  Close it in any case. */
int inventory_open(struct inventory *inv, const char *path);
void inventory_close(struct inventory *inv);
#define __inventory_close	__attribute__((cleanup(inventory_close)))

/* Say that the directory has no backups, and return the exit code. */
int inventory_refuse_empty(const struct inventory *inv);

/* The backup with the name @file, or NULL */
struct backup *inventory_find(const struct inventory *inv, const char *file);

/* 0: @file is not the name of a backup. */
u32 backup_number(const char *file);

/* The number of the full backup with which the chain of @b begins.  @b has a label. */
static inline u32 backup_chain(const struct backup *b)
{
	return b->number - b->label.depth;
}

/* By the UUID.  The name proves nothing: a blank volume may have taken that of a lost one. */
bool backup_same_volume(const struct backup *a, const struct backup *b);
#define OTHER_VOLUME	"is of another volume, or from before a rollback, a rescue or a restore"

/* The oldest file that keeps @b from being restored, or NULL */
const struct backup *backup_obstacle(const struct backup *b);

/* Is that a file of a later release?  Then @b may well be sound. */
bool backup_needs_later(const struct backup *b);

/* Words that follow the name of such a file */
const char *backup_flaw(const struct backup *b);

/*
 * The name of the empty file that marks @file as damaged.  It has the start of the id, because a
 * number may be used again.
 */
#define MARK_NAME(file, label)	backup_mark_name(file, label, (char[2 * BACKING_NAME]){ })
char *backup_mark_name(const char *file, const struct label *l, char name[2 * BACKING_NAME]);

#endif /* RAFTBLK_TOOL_BACKUP_INVENTORY_H */
