// SPDX-License-Identifier: GPL-2.0
/* Recovery, case by case.  test_history.c tests it with random histories. */
#include "../../kernel/core/log/hash.h"
#include "fake.h"

#define WRITE	RAFTBLK_OP_WRITE
#define NOOP	RAFTBLK_OP_NOOP

/**
 * struct rec - a record in flight
 */
struct rec {
	u64 id;
	u64 pos;
	u32 sectors;
	u8 *buf;
};

static struct rec stage(struct fake *f)
{
	struct raftblk_log_write *w = raftblk_log_next_write(&f->log);
	struct rec r;

	CHECK(w);
	r.id = w->id;
	r.pos = w->pos;
	r.buf = fake_encode(f, w, &r.sectors);
	return r;
}

/* The record reaches the ring; the caller decides whether its completion is reported. */
static void land(struct fake *f, struct rec *r)
{
	fake_put(f, r->pos, r->buf, r->sectors);
	free(r->buf);
	r->buf = NULL;
}

static void lose(struct rec *r)
{
	free(r->buf);
	r->buf = NULL;
}

/* The power fails while a write of this term is recorded, and only the header gets to the disk. */
static void tear(struct fake *f, u64 term)
{
	struct rec r;

	CHECK_EQ(fake_append(f, WRITE, term, 1), 0);
	r = stage(f);
	fake_put(f, r.pos, r.buf, 1);
	lose(&r);
	CHECK_EQ(fake_restart(f), 0);
}

/* Append @nr writes of @sectors and make one durable record of them. */
static u64 put(struct fake *f, u64 term, u32 nr, u32 sectors)
{
	u64 pos = f->log.tail_pos;

	while (nr--)
		CHECK_EQ(fake_append(f, WRITE, term, sectors), 0);
	fake_flush(f);
	return pos;
}

static void restart_clean(struct fake *f, u64 last)
{
	CHECK_EQ(fake_restart(f), 0);
	CHECK(!f->found.torn);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, last);
	CHECK_EQ(f->log.durable, last);
	CHECK_EQ(f->log.staged, last);
}

TEST(recover_empty, "recover: an empty ring is an empty log")
{
	struct fake *f = fake_new(256, 8, 64);

	restart_clean(f, 0);
	CHECK_EQ(f->log.tail_pos, 0);
	put(f, 1, 3, 8);
	restart_clean(f, 3);
	fake_free(f);
}

TEST(recover_all, "recover: entries, positions, configurations; and new records follow")
{
	struct fake *f = fake_new(512, 8, 64);
	struct raftblk_entry before[65];
	u64 i, tail;
	u32 crc;

	put(f, 1, 3, 8);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_CONFIG, 1, 0), 0);
	put(f, 2, 2, 3);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_DISCARD, 2, 5), 0);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_CONFIG, 3, 0), 0);
	fake_flush(f);
	for (i = 1; i <= 8; i++)
		before[i] = *raftblk_log_entry(&f->log, i);
	tail = f->log.tail_pos;
	crc = f->log.tail_crc;
	restart_clean(f, 8);
	CHECK_EQ(f->log.tail_pos, tail);
	CHECK_EQ(f->log.tail_crc, crc);
	CHECK_EQ(f->log.first, 1);
	CHECK_EQ(f->nr_configs, 2);
	CHECK_EQ(f->config[0], 4);
	CHECK_EQ(f->config[1], 8);
	CHECK_EQ(f->config_crc[1], before[8].crc);
	for (i = 1; i <= 8; i++) {
		struct raftblk_entry *e = raftblk_log_entry(&f->log, i);

		before[i].payload = NULL;
		CHECK(!memcmp(e, &before[i], sizeof(*e)));
		CHECK_EQ(fake_ring_crc(f, e), e->crc);
	}
	put(f, 4, 1, 8);
	restart_clean(f, 9);
	CHECK_EQ(f->found.records, 6);
	fake_free(f);
}

