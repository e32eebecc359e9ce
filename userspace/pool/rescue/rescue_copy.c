// SPDX-License-Identifier: GPL-2.0
/* rescue for a copy in a pool: make it a new volume of the pool that is up on this machine. */
#include <stdio.h>
#include <string.h>

#include "../../cluster/ask.h"
#include "../../lib/address.h"
#include "../../lib/clock.h"
#include "../../lib/confirm.h"
#include "../../lib/error.h"
#include "../../lib/text.h"
#include "../../module/volume.h"
#include "../local/store.h"
#include "rescue.h"

/**
 * struct patient - the copy that is rescued
 * @name: that of the new volume
 * @ours: its volume is of this pool, not of an earlier one
 * @record: that of its volume, or NULL
 * @led: that volume has a leader, which has listed the @members
 * @answers: how many other copies are up
 */
struct patient {
	struct pool *p;
	const struct rescue_request *q;
	const struct lv *lv;
	struct find *f;
	const char *name;
	bool ours;
	const struct pool_volume *record;
	bool led;
	struct raftblk_config members;
	u32 answers;
	bool witness_answers;
};

/* ---- the old volume ---- */

static bool may_have_copy(const struct patient *c, u32 machine)
{
	const struct raftblk_config *config = find_members(c->f);

	for (u32 i = 0; i < config->nr; i++)
		if (config->member[i].machine == machine)
			return true;
	return c->record && volume_place(c->record, machine);
}

/* @expected: list it even if no copy answers */
static void ask_at(struct patient *c, const struct raftblk_addr *addr, const char *host,
		   bool expected, bool witness)
{
	struct raftblk_super s = c->f->super;
	const char *why;
	bool up;

	memcpy(s.uuid, c->lv->uuid, sizeof(s.uuid));
	up = ask_is_up(&s, addr, &why);
	raftblk_secrets_forget(&s.secrets);
	c->answers += up && !witness;
	c->witness_answers |= up && witness;
	if (!witness && (up || expected))
		printf("Other copy:   on %s, %s\n", host, up ? "AND IT IS UP" : "which does not answer");
	fflush(stdout);
}

static void tell_alone(const struct patient *c)
{
	const struct nl_volume *up = pool_copy_up(c->p, c->lv->uuid);
	const struct nl_member *alone = up ? member_alone(up) : NULL;

	if (alone && !alone->self)
		printf("Lacks:        ALL WRITES since this copy was last up to date. Only %s has them,\n"
		       "              and it has gone on alone since %s\n", pool_host(c->p, alone->machine),
		       TIME_TEXT(alone->alone_since * RAFTBLK_NSEC_PER_SEC));
}

/* This copy may have missed a change of the members, so any machine may have one. */
static void ask_pool(struct patient *c)
{
	struct raftblk_addr addr;
	struct pool *p = c->p;

	list_for_each(m, p->root->members) {
		bool expected = may_have_copy(c, m->id);

		if (!m->self && (expected || sight_hears(p->sight, m->id)) &&
		    !address_from_module(member_address(m), &addr))
			ask_at(c, &addr, pool_host(p, m->id), expected,
			       catalog_is_witness(p->catalog, m->id));
	}
	tell_alone(c);
	if (c->answers || c->witness_answers ||
	    (find_needs_nobody(c->f) && pool_copy_up(p, c->lv->uuid)))
		c->led = !ask_members_of(p->nl, POOLED_GROUP(p->name, c->lv->uuid), &c->members);
}

static void ask_earlier_pool(struct patient *c)
{
	const struct raftblk_config *config = find_members(c->f);

	for (const struct raftblk_member *m = config->member; m < config->member + config->nr; m++)
		if (m->id != c->f->super.node_id)
			ask_at(c, &m->addr, ADDRESS_TEXT(&m->addr), true,
			       !raftblk_member_has_data(m));
}

/* The device of the old volume never becomes one of the new volume on another machine. */
static int check_users(const struct patient *c)
{
	const struct pool_volume *v = c->record;

	for (u32 i = 0; v && v->state != VOLUME_DELETED && i < v->nr_users; i++) {
		if (v->user[i] == c->p->self)
			continue;
		if (pool_hears(c->p, v->user[i]))
			return fail(REFUSED(IN_USE), "nothing was done, because %s/%s is attached on %s; first run "
				    "'raftblk detach %s/%s --force' there", c->p->name, v->name,
				    pool_host(c->p, v->user[i]), c->p->name, v->name);
		printf("Attached on:  %s, which does not answer. It loses the device when it is back\n",
		       pool_host(c->p, v->user[i]));
	}
	return EXIT_OK;
}

