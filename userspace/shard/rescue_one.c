// SPDX-License-Identifier: GPL-2.0
/*
 * The shard keeps its UUID, so its lost copies would still be a majority of it.  That is why their
 * machines leave the root first: from then on no machine dials them or lets them in.  Only then
 * does this copy become the shard's only member.  After an interrupt, the same command goes on.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "../cluster/ask.h"
#include "../cluster/wait.h"
#include "../disk/remains.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../module/command.h"
#include "census.h"
#include "rescue.h"
#include "rescue_one.h"

/**
 * struct patient - the shard that is rescued
 * @lost: bit i: now.machine[i] has another copy of it
 */
struct patient {
	struct site *site;
	const char *name, *path;
	u32 shard;
	u32 lost;
	struct placement now;
	struct find find;
};

/* A machine that is up may stay if its copy has no vote.  That copy will be told to leave. */
static void note_machine(struct patient *p, u32 id, bool votes)
{
	const struct machine *m = placement_machine(&p->now, id);

	if (m && id != p->site->root.node_id && (votes || m->away))
		p->lost |= 1U << (m - p->now.machine);
}

/* The copy and the device may each know of a member that the other has missed. */
static void find_lost(struct patient *p)
{
	const struct raftblk_config *old = &p->find.ckpt.applied.config, *new = &p->find.newest;
	const struct shard *s = &p->now.shard[p->shard];

	for (u32 i = 0; i < old->nr; i++)
		note_machine(p, old->member[i].machine, old->member[i].flags & RAFTBLK_MEMBER_OLD);
	for (u32 i = 0; i < new->nr; i++)
		note_machine(p, new->member[i].machine, new->member[i].flags & RAFTBLK_MEMBER_OLD);
	for (u32 i = 0; i < s->nr; i++)
		note_machine(p, s->holder[i].machine, !s->holder[i].arrives);
}

/* Return the machine of a copy that has a vote and answers, or NULL. */
static const struct machine *copy_up(const struct placement *p, const struct shard *s)
{
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		if (!h->arrives && (shard_leader(s) ? h->good : h->connected))
			return placement_machine(p, h->machine);
	return NULL;
}

/* The lost machines leave with all their copies, and those may be the last of another shard. */
static int check_other_shards(const struct patient *p)
{
	for (u32 shard = 1; shard <= p->now.shards; shard++) {
		const struct shard *s = &p->now.shard[shard];
		const struct machine *m = copy_up(&p->now, s);

		if (shard == p->shard)
			continue;
		if (!m)
			return fail(EXIT_ERROR, "nothing was done, because no copy of shard %u is up. This "
				    "rescue would remove machines that may have the last one. First start "
				    "a machine that has one; 'raftblk status %s --shards' lists them", shard,
				    p->name);
		if (!shard_leader(s) && p->lost)
			printf("Check first:  shard %u has no leader either. Its copy on %s has to work; "
			       "'raftblk status' there says if it does not\n", shard, m->host);
	}
	return EXIT_OK;
}

/* The device stays as large as it is. */
static int show_size(const struct patient *p)
{
	struct nl_volume *vol __put = NULL;
	int ret = nl_show(p->site->nl, p->name, &vol);

	if (ret)
		return ret;
	if (p->find.sectors * 512 * p->now.shards < vol->size)
		printf("This copy is from before a resize. Before you use the volume again, run\n"
		       "'raftblk resize %s %" PRIu64 "M' here.\n", p->name, vol->size >> 20);
	return EXIT_OK;
}

/* Would the root keep its majority if one more machine went down? */
static bool root_can_spare(const struct placement *p)
{
	return placement_takers(p) - 1 > p->nr / 2;
}

static int check_lost(struct patient *p)
{
	int ret = census_settled(p->site->nl, p->name, &p->now);

	if (ret)
		return ret;
	if (shard_leader(&p->now.shard[p->shard]))
		return fail(EXIT_ERROR, "nothing has to be rescued: %s has only shard %u of volume '%s', "
			    "and that shard has a leader", p->path, p->shard, p->name);
	find_lost(p);
	for (u32 i = 0; i < p->now.nr; i++) {
		const struct machine *m = &p->now.machine[i];

		if (!(p->lost & 1U << i))
			continue;
		if (!m->away && !root_can_spare(&p->now))
			return fail(EXIT_ERROR, "nothing was done, because %s has a copy of shard %u too, and "
				    "is up. The volume has no majority without that machine, so first add "
				    "one; see 'raftblk member add %s'", m->host, p->shard, p->name);
		if (!m->away || m->just_gone)
			return fail(EXIT_ERROR, "nothing was done, because %s has a copy of shard %u too, and "
				    "is up, or was a moment ago. If that copy is lost or older, run 'raftblk "
				    "down %s --force' there, and then this command again", m->host, p->shard,
				    p->name);
		printf("Lost:         %s (node %u), which has to leave the volume\n", m->host, m->id);
	}
	return EXIT_OK;
}

