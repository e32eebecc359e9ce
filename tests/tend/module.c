// SPDX-License-Identifier: GPL-2.0
/* The module on one node: what is up there, and what netlink says about it. */
#include "../../userspace/cluster/member.h"
#include "../../userspace/module/command.h"
#include "../../userspace/module/message.h"
#include "../../userspace/site/down.h"
#include "snapshots.h"

#define NO_MINOR	63

int module_answer(struct nl *nl, int err)
{
	if (err)
		strcpy(nl->error, strerror(-err));
	return err;
}

REPLACE(int, nl_open, struct nl *nl, bool quiet)
{
	*nl = (struct nl){ .takes_changes = true };
	return EXIT_OK;
}

REPLACE(int, nl_open_any, struct nl *nl, bool quiet)
{
	return __wrap_nl_open(nl, quiet);
}

/* ---- the state ---- */

static u64 features(bool upgraded)
{
	return upgraded ? RAFTBLK_FEATURES : raftblk_features_of(RAFTBLK_RELEASE(0, 3));
}

static struct nl_member *add_member(struct nl_volume *vol, u32 id, bool votes)
{
	struct nl_member *m = field_append(vol, members, &spec_set_member);

	m->id = id;
	m->self = id == vol->node_id;
	m->flags = votes ? VOTER : 0;
	return m;
}

/* Only 'down --dry-run' reads what a member knows of the others at first hand. */
static bool asks_to_go(void)
{
	return current->intent.kind == ASK_TO_GO;
}

static void add_unheard(struct nl_member *m, u32 id)
{
	struct nl_number *number = field_append(m, unheard_ids, &spec_set_number);

	number->value = id;
}

static void add_node(struct nl_volume *root, const struct node *self, const struct node *n)
{
	if (is_client(n)) {
		struct nl_client *c = field_append(root, clients, &spec_set_client);

		c->id = n->id;
		c->connected = reaches(self, n);
	} else {
		struct nl_member *m = add_member(root, n->id, true);

		if (n == self) {
			field_set_text(&m->address, ip, "127.0.0.1");
			field_set(&m->address, port, n->port);
		}
		if (!reaches(self, n))
			field_set(m, away, w.now - self->lost_at[n->nr]);
		for_each_machine(other)
			if (asks_to_go() && other->in_pool && !reaches(n, other))
				add_unheard(m, other->id);
	}
}

static void add_root(struct nl_volume **list, const struct node *self)
{
	struct nl_volume *root = spec_append(list, &spec_set_volume);

	field_set_text(root, name, POOL);
	field_set_text(root, uuid, POOL_UUID);
	if (is_client(self))
		field_set_text(root, client_name, "client");
	root->is_pool = true;
	root->features = features(!w.old_release);
	root->node_id = self->id;
	root->quorum = self->has_root;
	root->owner = w.holder ? w.holder->node->id : 0;
	root->openers = root->owner == self->id;
	/* Only the other machines can tell. */
	root->recalling = self->set_back && !self->has_root;
	root->set_back = self->set_back && self->has_root;
	for_each_node(n)
		if (self->knows >> n->nr & 1)
			add_node(root, self, n);
}

static void describe_leader(struct nl_volume *vol, const struct volume *v,
			    const struct sight_group *g)
{
	vol->role = RAFTBLK_ROLE_LEADER;
	vol->quorum = true;
	for_each_member(seen, g) {
		struct nl_member *m = add_member(vol, seen->id, seen_votes(seen->seen));

		m->flags |= seen->witness ? RAFTBLK_MEMBER_WITNESS : 0;
		m->machine = seen->machine;
		m->replaces = seen->replaces;
		m->incomplete = seen->seen == SEEN_BEHIND || seen->seen == SEEN_ARRIVING;
		if (seen->seen == SEEN_BAD || seen->seen == SEEN_SILENT)
			field_add(m, away);
		else
			field_add(m, lag);
		if (!m->has.away && blocks_are_lost(member_copy(v, seen)))
			m->troubles = RAFTBLK_TROUBLE_LOST_BLOCKS;
		else if (seen->seen == SEEN_WAITING)
			field_set(list_find(vol->members, id, seen->replaces), writes, true);
	}
}

