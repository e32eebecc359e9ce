// SPDX-License-Identifier: GPL-2.0
/*
 * The steps that are possible in a state, and their names.
 *
 * A message is made and delivered in one step.  Only a delayed one waits in the state: it arrives
 * at any later moment, also after newer ones, or never.
 */
#include <stdio.h>

#include "rights.h"

#define OF(node)	(1 << (node))
#define DEVICES		(OF(LEADER) | OF(MEMBER) | OF(RIVAL))
#define SENDERS		(OF(MEMBER) | OF(CLIENT) | OF(RIVAL))
#define USER		(OF(MEMBER) | OF(CLIENT))

/**
 * struct kind - a kind of step
 * @text: %s stands for the node
 * @nodes: there is one step for each of these nodes
 * @budget: the user's.  The rival has its own for opens and writes
 */
static const struct kind {
	const char *text;
	handler *run;
	u8 nodes;
	u8 budget;
} kinds[STEP_KINDS] = {
	[OPEN] = { "%s opens", device_open, DEVICES, OPENS },
	[OPEN_EXPIRES] = { "the open of %s times out", device_open_expires, OF(MEMBER), TIMEOUTS },
	[WRITE] = { "%s writes", device_write, DEVICES, WRITES },
	[WRITE_EXPIRES] = { "a write of %s times out", device_write_expires, DEVICES, TIMEOUTS },
	[FLUSH] = { "%s flushes", device_flush, OF(MEMBER), FLUSHES },
	[CLOSE] = { "%s closes", device_close, DEVICES },
	[SUSPENSION_EXPIRES] = { "%s waits no longer for the sharing", device_suspension_expires,
				 DEVICES, TIMEOUTS },

	[DISK_FAILS] = { "the member's disk fails", machine_disk_fails, OF(MEMBER), DISK_FAULTS },
	[CLIENT_STARTS] = { "a client starts for the move", machine_client_starts, OF(MEMBER) },
	[MOVE] = { "the device moves", machine_move, OF(MEMBER) },
	[COPY_RESTARTS] = { "the member starts again", machine_copy_restarts, OF(MEMBER),
			    RESTARTS },
	[REMOVAL_TOLD] = { "the member learns that it has left", machine_removal_told, OF(MEMBER) },
	[ATTACH_COPY] = { "the user detaches, and attaches on the member", machine_attach_copy,
			  OF(MEMBER), ATTACHES },
	[ATTACH_CLIENT] = { "the user detaches, and attaches as a client", machine_attach_client,
			    OF(MEMBER), ATTACHES },
	[CRASH] = { "the user's machine crashes and starts", machine_crash, OF(MEMBER), CRASHES },

	[COMMIT] = { "the leader commits", leader_commit, OF(LEADER) },
	[ELECTION] = { "a new leader drops the open entries", leader_election, OF(LEADER),
		       ELECTIONS },
	[SILENCE] = { "the leader misses %s", leader_silence, SENDERS, SILENCES },
	[FENCE] = { "the administrator fences %s", leader_fence, USER, FENCES },
	[UNFENCE] = { "the administrator unfences %s", leader_unfence, USER, UNFENCES },
	[SHARE] = { "the administrator tries shared=yes", leader_share, OF(LEADER), SWITCHES },
	[UNSHARE] = { "the administrator tries shared=no", leader_unshare, OF(LEADER), SWITCHES },
	[LEAVE_BEGINS] = { "the member's removal begins", leader_leave_begins, OF(LEADER), LEAVES },
	[LEAVE_ENDS] = { "the member's removal ends", leader_leave_ends, OF(LEADER) },

	[WISH] = { "%s wishes", machine_wish, SENDERS },
	[SUBMIT] = { "%s sends its writes", machine_submit, SENDERS },
	[RESUBMIT] = { "%s sends its writes again", machine_resubmit, SENDERS },
	[PROGRESS] = { "the leader answers %s", leader_progress, SENDERS },
	[FOLLOW] = { "the leader sends its log to %s", leader_follow, OF(MEMBER) },
	[RECEIVE] = { "a delayed message arrives", machine_receive },
};

const char *event_names[EVENTS] = {
	[OPENED] = "an open succeeds",
	[REFUSED] = "an open is refused",
	[LANDED] = "a write is committed",
	[COMPLETED] = "a write completes",
	[CACHED] = "a write is cached",
	[FLUSHED] = "a flush succeeds",
	[INHERITED] = "the client inherits",
	[RENEWED] = "a row is renewed",
	[TAKEN_OVER] = "a take-over",
	[FENCED] = "a writer gets an error",
	[CUT] = "the log is cut",
	[TWO_WRITERS] = "there are two writers",
	[SHARED_AFTER_CACHE] = "a writer with a cache stays when the volume is shared",
};

