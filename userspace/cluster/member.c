// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../kernel/version.h"
#include "../disk/advice.h"
#include "../disk/device.h"
#include "../disk/home.h"
#include "../disk/log_device.h"
#include "../disk/scan.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/systemd.h"
#include "../module/command.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "../service/service.h"
#include "member.h"
#include "thin_guard.h"

#define POLL_MS		100
#define UDEV_MS		5000

int member_check_local(const struct raftblk_addr *addr)
{
	const char *text = ADDRESS_TEXT(addr);
	int err = address_is_local(addr);

	if (err == -EADDRNOTAVAIL)
		return fail(REFUSED(INVALID), "%s is not an address of this machine; give one of "
			    "its addresses with --addr ('ip address' lists them)", text);
	if (err == -EXDEV)
		return fail(REFUSED(UNSUPPORTED), "%s is in a VRF, but members talk only in the default one; give "
			    "another address with --addr", text);
	if (err)
		return fail(code_of(-err), "cannot listen on %s: %s; choose another --addr",
			    text, strerror(-err));
	return EXIT_OK;
}

/* If the log is on a device of its own, the module has to be told which. */
static int put_log_device(struct nl_disks *disks, char log[RAFTBLK_PATH_LEN])
{
	const char *path = disks->path;
	struct stat st;
	int ret = home_in_use(path) ? EXIT_OK : home_find_log(path, true, log, RAFTBLK_PATH_LEN);

	if (ret || !log[0])
		return ret;
	if (!realpath(log, disks->log_path) || stat(disks->log_path, &st))
		return fail(EXIT_ERROR, "%s: %m", log);
	disks->log_rdev = st.st_rdev;
	return EXIT_OK;
}

bool member_is_unusable(int err)
{
	return err == -EBADMSG || err == -EUCLEAN || err == -ENODATA || err == -EILSEQ ||
	       err == RAFTBLK_FAULT_SUSPECT;
}

/* If the disk has lost what only it had, say how this machine becomes a new member. */
static const char *advice(const char *path, int err, bool in_pool, char text[ADVICE_TEXT])
{
	struct home_disk d;

	if (err == -EOPNOTSUPP && features_of_module() != RAFTBLK_FEATURES)
		return ". The loaded kernel module is older than this tool (raftblk " RAFTBLK_VERSION "); "
		       "a restart of this machine loads the installed one";
	if (in_pool && member_is_unusable(err))
		return ". The pool builds it again if the other copies work. If they do not, see "
		       DOCUMENTS "/recovery-pool.md";
	if (err != -EBADMSG && err != -EUCLEAN && err != RAFTBLK_FAULT_SUSPECT)
		return "";
	if (home_describe(path, &d) && raftblk_super_is_pool(&d.super)) {
		snprintf(text, ADVICE_TEXT, ". Run 'raftblk member replace %s %u' on another machine. "
			 NEW_ROOT_TEXT, d.super.name, d.super.node_id);
		return text;
	}
	if (home_describe(path, &d) && d.super.shards)
		return ". \"Failures\" in shards.md says how the other machines replace what is on it";
	return ". If the volume has other members, run 'raftblk member replace' on one of them. It "
	       "prints the command for this machine; add --force to that command. If the volume has "
	       "no other members, 'raftblk help rescue' says what to do";
}

/* udev makes /dev/raftblk/NAME a moment after the volume is up. */
void member_await_device(const char *name, u32 minor)
{
	u64 until = now_ms() + UDEV_MS;
	char path[MEMBER_DEVICE];

	while (!access("/run/udev/control", F_OK) && now_ms() < until &&
	       member_device(name, minor, path)[strlen("/dev/raftblk")] != '/')
		usleep(POLL_MS * 100);
}

/* @refusal: for a copy in a pool, and gets the module's error; else NULL */
static int send_up(struct nl *nl, const char *path, struct nl_disks *disks,
		   struct nl_volume **reply, int *refusal)
{
	char log[RAFTBLK_PATH_LEN] = "";
	struct stat st;
	int err, ret;

