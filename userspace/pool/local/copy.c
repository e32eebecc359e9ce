// SPDX-License-Identifier: GPL-2.0
/* A pool's copies on this machine.  A new thin volume reads as zeros, so none are written. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../cluster/ask.h"
#include "../../cluster/joining.h"
#include "../../cluster/member.h"
#include "../../disk/bad_sector.h"
#include "../../disk/format.h"
#include "../../disk/identity.h"
#include "../../disk/layout.h"
#include "../../disk/rescue.h"
#include "../../disk/super.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/text.h"
#include "../../module/command.h"
#include "../../module/features.h"
#include "../../module/observe.h"
#include "../../module/volume.h"
#include "../plan/chores.h"
#include "../plan/orders.h"
#include "../plan/room.h"
#include "../plan/witness.h"
#include "copy.h"
#include "store.h"
#include "suspect.h"
#include "upgrade.h"

#define GROW_FACTOR	16

/**
 * struct new_copy - a new copy of the volume @v
 * @size: from the leader's last answer
 * @founds: it becomes the only member
 * @not_admitted: the group has not taken it, which is no fault of this machine
 */
struct new_copy {
	struct joining j;
	struct pool *p;
	const struct pool_volume *v;
	char lv_name[2 * RAFTBLK_NAME_LEN];
	struct lv lv;
	u64 size;
	bool founds;
	bool not_admitted;
};

#define new_copy_of(joining)	container_of(joining, struct new_copy, j)

/* ---- sizes ---- */

/* Each logical volume has room for spare slots.  That costs nothing unless they are used. */
static struct layout_request request_of(u64 size, u64 log_bytes, u32 extent)
{
	return (struct layout_request){
		.volume = size, .ring = log_bytes, .extent = extent, .reach = volume_limit(extent),
		.large = LARGE_ONCE,
	};
}

u64 copy_bytes(u64 size, u64 log_bytes, u32 extent)
{
	struct layout_request req = request_of(size, log_bytes, extent);

	return layout_bytes(&req);
}

u64 copy_room(u64 lv_bytes, u64 log_bytes, u32 extent)
{
	return lv_bytes - min(lv_bytes, copy_bytes(0, log_bytes, extent));
}

u32 copy_extent(u64 size)
{
	u32 extent = MIB;

	while (extent < FORMAT_EXTENT_MAX && volume_limit(extent) / GROW_FACTOR < size)
		extent *= 2;
	return extent;
}

/* ---- what is on a logical volume ---- */

int copy_read_super(const struct lv *lv, struct raftblk_super *s)
{
	struct device dev __device_close = { .fd = -1 };

	if (!lv || !lv->active || device_open_shared(&dev, lv->path))
		return -EIO;
	return super_peek(&dev, s);
}

/* One whose superblocks were overwritten has a log or data behind them, which may be needed. */
bool copy_has_no_data(const struct lv *lv)
{
	struct device dev __device_close = { .fd = -1 };
	u64 start, end;

	if (device_open_shared(&dev, lv->path))
		return false;
	device_thin_used(&dev, &start, &end);
	return dev.bytes > HEAD_BYTES && end <= HEAD_BYTES;
}

/* Return 1 if no other member votes, and set @machine; 0 if one does; -1 in case of doubt. */
static int read_alone(const struct lv *lv, u32 *machine)
{
	static struct raftblk_ckpt ckpt;
	struct raftblk_vote vote;
	struct raftblk_super s;
	struct device dev __device_close = { .fd = -1 };
	const struct raftblk_config *config = &ckpt.applied.config;
	const char *why;

	if (copy_read_super(lv, &s) || device_open_shared(&dev, lv->path) ||
	    raftblk_slots_read(&vote, &ckpt, s.uuid, device_reader(&dev), &why))
		return -1;
	for (const struct raftblk_member *m = config->member; m < config->member + config->nr; m++)
		if (m->id == s.node_id)
			*machine = m->machine;
		else if (raftblk_member_votes(m))
			return 0;
	return 1;
}

bool copy_is_alone(const struct lv *lv)
{
	return read_alone(lv, &(u32){ 0 });
}

