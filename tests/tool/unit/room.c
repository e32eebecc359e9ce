// SPDX-License-Identifier: GPL-2.0
/* What takes a thin pool's room, and what a nearly full one still takes. */
#include <string.h>

#include "../../../userspace/disk/layout.h"
#include "../../../userspace/pool/catalog/usage.h"
#include "../../../userspace/pool/plan/orders.h"
#include "../../../userspace/pool/plan/snapshot.h"
#include "unit.h"

#define THIN(name, ...)	{ .path = "/dev/vg/" name, .thin = "/dev/vg/thin", __VA_ARGS__ }

static struct catalog c;
static struct sight s = { .self = 1, .nr_machines = 2, .machine = { { .id = 1 }, { .id = 2 } } };
static struct pool_machine *n1, *n2;
static struct pool_snapshot *old;

static void test_usage(void)
{
	struct lv lv[] = {
		{ .path = "/dev/vg/thin", .bytes = 100 * MIB, .metadata_bytes = 4 * MIB,
		  .data_percent = 90, .vg = { .name = "vg", .extent = 4 * MIB, .free = 20 * MIB } },
		THIN("db", .kind = LV_COPY, .bytes = 80 * MIB, .data_percent = 50),
		THIN("raftblk_backup_0123abcd", .kind = LV_BACKUP, .bytes = 80 * MIB, .data_percent = 50),
		THIN("found-0123abcd"),
		THIN("found-treasure", .bytes = 10 * MIB, .data_percent = 100),
		{ .path = "/dev/vg/found-11111111", .thin = "/dev/vg/other" },
		THIN("clone", .kind = LV_COPY, .bytes = 80 * MIB, .data_percent = 100),
	};
	struct lvm_listing l = { .nr = ARRAY_SIZE(lv) - 1, .lv = lv };
	struct thin_usage u = usage_of(&l, lv, 100);

	check(u.copies == 40 && u.foreign == 10 && u.backups.nr == 1, "room: what takes it");
	check(u.found.nr == 1 && !strcmp(u.found.first, "found-0123abcd"),
	      "room: a similar name or another thin pool has no found data");
	check(u.growth == 8 * MIB, "room: it grows by whole extents");
	check(u.metadata_limit == 75, "room: LVM keeps a quarter of small metadata");
	l.nr++;
	check(usage_of(&l, lv, 100).copies == 80, "room: clones take no more than is used");
}

/* Both machines are 86 % full, and have db and one snapshot of its series. */
static void begin(void)
{
	memset(&c, 0, sizeof(c));
	n1 = &catalog_add(&c, RECORD_MACHINE)->machine;
	n2 = &catalog_add(&c, RECORD_MACHINE)->machine;
	*n1 = (struct pool_machine){ .id = 1, .space = { .bytes = 1000 * MIB, .data = 86 } };
	*n2 = (struct pool_machine){ .id = 2, .space = n1->space };
	catalog_add(&c, RECORD_VOLUME)->volume = (struct pool_volume){
		.name = "db", .uuid = { 1 }, .state = VOLUME_READY, .log_bytes = 64 * MIB,
		.nr_places = 2, .place = { { 1, .seen = SEEN_GOOD }, { 2, .seen = SEEN_GOOD } },
	};
	old = &catalog_add(&c, RECORD_SNAPSHOT)->snapshot;
	*old = (struct pool_snapshot){
		.volume = "db", .name = "auto-1", .series = 4, .uuid = { 2 }, .state = SNAPSHOT_GOOD,
		.log_bytes = 64 * MIB, .nr_takers = 2, .taker = { { 1, TAKE_HAS }, { 2, TAKE_HAS } },
	};
}

/* How many machines would take the next snapshot? */
static u32 takers(u32 keep, bool rollback)
{
	struct pool_snapshot next = { "db", "auto-2", .series = keep ? 4 : 0, .uuid = { 3 } };
	struct snapshot_purpose purpose = { .keep.last = keep, .rollback = rollback };

	if (order_snapshot(&c, &s, &next, purpose))
		return 0;
	return c.record[--c.nr].snapshot.nr_takers;
}

/* The same an hour after the last one, if @hours are kept */
static u32 takers_by_age(u32 hours)
{
	struct pool_snapshot next = {
		"db", "auto-2", .series = 4, .uuid = { 3 }, .time = 3600 * 1000000000ULL,
	};
	struct snapshot_purpose purpose = { .keep.periods[HOURLY] = hours };

	return order_snapshot(&c, &s, &next, purpose) ? 0 : c.record[--c.nr].snapshot.nr_takers;
}

/* Which machine would get a clone that is made on n1? */
static u32 cloner(void)
{
	struct pool_volume v = { .name = "new", .uuid = { 4 }, .from = { 2 }, .copies = 1 };

	if (order_clone(&c, &s, &v, &(struct placement){ .preferred = 1 }))
		return 0;
	return c.record[--c.nr].volume.cloner[0];
}

void test_room(void)
{
	test_usage();
	begin();
	check(!takers(0, false) && !takers(2, false), "room: no further snapshot above the limit");
	check(takers(1, false) == 2, "room: but a series goes on");
	check(takers_by_age(1) == 2 && !takers_by_age(2), "room: also by age, if one expires");
	check(takers(0, true) == 2 && snapshot_cloners(&c, &s, old) == 2, "room: a rollback too");
	check(cloner() == 1, "room: and a clone");
	catalog_named(&c, "db")->nr_cloners = 1;
	catalog_named(&c, "db")->place[0].wanted = true;
	n1->space.data = 90;
	check(cloner() == 2, "room: the log of an earlier clone counts");
	old->large = LARGE_ONCE;
	check(!cloner(), "room: so do spare slots");
	old->nr_takers = 1;
	check(takers(1, false) == 1, "room: a series does not begin on another full machine");

	begin();
	n2->space.data = 79;
	check(cloner() == 2, "room: a clone avoids the fuller machine");
	n2->profile.usage.data_limit = 70;
	check(cloner() == 1 && machine_unfit(&s, &c, 2, 0) == UNFIT_FULL,
	      "room: a machine whose LVM would refuse is not chosen");
	n1->profile.usage.lacks_tools = true;
	check(machine_unfit(&s, &c, 1, 0) == UNFIT_TROUBLE, "room: nor is one without thin_check");

	begin();
	n1->space.data = 93;
	n2->space.metadata = 80;
	check(!takers(1, false) && !takers(0, true) && !cloner(),
	      "room: the log has to fit, and the metadata keeps its limit");
}
