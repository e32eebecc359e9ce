// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "../cluster/election.h"
#include "../../kernel/core/format/entry.h"
#include "../disk/mounts.h"
#include "../disk/openers.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/json.h"
#include "../lib/kernels.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "../service/fstab.h"
#include "../service/service.h"
#include "catchup.h"
#include "facts.h"
#include "status.h"
#include "status_shards.h"

struct json_object *status_members(struct json_object *vol)
{
	struct json_object *members = j_get(vol, "members");
	char host[ADDRESS_HOST];

	for (size_t k = 0; members && k < json_object_array_length(members); k++) {
		struct json_object *m = json_object_array_get_idx(members, k);

		j_set_str(m, "part", member_part(m));
		j_set_str(m, "host", member_host(m, host));
	}
	return members;
}

void status_describe(struct json_object *vol)
{
	char device[32];

	snprintf(device, sizeof(device), "/dev/raftblk%" PRIu64, j_u64(vol, "minor"));
	j_set_str(vol, "device", device);
	/* The schema promises it, but the module of release 0.1 does not send it. */
	if (!j_get(vol, "writes_once"))
		json_object_object_add(vol, "writes_once", json_object_new_boolean(false));
	status_members(vol);
	status_describe_shards(vol);
}

enum raftblk_grade status_complete(struct json_object *vol)
{
	const char *service = service_state(j_str(vol, "name"));
	struct health health;

	status_describe(vol);
	if (service)
		j_set_str(vol, "service", service);
	health_judge(vol, time(NULL), &health);
	j_set_str(vol, "state", health_name(health.verdict.grade));
	j_set_str(vol, "cause", health_cause(health.verdict.cause));
	json_object_object_add(vol, "spare", json_object_new_int(health.verdict.spare));
	j_set_str(vol, "why", health.why);
	j_set_str(vol, "next", health.next);
	return health.verdict.grade;
}

struct json_object *status_json(struct json_object *volumes)
{
	struct json_object *top = json_object_new_object();

	for (size_t i = 0; i < json_object_array_length(volumes); i++) {
		struct json_object *vol = json_object_array_get_idx(volumes, i), *mounts;

		status_complete(vol);
		mounts = device_mounts(j_str(vol, "device"));
		if (mounts)
			json_object_object_add(vol, "mounts", mounts);
	}
	json_object_object_add(top, "volumes", volumes);
	return top;
}

/**
 * struct unit - a unit that 'raftblk set' knows
 */
struct unit {
	u64 size;
	const char *name;
};

static void hint(const char *fmt, ...) __printf(1, 2);
static void hint(const char *fmt, ...)
{
	va_list ap;

	printf("  %s", color("yellow"));
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	printf("%s\n", color("off"));
}

static const char *format_place(struct json_object *addr, char *text)
{
	struct raftblk_addr a;

	return address_from_json(addr, &a) ? "?" : address_format(&a, text);
}

/* This member was also started on another machine. */
static void show_elsewhere(struct json_object *vol)
{
	char text[ADDRESS_TEXT];
	const char *at = format_place(j_get(vol, "elsewhere"), text);

	hint("The machine at %s runs a copy of this member. The copy was started later, so the volume "
	     "uses the copy, and not this one. If the copy is right, run 'raftblk down %s' and then "
	     "'raftblk wipe %s' here. If you do not, this one starts again at the next boot, and replaces "
	     "the copy. If this one is right, run 'raftblk down %s' and then 'raftblk wipe DEV' on the "
	     "other machine. After that, run 'raftblk down %s' and 'raftblk up %s' here.", at,
	     j_str(vol, "name"), j_str(vol, "path"), j_str(vol, "name"), j_str(vol, "name"),
	     j_str(vol, "path"));
}

/* Members that run on two machines. */
static void show_copies(struct json_object *vol)
{
	struct json_object *members = j_get(vol, "members");
	char one[ADDRESS_TEXT], other[ADDRESS_TEXT];

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);
		struct json_object *at = j_get(m, "runs_at");
		const char *used;

		if (!j_get(m, "copy_at"))
			continue;
		used = format_place(at ? at : j_get(m, "address"), one);
		hint("Node %" PRIu64 " runs on two machines, at %s and at %s. The volume uses the one that "
		     "was started later, at %s. On the wrong machine, run 'raftblk down %s' and then "
		     "'raftblk wipe DEV'; otherwise node %" PRIu64 " starts there again at the next boot.",
		     j_u64(m, "id"), used, format_place(j_get(m, "copy_at"), other), used,
		     j_str(vol, "name"), j_u64(m, "id"));
	}
}

