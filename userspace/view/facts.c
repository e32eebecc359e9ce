// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../lib/json.h"
#include "../module/spec_gen.h"
#include "../module/volume.h"
#include "facts.h"

/* Turn an array of names back into flags. */
static u32 flags_of(struct json_object *names, const struct spec_enum *flags)
{
	u32 set = 0;

	for (size_t i = 0; names && i < json_object_array_length(names); i++) {
		const char *name = json_object_get_string(json_object_array_get_idx(names, i));

		for (u32 bit = 0; bit < flags->nr; bit++)
			if (flags->names[bit] && !strcmp(flags->names[bit], name))
				set |= 1U << bit;
	}
	return set;
}

/* A module of release 0.1 names no troubles, but other fields show some of them. */
u32 facts_troubles(struct json_object *m)
{
	u32 troubles = flags_of(j_get(m, "troubles"), &spec_trouble);

	if (!strcmp(j_str(m, "progress"), "behind"))
		troubles |= RAFTBLK_TROUBLE_BEHIND;
	if (j_u64(m, "lag_time") > RAFTBLK_LATE_TIMES * ELECTION_MS)
		troubles |= RAFTBLK_TROUBLE_LATE;
	return troubles;
}

static u32 unheard_of(struct json_object *members, u32 nr, struct json_object *ids)
{
	u32 set = 0;

	for (size_t k = 0; ids && k < json_object_array_length(ids); k++) {
		u64 id = json_object_get_uint64(json_object_array_get_idx(ids, k));

		for (u32 i = 0; i < nr; i++)
			if (j_u64(json_object_array_get_idx(members, i), "id") == id)
				set |= 1U << i;
	}
	return set;
}

static void member_read(struct json_object *vol, struct raftblk_facts *facts, u32 i)
{
	struct json_object *members = j_get(vol, "members");
	struct json_object *m = json_object_array_get_idx(members, i);
	struct raftblk_member_facts *f = &facts->member[i];
	bool self = j_bool(m, "self");

	f->flags = flags_of(j_get(m, "flags"), &spec_member_flag);
	f->self = self;
	f->away = j_get(m, "away");
	f->incomplete = self ? !!j_get(vol, "catchup") : j_bool(m, "incomplete");
	f->troubles = facts_troubles(m);
	f->unheard = unheard_of(members, facts->nr, j_get(m, "unheard_ids"));
	if (self && j_bool(vol, "behind"))
		f->troubles |= RAFTBLK_TROUBLE_BEHIND;
	if (self && j_u64(vol, "proof"))
		f->troubles |= RAFTBLK_TROUBLE_LOST_LOG;
}

/* The service runs where the volume is open.  Others know more only if the owner gives a notice. */
static bool service_is_missing(struct json_object *vol)
{
	struct json_object *owner = member_find(vol, j_u64(vol, "owner"));

	if (!j_get(vol, "service"))
		return false;
	/* "runs" includes a start that hangs. */
	if (j_get(vol, "owner_ready") && !j_bool(vol, "owner_ready"))
		return true;
	return strcmp(j_str(vol, "service"), "runs") &&
	       (!owner || j_get(owner, "away") || j_bool(owner, "self"));
}

void facts_read(struct json_object *vol, struct raftblk_facts *f)
{
	struct json_object *members = j_get(vol, "members"), *verify = j_get(vol, "verify");

	*f = (struct raftblk_facts){
		.election_ms = ELECTION_MS,
		.fault = j_s64(vol, "fault"),
		.removed = j_bool(vol, "removed"),
		.superseded = j_get(vol, "elsewhere"),
		.fenced = j_bool(vol, "fenced") || j_bool(member_self(vol), "fenced"),
		.disk_hangs = max(j_u64(vol, "disk_silent"), j_u64(vol, "log_silent")) > DISK_SILENT_MS,
		.quorum = j_bool(vol, "quorum"),
		.far_leader = j_bool(vol, "quorum") ? 0 : j_u64(vol, "far_leader"),
		.waits_for_data = j_bool(vol, "waits_for_data"),
		.electing_ms = j_u64(vol, "electing"),
		.leaders_lost = j_u64(vol, "leaders_lost"),
		.lost_blocks = j_u64(vol, "lost_blocks"),
		.differ = !j_bool(verify, "running") && j_u64(verify, "differ") != j_u64(verify, "mended"),
		.no_service = service_is_missing(vol),
		.nr = members ? min(json_object_array_length(members), RAFTBLK_MAX_MEMBERS) : 0,
	};
	for (u32 i = 0; i < f->nr; i++)
		member_read(vol, f, i);
}
