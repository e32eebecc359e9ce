// SPDX-License-Identifier: GPL-2.0
/* The table of writers: how entries change it, and how it is stored. */
#include "writers.h"

static_assert(sizeof(struct raftblk_disk_writer) == 48, "struct raftblk_disk_writer");
static_assert(sizeof(struct raftblk_disk_writers) == 776, "struct raftblk_disk_writers");

#define for_each_row(w, t)	for ((w) = (t)->row; (w) < (t)->row + (t)->nr; (w)++)

const struct raftblk_writer *raftblk_writers_find(const struct raftblk_writers *t, u32 node)
{
	static const struct raftblk_writer none;
	const struct raftblk_writer *w;

	for_each_row(w, t)
		if (w->node == node)
			return w;
	return &none;
}

u64 raftblk_writers_epoch(const struct raftblk_writers *t)
{
	const struct raftblk_writer *w;
	u64 epoch = 0;

	for_each_row(w, t)
		epoch = max(epoch, w->nonce);
	return epoch;
}

static u32 room_with(u64 features)
{
	return features & RAFTBLK_FEATURE_CLIENTS ? RAFTBLK_USER_ROWS : RAFTBLK_WRITER_ROWS;
}

/* ---- writes ---- */

/* Return the number of the row that may write with @token, or t->nr. */
static u32 row_with_token(const struct raftblk_writers *t, u64 token)
{
	u32 i = 0;

	while (i < t->nr && (t->row[i].token != token || !raftblk_writer_writes(&t->row[i])))
		i++;
	return i;
}

bool raftblk_writers_allow(const struct raftblk_writers *t, u64 token)
{
	return t->stored ? row_with_token(t, token) < t->nr : token == t->owner.token;
}

static bool step_write(struct raftblk_writers *t, const struct raftblk_entry *e)
{
	u32 i = row_with_token(t, e->token);

	if (i == t->nr)
		return raftblk_writers_allow(t, e->token);
	t->row[i].count++;
	t->row[i].mark = raftblk_writer_mark(t->row[i].mark, e);
	return true;
}

/* ---- rights ---- */

/* Return the row of @node, a new one if it has none, or NULL if there is no room. */
static struct raftblk_writer *row_for(struct raftblk_writers *t, u32 node)
{
	struct raftblk_writer *w;

	for_each_row(w, t)
		if (w->node == node)
			return w;
	if (!node || t->nr == t->room)
		return NULL;
	t->nr++;
	*w = (struct raftblk_writer){ .node = node };
	return w;
}

static void row_open(struct raftblk_writer *w, u64 nonce, u64 index)
{
	if (w && !raftblk_writer_is_banned(w))
		*w = (struct raftblk_writer){
			.node = w->node,
			.flags = RAFTBLK_WRITER_WRITES,
			.version = index,
			.token = index,
			.nonce = nonce,
		};
}

/* Token and count stay, so that the writer can learn which of its writes were in time. */
static void row_end(struct raftblk_writers *t, struct raftblk_writer *w, u64 index)
{
	w->flags &= ~RAFTBLK_WRITER_WRITES;
	w->version = index;
	if (t->owner.node == w->node)
		t->owner = (struct raftblk_owner){ 0, index };
}

static void row_remove(struct raftblk_writers *t, struct raftblk_writer *w)
{
	memmove(w, w + 1, (t->row + --t->nr - w) * sizeof(*w));
}

static void rows_end_but(struct raftblk_writers *t, u32 node, u64 index)
{
	struct raftblk_writer *w;

	for_each_row(w, t)
		if (w->node != node && raftblk_writer_writes(w))
			row_end(t, w, index);
}

static void step_owner(struct raftblk_writers *t, u32 node, u64 nonce, u64 index)
{
	if (!t->stored)
		t->nr = 0;
	rows_end_but(t, node, index);
	row_open(row_for(t, node), nonce, index);
	t->owner = (struct raftblk_owner){ node, index };
}

/* Make the table that has nothing but the owner, and counts from @index on. */
static void table_begin(struct raftblk_writers *t, u64 index)
{
	t->nr = 0;
	row_open(row_for(t, t->owner.node), 0, t->owner.token);
	t->row[0].version = index;
}

static void step_unshare(struct raftblk_writers *t, u32 node, u64 index)
{
	const struct raftblk_writer *stays = raftblk_writers_find(t, node);

	t->shared = false;
	rows_end_but(t, node, index);
	t->owner = raftblk_writer_writes(stays) ? (struct raftblk_owner){ node, stays->token } :
						  (struct raftblk_owner){ 0, index };
}

/* Token and count stay.  The new version stops the writes that the member has sent. */
static void step_inherit(struct raftblk_writers *t, u32 node, u64 token, u64 index)
{
	const struct raftblk_writer *old = raftblk_writers_find(t, node);
	struct raftblk_writer *w = t->row + row_with_token(t, token);

	if (!node || w == t->row + t->nr || w == old || raftblk_writer_is_banned(old))
		return;
	if (t->owner.node == w->node)
		t->owner.node = node;
	w->node = node;
	w->version = index;
	if (old->node)
		row_remove(t, t->row + (old - t->row));
}

