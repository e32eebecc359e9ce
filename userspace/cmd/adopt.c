// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../disk/claim.h"
#include "../disk/first_tell.h"
#include "../disk/move.h"
#include "../disk/overwrite.h"
#include "../disk/release.h"
#include "../disk/super.h"
#include "../disk/tabs.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../lvm/lvm.h"
#include "../module/features.h"
#include "adopt.h"

/* The first release that can start a member on an adopted device */
#define ADOPT_RELEASE	RAFTBLK_RELEASE(0, 2)

int adopt_check_options(const struct args *a)
{
	if (!a->opt[OPT_ADOPT])
		return a->opt[OPT_DRY_RUN] ? fail(EXIT_USAGE, "--dry-run needs --adopt") : EXIT_OK;
	if (a->opt[OPT_VG])
		return fail(EXIT_USAGE, "--adopt does not go with --vg: shards spread the data over many "
			    "devices, so it has to be copied");
	if (a->opt[OPT_ASSUME_ZERO])
		return fail(EXIT_USAGE, "--adopt keeps the data, and zeroes none of it; leave out "
			    "--assume-zero");
	if (args_is(a, OPT_LARGE_WRITES, "once"))
		return fail(EXIT_USAGE, "--adopt does not go with --large-writes once: the data stays "
			    "where it is");
	if (args_is(a, OPT_ROLE, "witness"))
		return fail(EXIT_USAGE, "a witness has no data; leave out --adopt");
	return EXIT_OK;
}

/* ---- the devices ---- */

/* Is it the log of the former member, or has an interrupted attempt prepared it for this device? */
static bool is_own_log(const struct device *dev, const struct adoption *ad)
{
	char name[RAFTBLK_PATH_LEN];
	struct raftblk_super log;

	if (super_peek(dev->log, &log) || !raftblk_super_is_log(&log))
		return false;
	device_lasting_name(dev->path, name);
	return (ad->was_member && raftblk_super_is_log_of(&log, &ad->old)) ||
	       (!log.starts && !strcmp(log.other_path, name));
}

static int check_log(const struct device *dev, const struct args *a, const struct adoption *ad)
{
	if (!dev->log || a->opt[OPT_FORCE] || is_own_log(dev, ad))
		return EXIT_OK;
	return first_refuse(dev->log) ?: device_check_blank(dev->log, WAYS_FORCE);
}

static int undo_interrupted(const struct device *dev, bool write)
{
	if (!move_is_pending(dev))
		return EXIT_OK;
	if (!write)
		return fail(EXIT_ERROR, "raftblk was interrupted while it moved the data on %s. Without "
			    "--dry-run, this command first puts it back", dev->path);
	fprintf(stderr, "raftblk was interrupted while it moved the data on %s, and first puts it back.\n",
		dev->path);
	return move_resume(dev, false);
}

int adopt_open(struct device *dev, const struct args *a, struct adoption *ad)
{
	const char *log = a->opt[OPT_LOG_DEVICE];
	bool write = !a->opt[OPT_DRY_RUN];
	int ret = write ? device_claim(dev, a->pos[1], a->opt[OPT_FORCE]) :
			  device_open_in_use(dev, a->pos[1]);

	super_accept_retired();
	if (!ret && log)
		ret = device_open_log(dev, log, write);
	ret = ret ?: undo_interrupted(dev, write) ?: adoption_look(dev, ad) ?: tabs_refuse(dev) ?:
	      check_log(dev, a, ad);
	if (ret)
		device_close(dev);
	return ret;
}

/* ---- sizes ---- */

static const char *type_of(const struct content *c)
{
	return c->type[0] ? c->type : "data of unknown kind";
}

static bool size_is_proved(const struct content *c)
{
	return c->exact && !c->unclean;
}

static void tell_enlarge(const struct device *dev, u64 mib)
{
	struct vg vg;

	if (lvm_group_of(dev->path, &vg))
		fprintf(stderr, "  Enlarge the device, but not what is on it:\n"
			"      lvextend --size +%" PRIu64 "M %s\n", mib, dev->path);
	else
		fprintf(stderr, "  Enlarge the disk or partition by %" PRIu64 " MiB, but not what is on it.\n",
			mib);
}

static void tell_shrink(const struct device *dev, const struct content *c, u64 bytes)
{
	u64 mib = bytes / MIB;

	if (!strncmp(c->type, "ext", 3))
		fprintf(stderr, "  Shrink the filesystem:\n"
			"      e2fsck -f %s && resize2fs %s %" PRIu64 "M\n", dev->path, dev->path, mib);
	else if (!strcmp(c->type, "btrfs"))
		fprintf(stderr, "  Shrink the filesystem, while it is mounted:\n"
			"      btrfs filesystem resize %" PRIu64 "M MOUNTPOINT\n", mib);
	else if (!strcmp(c->type, "LVM2_member"))
		fprintf(stderr, "  Shrink the physical volume, if its last extents are free:\n"
			"      pvresize --setphysicalvolumesize %" PRIu64 "M %s\n", mib, dev->path);
}

