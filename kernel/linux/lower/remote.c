// SPDX-License-Identifier: GPL-2.0
/* Reads for other members.  They go the way of a user's read, with a bio of their own. */
#include <linux/bio.h>
#include <linux/slab.h>

#include "lower_internal.h"

/* @bio only describes the pages of the payload, and is never submitted. */
struct remote_read {
	struct raftblk_read_io io;
	struct bio bio;
	struct bio_vec vec[];
};

static void remote_free(struct raftblk_read_io *io)
{
	struct remote_read *r = container_of(io, struct remote_read, io);

	bio_uninit(&r->bio);
	kfree(r);
}

void raftblk_lower_read_for(struct raftblk_copy *copy, struct raftblk_req *req)
{
	const struct raftblk_payload *p = req->payload;
	struct remote_read *r = kmalloc(struct_size(r, vec, p->nr_pages), RAFTBLK_GFP_EASY);
	u32 i;

	if (!r) {
		raftblk_replica_read_done(&copy->replica, raftblk_now(), req, -ENOMEM);
		return;
	}
	bio_init(&r->bio, raftblk_lower_bdev(copy), r->vec, p->nr_pages, REQ_OP_READ);
	r->bio.bi_iter.bi_sector = req->sector;
	for (i = 0; i < p->nr_pages; i++)
		__bio_add_page(&r->bio, p->page[i],
			       min_t(u32, PAGE_SIZE, p->bytes - i * PAGE_SIZE), 0);
	raftblk_lower_read(copy, req, &r->bio, &r->io, remote_free);
}