static void show_repairs(struct json_object *vol)
{
	struct json_object *stats = j_get(vol, "stats");
	u64 repaired = j_u64(stats, "repaired"), failed = j_u64(stats, "repair_failed");
	const char *path = j_get(vol, "shards") ? "a shard's copy" : j_str(vol, "path");
	u64 lost = j_u64(vol, "lost_blocks");

	if (j_u64(stats, "metadata_damaged"))
		hint("Since the volume came up, verify has found %" PRIu64 " bad blocks in the metadata of %s, "
		     "and has rewritten %" PRIu64 " of them. Check the disk.",
		     j_u64(stats, "metadata_damaged"), path, j_u64(stats, "metadata_mended"));
	if (repaired)
		hint("Since the volume came up, %" PRIu64 " blocks of 4 KiB of %s were unreadable or out of "
		     "date, and were rewritten with data from other members.", repaired, path);
	if (lost)
		hint("%" PRIu64 " blocks of 4 KiB are missing on this machine: no other member has sent "
		     "them, or %s cannot store them. dmesg says which blocks, and why. Check the disk, "
		     "and start the members that are away. If no member has these blocks, restore the "
		     "files that have them.",
		     lost, path);
	else if (failed)
		hint("%" PRIu64 " blocks of 4 KiB of %s could not be repaired for a while. No block is "
		     "known to be missing now, but the disk may be about to fail, so check it.", failed,
		     path);
}

static void show_boot(struct json_object *vol)
{
	char advice[FSTAB_ADVICE];

	if (fstab_is_wrong(j_str(vol, "name"), j_str(vol, "device"), advice))
		hint("%s", advice);
}

/* Somebody lacks entries that the leader's log no longer has. */
static void show_behind(struct json_object *vol)
{
	u64 leader = j_u64(vol, "leader"), self = j_u64(vol, "node_id");

	if (j_bool(vol, "waits_for_data") && leader == self)
		hint("No running voter with data has all of the newest writes, or can get them from this "
		     "witness, which leads. I/O waits until another voter with data is back, so start one.");
	else if (j_bool(vol, "waits_for_data"))
		hint("This member cannot catch up while node %" PRIu64 " leads, because that is a witness, and "
		     "its log no longer has all the entries that are needed here. I/O waits until a voter "
		     "with data leads, so start the members that are away.", leader);
	if (j_bool(vol, "behind") && !j_get(vol, "catchup") && !j_bool(vol, "waits_for_data"))
		hint("The leader's log does not reach back far enough for this member. So %s.",
		     member_has_flag(member_self(vol), "witness") ? "the log here will begin again at a newer entry" :
		     "this member will copy the changed blocks from other members");
}

