// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <gcrypt.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/terminal.h"
#include "check.h"

/* In bytes */
struct progress {
	u64 done;
	u64 total;
};

/* Return 0 or -errno.  The data comes from the disk, and does not stay in the page cache. */
static int hash_file(int fd, gcry_md_hd_t hash, struct progress *progress)
{
	static u8 buf[16 * CLUSTER_BYTES];
	ssize_t n;

	posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	for (off_t at = 0; (n = read(fd, buf, sizeof(buf))) > 0; at += n) {
		gcry_md_write(hash, buf, n);
		posix_fadvise(fd, at, n, POSIX_FADV_DONTNEED);
		progress->done += n;
		progress_show("checking", progress->done, progress->total, true);
	}
	return n ? -errno : 0;
}

static int sum_file(int dir, const char *file, char sum[SINK_SUM_TEXT], struct progress *progress)
{
	int err, fd __close = openat(dir, file, O_RDONLY | O_CLOEXEC);
	gcry_md_hd_t hash;

	if (fd < 0)
		return -errno;
	gcry_check_version(NULL);
	if (gcry_md_open(&hash, GCRY_MD_SHA256, 0))
		return -ENOMEM;
	err = hash_file(fd, hash, progress);
	for (int i = 0; i < SINK_SUM_TEXT / 2; i++)
		sprintf(sum + 2 * i, "%02x", gcry_md_read(hash, GCRY_MD_SHA256)[i]);
	gcry_md_close(hash);
	return err;
}

static void set_mark(const struct inventory *inv, struct backup *b, bool marked)
{
	const char *name = MARK_NAME(b->file, &b->label);
	int fd __close = -1;

	if (marked == b->marked)
		return;
	b->marked = marked;
	progress_end();
	if (marked)
		fd = openat(inv->dir, name, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (marked && fd < 0)
		fprintf(stderr, "Warning: cannot write %s/%s: %m. So give --full to the next backup there.\n",
			inv->path, name);
	else if (!marked && unlinkat(inv->dir, name, 0))
		fprintf(stderr, "Warning: cannot remove %s/%s: %m\n", inv->path, name);
	else
		fsync(inv->dir);
}

static void check_file(const struct inventory *inv, struct backup *b, struct progress *progress)
{
	char sum[SINK_SUM_TEXT];
	int err = sum_file(inv->dir, b->file, sum, progress);

	b->checked = true;
	if (err)
		snprintf(b->flaw, sizeof(b->flaw), "cannot be read (%s)", strerror(-err));
	else if (strcmp(sum, b->sum))
		strcpy(b->flaw, "is damaged: it does not match its " SUM_SUFFIX);
	/* --keep may have deleted it meanwhile. */
	if (err != -ENOENT)
		set_mark(inv, b, b->flaw[0]);
}

static bool needs_check(const struct backup *b)
{
	return !b->checked && !b->flaw[0];
}

static void check_range(const struct inventory *inv, struct backup *first, struct backup *end)
{
	struct progress progress = { 0 };

	for (struct backup *b = first; b < end; b++)
		progress.total += needs_check(b) ? b->label.file_bytes : 0;
	for (struct backup *b = first; b < end; b++)
		if (needs_check(b))
			check_file(inv, b, &progress);
	progress_end();
}

void check_all(const struct inventory *inv)
{
	check_range(inv, inv->backup, inv->backup + inv->nr);
}

void check_one(const struct inventory *inv, struct backup *b)
{
	check_range(inv, b, b + 1);
}

void check_chain(const struct inventory *inv, struct backup *top)
{
	struct backup *first = top;

	while (!first->flaw[0] && first->below)
		first = first->below;
	if (!first->flaw[0])
		check_range(inv, first, top + 1);
}

bool check_has_marked(int dir, const char *file)
{
	int fd __close = openat(dir, file, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char backing[BACKING_NAME];
	struct label l;

	return fd >= 0 && !qcow2_read_head(fd, &l, backing) &&
	       !faccessat(dir, MARK_NAME(file, &l), F_OK, 0);
}
