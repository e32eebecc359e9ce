// SPDX-License-Identifier: GPL-2.0
/*
 * Backups.  The tool's own code reads a running member's disk at any time, and puts the changes
 * on top of the last backup.  No time passes meanwhile, so the disk is its own snapshot.  If the
 * tool's rules accept the result, it must be what the committed entries have written.
 */
#include "../../userspace/backup/content.h"
#include "sim.h"

#define POLLS	20

/* The content of a volume as of @moment */
struct state {
	struct moment moment;
	u8 *data;
};

static struct state chain[SIM_GROUPS], model[SIM_GROUPS];

/* The backup in progress.  It has read @result, and has left out @spared sectors for that. */
static struct {
	struct node *node;
	struct standing before;
	struct raftblk_super super;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	struct content content;
	struct state result;
	bool full;
	u64 spared;
	u32 polls;
} job;

static void job_free(void)
{
	content_free(&job.content);
	free(job.result.data);
	memset(&job, 0, sizeof(job));
}

static void state_clear(struct state *im)
{
	free(im->data);
	*im = (struct state){ .data = calloc(sim.set.volume_max, SECTOR) };
	assert(im->data);
}

/* ---- the oracle ---- */

static const u8 *model_at(u32 group, u64 index)
{
	struct state *m = &model[group];

	if (!m->data || m->moment.end.index > index)
		state_clear(m);
	while (m->moment.end.index < index) {
		const struct raftblk_entry *e = check_committed_entry(group, ++m->moment.end.index);

		if (e->op == RAFTBLK_OP_WRITE)
			oracle_fill(check_committed_write(group, m->moment.end.index), e->sector,
				    e->nsect, m->data + e->sector * SECTOR);
		else if (raftblk_entry_is_zeroes(e))
			memset(m->data + e->sector * SECTOR, 0, (size_t)e->nsect * SECTOR);
	}
	return m->data;
}

static void check_backup(const struct node *n, const struct state *im)
{
	unsigned long long index = im->moment.end.index;
	/* No backup can know of bits that have flipped. */
	u64 end = sim.set.verify ? sim.set.flip_from : im->moment.sectors;
	const u8 *want;

	if (index > check_committed(n->group) ||
	    check_committed_term(n->group, index) != im->moment.end.term)
		sim_fail("node %u: a backup has entry %llu, which is not committed", n->id, index);
	if (im->moment.sectors != grow_size_at(n->group, index))
		sim_fail("node %u: the backup of entry %llu has a wrong size", n->id, index);
	want = model_at(n->group, index);
	for (u64 s = 0; s < end; s++)
		if (memcmp(im->data + s * SECTOR, want + s * SECTOR, SECTOR))
			sim_fail("node %u: the backup of entry %llu is wrong in sector %llu", n->id, index,
				 (unsigned long long)s);
}

/* ---- the tool ---- */

/* The module reports the state as of the end of its worker's last run, and so does check.c. */
static struct standing standing_of(const struct node *n)
{
	return (struct standing){ n->term, n->commit, n->rep.log.durable };
}

static int read_disk(void *ctx, u64 sector, u32 nsect, void *buf)
{
	return disk_read_now(&job.node->disk, sector, nsect, buf);
}

static int read_meta(void *ctx, u64 sector, void *buf)
{
	return read_disk(ctx, sector, RAFTBLK_META_BYTES / SECTOR, buf);
}

static bool load(void)
{
	u64 buf[RAFTBLK_META_BYTES / sizeof(u64)];
	const struct raftblk_meta_reader reader = { read_meta, NULL, buf };
	const char *why;
	int err = -EIO;

	for (u32 i = 0; i < 2 && err; i++)
		err = read_meta(NULL, RAFTBLK_SUPER_SECTOR(i), buf) ?:
		      raftblk_super_decode(&job.super, buf, &why);
	job.content = (struct content){
		.read = read_disk, .super = &job.super, .vote = &job.vote, .ckpt = &job.ckpt,
	};
	return !err && !raftblk_slots_read(&job.vote, &job.ckpt, job.super.uuid, &reader, &why) &&
	       !content_load(&job.content) &&
	       !rules_flaw(&job.ckpt, job.content.moment.end.index, job.content.proof);
}

/* Return false if a sector cannot be read. */
static bool read_changes(const struct moment *base, u8 *data)
{
	const struct content *c = &job.content;
	u32 cluster = 1 << rnd(8), nsect;

	for (u64 s = 0; s < c->moment.sectors; s += nsect) {
		nsect = min_t(u64, cluster, c->moment.sectors - s);
		if (!rules_changed(&c->map, base, s, nsect))
			job.spared += base ? nsect : 0;
		else if (content_read(c, s, nsect, data + s * SECTOR))
			return false;
	}
	return true;
}

static bool read_on_top_of(const struct state *last)
{
	const struct moment *now = &job.content.moment;

	job.full = !last->data || rules_why_full(&last->moment, now) || chance(50);
	state_clear(&job.result);
	job.result.moment = *now;
	if (!job.full)
		memcpy(job.result.data, last->data, last->moment.sectors * SECTOR);
	return read_changes(job.full ? NULL : &last->moment, job.result.data);
}

static void extend_chain(struct state *last)
{
	trace("node %u: backup of entry %llu, since %llu", job.node->id,
	      (unsigned long long)job.result.moment.end.index,
	      job.full ? 0ULL : last->moment.end.index);
	free(last->data);
	*last = job.result;
	job.result.data = NULL;
	sim.count->backups_full += job.full;
	sim.count->backups_of_changes += !job.full;
	sim.count->backup_spared += job.spared;
	check_backup(job.node, last);
}

static void begin(struct event *ev);

static void end(void)
{
	job_free();
	sim_post(rnd(ELECTION), begin, NULL, NULL);
}

/* The member may have crashed and started again since the last question. */
static void ask(struct event *ev)
{
	const struct standing after = standing_of(job.node);
	enum ruling ruling = RULING_NOT_YET;

	if (sim.healing)
		return;
	if (job.node->up)
		ruling = rules_judge(job.content.moment.end, &job.before, &after);
	if (ruling == RULING_NOT_YET && ++job.polls < POLLS) {
		sim_post(rnd(ELECTION), ask, NULL, NULL);
		return;
	}
	if (ruling == RULING_COUNTS)
		extend_chain(&chain[job.node->group]);
	else
		COUNT(backups_refused);
	end();
}

static void snapshot(struct event *ev)
{
	if (job.node->up && load() && read_on_top_of(&chain[job.node->group]))
		sim_post(rnd(chance(500) ? MSEC : 2 * ELECTION), ask, NULL, NULL);
	else
		end();
}

static void begin(struct event *ev)
{
	if (sim.healing)
		return;
	job.node = random_member(sim.set.shards ? rnd_range(1, sim.set.shards) : some_volume());
	if (!job.node || !job.node->super.data_sectors) {
		end();
		return;
	}
	job.before = standing_of(job.node);
	sim_post(rnd(ELECTION / 4), snapshot, NULL, NULL);
}

void backup_start(void)
{
	sim_post(rnd(ELECTION), begin, NULL, NULL);
}
