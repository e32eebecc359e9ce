// SPDX-License-Identifier: GPL-2.0
/* The tool's requests to a leader, on their way to the model of its group. */
#include "../../userspace/cluster/ask.h"
#include "world.h"

/* The fence of a machine holds for its copy too, so the model keeps none for the copy's own id. */
static int change_fence(struct volume *v, struct node *asker, struct raftblk_change *c)
{
	struct node *user = node_of(c->to % RAFTBLK_MACHINE_IDS);
	u64 at = c->fenced_at;
	int err;

	if (!raftblk_is_client(c->to))
		return group_can_ask(v, asker) ? 0 : -ETIMEDOUT;
	if (c->kind == RAFTBLK_CHANGE_FENCE)
		return group_fence(v, asker, user, c->if_idle);
	err = group_unfence(v, asker, user, &at);
	c->room = err == -ESTALE ? at : 0;
	return err;
}

static bool has_member(const struct volume *v, u32 id)
{
	for_each_member(m, &v->group)
		if (m->id == id)
			return true;
	return false;
}

static int change(struct volume *v, struct node *asker, struct raftblk_change *c)
{
	switch (c->kind) {
	case RAFTBLK_CHANGE_REMOVE:
		if (c->copies && w.old_release)
			wrong("a leader of release 0.3 hangs up on this removal");
		if (group_is_led(v) && reaches(asker, v->leader) && !has_member(v, c->to))
			return -ENOENT;
		return group_remove(v, asker, c);
	case RAFTBLK_CHANGE_RESIZE:
		return group_resize(v, asker, c->size * 512) ? 0 : -ETIMEDOUT;
	case RAFTBLK_CHANGE_UPGRADE:
		ambush_upgrade(v);
		return group_upgrade(v, asker, &c->who);
	case RAFTBLK_CHANGE_FENCE:
	case RAFTBLK_CHANGE_UNFENCE:
		return change_fence(v, asker, c);
	default:
		wrong("change %u has no model", c->kind);
	}
}

/* The root is asked only to remove a machine or the client. */
REPLACE(int, ask_change, struct nl *nl, const struct group *group, struct raftblk_change *c)
{
	process_step();
	if (!group->uuid)
		return module_answer(nl, node_remove(node_of(c->to)) ? 0 : -ETIMEDOUT);
	return module_answer(nl, change(volume_of(group->uuid), current->node, c));
}

static void describe(struct raftblk_config *config, const struct sight_group *g, u32 next_id)
{
	*config = (struct raftblk_config){ .next_id = next_id };
	for_each_member(m, g)
		config->member[config->nr++] = (struct raftblk_member){
			.id = m->id, .machine = m->machine, .replaces = m->replaces,
			.addr = node_address(node_of(m->machine)),
			.flags = (seen_votes(m->seen) ? VOTER : 0) |
				 (m->witness ? RAFTBLK_MEMBER_WITNESS : 0),
		};
}

static int list_members(struct volume *v, struct raftblk_config *config)
{
	struct sight_group g = { 0 };

	process_step();
	describe(config, &g, group_list(v, current->node, &g));
	return config->next_id ? 0 : -ETIMEDOUT;
}

/* The module asks this one, so its own copy hears the answer. */
REPLACE(int, ask_members_of, struct nl *nl, const struct group *group,
	struct raftblk_config *config)
{
	struct volume *v = volume_of(group->uuid);
	struct replica *copy = &current->node->copy[v->nr];
	int err = list_members(v, config);

	if (!err && copy->state == COPY_UP && raftblk_config_has_outlived(config, copy->member)) {
		trace("v%u: n%u hears from the leader that it has left", v->nr, current->node->id);
		count.told_by_leader++;
		copy->state = COPY_LEFT;
	}
	return module_answer(nl, err);
}

static int admit(struct volume *v, struct join *join, u32 *id)
{
	struct raftblk_config *config = &join->config;
	u32 replaces = join->replaces;

	/* @config is still what the joiner was told.  This refusal would last for replace-after. */
	for (const struct raftblk_member *m = config->member; m < config->member + config->nr; m++)
		if (m->addr.port == current->node->port && m->id != replaces)
			wrong("v%u: n%u asks for the address of member %u", v->nr, current->node->id, m->id);
	ambush_join(v);
	process_step();
	*id = group_join(v, current->node, replaces, join->witness);
	describe(config, &v->group, v->next_id);
	return *id ? 0 : -ETIMEDOUT;
}

REPLACE(int, ask_join_group, struct nl *nl, const struct group *group, struct join *join,
	struct raftblk_super *s, bool look)
{
	struct volume *v = volume_of(group->uuid);
	int err = look ? list_members(v, &join->config) : admit(v, join, &s->node_id);

	join->layout.volume = v->size;
	return module_answer(nl, err);
}
