// SPDX-License-Identifier: GPL-2.0
/* What the tool reads from a thin volume, and writes to it. */
#include "../../userspace/backup/frozen.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/super.h"
#include "snapshots.h"

struct replica *disk_at(const char *path)
{
	struct replica *r = lv_at(path);

	return r && r->lv->active && !ails(current->node, AIL_DISK) ? r : NULL;
}

static int io_error(const char *path)
{
	return fail(EXIT_ERROR, "%s: Input/output error", path);
}

REPLACE(int, device_open_shared, struct device *dev, const char *path)
{
	const struct replica *r = disk_at(path);

	*dev = (struct device){
		.path = path, .bytes = r ? r->lv->bytes : 0, .physical = 4096, .logical = 512,
	};
	return r ? 0 : -EIO;
}

REPLACE(int, device_open, struct device *dev, const char *path, bool write)
{
	return device_open_shared(dev, path) ? io_error(path) : EXIT_OK;
}

REPLACE(u32, device_sector_size, const char *path)
{
	return current->node->large_sectors ? 4096 : 512;
}

/* ---- reading ---- */

static void read_super(const struct replica *r, struct raftblk_super *s)
{
	*s = (struct raftblk_super){ .node_id = r->member };
	memcpy(s->uuid, r->volume->uuid, sizeof(s->uuid));
	memcpy(s->pool, pool_uuid, sizeof(s->pool));
}

REPLACE(int, device_super, const struct device *dev, struct raftblk_super *s, int *copy,
	const char **why)
{
	const struct replica *r = lv_at(dev->path);

	if (mishap())
		return -EIO;
	if (!r->member || r->headless)
		return -ENODATA;
	read_super(r, s);
	return 0;
}

REPLACE(void, device_thin_used, const struct device *dev, u64 *start, u64 *end)
{
	*start = 0;
	*end = lv_at(dev->path)->member || current->node->witness ? dev->bytes : 0;
}

static void set_voter(struct raftblk_config *config, u32 id)
{
	config->nr = 1;
	config->member[0] = (struct raftblk_member){
		.id = id, .machine = current->node->id,
		.flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW,
	};
}

/* The tool asks only whether another member votes. */
REPLACE(int, raftblk_slots_read, struct raftblk_vote *vote, struct raftblk_ckpt *ckpt,
	const u8 *uuid, const struct raftblk_meta_reader *reader, const char **why)
{
	const struct volume *v = volume_of(uuid);
	const struct node *n = current->node;

	set_voter(&ckpt->applied.config,
		  copy_votes_alone(v, n) ? n->copy[v->nr].member : v->next_id);
	return 0;
}

REPLACE(int, frozen_open, struct frozen *f, const char *path)
{
	const struct replica *r = disk_at(path);
	const struct sight_member *voter;
	const struct snapshot *s;

	if (!r || r->spoilt)
		return io_error(path);
	s = snapshot_of(r->lv->uuid);
	voter = snapshot_voter_on(s, current->node->id);
	read_super(r, &f->find.super);
	set_voter(&f->find.config, voter ? voter->id : ~0U);
	f->find.last = r->index;
	f->find.term = 1;
	f->find.sectors = s->size / 512;
	count.images_rejected += r->index != s->index;
	return EXIT_OK;
}

REPLACE(int, read_disk, struct device *dev, bool write, struct find *f)
{
	read_super(lv_at(dev->path), &f->super);
	return EXIT_OK;
}

/* ---- writing ---- */

static struct replica *begin_write(const struct device *dev)
{
	const struct node *n = current->node;

	process_step();
	if ((ails(n, AIL_FULL) && !n->witness) || n->thin_failed || mishap())
		return NULL;
	return disk_at(dev->path);
}

REPLACE(int, device_zero, const struct device *dev, u64 offset, u64 len, const char *what)
{
	struct replica *r = begin_write(dev);

	if (!r)
		return -EIO;
	if (r->member)
		wrong("n%u zeroes %s, which is in use", current->node->id, dev->path);
	r->stale = false;
	return 0;
}

REPLACE(int, device_sync, const struct device *dev)
{
	return begin_write(dev) ? 0 : -EIO;
}

REPLACE(int, format_finish, const struct device *dev, const struct raftblk_super *s,
	const struct raftblk_config *config)
{
	struct replica *r = begin_write(dev);

	if (!r)
		return io_error(dev->path);
	if (r->member || r->volume != volume_of(s->uuid))
		wrong("n%u formats %s, which is not its new copy", current->node->id, dev->path);
	if (!s->data_sectors != current->node->witness)
		wrong("n%u formats %s for the wrong role", current->node->id, dev->path);
	if (config->nr == 1) {
		group_found(r->volume, current->node, s->volume_sectors * 512);
		r->volume->upgraded = s->incompat & RAFTBLK_FEATURE_DEVICES;
	}
	if (r->volume->upgraded)
		oracle_upgrade(r->volume);
	r->member = s->node_id;
	r->copies = s->copies;
	r->state = COPY_DOWN;
	return mishap() ? io_error(dev->path) : EXIT_OK;
}

REPLACE(int, make_founder, const struct device *dev, struct find *f, const u8 *uuid,
	const u32 *machine, u32 nr)
{
	struct replica *draft = begin_write(dev);
	u32 founders = 0;

	if (!draft)
		return io_error(dev->path);
	for (u32 i = 0; i < nr; i++)
		founders |= 1 << node_of(machine[i])->nr;
	draft->volume = volume_of(uuid);
	draft->copies = f->super.copies;
	draft->maker = current->pid;
	oracle_founder(draft->volume, current->node, founders);
	return EXIT_OK;
}
