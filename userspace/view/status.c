// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "../../kernel/core/format/entry.h"
#include "../disk/mounts.h"
#include "../disk/openers.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/json.h"
#include "../lib/kernels.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "../module/features.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "../service/fstab.h"
#include "../service/service.h"
#include "catchup.h"
#include "finding.h"
#include "status.h"
#include "status_shards.h"

struct nl_member *status_members(struct nl_volume *vol)
{
	list_for_each(m, vol->members) {
		field_set_text(m, part, member_part(m));
		field_set_text(m, host, NAME_TEXT(vol, m));
	}
	return vol->members;
}

void status_describe(struct nl_volume *vol)
{
	char device[32] = "";

	if (!vol->bare)
		snprintf(device, sizeof(device), "/dev/raftblk%" PRIu64, vol->minor);
	field_set_text(vol, device, device);
	/* The schema promises it, but the module of release 0.1 does not send it. */
	field_add(vol, writes_once);
	status_members(vol);
	status_describe_shards(vol);
}

enum raftblk_grade status_complete(struct nl_volume *vol)
{
	const char *service = vol->bare ? NULL : service_state(vol->name);
	struct health health;

	status_describe(vol);
	if (service)
		field_set_text(vol, service, service);
	health_judge(vol, time(NULL), &health);
	health_store(vol, health.verdict.cause, health.why, health.next);
	field_set(vol, spare, health.verdict.spare);
	return health.verdict.grade;
}

static struct json_object *mounts_of(struct nl_volume *vol)
{
	return vol->bare ? json_object_new_array() : device_mounts(vol->device);
}

struct json_object *status_json(struct nl_volume *volumes)
{
	struct json_object *top = json_object_new_object(), *all = j_array(top, "volumes");
	char advice[KERNELS_ADVICE];

	list_for_each(vol, volumes) {
		struct json_object *j, *mounts;

		status_complete(vol);
		members_use_local_names(vol);
		j = spec_json(vol);
		mounts = mounts_of(vol);
		if (mounts)
			json_object_object_add(j, "mounts", mounts);
		json_object_array_add(all, j);
	}
	if (kernels_lack_module(advice))
		j_set_str(top, "module_missing", advice);
	return top;
}

/**
 * struct unit - a unit that 'raftblk set' knows
 */
struct unit {
	u64 size;
	const char *name;
};

static __printf(1, 2) void hint(const char *fmt, ...)
{
	va_list ap;

	printf("  %s", color("yellow"));
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	printf("%s\n", color("off"));
}

static const char *format_place(const struct nl_address *addr, char *text)
{
	struct raftblk_addr a;

	return address_from_module(addr, &a) ? "?" : address_format(&a, text);
}

/* This member was also started on another machine. */
static void show_elsewhere(struct nl_volume *vol)
{
	char text[ADDRESS_BYTES];
	const char *at = format_place(&vol->elsewhere, text);

	hint("The machine at %s runs a copy of this member. The copy was started later, so the volume "
	     "uses the copy, and not this one. If the copy is right, run 'raftblk down %s' and then "
	     "'raftblk wipe %s' here. If you do not, this one starts again at the next boot, and replaces "
	     "the copy. If this one is right, run 'raftblk down %s' and then 'raftblk wipe DEV' on the "
	     "other machine. After that, run 'raftblk down %s' and 'raftblk up %s' here.", at,
	     vol->name, vol->path, vol->name, vol->name, vol->path);
}

/* Members that run on two machines. */
static void show_copies(struct nl_volume *vol)
{
	char one[ADDRESS_BYTES], other[ADDRESS_BYTES];

	list_for_each(m, vol->members) {
		const char *used;

		if (!m->has.copy_at)
			continue;
		used = format_place(member_address(m), one);
		hint("Node %" PRIu64 " runs on two machines, at %s and at %s. The volume uses the one that "
		     "was started later, at %s. On the wrong machine, run 'raftblk down %s' and then "
		     "'raftblk wipe DEV'; otherwise node %" PRIu64 " starts there again at the next boot.",
		     m->id, used, format_place(&m->copy_at, other), used, vol->name, m->id);
	}
}