static const char * const node_names[NODES + 1] = {
	"the leader", "the member", "the client", "the rival", "nobody"
};

/* @node: for RECEIVE, the place in state.late */
union step {
	struct {
		u8 kind;
		u8 node;
		bool delayed;
	};
	u32 number;
};

const struct bounds *bounds;

/* The steps that the case allows at all. */
static union step steps[STEP_KINDS * NODES];
static u32 nr_steps;

handler *step_handler(enum event kind)
{
	return kinds[kind].run;
}

static bool is_of_device(union step step)
{
	return step.kind < DISK_FAILS;
}

static enum place step_place(union step step)
{
	bool leads = (step.kind >= COMMIT && step.kind < WISH) || step.kind >= PROGRESS;

	return leads ? AT_LEADER : place_of(step.node);
}

static enum budget step_budget(union step step)
{
	enum budget budget = kinds[step.kind].budget;

	if (step.node == MEMBER)
		return budget;
	return budget == OPENS ? RIVAL_OPENS : budget == WRITES ? RIVAL_WRITES : budget;
}

static bool is_in_case(union step step)
{
	bool has_rival = bounds->budget[RIVAL_OPENS];

	if (!(kinds[step.kind].nodes & OF(step.node)) ||
	    (step_budget(step) && !bounds->budget[step_budget(step)]))
		return false;
	if (step.node == RIVAL)
		return has_rival && !bounds->rival_leads;
	return step.node != LEADER || !is_of_device(step) || (has_rival && bounds->rival_leads);
}

void steps_begin(const void *case_bounds, void *state)
{
	struct state *s = state;
	union step step = { .number = 0 };

	bounds = case_bounds;
	memcpy(s->left, bounds->budget, sizeof(s->left));
	parts_begin(s);
	nr_steps = 0;
	for (step.kind = 0; step.kind < STEP_KINDS; step.kind++) {
		event_names[step.kind] = kinds[step.kind].text;
		for (step.node = 0; step.node < NODES; step.node++)
			if (is_in_case(step))
				steps[nr_steps++] = step;
	}
}

/* ---- taking steps ---- */

static bool news_is_late(const struct state *s, enum place place)
{
	u32 i;

	for (i = 0; place != AT_LEADER && i < LATE_MAX; i++)
		if (s->late[i] && place_of(letter_receiver(s->late[i])) == place)
			return true;
	return false;
}

/* A node that starts again has new connections. */
static void late_drop(struct state *s, u8 nodes)
{
	u32 i;

	for (i = 0; i < LATE_MAX; i++)
		if (s->late[i] && nodes & OF(letter_receiver(s->late[i])))
			s->late[i] = 0;
}

/* A state on its way through a step, and the first rule that it has broken. */
struct walk {
	struct state s;
	const char *fault;
};

static struct outcome happen(struct walk *w, enum place place, enum event kind, u32 arg)
{
	struct outcome o = part_event(place, w->s.part[place], kind, arg,
				      news_is_late(&w->s, place));
	struct state before;

	if (!o.possible)
		return o;
	before = w->s;
	w->s.part[place] = o.part;
	if (o.restarted)
		late_drop(&w->s, o.restarted);
	w->fault = w->fault ?: judge_step(&before, &w->s, kind, place, &o);
	return o;
}

static bool deliver(struct walk *w, u32 letter)
{
	return happen(w, place_of(letter_receiver(letter)), RECEIVE, letter).possible;
}

static void reach(const struct state *from, union step step, const struct walk *w)
{
	search_saw(step.kind);
	if (w->fault || memcmp(from, &w->s, sizeof(*from)))
		search_reach(step.number, &w->s, w->fault);
}

static void delay(const struct state *from, union step step, struct walk w, u32 letter)
{
	w.s.late[!!w.s.late[0]] = letter;
	w.s.left[DELAYS]--;
	step.delayed = true;
	reach(from, step, &w);
}

static bool has_left(const struct state *s)
{
	return part_facts(AT_LEADER, s->part[AT_LEADER])->stage == LEFT;
}

