// SPDX-License-Identifier: GPL-2.0
/* Clients: their tickets, how the leader lists them, and what they may ask for. */
#include "../../kernel/core/initiator/client.h"
#include "../../kernel/core/replica/internal.h"
#include "world.h"

#define KEY	RAFTBLK_KEY_LEN
#define FIRST	(RAFTBLK_CLIENT_IDS + 1)

/* ---- tickets ---- */

static struct raftblk_disk_ticket ticket;
static struct raftblk_super super;
static struct raftblk_config config;

static void ticket_make(void)
{
	const struct raftblk_config one = {
		.nr = 1, .next_id = 6,
		.member = { { 5, RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW, { 5 },
			      { 4, 7789, { 10 } } } },
	};

	ticket = (struct raftblk_disk_ticket){
		.uuid = { 7 }, .name = "vol0", .block_size = cpu_to_le32(4096), .shards = 3, .copies = 2,
		.client = { .id = cpu_to_le32(FIRST), .name = "web1", .token = { 0xc1 } },
		.private_key = { 0xc2 },
		.view = {
			.config_index = cpu_to_le64(17), .sectors = cpu_to_le64(2048),
			.shard_sectors = cpu_to_le64(4096),
			.key = { { .id = cpu_to_le32(5), .key = { 9 } } },
		},
	};
	raftblk_config_encode(&one, &ticket.view.config);
	raftblk_ticket_seal(&ticket);
}

TEST(ticket_decodes, "ticket: it gives identity, geometry, members and keys, and no secret")
{
	ticket_make();
	CHECK_EQ(raftblk_ticket_decode(&ticket, &super, &config), 0);
	CHECK(super.node_id == FIRST && super.uuid[0] == 7 && !strcmp(super.name, "vol0"));
	CHECK(super.block_size == 4096 && super.volume_sectors == 2048 && !super.data_sectors);
	CHECK(super.shards == 3 && super.copies == 2 && !super.shard);
	CHECK(super.shard_sectors == 4096);
	CHECK(super.secrets.first[0] == 0xc1 && super.secrets.private_key[0] == 0xc2);
	CHECK(raftblk_keys_of(&super.secrets.keys, 5)[0] == 9 && !super.secrets.keys.version);
	CHECK(config.index == 17 && config.nr == 1 && config.member[0].id == 5);
}

TEST(ticket_damaged, "ticket: each changed byte is noticed")
{
	ticket_make();
	for (u32 i = 0; i < sizeof(ticket); i++) {
		((u8 *)&ticket)[i] ^= 1U << i % 8;
		CHECK_EQ(-raftblk_ticket_decode(&ticket, &super, &config),
			 i < sizeof(ticket.magic) ? ENODATA : EBADMSG);
		((u8 *)&ticket)[i] ^= 1U << i % 8;
	}
}

#define REFUSED_WITH(field, value) do { \
	ticket_make(); \
	ticket.field = value; \
	raftblk_ticket_seal(&ticket); \
	CHECK_EQ(-raftblk_ticket_decode(&ticket, &super, &config), EBADMSG); \
} while (0)

TEST(ticket_nonsense, "ticket: one that makes no sense is refused, whatever its CRC")
{
	REFUSED_WITH(name[0], '/');
	REFUSED_WITH(client.name[0], '1');
	REFUSED_WITH(client.name[RAFTBLK_NAME_LEN - 1], 'x');
	REFUSED_WITH(client.id, cpu_to_le32(5));
	REFUSED_WITH(client.id, cpu_to_le32(RAFTBLK_MACHINE_IDS + 5));
	REFUSED_WITH(block_size, cpu_to_le32(1024));
	REFUSED_WITH(shards, 0);
	REFUSED_WITH(is_pool, 1);
	REFUSED_WITH(shards, RAFTBLK_MAX_SHARDS + 1);
	REFUSED_WITH(view.sectors, 0);
	REFUSED_WITH(view.sectors, cpu_to_le64(~0ULL));
	REFUSED_WITH(view.shard_sectors, 0);
	REFUSED_WITH(view.shard_sectors, cpu_to_le64(2049));
	REFUSED_WITH(view.config_index, cpu_to_le64(~0ULL));
	REFUSED_WITH(view.config, (struct raftblk_disk_config){ });
}

