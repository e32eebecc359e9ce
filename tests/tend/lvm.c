// SPDX-License-Identifier: GPL-2.0
/*
 * LVM, with the faults that the real one was seen to have.  A command fails before or after its
 * effect, is killed halfway, hangs, or does not see the group.  A thin pool fills up, or fails.
 */
#include <stdlib.h>

#include "../../userspace/lvm/lvm.h"
#include "snapshots.h"

#define LIMIT_MS	(120 * SECOND)	/* the tool waits no longer */
#define THIN_PATH	"/dev/vg/" POOL "-thin"

static const struct vg group = { "id", "vg", 4 << 20, 1000 * GIB, 1 << 20 };

/* Write the thin volumes of @n to @all, with NULL at the end. */
static struct replica **collect(struct node *n, struct replica **all)
{
	struct replica **end = all;

	for_each_volume(v) {
		if (n->copy[v->nr].lv)
			*end++ = &n->copy[v->nr];
		if (n->draft[v->nr].lv)
			*end++ = &n->draft[v->nr];
	}
	for_each_snapshot(s)
		if (n->image[s->nr].lv)
			*end++ = &n->image[s->nr];
	*end = NULL;
	return all;
}

#define for_each_replica(r, n) \
	for (struct replica *all[2 * VOLUMES + SNAPSHOTS + 1], **at = collect(n, all), *r; \
	     (r = *at); at++)

struct replica *lv_at(const char *path)
{
	for_each_replica(r, current->node)
		if (!strcmp(r->lv->path, path))
			return r;
	return NULL;
}

static struct lv *lv_keep(const struct lv *lv)
{
	return memcpy(malloc(sizeof(*lv)), lv, sizeof(*lv));
}

/* ---- faults ---- */

void lv_lose_copy(struct node *n, const struct volume *v)
{
	trace("v%u: n%u loses its copy", v->nr, n->id);
	n->lost_minors |= 1ULL << n->copy[v->nr].minor;
	module_forget(n, v);
	room_pin(n, v);
	n->copy[v->nr] = (struct replica){ 0 };
}

/* An older image of the disk has the first copy of @v. */
void lv_bring_back(struct node *n, struct volume *v)
{
	struct lv lv = lv_describe(&group, LV_COPY, pool_uuid, POOL, v->uuid_text);

	memcpy(lv.uuid, v->uuid, sizeof(lv.uuid));
	lv.bytes = 2 * GIB;
	n->copy[v->nr] = (struct replica){
		.lv = lv_keep(&lv), .volume = v, .member = 1, .brought_back = true,
	};
	n->has_thin = true;
}

/* Not every machine activates its logical volumes by itself. */
void lvs_boot(struct node *n)
{
	for_each_replica(r, n) {
		r->lv->active = r->lv->kind != LV_SNAPSHOT && n->nr % 3;
		r->lv->suspended = false;
	}
}

static void spoil(struct replica *r)
{
	r->untrusted = true;
	r->spoilt = true;
	r->unusable = true;
}

void lvs_fail(struct node *n)
{
	if (n->witness)
		return;
	trace("n%u: its thin pool fails", n->id);
	n->thin_failed = n->has_thin;
	for_each_replica(r, n) {
		spoil(r);
		module_stop(r);
	}
}

static int refuse(const char *why)
{
	return fail(EXIT_ERROR, "lvm: %s", why);
}

static int hang(void)
{
	u64 ms = current->node->ails_until[AIL_LVM_HANGS] - w.now;

	if (!ails(current->node, AIL_LVM_HANGS))
		return EXIT_OK;
	count.lvm_hung++;
	process_sleep(min(ms, LIMIT_MS));
	return ms > LIMIT_MS ? refuse("it did not end in time") : EXIT_OK;
}

/* Each change has its effect between these two. */
static int begin(void)
{
	const struct node *n = current->node;

	process_step();
	if (ails(n, AIL_DISK) || ails(n, AIL_LVM_SILENT) || mishap())
		return refuse("the volume group is not found");
	return chance(500) ? hang() : EXIT_OK;
}

static int end(void)
{
	return mishap() ? refuse("udev has not answered") : hang();
}

/* Its caller may be killed with it. */
static int killed(void)
{
	count.lvm_killed++;
	if (chance(500))
		process_die();
	return refuse("killed");
}

/* ---- listing ---- */

static struct lv *add(struct lvm_listing *l, enum lv_kind kind, const char *path)
{
	struct lv *lv = &l->lv[l->nr++];

	*lv = (struct lv){ .vg = group, .kind = kind, .active = true, .linear = !kind };
	strcpy(lv->path, path);
	if (kind)
		memcpy(lv->pool, pool_uuid, sizeof(lv->pool));
	return lv;
}

/* Machines are nearly full in three ways: in their metadata, in their data, or for LVM. */
bool fills_metadata(const struct node *n)
{
	return n->nr % 3 == 0;
}

static u32 threshold(const struct node *n)
{
	return n->nr % 3 == 2 ? 60 : 100;
}

REPLACE(u32, lv_threshold, const struct lv *thin_pool)
{
	return threshold(current->node);
}

