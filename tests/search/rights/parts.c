// SPDX-License-Identifier: GPL-2.0
/*
 * A part is one state of one machine.  This file saves and loads parts, and remembers what each
 * event does to each part.
 *
 * A machine has 400 KiB, so a part has only the fields that change.  guard() ends the search if any
 * other field does.
 */
#include <err.h>

#include "rights.h"

#define IMAGE_MAX		8192
#define RUNS_BETWEEN_GUARDS	512

/* Bytes of struct machine.  @places: the set of machines in which they change */
struct span {
	u32 places;
	u32 at;
	u32 end;
};

#define LEADS	(1 << AT_LEADER)
#define USES	(1 << AT_USER)
#define COPIES	(LEADS | USES)
#define CLIENTS	(USES | 1 << AT_RIVAL)
#define ALL	(COPIES | CLIENTS)

#define AT(field)			offsetof(struct machine, field)
#define UP_TO(places, first, next)	{ places, AT(first), AT(next) }
#define FIELD(places, field) \
	{ places, AT(field), AT(field) + sizeof(((struct machine *)0)->field) }

#define INITIATOR(places, ini) \
	UP_TO(places, ini.removed, ini.size), \
	UP_TO(places, ini.owner, ini.owner.lease), \
	UP_TO(places, ini.owner.suspension, ini.read), \
	FIELD(places, ini.read.remote), \
	UP_TO(places, ini.done, ini.forward.batch), \
	FIELD(places, ini.move)

static const struct span saved[] = {
	UP_TO(ALL, has_client, ring),
	UP_TO(ALL, dev, dev.req),
	UP_TO(ALL, dev.req[0], dev.req[0].chunk),
	UP_TO(ALL, dev.req[1], dev.req[1].chunk),
	UP_TO(ALL, dev.req[2], dev.req[2].chunk),
	FIELD(ALL, dev.req[0].stamp),
	FIELD(ALL, dev.req[1].stamp),
	FIELD(ALL, dev.req[2].stamp),
	FIELD(ALL, dev.req[3].op),
	UP_TO(ALL, dev.cache, dev.cache.bucket[1]),
	INITIATOR(CLIENTS, client.ini),
	FIELD(CLIENTS, client.leader),
	FIELD(CLIENTS, client.awaits_device),
	INITIATOR(COPIES, rep.ini),
	FIELD(COPIES, rep.raft.config.nr),
	UP_TO(COPIES, rep.raft.config.member[0], rep.raft.config.member[3]),
	FIELD(USES, rep.raft.removed),
	FIELD(USES, rep.fault),
	FIELD(USES, rep.diskless),
	FIELD(LEADS, ring),
	FIELD(LEADS, rep.raft.term),
	FIELD(LEADS, rep.raft.commit),
	FIELD(LEADS, rep.told.term),
	FIELD(LEADS, rep.log.last),
	FIELD(LEADS, rep.followed),
	FIELD(LEADS, rep.changed),
	FIELD(LEADS, rep.inherited),
	UP_TO(LEADS, rep.writers, rep.writers.row[ROWS_MAX]),
	UP_TO(LEADS, rep.track, rep.track.writers.row[ROWS_MAX]),
	UP_TO(LEADS, rep.senders, rep.senders.sender[NODES - MEMBER]),
	UP_TO(LEADS, rep.queue, rep.queue.write[WRITES_MAX]),
};

#define INITIATOR_SCRATCH(ini) \
	UP_TO(ALL, ini.now, ini.stopping), \
	UP_TO(ALL, ini.params.batch_bytes, ini.params.io_timeout_ns), \
	FIELD(ALL, ini.read.blind_since), \
	FIELD(ALL, ini.forward.batch), \
	FIELD(ALL, ini.events.queue)

/*
 * Each event sets these fields before it uses them, or they serve only for reports.  The constant
 * batch_bytes is here for its padding.
 */
static const struct span scratch[] = {
	INITIATOR_SCRATCH(client.ini),
	INITIATOR_SCRATCH(rep.ini),
	FIELD(ALL, client.search_at),
	FIELD(ALL, rep.now),
	FIELD(ALL, rep.scratch),
	FIELD(ALL, rep.idle),
	FIELD(ALL, rep.raft.device),
	FIELD(ALL, rep.raft.election.needed),
};

struct outcome outcome;

/* The product keeps pointers, so each machine has one address. */
static struct machine machines[PLACES], first[PLACES];
static struct set parts[PLACES];

