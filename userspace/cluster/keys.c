// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../module/command.h"
#include "../module/features.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "../view/status.h"
#include "arrival.h"
#include "ask.h"
#include "attached.h"
#include "keys.h"

#define SETTLE_MS	5000	/* for a change of the key that is under way */

static bool is_settled(struct nl_volume *vol, const void *unused)
{
	(void)unused;
	return !vol->keys_changing;
}

static int keys_change(const struct target *t, struct raftblk_change *c)
{
	if (!features_may_ask(t->vol, RAFTBLK_FEATURE_KEYS))
		return fail(REFUSED(NOT_UPGRADED), "%s: " ASK_NOT_UPGRADED, t->name);
	c->kind = RAFTBLK_CHANGE_KEYS;
	return target_change(t, c);
}

int keys_rotate(const struct target *t)
{
	struct raftblk_change c = { .keys_op = RAFTBLK_KEYS_ROTATE };

	return keys_change(t, &c);
}

int keys_parse_encrypt(const char *text, bool *encrypt)
{
	*encrypt = !strcasecmp(text, "on") || !strcasecmp(text, "yes");
	if (!*encrypt && strcasecmp(text, "off") && strcasecmp(text, "no"))
		return fail(EXIT_USAGE, "encrypt is on or off, not '%s'", text);
	return EXIT_OK;
}

int keys_set_encrypt(const struct target *t, bool encrypt)
{
	struct raftblk_change c = {
		.keys_op = encrypt ? RAFTBLK_KEYS_ENCRYPT_ON : RAFTBLK_KEYS_ENCRYPT_OFF,
	};
	int ret = keys_change(t, &c);

	if (!ret && !encrypt)
		fprintf(stderr, "%s is no longer encrypted: whoever can read or change packets between its "
			"members can read or change its data.\n", t->name);
	return ret;
}

int keys_plain_token(struct target *t, struct token *token)
{
	int ret;

	arrival_await(t->nl, &t->group, SETTLE_MS, is_settled, NULL);
	ret = target_refresh(t) ?: attached_refuse(t->vol);
	if (ret)
		return ret;
	if (t->vol->keys_changing)
		fprintf(stderr, "The key of %s changes as soon as there is a majority. This token ends then.\n",
			t->name);
	else if (t->vol->keys_version && !own_is(t->vol, RUNNING))
		fprintf(stderr, "This member no longer follows %s, so this token may have ended. Another "
			"member prints the present one.\n", t->name);
	return nl_fail(t->nl, t->name, member_token(t->nl, &t->group, token, NULL));
}

int keys_new_token(const struct target *t, u32 seconds, bool once, struct token *token)
{
	struct raftblk_change c = {
		.keys_op = once ? RAFTBLK_KEYS_TOKEN_ONCE : RAFTBLK_KEYS_TOKEN,
		.seconds = seconds,
	};
	int ret;

	member_parse_hex(t->vol->uuid, token->uuid, sizeof(token->uuid));
	get_random_bytes(token->key, sizeof(token->key));
	memcpy(c.token, token->key, sizeof(c.token));
	ret = keys_change(t, &c);
	explicit_bzero(&c, sizeof(c));
	return ret;
}

static void show_token(const struct raftblk_disk_token *t, u64 now)
{
	u64 end = le64_to_cpu(t->expires);

	printf("a token for %s %s at %s\n",
	       le32_to_cpu(t->flags) & RAFTBLK_TOKEN_ONCE ? "one join" : "any number of joins",
	       end > now ? "is open, and ends" : "has expired", TIME_TEXT(end * 1000000000));
}

/* Those that were made with an end, and are not used up.  Only root learns of them. */
static void show_tokens(const struct target *t)
{
	struct raftblk_secrets s = { 0 };
	u64 now = time(NULL);
	struct token plain;
	u32 shown = 0, places = member_token(t->nl, &t->group, &plain, &s) ? 0 : RAFTBLK_TOKENS;

	for (const struct raftblk_disk_token *k = s.keys.token; k < s.keys.token + places; k++) {
		if (!k->expires || k->used_by)
			continue;
		if (!shown++)
			putchar('\n');
		show_token(k, now);
	}
	if (shown)
		printf("This machine's clock says %s, but the leader's counts. 'raftblk key rotate %s' ends "
		       "all tokens.\n", TIME_TEXT(now * 1000000000), t->name);
	explicit_bzero(&plain, sizeof(plain));
	raftblk_secrets_forget(&s);
}

int keys_list(const struct target *t)
{
	int ret = attached_refuse(t->vol);

	if (ret)
		return ret;
	printf("%-5s %-39s  %s\n", "NODE", "KEY BEGINS WITH", "MACHINE");
	list_for_each(m, status_members(t->vol)) {
		const char *key = m->public_key;

		printf("%-5" PRIu64, m->id);
		for (int at = 0; key[0] && at < 32; at += 4)
			printf(" %.4s", key + at);
		printf("%-*s  %s%s\n", key[0] ? 0 : 40, key[0] ? "" : " unknown", m->host,
		       m->self ? " (this machine)" : "");
	}
	show_tokens(t);
	return EXIT_OK;
}
