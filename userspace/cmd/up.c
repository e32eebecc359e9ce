// SPDX-License-Identifier: GPL-2.0
/* up: the member on a device, or all members of this machine. */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../cluster/attached.h"
#include "../cluster/comeback.h"
#include "../cluster/member.h"
#include "../cluster/thin_guard.h"
#include "../disk/advice.h"
#include "../disk/device.h"
#include "../disk/first_tell.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/scan.h"
#include "../disk/super.h"
#include "../disk/ticket.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../lvm/damage.h"
#include "../module/nl.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "../pool/admin/roots.h"
#include "../shard/admin.h"
#include "../site/site.h"
#include "args.h"
#include "verbs.h"

static void show_up(struct nl *nl, const char *name, u32 minor)
{
	struct nl_volume *vol __put = NULL;

	if (!nl_get(nl, name, &vol) && vol->is_pool)
		printf("pool '%s' is up\n", name);
	else if (vol && member_has_flag(member_self(vol), RAFTBLK_MEMBER_WITNESS))
		printf("the witness of volume '%s' is up on this machine. It has no data, so the volume can "
		       "only be used on members with data\n", name);
	else
		printf("volume '%s' is up as %s\n", name, DEVICE_TEXT(name, minor));
}

/* This machine does not have the member's address.  Perhaps none has, after a move. */
static void tell_addresses(const char *path)
{
	struct raftblk_super s;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	struct home_disk d;
	struct device dev __device_close = { .fd = -1 };

	if (home_describe(path, &d))
		fputs(advice_clone(path, &d.super), stderr);
	fprintf(stderr, "If the address of this machine has changed, run 'raftblk up %s --addr ADDR'.\n", path);
	if (device_open(&dev, path, false))
		return;
	if (!super_peek(&dev, &s) && !format_slots(&dev, s.uuid, &vote, &ckpt) &&
	    ckpt.applied.config.nr > 1) {
		fprintf(stderr, "If the addresses of all machines have changed, run this on each of them:\n"
			"  raftblk up %s --addr ", s.name);
		for (u32 i = 0; i < ckpt.applied.config.nr; i++)
			fprintf(stderr, "%s%u=ADDR", i ? "," : "", ckpt.applied.config.member[i].id);
		fputs("\n", stderr);
	}
}

/* The volume that is up on the device @path, or NULL */
static struct nl_volume *volume_on(struct nl *nl, const char *path)
{
	struct stat st;

	return stat(path, &st) ? NULL : device_volume(nl, st.st_rdev);
}

/*
 * udev and Pacemaker may bring up the same member at the same time.  The second one waits here, and
 * then finds it up.  A process that searches a disk that hangs does not inherit such a lock.
 */
static int lock_device(const char *path)
{
	struct stat st;
	int fd;

	if (stat(path, &st))
		return -1;
	fd = run_dir_open(FORMAT("up-%u:%u", major(st.st_rdev), minor(st.st_rdev)), 0600);
	if (fd < 0 || !lockf(fd, F_TLOCK, 0))
		return fd;
	fprintf(stderr, "%s: waiting for another 'raftblk up' of this device\n", path);
	if (lockf(fd, F_LOCK, 0))
		perror(RUN_DIR);
	return fd;
}

/* A disk that was replaced may work again, and its root may have come up first. */
static int choose_root(struct nl *nl, const struct home_disk *d)
{
	struct nl_volume *vol __put = comeback_volume(nl, &d->self);

	if (root_is_old(&d->self)) {
		root_tell_old(&d->self, stderr);
		return fail(REFUSED(NOT_MEMBER), "%s stays down", d->path);
	}
	if (!vol || !root_succeeds(&d->self, vol))
		return EXIT_OK;
	fprintf(stderr, "%s is an old root of the pool '%s', so %s takes its place.\n", vol->path, vol->name,
		d->path);
	/* After the removal, all I/O here fails already. */
	return pool_stop(nl, vol, own_is(vol, REMOVED) ? DOWN_FORCE : DOWN_IF_UNUSED);
}

/* May the member come up?  If @path is a log device that has come back, it becomes the member's. */
static int prepare(struct nl *nl, char path[PATH_MAX], bool force)
{
	struct home_disk d;
	int ret;

	if (!home_read(path, &d))
		return EXIT_OK;
	ret = d.self.reused[0] || home_is_backup(d.rdev) ? EXIT_OK :
	      (raftblk_super_is_pool(&d.super) ? choose_root(nl, &d) : EXIT_OK) ?:
	      comeback_prepare(nl, &d.self, path);
	if (ret || (d.self.log && !home_read(path, &d)))
		return ret;
	return home_check(&d, force);
}

