// SPDX-License-Identifier: GPL-2.0
/* What status says of a pool.  Each test spoils one that is well, and reads the notes. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../../userspace/lib/json.h"
#include "../../../userspace/lib/random.h"
#include "../../../userspace/module/volume.h"
#include "../../../userspace/pool/admin/admin.h"
#include "../../../userspace/pool/plan/choose.h"
#include "../../../userspace/pool/plan/orders.h"
#include "../../../userspace/pool/plan/revise.h"
#include "../../../userspace/pool/status/report.h"
#include "unit.h"

#define GIB	(1ULL << 30)
#define MINUTE	60000

static struct report *r;
static struct pool_volume *db;

/* ---- a pool ---- */

static struct pool_machine *machine(u32 id)
{
	return catalog_machine(r->pool.catalog, id);
}

static void add_machine(u32 id)
{
	struct nl_member *m = field_append(r->pool.root, members, &spec_set_member);
	struct sight *s = r->pool.sight;
	char host[16];

	snprintf(host, sizeof(host), "n%u", id);
	field_set(m, id, id);
	field_set(m, flags, RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW);
	field_set(m, self, id == r->pool.self);
	field_set_text(m, host, host);
	s->machine[s->nr_machines++] = (struct sight_machine){ .id = id };
	catalog_add(r->pool.catalog, RECORD_MACHINE)->machine = (struct pool_machine){
		.id = id, .space = { .bytes = 100 * GIB, .data = 10, .metadata = 5 }
	};
}

static struct pool_volume *add_volume(const char *name)
{
	struct pool_volume *v = &catalog_add(r->pool.catalog, RECORD_VOLUME)->volume;

	*v = (struct pool_volume){
		.uuid = { 0xab, r->pool.catalog->nr }, .state = VOLUME_READY, .copies = 3, .founder = 1,
		.size = 50 * GIB, .wanted_size = 50 * GIB, .used = GIB,
	};
	snprintf(v->name, sizeof(v->name), "%s", name);
	for (u32 id = 1; id <= 3; id++)
		*volume_place_add(v, id) = (struct place){ id, true, true, SEEN_GOOD,
							   .own = OWN_WORKS };
	return v;
}

/* This machine is n1.  The volume db has its copies on n1, n2 and n3. */
static void begin(u32 machines)
{
	report_free(r);
	r = calloc(1, sizeof(*r));
	r->facts.tended = true;
	r->pool = (struct pool){
		.name = "tank", .self = 1, .lock = -1, .root = spec_new(&spec_set_volume),
		.thin = calloc(1, sizeof(struct thin)), .sight = calloc(1, sizeof(struct sight)),
		.catalog = calloc(1, sizeof(struct catalog)),
	};
	r->pool.sight->self = 1;
	strcpy(r->pool.thin->name, "vg0/tank-thin");
	field_set_text(r->pool.root, name, "tank");
	field_set_text(r->pool.root, uuid, "7a");
	field_set_text(r->pool.root, path, "/dev/vg0/tank-root");
	field_set(r->pool.root, is_pool, true);
	field_set(r->pool.root, quorum, true);
	field_set(r->pool.root, node_id, 1);
	field_set(r->pool.root, leader, 1);
	for (u32 id = 1; id <= machines; id++)
		add_machine(id);
	db = add_volume("db");
}

static void goes_away(u32 id, u64 ms)
{
	field_set(member_find(r->pool.root, id), away, ms);
	r->pool.sight->machine[id - 1] = (struct sight_machine){ id, true, ms };
}

static void add_lv(const u8 *uuid, const char *path)
{
	struct lv *lv = &r->pool.thin->lv[r->pool.thin->nr++];

	memcpy(lv->uuid, uuid, sizeof(lv->uuid));
	strcpy(lv->path, path);
}

