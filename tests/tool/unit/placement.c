// SPDX-License-Identifier: GPL-2.0
/* Where a pool puts copies, in the cases that the manual promises.  tests/tend has the races. */
#include <stdio.h>
#include <string.h>

#include "../../../userspace/pool/plan/memory.h"
#include "../../../userspace/pool/plan/move.h"
#include "../../../userspace/pool/plan/orders.h"
#include "../../../userspace/pool/plan/room.h"
#include "../../../userspace/pool/plan/spread.h"
#include "../../../userspace/pool/rescue/rescue.h"
#include "unit.h"

#define GIB	(1ULL << 30)
#define HOUR	3600000

static struct catalog c;
static struct sight s;
static struct spread_plan plan;

/* The thin pools differ a little, as real ones do. */
static void add_machine(void)
{
	u32 id = s.nr_machines + 1;

	s.machine[s.nr_machines++] = (struct sight_machine){ .id = id };
	catalog_add(&c, RECORD_MACHINE)->machine = (struct pool_machine){
		.id = id, .space.bytes = (100 + id) * GIB
	};
}

static void begin(u32 machines)
{
	c.nr = 0;
	s = (struct sight){ .self = 1, .upgraded = true };
	while (s.nr_machines < machines)
		add_machine();
}

static void goes_away(u32 id, u64 ms)
{
	s.machine[id - 1] = (struct sight_machine){ id, true, ms };
}

/* Return the volume with all its copies good, or NULL if it is refused. */
static struct pool_volume *create(u32 copies, struct placement where)
{
	struct pool_volume *v, request = {
		.uuid = { c.nr }, .copies = copies, .block_size = 512, .size = 30 * GIB
	};

	sprintf(request.name, "v%u", c.nr);
	if (order_create(&c, &s, &request, &where))
		return NULL;
	v = catalog_volume(&c, request.uuid);
	v->state = VOLUME_READY;
	volume_for_each_place(p, v) {
		p->seen = SEEN_GOOD;
		p->own = OWN_WORKS;
	}
	return v;
}

#define ANY		((struct placement){ 0 })
#define ON(...) \
	((struct placement){ 0, ARRAY_SIZE(((u32[]){ __VA_ARGS__ })), { __VA_ARGS__ } })

/* Between the machines with the most and the fewest copies */
static u32 gap(void)
{
	u32 most = 0, least = ~0U;

	sight_for_each_machine(m, &s) {
		most = max(most, catalog_copies(&c, m->id));
		least = min(least, catalog_copies(&c, m->id));
	}
	return most - least;
}

static u32 balance(void)
{
	spread_plan(&c, &s, &plan);
	c = plan.after;
	return plan.nr_moves;
}

static void test_create(void)
{
	begin(3);
	goes_away(1, HOUR);
	check(create(3, ON(1))->founder != 1, "a majority makes a volume, and has its founder");
	check(!create(2, ON(1)) && !create(4, ANY), "but not half, and not too few machines");
	order_drain(&c, 1, true);
	check(!create(3, ANY), "a drained machine is not waited for");
	begin(4);
	goes_away(1, HOUR);
	check(!volume_wants(create(3, ANY), 1), "a machine that answers comes before one that is away");
	catalog_machine(&c, 2)->profile.sector_size = 4096;
	check(!volume_wants(create(2, (struct placement){ .preferred = 2 }), 2) &&
	      !create(2, ON(2)), "a machine with larger sectors is not chosen");
}

static void test_storm(void)
{
	begin(5);
	create(3, ON(1, 2, 5));
	goes_away(4, HOUR);
	goes_away(5, HOUR);
	check(!pool_in_storm(&s, &c), "a machine that was replaced does not count for a storm");
	create(3, ON(1, 2, 4));
	check(pool_in_storm(&s, &c), "two that went together are a storm, however long ago");
	goes_away(5, 1000);
	check(!pool_in_storm(&s, &c), "two that went one long after the other are none");
}

static void test_slow_begin(void)
{
	static struct memory m;
	struct pool_volume *v;
	struct place *p;

	begin(4);
	v = create(3, ON(1, 2, 3));
	p = volume_place_add(v, 4);
	p->wanted = true;
	memory_watch(&m, &s, &c);
	s.now += 20000;
	p->seen = SEEN_SILENT;
	memory_watch(&m, &s, &c);
	check(!memory_bad_ms(&m, &s, v, p), "a machine gets time to begin a copy");
	s.now += HOUR;
	check(memory_bad_ms(&m, &s, v, p) > HOUR / 2, "but not for ever");
}

