// SPDX-License-Identifier: GPL-2.0
/* Taking the sight: from the module, from LVM, and from the list of attached volumes. */
#include <errno.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../../../kernel/uapi/raftblk.h"
#include "../../disk/device.h"
#include "../../lib/clock.h"
#include "../../lib/random.h"
#include "../../module/observe.h"
#include "../../module/volume.h"
#include "copy.h"
#include "devices.h"
#include "pool.h"
#include "suspect.h"
#include "upgrade.h"

#define LEADERLESS_MS	15000	/* an election is no news */
#define ISOLATED_MS	5000

/* ---- the root ---- */

/* A client knows only what the leader has told it. */
static bool is_away(struct nl_volume *root, struct nl_member *m)
{
	struct nl_holder *told = list_find(root->holders, id, m->id);

	return told ? !told->good && !told->catching_up : m->has.away;
}

int pool_look_at_root(struct pool *p)
{
	struct nl_volume *root = NULL;
	struct sight *s = p->sight;
	int err = nl_get(p->nl, p->name, &root);

	/* Another pool of this name may have come up. */
	if (!err && p->root && (strcmp(root->uuid, p->root->uuid) || root->node_id != p->self)) {
		spec_put(root);
		err = -ENODEV;
	}
	if (err)
		return err;
	spec_put(p->root);
	p->root = root;
	s->self = root->node_id;
	s->now = now_ms();
	s->today = time(NULL) / DAY_SECONDS;
	s->upgraded = root->features & RAFTBLK_FEATURE_CATALOG;
	s->knows_who_left = false;
	s->nr_machines = 0;
	s->nr_clients = 0;
	list_for_each(m, root->members)
		if (s->nr_machines < ARRAY_SIZE(s->machine))
			s->machine[s->nr_machines++] = (struct sight_machine){
				m->id, is_away(root, m), m->away
			};
	list_for_each(c, root->clients)
		if (s->nr_clients < ARRAY_SIZE(s->client))
			s->client[s->nr_clients++] = c->id;
	return 0;
}

/* ---- what is up ---- */

bool pool_has(const struct pool *p, struct nl_volume *vol)
{
	return vol->has.pool && !strcmp(vol->pool, p->name);
}

static struct nl_volume *find_up(const struct pool *p, const u8 *uuid, bool copy)
{
	char text[37];

	format_uuid(uuid, text);
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && !strcmp(vol->uuid, text) &&
		    (copy ? !member_is_client(vol) : !vol->bare))
			return vol;
	return NULL;
}

struct nl_volume *pool_copy_up(const struct pool *p, const u8 *uuid)
{
	return find_up(p, uuid, true);
}

struct nl_volume *pool_device_up(const struct pool *p, const u8 *uuid)
{
	return find_up(p, uuid, false);
}

/* A copy that is only behind is never replaced. */
enum seen pool_judge_member(struct nl_volume *vol, struct nl_member *m)
{
	struct nl_member *old = m->replaces ? member_find(vol, m->replaces) : NULL;
	enum raftblk_copy_state state = observe_as_leader(vol, m);
	bool failing = raftblk_copy_is(state, RAFTBLK_IS_FAILING);
	bool behind = !raftblk_copy_is(state, RAFTBLK_IS_COUNTED);

	if (m->flags & (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW))
		return failing ? SEEN_BAD : behind ? SEEN_BEHIND : SEEN_GOOD;
	if (failing)
		return SEEN_SILENT;
	if (!behind && old && m->troubles & RAFTBLK_TROUBLE_LOST_BLOCKS)
		return SEEN_WAITING;
	if (vol->features & RAFTBLK_FEATURE_DEVICES)
		return SEEN_ARRIVING;
	return !behind && old && member_writes(vol, old) ? SEEN_WAITING : SEEN_ARRIVING;
}

static void look_at_group(struct sight_copy *copy, struct nl_volume *vol)
{
	struct sight_group *g = &copy->group;

	copy->leads = true;
	copy->settled = vol->config_index <= vol->commit;
	copy->size = vol->size;
	copy->verifying = vol->verify.running;
	copy->differs = volume_copies_differ(vol);
	copy->was_read = vol->verify.has.ended && !vol->verify.running && !vol->verify.status;
	copy->verified = copy->was_read && !vol->verify.in_part && !copy->differs;
	copy->verified_day = (time(NULL) - vol->verify.ended / 1000) / DAY_SECONDS;
	list_for_each(m, vol->members) {
		if (!(m->flags & RAFTBLK_MEMBER_OLD) != !(m->flags & RAFTBLK_MEMBER_NEW))
			copy->settled = false;
		if (g->nr < ARRAY_SIZE(g->member))
			g->member[g->nr++] = (struct sight_member){
				m->id, m->machine, m->replaces, pool_judge_member(vol, m),
				member_has_flag(m, RAFTBLK_MEMBER_WITNESS)
			};
	}
}

/* @lv is NULL if LVM does not list it. */
static void look_at_member(struct sight_copy *copy, struct nl_volume *vol, const struct lv *lv)
{
	struct nl_member *self = member_self(vol);

	/* A copy that has failed is freed only after its leader was asked, see chores.c. */
	copy->state = own_is(vol, RUNNING) ? COPY_UP :
		      own_is(vol, FREEABLE) && !own_is(vol, FAILED) ? COPY_LEFT : COPY_STOPPED;
	copy->hands_over = member_hands_over(vol);
	copy->alone = true;
	list_for_each(m, vol->members)
		copy->alone &= m->self || !(m->flags & (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW));
	if (copy->state != COPY_UP)
		return;
	copy->room = lv ? copy_room(lv->bytes, vol->log_size, vol->extent_size) : vol->size;
	copy->lost_blocks = vol->lost_blocks;
	copy->first_lost = vol->first_lost;
	if (self && !(self->flags & (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW)))
		copy->learner = vol->node_id;
	copy->leaderless = !vol->quorum && vol->electing >= LEADERLESS_MS;
	copy->isolated = !vol->quorum && !vol->far_leader && vol->electing >= ISOLATED_MS;
	if (vol->role == RAFTBLK_ROLE_LEADER && vol->quorum)
		look_at_group(copy, vol);
}

