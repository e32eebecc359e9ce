// SPDX-License-Identifier: GPL-2.0
/* rescue --catalog: give up the records of a pool that are damaged on all its machines. */
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "../../../kernel/core/format/feature.h"
#include "../../cluster/ask.h"
#include "../../cluster/verify.h"
#include "../../lib/clock.h"
#include "../../lib/confirm.h"
#include "../../lib/error.h"
#include "../../lib/terminal.h"
#include "../../lib/text.h"
#include "../../module/command.h"
#include "../local/store.h"
#include "rescue.h"

#define LEAD_MS	10000	/* after a transfer, for this machine to take over */

static int begin_comparing(struct pool *p)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = p->self };
	const struct group *root = VOLUME_GROUP(p->name);
	int err = p->root->leader == p->self ? 0 : ask_change(p->nl, root, &c);
	u64 until = now_ms() + LEAD_MS;

	if (!err || err == -EALREADY)
		while ((err = nl_verify(p->nl, root, false, 0)) == -EREMOTE && now_ms() < until)
			usleep(20000);
	return err;
}

static int refuse_differing(const struct pool *p)
{
	return fail(REFUSED(DAMAGED), "nothing was done, because the machines' copies of the catalog differ, so "
		    "another one may have these records. On a machine whose status shows no damaged record, "
		    "run 'raftblk transfer %s THAT-MACHINE' and 'raftblk verify %s --rewrite %s'. If all "
		    "show some, run 'raftblk verify %s --repair' there instead", p->name, p->name,
		    pool_host(p, p->self), p->name);
}

/* Refuse unless all machines have the same bytes as this one. */
static int check_others(struct pool *p, bool force)
{
	struct nl_volume *root __put = NULL;
	int err = begin_comparing(p);

	if (err)
		return fail(nl_code(p->nl, err), "nothing was done, because the copies of the catalog cannot be "
			    "compared: %s", p->nl->error);
	root = verify_await(p->nl, VOLUME_GROUP(p->name), 0, 0);
	progress_end();
	if (!root)
		return EXIT_ERROR;
	if (root->verify.differ)
		return refuse_differing(p);
	if (root->verify.status || root->verify.skipped)
		return fail(EXIT_ERROR, "nothing was done, because the comparison of the catalog's copies did "
			    "not finish; run this command again");
	if (root->verify.in_part && !force)
		return fail(REFUSED(UNREACHABLE), "nothing was done, because a machine that is away may have these "
			    "records; 'raftblk status %s' names it. Start it, or add --force if it is lost for "
			    "good", p->name);
	return EXIT_OK;
}

static int confirm(const struct pool *p, const struct rescue_request *q, u32 nr)
{
	char warning[400] = "";

	text_add(warning, sizeof(warning), "This GIVES UP %u damaged record%s of the pool '%s'. No copy is "
		 "freed. But the volumes and\nsnapshots in them are no longer listed, and their names become "
		 "free.", nr, nr == 1 ? "" : "s", p->name);
	if (!q->yes && !q->dry_run)
		return confirm_name(warning, "pool", p->name);
	puts(warning);
	return EXIT_OK;
}

/* A record that has gone bad since the comparison stays, and then the store refuses. */
static int free_records(struct pool *p, void *arg)
{
	const bool *compared = arg;

	catalog_for_each(r, p->catalog, RECORD_DAMAGED)
		if (compared[r - p->catalog->record])
			r->kind = RECORD_FREE;
	return EXIT_OK;
}

int rescue_catalog(struct pool *p, const struct rescue_request *q)
{
	bool damaged[CATALOG_RECORDS] = { 0 };
	int ret;
	u32 nr;

	if (p->root->features & ~RAFTBLK_FEATURES)
		return fail(REFUSED(NOT_UPGRADED), "the pool '%s' is of a newer release than this tool; install that here",
			    p->name);
	p->rescues = true;
	ret = pool_check_member(p) ?: store_read(p);
	if (ret)
		return ret;
	nr = catalog_count(p->catalog, RECORD_DAMAGED);
	if (!nr) {
		printf("%s: this machine has all records of the catalog; none was given up\n", p->name);
		return EXIT_OK;
	}
	catalog_for_each(r, p->catalog, RECORD_DAMAGED)
		damaged[r - p->catalog->record] = true;
	if (p->sight->nr_machines > 1)
		ret = check_others(p, q->force);
	ret = ret ?: confirm(p, q, nr);
	if (ret || q->dry_run)
		return ret;
	ret = store_change(p, free_records, damaged);
	if (!ret)
		printf("%s: the catalog can be changed again. On each machine, 'raftblk status %s' names the\n"
		       "copies that it lacks, and 'raftblk rescue COPY' lists such a volume again.\n",
		       p->name, p->name);
	return ret;
}
