// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../cluster/ask.h"
#include "../../cluster/member.h"
#include "../../cluster/thin_guard.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../module/command.h"
#include "../../module/observe.h"
#include "../../module/volume.h"
#include "../catalog/blocks.h"
#include "../local/copy.h"
#include "../local/devices.h"
#include "../local/presence.h"
#include "../local/store.h"
#include "../local/suspect.h"
#include "../local/upgrade.h"
#include "../plan/chores.h"
#include "../plan/revise.h"
#include "../plan/room.h"
#include "../plan/snapshot.h"
#include "take.h"
#include "tend.h"

#define IDLE_MS		10000
#define SOON_MS		2000	/* after a failure */
#define GATHER_MS	100	/* for more events, and for commands that want the lock */
#define CHORES_MS	5000	/* then look again, and report */
#define ANSWER_MS	15000	/* 'up' waits this long for the pool, if a copy needs its answer */

/* ---- chores ---- */

static int extend(struct pool *p, const struct pool_volume *v)
{
	const struct lv *lv = thin_find(p->thin, v->uuid);

	return lv ? thin_extend(p->thin, lv, copy_bytes(v->wanted_size, v->log_bytes, v->extent)) :
		    fail(EXIT_ERROR, "LVM does not list the copy of %s/%s", p->name, v->name);
}

static int grow(struct pool *p, const struct pool_volume *v)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_RESIZE, .size = v->wanted_size / 512 };
	struct nl_volume *copy = pool_copy_up(p, v->uuid);
	int err = ask_change(p->nl, POOLED_GROUP(p->name, v->uuid), &c);

	if (err && c.who && copy)
		return fail(EXIT_ERROR, "%s/%s cannot grow yet, because of its copy on %s: %s", p->name,
			    v->name, USER_TEXT(copy, c.who), strerror(-err));
	return pooled_fail(p, v->name, err);
}

static int begin_verify(struct pool *p, const struct pool_volume *v)
{
	int err;

	/* Only a person can say which copy is right. */
	if (memory_began_verify(p->memory, v->uuid) && sight_copy(p->sight, v->uuid)->differs)
		return fail(REFUSED(DAMAGED), "%s/%s: its copies differ, so none leaves; 'raftblk help verify' "
			    "says what to do", p->name, v->name);
	err = nl_verify(p->nl, GROUP_OF(pool_copy_up(p, v->uuid)), false, 0);
	if (!err)
		memory_note_verify(p->memory, v->uuid, now_ms());
	return pooled_fail(p, v->name, err);
}

/*
 * The leader keeps even a new copy while the others have lost blocks.  Then the copy has to rest.
 * The catalog keeps it at rest only when the other machines have reported their losses.
 */
static int give_up_copy(struct pool *p, const struct pool_volume *v, u32 id)
{
	int err = copy_ask_removal(p, v, id, KEEP_BLOCKS);

	if (err != -ENODATA)
		return pooled_fail(p, v->name, err);
	memory_put_off_long(p->memory, v->uuid, CHORE_START, now_ms());
	return copy_take_down(p, v->uuid, false) ?:
	       fail(REFUSED(NO_ROOM), "%s/%s: its new copy has stopped, because it would fill the thin pool",
		    p->name, v->name);
}

/* Status cannot say this, because the catalog does not show how small a damaged copy is. */
static int check_room(struct pool *p, const struct pool_volume *v, u64 bytes)
{
	if (room_fits(&p->sight->space, bytes, ROOM_REBUILD))
		return EXIT_OK;
	return fail(REFUSED(NO_ROOM), "%s/%s: the thin pool %s has no room to build its damaged copy "
		    "again; enlarge the thin pool", p->name, v->name, p->thin->name);
}

static int free_snapshot(struct pool *p, const u8 *uuid)
{
	const struct lv *lv = thin_find_snapshot(p->thin, uuid);
	const struct pool_snapshot *snap = catalog_snapshot(p->catalog, uuid);

	if (!lv)
		return EXIT_OK;
	return copy_remove_lv(p, lv, lv->kind == LV_DRAFT ? "no clone needs this draft" :
			      snap && snap->state == SNAPSHOT_DELETED ? "the snapshot is deleted" :
			      "this machine has failed to take the snapshot, or is to give it up");
}

static int free_copy(struct pool *p, const u8 *uuid, const struct pool_volume *v)
{
	if (v && v->state == VOLUME_DELETED)
		return copy_free(p, uuid, true, "its volume is deleted");
	return copy_free(p, uuid, false, sight_copy(p->sight, uuid)->state == COPY_LEFT ?
			 "its group has said that it has left" :
			 "it has no superblock and no data, and does not vote");
}

