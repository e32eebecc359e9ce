// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/text.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "census.h"

#define SETTLE_MS	20000
#define GONE_MS		10000	/* a busy machine may be silent for less */
#define POLL_MS		250

/* Element @i of a list that may be missing, or NULL.  No group has more members than fit. */
static struct json_object *element(struct json_object *j, const char *name, u32 i)
{
	struct json_object *list = j_get(j, name);

	return list && i < RAFTBLK_MAX_MEMBERS ? json_object_array_get_idx(list, i) : NULL;
}

static void take_machines(struct json_object *vol, struct placement *p)
{
	struct json_object *member;

	for (; (member = element(vol, "members", p->nr)); p->nr++) {
		struct machine *m = &p->machine[p->nr];

		m->id = j_u64(member, "id");
		m->away = j_get(member, "away");
		m->just_gone = m->away && j_u64(member, "away") < GONE_MS;
		member_host(member, m->host);
	}
}

static void take_holders(struct json_object *overview, const struct placement *p, struct shard *s)
{
	struct json_object *j;

	s->bytes = j_u64(overview, "size");
	for (; (j = element(overview, "holders", s->nr)); s->nr++) {
		const struct machine *m = placement_machine(p, j_u64(j, "machine"));
		bool old = member_has_flag(j, "old"), new = member_has_flag(j, "new");
		bool here = m && !m->away;

		s->holder[s->nr] = (struct holder){
			.id = j_u64(j, "id"),
			.machine = j_u64(j, "machine"),
			.replaces = j_u64(j, "replaces"),
			.arrives = !old,
			.leaves = old && !new,
			.connected = here && j_bool(j, "connected"),
			.good = here && j_bool(j, "good"),
			.catching_up = here && j_bool(j, "catching_up"),
			.leads = here && j_bool(j, "leads"),
		};
	}
}

int census_take(struct nl *nl, const char *volume, struct placement *p)
{
	struct json_object *j;
	int ret = member_volume(nl, volume, &j);

	if (ret)
		return ret;
	memset(p, 0, sizeof(*p));
	p->shards = min(j_u64(j, "shards"), (u64)RAFTBLK_MAX_SHARDS);
	p->copies = j_u64(j, "copies");
	take_machines(j, p);
	json_object_put(j);
	for (u32 shard = 1; shard <= p->shards; shard++) {
		int err = shard_overview(nl, volume, shard, &j);

		if (err)
			return fail(code_of(-err), "%s: %s", volume, nl->error);
		take_holders(j, p, &p->shard[shard]);
		json_object_put(j);
	}
	return EXIT_OK;
}

static bool is_settled(const struct placement *p, const struct shard *s)
{
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++) {
		const struct machine *m = placement_machine(p, h->machine);

		if (m && (!m->away || m->just_gone) && holder_is_lost(p, s, h))
			return false;
	}
	return shard_leader(s);
}

static u64 unsettled_shards(const struct placement *p)
{
	u64 set = 0;

	for (u32 shard = 1; shard <= p->shards; shard++)
		set |= (u64)!is_settled(p, &p->shard[shard]) << (shard - 1);
	return set;
}

/* Wait for all shards but those in @known. */
static int settle(struct nl *nl, const char *volume, struct placement *p, u64 known)
{
	for (u64 until = now_ms() + SETTLE_MS;; usleep(POLL_MS * 1000)) {
		int ret = census_take(nl, volume, p);

		if (ret || !(unsettled_shards(p) & ~known) || now_ms() >= until)
			return ret;
	}
}

int census_settled(struct nl *nl, const char *volume, struct placement *p)
{
	return settle(nl, volume, p, 0);
}

int census_again(struct nl *nl, const char *volume, struct placement *p)
{
	return settle(nl, volume, p, unsettled_shards(p));
}

int census_check_whole(const char *volume, const struct placement *p)
{
	for (u32 shard = 1; shard <= p->shards; shard++)
		if (!p->shard[shard].nr)
			return fail(EXIT_ERROR, "%s: no copy of shard %u answers, so it is not known where "
				    "its copies are; first start the machines that are away", volume, shard);
	return EXIT_OK;
}

const char *census_host(const struct placement *p, u32 machine)
{
	const struct machine *m = placement_machine(p, machine);

	return m ? m->host : "a machine that was removed";
}

void census_list(char *list, const struct machine *m)
{
	text_add(list, CENSUS_LIST, "%s%s", list[0] ? ", " : "", m->host);
}
