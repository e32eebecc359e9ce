// SPDX-License-Identifier: GPL-2.0
/*
 * The leader's part of verify, see verify.h.  Members hash chunks in sync/serve.c, and repair
 * them in io/repair.c.
 */
#include "admin.h"

/* Try to compare a chunk at most this many times.  A try may fail while users write to it. */
#define TRIES_MAX	20

/* Try to repair a chunk at most this many times, if possible from another member each time. */
#define MENDS_MAX	3

/* Repair by majority takes the blocks from the findings, so there must be room for them all. */
static_assert(RAFTBLK_VERIFY_MEND_MAX <= RAFTBLK_VERIFY_FINDINGS, "findings");

/* ---- the members that take part ---- */

static bool is_heard(const struct raftblk_replica *rep, u32 slot)
{
	const struct raft *r = &rep->raft;

	return r->config.member[slot].id == r->id ||
	       rep->now < r->peer[slot].heard_at + r->params.election_ns;
}

/*
 * Is the member catching up, or will it soon, because this leader's log no longer has the entries
 * that the member needs?  Then the member cannot be compared, because its data area would not reach
 * the entry that a VERIFY_REQ names.
 */
static bool is_incomplete(const struct raftblk_replica *rep, u32 slot)
{
	const struct raft *r = &rep->raft;
	const struct raft_peer *p = &r->peer[slot];

	if (r->config.member[slot].id == r->id)
		return r->incomplete;
	return p->incomplete || p->progress == RAFT_BEHIND;
}

/*
 * Return the members with data, and in @present those of them that can be compared now.  If
 * @rewrite is not 0, only the member with that id and this one count.
 */
static u32 members_with_data(const struct raftblk_replica *rep, u32 rewrite, u32 *present)
{
	const struct raftblk_config *config = &rep->raft.config;
	u32 i, all = 0;

	*present = 0;
	for (i = 0; i < config->nr; i++) {
		if (!raftblk_member_has_data(&config->member[i]))
			continue;
		if (rewrite && config->member[i].id != rewrite &&
		    config->member[i].id != rep->raft.id)
			continue;
		all |= 1U << i;
		if (is_heard(rep, i) && !is_incomplete(rep, i))
			*present |= 1U << i;
	}
	return all;
}

static u32 own_slot(const struct raftblk_replica *rep)
{
	return raftblk_config_find(&rep->raft.config, rep->raft.id);
}

/* ---- start and stop ---- */

static void chunk_begin(struct raftblk_verify *v, u64 chunk, u64 at)
{
	v->state = RAFTBLK_VERIFY_NEXT;
	v->chunk = chunk;
	v->round = RAFTBLK_VERIFY_FIRST;
	v->tries = 0;
	v->mends = 0;
	v->at = at;
	v->none = 0;
	v->unsaved = 0;
	memset(v->bad, 0, sizeof(v->bad));
}

int raftblk_replica_verify(struct raftblk_replica *rep, u64 now, bool repair, u32 rewrite)
{
	struct raftblk_verify *v = &rep->verify;
	u32 all, present, i;

	raftblk_replica_stir(rep, now);
	if (!raft_leads(&rep->raft) || raftblk_replica_is_witness(rep))
		return -EREMOTE;
	if (v->state != RAFTBLK_VERIFY_OFF)
		return -EALREADY;
	all = members_with_data(rep, rewrite, &present);
	if (hweight32(all) < 2 && !rewrite)
		raftblk_ckpt_wish(rep, RAFTBLK_WISH_SCRUB);
	if (hweight32(all) < 2)
		return rewrite ? -ESRCH : -ENODEV;
	for (i = 0; i < rep->raft.config.nr; i++)
		if ((all & (1U << i)) && is_heard(rep, i) && is_incomplete(rep, i))
			return -EBUSY;
	memset(v, 0, sizeof(*v));
	v->repair = repair;
	v->rewrite = rewrite;
	v->scrubbed = rep->scrub.count;
	v->ctx = ++rep->ini.ctx;
	chunk_begin(v, 0, now);
	raftblk_ckpt_wish(rep, RAFTBLK_WISH_SCRUB);
	return 0;
}

void raftblk_verify_end(struct raftblk_replica *rep, int status)
{
	if (rep->verify.state == RAFTBLK_VERIFY_OFF)
		return;
	rep->verify.state = RAFTBLK_VERIFY_OFF;
	rep->verify.status = status;
	rep->verify.ended_at = rep->now;
	if (!status || rep->verify.differ != rep->verify.mended)
		raftblk_lend_verified(rep, rep->verify.differ != rep->verify.mended);
	raftblk_replica_event3(rep, RAFTBLK_EVENT_VERIFY_END, status, rep->verify.differ,
			       rep->verify.mended);
}

