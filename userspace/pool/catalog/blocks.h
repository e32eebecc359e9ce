/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The blocks of a pool's root: the catalog's records, their manifest, the request to write damaged
 * blocks again, and the machines' profiles.  A read sees one machine's copy, and a write reaches
 * all copies.  store.c opens the root, and keeps other writers out.  The functions that return an
 * int return 0 or -errno.
 */
#ifndef RAFTBLK_TOOL_BLOCKS_H
#define RAFTBLK_TOOL_BLOCKS_H

#include "manifest.h"

#define BLOCK_BYTES	4096
#define BLOCK_RECORDS	(BLOCK_BYTES / RECORD_BYTES)
#define CATALOG_BLOCKS	(CATALOG_RECORDS / BLOCK_RECORDS)
#define MANIFEST_AT	(CATALOG_RECORDS * RECORD_BYTES)	/* 0.3 reads only up to here */
#define PROFILES_AT	(MANIFEST_AT + 4 * BLOCK_BYTES)

/**
 * struct blocks - the root's data, as it was last read
 * @pool: the pool's UUID
 * @shared: the pool has several machines, so its first one has written a record
 * @upgraded: the root has RAFTBLK_FEATURE_CATALOG
 * @catalog: these four are set by the caller
 * @asked: for each block, whether a machine has asked for it
 */
struct blocks {
	const u8 *pool;
	bool shared;
	bool upgraded;
	struct catalog *catalog;
	struct manifest manifest;
	u8 asked[CATALOG_BLOCKS];
	struct profile_table profiles;
};

/* Records that are damaged, missing, stale or unknown become RECORD_DAMAGED. */
int blocks_read(struct blocks *b, int fd);

/* Would blocks_write() write anything? */
bool blocks_are_changed(const struct blocks *b);

/*
 * Store the changed blocks, and those that were asked for.  -EUCLEAN: the catalog has a damaged
 * record and is @shared, so nothing was written
 */
int blocks_write(struct blocks *b, int fd);

/* Has each block with a damaged record been asked for? */
bool blocks_are_asked_for(const struct blocks *b);

/* Ask the other machines to write those blocks. */
int blocks_ask(struct blocks *b, int fd);

#endif /* RAFTBLK_TOOL_BLOCKS_H */