static void show_hints(struct json_object *vol)
{
	u64 silent;
	const char *hangs = health_silent_disk(vol, &silent);

	if (j_s64(vol, "fault") == -ENOSPC)
		hint("This member has stopped, because %s has too little space. Enlarge this device or, if "
		     "it is a thin volume, its pool. Then run 'raftblk down %s' and 'raftblk up %s'.",
		     health_failed_disk(vol), j_str(vol, "name"), j_str(vol, "name"));
	if (j_bool(vol, "removed")) {
		hint("This member was removed from the volume. "
		     "If nobody needs the data on its disk, run 'raftblk down %s' and 'raftblk wipe %s'.",
		     j_str(vol, "name"), j_str(vol, "path"));
		return;
	}
	if (j_get(vol, "elsewhere")) {
		show_elsewhere(vol);
		return;
	}
	show_copies(vol);
	if (hangs)
		hint("The disk %s has not answered for %" PRIu64 " s. What is shown here may be just as "
		     "old.", hangs, silent / 1000);
	if (strcmp(j_str(vol, "cause"), health_cause(RAFTBLK_CAUSE_NO_COPY)))
		show_behind(vol);
	/* Without a leader, nobody sends the entries.  The first line says what to do. */
	if (j_bool(vol, "quorum") && j_u64(vol, "proof") >= RAFTBLK_INDEX_MAX)
		hint("This member's disk is an older copy, or has lost writes: it lacks log entries that "
		     "it had before. This member gets them from the other members by itself. Until then it "
		     "cannot become the leader, and votes only for a member that surely has them.");
	else if (j_bool(vol, "quorum") && j_u64(vol, "proof"))
		hint("This member has lost log entries (up to entry %" PRIu64 "). This member gets them "
		     "from the other members by itself. Until then it cannot become the leader, and votes only for "
		     "a member that surely has them.", j_u64(vol, "proof"));
	else if (j_u64(vol, "proof"))
		hint("This member has lost log entries, so it cannot become the leader.");
	if (j_bool(vol, "fenced"))
		hint("Programs that have %s open here may work with old data, so they get errors until "
		     "they close the device. End them, and unmount the volume here.", j_str(vol, "device"));
	show_repairs(vol);
	show_boot(vol);
}

/* Each member that is catching up, with a bar. */
void status_show_catchup(struct json_object *vol)
{
	struct json_object *members = j_get(vol, "members");
	char text[CATCHUP_TEXT];

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);
		struct json_object *catchup = j_get(j_bool(m, "self") ? vol : m, "catchup");

		if (catchup)
			printf("  %s [%s\n", j_str(m, "host"), catchup_text(catchup, text) + 1);
	}
	status_show_copies(vol);
}

static void show_verified(struct json_object *v)
{
	u64 at = time(NULL) - j_u64(v, "ended") / 1000;
	char when[TIME_TEXT];

	if (j_get(v, "shards"))
		printf("  copies of %zu shards", json_object_array_length(j_get(v, "shards")));
	else
		printf("  members");
	printf(" last compared by this machine at %s: %" PRIu64 " blocks differed, %" PRIu64
	       " were repaired%s\n", format_time(at * 1000000000, when), j_u64(v, "differ"),
	       j_u64(v, "mended"), j_u64(v, "in_part") || j_u64(v, "skipped") ?
	       "; not all data of all members was compared" : "");
}

static void show_verify(struct json_object *vol)
{
	struct json_object *v = j_get(vol, "verify");
	u64 done = j_u64(v, "done"), total = j_u64(v, "total");
	char bar[PROGRESS_BAR], a[16], b[16];

	if (v && !j_bool(v, "running") && !j_s64(v, "status"))
		show_verified(v);
	else if (j_bool(v, "running"))
		printf("  comparing members [%s] %3u%%  %s of %s, %" PRIu64 " blocks differ\n",
		       progress_bar(done, total, bar), percent_of(done, total),
		       format_size(done, a), format_size(total, b), j_u64(v, "differ"));
}

/* The first line has to tell the whole truth. */
void status_show_verdict(struct json_object *vol, enum raftblk_grade state)
{
	const char *next = j_str(vol, "next");

	printf("%s%s%s %s%s%s: %s%s%s\n", color("bold"), j_str(vol, "name"), color("off"),
	       color(health_color(state)), health_label(state), color("off"), j_str(vol, "why"),
	       next[0] ? ". Next: " : "", next);
}

static void show_openers(const char *device)
{
	char who[300];

	device_openers(device, who, sizeof(who));
	if (who[0])
		printf("; here: %s", who);
}

/* Store the nodes that have the right to write in @id.  Return how many they are. */
static size_t find_writers(struct json_object *vol, u64 id[RAFTBLK_USER_ROWS])
{
	struct json_object *m;
	size_t nr = 0;

	/* A client knows only the owner, and itself. */
	if (member_is_client(vol)) {
		id[0] = j_u64(vol, "owner") ?: j_u64(vol, "openers") ? j_u64(vol, "node_id") : 0;
		return !!id[0];
	}
	j_for_each(m, j_get(vol, "members"))
		if (member_writes(vol, m) && nr < RAFTBLK_USER_ROWS)
			id[nr++] = j_u64(m, "id");
	j_for_each(m, j_get(vol, "clients"))
		if (member_writes(vol, m) && nr < RAFTBLK_USER_ROWS)
			id[nr++] = j_u64(m, "id");
	return nr;
}

