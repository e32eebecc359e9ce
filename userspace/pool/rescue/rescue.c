// SPDX-License-Identifier: GPL-2.0
/*
 * A copy becomes a new volume in this order:
 *
 * 1. It loses its tag, so that tend neither starts nor frees it.
 * 2. It gets a new UUID, and no other member.
 * 3. This machine's attachment follows.  After step 4, tend would end it.
 * 4. The old volume is deleted, so its other copies and devices end when their machines hear of it.
 * 5. The new volume gets its record.
 * 6. The copy gets the new tag, and starts.
 *
 * It has not run before step 6, so all other steps can be repeated.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "../../cluster/member.h"
#include "../../disk/layout.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../module/command.h"
#include "../../module/volume.h"
#include "../local/devices.h"
#include "../local/store.h"
#include "rescue.h"

/**
 * struct change - a copy that is being rescued
 * @old, @new: the records of its volumes
 */
struct change {
	struct pool *p;
	const struct lv *lv;
	struct pool_volume old;
	struct pool_volume new;
};

/* ---- looking ---- */

bool rescue_is_halfway(const struct lv *lv, const struct raftblk_super *s)
{
	return lv->begun && memcmp(s->uuid, lv->uuid, sizeof(s->uuid));
}

static int check_content(const struct lv *lv, const struct find *f)
{
	if (!raftblk_super_in_pool(&f->super) ||
	    (!lv->begun && memcmp(f->super.uuid, lv->uuid, sizeof(lv->uuid))))
		return fail(EXIT_ERROR, "%s has the tags of a copy in a pool, but holds something else; "
			    "'raftblk dump %s' shows what", lv->path, lv->path);
	if (!f->last || (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE && !f->ckpt.boundary.index))
		return fail(EXIT_ERROR, "%s was only just begun, and has nothing of the volume '%s'; use "
			    "another copy", lv->path, f->super.name);
	return EXIT_OK;
}

int rescue_examine(const struct lv *lv, struct find *f)
{
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open_shared(&dev, lv->path);

	f->in_part = true;
	if (ret)
		return fail(ret, "%s cannot be opened; see 'lvs'", lv->path);
	/* The module writes past the page cache. */
	posix_fadvise(dev.fd, 0, 0, POSIX_FADV_DONTNEED);
	return read_disk(&dev, false, f) ?: check_content(lv, f);
}

const char *rescue_flaw(const struct lv *lv, const struct find *f)
{
	if (rescue_is_halfway(lv, &f->super))
		return NULL;
	if (lv->suspicion || find_is_suspect(f))
		return SUSPECT_FLAW;
	if (find_is_mixture(f))
		return "its data is a mixture of old and new";
	if (find_has_cost(f))
		return "its metadata is damaged";
	return find_has_vote(f) ? NULL : "it was still being filled, or has been replaced";
}

static int refuse_name(const struct pool *p, const char *path, const char *name)
{
	return fail(REFUSED(EXISTS), "the pool '%s' has another volume '%s'; 'raftblk rescue %s --name NAME' "
		    "gives this one another name", p->name, name, path);
}

int rescue_check_name(const struct pool *p, const struct lv *lv, const struct find *f,
		      const char *name)
{
	const struct pool_volume *v = catalog_named(p->catalog, name);
	const struct pool_volume *own = catalog_volume(p->catalog, f->super.uuid);

	if (own && rescue_is_halfway(lv, &f->super) && own != v)
		return fail(EXIT_ERROR, "an interrupted rescue has made %s the volume '%s'; to finish that, "
			    "give --name %s", lv->path, own->name, own->name);
	return !v || v == own || !memcmp(v->uuid, lv->uuid, sizeof(v->uuid)) ? EXIT_OK :
	       refuse_name(p, lv->path, name);
}

/* ---- the records ---- */

