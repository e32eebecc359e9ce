// SPDX-License-Identifier: GPL-2.0
#include "../../kernel/core/base/crc.h"
#include "../../kernel/core/format/feature.h"
#include "pair.h"

/* ---- the wire ---- */

static int put(struct pair *p, bool to_server, const void *buf, u32 bytes)
{
	memcpy(p->wire, buf, bytes);
	p->bytes = bytes;
	p->taken = 0;
	p->to_server = to_server;
	p->sent++;
	return 0;
}

static int get(struct pair *p, void *buf, u32 bytes)
{
	if (bytes > p->bytes - p->taken)
		return -ETIMEDOUT;
	memcpy(buf, p->wire + p->taken, bytes);
	p->taken += bytes;
	return 0;
}

static int client_write(struct raftblk_line *line, const void *buf, u32 bytes)
{
	return put(container_of(line, struct pair, client), true, buf, bytes);
}

static int server_write(struct raftblk_line *line, const void *buf, u32 bytes)
{
	return put(container_of(line, struct pair, server), false, buf, bytes);
}

static int client_read(struct raftblk_line *line, void *buf, u32 bytes)
{
	return get(container_of(line, struct pair, client), buf, bytes);
}

static int server_read(struct raftblk_line *line, void *buf, u32 bytes)
{
	return get(container_of(line, struct pair, server), buf, bytes);
}

void pair_mend_crc(void *frame, u32 room)
{
	struct raftblk_wire_header *h = frame;
	u32 bytes = sizeof(*h) + le16_to_cpu(h->body_bytes);

	if (bytes <= room)
		h->crc = cpu_to_le32(raftblk_crc_except(h, bytes,
							offsetof(struct raftblk_wire_header, crc)));
}

/* ---- the two sides ---- */

void pair_secrets(struct raftblk_disk_keys *k, u32 number)
{
	u32 n;

	k->version = cpu_to_le64(number);
	k->number = cpu_to_le32(number);
	for (n = 1; n <= number; n++)
		memset(k->secret[n % RAFTBLK_SECRETS], n, RAFTBLK_KEY_LEN);
}

static void side_make(struct raftblk_handshake *h, u32 id)
{
	h->id = id;
	memset(h->uuid, 7, sizeof(h->uuid));
	memset(h->incarnation, id, sizeof(h->incarnation));
	memset(h->secrets.first, 0xf1, RAFTBLK_KEY_LEN);
	memset(h->secrets.private_key, 0x10 + id, RAFTBLK_KEY_LEN);
	h->mine = (struct raftblk_greeting){ .life = 1000 + id, .addr = { 4, 7789, { id } } };
	h->offers = RAFTBLK_FEATURES;
}

static void give_keyring(struct pair *p, bool plain)
{
	struct raftblk_handshake *c = &p->client.h, *s = &p->server.h;
	struct raftblk_disk_keys *k = &s->secrets.keys;

	pair_secrets(k, 3);
	k->flags = cpu_to_le32(plain ? RAFTBLK_KEYS_PLAIN : 0);
	k->member[0].id = cpu_to_le32(s->id);
	curve25519_generate_public(k->member[0].key, s->secrets.private_key);
	k->member[1].id = cpu_to_le32(c->id);
	curve25519_generate_public(k->member[1].key, c->secrets.private_key);
	memset(k->token[0].key, 0x70, RAFTBLK_KEY_LEN);
	k->token[0].flags = cpu_to_le32(RAFTBLK_TOKEN_GIVEN);
	c->secrets.keys = *k;
	c->needs = RAFTBLK_FEATURES;
	s->needs = RAFTBLK_FEATURES;
}

static void become_tool(struct raftblk_handshake *c)
{
	c->role = RAFTBLK_CONN_JOIN;
	c->id = 0;
	c->peer_id = 0;
	c->needs = 0;
	c->mine = (struct raftblk_greeting){ };
}

