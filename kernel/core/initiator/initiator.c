// SPDX-License-Identifier: GPL-2.0
/* The initiator as a whole: its start and end, and what it tells users and shards. */
#include "initiator_internal.h"

void raftblk_ini_init(struct raftblk_initiator *ini, const struct raftblk_super *super,
		      const struct raftblk_config *config, const struct raftblk_ini_params *params,
		      const struct raftblk_payload_ops *ops, u64 life)
{
	ini->id = super->node_id;
	ini->shard = super->shard;
	ini->shards = super->shards;
	ini->borrows = raftblk_super_borrows(super);
	ini->lends = raftblk_ini_is_root(ini) || raftblk_super_is_pool(super);
	ini->roster.shard_sectors = super->shard_sectors;
	ini->params = *params;
	ini->config = config;
	ini->put = ops->put;
	/*
	 * Start request numbers above all that were used before this restart.  Otherwise a late
	 * answer to an old request could be taken for the answer to a new one.
	 */
	ini->ctx = life;
	raftblk_requests_init(ini);
	raftblk_owner_init(ini);
}

void raftblk_ini_step(struct raftblk_initiator *ini, u64 life, bool local)
{
	int wary_refusal = !raftblk_ini_has_leases(ini) ? -EIO : ini->stream.shared ? -EPERM : 0;

	if (!list_empty(&ini->owner.opens))
		raftblk_opens_step(ini, life, !raftblk_first_open(ini)->wary || !wary_refusal, 0,
				   wary_refusal);
	raftblk_confirm_step(ini);
	raftblk_suspension_step(ini);
	raftblk_requests_expire(ini, local);
	raftblk_reads_set_remote(ini, true);
}

void raftblk_ini_receive(struct raftblk_initiator *ini, struct raftblk_msg *m)
{
	if (m->type == RAFTBLK_MSG_PROGRESS)
		raftblk_receive_progress(ini, m);
	else if (m->type == RAFTBLK_MSG_GOT)
		raftblk_receive_got(ini, m);
}

void raftblk_ini_remove(struct raftblk_initiator *ini, enum raftblk_event_kind why, u64 index)
{
	ini->removed = true;
	raftblk_ini_event(ini, why, 0, index);
	if (ini->move.wanted)
		return;
	ini->refusal = -EIO;
	/* Requests that wait here could never complete. */
	raftblk_requests_end(ini, -EIO);
	raftblk_opens_end(ini, -EPERM, 0);
	if (ini->owner.token)
		raftblk_ini_fence(ini, 0);
}

void raftblk_ini_end_all(struct raftblk_initiator *ini, int status)
{
	raftblk_requests_end(ini, status);
	raftblk_opens_end(ini, status, 0);
	raftblk_confirm_end(ini, status);
}

/* ---- events ---- */

/*
 * Queue an event.  If the queue is full, drop the oldest event of the same type, because the newest
 * one matters most.  If there is none, drop the oldest of all.
 */
void raftblk_ini_event3(struct raftblk_initiator *ini, enum raftblk_event_kind type, s64 a, u64 b,
			u64 c)
{
	u32 i = 0;

	if (ini->events.nr == RAFTBLK_PENDING_EVENTS) {
		while (i < ini->events.nr && ini->events.queue[i].type != type)
			i++;
		if (i == ini->events.nr)
			i = 0;
		ini->events.nr--;
		memmove(&ini->events.queue[i], &ini->events.queue[i + 1],
			(ini->events.nr - i) * sizeof(ini->events.queue[0]));
	}
	ini->events.queue[ini->events.nr++] = (struct raftblk_event){
		.type = type, .a = a, .b = b, .c = c,
	};
}

bool raftblk_event_next(struct raftblk_initiator *ini, struct raftblk_action *a)
{
	if (!ini->events.nr)
		return false;
	a->type = RAFTBLK_ACT_EVENT;
	a->event = ini->events.queue[0];
	ini->events.nr--;
	memmove(ini->events.queue, ini->events.queue + 1,
		ini->events.nr * sizeof(ini->events.queue[0]));
	return true;
}

/*
 * The size has changed.  This event comes before all other actions, so that a program
 * whose open or RESIZE has just succeeded finds the device with its new size.
 */
void raftblk_size_next(struct raftblk_initiator *ini, struct raftblk_action *a)
{
	ini->told_size = ini->size;
	a->type = RAFTBLK_ACT_EVENT;
	a->event.type = RAFTBLK_EVENT_RESIZED;
	a->event.a = 0;
	a->event.b = raftblk_ini_sectors(ini);
}

/* ---- the roster ---- */

void raftblk_roster_set(struct raftblk_initiator *ini, const struct raftblk_config *machines,
			u64 index, u64 shard_sectors)
{
	struct raftblk_roster *r = &ini->roster;

	if (shard_sectors > r->shard_sectors &&
	    raftblk_shard_sectors_ok(ini->shards, shard_sectors)) {
		if (r->version && r->shard_sectors)
			raftblk_ini_event(ini, RAFTBLK_EVENT_RESIZED, 0,
					  shard_sectors * ini->shards);
		r->shard_sectors = shard_sectors;
	}
	r->machines = *machines;
	r->self = ini->id;
	r->index = max(index, machines->index);
	r->version++;
}

void raftblk_roster_update(struct raftblk_initiator *ini, u32 away, bool stale)
{
	struct raftblk_roster *r = &ini->roster;

	if (away == r->away && stale == r->stale && ini->removed == r->removed &&
	    ini->params.io_timeout_ns == r->io_timeout_ns)
		return;
	r->stale = stale;
	r->removed = ini->removed;
	r->away = away;
	r->io_timeout_ns = ini->params.io_timeout_ns;
	r->version++;
}
