// SPDX-License-Identifier: GPL-2.0
/*
 * This machine's right to write (rule 17).  An open for writing asks for an entry that gives this
 * node a row in the table of writers.  The index of the entry is the token.  The leader's side is
 * in grant.c.
 */
#include "initiator_internal.h"

#define BLIND_TIMES	3	/* in election times */

void raftblk_owner_init(struct raftblk_initiator *ini)
{
	INIT_LIST_HEAD(&ini->owner.opens);
	INIT_LIST_HEAD(&ini->owner.opened);
	INIT_LIST_HEAD(&ini->owner.confirms);
}

void raftblk_owner_load(struct raftblk_initiator *ini, struct raftblk_owner owner)
{
	ini->owner.committed = owner;
}

void raftblk_owner_is(struct raftblk_initiator *ini, struct raftblk_owner owner)
{
	if (ini->owner.committed.token == owner.token && ini->owner.committed.node == owner.node)
		return;
	ini->owner.committed = owner;
	raftblk_ini_event(ini, RAFTBLK_EVENT_OWNER, owner.node, owner.token);
}

static void opens_move(struct list_head *into, struct list_head *list)
{
	while (!list_empty(list))
		list_move_tail(list->next, into);
}

/* An open that waits begins again, because its entry would name the member. */
void raftblk_owner_move(struct raftblk_initiator *to, struct raftblk_initiator *from)
{
	to->owner = from->owner;
	to->owner.nonce = 0;
	raftblk_owner_init(to);
	opens_move(&to->owner.opens, &from->owner.opens);
	opens_move(&to->owner.opened, &from->owner.opened);
	from->owner = (struct raftblk_ownership){ .committed = to->owner.committed };
	raftblk_owner_init(from);
}

/* ---- opening ---- */

void raftblk_open_end(struct raftblk_initiator *ini, struct raftblk_open *open, int status,
		      u32 owner)
{
	open->status = status;
	open->owner = owner;
	open->granted = ini->owner.token;
	open->shared = ini->stream.shared;
	ini->owner.openers += !status;
	ini->owner.wary |= !status && open->wary;
	list_move_tail(&open->link, &ini->owner.opened);
	if (list_empty(&ini->owner.opens))
		ini->owner.nonce = 0;
}

void raftblk_opens_end(struct raftblk_initiator *ini, int status, u32 owner)
{
	struct raftblk_open *open, *n;

	list_for_each_entry_safe(open, n, &ini->owner.opens, link)
		raftblk_open_end(ini, open, status, owner);
}

void raftblk_opened_next(struct raftblk_initiator *ini, struct raftblk_action *a)
{
	a->type = RAFTBLK_ACT_OPENED;
	a->open = list_first_entry(&ini->owner.opened, struct raftblk_open, link);
	list_del_init(&a->open->link);
}

void raftblk_open_begin(struct raftblk_initiator *ini, struct raftblk_open *open, int refusal)
{
	open->status = 0;
	open->owner = 0;
	list_add_tail(&open->link, &ini->owner.opens);
	if (refusal || ini->owner.fenced)
		raftblk_open_end(ini, open, refusal ?: -EIO, ini->owner.committed.node);
	else if (ini->stopping)
		raftblk_open_end(ini, open, -ESHUTDOWN, 0);
	else if (ini->owner.token)
		raftblk_open_end(ini, open, 0, ini->id);
}

void raftblk_ini_seek(struct raftblk_initiator *ini, u64 now, bool on)
{
	raftblk_ini_wake(ini, now);
	ini->owner.seeks = on;
}

void raftblk_ini_sees(struct raftblk_initiator *ini, u64 now, bool all)
{
	raftblk_ini_wake(ini, now);
	ini->owner.sees_at = all ? ini->owner.sees_at ?: now : 0;
}

/* Return a number that no other open of this node has had, also not in another life. */
static u64 nonce_new(struct raftblk_initiator *ini, u64 life)
{
	return life ^ ++ini->ctx * 0x9e3779b97f4a7c15ULL ?: 1;
}

/* If a shard has only just come back, its owner gets some time to go on. */
static bool is_blind(struct raftblk_initiator *ini)
{
	return raftblk_ini_is_root(ini) &&
	       (!ini->owner.sees_at ||
		!raftblk_ini_due(ini, ini->owner.sees_at + BLIND_TIMES * ini->params.election_ns));
}

/* The entry for this open is committed.  If the open may not take it, it waits for another. */
static void open_committed(struct raftblk_initiator *ini, bool may_take)
{
	ini->owner.nonce = 0;
	if (!may_take)
		return;
	ini->owner.token = ini->stream.row.token;
	raftblk_stream_begin(ini);
	raftblk_opens_end(ini, 0, ini->id);
}