/*
 * The module gives the answer to the copy; that of release 0.3 cannot.  A question without an
 * answer takes long, so then those for all volumes wait.  That is no failure to report, because
 * status says already that the copy has no leader.
 */
static int ask_for_members(struct pool *p, const u8 *uuid)
{
	struct raftblk_config config;

	if (p->nl->takes_changes && ask_members_of(p->nl, POOLED_GROUP(p->name, uuid), &config))
		memory_put_off(p->memory, no_volume, CHORE_ASK, now_ms());
	return EXIT_OK;
}

static int ask_to_lead(struct pool *p, const u8 *uuid)
{
	struct nl_volume *copy = pool_copy_up(p, uuid);
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = copy->node_id };

	return pooled_fail(p, copy->name, ask_change(p->nl, POOLED_GROUP(p->name, uuid), &c));
}

/* @refused: see copy_found().  @refusal: see copy_start() */
struct failure {
	bool refused;
	int refusal;
};

/* @v is NULL without a record, and then chores_list() names no chore that needs it. */
static int do_chore(struct pool *p, const struct chore *chore, const struct pool_volume *v,
		    struct failure *f)
{
	switch (chore->kind) {
	case CHORE_SET_BACK:
		return suspect_set_back(p);
	case CHORE_TAKE:
		return take_snapshots(p);
	case CHORE_START:
		return copy_start(p, chore->uuid, &f->refusal);
	case CHORE_ATTACH:
		return devices_up(p, chore->uuid);
	case CHORE_DETACH:
	case CHORE_FOLLOW:
		return devices_end(p, chore->uuid, volume_heir(p->catalog, v, p->self));
	case CHORE_DROP:
		return pooled_fail(p, v->name, copy_ask_removal(p, v, chore->member, KEEP_BLOCKS));
	case CHORE_GIVE_UP:
		return give_up_copy(p, v, chore->member);
	case CHORE_FREE:
		return free_copy(p, chore->uuid, v);
	case CHORE_FREE_IF_LEFT:
		return copy_free_if_left(p, v);
	case CHORE_CHECK:
		return take_check(p, chore->uuid);
	case CHORE_FREE_SNAPSHOT:
		return free_snapshot(p, chore->uuid);
	case CHORE_MAKE_THIN:
		return thin_restore_pool(p->thin, p->name);
	case CHORE_FOUND:
		return copy_found(p, v, &f->refused);
	case CHORE_CLONE:
		return copy_clone(p, v, &f->refused);
	case CHORE_JOIN:
		return copy_join(p, v, &f->refused);
	case CHORE_RENEW:
		return check_room(p, v, chore->bytes) ?: copy_renew(p, v, &f->refused);
	case CHORE_EXTEND:
		return extend(p, v);
	case CHORE_VERIFY:
		return begin_verify(p, v);
	case CHORE_UPGRADE:
		return pooled_upgrade(p, v);
	case CHORE_ASK:
		return ask_for_members(p, chore->uuid);
	case CHORE_LEAD:
		return ask_to_lead(p, chore->uuid);
	default:
		return grow(p, v);
	}
}

static void tell(const struct pool *p, const struct chore *chore, const struct pool_volume *v)
{
	static const char *const done[CHORE_KINDS] = {
		[CHORE_START] = "started its copy",
		[CHORE_ATTACH] = "brought up its device",
		[CHORE_DETACH] = "it is deleted, so its device is gone",
		[CHORE_FOLLOW] = "it was rolled back, so it gets a new device",
		[CHORE_DROP] = "removed a copy that is no longer needed",
		[CHORE_GIVE_UP] = "gave up its new copy, which would have filled the thin pool",
		[CHORE_FREE] = "freed its copy",
		[CHORE_FREE_IF_LEFT] = "freed its copy",
		[CHORE_FREE_SNAPSHOT] = "freed a snapshot",
		[CHORE_MAKE_THIN] = "the thin pool is ready",
		[CHORE_FOUND] = "made the first copy",
		[CHORE_CLONE] = "made its copy from the snapshot",
		[CHORE_JOIN] = "began a new copy",
		[CHORE_RENEW] = "began a new copy in place of the old one",
		[CHORE_EXTEND] = "enlarged its logical volume",
		[CHORE_RESIZE] = "it has its new size",
		[CHORE_VERIFY] = "began to compare its copies, because one is to leave",
		[CHORE_UPGRADE] = "it is upgraded",
	};

	if (!done[chore->kind])
		return;
	if (chore->kind == CHORE_MAKE_THIN || chore->kind == CHORE_FREE_SNAPSHOT)
		printf("%s: %s\n", p->name, done[chore->kind]);
	else
		printf("%s/%s: %s\n", p->name, v ? v->name : UUID_TEXT(chore->uuid),
		       done[chore->kind]);
	fflush(stdout);
}

