// SPDX-License-Identifier: GPL-2.0
/* set: change settings of a volume or of this member. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../kernel/core/raft/raft.h"
#include "../cluster/access.h"
#include "../cluster/ask.h"
#include "../cluster/cache.h"
#include "../cluster/election.h"
#include "../cluster/keys.h"
#include "../cluster/tune.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../module/command.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "../service/service.h"
#include "args.h"
#include "verbs.h"

/* In ms.  With less, requests may fail at each election. */
#define IO_TIMEOUT_MIN	(2 * RAFT_ELECTION_NS / RAFTBLK_NSEC_PER_MSEC)
#define IO_TIMEOUT_MAX	(RAFTBLK_QUORUM_READS - 1)	/* what a configuration can store */
#define REPLACE_AFTER_MIN_MS	10000

/* rate-min=SIZE, rate-max=SIZE or rate-max=none */
static int put_rate(struct nl_settings *s, const char *setting)
{
	bool max = setting[6] == 'a';
	const char *text = setting + 9;
	u64 rate = 0;

	if ((!max || strcmp(text, "none")) && (parse_rate(text, &rate) || !rate))
		return fail(EXIT_USAGE, "'%s': give the bytes per second, as in 500K or 10M; 0 is not "
			    "possible%s", setting, max ? ", but 'none' removes the limit" : "");
	if (max) {
		s->has_rate_max = true;
		s->rate_max = rate;
	} else {
		s->has_rate_min = true;
		s->rate_min = rate;
	}
	return EXIT_OK;
}

/* Say so where a timeout may not do what was meant. */
static void warn_of_timeout(const char *setting, u32 ms, bool bare)
{
	if (ms && bare)
		fprintf(stderr, "'%s': a number without a unit means milliseconds; for seconds, add an s\n",
			setting);
	if (ms && ms < IO_TIMEOUT_MIN)
		fprintf(stderr, "'%s': I/O may wait %llu ms for a new leader, so with this timeout it may "
			"fail at any election, on every member\n", setting, IO_TIMEOUT_MIN);
	if (ms > IO_TIMEOUT_MAX)
		fprintf(stderr, "'%s': the longest timeout is used instead, which is 24 days and 20 hours\n",
			setting);
}

static int put_timeout(struct nl_settings *s, const char *setting)
{
	const char *text = strchr(setting, '=') + 1;
	u32 ms;

	if (parse_duration(text, &ms))
		return fail(EXIT_USAGE, "'%s': a time looks like 30s or 5m; 0 means forever", setting);
	warn_of_timeout(setting, ms, !duration_has_unit(text));
	s->has_io_timeout = true;
	s->io_timeout_ms = min(ms, IO_TIMEOUT_MAX);
	return EXIT_OK;
}

static int put_setting(struct nl_settings *s, const char *setting)
{
	if (!strncmp(setting, "rate-min=", 9) || !strncmp(setting, "rate-max=", 9))
		return put_rate(s, setting);
	if (!strncmp(setting, "io-timeout=", 11))
		return put_timeout(s, setting);
	if (strcmp(setting, "read-mode=lease") && strcmp(setting, "read-mode=quorum"))
		return fail(EXIT_USAGE, "unknown setting '%s'; the settings are io-timeout=TIME, "
			    "read-mode=lease or read-mode=quorum, election=raft or election=paxos, "
			    "shared=yes or shared=no, encrypt=on or encrypt=off, cache=writethrough or "
			    "cache=writeback, rate-min=SIZE, rate-max=SIZE, and for a pool replace-after=TIME, "
			    "and for it or its volumes copies=N", setting);
	s->has_read_mode = true;
	s->quorum_reads = !strcmp(setting, "read-mode=quorum");
	return EXIT_OK;
}

static int parse_replace_after(const char *text, u64 *ms)
{
	u32 given;

	*ms = REPLACE_NEVER;
	if (!strcmp(text, "never"))
		return EXIT_OK;
	if (!duration_has_unit(text) || parse_duration(text, &given) ||
	    given < REPLACE_AFTER_MIN_MS)
		return fail(EXIT_USAGE, "replace-after is 'never', or a time from 10s to 49 days, such as "
			    "30min or 2h; not '%s'", text);
	*ms = given;
	return EXIT_OK;
}

static int unnamed_set(const struct args *a)
{
	return strchr(a->pos[0], '=') ? 0 : -1;
}

static bool sets_copies(const struct args *a)
{
	for (int i = 1; i < a->nr_pos; i++)
		if (!strncmp(a->pos[i], "copies=", 7))
			return true;
	return false;
}

