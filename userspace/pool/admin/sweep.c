// SPDX-License-Identifier: GPL-2.0
/* Doing one job for each volume of a pool, as the timers do. */
#include <fnmatch.h>
#include <stdio.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/signals.h"
#include "../../lib/text.h"
#include "../../module/pooled.h"
#include "../local/store.h"
#include "admin.h"

/* A restore and Proxmox make these for a while, and nobody needs their snapshots or backups. */
#define TRANSIENT	STAGING_PREFIX "*," VIEW_PATTERN

/* A look takes longer with each volume, so it serves all for which there is nothing to do. */
#define LOOK_MS		5000

struct sweep {
	u32 nr;
	char name[CATALOG_RECORDS][RAFTBLK_NAME_LEN];
};

static bool matches(const char *patterns, const char *name)
{
	for (char *rest = strdupa(patterns); rest;)
		if (!fnmatch(strsep(&rest, ","), name, 0))
			return true;
	return false;
}

static bool is_left_out(const char *except, const char *name)
{
	return matches(TRANSIENT, name) || matches(except ?: "", name);
}

int pool_sweep_expects(struct pool *p, const char *except, enum protection kind, u32 every)
{
	int ret = store_read(p);

	catalog_for_each(r, p->catalog, RECORD_VOLUME)
		if (!ret && r->volume.state == VOLUME_READY)
			protection_expect(p, &r->volume, kind,
					  is_left_out(except, r->volume.name) ? 0 : every);
	return ret;
}

static int look(struct pool *p, u64 *when)
{
	int ret = store_read(p) ?: pool_look_at_volumes(p);

	*when = now_ms();
	return ret;
}

static void choose(const struct pool *p, const char *except, struct sweep *s)
{
	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const char *name = r->volume.name;

		if (r->volume.state != VOLUME_READY)
			continue;
		if (is_left_out(except, name))
			printf("%s/%s is left out\n", p->name, name);
		else
			strcpy(s->name[s->nr++], name);
	}
}

int pool_sweep(struct pool *p, const char *except, sweep_fn *job, const void *arg)
{
	struct sweep *s __free = zalloc(sizeof(*s));
	char names[200] = "";
	u32 failed = 0;
	u64 looked;
	int ret = look(p, &looked);

	if (!ret)
		choose(p, except, s);
	for (u32 i = 0; i < s->nr; i++) {
		const struct pool_volume *v;

		fflush(stdout);
		if (signals_are_pending())
			return fail(EXIT_ERROR, "interrupted before %s/%s", p->name, s->name[i]);
		ret = now_ms() - looked < LOOK_MS ? EXIT_OK : look(p, &looked);
		if (ret)
			return ret;
		v = catalog_named(p->catalog, s->name[i]);
		if (v && v->state == VOLUME_READY && job(p, v, arg))
			text_add(names, sizeof(names), "%s%s", failed++ ? ", " : "", s->name[i]);
	}
	fflush(stdout);
	return !failed ? ret :
	       fail(EXIT_ERROR, "%s: it has failed for %u of %u volumes: %s", p->name, failed, s->nr, names);
}