/* ---- a client ---- */

static struct raftblk_client client;

static void client_start(u32 shard)
{
	static const struct raftblk_replica_params params = RAFTBLK_REPLICA_PARAMS_DEFAULT;
	static const struct raftblk_payload_ops no_payloads = PAYLOAD_OPS(NULL);

	CHECK_EQ(raftblk_ticket_decode(&ticket, &super, &config), 0);
	super.shard = shard;
	raftblk_client_init(&client, &super, &config, shard ? NULL : &ticket.view,
			    &raftblk_ini_params_of(&params), &no_payloads, 1, 1);
}

TEST(client_late_key, "client: it takes a key that comes after the configuration")
{
	struct raftblk_disk_view view;

	ticket_make();
	view = ticket.view;
	ticket.view.key[0].id = 0;
	raftblk_ticket_seal(&ticket);
	client_start(0);
	raftblk_client_receive(&client, 2, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_VIEW, .from = 5, .body = &view, .body_bytes = sizeof(view) });
	CHECK(raftblk_keys_of(&client.keys, 5));
}

TEST(client_view_due, "client: a leader has to send its view again on a new connection")
{
	struct raftblk_disk_view view;
	struct raftblk_msg m = {
		.type = RAFTBLK_MSG_VIEW, .from = 5, .term = 3,
		.body = &view, .body_bytes = sizeof(view),
	};

	ticket_make();
	view = ticket.view;
	view.leader = cpu_to_le32(5);
	client_start(0);
	raftblk_client_receive(&client, 2, &m);
	raftblk_client_view_due(&client, 6);
	CHECK_EQ(client.leads, 5);
	raftblk_client_view_due(&client, 5);
	CHECK_EQ(client.leads, 0);
	raftblk_client_receive(&client, 3, &m);
	CHECK_EQ(client.leads, 5);
}

TEST(client_shard_rescued, "client: it follows a shard that was rescued from an older copy")
{
	struct raftblk_disk_view view, newer;
	struct raftblk_disk_writer row = {};
	struct raftblk_msg m = { .type = RAFTBLK_MSG_VIEW, .from = 5, .body_bytes = sizeof(view) };
	struct raftblk_msg progress = { .type = RAFTBLK_MSG_PROGRESS, .from = 5, .body = &row };

	ticket_make();
	view = ticket.view;
	view.shard_sectors = 0;
	view.leader = cpu_to_le32(5);
	newer = view;
	newer.config_index = cpu_to_le64(le64_to_cpu(view.config_index) + 100);
	client_start(1);
	for (u32 rescued = 0; rescued < 2; rescued++) {
		m.term = progress.term = rescued ? 2 + RAFTBLK_RESCUE_TERMS : 7;
		m.body = rescued ? &view : &newer;
		progress.index = rescued ? 500 : 900;
		raftblk_client_receive(&client, 2, &m);
		raftblk_client_receive(&client, 2, &progress);
		CHECK(client.term == m.term && client.ini.stream.index == progress.index);
	}
	/* From a copy that knows nothing of the rescue */
	m.term = 7;
	m.body = &newer;
	newer.leader = 0;
	raftblk_client_receive(&client, 2, &m);
	CHECK_EQ(client.config.index, le64_to_cpu(view.config_index));
}

TEST(client_root_removed, "client: that of a shard leaves when its root is removed")
{
	ticket_make();
	client_start(1);
	raftblk_client_follow_root(&client, 2, &(struct raftblk_roster){
		.version = 9, .machines = config, .stale = true, .removed = true });
	CHECK(client.ini.removed);
}

/* Let the client act at @ms, after the leader has said that it is banned.  Return its GETs. */
static u32 banned_at(u64 ms)
{
	struct raftblk_disk_writer row = {
		.node = cpu_to_le32(FIRST), .version = cpu_to_le64(20),
		.flags = cpu_to_le32(RAFTBLK_WRITER_BANNED),
	};
	struct raftblk_action a;
	u32 gets = 0;

	raftblk_client_receive(&client, ms * MS, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_PROGRESS, .from = 5, .term = 1, .index = 20, .body = &row });
	while (raftblk_client_next(&client, ms * MS, ~0U, &a))
		gets += a.type == RAFTBLK_ACT_SEND && a.msg.type == RAFTBLK_MSG_GET;
	return gets;
}