u32 copy_alone_on(const struct lv *lv)
{
	u32 machine = 0;

	return read_alone(lv, &machine) > 0 ? machine : 0;
}

/* If the log has a later configuration, the module goes by that one. */
int copy_set_machine(const struct lv *lv, u32 machine)
{
	struct find f __find_release = { .in_part = true };
	struct device dev __device_close = { .fd = -1 };
	struct raftblk_config *config = &f.ckpt.applied.config;
	int ret = device_open(&dev, lv->path, true) ?: read_disk(&dev, true, &f);

	if (ret || !find_needs_nobody(&f))
		return ret;
	config->member[raftblk_config_find(config, f.super.node_id)].machine = machine;
	return format_ckpt(&dev, &f.super, &f.ckpt);
}

/* ---- making one ---- */

static void new_copy_init(struct new_copy *n, struct pool *p, const struct pool_volume *v)
{
	struct nl_member *self = member_self(p->root);
	struct raftblk_super *s = &n->j.s;

	*n = (struct new_copy){
		.p = p,
		.v = v,
		.j.nl = p->nl,
		.j.s = { .incompat = RAFTBLK_POOLED, .copies = v->copies },
		.j.join = {
			.machine = p->self, .offers = features_of_module(),
			.witness = p->thin->witness,
		},
		.size = v->size,
	};
	n->j.group = *POOLED_GROUP(p->name, s->uuid);
	snprintf(n->lv_name, sizeof(n->lv_name), "%s-%s", p->name, v->name);
	memcpy(s->name, v->name, sizeof(s->name));
	memcpy(s->uuid, v->uuid, sizeof(s->uuid));
	memcpy(s->pool, p->uuid, sizeof(s->pool));
	if (self)
		address_from_module(member_address(self), &s->listen);
	random_uuid(s->incarnation);
}

static int ask_group(struct new_copy *n, bool look)
{
	int err = joining_ask(&n->j, look);

	if (err)
		return pooled_fail(n->p, n->v->name, err);
	n->size = n->j.join.layout.volume;
	return EXIT_OK;
}

/* Before it got a new disk, this machine had another id.  A group admits an address only once. */
static u32 machine_of(const struct new_copy *n, const struct raftblk_member *m)
{
	bool was_here = raftblk_addr_same(&m->addr, &n->j.s.listen);

	return was_here && !sight_machine(n->p->sight, m->machine) ? n->p->self : m->machine;
}

static int look_at_group(struct new_copy *n, struct sight_group *g)
{
	int ret = ask_group(n, true);

	for (g->nr = 0; !ret && g->nr < n->j.join.config.nr; g->nr++) {
		const struct raftblk_member *m = &n->j.join.config.member[g->nr];

		g->member[g->nr] = (struct sight_member){
			m->id, machine_of(n, m), m->replaces,
			raftblk_member_votes(m) ? SEEN_GOOD : SEEN_ARRIVING,
			!raftblk_member_has_data(m),
		};
	}
	return ret;
}

static int make_lv(struct joining *j)
{
	struct new_copy *n = new_copy_of(j);
	const struct pool_volume *v = n->v;
	u64 bytes = copy_bytes(max(n->size, v->wanted_size), v->log_bytes, v->extent);

	j->path = n->lv.path;
	if (j->join.witness)
		return thin_create_log(n->p->thin, n->lv_name, v->uuid, room_of_witness(v), &n->lv);
	return thin_create(n->p->thin, n->lv_name, v->uuid, bytes, &n->lv);
}

/* The extents may have the superblocks of an earlier log.  Old records have another UUID. */
static int clear_log(struct joining *j, const struct device *dev)
{
	struct new_copy *n = new_copy_of(j);
	int err = device_zero(dev, 0, HEAD_BYTES, NULL) ?: device_sync(dev);

	return err ? fail(EXIT_ERROR, "%s: %s", j->path, strerror(-err)) :
		     thin_finish(n->p->thin, n->v->uuid);
}

static int enter(struct joining *j)
{
	struct new_copy *n = new_copy_of(j);

	n->not_admitted = ask_group(n, false);
	return n->not_admitted ? EXIT_ERROR : EXIT_OK;
}