TEST(recover_torn, "recover: a torn record is cut, and complete records after it prove nothing")
{
	struct fake *f = fake_new(256, 1, 64);
	struct rec a, b, c;
	u64 tail;

	put(f, 1, 2, 4);
	tail = f->log.tail_pos;
	CHECK_EQ(fake_append(f, WRITE, 1, 4), 0);
	a = stage(f);
	CHECK_EQ(fake_append(f, WRITE, 1, 4), 0);
	b = stage(f);
	CHECK_EQ(fake_append(f, WRITE, 1, 4), 0);
	c = stage(f);
	fake_put(f, a.pos, a.buf, 3);		/* header and half the payload */
	lose(&a);
	land(f, &b);
	land(f, &c);
	raftblk_log_written(&f->log, b.id);
	CHECK_EQ(fake_restart(f), 0);
	CHECK(f->found.torn);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->found.proof.index, 0);
	CHECK_EQ(f->log.last, 2);
	CHECK_EQ(f->log.tail_pos, tail);
	/* and their remains must not be taken for a continuation later */
	put(f, 2, 1, 4);
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, 3);
	CHECK_EQ(raftblk_log_term(&f->log, 3), 2);
	fake_free(f);
}

TEST(recover_torn_header, "recover: the header of a torn record may be partly written, or not at all")
{
	struct fake *f = fake_new(256, 1, 64);
	struct rec r;
	u32 i;

	put(f, 1, 2, 1);
	for (i = 0; i < 20; i++)
		CHECK_EQ(fake_append(f, NOOP, 1, 0), 0);
	r = stage(f);
	restart_clean(f, 2);
	fake_put(f, r.pos, r.buf, 1);
	CHECK_EQ(fake_restart(f), 0);
	CHECK(f->found.torn);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, 2);
	lose(&r);
	fake_free(f);
}

/*
 * Index, term and position fit.  Only the chain of CRCs shows that the later record
 * followed another one, and that the entries that it would replace are newer.
 */
TEST(recover_chain, "recover: an old record after a torn one does not replace later entries")
{
	struct fake *f = fake_new(256, 1, 64);
	struct rec a, b;

	put(f, 1, 4, 2);
	CHECK_EQ(fake_append(f, WRITE, 2, 2), 0);
	a = stage(f);
	raftblk_log_cut(&f->log, 4);
	CHECK_EQ(fake_append(f, WRITE, 3, 2), 0);
	b = stage(f);
	lose(&a);
	land(f, &b);
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->log.last, 4);
	CHECK_EQ(put(f, 4, 1, 2), 9);
	CHECK_EQ(f->log.tail_pos, b.pos);
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->log.last, 5);
	CHECK_EQ(raftblk_log_term(&f->log, 4), 1);
	CHECK_EQ(raftblk_log_term(&f->log, 5), 4);
	fake_free(f);
}

/* Five records of two entries each, 1-10; returns the position of the third. */
static u64 five(struct fake *f, u64 *pos)
{
	u32 i;

	for (i = 0; i < 5; i++)
		pos[i] = put(f, 1, 2, 2);
	return pos[2];
}

static void note_vote(struct fake *f)
{
	f->vote.durable = raftblk_log_point(&f->log, f->log.durable);
	f->vote.durable_pos = raftblk_log_durable_pos(&f->log);
}

static void check_corrupt(struct fake *f, u64 last, u64 proof)
{
	CHECK_EQ(fake_restart(f), 0);
	CHECK(!f->found.torn);
	CHECK(f->found.why);
	CHECK_EQ(f->found.corrupt_index, last + 1);
	CHECK_EQ(f->found.proof.index, proof);
	CHECK_EQ(f->log.last, last);
}

