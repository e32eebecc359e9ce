// SPDX-License-Identifier: GPL-2.0
/* lock: run a command under a lock that all members of a volume share. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../cluster/lock.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../lib/warden.h"
#include "../module/volume.h"
#include "../service/holders.h"
#include "args.h"
#include "verbs.h"

#define CONFIRM_MS	500
#define AGAIN_MS	100	/* after a question that had no answer */
#define FOREVER		UINT64_MAX
#define LONGEST_NAME	255
#define LONGEST_GRACE_MS 3600000

/**
 * struct wish - the command line
 * @wait_ms: how long to wait for the lock
 * @grace_ms: how long the command may run without a confirmation
 * @least_ms: how long to keep the lock, even if the command ends earlier
 * @conflict: exit code if it is still held then
 * @argv: the command; it may point to @shell
 */
struct wish {
	const char *volume;
	const char *name;
	u64 wait_ms;
	u64 grace_ms;
	u64 least_ms;
	int conflict;
	char *const *argv;
	char *shell[4];
};

static int parse_name(const char *text)
{
	size_t len = 0;

	while (text[len] > ' ' && text[len] <= '~')
		len++;
	if (len && len <= LONGEST_NAME && !text[len])
		return EXIT_OK;
	return fail(EXIT_USAGE, "a lock's name has 1 to %d ASCII characters and no spaces, unlike '%s'",
		    LONGEST_NAME, text);
}

/* A number alone is in seconds, as for flock(1).  Without @text, @time_ms stays as it is. */
static int parse_time(const char *option, const char *text, u64 *time_ms)
{
	u32 ms;

	if (!text)
		return EXIT_OK;
	if (parse_seconds(text, &ms))
		return fail(EXIT_USAGE, "%s '%s': give seconds, or a time such as 500ms or 5m", option,
			    text);
	*time_ms = ms;
	return EXIT_OK;
}

/* It has a limit because nobody can free the lock of a dead holder earlier. */
static int parse_grace(const char *text, u64 *ms)
{
	int ret = parse_time("--grace", text, ms);

	if (!ret && (*ms < RAFTBLK_LOCK_HOLD_MS || *ms > LONGEST_GRACE_MS))
		return fail(EXIT_USAGE, "--grace '%s': give a time from 3s to 1h", text);
	return ret;
}

static int parse_code(const char *text, int *code)
{
	size_t digits = strspn(text, "0123456789");

	if (!digits || digits > 3 || text[digits] || atoi(text) > 255)
		return fail(EXIT_USAGE, "--conflict-exit-code '%s': give a number from 0 to 255", text);
	*code = atoi(text);
	return EXIT_OK;
}

static int parse_command(const struct args *a, struct wish *w)
{
	char *shell = getenv("SHELL");

	if (a->command && a->opt[OPT_COMMAND])
		return fail(EXIT_USAGE, "give the command with --command or after --, not both");
	w->shell[0] = shell && shell[0] ? shell : "/bin/sh";
	w->shell[1] = "-c";
	w->shell[2] = (char *)a->opt[OPT_COMMAND];
	w->argv = a->command ?: w->shell;
	return EXIT_OK;
}

static int parse_wish(const struct target *t, const struct args *a, struct wish *w)
{
	int ret;

	*w = (struct wish){
		.volume = t->name, .name = a->pos[1], .wait_ms = FOREVER, .conflict = EXIT_ERROR,
		.grace_ms = RAFTBLK_LOCK_HOLD_MS,
	};
	ret = parse_name(w->name) ?: parse_command(a, w) ?:
	      parse_time("--wait", a->opt[OPT_WAIT], &w->wait_ms) ?:
	      parse_time("--at-least", a->opt[OPT_AT_LEAST], &w->least_ms) ?:
	      parse_grace(a->opt[OPT_GRACE], &w->grace_ms);
	if (a->opt[OPT_NONBLOCK])
		w->wait_ms = 0;
	if (!ret && a->opt[OPT_CONFLICT_EXIT_CODE])
		ret = parse_code(a->opt[OPT_CONFLICT_EXIT_CODE], &w->conflict);
	return ret;
}

