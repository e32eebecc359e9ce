// SPDX-License-Identifier: GPL-2.0
/*
 * Going down is refused if the volume would stop for another node without this member, unless
 * the machine is shutting down, because nothing may block that.
 *
 * With --unmount, which the systemd unit uses, everybody who uses the volume has time to
 * finish: first on this machine, then on the node that would have to stop.  Each wait has a
 * limit.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cluster/ask.h"
#include "../cluster/attached.h"
#include "../cluster/thin_guard.h"
#include "../disk/mounts.h"
#include "../disk/openers.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../module/command.h"
#include "../module/observe.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "../service/holders.h"
#include "../service/service.h"
#include "../view/health.h"
#include "down.h"

#define POLL_MS		200
#define ASK_MS		500	/* between questions to the leader */
#define NO_QUORUM_MS	10000	/* without a majority, nothing can be written */
#define STUCK_MS	60000	/* with a majority, but without progress */
#define BUSY_MS		10000	/* for a user of the volume that is not a service being stopped */
#define READER_MS	30000	/* see has_brief_readers() */
#define FLUSH_MS	600000	/* for a filesystem that is being unmounted and still writes */
#define NEEDED_MS	30000	/* for the node that has the volume open */
#define CONNECT_MS	5000	/* for a member that has just come up */

/**
 * struct leave - a member that is being taken down
 * @name: name of the volume
 * @device: /dev/raftblkN
 * @is_pool: it is the root of a pool
 * @swap: it is used for swapping; swapoff only reads, so a read is progress as well
 * @for_lock: the node that needs this member holds a lock, and does not write
 * @needy: the name of that node
 * @commit: its newest commit index
 * @reads: how many reads it has done
 * @moved_at: when there was progress, or none was needed
 */
struct leave {
	struct nl *nl;
	const char *name;
	const struct group *group;
	char device[32];
	bool is_pool;
	bool swap;
	bool for_lock;
	char needy[ADDRESS_HOST];
	u64 commit;
	u64 reads;
	u64 moved_at;
};

/* ---- users on this machine ---- */

/* Is there no more progress?  @writes: it is certain that some are waiting. */
static bool is_stuck(struct leave *l, bool writes)
{
	struct nl_volume *vol __put = volume_or_empty(l->nl, l->group);
	u64 now = now_ms(), commit = vol->commit;
	u64 reads = vol->stats.reads;
	bool quorum = vol->quorum;

	/* Without its disk, a member has no log that could move on.  That of a root has no data. */
	if (vol->diskless || vol->shards) {
		commit = vol->stats.writes;
		quorum = vol->diskless ? vol->leader : quorum;
	}
	if (commit != l->commit || (l->swap && reads != l->reads) || (quorum && !writes))
		l->moved_at = now;
	l->commit = commit;
	l->reads = reads;
	return now - l->moved_at > (quorum ? STUCK_MS : NO_QUORUM_MS);
}

/* Run a program that may wait for writes.  Return false if it would wait forever. */
static bool run_program(struct leave *l, char *const argv[])
{
	posix_spawn_file_actions_t quiet;
	pid_t pid;
	int err;

	posix_spawn_file_actions_init(&quiet);
	posix_spawn_file_actions_addopen(&quiet, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
	err = posix_spawnp(&pid, argv[0], &quiet, NULL, argv, environ);
	posix_spawn_file_actions_destroy(&quiet);
	while (!err && !waitpid(pid, NULL, WNOHANG)) {
		if (is_stuck(l, true))
			return false;
		usleep(POLL_MS / 10 * 1000);
	}
	return true;
}

/* Unmount the filesystems on a device and on the devices built on it, if nobody uses them. */
static bool unmount(struct leave *l, const char *name)
{
	char path[300], where[1024];
	struct dirent *e;
	struct stat st;
	bool ok = true;
	DIR *d __closedir = NULL;

	snprintf(path, sizeof(path), "/sys/class/block/%s/holders", name);
	d = opendir(path);
	while (d && ok && (e = readdir(d)))
		ok = e->d_name[0] == '.' || unmount(l, e->d_name);
	snprintf(path, sizeof(path), "/dev/%s", name);
	if (!ok || stat(path, &st))
		return ok;
	if (device_is_mounted(st.st_rdev, where, sizeof(where)))
		return run_program(l, (char *[]){ "umount", "--all-targets", "--recursive", path, NULL });
	l->swap = device_is_swap(st.st_rdev);
	return !l->swap || run_program(l, (char *[]){ "swapoff", path, NULL });
}

/* ---- users on other nodes ---- */

/* By what this machine has last heard: has the shard a majority, but only with this machine? */
static bool seems_needed(struct nl *nl, struct nl_volume *vol, u32 shard)
{
	struct nl_volume *overview __put = NULL;
	u32 voters = 0, others = 0;

	if (shard_overview(nl, vol->name, shard, &overview))
		return false;
	list_for_each(h, overview->holders) {
		struct nl_member *m = member_find(vol, h->machine);

		if (!(h->flags & RAFTBLK_MEMBER_OLD))
			continue;
		voters++;
		others += h->good && m && !m->has.away && m->id != vol->node_id;
	}
	return others == voters / 2;
}

/* The leader knows best, and sees to it that two machines do not go at the same time. */
static bool copy_is_needed(struct nl *nl, struct nl_volume *vol, u32 shard, struct nl_volume *copy)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_LEAVE, .to = copy->node_id };
	const char *name = vol->name;
	int err;

	if (!copy->quorum || !own_is(copy, RUNNING))
		return false;
	err = ask_change(nl, SHARD_GROUP(name, shard), &c);
	if (!err || err == -EHOSTDOWN)
		return err;
	return seems_needed(nl, vol, shard);
}

