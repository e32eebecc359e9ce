// SPDX-License-Identifier: GPL-2.0
/* The table of the types of messages: their fields, their rules, and their checks. */
#include "wire.h"

/* ---- lengths ---- */

static bool append_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 nr = le16_to_cpu(h->nr);
	u32 payload = le32_to_cpu(h->payload_bytes);

	return nr <= RAFTBLK_MSG_MAX_ENTRIES && payload <= RAFTBLK_MSG_MAX_BYTES &&
	       payload % 512 == 0 && (nr || !payload) &&
	       body == nr * sizeof(struct raftblk_disk_desc);
}

/* Status 0 and EREMOTE need a body.  With any other status there may be none. */
static bool join_resp_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 status = le32_to_cpu(h->status);

	if (!body)
		return status && status != EREMOTE;
	return body >= sizeof(struct raftblk_wire_join_resp);
}

/*
 * With EREMOTE, the body names the member to ask instead.  If a resize or an upgrade fails, the
 * body may name the member that prevents it.  A client that has attached gets its ticket.
 */
static bool change_resp_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 status = le32_to_cpu(h->status);

	if (status == EREMOTE)
		return body >= sizeof(struct raftblk_disk_member);
	return !body || body >= (status ? sizeof(struct raftblk_wire_resize_resp) :
					  sizeof(struct raftblk_disk_ticket));
}

static bool health_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 nr = le16_to_cpu(h->nr);

	return !h->payload_bytes && nr && nr <= RAFTBLK_MAX_MEMBERS &&
	       body == nr * sizeof(struct raftblk_wire_health);
}

static bool list_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 item = h->type == RAFTBLK_MSG_BLOCKS ? sizeof(struct raftblk_wire_blocks) :
						   sizeof(__le64);
	u32 nr = le16_to_cpu(h->nr);

	return !h->payload_bytes && nr <= RAFTBLK_LIST_MAX && (!nr || !h->status) &&
	       body == nr * item;
}

static bool fetch_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	if (!body)
		return !h->status;
	return le32_to_cpu(h->status) <= RAFTBLK_FETCH_LOST &&
	       body >= sizeof(struct raftblk_wire_fetch);
}

static bool data_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 payload = le32_to_cpu(h->payload_bytes);

	if (h->status)
		return !h->nr && !body && !payload;
	return !h->nr && body >= sizeof(struct raftblk_wire_data) &&
	       payload <= RAFTBLK_CHUNK_SECTORS * 512 && payload % 512 == 0;
}

static bool boundary_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 payload = le32_to_cpu(h->payload_bytes);

	return !h->nr && !h->status && body >= sizeof(struct raftblk_wire_boundary_sections) &&
	       payload && payload <= RAFTBLK_SECTIONS_BYTES && payload % 512 == 0;
}

static bool got_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 payload = le32_to_cpu(h->payload_bytes);

	if (h->status)
		return !h->nr && !body && !payload;
	return !h->nr && body >= sizeof(struct raftblk_wire_got) && payload &&
	       payload <= RAFTBLK_MSG_MAX_BYTES && payload % 512 == 0;
}

/* ---- content ---- */

static int check_boundary(const struct raftblk_msg *m)
{
	const struct raftblk_wire_boundary *b = m->body;

	if (m->status)
		return 0;
	if (!m->index || !m->log_term || m->log_term > m->term || b->reserved ||
	    !b->volume_sectors || le64_to_cpu(b->volume_sectors) > RAFTBLK_SECTOR_MAX ||
	    le64_to_cpu(b->owner_token) > m->index ||
	    le64_to_cpu(b->config_index) > RAFTBLK_INDEX_MAX)
		return -EPROTO;
	return 0;
}

/*
 * The chunks must be in ascending order.  The receiver fetches them in the order of the list, and
 * counts all chunks below the one that it fetches as done.
 */
static int check_list(const struct raftblk_msg *m)
{
	u64 from = 0;
	u32 i;

	for (i = 0; i < m->nr; i++) {
		u64 chunk = raftblk_listed_chunk(m, i);

		if (chunk < from || chunk >= m->list_resp.next)
			return -EPROTO;
		from = chunk + 1;
	}
	return 0;
}