static void describe_peers(struct nl_volume *vol, const struct volume *v, const struct node *n)
{
	for_each_member(seen, &v->group) {
		struct nl_member *m = add_member(vol, seen->id, seen_votes(seen->seen));

		m->flags |= seen->witness ? RAFTBLK_MEMBER_WITNESS : 0;
		m->machine = seen->machine;
		if (!member_answers(v, seen, n)) {
			field_add(m, away);
			continue;
		}
		if (member_copy(v, seen)->index != v->index)
			m->troubles = RAFTBLK_TROUBLE_LATE;
		m->incomplete = seen->seen == SEEN_BEHIND || seen->seen == SEEN_ARRIVING;
		for_each_member(other, &v->group)
			if (!member_answers(v, other, node_of(seen->machine)))
				add_unheard(m, other->id);
	}
}

/* Each member knows it, from its configuration or from the witness. */
static void describe_alone(struct nl_volume *vol, const struct volume *v)
{
	for_each_member(seen, &v->group) {
		struct nl_member *m;

		if (seen->id != v->alone)
			continue;
		m = list_find(vol->members, id, seen->id) ?: add_member(vol, seen->id, true);
		m->machine = seen->machine;
		m->flags |= RAFTBLK_MEMBER_ALONE;
		field_set(m, alone_since, 1);
	}
}

static void describe_copy(struct nl_volume *vol, struct volume *v, const struct node *n)
{
	const struct sight_member *own = copy_member(v, n);
	const struct replica *copy = &n->copy[v->nr];

	field_set_text(vol, path, copy->lv->path);
	vol->node_id = copy->member;
	vol->fault = copy->state == COPY_STOPPED ? -EIO : 0;
	vol->removed = copy->state == COPY_LEFT;
	vol->diskless = vol->fault || vol->removed;
	vol->lost_blocks = blocks_are_lost(copy);
	vol->log_size = v->log_bytes;
	vol->extent_size = v->extent;
	vol->electing = w.now - copy->led_at;
	vol->quorum = vol->electing <= SECOND;
	vol->commit = v->index;
	vol->config_index = v->index + (w.now <= v->changed_at + SECOND / 2);
	/* A copy whose member has left does not know the present members. */
	if (asks_to_go() && own) {
		describe_peers(vol, v, n);
	} else if (v->leader == n && group_is_led(v)) {
		describe_leader(vol, v, &v->group);
		vol->verify.running = v->verifier == n && v->verify_until;
		vol->verify.has.ended = v->verifier == n && !v->verify_until;
		vol->verify.in_part = vol->verify.has.ended && v->verified_in_part;
		vol->verify.differ = vol->verify.has.ended && v->found_differing;
	} else if (copy->state == COPY_UP && w.now < copy->deposed_until) {
		describe_leader(vol, v, &copy->view);
	} else {
		bool votes = own && seen_votes(own->seen);
		struct nl_member *self = add_member(vol, copy->member, votes);

		self->machine = n->id;
		self->flags |= n->witness ? RAFTBLK_MEMBER_WITNESS : 0;
		/* One voter stands for all others. */
		if (!copy_votes_alone(v, n))
			add_member(vol, v->next_id, true);
	}
	describe_alone(vol, v);
}

static void describe_client(struct nl_volume *vol, const struct volume *v, const struct node *n)
{
	field_set_text(vol, client_name, "client");
	if (!asks_to_go())
		return;
	describe_peers(vol, v, n);
	field_add(vol, electing);
	vol->quorum = v->leader && reaches(n, v->leader);
	for_each_member(seen, &v->group) {
		struct nl_holder *h = field_append(vol, holders, &spec_set_holder);

		h->id = seen->id;
		h->flags = list_find(vol->members, id, seen->id)->flags;
		h->connected = member_answers(v, seen, n);
		h->leads = v->leader == node_of(seen->machine);
		h->good = seen->seen == SEEN_GOOD;
	}
}

static void add_volume(struct nl_volume **list, struct volume *v, const struct node *n, u32 minor)
{
	struct nl_volume *vol = spec_append(list, &spec_set_volume);

	field_set_text(vol, name, v->name);
	field_set_text(vol, uuid, v->uuid_text);
	field_set_text(vol, pool, POOL);
	vol->minor = minor;
	field_set(vol, features, features(v->upgraded) & RAFTBLK_POOLED_FEATURES);
	vol->size = v->size;
	vol->offered_features = RAFTBLK_POOLED_FEATURES;
	vol->bare = minor != n->device[v->nr].minor;
	vol->openers = !vol->bare && n->device[v->nr].open;
	if (minor == n->copy[v->nr].minor)
		describe_copy(vol, v, n);
	else
		describe_client(vol, v, n);
}