/* Would a shard that somebody writes to lose its majority without this machine's copy? */
static bool shards_need_self(struct nl *nl, struct nl_volume *vol)
{
	bool needed = false;

	for (u32 shard = 1; shard <= vol->shards && !needed; shard++) {
		struct nl_volume *copy __put = NULL;

		needed = !shard_copy(nl, vol->name, shard, &copy) &&
			 copy_is_needed(nl, vol, shard, copy);
	}
	return needed;
}

/*
 * Would the volume stop for another node, which has it open or holds a lock?  Return its id, or 0.
 * The leader knows best, but perhaps cannot be asked, for example because its module is older than
 * this tool.
 */
static u64 find_needy(struct leave *l)
{
	struct nl_volume *vol __put = volume_or_empty(l->nl, l->group);
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_LEAVE, .to = vol->node_id };
	u64 writer = member_writer(vol, c.to);
	u64 owner = vol->quorum && own_is(vol, RUNNING) ? writer ?: member_holder(vol, c.to) : 0;
	int err = owner && !raftblk_is_client(c.to) ?
		  ask_change(l->nl, l->group, &c) : 0;

	if (owner && err != -EHOSTDOWN && (!err || !health_needs_vote(vol)) &&
	    (!writer || !shards_need_self(l->nl, vol)))
		owner = 0;
	l->for_lock = !writer;
	member_user(vol, owner, l->needy);
	return owner;
}

/* Wait about @ms until no other node needs this member.  Return the one that still does, or 0. */
static u64 wait_while_needed(struct leave *l, unsigned int ms)
{
	u64 until = now_ms() + ms, needy;

	for (;; usleep(ASK_MS * 1000)) {
		/* A question may take all of the time, and the majority may be gone by then. */
		bool last = now_ms() >= until;

		needy = find_needy(l);
		if (!needy || last)
			return needy;
	}
}

static int refuse_if_needed(struct leave *l)
{
	u64 owner = systemd_state() & SYSTEMD_GOES_DOWN ? 0 : wait_while_needed(l, CONNECT_MS);

	if (!owner)
		return 0;
	if (l->for_lock) {
		snprintf(l->nl->error, NL_ERROR_MAX, "without this member there is no majority, and a "
			 "command would be killed on %s, which holds a lock; wait until 'raftblk status' "
			 "shows no lock, or use --force", l->needy);
		return -EBUSY;
	}
	snprintf(l->nl->error, NL_ERROR_MAX, "without this member there is no majority, and I/O "
		 "would stop on %s, which has the volume open; close the volume there first, or use "
		 "--force", l->needy);
	return -EBUSY;
}

/* The volumes of a pool share that time. */
static void wait_for_owner(struct leave *l)
{
	static bool has_waited;
	u64 owner = has_waited ? 0 : find_needy(l);

	if (!owner)
		return;
	fprintf(stderr, "%s: %s %s, and has no majority without this member. Waiting up to %d s "
		"until the %s there.\n", l->name, l->needy,
		l->for_lock ? "holds a lock" : "has the volume open", NEEDED_MS / 1000,
		l->for_lock ? "lock is released" : "volume is closed");
	has_waited = wait_while_needed(l, NEEDED_MS);
}

/* ---- the command ---- */

/* Put together an error message that also says who uses the volume, or how to find out. */
static int name_user(struct leave *l, const char *why, const char *advice)
{
	const char *service = service_state(l->name);
	char who[200];

	if (service && !strcmp(service, "runs")) {
		snprintf(l->nl->error, NL_ERROR_MAX, "its service runs here; first run 'raftblk service "
			 "pause %s', which leaves the service to other machines", l->name);
		return -EBUSY;
	}

	if (holders_exist(l->name)) {
		snprintf(l->nl->error, NL_ERROR_MAX, "a command runs under a lock on this machine, and "
			 "would be killed; end it first. 'raftblk status %s' names the lock", l->name);
		return -EBUSY;
	}
	device_openers(l->device, who, sizeof(who));
	if (!who[0])
		snprintf(who, sizeof(who), "no process has it open, but perhaps a driver such as an iSCSI or NVMe target");
	snprintf(l->nl->error, NL_ERROR_MAX, "%s: %s%s", why, who, advice);
	return -EBUSY;
}

