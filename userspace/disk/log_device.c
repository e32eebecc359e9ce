// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "log_device.h"
#include "scan.h"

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
	struct home_disk d, named;
	const struct raftblk_super *s = &d.super;
	const char *name;
	int nr, best;

	log[0] = 0;
	if (!home_describe(path, &d) || !raftblk_super_log_is_apart(s) || d.self.log)
		return EXIT_OK;
	if (home_describe(s->other_path, &named) && raftblk_super_is_log_of(&named.super, s) &&
	    !named.self.reused[0] && (named.self.at_home || is_file(s->other_path))) {
		snprintf(log, size, "%s", s->other_path);
		return EXIT_OK;
	}
	nr = find_copies(&(struct search){ .s = s }, found);
	if (!nr)
		return tell ? tell_missing(path, s) : EXIT_NO_LOG;
	best = pick_log(path, s, found, nr);
	if (best < 0)
		return EXIT_ERROR;
	/* Of two names for the same device, keep the one that the user knows. */
	name = found[best].path;
	if (same_device(s->other_path, block_number(name)))
		name = s->other_path;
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
	struct copy copies[COPIES_MAX];
	struct home_disk d;

	if (!home_describe(path, &d) || !home_find_twins(&d, copies))
		return EXIT_OK;
	return fail(EXIT_ERROR, "%s and %s both hold node %u of volume '%s', and %s is the log of both. "
		    "Disconnect the one that is a copy, and run this command again", path,
		    copies[0].path, d.super.node_id, d.super.name, log);
}

int home_open_log(struct device *dev, bool write)
{
	static char path[RAFTBLK_PATH_LEN];
	int ret = home_find_log(dev->path, true, path, sizeof(path));

	if (!ret && path[0] && write)
		ret = refuse_shared(dev->path, path);
	return ret || !path[0] ? ret : device_open_log(dev, path, write);
}
