// SPDX-License-Identifier: GPL-2.0
/* Encoding of messages, and the checks of received ones. */
#include "../base/crc.h"
#include "wire.h"

static_assert(sizeof(struct raftblk_wire_header) == 96, "struct raftblk_wire_header");
static_assert(sizeof(struct raftblk_wire_greeting) == 80, "struct raftblk_wire_greeting");
static_assert(sizeof(struct raftblk_wire_hello) == 176, "struct raftblk_wire_hello");
static_assert(sizeof(struct raftblk_wire_challenge) == 176, "struct raftblk_wire_challenge");
static_assert(sizeof(struct raftblk_wire_response) == 32, "struct raftblk_wire_response");
static_assert(sizeof(struct raftblk_wire_join_resp) == 1192, "struct raftblk_wire_join_resp");
static_assert(sizeof(struct raftblk_wire_join_resp) <= RAFTBLK_WIRE_BODY_MAX &&
	      RAFTBLK_MSG_MAX_ENTRIES * sizeof(struct raftblk_disk_desc) <= RAFTBLK_WIRE_BODY_MAX,
	      "bodies fit");
static_assert(RAFTBLK_ENTRY_MAX_BYTES <= RAFTBLK_MSG_MAX_BYTES, "every entry can be sent");

static_assert(sizeof(struct raftblk_wire_boundary) == 1072, "struct raftblk_wire_boundary");
static_assert(sizeof(struct raftblk_wire_fetch) == 512, "struct raftblk_wire_fetch");
static_assert(sizeof(struct raftblk_wire_data) == 48, "struct raftblk_wire_data");
static_assert(sizeof(struct raftblk_wire_mend) == 16, "struct raftblk_wire_mend");
static_assert(sizeof(struct raftblk_wire_health) == 80, "struct raftblk_wire_health");
static_assert(RAFTBLK_WIRE_CONTROL_MAX <= RAFTBLK_WIRE_BODY_MAX, "HEALTH fits");
static_assert(sizeof(struct raftblk_wire_boundary) <= RAFTBLK_WIRE_CONTROL_MAX &&
	      sizeof(struct raftblk_wire_fetch) <= RAFTBLK_WIRE_CONTROL_MAX &&
	      RAFTBLK_LIST_MAX * sizeof(__le64) <= RAFTBLK_WIRE_CONTROL_MAX,
	      "bodies on a control connection fit");

/* CRC of header and body.  Copying the header to clear its crc is faster than a CRC in parts. */
static u32 frame_crc(const struct raftblk_wire_header *h, const void *body)
{
	struct raftblk_wire_header plain = *h;
	u32 crc;

	plain.crc = 0;
	crc = raftblk_crc(&plain, sizeof(plain));
	return h->body_bytes ? raftblk_crc_update(crc, body, le16_to_cpu(h->body_bytes)) : crc;
}

/* ---- encoding ---- */

static void header_fill(struct raftblk_wire_header *h, const struct raftblk_msg *m)
{
	memset(h, 0, sizeof(*h));
	h->magic = cpu_to_le32(RAFTBLK_WIRE_MAGIC);
	h->version = RAFTBLK_WIRE_VERSION;
	h->type = m->type;
	h->flags = m->flags;
	h->from = cpu_to_le32(m->from);
	h->to = cpu_to_le32(m->to);
	h->status = cpu_to_le32(m->status);
	h->term = cpu_to_le64(m->term);
	h->index = cpu_to_le64(m->index);
	h->log_term = cpu_to_le64(m->log_term);
	h->commit = cpu_to_le64(m->commit);
	h->ctx = cpu_to_le64(m->ctx);
	h->sent_at = cpu_to_le64(m->sent_at);
	h->chunk = cpu_to_le64(m->chunk);
	h->life = cpu_to_le64(m->life);
}

u32 raftblk_wire_encode(const struct raftblk_msg *m,
			const struct raftblk_entry *(*ent)(void *ctx, u32 i), void *ctx,
			void *buf, u32 room)
{
	struct raftblk_wire_header *h = buf;
	struct raftblk_disk_desc *d = (struct raftblk_disk_desc *)(h + 1);
	bool append = m->type == RAFTBLK_MSG_APPEND;
	u32 body_bytes = append ? m->nr * sizeof(*d) : m->body_bytes;
	u32 payload_bytes = m->bytes;
	u32 i;

	if (sizeof(*h) + body_bytes > room)
		return 0;
	header_fill(h, m);
	h->nr = cpu_to_le16(m->nr);
	if (!append && body_bytes)
		memcpy(h + 1, m->body, body_bytes);
	for (i = 0; append && i < m->nr; i++) {
		const struct raftblk_entry *e = ent(ctx, i);

		raftblk_entry_encode(e, &d[i]);
		payload_bytes += e->bytes;
	}
	h->payload_bytes = cpu_to_le32(payload_bytes);
	h->body_bytes = cpu_to_le16(body_bytes);
	h->crc = cpu_to_le32(frame_crc(h, h + 1));
	return sizeof(*h) + body_bytes;
}

