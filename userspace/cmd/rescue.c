// SPDX-License-Identifier: GPL-2.0
/*
 * rescue: make a new volume from the only copy that is left.
 *
 * The new volume has another UUID and another key, so no old member can ever come back into it.
 */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/address.h"
#include "../cluster/ask.h"
#include "../disk/dump.h"
#include "../disk/first.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../cluster/member.h"
#include "../lib/systemd.h"
#include "../lib/tool.h"

#define LOOK	"-look"		/* also in 60-raftblk.rules */
#define END_MS	10000
#define NEWER	(1ULL << 32)	/* votes, more than a member ever writes; even, to keep the slot */

/**
 * struct find - a member's disk, as it was found
 * @path: the disk that a snapshot was made of
 * @last, @term: the newest entry in its log
 * @end: position at which its log ends
 * @proof: 0, or entries up to this one were on this disk or were promised, and are lost
 * @new_log: the log device is lost, and the new volume gets this one; else NULL
 * @log: the log device that it has, or ""
 * @log_snapshot: a snapshot of that, to be used instead; else NULL
 * @joined: the log has a configuration that the checkpoint does not have yet
 * @newest: the newest one of these
 */
struct find {
	const char *path;
	struct raftblk_super super;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	u64 last;
	u64 term;
	u64 end;
	struct raftblk_point proof;
	const char *new_log;
	char log[RAFTBLK_PATH_LEN];
	const char *log_snapshot;
	bool joined;
	struct raftblk_config newest;
};

static int read_log(const struct device *dev, struct find *f)
{
	struct json_object *log = ring_recover(dev, &f->super, &f->ckpt, &f->vote, false,
					       &f->newest);
	const char *error = j_get(log, "error") ? j_str(log, "error") : NULL;
	int ret = EXIT_OK;

	f->last = j_u64(log, "last_index");
	f->term = j_u64(log, "last_term");
	f->end = j_u64(log, "end_pos");
	f->proof.index = j_u64(log, "proof_index");
	f->proof.term = j_u64(log, "proof_term");
	f->joined = j_u64(log, "config_index");
	if (error)
		ret = fail(EXIT_ERROR, "%s: its log cannot be read: %s. Use the disk of another "
			   "member, or a backup", dev->path, error);
	json_object_put(log);
	return ret;
}

/*
 * Is it blank?  --force is always needed with a new log, so it must not stand for this as well.  An
 * earlier attempt that was broken off may have made it the log of a volume that never was.
 */
static int check_new_log(const struct device *log, const struct raftblk_super *s)
{
	struct raftblk_super old;
	const char *why;
	int copy, err = device_super(log, &old, &copy, &why);

	if (!err && raftblk_super_is_log(&old) && memcmp(old.uuid, s->uuid, sizeof(old.uuid)) &&
	    !memcmp(old.other, s->incarnation, sizeof(old.other)))
		return EXIT_OK;
	return first_refuse(log) ?: device_check_blank(log, false);
}

/* The log device is lost.  What was only there is lost, too, but the data area is not. */
static int open_new_log(struct device *dev, const struct find *f)
{
	char old[RAFTBLK_PATH_LEN];
	int ret = home_find_log(dev->path, false, old, sizeof(old));

	if (ret != EXIT_NO_LOG)
		return ret ? ret : fail(EXIT_USAGE, "leave out --log-device, because the log of %s is "
					"not lost", dev->path);
	ret = device_open_log(dev, f->new_log, true);
	if (!ret)
		ret = check_new_log(dev->log, &f->super);
	if (!ret)
		ret = format_check_log(dev->log, &f->super);
	return ret;
}

static int open_log(struct device *dev, bool write, const struct find *f)
{
	int ret;

	if (f->log_snapshot)
		return device_open_log(dev, f->log_snapshot, write);
	if (f->new_log)
		return open_new_log(dev, f);
	ret = home_open_log(dev, write);
	if (ret == EXIT_NO_LOG)
		fprintf(stderr, "If %s is the only copy that is left, add --log-device with a blank device. "
			"Writes that\nwere only in the lost log are missing then.\n", dev->path);
	return ret;
}

