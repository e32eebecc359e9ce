// SPDX-License-Identifier: GPL-2.0
/*
 * Two running copies of one member could each complete a majority.  The other members
 * cannot detect this if the network is split, so a disk stores where it belongs.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "busy.h"
#include "first.h"
#include "format.h"
#include "home.h"
#include "../lib/tool.h"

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

/* ---- identities ---- */

/* FNV-1a of the file's first line, continuing from @hash; 0 if there is none. */
static u64 hash_line(const char *path, u64 hash)
{
	char line[256];

	read_first_line(path, line, sizeof(line));
	if (!line[strspn(line, " ")] || !strcmp(line, "uninitialized"))
		return 0;
	for (const char *p = line; *p; p++)
		hash = (hash ^ (unsigned char)*p) * 0x100000001b3ULL;
	return hash && hash != RAFTBLK_HOME_NOWHERE ? hash : 1;
}

#define HASH_START	0xcbf29ce484222325ULL

/* On a read-only root, systemd makes up an id at each boot, and mounts it. */
static u64 system_identity(void)
{
	struct stat etc, run;

	if (!stat("/etc/machine-id", &etc) && !stat("/run/machine-id", &run) &&
	    etc.st_dev == run.st_dev && etc.st_ino == run.st_ino)
		return 0;
	return hash_line("/etc/machine-id", HASH_START);
}

static u64 device_identity(dev_t rdev)
{
	static const char *const names[] = {
		"dm/uuid", "wwid", "device/wwid", "serial", "device/serial",
	};
	char dir[64], path[128];
	u64 part, hash = 0;

	snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(rdev), minor(rdev));
	snprintf(path, sizeof(path), "%s/partition", dir);
	part = hash_line(path, HASH_START);
	for (size_t i = 0; i < ARRAY_SIZE(names) && !hash; i++) {
		snprintf(path, sizeof(path), "%s/%s%s", dir, part ? "../" : "", names[i]);
		hash = hash_line(path, part ? part : HASH_START);
	}
	return hash;
}

void home_here(const char *path, struct raftblk_home *home)
{
	struct stat st;

	home->system = system_identity();
	home->board = hash_line("/sys/class/dmi/id/product_uuid", HASH_START);
	home->device = !stat(path, &st) && S_ISBLK(st.st_mode) ? device_identity(st.st_rdev) : 0;
}

/* ---- copies on this machine ---- */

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

/*
 * Read the member on a device and how new it is.  Return 0 or -1.  Bypasses the cache,
 * because the module writes below it.
 */
static int read_member(const char *path, struct raftblk_super *s, struct copy *c)
{
	struct device dev = { .path = path, .fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC) };
	u8 *buf = aligned_alloc(4096, HEAD_BYTES);
	struct raftblk_home here;
	struct raftblk_vote v;
	struct raftblk_ckpt k;
	const char *why;
	int ret = -1;

	memset(c, 0, sizeof(*c));
	snprintf(c->path, sizeof(c->path), "%s", path);
	if (dev.fd < 0 || !buf || read_head(&dev, buf))
		goto out;
	if (first_super_decode(s, buf, &why) &&
	    first_super_decode(s, buf + RAFTBLK_SUPER_SECTOR(1) * 512, &why))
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

/**
 * struct search - which devices to look for
 * @s: NULL: all members
 * @self: NULL: the log device of @s; else copies of @s, which is there
 * @rdev: the device of @self
 * @idle: read no device that is in use; it may hang
 */
struct search {
	const struct raftblk_super *s;
	const struct copy *self;
	dev_t rdev;
	bool idle;
};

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
		    (q->idle && has_user(st.st_rdev)) ||
		    read_member(path, &other, &c) || c.in_raid || !is_wanted(q, &other, &c))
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
static int find_copies(const struct search *q, struct copy *copies)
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

/* ---- the log device ---- */

