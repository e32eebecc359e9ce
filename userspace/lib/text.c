// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "text.h"

int utf8_length(const char *p)
{
	const unsigned char *c = (const unsigned char *)p;
	int n = c[0] < 0x80 ? 1 : c[0] < 0xe0 ? 2 : c[0] < 0xf0 ? 3 : 4;

	for (int i = 1; i < n; i++) {
		if ((c[i] & 0xc0) != 0x80)
			return 0;
	}
	/* Those that would fit into fewer bytes, surrogates, and what is above the last one */
	if ((n == 2 && c[0] < 0xc2) || (c[0] == 0xe0 && c[1] < 0xa0) ||
	    (c[0] == 0xed && c[1] > 0x9f) || (c[0] == 0xf0 && c[1] < 0x90) ||
	    (c[0] == 0xf4 && c[1] > 0x8f) || c[0] > 0xf4)
		return 0;
	return n;
}

char *utf8_clean(char *text)
{
	for (char *p = text; *p; p += utf8_length(p))
		if (!utf8_length(p))
			*p = '?';
	return text;
}

void text_add(char *text, size_t size, const char *fmt, ...)
{
	size_t used = strlen(text);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text + used, size - used, fmt, ap);
	va_end(ap);
}

char *text_format(char text[PATH_MAX], const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, PATH_MAX, fmt, ap);
	va_end(ap);
	return text;
}

char *text_unescape(char *text)
{
	for (char *at = text; (at = strchr(at, '\\')); at++) {
		if (strspn(at + 1, "01234567") < 3)
			continue;
		*at = (at[1] - '0') << 6 | (at[2] - '0') << 3 | (at[3] - '0');
		memmove(at + 1, at + 4, strlen(at + 4) + 1);
	}
	return text;
}

char *text_trim(char *text)
{
	size_t len = strlen(text);

	while (len && isspace((unsigned char)text[len - 1]))
		text[--len] = 0;
	while (isspace((unsigned char)*text))
		text++;
	return text;
}

#define NAME_RULES(whose) { \
	whose " name cannot be empty", \
	whose " name has only characters of ASCII, and so no accents", \
	whose " name has at most 31 characters", \
	whose " name begins with a letter or a digit", \
	whose " name consists of letters, digits and . _ -", \
}

struct name_rules {
	const char *empty, *ascii, *length, *first, *rest;
};

static const char *broken_rule(const char *name, const struct name_rules *rules)
{
	if (!name[0])
		return rules->empty;
	for (const char *p = name; *p; p++)
		if (!isascii(*p))
			return rules->ascii;
	if (strlen(name) > 31)
		return rules->length;
	if (!isalnum(name[0]))
		return rules->first;
	for (const char *p = name; *p; p++)
		if (!isalnum(*p) && !strchr("._-", *p))
			return rules->rest;
	return NULL;
}

const char *name_problem(const char *name)
{
	return broken_rule(name, &(struct name_rules)NAME_RULES("a volume's"));
}

const char *snapshot_name_problem(const char *name)
{
	return broken_rule(name, &(struct name_rules)NAME_RULES("a snapshot's"));
}