static int examine(struct patient *p)
{
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open_shared(&dev, p->path);

	if (ret)
		return ret;
	p->find.in_part = true;
	ret = read_disk(&dev, false, &p->find);
	if (!ret)
		salvage_show_copy(p->path, &p->find);
	if (!ret && (!find_has_vote(&p->find) || find_is_damaged(&p->find)))
		return fail(EXIT_ERROR, "nothing was done, because this copy is unfinished, too old or "
			    "damaged. Use another one. If there is none, rescue the whole volume; see "
			    "'raftblk rescue --help'");
	return ret;
}

static int remove_lost(struct patient *p)
{
	struct nl *nl = p->site->nl;

	for (u32 i = 0; i < p->now.nr; i++) {
		const struct machine *m = &p->now.machine[i];
		struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = m->id };
		int err;

		if (!(p->lost & 1U << i))
			continue;
		err = ask_change(nl, VOLUME_GROUP(p->name), &c);
		if (err && err != -ENOENT)
			return fail(nl_code(nl, err), "%s: %s cannot be removed: %s. The copy is as it was",
				    p->name, m->host, nl->error);
		printf("%s is no longer a member of %s\n", m->host, p->name);
	}
	return EXIT_OK;
}

/* The writers lose their rights, because they may rely on writes that this copy has missed. */
static int make_alone(struct patient *p)
{
	struct find *f = &p->find;
	struct device dev __device_close = { .fd = -1 };
	u8 uuid[16];
	u64 epoch;
	int ret = device_open(&dev, p->path, true);

	if (ret)
		return ret;
	f->in_part = false;
	ret = read_disk(&dev, true, f);
	memcpy(uuid, f->super.uuid, sizeof(uuid));
	f->vote.term += RAFTBLK_RESCUE_TERMS;
	raftblk_config_skip_ids(&f->ckpt.applied.config, p->site->root.node_id);
	return ret ?: make_new_as(&dev, f, uuid, p->site->root.node_id) ?:
	       find_forget_writers(&dev, f, &epoch);
}

static int restart_alone(struct patient *p)
{
	struct nl *nl = p->site->nl;
	int err = member_down(nl, SHARD_GROUP(p->name, p->shard), true);

	if (err && err != -ENODEV)
		return nl_fail(nl, p->path, err);
	return make_alone(p) ?: site_up_copy(p->site, p->shard, false);
}

static int treat(struct patient *p, const struct rescue_request *q)
{
	int ret = member_wait_leader(p->site->nl, p->name) ?: examine(p) ?: check_lost(p) ?:
		  check_other_shards(p) ?: show_size(p);

	if (ret)
		return ret;
	puts("May be missing:\n"
	     "  - whatever was written to this shard after the last contact of this copy, while the\n"
	     "    other shards have newer writes");
	if (q->dry_run)
		return EXIT_OK;
	if (!q->force)
		return fail(REFUSED(DAMAGED), "nothing was done, because files and filesystem may be damaged. If "
			    "the other copies are lost for good, add --force, and check the filesystem "
			    "afterwards");
	if (!q->yes)
		ret = confirm_name("\nThe shard goes on with this copy alone. The lost machines can never "
				   "come back with\ntheir copies, of any shard. If one of them still works, "
				   "start it instead.", "volume", p->name);
	ret = ret ?: remove_lost(p) ?: restart_alone(p);
	if (!ret)
		printf("Shard %u goes on with this copy. When each shard has a leader, run 'raftblk balance "
		       "%s' on each machine.\nCheck the filesystem before you mount it, for example with "
		       "'fsck -f'.\n", p->shard, p->name);
	return ret;
}

int rescue_one(struct site *site, u32 shard, const struct rescue_request *q)
{
	const char *path = q->path;
	struct patient p = { .site = site, .name = site->root.name, .path = path, .shard = shard };
	struct stat st;
	int ret;

	if (stat(path, &st) || !same_device(site->lvm.lv[shard].path, st.st_rdev))
		return fail(EXIT_ERROR, "%s is not the copy of shard %u that volume '%s' uses on this "
			    "machine; 'lvs -o +tags' shows that one", path, shard, site->root.name);
	ret = treat(&p, q);
	remains_free(p.find.remains);
	explicit_bzero(&p, sizeof(p));
	return ret;
}