static void take(const struct state *from, union step step)
{
	enum budget budget = step_budget(step);
	struct outcome o;
	struct walk w;

	if ((budget && !from->left[budget]) || (step.kind == REMOVAL_TOLD && !has_left(from)))
		return;
	memcpy(&w.s, from, sizeof(*from));
	w.fault = NULL;
	w.s.left[budget] -= !!budget;
	o = happen(&w, step_place(step), step.kind, step.node);
	if (!o.possible)
		return;
	w.s.left[budget] += o.in_vain;
	if (o.letter && from->left[DELAYS] && (!bounds->late_opens || o.wishes_to_open))
		delay(from, step, w, o.letter);
	if (!o.letter || deliver(&w, o.letter))
		reach(from, step, &w);
}

static void take_late(const struct state *from, u32 i)
{
	struct walk w = { .fault = NULL };

	memcpy(&w.s, from, sizeof(*from));
	w.s.late[i] = 0;
	if (deliver(&w, from->late[i]))
		reach(from, (union step){ .kind = RECEIVE, .node = i }, &w);
}

void steps_expand(const void *state)
{
	const struct state *s = state;
	u32 i;

	for (i = 0; i < nr_steps; i++)
		take(s, steps[i]);
	for (i = 0; i < LATE_MAX; i++)
		if (s->late[i])
			take_late(s, i);
}

/* ---- words ---- */

static const char *wish_name(u32 number)
{
	static const char * const names[] = {
		"nothing", "to open", "to write", "to renew", "to close", "to inherit"
	};
	struct letter letter;

	letter_get(number, &letter);
	return names[letter.msg.wish.kind];
}

static void entry_name(const struct committed *e, char *text)
{
	static const char * const names[] = {
		[RAFTBLK_ACCESS_OPEN] = "OPEN", [RAFTBLK_ACCESS_CLOSE] = "CLOSE",
		[RAFTBLK_ACCESS_RENEW] = "RENEW", [RAFTBLK_ACCESS_FENCE] = "FENCE",
		[RAFTBLK_ACCESS_UNFENCE] = "UNFENCE", [RAFTBLK_ACCESS_FORGET] = "FORGET",
		[RAFTBLK_ACCESS_SHARE] = "SHARE", [RAFTBLK_ACCESS_UNSHARE] = "UNSHARE",
		[RAFTBLK_ACCESS_INHERIT] = "INHERIT",
	};

	if (e->op == RAFTBLK_OP_WRITE)
		sprintf(text, " write %d of the %s", e->write % WRITES_MAX + 1,
			e->write / WRITES_MAX == AT_USER ? "user" : "rival");
	else
		sprintf(text, " %s for %s", e->op == RAFTBLK_OP_OWNER ? "OWNER" : names[e->access],
			node_names[e->node]);
}

void step_name(const void *state, u32 number, char *text)
{
	const union step step = { .number = number };
	const char *node = node_names[step.node];
	enum place place = step_place(step);
	const struct state *s = state;
	struct outcome o;

	if (step.kind == RECEIVE) {
		sprintf(text, "the %sdelayed message arrives", step.node ? "second " : "");
		return;
	}
	if (is_of_device(step))
		node = place == AT_USER ? "the user" : "the rival";
	text += sprintf(text, kinds[step.kind].text, node);
	o = part_event(place, s->part[place], step.kind, step.node, news_is_late(s, place));
	if (step.kind == COMMIT)
		entry_name(&o.entry, text);
	if (step.kind == WISH)
		sprintf(text, " %s", wish_name(o.letter));
	if (step.delayed)
		strcat(text, ", and the message is delayed");
}

static void row_describe(const char *title, const struct raftblk_writer *w)
{
	printf("#   %s: %s, %s%s, token %llu, version %llu, %llu writes\n", title,
	       node_names[node_of(w->node)], raftblk_writer_writes(w) ? "may write" : "no right",
	       raftblk_writer_is_banned(w) ? ", fenced" : "", (unsigned long long)w->token,
	       (unsigned long long)w->version, (unsigned long long)w->count);
}

void state_describe(const void *state)
{
	const struct state *s = state;
	const struct raftblk_replica *rep = &part_load(AT_LEADER, s->part[AT_LEADER])->rep;
	const struct device *d = &part_load(AT_USER, s->part[AT_USER])->dev;
	u32 i;

	printf("# the volume is %sshared as of entry %llu\n", rep->writers.shared ? "" : "not ",
	       (unsigned long long)rep->followed);
	for (i = 0; i < rep->writers.nr; i++)
		row_describe("row", &rep->writers.row[i]);
	printf("# the user's device is on %s, has token %d, and is %sfenced\n",
	       node_names[node_of(d->ini->id)], d->token, d->ini->owner.fenced ? "" : "not ");
	row_describe("it knows the row", &d->ini->stream.row);
}
