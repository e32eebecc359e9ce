// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../port/format_user.h"
#include "adoption.h"
#include "copy.h"
#include "first_tell.h"
#include "format.h"
#include "head.h"
#include "move.h"
#include "overwrite.h"
#include "places.h"
#include "signature.h"
#include "super.h"

int adoption_look(const struct device *dev, struct adoption *ad)
{
	int err = super_peek(dev, &ad->old);

	ad->was_member = !err;
	if (err == -ENODATA)
		return content_find(dev, &ad->content);
	if (err || raftblk_super_is_log(&ad->old) || ad->old.shards ||
	    ad->old.incompat & RAFTBLK_POOLED)
		return device_check_blank(dev, WAYS_NONE);
	return first_refuse(dev);
}

static bool is_blank(const struct device *dev, u64 start, u64 end)
{
	static u8 buf[1 << 20];
	bool blank = true;

	for (u64 at = start, n; at < end && blank; at += n) {
		n = min_t(u64, sizeof(buf), end - at);
		blank = !device_read(dev, at, buf, n) && !buf[0] && !memcmp(buf, buf + 1, n - 1);
		progress_show("looking behind the data", at + n - start, end - start, true);
	}
	progress_end();
	return blank;
}

bool adoption_room_is_blank(const struct device *dev, const struct raftblk_super *s)
{
	return is_blank(dev, s->data_sectors * 512, (s->data_sectors + s->data_start) * 512) &&
	       is_blank(dev, dev->bytes - RAFTBLK_TAIL_SECTORS * 512, dev->bytes);
}

/* udev brings up no member on a device that has another signature. */
static int check_no_signature(const struct device *dev)
{
	char list[512];

	if (list_signatures(dev, list, sizeof(list)) <= 0)
		return EXIT_OK;
	return fail(EXIT_ERROR, "%s cannot be adopted, because this would still show on it: %s. Copy the "
		    "data to a new volume instead", dev->path, list);
}

/*
 * The front has second superblocks of the data, which programs would find.  The marks in the places
 * of this member's superblocks stay until these are written.
 */
static int prepare_plain(const struct device *dev, const struct raftblk_super *s)
{
	u64 votes = RAFTBLK_VOTE_SECTOR(0) * 512, front = s->data_start * 512;

	return move_resume(dev, false) ?: move_in(dev, s) ?:
	       copy_result(dev, device_zero(dev, votes, HEAD_LABELS - votes, NULL) ?:
				device_zero(dev, HEAD_LABELS_END, front - HEAD_LABELS_END,
					    "clearing the front") ?: device_sync(dev)) ?:
	       check_no_signature(dev);
}

/* Without its place map, the data is in disorder.  That only means that more of it is fetched. */
static bool keep_places(const struct device *dev, struct adoption *ad)
{
	struct raftblk_places p = { 0 };
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	const char *why;
	bool known = !raftblk_slots_read(&vote, &ckpt, ad->old.uuid, device_reader(dev), &why) &&
		     !places_load(dev, &ad->old, &ckpt, &p);

	free(p.slot);
	ad->places_version = known ? ckpt.places_version : 0;
	ad->places_sum = known ? ckpt.places_sum : 0;
	return known;
}

int adoption_prepare(const struct device *dev, struct adoption *ad, const struct raftblk_super *s)
{
	if (!ad->was_member)
		return prepare_plain(dev, s);
	return format_retire(dev) ?: format_maps(dev, s, !keep_places(dev, ad));
}

int adoption_finish(const struct device *dev, const struct adoption *ad,
		    const struct raftblk_super *s, const struct raftblk_config *config)
{
	struct raftblk_ckpt ckpt;

	raftblk_ckpt_first(&ckpt, s, config);
	ckpt.places_version = ad->places_version;
	ckpt.places_sum = ad->places_sum;
	if (config->index)
		raftblk_ckpt_blind(&ckpt);
	else
		raftblk_ckpt_adopted(&ckpt);
	return format_clear_log(dev) ?: format_finish_with(dev, s, &ckpt) ?:
	       copy_result(dev, head_labels_erase(dev));
}
