// SPDX-License-Identifier: GPL-2.0
/*
 * What a checkpoint does for a member that writes large payloads once: it stores the place map, and
 * frees the slots that units have left.  See Documentation/internals/large-writes.md.
 *
 * Copy A of each changed block is written before the flush, and copy B after the checkpoint.  So
 * whichever checkpoint recovery finds, one whole copy fits it (L7).
 */
#include "internal.h"

int raftblk_once_init(struct raftblk_replica *rep)
{
	struct raftblk_once *o = rep->params.once;
	struct raftblk_places *places;

	if (!raftblk_super_writes_once(&rep->super))
		return 0;
	if (!o)
		return -EOPNOTSUPP;
	places = o->places;
	memset(o, 0, sizeof(*o));
	o->places = places;
	rep->once = o;
	return raftblk_spares_init(&rep->log, &o->spares, places) ? 0 : -EUCLEAN;
}

void raftblk_once_ckpt_begin(struct raftblk_replica *rep, struct raftblk_ckpt *ckpt)
{
	struct raftblk_once *o = rep->once;

	ckpt->places_version += o->saving != o->made;
	ckpt->places_sum = o->places->sum;
	for (; o->saving != o->made; o->saving++)
		o->places->stale[raftblk_switch_at(o, o->saving)->unit / RAFTBLK_PLACES_UNITS] = 3;
	o->ckpt_is_due = false;
	o->next_block = 0;
}

/*
 * After the checkpoint, one copy of a block is stale at most.  That is copy B, unless this member
 * has just started.  Then it is whichever copy did not fit.
 */
bool raftblk_once_write_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	bool after = rep->save.state == RAFTBLK_CKPT_COPYING;
	struct raftblk_once *o = rep->once;
	u8 *stale = o->places->stale;

	while (o->next_block < o->places->blocks && !stale[o->next_block])
		o->next_block++;
	if (o->next_block == o->places->blocks)
		return false;
	a->type = RAFTBLK_ACT_PLACES_WRITE;
	a->places.block = o->next_block++;
	a->places.copy = !(stale[a->places.block] & 1);
	a->places.fua = after;
	stale[a->places.block] &= ~(1U << a->places.copy);
	return true;
}

/*
 * Leave out the switches that came after the checkpoint.  Otherwise a restart would apply older
 * entries to the new slot, and spoil the payloads there.
 */
void raftblk_replica_places_encode(struct raftblk_replica *rep, u32 block, void *buf)
{
	struct raftblk_disk_places *d = buf;
	struct raftblk_once *o = rep->once;
	const struct raftblk_switch *sw;
	u64 nr;

	raftblk_places_encode(o->places, block, rep->save.ckpt.places_version, d);
	for (nr = o->saving; nr != o->made; nr++) {
		sw = raftblk_switch_at(o, nr);
		if (sw->unit / RAFTBLK_PLACES_UNITS == block)
			d->slot[sw->unit % RAFTBLK_PLACES_UNITS] = cpu_to_le32(sw->was);
	}
	raftblk_places_seal(d);
}

/* A slot that is still being read, or repaired, has to wait for the next checkpoint (L6). */
void raftblk_once_ckpt_done(struct raftblk_replica *rep)
{
	const struct raftblk_area *area = &rep->log.area;
	struct raftblk_once *o = rep->once;
	struct raftblk_spare *s;

	o->saved = o->saving;
	o->is_waiting = false;
	o->next_block = 0;
	raftblk_for_each_spare(s, &rep->log) {
		if (s->state != RAFTBLK_SPARE_RETIRED || s->last > rep->ckpt.applied.index ||
		    raftblk_users_have_io(rep, (u64)s->unit << area->shift,
					  raftblk_unit_sectors(area)))
			continue;
		s->state = RAFTBLK_SPARE_FREE;
		s->last = 0;
		o->freed++;
	}
}
