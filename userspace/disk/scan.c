// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/random.h"
#include "../port/format_user.h"
#include "busy.h"
#include "device.h"
#include "first.h"
#include "identity.h"
#include "scan.h"
#include "signature.h"

#define HEAD_BYTES	(RAFTBLK_META_SECTORS * 512)	/* superblocks, votes, checkpoints */
#define SCAN_MS		5000

bool home_in_use(const char *path)
{
	int fd = open(path, O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return errno == EBUSY;
	close(fd);
	return false;
}

/* Blocks that cannot be read become zeros, because there are two copies of everything. */
static int read_head(const struct device *dev, u8 *buf)
{
	bool some = false;

	if (!device_read(dev, 0, buf, HEAD_BYTES))
		return 0;
	for (u32 at = 0; at < HEAD_BYTES; at += RAFTBLK_META_BYTES) {
		if (device_read(dev, at, buf + at, RAFTBLK_META_BYTES))
			memset(buf + at, 0, RAFTBLK_META_BYTES);
		else
			some = true;
	}
	return some ? 0 : -EIO;
}

/* Copy B counts only if A is damaged, as in device_super(). */
static int head_super(const u8 *head, struct raftblk_super *s, struct copy *c)
{
	const char *why;
	int err = -1;

	for (int i = 0; i < 2 && err && !c->newer; i++) {
		const struct raftblk_disk_super *d = (void *)(head + RAFTBLK_SUPER_SECTOR(i) * 512);

		err = first_super_decode(s, d, &why);
		c->newer = err == -EOPNOTSUPP;
		if (c->newer)
			memcpy(c->name, d->name, RAFTBLK_NAME_LEN);
	}
	return err;
}

/*
 * Other programs do not know a member's device, and their labels leave one superblock whole.  With
 * two whole ones, whatever libblkid finds is a part of the volume's content.
 */
static void find_reuse(const char *path, const u8 *head, struct copy *c)
{
	struct device dev = { .path = path };
	struct raftblk_super s;
	const char *why;
	int whole = 0;

	for (int i = 0; i < 2; i++)
		whole += !first_super_decode(&s, head + RAFTBLK_SUPER_SECTOR(i) * 512, &why);
	explicit_bzero(&s, sizeof(s));
	if (whole == 2)
		return;
	dev.fd = open(path, O_RDONLY | O_CLOEXEC);
	if (dev.fd >= 0)
		list_signatures(&dev, c->reused, sizeof(c->reused));
	device_close(&dev);
}

int read_member(const char *path, struct raftblk_super *s, struct copy *c)
{
	struct device dev = { .path = path, .fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC) };
	u8 *buf = aligned_alloc(4096, HEAD_BYTES);
	struct raftblk_home here;
	struct raftblk_vote v;
	struct raftblk_ckpt k;
	int ret = -1;

	memset(c, 0, sizeof(*c));
	snprintf(c->path, sizeof(c->path), "%s", path);
	if (dev.fd < 0 || !buf || read_head(&dev, buf))
		goto out;
	if (head_super(buf, s, c))
		goto out;
	for (int i = 0; i < 2; i++) {
		if (!raftblk_vote_decode(&v, s->uuid, buf + RAFTBLK_VOTE_SECTOR(i) * 512))
			c->vote = max(c->vote, v.generation);
		if (!first_ckpt_decode(&k, s, buf + RAFTBLK_CKPT_SECTOR(i) * 512))
			c->ckpt = max(c->ckpt, k.generation);
	}
	home_here(path, &here);
	c->device = here.device;
	c->at_home = here.device && here.device == s->home.device;
	c->node = s->node_id;
	c->first = first_needs_convert(&dev, s);
	c->elsewhere = !c->first && raftblk_home_is_other(&s->home, &here);
	c->replaced = s->home.system == RAFTBLK_HOME_NOWHERE;
	c->in_raid = device_is_raid_part(path, (s->data_start + s->data_sectors) * 512);
	find_reuse(path, buf, c);
	snprintf(c->name, sizeof(c->name), "%s", s->name);
	format_uuid(s->uuid, c->uuid);
	ret = 0;
out:
	if (buf)
		explicit_bzero(buf, HEAD_BYTES);
	free(buf);
	device_close(&dev);
	return ret;
}

int home_compare(const struct copy *a, const struct copy *b)
{
	if (a->vote != b->vote)
		return a->vote > b->vote ? 1 : -1;
	if (a->ckpt != b->ckpt)
		return a->ckpt > b->ckpt ? 1 : -1;
	return a->at_home - b->at_home;
}

/* Is it part of another device, which then shows the same content? */
static bool is_held(const char *name)
{
	char path[300];
	struct dirent *e;
	bool held = false;
	DIR *d;

	snprintf(path, sizeof(path), "/sys/class/block/%s/holders", name);
	d = opendir(path);
	while (d && !held && (e = readdir(d)))
		held = e->d_name[0] != '.';
	if (d)
		closedir(d);
	return held;
}

