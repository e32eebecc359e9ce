// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>

#include "../disk/remains.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "ask.h"
#include "member.h"
#include "rescue.h"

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
	const struct raftblk_promise *p = find_who_had_more(f);
	u32 lost = raftblk_lost_count(&f->ckpt.lost);
	char who[32] = "another copy";

	/* In a pool, that number would mean another machine. */
	if (p && !raftblk_super_in_pool(&f->super))
		snprintf(who, sizeof(who), "node %u", p->id);
	if (find_needs_nobody(f) && !find_is_mixture(f) && !lost && !find_has_cost(f)) {
		puts("Missing:      nothing, because this member needs no other one");
		return;
	}
	puts("May be missing:");
	find_list_damage(f, stdout);
	if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE && bytes_to_copy(f))
		printf("  - up to %s of data: this member was still copying it from the others, so its\n"
		       "    data is a mixture of old and new blocks\n",
		       SIZE_TEXT(bytes_to_copy(f)));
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
		printf("  - at least %" PRIu64 " log entries: %s had entry %" PRIu64 " of term %" PRIu64
		       ", which this\n    member does not have\n", p->index - f->last, who, p->index,
		       p->log_term);
	else if (p)
		printf("  - writes that %s had from a later leader (term %" PRIu64 "); how many is not\n"
		       "    known\n", who, p->log_term);
	if (lost)
		printf("  - %u blocks of 4 KiB that this member could not read, or not get from the others\n",
		       lost);
	if (!find_needs_nobody(f))
		puts("  - whatever the other members wrote after their last contact with this one");
}

void rescue_show(const char *path, const struct find *f)
{
	if (raftblk_super_in_pool(&f->super))
		printf("%s is a copy", path);
	else
		printf("%s is the disk of node %u", path, f->super.node_id);
	printf(" of volume '%s' (%s).\n", f->super.name,
	       SIZE_TEXT(f->ckpt.applied.volume_sectors * 512));
	printf("Newest entry: term %" PRIu64 ", entry %" PRIu64 "\n", f->term, f->last);
	if (f->ckpt.heard_at)
		printf("Last contact: %s or later, by the clock of its machine\n",
		       TIME_TEXT(f->ckpt.heard_at));
	else
		puts("Last contact: unknown");
	printf("Data:         %s\n", find_is_mixture(f) ? "A MIXTURE of old and new" :
	       remains_lack_data(f->remains) ? "ONLY A PART" :
	       raftblk_lost_count(&f->ckpt.lost) ? "complete except for missing blocks" : "complete");
	if (f->remains)
		printf("Place map:    damaged%s\n",
		       remains_lack_data(f->remains) ? "" : ", but the place of all data is known");
	show_missing(f);
}

static bool ask_member(const struct find *f, const struct raftblk_member *m)
{
	const char *why;
	bool up;

	printf("  - node %u at %s: ", m->id, ADDRESS_TEXT(&m->addr));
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
	       fail(REFUSED(UNSUPPORTED), "%s is the disk of a witness, which has no data; use the disk of "
		    "another member", dev->path);
}

int rescue_check_alone(const struct find *f)
{
	const char *name = f->super.name;

	return !ask_others(f) ? EXIT_OK :
	       fail(EXIT_ERROR, "nothing was done, because another member is up. See 'raftblk status %s' "
		    "there. Only if the volume cannot go on, and this copy is the better one, run 'raftblk "
		    "down %s' there, and then this command again", name, name);
}

/* Would a new volume be the wrong answer? */
static int check_find(const struct device *dev, const struct find *f, bool force)
{
	int ret = check_data(dev, f);

	if (ret)
		return ret;
	if (find_needs_nobody(f) && !find_is_mixture(f) && !find_is_damaged(f) &&
	    !find_is_suspect(f))
		return fail(EXIT_ERROR, "nothing has to be rescued, because this member needs no other one; "
			    "run 'raftblk up %s'", dev->path);
	ret = rescue_check_alone(f) ?: force ? EXIT_OK : find_refuse_damage(dev, f);
	if (!ret && find_is_mixture(f) && !force)
		return fail(REFUSED(DAMAGED), "nothing was done, because the data is a mixture of old and new: "
			    "files and filesystem may be damaged. If there is no better copy and no "
			    "backup, add --force");
	return ret;
}

int rescue_take_address(const struct rescue_request *q, struct find *f)
{
	int ret = q->addr ? member_parse_addr("--addr", q->addr, &f->super.listen) : EXIT_OK;

	return ret || q->no_up ? ret : member_check_local(&f->super.listen);
}

int rescue_prepare(const struct rescue_request *q, struct find *f)
{
	bool others = has_others(&f->ckpt.applied.config, f) || has_others(&f->newest, f);
	int ret = rescue_take_address(q, f);

	if (ret || q->yes)
		return ret;
	return confirm_name(others ?
			    "\nThis makes a NEW VOLUME from this copy. The members above can never come back "
			    "into it,\nand what is missing here is lost for good. If the disk of one of them "
			    "still works,\nbring that member up instead." :
			    "\nThis makes a NEW VOLUME from this copy. What is missing here is lost for good.",
			    "volume", f->super.name);
}

int rescue_member(const struct device *dev, const struct rescue_request *q, struct find *f)
{
	int ret;

	rescue_show(dev->path, f);
	ret = q->look ? check_data(dev, f) : check_find(dev, f, q->force);
	return ret || q->look || q->dry_run ? ret : rescue_prepare(q, f) ?: make_new(dev, f);
}
