// SPDX-License-Identifier: GPL-2.0
/* The judgement of a pool's volume, from what the catalog and the root say of its copies. */
#include <string.h>

#include "choose.h"
#include "report_internal.h"

#define STATE(name)	(1U << PLACE_##name)
#define VOTING		(STATE(GOOD) | STATE(BEHIND) | STATE(LEADERLESS))
#define FAILED		(STATE(STOPPED) | STATE(REFUSED) | STATE(LOST) | STATE(BAD))

const char *report_place_name(enum place_state state)
{
	static const char *const names[] = {
		[PLACE_GOOD] = "good", [PLACE_BEHIND] = "behind", [PLACE_LEADERLESS] = "leaderless",
		[PLACE_ARRIVING] = "arriving", [PLACE_WAITING] = "waiting", [PLACE_ABSENT] = "absent",
		[PLACE_AWAY] = "away", [PLACE_STOPPED] = "stopped", [PLACE_REFUSED] = "refused",
		[PLACE_LOST] = "lost", [PLACE_BAD] = "bad",
	};

	return names[state];
}

/* Only a leader renews @p->seen, so what the root and the machine itself say comes first. */
enum place_state report_place(const struct report *r, const struct pool_volume *v,
			      const struct place *p)
{
	if (!sight_hears(r->pool.sight, p->machine))
		return PLACE_AWAY;
	if (p->own == OWN_BROKEN)
		return PLACE_STOPPED;
	if (p->own == OWN_REFUSED)
		return PLACE_REFUSED;
	/* The leader may report a new copy before its machine does. */
	if (p->own == OWN_NONE && seen_votes(p->seen) &&
	    (p->seen == SEEN_BAD || !volume_is_led(r->pool.sight, v)))
		return PLACE_LOST;
	if (p->own == OWN_LEADERLESS && seen_votes(p->seen))
		return PLACE_LEADERLESS;
	switch (p->seen) {
	case SEEN_GOOD:
		return PLACE_GOOD;
	case SEEN_BEHIND:
		return PLACE_BEHIND;
	case SEEN_ARRIVING:
		return PLACE_ARRIVING;
	case SEEN_WAITING:
		return PLACE_WAITING;
	case SEEN_ABSENT:
		return PLACE_ABSENT;
	default:
		return PLACE_BAD;
	}
}

/* A volume that is being judged */
struct subject {
	const struct report *r;
	const struct pool_volume *v;
	struct volume_report *vr;
	struct note *note;
};

enum which { ALL, WANTED, UNWANTED, VOTERS };

/* The machines of @which copies that are in one of the @states. */
static struct ids find(const struct subject *s, enum which which, u32 states)
{
	struct ids ids = { 0 };

	volume_for_each_place(p, s->v) {
		bool among = which == ALL || (which == VOTERS ? seen_votes(p->seen) :
							      p->wanted == (which == WANTED));

		if (among && (states & (1U << report_place(s->r, s->v, p))))
			ids_add(&ids, p->machine);
	}
	return ids;
}

static void set_grade(const struct subject *s, enum raftblk_grade grade, const char *cause)
{
	s->note->grade = grade;
	s->note->cause = cause;
}

/* What to do about machines that have not done their part. */
static void add_await(const struct subject *s, const struct ids *late)
{
	struct ids away = { 0 }, here = { 0 };

	for (u32 i = 0; i < late->nr; i++)
		ids_add(sight_machine(s->r->pool.sight, late->id[i]) &&
			!sight_hears(s->r->pool.sight, late->id[i]) ? &away : &here, late->id[i]);
	if (away.nr)
		add(more(s->note->next, "; "), "start %s", hosts(s->r, &away, "and"));
	if (here.nr)
		add(more(s->note->next, "; "), "if this lasts, see 'systemctl status raftblk-tend@%s' on %s",
		    s->r->pool.name, hosts(s->r, &here, "and"));
}

/* ---- before and after its life ---- */

static void judge_new(const struct subject *s)
{
	struct ids late = find(s, WANTED, ~STATE(GOOD));

	if (s->v->state == VOLUME_NEW)
		late = (struct ids){ 1, { s->v->founder } };
	set_grade(s, RAFTBLK_GRADE_CATCHING_UP, "catching-up");
	add(s->note->why, "still being made");
	if (late.nr)
		add(s->note->why, ", which waits for %s", hosts(s->r, &late, "and"));
	add_await(s, &late);
	add(more(s->note->next, "; "), "'raftblk delete %s/%s' gives it up", s->r->pool.name, s->v->name);
}

static void judge_deleted(const struct subject *s)
{
	struct ids late = find(s, ALL, ~0U);

	for (u32 i = 0; i < s->v->nr_users; i++)
		ids_add(&late, s->v->user[i]);
	add(s->note->why, "deleted");
	if (late.nr)
		add(s->note->why, ", but not yet freed on %s", hosts(s->r, &late, "and"));
	add_await(s, &late);
}

