// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <time.h>

#include "../../lib/clock.h"
#include "../../lib/random.h"
#include "../../lib/text.h"
#include "../plan/snapshot.h"
#include "protection.h"

const char *const protection_names[PROTECTIONS] = { "snapshot", "backup", "comparison" };

#define STAMP_NAME(p, v, kind) \
	((kind) == BY_BACKUP ? FORMAT("%s/%s", (p)->name, (v)->name) : \
			       FORMAT("%s/%s@%s", (p)->name, (v)->name, protection_names[kind]))

void protection_expect(const struct pool *p, const struct pool_volume *v, enum protection kind,
		       u32 every)
{
	const char *name = STAMP_NAME(p, v, kind);

	if (!every)
		return stamp_forget(name);
	stamp_expect(name, every);
	stamp_duty(name, UUID_TEXT(v->uuid), time(NULL));
}

static u64 last_snapshot(const struct catalog *c, const char *volume)
{
	const struct pool_snapshot *last = NULL;

	catalog_for_each(r, c, RECORD_SNAPSHOT) {
		const struct pool_snapshot *snap = &r->snapshot;

		if (snap->state == SNAPSHOT_GOOD && !strcmp(snap->volume, volume) &&
		    snapshot_count(snap, TAKE_HAS) && (!last || snap->serial > last->serial))
			last = snap;
	}
	return last ? last->time / 1000000000 : 0;
}

/* Only a machine with a copy makes backups.  A single copy has nothing to be compared with. */
static bool applies(const struct pool *p, const struct pool_volume *v, enum protection kind)
{
	if (v->state != VOLUME_READY)
		return false;
	if (kind == BY_BACKUP)
		return pool_copy_up(p, v->uuid);
	return kind == BY_SNAPSHOT || v->copies > 1;
}

struct stamp_verdict protection_judge(const struct pool *p, const struct pool_volume *v,
				      enum protection kind)
{
	u64 last = kind == BY_SNAPSHOT ? last_snapshot(p->catalog, v->name) :
		   kind == BY_COMPARISON ? (u64)v->compared * DAY_SECONDS : 0;
	struct stamp_verdict verdict = stamp_judge(STAMP_NAME(p, v, kind), UUID_TEXT(v->uuid), last,
						   time(NULL), boot_ms() / 1000);

	return applies(p, v, kind) ? verdict :
	       (struct stamp_verdict){ .is_expected = verdict.is_expected, .time = last };
}
