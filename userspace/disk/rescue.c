// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../port/format_user.h"
#include "first_tell.h"
#include "format.h"
#include "identity.h"
#include "layout.h"
#include "log_device.h"
#include "overwrite.h"
#include "remains.h"
#include "rescue.h"
#include "ring.h"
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
	struct replay r = ring_recover(dev, &f->super, &f->ckpt, &f->vote);

	f->last = r.moment.end.index;
	f->term = r.moment.end.term;
	f->sectors = r.moment.sectors;
	f->end = r.log.tail_pos;
	f->proof = r.found.proof;
	f->joined = r.config_index;
	f->newest = r.config;
	f->config = r.trail.newest;
	if (r.error)
		return fail(REFUSED(DAMAGED), "%s: its log cannot be read: %s. Use the disk of another "
			    "member, or a backup", dev->path, r.error);
	return EXIT_OK;
}

/* Reads the slots as if slot A had a vote, or as if the checkpoints had no sections. */
struct stand_in {
	const struct device *dev;
	const u8 *uuid;
	bool vote;
	bool sections;
};

static int stand_in_read(void *ctx, u64 sector, void *buf)
{
	const struct stand_in *in = ctx;
	struct raftblk_disk_ckpt *d = buf;
	int err;

	if (in->vote && sector == RAFTBLK_VOTE_SECTOR(0)) {
		raftblk_vote_encode(&(struct raftblk_vote){ .generation = NEWER }, in->uuid, buf);
		return 0;
	}
	err = device_read_meta((void *)in->dev, sector, buf);
	if (!err && in->sections && le32_to_cpu(d->magic) == RAFTBLK_CKPT_MAGIC &&
	    le32_to_cpu(d->crc) == crc_of(d)) {
		d->sections_bytes = 0;
		d->sections_crc = 0;
		d->crc = cpu_to_le32(crc_of(d));
	}
	return err;
}

static bool slots_read_with(const struct device *dev, struct find *f, bool vote, bool sections)
{
	u8 buf[RAFTBLK_META_BYTES];
	struct stand_in in = { dev, f->super.uuid, vote, sections };
	const struct raftblk_meta_reader reader = { stand_in_read, &in, buf };
	const char *why;

	f->lacks_vote = vote;
	return !raftblk_slots_read(&f->vote, &f->ckpt, f->super.uuid, &reader, &why);
}

/* The data needs neither votes nor sections.  But only a checkpoint says whether it is whole. */
static int read_slots(const struct device *dev, struct find *f)
{
	if (slots_read_with(dev, f, false, false) || slots_read_with(dev, f, true, false))
		return EXIT_OK;
	if (!slots_read_with(dev, f, false, true) && !slots_read_with(dev, f, true, true))
		return format_slots(dev, f->super.uuid, &f->vote, &f->ckpt) ?: EXIT_ERROR;
	return f->data_only ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s: both copies of the checkpoint are damaged or cannot be read, in the "
		    "part for the feature 'sections'. Use the disk of another member. If there is none, "
		    "'raftblk release' gives the data on a plain device", dev->path);
}

bool find_has_cost(const struct find *f)
{
	return f->lacks_vote || remains_lack_data(f->remains) || find_is_suspect(f);
}

void find_list_damage(const struct find *f, FILE *out)
{
	if (find_is_suspect(f))
		fputs("  - any block that its thin pool has dropped; these holes read as zeros or as older data\n",
		      out);
	if (f->lacks_vote)
		fputs("  - the last writes, if the end of the log is damaged: this member's vote is lost,\n"
		      "    which could have shown that\n", out);
	remains_list(f->remains, out);
}

int find_refuse_damage(const struct device *dev, const struct find *f)
{
	if (remains_lack_data(f->remains))
		return fail(REFUSED(DAMAGED), "%s: %s, so for a part of the volume it is not known where its data "
			    "is. Use the disk of another member, or a backup. If there is none, 'raftblk "
			    "rescue --dry-run' lists that part, and 'rescue --force' or 'release --force' gives "
			    "the rest. These overwrite what is lost, so make an image of the disk first",
			    dev->path, f->map_damage);
	if (find_is_suspect(f))
		return fail(REFUSED(DAMAGED), "%s: " SUSPECT_FLAW ". Use the disk of another member. If there is "
			    "none, 'raftblk rescue --force' or 'raftblk release --force' gives the data as it is",
			    dev->path);
	return !f->lacks_vote ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s: both copies of this member's vote are damaged or cannot be read. Use "
		    "the disk of another member. If there is none, 'raftblk rescue --force' or 'raftblk "
		    "release --force' gives the data", dev->path);
}