static int start_member(struct nl *nl, const char *device, const struct args *a)
{
	char name[32], path[PATH_MAX];
	u32 minor;
	int ret;

	snprintf(path, sizeof(path), "%s", device);
	ret = prepare(nl, path, a->opt[OPT_FORCE]);
	if (!ret && a->opt[OPT_ADDR])
		ret = member_store_address(path, a->opt[OPT_ADDR]);
	if (ret)
		return ret;
	ret = member_up(nl, path, name, &minor);
	if (!ret)
		show_up(nl, name, minor);
	else if (a->opt[OPT_ADDR])
		fprintf(stderr, "The new address was stored on %s. To try again, run 'raftblk up %s'.\n",
			path, path);
	else if (ret == EXIT_NO_ADDRESS)
		tell_addresses(path);
	return ret;
}

/* What is up on @path may be the root of a pool, or of a volume with shards. */
static int start_rest(struct nl *nl, const char *path, bool wait, bool force)
{
	struct nl_volume *vol __put = volume_on(nl, path);
	int ret = EXIT_OK;

	if (vol && vol->is_pool)
		ret = pool_up(nl, vol->name);
	else if (vol && vol->shards && !own_is(vol, FAILED))
		ret = site_start_copies(nl, path, wait, force);
	if (ret)
		lvm_tell_damage();
	return ret;
}

static int check_shards(const char *path)
{
	struct home_disk d;

	if (!home_read(path, &d))
		return EXIT_OK;
	if (raftblk_super_in_pool(&d.super))
		return fail(REFUSED(UNSUPPORTED), "%s holds a copy of the volume '%s' in a pool, which comes up only with "
			    "that pool; run 'raftblk up'", path, d.super.name);
	if (d.super.shard)
		return fail(REFUSED(UNSUPPORTED), "%s holds a copy of shard %u of volume '%s', which comes up only with "
			    "the whole volume; run 'raftblk up %s'", path, d.super.shard, d.super.name,
			    d.super.name);
	return EXIT_OK;
}

static int bring_up(struct nl *nl, const char *path, const struct args *a)
{
	int fd __close = -1;
	int ret = a->opt[OPT_FORCE] && !a->opt[OPT_YES] ? home_confirm(path) : EXIT_OK;
	struct nl_volume *up __put = NULL;

	/* Nobody waits for an answer to that question. */
	if (ret)
		return ret;
	fd = lock_device(path);
	up = a->opt[OPT_ADDR] ? NULL : volume_on(nl, path);
	if (up)
		show_up(nl, up->name, up->minor);
	else
		ret = check_shards(path) ?: start_member(nl, path, a);
	return ret ?: start_rest(nl, path, !up, a->opt[OPT_FORCE]);
}

/* Which of several copies is the right one, only the user knows. */
static int check_forced(const struct copy *found, int nr, const char *name)
{
	const struct copy *first = NULL;

	for (int i = 0; i < nr; i++) {
		if (strcmp(found[i].name, name))
			continue;
		if (first)
			return fail(EXIT_ERROR, "%s and %s both hold a member of volume '%s'; with --force, "
				    "name the device", first->path, found[i].path, name);
		first = &found[i];
	}
	return EXIT_OK;
}

/* The root of a volume with shards may not be active.  Other volumes do without LVM. */
static int find_members(struct copy found[COPIES_MAX], const char *name)
{
	int nr = home_find(found, false);

	for (int i = 0; i < nr; i++)
		if (!name || !strcmp(found[i].name, name))
			return nr;
	return lvm_activate_roots(false) ? home_find(found, false) : nr;
}

/* The search has left out what looks like a part of a RAID.  @found: room for that search */
static int refuse_not_found(struct copy found[COPIES_MAX], const char *name)
{
	int nr = find_copies(&(struct search){ .in_raid = true }, found);
	struct lv root;

	for (int i = 0; i < nr; i++)
		if (!strcmp(found[i].name, name))
			return refuse_raid_part(found[i].path, name, &found[i].raid);
	if (lvm_tell_damage() || roots_tell_lost(name))
		return EXIT_ERROR;
	if (lvm_find_root(name, &root))
		return fail(EXIT_ERROR, "LVM has the root of volume '%s' as %s, but no member can be read "
			    "there. 'pvs' shows whether a disk is missing. If one was put back, run "
			    "'raftblk down %s' and 'raftblk up %s'", name, root.path, name, name);
	return fail(REFUSED(NOT_FOUND), "no member of volume '%s' was found on the disks of this machine; if "
		    "you know its device, run 'raftblk up DEV'", name);
}

