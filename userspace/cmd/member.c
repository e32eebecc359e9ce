// SPDX-License-Identifier: GPL-2.0
/* member: showing and changing the members of a volume. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../cluster/access.h"
#include "../cluster/ask.h"
#include "../cluster/keys.h"
#include "../cluster/member.h"
#include "../lib/address.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/token.h"
#include "../module/node.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "../shard/machine.h"
#include "../view/health.h"
#include "../view/status.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

/**
 * struct request - a parsed "raftblk member ..."
 * @node: 0 if none is given
 * @addr: family 0 if none is given
 */
struct request {
	u32 node;
	struct raftblk_addr addr;
	const struct args *a;
};

static int member_list(struct target *t, const struct request *q)
{
	status_members(t->vol);
	if (q->a->opt[OPT_JSON]) {
		members_use_local_names(t->vol);
		j_print(spec_json_list(t->vol->members));
	} else {
		status_show_members(t->vol);
	}
	return EXIT_OK;
}

static void explain_join(struct nl_volume *vol, u32 replaced)
{
	if (vol->is_pool && replaced) {
		fprintf(stderr, "\nRun the first line on %s, with its volume group in place of GROUP.\n"
			"It asks for the token, which is the second line.\n", USER_TEXT(vol, replaced));
		return;
	}
	fprintf(stderr, "\nRun the first line on the new machine, with its %s and its address in place "
		"of the words in capitals.\nIt asks for the token, which is the second line.%s\n",
		vol->shards || vol->is_pool ? "volume group" : "device",
		replaced ? "\nThe new member replaces the old one as soon as it has caught up. "
			   "Until then the old one stays a\nmember. If the device holds the old "
			   "member, add --force, which overwrites its data." : "");
}

/* Print the command for the new machine; only its device and address have to be filled in. */
static int show_join(struct target *t, const struct request *q)
{
	const char *role = q->a->opt[OPT_ROLE];
	struct nl_volume *vol __put = spec_get(t->vol);
	char token[TOKEN_TEXT];
	struct raftblk_addr self, old;
	bool in_place = vol->is_pool && q->node &&
			!address_from_module(&member_find(vol, q->node)->address, &old);
	struct token plain;
	int ret;

	if (!member_self(vol) || address_from_module(&member_self(vol)->address, &self))
		return fail(REFUSED(NOT_MEMBER), "%s: this machine is no longer a member of the volume; run "
			    "this command on one that is", t->name);
	ret = keys_plain_token(t, &plain);
	if (ret)
		return ret;
	printf("raftblk join %s %s --addr %s", ADDRESS_TEXT(&self),
	       vol->shards || vol->is_pool ? "--vg GROUP" : "DEVICE",
	       in_place ? ADDRESS_TEXT(&old) : "ADDRESS");
	if (in_place && catalog_is_witness(t->pool->catalog, q->node))
		role = "witness";
	if (role && strcmp(role, "voter"))
		printf(" --role %s", role);
	if (vol->has.log_path)
		printf(" --log-device LOG-DEVICE");
	if (q->node)
		printf(" --replace %u%s", q->node, in_place ? " --yes" : "");
	/* Not as an option, because sudo and the shell note commands. */
	printf("\n%s\n", token_format(&plain, TOKEN_JOIN, token));
	if (isatty(STDOUT_FILENO))
		explain_join(vol, q->node);
	token_warn();
	explicit_bzero(&plain, sizeof(plain));
	explicit_bzero(token, sizeof(token));
	return EXIT_OK;
}

/* Refuse what a volume with shards does not have: roles, and one machine in another's place. */
static int check_shards(const struct request *q, struct nl_volume *vol, bool replace)
{
	const char *role = q->a->opt[OPT_ROLE], *name = vol->name;
	const char *kind = vol->is_pool ? "is a pool" : "has shards";

	if (!vol->shards && !vol->is_pool)
		return EXIT_OK;
	if (role && !q->node && vol->is_pool && !strcmp(role, "witness"))
		return EXIT_OK;
	if (role && (q->node || strcmp(role, "voter")))
		return fail(REFUSED(UNSUPPORTED), "%s %s, so each machine votes, and there are no roles. For a "
			    "machine without copies, see 'raftblk client add'", name, kind);
	if (replace)
		return fail(REFUSED(UNSUPPORTED), "%s %s, so a machine is replaced in three steps. Add the new "
			    "one, see 'raftblk member add %s'. Run 'raftblk balance %s --drain %u' there, and on the "
			    "machines that it names. Then run 'raftblk member remove %s %u'", name, kind, name,
			    name, q->node, name, q->node);
	return EXIT_OK;
}

