// SPDX-License-Identifier: GPL-2.0
/*
 * A machine that has lost its root replaces its own member there, and so gets a new node id.  The
 * old member never votes again.  What is left in the thin pool stays, see kept.h, and tend builds
 * the other copies again.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../cluster/member.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../lib/random.h"
#include "../../lib/signals.h"
#include "../../lib/text.h"
#include "../../module/features.h"
#include "../../module/observe.h"
#include "../../site/site.h"
#include "../agent/tend.h"
#include "../local/devices.h"
#include "../local/fence.h"
#include "../local/rescue_lvm.h"
#include "../local/store.h"
#include "admin.h"
#include "kept.h"
#include "roots.h"

#define POLL_MS	100

/* ---- what is lost with the old disk ---- */

/* Name the volumes that cannot be built again without @machine.  Return how many there are. */
static u32 tell_lost_volumes(const struct pool *p, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume;
		enum loss loss = volume_loss_without(p->sight, v, machine);

		if (loss == LOSS_ALL)
			fprintf(stderr, "%s/%s has NO OTHER COPY that works and has all writes.\n", p->name, v->name);
		else if (loss == LOSS_MAJORITY)
			fprintf(stderr, "%s/%s has no majority without the old disk. Unless another copy comes "
				"back, it needs 'raftblk rescue %s/%s'.\n", p->name, v->name, p->name, v->name);
		nr += loss != LOSS_NONE;
	}
	return nr;
}

static u32 tell_lost_snapshots(const struct pool *p, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT) {
		if (!snapshot_is_lost_without(p->sight, &r->snapshot, machine))
			continue;
		fprintf(stderr, "%s/%s@%s is on no other machine that answers.\n", p->name, r->snapshot.volume,
			r->snapshot.name);
		nr++;
	}
	return nr;
}

/* A fence names the old node id, and the devices come back under the new one. */
static u32 tell_lost_fences(struct pool *p, u32 machine)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume;
		struct user_fences fences;
		int err;

		if (v->state != VOLUME_READY || !volume_has_user(v, machine) ||
		    !volume_is_led(p->sight, v))
			continue;
		err = pool_find_fences(p, v, machine, &fences);
		if (!err && !fences.any)
			continue;
		fprintf(stderr, "%s %s fenced in %s/%s. The replacement ends that.\n", pool_host(p, machine),
			err ? "may be" : "is", p->name, v->name);
		nr++;
	}
	return nr;
}

int pool_check_replacement(struct pool *p, u32 machine, confirm_fn *confirm)
{
	const char *host = pool_host(p, machine);
	int ret = pool_check_member(p) ?: store_read(p);
	u32 nr;

	if (ret)
		return ret;
	if (machine == p->self && own_is(p->root, FAILED))
		return fail(REFUSED(UNSUPPORTED), "run this command on another machine of the pool '%s'", p->name);
	if (sight_hears(p->sight, machine))
		return fail(REFUSED(IN_USE), "%s still answers. If its disk has failed, first run 'raftblk down "
			    "%s' there. Otherwise a machine is replaced in three steps. Add the new one, see "
			    "'raftblk member add %s'. Run 'raftblk balance %s --drain %s'. Then run 'raftblk "
			    "member remove %s %s'", host, p->name, p->name, p->name, host, p->name, host);
	nr = tell_lost_volumes(p, machine);
	nr += tell_lost_snapshots(p, machine);
	nr += tell_lost_fences(p, machine);
	if (!nr)
		return EXIT_OK;
	return confirm(FORMAT("If %s has lost only its root, its copies and snapshots stay. If it gets a new "
			      "disk, the pool never uses the old one again.", host), "pool", p->name);
}

/* ---- before the join ---- */

/* tend looks only at the volume group of its root, and what it misses may be a last copy. */
static int check_one_group(const struct lvm_listing *l, const struct lvm *lvm, const char *name)
{
	for_each_lv(lv, l)
		if (!memcmp(lv->pool, lvm->uuid, sizeof(lv->pool)) && strcmp(lv->vg.id, lvm->vg.id))
			return fail(REFUSED(EXISTS), "this machine still has %s of the pool '%s'. If that disk "
				    "works, run 'raftblk up %s', or give --vg %s if it has lost its root. Otherwise "
				    "take it out, or see \"A new disk\" in " DOCUMENTS "/recovery-disk.md",
				    lv->path, name, name, lv->vg.name);
	return EXIT_OK;
}