int raftblk_replica_verify_stop(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	if (rep->verify.state == RAFTBLK_VERIFY_OFF)
		return -ENOENT;
	raftblk_verify_end(rep, -ECANCELED);
	return 0;
}

void raftblk_replica_verify_progress(const struct raftblk_replica *rep,
				     struct raftblk_verify_progress *p)
{
	const struct raftblk_verify *v = &rep->verify;

	memset(p, 0, sizeof(*p));
	p->running = v->state != RAFTBLK_VERIFY_OFF;
	p->chunk_sectors = rep->vmap->chunk_sectors;
	p->total = raftblk_chunk_count(rep);
	p->done = v->mending ? p->total : v->chunk;
}

/* ---- going from chunk to chunk ---- */

/* Return the blocks of the present chunk that a finding covers. */
static u64 finding_blocks(const struct raftblk_replica *rep, const struct raftblk_verify_finding *f)
{
	u64 start = raftblk_vmap_chunk_sector(rep->vmap, rep->verify.chunk);
	u32 nr = DIV_ROUND_UP(f->nsect, RAFTBLK_BLOCK_SECTORS);

	if (f->sector < start || f->sector - start >= rep->vmap->chunk_sectors)
		return 0;
	return (~0ULL >> (RAFTBLK_CHUNK_BLOCKS - nr)) <<
	       ((f->sector - start) / RAFTBLK_BLOCK_SECTORS);
}

/* Compare this chunk again, and repair the blocks with findings that still differ. */
static void mend_chunk(struct raftblk_replica *rep, u64 chunk)
{
	struct raftblk_verify *v = &rep->verify;
	int slot;
	u32 i;

	chunk_begin(v, chunk, rep->now);
	v->round = RAFTBLK_VERIFY_MENDED;
	v->config_gen = rep->raft.config_gen;
	for (i = 0; i < v->nr_findings; i++) {
		slot = raftblk_config_find(&rep->raft.config, v->finding[i].node);
		if (slot >= 0)
			v->bad[slot] |= finding_blocks(rep, &v->finding[i]);
	}
}

/* Repair the first chunk that has a finding to repair, starting at chunk @from.  Or end. */
static void mend_next(struct raftblk_replica *rep, u64 from)
{
	struct raftblk_verify *v = &rep->verify;
	u32 i;

	for (i = 0; i < v->nr_findings; i++) {
		const struct raftblk_verify_finding *f = &v->finding[i];
		u64 chunk = div64_u64(f->sector, rep->vmap->chunk_sectors);

		if (chunk >= from && f->node && f->node != rep->raft.id) {
			mend_chunk(rep, chunk);
			return;
		}
	}
	raftblk_verify_end(rep, 0);
}

static void chunk_next(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;

	if (v->mending) {
		mend_next(rep, v->chunk + 1);
		return;
	}
	chunk_begin(v, v->chunk + 1, rep->now);
	if (v->chunk < raftblk_chunk_count(rep))
		return;
	v->mending = v->repair && v->differ <= RAFTBLK_VERIFY_MEND_MAX;
	if (v->mending)
		mend_next(rep, 0);
	else
		raftblk_verify_end(rep, 0);
}

/* ---- requests ---- */

/* Try again to compare the chunk, with a later index.  After many tries, go on to the next. */
static void verify_retry(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;

	if (++v->tries < TRIES_MAX) {
		v->state = RAFTBLK_VERIFY_NEXT;
		v->at = rep->now + rep->raft.params.heartbeat_ns;
		return;
	}
	/* A chunk that is being repaired was compared before, so do not count it as skipped. */
	v->skipped += v->round != RAFTBLK_VERIFY_MENDED;
	chunk_next(rep);
}

static u32 bad_members(const struct raftblk_verify *v)
{
	u32 i, bad = 0;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++)
		if (v->bad[i])
			bad |= 1U << i;
	return bad;
}