/*
 * Who gives another name expects a second volume.  But a volume without a record has no other way
 * back into the pool if its name is taken.
 */
static int check_other_name(const struct patient *c)
{
	const char *pool = c->p->name, *old = c->record ? c->record->name : c->f->super.name;

	if (!c->led || !strcmp(c->name, old) ||
	    (c->record ? c->record->state == VOLUME_DELETED : !!catalog_named(c->p->catalog, old)))
		return EXIT_OK;
	if (!c->record)
		return fail(EXIT_ERROR, "nothing was done, because the volume works, and a rescue would delete "
			    "it. Without --name, this command lists it again as %s/%s", pool, old);
	return fail(EXIT_ERROR, "nothing was done, because %s/%s works, and a rescue would delete it. For a "
		    "second volume, run 'raftblk snapshot create %s/%s@%s' and 'raftblk create %s/%s --from "
		    "%s/%s@%s'", pool, old, pool, old, c->name, pool, c->name, pool, old, c->name);
}

static int check_force(const struct patient *c)
{
	const char *flaw = rescue_flaw(c->lv, c->f), *pool = c->p->name;
	bool force = c->q->force;

	if (c->led && (flaw || !force))
		return fail(EXIT_ERROR, "nothing has to be rescued, because the volume has a majority; see "
			    "'raftblk status %s'%s", pool,
			    flaw ? "" : ". --force gives up its other copies all the same");
	if (c->answers && c->ours && (c->lv->suspicion || find_is_suspect(c->f)))
		return fail(REFUSED(DAMAGED), "nothing was done, because this copy is suspect, and another one is up. "
			    "Rescue that one. If it is suspect too, take the pool down on its machine first");
	if (c->answers && !force && !flaw)
		return fail(EXIT_ERROR, "nothing was done, because another copy is up, and may be newer. Compare "
			    "them with --dry-run there. If this one is the best, add --force");
	if (flaw && !force)
		return fail(REFUSED(DAMAGED), "nothing was done, because %s: files and filesystem may be damaged. If "
			    "there is no better copy and no backup, add --force", flaw);
	return EXIT_OK;
}

/* ---- the rescue ---- */

static int confirm(const struct patient *c)
{
	char warning[600] = "";

	text_add(warning, sizeof(warning), "\nThis makes a NEW VOLUME %s/%s from this copy.", c->p->name,
		 c->name);
	if (c->ours)
		text_add(warning, sizeof(warning), " The old volume is DELETED:\neach other machine FREES ITS "
			 "COPY as soon as it is back, even if that is newer. If one\nof them still works, "
			 "start it instead.");
	if (!c->q->yes && !c->q->dry_run)
		return confirm_name(warning, "volume", c->name);
	puts(warning);
	return EXIT_OK;
}

/* Nothing is lost that way, so nobody is asked. */
static int mend_record(const struct patient *c)
{
	bool dry_run = c->q->dry_run;
	int ret = dry_run ? EXIT_OK : rescue_record(c->p, c->f, &c->members);

	if (!ret)
		printf("The volume works, and only its record was missing or damaged. %s/%s %s listed again, "
		       "with all its copies.\n", c->p->name, c->name, dry_run ? "would be" : "is");
	return ret;
}

/* The catalog would refuse the rescue only when the copy has left its old volume. */
static int check_catalog(const struct patient *c)
{
	if (c->p->sight->nr_machines < 2)
		return EXIT_OK;
	catalog_for_each(r, c->p->catalog, RECORD_DAMAGED)
		if (!memmem(r->stored, sizeof(r->stored), c->lv->uuid, sizeof(c->lv->uuid)))
			return fail(REFUSED(DAMAGED), "nothing was done, because the list of volumes has a damaged "
				    "record; first run 'raftblk rescue %s --catalog'", c->p->name);
	return EXIT_OK;
}

static int decide(struct patient *c, bool *mended)
{
	if (c->ours)
		ask_pool(c);
	else
		ask_earlier_pool(c);
	*mended = c->led && !c->record && !c->lv->begun && !c->q->name;
	return *mended ? mend_record(c) :
	       check_other_name(c) ?: check_force(c) ?: check_catalog(c) ?: check_users(c) ?:
	       confirm(c);
}