static int refuse_full(const struct device *dev, const struct adoption *ad,
		       const struct layout_request *req, u64 lacks)
{
	u64 mib = round_up(lacks, MIB) / MIB, need = dev->bytes + lacks - req->volume;
	struct layout_request apart = {
		.volume = req->volume, .extent = req->extent, .decoy = true,
	};

	fail(REFUSED(NO_ROOM), "%s has %s of data, and raftblk needs %s behind that. %" PRIu64 " MiB are "
	     "missing; nothing was changed. Each of these makes room:", dev->path,
	     SIZE_TEXT(req->volume), SIZE_TEXT(need), mib);
	tell_enlarge(dev, mib);
	if (!req->ring_is_hint && ad->content.exact && !ad->content.below_drbd &&
	    dev->bytes > need + FORMAT_DATA_MIN)
		tell_shrink(dev, &ad->content, dev->bytes - need);
	if (!dev->log)
		fprintf(stderr, "With --log-device, only %s are needed.\n",
			SIZE_TEXT(layout_bytes(&apart) - req->volume));
	return EXIT_ERROR;
}

static int ask_for_size(const struct device *dev, const struct adoption *ad,
			struct layout_request *req)
{
	req->volume = round_up(dev->bytes, 4096ULL);
	return fail(EXIT_ERROR, "%s has %s on it, which does not say where it ends; --size has to. If "
		    "it fills the device, note the size: --size %" PRIu64 ". Then enlarge the device by %"
		    PRIu64 " MiB", dev->path, type_of(&ad->content), dev->bytes,
		    (u64)(round_up(layout_fit_behind(dev, req), MIB) / MIB));
}

static int refuse_unclean(const struct device *dev, const struct content *c)
{
	fail(EXIT_ERROR, "the %s on %s was not unmounted cleanly, so it may be larger than its superblock "
	     "says; nothing was changed. Run this first:", c->type, dev->path);
	if (!strcmp(c->type, "xfs"))
		fprintf(stderr, "      mount %s /mnt && umount /mnt\n", dev->path);
	else
		fprintf(stderr, "      e2fsck -f %s\n", dev->path);
	return EXIT_ERROR;
}

int adopt_request(const struct device *dev, const struct args *a, const struct adoption *ad,
		  struct layout_request *req)
{
	if (ad->was_member)
		return fail(REFUSED(EXISTS), "%s is a member of raftblk volume '%s' (node %u). 'raftblk up %s' "
			    "brings the member up, or says why not. 'raftblk release %s' makes it a plain "
			    "device", dev->path, ad->old.name, ad->old.node_id, dev->path, dev->path);
	/* What was made for sectors of 512 bytes may not work with larger ones. */
	if (!a->opt[OPT_BLOCK_SIZE])
		req->block_size = dev->logical == 512 ? 512 : 4096;
	if (!req->volume && !ad->content.exact)
		return ask_for_size(dev, ad, req);
	/* A dry run may look at a filesystem that is still mounted. */
	if (!req->volume && ad->content.unclean && !a->opt[OPT_DRY_RUN])
		return refuse_unclean(dev, &ad->content);
	if (ad->content.bytes > dev->bytes)
		return fail(EXIT_ERROR, "%s has only %" PRIu64 " bytes, but the %s on it has %" PRIu64 "; "
			    "give the device its former size back", dev->path, dev->bytes,
			    ad->content.type, ad->content.bytes);
	if (req->volume > dev->bytes)
		return fail(EXIT_ERROR, "%s has only %" PRIu64 " bytes, so it cannot have data of %" PRIu64
			    "; check --size", dev->path, dev->bytes, req->volume);
	req->volume = req->volume ?: ad->content.bytes;
	req->volume = round_up(req->volume, 4096ULL);
	return EXIT_OK;
}

static int check_release(const struct raftblk_super *s)
{
	if (raftblk_features_release(features_of_module()) < ADOPT_RELEASE)
		return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and cannot adopt "
			    "a device; restart this machine");
	if (raftblk_features_release(s->incompat) < ADOPT_RELEASE)
		return fail(REFUSED(NOT_UPGRADED), "release 0.1 cannot start a member on an adopted device; leave out "
			    "--compat, or run 'raftblk upgrade' on a member first");
	return EXIT_OK;
}