static bool wants_to_lead(const struct pool *p, struct nl_volume *vol)
{
	struct nl_member *self = member_self(vol);

	return member_has_flag(self, RAFTBLK_MEMBER_NEW) && self->machine != p->self &&
	       !member_has_flag(self, RAFTBLK_MEMBER_WITNESS) && vol->quorum &&
	       vol->role != RAFTBLK_ROLE_LEADER && !vol->has.catchup;
}

/* A witness's log is thick, so LVM cannot tell whether it was ever written. */
static void look_at_disk(struct sight_copy *copy, const struct lv *lv, bool witness)
{
	int err = copy_read_super(lv, &(struct raftblk_super){ 0 });

	copy->state = err == -ENODATA && (witness || copy_has_no_data(lv)) ? COPY_BLANK : COPY_DOWN;
	copy->unreadable = err == -EIO && lv->active;
	copy->alone = copy_is_alone(lv);
}

static void look_at_copy(struct pool *p, const u8 *uuid)
{
	const struct lv *lv = thin_find(p->thin, uuid);
	struct nl_volume *vol = pool_copy_up(p, uuid);
	struct sight *s = p->sight;
	struct sight_copy *copy = &s->copy[s->nr_copies];

	if (sight_copy(s, uuid) || s->nr_copies == ARRAY_SIZE(s->copy))
		return;
	s->nr_copies++;
	*copy = (struct sight_copy){ .used = lv ? lv->bytes * lv->data_percent / 100 : 0 };
	memcpy(copy->uuid, uuid, sizeof(copy->uuid));
	if (vol) {
		look_at_member(copy, vol, lv);
		copy->wants_to_lead = copy->state == COPY_UP && wants_to_lead(p, vol);
		copy->lacks_features = s->upgraded && pooled_features(p) & ~vol->features;
		return;
	}
	look_at_disk(copy, lv, s->witness);
}

static void look_at_copies(struct pool *p)
{
	struct sight *s = p->sight;
	u8 uuid[16];

	/* A copy that has stopped must not be started on an old figure of the thin pool's room. */
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && observe_error(vol))
			p->thin->read_at = 0;
	/* Nor must a new copy be tagged on an old suspicion. */
	if (p->thin->suspicion)
		p->thin->read_at = 0;
	s->knows_copies = !thin_refresh(p->thin, p->uuid, p->root->path);
	s->witness |= p->thin->witness;
	s->free_bytes = s->witness ? p->thin->vg.free : 0;
	s->missing_disk = p->thin->missing_disk;
	s->space = p->thin->space;
	s->space_at = p->thin->read_at;
	s->usage = p->thin->usage;
	s->sector_size = s->sector_size ?: device_sector_size(p->root->path);
	for (u32 i = 0; i < p->thin->nr; i++)
		look_at_copy(p, p->thin->lv[i].uuid);
	for (s->nr_snapshots = 0; s->nr_snapshots < p->thin->nr_snapshots; s->nr_snapshots++) {
		const struct lv *lv = &p->thin->snapshot[s->nr_snapshots];

		memcpy(s->snapshot[s->nr_snapshots].uuid, lv->uuid, sizeof(lv->uuid));
		s->snapshot[s->nr_snapshots].draft = lv->kind == LV_DRAFT;
		s->snapshot[s->nr_snapshots].suspect = suspect_reason(p->thin, lv);
	}
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && !member_is_client(vol) &&
		    !member_parse_hex(vol->uuid, uuid, sizeof(uuid)))
			look_at_copy(p, uuid);
}

static u64 count_repairs(const struct pool *p)
{
	u64 blocks = 0;

	list_for_each(vol, p->up)
		if (pool_has(p, vol) || (vol->is_pool && !strcmp(vol->name, p->name)))
			blocks += vol->stats.repaired + vol->stats.metadata_mended;
	return blocks;
}

static void look_at_devices(struct pool *p)
{
	struct sight *s = p->sight;

	s->nr_devices = 0;
	for_each_attached(attached, p->uuid) {
		if (s->nr_devices == ARRAY_SIZE(s->device))
			break;
		memcpy(s->device[s->nr_devices].uuid, attached->uuid, sizeof(attached->uuid));
		s->device[s->nr_devices++].up = pool_device_up(p, attached->uuid);
	}
}

int pool_look_at_volumes(struct pool *p)
{
	spec_put(p->up);
	return nl_fail(p->nl, p->name, nl_get_all(p->nl, &p->up));
}

int pool_look(struct pool *p)
{
	int err, ret = pool_look_at_volumes(p);

	if (ret)
		return ret;
	gethostname(p->sight->host, sizeof(p->sight->host));
	p->sight->nr_copies = 0;
	if (!p->is_client)
		look_at_copies(p);
	p->sight->repaired = count_repairs(p);
	look_at_devices(p);
	err = pool_look_at_root(p);
	p->sight->catalog_is_damaged = false;
	p->sight->recalling = p->root->recalling;
	p->sight->set_back = suspect_is_set_back(p);
	return nl_fail(p->nl, p->name, err);
}