/* A root that can start has its votes, and would notice an older image of this machine. */
static int check_root_is_lost(const struct lv *root, const struct join *join, const char *name)
{
	u32 id;
	int ret = lv_set_active(LVS(root), true);

	if (ret || !root_is_whole(root->path, &id) || raftblk_config_has_left(&join->config, id))
		return ret;
	return fail(REFUSED(EXISTS), "this machine still has %s of the pool '%s', and that is whole; run 'raftblk "
		    "up %s'. Only if the root does not work then, run 'raftblk down %s' and 'lvremove %s', and "
		    "this command again", root->path, name, name, name, root->path);
}

/*
 * A witness cannot lead, so it could not give its logs the machine's new node id.  The advice names
 * each log, because a thin pool and its copies have the pool's tag too.
 */
static int check_no_logs(const struct lvm_listing *l, const struct raftblk_super *s, bool is_up)
{
	char *logs __free = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&logs, &size);

	if (!out)
		abort();
	for_each_lv(lv, l)
		if (lv_is_witness_log(lv, s->uuid))
			fprintf(out, " %s", lv->path);
	if (fclose(out))
		abort();
	if (!size)
		return EXIT_OK;
	return fail(REFUSED(EXISTS), "this machine still has logs of the pool '%s'. If 'raftblk "
		    "status %s' on another machine shows that all copies work, run %s'lvremove%s' "
		    "here, and this command again", s->name, s->name,
		    is_up ? FORMAT("'raftblk down %s' and ", s->name) : "", logs);
}

/* An older module starts no copy that names the former node id. */
static int check_module(void)
{
	char version[64];
	u32 release;

	if (!nl_module_version(version, sizeof(version)) ||
	    features_parse_release(version, &release) || release >= RAFTBLK_RELEASE(0, 5))
		return EXIT_OK;
	return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and cannot keep the "
		    "copies of this machine; restart this machine");
}

static int confirm_rejoin(const struct raftblk_super *s, const struct lv *thin, confirm_fn *confirm)
{
	char warning[800] = "";

	if (thin)
		text_add(warning, sizeof(warning), "This machine gets a new root in the pool '%s'. The copies and "
			 "snapshots in %s stay, and its fences end.", s->name, thin->path);
	else
		text_add(warning, sizeof(warning), "The pool '%s' gives up the old disk of this machine, and all "
			 "that was only there.", s->name);
	text_add(warning, sizeof(warning), " On another machine, 'raftblk member replace %s %s' lists that "
		 "beforehand.", s->name, ADDRESS_TEXT(&s->listen));
	return confirm(warning, "pool", s->name);
}

/* This erases its superblocks too, because the new root may get the same place on the disk. */
static int remove_root(struct nl *nl, const struct raftblk_super *s, const struct lvm *lvm)
{
	struct site site;
	int ret;

	site_init(&site, nl, s);
	site.lvm = *lvm;
	ret = site_free_all(&site);
	site_close(&site);
	return ret;
}

int pool_prepare_rejoin(struct nl *nl, const struct raftblk_super *s, const struct root_join *q,
			confirm_fn *confirm)
{
	struct nl_volume *root __put = volume_or_empty(nl, VOLUME_GROUP(s->name));
	bool is_up = root->is_pool && !strcmp(root->uuid, UUID_TEXT(s->uuid));
	struct lvm_listing l __listing = { 0 };
	const struct lv *thin;
	struct lvm lvm;
	int ret = lvm_read(&lvm, s->uuid, q->vg) ?: lvm_search(&l) ?:
		  check_one_group(&l, &lvm, s->name) ?: lvm_list(&l, &lvm.vg);

	if (ret)
		return ret;
	thin = stock_of_pool(&l, LV_THIN_POOL, s->uuid);
	if (lvm_has(&lvm, 0) && !is_up)
		ret = check_root_is_lost(&lvm.lv[0], q->join, s->name);
	ret = ret ?: check_no_logs(&l, s, is_up);
	if (!ret && thin && q->witness)
		ret = fail(REFUSED(EXISTS), "this machine still has the thin pool %s, so it was no witness; "
			   "leave out --role", thin->path);
	else if (!ret && thin)
		ret = check_module() ?:
		      q->force ? EXIT_OK : kept_check(nl, &l, thin, q->join->replaces);
	else if (!ret && !q->witness)
		ret = thin_check_group(&lvm, lvm_round(&lvm, layout_bytes(q->layout)));
	ret = ret ?: confirm_rejoin(s, thin, confirm);
	if (!ret && is_up)
		ret = pool_stop(nl, root, DOWN_IF_UNUSED);
	return ret || !lvm_has(&lvm, 0) ? ret : remove_root(nl, s, &lvm);
}

