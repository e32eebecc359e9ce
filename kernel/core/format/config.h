/* SPDX-License-Identifier: GPL-2.0 */
/* Membership: who the members of a volume are, and what a majority is. */
#ifndef RAFTBLK_CONFIG_H
#define RAFTBLK_CONFIG_H

#include "../base/port.h"
#include "../../uapi/raftblk_disk.h"

struct raftblk_addr {
	u8 family;		/* 4 or 6 */
	u16 port;
	u8 ip[16];		/* IPv4 in the first four bytes */
};

static inline bool raftblk_addr_same_ip(const struct raftblk_addr *a, const struct raftblk_addr *b)
{
	return a->family == b->family &&
	       !memcmp(a->ip, b->ip, a->family == 4 ? 4 : sizeof(a->ip));
}

static inline bool raftblk_addr_same(const struct raftblk_addr *a, const struct raftblk_addr *b)
{
	return a->port == b->port && raftblk_addr_same_ip(a, b);
}

/* Does @id use the group without being its member?  See RAFTBLK_CLIENT_IDS. */
static inline bool raftblk_is_client(u32 id)
{
	return id > RAFTBLK_CLIENT_IDS;
}

/**
 * struct raftblk_member - one member, see struct raftblk_disk_member
 */
struct raftblk_member {
	u32 id;
	u8 flags;		/* RAFTBLK_MEMBER_* */
	u8 incarnation[16];
	struct raftblk_addr addr;
	u32 replaces;
	u32 machine;
	u64 rate_min;
	u64 rate_max;
};

/**
 * struct raftblk_config - a configuration: who the members are, and the volume's settings
 * @index: index of the entry that set this configuration; 0 for the first one of a volume
 * @next_id: lowest node id that was never given out; ids are not reused
 * @open_sectors, @io_timeout_ms, @quorum_reads: see struct raftblk_disk_config
 * @alone_since: if a member has RAFTBLK_MEMBER_ALONE: since when, in seconds since 1970
 *
 * A joint configuration (Raft thesis, 4.3) has two sets of voters.  The outgoing voters have
 * RAFTBLK_MEMBER_OLD, and the incoming voters have RAFTBLK_MEMBER_NEW.  In any other configuration,
 * both sets are the same.
 */
struct raftblk_config {
	u64 index;
	u32 nr;
	u32 next_id;
	u32 open_sectors;
	u32 io_timeout_ms;
	u32 alone_since;
	bool quorum_reads;
	struct raftblk_member member[RAFTBLK_MAX_MEMBERS];
};

/*
 * Convert an address or a member to and from its form on disk and on the wire.  Decoding returns 0,
 * or -EPROTO if the address or a flag is not valid.  It does not check the id.
 */
void raftblk_addr_encode(const struct raftblk_addr *a, u8 *family, __le16 *port, u8 *ip);
int raftblk_addr_decode(struct raftblk_addr *a, u8 family, __le16 port, const u8 *ip);
void raftblk_member_encode(const struct raftblk_member *m, struct raftblk_disk_member *d);
int raftblk_member_decode(struct raftblk_member *m, const struct raftblk_disk_member *d);

#define RAFTBLK_CONFIG_BYTES	1536	/* payload of a CONFIG entry, with padding */

void raftblk_config_encode(const struct raftblk_config *c, struct raftblk_disk_config *d);

/*
 * Check and decode a configuration.  Return 0, or -EPROTO if
 * - the outgoing or the incoming voters include no member with data;
 * - an id is 0, used twice or not below next_id;
 * - the number of members, a flag or an address is not valid;
 * - a member has RAFTBLK_MEMBER_STAYS, but is not an outgoing voter that loses its vote;
 * - a member has RAFTBLK_MEMBER_ALONE, but is no voter with data, or is not the only such one; or
 * - a voter has @replaces set, or @replaces does not name another member.
 *
 * Sets c->index to 0, because the payload of an entry does not contain the entry's index.
 */
int raftblk_config_decode(struct raftblk_config *c, const struct raftblk_disk_config *d);

/* Return: the member's slot in c->member, or -ENOENT */
int raftblk_config_find(const struct raftblk_config *c, u32 id);

/*
 * In a group that borrows: may the copy @id run on @machine?  In a pool, @machines is the root's
 * committed configuration; else NULL.  There a copy outlasts its machine's node id, unless it is a
 * majority by itself: then no other member would notice that the volume has gone on without it.
 */
bool raftblk_config_may_run_on(const struct raftblk_config *c, u32 id,
			       const struct raftblk_config *machines, u32 machine);

/* In a group that borrows: the slot of the only voter on @machine, or -ENOENT. */
int raftblk_config_voter_on(const struct raftblk_config *c, u32 machine);

/*
 * The maximum number of members of a volume.  One slot of RAFTBLK_MAX_MEMBERS stays free for a
 * leader that has joined while this member was away.  This member has to answer such a leader
 * before it gets the configuration with the new leader in it (see raft_guest()).
 */
#define RAFTBLK_MEMBERS_LIMIT	(RAFTBLK_MAX_MEMBERS - 1)

/*
 * Can @id be a member that joined after @c was made, and is there a slot for it?  Ids are given out
 * in ascending order and not reused, so such a member has an id of at least @c->next_id.
 */
