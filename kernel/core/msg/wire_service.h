/* SPDX-License-Identifier: GPL-2.0 */
/* What the leader says about a volume's service.  See Documentation/internals/service.md. */
#ifndef RAFTBLK_WIRE_SERVICE_H
#define RAFTBLK_WIRE_SERVICE_H

#include "../format/writers.h"

/**
 * struct raftblk_service - the leader's answer to a wish that has a clock
 * @as_of: that clock
 * @lease_ns: the lease of the receiver, counted from @as_of; 0: it gets none
 * @owner: the committed one
 * @held: the owner answers, and keeps the volume from others
 * @has_notice, @notice: the owner's notice, as the leader has applied it
 * @standby: the nodes that would take the service, then zeros
 */
struct raftblk_service {
	u64 as_of;
	u64 lease_ns;
	struct raftblk_owner owner;
	bool held;
	bool has_notice;
	struct raftblk_notice notice;
	u32 standby[RAFTBLK_USER_ROWS];
};

struct raftblk_wire_service {
	__le64 as_of;
	__le64 lease_ns;
	__le64 token;
	__le32 owner;
	__le32 wait_ms;
	__u8 held;
	__u8 has_notice;
	__u8 ready;
	__u8 reserved[5];
	__le32 standby[RAFTBLK_USER_ROWS];
};

/* Body of a PROGRESS.  It may end after @row. */
struct raftblk_wire_progress {
	struct raftblk_disk_writer row;
	struct raftblk_wire_service service;
};

void raftblk_service_encode(const struct raftblk_service *s, struct raftblk_wire_service *w);
void raftblk_service_decode(struct raftblk_service *s, const struct raftblk_wire_service *w);

#endif /* RAFTBLK_WIRE_SERVICE_H */
