// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/random.h"
#include "../port/format_user.h"
#include "dump.h"
#include "first_tell.h"
#include "format.h"
#include "identity.h"
#include "layout.h"
#include "log_device.h"
#include "overwrite.h"
#include "rescue.h"
#include "super.h"

#define NEWER	(1ULL << 32)	/* votes, more than a member ever writes; even, to keep the slot */

bool find_needs_nobody(const struct find *f)
{
	int slot = raftblk_config_find(&f->ckpt.applied.config, f->super.node_id);

	return slot >= 0 && !f->joined &&
	       raftblk_config_quorum(&f->ckpt.applied.config, 1U << slot);
}

const struct raftblk_promise *find_who_had_more(const struct find *f)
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

static int read_log(const struct device *dev, struct find *f)
{
	struct json_object *log = ring_recover(dev, &f->super, &f->ckpt, &f->vote, false,
					       &f->newest);
	const char *error = j_get(log, "error") ? j_str(log, "error") : NULL;
	int ret = EXIT_OK;

	f->last = j_u64(log, "last_index");
	f->term = j_u64(log, "last_term");
	f->sectors = j_u64(log, "volume_sectors");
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

/* The new volume takes the map as it is.  Without it, the data is a heap of unnamed pieces. */
static int check_places(const struct device *dev, const struct find *f)
{
	struct json_object *places = places_recover(dev, &f->super, &f->ckpt, false);
	int ret = EXIT_OK;

	if (j_get(places, "error"))
		ret = fail(EXIT_ERROR, "%s: %s, so it is not known where its data is. Use the disk of "
			   "another member, or a backup", dev->path, j_str(places, "error"));
	json_object_put(places);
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
	return first_refuse(log) ?: device_check_blank(log, WAYS_NONE);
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
		fprintf(stderr, "If %s is the only copy that is left, rescue it: add --log-device with a blank "
			"device to 'raftblk rescue'.\nWrites that were only in the lost log are missing then.\n", dev->path);
	return ret;
}

int read_disk(struct device *dev, bool write, struct find *f)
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
		ret = check_places(dev, f) ?: read_log(dev, f);
	if (f->new_log && !f->proof.index)
		f->proof = (struct raftblk_point){ f->last + 1, f->vote.term };
	return ret;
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

int make_new_as(const struct device *dev, struct find *f, const u8 *uuid, u32 machine)
{
	int ret;

	/* Its log begins with entry 1, so a joiner would get that, and not the data area. */
	if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE && !f->ckpt.boundary.index)
		return fail(EXIT_ERROR, "%s was adopted, and has not caught up since. 'raftblk release "
			    "--force' gives its data as it is", dev->path);
	ret = f->proof.index ? bury_lost(dev, f) : EXIT_OK;
	if (ret)
		return ret;
	/* No copy from before the rescue may count as newer, even if it has often started since. */
	f->vote.generation += NEWER;
	memcpy(f->super.uuid, uuid, sizeof(f->super.uuid));
	secrets_new(&f->super.secrets);
	home_here(dev->path, &f->super.home);
	raftblk_ckpt_alone(&f->ckpt, &f->super, f->last);
	f->ckpt.applied.config.member[0].machine = machine;
	if (f->new_log || f->log_snapshot)
		ret = format_new_log(dev, &f->super);
	return ret ? ret : format_identity(dev, &f->super, &f->vote, &f->ckpt);
}

int make_new(const struct device *dev, struct find *f)
{
	u8 uuid[16];

	random_uuid(uuid);
	return make_new_as(dev, f, uuid, 0);
}
