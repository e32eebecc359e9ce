// SPDX-License-Identifier: GPL-2.0
/* verify: compare the data of all members, and repair differences. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "../../kernel/core/replica/admin/verify.h"
#include "../lib/address.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "../module/command.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"
#include "verify.h"

#define LOOK_MS		300		/* time between looks at the progress */

static void show_finding(struct nl_volume *vol, struct nl_finding *f)
{
	u64 offset = f->offset, end = offset + f->bytes - 1;
	char name[ADDRESS_HOST];
	u64 node = f->node_id;

	if (!node)
		printf("bytes %" PRIu64 " to %" PRIu64 ": members differ and no majority "
		       "agrees; not repaired\n", offset, end);
	else
		printf("bytes %" PRIu64 " to %" PRIu64 ": %s differs%s\n",
		       offset, end, member_node(vol, node, name), f->mended ? "; repaired" : "");
}

static bool metadata_is_whole(struct nl_verify *v)
{
	return v->metadata_damaged == v->metadata_mended;
}

static void show_metadata(struct nl_verify *v)
{
	if (v->metadata_damaged)
		printf("%" PRIu64 " blocks of this member's metadata were damaged, %" PRIu64 " of them were "
		       "rewritten; %s its disk\n", v->metadata_damaged,
		       v->metadata_mended, metadata_is_whole(v) ? "check" : "replace");
}

static void show_end(struct nl_volume *vol, struct nl_verify *v)
{
	u64 differ = v->differ, mended = v->mended;
	u64 skipped = v->skipped, in_part = v->in_part;
	int status = v->status;
	char size[16];

	list_for_each(f, v->findings)
		show_finding(vol, f);
	if (list_count(v->findings) == RAFTBLK_VERIFY_FINDINGS)
		printf("more ranges may differ: only the first %d are listed\n",
		       RAFTBLK_VERIFY_FINDINGS);
	show_metadata(v);
	if (in_part)
		printf("%s were compared without a member that was away or catching up; run this "
		       "again when 'raftblk status' shows that all members are there\n",
		       format_size(in_part, size));
	if (skipped)
		printf("%s could not be compared, because this part is unreadable or written to all the "
		       "time. Run this again when there is less I/O. If a disk has unreadable sectors, dmesg on "
		       "that machine shows them.\n",
		       format_size(skipped, size));
	if (status) {
		fail(EXIT_ERROR, status == -ECANCELED ? "the comparison was stopped before its end" :
		     status == -EREMOTE ? "the comparison ended early, because this member no longer "
		     "leads; start again on the leader" : "the comparison ended early, because this "
		     "member has stopped; 'raftblk status' says why");
		return;
	}
	printf("%" PRIu64 " blocks of 4 KiB differ", differ);
	if (mended)
		printf(", %" PRIu64 " of them were repaired", mended);
	printf("\n");
	if (differ != mended)
		printf("'raftblk help verify' says how to repair blocks that differ.\n");
}

static volatile sig_atomic_t interrupted;

static void on_signal(int signal)
{
	interrupted = signal;
}

/*
 * The module would go on without this command.  What is ignored stays so, as with nohup.  A second
 * signal ends the command at once.
 */
static void catch_signals(void)
{
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
	const struct sigaction catch = {
		.sa_handler = on_signal, .sa_flags = SA_RESTART | SA_RESETHAND,
	};
	struct sigaction old;

	for (size_t i = 0; i < ARRAY_SIZE(signals); i++) {
		if (!sigaction(signals[i], NULL, &old) && old.sa_handler != SIG_IGN)
			sigaction(signals[i], &catch, NULL);
	}
}

/* Pause.  Return true if the user has given up, or cannot see the result, as after a lost ssh. */
static bool is_left(void)
{
	struct pollfd out = { .fd = STDOUT_FILENO };

	poll(&out, 1, LOOK_MS);
	return interrupted || (out.revents & (POLLERR | POLLHUP));
}

bool verify_is_interrupted(void)
{
	return interrupted;
}

struct nl_volume *verify_await(struct nl *nl, const char *name, u64 before, u64 after)
{
	for (;;) {
		struct nl_volume *vol __put = NULL;

		if (nl_show(nl, name, &vol))
			return NULL;
		if (!vol->has.verify) {
			fail(EXIT_ERROR, "%s: the result is lost, probably because the volume was taken "
			     "down meanwhile; run this command again", name);
			return NULL;
		}
		progress_show("comparing", before + vol->verify.done,
			      before + vol->verify.total + after, true);
		if (!vol->verify.running)
			return spec_get(vol);
		if (is_left())
			nl_verify_stop(nl, name);
	}
}

int verify_report(struct nl_volume *vol, struct nl_verify *v, struct json_object *json)
{
	progress_end();
	if (json)
		j_print(json);
	else
		show_end(vol, v);
	return v->status || v->differ != v->mended || v->skipped ||
	       !metadata_is_whole(v) ? EXIT_ERROR : EXIT_OK;
}

static int confirm_rewrite(struct nl_volume *vol, u32 node)
{
	char warning[400] = "", other[ADDRESS_HOST], self[ADDRESS_HOST];

	member_node(vol, node, other);
	text_add(warning, sizeof(warning), "Blocks that differ on %s get the data of this machine, %s.\n"
		 "If %s has the right data, that data is lost.", other,
		 member_node(vol, vol->node_id, self), other);
	return confirm_name(warning, "volume", vol->name);
}

static void tell_rewrite(struct nl *nl, const char *which, u32 node)
{
	struct nl_volume *vol __put = volume_or_empty(nl, which);
	char name[ADDRESS_HOST];

	printf("Blocks that differ on %s are rewritten with this member's data.\n",
	       member_node(vol, node, name));
}