/* Once the old volume is gone, the user has agreed, and there is no way back. */
static bool is_decided(const struct patient *c)
{
	return rescue_is_halfway(c->lv, &c->f->super) &&
	       (!c->ours || (c->record && c->record->state == VOLUME_DELETED) ||
		catalog_volume(c->p->catalog, c->f->super.uuid));
}

static int treat(struct patient *c)
{
	struct pool *p = c->p;
	bool mended = false;
	u32 copies;
	int ret;

	c->name = c->q->name ?: c->f->super.name;
	c->ours = !memcmp(c->lv->pool, p->uuid, sizeof(p->uuid));
	c->record = catalog_volume(p->catalog, c->lv->uuid);
	if (!strcmp(c->name, p->name) || !c->name[strspn(c->name, "0123456789")])
		return fail(EXIT_USAGE, "a volume in a pool cannot be called '%s'; give another --name",
			    c->name);
	if (rescue_is_halfway(c->lv, &c->f->super))
		printf("The rescue of %s was interrupted.\n", c->lv->path);
	else
		rescue_show(c->lv->path, c->f);
	ret = rescue_check_name(p, c->lv, c->f, c->name);
	if (!ret && !is_decided(c))
		ret = decide(c, &mended);
	if (ret || mended || c->q->dry_run)
		return ret;
	copies = rescue_copies(p, &c->f->super, &c->f->config);
	ret = rescue_copy(p, c->lv, c->name);
	if (!ret)
		printf("volume '%s/%s' goes on with this machine's copy%s.\nCheck its filesystem before "
		       "you mount it, for example with 'fsck -f'.\n", p->name, c->name,
		       copies > 1 ? ", and gets the others by itself" : "");
	return ret;
}

static int refuse_untagged(const char *path)
{
	return fail(EXIT_ERROR, "%s holds a copy of a volume in a pool, but is not a logical volume with the "
		    "tags of one; see 'lvs -o +tags'", path);
}

/* The lock keeps tend from freeing the copy.  What LVM has said before may be out of date. */
static int rescue_in(struct pool *p, struct lvm_listing *s, const struct rescue_request *q)
{
	struct find f __find_release = { 0 };
	struct patient c = { .p = p, .q = q, .f = &f };
	int ret;

	p->rescues = true;
	pool_lock(p, POOL_LOCK_FOREVER);
	ret = stock_read(s, p->root->path) ?: store_read(p) ?: pool_look_at_volumes(p);
	c.lv = stock_at(s, LV_COPY, q->path);
	return ret ?: !c.lv ? refuse_untagged(q->path) : rescue_examine(c.lv, &f) ?: treat(&c);
}

/* A copy goes to the pool that has its thin pool. */
static int find_pool(struct nl *nl, const struct lvm_listing *s, const char *path,
		     struct nl_volume **vol)
{
	const struct lv *lv = stock_at(s, LV_COPY, path);
	const struct lv *thin = lv ? stock_at(s, LV_THIN_POOL, lv->thin) : NULL;
	const struct lv *root = thin ? stock_of_pool(s, LV_ROOT, thin->pool) : NULL;

	if (lv && !lv->thin[0])
		return fail(REFUSED(UNSUPPORTED), "%s is the log of a witness, and has no data; rescue a copy on "
			    "another machine", path);
	if (!thin)
		return refuse_untagged(path);
	if (!root)
		return fail(EXIT_ERROR, "%s is a copy from a pool that this machine has left. First join the "
			    "new pool, with the same --vg", path);
	*vol = root->active ? device_volume(nl, root->rdev) : NULL;
	if (*vol && root->begun)
		return fail(EXIT_ERROR, "the rescue of this pool was interrupted; first run 'raftblk rescue "
			    "%s' again", root->path);
	return *vol ? EXIT_OK :
	       fail(REFUSED(NOT_UP), "%s is a copy in a pool that is not up on this machine; run 'raftblk up'. If "
		    "the pool has lost its majority for good, run 'raftblk rescue %s'", path, root->path);
}

int rescue_pooled(struct target *t, const struct rescue_request *q)
{
	struct nl_volume *vol __put = NULL;
	struct lvm_listing s __listing = { 0 };

	return stock_read(&s, q->path) ?: find_pool(t->nl, &s, q->path, &vol) ?:
	       pool_open(t->pool, t->nl, vol->name) ?: rescue_in(t->pool, &s, q);
}