TEST(recover_rot, "recover: any damaged byte of a durable record is reported as corruption")
{
	struct fake *f = fake_new(256, 1, 64);
	u64 pos[5];
	struct rec r;
	u32 i;

	five(f, pos);
	for (i = 0; i < 5 * 512; i++) {
		u8 *byte = &fake_sector(f, pos[2])[i];

		*byte ^= 0x10;
		check_corrupt(f, 4, 10);
		*byte ^= 0x10;
	}
	restart_clean(f, 10);
	/* two in a row, and a sector that cannot be read */
	fake_sector(f, pos[2])[0] ^= 1;
	fake_sector(f, pos[3])[700] ^= 1;
	check_corrupt(f, 4, 10);
	fake_sector(f, pos[2])[0] ^= 1;
	fake_sector(f, pos[3])[700] ^= 1;
	f->bad[raftblk_log_sector(&f->log, pos[1])] = 1;
	check_corrupt(f, 2, 10);
	f->read_errno = -ENODATA;
	check_corrupt(f, 2, 10);
	f->read_errno = -EILSEQ;
	check_corrupt(f, 2, 10);
	f->read_errno = -EREMOTEIO;
	check_corrupt(f, 2, 10);
	f->read_errno = -EIO;
	/* nobody has acknowledged an entry whose record is torn */
	CHECK_EQ(fake_append(f, WRITE, 1, 2), 0);
	r = stage(f);
	fake_put(f, r.pos, r.buf, 1);
	lose(&r);
	check_corrupt(f, 2, 10);
	/* but if the device is gone, this says nothing about the log */
	f->read_errno = -ENODEV;
	CHECK_EQ(fake_restart(f), (u64)-ENODEV);
	fake_free(f);
}

TEST(recover_rot_last, "recover: only the vote or the checkpoint shows damage of the last record")
{
	struct fake *f = fake_new(256, 1, 64);
	struct raftblk_ckpt none;
	u64 pos[5];

	none = f->ckpt;
	five(f, pos);
	fake_sector(f, pos[4])[600] ^= 1;
	CHECK_EQ(fake_restart(f), 0);		/* nobody can tell */
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, 8);
	fake_sector(f, pos[4])[600] ^= 1;
	restart_clean(f, 10);

	note_vote(f);
	fake_sector(f, pos[4])[600] ^= 1;
	check_corrupt(f, 8, 10);
	fake_sector(f, pos[4])[600] ^= 1;
	restart_clean(f, 10);
	memset(&f->vote, 0, sizeof(f->vote));

	fake_ckpt(f, 3);
	fake_sector(f, pos[4])[600] ^= 1;
	check_corrupt(f, 8, 10);
	/* recovery does not need the payload of an applied entry */
	fake_sector(f, pos[4])[600] ^= 1;
	f->ckpt = none;
	restart_clean(f, 10);
	fake_ckpt(f, 3);
	fake_sector(f, pos[1])[512 + 5] ^= 1;
	restart_clean(f, 10);
	fake_free(f);
}

/*
 * Records 3 to 6 have one entry each.  When 5 was written, not even 3 was durable.  Only 6 says that
 * 3 was.
 */
TEST(recover_rot_before_gap, "recover: damage is noticed if the next record is gone as well")
{
	struct fake *f = fake_new(256, 1, 64);
	struct rec r[4];
	u32 i;

	put(f, 1, 2, 1);
	for (i = 0; i < 4; i++) {
		if (i == 3)
			raftblk_log_written(&f->log, r[0].id);
		CHECK_EQ(fake_append(f, WRITE, 1, 1), 0);
		r[i] = stage(f);
	}
	for (i = 0; i < 4; i++)
		land(f, &r[i]);
	fake_sector(f, r[0].pos)[20] ^= 1;
	/* This one may be torn.  But if it is damaged, it may have been acknowledged. */
	fake_sector(f, r[1].pos)[20] ^= 1;
	check_corrupt(f, 2, 4);
	fake_free(f);
}

TEST(recover_replaced, "recover: entries that were replaced twice")
{
	struct fake *f = fake_new(256, 1, 64);

	put(f, 1, 6, 1);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_CONFIG, 1, 0), 0);
	put(f, 1, 1, 1);
	raftblk_log_cut(&f->log, 4);
	put(f, 2, 2, 1);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_CONFIG, 2, 0), 0);
	fake_flush(f);
	raftblk_log_cut(&f->log, 5);
	put(f, 3, 1, 1);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_CONFIG, 3, 0), 0);
	fake_flush(f);
	restart_clean(f, 6);
	CHECK_EQ(raftblk_log_term(&f->log, 3), 1);
	CHECK_EQ(raftblk_log_term(&f->log, 4), 2);
	CHECK_EQ(raftblk_log_term(&f->log, 5), 3);
	CHECK_EQ(f->nr_configs, 1);
	CHECK_EQ(f->config[0], 6);
	fake_free(f);
}

