// SPDX-License-Identifier: GPL-2.0
/* The notes about a machine of a pool: it is away, its thin pool fills, or something has failed. */
#include <inttypes.h>
#include <stdio.h>

#include "choose.h"
#include "memory.h"
#include "report_internal.h"

char *report_duration(u64 ms, char *text)
{
	u64 s = ms / 1000;

	if (s < 120)
		snprintf(text, DURATION_TEXT, "%" PRIu64 " s", s);
	else if (s < 120 * 60)
		snprintf(text, DURATION_TEXT, "%" PRIu64 " min", s / 60);
	else if (s < 48 * 3600)
		snprintf(text, DURATION_TEXT, "%" PRIu64 " h", s / 3600);
	else
		snprintf(text, DURATION_TEXT, "%" PRIu64 " days", s / 86400);
	return text;
}

u32 report_copies(const struct report *r, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(record, r->pool.catalog, RECORD_VOLUME) {
		const struct place *p = volume_place(&record->volume, machine);

		nr += record->volume.state != VOLUME_DELETED && p &&
		      (p->wanted || p->seen != SEEN_ABSENT);
	}
	return nr;
}

/* ---- replacing ---- */

bool report_add_no_replacing(char *text, const struct report *r)
{
	if (pool_in_storm(r->pool.sight, r->pool.catalog))
		add(more(text, "; "), "no copy is replaced, because several machines are away, and the "
		    "network may have failed");
	else if (catalog_replace_after(r->pool.catalog) == REPLACE_NEVER)
		add(more(text, "; "), "no copy is replaced, because of replace-after=never");
	else
		return false;
	return true;
}

bool report_has_no_taker(const struct report *r, const struct pool_volume *v)
{
	sight_for_each_machine(m, r->pool.sight) {
		enum unfit why = machine_unfit_for(r->pool.sight, r->pool.catalog, m->id, v);

		if (why == FIT || why == UNFIT_BUSY)
			return false;
	}
	return true;
}

void report_add_get_taker(char *text, const struct report *r)
{
	add(more(text, "; "), "let another machine join ('raftblk token %s' says how), or make room on one",
	    r->pool.name);
}

/* ---- away ---- */

/* Count the copies on @machine that are still to be replaced, and those that nobody can take. */
static u32 count_replaceable(const struct report *r, u32 machine, u32 *homeless)
{
	u32 nr = 0;

	catalog_for_each(record, r->pool.catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &record->volume;

		if (v->state != VOLUME_READY || !volume_wants(v, machine) ||
		    !volume_is_led(r->pool.sight, v))
			continue;
		nr++;
		*homeless += report_has_no_taker(r, v);
	}
	return nr;
}

static void add_fate(struct note *note, const struct report *r, const struct sight_machine *m,
		     bool drained)
{
	u64 after = drained ? 0 : catalog_replace_after(r->pool.catalog);
	u32 homeless = 0, nr = count_replaceable(r, m->id, &homeless);
	const char *copies = nr == 1 ? "copy is" : "copies are";

	if (!nr || (!drained && report_add_no_replacing(note->why, r)))
		return;
	if (homeless == nr)
		add(note->why, ", and no other machine can take its cop%s", nr == 1 ? "y" : "ies");
	else if (m->away_ms >= after)
		add(note->why, ", and its %s being replaced", copies);
	else if (r->pool.is_client)
		add(note->why, ", and its %s replaced after %s", copies, time_of(after));
	else
		add(note->why, ", and its %s replaced in %s", copies, time_of(after - m->away_ms));
	if (homeless && homeless < nr)
		add(note->why, ", except %u that no other machine can take", homeless);
	if (homeless)
		report_add_get_taker(note->next, r);
}

static void note_away(struct report *r, const struct sight_machine *m, bool drained)
{
	struct note note = { .grade = RAFTBLK_GRADE_DEGRADED, .cause = "away" };
	const char *name = host(r, m->id), *pool = r->pool.name;

	if (m->away_ms)
		add(note.why, "%s has been away for %s", name, time_of(m->away_ms));
	else
		add(note.why, "%s is away", name);
	add(note.next, "start %s (or repair its network, or run 'raftblk up %s' there)", name, pool);
	if (!report_copies(r, m->id))
		add(note.next, "; if it is gone for good, run 'raftblk member remove %s %s'", pool, name);
	else if (!drained)
		add(note.next, "; if it is gone for good, run 'raftblk balance %s --drain %s'", pool, name);
	add_fate(&note, r, m, drained);
	report_note(r, &note, NULL);
}

/* ---- the thin pool ---- */

/* The catalog does not have the names of other machines' volume groups. */
static const char *thin_name(const struct report *r, u32 machine, char text[2 * LVM_NAME])
{
	char lv[LVM_NAME];

	if (machine == r->pool.self && r->pool.thin->name[0])
		return r->pool.thin->name;
	lvm_make_name(lv, r->pool.name, "thin");
	snprintf(text, 2 * LVM_NAME, "VG/%s", lv);
	return text;
}

