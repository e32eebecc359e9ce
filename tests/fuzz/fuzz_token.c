// SPDX-License-Identifier: GPL-2.0
/*
 * Input: one byte of options, then text.  Bit 0 of the options: the first bytes are the content of
 * a valid token instead, and the rest is XORed into its text.
 */
#include "../../userspace/lib/token.h"
#include "fuzz.h"

#define TEXT_MAX	5000	/* more than token_read() reads */

/* Return true if @text is a token, which is then in @t. */
static bool parse(char *text, size_t size, struct token *t)
{
	FILE *f = size ? fmemopen(text, size, "r") : NULL;
	bool parsed = !token_parse(text, TOKEN_JOIN, t), is_read;
	struct token other;

	if (!f)
		return parsed;
	is_read = !token_read(f, false, TOKEN_JOIN, &other);
	fclose(f);
	/* A short line means the same in a file and as an argument. */
	if (strcspn(text, "\n") == size && size < 4096)
		FUZZ_CHECK(is_read == parsed && (!parsed || !memcmp(t, &other, sizeof(other))));
	return parsed;
}

static void change_valid(const u8 *data, size_t size)
{
	struct token made, t;
	char text[TOKEN_TEXT];
	u32 i, changed = 0;

	memcpy(&made, data, sizeof(made));
	FUZZ_CHECK(strlen(token_format(&made, TOKEN_JOIN, text)) == TOKEN_TEXT - 1);
	for (i = 0; i < TOKEN_TEXT - 1 && sizeof(made) + i < size; i++) {
		text[i] ^= data[sizeof(made) + i];
		changed += !!data[sizeof(made) + i];
	}
	/* One wrong character never makes another token. */
	if (parse(text, TOKEN_TEXT - 1, &t))
		FUZZ_CHECK(changed > 1 || !memcmp(&t, &made, sizeof(t)));
	else
		FUZZ_CHECK(changed);
}

int fuzz_token(const u8 *data, size_t size)
{
	static char text[TEXT_MAX + 1];
	struct token t;

	if (!size-- || size > TEXT_MAX)
		return 0;
	if (*data++ & 1 && size >= sizeof(t)) {
		change_valid(data, size);
		return 0;
	}
	memcpy(text, data, size);
	text[size] = 0;
	parse(text, size, &t);
	return 0;
}

FUZZ_TARGET(fuzz_token)
