// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "fstab_file.h"

#define BOM	"\xef\xbb\xbf"

/* mnt_unmangle() would end at the first space that getmntent() has decoded. */
static char *decode(const char *field)
{
	char *text = strndup(field, strcspn(field, "\r"));

	return text ? text_unescape(text) : NULL;
}

static bool copy_fields(struct mntent *to, const struct mntent *from, char *(*copy)(const char *))
{
	*to = *from;
	to->mnt_fsname = copy(from->mnt_fsname);
	to->mnt_dir = copy(from->mnt_dir);
	to->mnt_type = copy(from->mnt_type);
	to->mnt_opts = copy(from->mnt_opts);
	return to->mnt_fsname && to->mnt_dir && to->mnt_type && to->mnt_opts;
}

static void free_fields(struct mntent *m)
{
	free(m->mnt_fsname);
	free(m->mnt_dir);
	free(m->mnt_type);
	free(m->mnt_opts);
}

static bool fstab_add(struct fstab *table, const struct mntent *m, const char *text)
{
	struct fstab_line *l = reallocarray(table->line, table->nr + 1, sizeof(*l));

	if (!l)
		return false;
	table->line = l;
	l = memset(l + table->nr++, 0, sizeof(*l));
	text += strspn(text, " \t");
	text += strcspn(text, " \t");
	text += strspn(text, " \t");
	l->dir_written = strndup(text, strcspn(text, " \t\n"));
	l->dir_libmount = l->dir_written ? decode(l->dir_written) : NULL;
	return l->dir_libmount && copy_fields(&l->read, m, strdup) &&
	       copy_fields(&l->meant, m, decode);
}

/* getmntent() gets one line at a time, because it does not tell how a field was written. */
static bool parse_line(struct fstab *table, char *text)
{
	FILE *f = fmemopen(text, strlen(text), "r");
	const struct mntent *m = f ? getmntent(f) : NULL;

	return f && !fclose(f) && (!m || fstab_add(table, m, text));
}

bool fstab_read(struct fstab *table, const char *path)
{
	FILE *f __fclose = fopen(path, "re");
	char *text = NULL;
	size_t size = 0;
	bool ok = f;

	*table = (struct fstab){ 0 };
	while (ok && getline(&text, &size, f) > 0)
		ok = parse_line(table, text + (strncmp(text, BOM, strlen(BOM)) ? 0 : strlen(BOM)));
	free(text);
	return ok && !ferror(f);
}

void fstab_free(struct fstab *table)
{
	for (struct fstab_line *l = table->line; l < table->line + table->nr; l++) {
		free_fields(&l->read);
		free_fields(&l->meant);
		free(l->dir_written);
		free(l->dir_libmount);
	}
	free(table->line);
}

static void print_field(const char *text, const char *otherwise)
{
	for (const char *c = text[0] ? text : otherwise; *c; c++)
		printf(strchr(" \t\n\\", *c) ? "\\%03o" : "%c", *c);
}

void fstab_print_line(const struct fstab_line *l, const char *more)
{
	print_field(l->meant.mnt_fsname, "none");
	printf(" %s ", l->dir_written);
	print_field(l->meant.mnt_type, "auto");
	putchar(' ');
	print_field(l->meant.mnt_opts, "defaults");
	print_field(more, "");
	printf(" %d %d\n", l->read.mnt_freq, l->read.mnt_passno);
}
