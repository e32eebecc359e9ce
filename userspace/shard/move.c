// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "../cluster/ask.h"
#include "../cluster/joining.h"
#include "../cluster/wait.h"
#include "../disk/format.h"
#include "../disk/layout.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../module/features.h"
#include "census.h"
#include "move.h"

#define POLL_MS		200
#define PATIENCE_MS	60000	/* for another change of the shard, or for news of this one */
#define NOT_NEEDED	(-1)	/* no exit code: another machine has made the step needless */

int move_look(struct mover *m)
{
	int ret = census_again(m->site->nl, m->site->root.name, &m->now);

	if (ret)
		return ret;
	for (u32 i = 0; i < m->now.nr; i++)
		m->now.machine[i].drained = m->now.machine[i].id == m->drain;
	plan_make(&m->now, &m->plan);
	return EXIT_OK;
}

static int shard_failed(const struct mover *m, u32 shard, int err)
{
	return fail(nl_code(m->site->nl, err), "%s, shard %u: %s", m->site->root.name, shard, m->site->nl->error);
}

/* Is this holder gone or, if it is to @stay, a voter whose change is complete? */
static bool has_ended(const struct shard *s, u32 id, bool stay)
{
	for (const struct holder *h = s->holder; h < s->holder + s->nr; h++)
		if (h->id == id)
			return stay && !h->arrives && h->good;
	return !stay && s->nr;
}

/* The next plan must not rest on old news. */
static int await_news(struct mover *m, u32 shard, u32 id, bool stay)
{
	struct site *site = m->site;
	struct placement news;

	for (u64 until = now_ms() + PATIENCE_MS; now_ms() < until; usleep(POLL_MS * 1000)) {
		int ret = census_take(site->nl, site->root.name, &news);

		if (ret || has_ended(&news.shard[shard], id, stay))
			return ret;
	}
	return fail(EXIT_TIMEOUT, "%s, shard %u: the change of its copies has not ended in time; see "
		    "'raftblk status'", site->root.name, shard);
}

static int drop(struct mover *m, u32 shard, u32 id, enum lost_blocks_choice choice)
{
	int err = ask_removal(m->site->nl, SHARD_GROUP(m->site->root.name, shard), id, 0, choice);

	if (err == -ESTALE) {
		printf("shard %u: that copy stays, because it is needed by now\n", shard);
		sleep(1);	/* until the next census knows that, too */
		return EXIT_OK;
	}
	/* Another machine may have been faster. */
	if (err && err != -EINPROGRESS)
		return shard_failed(m, shard, err);
	return await_news(m, shard, id, false);
}

static int await_copy(struct mover *m, u32 shard, u32 id)
{
	return member_wait_replaced(m->site->nl, SHARD_GROUP(m->site->root.name, shard),
				    m->site->lost_blocks) ?: await_news(m, shard, id, true);
}

/* A new copy of a shard.  @bytes: the shard's size when the logical volume was made */
struct new_shard {
	struct joining j;
	struct mover *m;
	u64 bytes;
};

#define new_shard_of(joining)	container_of(joining, struct new_shard, j)

bool move_has_given(const struct mover *m, u32 machine)
{
	for (u32 i = 0; i < m->nr_gave; i++)
		if (m->gave[i] == machine)
			return true;
	return false;
}

void move_note_giver(struct mover *m, u32 machine)
{
	if (machine && !move_has_given(m, machine) && m->nr_gave < ARRAY_SIZE(m->gave))
		m->gave[m->nr_gave++] = machine;
}

/* Does this refusal say that another machine changes the same shard? */
static bool other_was_first(int err)
{
	return err == -EALREADY || err == -EINPROGRESS || err == -ENOENT;
}

/* Become a learner.  Zeroing may have taken hours, so look again whose place to take. */
static int enter(struct joining *j)
{
	struct mover *m = new_shard_of(j)->m;
	u32 shard = j->s.shard;
	struct step step;
	int err, ret;

	for (u64 until = now_ms() + PATIENCE_MS;; usleep(POLL_MS * 1000)) {
		ret = move_look(m);
		if (ret)
			return ret;
		if (m->stands_in ? !plan_stand_in(&m->now, j->join.machine, shard, &step) :
		    !plan_step(&m->now, &m->plan, j->join.machine, shard, &step) ||
		    step.kind < STEP_REPAIR)
			return NOT_NEEDED;
		j->join.replaces = step.other.id;
		err = joining_ask(j, false);
		if (!err)
			move_note_giver(m, step.other.machine);
		if (!other_was_first(err) || now_ms() >= until)
			return err ? shard_failed(m, shard, err) : EXIT_OK;
	}
}