int find_refuse_pooled(const struct device *dev, const struct find *f, const char *instead)
{
	if (raftblk_super_is_pool(&f->super))
		return fail(REFUSED(UNSUPPORTED), "nothing was done, because %s is the root of the pool '%s', which has "
			    "only the list of its volumes; %s", dev->path, f->super.name, instead);
	return !raftblk_super_in_pool(&f->super) ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "nothing was done, because %s is a copy of the volume '%s' in a pool, and "
		    "that pool starts and frees it; %s", dev->path, f->super.name, instead);
}

/*
 * Is it blank?  --force is always needed with a new log, so it must not stand for this as well.  An
 * earlier attempt that was broken off may have made it the log of a volume that never was.
 */
static int check_new_log(const struct device *log, const struct raftblk_super *s)
{
	struct raftblk_super old;
	int err = super_peek(log, &old);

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

void find_release(struct find *f)
{
	remains_free(f->remains);
	explicit_bzero(f, sizeof(*f));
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
		ret = read_slots(dev, f) ?: read_log(dev, f);
	if (f->lacks_vote)
		f->vote.term = max(f->term, f->proof.term);
	remains_free(f->remains);
	f->remains = NULL;
	if (!ret)
		ret = remains_read(dev, f);
	if (!ret && !f->in_part)
		ret = find_refuse_damage(dev, f);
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

static void take_identity(const struct device *dev, struct find *f, const u8 *uuid)
{
	/* No copy from before the rescue may count as newer, even if it has often started since. */
	f->vote.generation += NEWER;
	memcpy(f->super.uuid, uuid, sizeof(f->super.uuid));
	f->super.compat &= ~RAFTBLK_SUSPECT;
	f->repaired = false;
	secrets_new(&f->super.secrets);
	home_here(dev->path, &f->super.home);
}

int make_new_as(const struct device *dev, struct find *f, const u8 *uuid, u32 machine)
{
	int ret;

	/* Its log begins with entry 1, so a joiner would get that, and not the data area. */
	if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE && !f->ckpt.boundary.index)
		return fail(EXIT_ERROR, "%s was adopted, and has not caught up since. 'raftblk release "
			    "--force' gives its data as it is", dev->path);
	/* The mended map counts only with the new identity. */
	ret = (f->proof.index ? bury_lost(dev, f) : EXIT_OK) ?: remains_mend(dev, f);
	if (ret)
		return ret;
	take_identity(dev, f, uuid);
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

static struct raftblk_snapshot_facts facts_of(const struct find *f)
{
	return (struct raftblk_snapshot_facts){
		.last = { .index = f->last, .term = f->term },
		.ckpt = &f->ckpt,
		.proof = f->proof,
		.config = &f->config,
		.node_id = f->super.node_id,
	};
}

bool find_ends_at(const struct find *f, struct raftblk_point end)
{
	struct raftblk_snapshot_facts facts = facts_of(f);

	return !find_is_damaged(f) && raftblk_snapshot_counts(&facts, end);
}

int make_founder(const struct device *dev, struct find *f, const u8 *uuid, const u32 *machine,
		 u32 nr)
{
	struct raftblk_snapshot_facts facts = facts_of(f);
	u64 epoch;

	if (!memcmp(f->super.uuid, uuid, sizeof(f->super.uuid)))
		return fail(EXIT_ERROR, "%s is a copy of that clone already", dev->path);
	if (find_is_damaged(f) || raftblk_ckpt_founder(&f->ckpt, &facts, machine, nr))
		return fail(EXIT_ERROR, "%s is not whole, or does not know the other copies of its snapshot. "
			    "Use another snapshot", dev->path);
	take_identity(dev, f, uuid);
	return format_identity(dev, &f->super, &f->vote, &f->ckpt) ?:
	       find_forget_writers(dev, f, &epoch);
}

int find_forget_writers(const struct device *dev, const struct find *f, u64 *epoch)
{
	int err = ring_forget_writers(dev, &f->super, &f->ckpt, &f->vote, epoch);

	return !err ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s: its log cannot be continued: %s. Check the disk, and run this "
		    "command again", dev->path, strerror(-err));
}

/* As a rule, the last thing that a copy stores is the configuration in which it leaves. */
bool find_was_removed(const struct find *f)
{
	const struct raftblk_config *config = find_members(f);
	int slot = raftblk_config_find(config, f->super.node_id);

	return slot < 0 || config->member[slot].flags == RAFTBLK_MEMBER_OLD;
}

/* A copy gets its vote when it has caught up. */
bool find_was_arriving(const struct find *f)
{
	return !raftblk_config_votes(find_members(f), f->super.node_id);
}
