// SPDX-License-Identifier: GPL-2.0
/*
 * Directed tests (--directed NAME): orders of faults that chance gives once in thousands of seeds.
 * Each test builds its own pool, and has no other faults.  The seed only varies the timing.  The
 * usual oracle judges each step, and final() the end.  A test fails if it does not reach its case.
 */
#include "world.h"

#define PATIENCE_MS	(600 * SECOND)
#define SETTLE_MS	(60 * SECOND)
#define USED		(900ULL << 20)

#define N1	(&w.node[0])
#define N2	(&w.node[1])
#define N3	(&w.node[2])

/* Stop within a millisecond, so that the test can act between two steps of a process. */
#define run_until(condition) \
	for (u64 end = w.now + PATIENCE_MS; !(condition); run_for_a_moment()) \
		if (w.now > end) \
			wrong("%s() never comes to %s", __func__, #condition)

static void begin(u32 machines)
{
	w.calm = true;
	w.replace_after = rnd_range(60, 90) * SECOND;
	root_init();
	nodes_init(machines);
	run_for(SETTLE_MS);
}

static void must(struct node *n)
{
	if (await_command(n))
		wrong("'%s' fails", n->command.line);
}

/* @on: the ids of its machines */
static struct volume *create(u32 copies, const char *on)
{
	struct volume *v = &w.volume[w.nr_volumes];

	command_create_on(N1, w.nr_volumes, copies, on);
	must(N1);
	v->used = USED;
	run_for(SETTLE_MS);
	return v;
}

static bool is_wanted(const struct volume *v, const struct node *n)
{
	return volume_wants(catalog_volume(&stored, v->uuid), n->id);
}

static bool votes(const struct volume *v, const struct node *n)
{
	return copy_member(v, n) && seen_votes(copy_member(v, n)->seen);
}

/* The command would wait until the copies have moved. */
static void drain(struct node *admin, struct node *n)
{
	command_drain(admin, n, true);
	run_until(is_drained(&stored, n->id));
	process_end(&admin->command);
}

static void reboot(struct node *n)
{
	node_power_off(n, w.now);
	run_for(5 * SECOND);
	node_boot(n);
}

/* ---- machines ---- */

/* A machine boots, and its LVM lists nothing.  Its only copy is down, and status has to say so. */
static void silent_lvm(void)
{
	begin(3);
	create(1, "2");
	N2->ails_until[AIL_LVM_SILENT] = FOR_EVER;
	reboot(N2);
	run_for(SETTLE_MS);
	verdict_follow();
}

/*
 * A machine is drained just before its new copy joins.  The copy gets a vote, but the leader's tend
 * is too late to note that.  So only the copy's own report keeps the machine in the pool.
 */
static void unlisted_voter(void)
{
	struct node *leader, *other;
	struct volume *v;

	begin(3);
	v = create(2, "1,2");
	leader = v->leader;
	other = leader == N1 ? N2 : N1;
	command_move(other, v, other->id, N3->id);
	run_until(N3->copy[v->nr].lv);
	process_end(&other->command);
	N3->tend.at += SETTLE_MS;
	drain(other, N3);
	run_until(!is_wanted(v, N3));
	stall_tend(leader);
	run_until(votes(v, N3));
	command_remove(leader, N3);
	await_command(leader);
	command_drain(leader, N3, false);
}

/* A machine boots from an older image with an only copy.  LVM cannot tag that copy for a while. */
static void set_back_untagged(void)
{
	struct replica *copy;

	begin(3);
	copy = &N2->copy[create(1, "2")->nr];
	N2->set_back = copy->old = true;
	N2->refuses_tags = true;
	reboot(N2);
	run_for(SETTLE_MS);
	N2->refuses_tags = false;
	run_until(copy->lv->suspicion);
}

/*
 * A machine is lost with an only copy, so the pool misses it for good.  Much later, a second
 * machine is lost.  That is no storm, so the pool has to replace the copy of the second machine.
 */
static void two_losses(void)
{
	begin(5);
	create(1, "5");
	create(3, "1,2,4");
	node_power_off(&w.node[4], FOR_EVER);
	run_for(3 * w.replace_after);
	node_power_off(&w.node[3], FOR_EVER);
}

/* ---- the default number of copies ---- */

static void succeeds(struct node *n)
{
	if (await_command(n))
		wrong("'%s' fails", n->command.line);
	run_for(SETTLE_MS);
}

static void have_copies(u32 first, u32 second)
{
	if (w.volume[0].group.nr != first || w.volume[1].group.nr != second)
		wrong("the volumes do not have %u and %u copies", first, second);
}

/* New volumes follow the default, and old ones follow --all.  The first --all is interrupted. */
static void default_copies(void)
{
	begin(4);
	for (u32 copies = 1; copies <= 2; copies++) {
		command_pool_copies(N1, copies, false);
		succeeds(N1);
		command_create_default(N2, copies, copies);
		succeeds(N2);
	}
	have_copies(1, 2);
	command_pool_copies(N3, 3, true);
	run_until(w.volume[0].copies == 3);
	process_end(&N3->command);
	command_pool_copies(N2, 3, true);
	if (await_command(N2))
		wrong("'%s' fails", N2->command.line);
	have_copies(3, 3);
	command_pool_copies(N1, 2, true);
	succeeds(N1);
	have_copies(2, 2);
}

/* ---- room ---- */

/*
 * Two volumes are to move to N2.  Then others write there, and leave room for only one.  Return the
 * copy that N2 begins, as soon as it runs.  The LVM of N2 is slow, so its tend keeps old figures.
 */
static struct replica *room_for_one(void)
{
	struct volume *a, *b;

	begin(3);
	a = create(1, "1");
	b = create(1, "1");
	drain(N1, N3);
	process_end(&N2->tend);
	drain(N1, N1);
	run_until(is_wanted(a, N2) && is_wanted(b, N2));
	w.crowded = true;
	N2->thin_bytes = 4 * USED;
	N2->foreign_bytes = 4 * USED - USED * 7 / 4;
	process_start(&N2->tend, "tend " POOL, 0);
	run_until(N2->copy[a->nr].state == COPY_UP || N2->copy[b->nr].state == COPY_UP);
	return &N2->copy[N2->copy[a->nr].state == COPY_UP ? a->nr : b->nr];
}

/* The first copy is filled and leads, while tend still has the figures from before. */
static void filled_unseen(void)
{
	struct replica *copy = room_for_one();

	copy->ready_at = w.now + 5 * SECOND;
	run_until(copy->volume->leader == N2);
	run_for(SETTLE_MS);
}

/* The first copy is down before it has data.  tend starts it, and next sees it filled. */
static void started_unseen(void)
{
	struct replica *copy = room_for_one();

	reboot(N2);
	N2->started = true;	/* 'raftblk up' leaves the copy to tend */
	run_until(copy->state == COPY_UP);
	N2->tend.at += 10 * SECOND;
	run_until(votes(copy->volume, N2));
	run_for(SETTLE_MS);
}

/*
 * N2 loses a copy, and begins a new one, which gets its data slowly.  Return the new copy.  The
 * other machines have no tend, so the catalog does not change what it says about the group.
 */
static struct replica *slow_rebuild(void)
{
	struct replica *copy;
	struct volume *v;

	begin(3);
	v = create(3, "1,2,3");
	copy = &N2->copy[v->nr];
	w.crowded = true;
	process_end(&N1->tend);
	process_end(&N3->tend);
	lv_lose_copy(N2, v);
	run_until(copy->state == COPY_UP);
	copy->ready_at = w.now + PATIENCE_MS;
	return copy;
}

static void others_report_late(void)
{
	process_start(&N1->tend, "tend " POOL, SETTLE_MS);
	process_start(&N3->tend, "tend " POOL, SETTLE_MS);
}

/* The new copy is damaged while it is small.  The catalog still shows the full, voting copy. */
static void small_copy_damaged(void)
{
	struct replica *copy = slow_rebuild();

	room_crowd(N2, copy->volume);
	copy->spoilt = copy->unusable = true;
	module_stop(copy);
	others_report_late();
	run_for(3 * SETTLE_MS);
}

/*
 * The new copy runs out of room.  The leader keeps it, because the others have lost a block.  Their
 * tends report that loss only a minute after the copy has stopped.
 */
static void stopped_unreported(void)
{
	struct replica *copy = slow_rebuild();

	blocks_lose_all(copy->volume);
	room_crowd(N2, copy->volume);
	run_until(copy->state == COPY_DOWN);
	others_report_late();
	room_watch_rebuild(N2, copy->volume);
	blocks_rewrite(copy->volume);
}

/* ---- witnesses ---- */

/* N3 is the witness. */
static void begin_with_witness(void)
{
	N3->witness = true;
	N3->log_room = VOLUMES;
	begin(3);
}

/*
 * A volume is made while N2 is away, so its witness joins before the second copy.  Then N2 dies,
 * and the volume is to have one copy.  The group needs the witness to remove the dead copy.
 */
static void witness_outlasts_copy(void)
{
	struct volume *v;

	begin_with_witness();
	node_power_off(N2, w.now);
	v = create(2, "1");
	node_boot(N2);
	run_until(votes(v, N2));
	run_for(SETTLE_MS);
	node_power_off(N2, FOR_EVER);
	run_for(SETTLE_MS);
	command_copies(N1, v, 1);
	must(N1);
	if (v->group.nr != 1)
		wrong("v%u has one copy, but still needs another machine", v->nr);
}

/* The witness is away before it has made its log, and the catalog loses its record. */
static void witness_forgotten(void)
{
	struct volume *v;

	begin_with_witness();
	process_end(&N3->tend);
	v = create(2, "1,2");
	node_join(&w.node[3], false);
	node_power_off(N3, w.now);
	run_for(SETTLE_MS / 2);
	run_until(!w.holder);
	root_lose_machine(N3);
	run_for(3 * w.replace_after);
	if (group_copies(v) != 2)
		wrong("v%u has got a copy in place of its witness", v->nr);
	node_boot(N3);
}

/* N2 comes back with a new disk, and its old copy still votes.  The volume is to have one copy. */
static void witness_former_voter(void)
{
	struct volume *v;

	begin_with_witness();
	v = create(2, "1,2");
	w.node[3].ails_until[AIL_LVM_SILENT] = FOR_EVER;
	disk_replace(N2);
	run_for(SETTLE_MS);
	command_copies(N1, v, 1);
	must(N1);
}

/* Both copies have lost a block.  No witness has it, so a log is made again, and can leave. */
static void witness_lost_blocks(void)
{
	struct replica *log;
	struct volume *v;

	begin_with_witness();
	v = create(2, "1,2");
	log = &N3->copy[v->nr];
	blocks_lose_all(v);
	run_for(SETTLE_MS);
	log->spoilt = log->unusable = true;
	module_stop(log);
	run_until(!log->spoilt && votes(v, N3));
	node_power_off(N3, w.now);
	drain(N1, N3);
	run_until(v->group.nr == 2);
	blocks_rewrite(v);
}

/* The first comparison leaves a copy out, so no copy may go before a second one. */
static void compared_in_part(void)
{
	struct volume *v;

	begin(3);
	v = create(3, "1,2,3");
	v->misses_verify = true;
	command_copies(N1, v, 2);
	run_until(v->group.nr == 2);
	if (v->misses_verify || v->verified_in_part)
		wrong("a copy has gone, although nobody has read all that stay");
}

/* The only witness is drained, and then loses a log.  The advice has to end the drain. */
static void witness_drained_fails(void)
{
	struct replica *log;

	begin_with_witness();
	log = &N3->copy[create(2, "1,2")->nr];
	run_for(SETTLE_MS);
	drain(N1, N3);
	log->spoilt = log->unusable = true;
	module_stop(log);
	run_for(SETTLE_MS);
	verdict_follow();
}

/*
 * A volume goes from three copies to two, and gets its witness before the third copy has left.
 * Then one of the other two dies.  The witness does not make up for it, so the third copy stays.
 */
static void witness_is_no_copy(void)
{
	struct node *dying = NULL;
	struct volume *v;

	begin_with_witness();
	node_join(&w.node[3], false);
	run_for(SETTLE_MS);
	v = create(3, "1,2,4");
	v->differs = true;
	command_copies(N3, v, 2);
	run_until(v->copies == 2);
	process_end(&N3->command);
	run_until(votes(v, N3));
	for_each_machine(n)
		if (!n->witness && n != v->leader && is_wanted(v, n))
			dying = n;
	node_power_off(dying, w.now);
	v->differs = v->found_differing = false;
	run_for(3 * SETTLE_MS);
	node_boot(dying);
}

static bool has_left(const struct volume *v, const struct node *n)
{
	return or_zero(volume_place(catalog_volume(&stored, v->uuid), n->id), seen) == SEEN_ABSENT;
}

/* The second copy has left, and then no tend works.  The only copy still needs the witness. */
static void witness_lingers(void)
{
	struct volume *v;

	begin_with_witness();
	v = create(2, "1,2");
	command_copies(N1, v, 1);
	run_until(has_left(v, N1) || has_left(v, N2));
	stall_tend(N1);
	stall_tend(N2);
	if (!await_command(N1) && v->group.nr != 1)
		wrong("'%s' succeeds while the witness votes", N1->command.line);
}

/* N2 misses more than the log of the witness holds.  It comes back when N1 is dead. */
static void outrun_witness(bool alone)
{
	struct volume *v;

	begin_with_witness();
	v = create(2, "1,2");
	command_attach(N1, v);
	must(N1);
	N1->device[v->nr].open = true;
	node_power_off(N2, w.now);
	for (u32 i = 0; i < 60; i++, run_for(SECOND))
		group_write(v, N1);
	node_power_off(N1, FOR_EVER);
	if (!v->alone)
		wrong("v%u has not gone alone", v->nr);
	if (!alone)
		v->alone = 0;
	node_boot(N2);
	run_until(alone || group_waits_for_data(v));
	run_for(SETTLE_MS);
	verdict_follow();
}

/* N1 dies before it has gone alone, so the witness leads. */
static void witness_wrapped(void)
{
	outrun_witness(false);
}

static void witness_outrun(void)
{
	outrun_witness(true);
}

#define DIRECTED(name) { #name, name }

const struct directed directed_tests[] = {
	DIRECTED(silent_lvm), DIRECTED(unlisted_voter), DIRECTED(set_back_untagged),
	DIRECTED(two_losses), DIRECTED(filled_unseen), DIRECTED(started_unseen),
	DIRECTED(small_copy_damaged), DIRECTED(stopped_unreported), DIRECTED(default_copies),
	DIRECTED(witness_outlasts_copy), DIRECTED(witness_forgotten),
	DIRECTED(witness_former_voter), DIRECTED(witness_lost_blocks),
	DIRECTED(witness_is_no_copy), DIRECTED(witness_lingers), DIRECTED(witness_wrapped),
	DIRECTED(witness_outrun), DIRECTED(witness_drained_fails), DIRECTED(compared_in_part),
	{ NULL },
};

void directed_run(const struct directed *test)
{
	test->run();
	/* final() has its own stories for crowded seeds. */
	w.crowded = false;
	final();
}
