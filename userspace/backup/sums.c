// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "sums.h"

void sums_text(char text[SUMS_TEXT], const char *sum, const char *file, const char *below)
{
	snprintf(text, SUMS_TEXT, "%s  %s\n%s", sum, file, below);
}

/* Return its length, or -1. */
static ssize_t read_text(const struct base *b, const char *name, char text[SUMS_TEXT])
{
	int fd __close = openat(b->dir, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	ssize_t len = fd < 0 ? -1 : read(fd, text, SUMS_TEXT - 1);

	text[max(len, 0)] = 0;
	return len;
}

/* Release 0.3 wrote only the first line. */
static bool fits(const char *text, const char *file, const char *below)
{
	char sum[SINK_SUM_TEXT] = "", whole[SUMS_TEXT], first[SUMS_TEXT];

	if (sscanf(text, "%64[0-9a-f]", sum) != 1 || strlen(sum) != SINK_SUM_TEXT - 1)
		return false;
	sums_text(whole, sum, file, below);
	sums_text(first, sum, file, "");
	return !strcmp(text, whole) || !strcmp(text, first);
}

int sums_below(const struct base *b, char below[SUMS_TEXT])
{
	char name[BACKING_NAME + sizeof(SUM_SUFFIX)], sum[SINK_SUM_TEXT], text[SUMS_TEXT];

	below[0] = 0;
	for (u32 i = b->nr; i--;) {
		ssize_t len;

		snprintf(name, sizeof(name), "%s" SUM_SUFFIX, b->file[i]);
		len = read_text(b, name, text);
		if (len < 0)
			return base_refuse(b, i, "has a " SUM_SUFFIX " that cannot be read");
		if (!fits(text, b->file[i], below))
			return base_refuse(b, i, "has a " SUM_SUFFIX " that is damaged, or does not "
					   "fit those before it");
		sink_sum(text, len, sum);
		sums_text(text, sum, name, below);
		strcpy(below, text);
	}
	return EXIT_OK;
}
