// SPDX-License-Identifier: GPL-2.0
/* The keyring in the replica: how it begins, who may ask for what, and when a new secret comes. */
#include "../../kernel/core/replica/internal.h"
#include "../../userspace/port/format_user.h"
#include "world.h"

#define KEY	RAFTBLK_KEY_LEN
#define CLOCK	1000000		/* the leader's time, in seconds */

static const struct raftblk_disk_keys *ring(const struct world *w)
{
	return raftblk_replica_keys(&w->rep);
}

static u32 number(const struct world *w)
{
	return raftblk_keys_number(ring(w));
}

static bool same_ring(const struct world *a, const struct world *b)
{
	return !memcmp(ring(a), ring(b), sizeof(*ring(a)));
}

/* Does the keyring of @w have the key of machine @machine for member @id? */
static bool has_key(const struct world *w, u32 id, u32 machine)
{
	u8 key[KEY];

	memset(key, W_KEY(machine), KEY);
	return raftblk_keys_owner(ring(w), key) == id;
}

static void with_keys(u32 members)
{
	start_upgraded(members, RAFTBLK_FEATURES);
	check(number(W1) == 1);
}

/* ---- requests ---- */

static struct raftblk_change join_of(u32 machine, const u8 *token)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_JOIN,
		.features = RAFTBLK_FEATURES,
		.member.addr = { 4, 7789, { machine } },
		.asker = { .kind = RAFTBLK_ASKER_TOKEN, .clock = CLOCK },
	};

	memset(c.member.incarnation, machine, sizeof(c.member.incarnation));
	memset(c.asker.public_key, W_KEY(machine), KEY);
	memcpy(c.asker.token, token, KEY);
	return c;
}

/* Ask, and do not wait.  The change has ended when its link is empty. */
static void begin(struct world *w, struct raftblk_change *c)
{
	raftblk_replica_change(&w->rep, now, c);
	world_run(w);
}

static int ask(struct world *w, struct raftblk_change c)
{
	static struct raftblk_change asked;

	asked = c;
	return change_now(w, &asked);
}

static struct raftblk_change by_member(u32 machine, struct raftblk_change c)
{
	c.asker = (struct raftblk_asker){ .kind = RAFTBLK_ASKER_MEMBER, .clock = CLOCK };
	memset(c.asker.public_key, W_KEY(machine), KEY);
	return c;
}

static struct raftblk_change keys_op(enum raftblk_keys_op op)
{
	return by_member(1, (struct raftblk_change){ .kind = RAFTBLK_CHANGE_KEYS, .keys_op = op });
}

static struct raftblk_change removal(u32 id)
{
	return by_member(1, (struct raftblk_change){ .kind = RAFTBLK_CHANGE_REMOVE, .to = id });
}

static const u8 *token(u8 fill)
{
	static u8 key[KEY];

	return memset(key, fill, KEY);
}

/* A token that lasts a minute from @clock. */
static int give_token(u8 fill, bool once, u64 clock)
{
	struct raftblk_change c = keys_op(once ? RAFTBLK_KEYS_TOKEN_ONCE : RAFTBLK_KEYS_TOKEN);

	memcpy(c.token, token(fill), KEY);
	c.seconds = 60;
	c.asker.clock = clock;
	return ask(W1, c);
}

/* Machine 3 has joined.  Format and start it with the leader's answer. */
static void start_joiner(void)
{
	world_make(3, 0);
	W3->ckpt[0].applied.config = *raft_config_committed(&W1->rep.raft);
	W3->super.incompat = W1->rep.feature.needed;
	W3->super.secrets.keys = *ring(W1);
	world_start(W3);
}

/* W1 commits configurations, but the entries of sections after them reach nobody.  Then it dies. */
static void leader_dies_after_config(struct raftblk_change *c)
{
	u64 version = raftblk_keys_version(ring(W1));

	W1->hold = BIT_ACT(LOG_WRITE);
	W1->unready = ~0U;
	begin(W1, c);
	CHECK(W1->rep.raft.config.index == W1->rep.log.last);
	W1->unready = 0;
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	pass(5);
	W1->cut = true;
	world_release(W2);
	world_release(W3);
	world_crash(W1);
	CHECK(W2->rep.raft.config.index == W1->rep.raft.config.index);
	CHECK(W2->rep.log.last == W2->rep.raft.config.index);
	CHECK(raftblk_keys_version(ring(W2)) == version);
	lead(W2);
	pass(200);
}

/* ---- the first keyring ---- */