/* The copy of db on this machine, as the module has it */
static void add_up(enum raftblk_cause cause, const char *why)
{
	struct nl_volume *vol = spec_append(&r->pool.up, &spec_set_volume);
	char uuid[37];

	field_set_text(vol, name, "db");
	field_set_text(vol, pool, "tank");
	field_set_text(vol, uuid, format_uuid(db->uuid, uuid));
	health_store(vol, cause, why, "");
	field_set(vol, bare, true);
}

static void judge_report(void)
{
	struct nl_volume *root = r->pool.root;
	struct health h;

	health_judge(root, 0, &h);
	health_store(root, h.verdict.cause, h.why, h.next);
	report_judge(r);
}

/* The output begins with the first of the @texts, has the others, and none that begins with '!'. */
#define says(what, ...)	check_says(what, (const char *[]){ __VA_ARGS__, NULL })

static void check_says(const char *what, const char *const *texts)
{
	FILE *before = stdout;
	char *all, name[200];
	bool good;
	size_t len;

	judge_report();
	stdout = open_memstream(&all, &len);
	report_print(r);
	fclose(stdout);
	stdout = before;
	good = !strncmp(all, *texts, strlen(*texts));
	while (*++texts)
		good &= **texts == '!' ? !strstr(all, *texts + 1) : !!strstr(all, *texts);
	if (!good)
		fputs(all, stdout);
	snprintf(name, sizeof(name), "pool: %s", what);
	check(good, name);
	free(all);
}

/* ---- tests ---- */

static void test_well(void)
{
	char name[16];

	begin(3);
	volume_user_add(db, 2);
	says("all is well", "tank OK: 3 machines are up; 1 volume, and no copy is missing\n",
	     "  n2       2         up     1       100 GiB    10 %  5 %       50 GiB\n",
	     "  db      50 GiB  1 GiB  3/3     n1, n2, n3  n2        OK\n", "!Next");
	r->pool.catalog->nr--;
	says("it is empty", "tank OK: ", "'raftblk create tank/NAME --size SIZE'");
	for (u32 i = 1; i <= 300; i++) {
		snprintf(name, sizeof(name), "v%u", i);
		volume_place(add_volume(name), 3)->own = OWN_BROKEN;
	}
	says("many volumes have one note, and a row each",
	     "tank DEGRADED: v1, v2, v3 and 297 more: 2 of 3 copies work; the copy on n3 has stopped",
	     "300 of 300 volumes lack a copy", "\n  v1 ", "\n  v300 ");
}

static void test_lost_disk(void)
{
	begin(3);
	machine(2)->space.trouble = THIN_FAILING;
	machine(2)->profile.missing_disk = MISSING_BESIDE_THIN;
	says("a spare disk is lost", "tank DEGRADED: the volume group of n2 lacks a disk", "'vgreduce ",
	     "!--force");
	machine(2)->space.trouble = THIN_BROKEN;
	machine(2)->profile.missing_disk = MISSING_BELOW_THIN;
	says("a thin pool lacks a disk", "tank DEGRADED: ", "--removemissing --force", "!lvconvert");
	db->copies = db->nr_places = 2;
	says("a volume needs that thin pool", "tank DEGRADED: ", "1 volume or snapshot", "!vgreduce");

	begin(3);
	check(volume_loss_without(r->pool.sight, db, 3) == LOSS_NONE, "pool: one disk can be spared");
	volume_place(db, 2)->own = OWN_BROKEN;
	check(volume_loss_without(r->pool.sight, db, 3) == LOSS_MAJORITY, "pool: a second one cannot");
	volume_place(db, 1)->seen = SEEN_ARRIVING;
	check(volume_loss_without(r->pool.sight, db, 3) == LOSS_ALL, "pool: a learner is no other copy");

	begin(3);
	volume_place(db, 3)->machine = 9;
	says("a record still has the replaced machine", "tank DEGRADED: db: 2 of 3 copies work");
	db->nr_places = 1;
	db->place[0].own = OWN_LEADERLESS;
	says("a majority was on replaced disks", "tank STOPPED: ", "'raftblk rescue tank/db' on n1");
}