static int read_disk(struct device *dev, bool write, struct find *f)
{
	const char *why = NULL;
	int copy, err = device_super(dev, &f->super, &copy, &why);
	int ret;

	if (err)
		return fail(EXIT_ERROR, "%s: %s%s", dev->path, err == -ENODATA ?
			    "this is not a member of a raftblk volume" : why,
			    err == -EBADMSG ? ". Use the disk of another member, or a backup" : "");
	ret = first_refuse(dev) ?: home_refuse_log(dev->path, &f->super);
	if (!ret)
		ret = open_log(dev, write, f);
	if (!ret)
		ret = format_slots(dev, f->super.uuid, &f->vote, &f->ckpt);
	if (!ret)
		ret = read_log(dev, f);
	if (f->new_log && !f->proof.index)
		f->proof = (struct raftblk_point){ f->last + 1, f->vote.term };
	return ret;
}

/* Is the data that of no single moment? */
static bool is_mixture(const struct find *f)
{
	return f->proof.index || (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE);
}

static bool needs_nobody(const struct find *f)
{
	int slot = raftblk_config_find(&f->ckpt.applied.config, f->super.node_id);

	return slot >= 0 && !f->joined &&
	       raftblk_config_quorum(&f->ckpt.applied.config, 1U << slot);
}

/* Which other member is known to have had the newest entry?  NULL: none had a newer one. */
static const struct raftblk_promise *who_had_more(const struct find *f)
{
	const struct raftblk_promise *best = NULL;
	u64 term = f->term, index = f->last;

	for (int i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		const struct raftblk_promise *p = &f->ckpt.promise[i];

		if (!p->id || p->log_term < term || (p->log_term == term && p->index <= index))
			continue;
		best = p;
		term = p->log_term;
		index = p->index;
	}
	return best;
}

/* How much of the data was still to be copied from the others? */
static u64 bytes_to_copy(const struct find *f)
{
	u64 chunk = min(f->super.extent_sectors, (u32)RAFTBLK_CHUNK_SECTORS);
	u64 end = f->ckpt.applied.volume_sectors, sectors = 0;

	for (int i = 0; i < RAFTBLK_TODO_RANGES; i++) {
		const struct raftblk_range *r = &f->ckpt.todo[i];

		sectors += min(min(r->to, end) * chunk, end) - min(min(r->from, end) * chunk, end);
	}
	return min(sectors, end) * 512;
}

static void show_missing(const struct find *f)
{
	const struct raftblk_promise *p = who_had_more(f);
	u32 lost = raftblk_lost_count(&f->ckpt.lost);
	char size[16];

	if (needs_nobody(f) && !is_mixture(f) && !lost) {
		puts("Missing:      nothing, because this member needs no other one");
		return;
	}
	puts("May be missing:");
	if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE && bytes_to_copy(f))
		printf("  - up to %s of data: this member was still copying it from the others, so its\n"
		       "    data is a mixture of old and new blocks\n",
		       format_size(bytes_to_copy(f), size));
	else if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE)
		puts("  - the newest writes: this member was still getting them from the others, so its\n"
		     "    data is a mixture of old and new blocks");
	if (f->proof.index)
		puts("  - writes that this member had stored, but that are no longer on its disks; its data\n"
		     "    may be a mixture of old and new blocks");
	if (f->vote.term > f->term)
		printf("  - writes of a newer leader: there was an election in term %" PRIu64 ", but this member\n"
		       "    has only writes up to term %" PRIu64 "\n", f->vote.term, f->term);
	if (p && p->index > f->last)
		printf("  - at least %" PRIu64 " log entries: node %u had entry %" PRIu64 " of term %" PRIu64
		       ", which this\n    member does not have\n", p->index - f->last, p->id, p->index,
		       p->log_term);
	else if (p)
		printf("  - writes that node %u had from a later leader (term %" PRIu64 "); how many is not\n"
		       "    known\n", p->id, p->log_term);
	if (lost)
		printf("  - %u blocks of 4 KiB that this member could not read, or not get from the others\n",
		       lost);
	if (!needs_nobody(f))
		puts("  - whatever the other members wrote after their last contact with this one");
}

static void show_find(const struct device *dev, const struct find *f)
{
	char size[16], time[TIME_TEXT];

	printf("%s is the disk of node %u of volume '%s' (%s).\n", dev->path, f->super.node_id,
	       f->super.name, format_size(f->ckpt.applied.volume_sectors * 512, size));
	printf("Newest entry: term %" PRIu64 ", entry %" PRIu64 "\n", f->term, f->last);
	if (f->ckpt.heard_at)
		printf("Last contact: %s or later, by the clock of its machine\n",
		       format_time(f->ckpt.heard_at, time));
	else
		puts("Last contact: unknown");
	printf("Data:         %s\n", is_mixture(f) ? "A MIXTURE of old and new" :
	       raftblk_lost_count(&f->ckpt.lost) ? "complete except for missing blocks" : "complete");
}

