// SPDX-License-Identifier: GPL-2.0
/* 'raftblk down --dry-run' must not say yes while a volume needs the machine. */
#include "../../userspace/view/health.h"
#include "world.h"

static bool is_needed_by(struct node *n, struct volume *v)
{
	return n->copy[v->nr].state == COPY_UP && group_can_serve(v, NULL) &&
	       !group_can_serve(v, n);
}

/*
 * A copy from an older image knows none of the present members.  Without the volume's record,
 * nothing can tell its machine that the copy has left.  So the copy counts as a volume of its own.
 */
static bool is_stranded(const struct node *n, const struct volume *v)
{
	return v->orphan && !copy_member(v, n);
}

/* A volume that has stopped already does not go on either. */
static bool all_go_on_without(struct node *n)
{
	for_each_volume(v)
		if (n->copy[v->nr].state == COPY_UP &&
		    (is_stranded(n, v) || !group_can_serve(v, n)))
			return false;
	return root_leaders(n);
}

/* This is the command's question for each member.  It takes no time, so each state can have it. */
static bool member_lets_go(struct node *n, const struct group *group)
{
	static struct process asker = { .intent.kind = ASK_TO_GO };
	struct process *before = current;
	struct nl_volume *vol __put = NULL;

	asker.node = n;
	current = &asker;
	nl_get_group(&(struct nl){ }, group, &vol);
	current = before;
	count.needed++;
	return health_spares_self(vol);
}

void leaving_check(void)
{
	for_each_machine(n) {
		if (n->has_root && !root_leaders(n) && member_lets_go(n, VOLUME_GROUP(POOL)))
			wrong("n%u may go down, but the root needs it", n->id);
		for_each_volume(v) {
			struct group copy = { v->name, .pool = POOL, .minor = n->copy[v->nr].minor };

			if (is_needed_by(n, v) && member_lets_go(n, &copy))
				wrong("n%u may go down, but v%u needs it", n->id, v->nr);
		}
	}
}

void leaving_final(struct node *n)
{
	bool yes;

	await_command(n);
	command(n, "down --dry-run --wait 1min");
	n->command.intent.kind = ASK_TO_GO;
	yes = !await_command(n);
	if (yes != all_go_on_without(n))
		wrong("'down --dry-run' on n%u wrongly says %s", n->id, yes ? "yes" : "no");
	count.may_go += yes;
}