static int make_lv(struct joining *j)
{
	struct new_shard *n = new_shard_of(j);
	struct lvm *lvm = &n->m->site->lvm;
	u32 shard = j->s.shard;
	int ret, err = joining_ask(j, true);
	u64 bytes;

	if (err)
		return shard_failed(n->m, shard, err);
	n->bytes = j->join.layout.volume;
	bytes = lvm_round(lvm, layout_bytes(&j->join.layout));
	ret = lvm_refresh(lvm);
	if (!ret && n->m->stands_in && bytes > lvm_free(lvm)) {
		printf("shard %u: this machine has no room for it\n", shard);
		return NOT_NEEDED;
	}
	j->path = lvm->lv[shard].path;
	return ret ?: lvm_check_room(lvm, bytes, "the next shard") ?:
	       lvm_create(lvm, j->s.name, shard, bytes);
}

static int zero(struct joining *j, const struct device *dev)
{
	return format_layout(dev, &j->join.layout, &j->s) ?: format_device(dev, &j->s, false);
}

/* The zeros were written for the layout, so it cannot change any more. */
static int check_layout(struct joining *j, const struct device *dev)
{
	if (j->join.layout.volume == new_shard_of(j)->bytes)
		return EXIT_OK;
	return fail(REFUSED(IN_PROGRESS), "%s, shard %u: it was resized while %s was made", j->s.name,
		    j->s.shard, dev->path);
}

static void discard(struct joining *j)
{
	printf("shard %u: freeing %s, which was just made, and has no data\n", j->s.shard, j->path);
	site_free_copy(new_shard_of(j)->m->site, j->s.shard);
}

static int take(struct mover *m, u32 shard)
{
	static const struct joining_steps steps = {
		.make_lv = make_lv, .zero = zero, .enter = enter, .lay_out = check_layout,
		.discard = discard,
	};
	struct site *site = m->site;
	struct new_shard n = {
		.m = m,
		.j = { .nl = site->nl, .group = *SHARD_GROUP(site->root.name, shard) },
	};
	int ret;

	if (lvm_has(&site->lvm, shard))
		return fail(REFUSED(DAMAGED), "%s, shard %u: the copy on %s does not work. If its disk works again, "
			    "run 'raftblk down %s' and 'raftblk up %s'. If the copy is lost, run 'lvremove "
			    "%s' between these two", site->root.name, shard, site->lvm.lv[shard].path,
			    site->root.name, site->root.name, site->lvm.lv[shard].path);
	n.j.join = (struct join){ .machine = site->root.node_id, .offers = features_of_module() };
	site_new_copy(site, shard, &n.j.s);
	ret = joining_make(&n.j, &steps);
	return ret == NOT_NEEDED ? EXIT_OK : ret ?: await_copy(m, shard, n.j.s.node_id);
}

/* A learner without a logical volume can never come up.  It is dropped, and added again. */
static int resume(struct mover *m, u32 shard)
{
	struct site *site = m->site;
	u32 id = shard_holder_on(&m->now.shard[shard], site->root.node_id)->id;

	if (!lvm_has(&site->lvm, shard))
		return drop(m, shard, id, GIVE_UP_BLOCKS);
	return (site_copy_is_up(site, shard) ? EXIT_OK : site_up_copy(site, shard, false)) ?:
	       await_copy(m, shard, id);
}

int move_step(struct mover *m, const struct step *step)
{
	int ret;

	if (!shard_leader(&m->now.shard[step->shard]))
		return fail(REFUSED(NO_LEADER), "%s, shard %u: it has no leader, so its copies cannot be changed; "
			    "start the machines that have them", m->site->root.name, step->shard);
	switch (step->kind) {
	case STEP_RESUME:
		return resume(m, step->shard);
	case STEP_DROP:
		ret = drop(m, step->shard, step->other.id, m->site->lost_blocks) ?: move_look(m);
		if (!ret && !shard_holder_on(&m->now.shard[step->shard], step->other.machine))
			move_note_giver(m, step->other.machine);
		return ret;
	default:
		return take(m, step->shard);
	}
}