static bool ask_member(const struct find *f, const struct raftblk_member *m)
{
	char addr[ADDRESS_TEXT];
	const char *why;
	bool up;

	printf("  - node %u at %s: ", m->id, address_format(&m->addr, addr));
	fflush(stdout);
	up = ask_is_up(&f->super, &m->addr, &why);
	puts(up ? "IT IS UP" : why);
	return up;
}

/* Does this configuration have members besides this one? */
static bool has_others(const struct raftblk_config *c, const struct find *f)
{
	return c->nr > (raftblk_config_find(c, f->super.node_id) >= 0);
}

/*
 * Look for the other members.  Some may have joined after the last checkpoint, and some may have
 * been removed since.  Return how many are up.
 */
static u32 ask_others(const struct find *f)
{
	const struct raftblk_config *old = &f->ckpt.applied.config, *new = &f->newest;
	u32 up = 0;

	if (has_others(old, f) || has_others(new, f))
		puts("Other members:");
	for (u32 i = 0; i < new->nr; i++) {
		if (new->member[i].id != f->super.node_id)
			up += ask_member(f, &new->member[i]);
	}
	for (u32 i = 0; i < old->nr; i++) {
		if (old->member[i].id != f->super.node_id &&
		    raftblk_config_find(new, old->member[i].id) < 0)
			up += ask_member(f, &old->member[i]);
	}
	return up;
}

static int check_data(const struct device *dev, const struct find *f)
{
	return f->super.data_sectors ? EXIT_OK :
	       fail(EXIT_ERROR, "%s is the disk of a witness, which has no data; use the disk of "
		    "another member", dev->path);
}

/* Would a new volume be the wrong answer? */
static int check_find(const struct device *dev, const struct find *f, bool force)
{
	const char *name = f->super.name;
	int ret = check_data(dev, f);

	if (ret)
		return ret;
	if (needs_nobody(f) && !is_mixture(f))
		return fail(EXIT_ERROR, "nothing has to be rescued, because this member needs no other one; "
			    "run 'raftblk up %s'", dev->path);
	if (ask_others(f))
		return fail(EXIT_ERROR, "nothing was done, because another member is up. See 'raftblk "
			    "status %s' there. Only if the volume cannot go on, and this copy is the "
			    "better one, run 'raftblk down %s' there, and then this command again", name, name);
	if (is_mixture(f) && !force)
		return fail(EXIT_ERROR, "nothing was done, because the data is a mixture of old and new: "
			    "files and filesystem may be damaged. If there is no better copy and no "
			    "backup, add --force");
	return EXIT_OK;
}

static int confirm(const struct find *f)
{
	bool others = has_others(&f->ckpt.applied.config, f) || has_others(&f->newest, f);

	return confirm_name(others ?
			    "\nThis makes a NEW VOLUME from this copy. The members above can never come back "
			    "into it,\nand what is missing here is lost for good. If the disk of one of them "
			    "still works,\nbring that member up instead." :
			    "\nThis makes a NEW VOLUME from this copy. What is missing here is lost for good.",
			    "volume", f->super.name);
}

/*
 * Behind the end of a damaged log there are remains, which the new volume would take for lost
 * entries again.  While this is still the old member, it has to know without them what it lost.
 */
static int bury_lost(const struct device *dev, struct find *f)
{
	int ret;

	f->ckpt.proof = f->proof;
	f->ckpt.retain_pos = f->ckpt.replay_pos;
	f->ckpt.retain_prev_crc = f->ckpt.replay_prev_crc;
	ret = format_ckpt(dev, &f->super, &f->ckpt);
	if (!ret)
		ret = format_cut_log(dev, &f->super, f->end,
				     f->ckpt.replay_pos + f->super.ring_sectors);
	if (!ret)
		ret = read_log(dev, f);
	f->ckpt.durable_pos = min(f->ckpt.durable_pos, f->end);
	f->vote.durable_pos = min(f->vote.durable_pos, f->end);
	return ret;
}

