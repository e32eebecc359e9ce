// SPDX-License-Identifier: GPL-2.0
#include "search.h"

#define MAX_REDIRECTS	4

static void aim_at(struct raftblk_search *s, const struct raftblk_addr *addr)
{
	s->remote = *addr;
	s->redirected = s->redirects;
	s->asked = false;
	s->answered = false;
	s->about_member = false;
}

static void aim_at_next_of_route(struct raftblk_search *s)
{
	aim_at(s, &s->route.addr[(s->round + s->tried++) % s->route.nr]);
}

void raftblk_search_begin(struct raftblk_search *s)
{
	s->tried = 0;
	s->redirects = 0;
	aim_at_next_of_route(s);
}

static int read_leader(struct raftblk_search *s, const struct raftblk_msg *answer)
{
	u32 at = answer->type == RAFTBLK_MSG_JOIN_RESP ?
		 offsetof(struct raftblk_wire_join_resp, leader) : 0;
	struct raftblk_member leader;

	if (answer->body_bytes < at + sizeof(struct raftblk_disk_member) ||
	    raftblk_member_decode(&leader, answer->body + at) || !leader.addr.port)
		return -EPROTO;
	s->leader = leader.addr;
	return -EREMOTE;
}

int raftblk_search_exchange(struct raftblk_search *s, struct raftblk_line *line,
			    const struct raftblk_msg *request, struct raftblk_msg *answer)
{
	int err = raftblk_line_send(line, request) ?: raftblk_line_receive(line, answer);

	if (!err && (answer->type != raftblk_msg_kind(request->type)->answer ||
		     answer->status > RAFTBLK_WIRE_ERRNO_MAX))
		err = -EPROTO;
	s->asked = true;
	s->answered = !err;
	s->lost |= !s->answered;
	if (err)
		return err;
	/* Even EREMOTE may come from a deposed leader whose entry has survived elsewhere. */
	s->accepted |= answer->status != EAGAIN;
	s->interrupted |= answer->status == ESHUTDOWN || answer->status == EPERM ||
			  answer->status == EIO;
	if (answer->status == EREMOTE)
		return read_leader(s, answer);
	s->about_member = answer->status && answer->type == RAFTBLK_MSG_CHANGE_RESP &&
			  answer->body_bytes >= sizeof(struct raftblk_wire_resize_resp);
	return -(int)answer->status;
}

bool raftblk_search_next(struct raftblk_search *s, int err, u64 now)
{
	if (s->answered && err == -EREMOTE && s->redirects++ < MAX_REDIRECTS) {
		aim_at(s, &s->leader);
		return true;
	}
	if (!s->asked && !s->redirected && s->tried < s->route.nr && now < s->deadline) {
		aim_at_next_of_route(s);
		return true;
	}
	s->round++;
	return false;
}

bool raftblk_search_is_transient(const struct raftblk_search *s, int err)
{
	if (s->answered)
		return err == -EAGAIN || err == -ESHUTDOWN;
	/* Nobody was at the address that a member named, so the leader may have changed. */
	return (s->redirected && !s->asked) || err == -EAGAIN || err == -ECONNRESET;
}

bool raftblk_search_has_time(const struct raftblk_search *s, u64 now)
{
	return now + RAFTBLK_SEARCH_RETRY_MS + RAFTBLK_SEARCH_LEADER_MS < s->deadline;
}

bool raftblk_search_repeats(const struct raftblk_search *s, enum raftblk_change_kind kind, int err,
			    u64 now)
{
	/* The caller retries LEAVE itself, and has its own time limit. */
	if (!err || s->about_member || kind == RAFTBLK_CHANGE_LEAVE ||
	    !raftblk_search_has_time(s, now))
		return false;
	if (!s->asked || raftblk_search_is_transient(s, err))
		return true;
	if (!s->answered)
		return kind == RAFTBLK_CHANGE_JOIN;
	/* That member was removed, or has stopped.  This is final only for the asker's own one. */
	return (err == -EPERM || err == -EIO) &&
	       (s->borrows || !raftblk_addr_same_ip(&s->remote, &s->local));
}

u64 raftblk_search_newer_keys(const struct raftblk_search *s, const struct raftblk_line *line,
			      const struct raftblk_msg *answer)
{
	if (!s->answered || s->borrows || line->h.by_client)
		return 0;
	return answer->ctx > raftblk_keys_version(&line->h.secrets.keys) ? answer->ctx : 0;
}

/* The first answer was lost, and the repeated request has found the member gone. */
static bool was_removed(const struct raftblk_search *s, const struct raftblk_change *c, u32 self,
			int err)
{
	if (!s->lost || c->kind != RAFTBLK_CHANGE_REMOVE)
		return false;
	return (err == -ENOENT && s->answered) ||
	       (err == -EKEYREVOKED && !s->borrows && self == c->to);
}

int raftblk_search_end(const struct raftblk_search *s, struct raftblk_change *c, u32 self,
		       const struct raftblk_msg *answer, int err)
{
	const struct raftblk_wire_resize_resp *r = answer->body;

	if (!s->about_member)
		return was_removed(s, c, self, err) ? 0 : err;
	c->who = le32_to_cpu(r->who);
	c->room = le64_to_cpu(r->room);
	return err;
}
