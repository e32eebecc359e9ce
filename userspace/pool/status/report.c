// SPDX-License-Identifier: GPL-2.0
/* The findings about a pool as a list of notes, and its first line. */
#include <string.h>

#include "report_internal.h"

/* A note about a volume joins one that says the same of others. */
static bool join_note(struct report *r, const struct note *note)
{
	for (struct note *n = r->note; n < r->note + r->nr_notes; n++) {
		if (!n->nr || n->cause != note->cause || strcmp(n->why, note->why) ||
		    strcmp(n->next, note->next))
			continue;
		if (n->nr < NOTE_NAMES)
			n->name[n->nr] = note->name[0];
		n->nr++;
		return true;
	}
	return false;
}

static void keep_note(const struct finding *f, void *report)
{
	struct note note = report_words(f);
	struct report *r = report;
	u32 at = 0;

	if (note.nr && join_note(r, &note))
		return;
	while (at < r->nr_notes && r->note[at].grade >= note.grade)
		at++;
	if (r->nr_notes == REPORT_NOTES)
		r->left_out++;
	else
		r->nr_notes++;
	if (at == REPORT_NOTES)
		return;
	memmove(&r->note[at + 1], &r->note[at], (r->nr_notes - 1 - at) * sizeof(note));
	r->note[at] = note;
}

void report_add_why(char *text, const struct note *note)
{
	for (u32 i = 0; i < min_t(u32, note->nr, NOTE_NAMES); i++)
		add(text, "%s%s", !i ? "" : i + 1 < note->nr ? ", " : " and ", note->name[i]);
	if (note->nr > NOTE_NAMES)
		add(text, " and %u more", note->nr - NOTE_NAMES);
	add(text, "%s%s", note->nr ? ": " : "", note->why);
}

static void add_tally(char *text, const struct report *r, const struct pool_verdict *t)
{
	const char *volumes = t->volumes == 1 ? "volume" : "volumes";
	u32 machines = r->pool.sight->nr_machines;

	if (t->stopped)
		add(more(text, "; "), "%u of %u %s %s stopped", t->stopped, t->volumes, volumes,
		    t->stopped == 1 ? "has" : "have");
	if (t->lacking)
		add(more(text, "; "), "%u of %u %s lack%s a copy", t->lacking, t->volumes, volumes,
		    t->lacking == 1 ? "s" : "");
	if (t->alone)
		add(more(text, "; "), "only one machine has the newest writes of %u volume%s", t->alone,
		    t->alone == 1 ? "" : "s");
	if (t->stopped || t->lacking || t->alone || catalog_count(r->pool.catalog, RECORD_DAMAGED))
		return;
	if (!text[0])
		add(text, "%u machine%s up", machines, machines == 1 ? " is" : "s are");
	if (t->volumes)
		add(text, "; %u %s, and no copy is missing", t->volumes, volumes);
	else
		add(text, "; there is no volume yet");
}

void report_judge(struct report *r)
{
	struct note *line = &r->verdict;
	struct pool_verdict verdict;

	r->facts.pool = &r->pool;
	r->nr_notes = r->left_out = 0;
	verdict = judge_pool(&r->facts, keep_note, r);
	*line = (struct note){ verdict.cause, .grade = raftblk_cause_grade(verdict.cause) };
	if (r->nr_notes) {
		report_add_why(line->why, r->note);
		strcpy(line->next, r->note->next);
	} else if (!verdict.volumes) {
		add(line->next, "'raftblk create %s/NAME --size SIZE' makes one", r->pool.name);
	}
	if (!r->facts.unread)
		add_tally(line->why, r, &verdict);
}
