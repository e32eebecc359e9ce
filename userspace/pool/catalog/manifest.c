// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../../../kernel/core/base/crc.h"
#include "manifest.h"

/* A mark has the CRC of the UUID, with the state + 1 in place of its lowest byte. */
#define MARK_STATE	0xffU
#define MARK_DELETED	(VOLUME_DELETED + 1)

static_assert((int)VOLUME_DELETED == SNAPSHOT_DELETED, "one mark serves both");

static u32 mark_make(const u8 *uuid, u8 state)
{
	return (raftblk_crc(uuid, 16) & ~MARK_STATE) | (state + 1);
}

static u32 mark_of(const struct record *r)
{
	if (r->kind == RECORD_VOLUME)
		return mark_make(r->volume.uuid, r->volume.state);
	return r->kind == RECORD_SNAPSHOT ? mark_make(r->snapshot.uuid, r->snapshot.state) : 0;
}

/* States only go forward, and only what is deleted gives up its record. */
static bool contradicts(const struct record *r, u32 mark)
{
	u32 own = mark_of(r);

	if (!mark || r->kind == RECORD_DAMAGED)
		return false;
	if (own && !((own ^ mark) & ~MARK_STATE))
		return own < mark;
	return (mark & MARK_STATE) != MARK_DELETED;
}

void manifest_check(const struct manifest *m, struct catalog *c)
{
	u32 used = m->nr;

	/* Records are used in their order, and never become blank again. */
	for (u32 i = used; i < c->nr; i++)
		if (c->record[i].kind != RECORD_BLANK && c->record[i].kind != RECORD_DAMAGED)
			used = i + 1;
	for (; c->nr < used; c->nr++)
		memset(&c->record[c->nr], 0, sizeof(c->record[0]));
	for (u32 i = 0; i < used; i++)
		if (c->record[i].kind == RECORD_BLANK || contradicts(&c->record[i], m->mark[i]))
			c->record[i].kind = RECORD_DAMAGED;
}

bool manifest_loosen(struct manifest *m, const struct catalog *c)
{
	bool changed = false;

	for (u32 i = 0; i < c->nr; i++) {
		u32 own = mark_of(&c->record[i]);
		/* A client of 0.3 may free a deleted record, and knows no manifest. */
		bool gets_deleted = (own & MARK_STATE) == MARK_DELETED && m->mark[i] &&
				    m->mark[i] != own;

		if (gets_deleted || contradicts(&c->record[i], m->mark[i])) {
			m->mark[i] = 0;
			changed = true;
		}
	}
	return changed;
}

bool manifest_renew(struct manifest *m, const struct catalog *c)
{
	bool changed = m->nr != c->nr;

	m->nr = c->nr;
	for (u32 i = 0; m->has_marks && i < c->nr; i++) {
		/* A free record keeps the mark of what was deleted, so that cannot come back. */
		u32 mark = mark_of(&c->record[i]) ?: m->mark[i];

		changed |= mark != m->mark[i];
		m->mark[i] = mark;
	}
	return changed;
}