/* Like flock(1), say nothing to a script, so that cron sends no mail. */
static void tell_holder(const struct holder *h, const struct wish *w, const char *then)
{
	struct nl_volume *vol __put = NULL;
	struct nl nl __nl_close = { };

	if (!isatty(STDERR_FILENO) || nl_open(&nl, false))
		return;
	if (!nl_show_group(&nl, &h->group, &vol))
		fail(REFUSED(IN_USE), "%s is held on %s%s", w->name, USER_TEXT(vol, h->other), then);
}

/* The times differ, so that no waiter always comes second. */
static void pause_waiter(void)
{
	u8 more_ms;

	get_random_bytes(&more_ms, sizeof(more_ms));
	usleep((AGAIN_MS + more_ms) * 1000);
}

/* Only a confirmation gives the extra time, and the command has to have it from its start. */
static int take_once(struct holder *h)
{
	int err = holder_ask(h, RAFTBLK_LOCK_TAKE);

	if (!err && h->lock.extra_ms)
		err = holder_ask(h, RAFTBLK_LOCK_CONFIRM);
	return err == -ENOLCK ? -EAGAIN : err;
}

/* Return 0 with enough time left for the first confirmation, or the last error. */
static int take(struct holder *h, const struct wish *w)
{
	u64 start = boot_ms();
	bool told = false;

	for (;;) {
		int err = take_once(h);
		u64 now = boot_ms();

		if (!err && now + RAFTBLK_LOCK_HOLD_MS / 2 > h->until) {
			snprintf(h->why, sizeof(h->why), "the leader answers too slowly");
			err = -EAGAIN;
		}
		if (err != -EBUSY && err != -ENOSPC && err != -EAGAIN)
			return err;
		/* Even --nonblock waits for an election. */
		if (now - start >= w->wait_ms &&
		    (err != -EAGAIN || now - start >= RAFTBLK_SEARCH_LEADER_MS))
			return err;
		if (err == -EBUSY && !told)
			tell_holder(h, w, "; waiting");
		if (err == -ENOSPC && !told && isatty(STDERR_FILENO))
			fail(0, "%s has no room for another lock; waiting", w->volume);
		told |= err != -EAGAIN;
		pause_waiter();
	}
}

/* If this fails, the next holder only has to wait longer. */
static void release(struct holder *h)
{
	u64 soon = boot_ms() + RAFTBLK_LOCK_HOLD_MS;
	u64 late = max(soon, h->until);

	while (holder_ask(h, RAFTBLK_LOCK_RELEASE) == -EAGAIN &&
	       boot_ms() < (warden_was_signalled() ? soon : late))
		usleep(AGAIN_MS * 1000);
}

/* Has the leader said that it will never confirm the lock again? */
static bool is_lost(const struct holder *h, int err)
{
	return h->ask.search.answered && (err == -ENOLCK || err == -ENOENT || err == -EKEYREVOKED);
}

/* The command has ended.  Keep the lock until @end. */
static void linger(struct holder *h, u64 end)
{
	u64 now;

	while ((now = boot_ms()) < end && !warden_was_signalled()) {
		usleep(min_t(u64, end - now, CONFIRM_MS) * 1000);
		if (is_lost(h, holder_ask(h, RAFTBLK_LOCK_CONFIRM)))
			return;
	}
}

/* Have the lock confirmed until the command has ended. */
static void keep(struct holder *h)
{
	u64 token = h->lock.token, next = boot_ms() + CONFIRM_MS;

	while (!warden_wait(next)) {
		int err = holder_ask(h, RAFTBLK_LOCK_CONFIRM);

		/* Another token: it was freed, and a late request has taken it again. */
		if (is_lost(h, err) || (!err && h->lock.token != token))
			warden_allow(0);
		else if (!err)
			warden_allow(h->until);
		next = boot_ms() + (err == -EAGAIN ? AGAIN_MS : CONFIRM_MS);
	}
}

static int run_command(struct holder *h, const struct wish *w)
{
	char *const *argv = w->argv;
	const char *token = FORMAT("%" PRIu64, (uint64_t)h->lock.token);
	int code, err;

	err = setenv("RAFTBLK_TOKEN", token, 1) ? -errno : warden_start(argv, h->until);
	if (err)
		return fail(EXIT_ERROR, "cannot start %s: %s", argv[0],
			    err == -ESRCH ? "/proc is not mounted" : strerror(-err));
	snprintf(h->why, sizeof(h->why), "this process or the leader was too slow to confirm it");
	keep(h);
	switch (warden_finish(&code)) {
	case WARDEN_DONE:
		return code;
	case WARDEN_LATE:
		return fail(EXIT_LOCK_LOST, "%s: killed %s, because the lock %s is lost: %s", w->volume,
			    argv[0], w->name, h->why);
	default:
		return fail(EXIT_LOCK_LOST, "%s: killed %s, because the process that watched over it "
			    "was killed", w->volume, argv[0]);
	}
}

