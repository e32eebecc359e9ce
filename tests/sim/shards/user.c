// SPDX-License-Identifier: GPL-2.0
/* The program on each machine, and the block device that it opens, reads, writes and closes. */
#include "sim.h"

#define DEPTH	8	/* requests in flight */

enum state { CLOSED, ASKING, GRANTED, CLAIMING, OPEN, CLOSING };

/**
 * struct request - one piece of what the program has asked for
 * @data: of a read; it has to follow @req
 * @sector: on the device
 * @write: its number; 0 for a read
 * @doomed: why it must not succeed, or NULL
 */
struct request {
	struct raftblk_req req;
	u8 data[8 * 512];
	bool busy;
	u64 sector;
	u32 write;
	struct sight sight;
	const char *doomed;
};

/**
 * struct user - the program
 * @epoch: of its open, while the device is open for writing
 * @shares: sim.shares when the open began; ~0 if the volume may have been shared
 * @sleeps: it does not go on by itself when it has got the root
 * @late: the right had ended before the claims began
 * @failed: a request of this open has ended with -EIO
 * @status: of the last open; @errors: how many requests have failed
 * @life: grows when the machine crashes
 */
static struct user {
	enum state state;
	struct raftblk_open open;
	u64 epoch;
	u32 shares;
	bool sleeps, late, failed;
	int status;
	u32 errors, busy, life;
	struct request request[DEPTH + SHARDS];
} users[MACHINES];

static struct user *user_of(const struct machine *m)
{
	return &users[m->nr];
}

void users_reset(void)
{
	memset(users, 0, sizeof(users));
}

void user_gone(struct machine *m)
{
	*user_of(m) = (struct user){ .life = user_of(m)->life + 1 };
}

/* ---- open and close ---- */

static void root_close(struct worker *w, void *data)
{
	raftblk_replica_close(&w->rep, sim.now);
	user_of(w->machine)->state = CLOSED;
}

static void close_begin(struct machine *m)
{
	trace("m%u: closes", m->nr + 1);
	user_of(m)->state = CLOSING;
	user_of(m)->epoch = 0;
	if (sim.shards)
		raftblk_device_close(&m->dev);
	event_post(worker_delay(), root_close, &m->worker[0], 0);
	machine_spread(m);
}

static void root_open(struct worker *w, void *data)
{
	raftblk_replica_open(&w->rep, sim.now, &user_of(w->machine)->open);
}

static void open_begin(struct machine *m)
{
	struct user *u = user_of(m);

	trace("m%u: opens", m->nr + 1);
	u->state = ASKING;
	u->open = (struct raftblk_open){ .deadline = sim.now + rnd_range(10, 20) * ELECTION };
	u->shares = sim.may_share ? ~0U : sim.shares;
	u->failed = false;
	if (sim.shards)
		raftblk_device_stir(&m->dev);
	event_post(worker_delay(), root_open, &m->worker[0], 0);
	machine_spread(m);
}

static void open_returns(struct machine *m)
{
	struct user *u = user_of(m);

	u->state = OPEN;
	u->epoch = u->open.granted;
	trace("m%u: has the device open, epoch %llu", m->nr + 1, (unsigned long long)u->epoch);
	COUNT(opens);
	if (u->shares == sim.shares)
		for_each_machine(other)
			oracle_void(other, u->epoch - 1);
}

void user_claim(struct machine *m)
{
	struct user *u = user_of(m);

	trace("m%u: claims, epoch %llu", m->nr + 1, (unsigned long long)u->open.granted);
	u->state = CLAIMING;
	u->late = oracle_is_void(m, u->open.granted);
	raftblk_device_claim(&m->dev, &u->open);
	machine_spread(m);
}

struct opener {
	struct machine *machine;
	u32 life;
};

static void opener_wakes(struct worker *none, void *data)
{
	const struct opener *o = data;

	if (user_of(o->machine)->life == o->life)
		user_claim(o->machine);
}

static void opener_wake(struct machine *m, u64 delay)
{
	struct opener *o = event_post(delay, opener_wakes, NULL, sizeof(*o));

	*o = (struct opener){ m, user_of(m)->life };
}