REPLICA_TEST(keys_new_volume, "keys: a new volume makes its keyring before anybody can join")
{
	struct raftblk_change early = join_of(2, token(0));

	world_make(1, 1);
	W1->super.incompat = RAFTBLK_FEATURES;
	W1->hold = BIT_ACT(LOG_WRITE);
	world_start(W1);
	begin(W1, &early);
	pass(2000);
	check(!ring(W1)->version && raftblk_replica_keys_change(&W1->rep));
	world_release(W1);
	pass(2000);
	check(number(W1) == 1 && has_key(W1, 1, 1) && !raftblk_replica_keys_change(&W1->rep));
	check(raftblk_key_is_set(ring(W1)->secret[1]) &&
	      raftblk_key_is_set(ring(W1)->token[0].key));
	check(!raftblk_keys_are_plain(ring(W1)));
	check(early.status == -ENOKEY && W1->rep.raft.config.nr == 1);
}

REPLICA_TEST(keys_upgrade,
	     "keys: an upgrade makes a keyring with all members, and ends the old token")
{
	start_led(3);
	pass(100);
	check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == -EOPNOTSUPP);
	world_offer(W1, 9, RAFTBLK_FEATURES);
	upgrade_all(RAFTBLK_FEATURES);
	check(number(W1) == 1 && same_ring(W1, W2) && same_ring(W1, W3));
	check(has_key(W1, 1, 1) && has_key(W1, 2, 2) && has_key(W1, 3, 3) && has_key(W1, 0, 9));
	check(ask(W1, join_of(4, W1->super.secrets.first)) == -ENOKEY);
}

/* ---- joining ---- */

REPLICA_TEST(keys_join, "keys: a join takes two entries, ends after both, and can be repeated")
{
	struct raftblk_change c;
	u64 last;

	with_keys(3);
	last = W1->rep.log.last;
	c = join_of(4, ring(W1)->token[0].key);
	W1->changed = NULL;
	begin(W1, &c);
	while (!W1->changed)
		pass(1);
	check(!c.status && c.member.id == 4 && has_key(W1, 4, 4) && number(W1) == 1);
	check(W1->rep.raft.config.index == last + 1 && W1->rep.log.last == last + 2);
	check(change_now(W1, &c) == 0 && c.member.id == 4 && W1->rep.log.last == last + 2);
	check(ask(W1, join_of(5, ring(W1)->token[0].key)) == 0 && has_key(W2, 5, 5));
}

REPLICA_TEST(keys_join_new_leader, "keys: the next leader completes a join that is repeated")
{
	struct raftblk_change c;

	with_keys(3);
	check(give_token(1, true, CLOCK) == 0);
	c = join_of(4, token(1));
	leader_dies_after_config(&c);
	check(W2->rep.raft.config.nr == 4 && has_key(W2, 0, 4));
	check(ask(W2, join_of(4, token(1))) == 0);
	check(W2->rep.raft.config.nr == 4 && has_key(W2, 4, 4));
	check(ask(W2, join_of(5, token(1))) == -EUSERS);
}

REPLICA_TEST(keys_once_raced,
	     "keys: of two machines with the same one-time token, only the first joins")
{
	struct raftblk_change first, second;

	with_keys(3);
	check(give_token(1, true, CLOCK) == 0);
	first = join_of(4, token(1));
	second = join_of(5, token(1));
	raftblk_replica_change(&W1->rep, now, &first);
	begin(W1, &second);
	pass(200);
	check(list_empty(&first.link) && !first.status && second.status == -EUSERS);
	check(W1->rep.raft.config.nr == 4 && has_key(W1, 4, 4) && has_key(W1, 0, 5));
	/* The answer was lost, and the token has expired meanwhile. */
	first.asker.clock += 3600;
	check(change_now(W1, &first) == 0 && first.member.id == 4);
}

REPLICA_TEST(keys_bad_tokens, "keys: an expired or unknown token changes nothing")
{
	struct raftblk_change c;
	u64 last;

	with_keys(3);
	check(give_token(1, false, CLOCK) == 0);
	last = W1->rep.log.last;
	c = join_of(4, token(1));
	c.asker.clock = CLOCK + 60;
	check(ask(W1, c) == -EKEYEXPIRED);
	check(ask(W1, join_of(4, token(2))) == -ENOKEY);
	check(ask(W1, join_of(4, token(0))) == -ENOKEY);	/* what a free place has */
	check(W1->rep.log.last == last);
	c.asker.clock--;
	check(ask(W1, c) == 0 && ask(W1, join_of(5, token(1))) == 0);
}