/*
 * Durable entries were cut, and the record that replaced them is torn.  Their indices say
 * "4 to 6 were durable once", but the position shows the truth.
 */
TEST(recover_torn_replacement, "recover: a torn record that would have replaced durable entries is no corruption")
{
	struct fake *f = fake_new(256, 1, 64);

	put(f, 1, 6, 1);
	put(f, 1, 1, 1);
	f->vote.durable.index = 7;
	f->vote.durable_pos = raftblk_log_durable_pos(&f->log);
	raftblk_log_cut(&f->log, 4);
	put(f, 2, 1, 1);
	tear(f, 2);
	CHECK(f->found.torn);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, 4);
	CHECK_EQ(raftblk_log_term(&f->log, 4), 2);
	fake_free(f);
}

/* A leader may replace entries of a later term that were never committed. */
TEST(recover_rot_older_term, "recover: damage in a record that put an older term in place of a newer one")
{
	struct fake *f = fake_new(256, 1, 64);
	struct rec a, b;

	put(f, 1, 3, 1);
	put(f, 3, 2, 1);
	raftblk_log_cut(&f->log, 4);
	CHECK_EQ(fake_append(f, WRITE, 2, 1), 0);
	a = stage(f);
	CHECK_EQ(fake_append(f, NOOP, 4, 0), 0);
	b = stage(f);
	land(f, &a);
	raftblk_log_written(&f->log, a.id);
	fake_ckpt(f, 2);			/* the fourth entry is durable */
	land(f, &b);
	raftblk_log_written(&f->log, b.id);
	restart_clean(f, 5);
	fake_sector(f, a.pos)[20] ^= 1;
	check_corrupt(f, 5, 5);
	CHECK_EQ(f->found.proof.term, 4);
	fake_free(f);
}

/* A record from before the loss remains after the end of the log. */
TEST(recover_repaired, "recover: a loss that has been repaired is not found again")
{
	struct fake *f = fake_new(256, 1, 64);
	u64 pos;

	put(f, 1, 2, 1);
	pos = put(f, 1, 2, 9);
	put(f, 1, 1, 1);
	note_vote(f);
	fake_sector(f, pos)[100] ^= 1;
	check_corrupt(f, 2, 5);
	note_vote(f);				/* as each start does */
	put(f, 1, 1, 1);
	check_corrupt(f, 3, 5);
	put(f, 1, 2, 1);
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, 5);
	/* A torn tail after that is no corruption either. */
	tear(f, 1);
	CHECK_EQ(f->found.corrupt_index, 0);
	CHECK_EQ(f->log.last, 5);
	fake_free(f);
}

/* The reverse case: the damaged record has indices below the end. */
TEST(recover_rot_replacement, "recover: damage in a record that replaced entries is corruption")
{
	struct fake *f = fake_new(256, 1, 64);
	u64 pos;

	put(f, 1, 9, 1);
	raftblk_log_cut(&f->log, 4);
	pos = put(f, 2, 2, 1);
	put(f, 2, 1, 1);
	fake_sector(f, pos)[513] ^= 1;		/* payload: it is known what it replaced */
	check_corrupt(f, 3, 6);
	fake_sector(f, pos)[513] ^= 1;
	fake_sector(f, pos)[100] ^= 1;		/* header: it is unknown */
	check_corrupt(f, 9, 6);			/* of a later term than the ninth */
	fake_free(f);
}