static int lay_out(struct joining *j, const struct device *dev)
{
	struct new_copy *n = new_copy_of(j);
	struct layout_request req = request_of(n->size, n->v->log_bytes, n->v->extent);
	int ret;

	req.block_size = n->v->block_size;
	req.witness = j->join.witness;
	req.large = req.witness ? LARGE_TWICE : n->v->large;
	if (req.large == LARGE_ONCE_IF_ROOM)
		req.large = dev->rotates || n->size < ONCE_DEVICE_MIN ? LARGE_TWICE : LARGE_ONCE;
	ret = format_layout(dev, &req, &j->s);
	if (n->founds) {
		layout_first_config(&j->s, &j->join.config);
		j->join.config.member[0].machine = n->p->self;
	}
	secrets_new(&j->s.secrets);
	return ret;
}

/* @enters: it is no member yet */
static int make_copy(struct new_copy *n, bool enters, bool *refused)
{
	const struct joining_steps steps = {
		.make_lv = make_lv, .zero = n->j.join.witness ? clear_log : NULL,
		.enter = enters ? enter : NULL, .lay_out = lay_out,
	};
	int ret = joining_make(&n->j, &steps);

	*refused = ret && !n->not_admitted;
	return ret;
}

/* What a failure leaves is blank, and the next round frees it. */
int copy_found(struct pool *p, const struct pool_volume *v, bool *refused)
{
	struct new_copy n;

	new_copy_init(&n, p, v);
	n.founds = true;
	n.j.s.node_id = 1;
	n.j.s.incompat |= n.j.join.offers & pooled_features(p);
	return make_copy(&n, false, refused);
}

static int rename_draft(const struct new_copy *n, const struct lv *lv)
{
	struct find f __find_release = { 0 };
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open(&dev, lv->path, true);

	ret = ret ?: read_disk(&dev, true, &f);
	if (!ret) {
		memcpy(f.super.name, n->j.s.name, sizeof(f.super.name));
		f.super.copies = n->j.s.copies;
		f.super.listen = n->j.s.listen;
		ret = make_founder(&dev, &f, n->v->uuid, n->v->cloner, n->v->nr_cloners);
	}
	return ret;
}

static int enter_drafted(struct pool *p, void *arg)
{
	const struct pool_volume *v = arg;

	return !order_drafted(p->catalog, v->uuid, p->self) ? EXIT_OK :
	       fail(EXIT_ERROR, "%s/%s no longer needs this machine's copy", p->name, v->name);
}

/* What a failure leaves is freed by the next round. */
static int make_draft(struct pool *p, struct pool_volume *v, bool *refused)
{
	const struct lv *snapshot = thin_find_snapshot(p->thin, v->from);
	struct lv lv;
	struct new_copy n;
	int ret;

	if (!snapshot)
		return fail(EXIT_ERROR, "LVM does not list the snapshot for %s/%s", p->name, v->name);
	*refused = suspect_reason(p->thin, snapshot);
	if (*refused)
		return fail(REFUSED(DAMAGED), "%s may have wrong data, because %s; 'lvchange --deltag %s %s' "
			    "accepts it as it is", snapshot->path, suspect_reason(p->thin, snapshot),
			    lv_suspect_tag(snapshot->suspicion ?: p->thin->suspicion),
			    snapshot->path);
	new_copy_init(&n, p, v);
	ret = thin_draft(p->thin, snapshot, n.lv_name, v->uuid, &lv) ?: rename_draft(&n, &lv);
	if (!ret && v->nr_cloners == 1 && v->cloner[0] != p->self)
		ret = copy_set_machine(&lv, p->self);
	*refused = ret;
	return ret ?: store_change(p, enter_drafted, v);
}

int copy_clone(struct pool *p, const struct pool_volume *v, bool *refused)
{
	struct pool_volume own = *v;

	return (volume_place(v, p->self)->drafted ? EXIT_OK : make_draft(p, &own, refused)) ?:
	       thin_finish(p->thin, own.uuid);
}