static int member_invite(struct target *t, const struct request *q)
{
	confirm_fn *confirm = q->a->opt[OPT_YES] ? confirm_unasked : confirm_name;
	struct nl_volume *vol = t->vol;
	char why[HEALTH_TEXT];
	int ret;

	if (q->node && !member_find(vol, q->node))
		return fail(REFUSED(NOT_FOUND), "%s: no member has the node id %u; 'raftblk status' lists "
			    "them", t->name, q->node);
	if (q->node && t->kind == TARGET_POOL)
		return target_open_pool(t) ?: pool_check_replacement(t->pool, q->node, confirm) ?:
		       show_join(t, q);
	ret = check_shards(q, vol, q->node);
	status_members(vol);
	if (!ret && q->node && !q->a->opt[OPT_YES] && health_needs_copy(vol, q->node, why))
		ret = confirm_if_terminal(why, "volume", vol->name);
	return ret ?: show_join(t, q);
}

/* If the volume would bear less without the member's vote, or its copy, say so and ask. */
static int confirm_less(const struct request *q, struct nl_volume *vol, bool copy)
{
	char why[HEALTH_TEXT];

	status_members(vol);
	return q->a->opt[OPT_YES] || !health_needs(vol, q->node, copy, why) ? EXIT_OK :
	       confirm_if_terminal(why, "volume", vol->name);
}

/*
 * The disk has a good copy, and so has the one of the machine where this is typed.  A machine that
 * has joined again with another disk is a member still.
 */
static void show_removed(const struct request *q, struct nl_volume *vol)
{
	struct nl_member *m = member_find(vol, q->node), *twin = m ? member_twin(vol, m) : NULL;
	const char *name = vol->name;

	if (twin) {
		printf("node %u is no longer a member of %s. Its machine stays a member, as %s, so leave "
		       "that as it is\n", q->node, name, USER_TEXT(vol, twin->id));
		return;
	}
	printf("node %u is no longer a member of %s. To free its device, run 'raftblk down %s' and "
	       "'raftblk wipe DEV' ", q->node, name, name);
	if (m && m->self)
		puts("on this machine");
	else
		printf("on %s, not here\n", m ? m->host : "its machine");
}

static int remove_from_root(const struct target *t, const struct request *q)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = q->node };
	int ret = t->kind == TARGET_POOL ? pool_ask_removal(t, &c) : target_change(t, &c);

	if (!ret)
		show_removed(q, t->vol);
	return ret;
}

static int remove_from_shards(const struct target *t, const struct request *q)
{
	/* An earlier run, or the rescue of a shard, may have removed it and not fenced it. */
	bool has_left = machine_has_left(t->vol, q->node);
	int ret = has_left ? EXIT_OK : machine_check_removal(t->nl, t->vol, q->node) ?:
		  confirm_less(q, t->vol, true) ?: remove_from_root(t, q);

	if (ret)
		return ret;
	if (!has_left && q->node == t->vol->node_id) {
		printf("A machine that is away may not hear of this. To fence node %u in each shard, "
		       "run 'raftblk member remove %s %u' on another machine too\n", q->node,
		       t->name, q->node);
		return EXIT_OK;
	}
	/* A shard's leader may be on a machine whose root has not heard of the removal. */
	ret = access_shut_out(t, RAFTBLK_MACHINE_IDS + q->node);
	if (!ret && has_left)
		printf("node %u has left %s already, and is now fenced in each shard\n", q->node, t->name);
	return ret;
}

static int member_remove(struct target *t, const struct request *q)
{
	switch (t->kind) {
	case TARGET_SHARDS:
		return remove_from_shards(t, q);
	case TARGET_POOL:
		return confirm_less(q, t->vol, true) ?: target_open_pool(t) ?:
		       pool_prepare_removal(t->pool, q->node) ?: remove_from_root(t, q);
	default:
		return confirm_less(q, t->vol, true) ?: remove_from_root(t, q);
	}
}

static int member_set(struct target *t, const struct request *q)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_SET, .to = q->node, .member.addr = q->addr,
	};
	const char *role = q->a->opt[OPT_ROLE];
	int ret = check_shards(q, t->vol, false);

	if (role)
		c.role = strcmp(role, "voter") ? RAFTBLK_SET_LEARNER : RAFTBLK_SET_VOTER;
	/* The shards come first, so that the root shows an address only when all have it. */
	if (!ret && t->kind == TARGET_SHARDS)
		ret = machine_move(t->nl, t->vol, q->node, &q->addr);
	if (!ret && c.role == RAFTBLK_SET_LEARNER)
		ret = confirm_less(q, t->vol, false);
	ret = ret ?: target_change(t, &c);
	if (ret)
		return ret;
	if (role && !strcmp(role, "voter"))
		printf("node %u of %s is a voter, or becomes one when it has caught up\n", q->node,
		       t->name);
	else if (role)
		printf("node %u of %s is a learner\n", q->node, t->name);
	if (q->addr.family)
		printf("the other members now look for node %u of %s at %s. If it does not listen there "
		       "yet, run 'raftblk down %s' and 'raftblk up %s --addr %s' on that machine\n",
		       q->node, t->name, q->a->opt[OPT_ADDR], t->name, t->name,
		       q->a->opt[OPT_ADDR]);
	return EXIT_OK;
}

/**
 * struct action - an action of 'raftblk member'
 * @node: it needs a node id
 */
