// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk.h"
#include "../cluster/read_index.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "../view/health.h"
#include "source.h"

#define LEADER_MS	10000
#define COMMIT_MS	60000
#define POLL_US		100000

#define ELSEWHERE	"run this command on a machine that has a copy"
#define OTHER_WAYS	"backup.md has other ways"

static int get(const struct source *s, struct nl_volume **vol)
{
	const char *pool = s->target->pool_name;

	if (!pool[0])
		return nl_show(s->nl, s->name, vol);
	*vol = pooled_find(s->nl, pool, s->target->name, true);
	return *vol ? EXIT_OK : pooled_check_name(s->target->typed, EXIT_ERROR) ?:
	       fail(REFUSED(NOT_UP), "no copy of %s is up on this machine; check the name. 'raftblk status "
		    "%s' lists the volumes, and which machines have a copy", s->name, pool);
}

static int get_again(const struct source *s, struct nl_volume **vol)
{
	const struct target *t = s->target;
	int ret = EXIT_OK;

	if (t->pool_name[0])
		*vol = pooled_find(s->nl, t->pool_name, t->name, true);
	else
		ret = nl_show(s->nl, s->name, vol);
	if (!ret && (!*vol || member_is_client(*vol) || strcmp((*vol)->uuid, s->uuid)))
		return fail(REFUSED(NOT_UP), "this machine's copy of %s has gone or was replaced meanwhile; "
			    ELSEWHERE, s->name);
	return ret;
}

bool source_is_elsewhere(const struct target *t)
{
	struct nl_volume *pooled __put = pooled_find(t->nl, t->pool_name, t->name, true);

	if (t->kind == TARGET_POOLED)
		return !pooled || member_is_client(pooled);
	return t->kind == TARGET_PLAIN &&
	       (member_is_client(t->vol) ||
		member_has_flag(member_self(t->vol), RAFTBLK_MEMBER_WITNESS));
}

static int check_kind(const struct source *s, struct nl_volume *vol)
{
	if (vol->shards)
		return fail(REFUSED(UNSUPPORTED), "%s has shards, which cannot be cut at one moment; back up its "
			    "files instead", s->name);
	if (member_is_client(vol))
		return fail(REFUSED(UNSUPPORTED), "this machine is only a client of %s; " ELSEWHERE, s->name);
	if (member_has_flag(member_self(vol), RAFTBLK_MEMBER_WITNESS))
		return fail(REFUSED(UNSUPPORTED), "this machine is only a witness of %s; " ELSEWHERE, s->name);
	if (vol->has.log_path)
		return fail(REFUSED(UNSUPPORTED), "this member of %s has its log on a second device, and one "
			    "snapshot cannot cover both. Use another member; " OTHER_WAYS, s->name);
	return EXIT_OK;
}

static void begin(struct source *s, const struct target *t)
{
	*s = (struct source){ .nl = t->nl, .target = t };
	snprintf(s->name, sizeof(s->name), "%s%s%s", t->pool_name, t->pool_name[0] ? "/" : "", t->name);
}

int source_find(struct source *s, const struct target *t)
{
	struct nl_volume *vol __put = NULL;

	begin(s, t);
	return get(s, &vol) ?: source_take(s, t, vol);
}

int source_take(struct source *s, const struct target *t, struct nl_volume *vol)
{
	struct stat st;
	int ret;

	begin(s, t);
	ret = check_kind(s, vol);
	if (ret)
		return ret;
	if (!vol->has.pool)
		snprintf(s->name, sizeof(s->name), "%s", vol->name);
	snprintf(s->uuid, sizeof(s->uuid), "%s", vol->uuid);
	snprintf(s->path, sizeof(s->path), "%s", vol->path);
	if (stat(s->path, &st))
		return fail(code_of(errno), "%s, the disk of %s: %m", s->path, s->name);
	s->rdev = st.st_rdev;
	return EXIT_OK;
}

int source_refuse(const struct source *s, const char *flaw)
{
	return fail(EXIT_ERROR, "this machine's copy of %s %s. Use another member, or see 'raftblk "
		    "status %s'%s", s->name, flaw, s->name, flaw != rules_lost_blocks ? "" :
		    ". If no member has them, --force backs up the rest");
}

/* A backup of old data would look like a good one, night after night. */
static const char *flaw_of(struct nl_volume *vol, bool force)
{
	enum raftblk_copy_state state = observe_own_in_group(vol);

	if (!raftblk_copy_is(state, RAFTBLK_IS_RUNNING))
		return "has stopped";
	if (state == RAFTBLK_COPY_DISK_SILENT ||
	    or_zero(member_self(vol), troubles) & RAFTBLK_TROUBLE_DISK_HANGS)
		return "is on a disk that does not answer";
	if (!raftblk_copy_is(state, RAFTBLK_IS_COMPLETE))
		return "is catching up";
	if (vol->lost_blocks && !force)
		return rules_lost_blocks;
	if (!raftblk_copy_is(state, RAFTBLK_IS_READABLE))
		return "lags, so its data is old";
	return vol->quorum ? NULL : "is cut off from the majority, so its data may be old";
}

static struct standing standing_of(const struct nl_volume *vol)
{
	return (struct standing){
		.term = vol->term, .commit = vol->commit, .durable = vol->durable,
		.generation = or_zero(vol, data_generation),
	};
}

/* This waits for an election to end. */
static int check_flaws(struct source *s, bool force)
{
	for (u64 until = now_ms() + LEADER_MS;; usleep(POLL_US)) {
		struct nl_volume *vol __put = NULL;
		int ret = get_again(s, &vol);

		if (ret)
			return ret;
		s->before = standing_of(vol);
		if (vol->quorum || !own_is(vol, RUNNING) || now_ms() >= until)
			return !flaw_of(vol, force) ? EXIT_OK :
			       source_refuse(s, flaw_of(vol, force));
	}
}

static int get_read_index(const struct source *s, u64 *index)
{
	struct nl_volume *vol __put = NULL;
	int err, ret = get_again(s, &vol);

	if (ret)
		return ret;
	err = read_index_ask(s->nl, vol, index);
	if (err)
		return fail(nl_code(s->nl, err), "cannot find out whether this machine has the last writes "
			    "to %s: %s", s->name, s->nl->error);
	return EXIT_OK;
}

int source_check(struct source *s, bool force)
{
	u64 index = 0;
	int ret = check_flaws(s, force) ?: get_read_index(s, &index) ?: check_flaws(s, force);

	for (u64 until = now_ms() + COMMIT_MS; !ret && !rules_has_stored(&s->before, index);) {
		if (now_ms() >= until)
			return source_refuse(s, "has not received the last writes");
		usleep(POLL_US);
		ret = check_flaws(s, force);
	}
	return ret;
}

int source_judge(struct source *s, struct raftblk_point end, enum ruling *ruling)
{
	for (u64 until = now_ms() + COMMIT_MS; now_ms() < until; usleep(POLL_US)) {
		struct nl_volume *vol __put = NULL;
		int ret = get_again(s, &vol);

		if (ret)
			return ret;
		s->after = standing_of(vol);
		*ruling = rules_judge(end, &s->before, &s->after);
		if (*ruling != RULING_NOT_YET)
			return EXIT_OK;
	}
	return fail(EXIT_TIMEOUT, "no majority has confirmed the last writes to %s; see 'raftblk status "
		    "%s'", s->name, s->name);
}
