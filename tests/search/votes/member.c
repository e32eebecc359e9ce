// SPDX-License-Identifier: GPL-2.0
/*
 * One member.  core/raft and the log in memory are the product's.  This file stands in for the
 * replica around them: it has the disk, starts the member, and makes the calls of a catch-up.
 */
#include <err.h>

#include "votes.h"

struct member member;

static struct raft *const raft = &member.raft;
static struct raftblk_log *const mem = &member.log;
static struct disk *const disk = &member.disk;

/* ---- payloads: they never change and are never freed, so they need no references ---- */

struct raftblk_payload {
	u8 data[RAFTBLK_CONFIG_BYTES] __attribute__((aligned(8)));
};

static void payload_keep(struct raftblk_payload *p)
{
}

/* The payload holds until the end of the event. */
static struct raftblk_payload *payload_alloc(void *ctx, u32 bytes)
{
	static struct raftblk_payload fresh[ENTRIES_MAX];
	static u32 next;

	return memset(&fresh[next++ % ENTRIES_MAX], 0, sizeof(fresh[0]));
}

static void *payload_map(struct raftblk_payload *p, u32 offset)
{
	return p->data + offset;
}

struct raftblk_payload *payload_shared(struct raftblk_payload *p)
{
	static struct raftblk_payload shared[256];
	static u32 nr;
	u32 i;

	if (!p || (uintptr_t)p - (uintptr_t)shared < sizeof(shared))
		return p;
	for (i = 0; i < nr; i++)
		if (!memcmp(&shared[i], p, sizeof(*p)))
			return &shared[i];
	if (nr == ARRAY_SIZE(shared))
		errx(1, "too many different payloads");
	shared[nr] = *p;
	return &shared[nr++];
}

/* ---- the disk ---- */

static u64 applied(void)
{
	return min(raft->commit, mem->durable);
}

const struct raftblk_config *member_config_at(u64 index)
{
	const struct raftblk_config *config = &raft->config;
	u32 nr = raft->past.nr;

	while (config->index > index && nr)
		config = &raft->past.config[--nr];
	return config;
}

static bool store_vote(void)
{
	if (raft_vote_is_durable(raft))
		return false;
	disk->vote.term = raft->term;
	disk->vote.voted_for = raft->voted_for;
	raft_vote_durable(raft, NOW, raft->vote_wanted);
	return true;
}

/* Entries that were cut stay on the disk until this writes others. */
static bool store_log(void)
{
	static u8 header[RAFTBLK_RECORD_HEADER_MAX];
	struct raftblk_log_write *w;

	if (mem->durable == mem->last || member.begun.on ||
	    raftblk_log_term(mem, mem->last) > disk->vote.term)
		return false;
	while ((w = raftblk_log_next_write(mem))) {
		raftblk_log_encode(mem, w, header);
		raftblk_log_written(mem, w->id);
	}
	memcpy(disk->entry, member.slot, sizeof(disk->entry));
	disk->last = mem->last;
	raft_log_durable(raft, NOW);
	return true;
}

static void checkpoint(u64 index)
{
	disk->config = *member_config_at(index);
	disk->applied = index;
	disk->base = raftblk_log_point(mem, mem->first - 1);
	disk->incomplete = raft->incomplete;
	disk->boundary = raft->boundary;
	mem->ckpt_index = index;
}

static bool store_boundary(void)
{
	if (!member.begun.on)
		return false;
	raft_reset(raft, &member.begun.config,
		   raft->leader == member.begun.leader && raft->term == member.begun.term);
	memset(&member.begun, 0, sizeof(member.begun));
	checkpoint(mem->last);
	disk->last = mem->last;
	return true;
}

static void store_all(void)
{
	while (store_vote() || store_boundary() || store_log())
		;
}

static bool wrap(void)
{
	u64 index = applied();

	if (index < mem->first || raft->incomplete)
		return false;
	mem->ckpt_index = index;
	raftblk_log_forget(mem, index);
	checkpoint(index);
	return true;
}

