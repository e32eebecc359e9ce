// SPDX-License-Identifier: GPL-2.0
/*
 * A volume from a backup.  The data goes to a staging volume, and the volume is a clone of that.
 * So its name never stands for a part of the data, not even after a power cut.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../backup/restore.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../lib/signals.h"
#include "../../lib/size.h"
#include "../../lib/terminal.h"
#include "../../lib/text.h"
#include "../local/store.h"
#include "../plan/room.h"
#include "admin.h"

#define ROOM_CHECK_MS	3000

/**
 * struct restoration - a restore that is under way
 * @wanted: the volume that it is to make
 * @force: it may fill a thin pool
 * @checked_at: when it has last looked at the room
 * @filled: @staging has all data
 * @snap: of @staging, from then on
 */
struct restoration {
	struct pool *p;
	const struct restore *from;
	const struct pool_volume *wanted;
	const struct placement *where;
	bool force;
	u64 checked_at;
	struct pool_volume staging;
	bool filled;
	struct pool_snapshot snap;
};

/* The data may have taken hours, so it stays. */
static void tell_how_to_finish(const struct restoration *r, bool has_snapshot)
{
	const char *pool = r->p->name;
	const char *snap = FORMAT("%s/%s@%s", pool, r->staging.name, r->snap.name);

	fprintf(stderr, "%s/%s has all data, and stays. To finish the restore:\n", pool, r->staging.name);
	if (!has_snapshot)
		fprintf(stderr, "  raftblk snapshot create %s &&\n", snap);
	fprintf(stderr, "  raftblk create %s/%s --from %s --copies %u &&\n"
		"  raftblk snapshot delete %s &&\n"
		"  raftblk delete %s/%s\n", pool, r->wanted->name, snap, r->wanted->copies, snap, pool,
		r->staging.name);
}

/* ---- before anything is made ---- */

/* A name that is cut ends with a hash, so that it stays apart from others. */
static void name_staging(char staging[RAFTBLK_NAME_LEN], const char *name)
{
	char sum[SINK_SUM_TEXT];

	sink_sum(name, strlen(name), sum);
	if (snprintf(staging, RAFTBLK_NAME_LEN, STAGING_PREFIX "%s", name) >= RAFTBLK_NAME_LEN)
		snprintf(staging, RAFTBLK_NAME_LEN, STAGING_PREFIX "%.12s-%.8s", name, sum);
}

static int check_names(const struct restoration *r)
{
	const struct pool *p = r->p;
	const char *name = r->wanted->name, *staging = r->staging.name;
	const struct pool_snapshot *snap = snapshot_named(p->catalog, staging, r->snap.name);

	if (catalog_named(p->catalog, name))
		return fail(REFUSED(EXISTS), "the pool '%s' has a volume '%s' already, and a restore overwrites "
			    "none; choose another name", p->name, name);
	if (snap && snap->state == SNAPSHOT_GOOD) {
		fail(REFUSED(IN_PROGRESS), "an earlier restore to %s/%s is in its last step, or has broken off "
		     "there", p->name, name);
		tell_how_to_finish(r, true);
		return EXIT_ERROR;
	}
	if (catalog_named(p->catalog, staging))
		return fail(REFUSED(IN_PROGRESS), "%s/%s exists, so another restore runs, or has broken off. If "
			    "none runs, 'raftblk delete %s/%s' makes way", p->name, staging, p->name, staging);
	return pool_refused(p, name, snapshot_of_volume(p->catalog, name) ? -ENOTEMPTY : 0);
}

/* A thin pool that runs full stops the other volumes too.  @v still needs @data, and @logs logs. */
static int check_room(const struct restoration *r, const struct pool_volume *v, u64 data, u32 logs)
{
	const struct pool *p = r->p;
	const struct pool_snapshot layout = {
		.size = v->size, .log_bytes = v->log_bytes, .large = v->large,
	};
	u64 bytes = data + logs * room_log_bytes(&layout);

	volume_for_each_place(place, v) {
		const struct pool_machine *m = catalog_machine(p->catalog, place->machine);

		if (r->force || !m || room_for_log(m, bytes))
			continue;
		progress_end();
		return fail(REFUSED(NO_ROOM), "%s/%s needs up to %s, but the thin pool of %s has %s and is "
			    "%u %% full. Make room, or name other machines with --on. --force tries anyway; if "
			    "the thin pool runs full, all copies in it stop", p->name, r->wanted->name,
			    SIZE_TEXT(bytes), pool_host(p, m->id), SIZE_TEXT(m->space.bytes),
			    m->space.data);
	}
	return EXIT_OK;
}

/* The staging volume and its clone each need a log. */
static int check_pool(const struct restoration *r)
{
	struct pool_volume planned = *r->wanted;

	return store_read(r->p) ?: pool_refuse_witness(r->p, "restore") ?: check_names(r) ?:
	       pooled_plan(r->p, &planned, r->where) ?:
	       check_room(r, &planned, r->from->data_bytes, 2);
}