static int check_data(const struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;

	if (m->status)
		return 0;
	if (d->reserved || le64_to_cpu(d->zero) & ~le64_to_cpu(d->differ) ||
	    le64_to_cpu(d->version) > RAFTBLK_INDEX_MAX || (!m->bytes && d->crc) ||
	    d->lost & d->differ || le64_to_cpu(d->lost_index) > RAFTBLK_INDEX_MAX)
		return -EPROTO;
	return 0;
}

static int check_mend(const struct raftblk_msg *m)
{
	const struct raftblk_wire_mend *w = m->body;

	return w->blocks && w->source && !w->reserved ? 0 : -EPROTO;
}

static u64 boundary_config_index(const void *body)
{
	const struct raftblk_wire_boundary *b = body;

	return le64_to_cpu(b->config_index);
}

static u64 data_version(const void *body)
{
	const struct raftblk_wire_data *d = body;

	return le64_to_cpu(d->version);
}

/* ---- the types ---- */

#define CONTROL	RAFTBLK_CONN_CONTROL
#define DATA	RAFTBLK_CONN_DATA
#define JOIN	RAFTBLK_CONN_JOIN
#define ANY	RAFTBLK_CONN_ANY

#define IN_HEADER(w)	(((struct raftblk_wire_header *)NULL)->w)
#define IN_MSG(f)	(((struct raftblk_msg *)NULL)->f)
#define ALL_BITS(x)	(~0ULL >> (64 - 8 * sizeof(x)))
#define LARGEST(f)	_Generic(IN_MSG(f), bool : 1, u8 : 0xff, u32 : 0xffffffff, u64 : ~0ULL)

#define FIELD(f, w, bits, limit, names_entry) {						\
	.name = #f, .at = offsetof(struct raftblk_msg, f), .size = sizeof(IN_MSG(f)),	\
	.word = offsetof(struct raftblk_wire_header, w) / 8 * 8,			\
	.shift = offsetof(struct raftblk_wire_header, w) % 8 * 8 + __builtin_ctzll(bits), \
	.mask = (bits) >> __builtin_ctzll(bits), .max = (limit), .is_index = (names_entry), \
}

/* Field @f of struct raftblk_msg travels in word @w of the header ... */
#define WORD(f, w)		FIELD(f, w, ALL_BITS(IN_HEADER(w)), LARGEST(f), false)
/* ... and is at most @limit */
#define UP_TO(f, w, limit)	FIELD(f, w, ALL_BITS(IN_HEADER(w)), limit, false)
/* ... and is the index of an entry, so the receiver doubts a value that is too far ahead */
#define INDEX(f, w)		FIELD(f, w, ALL_BITS(IN_HEADER(w)), LARGEST(f), true)
/* ... in these @bits of it */
#define BITS(f, w, bits)	FIELD(f, w, bits, LARGEST(f), false)

#define FIELD_ARRAY(...)	((const struct raftblk_msg_field[]){ __VA_ARGS__ })
#define FIELDS(...)									\
	.field = FIELD_ARRAY(__VA_ARGS__),						\
	.nr_fields = sizeof(FIELD_ARRAY(__VA_ARGS__)) / sizeof(struct raftblk_msg_field)

/* The common fields travel in the words of the same names. */
#define STATUS		WORD(status, status)
#define CTX		WORD(ctx, ctx)
#define ENTRY		INDEX(index, index)
#define ENTRY_AND_TERM	ENTRY, WORD(log_term, log_term)

#define CHUNK(f)	UP_TO(f, chunk, RAFTBLK_CHUNK_MAX)

/* Fields that two types have alike. */
#define VOTE_REQ_FIELDS									\
	ENTRY_AND_TERM,		/* the last one in the sender's log */			\
	BITS(vote_req.transfer, flags, RAFTBLK_MSG_F_TRANSFER),				\
	BITS(vote_req.needed, flags, RAFTBLK_MSG_F_NEEDED),				\
	BITS(vote_req.needed_new, flags, RAFTBLK_MSG_F_NEEDED_NEW),			\
	BITS(vote_req.fetches, status, 1),						\
	INDEX(vote_req.commit, commit)