void raftblk_opens_step(struct raftblk_initiator *ini, u64 life, bool may_take, int refusal,
			int wary_refusal)
{
	const struct raftblk_writer *row = &ini->stream.row;
	struct raftblk_ownership *o = &ini->owner;
	struct raftblk_open *open, *n;
	int err;

	if (o->nonce && o->nonce == row->nonce && raftblk_writer_writes(row))
		open_committed(ini, may_take);
	list_for_each_entry_safe(open, n, &o->opens, link) {
		err = open->wary ? wary_refusal : refusal;
		if (raftblk_ini_expired(ini, open->deadline))
			err = -ETIMEDOUT;
		if (err)
			raftblk_open_end(ini, open, err, o->committed.node);
	}
	if (list_empty(&o->opens))
		return;
	o->blind = is_blind(ini);
	o->nonce = o->nonce ?: raftblk_first_open(ini)->epoch ?: nonce_new(ini, life);
}

/* ---- holding the right ---- */

enum raftblk_wish_kind raftblk_owner_wish(const struct raftblk_initiator *ini)
{
	if (unlikely(raftblk_row_is_moving(ini)))
		return RAFTBLK_WISH_INHERIT;
	if (ini->owner.token)
		return ini->stream.unsure ? RAFTBLK_WISH_RENEW : RAFTBLK_WISH_WRITE;
	if (!list_empty(&ini->owner.opens))
		return ini->owner.nonce ? RAFTBLK_WISH_OPEN : RAFTBLK_WISH_NONE;
	/* The last opener has closed it, this member was restarted, or the open has timed out. */
	return raftblk_writer_writes(&ini->stream.row) ? RAFTBLK_WISH_CLOSE : RAFTBLK_WISH_NONE;
}

bool raftblk_owner_insists(const struct raftblk_initiator *ini)
{
	if (raftblk_row_is_moving(ini))
		return true;
	return (ini->owner.token || ini->owner.nonce) && (ini->stream.shared || !ini->owner.yields);
}

void raftblk_ini_yield(struct raftblk_initiator *ini, u64 now, bool on)
{
	raftblk_ini_wake(ini, now);
	ini->owner.yields = on;
}

/* The entry that renews the row is committed only if the row still has the right. */
void raftblk_ini_confirm(struct raftblk_initiator *ini, u64 now, struct raftblk_open *open)
{
	raftblk_ini_wake(ini, now);
	list_add_tail(&open->link, &ini->owner.confirms);
	if (ini->stopping)
		raftblk_confirm_end(ini, -ESHUTDOWN);
	else if (ini->owner.token)
		raftblk_stream_renew(ini);
}

void raftblk_confirm_end(struct raftblk_initiator *ini, int status)
{
	struct raftblk_open *open, *n;

	list_for_each_entry_safe(open, n, &ini->owner.confirms, link) {
		open->status = status;
		list_move_tail(&open->link, &ini->owner.opened);
	}
}

void raftblk_confirm_step(struct raftblk_initiator *ini)
{
	const struct raftblk_open *open;

	if (list_empty(&ini->owner.confirms))
		return;
	open = list_first_entry(&ini->owner.confirms, struct raftblk_open, link);
	if (ini->owner.token != open->epoch)
		raftblk_confirm_end(ini, -EBUSY);
	else if (!ini->stream.unsure)
		raftblk_confirm_end(ini, 0);
	else if (raftblk_ini_expired(ini, open->deadline))
		raftblk_confirm_end(ini, -ETIMEDOUT);
}

/* ---- ending it ---- */

void raftblk_ini_close(struct raftblk_initiator *ini, u64 now)
{
	raftblk_ini_wake(ini, now);
	if (!ini->owner.openers || --ini->owner.openers)
		return;
	ini->owner.token = 0;
	ini->owner.fenced = false;
	ini->owner.wary = false;
	ini->owner.release_at = now;
	/*
	 * End the writes, because nobody waits for them any more.  If they were proposed after the
	 * next open, they might overwrite newer data of others.
	 */
	raftblk_writes_end(ini, -EIO);
}

/*
 * This node has lost its right, for example because a newer OWNER entry is committed.  All I/O
 * fails from now on, until the device is closed.
 */
void raftblk_ini_fence(struct raftblk_initiator *ini, u32 owner)
{
	ini->owner.token = 0;
	ini->owner.fenced = true;
	raftblk_requests_end(ini, -EIO);
	raftblk_ini_event(ini, RAFTBLK_EVENT_FENCED, owner, ini->owner.committed.token);
}

void raftblk_ini_spoil(struct raftblk_initiator *ini)
{
	if (!ini->owner.token || ini->owner.fenced)
		return;
	ini->busy = true;
	ini->owner.fenced = true;
	raftblk_requests_end(ini, -EIO);
	raftblk_ini_event(ini, RAFTBLK_EVENT_FENCED, 0, ini->owner.committed.token);
}

void raftblk_ini_lose(struct raftblk_initiator *ini, u64 now)
{
	raftblk_ini_wake(ini, now);
	if (ini->owner.token)
		raftblk_ini_fence(ini, 0);
}
