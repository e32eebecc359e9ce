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

static int keys_change(struct nl *nl, const char *volume, struct raftblk_change *c)
{
	struct nl_volume *vol __put = NULL;
	int err = nl_show(nl, volume, &vol);

	if (err)
		return err;
	if (!features_may_ask(vol, RAFTBLK_FEATURE_KEYS))
		return fail(REFUSED(NOT_UPGRADED), "%s: " ASK_NOT_UPGRADED, volume);
	c->kind = RAFTBLK_CHANGE_KEYS;
	err = ask_change(nl, VOLUME_GROUP(volume), c);
	return err ? fail(nl_code(nl, err), "%s: %s", volume, nl->error) : EXIT_OK;
}

int keys_rotate(struct nl *nl, const char *volume)
{
	struct raftblk_change c = { .keys_op = RAFTBLK_KEYS_ROTATE };

	return keys_change(nl, volume, &c);
}

int keys_parse_encrypt(const char *text, bool *encrypt)
{
	*encrypt = !strcasecmp(text, "on") || !strcasecmp(text, "yes");
	if (!*encrypt && strcasecmp(text, "off") && strcasecmp(text, "no"))
		return fail(EXIT_USAGE, "encrypt is on or off, not '%s'", text);
	return EXIT_OK;
}

int keys_set_encrypt(struct nl *nl, const char *volume, bool encrypt)
{
	struct raftblk_change c = {
		.keys_op = encrypt ? RAFTBLK_KEYS_ENCRYPT_ON : RAFTBLK_KEYS_ENCRYPT_OFF,
	};
	int ret = keys_change(nl, volume, &c);

	if (!ret && !encrypt)
		fprintf(stderr, "%s is no longer encrypted: whoever can read or change packets between its "
			"members can read or change its data.\n", volume);
	return ret;
}

int keys_plain_token(struct nl *nl, const char *volume, struct token *t)
{
	struct nl_volume *vol __put = NULL;
	int err;

	arrival_await(nl, volume, SETTLE_MS, is_settled, NULL);
	err = nl_show(nl, volume, &vol) ?: attached_refuse(vol);
	if (err)
		return err;
	if (vol->keys_changing)
		fprintf(stderr, "The key of %s changes as soon as there is a majority. This token ends then.\n",
			volume);
	else if (vol->keys_version && (vol->fault || vol->removed))
		fprintf(stderr, "This member no longer follows %s, so this token may have ended. Another "
			"member prints the present one.\n", volume);
	err = member_token(nl, volume, t, NULL);
	return err ? fail(nl_code(nl, err), "%s: %s", volume, nl->error) : EXIT_OK;
}

int keys_new_token(struct nl *nl, const char *volume, u32 seconds, bool once, struct token *t)
{
	struct raftblk_change c = {
		.keys_op = once ? RAFTBLK_KEYS_TOKEN_ONCE : RAFTBLK_KEYS_TOKEN,
		.seconds = seconds,
	};
	struct nl_volume *vol __put = NULL;
	int ret = nl_show(nl, volume, &vol);

	if (ret)
		return ret;
	member_parse_hex(vol->uuid, t->uuid, sizeof(t->uuid));
	get_random_bytes(t->key, sizeof(t->key));
	memcpy(c.token, t->key, sizeof(c.token));
	ret = keys_change(nl, volume, &c);
	explicit_bzero(&c, sizeof(c));
	return ret;
}

static void show_token(const struct raftblk_disk_token *t, u64 now)
{
	u64 end = le64_to_cpu(t->expires);
	char when[TIME_TEXT];

	printf("a token for %s %s at %s\n",
	       le32_to_cpu(t->flags) & RAFTBLK_TOKEN_ONCE ? "one join" : "any number of joins",
	       end > now ? "is open, and ends" : "has expired", format_time(end * 1000000000, when));
}

/* Those that were made with an end, and are not used up.  Only root learns of them. */
static void show_tokens(struct nl *nl, const char *volume)
{
	struct raftblk_secrets s = { 0 };
	u64 now = time(NULL);
	char when[TIME_TEXT];
	struct token plain;
	u32 shown = 0, places = member_token(nl, volume, &plain, &s) ? 0 : RAFTBLK_TOKENS;

	for (const struct raftblk_disk_token *t = s.keys.token; t < s.keys.token + places; t++) {
		if (!t->expires || t->used_by)
			continue;
		if (!shown++)
			putchar('\n');
		show_token(t, now);
	}
	if (shown)
		printf("This machine's clock says %s, but the leader's counts. 'raftblk key rotate %s' ends "
		       "all tokens.\n", format_time(now * 1000000000, when), volume);
	explicit_bzero(&plain, sizeof(plain));
	raftblk_secrets_forget(&s);
}

int keys_list(struct nl *nl, const char *volume)
{
	struct nl_volume *vol __put = NULL;
	int ret = nl_show(nl, volume, &vol) ?: attached_refuse(vol);

	if (ret)
		return ret;
	printf("%-5s %-39s  %s\n", "NODE", "KEY BEGINS WITH", "MACHINE");
	list_for_each(m, status_members(vol)) {
		const char *key = m->public_key;

		printf("%-5" PRIu64, m->id);
		for (int at = 0; key[0] && at < 32; at += 4)
			printf(" %.4s", key + at);
		printf("%-*s  %s%s\n", key[0] ? 0 : 40, key[0] ? "" : " unknown", m->host,
		       m->self ? " (this machine)" : "");
	}
	show_tokens(nl, volume);
	return EXIT_OK;
}