/* Other volumes and other restores take room meanwhile. */
static int check_room_again(void *arg, u64 left)
{
	struct restoration *r = arg;
	const struct pool_volume *v;

	if (now_ms() < r->checked_at + ROOM_CHECK_MS)
		return EXIT_OK;
	v = pool_poll(r->p) ? catalog_volume(r->p->catalog, r->staging.uuid) : NULL;
	r->checked_at = now_ms();
	return v ? check_room(r, v, left, 1) : EXIT_OK;
}

/* ---- the staging volume ---- */

static int refuse_gone(const struct restoration *r)
{
	return fail(EXIT_ERROR, "%s/%s was detached or deleted during the restore", r->p->name,
		    r->staging.name);
}

/* The lock keeps the device's number from passing to another volume before it is open. */
static int open_staging(struct restoration *r, int *fd)
{
	struct nl_volume *vol;
	int ret;

	pool_lock(r->p, POOL_LOCK_FOREVER);
	ret = pool_look_at_volumes(r->p);
	vol = ret ? NULL : pool_device_up(r->p, r->staging.uuid);
	if (vol)
		*fd = open(FORMAT("/dev/raftblk%" PRIu64, vol->minor), O_RDWR | O_EXCL | O_CLOEXEC);
	if (vol && *fd < 0)
		ret = fail(code_of(errno), "cannot open %s/%s: %m", r->p->name, r->staging.name);
	pool_unlock(r->p);
	return ret ?: vol ? EXIT_OK : refuse_gone(r);
}

/* The device stays open until the snapshot is taken, so that nobody else mounts or writes it. */
static int fill_staging(struct restoration *r)
{
	int fd __close = -1;
	int ret = pooled_attach(r->p, r->staging.name) ?: open_staging(r, &fd) ?:
		  restore_write(r->from, fd, &(struct convert_watch){ check_room_again, r });

	if (ret)
		return ret;
	/* A copy that lags would not get the snapshot. */
	pooled_await_copies(r->p, &r->staging);
	strcpy(r->snap.volume, r->staging.name);
	/* As in a rollback, the volume's blocks pass to the snapshot. */
	ret = snapshots_take(r->p, &r->snap, 1,
			     (struct snapshot_purpose){ .rollback = true, .hidden = true });
	if (!ret && memcmp(r->snap.group, r->staging.uuid, sizeof(r->snap.group)))
		return refuse_gone(r);
	r->filled = r->staging.state == VOLUME_READY;
	return ret;
}

/* It goes by the UUID, because another volume may have the name by now. */
static int delete_staging(struct restoration *r)
{
	int ret = store_read(r->p);
	const struct pool_volume *now = ret ? NULL : catalog_volume(r->p->catalog, r->staging.uuid);

	if (now && now->state != VOLUME_DELETED) {
		r->staging = *now;
		ret = (r->filled ? snapshot_delete(r->p, &r->snap) : EXIT_OK) ?:
		      pooled_delete(r->p, &r->staging, true);
	}
	if (ret)
		fprintf(stderr, "%s/%s is left over; 'raftblk delete %s/%s' frees it.\n", r->p->name,
			r->staging.name, r->p->name, r->staging.name);
	return ret;
}

/* ---- the volume ---- */

static int make_clone(const struct restoration *r)
{
	struct pool_volume v = { .copies = r->wanted->copies };

	strcpy(v.name, r->wanted->name);
	memcpy(v.from, r->snap.uuid, sizeof(v.from));
	return pooled_create(r->p, &v, &(struct placement){ }, true);
}

static int run(struct restoration *r)
{
	int ret = pooled_make(r->p, &r->staging, r->where, true);

	if (ret)
		return ret;
	fprintf(stderr, "%s/%s has the data until it is complete\n", r->p->name, r->staging.name);
	ret = fill_staging(r) ?: make_clone(r);
	if (!ret)
		return delete_staging(r);
	if (r->filled)
		tell_how_to_finish(r, r->snap.state == SNAPSHOT_GOOD);
	else if (!delete_staging(r))
		fputs("Nothing was restored, and nothing is left in the pool.\n", stderr);
	return ret;
}

int pooled_restore(struct pool *p, const struct restore *from, const struct pool_volume *v,
		   const struct placement *where, bool force)
{
	struct pool_volume wanted = *v;
	struct restoration r = { p, from, &wanted, where, force, .snap.name = "complete" };
	int ret = store_read(p) ?: pooled_settle_copies(p, &wanted, where);

	if (ret)
		return ret;
	r.staging = wanted;
	name_staging(r.staging.name, v->name);
	/* Reading the files may take hours, so check the pool before and after. */
	ret = check_pool(&r) ?: restore_check(from) ?: check_pool(&r);
	if (ret)
		return ret;
	signals_defer(NULL);
	signal(SIGPIPE, SIG_IGN);
	return run(&r);
}
