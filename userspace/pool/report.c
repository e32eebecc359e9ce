// SPDX-License-Identifier: GPL-2.0
/* The notes about a pool, and its verdict. */
#include <errno.h>
#include <string.h>

#include "../module/volume.h"
#include "report_internal.h"

void ids_add(struct ids *ids, u32 id)
{
	for (u32 i = 0; i < ids->nr; i++)
		if (ids->id[i] == id)
			return;
	if (ids->nr < ARRAY_SIZE(ids->id))
		ids->id[ids->nr++] = id;
}

const char *report_add_hosts(char *text, const struct report *r, const struct ids *ids,
			     const char *word)
{
	for (u32 i = 0; i < ids->nr; i++) {
		if (i)
			add(text, i + 1 < ids->nr ? ", " : " %s ", word);
		add(text, "%s", host(r, ids->id[i]));
	}
	return text;
}

/* ---- the list of notes ---- */

static bool join_note(struct report *r, const struct note *note, const char *name)
{
	for (struct note *n = r->note; n < r->note + r->nr_notes; n++) {
		if (!n->nr || n->grade != note->grade || strcmp(n->why, note->why) ||
		    strcmp(n->next, note->next))
			continue;
		if (n->nr < NOTE_NAMES)
			n->name[n->nr] = name;
		n->nr++;
		return true;
	}
	return false;
}

void report_note(struct report *r, const struct note *note, const char *name)
{
	u32 at = 0;

	if (name && join_note(r, note, name))
		return;
	while (at < r->nr_notes && r->note[at].grade >= note->grade)
		at++;
	if (r->nr_notes == REPORT_NOTES)
		r->left_out++;
	else
		r->nr_notes++;
	if (at == REPORT_NOTES)
		return;
	memmove(&r->note[at + 1], &r->note[at], (r->nr_notes - 1 - at) * sizeof(*note));
	r->note[at] = *note;
	r->note[at].nr = !!name;
	r->note[at].name[0] = name;
}

void report_add_why(char *text, const struct note *note)
{
	for (u32 i = 0; i < min_t(u32, note->nr, NOTE_NAMES); i++)
		add(text, "%s%s", !i ? "" : i + 1 < note->nr ? ", " : " and ", note->name[i]);
	if (note->nr > NOTE_NAMES)
		add(text, " and %u more", note->nr - NOTE_NAMES);
	add(text, "%s%s", note->nr ? ": " : "", note->why);
}

/* ---- the root, and this machine ---- */

static void note_up(struct report *r, struct nl_volume *vol, const char *name)
{
	struct note note = { .grade = health_grade(vol->state), .cause = vol->cause };

	add(note.why, "%s", vol->why);
	add(note.next, "%s", vol->next);
	if (note.grade != RAFTBLK_GRADE_OK)
		report_note(r, &note, name);
}

static void note_unread(struct report *r)
{
	struct note note = { .cause = "none" };

	if (r->unread == -EACCES || r->unread == -EPERM) {
		add(note.why, "only root can read the list of volumes, so this is not the whole state");
		add(note.next, "run 'raftblk status %s' as root", r->pool.name);
	} else if (health_grade(r->pool.root->state) < RAFTBLK_GRADE_ELECTING) {
		note = (struct note){ .grade = RAFTBLK_GRADE_DEGRADED, .cause = "no-catalog" };
		add(note.why, "the list of volumes cannot be read (%s); volumes that have a majority of "
		    "their copies go on", strerror(-r->unread));
		add(note.next, "try again, or on another machine; dmesg may say more");
	} else {
		return;
	}
	report_note(r, &note, NULL);
}

/* Without the catalog, the volumes that are up here speak for themselves. */
static void note_without_catalog(struct report *r)
{
	note_up(r, r->pool.root, NULL);
	note_unread(r);
	list_for_each(vol, r->pool.up)
		if (pool_has(&r->pool, vol) && !vol->removed)
			note_up(r, vol, vol->name);
}

static void note_tend(struct report *r)
{
	struct note note = { .grade = RAFTBLK_GRADE_DEGRADED, .cause = "no-tend" };

	if (r->tended || r->pool.root->removed)
		return;
	add(note.why, "tend does not run on this machine, so %s", r->pool.is_client ?
	    "its devices do not follow the pool" : "no copy is made, replaced or freed here");
	add(note.next, "run 'systemctl start raftblk-tend@%s'", r->pool.name);
	report_note(r, &note, NULL);
}

static void note_holder(struct report *r)
{
	struct note note = { .cause = "none" };

	if (!r->holder)
		return;
	add(note.why, "a program on %s has had the list of volumes open for seconds, and all changes wait "
	    "for it", host(r, r->holder));
	add(note.next, "if this lasts, end the program there that has the pool's own device open");
	report_note(r, &note, NULL);
}