REPLICA_TEST(keys_tokens_full, "keys: a new token takes only the place of one that has ended")
{
	u8 plain[KEY];
	u32 i;

	with_keys(3);
	memcpy(plain, ring(W1)->token[0].key, KEY);
	for (i = 1; i < RAFTBLK_TOKENS; i++)
		check(give_token(i, true, CLOCK + i) == 0);
	check(give_token(100, true, CLOCK) == -ENOSPC);
	check(give_token(7, true, CLOCK) == 0);		/* repeated */
	check(ask(W1, join_of(4, token(7))) == 0);
	check(give_token(100, true, CLOCK + 9) == 0 &&
	      give_token(101, true, CLOCK + 60) == -ENOSPC);
	check(give_token(101, true, CLOCK + 61) == 0);
	for (i = 1; i < RAFTBLK_TOKENS; i++)
		check((raftblk_keys_find_token(ring(W1), token(i)) < 0) == (i == 1 || i == 7));
	check(raftblk_keys_find_token(ring(W1), plain) == 0);
}

REPLICA_TEST(keys_who_may_ask, "keys: a token only joins, and only a member's key asks for changes")
{
	struct raftblk_change c;
	u64 last;
	u32 kind;

	with_keys(3);
	last = W1->rep.log.last;
	for (kind = 1; kind <= RAFTBLK_CHANGE_KEYS; kind++) {
		c = join_of(2, ring(W1)->token[0].key);
		c.kind = kind;
		c.to = 3;
		if (kind == RAFTBLK_CHANGE_JOIN)
			continue;
		check(ask(W1, c) == -EKEYREJECTED);
		check(ask(W1, by_member(9, c)) == -EKEYREVOKED);
	}
	c = join_of(4, ring(W1)->token[0].key);
	c.asker.kind = RAFTBLK_ASKER_MEMBER;
	memset(c.asker.public_key, W_KEY(2), KEY);
	check(ask(W1, c) == -EKEYREJECTED && W1->rep.log.last == last);
	check(ask(W1, by_member(3, keys_op(RAFTBLK_KEYS_ROTATE))) == 0);
	check(ask(W1, removal(3)) == 0);
	check(ask(W1, by_member(3, keys_op(RAFTBLK_KEYS_ROTATE))) == -EKEYREVOKED);
}

REPLICA_TEST(keys_asks_too_late, "keys: a member's request does not overtake its removal")
{
	struct raftblk_change gone = removal(3);
	struct raftblk_change late = by_member(3, keys_op(RAFTBLK_KEYS_ENCRYPT_OFF));

	with_keys(3);
	check(ask(W1, by_member(1, (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_SET, .to = 3, .role = RAFTBLK_SET_LEARNER })) == 0);
	raftblk_replica_change(&W1->rep, now, &gone);
	begin(W1, &late);
	pass(500);
	check(!gone.status && late.status == -EKEYREVOKED && !raftblk_keys_are_plain(ring(W1)));
}

REPLICA_TEST(keys_other_disk, "keys: a joiner cannot take over a member by naming its disk")
{
	struct raftblk_change c;
	u64 last;

	with_keys(3);
	last = W1->rep.log.last;
	c = join_of(4, ring(W1)->token[0].key);
	memcpy(c.member.incarnation, W2->super.incarnation, sizeof(c.member.incarnation));
	check(ask(W1, c) == -EKEYREJECTED);
	check(W1->rep.log.last == last && has_key(W1, 2, 2));
}

REPLICA_TEST(keys_once_same_key,
	     "keys: a used token serves no second disk, even with the first one's key")
{
	struct raftblk_change c;

	with_keys(3);
	check(give_token(1, true, CLOCK) == 0 && ask(W1, join_of(4, token(1))) == 0);
	c = join_of(5, token(1));
	memset(c.asker.public_key, W_KEY(4), KEY);
	check(ask(W1, c) == -EKEYREJECTED && W1->rep.raft.config.nr == 4);
}

