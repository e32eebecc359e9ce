/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A directory of backups: 0001.qcow2, 0002.qcow2 and so on.  A chain is a full one, and those that
 * build on it.  The functions that return an int return EXIT_OK or an exit code.
 */
#ifndef RAFTBLK_TOOL_BACKUP_CHAIN_H
#define RAFTBLK_TOOL_BACKUP_CHAIN_H

#include "image.h"
#include "note.h"
#include "options.h"
#include "sums.h"

#define CHAIN_PART	64
#define EXIT_NOT_DUE	101	/* this period has its backup, or another machine is making it */

/**
 * struct chain - a directory that is locked for the next backup
 * @options: they say what has to stay if room is short
 * @dir, @lock: file descriptors
 * @note: the path of this machine's note about the directory
 * @newest: the label of its newest file, or zeros.  Its time is 0 if the file does not count
 * @base: what the next backup may build on
 * @why_full: "", or why it must not build on the newest chain
 * @below: the links of @base
 * @file: its name
 * @part, @sum_part, @links_part: its name, and those of its checksums, until it is whole
 * @earns_note: see image_write()
 */
struct chain {
	const char *path;
	const struct backup_options *options;
	int dir;
	int lock;
	char note[NOTE_PATH];
	struct label newest;
	struct base base;
	char why_full[80];
	struct links below;
	char file[BACKING_NAME];
	char part[CHAIN_PART];
	char sum_part[CHAIN_PART];
	char links_part[CHAIN_PART];
	bool earns_note;
};

/*
 * Lock the directory.  With @o->every, wait for the lock; but for a whole pool, which has other
 * volumes to go on with, return EXIT_NOT_DUE.  Unless the backup of the volume @name is to be full,
 * check the newest chain.  @notes: the folder for notes.  Always call chain_close().
 */
int chain_open(struct chain *c, const struct backup_options *o, const char *name,
	       const char *notes);

/* The newest chain cannot be restored, so a full backup is due.  Return EXIT_OK. */
int chain_abandon(struct chain *c, const char *why);

/*
 * Is the newest chain of another volume than @uuid, or has it no file of the period of @now?  A
 * period has @every seconds of local time.
 */
bool chain_is_due(const struct chain *c, const char *uuid, u32 every, u64 now);

/*
 * Write the next file and its checksums.  They do not get their names yet.  If the directory is
 * full, delete what --keep allows, and try once more.
 */
int chain_write(struct chain *c, struct frozen *from, const struct image_request *req);

/*
 * Give them their names, and print a line about the backup.  @generation: of the member, before the
 * snapshot was made
 */
int chain_publish(struct chain *c, u64 generation);

/* Remove what has not got its name.  A signal handler may call this. */
void chain_discard(const struct chain *c);

/* The same, and unlock. */
void chain_close(struct chain *c);

#endif /* RAFTBLK_TOOL_BACKUP_CHAIN_H */