static int tell_missing(const char *path, const struct raftblk_super *s)
{
	return fail(EXIT_NO_LOG, "log device %s of volume '%s' is missing: no disk that can be read "
		    "holds the present log of node %u. Connect the log device, and run 'raftblk up %s'.\n"
		    "If the log device is lost, run 'raftblk member replace %s %u' on another member. It "
		    "prints the command that makes this machine a new member; add --force to that "
		    "command.\nIf no other member is left, 'raftblk help rescue' says what to do.",
		    s->other_path, s->name, s->node_id, path, s->name, s->node_id);
}

/* Of several copies, the original is the one that is where it was made. */
static int pick_log(const char *path, const struct raftblk_super *s, const struct copy *found,
		    int nr)
{
	for (int i = 0; i < nr; i++) {
		if (found[i].at_home)
			return i;
	}
	if (nr > 1)
		fail(EXIT_ERROR, "%s and %s both hold the log for %s (volume '%s'), and raftblk cannot tell "
		     "which of them is a copy. Disconnect the one that you know to be the copy, and run this "
		     "command again", found[0].path, found[1].path, path, s->name);
	return nr > 1 ? -1 : 0;
}

/* In tests. */
static bool is_file(const char *path)
{
	struct stat st;

	return !stat(path, &st) && S_ISREG(st.st_mode);
}

int home_find_log(const char *path, bool tell, char *log, size_t size)
{
	struct copy found[COPIES_MAX];
	struct raftblk_super s, other;
	const char *name;
	struct stat st;
	int nr, best;

	log[0] = 0;
	if (read_member(path, &s, &found[0]) || !raftblk_super_log_is_apart(&s) ||
	    raftblk_super_is_log(&s))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (!read_member(s.other_path, &other, &found[0]) && raftblk_super_is_log_of(&other, &s) &&
	    (found[0].at_home || is_file(s.other_path))) {
		snprintf(log, size, "%s", s.other_path);
		return EXIT_OK;
	}
	nr = find_copies(&(struct search){ .s = &s }, found);
	if (!nr)
		return tell ? tell_missing(path, &s) : EXIT_NO_LOG;
	best = pick_log(path, &s, found, nr);
	if (best < 0)
		return EXIT_ERROR;
	/* Of two names for the same device, keep the one that the user knows. */
	name = found[best].path;
	if (!stat(name, &st) && same_device(s.other_path, st.st_rdev))
		name = s.other_path;
	snprintf(log, size, "%s", name);
	return EXIT_OK;
}

int home_refuse_log(const char *path, const struct raftblk_super *s)
{
	return !raftblk_super_is_log(s) ? EXIT_OK :
	       fail(EXIT_ERROR, "%s holds only the log of node %u of volume '%s'; to bring up this "
		    "member, run 'raftblk up %s'", path, s->node_id, s->name, s->name);
}

/* A copy of the member's device has the same log device, so its log is that of the original. */
static int refuse_shared(const char *path, const char *log)
{
	struct copy self, copies[COPIES_MAX];
	struct raftblk_super s;
	struct stat st;

	if (stat(path, &st) || read_member(path, &s, &self))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (!find_copies(&(struct search){ .s = &s, .self = &self, .rdev = st.st_rdev }, copies))
		return EXIT_OK;
	return fail(EXIT_ERROR, "%s and %s both hold node %u of volume '%s', and %s is the log of both. "
		    "Disconnect the one that is a copy, and run this command again", path,
		    copies[0].path, s.node_id, s.name, log);
}

int home_open_log(struct device *dev, bool write)
{
	static char path[RAFTBLK_PATH_LEN];
	int ret = home_find_log(dev->path, true, path, sizeof(path));

	if (!ret && path[0] && write)
		ret = refuse_shared(dev->path, path);
	return ret || !path[0] ? ret : device_open_log(dev, path, write);
}

/* ---- results ---- */

