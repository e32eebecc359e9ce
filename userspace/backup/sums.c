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

/* Return its length, or -errno. */
static ssize_t read_text(int dir, const char *name, char text[SUMS_TEXT])
{
	int fd __close = openat(dir, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	ssize_t len = fd < 0 ? -1 : read(fd, text, SUMS_TEXT - 1);

	text[max(len, 0)] = 0;
	return len < 0 ? -errno : len;
}

/* Release 0.3 wrote only the first line. */
static bool fits(const char *text, const char *file, char sum[SINK_SUM_TEXT], const char *below)
{
	char first[SUMS_TEXT];

	if (sscanf(text, "%64[0-9a-f]", sum) != 1 || strlen(sum) != SINK_SUM_TEXT - 1)
		return false;
	sums_text(first, sum, file, "");
	if (strncmp(text, first, strlen(first)))
		return false;
	text += strlen(first);
	return !below || !text[0] || !strcmp(text, below);
}

const char *sums_read(int dir, const char *file, char sum[SINK_SUM_TEXT], char *below)
{
	char name[BACKING_NAME + sizeof(SUM_SUFFIX)], own[SINK_SUM_TEXT], text[SUMS_TEXT];
	ssize_t len;

	snprintf(name, sizeof(name), "%s" SUM_SUFFIX, file);
	len = read_text(dir, name, text);
	if (len < 0)
		return len == -ENOENT ? "has no " SUM_SUFFIX " beside it" :
					"has a " SUM_SUFFIX " that cannot be read";
	if (!fits(text, file, sum, below))
		return "has a " SUM_SUFFIX " that is damaged, or does not fit those before it";
	if (below) {
		sink_sum(text, len, own);
		sums_text(text, own, name, below);
		strcpy(below, text);
	}
	return NULL;
}

int sums_below(const struct base *b, char below[SUMS_TEXT])
{
	char sum[SINK_SUM_TEXT];

	below[0] = 0;
	for (u32 i = b->nr; i--;) {
		const char *why = sums_read(b->dir, b->file[i], sum, below);

		if (why)
			return base_refuse(b, i, why);
	}
	return EXIT_OK;
}