static void verify_ask(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;
	bool moved = v->config_gen != rep->raft.config_gen;
	u32 all = members_with_data(rep, v->rewrite, &v->members);

	v->config_gen = rep->raft.config_gen;
	/* Has the configuration changed, or is a member with wrong blocks no longer available? */
	if (v->round != RAFTBLK_VERIFY_FIRST && (moved || bad_members(v) & ~v->members)) {
		/*
		 * If this chunk is being repaired, its findings are counted already, so go on with
		 * the next chunk.  Otherwise compare this chunk again from the start.
		 */
		if (v->round == RAFTBLK_VERIFY_MENDED)
			chunk_next(rep);
		else
			chunk_begin(v, v->chunk, rep->now);
		return;
	}
	/* Beside a witness, the other copy may be gone for good.  Then only read this one. */
	if (hweight32(v->members) < 2 && (!rep->raft.witness.on || v->rewrite)) {
		v->at = raftblk_remind(rep, rep->now + RAFTBLK_NSEC_PER_SEC);
		return;
	}
	v->left_out += v->round == RAFTBLK_VERIFY_FIRST && v->members != all;
	v->ctx = ++rep->ini.ctx;
	v->index = rep->apply.next - 1;
	v->nsect = raftblk_chunk_nsect(rep, v->chunk);
	v->asked = 1U << own_slot(rep);
	v->answered = 0;
	v->state = RAFTBLK_VERIFY_ASKED;
	v->until = rep->now + raftblk_catchup_patience(rep);
	rep->ini.busy = true;
	raftblk_serve_pace(rep, v->chunk, 0);
	if (!raftblk_serve_hash(rep, rep->raft.id, v->ctx, v->chunk, v->index))
		verify_retry(rep);
}

/* ---- comparing ---- */

/* Return the hash that more than half of all members with data have for this block, or 0. */
static u64 majority_hash(const struct raftblk_verify *v, u32 block, u32 nr_data)
{
	u32 i, j;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		u32 same = 0;

		if (!(v->members & (1U << i)) || !v->hash[i][block])
			continue;
		for (j = 0; j < RAFTBLK_MAX_MEMBERS; j++)
			same += (v->members & (1U << j)) && v->hash[j][block] == v->hash[i][block];
		if (same * 2 > nr_data)
			return v->hash[i][block];
	}
	return 0;
}

/*
 * Do all members that take part have the same data in this block?  One that has lost it (hash 0)
 * does not count, because it repairs the block by itself.
 */
static bool block_is_same(const struct raftblk_verify *v, u32 block)
{
	u64 hash = 0;
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		if (!(v->members & (1U << i)) || !v->hash[i][block])
			continue;
		if (hash && v->hash[i][block] != hash)
			return false;
		hash = v->hash[i][block];
	}
	return true;
}

static void find_wrong_blocks(const struct raftblk_replica *rep, u64 *bad, u64 *none)
{
	const struct raftblk_verify *v = &rep->verify;
	u32 present, i, b;
	u32 nr_data = hweight32(members_with_data(rep, v->rewrite, &present));

	*none = 0;
	memset(bad, 0, RAFTBLK_MAX_MEMBERS * sizeof(*bad));
	for (b = 0; b * RAFTBLK_BLOCK_SECTORS < v->nsect; b++) {
		u64 hash = v->rewrite ? v->hash[own_slot(rep)][b] : majority_hash(v, b, nr_data);

		if (block_is_same(v, b))
			continue;
		if (!hash)
			*none |= 1ULL << b;
		for (i = 0; hash && i < RAFTBLK_MAX_MEMBERS; i++)
			if ((v->members & (1U << i)) && v->hash[i][b] && v->hash[i][b] != hash)
				bad[i] |= 1ULL << b;
	}
}

/* ---- findings ---- */

static void finding_add(struct raftblk_replica *rep, u32 node, u32 block, u32 nr)
{
	struct raftblk_verify *v = &rep->verify;
	u64 sector = raftblk_vmap_chunk_sector(rep->vmap, v->chunk) + block * RAFTBLK_BLOCK_SECTORS;
	u32 nsect = min_t(u64, nr * RAFTBLK_BLOCK_SECTORS, rep->applied.volume_sectors - sector);

	v->differ += nr;
	raftblk_replica_event3(rep, RAFTBLK_EVENT_VERIFY_DIFFERS, node, sector, nsect);
	if (v->nr_findings == RAFTBLK_VERIFY_FINDINGS)
		return;
	v->finding[v->nr_findings++] = (struct raftblk_verify_finding){
		.node = node, .sector = sector, .nsect = nsect,
	};
}

/* Add a finding for each run of blocks. */
static void findings_add(struct raftblk_replica *rep, u32 node, u64 blocks)
{
	while (blocks) {
		u32 first = __ffs64(blocks);
		u64 run = ~(blocks >> first);
		u32 nr = run ? __ffs64(run) : RAFTBLK_CHUNK_BLOCKS;

		finding_add(rep, node, first, nr);
		if (first + nr >= RAFTBLK_CHUNK_BLOCKS)
			return;
		blocks &= ~0ULL << (first + nr);
	}
}