static int set_copies(struct target *t, const struct args *a)
{
	confirm_fn *confirm = a->opt[OPT_YES] ? confirm_unasked : confirm_name;
	struct pool_volume v;
	u32 copies;

	if (a->nr_pos > 2)
		return fail(EXIT_USAGE, "copies goes with no other setting; set the others by themselves");
	copies = args_count("copies", a->pos[1] + 7, POOL_MACHINES);
	if (!copies)
		return EXIT_USAGE;
	if (t->kind == TARGET_POOL)
		return target_open_pool(t) ?: pool_check_member(t->pool) ?:
		       pool_set_copies(t->pool, copies, a->opt[OPT_ALL], a->opt[OPT_FORCE],
				       confirm);
	if (t->kind != TARGET_POOLED)
		return fail(REFUSED(UNSUPPORTED), "copies is for a volume in a pool, or for a pool that is up "
			    "here; name one as POOL/NAME or POOL");
	return target_open_pool(t) ?: pool_check_member(t->pool) ?:
	       pool_find_volume(t->pool, t->name, &v) ?:
	       pooled_set_copies(t->pool, &v, copies, a->opt[OPT_FORCE], confirm);
}

static int set_timeout(const struct target *t, const struct group *device, u32 ms)
{
	return nl_fail(t->nl, t->name, nl_set(t->nl, device, &(struct nl_settings){
		.has_io_timeout = true, .io_timeout_ms = ms }));
}

/* Only a copy can store settings, so that becomes the target.  The device must not wait for it. */
static int tune_client(struct target *t, const struct nl_settings *s)
{
	struct group device = t->group;
	u32 before = t->vol->io_timeout;
	int ret;

	target_prefer_copy(t);
	if (member_is_client(t->vol))
		return fail(REFUSED(UNSUPPORTED), "%s: set that on a machine with a copy; 'raftblk status %s' lists them",
			    t->vol->name, t->vol->name);
	if (!s->has_io_timeout)
		return tune_volume(t, s);
	ret = set_timeout(t, &device, s->io_timeout_ms) ?: tune_volume(t, s);
	if (tune_was_refused(ret))
		set_timeout(t, &device, before);
	return ret;
}

/* The leader knows only of an export that runs, and only from release 0.5 on. */
static int refuse_if_exported(const struct target *t)
{
	struct service s;

	if (service_find(&s, t->vol->name) || !service_exports(&s, t->vol->name))
		return EXIT_OK;
	return fail(REFUSED(IN_USE), "%s: " ASK_EXPORTED, t->name);
}

/* Scripts get no text, because cron would mail it. */
static void tell_settings(const struct args *a)
{
	for (int i = 1; i < a->nr_pos && isatty(STDOUT_FILENO); i++)
		printf("%s now has %s\n", a->pos[0], a->pos[i]);
}

static int run_set(struct target *t, const struct args *a)
{
	struct nl_settings s = { 0 };
	bool elects = false, tunes = false, paxos = false, shares = false, shared = false;
	bool ciphers = false, encrypt = true, caches = false, writeback = false;
	u64 replace_after = 0;
	int ret = EXIT_OK;

	if (a->opt[OPT_ALL] && (!sets_copies(a) || t->kind == TARGET_POOLED))
		return fail(EXIT_USAGE, "--all goes only with the copies of a pool, as in 'raftblk set tank "
			    "copies=3 --all'");
	if (sets_copies(a))
		return set_copies(t, a);
	/* Check the settings before talking to the module. */
	for (int i = 1; i < a->nr_pos && !ret; i++) {
		if (!strncmp(a->pos[i], "election=", 9)) {
			ret = election_parse(a->pos[i] + 9, &paxos);
			elects = true;
		} else if (!strncmp(a->pos[i], "shared=", 7)) {
			ret = access_parse_shared(a->pos[i] + 7, &shared);
			shares = true;
		} else if (!strncmp(a->pos[i], "encrypt=", 8)) {
			ret = keys_parse_encrypt(a->pos[i] + 8, &encrypt);
			ciphers = true;
		} else if (!strncmp(a->pos[i], "cache=", 6)) {
			ret = cache_parse(a->pos[i] + 6, &writeback);
			caches = true;
		} else if (!strncmp(a->pos[i], "replace-after=", 14)) {
			ret = parse_replace_after(a->pos[i] + 14, &replace_after);
		} else {
			ret = put_setting(&s, a->pos[i]);
			tunes = true;
		}
	}
	if (ret)
		return ret;
	ret = target_require(t) ?: target_check_member(t);
	if (!ret && (writeback || s.io_timeout_ms))
		ret = refuse_if_exported(t);
	if (!ret && t->kind == TARGET_POOL && (shares || caches || s.has_io_timeout))
		ret = fail(EXIT_USAGE, "'%s' is a pool; set that for one of its volumes, as in '%s/NAME'",
			   t->vol->name, t->vol->name);
	if (!ret && t->kind == TARGET_POOLED && (ciphers || replace_after))
		ret = fail(EXIT_USAGE, "that is a setting of the whole pool; name it as '%s'", t->vol->pool);
	if (replace_after && !ret)
		ret = target_open_pool(t) ?: pool_set_replace_after(t->pool, replace_after);
	/* These come first, because they have an effect even without a majority. */
	if (tunes && !ret)
		ret = member_is_client(t->vol) ? tune_client(t, &s) : tune_volume(t, &s);
	if (elects && !ret)
		ret = election_set(t, paxos);
	/* With release 0.4, cache and sharing exclude each other.  So what ends comes first. */
	if (caches && !writeback && !ret)
		ret = cache_set(t, false);
	if (shares && !ret)
		ret = access_share(t, shared);
	if (writeback && !ret)
		ret = cache_set(t, true);
	if (ciphers && !ret)
		ret = keys_set_encrypt(t, encrypt);
	if (!ret)
		tell_settings(a);
	return ret;
}