static void add_thin_pool(struct lvm_listing *l, struct node *n)
{
	struct lv *thin = add(l, LV_THIN_POOL, THIN_PATH);

	for_each_replica(r, n) {
		r->lv->data_percent = 100.0 * room_used_by(r) / r->lv->bytes;
		l->lv[l->nr++] = *r->lv;
	}
	thin->bytes = n->thin_bytes;
	thin->data_percent = min(100 * room_used(n) / n->thin_bytes, 100ULL);
	thin->metadata_percent = 1;
	if (ails(n, AIL_NEARLY_FULL) && fills_metadata(n))
		thin->metadata_percent = 90;
	else if (ails(n, AIL_NEARLY_FULL))
		thin->data_percent = min(threshold(n), 90U);
	if (ails(n, AIL_FULL))
		thin->data_percent = 100;
	thin->partial = ails(n, AIL_DISK);
	thin->failed = n->thin_failed;
	thin->zeroes = true;
}

static void add_logs(struct lvm_listing *l, struct lv *root, struct node *n)
{
	root->witness = true;
	root->vg.free = witness_free_bytes(n);
	for_each_replica(r, n)
		l->lv[l->nr++] = *r->lv;
}

REPLACE(int, lvm_list, struct lvm_listing *l, const struct vg *vg)
{
	struct node *n = current->node;
	int ret = hang();
	struct lv *root;

	if (strcmp(vg->id, group.id))
		wrong("n%u acts on a listing that had no volume group", n->id);
	/* tend keeps a slow answer for longer. */
	if (n->nr % 4)
		process_sleep(600);
	lvm_listing_free(l);
	*l = (struct lvm_listing){ 0 };
	if (ret || ails(n, AIL_LVM_SILENT))
		return ret;
	l->lv = malloc((3 + 2 * w.nr_volumes + w.nr_snapshots) * sizeof(*l->lv));
	l->disk = malloc(sizeof(*l->disk));
	l->disk[l->nr_disks++] = (struct pv){ group, "/dev/vdb", group.free, true };
	root = add(l, LV_ROOT, "/dev/vg/" POOL "-root");
	if (n->witness)
		add_logs(l, root, n);
	if (n->has_thin)
		add_thin_pool(l, n);
	if (n->thin_repaired)
		add(l, LV_OTHER, THIN_PATH "_meta0");
	return EXIT_OK;
}

/* The tool asks this only for the role of its machine. */
REPLACE(void, lvm_peek, struct lvm_listing *l, const struct vg *vg)
{
	struct node *n = current->node;

	n->role_unseen |= ails(n, AIL_LVM_SILENT);
	if (ails(n, AIL_LVM_SILENT))
		return;
	l->lv = malloc(sizeof(*l->lv));
	add(l, LV_ROOT, "/dev/vg/" POOL "-root")->witness = n->witness;
}

REPLACE(int, lvm_search, struct lvm_listing *l)
{
	return lvm_list(l, &group);
}

REPLACE(bool, lvm_group_of, const char *device, struct vg *vg)
{
	*vg = group;
	return true;
}

/* ---- making ---- */

REPLACE(int, lv_create_thin_pool, const struct lv *lv, u64 metadata_bytes)
{
	if (current->node->witness)
		wrong("the witness n%u makes a thin pool", current->node->id);
	if (begin())
		return EXIT_ERROR;
	current->node->has_thin = true;
	return end();
}

static int begin_lvcreate(const struct lv *lv)
{
	const struct node *n = current->node;
	const struct snapshot *s = snapshot_of(lv->uuid);
	const struct volume *v = volume_of(lv->uuid);

	if (s ? !!n->image[s->nr].lv : n->copy[v->nr].lv || n->draft[v->nr].lv)
		wrong("n%u makes %s a second time", n->id, lv->path);
	witness_check_lv(n, lv);
	if (begin())
		return EXIT_ERROR;
	if (w.lvcreate_ms)
		process_sleep(w.lvcreate_ms);
	if (n->witness && witness_free_bytes(n) < lv->bytes) {
		count.logs_refused++;
		return refuse("the volume group has too little free space");
	}
	if ((!n->has_thin && !n->witness) || n->thin_failed || ails(n, AIL_LVCREATE))
		return refuse("the new volume is refused");
	if (ails(n, AIL_NEARLY_FULL) && !n->witness && threshold(n) < 100)
		return refuse("the thin pool has reached its threshold");
	trace("n%u makes %s", n->id, lv->path);
	return EXIT_OK;
}

REPLACE(int, lv_create, const struct lv *lv)
{
	struct volume *v = volume_of(lv->uuid);
	struct node *n = current->node;
	struct replica *r = lv->kind == LV_DRAFT ? &n->draft[v->nr] : &n->copy[v->nr];

	if (begin_lvcreate(lv))
		return EXIT_ERROR;
	if (!n->witness)
		room_check_new_copy(n, v);
	*r = (struct replica){
		.lv = lv_keep(lv), .volume = v, .filling = v->was_ready && !n->witness,
		.stale = n->witness,
	};
	r->lv->active = !mishap();
	return r->lv->active ? end() : killed();
}

