/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Requests to a cluster: to join it, or to change its members, its leader, its size or its
 * features.  The module takes a change to the leader.  The tool connects by itself to join, and if
 * the module is older.  See "Questions to the leader" in Documentation/internals/protocol.md.
 */
#ifndef RAFTBLK_ASK_H
#define RAFTBLK_ASK_H

#include "../../kernel/core/msg/wire.h"
#include "../../kernel/core/replica/replica.h"
#include "../disk/layout.h"
#include "../lib/token.h"
#include "../module/group.h"
#include "../module/target.h"

#define ASK_NOT_UPGRADED \
	"the volume is not upgraded; when all machines run this release, run 'raftblk upgrade', and then " \
	"this command again"
#define ASK_NEEDS_MEMBER	"this machine is only a client of the volume; run this command on a member"
#define ASK_EXPORTED \
	"the volume is exported over NVMe/TCP. With cache=writeback, its host would not learn " \
	"that a take-over has lost writes. With an io-timeout, it would get an error in place " \
	"of a take-over"

/**
 * struct join - request of a machine that wants to become a member
 * @remote: address of any member
 * @learner: stay a learner
 * @witness: become a witness, without a data area
 * @replaces: node id of the member to replace, or 0
 * @token: its secret part
 * @offers: the features that this machine has
 * @machine: for a shard: this machine's node id in the root
 * @config, @layout: from the leader's last answer: the members, and what a new one needs room for
 */
struct join {
	struct raftblk_addr remote;
	bool learner;
	bool witness;
	u32 replaces;
	u8 token[RAFTBLK_KEY_LEN];
	u64 offers;
	u32 machine;
	struct raftblk_config config;
	struct layout_request layout;
};

/*
 * Ask to join.
 * @s: uuid, incarnation, listen and the private key are set.  It gets the other secrets, its node
 *	id, and the volume's name, kind and features
 * @look: only ask for the volume's properties
 * Return: EXIT_OK or an exit code.
 */
int ask_join(struct join *join, struct raftblk_super *s, bool look);

/**
 * struct attach - request of a machine that wants to become a client
 * @remote: addresses of @nr members
 */
struct attach {
	struct raftblk_addr remote[RAFTBLK_MAX_MEMBERS];
	u32 nr;
	struct token token;
	u8 private_key[RAFTBLK_KEY_LEN];
};

/* Ask for the ticket; this can be repeated with the same key.  Return EXIT_OK or an exit code. */
int ask_attach(const struct attach *a, struct raftblk_disk_ticket *t);

/*
 * ask_join() for a shard, or for a volume of a pool.  That takes neither an address nor a token.
 * @s gets only its node id and the features.  Return 0, or -errno with nl->error set.
 */
int ask_join_group(struct nl *nl, const struct group *group, struct join *join,
		   struct raftblk_super *s, bool look);

/*
 * Ask the leader of such a @group for its committed members: their ids, flags and machines, and the
 * next id.  The module also tells this machine's copy if that has left.
 * Return as ask_join_group().
 */
int ask_members_of(struct nl *nl, const struct group *group, struct raftblk_config *config);

/*
 * Is a member of this volume up at @addr?  If not, @why says what was found instead.
 * @s: uuid, secrets and incarnation of another member
 */
bool ask_is_up(const struct raftblk_super *s, const struct raftblk_addr *addr, const char **why);

/*
 * Ask the leader of @group for a change.
 * @c: any but JOIN; returns who and room, see struct raftblk_change
 * Return: 0 or -errno.  The reason is in nl->error, unless it concerns one member
 * (@c->who).
 */
int ask_change(struct nl *nl, const struct group *group, struct raftblk_change *c);

/* The same for the target.  Return an exit code, after a message. */
static inline int target_change(const struct target *t, struct raftblk_change *c)
{
	return nl_fail(t->nl, t->name, ask_change(t->nl, &t->group, c));
}

#endif /* RAFTBLK_ASK_H */
