// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <linux/kcmp.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/process.h"
#include "../lib/text.h"
#include "busy.h"
#include "claim.h"
#include "openers.h"

/* How long a user may take to leave.  A loop device stays until its last reader has closed it. */
#define WRITER_MS	2000
#define READER_MS	5000
#define PAUSE_US	100000

#define WHO_TEXT	300

/**
 * struct claim - a search for the users of a device
 * @began: in boot_ms() time
 * @locked: another program has a lock on the device.  So each reader may rely on what it reads
 */
struct claim {
	struct opener_search search;
	const struct device *dev;
	struct process self;
	u64 began;
	bool locked;
};

static bool is_udev(const struct process *p)
{
	return strstr(p->name, "udevd") || !strcmp(p->name, "(udev-worker)");
}

/* These look at all disks, and keep nothing of the data.  multipathd never closes a disk. */
static bool is_probe(const struct process *p)
{
	struct process parent;

	return !strcmp(p->name, "raftblk") || !strcmp(p->name, "blkid") ||
	       !strcmp(p->name, "multipathd") || is_udev(p) ||
	       (p->parent && process_read(p->parent, &parent) && is_udev(&parent));
}

/*
 * 'flock DEV raftblk ...' and 'udevadm lock' keep the device open until this command ends, some of
 * them for writing.
 */
static bool is_caller(const struct claim *c, int pid)
{
	struct process p = c->self;

	while (p.parent && p.parent != pid)
		if (!process_read(p.parent, &p))
			return false;
	return p.parent;
}

static bool counts(const struct opener_search *s, int pid, enum use use)
{
	const struct claim *c = container_of(s, struct claim, search);
	struct process p;

	if (pid == c->self.pid)
		return false;
	if (use != USE_MOUNTS && !c->locked && is_caller(c, pid))
		return false;
	if (use > USE_READS || c->locked)
		return true;
	/* Otherwise readers that come one after the other would count as one that stays. */
	return !c->dev->forced && process_read(pid, &p) && p.started <= c->began && !is_probe(&p);
}

static bool holds_flock(int fd)
{
	char line[128];
	bool holds = false;
	FILE *f __fclose = fopen(FORMAT("/proc/self/fdinfo/%d", fd), "re");

	while (f && !holds && fgets(line, sizeof(line), f))
		holds = !strncmp(line, "lock:", 5) && strstr(line, " FLOCK ");
	return holds;
}

/*
 * In '(flock 9; raftblk ... | tee log) 9>DEV', tee inherits the caller's lock as this command does.
 * A program that gets the device as its input or output has it under another number, too.
 */
static bool is_callers_lock(const char *link)
{
	int pid, fd;

	return sscanf(link, "/proc/%d/fd/%d", &pid, &fd) == 2 && fd > STDERR_FILENO &&
	       holds_flock(fd) && !syscall(SYS_kcmp, getpid(), pid, KCMP_FILE, fd, fd);
}

/* QEMU locks a few bytes, even if it only reads.  That also shows from inside of a container. */
static bool is_locked_by_other(int fd)
{
	struct flock all = { .l_type = F_WRLCK };

	if ((fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY)
		return !fcntl(fd, F_OFD_GETLK, &all) && all.l_type != F_UNLCK;
	return fcntl(fd, F_OFD_SETLK, &all) && (errno == EAGAIN || errno == EACCES);
}

/* Name the users, if there are any.  Return how long they may take to leave, or 0. */
static u32 find_users(struct claim *c, char who[WHO_TEXT])
{
	enum use use = USE_NONE;

	c->locked = is_locked_by_other(c->dev->fd);
	if (c->search.rdev && name_loop(c->search.rdev, true, who, WHO_TEXT))
		return WRITER_MS;
	if (c->search.rdev)
		use = name_processes(&c->search, who, WHO_TEXT);
	if (!use && c->locked)
		snprintf(who, WHO_TEXT, "locked by a program such as QEMU ('lslocks' shows more)");
	return c->locked || use > USE_READS ? WRITER_MS : use ? READER_MS : 0;
}

/* Return true, and name them, if users stay.  On a file, only locks count. */
static bool users_stay(const struct device *dev, bool mounts, char who[WHO_TEXT])
{
	struct claim c = {
		{ device_number(dev), mounts, counts, is_callers_lock }, dev, .began = boot_ms()
	};
	u32 wait;

	process_read(0, &c.self);
	for (u64 now = c.began; (wait = find_users(&c, who)); now = boot_ms()) {
		if (now - c.began >= wait)
			return true;
		usleep(PAUSE_US);
	}
	return false;
}

int claim_refuse_users(const struct device *dev)
{
	char who[WHO_TEXT];

	return !users_stay(dev, false, who) ? EXIT_OK :
	       fail(REFUSED(IN_USE), "%s is in use: %s. Nothing was changed; end that use, and run this command "
		    "again", dev->path, who);
}

void claim_tell_users(const struct device *dev)
{
	dev_t rdev = device_number(dev);
	char who[WHO_TEXT] = "";

	if (rdev)
		device_user(rdev, who, sizeof(who));
	if (who[0] || users_stay(dev, true, who))
		printf("%s must not be in use then, but it is now: %s.\n", dev->path, who);
	if (dev->log)
		claim_tell_users(dev->log);
}