static inline bool raftblk_config_is_newcomer(const struct raftblk_config *c, u32 id)
{
	return id >= c->next_id && !raftblk_is_client(id) && c->nr < RAFTBLK_MAX_MEMBERS;
}

bool raftblk_config_is_joint(const struct raftblk_config *c);

/* Does the member count for elections and commits?  It does if it is in either set of voters. */
static inline bool raftblk_member_votes(const struct raftblk_member *m)
{
	return m->flags & (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW);
}

/* Is @id a member that votes? */
static inline bool raftblk_config_votes(const struct raftblk_config *c, u32 id)
{
	int slot = raftblk_config_find(c, id);

	return slot >= 0 && raftblk_member_votes(&c->member[slot]);
}

/* Does a learner wait to replace member @id? */
static inline bool raftblk_config_is_replaced(const struct raftblk_config *c, u32 id)
{
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].replaces == id)
			return true;
	return false;
}

/* A witness votes and keeps the log, and has no data area. */
static inline bool raftblk_member_has_data(const struct raftblk_member *m)
{
	return !(m->flags & RAFTBLK_MEMBER_WITNESS);
}

/* The number of voters that have data.  If there is only one, it has to stay a voter. */
u32 raftblk_config_data_voters(const struct raftblk_config *c);

/* Return the member that has RAFTBLK_MEMBER_ALONE, or 0. */
static inline u32 raftblk_config_alone_id(const struct raftblk_config *c)
{
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].flags & RAFTBLK_MEMBER_ALONE)
			return c->member[i].id;
	return 0;
}

/* Give RAFTBLK_MEMBER_ALONE to member @id, or to nobody if @id is 0. */
void raftblk_config_set_alone(struct raftblk_config *c, u32 id, u32 since);

/* Return false if any member is a witness in one configuration, and has data in the other. */
bool raftblk_config_same_kinds(const struct raftblk_config *a, const struct raftblk_config *b);

/**
 * raftblk_config_quorum() - is a set of members a majority?
 * @mask: bit i stands for c->member[i]
 *
 * In a joint configuration it must be a majority of the outgoing voters and of the incoming voters
 * (Raft thesis, 4.3).
 */
bool raftblk_config_quorum(const struct raftblk_config *c, u32 mask);

/**
 * raftblk_config_agreed() - the highest value that a majority has reached
 * @value: value[i] belongs to c->member[i]
 *
 * In a joint configuration, both the outgoing and the incoming voters need a majority that reached
 * it.
 */
u64 raftblk_config_agreed(const struct raftblk_config *c, const u64 *value);

/**
 * raftblk_config_needs() - does every commit need at least one of these members?
 * @mask: bit i is c->member[i]
 *
 * True if there is no majority without these members.  In a joint configuration, this must be true
 * of both sets of voters, because other leaders may need only one of them: a leader with the
 * previous configuration commits with the outgoing voters, and a leader with the next one commits
 * with the incoming voters.
 */
bool raftblk_config_needs(const struct raftblk_config *c, u32 mask);

/* Has member @id left for good?  Yes, if the id was given out and is gone: ids are not reused. */
static inline bool raftblk_config_has_left(const struct raftblk_config *c, u32 id)
{
	return id && id < c->next_id && raftblk_config_find(c, id) < 0;
}

/* The rescue of a shard skips a multiple of this, because its copy may not know of later ids. */
#define RAFTBLK_RESCUE_IDS	1024

/*
 * The copy may have missed a rescue on another machine, too.  So @machine chooses the multiple, and
 * the two rescues do not give out the same ids.
 */
static inline void raftblk_config_skip_ids(struct raftblk_config *c, u32 machine)
{
	c->next_id += RAFTBLK_RESCUE_IDS * (1 + machine % 16);
}

/* May a rescue have come after @id was given out? */
static inline bool raftblk_config_rescued_since(const struct raftblk_config *c, u32 id)
{
	return c->next_id - id >= RAFTBLK_RESCUE_IDS / 2;
}

/*
 * Has member @id left, and was it not just skipped by a rescue?  A member that was skipped may have
 * newer data than the group.
 */
static inline bool raftblk_config_has_outlived(const struct raftblk_config *c, u32 id)
{
	return raftblk_config_has_left(c, id) && !raftblk_config_rescued_since(c, id);
}

/* Is @mask a majority of the incoming voters? */
bool raftblk_config_quorum_new(const struct raftblk_config *c, u32 mask);

/*
 * Carry out what was planned for learner @id when it has caught up.  With RAFTBLK_MEMBER_PROMOTE,
 * the learner becomes an incoming voter.  If it replaces a member, raftblk_config_remove() is
 * called for that member.  Does nothing if there is no member @id.
 */
void raftblk_config_promote(struct raftblk_config *c, u32 id);

/*
 * Remove member @id.  A learner is removed at once, and the members behind it move up one slot.  A
 * voter is only removed from the incoming voters, so the result is joint.
 */
void raftblk_config_remove(struct raftblk_config *c, u32 id);

/* Take away a voter's vote but keep the member as a learner.  The result is joint. */
void raftblk_config_demote(struct raftblk_config *c, u32 id);

/*
 * End a joint configuration: only the incoming voters remain voters.  An outgoing voter that is not
 * among them is removed, or becomes a learner if it has RAFTBLK_MEMBER_STAYS.
 */
void raftblk_config_finish(struct raftblk_config *c);

#endif /* RAFTBLK_CONFIG_H */