static const struct opt set_opts[] = {
	{ OPT_ALL, "all", NULL, "with the copies of a pool: change the volumes that it has, too", FOR_ALL },
	{ OPT_YES, "yes", NULL, "with fewer copies: do not ask for confirmation", FOR_ALL },
	{ OPT_FORCE, "force", NULL, "with fewer copies: give up blocks that only an old copy may have", FOR_ALL },
	OPT_END
};

const struct verb set_verb = {
	.name = "set", .args = "[NAME] SETTING=VALUE...", .min = 1, .max = ARGS_MAX,
	.summary = "change settings of a volume or of this member",
	.on = { run_set }, .unnamed = unnamed_set, .opts = set_opts, .by_catalog = sets_copies,
	.help =
	"For a pool:\n"
	"replace-after=TIME     a copy that has not worked for this long is rebuilt on another\n"
	"                       machine; 30min by default. 'never' switches that off\n"
	"copies=N               a new volume gets N copies, unless its user names a\n"
	"                       number; 3 by default. With --all, each volume that exists\n"
	"                       gets this number too, one after the other\n"
	"\n"
	"For a volume in a pool:\n"
	"copies=N               1 to 15. The volume stays in use, and the command waits until\n"
	"                       it has N copies\n"
	"\n"
	"For all members:\n"
	"io-timeout=TIME        requests that wait this long for a majority fail with an\n"
	"                       error, as in 30s or 5m; 0, the default: they never fail.\n"
	"                       With less than 2s, they may fail at any election. A\n"
	"                       number without a unit means milliseconds\n"
	"read-mode=lease        the leader answers reads alone (default)\n"
	"read-mode=quorum       the leader asks a majority before it answers a read. This is\n"
	"                       slower, but reads are never old, even just after a\n"
	"                       hypervisor has paused the leader\n"
	"election=raft          only a member with the newest log becomes leader (default)\n"
	"election=paxos         a candidate fetches the last writes if it lacks them. So the\n"
	"                       machine that takes over need not wait for another leader\n"
	"shared=no              one machine at a time can write (default). This is refused\n"
	"                       while several have the volume open for writing\n"
	"shared=yes             all machines can write at the same time. This is only for a\n"
	"                       cluster filesystem such as OCFS2 or GFS2, or for programs\n"
	"                       that lock and use O_DIRECT. It is refused while a service\n"
	"                       or 'raftblk hold' has the volume. ext4 or XFS that\n"
	"                       is mounted on two machines will be destroyed\n"
	"encrypt=on             members encrypt and sign what they send (default).\n"
	"                       Switching this on again ends all tokens\n"
	"encrypt=off            they only prove who they are when they connect. This is\n"
	"                       faster, but only for links that you trust\n"
	"cache=writethrough     a write completes when a majority has stored it (default)\n"
	"cache=writeback        a write completes at once, and a flush waits for the\n"
	"                       majority, as on a disk with a write cache. A crash loses\n"
	"                       only writes that no fsync has confirmed. This begins with\n"
	"                       the next mount or open, and is suspended while shared=yes\n"
	"\n"
	"For the member on this machine:\n"
	"rate-min=SIZE          members that catch up may always read this much per second\n"
	"                       here, even if users' I/O has to wait; default: 4M\n"
	"rate-max=SIZE          members that catch up may never read more than this per\n"
	"                       second here; default: none, which means no limit. If\n"
	"                       rate-min is higher, it is lowered to this\n"
	"\n"
	"Settings last until you change them. Storing them takes a majority. Without one,\n"
	"the command fails, and the settings apply only on this machine, until the volume\n"
	"is taken down; election, shared, encrypt and cache stay as they were. 'raftblk\n"
	"status --settings' shows them.\n"
	"\n"
	"With shards, each copy on this machine gets the rates for itself. A copy that comes\n"
	"here later has the defaults, until you set the rates again.\n"
	"\n"
	"io-timeout also applies to requests that are waiting already, but not to reads\n"
	"that this machine's own disk does not answer.\n"
	"\n"
	"Example: raftblk set vol0 io-timeout=30s",
};