/*
 * udev reads the device after each change of it, such as a new leader.  Status, the metrics and the
 * mail read a pool's root at any time.  These reads end after a while, even without a majority.
 */
static bool has_brief_readers(const struct leave *l)
{
	return l->is_pool || !access("/run/udev/queue", F_OK);
}

/* A command under a lock uses the volume, too. */
static int down_if_unused(struct leave *l)
{
	return holders_exist(l->name) ? -EBUSY : member_down(l->nl, l->group, false);
}

static int leave_now(struct leave *l)
{
	u64 until = now_ms() + READER_MS;
	int err;

	while ((err = down_if_unused(l)) == -EBUSY && has_brief_readers(l) && now_ms() < until)
		usleep(POLL_MS * 1000);
	return err != -EBUSY ? err :
	       name_user(l, "the device is open", "; first unmount or close it. With --force the volume is "
			 "taken down at once, and data that was not synced yet is lost");
}

/*
 * The volume is still in use.  That must not block a machine that is shutting down.
 * @stuck: writes do not complete, so nobody can finish
 */
static int give_up(struct leave *l, bool goes_down, bool stuck)
{
	/* Perhaps nobody has it open, as when all members shut down. */
	int err = stuck ? down_if_unused(l) : -EBUSY;

	if (err != -EBUSY)
		return err;
	if (stuck)
		snprintf(l->nl->error, NL_ERROR_MAX, "the volume is still in use, and no write has "
			 "completed for a while; 'raftblk status %s' says whether I/O waits", l->name);
	else
		name_user(l, "the volume is still in use", "");
	if (!goes_down)
		return -EBUSY;
	fprintf(stderr, "%s: %s. The machine is shutting down, so the volume is taken down now. Data that was "
		"not synced yet is lost.\n",
		l->name, l->nl->error);
	return member_down(l->nl, l->group, true);
}

/* Is it worth waiting for the users of the volume?  @since: when the wait began. */
static bool may_end(struct leave *l, u64 since)
{
	char where[1024];
	u64 now = now_ms();
	struct stat st;

	if (now < since + BUSY_MS)
		return true;
	if (stat(l->device, &st) || device_is_mounted(st.st_rdev, where, sizeof(where)))
		return false;
	/* A filesystem that is being unmounted is not in the list of mounts, but still writes. */
	return !is_stuck(l, true) && now < l->moved_at + BUSY_MS && now < since + FLUSH_MS;
}

static int leave_volume(struct leave *l)
{
	u64 since = 0;

	l->moved_at = now_ms();
	for (;; usleep(POLL_MS * 1000)) {
		unsigned int state = systemd_state();
		bool goes_down = state & SYSTEMD_GOES_DOWN;
		int err;

		if (state & SYSTEMD_ENDS_OTHERS) {
			if (is_stuck(l, false))
				return give_up(l, goes_down, true);
			continue;
		}
		if (!unmount(l, basename(l->device)))
			return give_up(l, goes_down, true);
		if (goes_down)
			wait_for_owner(l);
		err = down_if_unused(l);
		if (err != -EBUSY)
			return err;
		since = since ? since : now_ms();
		if (!may_end(l, since))
			return give_up(l, goes_down, false);
	}
}

static int take_down(struct nl *nl, struct nl_volume *vol, enum down_mode mode, bool for_long)
{
	struct leave l = {
		.nl = nl, .name = vol->name, .group = GROUP_OF(vol), .is_pool = vol->is_pool,
	};
	bool force = mode == DOWN_FORCE;
	int err = 0;

	snprintf(l.device, sizeof(l.device), "/dev/raftblk%" PRIu64, vol->minor);
	if (member_is_client(vol) && !vol->has.pool)
		attached_renew(nl, l.name);
	/* The thin pool may be the cause.  Once that is closed, its status no longer shows it. */
	if (observe_error(vol) == -EIO)
		thin_guard_look(nl, vol);
	if (!force && for_long)
		err = refuse_if_needed(&l);
	if (!err)
		err = force ? member_down(nl, l.group, true) :
		      mode == DOWN_UNMOUNT ? leave_volume(&l) : leave_now(&l);
	if (err)
		return nl_fail(nl, l.name, err);
	if (nl->error[0])
		fprintf(stderr, "%s: %s\n", l.name, nl->error);
	return EXIT_OK;
}

int down_volume(struct nl *nl, struct nl_volume *vol, enum down_mode mode)
{
	return take_down(nl, vol, mode, true);
}

int down_device(struct nl *nl, struct nl_volume *vol, enum down_mode mode)
{
	return take_down(nl, vol, mode, false);
}