static void note_filling(struct report *r, const struct pool_machine *m, bool metadata)
{
	u32 percent = metadata ? m->space.metadata : m->space.data;
	struct note note = { .cause = "none" };
	char thin[2 * LVM_NAME];
	u64 mib = m->space.bytes >> 20;

	if (percent < POOL_WARN_PERCENT)
		return;
	add(note.why, "the %sthin pool of %s is %u %% full", metadata ? "metadata of the " : "",
	    host(r, m->id), percent);
	if (percent >= POOL_FULL_PERCENT) {
		note.grade = RAFTBLK_GRADE_DEGRADED;
		note.cause = "thin-pool-full";
		add(note.why, ", so it gets no new copies, and at 100 %% its copies stop");
	} else {
		add(note.why, ", and from %u %% it gets no new copies", POOL_FULL_PERCENT);
	}
	/* Half as much again.  The metadata begins with a hundredth of the thin pool. */
	add(note.next, "run 'lvextend --%ssize +%" PRIu64 "M %s' on %s, after 'vgextend' if the volume "
	    "group has no room", metadata ? "poolmetadata" : "",
	    max_t(u64, mib / (metadata ? 200 : 2), 4), thin_name(r, m->id, thin), host(r, m->id));
	if (!metadata)
		add(note.next, "; 'fstrim' in the volumes may free space too");
	report_note(r, &note, NULL);
}

/* As in pool.md.  On Debian 12, neither the repair nor LVM's own check clears needs_check. */
static void add_repair(struct note *note, const char *pool, const char *thin)
{
	const char *lv = strchr(thin, '/') + 1;

	add(note->next, "run 'raftblk down %s --force', "
	    "'lvchange -an --select \"pool_lv=%s || lv_name=%s\" %.*s', 'lvconvert --repair %s', "
	    "'lvchange -ay --config global/thin_check_options=\\\"--clear-needs-check-flag\\\" %s' and "
	    "'raftblk up %s'", pool, lv, lv, (int)(lv - 1 - thin), thin, thin, thin, pool);
}

static void note_trouble(struct report *r, const struct pool_machine *m)
{
	struct note note = { .grade = RAFTBLK_GRADE_DEGRADED, .cause = "thin-pool-broken" };
	const char *name = host(r, m->id), *pool = r->pool.name;
	char thin[2 * LVM_NAME];

	switch (m->space.trouble) {
	case THIN_BROKEN:
		add(note.why, "the thin pool of %s has failed, or is read-only", name);
		add(note.next, "'lvs' and dmesg on %s say why; there, ", name);
		add_repair(&note, pool, thin_name(r, m->id, thin));
		add(note.next, "; or give it up with 'raftblk balance %s --drain %s'", pool, name);
		break;
	case THIN_MISSING:
		add(note.why, "%s has no thin pool that is active", name);
		add(note.next, "check 'pvs' and 'lvs' on %s, and then run 'raftblk up %s' there; if LVM asks "
		    "for a repair, follow \"A thin pool that has failed\" in pool.md", name, pool);
		break;
	case THIN_CROWDED:
		note.cause = "thin-pool-full";
		add(note.why, "the volume group of %s has no room in its metadata for more copies", name);
		add(note.next, "delete volumes, or let another machine join");
		break;
	default:
		return;
	}
	report_note(r, &note, NULL);
}

static void note_error(struct report *r, const struct pool_machine *m)
{
	struct note note = { .cause = "none" };

	if (!m->error[0])
		return;
	add(note.why, "%s has lately reported: %s", host(r, m->id), m->error);
	add(note.next, "see 'journalctl -u raftblk-tend@%s' there", r->pool.name);
	report_note(r, &note, NULL);
}

static void note_unknown(struct report *r, u32 machine)
{
	struct note note = { .grade = RAFTBLK_GRADE_DEGRADED, .cause = "no-tend" };

	add(note.why, "%s has not reported its thin pool yet, so it gets no copies", host(r, machine));
	add(note.next, "see 'systemctl status raftblk-tend@%s' there", r->pool.name);
	report_note(r, &note, NULL);
}

static void note_drained(struct report *r, u32 machine)
{
	struct note note = { .cause = "none" };
	const char *name = host(r, machine), *pool = r->pool.name;

	add(note.why, "%s is drained, and has no copies", name);
	add(note.next, "run 'raftblk member remove %s %s', or 'raftblk balance %s --undrain %s'", pool,
	    name, pool, name);
	report_note(r, &note, NULL);
}

void report_note_machine(struct report *r, const struct sight_machine *m)
{
	const struct pool_machine *noted = catalog_machine(r->pool.catalog, m->id);

	if (m->away) {
		note_away(r, m, noted && noted->drained);
	} else if (!noted) {
		note_unknown(r, m->id);
	} else if (noted->drained && !report_copies(r, m->id)) {
		note_drained(r, m->id);
	} else {
		note_trouble(r, noted);
		note_filling(r, noted, true);
		note_filling(r, noted, false);
		note_error(r, noted);
	}
}