/* The leader checks again that enough voters stay.  Its superblock may have an old number. */
int copy_ask_removal(struct pool *p, const struct pool_volume *v, u32 id,
		     enum lost_blocks_choice choice)
{
	return ask_removal(p->nl, POOLED_GROUP(p->name, v->uuid), id,
			   p->sight->upgraded ? v->copies : 0, choice);
}

/* The learner's logical volume is gone or unusable, so it has no block for the others. */
static int drop_learner(struct new_copy *n, u32 id)
{
	return pooled_fail(n->p, n->v->name, copy_ask_removal(n->p, n->v, id, GIVE_UP_BLOCKS));
}

/* Set @n->j.join.replaces.  @ready stays false if a learner had to be removed first. */
static int plan_join(struct new_copy *n, bool *ready)
{
	struct join_plan plan;
	struct sight_group g;
	int ret = look_at_group(n, &g);

	if (ret)
		return ret;
	plan = join_plan(n->v, &g, n->p->self);
	n->j.join.replaces = plan.replaces;
	*ready = !plan.drop;
	return plan.drop ? drop_learner(n, plan.drop) : EXIT_OK;
}

int copy_join(struct pool *p, const struct pool_volume *v, bool *refused)
{
	struct new_copy n;
	bool ready = false;
	int ret;

	new_copy_init(&n, p, v);
	ret = plan_join(&n, &ready);
	return ready ? make_copy(&n, true, refused) : ret;
}

/*
 * The catalog tells of lost blocks late, so ask the leader.  It looks at those first, and then
 * refuses this removal, because no volume has that many copies.  It would remove a witness, which
 * has no blocks anyway.
 */
static int check_spared(struct new_copy *n)
{
	u32 old = n->j.join.replaces;
	int err = !n->p->sight->upgraded || !old || n->j.join.witness ? 0 :
		  ask_removal(n->p->nl, &n->j.group, old, POOL_MACHINES, KEEP_BLOCKS);

	return pooled_fail(n->p, n->v->name, err == -ESTALE ? 0 : err);
}

/* The old copy is down.  So the join proves that the group can commit without it. */
int copy_renew(struct pool *p, const struct pool_volume *v, bool *refused)
{
	const struct lv *old = thin_find(p->thin, v->uuid);
	struct new_copy n;
	bool ready = false;
	int ret;

	new_copy_init(&n, p, v);
	ret = old ? plan_join(&n, &ready) : EXIT_OK;
	if (!ready)
		return ret;
	ret = check_spared(&n) ?: ask_group(&n, false) ?:
	      copy_remove_lv(p, old, "it is damaged or suspect, and the other copies have admitted "
			     "a new one");
	return ret ?: make_copy(&n, false, refused);
}

/* ---- starting and freeing one ---- */

int copy_take_down(struct pool *p, const u8 *uuid, bool force)
{
	struct nl_volume *vol = pool_copy_up(p, uuid);
	int err = vol ? member_down(p->nl, GROUP_OF(vol), force) : 0;

	if (err == -EBUSY)
		return fail(REFUSED(IN_USE), "%s/%s: this machine's copy %s, but its device is open here; unmount "
			    "or close it", p->name, vol->name, own_is(vol, FAILED) ? "has stopped" : "was replaced");
	return err ? pooled_fail(p, vol->name, err) : EXIT_OK;
}

static int check_trust(const struct pool *p, const struct lv *lv, int *refusal)
{
	const char *reason = suspect_reason(p->thin, lv);

	if (!reason)
		return EXIT_OK;
	*refusal = RAFTBLK_FAULT_SUSPECT;
	if (p->thin->suspicion == SUSPECT_NOT_ZEROED)
		return fail(REFUSED(DAMAGED), THIN_NOT_ZEROING_TEXT, p->thin->name, p->thin->name);
	return fail(REFUSED(DAMAGED), "%s may have wrong data or holes, because %s. The pool builds it again if "
		    "the other copies work. If there are none, 'raftblk rescue %s --force' takes it as it is",
		    lv->path, reason, lv->path);
}