#define APPEND_FIELDS									\
	ENTRY_AND_TERM,		/* the one before the first that is sent */		\
	INDEX(append.commit, commit),							\
	WORD(append.mark, ctx)
#define ACK_FIELDS									\
	INDEX(ack.commit, commit),							\
	BITS(ack.incomplete, flags, RAFTBLK_MSG_F_INCOMPLETE),				\
	BITS(ack.lost_blocks, flags, RAFTBLK_MSG_F_LOST_BLOCKS),			\
	BITS(ack.all_blocks, flags, RAFTBLK_MSG_F_ALL_BLOCKS),				\
	BITS(ack.stuck, flags, RAFTBLK_MSG_F_STUCK)
#define LIST_FIELDS									\
	CTX,										\
	CHUNK(list_resp.next),								\
	WORD(list_resp.left, index),							\
	BITS(list_resp.end, flags, RAFTBLK_MSG_F_END)
#define NEEDS_FIELDS	WORD(needs.features, ctx), WORD(needs.release, index)

static const struct raftblk_msg_kind msg_kind[] = {
	/* Its term is the one that the sender would stand for, so it promises none. */
	[RAFTBLK_MSG_PREVOTE_REQ] = {
		"PREVOTE_REQ", CONTROL, .consensus = true, .says = RAFTBLK_SAYS_OWN,
		.answer = RAFTBLK_MSG_PREVOTE_RESP,
		FIELDS(VOTE_REQ_FIELDS),
	},
	[RAFTBLK_MSG_PREVOTE_RESP] = {
		"PREVOTE_RESP", CONTROL, .consensus = true, .promises_term = true,
		FIELDS(STATUS, WORD(vote_resp.asked_term, ctx)),
	},
	[RAFTBLK_MSG_VOTE_REQ] = {
		"VOTE_REQ", CONTROL, .consensus = true, .promises_term = true,
		.says = RAFTBLK_SAYS_OWN, .answer = RAFTBLK_MSG_VOTE_RESP,
		FIELDS(VOTE_REQ_FIELDS),
	},
	[RAFTBLK_MSG_VOTE_RESP] = {
		"VOTE_RESP", CONTROL, .consensus = true, .promises_term = true,
		FIELDS(STATUS, WORD(vote_resp.asked_term, ctx),
		       ENTRY_AND_TERM),	/* of a promise: the need; else 0 */
	},
	[RAFTBLK_MSG_HEARTBEAT] = {
		"HEARTBEAT", CONTROL, .consensus = true, .promises_term = true,
		.says = RAFTBLK_SAYS_OWN,
		FIELDS(ENTRY_AND_TERM,	/* the last one that is durable at the sender */
		       INDEX(heartbeat.commit, commit),
		       WORD(heartbeat.round, ctx),
		       WORD(heartbeat.sent_at, sent_at),
		       WORD(heartbeat.owner_token, chunk),
		       WORD(heartbeat.owner_node, status),
		       BITS(heartbeat.behind, flags, RAFTBLK_MSG_F_BEHIND),
		       BITS(heartbeat.differ, flags, RAFTBLK_MSG_F_DIFFER),
		       BITS(heartbeat.equal, flags, RAFTBLK_MSG_F_EQUAL),
		       BITS(heartbeat.quiet, flags, RAFTBLK_MSG_F_QUIET)),
	},
	[RAFTBLK_MSG_HEARTBEAT_RESP] = {
		"HEARTBEAT_RESP", CONTROL, .consensus = true, .promises_term = true,
		.says = RAFTBLK_SAYS_ACKED,
		FIELDS(ENTRY,		/* the last one that is durable and equal to the leader's */
		       ACK_FIELDS,
		       WORD(ack.round, ctx),
		       WORD(ack.sent_at, sent_at),
		       WORD(ack.askers, status),
		       BITS(ack.holding, flags, RAFTBLK_MSG_F_HOLDING),
		       BITS(ack.wake, flags, RAFTBLK_MSG_F_WAKE),
		       BITS(ack.zero_shift[0], chunk, 0xff),
		       BITS(ack.zero_shift[1], chunk, 0xff00),
		       BITS(ack.slow, chunk, 0x10000),
		       BITS(ack.spare, chunk, 0x20000),
		       BITS(ack.serves, chunk, 0x40000),
		       BITS(ack.caller, chunk, 0xffffffff00000000ULL)),
	},
	[RAFTBLK_MSG_APPEND] = {
		"APPEND", DATA, .consensus = true, .promises_term = true, .says = RAFTBLK_SAYS_OWN,
		.bulk = true, .entries = true, .lengths_ok = append_lengths_ok,
		FIELDS(APPEND_FIELDS),
	},
	[RAFTBLK_MSG_APPEND_RESP] = {
		"APPEND_RESP", CONTROL, .consensus = true, .promises_term = true,
		.says = RAFTBLK_SAYS_ACKED,
		FIELDS(ENTRY_AND_TERM,	/* as in HEARTBEAT_RESP; with ack.reject, one to try next */
		       ACK_FIELDS,
		       WORD(ack.rejected, ctx),
		       BITS(ack.reject, flags, RAFTBLK_MSG_F_REJECT)),
	},
	[RAFTBLK_MSG_TIMEOUT_NOW] = {
		"TIMEOUT_NOW", CONTROL, .consensus = true,
		FIELDS(ENTRY),		/* the newest OWNER entry if that owner is gone, else 0 */
	},
	[RAFTBLK_MSG_PULL_REQ] = {
		"PULL_REQ", CONTROL,
		FIELDS(CTX, BITS(pull_req.blind, flags, RAFTBLK_MSG_F_BLIND)),
	},
	[RAFTBLK_MSG_PULL_RESP] = {
		"PULL_RESP", CONTROL,
		FIELDS(CTX, STATUS, WORD(pull_resp.owner, index)),
	},
	[RAFTBLK_MSG_READ_REQ] = { "READ_REQ", CONTROL, FIELDS(CTX) },
	[RAFTBLK_MSG_READ_RESP] = {
		"READ_RESP", CONTROL, .says = RAFTBLK_SAYS_COMMITTED,
		FIELDS(CTX, ENTRY,	/* the one that the read has to wait for */
		       WORD(read_resp.machines, chunk),
		       WORD(read_resp.clients_left, status)),
	},
	[RAFTBLK_MSG_RELEASE] = {
		"RELEASE", CONTROL,
		FIELDS(ENTRY),		/* the OWNER entry that made the sender the owner */
	},
	[RAFTBLK_MSG_JOIN_REQ] = {
		"JOIN_REQ", JOIN, .answer = RAFTBLK_MSG_JOIN_RESP,
		.body = sizeof(struct raftblk_disk_member),
		FIELDS(WORD(join_req.features, ctx),
		       UP_TO(join_req.look, status, RAFTBLK_JOIN_LOOK)),
	},
	[RAFTBLK_MSG_JOIN_RESP] = {
		"JOIN_RESP", JOIN, .lengths_ok = join_resp_lengths_ok,
		FIELDS(STATUS, NEEDS_FIELDS),
	},
	[RAFTBLK_MSG_CHANGE_REQ] = {
		"CHANGE_REQ", JOIN, .answer = RAFTBLK_MSG_CHANGE_RESP,
		.body = sizeof(struct raftblk_wire_change),
	},
	[RAFTBLK_MSG_CHANGE_RESP] = {
		"CHANGE_RESP", JOIN, .lengths_ok = change_resp_lengths_ok,
		FIELDS(STATUS,
		       ENTRY_AND_TERM,	/* the change's @end; or a lock's token, and 0 */
		       CTX),		/* the version of the leader's keyring */
	},
	[RAFTBLK_MSG_RECALL_REQ] = {
		"RECALL_REQ", CONTROL, .consensus = true, .recall = true,
		FIELDS(ENTRY,		/* the sender's commit index when it began to ask */
		       WORD(recall_req.connected_at, sent_at),
		       BITS(recall_req.now, status, RAFTBLK_RECALL_NOW)),
	},
	/*
	 * The receiver adopts the two terms.  If one of them were above the limit, the receiver
	 * could not read its own vote back from disk.
	 */
	[RAFTBLK_MSG_RECALL_RESP] = {
		"RECALL_RESP", CONTROL, .consensus = true, .recall = true,
		.says = RAFTBLK_SAYS_PROMISED,
		FIELDS(ENTRY_AND_TERM,	/* the last one that the receiver has acknowledged */
		       WORD(recall_resp.asked_life, ctx),
		       WORD(recall_resp.connected_at, chunk),
		       UP_TO(recall_resp.term, sent_at, RAFTBLK_INDEX_MAX),
		       UP_TO(recall_resp.ack_term, commit, RAFTBLK_INDEX_MAX),
		       BITS(recall_resp.mark, status, 0xffffff00),
		       BITS(recall_resp.flags, status, 0xff)),
	},
	[RAFTBLK_MSG_SUFFIX_REQ] = {
		"SUFFIX_REQ", CONTROL, .consensus = true, .promises_term = true,
		.says = RAFTBLK_SAYS_OWN,
		FIELDS(ENTRY_AND_TERM,	/* the last one in the sender's log */
		       INDEX(vote_req.commit, commit),
		       INDEX(vote_req.need, chunk),
		       WORD(vote_req.need_term, sent_at)),
	},
	[RAFTBLK_MSG_SUFFIX] = {
		"SUFFIX", DATA, .consensus = true, .promises_term = true, .says = RAFTBLK_SAYS_OWN,
		.bulk = true, .entries = true, .lengths_ok = append_lengths_ok,
		FIELDS(APPEND_FIELDS, INDEX(append.end, chunk), WORD(append.end_term, sent_at)),
	},
	[RAFTBLK_MSG_WISH] = {
		"WISH", CONTROL, .from_user = true,
		FIELDS(UP_TO(wish.kind, status, RAFTBLK_WISH_INHERIT),
		       INDEX(wish.version, index),
		       WORD(wish.nonce, ctx),
		       WORD(wish.echo, sent_at),
		       WORD(wish.clock, chunk),
		       WORD(wish.token, commit),
		       BITS(wish.wait_ms, log_term, 0xffffffff),
		       BITS(wish.ready, log_term, 1ULL << 32),
		       BITS(wish.wary, log_term, 1ULL << 33),
		       BITS(wish.standby, log_term, 1ULL << 34),
		       BITS(wish.exports, log_term, 1ULL << 35),
		       BITS(wish.blind, flags, RAFTBLK_MSG_F_BLIND),
		       BITS(wish.holding, flags, RAFTBLK_MSG_F_HOLDING),
		       BITS(wish.stalled, flags, RAFTBLK_MSG_F_STUCK),
		       BITS(wish.shared, flags, RAFTBLK_MSG_F_SHARED),
		       BITS(wish.suspends, flags, RAFTBLK_MSG_F_SUSPEND),
		       BITS(wish.drained, flags, RAFTBLK_MSG_F_DRAINED)),
	},
	[RAFTBLK_MSG_PROGRESS] = {
		"PROGRESS", CONTROL, .from_guest = true, .says = RAFTBLK_SAYS_COMMITTED,
		.body = sizeof(struct raftblk_disk_writer),
		FIELDS(CTX, STATUS, ENTRY,	/* the last committed one */
		       WORD(progress.clock, sent_at),
		       INDEX(progress.taken, commit),
		       WORD(progress.dropped, log_term),
		       WORD(progress.owner, chunk),
		       BITS(progress.shared, flags, RAFTBLK_MSG_F_SHARED),
		       BITS(progress.waits, flags, RAFTBLK_MSG_F_WAITS),
		       BITS(progress.again, flags, RAFTBLK_MSG_F_AGAIN),
		       BITS(progress.suspend, flags, RAFTBLK_MSG_F_SUSPEND)),
	},
	[RAFTBLK_MSG_SUBMIT] = {
		"SUBMIT", DATA, .from_user = true, .says = RAFTBLK_SAYS_REQUEST,
		.bulk = true, .entries = true, .lengths_ok = append_lengths_ok,
		FIELDS(ENTRY,		/* not an entry, but the count of writes before these */
		       INDEX(submit.version, ctx),
		       WORD(submit.echo, sent_at),
		       WORD(submit.attempt, status)),
	},
	[RAFTBLK_MSG_GET] = {
		"GET", CONTROL, .from_user = true, .says = RAFTBLK_SAYS_REQUEST,
		FIELDS(CTX,
		       WORD(get.sector, chunk),
		       INDEX(get.token, index),
		       INDEX(get.commit, commit),
		       UP_TO(get.nsect, status, RAFTBLK_MSG_MAX_BYTES / 512)),
	},
	[RAFTBLK_MSG_GOT] = {
		"GOT", DATA, .from_guest = true, .bulk = true, .lengths_ok = got_lengths_ok,
		.payload_crc = offsetof(struct raftblk_wire_got, crc),
		FIELDS(CTX, STATUS, WORD(get.sector, chunk)),
	},
	[RAFTBLK_MSG_VIEW] = {
		"VIEW", DATA, .body = sizeof(struct raftblk_disk_view),
		FIELDS(WORD(view.follows, status)),
	},
	[RAFTBLK_MSG_CATCHUP_REQ] = {
		"CATCHUP_REQ", CONTROL,
		FIELDS(CTX, ENTRY),	/* the last applied one in the sender's checkpoint */
	},
	[RAFTBLK_MSG_CATCHUP_RESP] = {
		"CATCHUP_RESP", CONTROL, .from_guest = true, .says = RAFTBLK_SAYS_COMMITTED,
		.body = sizeof(struct raftblk_wire_boundary), .may_refuse = true,
		.body_index = boundary_config_index, .check = check_boundary,
		FIELDS(CTX, STATUS, ENTRY_AND_TERM),	/* the boundary */
	},
	[RAFTBLK_MSG_LIST_REQ] = {
		"LIST_REQ", CONTROL,
		FIELDS(CTX, ENTRY,	/* the receiver must have applied it */
		       CHUNK(list_req.first),
		       INDEX(list_req.above, commit),
		       BITS(list_req.blocks, status, 1)),
	},
	[RAFTBLK_MSG_LIST_RESP] = {
		"LIST_RESP", CONTROL,
		.bulk = true, .lengths_ok = list_lengths_ok, .check = check_list,
		FIELDS(STATUS, LIST_FIELDS),
	},
	[RAFTBLK_MSG_FETCH] = {
		"FETCH", CONTROL, .lengths_ok = fetch_lengths_ok,
		FIELDS(CTX, ENTRY,	/* the receiver must have applied it */
		       CHUNK(fetch.chunk),
		       WORD(fetch.skip, sent_at),
		       WORD(fetch.urgent, commit),
		       WORD(fetch.lost, status)),
	},
	[RAFTBLK_MSG_DATA] = {
		"DATA", DATA, .says = RAFTBLK_SAYS_COMMITTED,
		.bulk = true, .payload_crc = offsetof(struct raftblk_wire_data, crc),
		.body_index = data_version, .lengths_ok = data_lengths_ok, .check = check_data,
		FIELDS(CTX, STATUS, ENTRY,	/* the tag: the blocks have all entries up to it */
		       CHUNK(data.chunk), WORD(data.skip, sent_at)),
	},
	[RAFTBLK_MSG_VERIFY_REQ] = {
		"VERIFY_REQ", CONTROL,
		FIELDS(CTX, ENTRY,	/* the hashes are to be as of this one */
		       CHUNK(verify.chunk)),
	},
	[RAFTBLK_MSG_VERIFY_RESP] = {
		"VERIFY_RESP", CONTROL,
		.body = sizeof(struct raftblk_wire_fetch), .may_refuse = true,
		FIELDS(CTX, STATUS, ENTRY,	/* as in the request */
		       CHUNK(verify.chunk)),
	},
	[RAFTBLK_MSG_MEND] = {
		"MEND", CONTROL, .body = sizeof(struct raftblk_wire_mend), .check = check_mend,
		FIELDS(CTX, CHUNK(mend.chunk)),
	},
	[RAFTBLK_MSG_MENDED] = { "MENDED", CONTROL, FIELDS(CTX, STATUS, CHUNK(mend.chunk)) },
	[RAFTBLK_MSG_BOUNDARY] = {
		"BOUNDARY", DATA, .from_guest = true, .says = RAFTBLK_SAYS_COMMITTED,
		.bulk = true, .payload_crc = offsetof(struct raftblk_wire_boundary_sections, crc),
		.body_index = boundary_config_index, .lengths_ok = boundary_lengths_ok,
		.check = check_boundary,
		FIELDS(CTX, ENTRY_AND_TERM),	/* the boundary */
	},
	[RAFTBLK_MSG_BLOCKS] = {
		"BLOCKS", CONTROL,
		.bulk = true, .lengths_ok = list_lengths_ok, .check = check_list,
		FIELDS(LIST_FIELDS),
	},
	[RAFTBLK_MSG_GROW_REQ] = {
		"GROW_REQ", CONTROL,
		FIELDS(CTX, WORD(grow_req.sectors, index), WORD(grow_req.assume_zero, commit)),
	},
	/* A resize fails with the negated status.  If it is no errno, it can look like success. */
	[RAFTBLK_MSG_GROW_RESP] = {
		"GROW_RESP", CONTROL,
		FIELDS(CTX, UP_TO(status, status, RAFTBLK_WIRE_ERRNO_MAX),
		       WORD(grow_resp.room, index)),
	},
	[RAFTBLK_MSG_HEALTH] = { "HEALTH", CONTROL, .bulk = true, .lengths_ok = health_lengths_ok },
	[RAFTBLK_WIRE_HELLO] = { "HELLO", ANY, .body = RAFTBLK_HELLO_MIN },
	[RAFTBLK_WIRE_CHALLENGE] = {
		"CHALLENGE", ANY, .body = sizeof(struct raftblk_wire_challenge),
	},
	[RAFTBLK_WIRE_RESPONSE] = { "RESPONSE", ANY, .body = sizeof(struct raftblk_wire_response) },
	[RAFTBLK_WIRE_WELCOME] = { "WELCOME", ANY, .body = 0 },
	[RAFTBLK_WIRE_REFUSED] = { "REFUSED", ANY, FIELDS(STATUS, NEEDS_FIELDS) },
	[RAFTBLK_WIRE_REMOVED] = { "REMOVED", ANY, .body = sizeof(struct raftblk_wire_response) },
	[RAFTBLK_WIRE_OFFER] = { "OFFER", ANY, .body = sizeof(struct raftblk_wire_offer) },
	[RAFTBLK_WIRE_NOISE_1] = { "NOISE_1", ANY, .body = sizeof(struct raftblk_wire_noise_1) },
	[RAFTBLK_WIRE_NOISE_2] = { "NOISE_2", ANY, .body = RAFTBLK_NOISE_2_BYTES },
	[RAFTBLK_WIRE_NOISE_3] = {
		"NOISE_3", ANY, .body = RAFTBLK_NOISE_3_BYTES + sizeof(struct raftblk_wire_intro),
	},
	[RAFTBLK_WIRE_VERDICT] = {
		"VERDICT", ANY, .body = sizeof(struct raftblk_wire_intro),
		FIELDS(STATUS, NEEDS_FIELDS),
	},
};

const struct raftblk_msg_kind *raftblk_msg_kind(u8 type)
{
	return type < ARRAY_SIZE(msg_kind) && msg_kind[type].name ? &msg_kind[type] : NULL;
}

u64 raftblk_msg_top_index(const struct raftblk_msg *m)
{
	const struct raftblk_msg_field *f = msg_kind[m->type].field;
	u64 top = 0;
	u32 n;

	for (n = msg_kind[m->type].nr_fields; n; n--, f++)
		if (f->is_index)
			top = max(top, raftblk_msg_get(m, f));
	return top;
}

u32 raftblk_msg_payload_crc(const struct raftblk_msg *m)
{
	const __le32 *crc = m->body + msg_kind[m->type].payload_crc;

	return le32_to_cpu(*crc);
}