void raftblk_greeting_encode(const struct raftblk_greeting *g, struct raftblk_wire_greeting *w)
{
	memset(w, 0, sizeof(*w));
	w->life = cpu_to_le64(g->life);
	w->age_ns = cpu_to_le64(g->age_ns);
	raftblk_addr_encode(&g->addr, &w->family, &w->port, w->ip);
	if (!g->known)
		return;
	w->known = cpu_to_le64(g->known);
	w->known_ns = cpu_to_le64(g->known_ns);
	raftblk_addr_encode(&g->known_addr, &w->known_family, &w->known_port, w->known_ip);
}

/* ---- checking ---- */

int raftblk_greeting_decode(struct raftblk_greeting *g, const struct raftblk_wire_greeting *w)
{
	memset(g, 0, sizeof(*g));
	if (!w->life || raftblk_addr_decode(&g->addr, w->family, w->port, w->ip) ||
	    (w->known && raftblk_addr_decode(&g->known_addr, w->known_family, w->known_port,
					     w->known_ip)))
		return -EPROTO;
	g->life = le64_to_cpu(w->life);
	g->age_ns = le64_to_cpu(w->age_ns);
	g->known = le64_to_cpu(w->known);
	g->known_ns = le64_to_cpu(w->known_ns);
	return 0;
}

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
 * body may name the member that prevents it.
 */
static bool change_resp_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 status = le32_to_cpu(h->status);

	if (status == EREMOTE)
		return body >= sizeof(struct raftblk_disk_member);
	return !body || (status && body >= sizeof(struct raftblk_wire_resize_resp));
}

static bool health_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 nr = le16_to_cpu(h->nr);

	return !h->payload_bytes && nr && nr <= RAFTBLK_MAX_MEMBERS &&
	       body == nr * sizeof(struct raftblk_wire_health);
}

static bool list_lengths_ok(const struct raftblk_wire_header *h, u32 body)
{
	u32 nr = le16_to_cpu(h->nr);

	return !h->payload_bytes && nr <= RAFTBLK_LIST_MAX && (!nr || !h->status) &&
	       body == nr * sizeof(__le64);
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

/* ---- content ---- */

/*
 * The receiver adopts the terms in sent_at and commit.  If one of them were above the limit, the
 * receiver could not read its own vote back from disk.
 */
static int check_recall(const struct raftblk_msg *m)
{
	return m->sent_at <= RAFTBLK_INDEX_MAX && m->commit <= RAFTBLK_INDEX_MAX ? 0 : -EPROTO;
}

/* The resize fails with the negated status.  If that is no errno, it could look like success. */
static int check_grow_resp(const struct raftblk_msg *m)
{
	return m->status <= RAFTBLK_WIRE_ERRNO_MAX ? 0 : -EPROTO;
}

/* A word that holds a boolean, a node id, a mark or a release has no larger value than these. */
static bool words_fit(const struct raftblk_msg *m)
{
	switch (m->type) {
	case RAFTBLK_MSG_FETCH:
	case RAFTBLK_MSG_GROW_REQ:
		return m->commit <= 1;
	case RAFTBLK_MSG_PULL_RESP:
	case RAFTBLK_MSG_JOIN_RESP:
	case RAFTBLK_WIRE_REFUSED:
		return m->index == (u32)m->index;
	case RAFTBLK_MSG_APPEND:
		return m->ctx == (u32)m->ctx;
	default:
		return true;
	}
}

static int check_chunk(const struct raftblk_msg *m)
{
	return m->chunk <= RAFTBLK_CHUNK_MAX ? 0 : -EPROTO;
}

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
	const __le64 *listed = m->body;
	u64 from = 0;
	u32 i;

	for (i = 0; i < m->nr; i++) {
		u64 chunk = le64_to_cpu(listed[i]);

		if (chunk < from || chunk >= m->chunk)
			return -EPROTO;
		from = chunk + 1;
	}
	return check_chunk(m);
}

static int check_data(const struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;

	if (m->status)
		return check_chunk(m);
	if (d->reserved || le64_to_cpu(d->zero) & ~le64_to_cpu(d->differ) ||
	    le64_to_cpu(d->version) > RAFTBLK_INDEX_MAX || (!m->bytes && d->crc) ||
	    d->lost & d->differ || le64_to_cpu(d->lost_index) > RAFTBLK_INDEX_MAX)
		return -EPROTO;
	return check_chunk(m);
}

static int check_mend(const struct raftblk_msg *m)
{
	const struct raftblk_wire_mend *w = m->body;

	return w->blocks && w->source && !w->reserved ? check_chunk(m) : -EPROTO;
}

