// SPDX-License-Identifier: GPL-2.0
/* A series of snapshots under --keep by age, with good clocks and wrong ones. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "../../../userspace/pool/plan/orders.h"
#include "../../../userspace/pool/plan/snapshot.h"
#include "unit.h"

#define HOUR	3600LL
#define DAY	(24 * HOUR)
#define START	1704067200LL		/* Monday, 1 January 2024 */
#define NOW	(START + 400 * DAY + 5 * HOUR)

static const struct retention keep = { .periods = { 6, 7, 4, 12 } };
static struct catalog c, before, usual;
static u32 taken;

static struct pool_snapshot *add(const char *name, u8 series, s64 time)
{
	struct pool_snapshot snap = {
		.volume = "db", .series = series, .time = time * 1000000000,
		.nr_takers = 1, .taker = { { 1, TAKE_HAS } },
	};

	snprintf(snap.name, sizeof(snap.name), "%s-%u", name, ++taken);
	memcpy(snap.uuid, &taken, sizeof(taken));
	snapshot_imagine(&c, &snap);
	return catalog_snapshot(&c, snap.uuid);
}

static void take(s64 time)
{
	order_snapshot_prune_by_age(&c, add("auto", 4, time), &keep);
	catalog_for_each(r, &c, RECORD_SNAPSHOT)
		if (r->snapshot.state == SNAPSHOT_DELETED)
			r->kind = RECORD_FREE;
}

static struct pool_snapshot *of_time(s64 time)
{
	catalog_for_each(r, &c, RECORD_SNAPSHOT)
		if (r->snapshot.series == 4 && r->snapshot.time == time * 1000000000ULL)
			return &r->snapshot;
	return NULL;
}

static bool is_named(time_t time)
{
	const struct tm *tm = gmtime(&time);

	return time > NOW - 6 * HOUR ||
	       (!tm->tm_hour && (time > NOW - 7 * DAY ||
				 (tm->tm_wday == 1 && time > NOW - 28 * DAY) ||
				 (tm->tm_mday == 1 && time > NOW - 360 * DAY)));
}

/* Is each snapshot from before still there, if it is in @other? */
static bool has_all_of(const struct catalog *other)
{
	catalog_for_each(r, other, RECORD_SNAPSHOT)
		if (catalog_snapshot(&before, r->snapshot.uuid) &&
		    !catalog_snapshot(&c, r->snapshot.uuid))
			return false;
	return true;
}

static void test_wrong_clocks(void)
{
	static const s64 errors[] = {
		3 * HOUR, DAY, 9 * DAY, 30 * DAY, 9000 * DAY, -DAY, -9000 * DAY,
	};
	bool once = true, for_good = true, in_turn = true, late = true;

	before = c;
	for (int hour = 1; hour <= 48; hour++)
		take(NOW + hour * HOUR);
	usual = c;
	for (size_t i = 0; i < ARRAY_SIZE(errors); i++) {
		c = before;
		take(NOW + HOUR + errors[i]);
		once &= has_all_of(&before);
	}
	for (s64 error = -9000 * DAY; error <= 9000 * DAY; error += 18000 * DAY) {
		c = before;
		for (int hour = 1; hour <= 48; hour++)
			take(NOW + hour * HOUR + error);
		for_good &= has_all_of(&usual);
		take(NOW + 49 * HOUR);
		take(NOW + 50 * HOUR);
		late &= !!of_time(NOW + 48 * HOUR + error);
		c = before;
		for (int hour = 1; hour <= 48; hour++) {
			take(NOW + hour * HOUR + error);
			take(NOW + hour * HOUR);
		}
		in_turn &= has_all_of(&usual);
	}
	check(once, "one snapshot with a wrong time deletes none");
	check(for_good, "a clock that stays wrong deletes no more than a good one");
	check(late, "its snapshots stay when it is set right");
	check(in_turn, "two machines whose clocks differ delete no more either");
	c = before;
}

static void test_doubts(void)
{
	struct pool_snapshot *newest;

	take(NOW + 19 * HOUR);
	of_time(NOW + 19 * HOUR)->nr_takers = 0;
	for (int hour = 20; hour < 40; hour++)
		take(NOW + hour * HOUR);
	check(of_time(NOW + 20 * HOUR), "a lost snapshot does not stand for its day");
	before = c;
	newest = add("auto", 4, NOW + 40 * HOUR);
	newest->state = SNAPSHOT_DELETED;
	order_snapshot_prune_by_age(&c, newest, &keep);
	check(of_time(NOW + 34 * HOUR)->state == SNAPSHOT_GOOD, "one that was deleted displaces none");
}