/* A claim is late if the opener sleeps, or a worker does, and the others take the root. */
static u64 claim_delay(struct machine *m)
{
	if (sim.steady || sim.now >= sim.heal_at || !chance(300))
		return worker_delay();
	if (chance(600))
		worker_stall(&m->worker[0], rnd_range(2, 8) * ELECTION);
	if (chance(500))
		return rnd(8 * ELECTION);
	worker_stall(&m->worker[rnd_range(1, sim.shards)], rnd(8 * ELECTION));
	return worker_delay();
}

void user_opened(struct machine *m, const struct raftblk_open *open)
{
	struct user *u = user_of(m);

	u->status = open->status;
	if (open->status) {
		COUNT(opens_failed);
		u->state = CLOSED;
	} else if (!sim.shards) {
		open_returns(m);
	} else {
		u->state = GRANTED;
		if (!u->sleeps)
			opener_wake(m, claim_delay(m));
	}
}

void user_hears_device(struct machine *m)
{
	struct user *u = user_of(m);

	if (u->state != CLAIMING || raftblk_device_is_opening(&m->dev))
		return;
	u->status = m->dev.status;
	if (!u->status && u->late)
		fail("the open of m%u succeeds, and its right had ended before its claims", m->nr + 1);
	if (!u->status)
		return open_returns(m);
	trace("m%u: the open fails with %d in group %u", m->nr + 1, u->status, m->dev.culprit);
	if (m->dev.culprit)
		COUNT(claims_failed);
	else
		COUNT(confirms_failed);
	close_begin(m);
}

/* Only the root takes the right away, and a shard follows it. */
void user_fenced(const struct worker *w)
{
	const struct machine *m = w->machine;
	const struct raftblk_writer *row = raftblk_writers_find(oracle_root(), m->id);

	COUNT(fenced);
	sim.count.fenced_by_shard += w->group && !m->dev.fenced;
	if (user_of(m)->state == OPEN && row->token == user_of(m)->epoch &&
	    raftblk_writer_writes(row) && !sim.leaving[m->nr])
		fail("%s: is fenced, and the root says that it may write", worker_name(w));
}

/* ---- requests ---- */

void user_done(struct worker *w, struct raftblk_req *req)
{
	struct request *r = container_of(req, struct request, req);
	const struct machine *m = w->machine;
	struct user *u = user_of(m);

	trace("%s: %s of sector %llu ends with %d", worker_name(w), r->write ? "write" : "read",
	      (unsigned long long)r->sector, req->status);
	if (req->status) {
		u->errors++;
		u->failed |= u->epoch && req->status == -EIO;
		sim.count.timeouts += req->status == -ETIMEDOUT;
	} else if (r->doomed) {
		fail("%s: a request succeeds, although %s", worker_name(w), r->doomed);
	} else if (r->write) {
		COUNT(writes);
		oracle_written(r->write);
	} else {
		COUNT(reads);
		oracle_was_read(m, u->epoch, r->sector, req->nsect, &r->sight,
				req->payload ? req->payload->data : r->data);
	}
	payload_put(req->payload);
	r->busy = false;
	u->busy--;
}

static void submit(struct worker *w, void *data)
{
	raftblk_replica_submit(&w->rep, sim.now, *(struct raftblk_req **)data);
}

static void piece_begin(struct machine *m, u8 op, u64 sector, struct raftblk_piece piece)
{
	struct worker *w = &m->worker[piece.shard];
	struct user *u = user_of(m);
	struct request *r = u->request;

	while (r->busy)
		r++;
	u->busy++;
	r->busy = true;
	r->req = (struct raftblk_req){ .op = op, .sector = piece.sector, .nsect = piece.nsect };
	r->sector = sector;
	r->write = 0;
	r->doomed = sim.removed[m->nr] ? "the client was removed" :
		    u->epoch && u->failed ? "an earlier one was fenced" : NULL;
	if (op == RAFTBLK_OP_WRITE) {
		r->req.payload = payload_new(&w->payloads, piece.nsect * 512);
		r->write = oracle_write(m, u->epoch, sector, r->req.payload);
		r->req.crc = sim_crc(r->req.payload->data, piece.nsect * 512);
	} else {
		oracle_read(sector, piece.nsect, &r->sight);
	}
	trace("%s: begins %s %u of sector %llu + %u", worker_name(w), r->write ? "write" : "read",
	      r->write, (unsigned long long)sector, piece.nsect);
	*(struct raftblk_req **)event_post(worker_delay(), submit, w, sizeof(void *)) = &r->req;
}