static int run_lock(struct target *t, const struct args *a)
{
	static struct holder h;
	struct wish w;
	int err, ret = parse_wish(t, a, &w) ?: target_connect(t, false);

	ret = ret ?: holder_init(&h, t->nl, &t->group, w.name, w.grace_ms - RAFTBLK_LOCK_HOLD_MS);
	if (ret)
		return ret;
	err = take(&h, &w);
	if (!err) {
		u64 end = boot_ms() + w.least_ms;
		int joined = holders_join(h.volume);
		int joined_pool = h.pool[0] ? holders_join(h.pool) : -1;

		/* It may have waited, but that is not why the command fails. */
		fail_last[0] = 0;
		fail_set_cause(0);
		ret = run_command(&h, &w);
		if (joined >= 0)
			close(joined);
		if (joined_pool >= 0)
			close(joined_pool);
		if (boot_ms() < h.until)
			linger(&h, end);
		release(&h);
		return ret;
	}
	if (err == -EBUSY) {
		tell_holder(&h, &w, "");
		ret = w.conflict;
	} else {
		ret = fail(err == -EAGAIN ? EXIT_TIMEOUT :
			   err == -ENOSPC ? EXIT_LOCKS_FULL : EXIT_ERROR,
			   "%s: cannot take the lock %s: %s", w.volume, w.name, h.why);
	}
	/* A question without an answer may have taken the lock. */
	if (h.ask.search.lost || h.lock.token)
		holder_ask(&h, RAFTBLK_LOCK_RELEASE);
	return ret;
}

static const struct opt lock_opts[] = {
	{ OPT_NONBLOCK, "nonblock", NULL, "give up at once if the lock is held", FOR_ALL },
	{ OPT_WAIT, "wait", "SECONDS", "give up if it is still held after this time", FOR_ALL },
	{ OPT_CONFLICT_EXIT_CODE, "conflict-exit-code", "N",
	  "exit code after giving up; 1 by default", FOR_ALL },
	{ OPT_COMMAND, "command", "LINE",
	  "instead of -- COMMAND: run this line with $SHELL or /bin/sh", FOR_ALL },
	{ OPT_EXCLUSIVE, "exclusive", NULL, "no effect, because all locks are exclusive", FOR_ALL },
	{ OPT_GRACE, "grace", "SECONDS", "how long COMMAND may go on while cut off; 3 by default", FOR_ALL },
	{ OPT_AT_LEAST, "at-least", "SECONDS", "keep the lock this long, even if COMMAND ends", FOR_ALL },
	{ OPT_NONBLOCK, "nb", NULL, "the same as --nonblock", FOR_ALL },
	{ OPT_WAIT, "timeout", "SECONDS", "the same as --wait", FOR_ALL },
	OPT_END
};

const struct verb lock_verb = {
	.name = "lock", .args = "[NAME] LOCK", .min = 1, .max = 2, .has_command = true,
	.summary = "run a command under a lock that all members share",
	.opts = lock_opts, .letters = "nwEcx", .on = { run_lock }, .unnamed = args_first_missing,
	.help =
	"This is flock(1) across machines. LOCK is a name of your choice. The lock is held until\n"
	"COMMAND and all processes that it has started have ended. The exit code is that of\n"
	"COMMAND. This works on any member or client, and does not open the volume's device.\n"
	"\n"
	"If the leader does not confirm the lock for 3 s, all these processes are killed, and the\n"
	"exit code is 8. Another machine gets the lock 5 s after that, at the earliest.\n"
	"--grace sets a longer time. The lock of a machine that dies is then held longer, too.\n"
	"\n"
	"COMMAND finds a number in RAFTBLK_TOKEN that is higher for each new holder. Only this\n"
	"number protects you from a holder whose machine was paused.\n"
	"\n"
	"LOCK has 1 to 255 ASCII characters without spaces. The volume has to be upgraded, and\n"
	"--grace needs the feature grace. raftblk(8) says more under LOCKS.",
};