static const struct action {
	const char *name;
	bool node;
	int (*run)(struct target *t, const struct request *q);
} actions[] = {
	{ "list", false, member_list },
	{ "add", false, member_invite },
	{ "replace", true, member_invite },
	{ "remove", true, member_remove },
	{ "set", true, member_set },
};

static int check_role(const char *role, const struct action *act)
{
	bool set = act->run == member_set;

	if (!set && strcmp(act->name, "add"))
		return fail(EXIT_USAGE, "--role is only for 'raftblk member add' and 'member set'");
	if (!strcmp(role, "voter") || !strcmp(role, "learner"))
		return EXIT_OK;
	if (strcmp(role, "witness"))
		return fail(EXIT_USAGE, "--role is voter, learner or witness, not '%s'", role);
	return set ? fail(EXIT_USAGE, "an existing member cannot become a witness; 'raftblk member add "
			  "--role witness' says how to add one") : EXIT_OK;
}

static int parse_request(const struct args *a, const struct action *act, struct request *q)
{
	const char *role = a->opt[OPT_ROLE];
	bool set = act->run == member_set;

	if (act->node != (a->nr_pos == 3))
		return fail(EXIT_USAGE, act->node ? "which member? 'raftblk member %s NAME NODE'" :
			    "'raftblk member %s NAME' takes no NODE", act->name);
	if (!set && a->opt[OPT_ADDR])
		return fail(EXIT_USAGE, "--addr is only for 'raftblk member set'");
	if (set && !role && !a->opt[OPT_ADDR])
		return fail(EXIT_USAGE, "nothing to set: --role or --addr is needed");
	if (role && check_role(role, act))
		return EXIT_USAGE;
	if (a->opt[OPT_ADDR] && member_parse_addr("--addr", a->opt[OPT_ADDR], &q->addr))
		return EXIT_USAGE;
	return check_node(a->pos[2]);
}

static int unnamed_member(const struct args *a)
{
	const struct action *act = find_named(actions, a->pos[0]);

	return act && a->nr_pos == 1 + act->node ? 1 : -1;
}

static int run_member(struct target *t, const struct args *a)
{
	const struct action *act = find_named(actions, a->pos[0]);
	struct request q = { .a = a };
	int ret;

	if (!act)
		return fail(EXIT_USAGE, "unknown action '%s'; try list, add, replace, remove or set",
			    a->pos[0]);
	ret = parse_request(a, act, &q) ?: target_require(t);
	if (!ret && act->node)
		ret = node_find(t->vol, NODE_MEMBER, a->pos[2], &q.node);
	return ret ?: act->run(t, &q);
}

static const struct opt member_opts[] = {
	{ OPT_ROLE, "role", "voter|learner|witness", "for add and set: role of the member", FOR_ALL },
	{ OPT_ADDR, "addr", "ADDR[:PORT]", "for set: address at which the others reach the member", FOR_ALL },
	{ OPT_YES, "yes", NULL, "for replace, remove and set: do not ask for confirmation", FOR_ALL },
	{ OPT_JSON, "json", NULL, "for list: print JSON, as in 'status --json'", FOR_ALL },
	OPT_END
};

const struct verb member_verb = {
	.name = "member", .args = "list|add|replace|remove|set [NAME] [NODE]",
	.min = 1, .max = 3,
	.summary = "show and change the members of a volume",
	.opts = member_opts, .on = { run_member }, .unnamed = unnamed_member,
	.pools = POOLS_ROOT_ONLY,
	.for_pooled = "'raftblk set POOL/NAME copies=N' changes how many copies the volume has",
	.help =
	"list NAME              show the members\n"
	"add NAME               print the command that makes another machine a member\n"
	"replace NAME NODE      the same, for a machine that takes NODE's place in one\n"
	"                       step; the number of voters never changes\n"
	"remove NAME NODE       remove NODE for good; its id is not used again, its key no\n"
	"                       longer counts, and all tokens end\n"
	"set NAME NODE --role voter|learner\n"
	"                       a learner votes as soon as it has caught up; a voter\n"
	"                       gives up its vote, and stays as a copy\n"
	"set NAME NODE --addr ADDR[:PORT]\n"
	"                       tell the others where to reach NODE\n"
	"\n"
	"NODE is a machine or a node id, as in the list. Run the command on any member. If\n"
	"you remove the leader, it first hands leadership to another member. A member that is\n"
	"away learns of its removal when it comes back, and stops. A member with data cannot\n"
	"become a witness, nor a witness a member with data.\n"
	"\n"
	"A change is refused if no majority could be reached after it, if the member has\n"
	"the volume open for writing, or while another change is under way. The command\n"
	"asks for confirmation if one more failure could stop the volume after the change,\n"
	"if only one copy of the data would be left, or if blocks are missing on this\n"
	"machine that the removed or replaced member may have. Without a terminal, it only\n"
	"warns.\n"
	"\n"
	"In a pool, 'replace' is for a machine that has lost its disk or its root, and keeps its\n"
	"address. It names what no other machine has, and then needs a confirmation or --yes.\n"
	"\n"
	"With shards, there are no roles and no 'replace'. A machine is removed only when\n"
	"'raftblk balance --drain' has moved its copies.",
};