/* ---- the start ---- */

static void recover_log(void)
{
	static const struct raftblk_payload_ops ops = {
		payload_keep, payload_keep, payload_alloc, payload_alloc, payload_map
	};
	const struct raftblk_super super = {
		.ring_sectors = 8192, .data_sectors = 1, .log_align = 512,
		.max_entries = ENTRIES_MAX,
	};
	u64 i;

	raftblk_log_init(mem, &super, &ops, member.slot);
	raftblk_log_reset(mem, disk->base.index, disk->base.term);
	for (i = mem->first; i <= disk->last; i++) {
		const struct raftblk_entry *e = &disk->entry[i % ENTRIES_MAX];

		raftblk_log_append(mem, e);
		if (e->op == RAFTBLK_OP_CONFIG)
			raft_config_appended(raft, i, raftblk_log_config(mem, e));
	}
	mem->staged = mem->last;
	mem->durable = mem->last;
	mem->commit = disk->applied;
	mem->ckpt_index = disk->applied;
}

/* The member knows of no commit after its checkpoint. */
static void start(u32 id)
{
	struct raft_params params = RAFT_PARAMS_DEFAULT;

	params.recall_ns = 0;
	params.align_sectors = 1;
	params.paxos = bounds->paxos >> (id - 1) & 1;
	if (!bounds->batches)
		params.batch_bytes = 0;
	memset(&member.begun, 0, sizeof(member.begun));
	member.fetched = false;
	raft_init(raft, id, &params, mem, &disk->vote, &disk->config);
	if (bounds->pool)
		raft_set_pool(raft, 0);
	recover_log();
	raft_start(raft, disk->proof, NOW, 1);
	raft_term_from_log(raft, NOW);
	if (disk->incomplete)
		raft_incomplete(raft, NOW, disk->boundary);
	raft_log_durable(raft, NOW);
}

static bool start_damaged(u64 index)
{
	struct raftblk_point end = { disk->last, disk->entry[disk->last % ENTRIES_MAX].term };

	if (index <= disk->applied || index > disk->last)
		return false;
	disk->proof = end;
	disk->last = index - 1;
	start(raft->id);
	return true;
}

static struct raftblk_member member_of_letter(u32 id, char letter)
{
	struct raftblk_member m = { .id = id, .addr.family = 4, .flags = RAFTBLK_MEMBER_PROMOTE };

	if (letter == 'v' || letter == 'w')
		m.flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	else if (letter != 'l')
		m.replaces = letter - '0';
	if (letter == 'w')
		m.flags |= RAFTBLK_MEMBER_WITNESS;
	return m;
}

void member_begin(u32 id)
{
	u32 i;

	memset(&member, 0, sizeof(member));
	disk->config.nr = nr_members;
	disk->config.next_id = nr_members + 1;
	for (i = 0; i < nr_members; i++)
		disk->config.member[i] = member_of_letter(i + 1, bounds->members[i]);
	start(id);
	member_clear();
}

/* ---- catching up, as replica/sync does it ---- */

static void message_begin(struct message *out, u8 type, u32 to, u64 index)
{
	out->m = (struct raftblk_msg){
		.type = type, .from = raft->id, .to = to, .term = raft->term, .index = index,
	};
}

/* A boundary is an entry that the leader has applied.  ent[0] carries its configuration. */
static bool send_boundary(u32 to, u64 index, struct message *out)
{
	const struct raftblk_config *config = member_config_at(index);
	struct raft_peer *p = raft_peer(raft, to);

	if (raft->role != RAFT_LEADER || raft_is_witness(raft) || !p || index < disk->applied)
		return false;
	if (raft_may_rest(raft, p - raft->peer) ? index != raft->commit || p->progress != RAFT_BEHIND :
						  !p->gap || index > applied())
		return false;
	raft_boundary_named(raft, p - raft->peer, index);
	message_begin(out, RAFTBLK_MSG_CATCHUP_RESP, to, index);
	out->m.log_term = raftblk_log_term(mem, index);
	out->ent[0].sector = config->index;
	out->ent[0].payload = payload_alloc(NULL, RAFTBLK_CONFIG_BYTES);
	raftblk_config_encode(config, payload_map(out->ent[0].payload, 0));
	return true;
}

