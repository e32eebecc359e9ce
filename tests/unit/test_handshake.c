// SPDX-License-Identifier: GPL-2.0
/* The handshake: who gets a connection, with which secret, and what a changed message does. */
#include "../../kernel/core/format/feature.h"
#include "../shell/pair.h"
#include "unit.h"

#define HEADER	sizeof(struct raftblk_wire_header)
#define KEY	RAFTBLK_KEY_LEN

static struct pair pair;
static struct raftblk_handshake *const client = &pair.client.h, *const server = &pair.server.h;

static bool connects(void)
{
	pair_begin(&pair);
	return pair_finish(&pair);
}

#define ENDS_WITH(of_client, of_server) do { \
	pair_finish(&pair); \
	CHECK_EQ(-pair.result.client, -(of_client)); \
	CHECK_EQ(-pair.result.server, -(of_server)); \
} while (0)

#define GIVES(of_client, of_server) do { \
	pair_begin(&pair); \
	ENDS_WITH(of_client, of_server); \
} while (0)

/* Begin, and go on until message number @nr is on its way. */
static void run_to(u32 nr)
{
	pair_begin(&pair);
	while (pair.sent < nr)
		CHECK(pair_step(&pair));
}

/* Somebody on the way puts @m in the place of the message. */
static void forge(struct raftblk_msg m)
{
	pair.bytes = raftblk_wire_encode(&m, NULL, NULL, pair.wire, sizeof(pair.wire));
}

static bool has_key_of(const struct raftblk_handshake *h, const struct raftblk_handshake *other)
{
	u8 key[KEY];

	return curve25519_generate_public(key, other->secrets.private_key) &&
	       !memcmp(key, h->theirs.public_key, KEY);
}

/* ---- connections ---- */

TEST(handshake_connects, "handshake: members, the tool and joiners connect, in both versions")
{
	for (u32 kind = 0; kind < PAIR_KINDS; kind++) {
		bool old = kind <= PAIR_OLD_JOIN;

		pair_make(&pair, kind);
		CHECK(connects());
		CHECK_EQ(pair.sent, old ? 4 : 6);
		CHECK_EQ(client->version, old ? RAFTBLK_HANDSHAKE_MAC : RAFTBLK_HANDSHAKE_NOISE);
		CHECK(client->trusted && server->trusted && client->peer_id == PAIR_SERVER_ID);
		CHECK(server->peer_id == client->id && server->by_token == client->by_token);
		CHECK(client->sealed == !old && server->sealed == !old);
		CHECK(client->plain == (kind == PAIR_PLAIN) && server->plain == client->plain);
		CHECK_EQ(server->theirs.life, client->mine.life);
		CHECK_EQ(client->theirs.life, client->id ? server->mine.life : 0);
		CHECK_EQ(server->theirs.features,
			 RAFTBLK_FEATURES & ~(old ? RAFTBLK_FEATURE_KEYS : 0));
		CHECK_EQ(client->theirs.features, server->theirs.features);
		if (old)
			continue;
		CHECK(has_key_of(client, server) && has_key_of(server, client));
		CHECK(!memcmp(&client->send, &server->receive, sizeof(client->send)));
		CHECK(!memcmp(&client->receive, &server->send, sizeof(client->send)));
		CHECK(memcmp(client->send.key, client->receive.key, KEY));
		CHECK(!raftblk_key_is_set(client->noise.ephemeral));
	}
}

