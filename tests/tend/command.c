// SPDX-License-Identifier: GPL-2.0
/* The command lines that the users type, and what they mean by them. */
#include <stdarg.h>

#include "../../userspace/lib/text.h"
#include "snapshots.h"

static bool is_free(const struct node *n)
{
	return n->runs && !n->command.pid;
}

void command(struct node *n, const char *format, ...)
{
	char line[sizeof(n->command.line)];
	va_list args;

	if (!is_free(n))
		return;
	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	trace("n%u# raftblk %s", n->id, line);
	process_start(&n->command, line, rnd(400));
}

static struct intent *mean(struct node *n, enum verb_kind kind, const char *name)
{
	struct intent *meant = &n->command.intent;

	meant->kind = kind;
	strcpy(meant->name, name);
	return meant;
}

/* ---- volumes ---- */

static void create(struct node *n, u32 number, u32 copies, struct snapshot *from)
{
	char name[RAFTBLK_NAME_LEN], content[100] = "--size 1G";
	u32 named = 0;

	if (!is_free(n) || w.nr_volumes >= (from ? CLONES_UNTIL : CREATES))
		return;
	sprintf(name, "name%u", number);
	if (from)
		sprintf(content, "--from " POOL "/%s@%s", from->volume->name, from->name);
	if (w.moves_copies && !from && chance(300)) {
		named = any_machine()->id;
		text_add(content, sizeof(content), " --on %u", named);
	} else if (w.moves_copies && chance(300)) {
		text_add(content, sizeof(content), " --on any");
	}
	if (w.moves_copies && !w.old_release && !from && chance(300))
		text_add(content, sizeof(content), " --block-size 512");
	command(n, "create " POOL "/%s --copies %u %s%s", name, copies, content,
		chance(300) ? " --no-wait" : "");
	mean(n, CREATE, name)->copies = copies;
	n->command.intent.snapshot = from;
	n->command.intent.to = named;
}

void command_create(struct node *n, u32 name)
{
	u32 machines = __builtin_popcount(n->knows) - 1;

	if (w.has_witnesses)
		create(n, name, chance(700) ? 2 : rnd_range(1, 3), NULL);
	else
		create(n, name, chance(400) ? 3 : rnd_range(1, min(machines, 5U)), NULL);
}

void command_create_on(struct node *n, u32 number, u32 copies, const char *on)
{
	char name[RAFTBLK_NAME_LEN];

	sprintf(name, "name%u", number);
	command(n, "create " POOL "/%s --copies %u --size 1G --on %s", name, copies, on);
	mean(n, CREATE, name)->copies = copies;
}

/* @copies: the pool's default, which the command does not name */
void command_create_default(struct node *n, u32 number, u32 copies)
{
	char name[RAFTBLK_NAME_LEN];

	sprintf(name, "name%u", number);
	command(n, "create " POOL "/%s --size 1G", name);
	mean(n, CREATE, name)->copies = copies;
}

void command_clone(struct node *n, struct snapshot *s, u32 name)
{
	create(n, name, chance(500) ? 3 - w.has_witnesses : rnd_range(1, 4 - w.has_witnesses), s);
}

void command_delete(struct node *n, struct volume *v, bool force)
{
	if (!is_free(n))
		return;
	command(n, "delete " POOL "/%s --yes%s", v->name, force ? " --force" : "");
	mean(n, force ? DELETE_BY_FORCE : DELETE, v->name);
}

void command_attach(struct node *n, struct volume *v)
{
	command(n, "attach " POOL "/%s", v->name);
}

void command_detach(struct node *n, struct volume *v)
{
	n->device[v->nr].open &= !is_free(n);
	command(n, "detach " POOL "/%s", v->name);
}

static bool is_in_a_hurry(void)
{
	return w.loses_blocks && !w.calm && chance(200);
}

void command_copies(struct node *n, struct volume *v, u32 copies)
{
	bool force = is_in_a_hurry();

	if (!is_free(n))
		return;
	command(n, "set " POOL "/%s copies=%u --yes%s", v->name, copies, force ? " --force" : "");
	mean(n, SET_COPIES, v->name)->copies = copies;
	n->command.intent.force = force;
}

/* @all: the volumes too.  Then the intent has no name. */
void command_pool_copies(struct node *n, u32 copies, bool all)
{
	command(n, "set " POOL " copies=%u%s", copies, all ? " --all --yes" : "");
	mean(n, all ? SET_COPIES : OTHER, "")->copies = copies;
}

void command_move(struct node *n, struct volume *v, u32 from, u32 to)
{
	bool force = is_in_a_hurry();

	if (!is_free(n) || from == to)
		return;
	command(n, "balance " POOL "/%s --from %u --to %u%s", v->name, from, to,
		force ? " --force" : "");
	mean(n, MOVE, v->name)->from = from;
	n->command.intent.to = to;
	n->command.intent.force = force;
}

void command_force(struct node *n, struct volume *v)
{
	if (!is_free(n))
		return;
	command(n, "balance " POOL "/%s --force", v->name);
	mean(n, OTHER, v->name)->force = true;
}

void command_balance(struct node *n)
{
	if (!is_free(n))
		return;
	command(n, "balance " POOL);
	mean(n, BALANCE, "");
}

/* ---- machines ---- */

void command_drain(struct node *n, struct node *target, bool drained)
{
	command(n, "balance " POOL " --%s %u", drained ? "drain" : "undrain", target->id);
}

void command_remove(struct node *n, struct node *target)
{
	if (is_client(target))
		command(n, "client remove " POOL " %u", target->id);
	else if (n != target)
		command(n, "member remove " POOL " %u --yes", target->id);
}

/* ---- snapshots ---- */

void command_snapshot(struct node *n, struct volume **v, u32 nr, u32 series, u32 keep)
{
	char words[120] = "";

	if (!is_free(n) || w.nr_snapshots >= TAKES_UNTIL)
		return;
	for (u32 i = 0; i < nr; i++)
		text_add(words, sizeof(words), " " POOL "/%s@%s%u", v[i]->name,
			 series ? "series" : "plain", series ?: (u32)rnd(20));
	if (keep)
		text_add(words, sizeof(words), " --keep %u", keep);
	command(n, "snapshot create%s", words);
	mean(n, TAKE, "")->keep = keep;
	memcpy(n->command.intent.together, v, nr * sizeof(*v));
}

void command_snapshot_delete(struct node *n, struct snapshot *s)
{
	if (!is_free(n))
		return;
	command(n, "snapshot delete " POOL "/%s@%s", s->volume->name, s->name);
	mean(n, DELETE_SNAPSHOT, s->volume->name)->snapshot = s;
}

void command_snapshot_give_up(struct node *n, struct snapshot *s, const struct node *on)
{
	if (!is_free(n))
		return;
	command(n, "snapshot delete " POOL "/%s@%s --on %u", s->volume->name, s->name, on->id);
	mean(n, GIVE_UP_SNAPSHOT, s->volume->name)->snapshot = s;
	n->command.intent.from = on->id;
}

void command_rollback(struct node *n, struct snapshot *s)
{
	if (!is_free(n) || w.nr_volumes >= CLONES_UNTIL || w.nr_snapshots >= TAKES_UNTIL)
		return;
	command(n, "snapshot rollback " POOL "/%s@%s%s", s->volume->name, s->name,
		chance(900) ? " --force" : "");
	mean(n, ROLL_BACK, s->volume->name)->snapshot = s;
}