static int order(s64 time, u32 last)
{
	static const struct sight s = { .nr_machines = 1, .machine = { { .id = 1 } } };
	struct pool_snapshot wish = {
		.volume = "db", .name = "auto-new", .series = 4, .uuid = { [15] = 1 },
		.time = time * 1000000000,
	};

	usual = c;
	return order_snapshot(&usual, &s, &wish, (struct snapshot_purpose){
		.keep.last = last, .every = HOUR, .scheduled = true });
}

static void begin_with_volume(void)
{
	memset(&c, 0, sizeof(c));
	catalog_add(&c, RECORD_MACHINE)->machine =
		(struct pool_machine){ .id = 1, .space.bytes = 1ULL << 40 };
	catalog_add(&c, RECORD_VOLUME)->volume = (struct pool_volume){
		.name = "db", .state = VOLUME_READY, .nr_places = 1,
		.place = { { 1, .seen = SEEN_GOOD } },
	};
}

static void test_timer(void)
{
	begin_with_volume();
	add("auto", 4, NOW);
	add("auto", 4, NOW + 9000 * DAY);
	add("auto", 0, NOW + HOUR);
	check(order(NOW + HOUR - 1, 9) == -EALREADY, "a timer takes one snapshot in a period");
	check(!order(NOW + HOUR, 9), "and one in the next, whatever a person has taken");
	while (c.nr <= CATALOG_RECORDS * 3 / 4)
		add("other", 0, NOW);
	check(order(NOW + HOUR, 9) == -EDQUOT, "it leaves a quarter of the catalog");
	check(!order(NOW + HOUR, 2), "but goes on if it deletes one each time");
}

/* Return the result of the last order that was given. */
static int delete_volume(const struct pool_volume *v)
{
	return order_prepare_delete(&c, v->uuid, NULL, 0) ?: order_delete(&c, v->uuid, NULL, 0);
}

static void test_deletion(void)
{
	struct pool_snapshot *timers, *other, *elsewhere;
	struct pool_volume *v, *clone;

	begin_with_volume();
	v = catalog_named(&c, "db");
	order(NOW, 9);
	c = usual;
	timers = snapshot_named(&c, "db", "auto-new");
	timers->state = SNAPSHOT_GOOD;
	elsewhere = add("auto", 4, NOW);
	strcpy(elsewhere->volume, "wal");
	elsewhere->scheduled = true;
	other = add("auto", 4, NOW);
	check(delete_volume(v) == -ENOTEMPTY && timers->state == SNAPSHOT_GOOD,
	      "a snapshot of another timer keeps the volume, and those of the pool's timer");
	other->state = SNAPSHOT_DELETED;
	volume_user_add(v, 7);
	check(delete_volume(v) == -EBUSY && timers->state == SNAPSHOT_GOOD, "so does a new user");
	volume_user_remove(v, 7);
	clone = &catalog_add(&c, RECORD_VOLUME)->volume;
	*clone = (struct pool_volume){ .name = "clone", .uuid = { 9 }, .nr_cloners = 1 };
	memcpy(clone->from, timers->uuid, sizeof(clone->from));
	check(delete_volume(v) == -ENOTEMPTY && timers->state == SNAPSHOT_GOOD,
	      "so does a clone that is being made");
	clone->state = VOLUME_READY;
	check(order_delete(&c, v->uuid, NULL, 0) == -ENOTEMPTY, "no snapshot outlives its volume");
	check(!delete_volume(v) && timers->state == SNAPSHOT_DELETED && v->state == VOLUME_DELETED,
	      "the snapshots of the pool's timer go with their volume");
	check(elsewhere->state == SNAPSHOT_GOOD, "but not those of another volume");
}

void test_retention(void)
{
	const struct pool_snapshot *by_hand, *other;
	bool exact = true;

	setenv("TZ", "UTC", 1);
	tzset();
	catalog_add(&c, RECORD_VOLUME)->volume = (struct pool_volume){ .name = "db" };
	by_hand = add("auto", 0, START);
	other = add("autumn", 6, START);
	for (s64 time = START; time <= NOW; time += HOUR)
		take(time);
	for (s64 time = START; time <= NOW; time += HOUR)
		exact &= !!of_time(time) == is_named(time);
	check(exact, "after 400 days, the snapshots are those that the retention names");
	check(!strcmp(by_hand->name, "auto-1") && by_hand->state == SNAPSHOT_GOOD &&
	      !strcmp(other->name, "autumn-2") && other->state == SNAPSHOT_GOOD,
	      "those of a person and of another series stay");
	test_wrong_clocks();
	test_doubts();
	test_timer();
	test_deletion();
}