TEST(handshake_question, "handshake: a question after it is one record, which is taken once")
{
	const struct raftblk_wire_change body = { .kind = RAFTBLK_CHANGE_TRANSFER };
	struct raftblk_msg in, out = {
		.type = RAFTBLK_MSG_CHANGE_REQ, .body = &body, .body_bytes = sizeof(body),
	};

	pair_make(&pair, PAIR_TOOL);
	client->secrets.keys.flags = cpu_to_le32(RAFTBLK_KEYS_PLAIN);
	server->secrets.keys.flags = cpu_to_le32(RAFTBLK_KEYS_PLAIN);
	CHECK(connects() && !client->plain && !server->plain);
	CHECK(!raftblk_line_send(&pair.client, &out));
	CHECK_EQ(pair.bytes, HEADER + sizeof(body) + RAFTBLK_SEALED_EXTRA);
	CHECK(!raftblk_line_receive(&pair.server, &in));
	CHECK(in.type == out.type && !memcmp(in.body, &body, sizeof(body)));
	pair.taken = 0;
	CHECK(raftblk_line_receive(&pair.server, &in) == -EBADMSG);
}

TEST(handshake_plain, "handshake: records end only if both sides have encrypt=off")
{
	for (u32 side = 0; side < 2; side++) {
		pair_make(&pair, PAIR_PLAIN);
		(side ? server : client)->secrets.keys.flags = 0;
		CHECK(connects() && !client->plain && !server->plain);
	}
}

TEST(handshake_local, "handshake: records end with this machine's key, if both ends are here")
{
	for (u32 has = 0; has < 8; has++) {
		pair_make(&pair, PAIR_SHARD);
		client->looped = has & 1;
		server->looped = has & 2;
		if (has & 4) {
			client->id = RAFTBLK_MACHINE_IDS + PAIR_SERVER_ID;
			client->secrets = server->secrets;
		}
		CHECK(connects());
		CHECK(client->plain == (has == 7) && server->plain == client->plain);
	}
}

TEST(handshake_gcm, "handshake: GCM is for the records of data connections, if both sides have it")
{
	for (u32 kind = 0; kind < PAIR_KINDS; kind++) {
		for (u32 has = 0; has < 4; has++) {
			pair_make(&pair, kind);
			client->has_gcm = has & 1;
			server->has_gcm = has & 2;
			CHECK(connects() && server->gcm == client->gcm);
			CHECK_EQ(client->gcm, has == 3 && client->role == RAFTBLK_CONN_DATA &&
					      kind != PAIR_OLD && kind != PAIR_PLAIN);
		}
	}
	pair_make(&pair, PAIR_MEMBERS);
	client->role = RAFTBLK_CONN_CONTROL;
	client->has_gcm = true;
	server->has_gcm = true;
	CHECK(connects() && !client->gcm && !server->gcm);
}

TEST(handshake_hides, "handshake: with a keyring, no message shows a greeting or a public key")
{
	pair_make(&pair, PAIR_MEMBERS);
	memset(&client->mine.life, 0xc1, sizeof(u64));
	memset(&server->mine.life, 0xc1, sizeof(u64));
	pair_begin(&pair);
	do {
		for (u32 at = 0; at + 8 <= pair.bytes; at++)
			CHECK(memcmp(pair.wire + at, &client->mine.life, 8) &&
			      memcmp(pair.wire + at, server->secrets.keys.member[0].key, 8) &&
			      memcmp(pair.wire + at, server->secrets.keys.member[1].key, 8));
	} while (pair_step(&pair));
	ENDS_WITH(0, 0);
}

/* ---- secrets and tokens ---- */

TEST(handshake_common, "handshake: both sides have the chosen secret, at any distance")
{
	static struct raftblk_secrets a, b;

	for (u32 mine = 0; mine <= 50; mine++) {
		for (u32 theirs = 0; theirs <= 50; theirs++) {
			u32 number;

			pair_secrets(&a.keys, mine);
			pair_secrets(&b.keys, theirs);
			number = raftblk_keys_common(&a.keys, theirs);
			CHECK_EQ(number, abs((int)(mine - theirs)) < 16 ? min(mine, theirs) : 0);
			CHECK(raftblk_secret(&a, number) && raftblk_secret(&b, number));
			CHECK_EQ(raftblk_secret(&a, number)[0], number);
			CHECK_EQ(raftblk_secret(&b, number)[0], number);
		}
		CHECK(!raftblk_secret(&a, mine + 1));
		CHECK(mine <= 16 || !raftblk_secret(&a, mine - 16));
	}
	CHECK_EQ(raftblk_keys_common(&a.keys, ~0U), 0);
}

