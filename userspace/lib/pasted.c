// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/base/port.h"
#include "pasted.h"

int pasted_trim(int argc, char **argv)
{
	char *last = argv[argc - 1];
	size_t len = strlen(last);

	if (!len || last[len - 1] != '\r')
		return argc;
	last[len - 1] = 0;
	return argc - (len == 1);
}

/* In UTF-8, whatever the locale is */
static const char *look_alike(const char *word)
{
	static const struct {
		const char *what;
		const char *signs[6];
	} kinds[] = {
		{ "a typographic dash; type - or -- instead",
		  { "\u2010", "\u2011", "\u2013", "\u2014", "\u2212" } },
		{ "a typographic quotation mark; type ' or \" instead",
		  { "\u2018", "\u2019", "\u201c", "\u201d", "\u201e" } },
		{ "a no-break space; type a plain space instead", { "\u00a0", "\u202f" } },
		{ "an invisible character; type it again", { "\u200b", "\u00ad", "\ufeff" } },
		{ "a carriage return, as in a file that was saved on Windows", { "\r" } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		for (const char *const *sign = kinds[i].signs; *sign; sign++)
			if (strstr(word, *sign))
				return kinds[i].what;
	return NULL;
}

/* The word is not shown, because it may be a token. */
void pasted_explain(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		const char *what = look_alike(argv[i]);

		if (what) {
			fprintf(stderr, "Word %d after 'raftblk' has %s.\n", i, what);
			return;
		}
	}
}
