// SPDX-License-Identifier: GPL-2.0
/*
 * The question is the release of a lock that nobody holds.  Only a leader that a majority has
 * confirmed answers it, and it names its last committed entry.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/base/port_crypto.h"
#include "../module/volume.h"
#include "ask_internal.h"
#include "read_index.h"

#define OLD_LEADER	"its leader runs an older release, and grants this machine no lock. Run this " \
			"command on the leader, or install this release there"

/**
 * struct question - the questions about one lock
 */
struct question {
	struct nl *nl;
	struct group group;
	struct raftblk_change change;
	struct ask ask;
};

static int ask_lock(struct question *qu, enum raftblk_lock_op op)
{
	struct ask *q = &qu->ask;
	int err;

	qu->change.lock_op = op;
	memset(q, 0, sizeof(*q));
	ask_set_change(q, &qu->change, RAFTBLK_SEARCH_TOTAL_MS);
	do {
		err = ask_find_route(q, qu->nl, &qu->group);
		if (err)
			return err;
		err = ask_round(q);
	} while (ask_again(q, qu->change.kind, err));
	if (err)
		ask_explain(q, err, strerror(-err), qu->nl->error);
	return err;
}

static int own_commit(struct nl *nl, const char *uuid, u64 *index)
{
	struct nl_volume *all __put = NULL;
	int err = nl_get_all(nl, &all);

	list_for_each(vol, all) {
		if (!member_is_client(vol) && !strcmp(vol->uuid, uuid)) {
			*index = vol->commit;
			return 0;
		}
	}
	if (!err)
		snprintf(nl->error, NL_ERROR_MAX, "it is no longer up on this machine");
	return err ?: -ENODEV;
}

/* The token of a new lock is the index of an entry that was committed after the question. */
static int token_of_new_lock(struct question *qu, u64 *index)
{
	int err = ask_lock(qu, RAFTBLK_LOCK_TAKE);

	*index = qu->ask.answer.index;
	if (qu->ask.search.answered &&
	    (err == -EOPNOTSUPP || err == -ENOENT || err == -ENOSPC || err == -E2BIG))
		snprintf(qu->nl->error, NL_ERROR_MAX, OLD_LEADER);
	/* If this fails, the leader frees the lock after some seconds. */
	if (!err)
		ask_lock(qu, RAFTBLK_LOCK_RELEASE);
	return err;
}

static int find_index(struct question *qu, const struct nl_volume *copy, u64 *index)
{
	const struct ask *q = &qu->ask;
	int err = ask_lock(qu, RAFTBLK_LOCK_RELEASE);

	*index = q->answer.index;
	if (err ? !q->search.answered || err != -EOPNOTSUPP : *index)
		return err;
	/* A leader before release 0.4 names no entry.  But a majority has confirmed it, too. */
	return raftblk_addr_same(&q->search.remote, &q->search.local) ?
	       own_commit(qu->nl, copy->uuid, index) : token_of_new_lock(qu, index);
}

int read_index_ask(struct nl *nl, struct nl_volume *copy, u64 *index)
{
	struct question qu = { .nl = nl, .change.kind = RAFTBLK_CHANGE_LOCK };
	struct raftblk_lock *lock = &qu.change.lock;
	u8 uuid[16];
	int err;

	member_parse_hex(copy->uuid, uuid, sizeof(uuid));
	qu.group = copy->has.pool ? *POOLED_GROUP(copy->pool, uuid) : *VOLUME_GROUP(copy->name);
	get_random_bytes(&lock->nonce, sizeof(lock->nonce));
	snprintf(lock->name, sizeof(lock->name), "raftblk-%016" PRIx64, (uint64_t)lock->nonce);
	lock->node = copy->node_id;
	err = find_index(&qu, copy, index);
	explicit_bzero(&qu, sizeof(qu));
	return err;
}
