// SPDX-License-Identifier: GPL-2.0
/* Encoding of messages, and the checks of received ones. */
#include "../base/crc.h"
#include "wire.h"

static_assert(sizeof(struct raftblk_wire_header) == 96, "struct raftblk_wire_header");
static_assert(sizeof(struct raftblk_wire_greeting) == 80, "struct raftblk_wire_greeting");
static_assert(sizeof(struct raftblk_wire_hello) == 176, "struct raftblk_wire_hello");
static_assert(sizeof(struct raftblk_wire_challenge) == 176, "struct raftblk_wire_challenge");
static_assert(sizeof(struct raftblk_wire_response) == 32, "struct raftblk_wire_response");
static_assert(sizeof(struct raftblk_wire_offer) == 72, "struct raftblk_wire_offer");
static_assert(sizeof(struct raftblk_wire_intro) == 88, "struct raftblk_wire_intro");
static_assert(sizeof(struct raftblk_wire_join_resp) == 1192, "struct raftblk_wire_join_resp");
static_assert(sizeof(struct raftblk_wire_joined) <= RAFTBLK_WIRE_BODY_MAX &&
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
	      RAFTBLK_LIST_MAX * sizeof(struct raftblk_wire_blocks) <= RAFTBLK_WIRE_CONTROL_MAX,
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

static void field_encode(struct raftblk_wire_header *h, const struct raftblk_msg *m,
			 const struct raftblk_msg_field *f)
{
	__le64 word;

	memcpy(&word, (u8 *)h + f->word, sizeof(word));
	word |= cpu_to_le64((raftblk_msg_get(m, f) & f->mask) << f->shift);
	memcpy((u8 *)h + f->word, &word, sizeof(word));
}

static void header_fill(struct raftblk_wire_header *h, const struct raftblk_msg *m,
			const struct raftblk_msg_kind *kind)
{
	const struct raftblk_msg_field *f = kind->field;
	u32 n;

	memset(h, 0, sizeof(*h));
	h->magic = cpu_to_le32(RAFTBLK_WIRE_MAGIC);
	h->version = RAFTBLK_WIRE_VERSION;
	h->type = m->type;
	h->from = cpu_to_le32(m->from);
	h->to = cpu_to_le32(m->to);
	h->term = cpu_to_le64(m->term);
	h->life = cpu_to_le64(m->life);
	for (n = kind->nr_fields; n; n--)
		field_encode(h, m, f++);
}

u32 raftblk_wire_encode(const struct raftblk_msg *m,
			const struct raftblk_entry *(*ent)(void *ctx, u32 i), void *ctx,
			void *buf, u32 room)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(m->type);
	struct raftblk_wire_header *h = buf;
	struct raftblk_disk_desc *d = (struct raftblk_disk_desc *)(h + 1);
	u32 body_bytes = kind->entries ? m->nr * sizeof(*d) : m->body_bytes;
	u32 payload_bytes = m->bytes;
	u32 i;

	if (sizeof(*h) + body_bytes > room)
		return 0;
	header_fill(h, m, kind);
	h->nr = cpu_to_le16(m->nr);
	if (!kind->entries && body_bytes)
		memcpy(h + 1, m->body, body_bytes);
	for (i = 0; kind->entries && i < m->nr; i++) {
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

/* ---- decoding ---- */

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

static int decode_fields(const struct raftblk_wire_header *h, struct raftblk_msg *m,
			 const struct raftblk_msg_kind *kind)
{
	const struct raftblk_msg_field *f = kind->field;
	u32 n;

	for (n = kind->nr_fields; n; n--, f++) {
		__le64 word;
		u64 value;

		memcpy(&word, (const u8 *)h + f->word, sizeof(word));
		value = (le64_to_cpu(word) >> f->shift) & f->mask;
		if (value > f->max)
			return -EPROTO;
		raftblk_msg_set(m, f, value);
	}
	return 0;
}

int raftblk_wire_decode(const struct raftblk_wire_header *h, const void *body,
			struct raftblk_msg *m, struct raftblk_entry *ent, u64 max_sector)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(h->type);

	/* Check the header again, because its lengths are used next. */
	if (raftblk_wire_check_header(h))
		return -EPROTO;
	if (le32_to_cpu(h->crc) != frame_crc(h, body))
		return -EBADMSG;
	memset(m, 0, sizeof(*m));
	m->type = h->type;
	m->nr = le16_to_cpu(h->nr);
	m->from = le32_to_cpu(h->from);
	m->to = le32_to_cpu(h->to);
	m->term = le64_to_cpu(h->term);
	m->life = le64_to_cpu(h->life);
	/* Adding one to an index or a term must not wrap to 0. */
	if (m->term > RAFTBLK_INDEX_MAX || le64_to_cpu(h->index) > RAFTBLK_INDEX_MAX)
		return -EPROTO;
	if (decode_fields(h, m, kind))
		return -EPROTO;
	if (kind->entries) {
		m->ent = m->nr ? ent : NULL;
		return decode_entries(h, body, m, ent, max_sector);
	}
	m->body_bytes = le16_to_cpu(h->body_bytes);
	m->body = m->body_bytes ? body : NULL;
	m->bytes = le32_to_cpu(h->payload_bytes);
	return kind->check ? kind->check(m) : 0;
}
