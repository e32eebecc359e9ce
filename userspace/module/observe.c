// SPDX-License-Identifier: GPL-2.0
#include "../../kernel/core/raft/raft.h"
#include "../../kernel/core/verdict/verdict.h"
#include "observe.h"

#define LATE_MS		(RAFTBLK_LATE_TIMES * RAFT_ELECTION_NS / RAFTBLK_NSEC_PER_MSEC)
#define DISK_SILENT_MS	5000	/* a disk may be busy for some seconds */

/* A module of release 0.1 names no troubles, but other fields show some of them. */
static void add_member(struct raftblk_copy_facts *f, const struct nl_volume *vol,
		       const struct nl_member *m)
{
	f->flags = m->flags | (m->has.alone_since ? RAFTBLK_MEMBER_ALONE : 0);
	f->self = m->self;
	f->away = m->has.away;
	f->incomplete = m->self ? vol->has.catchup : m->incomplete;
	f->troubles = m->troubles;
	if (m->progress == RAFTBLK_PROGRESS_BEHIND || (m->self && vol->behind))
		f->troubles |= RAFTBLK_TROUBLE_BEHIND;
	if (m->lag_time > LATE_MS)
		f->troubles |= RAFTBLK_TROUBLE_LATE;
	if (m->self && vol->proof)
		f->troubles |= RAFTBLK_TROUBLE_LOST_LOG;
}

struct raftblk_copy_facts observe_member(const struct nl_volume *vol, const struct nl_member *m)
{
	struct raftblk_copy_facts f = { };

	add_member(&f, vol, m);
	return f;
}

struct raftblk_copy_facts observe_local(const struct nl_volume *vol)
{
	return (struct raftblk_copy_facts){
		.self = true, .fault = vol->fault, .removed = vol->removed,
		.superseded = vol->has.elsewhere,
		.disk_silent = max(vol->disk_silent, vol->log_silent) > DISK_SILENT_MS,
	};
}

/* A member that has not answered this leader does not work yet. */
enum raftblk_copy_state observe_as_leader(const struct nl_volume *vol, const struct nl_member *m)
{
	struct raftblk_copy_facts f = observe_member(vol, m);

	f.away = !m->self && (f.away || (!m->has.lag && !m->rests));
	return raftblk_copy_state(&f);
}

enum raftblk_copy_state observe_own(const struct nl_volume *vol)
{
	struct raftblk_copy_facts f = observe_local(vol);

	return raftblk_copy_state(&f);
}

/* A member that is joining may not be in its own list yet. */
enum raftblk_copy_state observe_own_in_group(const struct nl_volume *vol)
{
	static const struct nl_member unlisted = { .self = true };
	struct raftblk_copy_facts f = observe_local(vol);

	add_member(&f, vol, list_find(vol->members, self, true) ?: &unlisted);
	return raftblk_copy_state(&f);
}

struct raftblk_copy_facts observe_shard_local(const struct nl_copy *copy)
{
	return (struct raftblk_copy_facts){
		.self = true, .fault = copy->fault, .removed = copy->removed,
		.superseded = copy->has.elsewhere,
		.disk_silent = copy->disk_silent > DISK_SILENT_MS,
	};
}

enum raftblk_copy_state observe_shard(const struct nl_copy *copy)
{
	struct raftblk_copy_facts f = observe_shard_local(copy);

	return raftblk_copy_state(&f);
}

s64 observe_error(const struct nl_volume *vol)
{
	return vol->fault;
}

s64 observe_shard_error(const struct nl_copy *copy)
{
	return copy->fault;
}

const char *observe_silent_disk(const struct nl_volume *vol, u64 *ms)
{
	bool log = vol->log_silent > vol->disk_silent;

	*ms = log ? vol->log_silent : vol->disk_silent;
	return *ms <= DISK_SILENT_MS ? NULL : log ? vol->log_path : vol->path;
}