static void test_away(void)
{
	begin(4);
	goes_away(3, 5 * MINUTE);
	says("a machine is away", "tank DEGRADED: n3 has been away for 5 min, and its copy is replaced in "
	     "25 min; 1 of 1 volume lacks a copy", "'raftblk balance tank --drain n3'", "away for 5 min",
	     "2/3     n1, n2, n3 (away)", "'raftblk member replace tank n3'", "!db:");
	goes_away(3, 40 * MINUTE);
	says("its time is over", "tank DEGRADED: ", "its copy is being replaced");
	machine(4)->space.data = 85;
	says("nobody has room", "tank DEGRADED: ", "no other machine can take its copy",
	     "'raftblk token tank'");
	order_replace_after(r->pool.catalog, REPLACE_NEVER);
	says("copies are never replaced", "tank DEGRADED: ", "because of replace-after=never");

	begin(5);
	goes_away(3, MINUTE);
	goes_away(4, MINUTE);
	says("many are away", "tank DEGRADED: ", "the network may have failed", "!replaced in",
	     "'raftblk member remove tank n4'");
}

static void test_default_copies(void)
{
	begin(3);
	says("no default is set", "tank OK: ", "!new volumes");
	order_default_copies(r->pool.catalog, 2);
	says("a default is set", "tank OK: ", "new volumes get 2 copies");
}

static void test_moving(void)
{
	struct place *next;

	begin(4);
	machine(1)->space.data = 85;
	says("balance would refuse before the upgrade", "tank DEGRADED: ", "!raftblk balance");
	r->pool.sight->upgraded = true;
	says("another machine has room", "tank DEGRADED: ", "'raftblk balance tank' moves");
	volume_place(db, 2)->seen = SEEN_BEHIND;
	says("but the copy has to stay", "tank DEGRADED: ", "!raftblk balance");

	begin(3);
	machine(3)->drained = true;
	says("a drain has no goal", "tank OK: db: the copy on n3 is to move, but no other machine can",
	     "up, drained", "--undrain n3");
	add_machine(4);
	volume_place(db, 3)->wanted = false;
	next = volume_place_add(db, 4);
	next->wanted = true;
	says("a copy is not begun", "tank CATCHING UP: db: n4 is to make a new copy",
	     "raftblk-tend@tank' on n4");
	*next = (struct place){ 4, true, true, SEEN_WAITING, .own = OWN_WORKS };
	says("a drain waits for a writer", "tank CATCHING UP: db: the new copy on n4 is ready, but waits "
	     "while n3 writes to the old one", "n3 (leaving), n4 (waiting)");
	volume_user_add(db, 2);
	volume_user_add(db, 3);
	says("the writer may be another one", "tank CATCHING UP: ", "if this lasts, do so on n2", "!n2 and n3");
	next->seen = SEEN_ARRIVING;
	goes_away(3, 40 * MINUTE);
	says("a rebuild", "tank DEGRADED: n3 has been away", "db: the copy on n4 is catching up");

	begin(4);
	machine(4)->drained = true;
	says("a drain is over", "tank OK: n4 is drained", "'raftblk member remove tank n4'");
}

static void test_in_place(void)
{
	static const enum own steps[] = { OWN_BROKEN, OWN_NONE };

	begin(3);
	volume_place(db, 3)->seen = SEEN_BAD;
	says("only the leader misses a copy, as just after a power cut", "tank DEGRADED: db: 2 of 3",
	     "n3 may have just stopped or started", "!disk", "!another machine", "!no other machine");
	for (u32 i = 0; i < ARRAY_SIZE(steps); i++) {
		volume_place(db, 3)->own = steps[i];
		says("a copy is built again in its place", "tank DEGRADED: db: 2 of 3 copies work",
		     "rebuilds the copy on n3 by itself", "!another machine", "!no other machine");
	}
	machine(3)->space.trouble = THIN_BROKEN;
	says("its thin pool cannot take it", "tank DEGRADED: ", "let another machine join",
	     "!rebuilds");
}

