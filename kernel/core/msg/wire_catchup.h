/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Bodies of the messages for catch-up.  The log of a member that catches up begins after a
 * committed entry, the boundary.
 */
#ifndef RAFTBLK_WIRE_CATCHUP_H
#define RAFTBLK_WIRE_CATCHUP_H

#include "msg.h"
#include "../format/vmap.h"

#define RAFTBLK_LIST_MAX	64	/* chunks in a LIST_RESP or BLOCKS, at most */
#define RAFTBLK_FETCH_LOST	1	/* status of FETCH: send only blocks whose hash is 0 */
#define RAFTBLK_CHUNK_MAX	(1ULL << 54)	/* more than any data area has */

/**
 * struct raftblk_wire_boundary - body of CATCHUP_RESP with status 0
 * @owner_node, @owner_token: owner of the device as of the boundary
 * @volume_sectors: size of the volume as of the boundary
 * @config_index, @config: membership as of the boundary
 */
struct raftblk_wire_boundary {
	__le32 owner_node;
	__le32 reserved;
	__le64 owner_token;
	__le64 volume_sectors;
	__le64 config_index;
	struct raftblk_disk_config config;
};

/**
 * struct raftblk_wire_boundary_sections - body of BOUNDARY
 * @crc: CRC of the payload: the sections as of the boundary, padded with zeros to whole sectors
 */
struct raftblk_wire_boundary_sections {
	struct raftblk_wire_boundary boundary;
	__le32 crc;
	__le32 reserved;
};

/* The body of LIST_RESP is nr chunk numbers, __le64, in ascending order. */

/**
 * struct raftblk_wire_blocks - the body of BLOCKS is nr of these, in ascending order
 * @blocks: bit i: block i of @chunk has changed
 */
struct raftblk_wire_blocks {
	__le64 chunk;
	__le64 blocks;
};

/* The number of chunk @i in a LIST_RESP or BLOCKS. */
static inline u64 raftblk_listed_chunk(const struct raftblk_msg *m, u32 i)
{
	const struct raftblk_wire_blocks *with_blocks = m->body;
	const __le64 *alone = m->body;

	return le64_to_cpu(m->type == RAFTBLK_MSG_BLOCKS ? with_blocks[i].chunk : alone[i]);
}

/* Its blocks that may have changed. */
static inline u64 raftblk_listed_blocks(const struct raftblk_msg *m, u32 i)
{
	const struct raftblk_wire_blocks *with_blocks = m->body;

	return m->type == RAFTBLK_MSG_BLOCKS ? le64_to_cpu(with_blocks[i].blocks) : ~0ULL;
}

/**
 * struct raftblk_wire_fetch - body of FETCH unless the chunk is all zeros, and of
 * VERIFY_RESP with status 0
 * @hash: hash of each block of the chunk as the sender has it; 0: unknown, or beyond the
 *	end of the chunk
 */
struct raftblk_wire_fetch {
	__le64 hash[RAFTBLK_CHUNK_BLOCKS];
};

/**
 * struct raftblk_wire_data - body of DATA with status 0
 * @version: version of the chunk's extent at the sender
 * @differ: bit i: block i differs from what the requester has
 * @zero: bit i: block i differs and is all zeros, so it is not in the payload
 * @crc: CRC of the payload, which holds the other blocks that differ, in order
 * @lost: blocks that the sender has lost; none of them is in @differ
 * @lost_index: no entry above this index has changed any block in @lost
 */
struct raftblk_wire_data {
	__le64 version;
	__le64 differ;
	__le64 zero;
	__le32 crc;
	__le32 reserved;
	__le64 lost;
	__le64 lost_index;
};

/**
 * struct raftblk_wire_mend - body of MEND
 * @blocks: bit i: fetch block i; at least one is set
 * @source: node id of a member that has them
 */
struct raftblk_wire_mend {
	__le64 blocks;
	__le32 source;
	__le32 reserved;
};

#endif /* RAFTBLK_WIRE_CATCHUP_H */