static void step_row(struct raftblk_writers *t, struct raftblk_writer *w, u32 what, u64 nonce,
		     u64 index)
{
	switch (what) {
	case RAFTBLK_ACCESS_OPEN:
		if (t->shared)
			row_open(w, nonce, index);
		break;
	case RAFTBLK_ACCESS_RENEW:
		w->version = index;
		break;
	case RAFTBLK_ACCESS_FENCE:
		w->flags |= RAFTBLK_WRITER_BANNED;
		fallthrough;
	case RAFTBLK_ACCESS_CLOSE:
		row_end(t, w, index);
		break;
	case RAFTBLK_ACCESS_UNFENCE:
		w->flags &= ~RAFTBLK_WRITER_BANNED;
		w->version = index;
		break;
	case RAFTBLK_ACCESS_FORGET:
		row_end(t, w, index);
		row_remove(t, w);
		break;
	}
}

static void step_access(struct raftblk_writers *t, u32 what, u32 node, u64 nonce, u64 index)
{
	struct raftblk_writer *w;

	if (what == RAFTBLK_ACCESS_SHARE) {
		t->shared = true;
		t->owner.node = 0;	/* the token stays, because no lower one may write */
	} else if (what == RAFTBLK_ACCESS_UNSHARE) {
		step_unshare(t, node, index);
	} else if (what == RAFTBLK_ACCESS_INHERIT) {
		step_inherit(t, node, nonce, index);
	} else {
		w = row_for(t, node);
		if (w)
			step_row(t, w, what, nonce, index);
	}
}

bool raftblk_writers_step(struct raftblk_writers *t, const struct raftblk_entry *e, u64 index)
{
	if (raftblk_entry_is_data(e))
		return step_write(t, e);
	if (e->op == RAFTBLK_OP_SECTIONS)
		t->room = max(t->room, room_with(e->sector));
	if (e->op == RAFTBLK_OP_OWNER) {
		step_owner(t, e->sector, e->token, index);
	} else if (e->op == RAFTBLK_OP_ACCESS && t->stored) {
		step_access(t, e->sector >> 32, (u32)e->sector, e->token, index);
	} else if (e->op == RAFTBLK_OP_SECTIONS && e->sector & RAFTBLK_FEATURE_WRITERS &&
		   !t->stored) {
		/* Members have counted from different snapshots, so all begin again. */
		t->stored = true;
		table_begin(t, index);
	}
	return true;
}

/* ---- on disk and on the wire ---- */

void raftblk_writer_encode(const struct raftblk_writer *w, struct raftblk_disk_writer *d)
{
	*d = (struct raftblk_disk_writer){
		.node = cpu_to_le32(w->node),
		.flags = cpu_to_le32(w->flags),
		.version = cpu_to_le64(w->version),
		.token = cpu_to_le64(w->token),
		.nonce = cpu_to_le64(w->nonce),
		.count = cpu_to_le64(w->count),
		.mark = cpu_to_le32(w->mark),
	};
}

void raftblk_writer_decode(struct raftblk_writer *w, const struct raftblk_disk_writer *d)
{
	*w = (struct raftblk_writer){
		.node = le32_to_cpu(d->node),
		.flags = le32_to_cpu(d->flags),
		.version = le64_to_cpu(d->version),
		.token = le64_to_cpu(d->token),
		.nonce = le64_to_cpu(d->nonce),
		.count = le64_to_cpu(d->count),
		.mark = le32_to_cpu(d->mark),
	};
}

u32 raftblk_writers_bytes(u64 features)
{
	return offsetof(struct raftblk_disk_writers, row) +
	       room_with(features) * sizeof(struct raftblk_disk_writer);
}

/* The rows of a section, which may be more than the struct has.  Set @nr to their number. */
static struct raftblk_disk_writer *rows_of(const struct raftblk_disk_writers *d, u32 *nr)
{
	const struct raftblk_disk_section *head = (const struct raftblk_disk_section *)d - 1;
	u32 at = offsetof(struct raftblk_disk_writers, row);

	*nr = (le32_to_cpu(head->bytes) - at) / sizeof(struct raftblk_disk_writer);
	return (void *)d + at;
}

void raftblk_writers_load(struct raftblk_writers *t, const struct raftblk_snapshot *s)
{
	const struct raftblk_disk_writers *d =
		raftblk_sections_content(&s->sections, RAFTBLK_SECTION_WRITERS);
	const struct raftblk_disk_writer *row;
	u32 nr;

	memset(t, 0, sizeof(*t));
	t->room = room_with(raftblk_sections_features(&s->sections));
	t->owner = s->owner;
	t->stored = raftblk_sections_features(&s->sections) & RAFTBLK_FEATURE_WRITERS;
	if (!t->stored || !d) {
		table_begin(t, s->index);
		return;
	}
	t->shared = le64_to_cpu(d->flags) & RAFTBLK_WRITERS_SHARED;
	for (row = rows_of(d, &nr); t->nr < min(nr, t->room) && row[t->nr].node; t->nr++)
		raftblk_writer_decode(&t->row[t->nr], &row[t->nr]);
}

void raftblk_writers_store(const struct raftblk_writers *t, struct raftblk_snapshot *s)
{
	struct raftblk_disk_writers *d =
		raftblk_sections_edit(&s->sections, RAFTBLK_SECTION_WRITERS);
	struct raftblk_disk_writer *row;
	u32 i, nr;

	if (!t->stored || !d)
		return;
	row = rows_of(d, &nr);
	memset(row, 0, nr * sizeof(*row));
	d->flags = cpu_to_le64(t->shared ? RAFTBLK_WRITERS_SHARED : 0);
	for (i = 0; i < min(nr, t->nr); i++)
		raftblk_writer_encode(&t->row[i], &row[i]);
	raftblk_sections_seal(&s->sections);
}