static void test_thin(void)
{
	begin(3);
	machine(1)->space.data = machine(1)->space.metadata = 69;
	says("a thin pool has room", "tank OK: 3 machines", "!lvextend");
	machine(1)->space.data = 70;
	says("it fills", "tank OK: the thin pool of n1 is 70 % full",
	     "'lvextend --size +51200M vg0/tank-thin' on n1", "!poolmetadatasize");
	machine(2)->space.metadata = 80;
	says("its metadata is full", "tank DEGRADED: the metadata of the thin pool of n2 is 80 % full, so "
	     "it gets no new copies", "'lvextend --poolmetadatasize +512M VG/tank-thin' on n2",
	     "n1 is 70 % full");

	begin(3);
	machine(2)->space.trouble = THIN_BROKEN;
	machine(3)->space.trouble = THIN_MISSING;
	machine(1)->space.trouble = THIN_CROWDED;
	strcpy(machine(2)->error, "lvcreate has failed");
	says("thin pools are broken", "tank DEGRADED: the volume group of n1 has no room",
	     "'lvconvert --repair VG/tank-thin'", "n3 has no thin pool",
	     "n2 has lately reported: lvcreate has failed");
}

static void test_full(void)
{
	begin(3);
	machine(2)->space.data = 86;
	machine(2)->profile.usage = (struct thin_usage){
		.vg = "ssd", .growth = 5 * GIB, .copies = 40, .found = { 2, "found-0123abcd" },
	};
	says("what takes the room", "tank DEGRADED: ", "volumes take 40 %, and 46 % is held by 2 found",
	     "'lvextend --size +5120M ssd/tank-thin' on n2", "'lvremove ssd/found-0123abcd' on n2",
	     "fstrim", "!snapshot");
	machine(2)->profile.usage.growth = GIB;
	says("too little is free", "tank DEGRADED: ", "but first 'vgextend ssd DISK'");
	machine(2)->space.data = machine(3)->space.data = 100;
	db->place[1].own = db->place[2].own = OWN_BROKEN;
	says("most copies are full", "tank STOPPED: ", "because its thin pool is full",
	     "make room in the thin pool of n2 and n3", "!fstrim", "!rescue", "!check the disk");
	add_up(RAFTBLK_CAUSE_FAILED, "this member has stopped");
	says("and the one here", "tank FAULT: ", "1 of 1 volume has stopped");
}

static void test_refusing(void)
{
	begin(3);
	machine(2)->space.data = machine(2)->profile.usage.data_limit = 60;
	says("LVM has a threshold", "tank DEGRADED: ", "thin_pool_autoextend_threshold is 60");
	begin(3);
	machine(2)->profile.snapshot_failed = true;
	says("a snapshot has failed", "tank DEGRADED: n2 has failed to make its last snapshot");
	machine(2)->space.trouble = THIN_FAILING;
	says("a copy has failed", "tank DEGRADED: n2 makes no volume");
	machine(2)->profile.usage.lacks_tools = true;
	says("thin_check is missing", "tank DEGRADED: ", "thin-provisioning-tools on n2");
}

static void test_stopped(void)
{
	begin(5);
	goes_away(2, MINUTE);
	goes_away(3, MINUTE);
	says("a volume has no majority", "tank STOPPED: db: no majority, so I/O waits; the copy on n2 and "
	     "on n3 is away; 1 of 1 volume has stopped\n"
	     "  Cause: no-majority\n"
	     "   Next: start n2 and n3\n"
	     "   Next: if the other copies are gone",
	     "'raftblk rescue tank/db' on n1", "1/3");

	begin(3);
	volume_for_each_place(p, db)
		p->own = OWN_LEADERLESS;
	says("a volume has no leader", "tank STOPPED: db: no leader", "'raftblk status tank/db' on n1",
	     "!rescue");
	db->nr_places = db->copies = 1;
	db->place[0].own = OWN_BROKEN;
	says("its only copy has stopped", "tank STOPPED: db: I/O waits; the copy on n1 has stopped",
	     "still has a superblock, 'raftblk rescue tank/db --force' on n1");
	db->place[0].own = OWN_NONE;
	says("its only copy is lost", "tank STOPPED: db: I/O waits; the copy on n1 is lost", "restore a backup");
}

