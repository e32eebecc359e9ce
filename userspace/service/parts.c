// SPDX-License-Identifier: GPL-2.0
/* Which units belong to a service, besides those that were named. */
#include <string.h>

#include "service.h"

/* systemd's own targets and the mounts are there for others, too. */
static bool is_shared(const char *unit)
{
	char text[1024];

	return systemd_unit_is(unit, "mount") ||
	       strstr(systemd_property(unit, "Documentation", text, sizeof(text)), "man:systemd.special");
}

/* Add what stops with a unit of the list, and with a target also what that starts. */
static void add_parts(struct service_parts *parts, unsigned int i)
{
	static struct unit_list wanted;
	struct unit_list *list = &parts->list;
	unsigned int n = list->count;

	systemd_add_from(list, list->name[i], "ConsistsOf");
	/* The template says that they do, unless it names an instance. */
	for (; n < list->count; n++)
		parts->all[n] = parts->all[i] || !strchr(list->name[i], '@');
	if (!systemd_unit_is(list->name[i], "target"))
		return;
	memset(&wanted, 0, sizeof(wanted));
	systemd_add_from(&wanted, list->name[i], "Wants,Requires,BindsTo");
	list->full |= wanted.full;
	for (n = 0; n < wanted.count; n++)
		if (!is_shared(wanted.name[n]))
			systemd_add(list, wanted.name[n]);
}

/* Add what a timer or a socket starts. */
static void add_started(struct service_parts *parts, unsigned int i)
{
	struct unit_list *list = &parts->list;
	const char *unit = list->name[i];
	unsigned int n = list->count;
	char name[300];

	if (systemd_unit_is(unit, "service"))
		return;
	systemd_add_from(list, unit, "Triggers");
	if (!systemd_unit_is(unit, "socket") || !systemd_is_set(unit, "Accept", "yes"))
		return;
	/* Each connection gets an instance.  Any name tells the settings, even without one now. */
	snprintf(name, sizeof(name), "%.*s", (int)(strrchr(unit, '.') - unit), unit);
	strcpy(name + strcspn(name, "@"), "@raftblk.service");
	systemd_add(list, name);
	for (; n < list->count; n++)
		parts->all[n] = true;
}

void service_find_parts(const struct service *s, struct service_parts *parts)
{
	char unit[SERVICE_WORDS];
	struct unit_list *list = &parts->list;

	memset(parts, 0, sizeof(*parts));
	for (const char *p = s->units; service_next_word(&p, unit); )
		systemd_add(list, unit);
	parts->given = list->count;
	for (unsigned int i = 0; i < list->count; i++)
		add_parts(parts, i);
	parts->own = list->count;
	for (unsigned int i = 0; i < list->count; i++) {
		add_started(parts, i);
		if (i >= parts->own)
			add_parts(parts, i);
	}
}