/* ---- the types ---- */

#define CONTROL	RAFTBLK_CONN_CONTROL
#define DATA	RAFTBLK_CONN_DATA
#define JOIN	RAFTBLK_CONN_JOIN
#define ANY	RAFTBLK_CONN_ANY

static const struct raftblk_msg_kind msg_kind[] = {
	[RAFTBLK_MSG_PREVOTE_REQ] = { "PREVOTE_REQ", CONTROL },
	[RAFTBLK_MSG_PREVOTE_RESP] = { "PREVOTE_RESP", CONTROL },
	[RAFTBLK_MSG_VOTE_REQ] = { "VOTE_REQ", CONTROL },
	[RAFTBLK_MSG_VOTE_RESP] = { "VOTE_RESP", CONTROL },
	[RAFTBLK_MSG_HEARTBEAT] = { "HEARTBEAT", CONTROL },
	[RAFTBLK_MSG_HEARTBEAT_RESP] = { "HEARTBEAT_RESP", CONTROL },
	[RAFTBLK_MSG_APPEND] = { "APPEND", DATA, .bulk = true, .lengths_ok = append_lengths_ok },
	[RAFTBLK_MSG_APPEND_RESP] = { "APPEND_RESP", CONTROL },
	[RAFTBLK_MSG_TIMEOUT_NOW] = { "TIMEOUT_NOW", CONTROL },
	[RAFTBLK_MSG_PULL_REQ] = { "PULL_REQ", CONTROL },
	[RAFTBLK_MSG_PULL_RESP] = { "PULL_RESP", CONTROL },
	[RAFTBLK_MSG_READ_REQ] = { "READ_REQ", CONTROL },
	[RAFTBLK_MSG_READ_RESP] = { "READ_RESP", CONTROL },
	[RAFTBLK_MSG_RELEASE] = { "RELEASE", CONTROL },
	[RAFTBLK_MSG_JOIN_REQ] = { "JOIN_REQ", JOIN, sizeof(struct raftblk_disk_member) },
	[RAFTBLK_MSG_JOIN_RESP] = { "JOIN_RESP", JOIN, .lengths_ok = join_resp_lengths_ok },
	[RAFTBLK_MSG_CHANGE_REQ] = { "CHANGE_REQ", JOIN, sizeof(struct raftblk_wire_change) },
	[RAFTBLK_MSG_CHANGE_RESP] = { "CHANGE_RESP", JOIN, .lengths_ok = change_resp_lengths_ok },
	[RAFTBLK_MSG_RECALL_REQ] = { "RECALL_REQ", CONTROL },
	[RAFTBLK_MSG_RECALL_RESP] = { "RECALL_RESP", CONTROL, .check = check_recall },
	[RAFTBLK_MSG_CATCHUP_REQ] = { "CATCHUP_REQ", CONTROL },
	[RAFTBLK_MSG_CATCHUP_RESP] = { "CATCHUP_RESP", CONTROL, sizeof(struct raftblk_wire_boundary),
				       .may_refuse = true, .check = check_boundary },
	[RAFTBLK_MSG_LIST_REQ] = { "LIST_REQ", CONTROL, .check = check_chunk },
	[RAFTBLK_MSG_LIST_RESP] = { "LIST_RESP", CONTROL, .bulk = true,
				    .lengths_ok = list_lengths_ok, .check = check_list },
	[RAFTBLK_MSG_FETCH] = { "FETCH", CONTROL, .lengths_ok = fetch_lengths_ok,
				.check = check_chunk },
	[RAFTBLK_MSG_DATA] = { "DATA", DATA, .bulk = true, .lengths_ok = data_lengths_ok,
			       .check = check_data },
	[RAFTBLK_MSG_VERIFY_REQ] = { "VERIFY_REQ", CONTROL, .check = check_chunk },
	[RAFTBLK_MSG_VERIFY_RESP] = { "VERIFY_RESP", CONTROL, sizeof(struct raftblk_wire_fetch),
				      .may_refuse = true, .check = check_chunk },
	[RAFTBLK_MSG_MEND] = { "MEND", CONTROL, sizeof(struct raftblk_wire_mend),
			       .check = check_mend },
	[RAFTBLK_MSG_MENDED] = { "MENDED", CONTROL, .check = check_chunk },
	[RAFTBLK_MSG_BOUNDARY] = { "BOUNDARY", DATA, .bulk = true,
				   .lengths_ok = boundary_lengths_ok, .check = check_boundary },
	[RAFTBLK_MSG_GROW_REQ] = { "GROW_REQ", CONTROL },
	[RAFTBLK_MSG_GROW_RESP] = { "GROW_RESP", CONTROL, .check = check_grow_resp },
	[RAFTBLK_MSG_HEALTH] = { "HEALTH", CONTROL, .bulk = true,
				 .lengths_ok = health_lengths_ok },
	[RAFTBLK_WIRE_HELLO] = { "HELLO", ANY, RAFTBLK_HELLO_MIN },
	[RAFTBLK_WIRE_CHALLENGE] = { "CHALLENGE", ANY, sizeof(struct raftblk_wire_challenge) },
	[RAFTBLK_WIRE_RESPONSE] = { "RESPONSE", ANY, sizeof(struct raftblk_wire_response) },
	[RAFTBLK_WIRE_WELCOME] = { "WELCOME", ANY },
	[RAFTBLK_WIRE_REFUSED] = { "REFUSED", ANY },
	[RAFTBLK_WIRE_REMOVED] = { "REMOVED", ANY, sizeof(struct raftblk_wire_response) },
};

