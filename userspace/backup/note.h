/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What this machine remembers of its last backup in a directory.  The note must be lost or set back
 * whenever the module's memory is, so it is in /run and not with the chain.  Without it, a backup
 * only takes longer.
 */
#ifndef RAFTBLK_TOOL_BACKUP_NOTE_H
#define RAFTBLK_TOOL_BACKUP_NOTE_H

#include "../../kernel/core/base/port.h"

#define NOTE_FOLDER	"/run"
#define NOTE_PATH	512

/**
 * struct note - the file with this @id has what the copy had, in this @generation of its data
 */
struct note {
	u8 id[16];
	u64 generation;
};

/* Where in @folder is the note about the directory @dir? */
void note_path(char path[NOTE_PATH], const char *folder, const char *dir);

/* Return false if there is none. */
bool note_read(const char *path, struct note *note);
void note_write(const char *path, const u8 id[16], u64 generation);

#endif /* RAFTBLK_TOOL_BACKUP_NOTE_H */
