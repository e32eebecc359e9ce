// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../kernel/core/base/crc.h"
#include "text.h"
#include "token.h"

#define PREFIX_LEN	3
#define TOKEN_BYTES	(16 + RAFTBLK_KEY_LEN + 4)

/* The prefix says what a token is for, so that the wrong verb can refuse it and name the cause. */
static const struct {
	const char *prefix;
	const char *missing, *not_one, *damaged, *misused;
} kinds[] = {
	[TOKEN_JOIN] = {
		"rb1",
		"no token was given; add --token and what 'raftblk token' prints on a member",
		"this is not a token; a token has 87 characters and begins with 'rb1', with no other "
		"text before it on its line. 'raftblk token' on a member prints the right one",
		"the token was changed when it was copied; 'raftblk token' on a member prints one again",
		"this token is for 'raftblk join', which makes a member with a disk. For a client, run "
		"'raftblk client add' on a member",
	},
	[TOKEN_CLIENT] = {
		"rc1",
		"no token was given; 'raftblk client add' on a member prints one",
		"this is not a client's token; that has 87 characters and begins with 'rc1', with no "
		"other text before it on its line. 'raftblk client add' on a member prints one",
		"the token was changed when it was copied; copy it again from what 'raftblk client add' "
		"has printed",
		"this is a client's token, which is for 'raftblk attach'. For a member, run 'raftblk "
		"token' on a member",
	},
};

static const char base32[] = "abcdefghijklmnopqrstuvwxyz234567";

char *token_format(const struct token *t, enum token_kind kind, char *buf)
{
	u8 raw[TOKEN_BYTES];
	u32 acc = 0;
	int bits = 0;
	char *p = buf;

	memcpy(raw, t->uuid, 16);
	memcpy(raw + 16, t->key, RAFTBLK_KEY_LEN);
	*(__le32 *)(raw + TOKEN_BYTES - 4) = cpu_to_le32(raftblk_crc(raw, TOKEN_BYTES - 4));
	p = stpcpy(p, kinds[kind].prefix);
	for (int i = 0; i < TOKEN_BYTES; i++) {
		acc = acc << 8 | raw[i];
		for (bits += 8; bits >= 5; bits -= 5)
			*p++ = base32[acc >> (bits - 5) & 31];
	}
	if (bits)
		*p++ = base32[acc << (5 - bits) & 31];
	*p = 0;
	explicit_bzero(raw, sizeof(raw));
	return buf;
}

void token_warn(void)
{
	if (isatty(STDOUT_FILENO))
		fputs("Keep the token secret: whoever has it can join the volume, read all of its data "
		      "and change its members.\n", stderr);
}

/*
 * Read a line, and return false if there is none.  Leave out what mail programs and editors add:
 * marks of quoting and of byte order, the zeros of UTF-16.  A comment keeps its '#'.
 * @left: how many bytes may still be read
 */
static bool read_line(FILE *f, char line[TOKEN_TEXT], int *left)
{
	size_t len = 0;
	int c = EOF;

	while ((*left)-- > 0 && (c = getc(f)) != EOF && c != '\n')
		if (c < 128 && (isalnum(c) || (c == '#' && !len)) && len < TOKEN_TEXT - 1)
			line[len++] = tolower(c);
	line[len] = 0;
	return len || c == '\n';
}

static bool begins_as(const char *clean, enum token_kind kind)
{
	return !strncmp(clean, kinds[kind].prefix, PREFIX_LEN);
}

static bool is_begun(const char *clean)
{
	return begins_as(clean, TOKEN_JOIN) || begins_as(clean, TOKEN_CLIENT);
}

static const char *token_decode(const char *text, enum token_kind kind, struct token *t)
{
	size_t len = strlen(text);
	u8 raw[TOKEN_BYTES];
	u32 acc = 0;
	int bits = 0, n = 0;

	if (len != TOKEN_TEXT - 1)
		return kinds[kind].not_one;
	if (!begins_as(text, kind))
		return kinds[!kind].misused;
	for (size_t i = PREFIX_LEN; i < len; i++) {
		const char *digit = strchr(base32, text[i]);

		if (!digit)
			return kinds[kind].damaged;
		acc = acc << 5 | (digit - base32);
		bits += 5;
		if (bits >= 8 && n < TOKEN_BYTES) {
			bits -= 8;
			raw[n++] = acc >> bits;
		}
	}
	if (raftblk_crc(raw, TOKEN_BYTES - 4) != le32_to_cpu(*(__le32 *)(raw + TOKEN_BYTES - 4)))
		return kinds[kind].damaged;
	memcpy(t->uuid, raw, 16);
	memcpy(t->key, raw + 16, RAFTBLK_KEY_LEN);
	explicit_bzero(raw, sizeof(raw));
	return NULL;
}

/* Base 32 has no 1, so the rest of a token that was wrapped never looks like its beginning. */
static const char *read_next(FILE *f, bool typed, enum token_kind kind, struct token *t)
{
	char clean[TOKEN_TEXT] = "", line[TOKEN_TEXT];
	int left = TOKEN_INPUT;
	bool empty = true;
	const char *why;

	while (read_line(f, line, &left)) {
		empty &= !line[0];
		if (is_begun(line))
			strcpy(clean, line);
		else if (clean[0] && line[0] != '#')
			text_add(clean, sizeof(clean), "%s", line);
		if (strlen(clean) == TOKEN_TEXT - 1 || (typed && (!line[0] || !clean[0])))
			break;
		if (typed)
			fputs("\nthe rest of the token: ", stderr);
	}
	why = empty ? kinds[kind].missing : token_decode(clean, kind, t);
	explicit_bzero(clean, sizeof(clean));
	explicit_bzero(line, sizeof(line));
	return why;
}

/* Standard input may have the token for a script's next command, and a pipe may never end. */
static bool has_another(FILE *f, enum token_kind kind, const struct token *first)
{
	long at = f == stdin ? -1 : ftell(f);
	struct token other;
	bool found = false;

	if (at < 0)
		return false;
	while (!found && !feof(f) && !ferror(f) && ftell(f) < at + TOKEN_INPUT)
		found = !read_next(f, false, kind, &other) && memcmp(&other, first, sizeof(other));
	explicit_bzero(&other, sizeof(other));
	fseek(f, at, SEEK_SET);
	return found;
}

const char *token_read(FILE *f, bool typed, enum token_kind kind, struct token *t)
{
	return read_next(f, typed, kind, t) ?: !has_another(f, kind, t) ? NULL :
	       "there are two different tokens; delete the wrong one, or put # before it";
}

const char *token_parse(const char *text, enum token_kind kind, struct token *t)
{
	FILE *f = fmemopen((char *)text, strlen(text), "r");
	const char *why;

	if (!f)
		return kinds[kind].missing;
	/* A buffer would keep a copy of the secret. */
	setbuf(f, NULL);
	why = token_read(f, false, kind, t);
	fclose(f);
	return why;
}