TEST(recover_retained, "recover: retained entries come back if their records are complete")
{
	struct fake *f = fake_new(256, 1, 64);
	u64 pos[5];

	five(f, pos);
	fake_ckpt(f, 7);
	CHECK_EQ(f->ckpt.retain_pos, 0);
	CHECK_EQ(f->ckpt.replay_pos, pos[3]);
	restart_clean(f, 10);
	CHECK_EQ(f->log.first, 1);
	CHECK_EQ(f->log.head_pos, 0);
	CHECK(!f->found.discarded);
	CHECK_EQ(f->log.ckpt_index, 7);
	CHECK_EQ(f->log.ckpt_pos, pos[3]);

	fake_sector(f, pos[1])[20] ^= 1;	/* a header, so earlier records cannot be reached */
	restart_clean(f, 10);
	CHECK_EQ(f->log.first, 5);
	CHECK_EQ(f->log.base_term, 1);
	CHECK_EQ(f->log.head_pos, pos[2]);
	CHECK(f->found.discarded);
	CHECK_EQ(f->found.proof.index, 0);
	fake_sector(f, pos[1])[20] ^= 1;

	fake_sector(f, pos[1])[520] ^= 1;	/* a payload, where a record could be */
	restart_clean(f, 10);
	CHECK_EQ(f->log.first, 4);
	CHECK(f->found.discarded);
	fake_sector(f, pos[1])[520] ^= 1;

	fake_sector(f, pos[2])[20] ^= 1;
	restart_clean(f, 10);
	CHECK_EQ(f->log.first, 8);
	CHECK_EQ(f->log.head_pos, pos[3]);
	fake_sector(f, pos[2])[20] ^= 1;

	/* everything is applied: the retained records lead up to the tail */
	restart_clean(f, 10);
	fake_ckpt(f, 10);
	restart_clean(f, 10);
	CHECK_EQ(f->log.first, 1);
	put(f, 2, 1, 1);
	restart_clean(f, 11);
	CHECK_EQ(f->log.first, 1);
	fake_free(f);
}

TEST(recover_retained_stale, "recover: entries that were cut before the checkpoint do not come back")
{
	struct fake *f = fake_new(256, 1, 64);

	put(f, 1, 3, 1);
	CHECK_EQ(fake_append(f, RAFTBLK_OP_CONFIG, 1, 0), 0);
	put(f, 1, 2, 1);
	raftblk_log_cut(&f->log, 4);
	fake_ckpt(f, 3);		/* replay starts at the tail */
	restart_clean(f, 3);
	CHECK_EQ(f->log.first, 1);
	CHECK_EQ(f->nr_configs, 0);
	put(f, 2, 1, 1);
	restart_clean(f, 4);
	CHECK_EQ(raftblk_log_term(&f->log, 4), 2);
	fake_free(f);
}

/*
 * The records found after the damage begin with an entry that was replaced, so the term
 * before it differs from the log's.
 */
TEST(recover_retained_misfit, "recover: retained records that do not lead up to the replay are dropped")
{
	struct fake *f = fake_new(256, 1, 64);
	u32 crc;
	u64 at;

	put(f, 1, 3, 1);
	at = put(f, 1, 1, 1);
	put(f, 1, 1, 1);
	raftblk_log_cut(&f->log, 4);
	put(f, 2, 5, 1);		/* 4 to 8 */
	fake_ckpt(f, 7);
	restart_clean(f, 8);
	CHECK_EQ(f->log.first, 1);
	fake_sector(f, 0)[20] ^= 1;
	fake_sector(f, at)[20] ^= 1;
	restart_clean(f, 8);
	CHECK_EQ(f->log.first, 8);
	CHECK_EQ(f->log.base_term, 2);
	CHECK(f->found.discarded);
	fake_sector(f, 0)[20] ^= 1;
	fake_sector(f, at)[20] ^= 1;

	/* a chain that does not end with the CRC in the checkpoint is another one */
	fake_ckpt(f, 8);
	restart_clean(f, 8);
	CHECK_EQ(f->log.first, 4);	/* the other entries in the record of 8 */
	crc = f->ckpt.replay_prev_crc ^= 1;
	restart_clean(f, 8);
	CHECK_EQ(f->log.first, 9);
	CHECK_EQ(f->log.tail_crc, crc);
	fake_free(f);
}

TEST(recover_applied, "recover: no record replaces applied entries")
{
	struct fake *f = fake_new(256, 1, 64);

	put(f, 1, 3, 1);
	put(f, 1, 2, 1);
	fake_ckpt(f, 3);
	f->log.ckpt_index = 2;		/* nothing else may do this */
	raftblk_log_cut(&f->log, 3);
	put(f, 2, 1, 1);
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->log.last, 5);
	CHECK_EQ(raftblk_log_term(&f->log, 3), 1);
	fake_free(f);
}