static void test_fewer(void)
{
	struct raftblk_config three = { .nr = 3 };
	struct raftblk_super old = { .copies = 1 };
	struct pool pool = { .catalog = &c };
	struct pool_volume *v;

	begin(5);
	v = create(5, ANY);
	for (u32 id = 1; id <= 3; id++)
		goes_away(id, HOUR);
	check(order_copies(&c, &s, v, 2, false).kind == OBSTACLE_BAD_COPY, "a minority gives up no copies");
	s.machine[2].away = false;
	check(order_copies(&c, &s, v, 4, false).kind == OBSTACLE_BAD_COPY && volume_count_wanted(v) == 5,
	      "no bad copy may stay, and a refusal changes nothing");
	volume_user_add(v, 1);
	volume_user_add(v, 3);
	check(!order_copies(&c, &s, v, 2, false).kind && volume_wants(v, 3) && volume_wants(v, 5),
	      "bad copies go first, then the fullest that is not attached");
	for (u32 i = 0; i < three.nr; i++)
		three.member[i].flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	check(rescue_copies(&pool, &old, &three) == 3, "a rescue without a record counts the voters");
	old.uuid[0] = v->uuid[0];
	check(rescue_copies(&pool, &old, &three) == 2, "with a record, it takes that number");
}

static void test_leaving(void)
{
	struct pool_volume *v;

	begin(4);
	v = create(3, ON(1, 2, 3));
	order_move(&c, &s, v, 1, 4, false);
	check(volume_is_moving(&c, &s, v), "balance waits for an earlier move");
	volume_place(v, 4)->seen = SEEN_WAITING;
	check(!volume_is_moving(&c, &s, v), "but not for a copy that waits for a writer");
}

/* All five machines have the snapshot.  Return the new volume. */
static struct pool_volume *roll_back(u32 copies, struct placement where)
{
	struct rollback r = { .uuid = { 100 }, .from = { 101 }, .before = { 101 } };
	struct pool_snapshot snap = { .uuid = { 101 }, .state = SNAPSHOT_GOOD };
	struct pool_volume *old;

	begin(5);
	old = create(copies, where);
	memcpy(r.replaces, old->uuid, sizeof(r.replaces));
	sight_for_each_machine(m, &s)
		snap.taker[snap.nr_takers++] = (struct taker){ m->id, TAKE_HAS, 0 };
	catalog_add(&c, RECORD_SNAPSHOT)->snapshot = snap;
	order_rollback_claim(&c, &r);
	order_rollback(&c, &s, &r);
	return catalog_volume(&c, r.uuid);
}

static void test_rollback(void)
{
	struct pool_volume *v = roll_back(3, ON(3, 4, 5));

	check(volume_wants(v, 3) && volume_wants(v, 4) && volume_wants(v, 5),
	      "a rollback to a time with more copies keeps the present ones");
	check(volume_wants(roll_back(1, ON(2)), 2), "also the only one");
}

static void test_spread(void)
{
	const struct pool_volume *spare;

	begin(5);
	for (u32 i = 0; i < 12; i++)
		create(3, ANY);
	check(gap() <= 1 && !balance(), "twelve claims are even on five machines");
	add_machine();
	check(balance() == 6 && !gap(), "a sixth gets its share with the fewest moves");
	check(!balance() && !plan.nr_held, "a second run moves nothing");

	begin(2);
	for (u32 i = 0; i < 4; i++)
		volume_user_add(create(1, ON(1)), 1);
	spare = create(1, ON(1));
	check(balance() == 2 && volume_wants(spare, 2), "attached copies move too, but last");

	begin(2);
	for (u32 i = 0; i < 6; i++)
		create(1, ON(1 + i % 2))->used = i % 2 ? 0 : 28 * GIB;
	catalog_machine(&c, 1)->space.data = 83;
	catalog_machine(&c, 2)->space.data = 53;
	check(!spread_relieves(&c, &s, 1) && !balance(), "no move fills another thin pool");
	catalog_machine(&c, 2)->space.data = 48;
	check(spread_relieves(&c, &s, 1), "but a warning there is better than a full one here");
	catalog_machine(&c, 2)->space.data = 0;
	check(spread_relieves(&c, &s, 1) && balance() && catalog_machine(&c, 1)->space.data < 70 &&
	      !balance(), "a full thin pool gives data away, although the promises are even");
}