static int refuse_machine(const char *path, const struct raftblk_super *s)
{
	return fail(EXIT_ERROR, "%s holds node %u of volume '%s', but it was last used by another "
		    "machine or installation, or was replaced by a copy. If two copies ran, acknowledged "
		    "writes could be lost.\n"
		    "To make this machine a new member in its place, run 'raftblk member replace %s %u' "
		    "on another member. It prints the command for this machine; add --force to it.\n"
		    "If no other copy will ever run again, run 'raftblk up %s --force' instead. Add --addr "
		    "ADDR if this machine has another address.\n"
		    "If no other member is left, run 'raftblk rescue %s'.", path, s->node_id, s->name,
		    s->name, s->node_id, path, path);
}

int home_confirm(const char *path)
{
	char warning[600] = "";
	struct raftblk_super s;
	struct copy self;

	if (home_in_use(path) || read_member(path, &s, &self))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (!self.elsewhere || self.in_raid || raftblk_super_is_log(&s))
		return EXIT_OK;
	text_add(warning, sizeof(warning), "%s holds node %u of volume '%s'. It was last used by another "
		 "machine or installation, or was replaced by a copy.\nFrom now on, that member is here. "
		 "If it is ever started anywhere else, ACKNOWLEDGED WRITES CAN BE LOST.", path, s.node_id, s.name);
	return confirm_name(warning, "volume", s.name);
}

static int refuse_copy(const struct raftblk_super *s, const struct copy *self,
		       const struct copy *c, int order)
{
	return fail(EXIT_ERROR, "%s and %s both hold node %u of volume '%s', and %s%s.\n"
		    "Disconnect the copy that you do not want; an older one may lack writes. Or run "
		    "'raftblk up DEV --force' for the one that you want; after that, the other one comes "
		    "up only with --force.", self->path,
		    c->path, s->node_id, s->name, order ? c->path : "", !order ?
		    "it is not known which is newer" : self->vote == c->vote && self->ckpt == c->ckpt ?
		    " is the original" : " is newer");
}

static int store_home(const char *path, const struct raftblk_home *home)
{
	struct device dev;
	int ret = device_open(&dev, path, true);

	if (ret)
		return ret;
	ret = format_settle(&dev, home);
	device_close(&dev);
	return ret;
}

/* Some identities may be unknown now, for example in an initramfs.  Keep those on the disk. */
static void keep_known(struct raftblk_home *here, const struct raftblk_home *disk)
{
	if (disk->system == RAFTBLK_HOME_NOWHERE)
		return;
	here->system = here->system ? here->system : disk->system;
	here->board = here->board ? here->board : disk->board;
}

int home_check(const char *path, bool force)
{
	static const struct raftblk_home nowhere = {
		RAFTBLK_HOME_NOWHERE, RAFTBLK_HOME_NOWHERE, RAFTBLK_HOME_NOWHERE,
	};
	struct copy self, copies[COPIES_MAX];
	struct raftblk_home here;
	struct raftblk_super s;
	int nr, ret = EXIT_OK;
	struct stat st;

	if (stat(path, &st) || home_in_use(path) || read_member(path, &s, &self))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (self.in_raid)
		return fail(EXIT_ERROR, "%s is part of a RAID, which has the member of volume '%s'; assemble "
			    "the RAID, and run 'raftblk up' with the RAID's device", path, s.name);
	ret = home_refuse_log(path, &s);
	if (ret)
		return ret;
	if (self.elsewhere && !force)
		return refuse_machine(path, &s);
	home_here(path, &here);
	nr = find_copies(&(struct search){ .s = &s, .self = &self, .rdev = st.st_rdev }, copies);
	for (int i = 0; i < nr && !ret; i++) {
		int order = home_compare(&self, &copies[i]);

		if (force)
			ret = store_home(copies[i].path, &nowhere);
		else if (order <= 0)
			ret = refuse_copy(&s, &self, &copies[i], order);
	}
	keep_known(&here, &s.home);
	if (!ret && memcmp(&s.home, &here, sizeof(here)))
		ret = store_home(path, &here);
	return ret;
}