static bool take_boundary(const struct message *in)
{
	const struct raftblk_msg *m = &in->m;

	if (!raft->follow.behind || raft->role != RAFT_FOLLOWER || member.begun.on ||
	    m->from != raft->leader || m->term != raft->term)
		return false;
	if (raft_boundary_known(raft, m->index, m->log_term)) {
		raft_not_behind(raft);
		return true;
	}
	if (!raft_term_seen(raft, NOW, m->term))
		return false;
	raftblk_config_decode(&member.begun.config, payload_map(in->ent[0].payload, 0));
	member.begun.config.index = in->ent[0].sector;
	member.begun.on = true;
	member.begun.leader = m->from;
	member.begun.term = m->term;
	member.fetched = false;
	raft_incomplete(raft, NOW, (struct raftblk_point){ m->index, m->log_term });
	return true;
}

/* One message stands for all chunks.  Its index is their tag. */
static bool send_chunks(u32 to, struct message *out)
{
	message_begin(out, RAFTBLK_MSG_DATA, to, applied());
	return !raft->incomplete && !raft_is_witness(raft);
}

static bool take_chunks(const struct raftblk_msg *m)
{
	if (!raft->incomplete || member.begun.on || member.fetched || raft_is_witness(raft) ||
	    m->index < raft->boundary.index)
		return false;
	if (raft_term_seen(raft, NOW, m->term)) {
		raft_commit_seen(raft, m->index);
		member.fetched = true;
	}
	return true;
}

static bool complete(void)
{
	u64 tag = raft->seen_commit;

	if (!raft->incomplete || member.begun.on || applied() < tag ||
	    (!member.fetched && !raft_is_witness(raft)))
		return false;
	member.fetched = false;
	raft_complete(raft, NOW);
	checkpoint(tag);
	return true;
}

/* ---- messages of consensus ---- */

#define CONTROL	1U
#define DATA	(1U << 16)

static bool poll(u32 to, u32 connection, struct message *out)
{
	struct raft_peer *p = raft_peer(raft, to);
	u32 i;

	if (!p || !raft_poll(raft, NOW, connection << (p - raft->peer), &out->m)) {
		memset(&out->m, 0, sizeof(out->m));
		return false;
	}
	if (raftblk_msg_kind(out->m.type)->recall)
		errx(1, "a member asks for its promises, which would hold up its other messages");
	for (i = 0; i < out->m.nr; i++)
		out->ent[i] = *raftblk_log_entry(mem, out->m.index + 1 + i);
	return true;
}

/* Time-outs repeat requests for votes and heartbeats, so both may leave at any time. */
static bool send_request(struct event event, struct message *out)
{
	struct raft_peer *p = raft_peer(raft, event.peer);

	if (event.kind == ASK && (raft->role == RAFT_CANDIDATE || raft->role == RAFT_PRECANDIDATE))
		raft_ask_rest(raft);
	else if (event.kind == HEARTBEAT && raft->role == RAFT_LEADER && p)
		p->owe.heartbeat = true;
	else
		return false;
	return poll(event.peer, CONTROL, out);
}

static bool receive(const struct message *in)
{
	struct message copy = *in;

	if (in->m.type == RAFTBLK_MSG_CATCHUP_RESP)
		return take_boundary(in);
	if (in->m.type == RAFTBLK_MSG_DATA)
		return take_chunks(&in->m);
	copy.m.ent = copy.ent;
	raft_receive(raft, NOW, &copy.m);
	return true;
}

/* ---- what users and time-outs do ---- */