static struct memory memory;

static u64 bad_after(struct pool_volume *v, enum seen seen, u64 ms)
{
	v->place[0].seen = seen;
	memory_watch(&memory, &s, &c);
	s.now += ms;
	memory_watch(&memory, &s, &c);
	return memory_bad_ms(&memory, &s, v, &v->place[0]);
}

static void test_stops_again(void)
{
	struct pool_volume *v;

	begin(4);
	s.now = HOUR;
	v = create(3, ANY);
	bad_after(v, SEEN_BAD, 120000);
	bad_after(v, SEEN_GOOD, 5000);
	check(bad_after(v, SEEN_BAD, 120000) == 240000, "a short good time resets no outage");
	bad_after(v, SEEN_GOOD, HOUR / 6);
	check(bad_after(v, SEEN_BAD, 1000) == 1000, "ten good minutes do");

	memory_fail(&memory, "its leader does not answer", NULL, s.now);
	memory_fail_concerns(&memory, v->uuid);
	memory_watch(&memory, &s, &c);
	check(memory.error[0], "an error about a volume lasts");
	c.nr--;
	memory_watch(&memory, &s, &c);
	check(!memory.error[0], "but ends with the volume");
}

static void lose_block(const struct pool_volume *v, u32 machine)
{
	struct lost_blocks *lost = catalog_machine(&c, machine)->profile.lost;

	memcpy(lost->volume, v->uuid, sizeof(lost->volume));
	lost->nr = 1;
}

static void test_lost_blocks(void)
{
	struct pool_volume *v, before;

	begin(4);
	v = create(3, ON(1, 2, 3));
	lose_block(v, 1);
	lose_block(v, 3);
	before = *v;
	check(!order_copies(&c, &s, v, 1, false).kind && volume_wants(v, 2),
	      "the copy that has all blocks stays");
	*v = before;
	lose_block(v, 2);
	check(order_copies(&c, &s, v, 2, false).kind == OBSTACLE_LOST_BLOCKS &&
	      order_move(&c, &s, v, 1, 4, false).kind == OBSTACLE_LOST_BLOCKS &&
	      !memcmp(v, &before, sizeof(before)), "no copy goes if all have lost blocks");
	check(!order_copies(&c, &s, v, 4, false).kind, "but one more may come");
	*v = before;
	check(!order_move(&c, &s, v, 1, 4, true).kind, "--force lets one go");
	catalog_machine(&c, 4)->profile.disk_fails = true;
	check(machine_unfit_for(&s, &c, 4, &before), "a machine whose disk fails gets no copy");
}

static bool has_room(u32 copies, u64 size, u64 free, u64 used)
{
	struct pool_room room = room_of_pool(&c, &s, copies);

	return room.size == size * GIB && room.free == free * GIB && room.used == used * GIB;
}

static void test_capacity(void)
{
	const struct thin_space spaces[] = {
		{ 1000 * GIB, .data = 3 }, { 100 * GIB, .data = 30 }, { 100 * GIB, .data = 30 },
		{ 100 * GIB, .data = 90 },
	};

	begin(4);
	for (u32 i = 0; i < ARRAY_SIZE(spaces); i++)
		catalog_machine(&c, i + 1)->space = spaces[i];
	check(has_room(1, 1300, 870, 180), "with one copy, all room of the pool counts");
	check(has_room(3, 150, 50, 60), "with three, only what the smaller machines can match");
	check(has_room(5, 0, 0, 36), "with more copies than machines, nothing fits");
	order_drain(&c, 2, true);
	check(has_room(2, 300, 50, 90), "a drained machine has no free room");
}

void test_placement(void)
{
	test_capacity();
	test_stops_again();
	test_lost_blocks();
	test_create();
	test_storm();
	test_slow_begin();
	test_fewer();
	test_leaving();
	test_rollback();
	test_spread();
}