REPLACE(int, lv_snapshot, const struct lv *lv, const struct lv *origin)
{
	struct snapshot *s = snapshot_of(lv->uuid);
	struct node *n = current->node;
	struct replica *from, *r = s ? &n->image[s->nr] : &n->draft[volume_of(lv->uuid)->nr];

	if (begin_lvcreate(lv))
		return EXIT_ERROR;
	from = lv_at(origin->path);
	if (!from)
		return refuse("the origin is not found");
	if (from->lv->active && mishap()) {
		from->lv->suspended = true;
		return killed();
	}
	*r = (struct replica){
		.lv = lv_keep(lv), .volume = from->volume, .member = from->member,
		.index = from->index, .writes = from->writes, .spoilt = from->spoilt,
		.untrusted = from->untrusted,
	};
	r->lv->bytes = from->lv->bytes;
	r->lv->active = !s;
	return end();
}

/* ---- changing ---- */

/* Return NULL after an error message. */
static struct replica *begin_on(const struct lv *lv)
{
	if (begin())
		return NULL;
	if (!lv_at(lv->path))
		refuse("the logical volume is not found");
	return lv_at(lv->path);
}

REPLACE(int, lv_extend, const struct lv *lv, u64 bytes)
{
	struct replica *r = begin_on(lv);

	if (!r)
		return EXIT_ERROR;
	if (current->node->witness)
		wrong("n%u enlarges the log %s", current->node->id, lv->path);
	if (bytes <= r->lv->bytes)
		return refuse("the new size is not larger");
	r->lv->bytes = bytes;
	return end();
}

REPLACE(int, lv_set_active, const struct lv *const *lvs, bool active)
{
	if (begin())
		return EXIT_ERROR;
	for (; *lvs; lvs++)
		if (lv_at((*lvs)->path))
			lv_at((*lvs)->path)->lv->active = active;
	return end();
}

REPLACE(void, lv_refresh, const struct lv *lv)
{
	struct replica *r = begin_on(lv);

	if (r) {
		count.resumed += r->lv->suspended;
		r->lv->suspended = false;
	}
}

static void finish_draft(struct replica *draft, struct node *n)
{
	struct volume *v = volume_of(draft->lv->uuid);

	if (draft->volume != v)
		wrong("n%u makes a copy of v%u from half a draft", n->id, v->nr);
	trace("v%u: n%u has its copy from the snapshot", v->nr, n->id);
	if (!v->made)
		group_clone(v);
	v->made |= 1 << n->nr;
	count.drafts_kept += draft->maker != current->pid;
	draft->lv->kind = LV_COPY;
	draft->unstarted = true;
	draft->state = COPY_DOWN;
	n->copy[v->nr] = *draft;
	*draft = (struct replica){ 0 };
}

static void finish_log(struct replica *draft, struct node *n)
{
	if (draft->stale)
		wrong("n%u takes %s for a log, with an old superblock", n->id, draft->lv->path);
	draft->lv->kind = LV_COPY;
	n->copy[draft->volume->nr] = *draft;
	*draft = (struct replica){ 0 };
}

/* It fails for long, so that tend wants to make a copy before it has succeeded. */
static int note_repair(struct node *n)
{
	if (!w.calm && n->nr % 2 && chance(900))
		return refuse("the tag is not stored");
	count.repairs_noted++;
	n->thin_repaired = false;
	return end();
}

REPLACE(int, lv_retag, const struct lv *const *lvs, const struct lv *as)
{
	struct node *n = current->node;
	struct replica *r;

	if (as->noted)
		return begin() ?: note_repair(n);
	r = begin_on(lvs[0]);
	if (!r)
		return EXIT_ERROR;
	if (n->refuses_tags)
		return refuse("the tag is not stored");
	/* Tags change seldom, and much depends on them. */
	if (!w.calm && chance(5 * w.errors))
		return killed();
	if (as->suspicion != lvs[0]->suspicion) {
		if (!r->untrusted && !r->old && !n->set_back)
			wrong("n%u suspects %s without a ground", n->id, as->path);
		count.old_held_back += r->old;
		r->lv->suspicion = as->suspicion;
		spoil(r);
	}
	if (r->lv->kind == LV_DRAFT && as->kind == LV_COPY)
		(n->witness ? finish_log : finish_draft)(r, n);
	return end();
}

/* It takes the device down first. */
REPLACE(int, lv_remove, const struct lv *const *lvs)
{
	struct replica *r = begin_on(lvs[0]);

	if (!r)
		return EXIT_ERROR;
	if (r->lv->kind == LV_COPY)
		oracle_free(r->volume, current->node);
	if (r->lv->kind == LV_SNAPSHOT)
		oracle_free_image(snapshot_of(r->lv->uuid), current->node);
	if (r->minor)
		return refuse("the logical volume is in use");
	r->lv->active = false;
	if (mishap())
		return killed();
	count.drafts_freed += r->lv->kind == LV_DRAFT;
	if (r->lv->kind == LV_COPY)
		room_pin(current->node, r->volume);
	*r = (struct replica){ 0 };
	return end();
}
