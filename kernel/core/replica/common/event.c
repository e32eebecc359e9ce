// SPDX-License-Identifier: GPL-2.0
/* The queue of events for userspace, and the fault that stops a member. */
#include "common.h"

/*
 * Queue an event.  If the queue is full, drop the oldest event of the same type, because the newest
 * one matters most.  If there is none, drop the oldest of all.
 */
void raftblk_replica_event3(struct raftblk_replica *rep, enum raftblk_event_kind type, s64 a, u64 b,
			    u64 c)
{
	u32 i = 0;

	if (rep->events.nr == RAFTBLK_PENDING_EVENTS) {
		while (i < rep->events.nr && rep->events.queue[i].type != type)
			i++;
		if (i == rep->events.nr)
			i = 0;
		rep->events.nr--;
		memmove(&rep->events.queue[i], &rep->events.queue[i + 1],
			(rep->events.nr - i) * sizeof(rep->events.queue[0]));
	}
	rep->events.queue[rep->events.nr++] = (struct raftblk_event){
		.type = type, .a = a, .b = b, .c = c,
	};
}

void raftblk_replica_event(struct raftblk_replica *rep, enum raftblk_event_kind type, s64 a, u64 b)
{
	raftblk_replica_event3(rep, type, a, b, 0);
}

bool raftblk_event_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	if (!rep->events.nr)
		return false;
	a->type = RAFTBLK_ACT_EVENT;
	a->event = rep->events.queue[0];
	rep->events.nr--;
	memmove(rep->events.queue, rep->events.queue + 1,
		rep->events.nr * sizeof(rep->events.queue[0]));
	return true;
}

void raftblk_replica_do_without_disk(struct raftblk_replica *rep)
{
	rep->fault = -ENODEV;
	rep->diskless = true;
}

/* Could the other members do without this one?  They need a majority, and a voter with data. */
static bool others_suffice(const struct raft *r)
{
	int slot = raftblk_config_find(&r->config, r->id);

	return slot >= 0 && raftblk_config_quorum(&r->config, ~(1U << slot)) &&
	       raftblk_config_data_voters(&r->config) >
	       raftblk_member_votes(&r->config.member[slot]);
}

/*
 * Stop this member, because storage has failed or an invariant is broken.  Nothing that it says is
 * reliable any more.  So it sends no vote and no acknowledgement until it has been restarted and
 * has read what is really on disk.  raftblk_replica_next() ends everything that waits.  But if only
 * the disk is to blame, reads and writes go on through the leader (diskless.c).
 */
void raftblk_replica_fault(struct raftblk_replica *rep, int err)
{
	if (rep->fault)
		return;
	rep->fault = err;
	rep->diskless = err != -EUCLEAN && err != -EOPNOTSUPP && rep->writers.stored &&
			!raftblk_replica_is_witness(rep) && others_suffice(&rep->raft);
	raftblk_replica_event(rep, RAFTBLK_EVENT_FAULT, err, 0);
	rep->busy = true;
}
