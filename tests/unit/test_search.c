// SPDX-License-Identifier: GPL-2.0
/* The search for the leader, against members that answer by a script. */
#include "unit.h"
#include "../../kernel/core/ask/refusal.h"

#define ADDR(n)		(&(struct raftblk_addr){ .family = 4, .port = 1, .ip = { 10, 0, 0, n } })

/* One attempt.  A status of EREMOTE names @leader. */
struct step {
	u8 at;
	enum { ANSWERS, ABSENT, HANGS_UP } how;
	int status;
	u8 leader;
};

static struct raftblk_search s;
static struct raftblk_line line;
static u8 wire[1024] __attribute__((aligned(8)));
static u32 wire_at, wire_end;

static int swallow(struct raftblk_line *l, const void *buf, u32 bytes)
{
	return 0;
}

static int replay(struct raftblk_line *l, void *buf, u32 bytes)
{
	if (wire_at + bytes > wire_end)
		return -ECONNRESET;
	memcpy(buf, wire + wire_at, bytes);
	wire_at += bytes;
	return 0;
}

static int attempt(const struct step *step, struct raftblk_msg *answer)
{
	static struct raftblk_disk_member body;
	struct raftblk_msg m = { .type = RAFTBLK_MSG_CHANGE_RESP, .status = step->status };

	if (step->how == ABSENT)
		return -ECONNREFUSED;
	if (step->leader) {
		raftblk_member_encode(&(struct raftblk_member){ .addr = *ADDR(step->leader) }, &body);
		m.body = &body;
		m.body_bytes = sizeof(body);
	}
	wire_at = 0;
	wire_end = step->how == ANSWERS ? raftblk_wire_encode(&m, NULL, NULL, wire, sizeof(wire)) : 0;
	line.write = swallow;
	line.read = replay;
	return raftblk_search_exchange(&s, &line, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_CHANGE_REQ, .body = &body, .body_bytes = 32 }, answer);
}

/* Machine 1 asks 1, 2 and 3.  A round takes 4 s.  Return 1 if the search leaves the script. */
static int search(enum raftblk_change_kind kind, const struct step *step)
{
	struct raftblk_change c = { .kind = kind, .to = 3 };
	struct raftblk_msg answer = { 0 };
	u64 now = 0;
	int err;

	s = (struct raftblk_search){ .deadline = RAFTBLK_SEARCH_TOTAL_MS, .local = *ADDR(1) };
	for (u8 n = 1; n <= 3; n++)
		raftblk_route_add(&s.route, ADDR(n), RAFTBLK_RANK_CONNECTED);
	do {
		raftblk_search_begin(&s);
		do {
			if (s.remote.ip[3] != step->at)
				return 1;
			err = attempt(step++, &answer);
		} while (raftblk_search_next(&s, err, now));
		now += 4000;
	} while (raftblk_search_repeats(&s, kind, err, now));
	return step->at ? 1 : raftblk_search_end(&s, &c, 1, &answer, err);
}

#define SEARCH(kind, ...)	search(RAFTBLK_CHANGE_##kind, (struct step[]){ __VA_ARGS__, { 0 } })
#define SAYS(n, err)		{ n, .status = err }
#define NAMES(n, who)		{ n, .status = EREMOTE, .leader = who }
#define IS(n, what)		{ n, .how = what }

TEST(search_finds, "search: it passes machines that are away, and follows a change of leader")
{
	CHECK_EQ(SEARCH(FENCE, IS(1, ABSENT), NAMES(2, 3), SAYS(3, 0)), 0);
	CHECK_EQ(SEARCH(FENCE, NAMES(1, 3), IS(3, ABSENT), SAYS(2, EAGAIN), IS(3, ABSENT),
			SAYS(1, 0)), 0);
	CHECK_EQ(SEARCH(FENCE, NAMES(1, 3), SAYS(3, EIO), SAYS(2, 0)), 0);
}