/* The key of what is remembered. */
struct cause {
	u32 part;
	u32 arg;
	u8 place;
	u8 kind;
	u16 news_is_late;
};

static struct set outcomes = { .size = sizeof(struct cause), .value_size = sizeof(outcome) };
static struct set letters = { .size = sizeof(struct letter), .value_size = 1, .packed = true };

/* ---- letters ---- */

void letter_send(const struct letter *letter)
{
	outcome.letter = set_add(&letters, letter, NULL) + 1;
	*(u8 *)set_value(&letters, outcome.letter - 1) = letter->to;
}

void letter_get(u32 number, struct letter *letter)
{
	set_get(&letters, number - 1, letter);
}

enum node letter_receiver(u32 number)
{
	return *(u8 *)set_value(&letters, number - 1);
}

/* ---- parts ---- */

/* Copy the saved fields of @m to @image, or back.  Return their bytes. */
static size_t image_copy(struct machine *m, u8 *image, bool save)
{
	const struct span *s;
	size_t bytes = 0;

	raftblk_for_each(s, saved) {
		if (!(s->places & 1 << m->place))
			continue;
		if (save)
			memcpy(image + bytes, (u8 *)m + s->at, s->end - s->at);
		else
			memcpy((u8 *)m + s->at, image + bytes, s->end - s->at);
		bytes += s->end - s->at;
	}
	return bytes;
}

static void spans_copy(struct machine *to, const struct machine *from, const struct span *s, u32 nr)
{
	for (; nr; nr--, s++)
		if (s->places & 1 << from->place)
			memcpy((u8 *)to + s->at, (const u8 *)from + s->at, s->end - s->at);
}

/* No load repairs a field that is not saved, so a look now and then is enough. */
static void guard(const struct machine *m)
{
	struct machine *was = &first[m->place];
	size_t at = 0;

	spans_copy(was, m, saved, ARRAY_SIZE(saved));
	spans_copy(was, m, scratch, ARRAY_SIZE(scratch));
	if (!memcmp(was, m, sizeof(*m)))
		return;
	while (((const u8 *)was)[at] == ((const u8 *)m)[at])
		at++;
	errx(1, "byte %zu of struct machine changes in machine %d; add its field to parts.c",
	     at, m->place);
}

static u32 part_save(struct machine *m)
{
	u8 image[IMAGE_MAX];
	struct facts *f;
	bool added;
	u32 part;

	memset(image + image_copy(m, image, true), 0, sizeof(u64));
	part = set_add(&parts[m->place], image, &added);
	if (!added)
		return part;
	f = set_value(&parts[m->place], part);
	f->token = m->dev.token;
	f->fenced = m->dev.ini->owner.fenced;
	if (m->place == AT_LEADER)
		leader_facts(m, f);
	return part;
}

struct machine *part_load(enum place place, u32 part)
{
	u8 image[IMAGE_MAX];

	set_get(&parts[place], part, image);
	image_copy(&machines[place], image, false);
	return &machines[place];
}

const struct facts *part_facts(enum place place, u32 part)
{
	return set_value(&parts[place], part);
}

void parts_begin(struct state *s)
{
	u8 image[IMAGE_MAX];
	enum place place;

	for (place = 0; place < PLACES; place++) {
		struct machine *m = &machines[place];

		machine_init(m, place);
		machine_run(m);
		machine_tidy(m, false);
		memcpy(&first[place], m, sizeof(*m));
		parts[place].size = round_up(image_copy(m, image, true), sizeof(u64));
		parts[place].value_size = sizeof(struct facts);
		parts[place].packed = true;
		s->part[place] = part_save(m);
	}
}

/* ---- events ---- */

static void event_run(const struct cause *c)
{
	static u32 runs[PLACES];
	struct machine *m = part_load(c->place, c->part);

	memset(&outcome, 0, sizeof(outcome));
	if (!step_handler(c->kind)(m, c->arg))
		return;
	machine_run(m);
	machine_tidy(m, c->news_is_late);
	outcome.possible = true;
	outcome.part = part_save(m);
	if (runs[c->place]++ % RUNS_BETWEEN_GUARDS == 0)
		guard(m);
}

struct outcome part_event(enum place place, u32 part, enum event kind, u32 arg, bool news_is_late)
{
	struct cause c = { part, arg, place, kind, news_is_late };
	bool added;
	u32 id = set_add(&outcomes, &c, &added);
	struct outcome *known = set_value(&outcomes, id);

	if (added) {
		event_run(&c);
		*known = outcome;
	}
	return *known;
}
