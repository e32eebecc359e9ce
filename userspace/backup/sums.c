// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "sums.h"

#define FILE_BYTES	65536
#define BYTE_ORDER_MARK	"\xef\xbb\xbf"
#define HEX		"%64[0-9a-fA-F]"

/* ---- writing ---- */

static void add_line(char text[SUMS_TEXT], const char *sum, const char *name)
{
	text_add(text, SUMS_TEXT, "%s  %s\n", sum, name);
}

void sums_text(char text[SUMS_TEXT], const char *sum, const char *file)
{
	text[0] = 0;
	add_line(text, sum, file);
}

void sums_links_text(char text[SUMS_TEXT], const char *sum, const char *file,
		     const struct links *below)
{
	char own[SINK_SUM_TEXT];

	sums_text(text, sum, file);
	sink_sum(text, strlen(text), own);
	sums_text(text, own, FORMAT("%s" SUM_SUFFIX, file));
	for (u32 i = below->nr; i--;)
		add_line(text, below->link[i].sum, below->link[i].name);
}

/* ---- lines ---- */

struct line {
	char sum[SINK_SUM_TEXT];
	char name[64];
};

/* sha256sum writes the second form with --tag, and a star before the name with --binary. */
static bool parse_line(const char *text, struct line *l)
{
	if (sscanf(text, " " HEX "%*[ \t*]%63s", l->sum, l->name) != 2 &&
	    sscanf(text, " SHA256 (%63[^)]) = " HEX, l->name, l->sum) != 2)
		return false;
	for (char *c = l->sum; *c; c++)
		*c = tolower(*c);
	if (!strncmp(l->name, "./", 2))
		memmove(l->name, l->name + 2, strlen(l->name) - 1);
	return strlen(l->sum) == SINK_SUM_TEXT - 1;
}

/* Other lines are skipped, so a later release may add some. */
static bool next_line(const char **text, struct line *l)
{
	while (**text) {
		int length = strcspn(*text, "\n");
		bool found = parse_line(FORMAT("%.*s", length, *text), l);

		*text += length + !!(*text)[length];
		if (found)
			return true;
	}
	return false;
}

static bool find_line(const char *text, const char *name, struct line *l)
{
	while (next_line(&text, l))
		if (!strcmp(l->name, name))
			return true;
	return false;
}

/* Does @text expect another .sha256 than the one that @link describes? */
static bool contradicts(const char *text, const struct link *link)
{
	struct line l;

	return find_line(text, link->name, &l) && strcmp(l.sum, link->sum) &&
	       strcmp(l.sum, link->plain);
}

static bool fits(const char *text, const struct links *below)
{
	for (u32 i = 0; i < below->nr; i++)
		if (contradicts(text, &below->link[i]))
			return false;
	return true;
}

/* ---- files ---- */

/* Return its length, or -errno.  Then @text is empty. */
static ssize_t read_text(int dir, const char *name, char text[FILE_BYTES + 1])
{
	int fd __close = openat(dir, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	ssize_t len = fd < 0 ? -1 : read(fd, text, FILE_BYTES);

	text[max(len, 0)] = 0;
	return len < 0 ? -errno : len;
}

/* Read the .sha256 of @file into @text, and describe it in @own.  Return 0 or -errno. */
static int read_own(int dir, const char *file, char text[FILE_BYTES + 1], struct link *own)
{
	char plain[SUMS_TEXT] = "";
	struct line l;
	ssize_t len;

	snprintf(own->name, sizeof(own->name), "%s" SUM_SUFFIX, file);
	len = read_text(dir, own->name, text);
	if (len < 0)
		return len;
	sink_sum(text, len, own->sum);
	if (!strncmp(text, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)))
		memset(text, ' ', strlen(BYTE_ORDER_MARK));
	for (const char *rest = text; next_line(&rest, &l);)
		if (!strcmp(l.name, file) || strstr(l.name, ".qcow2" SUM_SUFFIX))
			add_line(plain, l.sum, l.name);
	sink_sum(plain, strlen(plain), own->plain);
	return 0;
}

const char *sums_read(int dir, const char *file, char sum[SINK_SUM_TEXT], struct links *below)
{
	char text[FILE_BYTES + 1];
	struct link own;
	struct line l;
	int err = read_own(dir, file, text, &own);

	if (err)
		return err == -ENOENT ? "has no " SUM_SUFFIX " beside it" :
					"has a " SUM_SUFFIX " that cannot be read";
	if (!find_line(text, file, &l) || !fits(text, below))
		return "has a " SUM_SUFFIX " that is damaged, or does not fit those before it";
	strcpy(sum, l.sum);
	read_text(dir, LINKS_NAME(file), text);
	if (!contradicts(text, &own) && !fits(text, below))
		return "has a " LINKS_SUFFIX " that is damaged, or does not fit the sums before it";
	if (below->nr < CHAIN_FILES)
		below->link[below->nr++] = own;
	return NULL;
}

bool sums_links_are_stale(int dir, const char *file)
{
	char text[FILE_BYTES + 1];
	struct link own;

	return !read_own(dir, file, text, &own) && read_text(dir, LINKS_NAME(file), text) > 0 &&
	       contradicts(text, &own);
}

int sums_below(const struct base *b, struct links *below)
{
	char sum[SINK_SUM_TEXT];

	below->nr = 0;
	for (u32 i = b->nr; i--;) {
		const char *why = sums_read(b->dir, b->file[i], sum, below);

		if (why)
			return base_refuse(b, i, why);
	}
	return EXIT_OK;
}