static void show_repairs(struct nl_volume *vol)
{
	struct nl_stats *stats = &vol->stats;
	u64 repaired = stats->repaired, failed = stats->repair_failed;
	const char *path = vol->has.shards ? "a shard's copy" : vol->path;
	u64 lost = vol->lost_blocks;

	if (stats->metadata_damaged)
		hint("Since the volume came up, verify has found %" PRIu64 " bad blocks in the metadata of %s, "
		     "and has rewritten %" PRIu64 " of them. Check the disk.",
		     stats->metadata_damaged, path, stats->metadata_mended);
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

static void show_boot(struct nl_volume *vol)
{
	char advice[FSTAB_ADVICE];

	if (!vol->bare && (fstab_is_wrong(vol->name, vol->device, advice) ||
			   (vol->has.pool && fstab_misses_pooled(vol->name, advice))))
		hint("%s", advice);
}

/* Somebody lacks entries that the leader's log no longer has. */
static void show_behind(struct nl_volume *vol)
{
	u64 leader = vol->leader, self = vol->node_id;

	if (vol->waits_for_data && leader == self)
		hint("No running voter with data has all of the newest writes, or can get them from this "
		     "witness, which leads. I/O waits until another voter with data is back, so start one.");
	else if (vol->waits_for_data)
		hint("This member cannot catch up while node %" PRIu64 " leads, because that is a witness, and "
		     "its log no longer has all the entries that are needed here. I/O waits until a voter "
		     "with data leads, so start the members that are away.", leader);
	if (vol->behind && !vol->has.catchup && !vol->waits_for_data)
		hint("The leader's log does not reach back far enough for this member. So %s.",
		     member_has_flag(member_self(vol), RAFTBLK_MEMBER_WITNESS) ?
		     "the log here will begin again at a newer entry" :
		     "this member will copy the changed blocks from other members");
}

static void show_hints(struct nl_volume *vol)
{
	u64 silent;
	const char *hangs = observe_silent_disk(vol, &silent);
	bool superseded = observe_own(vol) == RAFTBLK_COPY_SUPERSEDED;

	/* The pool deals with its copies, and the first line says so. */
	if (vol->has.pool && (own_is(vol, REMOVED) || superseded))
		return;
	if (observe_error(vol) == -ENOSPC && !superseded && !vol->has.pool)
		hint("This member has stopped, because %s has too little space. Enlarge this device or, if "
		     "it is a thin volume, its pool. Then run 'raftblk down %s' and 'raftblk up %s'.",
		     health_failed_disk(vol), vol->name, vol->name);
	if (own_is(vol, REMOVED)) {
		hint("This member was removed from the volume. "
		     "If nobody needs the data on its disk, run 'raftblk down %s' and 'raftblk wipe %s'.",
		     vol->name, vol->path);
		return;
	}
	if (superseded) {
		show_elsewhere(vol);
		return;
	}
	if (!vol->has.pool)
		show_copies(vol);
	if (hangs)
		hint("The disk %s has not answered for %" PRIu64 " s. What is shown here may be just as "
		     "old.", hangs, silent / 1000);
	if (health_stored_cause(vol) != RAFTBLK_CAUSE_NO_COPY)
		show_behind(vol);
	/* Without a leader, nobody sends the entries.  The first line says what to do. */
	if (vol->quorum && vol->proof >= RAFTBLK_INDEX_MAX)
		hint("This member's disk is an older copy, or has lost writes: it lacks log entries that "
		     "it had before. This member gets them from the other members by itself. Until then it "
		     "cannot become the leader, and votes only for a member that surely has them.");
	else if (vol->quorum && vol->proof)
		hint("This member has lost log entries (up to entry %" PRIu64 "). This member gets them "
		     "from the other members by itself. Until then it cannot become the leader, and votes only for "
		     "a member that surely has them.", vol->proof);
	else if (vol->proof)
		hint("This member has lost log entries, so it cannot become the leader.");
	if (vol->fenced)
		hint("Programs that have %s open here may work with old data, so they get errors until "
		     "they close the device. End them, and unmount the volume here.", vol->device);
	show_repairs(vol);
	show_boot(vol);
}

/* Each member that is catching up, with a bar. */
void status_show_catchup(struct nl_volume *vol)
{
	char text[CATCHUP_TEXT];

	list_for_each(m, vol->members) {
		struct nl_catchup shown = m->self ? vol->catchup : m->catchup;

		if (m->self ? vol->has.catchup : m->has.catchup)
			printf("  %s %s\n", m->host,
			       catchup_text(&shown, NODE_TEXT(vol, shown.source), text));
	}
	status_show_copies(vol);
}

static void show_verified(struct nl_verify *v)
{
	u64 at = time(NULL) - v->ended / 1000;

	if (v->shards)
		printf("  copies of %zu shards", list_count(v->shards));
	else
		printf("  members");
	printf(" last compared by this machine at %s: %" PRIu64 " blocks differed, %" PRIu64
	       " were repaired%s\n", TIME_TEXT(at * 1000000000), v->differ,
	       v->mended, v->in_part || v->skipped ?
	       "; not all data of all members was compared" : "");
}

static void show_verify(struct nl_volume *vol)
{
	struct nl_verify *v = &vol->verify;
	u64 done = v->done, total = v->total;
	char bar[PROGRESS_BAR];

	if (vol->has.verify && !v->running && !v->status)
		show_verified(v);
	else if (v->running)
		printf("  comparing members [%s] %3u%%  %s of %s, %" PRIu64 " blocks differ\n",
		       progress_bar(done, total, bar), percent_of(done, total),
		       SIZE_TEXT(done), SIZE_TEXT(total), v->differ);
}

/* The first line has to tell the whole truth. */
void status_show_verdict(struct nl_volume *vol, enum raftblk_grade state)
{
	finding_show_state(vol->name, state, vol->why);
	printf("%s%s\n", vol->next[0] ? ". Next: " : "", vol->next);
}

static void show_openers(const char *device)
{
	char who[300];

	device_openers(device, who, sizeof(who));
	if (who[0])
		printf("; here: %s", who);
}

/* Store the nodes that have the right to write in @id.  Return how many they are. */
static size_t find_writers(struct nl_volume *vol, u64 id[RAFTBLK_USER_ROWS])
{
	size_t nr = 0;

	/* A client knows only the owner, and itself. */
	if (member_is_client(vol)) {
		id[0] = vol->owner ?: vol->openers ? vol->node_id : 0;
		return !!id[0];
	}
	list_for_each(m, vol->members)
		if (member_writes(vol, m) && nr < RAFTBLK_USER_ROWS)
			id[nr++] = m->id;
	list_for_each(client, vol->clients)
		if (client->writes && nr < RAFTBLK_USER_ROWS)
			id[nr++] = client->id;
	return nr;
}

static void show_writers(struct nl_volume *vol)
{
	u64 id[RAFTBLK_USER_ROWS];
	size_t nr = find_writers(vol, id);

	printf("%s%sopen for writing", vol->shared ? "shared, " : "", nr ? "" : "not ");
	for (size_t i = 0; i < nr; i++)
		printf("%s%s", !i ? " on " : i + 1 < nr ? ", " : " and ", USER_TEXT(vol, id[i]));
	/* It does not know what the others do. */
	if (!nr && vol->shared && (own_is(vol, FAILED) || member_is_client(vol)))
		printf(" here");
}

static void show_device(struct nl_volume *vol)
{
	struct json_object *mounts = mounts_of(vol);
	bool witness = member_has_flag(member_self(vol), RAFTBLK_MEMBER_WITNESS);
	char device[MEMBER_DEVICE];

	member_device(vol->name, vol->minor, device);
	printf("  %s, %s", vol->bare ? "no device here" : device, SIZE_TEXT(vol->size));
	if (vol->has.pool)
		printf(" in the pool %s%s", vol->pool, member_is_client(vol) ? "" : ", with a copy");
	if (vol->has.shards)
		printf(" in %" PRIu64 " shards", vol->shards);
	if (member_beside(vol, vol->node_id) != vol->node_id)
		printf(", beside a copy here, ");
	else if (member_is_client(vol) && !member_has_ticket(vol))
		printf(", not from a copy here, ");
	else if (member_is_client(vol))
		printf(", as client %s, ", vol->client_name);
	else
		printf("%s on %s, ", witness ? ", witness" : vol->has.shards ? ", root" : "",
		       vol->path);
	if (vol->has.log_path)
		printf("log on %s, ", vol->log_path);
	if (vol->writes_once)
		printf("large writes once, ");
	show_writers(vol);
	for (size_t i = 0; mounts && i < json_object_array_length(mounts); i++)
		printf("%s%s", i ? " and " : ", mounted here on ",
		       json_object_get_string(json_object_array_get_idx(mounts, i)));
	if (vol->openers && !(mounts && json_object_array_length(mounts)))
		show_openers(device);
	json_object_put(mounts);
	putchar('\n');
	if (witness)
		puts("  this machine is a witness: it votes and keeps the log, but has no data; the volume can "
		     "only be used on members with data");
}

static void show_log(struct nl_volume *vol)
{
	u64 first = vol->first, last = vol->last;
	char entries[64] = "no entries";

	if (first <= last)
		snprintf(entries, sizeof(entries), "entries %" PRIu64 " to %" PRIu64, first, last);
	printf("  %s%s in term %" PRIu64 "; log: %" PRIu64 "%% of %s in use, %s; newest "
	       "entry on this disk: %" PRIu64 ", on a majority: %" PRIu64,
	       color("dim"), spec_word(&spec_role, vol->role), vol->term, vol->log_usage,
	       SIZE_TEXT(vol->log_size), entries, vol->durable, vol->commit);
	if (!member_has_flag(member_self(vol), RAFTBLK_MEMBER_WITNESS))
		printf(", in the data area: %" PRIu64, vol->applied);
	puts(color("off"));
}

static void show_locks(struct nl_volume *vol)
{
	list_for_each(l, vol->locks) {
		u64 id = l->node_id;
		bool known = member_find(vol, id) || id > RAFTBLK_CLIENT_IDS;

		printf("  lock %s is held on %s, with token %" PRIu64 "\n", l->name,
		       known ? USER_TEXT(vol, id) : "a machine that was removed", l->token);
	}
}

/* Say nothing if all is as it is by default. */
static void show_exposure(struct nl_volume *vol)
{
	if (vol->has.encrypt && !vol->encrypt)
		printf("  not encrypted; 'raftblk set %s encrypt=on' changes that\n", vol->name);
	else if (features_to_gain(vol) & RAFTBLK_FEATURE_KEYS)
		puts("  until it is upgraded, it also takes connections that are not encrypted, and its "
		     "token cannot end");
}

static void show_upgrade(struct nl_volume *vol)
{
	char advice[FEATURES_ADVICE];

	if (features_advise(vol, advice))
		printf("  %s\n", advice);
}

static enum raftblk_grade show_volume(struct nl_volume *vol, bool shards)
{
	enum raftblk_grade state = status_complete(vol);

	if (vol->has.pool)
		finding_show(vol->name, state, vol->cause, vol->why, vol->next);
	else
		status_show_verdict(vol, state);
	show_device(vol);
	status_show_catchup(vol);
	show_verify(vol);
	/* A client in a pool learns the members from the first copy that answers. */
	if (vol->members || !vol->has.pool)
		status_show_members(vol);
	status_show_clients(vol);
	if (shards)
		status_show_shards(vol);
	show_locks(vol);
	if (vol->lost_writes)
		hint("%" PRIu64 " cached write%s of this machine may be lost, but none that fsync has "
		     "confirmed.", vol->lost_writes, vol->lost_writes == 1 ? "" : "s");
	if (member_is_client(vol)) {
		show_boot(vol);
		return state;
	}
	/* The log of a root says little about the volume. */
	if (!vol->has.shards)
		show_log(vol);
	if (!vol->has.pool) {
		show_upgrade(vol);
		show_exposure(vol);
	}
	show_hints(vol);
	return state;
}

void status_show_root(struct nl_volume *root)
{
	char advice[FSTAB_ADVICE];

	status_show_catchup(root);
	show_verify(root);
	show_locks(root);
	if (fstab_misses_pooled(NULL, advice))
		hint("%s", advice);
	if (member_is_client(root))
		return;
	show_upgrade(root);
	show_exposure(root);
	show_copies(root);
	show_repairs(root);
}

int status_show(struct nl_volume *volumes, bool shards, status_pool_fn *show_pool)
{
	enum raftblk_grade state, worst = RAFTBLK_GRADE_OK;
	char advice[KERNELS_ADVICE];

	if (!volumes)
		puts("no volume is up on this machine");
	list_for_each(vol, volumes) {
		if (vol != volumes)
			putchar('\n');
		state = vol->is_pool ? show_pool(vol) : show_volume(vol, shards);
		worst = max(worst, state);
	}
	if (volumes && kernels_lack_module(advice))
		hint("%s", advice);
	return health_states[worst].code;
}

/* Show a number in the largest unit that leaves it whole; @unit ends with the one of size 1. */
static void format_exact(u64 n, const struct unit *unit, char *out, size_t size)
{
	while (n % unit->size)
		unit++;
	snprintf(out, size, "%" PRIu64 "%s", n / unit->size, n ? unit->name : "");
}

static void format_ms(u64 ms, char *out, size_t size)
{
	static const struct unit time[] = { { 60000, "m" }, { 1000, "s" }, { 1, "ms" } };

	format_exact(ms, time, out, size);
}

static void show_setting(const char *setting, const char *value, const char *meaning)
{
	printf("  %-18s  %s\n", FORMAT("%s=%s", setting, value), meaning);
}

static void show_encrypt(struct nl_volume *vol)
{
	show_setting("encrypt", vol->encrypt ? "on" : "off",
		     "on (default): members encrypt what they send; off: only for links that you trust");
}

void status_show_settings(struct nl_volume *vol)
{
	static const struct unit size[] = {
		{ 1ULL << 30, "G" }, { 1 << 20, "M" }, { 1 << 10, "K" }, { 1, "" }
	};
	char value[32];

	printf("%s%s%s, settings that apply to all members\n", color("bold"), vol->name, color("off"));
	format_ms(vol->io_timeout, value, sizeof(value));
	show_setting("io-timeout", value,
		     "requests that wait this long for a majority fail; 0 (default): they never fail");
	show_setting("read-mode", vol->quorum_reads ? "quorum" : "lease",
		     "lease (default): the leader answers reads alone; quorum: it asks a majority first");
	/* A client is not told how members elect. */
	if (!member_is_client(vol))
		show_setting("election", spec_word(&spec_election, vol->election),
			     "raft (default): the newest log wins; paxos: a candidate fetches what it lacks");
	show_setting("shared", vol->shared ? "yes" : "no",
		     "no (default): one machine writes at a time; yes: all can, for a cluster filesystem");
	if (!vol->has.pool)
		show_encrypt(vol);
	show_setting("cache", spec_word(&spec_cache_mode, vol->cache),
		     vol->shared && vol->cache == RAFTBLK_CACHE_WRITEBACK ?
		     "suspended while the volume is shared: each write waits for a majority" :
		     "writethrough (default): each write waits for a majority; writeback: only flushes do");
	if (member_is_client(vol))
		return;
	printf("%s%s%s, settings that apply only to this machine\n", color("bold"), vol->name, color("off"));
	format_exact(vol->rate_min, size, value, sizeof(value));
	show_setting("rate-min", value,
		     "members that catch up may always read this much per second here (default: 4M)");
	format_exact(vol->rate_max, size, value, sizeof(value));
	show_setting("rate-max", vol->rate_max ? value : "none",
		     "members that catch up may never read more than this per second here (default: none)");
}

void status_show_pool_settings(struct nl_volume *root, const u64 *replace_after, u32 copies)
{
	char value[32] = "never";

	if (replace_after && *replace_after != ~0ULL)
		format_ms(*replace_after, value, sizeof(value));
	printf("%s%s%s, settings that apply to the whole pool\n", color("bold"), root->name, color("off"));
	show_setting("replace-after", replace_after ? value : "?", !replace_after ?
		     "only root can read this, and only while a majority of the machines answers" :
		     "a copy that has not worked for this long is replaced (default: 30m), or never");
	snprintf(value, sizeof(value), "%u", copies);
	show_setting("copies", replace_after ? value : "?",
		     "a new volume gets this many, unless its user names a number (default: 3)");
	show_encrypt(root);
}