TEST(handshake_away, "handshake: a known key gets in after any number of new secrets")
{
	static const u32 newer[] = { 4, 18, 19, 40 };

	for (u32 i = 0; i < 2 * ARRAY_SIZE(newer); i++) {
		pair_make(&pair, PAIR_MEMBERS);
		pair_secrets(&(i & 1 ? server : client)->secrets.keys, newer[i / 2]);
		CHECK(connects());
		CHECK_EQ(client->number, newer[i / 2] < 19 ? 3 : 0);
		CHECK_EQ(server->number, client->number);
	}
}

TEST(handshake_wrong_secret, "handshake: a wrong secret or token is refused before any X25519")
{
	pair_make(&pair, PAIR_MEMBERS);
	client->secrets.keys.secret[3][31] ^= 1;
	GIVES(-EACCES, -EACCES);
	CHECK(!raftblk_key_is_set(server->noise.ephemeral));

	pair_make(&pair, PAIR_TOKEN);
	client->secrets.first[31] ^= 1;
	GIVES(-ENOKEY, -ENOKEY);

	pair_make(&pair, PAIR_OLD);
	client->secrets.first[31] ^= 1;
	GIVES(-EKEYREJECTED, PAIR_WAITS);
}

TEST(handshake_tokens, "handshake: each given token serves, but only to join, and secret 0 is none")
{
	struct raftblk_disk_token *last = &server->secrets.keys.token[RAFTBLK_TOKENS - 1];

	for (u32 given = 0; given < 2; given++) {
		pair_make(&pair, PAIR_TOKEN);
		memset(client->secrets.first, 0x71, KEY);
		memset(last->key, 0x71, KEY);
		last->flags = cpu_to_le32(given ? RAFTBLK_TOKEN_GIVEN : 0);
		GIVES(given ? 0 : -ENOKEY, given ? 0 : -ENOKEY);
		CHECK(!given || !memcmp(server->proof, last->key, KEY));
	}
	pair_make(&pair, PAIR_TOKEN);
	memcpy(client->secrets.first, server->secrets.first, KEY);
	GIVES(-ENOKEY, -ENOKEY);

	pair_make(&pair, PAIR_TOKEN);
	client->role = RAFTBLK_CONN_DATA;
	GIVES(PAIR_WAITS, -EPROTO);

	/* Without a keyring, secret 0 is the token. */
	pair_make(&pair, PAIR_OLD_JOIN);
	pair.old_server = false;
	CHECK(connects() && server->by_token && server->sealed);
}

/* ---- trust ---- */

TEST(handshake_other_key, "handshake: another key under a known id is refused, with any secret")
{
	pair_make(&pair, PAIR_MEMBERS);
	client->secrets.private_key[5] ^= 1;
	GIVES(-EKEYREVOKED, -EKEYREVOKED);
	CHECK(!server->trusted && !server->theirs.life && !client->theirs.life);

	pair_make(&pair, PAIR_MEMBERS);
	server->secrets.private_key[5] ^= 1;
	GIVES(-EKEYREJECTED, PAIR_WAITS);

	/* The key of one member does not serve for another one. */
	pair_make(&pair, PAIR_MEMBERS);
	memcpy(client->secrets.private_key, server->secrets.private_key, KEY);
	GIVES(-EKEYREVOKED, -EKEYREVOKED);
}

/* The keyring of @h has secret @number, and no key for the other side. */
static void does_not_know(struct raftblk_handshake *h, u32 number)
{
	h->secrets.keys.member[h == server].id = 0;
	pair_secrets(&h->secrets.keys, number);
}