TEST(recover_laps, "recover: many laps, with and without retained entries")
{
	struct fake *f = fake_new(128, 8, 16);
	u64 i;

	for (i = 1; i <= 300; i++) {
		put(f, i, 1, 1 + i % 17);
		if (i % 2 == 0)
			fake_ckpt(f, i - 1);
		restart_clean(f, i);
		CHECK(f->log.first <= f->log.ckpt_index + 1);
		CHECK_EQ(raftblk_log_term(&f->log, i), i);
	}
	CHECK(f->log.tail_pos > 10 * 128);
	fake_free(f);
}

TEST(recover_old_ckpt, "recover: a checkpoint from several laps ago is noticed")
{
	struct fake *f = fake_new(128, 1, 64);
	struct raftblk_ckpt old;
	u64 i;

	for (i = 1; i <= 10; i++)
		put(f, 1, 1, 9);
	fake_ckpt(f, 10);
	old = f->ckpt;
	for (; i <= 45; i++) {
		put(f, 1, 1, 9);
		fake_ckpt(f, i);
	}
	restart_clean(f, 45);
	f->ckpt = old;
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->found.corrupt_index, 11);
	CHECK_EQ(f->found.proof.index, 45);
	CHECK_EQ(f->log.last, 10);
	fake_free(f);
}

TEST(recover_old_ckpt_full, "recover: the table has no room for all entries after an old checkpoint")
{
	struct fake *f = fake_new(256, 1, 16);
	struct raftblk_ckpt old;
	u64 i;

	put(f, 1, 1, 1);
	fake_ckpt(f, 1);
	old = f->ckpt;
	for (i = 2; i <= 20; i++) {
		put(f, 1, 1, 1);
		fake_ckpt(f, i);
	}
	restart_clean(f, 20);
	f->ckpt = old;
	CHECK_EQ(fake_restart(f), 0);
	CHECK_EQ(f->log.last, 17);
	CHECK_EQ(f->found.corrupt_index, 18);
	CHECK_EQ(f->found.proof.index, 20);
	fake_free(f);
}

TEST(recover_proof_term, "recover: a loss that was stored without a term has that of the vote")
{
	struct fake *f = fake_new(128, 1, 64);

	put(f, 1, 2, 1);
	fake_ckpt(f, 2);
	f->ckpt.proof = (struct raftblk_point){ .index = 7 };
	f->vote.term = 5;
	restart_clean(f, 2);
	CHECK_EQ(f->found.proof.index, 7);
	CHECK_EQ(f->found.proof.term, 5);
	fake_free(f);
}

TEST(recover_rejoined, "recover: records of an earlier member on this disk do not count")
{
	struct fake *f = fake_new(128, 1, 64);

	put(f, 1, 3, 9);
	f->super.incarnation[0] ^= 1;
	restart_clean(f, 0);
	put(f, 5, 1, 1);
	restart_clean(f, 1);
	CHECK_EQ(raftblk_log_term(&f->log, 1), 5);
	fake_free(f);
}

TEST(recover_refuses, "recover: a checkpoint that does not fit is refused")
{
	struct fake *f = fake_new(256, 8, 32);
	struct raftblk_ckpt good;
	u32 i;

	for (i = 0; i < 20; i++)
		CHECK_EQ(fake_append(f, NOOP, 1, 0), 0);
	fake_flush(f);
	good = f->ckpt;
#define REFUSED(change) do { \
	f->ckpt = good; \
	change; \
	CHECK_EQ(fake_restart(f), (u64)-EUCLEAN); \
	CHECK(f->found.why); \
} while (0)
	REFUSED(f->ckpt.replay_pos = 4);
	REFUSED(f->ckpt.retain_pos = 8);
	REFUSED(f->ckpt.replay_pos = 264);
	REFUSED(f->ckpt.replay_pos = f->ckpt.retain_pos = ~0ULL - 7);
	REFUSED(f->ckpt.applied.index = ~0ULL);
	f->ckpt = good;
	restart_clean(f, 20);
	fake_free(f);
}

