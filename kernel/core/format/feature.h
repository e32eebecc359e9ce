/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Features: what a release has added to the formats.  A feature has the same bit in a superblock,
 * in a handshake and in the state of a volume.  See "How formats grow" in
 * Documentation/internals/on-disk-format.md.
 */
#ifndef RAFTBLK_FEATURE_H
#define RAFTBLK_FEATURE_H

#include "../base/port.h"
#include "../../uapi/raftblk_disk.h"

/* A row for each feature: its name, its bit, the features that it needs, its first release. */
#define RAFTBLK_FEATURE_TABLE(row) \
	row("sections", RAFTBLK_FEATURE_SECTIONS, 0, RAFTBLK_RELEASE(0, 2)) \
	row("history", RAFTBLK_FEATURE_HISTORY, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 2)) \
	row("paxos", RAFTBLK_FEATURE_PAXOS, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 2)) \
	row("writers", RAFTBLK_FEATURE_WRITERS, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 2)) \
	row("locks", RAFTBLK_FEATURE_LOCKS, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 2)) \
	row("keys", RAFTBLK_FEATURE_KEYS, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 2)) \
	row("clients", RAFTBLK_FEATURE_CLIENTS, RAFTBLK_FEATURE_WRITERS, RAFTBLK_RELEASE(0, 2)) \
	row("hashes", RAFTBLK_FEATURE_HASHES, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 3)) \
	row("grace", RAFTBLK_FEATURE_GRACE, RAFTBLK_FEATURE_LOCKS, RAFTBLK_RELEASE(0, 3)) \
	row("cache", RAFTBLK_FEATURE_CACHE, RAFTBLK_FEATURE_WRITERS, RAFTBLK_RELEASE(0, 3)) \
	row("catalog", RAFTBLK_FEATURE_CATALOG, RAFTBLK_FEATURE_SECTIONS, RAFTBLK_RELEASE(0, 4)) \
	row("devices", RAFTBLK_FEATURE_DEVICES, RAFTBLK_FEATURE_CLIENTS, RAFTBLK_RELEASE(0, 4)) \
	row("witnesses", RAFTBLK_FEATURE_WITNESSES, RAFTBLK_FEATURE_DEVICES, RAFTBLK_RELEASE(0, 5))

#define RAFTBLK_FEATURE_BIT(name, bit, needs, release)	| (bit)

/* The features of this code. */
#define RAFTBLK_FEATURES	(0 RAFTBLK_FEATURE_TABLE(RAFTBLK_FEATURE_BIT))

/* Those of a shard.  Keys, locks, cache and device belong to its root, and it is in no pool. */
#define RAFTBLK_SHARD_FEATURES \
	(RAFTBLK_FEATURES & ~(RAFTBLK_FEATURE_KEYS | RAFTBLK_FEATURE_LOCKS | \
			      RAFTBLK_FEATURE_GRACE | RAFTBLK_FEATURE_CACHE | \
			      RAFTBLK_FEATURE_CATALOG | RAFTBLK_FEATURE_DEVICES | \
			      RAFTBLK_FEATURE_WITNESSES))

/* Those of a volume in a pool.  Keys and catalog belong to the pool. */
#define RAFTBLK_POOLED_FEATURES \
	(RAFTBLK_FEATURES & ~(RAFTBLK_FEATURE_KEYS | RAFTBLK_FEATURE_CATALOG))

/* Those that a client can do without.  It writes through if it knows no cache. */
#define RAFTBLK_INNER_FEATURES \
	(RAFTBLK_FEATURE_HASHES | RAFTBLK_FEATURE_GRACE | RAFTBLK_FEATURE_CACHE | \
	 RAFTBLK_FEATURE_CATALOG | RAFTBLK_FEATURE_DEVICES | RAFTBLK_FEATURE_WITNESSES)

/* Does this code know all of @features, and does each of them come with those that it needs? */
bool raftblk_features_ok(u64 features);

/* The features of @release. */
u64 raftblk_features_of(u32 release);

/* The first release that has all of @features that this code knows. */
u32 raftblk_features_release(u64 features);

#define RAFTBLK_FEATURES_TEXT	128

/*
 * Write the names of @features to @text, with commas between them.  Unknown ones are given by
 * number.  @text has RAFTBLK_FEATURES_TEXT bytes.  Return @text.
 */
const char *raftblk_features_text(u64 features, char *text);

/* For printf() */
#define RAFTBLK_RELEASE_FORMAT		"%u.%u"
#define RAFTBLK_RELEASE_PARTS(release)	(u32)(release) >> 16, (u32)(release) & 0xffff

#endif /* RAFTBLK_FEATURE_H */