TEST(handshake_unknown_key, "handshake: an unknown key needs the newest secret")
{
	static const enum pair_kind kinds[] = { PAIR_MEMBERS, PAIR_TOOL };

	for (u32 i = 0; i < ARRAY_SIZE(kinds); i++) {
		for (u32 number = 2; number <= 20; number += number == 4 ? 16 : 1) {
			pair_make(&pair, kinds[i]);
			does_not_know(server, number);
			GIVES(number > 3 ? -EKEYREVOKED : 0, number > 3 ? -EKEYREVOKED : 0);

			pair_make(&pair, kinds[i]);
			does_not_know(client, number);
			GIVES(number > 3 ? -EKEYREJECTED : 0, number > 3 ? PAIR_WAITS : 0);
		}
	}
}

TEST(handshake_client_token, "handshake: a client needs its token, and no secret of the volume")
{
	pair_make(&pair, PAIR_NO_DISK);
	pair_secrets(&server->secrets.keys, 40);
	CHECK(connects() && server->by_client && !server->by_token);
	pair_make(&pair, PAIR_NO_DISK);
	client->secrets.first[0] ^= 1;
	GIVES(-EACCES, -EACCES);
	pair_make(&pair, PAIR_NO_DISK);
	server->client = (struct raftblk_disk_client){ };
	GIVES(-ENOKEY, -ENOKEY);
	/* It is no token to join with. */
	pair_make(&pair, PAIR_NO_DISK);
	client->by_client = false;
	client->by_token = true;
	client->role = RAFTBLK_CONN_JOIN;
	GIVES(-ENOKEY, -ENOKEY);
}

TEST(handshake_client_older, "handshake: a client needs no feature that concerns only disks")
{
	pair_make(&pair, PAIR_NO_DISK);
	client->offers &= ~RAFTBLK_INNER_FEATURES;
	client->needs = 0;
	GIVES(0, 0);
	CHECK_EQ(server->needs & ~server->theirs.features, 0);

	pair_make(&pair, PAIR_MEMBERS);
	client->offers &= ~RAFTBLK_INNER_FEATURES;
	client->needs = 0;
	GIVES(0, 0);
	CHECK_EQ(server->needs & ~server->theirs.features, RAFTBLK_INNER_FEATURES);
}

TEST(handshake_client_key, "handshake: a client and a member each need the key that the other knows")
{
	pair_make(&pair, PAIR_NO_DISK);
	client->secrets.private_key[5] ^= 1;
	GIVES(-EKEYREVOKED, -EKEYREVOKED);
	pair_make(&pair, PAIR_NO_DISK);
	server->secrets.private_key[5] ^= 1;
	GIVES(-EKEYREJECTED, PAIR_WAITS);
	/* The key of another member does not do. */
	pair_make(&pair, PAIR_NO_DISK);
	memset(server->secrets.private_key, 0x10 + PAIR_CLIENT_ID, KEY);
	GIVES(-EKEYREJECTED, PAIR_WAITS);
}

TEST(handshake_client_attaches, "handshake: a client that has not attached may only ask")
{
	for (u32 role = 0; role <= RAFTBLK_CONN_JOIN; role++) {
		pair_make(&pair, PAIR_NO_DISK);
		memset(server->client.key, 0, KEY);
		client->role = role;
		CHECK_EQ(connects(), role == RAFTBLK_CONN_JOIN);
		pair_make(&pair, PAIR_NO_DISK);
		memset(&client->secrets.keys, 0, sizeof(client->secrets.keys));
		client->role = role;
		CHECK_EQ(connects(), role == RAFTBLK_CONN_JOIN);
	}
}

TEST(handshake_client_removed, "handshake: a removed client gets nothing but the news of that")
{
	for (u32 told = 0; told < 2; told++) {
		pair_make(&pair, PAIR_NO_DISK);
		server->client.id = 0;
		memset(server->client.key, 0, KEY);
		pair.verdict = told ? -EIDRM : 0;
		GIVES(told ? -EIDRM : -EKEYREVOKED, told ? -EIDRM : -EKEYREVOKED);
		CHECK(!server->trusted && !client->theirs.life);
	}
}

