// SPDX-License-Identifier: GPL-2.0
#include "wire_service.h"

static_assert(sizeof(struct raftblk_wire_progress) == 248, "struct raftblk_wire_progress");

void raftblk_service_encode(const struct raftblk_service *s, struct raftblk_wire_service *w)
{
	u32 i;

	*w = (struct raftblk_wire_service){
		.as_of = cpu_to_le64(s->as_of),
		.lease_ns = cpu_to_le64(s->lease_ns),
		.token = cpu_to_le64(s->owner.token),
		.owner = cpu_to_le32(s->owner.node),
		.wait_ms = cpu_to_le32(s->notice.wait_ms),
		.held = s->held,
		.has_notice = s->has_notice,
		.ready = s->notice.ready,
	};
	for (i = 0; i < RAFTBLK_USER_ROWS; i++)
		w->standby[i] = cpu_to_le32(s->standby[i]);
}

void raftblk_service_decode(struct raftblk_service *s, const struct raftblk_wire_service *w)
{
	u32 i;

	*s = (struct raftblk_service){
		.as_of = le64_to_cpu(w->as_of),
		.lease_ns = le64_to_cpu(w->lease_ns),
		.owner = { le32_to_cpu(w->owner), le64_to_cpu(w->token) },
		.held = w->held,
		.has_notice = w->has_notice,
		.notice.ready = w->ready,
	};
	s->notice.wait_ms = min_t(u32, le32_to_cpu(w->wait_ms), RAFTBLK_NOTICE_WAIT_MAX);
	for (i = 0; i < RAFTBLK_USER_ROWS; i++)
		s->standby[i] = le32_to_cpu(w->standby[i]);
}