/* ---- the join ---- */

/* The catalog has kept a deletion or a rollback only for the old machine, so tend would miss it. */
static int update_attachment(struct pool *p, const struct nl_borrowed *attached)
{
	const struct pool_volume *v = catalog_named(p->catalog, attached->name);

	if (v && !memcmp(v->uuid, attached->uuid, sizeof(v->uuid)))
		return EXIT_OK;
	if (v && !memcmp(v->replaces, attached->uuid, sizeof(v->replaces)))
		return devices_end(p, attached->uuid, v);
	fprintf(stderr, "%s/%s was deleted or made anew meanwhile, so it is no longer attached here.\n", p->name,
		attached->name);
	return devices_end(p, attached->uuid, NULL);
}

static int restore_devices(struct pool *p)
{
	int ret = store_read(p);

	for_each_attached(attached, p->uuid)
		ret = ret ?: pool_look_at_volumes(p) ?: update_attachment(p, attached);
	ret = ret ?: pool_report(p) ?: pool_start(p);
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && !vol->bare)
			member_await_device(vol->name, vol->minor);
	return ret;
}

/* The new member votes before the old one has left. */
static int await_replacement(struct pool *p, u32 old)
{
	for (u64 until = now_ms() + POOL_PATIENCE_MS; now_ms() < until; usleep(POLL_MS * 1000))
		if (!pool_look_at_root(p) && !sight_machine(p->sight, old) &&
		    p->root->config_index <= p->root->commit)
			return EXIT_OK;
	return fail(EXIT_TIMEOUT, "node %u has not left the pool yet. When 'raftblk status %s' no longer "
		    "lists it, run this command again", old, p->name);
}

static int finish(struct nl *nl, const char *name, u32 old)
{
	struct pool p;
	int ret = pool_open(&p, nl, name) ?: await_replacement(&p, old);

	if (!ret) {
		int adopted = kept_adopt(&p, old);

		ret = restore_devices(&p) ?: adopted;
	}
	if (!ret)
		printf("The pool now %s. Replace no other disk before 'raftblk status %s' says OK.\n",
		       p.thin->witness ? "makes this machine's logs again" :
		       p.thin->nr ? "brings this machine's copies up to date" : "builds the lost copies again",
		       name);
	pool_close(&p);
	return ret;
}

/* Without the lock, or after an interrupt, tend could detach a volume that was rolled back. */
int pool_rejoin(struct nl *nl, const struct raftblk_super *s, const struct root_join *q)
{
	int lock __close = pool_lock_early(s->name), ret;
	sigset_t before;

	signals_defer(&before);
	ret = root_join(nl, s, q) ?: finish(nl, s->name, q->join->replaces);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}

/* ---- after a break ---- */

bool pool_has_rejoined(struct nl_volume *root, u32 old)
{
	list_for_each(m, root->members)
		if (m->id == old)
			return false;
	return root->is_pool && root->quorum && own_is(root, RUNNING) &&
	       !member_is_client(root) && old < root->node_id;
}

int pool_resume_rejoin(struct nl *nl, struct nl_volume *root, u32 old, const struct root_join *q)
{
	int lock __close = pool_lock_early(root->name);
	struct lvm_listing l __listing = { 0 };
	const struct lv *thin;
	sigset_t before;
	struct lvm lvm;
	u8 uuid[16];
	int ret;

	member_parse_hex(root->uuid, uuid, sizeof(uuid));
	ret = lvm_read(&lvm, uuid, q->vg) ?: lvm_list(&l, &lvm.vg);
	thin = ret ? NULL : stock_of_pool(&l, LV_THIN_POOL, uuid);
	if (thin && !q->force)
		ret = kept_check(nl, &l, thin, old);
	if (ret)
		return ret;
	signals_defer(&before);
	ret = pool_welcome(nl, root->name) ?: finish(nl, root->name, old);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}