TEST(search_ends, "search: it ends without a leader, in a circle, and on a member that has left")
{
	CHECK_EQ(SEARCH(FENCE, SAYS(1, EAGAIN), SAYS(2, EAGAIN), SAYS(3, EAGAIN)), -EAGAIN);
	CHECK(!raftblk_may_take_effect(&s, -EAGAIN));
	CHECK_EQ(SEARCH(FENCE, NAMES(1, 2), NAMES(2, 1), NAMES(1, 2), NAMES(2, 1), NAMES(1, 2)),
		 -EREMOTE);
	CHECK_EQ(SEARCH(FENCE, SAYS(1, EPERM)), -EPERM);
	CHECK_EQ(SEARCH(LEAVE, SAYS(1, EAGAIN)), -EAGAIN);
}

TEST(search_doubts, "search: a change may take effect after a lost answer or a time-out")
{
	CHECK_EQ(SEARCH(FENCE, SAYS(1, ETIMEDOUT)), -ETIMEDOUT);
	CHECK(raftblk_may_take_effect(&s, -ETIMEDOUT));
	CHECK_EQ(SEARCH(FENCE, IS(1, HANGS_UP), SAYS(2, EBUSY)), -EBUSY);
	CHECK(raftblk_may_take_effect(&s, -EBUSY));
	CHECK_EQ(SEARCH(FENCE, SAYS(1, ESHUTDOWN), SAYS(2, EAGAIN), SAYS(3, EAGAIN)), -EAGAIN);
	CHECK(raftblk_may_take_effect(&s, -EAGAIN));
	CHECK_EQ(SEARCH(REMOVE, SAYS(1, ESHUTDOWN), SAYS(2, EINPROGRESS)), -EINPROGRESS);
	CHECK(raftblk_may_take_effect(&s, -EINPROGRESS));
	CHECK_EQ(SEARCH(FENCE, NAMES(1, 2), SAYS(2, EBUSY)), -EBUSY);
	CHECK(!raftblk_may_take_effect(&s, -EBUSY));
}

TEST(search_removes, "search: a missing member counts as removed only after a lost answer")
{
	CHECK_EQ(SEARCH(REMOVE, IS(1, HANGS_UP), SAYS(2, ENOENT)), 0);
	CHECK_EQ(SEARCH(REMOVE, IS(1, ABSENT), SAYS(2, ENOENT)), -ENOENT);
	CHECK_EQ(SEARCH(REMOVE, IS(1, HANGS_UP), SAYS(2, EKEYREVOKED)), -EKEYREVOKED);
}

/* Machine 1 is silent, 2 is connected, and 3 asks.  Return the route as decimal digits. */
static u32 route(enum raftblk_origin origin, u8 leader)
{
	struct raftblk_ask_route r = { 0 };
	u32 digits = 0;

	raftblk_route_add(&r, ADDR(1), RAFTBLK_RANK_SILENT);
	raftblk_route_add(&r, ADDR(2), RAFTBLK_RANK_CONNECTED);
	raftblk_route_add(&r, ADDR(3), RAFTBLK_RANK_SELF);
	if (leader)
		raftblk_route_add(&r, ADDR(leader), RAFTBLK_RANK_LEADER);
	raftblk_route_trim(&r, origin);
	for (u32 i = 0; i < r.nr; i++)
		digits = 10 * digits + r.addr[i].ip[3];
	return digits;
}

TEST(search_route, "search: the route has only those who know more than the asker")
{
	CHECK_EQ(route(RAFTBLK_FROM_MEMBER, 1), 1);
	CHECK_EQ(route(RAFTBLK_FROM_MEMBER, 0), 3);
	CHECK_EQ(route(RAFTBLK_FROM_DISKLESS, 1), 1);
	CHECK_EQ(route(RAFTBLK_FROM_DISKLESS, 0), 21);
	CHECK_EQ(route(RAFTBLK_FROM_OUTSIDE, 1), 132);
	CHECK_EQ(route(RAFTBLK_FROM_OUTSIDE, 0), 321);
}