static void describe(struct pool_volume *v, const struct find *f)
{
	const struct raftblk_super *s = &f->super;

	*v = (struct pool_volume){
		.state = VOLUME_READY,
		.copies = s->copies,
		.large = raftblk_super_writes_once(s) ? LARGE_ONCE : LARGE_ONCE_IF_ROOM,
		.block_size = s->block_size,
		.extent = s->extent_sectors * 512,
		.log_bytes = s->ring_sectors * 512,
		.size = f->sectors * 512,
		.wanted_size = f->sectors * 512,
	};
	memcpy(v->name, s->name, sizeof(v->name));
	memcpy(v->uuid, s->uuid, sizeof(v->uuid));
}

u32 rescue_copies(const struct pool *p, const struct raftblk_super *s,
		  const struct raftblk_config *members)
{
	const struct pool_volume *v = catalog_volume(p->catalog, s->uuid);

	return v ? v->copies : max_t(u32, s->copies, raftblk_config_data_voters(members));
}

static void add_voter(struct pool_volume *v, u32 machine)
{
	struct place *place = volume_place_add(v, machine);

	if (place)
		*place = (struct place){
			.machine = machine, .wanted = true, .has_room = true, .seen = SEEN_GOOD,
		};
	v->founder = v->founder ?: machine;
}

/* A damaged record in which the volume's UUID can still be read is of no more use. */
static int add_record(struct pool *p, const struct pool_volume *v)
{
	struct record *new;

	catalog_for_each(r, p->catalog, RECORD_DAMAGED)
		if (memmem(r->stored, sizeof(r->stored), v->uuid, sizeof(v->uuid)))
			r->kind = RECORD_FREE;
	new = catalog_add(p->catalog, RECORD_VOLUME);
	if (!new)
		return fail(REFUSED(NO_ROOM), "%s: the list of its volumes is full; delete one, and run this "
			    "command again", p->name);
	new->volume = *v;
	return EXIT_OK;
}

/* Without a record, any machine may have a copy or the device.  Each one takes itself off again. */
static int enter_deletion(struct pool *p, void *arg)
{
	struct pool_volume *v = catalog_volume(p->catalog, ((struct change *)arg)->old.uuid);
	struct pool_volume old = ((struct change *)arg)->old;

	if (v) {
		v->state = VOLUME_DELETED;
		return EXIT_OK;
	}
	old.state = VOLUME_DELETED;
	for (u32 i = 0; i < p->sight->nr_machines; i++) {
		volume_place_add(&old, p->sight->machine[i].id);
		volume_user_add(&old, p->sight->machine[i].id);
	}
	for (u32 i = 0; i < p->sight->nr_clients; i++)
		volume_user_add(&old, p->sight->client[i]);
	return add_record(p, &old);
}

static int enter_volume(struct pool *p, void *arg)
{
	const struct change *c = arg;

	if (catalog_volume(p->catalog, c->new.uuid))
		return EXIT_OK;
	return catalog_named(p->catalog, c->new.name) ? refuse_name(p, c->lv->path, c->new.name) :
							add_record(p, &c->new);
}

static int enter_again(struct pool *p, void *arg)
{
	const struct pool_volume *v = arg;

	if (catalog_volume(p->catalog, v->uuid))
		return EXIT_OK;
	return !catalog_named(p->catalog, v->name) ? add_record(p, v) :
	       fail(REFUSED(EXISTS), "the pool '%s' has another volume '%s' by now; delete that, or give --name "
		    "NAME and --force", p->name, v->name);
}

int rescue_record(struct pool *p, const struct find *f, const struct raftblk_config *members)
{
	struct pool_volume v;

	describe(&v, f);
	v.copies = rescue_copies(p, &f->super, members);
	for (u32 i = 0; i < members->nr && v.nr_places < v.copies; i++)
		if (raftblk_member_votes(&members->member[i]) &&
		    raftblk_member_has_data(&members->member[i]))
			add_voter(&v, members->member[i].machine);
	return store_change(p, enter_again, &v);
}

/* ---- the steps ---- */

static bool is_of_this_pool(const struct change *c)
{
	return !memcmp(c->lv->pool, c->p->uuid, sizeof(c->p->uuid));
}