static int make_new(const struct device *dev, struct find *f)
{
	int ret = f->proof.index ? bury_lost(dev, f) : EXIT_OK;

	if (ret)
		return ret;
	/* No copy from before the rescue may count as newer, even if it has often started since. */
	f->vote.generation += NEWER;
	random_uuid(f->super.uuid);
	random_bytes(f->super.key, sizeof(f->super.key));
	home_here(dev->path, &f->super.home);
	raftblk_ckpt_alone(&f->ckpt, &f->super, f->last);
	if (f->new_log || f->log_snapshot)
		ret = format_new_log(dev, &f->super);
	return ret ? ret : format_identity(dev, &f->super, &f->vote, &f->ckpt);
}

static int rescue_device(const struct device *dev, const struct args *a, struct find *f)
{
	int ret;

	if (a->opt[OPT_ADDR])
		ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &f->super.listen);
	else
		ret = EXIT_OK;
	if (!ret && !a->opt[OPT_NO_UP])
		ret = member_check_local(&f->super.listen);
	if (!ret && !a->opt[OPT_YES])
		ret = confirm(f);
	return ret ? ret : make_new(dev, f);
}

/* Read the disk, say what is there, and do what was asked for.  Return EXIT_OK or an exit code. */
static int open_disk(const char *path, const struct args *a, struct find *f)
{
	bool look = a->opt[OPT_LOOK], change = !look && !a->opt[OPT_DRY_RUN];
	struct device dev;
	int ret = device_open(&dev, path, change);

	if (ret)
		return ret;
	f->new_log = a->opt[OPT_LOG_DEVICE];
	ret = read_disk(&dev, change, f);
	if (!ret) {
		show_find(&dev, f);
		show_missing(f);
		ret = look ? check_data(&dev, f) : check_find(&dev, f, a->opt[OPT_FORCE]);
	}
	if (!ret && change)
		ret = rescue_device(&dev, a, f);
	if (dev.log)
		snprintf(f->log, sizeof(f->log), "%s", dev.log->path);
	device_close(&dev);	/* module and device mapper need it exclusively */
	return ret;
}

/* ---- the volume that it becomes ---- */

static int bring_up(const char *path, u32 *minor)
{
	struct nl nl;
	int ret = nl_open(&nl, false);

	if (ret)
		return ret;
	ret = member_up(&nl, path, NULL, minor);
	nl_close(&nl);
	return ret;
}

static int up_rescued(const char *path, const char *name)
{
	char device[MEMBER_DEVICE];
	u32 minor;
	int ret = bring_up(path, &minor);

	if (ret)
		fprintf(stderr, "The new volume is on %s; 'raftblk up %s' tries again.\n", path, path);
	else
		printf("The new volume '%s' is up as %s, with this member only.\n"
		       "'raftblk member add %s' prints how another machine joins it.\n", name,
		       member_device(name, minor, device), name);
	return ret;
}

/* The udev rules leave this name alone. */
static void name_look(const struct find *f, char name[RAFTBLK_NAME_LEN])
{
	snprintf(name, RAFTBLK_NAME_LEN, "%.*s" LOOK, (int)(RAFTBLK_NAME_LEN - sizeof(LOOK)),
		 f->super.name);
}

/* The same on a snapshot.  Nobody else can reach it. */
static int up_look(const char *path, struct find *f)
{
	char name[RAFTBLK_NAME_LEN], device[MEMBER_DEVICE];
	struct device dev;
	u32 minor;
	int ret = device_open(&dev, path, true);

	if (ret)
		return ret;
	ret = read_disk(&dev, true, f);
	name_look(f, name);
	memset(f->super.name, 0, sizeof(f->super.name));
	strcpy(f->super.name, name);
	address_parse("127.0.0.1", &f->super.listen);
	if (!ret)
		ret = make_new(&dev, f);
	device_close(&dev);
	if (!ret)
		ret = bring_up(path, &minor);
	if (!ret)
		printf("\nTo look at the data, run 'mount %s DIR'. This does not change %s.\n"
		       "To end this, unmount DIR, and run 'raftblk down %s'.\n",
		       member_device(name, minor, device), f->path, name);
	return ret;
}

/*
 * The device mapper writes changes to a sparse file that has no name.  File, loop device and
 * snapshot go away when the volume is taken down.
 */