TEST(handshake_client_id, "handshake: a client cannot take the id of a member, machine or client")
{
	static const u32 other[] = {
		0, PAIR_CLIENT_ID, 9, RAFTBLK_CLIENT_IDS + 2, RAFTBLK_MACHINE_IDS + PAIR_CLIENT_ID,
	};

	for (u32 i = 0; i < 2 * ARRAY_SIZE(other); i++) {
		pair_make(&pair, PAIR_NO_DISK);
		client->id = other[i / 2];
		client->shard = i % 2;
		server->shard = i % 2;
		GIVES(-EKEYREVOKED, -EKEYREVOKED);
	}
}

TEST(handshake_machine_id, "handshake: a member has its machine's id only in a shard, and no other")
{
	pair_make(&pair, PAIR_SHARD);
	server->shard = false;
	GIVES(-EKEYREVOKED, -EKEYREVOKED);
	pair_make(&pair, PAIR_SHARD);
	client->id = RAFTBLK_MACHINE_IDS + PAIR_SERVER_ID;
	GIVES(-EKEYREVOKED, -EKEYREVOKED);
	for (u32 kind = 0; kind < 2; kind++) {
		pair_make(&pair, kind ? PAIR_SHARD : PAIR_MEMBERS);
		client->id = RAFTBLK_CLIENT_IDS + 1;
		GIVES(-EKEYREVOKED, -EKEYREVOKED);
	}
}

TEST(handshake_shard, "handshake: a shard takes questions only from members of its root")
{
	static const enum pair_kind kinds[] = { PAIR_TOOL, PAIR_TOKEN, PAIR_NO_DISK };

	for (u32 i = 0; i < ARRAY_SIZE(kinds); i++) {
		pair_make(&pair, kinds[i]);
		client->role = RAFTBLK_CONN_JOIN;
		client->shard = true;
		server->shard = true;
		GIVES(i ? -ENOKEY : 0, i ? -ENOKEY : 0);
	}
	pair_make(&pair, PAIR_NO_DISK);
	client->shard = true;
	server->shard = true;
	CHECK(connects());
}

static void pair_make_pooled(enum pair_kind kind)
{
	pair_make(&pair, kind);
	client->shard = server->shard = false;
	client->pooled = server->pooled = true;
}

TEST(handshake_pooled, "handshake: the volume of a pool knows machines and copies by their keys")
{
	pair_make_pooled(PAIR_SHARD);
	CHECK(connects());
	pair_make_pooled(PAIR_SHARD);
	client->id = RAFTBLK_MACHINE_IDS + PAIR_SERVER_ID;
	GIVES(-EKEYREVOKED, -EKEYREVOKED);
	for (u32 removed = 0; removed < 2; removed++) {
		pair_make_pooled(PAIR_MEMBERS);
		client->id = 9;
		pair_secrets(&server->secrets.keys, 4);
		if (removed)
			memset(&server->secrets.keys.member[1], 0, sizeof(struct raftblk_disk_key));
		GIVES(removed ? -EKEYREVOKED : 0, removed ? -EKEYREVOKED : 0);
	}
}

TEST(handshake_pooled_asks, "handshake: the volume of a pool takes no questions with a token")
{
	static const enum pair_kind kinds[] = { PAIR_TOKEN, PAIR_TOOL, PAIR_NO_DISK };

	for (u32 i = 0; i < ARRAY_SIZE(kinds); i++) {
		pair_make_pooled(kinds[i]);
		client->role = RAFTBLK_CONN_JOIN;
		GIVES(i ? 0 : -ENOKEY, i ? 0 : -ENOKEY);
	}
}

TEST(handshake_other_member, "handshake: the client notices another id or disk at the address")
{
	for (u32 i = 0; i < 4; i++) {
		pair_make(&pair, i & 1 ? PAIR_OLD : PAIR_MEMBERS);
		if (i & 2)
			server->id = 5;
		else
			server->incarnation[15] ^= 1;
		GIVES(-EREMCHG, PAIR_WAITS);
	}
}