static void test_view(void)
{
	begin(3);
	strcpy(db->name, "view.92def1d2383e.792534448682");
	db->nr_places = db->copies = 1;
	db->place[0].machine = 3;
	volume_user_add(db, 1);
	goes_away(3, MINUTE);
	says("an idle view stops nothing", "tank DEGRADED: ", "!STOPPED", "!I/O waits", "!stopped",
	     "does not work, and Proxmox", "the copy on n3 is away", "--detach --force");
	add_up(RAFTBLK_CAUSE_NO_MAJORITY, "no copy answers");
	field_set(r->pool.up, bare, false);
	says("nor does its device", "tank DEGRADED: ", "!STOPPED");
	field_set(r->pool.up, openers, 1);
	says("a view that is open does", "tank STOPPED: view.", "I/O waits");
}

static void test_unfinished(void)
{
	begin(3);
	db->wanted_size *= 2;
	volume_place(db, 2)->has_room = false;
	says("a resize waits", "tank OK: db: growing to 100 GiB waits for n2");

	begin(3);
	db->state = VOLUME_FOUNDED;
	volume_place(db, 2)->seen = volume_place(db, 3)->seen = SEEN_ABSENT;
	says("a volume is being made", "tank CATCHING UP: db: still being made, which waits for n2 and n3",
	     "'raftblk delete tank/db'", " being made\n");

	begin(3);
	db->state = VOLUME_DELETED;
	db->place[0] = db->place[2];
	db->nr_places = 1;
	goes_away(3, MINUTE);
	says("a deletion waits", "tank DEGRADED: n3 ", " deleted\n",
	     "\n\n   Also: db: deleted, but not yet freed on n3\n   Next: start n3\n");
}

static void test_here(void)
{
	begin(3);
	add_lv(db->uuid, "/dev/vg0/known");
	add_lv((u8[16]){ 1 }, "/dev/vg0/stray");
	says("a stray", "tank OK: /dev/vg0/stray: on this machine, but not in the list", "!vg0/known");
	catalog_add(r->pool.catalog, RECORD_DAMAGED);
	says("a damaged record", "tank DEGRADED: the list of volumes has 1 record that",
	     "'raftblk rescue tank --catalog'", "!no copy is missing");
	r->facts.tended = false;
	r->facts.holder = 2;
	says("no tend, and a holder", "tank DEGRADED: tend does not run",
	     "'systemctl start raftblk-tend@tank'", "a program on n2 has had the list");
	strcpy(r->facts.deviceless[r->facts.nr_deviceless++], "db");
	says("no device", "tank FAULT: db: attached on this machine, but without a device",
	     "'raftblk up tank'");

	begin(3);
	add_up(RAFTBLK_CAUSE_LOST_BLOCKS, "blocks are missing");
	field_set(r->pool.up, quorum, true);
	says("the module knows more", "tank DEGRADED: db: blocks are missing");
}

static void test_dead_device(void)
{
	begin(3);
	add_up(RAFTBLK_CAUSE_REMOVED, "it has left");
	field_set(r->pool.up, removed, true);
	says("a bare copy has left", "tank OK: 3 machines");
	field_set(r->pool.up, bare, false);
	says("a copy has left with its device", "tank FAULT: db: it has left", "Cause: removed");
	db->state = VOLUME_DELETED;
	says("the volume is deleted too", "tank FAULT: db: deleted, and its device");
	r->pool.catalog->nr--;
	says("its record is gone", "tank FAULT: db: it has left");
	r->facts.unread = -EACCES;
	says("any user sees that", "tank FAULT: db: it has left", "!Also: db");
}

static void without_catalog(int err)
{
	begin(3);
	add_up(RAFTBLK_CAUSE_NONE, "");
	r->pool.catalog->nr = 0;
	r->facts.unread = err;
}