static bool waits(const struct args *a)
{
	return !a->opt[OPT_STOP] && !a->opt[OPT_NO_WAIT];
}

int verify_members(struct nl *nl, const struct args *a, const char *which, u32 rewrite)
{
	int err = a->opt[OPT_STOP] ? nl_verify_stop(nl, which) :
		  nl_verify(nl, which, a->opt[OPT_REPAIR], rewrite);
	struct nl_volume *vol __put = NULL;

	if (err && (err != -EREMOTE || !a->opt[OPT_IF_LEADER]))
		return fail(nl_code(nl, err), "%s: %s", a->pos[0], nl->error);
	if (err && a->opt[OPT_JSON])
		puts("null");
	if (!err && rewrite && !a->opt[OPT_JSON])
		tell_rewrite(nl, which, rewrite);
	if (err || !waits(a))
		return EXIT_OK;
	vol = verify_await(nl, which, 0, 0);
	if (!vol)
		return EXIT_ERROR;
	return verify_report(vol, &vol->verify, a->opt[OPT_JSON] ? spec_json(&vol->verify) : NULL);
}

static int run_verify(const struct args *a)
{
	struct nl_volume *vol __put = NULL;
	int ret = EXIT_OK;
	u32 rewrite = 0;
	struct nl nl;

	if (a->opt[OPT_REWRITE] && (a->opt[OPT_REPAIR] || a->opt[OPT_STOP]))
		return fail(EXIT_USAGE, "--rewrite cannot be combined with --repair or --stop");
	if (a->opt[OPT_JSON] && (a->opt[OPT_NO_WAIT] || a->opt[OPT_STOP]))
		return fail(EXIT_USAGE, "--json needs a result, so it cannot be combined with --no-wait or "
			    "--stop");
	if (a->opt[OPT_REWRITE])
		ret = member_parse_node(a->pos[0], NODE_MEMBER, a->opt[OPT_REWRITE], &rewrite);
	if (!ret)
		ret = nl_open(&nl, false);
	if (ret)
		return ret;
	verify_prefer_copy(&nl, a->pos[0]);
	ret = member_own_volume(&nl, a->pos[0], &vol);
	if (!ret && rewrite && !a->opt[OPT_YES])
		ret = confirm_rewrite(vol, rewrite);
	if (!ret && waits(a))
		catch_signals();
	if (!ret)
		ret = vol->has.shards ? verify_shards(&nl, a, vol, rewrite) :
		      vol->is_pool && !rewrite ? verify_pool(&nl, a, vol->name) :
		      verify_members(&nl, a, a->pos[0], rewrite);
	nl_close(&nl);
	return ret;
}

static const struct opt verify_opts[] = {
	{ OPT_REPAIR, "repair", NULL,
	  "rewrite blocks that differ from the majority, if there are 16 at most", false },
	{ OPT_REWRITE, "rewrite", "NODE",
	  "where NODE differs from this member, overwrite the data of NODE; asks first", false },
	OPT_DEF_YES,
	{ OPT_STOP, "stop", NULL, "stop the comparison that is under way", false },
	{ OPT_NO_WAIT, "no-wait", NULL, "return at once; 'raftblk status --json' shows the progress",
	  false },
	{ OPT_IF_LEADER, "if-leader", NULL,
	  "do nothing if another member leads; this is not an error", false },
	{ OPT_JSON, "json", NULL,
	  "print 'verify' of 'status --json'; with --if-leader, null if another member leads",
	  false },
	OPT_END
};

const struct verb verify_verb = {
	.name = "verify", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "compare the data of all members, and repair what differs",
	.opts = verify_opts, .run = run_verify, .unnamed = args_first_missing,
	.help =
	"Run this on the leader. It reads the volume on every member while I/O goes on,\n"
	"and says which member differs where. It obeys rate-min and rate-max of 'raftblk\n"
	"set', and ends early if another member becomes the leader. Ctrl-C stops it. Exit\n"
	"code 1: something differs and was not repaired, or could not be compared, or the\n"
	"leader cannot rewrite a bad block of its metadata. A member that cannot be reached\n"
	"is left out. While a member catches up, the command is refused.\n"
	"\n"
	"Each member also reads its own metadata, and rewrites bad blocks. 'raftblk status' on\n"
	"that member shows them. A member that has nobody to compare with does only this.\n"
	"\n"
	"--repair rewrites up to 16 blocks of 4 KiB with the data of the majority. If more\n"
	"blocks differ, it rewrites none, because the cause may be worse than a bad disk. It\n"
	"never changes the leader's data, because programs have already read that data. It\n"
	"repairs only when everything was compared, and counts all members with data.\n"
	"\n"
	"A majority can be wrong: two of three disks may have been wiped. So in all other\n"
	"cases you have to decide. Find out which member has the right data, and make it\n"
	"the leader with 'raftblk transfer'. Then run this there, for each other member:\n"
	"\n"
	"    raftblk verify vol0 --rewrite n2\n"
	"\n"
	"With shards, run this on any machine. It leads and compares each shard of which it\n"
	"has a copy, one after the other, and says where to run the command for the rest.\n"
	"Those do not count for the exit code. It hands leadership back afterwards. Offsets\n"
	"and node ids are those of the volume.\n"
	"With --if-leader it takes only the shards that it leads already.\n"
	"\n"
	"For a pool, run this on each machine. It compares the volumes that this machine\n"
	"leads, one after the other. --rewrite is then about the pool's catalog alone.\n"
	"\n"
	"To run --repair --if-leader every month, run this on every member:\n"
	"\n"
	"    systemctl enable --now raftblk-verify@NAME.timer",
};