/* Append a write whose sectors end with their own CRC.  All such payloads have the same CRC. */
static void append_own_crc(struct fake *f, u32 sectors)
{
	struct raftblk_entry *e;
	__le32 crc;

	CHECK_EQ(fake_append(f, WRITE, 1, sectors), 0);
	e = raftblk_log_entry(&f->log, f->log.last);
	for (u8 *at = e->payload->data; at < e->payload->data + e->bytes; at += 512) {
		crc = cpu_to_le32(raftblk_crc(at, 508));
		memcpy(at + 508, &crc, sizeof(crc));
	}
	e->crc = raftblk_crc(e->payload->data, e->bytes);
}

/* Four records of 16 sectors fill the ring, so the fifth begins where the first did. */
static struct fake *lap_of_own_crcs(bool hashes)
{
	struct fake *f = fake_new(64, 1, 64);

	f->log.hashes = hashes;
	memset(f->log.hash_key, 0x5a, sizeof(f->log.hash_key));
	for (u32 i = 0; i < 4; i++) {
		append_own_crc(f, 15);
		fake_flush(f);
	}
	fake_ckpt(f, 4);
	append_own_crc(f, 15);
	return f;
}

TEST(recover_own_crc_torn, "recover: only a hash finds a torn payload with the right CRC")
{
	for (u32 hashes = 0; hashes < 2; hashes++) {
		struct fake *f = lap_of_own_crcs(hashes);
		struct rec r = stage(f);

		fake_put(f, r.pos, r.buf, r.sectors - 1);
		lose(&r);
		CHECK_EQ(fake_restart(f), 0);
		CHECK_EQ(f->log.last, hashes ? 4 : 5);
		CHECK_EQ(f->found.corrupt_index, 0);
		fake_free(f);
	}
}

TEST(recover_own_crc_kept, "recover: only a hash finds that a kept payload was overwritten")
{
	for (u32 hashes = 0; hashes < 2; hashes++) {
		struct fake *f = lap_of_own_crcs(hashes);
		struct rec r = stage(f);

		fake_put(f, r.pos + 3, r.buf + 3 * 512, 1);
		lose(&r);
		CHECK_EQ(fake_restart(f), 0);
		CHECK_EQ(f->log.first, hashes ? 2 : 1);
		CHECK_EQ(f->log.last, 4);
		fake_free(f);
	}
}

/* Does the record's one entry accept its 15 sectors, if sector @first comes first? */
static bool accepts_rotated(const struct rec *r, u32 first)
{
	const u8 *payload = r->buf + (r->sectors - 15) * 512;
	struct raftblk_payload_check c;

	raftblk_payload_check_begin(&c, (const void *)r->buf, 0);
	for (u32 i = 0; i < 15; i++)
		raftblk_payload_check_add(&c, payload + (first + i) % 15 * 512, 512);
	CHECK_EQ(c.crc, le32_to_cpu(c.record->desc[0].crc));
	return raftblk_payload_check_end(&c);
}

TEST(recover_own_crc_slot, "recover: a payload in a spare slot has to fit its hash too")
{
	struct fake *f = lap_of_own_crcs(true);
	struct rec r = stage(f);

	((struct raftblk_disk_record *)r.buf)->desc[0].slot[0] = cpu_to_le32(1);
	CHECK(accepts_rotated(&r, 0) && !accepts_rotated(&r, 1));
	lose(&r);
	fake_free(f);
}

TEST(recover_hashes_mixed, "recover: records of any length, without hashes and with any key")
{
	struct fake *f = fake_new(FAKE_RING_MAX, 1, 4096);
	u64 last = 0;

	for (u32 nr = 1; nr <= RAFTBLK_RECORD_MAX_ENTRIES; nr++) {
		f->log.hashes = nr % 3;
		memset(f->log.hash_key, nr, sizeof(f->log.hash_key));
		put(f, 1, nr, 1);
		last += nr;
	}
	restart_clean(f, last);
	fake_free(f);
}