/* If the superblock cannot be read for another reason, the module says why. */
static int check_super(const struct pool *p, const struct lv *lv, int *refusal)
{
	struct raftblk_super s;
	int err = copy_read_super(lv, &s);

	if (!err &&
	    (memcmp(s.uuid, lv->uuid, sizeof(s.uuid)) || memcmp(s.pool, p->uuid, sizeof(s.pool))))
		return fail(EXIT_ERROR, "%s has the tags of a copy in the pool '%s', but holds something "
			    "else; 'raftblk dump %s' shows what", lv->path, p->name, lv->path);
	if (!supers_are_lost(err))
		return EXIT_OK;
	*refusal = err;
	return fail(REFUSED(DAMAGED), "%s " SUPERS_LOST_TEXT, lv->path);
}

/*
 * The copy is down.  @stopped: what it was before, or NULL.  It has all other blocks, and a single
 * other copy may have a bad sector that nobody has read.  So only two other copies make it useless.
 */
static int check_sectors(const struct pool *p, const struct nl_volume *stopped, const struct lv *lv,
			 int *refusal)
{
	const struct pool_volume *v = catalog_volume(p->catalog, lv->uuid);

	if (!v || !stopped || !stopped->has.failed_write ||
	    !bad_sector_is_beside(lv->path, stopped->failed_write))
		return EXIT_OK;
	if (v->copies > 2)
		*refusal = -EILSEQ;
	return fail(REFUSED(DAMAGED), "%s has stopped, because a write has failed beside a bad sector. %s",
		    lv->path, v->copies > 2 ? "The pool builds it again if the other copies work" :
		    !witness_wanted(v) ? "See " DOCUMENTS "/recovery-pool.md, or restore a backup" :
		    FORMAT("Run 'raftblk set %s/%s copies=1', which first reads the other copy, and then "
			   "'raftblk set %s/%s copies=2'", p->name, v->name, p->name, v->name));
}

int copy_start(struct pool *p, const u8 *uuid, int *refusal)
{
	const struct nl_volume *stopped = pool_copy_up(p, uuid);
	const struct lv *lv = thin_find(p->thin, uuid);
	char text[37];

	if (!lv)
		return fail(EXIT_ERROR, "LVM does not list the copy of the volume %s; see 'lvs' and 'pvs'",
			    format_uuid(uuid, text));
	return copy_take_down(p, uuid, false) ?:
	       (lv->active ? EXIT_OK : thin_activate(p->thin, lv)) ?:
	       check_super(p, lv, refusal) ?: check_trust(p, lv, refusal) ?:
	       check_sectors(p, stopped, lv, refusal) ?: member_up_pooled(p->nl, lv->path, refusal);
}

int copy_remove_lv(struct pool *p, const struct lv *lv, const char *ground)
{
	printf("%s: removing %s, because %s\n", p->name, lv->path, ground);
	fflush(stdout);
	return thin_remove(p->thin, lv);
}

int copy_free(struct pool *p, const u8 *uuid, bool force, const char *ground)
{
	const struct lv *lv = thin_find(p->thin, uuid);

	return copy_take_down(p, uuid, force) ?: lv ? copy_remove_lv(p, lv, ground) : EXIT_OK;
}

/*
 * A deposed leader does not list a member that has joined since, but it does not know its id
 * either.
 */
int copy_free_if_left(struct pool *p, const struct pool_volume *v)
{
	const struct lv *lv = thin_find(p->thin, v->uuid);
	struct nl_volume *vol = pool_copy_up(p, v->uuid);
	struct raftblk_super s = { .node_id = vol ? vol->node_id : 0 };
	struct raftblk_config config;
	int err;

	if (lv && !lv->active)
		return thin_activate(p->thin, lv);
	if (!vol && copy_read_super(lv, &s))
		return fail(EXIT_ERROR, "%s/%s was rebuilt elsewhere, but its old copy here cannot be read; "
			    "free it with 'lvremove %s'", p->name, v->name, lv ? lv->path : "");
	err = ask_members_of(p->nl, POOLED_GROUP(p->name, v->uuid), &config);
	if (err)
		return pooled_fail(p, v->name, err);
	if (!raftblk_config_has_left(&config, s.node_id))
		return fail(EXIT_ERROR, "%s/%s: this machine's copy does not work, but is still a member",
			    p->name, v->name);
	return copy_free(p, v->uuid, false, "its volume's leader says that it has left");
}