const struct raftblk_msg_kind *raftblk_msg_kind(u8 type)
{
	return type < ARRAY_SIZE(msg_kind) && msg_kind[type].name ? &msg_kind[type] : NULL;
}

u32 raftblk_msg_payload_crc(const struct raftblk_msg *m)
{
	const struct raftblk_wire_boundary_sections *b = m->body;
	const struct raftblk_wire_data *d = m->body;

	return le32_to_cpu(m->type == RAFTBLK_MSG_DATA ? d->crc : b->crc);
}

/* ---- decoding ---- */

static bool lengths_ok(const struct raftblk_msg_kind *kind, const struct raftblk_wire_header *h)
{
	u32 body = le16_to_cpu(h->body_bytes);

	if (body > RAFTBLK_WIRE_BODY_MAX || (!kind->bulk && (h->nr || h->payload_bytes)))
		return false;
	if (kind->lengths_ok)
		return kind->lengths_ok(h, body);
	return kind->may_refuse && h->status ? !body : body >= kind->body;
}

int raftblk_wire_check_header(const struct raftblk_wire_header *h)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(h->type);

	if (le32_to_cpu(h->magic) != RAFTBLK_WIRE_MAGIC || h->version != RAFTBLK_WIRE_VERSION ||
	    !kind || h->auth_bytes || !lengths_ok(kind, h))
		return -EPROTO;
	return 0;
}

/* Decode the entries.  Check each of them, the order of their terms, and their total length. */
static int decode_entries(const struct raftblk_wire_header *h, const void *body,
			  const struct raftblk_msg *m, struct raftblk_entry *ent, u64 max_sector)
{
	const struct raftblk_disk_desc *d = body;
	u64 term = m->log_term;
	u64 bytes = 0;
	u32 i;

	for (i = 0; i < m->nr; i++) {
		if (raftblk_entry_decode(&ent[i], &d[i], max_sector))
			return -EPROTO;
		if (ent[i].term < term || ent[i].term > m->term)
			return -EPROTO;
		term = ent[i].term;
		bytes += ent[i].bytes;
	}
	return bytes == le32_to_cpu(h->payload_bytes) ? 0 : -EPROTO;
}

int raftblk_wire_decode(const struct raftblk_wire_header *h, const void *body,
			struct raftblk_msg *m, struct raftblk_entry *ent, u64 max_sector)
{
	const struct raftblk_msg_kind *kind;

	/* Check the header again, because its lengths are used next. */
	if (raftblk_wire_check_header(h))
		return -EPROTO;
	if (le32_to_cpu(h->crc) != frame_crc(h, body))
		return -EBADMSG;
	memset(m, 0, sizeof(*m));
	m->type = h->type;
	m->flags = h->flags;
	m->nr = le16_to_cpu(h->nr);
	m->from = le32_to_cpu(h->from);
	m->to = le32_to_cpu(h->to);
	m->status = le32_to_cpu(h->status);
	m->term = le64_to_cpu(h->term);
	m->index = le64_to_cpu(h->index);
	m->log_term = le64_to_cpu(h->log_term);
	m->commit = le64_to_cpu(h->commit);
	m->ctx = le64_to_cpu(h->ctx);
	m->sent_at = le64_to_cpu(h->sent_at);
	m->chunk = le64_to_cpu(h->chunk);
	m->life = le64_to_cpu(h->life);
	/* Adding one to an index or a term must not wrap to 0. */
	if (m->term > RAFTBLK_INDEX_MAX || m->index > RAFTBLK_INDEX_MAX || !words_fit(m))
		return -EPROTO;
	if (m->type == RAFTBLK_MSG_APPEND) {
		m->ent = m->nr ? ent : NULL;
		return decode_entries(h, body, m, ent, max_sector);
	}
	m->body_bytes = le16_to_cpu(h->body_bytes);
	m->body = m->body_bytes ? body : NULL;
	m->bytes = le32_to_cpu(h->payload_bytes);
	kind = raftblk_msg_kind(m->type);
	return kind->check ? kind->check(m) : 0;
}