/* Like the udev rule, leave out devices that never come up automatically. */
static bool is_candidate(const char *name)
{
	static const char *const never[] = { "raftblk", "loop", "ram", "zram", "sr", "fd" };

	for (size_t i = 0; i < ARRAY_SIZE(never); i++) {
		if (!strncmp(name, never[i], strlen(never[i])))
			return false;
	}
	return name[0] != '.' && !is_held(name);
}

/*
 * Is it another device with the same member?  Not the same disk on another path.  A rescue changes
 * the volume's UUID, but not the incarnation.
 */
static bool is_copy(const struct raftblk_super *s, const struct copy *self,
		    const struct raftblk_super *other, const struct copy *c)
{
	return !memcmp(other->incarnation, s->incarnation, 16) &&
	       (!c->device || c->device != self->device) &&
	       other->home.system != RAFTBLK_HOME_NOWHERE;
}

static bool is_wanted(const struct search *q, const struct raftblk_super *other,
		      const struct copy *c)
{
	if (!q->s)
		return !raftblk_super_is_log(other);
	return q->self ? is_copy(q->s, q->self, other, c) : raftblk_super_is_log_of(other, q->s);
}

/* To open it exclusively would tell as well, but keep others from mounting it at that moment. */
static bool has_user(dev_t rdev)
{
	char who[300];

	device_user(rdev, who, sizeof(who));
	return who[0];
}

/* Write all devices that are wanted to @fd. */
static void scan_devices(const struct search *q, int fd)
{
	DIR *d = opendir("/sys/class/block");
	struct stat st, named = { 0 };
	struct dirent *e;

	/* The log may have been put on a kind of device that is left out otherwise. */
	if (q->s && !q->self && stat(q->s->other_path, &named))
		named.st_rdev = 0;
	while (d && (e = readdir(d))) {
		struct raftblk_super other;
		char path[300];
		struct copy c;

		snprintf(path, sizeof(path), "/dev/%s", e->d_name);
		for (char *p = path; (p = strchr(p, '!')); )
			*p = '/';
		if (stat(path, &st) || st.st_rdev == q->rdev ||
		    (!is_candidate(e->d_name) && st.st_rdev != named.st_rdev) ||
		    (q->idle && has_user(st.st_rdev)))
			continue;
		if (read_member(path, &other, &c) ? q->s || !c.newer :
		    c.in_raid || c.reused[0] || !is_wanted(q, &other, &c))
			continue;
		if (write(fd, &c, sizeof(c)) != sizeof(c))
			break;
	}
	if (d)
		closedir(d);
}

/*
 * Close all files but this one, and return its new number.  Otherwise a process that hangs would
 * keep devices in use, and whoever reads the output would wait for it.
 */
static int keep_only(int fd)
{
	int null;

	fd = dup2(fd, STDERR_FILENO + 1);
	null = open("/dev/null", O_RDWR);
	for (int i = 0; i <= STDERR_FILENO; i++)
		dup2(null, i);
	close_range(fd + 1, ~0U, 0);
	return fd;
}

/* Search in a separate process, because a disk that hangs must not keep others from coming up. */
int find_copies(const struct search *q, struct copy *copies)
{
	u64 until = now_ms() + SCAN_MS;
	struct pollfd p;
	int pipes[2], nr = 0;

	if (pipe2(pipes, O_CLOEXEC))
		return 0;
	if (!fork()) {
		scan_devices(q, keep_only(pipes[1]));
		_exit(0);
	}
	close(pipes[1]);
	p = (struct pollfd){ .fd = pipes[0], .events = POLLIN };
	while (nr < COPIES_MAX) {
		u64 now = now_ms();

		if (now >= until || poll(&p, 1, until - now) <= 0) {
			fprintf(stderr, "A device does not answer, so not all devices were searched for "
				"%s%s. Check the disks of this machine; dmesg may say which one does "
				"not answer.\n",
				q->self ? "a copy of " : q->s ? "the log of volume " : "members",
				q->self ? q->self->path : q->s ? q->s->name : "");
			break;
		}
		if (read(pipes[0], &copies[nr], sizeof(copies[nr])) != sizeof(copies[nr]))
			break;
		nr++;
	}
	close(pipes[0]);
	return nr;
}

int home_find(struct copy found[COPIES_MAX], bool idle)
{
	return find_copies(&(struct search){ .idle = idle }, found);
}

void home_show_other(const struct copy *c)
{
	printf("%s holds node %u of volume '%s', but was last used by another machine or installation; "
	       "'raftblk up %s' says what to do\n", c->path, c->node, c->name, c->path);
}