static void test_unread(void)
{
	without_catalog(-EACCES);
	says("another user than root", "tank OK: only root can read", "VOLUME HERE", "\n  db ",
	     "!no volume yet");
	without_catalog(-EIO);
	add_lv(db->uuid, "/dev/vg0/known");
	says("the catalog fails", "tank DEGRADED: the list of volumes cannot be read", "!vg0/known");
	without_catalog(-EHOSTUNREACH);
	field_set(r->pool.root, quorum, false);
	goes_away(2, MINUTE);
	goes_away(3, MINUTE);
	says("the root has no majority", "tank STOPPED: no majority of the pool's machines answers (n2 away",
	     "volumes that have a majority of their copies go on", "\n  db ", "!I/O waits");
	field_set(r->pool.root, fault, -EIO);
	says("the root's disk has failed", "tank FAULT: ", "'raftblk balance tank --drain n1'",
	     "'raftblk member replace tank n1'");
}

static void test_service(void)
{
	begin(3);
	add_up(RAFTBLK_CAUSE_NONE, "");
	field_set(r->pool.up, owner_ready, true);
	field_set(r->pool.up, owner_holds, true);
	says("a service has no standby", "tank OK", "no other machine could take the service");
	begin(3);
	add_up(RAFTBLK_CAUSE_NONE, "");
	field_set_text(r->pool.up, service, "waits");
	field_set_text(r->pool.up, client_name, "n1");
	field_set(r->pool.up, bare, false);
	field_set(r->pool.up, features, RAFTBLK_FEATURE_CLIENTS | RAFTBLK_FEATURE_DEVICES);
	field_set(r->pool.up, offered_features, RAFTBLK_FEATURE_CLIENTS);
	says("a standby without a copy needs the upgrade", "tank OK", "'raftblk upgrade tank'");
	begin(3);
	goes_away(3, MINUTE);
	add_up(RAFTBLK_CAUSE_NO_SERVICE, "");
	says("a lost machine does not hide a lost service", "tank DEGRADED", "the service runs nowhere");
	field_set(r->pool.up, owner_holds, true);
	field_set(r->pool.up, owner_ready, false);
	says("a machine is starting the service", "tank DEGRADED", "nowhere, which is normal");
}

static void test_own_work(void)
{
	begin(4);
	machine(2)->profile.lost[0] = (struct lost_blocks){ { 0xab, db->uuid[1] }, 2, 8192 };
	says("another machine has lost blocks", "tank DEGRADED: db: the copy on n2 has lost 2 blocks of "
	     "4 KiB, from byte 8192 on", "!--force");

	begin(4);
	machine(4)->profile.disk_fails = true;
	says("a disk fails below a machine without copies", "tank DEGRADED: the disk below the thin pool "
	     "of n4 gives errors", "--drain n4");

	begin(3);
	db->used = 60 * GIB;
	machine(3)->space.data = 40;
	*volume_place(db, 3) = (struct place){ 3, true, false, SEEN_BAD, .own = OWN_NONE };
	says("a rebuild does not fit", "tank DEGRADED: ", "no room to build this copy again", "lvextend",
	     "!by itself");
}

static void test_repairs(void)
{
	begin(3);
	machine(2)->profile.repaired = POOL_WARN_REPAIRS - 1;
	says("a machine has repaired a few blocks", "tank OK: ", "up, 19 blocks repaired", "!failing");
	machine(2)->profile.repaired++;
	says("it has repaired many", "tank OK: ", "n2 has had to repair 20 blocks", "--drain n2");
}

/* n1 leads db, and has compared its copies on @day. */
static u16 compared_after(u16 day, bool equal)
{
	static struct memory memory;
	struct sight *s = r->pool.sight;

	s->today = 1000;
	s->knows_copies = true;
	s->nr_copies = 1;
	s->copy[0] = (struct sight_copy){
		.state = COPY_UP, .leads = true, .verified = equal, .verified_day = day,
	};
	memcpy(s->copy[0].uuid, db->uuid, sizeof(db->uuid));
	catalog_revise(r->pool.catalog, s, &memory);
	return db->compared;
}

