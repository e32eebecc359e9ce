/* SPDX-License-Identifier: GPL-2.0 */
/* The label of a backup: what its qcow2 header says about the volume and the chain. */
#ifndef RAFTBLK_TOOL_BACKUP_LABEL_H
#define RAFTBLK_TOOL_BACKUP_LABEL_H

#include "rules.h"

#define LABEL_NAME	64
#define LABEL_BYTES	168

/**
 * struct label - see Documentation/internals/backup.md
 * @name: of the volume; "POOL/NAME" in a pool
 * @id: random
 * @base_id: that of the backing file, or zeros
 * @depth: how many files are below this one
 * @file_bytes: the length of the whole file
 * @time: when the snapshot was made, in seconds since 1970
 * @lost_sectors: so many were lost on the member, and a restore of this file gives zeros there
 * @snapshot: the name of the pool's snapshot that it has, or "".  qcow2.c stores it apart
 * @later: the file needs a later release, so the other fields are zeros
 */
struct label {
	char name[LABEL_NAME];
	struct moment moment;
	u32 block_size;
	u8 id[16];
	u8 base_id[16];
	u32 depth;
	u64 file_bytes;
	u64 time;
	u32 lost_sectors;
	char snapshot[RAFTBLK_NAME_LEN];
	bool later;
};

void label_encode(const struct label *l, u8 buf[LABEL_BYTES]);

/* Return false if it is damaged. */
bool label_decode(struct label *l, const u8 buf[LABEL_BYTES]);

#endif /* RAFTBLK_TOOL_BACKUP_LABEL_H */