static void become_joiner(struct raftblk_handshake *c)
{
	become_tool(c);
	c->by_token = true;
	memmove(c->secrets.first, raftblk_plain_token(&c->secrets), RAFTBLK_KEY_LEN);
	memset(&c->secrets.keys, 0, sizeof(c->secrets.keys));
	memset(c->secrets.private_key, 0x99, RAFTBLK_KEY_LEN);
}

/* It knows the members' keys, and none of their secrets. */
static void become_diskless(struct pair *p)
{
	struct raftblk_handshake *c = &p->client.h;
	struct raftblk_disk_client *listed = &p->server.h.client;

	c->id = RAFTBLK_CLIENT_IDS + 1;
	c->by_client = true;
	memset(&c->secrets, 0, sizeof(c->secrets));
	memset(c->secrets.first, 0xc1, RAFTBLK_KEY_LEN);
	memset(c->secrets.private_key, 0xc2, RAFTBLK_KEY_LEN);
	memcpy(c->secrets.keys.member, p->server.h.secrets.keys.member,
	       sizeof(c->secrets.keys.member));
	listed->id = cpu_to_le32(c->id);
	memcpy(listed->token, c->secrets.first, RAFTBLK_KEY_LEN);
	curve25519_generate_public(listed->key, c->secrets.private_key);
}

void pair_make(struct pair *p, enum pair_kind kind)
{
	struct raftblk_handshake *c = &p->client.h;

	*p = (struct pair){
		.client = { .write = client_write, .read = client_read },
		.server = { .write = server_write, .read = server_read },
		.result = { PAIR_WAITS, PAIR_WAITS },
		.old_server = kind <= PAIR_OLD_JOIN,
	};
	side_make(c, PAIR_CLIENT_ID);
	side_make(&p->server.h, PAIR_SERVER_ID);
	c->role = RAFTBLK_CONN_DATA;
	c->peer_id = PAIR_SERVER_ID;
	memcpy(c->peer_incarnation, p->server.h.incarnation, sizeof(c->peer_incarnation));
	if (kind >= PAIR_MEMBERS)
		give_keyring(p, kind == PAIR_PLAIN);
	if (kind == PAIR_TOOL)
		become_tool(c);
	if (kind == PAIR_TOKEN || kind == PAIR_OLD_JOIN)
		become_joiner(c);
	if (kind == PAIR_NO_DISK)
		become_diskless(p);
	if (kind == PAIR_SHARD) {
		c->id += RAFTBLK_MACHINE_IDS;
		c->shard = true;
		p->server.h.shard = true;
	}
}

/* ---- steps ---- */

void pair_begin(struct pair *p)
{
	struct raftblk_msg out;

	p->server.h.expects = RAFTBLK_WIRE_HELLO;
	raftblk_handshake_hello(&p->client.h, &out);
	raftblk_line_send(&p->client, &out);
}

static int server_turn(struct pair *p, u8 after, struct raftblk_msg *out)
{
	struct raftblk_handshake *h = &p->server.h;

	if (after != RAFTBLK_WIRE_HELLO)
		return raftblk_handshake_verdict(h, p->verdict, out);
	if (p->old_server)
		h->version = RAFTBLK_HANDSHAKE_MAC;
	return raftblk_handshake_offer(h, out);
}

bool pair_step(struct pair *p)
{
	int *result = p->to_server ? &p->result.server : &p->result.client;
	struct raftblk_line *line = pair_receiver(p);
	struct raftblk_msg in, out = { };
	int err;

	if (*result != PAIR_WAITS || p->taken)
		return false;
	err = raftblk_line_receive(line, &in) ?: raftblk_handshake_step(&line->h, &in, &out);
	if (!err && p->to_server && !line->h.expects)
		err = server_turn(p, in.type, &out);
	if (err || !line->h.expects)
		*result = err;
	if (out.type)
		raftblk_line_send(line, &out);
	return true;
}

bool pair_finish(struct pair *p)
{
	while (pair_step(p))
		;
	return !p->result.client && !p->result.server;
}
