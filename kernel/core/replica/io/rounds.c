// SPDX-License-Identifier: GPL-2.0
/*
 * One round of writes at a time, on disks that flush for each record.
 *
 * Linux runs one flush at a time, so a record that just misses a flush waits for two.  So the
 * leader begins a round only when its last writes are committed, and then gives their programs a
 * moment to send the next ones.  This only delays writes, and never for much longer than a flush.
 */
#include "io.h"

#define MANY		8		/* writes in a round that is worth waiting for */
#define DEEP_ROUNDS	3		/* such rounds in a row that show a deep queue */
#define FULL_BYTES	(256U << 10)	/* a round of this size waits for no more writes */

struct raftblk_waiting raftblk_writes_waiting(const struct raftblk_replica *rep, u32 enough)
{
	struct raftblk_waiting w = { rep->queue.nr, rep->queue.bytes };
	const struct raftblk_req *req;

	list_for_each_entry(req, &rep->ini.write.waiting, link) {
		w.bytes += req->payload ? req->nsect * 512 : 0;
		if (++w.nr >= enough)
			break;
	}
	return w;
}

/* Over a long link, the commit comes long after the flush.  Then the flush sets the pace. */
static bool round_has_ended(struct raftblk_replica *rep, u64 flush_ns)
{
	return rep->raft.commit == rep->log.last ||
	       raftblk_due(rep, rep->round.began_at + flush_ns + flush_ns / 4);
}

/*
 * Linux delays a flush while other records are being written.  So the few writes of one fsync can
 * share a flush, if none of them waits for the first.
 */
static bool may_join(const struct raftblk_replica *rep, u32 waiting, u64 flush_ns)
{
	return !rep->round.deep && rep->log.last - rep->raft.commit + waiting < MANY &&
	       rep->now < rep->round.began_at + flush_ns / 4;
}

bool raftblk_round_waits(struct raftblk_replica *rep)
{
	u64 flush_ns = min(rep->timing.flush_ns, rep->raft.params.heartbeat_ns);
	struct raftblk_waiting w = raftblk_writes_waiting(rep, RAFTBLK_RECORD_MAX_ENTRIES);
	u32 waiting = w.bytes >= FULL_BYTES ? RAFTBLK_RECORD_MAX_ENTRIES : w.nr;
	struct raftblk_round *r = &rep->round;

	if (waiting < RAFTBLK_RECORD_MAX_ENTRIES) {
		if (!round_has_ended(rep, flush_ns)) {
			if (!may_join(rep, waiting, flush_ns))
				return true;
			r->writes += waiting;
			return false;
		}
		if (r->writes) {
			r->expected = rep->raft.commit == rep->log.last ? r->writes + waiting : 0;
			r->deep = r->expected < MANY ? 0 : min_t(u32, r->deep + 1, DEEP_ROUNDS);
			r->until = rep->now + flush_ns / 8;
			r->writes = 0;
		}
		/* Writes that another leader has cut are not counted, and may be there. */
		if (!waiting)
			return false;
		if (r->deep == DEEP_ROUNDS && waiting < r->expected && !raftblk_due(rep, r->until))
			return true;
	}
	*r = (struct raftblk_round){ .began_at = rep->now, .writes = waiting, .deep = r->deep };
	return false;
}