static void request_begin(struct machine *m, u8 op, u64 sector, u32 nsect)
{
	struct raftblk_piece piece = { 0, sector, nsect };

	if (m->dev.fenced) {
		user_of(m)->errors++;
		user_of(m)->failed = true;
		return;
	}
	for (; nsect; sector += piece.nsect, nsect -= piece.nsect) {
		if (sim.shards)
			piece = raftblk_stripe_find(sim.shards, sector);
		piece.nsect = min(piece.nsect, nsect);
		piece_begin(m, op, sector, piece);
	}
}

static u64 stripes(const struct machine *m)
{
	return raftblk_replica_sectors(&m->worker[0].rep) / STRIPE;
}

/* Few sectors are used, so that requests meet.  They are at the borders of the stripes. */
static void request_any(struct machine *m)
{
	u64 border = rnd(stripes(m) + 1) * STRIPE, end = min(border + 4, stripes(m) * STRIPE);
	u64 sector = rnd_range(border ? border - 4 : 0, end - 1);
	u8 op = user_of(m)->epoch && chance(600) ? RAFTBLK_OP_WRITE : RAFTBLK_REQ_READ;

	if (user_of(m)->busy < DEPTH)
		request_begin(m, op, sector, rnd_range(1, end - sector));
}

/* ---- a program that acts by itself ---- */

static void act(struct machine *m)
{
	struct user *u = user_of(m);

	if (u->state == CLOSED && !u->busy && chance(250))
		open_begin(m);
	else if (u->state == OPEN && !u->busy && chance(u->failed ? 400 : 80))
		close_begin(m);
	else if (u->state == OPEN || (u->state == CLOSED && chance(300)))
		for (u32 nr = rnd_range(1, u->epoch ? 5 : 2); nr; nr--)
			request_any(m);
}

static void turn(struct worker *none, void *data)
{
	struct machine *m = *(struct machine **)data;
	u64 pause = rnd(user_of(m)->state == CLOSED ? 2 * ELECTION : ELECTION);

	if (sim.now >= sim.heal_at)
		return;
	if (sim.now < sim.rest_until)
		pause += sim.rest_until - sim.now;
	else if (m->up)
		act(m);
	*(struct machine **)event_post(pause, turn, NULL, sizeof(m)) = m;
}

void users_start(void)
{
	for_each_machine(m)
		*(struct machine **)event_post(rnd(ELECTION), turn, NULL, sizeof(m)) = m;
}

/* ---- a program that is told what to do ---- */

void user_await(struct machine *m)
{
	const struct user *u = user_of(m);

	AWAIT(u->state == OPEN || u->state == CLOSED, "an open or a close");
	AWAIT(!u->busy, "a request");
}

int user_open(struct machine *m)
{
	open_begin(m);
	user_await(m);
	return user_of(m)->status;
}

void user_insist(struct machine *m)
{
	for (u32 tries = 1; user_open(m); tries++) {
		if (tries == 5)
			fail("m%u cannot open the device: %d", m->nr + 1, user_of(m)->status);
		pass(ELECTION / 2);
	}
}

bool user_open_root(struct machine *m)
{
	struct user *u = user_of(m);

	u->sleeps = true;
	open_begin(m);
	AWAIT(u->state != ASKING, "an open");
	u->sleeps = false;
	u->open.deadline = 0;
	return u->state == GRANTED;
}

void user_request(struct machine *m, u8 op, u64 sector)
{
	request_begin(m, op, sector, 1);
}

void user_touch_all(struct machine *m, u8 op)
{
	struct user *u = user_of(m);

	u->errors = 0;
	for (u64 stripe = 0; stripe < stripes(m); stripe++) {
		AWAIT(u->busy < SHARDS, "a request");
		request_begin(m, op, stripe * STRIPE, 4);
		request_begin(m, op, stripe * STRIPE + STRIPE - 4, 4);
	}
	user_await(m);
	if (u->errors)
		fail("m%u: a request fails, and all is well", m->nr + 1);
}

void user_close(struct machine *m)
{
	user_await(m);
	if (user_of(m)->state == OPEN)
		close_begin(m);
	user_await(m);
}