TEST(handshake_low_order, "handshake: a public key of low order ends it")
{
	static const u8 points[][KEY] = { { 0 }, { 1 } };

	for (u32 i = 0; i < ARRAY_SIZE(points); i++) {
		struct raftblk_noise a = { .ephemeral = { 1, 1 }, .private_key = { 1, 2 } };
		struct raftblk_noise b = { .ephemeral = { 1, 3 }, .private_key = { 1, 4 } };
		struct raftblk_noise copy;
		u8 message[RAFTBLK_NOISE_2_BYTES], none[1];

		raftblk_noise_begin(&a, true, "", 0);
		raftblk_noise_begin(&b, false, "", 0);
		CHECK(!raftblk_noise_write(&a, message, "", 0));
		CHECK(!raftblk_noise_read(&b, message, none, 0));
		copy = b;
		memcpy(copy.their_ephemeral, points[i], KEY);
		CHECK(raftblk_noise_write(&copy, message, "", 0) == -EBADMSG);
		CHECK(!raftblk_noise_write(&b, message, "", 0));
		CHECK(!raftblk_noise_read(&a, message, none, 0));
		memcpy(a.their_ephemeral, points[i], KEY);
		CHECK(raftblk_noise_write(&a, message, "", 0) == -EBADMSG);
	}
}

/* ---- refusals ---- */

TEST(handshake_removed, "handshake: a removed member is told so, even if it is not trusted")
{
	for (u32 i = 0; i < 3; i++) {
		pair_make(&pair, i ? PAIR_MEMBERS : PAIR_OLD);
		if (i == 2)
			does_not_know(server, 4);
		pair.verdict = -EIDRM;
		GIVES(-EIDRM, -EIDRM);
		CHECK(i < 2 || !client->theirs.life);
	}
}

TEST(handshake_forged_refusal, "handshake: no message without proof says that a member was removed")
{
	static const u8 zeros[sizeof(struct raftblk_wire_intro)];
	static const struct raftblk_msg forged[] = {
		{ .type = RAFTBLK_WIRE_REFUSED, .status = EIDRM },
		{ .type = RAFTBLK_WIRE_REFUSED, .status = EKEYREVOKED },
		{ .type = RAFTBLK_WIRE_REMOVED, .body = zeros, .body_bytes = RAFTBLK_MAC_LEN },
		{ .type = RAFTBLK_WIRE_VERDICT, .status = EIDRM, .body = zeros,
		  .body_bytes = sizeof(zeros) },
	};
	static struct pair saved;

	for (u32 kind = 0; kind < PAIR_KINDS; kind++) {
		for (u32 nr = 2; nr <= (kind <= PAIR_OLD_JOIN ? 4 : 6); nr += 2) {
			pair_make(&pair, kind);
			run_to(nr);
			saved = pair;
			for (u32 i = 0; i < ARRAY_SIZE(forged); i++) {
				pair = saved;
				forge(forged[i]);
				pair_finish(&pair);
				CHECK_EQ(-pair.result.client, nr == 6 ? EBADMSG : EPROTO);
			}
		}
	}
}

TEST(handshake_no_way_back, "handshake: with the feature, both sides refuse version 1")
{
	static const struct raftblk_wire_challenge challenge;

	for (u32 has_keyring = 0; has_keyring < 2; has_keyring++) {
		pair_make(&pair, PAIR_OLD);
		pair_secrets(&server->secrets.keys, has_keyring);
		server->needs = has_keyring ? 0 : RAFTBLK_FEATURES;
		GIVES(-EPROTONOSUPPORT, -EPROTONOSUPPORT);

		/* This server has the secret, and answers in version 1 all the same. */
		pair_make(&pair, PAIR_OLD);
		pair_secrets(&client->secrets.keys, has_keyring);
		client->needs = has_keyring ? 0 : RAFTBLK_FEATURES;
		GIVES(-EPROTO, PAIR_WAITS);
		CHECK_EQ(client->hello.version_min, RAFTBLK_HANDSHAKE_NOISE);
	}
	pair_make(&pair, PAIR_TOKEN);
	run_to(2);
	forge((struct raftblk_msg){ .type = RAFTBLK_WIRE_CHALLENGE, .body = &challenge,
				    .body_bytes = sizeof(challenge) });
	ENDS_WITH(-EKEYREJECTED, PAIR_WAITS);
}

