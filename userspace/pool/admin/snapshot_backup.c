// SPDX-License-Identifier: GPL-2.0
/* A snapshot as the source of a backup. */
#include <stdio.h>

#include "../../backup/source.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/text.h"
#include "../local/suspect.h"
#include "admin.h"

/* @why: words that follow the snapshot's name */
static int refuse(const struct pool *p, const struct pool_snapshot *snap, int code, const char *why)
{
	char hosts[POOL_MACHINES * (ADDRESS_HOST + 4)] = "";

	snapshot_for_each_taker(t, snap)
		if (t->take == TAKE_HAS && t->machine != p->self)
			text_add(hosts, sizeof(hosts), "%s%s", hosts[0] ? " or " : "",
				 pool_host(p, t->machine));
	return fail(code, "%s/%s@%s %s; %s%s", p->name, snap->volume, snap->name, why,
		    hosts[0] ? "run this command on " : "no other machine has it", hosts);
}

static void describe(struct source *s, const struct pool *p, const struct pool_snapshot *snap,
		     const struct lv *lv)
{
	*s = (struct source){
		.snapshot = { .end = snap->end, .time = snap->time / 1000000000, .lv = *lv },
	};
	snprintf(s->name, sizeof(s->name), "%s/%s", p->name, snap->volume);
	snprintf(s->path, sizeof(s->path), "%s", p->root->path);
	strcpy(s->snapshot.name, snap->name);
	format_uuid(snap->group, s->uuid);
}

int snapshot_find_source(struct pool *p, const struct pool_snapshot *snap, struct source *source)
{
	const struct taker *own = snapshot_taker(snap, p->self);
	int ret = own ? thin_refresh(p->thin, p->uuid, p->root->path) : EXIT_OK;
	const struct lv *lv = own ? thin_find_snapshot(p->thin, snap->uuid) : NULL;

	if (ret)
		return ret;
	if (lv && suspect_reason(p->thin, lv))
		return refuse(p, snap, REFUSED(DAMAGED),
			      FORMAT("may have wrong data on this machine, because %s",
				     suspect_reason(p->thin, lv)));
	if (!lv || own->take != TAKE_HAS)
		return refuse(p, snap, REFUSED(NOT_UP), "is not on this machine");
	describe(source, p, snap, lv);
	return EXIT_OK;
}