static void show_writers(struct json_object *vol)
{
	u64 id[RAFTBLK_USER_ROWS];
	size_t nr = find_writers(vol, id);
	char name[ADDRESS_HOST];

	printf("%s%sopen for writing", j_bool(vol, "shared") ? "shared, " : "", nr ? "" : "not ");
	for (size_t i = 0; i < nr; i++)
		printf("%s%s", !i ? " on " : i + 1 < nr ? ", " : " and ", member_user(vol, id[i], name));
	/* It does not know what the others do. */
	if (!nr && j_bool(vol, "shared") && (j_bool(vol, "fault") || member_is_client(vol)))
		printf(" here");
}

static void show_device(struct json_object *vol)
{
	struct json_object *mounts = device_mounts(j_str(vol, "device"));
	bool witness = member_has_flag(member_self(vol), "witness");
	char size[16], device[MEMBER_DEVICE];

	member_device(j_str(vol, "name"), j_u64(vol, "minor"), device);
	printf("  %s, %s", device, format_size(j_u64(vol, "size"), size));
	if (j_get(vol, "shards"))
		printf(" in %" PRIu64 " shards", j_u64(vol, "shards"));
	if (member_is_client(vol))
		printf(", as client %s, ", j_str(vol, "client_name"));
	else
		printf("%s on %s, ", witness ? ", witness" : j_get(vol, "shards") ? ", root" : "",
		       j_str(vol, "path"));
	if (j_get(vol, "log_path"))
		printf("log on %s, ", j_str(vol, "log_path"));
	if (j_bool(vol, "writes_once"))
		printf("large writes once, ");
	show_writers(vol);
	for (size_t i = 0; mounts && i < json_object_array_length(mounts); i++)
		printf("%s%s", i ? " and " : ", mounted here on ",
		       json_object_get_string(json_object_array_get_idx(mounts, i)));
	if (j_u64(vol, "openers") && !(mounts && json_object_array_length(mounts)))
		show_openers(device);
	json_object_put(mounts);
	putchar('\n');
	if (witness)
		puts("  this machine is a witness: it votes and keeps the log, but has no data; the volume can "
		     "only be used on members with data");
}

static void show_log(struct json_object *vol)
{
	u64 first = j_u64(vol, "first"), last = j_u64(vol, "last");
	char size[16], entries[64] = "no entries";

	if (first <= last)
		snprintf(entries, sizeof(entries), "entries %" PRIu64 " to %" PRIu64, first, last);
	printf("  %s%s in term %" PRIu64 "; log: %" PRIu64 "%% of %s in use, %s; newest "
	       "entry on this disk: %" PRIu64 ", on a majority: %" PRIu64,
	       color("dim"), j_str(vol, "role"), j_u64(vol, "term"), j_u64(vol, "log_usage"),
	       format_size(j_u64(vol, "log_size"), size), entries, j_u64(vol, "durable"),
	       j_u64(vol, "commit"));
	if (!member_has_flag(member_self(vol), "witness"))
		printf(", in the data area: %" PRIu64, j_u64(vol, "applied"));
	puts(color("off"));
}

static void show_locks(struct json_object *vol)
{
	char name[ADDRESS_HOST];
	struct json_object *l;

	j_for_each(l, j_get(vol, "locks")) {
		u64 id = j_u64(l, "node_id");
		bool known = member_find(vol, id) || id > RAFTBLK_CLIENT_IDS;

		printf("  lock %s is held on %s, with token %" PRIu64 "\n", j_str(l, "name"),
		       known ? member_user(vol, id, name) : "a machine that was removed",
		       j_u64(l, "token"));
	}
}

/* Say nothing if all is as it is by default. */
static void show_exposure(struct json_object *vol)
{
	if (j_get(vol, "encrypt") && !j_bool(vol, "encrypt"))
		printf("  not encrypted; 'raftblk set %s encrypt=on' changes that\n", j_str(vol, "name"));
	else if (features_to_gain(vol) & RAFTBLK_FEATURE_KEYS)
		puts("  until it is upgraded, it also takes connections that are not encrypted, and its "
		     "token cannot end");
}