	/*
	 * Store an absolute path, because status shows it later, and a relative one would
	 * mean nothing then.
	 */
	if (!realpath(path, disks->path) || stat(disks->path, &st))
		return fail(EXIT_ERROR, "%s: %m", path);
	if (!S_ISBLK(st.st_mode))
		return fail(REFUSED(INVALID), "%s is not a block device", path);
	disks->rdev = st.st_rdev;
	disks->thin = device_is_thin(disks->path);
	ret = thin_guard_start(path) ?: put_log_device(disks, log);
	if (ret)
		return ret;
	err = nl_up(nl, disks, reply);
	if (refusal)
		*refusal = err;
	/* As a rule, a port is in use by a connection that ends soon, so the unit tries again. */
	if (err)
		return fail(err == -EADDRINUSE ? EXIT_NO_ADDRESS : code_of(-err), "%s%s%s: %s%s", path,
			    log[0] ? " with its log on " : "", log, nl->error,
			    advice(path, err, refusal, (char[ADVICE_TEXT]){ }));
	return EXIT_OK;
}

int member_up_copy(struct nl *nl, const char *path, u32 shard)
{
	struct nl_disks disks = { .shard = shard };
	struct nl_volume *reply __put = NULL;

	return send_up(nl, path, &disks, &reply, NULL);
}

int member_up_pooled(struct nl *nl, const char *path, int *refusal)
{
	struct nl_disks disks = { 0 };
	struct nl_volume *reply __put = NULL;

	return send_up(nl, path, &disks, &reply, refusal);
}

int member_up(struct nl *nl, const char *path, char *name, u32 *minor)
{
	struct nl_disks disks = { 0 };
	struct nl_volume *reply __put = NULL, *vol __put = NULL;
	int ret = send_up(nl, path, &disks, &reply, NULL);

	if (ret)
		return ret;
	*minor = reply->minor;
	if (name)
		snprintf(name, 32, "%s", reply->name);
	vol = volume_or_empty(nl, VOLUME_GROUP(reply->name));
	if (!vol->is_pool)
		member_await_device(reply->name, *minor);
	systemd_follow(disks.path, true);
	if (vol->shards || (!vol->is_pool && !vol->has.pool && device_is_in_thin_pool(path)))
		systemd_start_tend(reply->name);
	service_restart(reply->name);
	return EXIT_OK;
}

int member_bring_up(const char *path, u32 *minor)
{
	struct nl nl __nl_close = { };

	return nl_open(&nl, false) ?: member_up(&nl, path, NULL, minor);
}

int member_up_new(const char *path, const char *name, bool up)
{
	u32 minor;
	int ret;

	if (!up) {
		printf("The new volume '%s' is on %s; 'raftblk up %s' brings it up.\n", name, path, path);
		return EXIT_OK;
	}
	ret = member_bring_up(path, &minor);
	if (ret)
		fprintf(stderr, "The new volume is on %s; 'raftblk up %s' tries again.\n", path, path);
	else
		printf("The new volume '%s' is up as %s, with this member only.\n", name,
		       DEVICE_TEXT(name, minor));
	return ret;
}

void member_show_new(const struct raftblk_super *s, u32 minor)
{
	char size[16];

	format_size((s->shards ? s->shards * s->shard_sectors : s->volume_sectors) * 512, size);
	if (s->data_sectors)
		printf("volume '%s' is up as %s: %s, node %u\n", s->name,
		       DEVICE_TEXT(s->name, minor), size, s->node_id);
	else
		printf("this machine is now node %u of volume '%s' (%s), a witness. It has no data, so "
		       "the volume can only be used on members with data\n", s->node_id, s->name, size);
}

int member_up_joined(struct nl *nl, const char *path, const struct raftblk_super *s)
{
	u32 minor;
	int ret = member_up(nl, path, NULL, &minor);

	if (ret) {
		fprintf(stderr, "The device is formatted and the cluster knows this member; "
			"'raftblk up %s' tries again.\n", path);
		return ret;
	}
	if (!raftblk_super_is_pool(s))
		member_show_new(s, minor);
	return EXIT_OK;
}

int member_parse_addr(const char *what, const char *text, struct raftblk_addr *addr)
{
	const char *why = address_parse(text, addr);

	if (why)
		return fail(EXIT_USAGE, "%s '%s': %s", what, text, why);
	return EXIT_OK;
}