/* Bring up the members on this machine's disks; with @name, only those of one volume. */
static int bring_up_found(struct nl *nl, const char *name, const struct args *a)
{
	struct copy found[COPIES_MAX];
	int nr = find_members(found, name), tried = 0, ups = 0, others = 0;
	int ret = a->opt[OPT_FORCE] ? check_forced(found, nr, name) : EXIT_OK;

	if (ret)
		return ret;
	for (int i = 0; i < nr; i++) {
		int err;

		if (name ? strcmp(found[i].name, name) : found[i].replaced)
			continue;
		if (root_is_old(&found[i])) {
			root_tell_old(&found[i], stderr);
			continue;
		}
		/* If the user named the volume, bring_up() explains why it is refused. */
		if (!name && found[i].elsewhere) {
			home_show_other(&found[i]);
			others++;
			continue;
		}
		err = bring_up(nl, found[i].path, a);
		/* That a copy was refused says less than that something is missing. */
		ret = ret > EXIT_ERROR || !err ? ret : err;
		tried++;
		ups += !err;
	}
	if (!name)
		ret = attached_up_all(nl, &tried) ?: ret;
	/* A copy of its disk may have been refused. */
	if (name && ups)
		return EXIT_OK;
	if (!tried)
		thin_guard_tell_unreadable();
	if (!tried && name)
		return refuse_not_found(found, name);
	/* Each member that has failed has said why. */
	if (!ret && !name && lvm_tell_damage())
		return EXIT_ERROR;
	if (!tried && (others || roots_tell_lost(NULL)))
		return EXIT_ERROR;
	if (!tried)
		printf("no member to bring up was found on the disks of this machine; 'raftblk create' and "
		       "'raftblk join' make one\n");
	return ret;
}

/* A volume may have the name of a file that is in this folder. */
static bool is_device(const char *which)
{
	struct stat st;

	return strchr(which, '/') || (!stat(which, &st) && S_ISBLK(st.st_mode));
}

/* If this machine has the member without this device, write why to @why.  @nl may be NULL. */
static void why_spare(struct nl *nl, const struct home_disk *d, char *why, size_t size)
{
	struct nl_volume *vol __put = nl ? comeback_volume(nl, &d->self) : NULL;
	struct copy better;

	if (home_is_backup(d->rdev))
		snprintf(why, size, "it is the snapshot of a backup");
	else if (vol && (comeback_is_due(vol, &d->self) || root_succeeds(&d->self, vol)))
		why[0] = 0;
	else if (root_is_old(&d->self))
		snprintf(why, size, "the pool has replaced it");
	else if (d->self.log)
		snprintf(why, size, "it has only the log");
	else if (d->super.shard)
		snprintf(why, size, "it has a shard, which comes up with the volume");
	else if (raftblk_super_in_pool(&d->super))
		snprintf(why, size, "it has a copy that comes up with its pool");
	else if (vol && !own_is(vol, FAILED) && !same_device(vol->path, d->rdev))
		snprintf(why, size, "the volume is up on %s", vol->path);
	else if (d->self.replaced)
		snprintf(why, size, "it was replaced by a copy");
	else if (home_has_better(d, &better))
		snprintf(why, size, "it is a copy of %s", better.path);
}

/*
 * A snapshot of a member's disk is rightly refused, and its unit must not fail for that.  Nothing
 * is opened exclusively, because another process may be bringing the member up.  A device that is
 * up is not read, because it may hang.  @nl may be NULL.
 */
static int tell_needed(struct nl *nl, const char *path)
{
	struct nl_volume *vol __put = NULL;
	char why[PATH_MAX] = "";
	struct home_disk d;
	struct stat st;

	if (nl && !stat(path, &st))
		vol = device_volume(nl, st.st_rdev);
	if (vol && !same_device(vol->path, st.st_rdev))
		snprintf(why, sizeof(why), "it has only the log");
	else if (!vol && home_describe(path, &d))
		why_spare(nl, &d, why, sizeof(why));
	if (why[0])
		printf("%s belongs to volume '%s', but is not needed: %s\n", path,
		       vol ? vol->name : d.self.name, why);
	return why[0] ? EXIT_ERROR : EXIT_OK;
}