static void add_all(struct nl_volume **list, const struct node *n)
{
	add_root(list, n);
	for_each_volume(v) {
		u32 device = n->device[v->nr].minor, copy = n->copy[v->nr].minor;

		current->saw_upgraded |= v->upgraded << v->nr;
		if (device)
			add_volume(list, v, n, device);
		if (copy && copy != device)
			add_volume(list, v, n, copy);
	}
	current->ended = 0;
	if (is_tend(current))
		current->node->lost_minors = 0;
}

/* A name finds no copy without a device. */
static u32 minor_of(const struct group *group)
{
	if (group->pool)
		return group->minor;
	for_each_volume(v)
		if (current->node->device[v->nr].minor && !strcmp(group->root, v->name))
			return current->node->device[v->nr].minor;
	return NO_MINOR;
}

static struct volume *volume_on(const struct node *n, u32 minor)
{
	for_each_volume(v)
		if (n->copy[v->nr].minor == minor || n->device[v->nr].minor == minor)
			return v;
	return NULL;
}

static struct volume *volume_at(u32 minor)
{
	return volume_on(current->node, minor);
}

REPLACE(int, nl_get_since, struct nl *nl, const struct group *group, bool overview, u64 since,
	struct nl_volume **list)
{
	*list = NULL;
	if (!group)
		add_all(list, current->node);
	else if (!strcmp(group->root, POOL))
		add_root(list, current->node);
	else if (volume_at(minor_of(group)))
		add_volume(list, volume_at(minor_of(group)), current->node, minor_of(group));
	return module_answer(nl, *list ? 0 : -ENODEV);
}

/* Events get lost, and others come for no reason. */
void module_send_event(void)
{
	for_each_node(n)
		if (n->tend.awaits_event && chance(300))
			n->tend.at = w.now;
}

REPLACE(int, nl_event, struct nl *nl, int timeout_ms, struct nl_event **event)
{
	current->awaits_event = true;
	if (timeout_ms)
		process_sleep(rnd(2 * timeout_ms));
	current->awaits_event = false;
	return 0;
}

/* ---- up and down ---- */

/* The lowest one, so a number that the tool has noted soon means something else. */
static u32 free_minor(const struct node *n)
{
	u32 minor = 1;

	while (volume_on(n, minor))
		minor++;
	return minor;
}

void module_stop(struct replica *copy)
{
	if (copy->state == COPY_UP)
		copy->state = COPY_STOPPED;
}

/* One that goes on has taken itself for leaving, by a change that was never committed. */
static bool hands_over_now(const struct replica *copy)
{
	return copy->state == COPY_UP ? !w.calm && chance(5) : chance(300);
}

/* A device moves from its copy to a client, and keeps the minor number. */
void module_step(void)
{
	for_each_machine(n) {
		for_each_volume(v) {
			struct replica *copy = &n->copy[v->nr];

			if (!v->upgraded || !copy->minor || copy->minor != n->device[v->nr].minor ||
			    !hands_over_now(copy))
				continue;
			/* The real module keeps the number of a lost copy until tend ends it. */
			if (n->lost_minors >> free_minor(n) & 1 && w.has_witnesses)
				continue;
			trace("v%u: the device of n%u moves to a client", v->nr, n->id);
			count.handed_over++;
			copy->minor = free_minor(n);
			copy->handed_over = true;
		}
	}
}

/* The copy goes down, with its device. */
void module_forget(struct node *n, const struct volume *v)
{
	struct attachment *d = &n->device[v->nr];
	struct replica *copy = &n->copy[v->nr];

	if (d->minor == copy->minor) {
		d->minor = 0;
		d->open = false;
	}
	copy->state = copy->member ? COPY_DOWN : COPY_BLANK;
	copy->deposed_until = 0;
	copy->handed_over = false;
	copy->minor = 0;
}