REPLICA_TEST(keys_first_keys, "keys: a joiner keeps its first keyring while it replays older ones")
{
	const struct raftblk_disk_keys *applied;
	u64 version;
	u32 i;

	with_keys(2);
	for (i = 0; i < 3; i++)
		check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == 0);
	check(ask(W1, join_of(3, ring(W1)->token[0].key)) == 0);
	version = raftblk_keys_version(ring(W1));
	W1->lost_to = 1 << 3;
	start_joiner();
	W3->lost_to = 1 << 1;
	check(same_ring(W1, W3) && W3->rep.keyring.version == version);
	/* It gets all entries but the last one, which has its key. */
	for (i = 1; i < W1->rep.log.last; i++) {
		struct raftblk_entry e = *raftblk_log_entry(&W1->rep.log, i);
		struct raftblk_msg m = {
			.type = RAFTBLK_MSG_APPEND, .from = 1, .to = 3, .term = W1->rep.raft.term,
			.life = W1->rep.raft.recall.life, .index = i - 1, .nr = 1, .ent = &e,
			.log_term = i > 1 ? raftblk_log_entry(&W1->rep.log, i - 1)->term : 0,
			.append.commit = i,
		};

		if (e.bytes) {
			e.payload = world_payload(e.bytes, 0);
			memcpy(e.payload->data, W1->ring + e.pos * 512, e.bytes);
		}
		raftblk_replica_receive(&W3->rep, now, &m);
		pass(10);
		check(same_ring(W1, W3));
	}
	applied = raftblk_sections_content(&W3->rep.applied.sections, RAFTBLK_SECTION_KEYS);
	CHECK(applied && raftblk_keys_version(applied) == version - 1);
	W1->lost_to = 0;
	W3->lost_to = 0;
	check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == 0);
	pass(2000);
	check(raftblk_keys_version(ring(W3)) == version + 1 && same_ring(W1, W3));
}

/* ---- new secrets ---- */

/* Has the keyring of @w one secret more than @old, and none of its tokens? */
static bool is_renewed(const struct world *w, const struct raftblk_disk_keys *old)
{
	u32 i, was = raftblk_keys_number(old);
	const u8 *secret = ring(w)->secret[(was + 1) % RAFTBLK_SECRETS];

	for (i = 0; i < RAFTBLK_TOKENS; i++)
		if (raftblk_keys_find_token(ring(w), old->token[i].key) >= 0)
			return false;
	for (i = 0; i < RAFTBLK_SECRETS; i++)
		if (raftblk_key_same(old->secret[i], secret))
			return false;
	return number(w) == was + 1 && ring(w)->token[0].flags &&
	       raftblk_key_same(old->secret[was % RAFTBLK_SECRETS],
				ring(w)->secret[was % RAFTBLK_SECRETS]);
}

REPLICA_TEST(keys_rotate,
	     "keys: each rotation makes a new secret, ends all tokens, and keeps the keys")
{
	struct raftblk_disk_keys old;
	u32 i;

	with_keys(3);
	world_crash(W3);
	for (i = 0; i < RAFTBLK_SECRETS + 2; i++) {
		check(give_token(1, false, CLOCK) == 0);
		old = *ring(W1);
		check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == 0 && is_renewed(W1, &old));
		check(!memcmp(old.member, ring(W1)->member, sizeof(old.member)));
	}
	world_start(W3);
	pass(2000);
	check(same_ring(W1, W3));
}

REPLICA_TEST(keys_remove,
	     "keys: a removal ends only with a new secret, which that member does not get")
{
	struct raftblk_change c = removal(3);
	struct raftblk_disk_keys old;

	with_keys(3);
	check(give_token(1, false, CLOCK) == 0);
	old = *ring(W1);
	W1->changed = NULL;
	begin(W1, &c);
	while (!W1->changed)
		pass(1);
	check(!c.status && is_renewed(W1, &old) && has_key(W1, 0, 3));
	pass(2000);
	check(same_ring(W1, W2) && W3->rep.log.last <= W1->rep.raft.config.index);
	check(ask(W1, join_of(4, token(1))) == -ENOKEY);
}

REPLICA_TEST(keys_remove_without,
	     "keys: a removal makes no keyring on a volume without the feature")
{
	start_led(3);
	pass(100);
	check(ask(W1, removal(3)) == 0);
	pass(1000);
	check(W1->rep.log.last == W1->rep.raft.config.index && !ring(W1)->version);
}

REPLICA_TEST(keys_remove_new_leader,
	     "keys: the next leader makes the secret that a removal is owed")
{
	struct raftblk_change c = removal(4);
	struct raftblk_disk_keys old;

	with_keys(3);
	check(ask(W1, join_of(4, ring(W1)->token[0].key)) == 0);
	old = *ring(W1);
	leader_dies_after_config(&c);
	check(is_renewed(W2, &old) && has_key(W2, 0, 4) && same_ring(W2, W3));
}

REPLICA_TEST(keys_interrupted,
	     "keys: a learner without a key is not trusted; its removal ends tokens")
{
	struct raftblk_disk_keys old;
	struct raftblk_change c;

	with_keys(3);
	old = *ring(W1);
	c = join_of(4, old.token[0].key);
	leader_dies_after_config(&c);
	check(!raftblk_replica_trusts(&W2->rep, 4, c.asker.public_key, number(W2)));
	check(raftblk_replica_trusts(&W2->rep, 3, W3->params.public_key, 0));
	check(ask(W2, removal(4)) == 0 && is_renewed(W2, &old));
}