int adopt_layout(const struct device *dev, const struct adoption *ad,
		 const struct layout_request *req, struct raftblk_super *s)
{
	struct layout_request fitted = *req;
	int ret = check_release(s);
	u64 lacks;

	if (ret)
		return ret;
	if (req->witness)
		return fail(REFUSED(UNSUPPORTED), "a witness has no data; leave out --adopt");
	if (s->shards)
		return fail(REFUSED(UNSUPPORTED), "volume '%s' has shards, so it cannot adopt a device", s->name);
	if (raftblk_super_is_pool(s))
		return fail(REFUSED(UNSUPPORTED), "'%s' is a pool, so it cannot adopt a device; join with --vg VG, and "
			    "copy the data to one of its volumes", s->name);
	if (ad->was_member)
		return layout_keep(dev, req, &ad->old, s);
	if (ad->content.bytes > req->volume)
		return fail(EXIT_ERROR, "the %s on %s has %" PRIu64 " bytes (%s), so it is larger than %s, "
			    "which has %" PRIu64 ". %s", ad->content.type, dev->path, ad->content.bytes,
			    SIZE_TEXT(ad->content.bytes),
			    req->ring_is_hint ? "the volume" : "--size", req->volume,
			    req->ring_is_hint ? "If nobody needs it, use --force instead of --adopt" :
						"Give at least its size");
	lacks = layout_fit_behind(dev, &fitted);
	if (lacks)
		return refuse_full(dev, ad, &fitted, lacks);
	s->incompat |= RAFTBLK_ADOPTED;
	s->adopted_sectors = req->volume / 512;
	return format_layout(dev, &fitted, s);
}

/* ---- telling the user ---- */

/*
 * Put into @text what the user has to know before the data on a plain device moves.  The room
 * behind the data is a last guard for what no superblock tells.  But a filesystem that has shrunk
 * leaves data there too, and so does any earlier use of the disk.
 */
static void find_doubts(const struct device *dev, const struct content *c,
			const struct raftblk_super *s, bool joins, char *text, size_t size)
{
	const char *end = SIZE_TEXT(s->volume_sectors * 512);

	if (c->part[0])
		text_add(text, size, "%s What is on other devices stays on this machine. No other machine "
			 "can use the data, unless those become volumes as well.\n", c->part);
	if (!joins && !size_is_proved(c))
		text_add(text, size, "raftblk cannot check that the %s on %s ends after %s%s. If it reaches "
			 "further, that part will be lost.\n", type_of(c), dev->path, end,
			 c->unclean ? ", until it is unmounted cleanly" : "");
	if (!adoption_room_is_blank(dev, s))
		text_add(text, size, "%s is not blank behind its first %s. What is there will be lost.%s\n",
			 dev->path, end, !size_is_proved(c) ? "" :
			 " It may be left over from an earlier use, or be DRBD's metadata.");
}

void adopt_show(const struct device *dev, const struct adoption *ad, const struct raftblk_super *s,
		bool joins)
{
	char doubts[2048] = "";

	if (ad->was_member)
		printf("%s was node %u of volume '%s', and keeps its layout.\n", dev->path,
		       ad->old.node_id, ad->old.name);
	else
		printf("%s has %s on it.\n", dev->path, type_of(&ad->content));
	printf("It would become %s volume '%s', which has %s in blocks of %u bytes.\n",
	       joins ? "a member of" : "the first member of", s->name,
	       SIZE_TEXT(s->volume_sectors * 512), s->block_size);
	if (!ad->was_member)
		printf("Its first %s would move behind the data, over whatever is there.\n",
		       SIZE_TEXT(min(s->data_start, s->data_sectors) * 512));
	if (!ad->was_member)
		find_doubts(dev, &ad->content, s, joins, doubts, sizeof(doubts));
	fputs(doubts, stdout);
	if (joins)
		puts("Each block that differs from the volume would be overwritten.");
	claim_tell_users(dev);
	puts("Nothing was changed.");
}

int adopt_confirm(const struct device *dev, const struct args *a, const struct adoption *ad,
		  const struct raftblk_super *s, bool joins)
{
	const struct content *c = &ad->content;
	char warning[2048] = "";
	int ret = EXIT_OK;

	if (a->opt[OPT_YES])
		return EXIT_OK;
	if (dev->log && a->opt[OPT_FORCE])
		ret = device_confirm_loss(dev->log, confirm_if_terminal);
	if (ret)
		return ret;
	if (!ad->was_member)
		find_doubts(dev, c, s, joins, warning, sizeof(warning));
	else if (memcmp(ad->old.uuid, s->uuid, sizeof(s->uuid)))
		return device_confirm_loss(dev, confirm_name);
	if (joins)
		text_add(warning, sizeof(warning), "%s gets the content of volume '%s'. Whatever differs "
			 "on it now will be lost.", dev->path, s->name);
	if (joins || c->part[0] || !size_is_proved(c))
		return confirm_name(text_trim(warning), "device", dev->path);
	return warning[0] ? confirm_if_terminal(text_trim(warning), "device", dev->path) : EXIT_OK;
}

void adopt_undo(const char *path, const struct adoption *ad)
{
	struct find f __find_release = { };
	struct device dev __device_close = { .fd = -1 };
	bool undone = false;

	if (ad->was_member || device_open(&dev, path, true))
		return;
	if (move_is_pending(&dev))
		undone = !move_resume(&dev, false);
	else if (!super_peek(&dev, &f.super))
		undone = !read_disk(&dev, true, &f) && !release_member(&dev, &f, false);
	if (undone)
		fprintf(stderr, "%s has its data back, as it was.\n", path);
}