/* ---- without a leader ---- */

static bool has_majority(const struct subject *s)
{
	return 2 * find(s, VOTERS, VOTING | STATE(BAD)).nr > find(s, VOTERS, ~0U).nr;
}

static void add_rescue(const struct subject *s)
{
	struct ids left = find(s, VOTERS, VOTING | STATE(BAD));

	if (!left.nr) {
		struct ids stopped = find(s, VOTERS, STATE(STOPPED));

		if (stopped.nr)
			add(more(s->note->next, "; "), "if the copy is suspect or damaged, 'raftblk rescue "
			    "%s/%s --force' on %s takes it as it is", s->r->pool.name, s->v->name,
			    hosts(s->r, &stopped, "or"));
		add(more(s->note->next, "; "), "if no copy comes back, restore a backup");
		return;
	}
	add(more(s->note->next, "; "), "if the other copies are gone for good, run 'raftblk rescue "
	    "%s/%s' on %s", s->r->pool.name, s->v->name, hosts(s->r, &left, "or"));
}

static void add_failed(const struct subject *s, enum which which)
{
	static const char *const words[] = {
		[PLACE_AWAY] = "is away", [PLACE_STOPPED] = "has stopped",
		[PLACE_REFUSED] = "could not be made", [PLACE_LOST] = "is lost",
		[PLACE_BAD] = "does not work",
	};

	for (enum place_state state = PLACE_AWAY; state <= PLACE_BAD; state++) {
		struct ids ids = find(s, which, 1U << state);

		if (ids.nr)
			add(more(s->note->why, "; "), "the copy on %s %s", hosts(s->r, &ids, "and on"),
			    words[state]);
	}
}

static void add_mend(const struct subject *s, enum which which)
{
	struct ids away = find(s, which, STATE(AWAY)), failed = find(s, which, FAILED);

	if (away.nr)
		add(more(s->note->next, "; "), "start %s", hosts(s->r, &away, "and"));
	if (failed.nr)
		add(more(s->note->next, "; "), "check the disk, the thin pool and dmesg on %s",
		    hosts(s->r, &failed, "and"));
}

static void judge_stopped(const struct subject *s)
{
	struct ids voters = find(s, VOTERS, ~0U);

	if (has_majority(s)) {
		set_grade(s, RAFTBLK_GRADE_STOPPED, "no-leader");
		add(s->note->why, "no leader, so I/O waits");
		add(s->note->next, "'raftblk status %s/%s' on %s says more", s->r->pool.name, s->v->name,
		    hosts(s->r, &voters, "or"));
		add_failed(s, VOTERS);
		return;
	}
	set_grade(s, RAFTBLK_GRADE_STOPPED, "no-majority");
	add(s->note->why, "%sI/O waits", voters.nr > 1 ? "no majority, so " : "");
	add_failed(s, VOTERS);
	add_mend(s, VOTERS);
	add_rescue(s);
}

/* ---- while I/O goes on ---- */

static struct ids find_drained(const struct subject *s)
{
	struct ids ids = { 0 };

	volume_for_each_place(p, s->v)
		if (p->wanted && or_zero(catalog_machine(s->r->pool.catalog, p->machine), drained))
			ids_add(&ids, p->machine);
	return ids;
}

/* Copies are missing, and none is on its way. */
static void judge_lacking(const struct subject *s)
{
	struct ids away = find(s, WANTED, STATE(AWAY)), failed = find(s, WANTED, FAILED);
	struct ids cut = find(s, WANTED, STATE(LEADERLESS));

	set_grade(s, RAFTBLK_GRADE_DEGRADED, "few-copies");
	add(s->note->why, "%u of %u copies work%s", s->vr->good, s->v->copies,
	    s->vr->good == 1 ? "s" : "");
	add_failed(s, WANTED);
	add_mend(s, WANTED);
	if (cut.nr) {
		add(s->note->why, "; the copy on %s hears no leader", hosts(s->r, &cut, "and on"));
		add(more(s->note->next, "; "), "check the network of %s", hosts(s->r, &cut, "and"));
	}
	s->vr->told = away.nr && !failed.nr && !cut.nr;
	if ((away.nr || failed.nr || cut.nr) && report_add_no_replacing(s->note->why, s->r))
		return;
	if (report_has_no_taker(s->r, s->v)) {
		add(s->note->why, "; no other machine can take a copy");
		report_add_get_taker(s->note->next, s->r);
	} else if (away.nr || failed.nr || cut.nr) {
		add(s->note->next, "; the pool replaces a copy that has not worked for %s",
		    time_of(catalog_replace_after(s->r->pool.catalog)));
	} else {
		add(s->note->why, "; the pool is about to make another");
	}
}

