// SPDX-License-Identifier: GPL-2.0
/* Takes the sight of a node. */
#include "snapshots.h"

#define LEADERLESS_MS	(10 * SECOND)

void look_at_nodes(struct process *p, bool committed)
{
	struct node *self = p->node;
	struct sight *s = p->sight;

	s->knows_who_left = committed;
	/* On every other machine, a command that is killed stands for one that is stopped. */
	s->nobody_asks = !self->command.step && self->nr % 2;
	s->nr_machines = 0;
	s->nr_clients = 0;
	for_each_node(n) {
		bool away = !reaches(self, n);

		if (!(self->knows >> n->nr & 1))
			continue;
		if (is_client(n))
			s->client[s->nr_clients++] = n->id;
		else
			s->machine[s->nr_machines++] = (struct sight_machine){
				n->id, away, away ? w.now - self->lost_at[n->nr] : 0
			};
	}
}

static struct thin_space thin_space(const struct node *n)
{
	u64 used = 0;

	if (!n->has_thin)
		return (struct thin_space){ .trouble = THIN_MISSING };
	for_each_volume(v)
		used += n->copy[v->nr].exists ? v->used : 0;
	return (struct thin_space){
		.bytes = n->thin_bytes,
		.data = ails(n, AIL_FULL) ? 100 : 100 * used / n->thin_bytes,
		.metadata = ails(n, AIL_NEARLY_FULL) ? 90 : 1,
		.trouble = ails(n, AIL_DISK) ? THIN_BROKEN : THIN_FINE,
	};
}

static bool is_alone(const struct volume *v, const struct node *n)
{
	const struct sight_member *own = copy_member(v, n);

	for_each_member(m, &v->group)
		if (m != own && seen_votes(m->seen))
			return n->copy[v->nr].old;
	return own || n->copy[v->nr].old;
}

static void look_at_copy(struct sight_copy *seen, struct volume *v, const struct node *n)
{
	const struct copy *copy = &n->copy[v->nr];
	bool up = copy->state == COPY_UP, leads = v->leader == n && group_is_led(v);

	memcpy(seen->uuid, v->uuid, sizeof(seen->uuid));
	seen->state = copy->state;
	seen->room = up ? copy->room : 0;
	seen->used = v->used;
	seen->alone = is_alone(v, n);
	seen->leaderless = up && w.now > copy->led_at + LEADERLESS_MS;
	seen->leads = leads || (up && w.now < copy->deposed_until);
	if (!seen->leads)
		return;
	seen->settled = w.now > v->changed_at + SECOND / 2;
	seen->size = v->size;
	seen->group = leads ? v->group : copy->view;
}

static void look_at_image(struct sight *s, const struct image *image, const u8 *uuid, bool draft)
{
	if (!image->exists || !s->knows_copies)
		return;
	memcpy(s->snapshot[s->nr_snapshots].uuid, uuid, sizeof(s->snapshot[0].uuid));
	s->snapshot[s->nr_snapshots++].draft = draft;
}

void look(struct process *p)
{
	struct node *n = p->node;
	struct sight *s = p->sight;

	s->self = n->id;
	s->now = w.now;
	look_at_nodes(p, false);
	s->knows_copies = !is_client(n) && !ails(n, AIL_LVM_SILENT);
	/* Only the other machines can tell. */
	s->recalling = n->set_back && !n->has_root;
	s->set_back = n->set_back && n->has_root;
	s->space = s->knows_copies ? thin_space(n) : (struct thin_space){ 0 };
	s->nr_copies = 0;
	s->nr_devices = 0;
	s->nr_snapshots = 0;
	for_each_snapshot(snap)
		look_at_image(s, &n->image[snap->nr], snap->uuid, false);
	for_each_volume(v) {
		const struct copy *copy = &n->copy[v->nr];

		look_at_image(s, &n->draft[v->nr], v->uuid, true);
		/* The module knows the copies that are up. */
		if (copy->exists && (s->knows_copies || copy->state > COPY_DOWN))
			look_at_copy(&s->copy[s->nr_copies++], v, n);
		if (!n->device[v->nr].listed)
			continue;
		memcpy(s->device[s->nr_devices].uuid, v->uuid, sizeof(v->uuid));
		s->device[s->nr_devices++].up = n->device[v->nr].up;
	}
}