TEST(client_unfenced, "client: it asks for a read, because its ban may just have been lifted")
{
	static struct raftblk_req req[100];

	ticket_make();
	client_start(0);
	banned_at(1);
	for (u32 i = 0; i < ARRAY_SIZE(req); i++) {
		req[i] = (struct raftblk_req){ .op = RAFTBLK_REQ_READ, .nsect = 8 };
		raftblk_ini_submit(&client.ini, 2 * MS, &req[i]);
	}
	CHECK(banned_at(2) && !banned_at(100) && req[0].state == RAFTBLK_REQ_WAITING);
	banned_at(300);
	for (u32 i = 0; i < ARRAY_SIZE(req); i++)
		CHECK(req[i].state == RAFTBLK_REQ_ENDED && req[i].status == -EIO);
}

/* Let the client act after a PROGRESS with the right to write under @version.  May it cache? */
static bool caches_after(u64 version, bool suspend)
{
	struct raftblk_disk_writer row = {
		.node = cpu_to_le32(FIRST), .flags = cpu_to_le32(RAFTBLK_WRITER_WRITES),
		.version = cpu_to_le64(version), .token = cpu_to_le64(20),
		.nonce = cpu_to_le64(client.ini.owner.nonce),
	};
	struct raftblk_action a;

	raftblk_client_receive(&client, MS, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_PROGRESS, .from = 5, .term = 1, .index = version, .body = &row,
		.progress.suspend = suspend });
	while (raftblk_client_next(&client, MS, ~0U, &a))
		;
	return raftblk_client_may_cache(&client);
}

TEST(client_suspends, "client: it caches nothing if the leader or its view says so")
{
	static struct raftblk_open open;
	struct raftblk_disk_view view;
	struct raftblk_msg m = {
		.type = RAFTBLK_MSG_VIEW, .from = 5, .term = 1,
		.body = &view, .body_bytes = sizeof(view),
	};

	ticket_make();
	view = ticket.view;
	view.leader = cpu_to_le32(5);
	view.flags = cpu_to_le32(RAFTBLK_VIEW_WRITEBACK);
	client_start(0);
	raftblk_client_receive(&client, MS, &m);
	raftblk_client_open(&client, MS, &open);
	caches_after(20, false);
	CHECK(caches_after(20, false));
	CHECK(!caches_after(20, true) && !caches_after(20, false));
	CHECK(caches_after(21, false));
	view.flags |= cpu_to_le32(RAFTBLK_VIEW_SUSPENDED);
	raftblk_client_receive(&client, MS, &m);
	CHECK(!caches_after(21, false));
}

/* ---- the list ---- */

static struct raftblk_change asked;

static int ask(struct raftblk_change c)
{
	asked = c;
	return change_now(W1, &asked);
}

/* Client number @nr has the name "c@nr", and each byte of its token is @token. */
static int add(u32 nr, u8 token)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ADD,
	};

	snprintf(c.name, sizeof(c.name), "c%u", nr);
	memset(c.token, token, KEY);
	return ask(c);
}

static int drop(u32 id)
{
	return ask((struct raftblk_change){
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_REMOVE, .to = id });
}

static struct raftblk_change from_client(struct raftblk_change c, u8 token, u8 key)
{
	c.asker.kind = RAFTBLK_ASKER_CLIENT;
	memset(c.asker.token, token, KEY);
	memset(c.asker.public_key, key, KEY);
	return c;
}

static int attach(u8 token, u8 key)
{
	return ask(from_client((struct raftblk_change){
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ATTACH }, token, key));
}

REPLICA_TEST(clients_feature, "a volume without the feature has no clients")
{
	start_upgraded(3, RAFTBLK_FEATURES & ~(RAFTBLK_FEATURE_CLIENTS | RAFTBLK_FEATURE_DEVICES |
					       RAFTBLK_FEATURE_WITNESSES));
	check(add(1, 1) == -EOPNOTSUPP);
	upgrade_all(RAFTBLK_FEATURES);
	check(!add(1, 1));
}