static int start(struct replica *copy, struct node *n)
{
	if (!copy || n->thin_failed || mishap())
		return -EIO;
	if (copy->minor)
		return -EBUSY;
	if (!copy->member || copy->headless)
		return -ENODATA;
	/* The module sees neither holes nor LVM's tags. */
	if (copy->spoilt && !copy->untrusted && !copy->old)
		return copy->unusable ? -EBADMSG : -EIO;
	oracle_start(copy, n);
	trace("v%u: n%u starts its copy", copy->volume->nr, n->id);
	copy->state = COPY_UP;
	copy->minor = free_minor(n);
	copy->led_at = w.now;
	snapshot_spoil_founder(copy->volume, n);
	return 0;
}

REPLACE(int, member_up_pooled, struct nl *nl, const char *path, int *refusal)
{
	process_step();
	*refusal = module_answer(nl, start(disk_at(path), current->node));
	return *refusal ? fail(EXIT_ERROR, "%s: %s", path, nl->error) : EXIT_OK;
}

REPLACE(int, member_up_copy, struct nl *nl, const char *path, u32 shard)
{
	return member_up_pooled(nl, path, &(int){ 0 });
}

static int down(u32 minor, bool force)
{
	struct node *n = current->node;
	struct attachment *d;
	struct volume *v;

	if (current->ended >> minor & 1)
		wrong("n%u uses a minor number that it has given up", n->id);
	process_step();
	v = volume_at(minor);
	if (!v)
		return -ENODEV;
	if (force && !v->deleted)
		wrong("n%u takes v%u down by force, which is not deleted", n->id, v->nr);
	d = &n->device[v->nr];
	if (d->minor == minor) {
		/* Even a closed one may be about to be opened. */
		if (is_tend(current) && !v->deleted && current->saw_upgraded >> v->nr & 1)
			wrong("the tend of n%u ends the device of v%u", n->id, v->nr);
		if (d->open && !force)
			return -EBUSY;
		d->minor = 0;
		d->open = false;
	}
	if (n->copy[v->nr].minor == minor)
		module_forget(n, v);
	current->ended |= 1ULL << minor;
	return 0;
}

REPLACE(int, member_down, struct nl *nl, const struct group *group, bool force)
{
	return module_answer(nl, down(minor_of(group), force));
}

REPLACE(int, down_device, struct nl *nl, struct nl_volume *vol, enum down_mode mode)
{
	return down(vol->minor, false) ? fail(REFUSED(IN_USE), "%s is open", vol->name) : EXIT_OK;
}

REPLACE(int, nl_suspect, struct nl *nl, const struct group *group)
{
	const struct volume *v = volume_at(minor_of(group));

	if (v && current->node->copy[v->nr].minor != minor_of(group))
		return module_answer(nl, -EINVAL);
	if (v)
		module_stop(&current->node->copy[v->nr]);
	return module_answer(nl, v ? 0 : -ENODEV);
}

REPLACE(int, nl_verify, struct nl *nl, const struct group *group, bool repair, u32 rewrite)
{
	struct volume *v = volume_at(minor_of(group));

	if (!v || v->leader != current->node || v->leader->witness || mishap())
		return module_answer(nl, -EREMOTE);
	count.verifies++;
	v->verifier = v->leader;
	v->verify_until = w.now + rnd(chance(800) ? 5 * SECOND : 300 * SECOND);
	return 0;
}

static int attach(const struct volume *v, u32 minor)
{
	struct node *n = current->node;

	if (!v || mishap())
		return -EIO;
	if (n->witness && !n->role_unseen)
		wrong("the witness n%u gets a device of v%u", n->id, v->nr);
	if (!n->device[v->nr].listed)
		wrong("n%u gets a device of v%u, which it has not attached", n->id, v->nr);
	if (n->device[v->nr].minor)
		return -EEXIST;
	n->device[v->nr].minor = minor;
	return 0;
}

REPLACE(int, nl_attach_copy, struct nl *nl, u32 minor, struct nl_volume **reply)
{
	const struct volume *v;

	process_step();
	v = volume_at(minor);
	if (v && current->node->copy[v->nr].handed_over)
		return module_answer(nl, -ESTALE);
	return module_answer(nl, attach(v, minor));
}

REPLACE(int, nl_attach_borrowed, struct nl *nl, const char *pool, const struct nl_borrowed *b,
	struct nl_volume **reply)
{
	process_step();
	return module_answer(nl, attach(volume_of(b->uuid), free_minor(current->node)));
}