static int make_snapshot(const char *disk, const char *what, char snapshot[64])
{
	char real[PATH_MAX], name[32];

	if (!realpath(disk, real))
		return fail(EXIT_ERROR, "%s: %m", disk);
	snprintf(name, sizeof(name), "raftblk" LOOK "%s.%d", what, getpid());	/* udev's rules know it */
	if (systemd_run("set -e; disk='%s' name=%s; changes=$(mktemp \"/var/tmp/$name.XXXXXX\")\n"
			"trap 'rm \"$changes\"' EXIT\n"
			"truncate -s 1T \"$changes\"\n"
			"loop=$(losetup --find --show \"$changes\"); ret=0\n"
			"dmsetup create \"$name\" --table "
			"\"0 $(blockdev --getsz \"$disk\") snapshot $disk $loop N 8\" || ret=$?\n"
			"losetup --detach \"$loop\"; exit $ret", real, name))
		return fail(EXIT_ERROR, "%s: no snapshot could be made; this needs 'dmsetup' and 'losetup', "
			    "and room in /var/tmp", disk);
	snprintf(snapshot, 64, "/dev/mapper/%s", name);
	return EXIT_OK;
}

static void forget_snapshot(const char *snapshot)
{
	if (snapshot[0])
		systemd_run("dmsetup remove --deferred '%s'", snapshot);
}

/* Ctrl-C would leave a snapshot behind, and the disk in use.  So only a child ends at once. */
static void hold_signals(sigset_t *held)
{
	sigemptyset(held);
	sigaddset(held, SIGINT);
	sigaddset(held, SIGTERM);
	sigaddset(held, SIGHUP);
	sigaddset(held, SIGCHLD);
	sigprocmask(SIG_BLOCK, held, NULL);
}

/*
 * The module finishes what the child has asked for.  So the volume may be up, or still come up;
 * without its disk, that fails soon.
 */
static void end_look(const char *path, const struct find *f)
{
	u64 until = now_ms() + END_MS;
	char name[RAFTBLK_NAME_LEN];
	struct nl nl;

	if (!home_in_use(path) || nl_open(&nl, false))
		return;
	name_look(f, name);
	if (member_down(&nl, name, true))
		systemd_run("dmsetup wipe_table '%s'", path);
	for (; home_in_use(path) && now_ms() < until; usleep(100000))
		member_down(&nl, name, true);
	nl_close(&nl);
}

/* It may take long to read a bad disk. */
static int up_in_child(const char *path, struct find *f, const sigset_t *held)
{
	int sig, status, ret;
	pid_t child;

	fflush(stdout);
	child = fork();
	if (!child) {
		sigprocmask(SIG_UNBLOCK, held, NULL);
		ret = up_look(path, f);
		fflush(stdout);
		_exit(ret);
	}
	if (child < 0)
		return fail(EXIT_ERROR, "no process can be started: %m");
	while (!waitpid(child, &status, WNOHANG))
		if (!sigwait(held, &sig) && sig != SIGCHLD)
			kill(child, sig);
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	end_look(path, f);
	return fail(EXIT_ERROR, "interrupted; %s is as it was", f->path);
}

static int look(const char *path, struct find *f)
{
	char snapshot[64] = "", log[64] = "";
	sigset_t held;
	int ret;

	hold_signals(&held);
	ret = make_snapshot(path, "", snapshot);
	if (!ret && f->log[0])
		ret = make_snapshot(f->log, "-log", log);
	f->path = path;
	f->log_snapshot = log[0] ? log : NULL;
	if (!ret)
		ret = up_in_child(snapshot, f, &held);
	forget_snapshot(snapshot);
	forget_snapshot(log);
	return ret;
}

int run_rescue(const struct args *a)
{
	struct find *f = calloc(1, sizeof(*f));
	char name[RAFTBLK_NAME_LEN];
	int ret = open_disk(a->pos[0], a, f);

	if (!ret && a->opt[OPT_LOOK])
		ret = look(a->pos[0], f);
	snprintf(name, sizeof(name), "%s", f->super.name);
	explicit_bzero(f, sizeof(*f));
	free(f);
	if (ret || a->opt[OPT_DRY_RUN] || a->opt[OPT_LOOK])
		return ret;
	if (!a->opt[OPT_NO_UP])
		return up_rescued(a->pos[0], name);
	printf("The new volume '%s' is on %s; 'raftblk up %s' brings it up.\n", name, a->pos[0], a->pos[0]);
	return EXIT_OK;
}
