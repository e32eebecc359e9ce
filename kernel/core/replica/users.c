// SPDX-License-Identifier: GPL-2.0
/*
 * Apply learns about the rest of the replica only through struct raftblk_apply_users: which other
 * parts use the data area, and how many copies work.  A part that reads or writes the data area by
 * itself adds its functions here.
 */
#include "internal.h"

static bool users_wait(const struct raftblk_replica *rep)
{
	return rep->read.needs_apply || !list_empty(&rep->ini.write.waiting) || rep->queue.nr ||
	       raftblk_ckpt_is_wanted(rep) || raftblk_catchup_drains(rep) ||
	       (rep->serve.end && raftblk_serve_is_awaited(rep)) ||
	       rep->verify.state != RAFTBLK_VERIFY_OFF || raftblk_repair_is_active(rep);
}

static bool users_hold(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	return raftblk_catchup_holds(rep, e) || raftblk_repair_holds(rep, e) ||
	       raftblk_serve_holds(rep, e);
}

static void users_applying(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	raftblk_catchup_applying(rep, e, index);
	raftblk_repair_applying(rep, e, index);
}

static void users_applied(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	raftblk_serve_io_ended(rep);
	raftblk_repair_applied(rep, e);
	raftblk_lost_applied(rep, e, index);
}

static u32 users_copies(const struct raftblk_replica *rep, u32 *place)
{
	const struct raftblk_config *c = &rep->raft.config;
	u32 i, nr = 0;

	*place = 0;
	for (i = 0; i < c->nr; i++) {
		const struct raftblk_member *m = &c->member[i];
		const struct raftblk_member_health *h = raftblk_health_find(rep, m->id);

		if (m->id == rep->raft.id)
			*place = nr;
		nr += raftblk_member_votes(m) && raftblk_member_has_data(m) &&
		      h && !h->away && !h->incomplete;
	}
	return nr;
}

const struct raftblk_apply_users raftblk_apply_users = {
	.wait = users_wait,
	.hold = users_hold,
	.applying = users_applying,
	.applied = users_applied,
	.copies = users_copies,
};

/* Catch-up is not among them, because it begins with a checkpoint, and then nothing is switched. */
bool raftblk_users_have_io(const struct raftblk_replica *rep, u64 sector, u32 nsect)
{
	const struct raftblk_entry range = { .sector = sector, .nsect = nsect };
	const struct raftblk_repair *r;
	const struct raftblk_serve *s;
	const struct raftblk_req *req;

	list_for_each_entry(req, &rep->ini.read.reading, link)
		if (raftblk_entry_overlaps(&range, req->sector, req->nsect))
			return true;
	raftblk_for_each(r, rep->repair.slot)
		if (raftblk_chunk_req_is_io(&r->req) &&
		    raftblk_chunk_overlaps(rep, r->req.chunk, &range))
			return true;
	/* What a LATE one has read is not used. */
	raftblk_for_each(s, rep->serve.slot)
		if (s->state == RAFTBLK_SERVE_READING &&
		    raftblk_chunk_overlaps(rep, s->chunk, &range))
			return true;
	return false;
}
