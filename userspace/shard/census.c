// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../cluster/wait.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/observe.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "census.h"

#define SETTLE_MS	20000
#define GONE_MS		10000	/* a busy machine may be silent for less */
#define POLL_MS		250

static void take_machines(struct nl_volume *vol, struct placement *p)
{
	list_for_each(member, vol->members) {
		struct machine *m = &p->machine[p->nr];

		m->id = member->id;
		m->away = member->has.away;
		m->just_gone = m->away && member->away < GONE_MS;
		member_host(member, m->host);
		if (++p->nr == RAFTBLK_MAX_MEMBERS)
			break;
	}
}

/* A leader needs seconds to miss a copy.  The copy's own machine knows at once. */
static bool is_down_here(struct nl *nl, struct nl_volume *root, u32 shard, struct nl_holder *h)
{
	struct nl_volume *copy __put = NULL;
	int err;

	if (h->machine != root->node_id)
		return false;
	err = shard_copy(nl, root->name, shard, &copy);
	return err ? err == -ENODEV : copy->node_id != h->id || own_is(copy, LOST);
}

static int take_holders(struct nl *nl, struct nl_volume *root, u32 shard, struct placement *p)
{
	struct nl_volume *overview __put = NULL;
	struct shard *s = &p->shard[shard];
	int err = shard_overview(nl, root->name, shard, &overview);

	if (err)
		return err;
	list_for_each(h, overview->holders) {
		const struct machine *m = placement_machine(p, h->machine);
		bool old = h->flags & RAFTBLK_MEMBER_OLD, new = h->flags & RAFTBLK_MEMBER_NEW;
		bool here = m && !m->away, runs = here && !is_down_here(nl, root, shard, h);

		s->holder[s->nr] = (struct holder){
			.id = h->id,
			.machine = h->machine,
			.replaces = h->replaces,
			.arrives = !old,
			.leaves = old && !new,
			.connected = here && h->connected,
			.good = runs && h->good,
			.catching_up = runs && h->catching_up,
			.leads = here && h->leads,
		};
		if (++s->nr == RAFTBLK_MAX_MEMBERS)
			break;
	}
	return 0;
}

int census_take(struct nl *nl, const char *volume, struct placement *p)
{
	struct nl_volume *vol __put = NULL;
	int ret = nl_show(nl, volume, &vol);

	if (ret)
		return ret;
	memset(p, 0, sizeof(*p));
	p->shards = min(vol->shards, (u64)RAFTBLK_MAX_SHARDS);
	p->copies = vol->copies;
	p->owner = vol->owner;
	take_machines(vol, p);
	for (u32 shard = 1; shard <= p->shards; shard++) {
		int err = take_holders(nl, vol, shard, p);

		if (err)
			return nl_fail(nl, volume, err);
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

int census_again(struct nl *nl, const char *volume, struct placement *p)
{
	u64 known = unsettled_shards(p);

	for (u64 until = now_ms() + SETTLE_MS;; usleep(POLL_MS * 1000)) {
		int ret = census_take(nl, volume, p);

		if (ret || !(unsettled_shards(p) & ~known) || now_ms() >= until)
			return ret;
	}
}

int census_settled(struct nl *nl, const char *volume, struct placement *p)
{
	memset(p, 0, sizeof(*p));
	return census_again(nl, volume, p);
}

int census_check_whole(const char *volume, const struct placement *p)
{
	for (u32 shard = 1; shard <= p->shards; shard++)
		if (!p->shard[shard].nr)
			return fail(REFUSED(UNREACHABLE), "%s: no copy of shard %u answers, so it is not known where "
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

void census_tell_failed(const char *volume, const struct placement *p, const struct round *r)
{
	for (const struct machine *m = p->machine; m < p->machine + p->nr; m++) {
		enum answer answer = round_answer(r, m->id);

		if (answer == ANSWER_WORKS || answer == ANSWER_FAILED)
			fail(0, "%s has not finished its part; 'journalctl -u raftblk-tend@%s' there "
			     "says why", m->host, volume);
	}
}

int census_await_leaders(struct nl *nl, const char *name)
{
	struct placement p;
	int ret = member_wait_leader(nl, name) ?: census_settled(nl, name, &p);

	for (u32 shard = 1; !ret && shard <= p.shards; shard++)
		if (!shard_leader(&p.shard[shard]))
			ret = fail(EXIT_TIMEOUT, "%s is up, but shard %u has no leader yet; 'raftblk status "
				   "%s' shows why", name, shard, name);
	return ret;
}