static void test_compared(void)
{
	begin(3);
	check(!compared_after(990, false), "pool: a comparison that was not whole does not count");
	check(compared_after(990, true) == 990, "pool: the leader notes the day of a comparison");
	check(compared_after(980, true) == 990, "pool: an older one of a new leader does not count");
	db->compared = 2000;
	check(compared_after(999, true) == 999, "pool: a day from a wrong clock does not stay");
}

static void test_witness_lacks_room(void)
{
	begin(3);
	db->copies = 2;
	db->log_bytes = 64 << 20;
	*volume_place(db, 3) = (struct place){ 3, true, false, SEEN_BAD, .own = OWN_NONE };
	catalog_note_witness(r->pool.catalog, 3);
	says("a witness has lost its log, and has no room for another", "tank DEGRADED: ",
	     "n3 has no room for its witness", "vgextend");
}

static void test_copying(void)
{
	begin(4);
	db->copies = 2;
	*volume_place_add(db, 4) = (struct place){ 4, true, true, SEEN_ARRIVING, .own = OWN_WORKS };
	catalog_note_witness(r->pool.catalog, 3);
	volume_place(db, 1)->seen = SEEN_BAD;
	check(pool_is_copying(&r->pool), "pool: a drain waits while a new copy has a source");
	volume_place(db, 2)->seen = SEEN_BEHIND;
	check(!pool_is_copying(&r->pool), "pool: but not while only the witness has all writes");
}

/* The witness was to move from n3, which is drained, to n4.  n4 has died before it has begun. */
static void test_witness_stays(void)
{
	static struct memory memory;
	struct sight *s;

	begin(4);
	s = r->pool.sight;
	db->copies = 2;
	volume_place(db, 3)->wanted = false;
	volume_place_add(db, 4)->wanted = true;
	catalog_note_witness(r->pool.catalog, 3);
	catalog_note_witness(r->pool.catalog, 4);
	machine(3)->drained = true;
	s->knows_copies = true;
	s->nr_copies = 1;
	s->copy[0] = (struct sight_copy){ .state = COPY_UP, .leads = true, .group = { 3, {
		{ 1, 1, 0, SEEN_GOOD }, { 2, 2, 0, SEEN_GOOD }, { 3, 3, 0, SEEN_GOOD, true } } } };
	memcpy(s->copy[0].uuid, db->uuid, sizeof(db->uuid));
	for (u64 minute = 1; minute <= 60; minute++) {
		s->now = minute * MINUTE;
		goes_away(4, s->now);
		memory_watch(&memory, s, r->pool.catalog);
		catalog_revise(r->pool.catalog, s, &memory);
		if (minute == 10)
			check(volume_wants(db, 4), "pool: a witness's move waits for its new machine");
	}
	check(volume_wants(db, 3) && !volume_wants(db, 4), "pool: if that stays away, the old one stays");
}

void test_report(void)
{
	test_witness_lacks_room();
	test_copying();
	test_witness_stays();
	test_repairs();
	test_compared();
	test_own_work();
	test_well();
	test_away();
	test_lost_disk();
	test_moving();
	test_in_place();
	test_thin();
	test_full();
	test_refusing();
	test_stopped();
	test_view();
	test_unfinished();
	test_here();
	test_dead_device();
	test_service();
	test_default_copies();
	test_unread();
	report_free(r);
	r = NULL;
}

int show_pool(const char *how)
{
	begin(3);
	volume_user_add(db, 2);
	order_replace_after(r->pool.catalog, REPLACE_NEVER);
	goes_away(3, MINUTE);
	machine(2)->space.data = 75;
	add_volume("db")->state = VOLUME_DELETED;
	judge_report();
	if (!strcmp(how, "metrics"))
		report_metrics(&r, 1);
	else
		j_print(report_json(r));
	return 0;
}
