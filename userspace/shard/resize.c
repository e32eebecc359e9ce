// SPDX-License-Identifier: GPL-2.0
/* A larger volume with shards: each machine makes room, each shard grows, and then the root. */
#include <errno.h>

#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../site/form.h"
#include "admin.h"
#include "census.h"
#include "room.h"

/**
 * struct growth - a resize of all shards
 * @bytes: the new size of each
 * @lacking: bit i: now.machine[i] has no room yet
 */
struct growth {
	struct resize *request;
	struct site site;
	struct placement now;
	u64 bytes;
	u32 lacking;
};

static const struct machine *machine_of(const struct placement *p, u32 shard, u32 id)
{
	const struct shard *s = &p->shard[shard];

	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		if (h->id == id)
			return placement_machine(p, h->machine);
	return NULL;
}

static int grow_shard(struct growth *g, u32 shard)
{
	const char *name = g->site.root.name;
	const struct machine *m;
	struct raftblk_change c;
	int err = resize_ask(g->site.nl, name, shard, g->bytes, false, &c);

	/* An earlier resize to an even larger size may have been interrupted. */
	if (!err || err == -ERANGE)
		return EXIT_OK;
	if (!c.who)
		return fail(nl_code(g->site.nl, err), "%s, shard %u: %s", name, shard, g->site.nl->error);
	m = machine_of(&g->now, shard, c.who);
	g->request->refusal.who = m ? m->id : 0;
	g->request->refusal.room = c.room * g->now.shards;
	if (m && err == -ENOSPC) {
		g->lacking |= 1U << (m - g->now.machine);
		return EXIT_OK;
	}
	g->request->err = err;
	if (!m || err == -EHOSTDOWN)
		return fail(REFUSED(UNREACHABLE), "%s, shard %u: the copy on %s does not answer. Start it, or run "
			    "'raftblk balance %s' to replace it", name, shard,
			    m ? m->host : "one machine", name);
	return resize_explain(name, 0, err, m->id, 0);
}

static int tell_lacking(const struct growth *g)
{
	char list[CENSUS_LIST] = "";

	for (u32 i = 0; i < g->now.nr; i++)
		if (g->lacking & 1U << i)
			census_list(list, &g->now.machine[i]);
	g->request->err = -ENOSPC;
	return fail(REFUSED(IN_PROGRESS), "%s keeps its size until all machines have made room. Now run 'raftblk "
		    "resize %s %lluM' on: %s. It names any others, and the last one finishes",
		    g->site.root.name, g->site.root.name,
		    (unsigned long long)(g->bytes * g->now.shards >> 20), list);
}

static int grow_shards(struct growth *g)
{
	int ret = EXIT_OK;

	g->lacking = 0;
	for (u32 shard = 1; !ret && shard <= g->now.shards; shard++)
		ret = grow_shard(g, shard);
	return ret;
}

/* Have the tends of the other machines make room, and try again. */
static int grow_with_others(struct growth *g)
{
	const char *name = g->site.root.name;
	struct call call = { .volume = name, .kind = CALL_RESIZE, .number = g->bytes >> 20 };
	struct round r;
	bool heard;

	site_close(&g->site);
	for (round_begin(&r, &call); round_goes_on(&r);) {
		u32 done = 1;

		for (u32 i = 0; i < g->now.nr; i++)
			done += round_answer(&r, g->now.machine[i].id) == ANSWER_DONE;
		progress_show("machines that have made room", done, g->now.nr, false);
	}
	progress_end();
	census_tell_failed(name, &g->now, &r);
	heard = round_was_heard(&r);
	round_end(&r);
	return !heard ? EXIT_OK : census_again(g->site.nl, name, &g->now) ?: grow_shards(g);
}

/*
 * The device grows last, so until then nothing uses the new space.
 *
 * With +SIZE, the other machines are not asked.  A script may repeat that on each machine, and each
 * command after the one that finishes would add again.  A volume cannot shrink.
 */
static int grow_all(struct growth *g)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARDS, .size = g->bytes / 512 };
	const char *name = g->site.root.name;
	struct nl *nl = g->site.nl;
	int ret = census_settled(nl, name, &g->now) ?: census_check_whole(name, &g->now) ?:
		  room_make(&g->site, &g->now, g->bytes) ?: grow_shards(g);

	if (!ret && g->lacking && !g->request->relative)
		ret = grow_with_others(g);
	if (ret || g->lacking)
		return ret ?: tell_lacking(g);
	g->request->size = g->bytes * g->now.shards;
	return nl_fail(nl, name, ask_change(nl, VOLUME_GROUP(name), &c));
}

int resize_shards(const struct target *t, struct resize *r)
{
	u32 shards = t->vol->shards;
	struct growth g = { .request = r, .bytes = form_shard_bytes(r->size, shards) };
	int ret;

	if (r->assume_zero)
		return fail(EXIT_USAGE, "--assume-zero does not go with shards: the new part of a logical "
			    "volume holds whatever was in its place before");
	if (r->size > INT64_MAX || !raftblk_shard_sectors_ok(shards, g.bytes / 512))
		return fail(REFUSED(OUT_OF_RANGE), "%s: no volume can be that large; give a smaller size", t->name);
	if (g.bytes * shards < t->vol->size)
		return fail(REFUSED(OUT_OF_RANGE), "%s: the volume is larger than that and cannot shrink, because the "
			    "data beyond the new end would be lost", t->name);
	ret = site_open(&g.site, t->nl, t->vol, true) ?: grow_all(&g);
	site_close(&g.site);
	return ret;
}