static void note_deviceless(struct report *r)
{
	struct note note = { .grade = RAFTBLK_GRADE_FAULT, .cause = "no-device" };

	add(note.why, "attached on this machine, but without a device");
	add(note.next, "'raftblk up %s' brings up the devices, or says why not", r->pool.name);
	for (u32 i = 0; i < r->nr_deviceless; i++)
		report_note(r, &note, r->deviceless[i]);
}

/* ---- what the catalog lacks ---- */

static void note_damaged(struct report *r)
{
	struct note note = { .grade = RAFTBLK_GRADE_DEGRADED, .cause = "damaged-record" };
	u32 nr = catalog_count(r->pool.catalog, RECORD_DAMAGED);

	if (!nr)
		return;
	add(note.why, "the list of volumes has %u record%s that this machine cannot read; volumes go on, "
	    "but it changes nothing in the list and replaces no copy", nr, nr == 1 ? "" : "s");
	if (r->pool.sight->nr_machines > 1)
		add(note.next, "tend asks the other machines for that; if this lasts, ");
	add(note.next, "run 'raftblk rescue %s --catalog'%s", r->pool.name,
	    r->pool.is_client ? " on the pool's leader" : "");
	report_note(r, &note, NULL);
}

bool report_is_stray(const struct report *r, const struct thin_lv *lv)
{
	return !r->unread && !catalog_volume(r->pool.catalog, lv->uuid);
}

static void note_strays(struct report *r)
{
	const struct thin *t = r->pool.thin;
	struct note note = { .cause = "none" };

	add(note.why, "on this machine, but not in the list of volumes, so the pool neither repairs nor "
	    "frees that");
	add(note.next, "it may be the last copy of a volume, so keep it until you know; 'raftblk help "
	    "rescue' says how to get at its data");
	for (const struct thin_lv *lv = t->lv; lv < t->lv + t->nr; lv++)
		if (report_is_stray(r, lv))
			report_note(r, &note, lv->path);
}

/* ---- the verdict ---- */

struct tally {
	u32 volumes;
	u32 stopped;
	u32 lacking;
};

static void note_volumes(struct report *r, struct tally *t)
{
	struct volume_report vr;

	catalog_for_each(record, r->pool.catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &record->volume;

		report_volume(r, v, &vr);
		if (!vr.told)
			report_note(r, &vr.note, v->name);
		t->volumes += v->state != VOLUME_DELETED;
		if (vr.note.grade == RAFTBLK_GRADE_STOPPED)
			t->stopped++;
		else if (v->state == VOLUME_READY && vr.good < v->copies)
			t->lacking++;
	}
}

static void add_tally(char *text, const struct report *r, const struct tally *t)
{
	const char *volumes = t->volumes == 1 ? "volume" : "volumes";
	u32 machines = r->pool.sight->nr_machines;

	if (t->stopped)
		add(more(text, "; "), "%u of %u %s %s stopped", t->stopped, t->volumes, volumes,
		    t->stopped == 1 ? "has" : "have");
	if (t->lacking)
		add(more(text, "; "), "%u of %u %s lack%s a copy", t->lacking, t->volumes, volumes,
		    t->lacking == 1 ? "s" : "");
	if (t->stopped || t->lacking || catalog_count(r->pool.catalog, RECORD_DAMAGED))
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
	struct nl_volume *root = r->pool.root;
	struct note *verdict = &r->verdict;
	struct tally t = { 0 };

	r->nr_notes = r->left_out = 0;
	if (r->unread)
		note_without_catalog(r);
	else
		sight_for_each_machine(m, r->pool.sight)
			report_note_machine(r, m);
	/* The notes about machines say more about those that are away. */
	if (!r->unread && (strcmp(root->cause, health_cause(RAFTBLK_CAUSE_AWAY)) || !r->nr_notes ||
			   r->note[0].grade < RAFTBLK_GRADE_DEGRADED))
		note_up(r, root, NULL);
	note_tend(r);
	note_holder(r);
	note_deviceless(r);
	note_damaged(r);
	note_volumes(r, &t);
	note_strays(r);

	*verdict = (struct note){ .cause = "none" };
	if (r->nr_notes) {
		verdict->grade = r->note->grade;
		verdict->cause = r->note->cause;
		report_add_why(verdict->why, r->note);
		strcpy(verdict->next, r->note->next);
	} else if (!t.volumes) {
		add(verdict->next, "'raftblk create %s/NAME --size SIZE' makes one", r->pool.name);
	}
	if (!r->unread)
		add_tally(verdict->why, r, &t);
}