static bool propose_write(void)
{
	const struct raftblk_entry e = {
		.op = RAFTBLK_OP_WRITE, .nsect = 1, .bytes = 512,
		.payload = payload_alloc(NULL, 512),
	};
	u64 index;

	return mem->last < bounds->entries && !raft_propose(raft, NOW, &e, &index);
}

static bool propose_change(void (*change)(struct raftblk_config *c, u32 id), u32 id)
{
	struct raftblk_config config = raft->config;
	u64 index;

	if (raftblk_config_is_joint(&config) || !raftblk_config_votes(&config, id))
		return false;
	change(&config, id);
	return !raft_propose_config(raft, NOW, &config, &index);
}

static bool propose_alone(bool alone)
{
	return mem->last < bounds->alone && !raft_is_witness(raft) &&
	       alone == !raftblk_config_alone_id(&raft->config) &&
	       !raft_propose_alone(raft, NOW, alone);
}

static void step_down(void)
{
	u32 i;

	for (i = 0; i < raft->config.nr; i++)
		raft->peer[i].heard_at = 0;
	raft_tick(raft, NOW);
}

static bool stand(void)
{
	if (raft->role == RAFT_LEADER)
		step_down();
	if (raft->role == RAFT_LEADER || !raft_vote_is_durable(raft) || !raft_may_campaign(raft))
		return false;
	raft_campaign(raft, NOW, true);
	return true;
}

static bool run(struct event event, const struct message *in, struct message *out)
{
	switch (event.kind) {
	case STAND:
		return stand();
	case TIME_OUT:
		raft_tick(raft, NOW);
		return true;
	case STEP_DOWN:
		step_down();
		return true;
	case TRANSFER:
		return !raft_transfer(raft, NOW, event.peer);
	case WRITE:
		return propose_write();
	case REMOVE:
		return propose_change(raftblk_config_remove, event.arg);
	case DEMOTE:
		return propose_change(raftblk_config_demote, event.arg);
	case GO_ALONE:
	case END_ALONE:
		return propose_alone(event.kind == GO_ALONE);
	case LEASE_ENDS:
		raft_peer(raft, event.peer)->lease_at = 0;
		return true;
	case RESTORE:
		member_begin(raft->id);
		return raft_is_witness(raft);
	case STORE_VOTE:
		return store_vote();
	case STORE_LOG:
		return store_log();
	case STORE_BOUNDARY:
		return store_boundary();
	case CRASH:
		start(raft->id);
		return true;
	case DAMAGE:
		return start_damaged(event.arg);
	case WRAP:
		return wrap();
	case COMPLETE:
		return complete();
	case ASK:
	case HEARTBEAT:
		return send_request(event, out);
	case ENTRIES:
		/* Without a message, the leader may still find that the peer is behind. */
		poll(event.peer, DATA, out);
		return true;
	case OWED:
		return poll(event.peer, CONTROL, out);
	case BOUNDARY:
		return send_boundary(event.peer, event.arg, out);
	case CHUNKS:
		return send_chunks(event.peer, out);
	case RECEIVE:
		return receive(in);
	default:
		raft_term_seen(raft, NOW, TERMS_MAX + 1);
		return true;
	}
}

bool member_run(struct event event, const struct message *in, struct message *out)
{
	memset(out, 0, sizeof(*out));
	if (!run(event, in, out))
		return false;
	if (!bounds->slow_disks || raft->term > TERMS_MAX)
		store_all();
	if (!raft->removed && raft_has_left(raft, raft->id))
		raft_remove(raft, NOW);
	disk->proof = raft->proof;
	member_clear();
	if (event.kind == RECEIVE && raftblk_msg_kind(in->m.type)->says != RAFTBLK_SAYS_ACKED &&
	    in->m.type != RAFTBLK_MSG_VOTE_RESP && in->m.type != RAFTBLK_MSG_PREVOTE_RESP &&
	    poll(in->m.from, CONTROL, out))
		member_clear();
	message_clear(out);
	return true;
}