struct tally {
	u32 done;
	u32 failed;
};

/*
 * Must tend look again before @next?  Some chores read the catalog again, or make the thin pool.
 * Others bring devices up or down, so the minor numbers that tend has noted may be wrong for
 * another kind of chore.
 */
static bool voids_sight(const struct chore *chore, const struct chore *next)
{
	return chore->kind == CHORE_TAKE || chore->kind == CHORE_CHECK ||
	       chore->kind == CHORE_CLONE || chore->kind == CHORE_MAKE_THIN ||
	       (chore->kind != next->kind && chore->kind <= CHORE_FREE_IF_LEFT);
}

/* Even after a failure there may be a new copy, to which no verdict on an earlier one applies. */
static bool makes_copy(const struct chore *chore)
{
	return chore->kind >= CHORE_FOUND && chore->kind <= CHORE_RENEW;
}

/* A copy that starts may catch up before the next round. */
static bool may_fill_copy(const struct chore *chore)
{
	return chore->kind == CHORE_START || chore->kind == CHORE_JOIN ||
	       chore->kind == CHORE_RENEW;
}

/* 'up' destroys nothing. */
static bool is_for_up(const struct chore *chore)
{
	return chore->kind == CHORE_SET_BACK || chore->kind == CHORE_START ||
	       chore->kind == CHORE_ATTACH;
}

/* A suspect copy is no failure of 'up' if tend can build it again. */
static bool is_expected(const struct pool *p, const struct chore *chore, const struct failure *f)
{
	return f->refusal == RAFTBLK_FAULT_SUSPECT && !sight_copy(p->sight, chore->uuid)->alone &&
	       !p->sight->space.trouble;
}

static void do_chores(struct pool *p, const struct catalog *c, bool for_up, struct tally *t)
{
	struct chore chores[CHORES_MAX], *last = NULL;
	u32 nr = chores_list(p->sight, c, p->memory, chores);
	u64 until = now_ms() + CHORES_MS;

	for (struct chore *chore = chores; chore < chores + nr && now_ms() < until; chore++) {
		const struct pool_volume *v = c ? catalog_volume(c, chore->uuid) : NULL;
		struct failure f = { 0 };
		int ret;

		if (for_up && !is_for_up(chore))
			continue;
		if (last && voids_sight(last, chore))
			break;
		last = chore;
		ret = do_chore(p, chore, v, &f);
		if (chore->kind == CHORE_START || makes_copy(chore))
			memory_set_unusable(p->memory, chore->uuid, member_is_unusable(f.refusal),
					    now_ms());
		if (!ret && may_fill_copy(chore))
			memory_note_filling(p->memory, chore->uuid, now_ms());
		if (ret && chore->kind == CHORE_START)
			memory_fail_start(p->memory, fail_last, chore->uuid, v, now_ms());
		else if (ret)
			memory_fail(p->memory, fail_last, f.refused ? chore->uuid : NULL, now_ms());
		else if (!for_up)
			tell(p, chore, c ? catalog_volume(c, chore->uuid) : NULL);
		if (ret && v && chore->kind != CHORE_START)
			memory_fail_concerns(p->memory, chore->uuid);
		/* A copy that stops again and again is started less and less often. */
		if (ret || chore->kind == CHORE_ASK || chore->kind == CHORE_LEAD ||
		    (chore->kind == CHORE_START && pool_copy_up(p, chore->uuid)))
			memory_put_off(p->memory, chore->uuid, chore->kind, now_ms());
		*(!ret || is_expected(p, chore, &f) ? &t->done : &t->failed) += 1;
	}
}

/* ---- rounds ---- */

static int revise(struct pool *p, void *arg)
{
	(void)arg;
	p->sight->nobody_asks = !presence_test(PRESENCE_SNAPSHOT, p->name);
	catalog_revise(p->catalog, p->sight, p->memory);
	return EXIT_OK;
}

/* Only a change of the catalog can be sure who has left, but this guess says when to try. */
static bool has_news(struct pool *p)
{
	p->sight->knows_who_left = !p->is_client && own_is(p->root, RUNNING);
	revise(p, NULL);
	p->sight->knows_who_left = false;
	return blocks_are_changed(p->blocks);
}