REPLICA_TEST(clients_attach, "a client's token serves one key, until the client is removed")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	check(!add(1, 1) && !add(1, 1) && add(1, 2) == -EEXIST);
	check(attach(2, 0xa) == -ENOKEY && attach(0, 0xa) == -ENOKEY);
	check(!attach(1, 0xa) && asked.to == FIRST);
	check(!attach(1, 0xa) && attach(1, 0xb) == -EUSERS);
	check(!drop(FIRST) && !drop(FIRST) && drop(FIRST + 1) == -ENOENT);
	check(attach(1, 0xa) == -ENOKEY);
	pass(500);
	check(!raftblk_is_user(&W2->rep, FIRST) && raftblk_user_has_left(&W2->rep, FIRST));
}

REPLICA_TEST(clients_old_leader, "a leader that may have been replaced says nothing about clients")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	for (u32 i = 0; i < 2; i++) {
		W1->cut = true;
		pass(500);
		check(raft_leads(&W1->rep.raft));
		check((i ? drop(FIRST) : attach(1, 0xa)) == 1);
		W1->cut = false;
		lead(W1);
		pass(5000);
		lead(W1);
	}
}

REPLICA_TEST(clients_secret, "a new secret ends the tokens of clients that have not attached")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	check(!add(1, 1) && !add(2, 2) && !attach(1, 0xa));
	check(!ask((struct raftblk_change){
		.kind = RAFTBLK_CHANGE_KEYS, .keys_op = RAFTBLK_KEYS_ROTATE }));
	check(!attach(1, 0xa) && attach(2, 0xb) == -EKEYEXPIRED);
	check(!add(2, 3) && attach(2, 0xb) == -ENOKEY);
	check(!attach(3, 0xb) && asked.to == FIRST + 1);
}

REPLICA_TEST(clients_full, "the place of a removed client is used again, but not its id")
{
	start_upgraded(3, RAFTBLK_FEATURES);
	for (u32 nr = 1; nr <= RAFTBLK_MAX_CLIENTS; nr++)
		check(!add(nr, nr));
	check(add(99, 99) == -ENOSPC);
	check(!drop(FIRST + 4) && !add(99, 99));
	check(!attach(99, 0xa) && asked.to == FIRST + RAFTBLK_MAX_CLIENTS);
	check(attach(5, 0xb) == -ENOKEY);
}

REPLICA_TEST(clients_ask, "a client may fence itself, and change nothing else")
{
	static const struct raftblk_change others[] = {
		{ .kind = RAFTBLK_CHANGE_FENCE, .to = 2 },
		{ .kind = RAFTBLK_CHANGE_FENCE, .to = FIRST + 1 },
		{ .kind = RAFTBLK_CHANGE_UNFENCE, .to = FIRST },
		{ .kind = RAFTBLK_CHANGE_SHARE, .shared = true },
		{ .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 },
		{ .kind = RAFTBLK_CHANGE_TRANSFER, .to = 2 },
		{ .kind = RAFTBLK_CHANGE_KEYS, .keys_op = RAFTBLK_KEYS_ENCRYPT_OFF },
		{ .kind = RAFTBLK_CHANGE_LOCK, .lock.node = FIRST + 1 },
		{ .kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ADD, .name = "x" },
		{ .kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_REMOVE, .to = FIRST },
	};
	const struct raftblk_change fence = { .kind = RAFTBLK_CHANGE_FENCE, .to = FIRST };

	start_upgraded(3, RAFTBLK_FEATURES);
	check(!add(1, 1) && !add(2, 2));
	check(ask(from_client(fence, 1, 0xa)) == -EKEYREJECTED);
	check(!attach(1, 0xa));
	for (u32 i = 0; i < ARRAY_SIZE(others); i++)
		check(ask(from_client(others[i], 1, 0xa)) == -EKEYREJECTED);
	check(!ask(from_client(fence, 1, 0xa)));
}