static void show_upgrade(struct json_object *vol)
{
	char advice[FEATURES_ADVICE];

	if (features_advise(vol, advice))
		printf("  %s\n", advice);
}

static enum raftblk_grade show_volume(struct json_object *vol, bool shards)
{
	enum raftblk_grade state = status_complete(vol);

	status_show_verdict(vol, state);
	show_device(vol);
	status_show_catchup(vol);
	show_verify(vol);
	status_show_members(vol);
	status_show_clients(vol);
	if (shards)
		status_show_shards(vol);
	show_locks(vol);
	if (member_is_client(vol)) {
		show_boot(vol);
		return state;
	}
	/* The log of a root says little about the volume. */
	if (!j_get(vol, "shards"))
		show_log(vol);
	show_upgrade(vol);
	show_exposure(vol);
	show_hints(vol);
	return state;
}

int status_show(struct json_object *volumes, bool shards)
{
	size_t n = json_object_array_length(volumes);
	enum raftblk_grade state, worst = RAFTBLK_GRADE_OK;
	char advice[KERNELS_ADVICE];

	if (!n)
		puts("no volume is up on this machine");
	for (size_t i = 0; i < n; i++) {
		if (i)
			putchar('\n');
		state = show_volume(json_object_array_get_idx(volumes, i), shards);
		worst = max(worst, state);
	}
	if (n && kernels_lack_module(advice))
		hint("%s", advice);
	return health_exit(worst);
}

/* Show a number in the largest unit that leaves it whole; @unit ends with the one of size 1. */
static void format_exact(u64 n, const struct unit *unit, char *out, size_t size)
{
	while (n % unit->size)
		unit++;
	snprintf(out, size, "%" PRIu64 "%s", n / unit->size, n ? unit->name : "");
}

static void show_setting(const char *setting, const char *value, const char *meaning)
{
	char text[48];

	snprintf(text, sizeof(text), "%s=%s", setting, value);
	printf("  %-18s  %s\n", text, meaning);
}

static void show_settings(struct json_object *vol)
{
	static const struct unit time[] = { { 60000, "m" }, { 1000, "s" }, { 1, "ms" } };
	static const struct unit size[] = {
		{ 1ULL << 30, "G" }, { 1 << 20, "M" }, { 1 << 10, "K" }, { 1, "" }
	};
	char value[32];

	printf("%s%s%s, settings that apply to all members\n", color("bold"), j_str(vol, "name"), color("off"));
	format_exact(j_u64(vol, "io_timeout"), time, value, sizeof(value));
	show_setting("io-timeout", value,
		     "requests that wait this long for a majority fail; 0 (default): they never fail");
	show_setting("read-mode", j_bool(vol, "quorum_reads") ? "quorum" : "lease",
		     "lease (default): the leader answers reads alone; quorum: it asks a majority first");
	/* A client is not told how members elect. */
	if (!member_is_client(vol))
		show_setting("election", election_of(vol),
			     "raft (default): the newest log wins; paxos: a candidate fetches what it lacks");
	show_setting("shared", j_bool(vol, "shared") ? "yes" : "no",
		     "no (default): one machine writes at a time; yes: all can, for a cluster filesystem");
	show_setting("encrypt", j_bool(vol, "encrypt") ? "on" : "off",
		     "on (default): members encrypt what they send; off: only for links that you trust");
	if (member_is_client(vol))
		return;
	printf("%s%s%s, settings that apply only to this machine\n", color("bold"), j_str(vol, "name"), color("off"));
	format_exact(j_u64(vol, "rate_min"), size, value, sizeof(value));
	show_setting("rate-min", value,
		     "members that catch up may always read this much per second here (default: 4M)");
	format_exact(j_u64(vol, "rate_max"), size, value, sizeof(value));
	show_setting("rate-max", j_u64(vol, "rate_max") ? value : "none",
		     "members that catch up may never read more than this per second here (default: none)");
}

void status_show_settings(struct json_object *volumes)
{
	for (size_t i = 0; i < json_object_array_length(volumes); i++)
		show_settings(json_object_array_get_idx(volumes, i));
}