static bool read_catalog(struct pool *p)
{
	int err = p->root->quorum || p->root->diskless ? store_read_or_ask(p) : -EAGAIN;

	p->sight->catalog_is_damaged = err == -EUCLEAN;
	return !err;
}

static void tend_round(struct pool *p, struct tally *t)
{
	bool has_catalog;

	fail_last[0] = 0;
	if (pool_look(p)) {
		t->failed++;
		return;
	}
	suspect_tag_all(p);
	if (fail_last[0])
		memory_fail(p->memory, fail_last, NULL, now_ms());
	thin_resume(p->thin);
	has_catalog = read_catalog(p);
	memory_watch(p->memory, p->sight, has_catalog ? p->catalog : NULL);
	if (has_catalog && has_news(p) && store_change(p, revise, NULL)) {
		has_catalog = false;
		t->failed++;
	}
	if (has_catalog)
		pool_learn_names(p);
	do_chores(p, has_catalog ? p->catalog : NULL, false, t);
}

/* Any event will do, and so will an error, because events may have been lost. */
static void await_news(struct nl *events, int ms, u64 least_ms)
{
	usleep(min_t(u64, max_t(u64, least_ms, GATHER_MS), SOON_MS) * 1000);
	if (nl_event(events, ms, NULL) < 0)
		usleep(GATHER_MS * 1000);
	while (nl_event(events, 0, NULL) > 0)
		;
}

int pool_tend(struct pool *p)
{
	struct nl events;
	int ret = nl_open(&events, false);

	if (ret)
		return ret;
	if (!p->is_client)
		thin_guard_fork(p->name);
	presence_announce(PRESENCE_TEND, p->name);
	ret = nl_subscribe(&events);
	while (!ret) {
		struct tally t = { 0 };
		u64 begin;

		pool_lock(p, POOL_LOCK_FOREVER);
		if (pool_look_at_root(p) == -ENODEV)
			break;
		begin = now_ms();
		tend_round(p, &t);
		pool_unlock(p);
		/* Many events must not keep this machine busy with looking. */
		await_news(&events, t.done ? 0 : t.failed ? SOON_MS : IDLE_MS,
			   t.done ? 0 : now_ms() - begin);
	}
	nl_close(&events);
	return ret;
}

static u32 count_awaiting(const struct pool *p, const struct catalog *c)
{
	u32 nr = 0;

	for (u32 i = 0; i < p->sight->nr_copies; i++)
		nr += copy_awaits_pool(p->sight, c, &p->sight->copy[i]);
	return nr;
}

/* Start all that can start now.  @awaiting: how many copies are left that need the pool's answer */
static int start_all(struct pool *p, struct tally *all, u32 *awaiting)
{
	const struct catalog *c;
	struct tally before;

	do {
		before = *all;
		if (pool_look(p))
			return EXIT_ERROR;
		c = count_awaiting(p, NULL) && read_catalog(p) ? p->catalog : NULL;
		p->sight->now = 0;	/* so that nothing that was put off is due again */
		do_chores(p, c, true, all);
	} while (all->done + all->failed > before.done + before.failed);
	*awaiting = count_awaiting(p, c);
	return EXIT_OK;
}

int pool_start(struct pool *p)
{
	struct tally all = { 0 };
	int ret = p->is_client ? EXIT_OK : thin_refresh(p->thin, p->uuid, p->root->path);
	/* LVM activates a thin volume without the thin pool's own device. */
	bool inactive = p->thin->name[0] && p->thin->space.trouble == THIN_MISSING;
	u32 awaiting;

	for (u32 i = 0; i < p->thin->nr; i++)
		inactive |= !p->thin->lv[i].active;
	if (inactive)
		thin_activate(p->thin, NULL);
	if (!ret && !p->is_client)
		ret = thin_refresh(p->thin, p->uuid, p->root->path) ?: suspect_tag_all(p);
	for (u64 until = now_ms() + ANSWER_MS;; usleep(5 * GATHER_MS * 1000)) {
		if (start_all(p, &all, &awaiting))
			return EXIT_ERROR;
		if (!awaiting || now_ms() >= until)
			break;
	}
	if (awaiting)
		fprintf(stderr, "%s: %u of this machine's copies may be the only one of a volume. These start "
			"when a majority of the pool's machines answers.\n", p->name, awaiting);
	return ret ?: !all.failed ? EXIT_OK :
	       fail(EXIT_ERROR, "the pool '%s' is up, but %u of this machine's copies or devices are not; "
		    "see 'raftblk status %s'", p->name, all.failed, p->name);
}

int pool_report(struct pool *p)
{
	return pool_look(p) ?: store_change(p, revise, NULL);
}
