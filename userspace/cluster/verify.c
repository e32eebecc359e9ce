// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "../../kernel/core/replica/admin/verify.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../module/command.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "verify.h"

#define LOOK_MS		300		/* time between looks at the progress */
#define BURST_MS	1000		/* signals within this time count as one */

static void show_finding(struct nl_volume *vol, struct nl_finding *f)
{
	u64 offset = f->offset, end = offset + f->bytes - 1;
	u64 node = f->node_id;

	if (!node)
		printf("bytes %" PRIu64 " to %" PRIu64 ": members differ and no majority "
		       "agrees; not repaired\n", offset, end);
	else
		printf("bytes %" PRIu64 " to %" PRIu64 ": %s differs%s\n",
		       offset, end, NODE_TEXT(vol, node), f->mended ? "; repaired" : "");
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

	list_for_each(f, v->findings)
		show_finding(vol, f);
	if (list_count(v->findings) == RAFTBLK_VERIFY_FINDINGS)
		printf("more ranges may differ: only the first %d are listed\n",
		       RAFTBLK_VERIFY_FINDINGS);
	show_metadata(v);
	if (in_part)
		printf("%s were compared without a member that was away or catching up; run this "
		       "again when 'raftblk status' shows that all members are there\n",
		       SIZE_TEXT(in_part));
	if (skipped)
		printf("%s could not be compared, because this part is unreadable or written to all the "
		       "time. Run this again when there is less I/O. If a disk has unreadable sectors, dmesg on "
		       "that machine shows them.\n",
		       SIZE_TEXT(skipped));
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

/* timeout(1) sends its signal twice.  The second one must not leave the comparison running. */
static void on_signal(int number)
{
	static u64 first_at;

	if (!interrupted) {
		first_at = now_ms();
	} else if (now_ms() - first_at > BURST_MS) {
		signal(number, SIG_DFL);
		raise(number);
	}
	interrupted = number;
}

/*
 * The module would go on without this command.  What is ignored stays so, as with nohup.  A later
 * signal ends the command at once.
 */
void verify_catch_signals(void)
{
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
	struct sigaction catch = { .sa_handler = on_signal, .sa_flags = SA_RESTART };
	struct sigaction old;

	sigfillset(&catch.sa_mask);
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

struct nl_volume *verify_await(struct nl *nl, const struct group *group, u64 before, u64 after)
{
	for (;;) {
		struct nl_volume *vol __put = NULL;

		if (nl_show_group(nl, group, &vol))
			return NULL;
		if (!vol->has.verify) {
			fail(EXIT_ERROR, "%s: the result is lost, probably because the volume was taken "
			     "down meanwhile; run this command again", GROUP_TEXT(group));
			return NULL;
		}
		progress_show("comparing", before + vol->verify.done,
			      before + vol->verify.total + after, true);
		if (!vol->verify.running)
			return spec_get(vol);
		if (is_left())
			nl_verify_stop(nl, group);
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

static void tell_rewrite(struct nl *nl, const struct group *group, u32 node)
{
	struct nl_volume *vol __put = volume_or_empty(nl, group);

	printf("Blocks that differ on %s are rewritten with this member's data.\n",
	       NODE_TEXT(vol, node));
}

int verify_members(struct nl *nl, const struct group *group, const struct verify_request *q)
{
	int err = q->stop ? nl_verify_stop(nl, group) :
		  nl_verify(nl, group, q->repair, q->rewrite);
	struct nl_volume *vol __put = NULL;

	if (err && (err != -EREMOTE || !q->if_leader))
		return nl_fail(nl, q->name, err);
	if (err && q->json)
		puts("null");
	if (!err && q->rewrite && !q->json)
		tell_rewrite(nl, group, q->rewrite);
	if (err || q->stop || q->no_wait)
		return EXIT_OK;
	vol = verify_await(nl, group, 0, 0);
	if (!vol)
		return EXIT_ERROR;
	return verify_report(vol, &vol->verify, q->json ? spec_json(&vol->verify) : NULL);
}