/* The volume may have a device beside its copy. */
static int take_down(struct pool *p, const u8 *uuid)
{
	struct nl_volume *copy = pool_copy_up(p, uuid), *device = pool_device_up(p, uuid);
	int err = device ? member_down(p->nl, GROUP_OF(device), false) : 0;

	if (err == -EBUSY)
		return fail(REFUSED(IN_USE), "%s/%s is open on this machine; unmount or close it. If that hangs, "
			    "run 'raftblk detach %s/%s --force'", p->name, device->name, p->name,
			    device->name);
	if (!err && copy && copy != device)
		err = member_down(p->nl, GROUP_OF(copy), false);
	return nl_fail(p->nl, p->name, err);
}

static int give_identity(struct change *c, const struct device *dev, struct find *f,
			 const char *name)
{
	struct nl_member *self = member_self(c->p->root);
	struct raftblk_super *s = &f->super;
	u8 uuid[16];
	u64 epoch;

	s->copies = rescue_copies(c->p, s, &f->config);
	describe(&c->old, f);
	memcpy(c->old.uuid, c->lv->uuid, sizeof(uuid));
	memcpy(uuid, s->uuid, sizeof(uuid));
	if (!rescue_is_halfway(c->lv, s) || memcmp(s->pool, c->p->uuid, sizeof(s->pool)))
		random_uuid(uuid);
	memcpy(s->pool, c->p->uuid, sizeof(s->pool));
	memset(s->name, 0, sizeof(s->name));
	snprintf(s->name, sizeof(s->name), "%s", name);
	if (self)
		address_from_module(member_address(self), &s->listen);
	/* The writers of another pool have ids that mean other machines here. */
	return make_new_as(dev, f, uuid, c->p->self) ?:
	       is_of_this_pool(c) ? EXIT_OK : find_forget_writers(dev, f, &epoch);
}

static int make_alone(struct change *c, const char *name)
{
	struct device dev __device_close = { .fd = -1 };
	struct find f __find_release = { .in_part = true };
	int ret = device_claim(&dev, c->lv->path, false);

	if (ret)
		return ret;
	ret = read_disk(&dev, true, &f) ?: stock_begin(c->lv) ?: give_identity(c, &dev, &f, name);
	describe(&c->new, &f);
	add_voter(&c->new, c->p->self);
	return ret;
}

/* Under another name it is another device, which nobody has asked for. */
static int carry_attachment(struct change *c)
{
	struct nl_borrowed attached;
	u8 pool[16];

	if (!devices_find(c->new.name, &attached, pool) ||
	    (memcmp(attached.uuid, c->old.uuid, sizeof(attached.uuid)) &&
	     memcmp(attached.uuid, c->new.uuid, sizeof(attached.uuid))))
		return EXIT_OK;
	memcpy(attached.uuid, c->new.uuid, sizeof(attached.uuid));
	attached.size = c->new.size;
	volume_user_add(&c->new, c->p->self);
	return devices_add(c->p, &attached);
}

/* After an interruption, tend may have made a device that does without the copy. */
static int start(struct change *c)
{
	struct pool *p = c->p;
	int ret = member_up_copy(p->nl, c->lv->path, 0) ?: pool_look_at_volumes(p);
	struct nl_volume *device = ret ? NULL : pool_device_up(p, c->new.uuid);

	if (device && !member_down(p->nl, GROUP_OF(device), false))
		ret = pool_look_at_volumes(p);
	return ret ?: devices_up(p, c->new.uuid);
}

int rescue_copy(struct pool *p, const struct lv *lv, const char *name)
{
	struct change c = { .p = p, .lv = lv };

	return pool_look_at_volumes(p) ?: take_down(p, lv->uuid) ?: make_alone(&c, name) ?:
	       carry_attachment(&c) ?:
	       (is_of_this_pool(&c) ? store_change(p, enter_deletion, &c) : EXIT_OK) ?:
	       store_change(p, enter_volume, &c) ?: stock_end_copy(lv, p->uuid, c.new.uuid) ?:
	       start(&c);
}