/*
 * Mark the findings of member @node that are repaired.  @good: blocks that are equal now; @wrong:
 * blocks that still differ
 */
static void findings_mended(struct raftblk_replica *rep, u32 node, u64 good, u64 wrong)
{
	u32 i;

	for (i = 0; i < rep->verify.nr_findings; i++) {
		struct raftblk_verify_finding *f = &rep->verify.finding[i];

		if (f->node == node && (good & finding_blocks(rep, f)) &&
		    !(wrong & finding_blocks(rep, f)))
			f->mended = true;
	}
}

/* ---- repairing ---- */

/*
 * Return the members to repair.  The leader is never repaired, because data that users have read
 * must not change silently.
 */
static u32 to_be_mended(const struct raftblk_replica *rep)
{
	return bad_members(&rep->verify) & ~(1U << own_slot(rep));
}

/*
 * Return the id of the source for the repair of the member in @slot, or 0 if there is none.  No
 * block that is wrong on that member may be wrong on the source, too.  Each attempt uses another
 * source, if possible.
 */
static u32 mend_source(const struct raftblk_replica *rep, u32 slot)
{
	const struct raftblk_verify *v = &rep->verify;
	u32 i, at, turn = v->mends - 1;

	for (i = 0; i < MENDS_MAX * RAFTBLK_MAX_MEMBERS; i++) {
		at = i % RAFTBLK_MAX_MEMBERS;
		if (at != slot && (v->members & (1U << at)) && !(v->bad[at] & v->bad[slot]) &&
		    !turn--)
			return rep->raft.config.member[at].id;
	}
	return 0;
}

static void mend_begin(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;
	u32 todo = to_be_mended(rep), i;

	v->state = RAFTBLK_VERIFY_MENDING;
	v->mends++;
	v->tries = 0;
	v->ctx = ++rep->ini.ctx;
	v->asked = 0;
	v->until = rep->now + 8 * raftblk_catchup_patience(rep);
	v->unsaved = 0;
	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++)
		if ((todo & (1U << i)) && mend_source(rep, i))
			v->unsaved |= 1U << i;
	v->answered = v->members & ~v->unsaved;
}

/* ---- evaluating the answers ---- */

static void report_findings(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++)
		if (v->bad[i])
			findings_add(rep, rep->raft.config.member[i].id, v->bad[i]);
	findings_add(rep, 0, v->none);
	if (v->rewrite && to_be_mended(rep))
		mend_begin(rep);
	else
		chunk_next(rep);
}

/*
 * Blocks that are equal now count as repaired, and leave v->bad.  Blocks that are still wrong stay
 * in v->bad, and may be repaired again.  Blocks in @none are given up, because nobody knows the
 * right data now.  If a member has not said yet that its repair is durable, all its blocks stay in
 * v->bad, because their new data may be only in the cache of its disk.
 */
static void count_repaired(struct raftblk_replica *rep, const u64 *bad, u64 none)
{
	struct raftblk_verify *v = &rep->verify;
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		u64 wrong = v->bad[i] & (bad[i] | none);
		u64 good = v->bad[i] & ~wrong;

		if (v->unsaved & (1U << i))
			continue;
		v->bad[i] &= bad[i];
		v->mended += hweight64(good);
		if (good)
			findings_mended(rep, rep->raft.config.member[i].id, good, wrong);
	}
}

static void verify_compare(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;
	u64 bad[RAFTBLK_MAX_MEMBERS], none;
	u32 i;

	find_wrong_blocks(rep, bad, &none);
	switch (v->round) {
	case RAFTBLK_VERIFY_FIRST:
		memcpy(v->bad, bad, sizeof(bad));
		v->none = none;
		if (bad_members(v) || none) {
			v->round = RAFTBLK_VERIFY_CONFIRM;
			v->state = RAFTBLK_VERIFY_NEXT;
			v->at = rep->now;
			return;
		}
		break;
	case RAFTBLK_VERIFY_CONFIRM:
		for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++)
			v->bad[i] &= bad[i];
		v->none &= none;
		report_findings(rep);
		return;
	case RAFTBLK_VERIFY_MENDED:
		count_repaired(rep, bad, none);
		if (to_be_mended(rep) && v->mends < MENDS_MAX) {
			mend_begin(rep);
			return;
		}
		break;
	}
	chunk_next(rep);
}