/* Tickets may be those of pools, whose volumes follow. */
static int start_attached_pools(struct nl *nl, const char *only)
{
	struct nl_volume *all __put = NULL;
	int ret = EXIT_OK;

	nl_get(nl, NULL, &all);
	list_for_each(vol, all)
		if (vol->is_pool && member_is_client(vol) && (!only || !strcmp(only, vol->name)))
			ret = pool_up(nl, vol->name) ?: ret;
	return ret;
}

static int run_up(struct target *t, const struct args *a)
{
	const char *which = t->name;
	struct nl *nl = t->nl;
	int ret;

	if (!which && (a->opt[OPT_ADDR] || a->opt[OPT_FORCE]))
		return fail(EXIT_USAGE, "with --addr or --force, name the volume or the device");
	if (a->opt[OPT_IS_NEEDED] && (!which || !is_device(which)))
		return fail(EXIT_USAGE, "with --is-needed, name the device");
	if (a->opt[OPT_IS_NEEDED])
		return tell_needed(t->connected ? nl : NULL, which);
	ret = target_connect(t, false);
	if (ret && which && is_device(which))
		first_refuse_path(which);
	else if (ret)
		first_tell(which);
	if (ret)
		return ret;
	if (which && is_device(which)) {
		ret = bring_up(nl, which, a);
		if (ret && access(which, F_OK))
			lvm_tell_damage();
	} else if (which && pooled_is_attached(which)) {
		ret = pooled_up(nl, which);
	} else if (which && a->opt[OPT_FORCE] && !a->opt[OPT_ADDR] && ticket_is_foreign(which)) {
		ret = attached_take_over(which, a->opt[OPT_YES]) ?: attached_up(nl, which);
	} else if (which && ticket_exists(which) && !a->opt[OPT_ADDR] && !a->opt[OPT_FORCE]) {
		ret = attached_up(nl, which);
	} else {
		ret = bring_up_found(nl, which, a);
	}
	if (!which || !is_device(which))
		ret = start_attached_pools(nl, which) ?: ret;
	return ret;
}

static const struct opt up_opts[] = {
	{ OPT_ADDR, "addr", "ADDR[:PORT]",
	  "address on which this member listens from now on; or the new addresses of all "
	  "members: NODE=ADDR,...", FOR_ALL },
	{ OPT_FORCE, "force", NULL,
	  "start this copy of the member; no other copy may ever run again", FOR_ALL },
	OPT_DEF_YES,
	{ OPT_IS_NEEDED, "is-needed", NULL,
	  "do nothing, but exit with 1 if DEV is a spare copy, such as a snapshot (for systemd)", FOR_ALL },
	OPT_END
};

const struct verb up_verb = {
	.name = "up", .args = "[DEV|NAME]", .min = 0, .max = 1,
	.summary = "bring up the member on a device, or all members of this machine",
	.opts = up_opts, .on = { run_up },
	.help =
	"This needs no configuration file. After a reboot, udev brings the member up. A\n"
	"member that is already up stays up.\n"
	"\n"
	"up DEV     bring up the member on this device\n"
	"up NAME    find this volume's member on the disks of this machine\n"
	"up         bring up all members on the disks of this machine\n"
	"\n"
	"The last two also bring up volumes that this machine has attached as a client.\n"
	"The ticket of another machine is refused, unless you give --force.\n"
	"\n"
	"If the machine has a new address, give that address here with --addr, and run\n"
	"'raftblk member set NAME NODE --addr ADDR' on another member. If all machines have\n"
	"new addresses, give all of them, in the same way on each machine.\n"
	"\n"
	"A disk that belongs to another machine is refused. So is a disk if another\n"
	"device here holds a newer copy of it. If two copies ran as the same member,\n"
	"completed writes could be lost. 'raftblk clone' makes a copy a volume of its own,\n"
	"and 'raftblk join --replace NODE --force' makes it a new member.\n"
	"\n"
	"A disk belongs to the machine that brought it up last. Use --force only if no other\n"
	"copy is running, or ever will again. Other copies in this machine then no longer come\n"
	"up. For the disk of another machine, the command asks for the volume's name.\n"
	"\n"
	"A pool or a volume with shards comes up with all copies on this machine, and a pool\n"
	"with the volumes that are attached here. DEV is the logical volume NAME-root.\n"
	"\n"
	"If a disk has failed and is back under another name, its member is started again.\n"
	"udev and systemd do this at most three times within a day. But the member stays\n"
	"stopped if programs here use the volume and go on without the disk. Then unmount the\n"
	"volume here, and run this command.\n"
	"\n"
	"Example: raftblk up vol0 --addr 1=10.1.0.1,2=10.1.0.2,3=10.1.0.3",
};
