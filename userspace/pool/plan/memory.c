// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "memory.h"
#include "snapshot.h"

#define PAUSE_MIN_MS	2000
#define PAUSE_MAX_MS	120000
#define FAILING_MS	60000
#define BEGIN_MS	30000	/* for an idle tend to notice a new copy, and to begin it */
#define RECOVERED_MS	600000	/* a copy is well after working this long, or for replace-after */
#define ERROR_MS	300000	/* an error that lasts is repeated within this time */

static const struct recall *recall_find(const struct memory *m, const u8 *uuid)
{
	for (const struct recall *r = m->recall; r < m->recall + ARRAY_SIZE(m->recall); r++) {
		if (!r->used_at)
			break;
		if (!memcmp(r->uuid, uuid, sizeof(r->uuid)))
			return r;
	}
	return NULL;
}

/* A new one takes the place that was not used for the longest time. */
static struct recall *recall_of(struct memory *m, const u8 *uuid, u64 now)
{
	struct recall *r = (struct recall *)recall_find(m, uuid);

	if (!r) {
		r = m->recall;
		for (u32 i = 1; i < ARRAY_SIZE(m->recall) && r->used_at; i++)
			if (m->recall[i].used_at < r->used_at)
				r = &m->recall[i];
		memset(r, 0, sizeof(*r));
		memcpy(r->uuid, uuid, sizeof(r->uuid));
	}
	r->used_at = now ?: 1;
	return r;
}

static const struct outage *outage_find(const struct recall *r, u32 machine)
{
	for (u32 i = 0; r && i < ARRAY_SIZE(r->bad); i++)
		if (r->bad[i].machine == machine)
			return &r->bad[i];
	return NULL;
}

/* For a copy that is not begun, this is in the future, because replace-after may be short. */
static u64 bad_since(const struct recall *r, const struct place *p, u64 now)
{
	const struct outage *o = outage_find(r, p->machine);

	if (o && !o->paused_at)
		return o->since;
	if (p->seen == SEEN_ABSENT)
		return now + BEGIN_MS;
	return o ? min(o->since, o->paused_at) + (now - o->paused_at) : now;
}

static bool is_bad(const struct place *p)
{
	return p->wanted &&
	       (p->seen == SEEN_ABSENT || p->seen == SEEN_SILENT || p->seen == SEEN_BAD);
}

/* The record forgets a machine that was replaced, but the group still counts its copy. */
static u32 count_former_voters(const struct sight *s, const struct pool_volume *v)
{
	const struct sight_copy *copy = sight_copy(s, v->uuid);
	u32 nr = 0;

	for (u32 i = 0; copy && copy->leads && i < copy->group.nr; i++) {
		const struct sight_member *m = &copy->group.member[i];

		nr += !m->witness && seen_votes(m->seen) && !sight_machine(s, m->machine) &&
		      !volume_place(v, m->machine);
	}
	return nr;
}

/* Each machine counts for each volume, because leaders may change more often than copies do. */
static void watch_volume(struct memory *m, const struct sight *s, const struct pool_volume *v,
			 u64 recovered_ms)
{
	u64 now = s->now;
	struct recall *r = recall_of(m, v->uuid, now), before = *r;
	u32 nr = 0, voters = count_former_voters(s, v);

	memset(r->bad, 0, sizeof(r->bad));
	volume_for_each_part(p, v) {
		const struct outage *o = outage_find(&before, p->machine);
		u64 paused_at = o && o->paused_at ? o->paused_at : now;

		if (is_bad(p))
			r->bad[nr++] = (struct outage){ p->machine, bad_since(&before, p, now), 0 };
		else if (o && p->wanted && now < paused_at + recovered_ms)
			r->bad[nr++] = (struct outage){ p->machine, o->since, paused_at };
		voters += seen_votes(p->seen) && !place_is_witness(v, p);
	}
	r->began_verify &= voters > v->copies;
}

/* Somebody has looked at a machine that is drained.  One that was replaced is no news either. */
static bool is_missed(const struct catalog *c, const struct sight_machine *m)
{
	return m->away && !catalog_is_drained(c, m->id) &&
	       (m->away_ms < catalog_replace_after(c) || catalog_copies(c, m->id));
}

/* Count @first, and the machines that have gone before its copies were due to be replaced. */
static u32 gone_with(const struct sight *s, const struct catalog *c,
		     const struct sight_machine *first)
{
	u32 nr = 0;

	sight_for_each_machine(m, s)
		nr += is_missed(c, m) && m->away_ms <= first->away_ms &&
		      first->away_ms - m->away_ms <= catalog_replace_after(c);
	return nr;
}

bool pool_in_storm(const struct sight *s, const struct catalog *c)
{
	u32 away = 0, all = 0;

	sight_for_each_machine(m, s) {
		all += !catalog_is_drained(c, m->id);
		if (is_missed(c, m))
			away = max(away, gone_with(s, c, m));
	}
	return away > 1 && 3 * away > all;
}

bool memory_moment_is_old(const struct memory *m, u64 moment, u64 now)
{
	return moment == m->moment && now >= m->moment_at + MOMENT_MS;
}

