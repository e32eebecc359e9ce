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

void text_add(char *text, size_t size, const char *fmt, ...)
{
	size_t used = strlen(text);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text + used, size - used, fmt, ap);
	va_end(ap);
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

const char *name_problem(const char *name)
{
	size_t len = strlen(name);

	if (!len)
		return "a volume's name cannot be empty";
	if (len > 31)
		return "a volume's name has at most 31 characters";
	if (!isalnum((unsigned char)name[0]))
		return "a volume's name begins with a letter or a digit";
	for (size_t i = 0; i < len; i++) {
		if (!isalnum((unsigned char)name[i]) && !strchr("._-", name[i]))
			return "a volume's name consists of letters, digits and . _ -";
	}
	return NULL;
}
