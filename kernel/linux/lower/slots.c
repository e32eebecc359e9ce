// SPDX-License-Identifier: GPL-2.0
/* Writing the slots of metadata: votes, checkpoints, and blocks of the two maps. */
#include "lower_internal.h"

/*
 * Always write the whole 4 KiB block of the slot.  A device with 4 KiB sectors cannot write less,
 * or has to read the block first.
 */
static void vote_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_meta_io *m = &copy->lower->meta[act->type];

	copy->grp.count[RAFTBLK_A_STATS_VOTES]++;
	memset(m->buf, 0, RAFTBLK_META_BYTES);
	raftblk_vote_encode(&act->vote, copy->grp.super.uuid, m->buf);
	raftblk_io_begin(copy->lower, &m->io, act->type);
	raftblk_buf_submit(&m->io, raftblk_stable_opf(&m->io, RAFTBLK_META_BYTES, 1),
			   RAFTBLK_VOTE_SECTOR(act->vote.generation), m->buf, RAFTBLK_META_BYTES);
}

static void add_sections(struct raftblk_bio_chain *c, void *buf, const struct raftblk_ckpt *ckpt)
{
	u32 bytes = raftblk_ckpt_list_bytes(ckpt);

	memcpy(buf, ckpt->applied.sections.list, bytes);
	raftblk_chain_seek(c, RAFTBLK_SECTIONS_SECTOR(ckpt->generation));
	raftblk_chain_add_vmalloc(c, buf, bytes);
}

/* The checkpoint has the CRC of its sections, so the two may reach the disk in any order. */
static void ckpt_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_lower *lower = copy->lower;
	struct raftblk_meta_io *m = &lower->meta[act->type];
	u32 list_bytes = raftblk_ckpt_list_bytes(act->ckpt);
	struct raftblk_bio_chain c = {
		.io = &m->io,
		.sector = RAFTBLK_CKPT_SECTOR(act->ckpt->generation),
		.vecs = 1 + list_bytes / RAFTBLK_META_BYTES,
	};

	copy->grp.count[RAFTBLK_A_STATS_CHECKPOINTS]++;
	raftblk_ckpt_encode(act->ckpt, copy->grp.super.uuid, m->buf);
	raftblk_io_begin(lower, &m->io, act->type);
	c.opf = raftblk_stable_opf(&m->io, RAFTBLK_META_BYTES, list_bytes ? U32_MAX : 1);
	if (raftblk_io_admit(lower, &m->io)) {
		raftblk_chain_add(&c, virt_to_page(m->buf), offset_in_page(m->buf),
				  RAFTBLK_META_BYTES);
		add_sections(&c, lower->sections, act->ckpt);
		raftblk_chain_submit(&c);
	}
	raftblk_io_end(&m->io);
}

static void vote_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	raftblk_replica_vote_written(&copy->replica, raftblk_now(), io->status);
}

static void ckpt_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	raftblk_replica_ckpt_written(&copy->replica, raftblk_now(), io->status);
	if (!copy->once || copy->lower->freed == copy->once->freed)
		return;
	/* A read past the worker may be on its way to a slot that will now be written again. */
	copy->lower->freed = copy->once->freed;
	atomic_inc(&copy->unsettled);
	smp_mb__after_atomic();		/* pairs with direct_read() */
}

const struct raftblk_io_type raftblk_io_vote = { "vote", vote_write, vote_ended };
const struct raftblk_io_type raftblk_io_ckpt = { "ckpt", ckpt_write, ckpt_ended };

/* Write a block of the version map, without FUA: the flush before the checkpoint covers it. */
static void map_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_lower *lower = copy->lower;
	struct raftblk_meta_io *mio = llist_entry(llist_del_first(&lower->map_free),
						  struct raftblk_meta_io, io.node);
	u64 generation = raftblk_vmap_encode(&copy->vmap, act->block, mio->buf);

	raftblk_io_begin(lower, &mio->io, RAFTBLK_ACT_VMAP_WRITE);
	raftblk_buf_submit(&mio->io, REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF,
			   raftblk_vmap_sector(&copy->grp.super, act->block, generation), mio->buf,
			   RAFTBLK_META_BYTES);
}

static void map_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	llist_add(&io->node, &copy->lower->map_free);
	raftblk_replica_vmap_written(&copy->replica, raftblk_now(), io->status);
}

const struct raftblk_io_type raftblk_io_vmap = { "vmap", map_write, map_ended };

static void places_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_meta_io *mio = llist_entry(llist_del_first(&copy->lower->map_free),
						  struct raftblk_meta_io, io.node);
	u64 sector = raftblk_places_sector(&copy->places, act->places.block, act->places.copy);
	blk_opf_t opf = REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF;

	raftblk_replica_places_encode(&copy->replica, act->places.block, mio->buf);
	raftblk_io_begin(copy->lower, &mio->io, act->type);
	if (act->places.fua)
		opf = raftblk_stable_opf(&mio->io, RAFTBLK_META_BYTES, 1);
	raftblk_buf_submit(&mio->io, opf, sector, mio->buf, RAFTBLK_META_BYTES);
}

const struct raftblk_io_type raftblk_io_places = { "places", places_write, map_ended };