REPLICA_TEST(keys_replace, "keys: a replacement brings a new secret when the old member has left")
{
	struct raftblk_disk_keys old;
	struct raftblk_change c;

	with_keys(2);
	old = *ring(W1);
	c = join_of(3, old.token[0].key);
	c.member.replaces = 2;
	check(ask(W1, c) == 0 && number(W1) == 1 && has_key(W1, 2, 2));
	start_joiner();
	pass(5000);
	check(raft_has_left(&W1->rep.raft, 2) && number(W2) == 1);
	check(is_renewed(W1, &old) && has_key(W1, 0, 2) && has_key(W1, 3, 3) && same_ring(W1, W3));
}

static void rescue(u32 members)
{
	struct raftblk_disk_keys old;
	struct raftblk_change c;
	u64 last;
	u32 i;

	with_keys(members);
	old = *ring(W1);
	last = W1->rep.log.last;
	for (i = 1; i <= members; i++)
		world_stop(&world[i]);
	W1->super.listen = (struct raftblk_addr){ 4, 7789, { 1 } };
	for (i = 0; i < 2; i++)
		raftblk_ckpt_alone(&W1->ckpt[i], &W1->super, last);
	memset(W1->params.public_key, W_KEY(8), KEY);
	W1->hold = BIT_ACT(LOG_WRITE);
	world_start(W1);
	c = join_of(5, old.token[0].key);
	begin(W1, &c);
	pass(2000);
	check(raftblk_replica_keys_change(&W1->rep));
	world_release(W1);
	pass(2000);
	check(is_renewed(W1, &old) && has_key(W1, 1, 8) && c.status == -ENOKEY);
	for (i = 1; i <= members; i++)
		check(has_key(W1, 0, i));
}

REPLICA_TEST(keys_rescue, "keys: a rescue brings a new secret, and keeps no old key")
{
	rescue(3);
}

REPLICA_TEST(keys_rescue_alone, "keys: so does the rescue of a volume with one member")
{
	rescue(1);
}

REPLICA_TEST(keys_encrypt, "keys: encrypt=on brings a new secret, but only after encrypt=off")
{
	struct raftblk_change on = keys_op(RAFTBLK_KEYS_ENCRYPT_ON);
	struct raftblk_disk_keys old;
	u64 last;

	with_keys(3);
	check(ask(W1, on) == 0 && number(W1) == 1 && !ring(W1)->flags);
	check(ask(W1, keys_op(RAFTBLK_KEYS_ENCRYPT_OFF)) == 0 && number(W1) == 1);
	check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == 0 && raftblk_keys_are_plain(ring(W3)));
	old = *ring(W1);
	last = W1->rep.log.last;
	W1->changed = NULL;
	begin(W1, &on);
	while (!W1->changed)
		pass(1);
	check(!on.status && !ring(W1)->flags && is_renewed(W1, &old));
	check(W1->rep.log.last == last + 2);
}

/* ---- checkpoints ---- */

static void without_idle_checkpoints(void)
{
	make_all(3);
	for_each_world(w)
		w->params.idle_ckpt_ns = 500000 * MS;
	start_made();
	lead(W1);
	pass(100);
	upgrade_all(RAFTBLK_FEATURES);
}

static u32 number_after_power_cut(struct world *w)
{
	world_crash(w);
	w->cut = true;
	world_start(w);
	return number(w);
}

REPLICA_TEST(keys_checkpoint, "keys: a checkpoint follows a keyring that is the only new entry")
{
	without_idle_checkpoints();
	CHECK(W3->rep.ckpt.applied.index == W1->rep.log.last);
	check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == 0);
	check(number_after_power_cut(W3) == 2);
}

REPLICA_TEST(keys_checkpoint_busy, "keys: a checkpoint follows a keyring that comes during another")
{
	without_idle_checkpoints();
	W3->hold = BIT_ACT(FLUSH);
	check(ask(W1, by_member(1, (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_TUNE, .to = 1, .tune = RAFTBLK_TUNE_READ_MODE })) == 0);
	CHECK(world_held(W3, RAFTBLK_ACT_FLUSH, 0) >= 0);
	check(ask(W1, keys_op(RAFTBLK_KEYS_ROTATE)) == 0 && number(W3) == 2);
	world_release(W3);
	pass(200);
	check(number_after_power_cut(W3) == 2);
}