static bool error_is_over(const struct memory *m, const struct sight *s, const struct catalog *c)
{
	const struct sight_copy *copy = sight_copy(s, m->error_copy);

	if (m->error_is_start && (copy ? copy->state == COPY_UP : s->knows_copies))
		return true;
	if (m->error_needs_record && c && !catalog_volume(c, m->error_copy))
		return true;
	return s->now >= m->error_at + ERROR_MS;
}

/* A copy's count ends with the copy, which a bad disk may have cost. */
static void watch_repairs(struct memory *m, const struct sight *s)
{
	m->repaired_before += m->repaired - min(m->repaired, s->repaired);
	m->repaired = s->repaired;
}

void memory_watch(struct memory *m, const struct sight *s, const struct catalog *c)
{
	const struct pool_snapshot *snap = c ? snapshot_under_way(c) : NULL;

	watch_repairs(m, s);
	if (snap && snap->moment != m->moment) {
		m->moment = snap->moment;
		m->moment_at = s->now;
	}
	if (error_is_over(m, s, c))
		m->error[0] = 0;
	if (!c || pool_in_storm(s, c))
		m->storm_at = s->now ?: 1;
	for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++)
		if (copy->learner && !copy->leaderless)
			memory_note_filling(m, copy->uuid, max(s->now, s->space_at));
	if (c)
		catalog_for_each(r, c, RECORD_VOLUME)
			watch_volume(m, s, &r->volume,
				     min_t(u64, catalog_replace_after(c), RECOVERED_MS));
}

u64 memory_bad_ms(const struct memory *m, const struct sight *s, const struct pool_volume *v,
		  const struct place *p)
{
	const struct sight_machine *machine = sight_machine(s, p->machine);
	u64 ms = s->now - min(s->now, bad_since(recall_find(m, v->uuid), p, s->now));

	if (!is_bad(p))
		return 0;
	/* The module has counted while no tend ran. */
	if (machine && machine->away)
		ms = max(ms, machine->away_ms);
	return m->storm_at ? min(ms, s->now - min(s->now, m->storm_at)) : ms;
}

void memory_put_off(struct memory *m, const u8 *uuid, u32 kind, u64 now)
{
	struct retry *r = &recall_of(m, uuid, now)->retry[kind];

	if (now > r->at + ERROR_MS)
		r->pause = 0;
	r->pause = min_t(u64, max_t(u64, 2 * r->pause, PAUSE_MIN_MS), PAUSE_MAX_MS);
	r->at = now + r->pause;
}

void memory_put_off_long(struct memory *m, const u8 *uuid, u32 kind, u64 now)
{
	recall_of(m, uuid, now)->retry[kind].at = now + PAUSE_MAX_MS;
}

bool memory_is_due(const struct memory *m, const u8 *uuid, u32 kind, u64 now)
{
	const struct recall *r = recall_find(m, uuid);

	return !r || now >= r->retry[kind].at;
}

void memory_fail(struct memory *m, const char *error, const u8 *refused, u64 now)
{
	snprintf(m->error, sizeof(m->error), "%s", error);
	m->error_at = now;
	m->error_is_start = false;
	m->error_needs_record = false;
	if (!refused)
		return;
	recall_of(m, refused, now)->refused = true;
	m->failing_until = now + FAILING_MS;
}

void memory_fail_start(struct memory *m, const char *error, const u8 *uuid, bool listed, u64 now)
{
	/* Copies without a record stay for good, so their errors would take turns for ever. */
	if (!listed && m->error[0] && memcmp(m->error_copy, uuid, sizeof(m->error_copy)))
		return;
	memory_fail(m, error, NULL, now);
	m->error_is_start = true;
	memcpy(m->error_copy, uuid, sizeof(m->error_copy));
}

void memory_fail_concerns(struct memory *m, const u8 *uuid)
{
	m->error_needs_record = true;
	memcpy(m->error_copy, uuid, sizeof(m->error_copy));
}

bool memory_has_refused(const struct memory *m, const u8 *uuid, u64 now)
{
	const struct recall *r = recall_find(m, uuid);

	return r && r->refused && now < m->failing_until;
}

void memory_note_snapshot(struct memory *m, bool failed, u64 now)
{
	m->snapshot_failed_until = failed ? now + FAILING_MS : 0;
}

void memory_note_filling(struct memory *m, const u8 *uuid, u64 now)
{
	recall_of(m, uuid, now)->filling_at = now;
}

bool memory_has_filled_lately(const struct memory *m, const struct sight *s, const u8 *uuid)
{
	const struct recall *r = recall_find(m, uuid);

	return r && r->filling_at && r->filling_at >= s->space_at;
}

void memory_note_verify(struct memory *m, const u8 *uuid, u64 now)
{
	recall_of(m, uuid, now)->began_verify = true;
}

bool memory_began_verify(const struct memory *m, const u8 *uuid)
{
	const struct recall *r = recall_find(m, uuid);

	return r && r->began_verify;
}

void memory_set_unusable(struct memory *m, const u8 *uuid, bool unusable, u64 now)
{
	recall_of(m, uuid, now)->unusable = unusable;
}

bool memory_is_unusable(const struct memory *m, const u8 *uuid)
{
	const struct recall *r = recall_find(m, uuid);

	return r && r->unusable;
}