/* Return false if no copy is on its way. */
static bool judge_arriving(const struct subject *s)
{
	struct ids waiting = find(s, WANTED, STATE(WAITING));
	struct ids absent = find(s, WANTED, STATE(ABSENT));
	struct ids filling = find(s, WANTED, STATE(ARRIVING) | STATE(BEHIND));
	struct ids old = find(s, UNWANTED, VOTING | STATE(BAD) | STATE(STOPPED));

	if (waiting.nr) {
		add(s->note->why, "the new copy on %s is ready, but waits while %s writes to the old one",
		    hosts(s->r, &waiting, "and"), old.nr ? hosts(s->r, &old, "or") : "a machine");
		add(s->note->next, "unmount or close the volume there for a moment");
	} else if (filling.nr) {
		add(s->note->why, "the copy on %s is catching up", hosts(s->r, &filling, "and on"));
	} else if (absent.nr) {
		add(s->note->why, "%s is to make a new copy", hosts(s->r, &absent, "and"));
		add_await(s, &absent);
	} else {
		return false;
	}
	if (s->vr->good < s->v->copies && !filling.nr)
		set_grade(s, RAFTBLK_GRADE_DEGRADED, "few-copies");
	else
		set_grade(s, RAFTBLK_GRADE_CATCHING_UP, "catching-up");
	return true;
}

static void judge_drain(const struct subject *s)
{
	struct ids drained = find_drained(s);

	if (!drained.nr)
		return;
	add(s->note->why, "the copy on %s is to move", hosts(s->r, &drained, "and on"));
	if (!report_has_no_taker(s->r, s->v))
		return;
	add(s->note->why, ", but no other machine can take it");
	report_add_get_taker(s->note->next, s->r);
	add(s->note->next, "; 'raftblk balance %s --undrain %s' ends the drain", s->r->pool.name,
	    host(s->r, drained.id[0]));
}

static void judge_resize(const struct subject *s)
{
	struct ids late = { 0 };

	if (s->v->size >= s->v->wanted_size)
		return;
	volume_for_each_place(p, s->v)
		if ((p->wanted || p->seen != SEEN_ABSENT) &&
		    (!p->has_room || report_place(s->r, s->v, p) != PLACE_GOOD))
			ids_add(&late, p->machine);
	add(more(s->note->why, "; "), "growing to %s", size_of(s->v->wanted_size));
	if (late.nr)
		add(s->note->why, " waits for %s", hosts(s->r, &late, "and"));
	if (!s->note->next[0])
		add_await(s, &late);
	s->vr->told = false;
}

static void judge_working(const struct subject *s)
{
	u32 coming = STATE(BEHIND) | STATE(ARRIVING) | STATE(WAITING) | STATE(ABSENT);

	if (find(s, WANTED, STATE(GOOD) | coming).nr < s->v->copies &&
	    (s->vr->good < s->v->copies || find(s, WANTED, FAILED | STATE(AWAY)).nr))
		judge_lacking(s);
	else if (!judge_arriving(s))
		judge_drain(s);
	judge_resize(s);
}

/* The module knows more of a volume that is up here, and knows it sooner. */
static void judge_own(const struct subject *s, struct nl_volume *vol)
{
	if (!vol || vol->removed || health_grade(vol->state) <= s->note->grade)
		return;
	*s->note = (struct note){ .grade = health_grade(vol->state), .cause = vol->cause };
	add(s->note->why, "%s", vol->why);
	add(s->note->next, "%s", vol->next);
	s->vr->told = false;
}

/* While a copy moves, the old one may be away, and the catalog says more about that. */
static bool only_misses_copies(const struct subject *s, struct nl_volume *vol)
{
	return vol && !strcmp(vol->cause, health_cause(RAFTBLK_CAUSE_AWAY)) &&
	       find(s, UNWANTED, STATE(AWAY)).nr;
}

static void judge_ready(const struct subject *s)
{
	struct nl_volume *copy = pool_copy_up(&s->r->pool, s->v->uuid);
	struct nl_volume *device = pool_device_up(&s->r->pool, s->v->uuid);
	bool led_here = copy && copy->quorum && !copy->fault && !copy->removed;

	if (led_here || (volume_is_led(s->r->pool.sight, s->v) && has_majority(s)))
		judge_working(s);
	else
		judge_stopped(s);
	if (!only_misses_copies(s, copy))
		judge_own(s, copy);
	if (!only_misses_copies(s, device))
		judge_own(s, device);
}

void report_volume(const struct report *r, const struct pool_volume *v, struct volume_report *vr)
{
	const struct subject s = { r, v, vr, &vr->note };

	*vr = (struct volume_report){ .note.cause = "none" };
	if (v->state == VOLUME_DELETED) {
		judge_deleted(&s);
		vr->state = "deleted";
		return;
	}
	vr->good = find(&s, ALL, STATE(GOOD)).nr;
	if (v->state == VOLUME_READY)
		judge_ready(&s);
	else
		judge_new(&s);
	vr->state = v->state == VOLUME_READY ? health_name(vr->note.grade) : "new";
	if (vr->note.why[0])
		return;
	add(vr->note.why, "no copy is missing");
	vr->told = true;
}