/* Take the answer of the member in @slot, which may be this member. */
static void raftblk_verify_take(struct raftblk_replica *rep, u32 slot, u64 ctx, u64 chunk,
				int status, const u64 *hash)
{
	struct raftblk_verify *v = &rep->verify;

	if (v->state != RAFTBLK_VERIFY_ASKED || ctx != v->ctx || chunk != v->chunk ||
	    v->config_gen != rep->raft.config_gen || !(v->asked & v->members & (1U << slot)))
		return;
	rep->ini.busy = true;
	if (status) {
		verify_retry(rep);
		return;
	}
	v->answered |= 1U << slot;
	memcpy(v->hash[slot], hash, sizeof(v->hash[slot]));
}

static void take_own(struct raftblk_replica *rep, const struct raftblk_serve *s)
{
	int slot = raftblk_config_find(&rep->raft.config, s->peer);

	if (slot >= 0)
		raftblk_verify_take(rep, slot, s->ctx, s->chunk, s->status, s->hash);
}

void raftblk_receive_mended(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_verify *v = &rep->verify;

	if (v->state != RAFTBLK_VERIFY_MENDING || m->ctx != v->ctx ||
	    v->config_gen != rep->raft.config_gen)
		return;
	v->answered |= 1U << slot;
	if (!m->status)
		v->unsaved &= ~(1U << slot);
	rep->ini.busy = true;
}

static void mending_step(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;

	if (v->config_gen == rep->raft.config_gen && !raftblk_due(rep, v->until) &&
	    (v->answered & v->members) != v->members)
		return;
	v->round = RAFTBLK_VERIFY_MENDED;
	v->state = RAFTBLK_VERIFY_NEXT;
	v->at = rep->now;
	v->tries = 0;
}

/* The last chunk waits, so that the result includes this member's metadata. */
static bool waits_for_scrub(const struct raftblk_replica *rep)
{
	return rep->wishes & RAFTBLK_WISH_SCRUB &&
	       rep->verify.chunk + 1 >= raftblk_chunk_count(rep);
}

void raftblk_verify_step(struct raftblk_replica *rep)
{
	struct raftblk_verify *v = &rep->verify;

	raftblk_serve_self(rep, take_own);
	if (v->state == RAFTBLK_VERIFY_OFF)
		return;
	if (!raft_leads(&rep->raft)) {
		raftblk_verify_end(rep, -EREMOTE);
		return;
	}
	if (v->state == RAFTBLK_VERIFY_ASKED) {
		if (v->config_gen != rep->raft.config_gen || raftblk_due(rep, v->until))
			verify_retry(rep);
		else if (v->answered == v->members)
			verify_compare(rep);
	}
	if (v->state == RAFTBLK_VERIFY_MENDING)
		mending_step(rep);
	if (v->state == RAFTBLK_VERIFY_NEXT && !waits_for_scrub(rep) && raftblk_due(rep, v->at) &&
	    raftblk_due(rep, raftblk_serve_pace_at(rep)))
		verify_ask(rep);
}

/* ---- messages ---- */

void raftblk_receive_hashes(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_wire_fetch *f = m->body;
	u64 hash[RAFTBLK_CHUNK_BLOCKS] = { 0 };
	u32 i;

	for (i = 0; f && i < RAFTBLK_CHUNK_BLOCKS; i++)
		hash[i] = le64_to_cpu(f->hash[i]);
	if (m->status || m->index == rep->verify.index)
		raftblk_verify_take(rep, slot, m->ctx, m->verify.chunk, m->status ? -EAGAIN : 0,
				    hash);
}

static void poll_mend(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_wire_mend *w = &rep->verify.body;

	memset(w, 0, sizeof(*w));
	w->blocks = cpu_to_le64(rep->verify.bad[slot]);
	w->source = cpu_to_le32(mend_source(rep, slot));
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_MEND, slot);
	m->mend.chunk = rep->verify.chunk;
	m->body = w;
	m->body_bytes = sizeof(*w);
}

bool raftblk_verify_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_verify *v = &rep->verify;
	u32 todo = v->members & ~v->asked & ready;
	u32 slot;

	if (v->state == RAFTBLK_VERIFY_MENDING)
		todo &= ~v->answered;
	else if (v->state != RAFTBLK_VERIFY_ASKED)
		return false;
	if (!todo || v->config_gen != rep->raft.config_gen)
		return false;
	slot = __ffs64(todo);
	v->asked |= 1U << slot;
	if (v->state == RAFTBLK_VERIFY_MENDING) {
		poll_mend(rep, slot, m);
	} else {
		raftblk_replica_msg(rep, m, RAFTBLK_MSG_VERIFY_REQ, slot);
		m->index = v->index;
		m->verify.chunk = v->chunk;
	}
	m->ctx = v->ctx;
	return true;
}
