// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../module/whole.h"
#include "watcher.h"

static int get_all(struct nl *nl, struct nl_volume **volumes)
{
	int err = nl_get_all(nl, volumes);

	list_for_each(vol, *volumes)
		whole_gather(nl, vol);
	return nl_fail(nl, NULL, err);
}

int watch(struct target *t, const struct args *a, bool all, unsigned int ms,
	  int (*look)(const struct args *a, struct nl_volume *volumes))
{
	struct nl events __nl_close = { };
	int ret = target_connect(t, false) ?: nl_open(&events, true) ?: nl_subscribe(&events);

	while (!ret) {
		struct nl_volume *volumes __put = NULL;

		ret = all ? get_all(t->nl, &volumes) :
			    whole_show(t->nl, target_or_all(t), &volumes);
		ret = ret ?: look(a, volumes);
		if (!ret)
			nl_event(&events, ms, NULL);
	}
	return ret;
}

struct watched *watched_find(const char *name)
{
	static struct watched *all;
	struct watched **w = &all;

	while (*w && strcmp((*w)->name, name))
		w = &(*w)->next;
	if (!*w) {
		*w = zalloc(sizeof(**w));
		snprintf((*w)->name, sizeof((*w)->name), "%s", name);
	}
	return *w;
}