TEST(handshake_no_downgrade, "handshake: without the feature, nobody between can force version 1")
{
	struct raftblk_wire_hello *hello = (void *)(pair.wire + HEADER);

	pair_make(&pair, PAIR_FIRST);
	run_to(1);
	hello->version_max = RAFTBLK_HANDSHAKE_MAC;
	pair_mend_crc(pair.wire, pair.bytes);
	ENDS_WITH(-EKEYREJECTED, PAIR_WAITS);
}

/* ---- changed messages ---- */

TEST(handshake_replayed, "handshake: no message of an earlier connection is of use")
{
	static struct pair earlier;

	for (u32 kind = 0; kind < PAIR_KINDS; kind++) {
		/* WELCOME of version 1 proves nothing. */
		for (u32 nr = 1; nr <= (kind <= PAIR_OLD_JOIN ? 3 : 6); nr++) {
			pair_make(&pair, kind);
			run_to(nr);
			earlier = pair;
			pair_make(&pair, kind);
			run_to(nr);
			memcpy(pair.wire, earlier.wire, pair.bytes);
			pair_finish(&pair);
			CHECK(pair.result.client && (nr == 6 || pair.result.server));
		}
	}
}

/* A handshake does not use these parts of a header, and nothing protects them. */
static bool is_unused(u32 at)
{
	return at < HEADER && (at == offsetof(struct raftblk_wire_header, flags) ||
			       at >= offsetof(struct raftblk_wire_header, from));
}

/* Change byte @at of the message that is on its way. */
static void change_byte(u32 at, bool last)
{
	const u32 crc = offsetof(struct raftblk_wire_header, crc);
	bool sealed = pair_receiver(&pair)->h.sealed;

	pair.wire[at] ^= 1 << (at + at / 8) % 8;
	if (!sealed && at - crc >= sizeof(u32))
		pair_mend_crc(pair.wire, sizeof(pair.wire));
	pair_finish(&pair);
	if ((sealed || !is_unused(at)) && (!pair.result.client || (!last && !pair.result.server)))
		unit_fail(__FILE__, __LINE__, "byte %u may be changed", at);
	CHECK(pair.result.client != -EIDRM);
	CHECK(!client->plain && !server->plain);
}

static void change_each_byte(enum pair_kind kind, u32 messages)
{
	static struct pair saved;

	pair_make(&pair, kind);
	/* Only the server has encrypt=off. */
	if (kind == PAIR_PLAIN)
		client->secrets.keys.flags = 0;
	pair_begin(&pair);
	for (u32 nr = 1; nr <= messages; nr++) {
		saved = pair;
		for (u32 at = 0; at < saved.bytes; at++) {
			/* Each of these costs a whole handshake, so try one in each word. */
			if (nr < messages && is_unused(at) && at % 8 != 2)
				continue;
			change_byte(at, nr == messages);
			pair = saved;
		}
		CHECK(pair_step(&pair));
	}
	ENDS_WITH(0, 0);
}

TEST(handshake_changed_1, "handshake: version 1 gives no connection if a byte is changed")
{
	change_each_byte(PAIR_OLD, 4);
}

TEST(handshake_changed_2, "handshake: version 2 gives no connection if a byte is changed")
{
	change_each_byte(PAIR_PLAIN, 6);
}

TEST(handshake_changed_token, "handshake: a token gives no connection if a byte is changed")
{
	change_each_byte(PAIR_TOKEN, 6);
}
