// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../kernel/core/base/crc.h"
#include "token.h"

#define TOKEN_PREFIX	"rb1"
#define TOKEN_BYTES	(16 + RAFTBLK_KEY_LEN + 4)
#define TOKEN_FILE_MAX	4096
#define DAMAGED_TOKEN	"the token was changed when it was copied; 'raftblk token' on a member prints one again"

static const char base32[] = "abcdefghijklmnopqrstuvwxyz234567";

char *token_format(const struct token *t, char *buf)
{
	u8 raw[TOKEN_BYTES];
	u32 acc = 0;
	int bits = 0;
	char *p = buf;

	memcpy(raw, t->uuid, 16);
	memcpy(raw + 16, t->key, RAFTBLK_KEY_LEN);
	*(__le32 *)(raw + TOKEN_BYTES - 4) = cpu_to_le32(raftblk_crc(raw, TOKEN_BYTES - 4));
	p += sprintf(p, TOKEN_PREFIX);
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
 * Add @c to the text in @clean, which has TOKEN_TEXT + 1 bytes.  Leave out what mail programs and
 * editors add: line ends, marks of quoting and of byte order, the zeros of UTF-16.
 */
static void token_add(char *clean, unsigned char c)
{
	size_t len = strlen(clean);

	if (c < 128 && isalnum(c) && len < TOKEN_TEXT) {
		clean[len] = tolower(c);
		clean[len + 1] = 0;
	}
}

static bool is_begun(const char *clean)
{
	return !strncmp(clean, TOKEN_PREFIX, strlen(TOKEN_PREFIX));
}

static const char *token_decode(const char *text, struct token *t)
{
	size_t len = strlen(text);
	u8 raw[TOKEN_BYTES];
	u32 acc = 0;
	int bits = 0, n = 0;

	if (len != TOKEN_TEXT - 1 || !is_begun(text))
		return "this is not a token; a token has 87 characters and begins with 'rb1'. 'raftblk "
		       "token' on a member prints the right one";
	for (size_t i = strlen(TOKEN_PREFIX); i < len; i++) {
		const char *digit = strchr(base32, text[i]);

		if (!digit)
			return DAMAGED_TOKEN;
		acc = acc << 5 | (digit - base32);
		bits += 5;
		if (bits >= 8 && n < TOKEN_BYTES) {
			bits -= 8;
			raw[n++] = acc >> bits;
		}
	}
	if (raftblk_crc(raw, TOKEN_BYTES - 4) != le32_to_cpu(*(__le32 *)(raw + TOKEN_BYTES - 4)))
		return DAMAGED_TOKEN;
	memcpy(t->uuid, raw, 16);
	memcpy(t->key, raw + 16, RAFTBLK_KEY_LEN);
	explicit_bzero(raw, sizeof(raw));
	return NULL;
}

const char *token_parse(const char *text, struct token *t)
{
	char clean[TOKEN_TEXT + 1] = "";
	const char *why;

	while (*text)
		token_add(clean, *text++);
	why = token_decode(clean, t);
	explicit_bzero(clean, sizeof(clean));
	return why;
}

const char *token_read(FILE *f, bool typed, struct token *t)
{
	char clean[TOKEN_TEXT + 1] = "";
	size_t before = 0;
	const char *why;
	int c;

	for (int left = TOKEN_FILE_MAX; left && (c = getc(f)) != EOF; left--) {
		size_t len = strlen(clean);

		token_add(clean, c);
		if (c != '\n')
			continue;
		if (len >= TOKEN_TEXT - 1 || (len && !is_begun(clean)) || (typed && len == before))
			break;
		if (typed)
			fputs("\nthe rest of the token: ", stderr);
		before = len;
	}
	why = clean[0] ? token_decode(clean, t) :
	      "no token was given; add --token and what 'raftblk token' prints on a member";
	explicit_bzero(clean, sizeof(clean));
	return why;
}
