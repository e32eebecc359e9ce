// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "sight.h"

const struct sight_machine *sight_machine(const struct sight *s, u32 id)
{
	for (u32 i = 0; i < s->nr_machines; i++)
		if (s->machine[i].id == id)
			return &s->machine[i];
	return NULL;
}

const struct sight_copy *sight_copy(const struct sight *s, const u8 *uuid)
{
	for (u32 i = 0; i < s->nr_copies; i++)
		if (!memcmp(s->copy[i].uuid, uuid, sizeof(s->copy[i].uuid)))
			return &s->copy[i];
	return NULL;
}

const struct sight_device *sight_device(const struct sight *s, const u8 *uuid)
{
	for (u32 i = 0; i < s->nr_devices; i++)
		if (!memcmp(s->device[i].uuid, uuid, sizeof(s->device[i].uuid)))
			return &s->device[i];
	return NULL;
}

const struct sight_snapshot *sight_snapshot(const struct sight *s, const u8 *uuid)
{
	for (u32 i = 0; i < s->nr_snapshots; i++)
		if (!memcmp(s->snapshot[i].uuid, uuid, sizeof(s->snapshot[i].uuid)))
			return &s->snapshot[i];
	return NULL;
}

const struct sight_member *group_member_on(const struct sight_group *g, u32 machine)
{
	const struct sight_member *newest = NULL;

	/* A machine that has lost its copy replaces its own member. */
	for (const struct sight_member *m = g->member; m < g->member + g->nr; m++)
		if (m->machine == machine && (!newest || m->id > newest->id))
			newest = m;
	return newest;
}

bool sight_has_left(const struct sight *s, u32 id)
{
	for (u32 i = 0; i < s->nr_clients; i++)
		if (s->client[i] == id)
			return false;
	return s->knows_who_left && !sight_machine(s, id);
}

bool sight_hears(const struct sight *s, u32 machine)
{
	const struct sight_machine *m = sight_machine(s, machine);

	return m && !m->away;
}

bool group_replaces(const struct sight_group *g, u32 id)
{
	for (u32 i = 0; i < g->nr; i++)
		if (g->member[i].replaces == id)
			return true;
	return false;
}
