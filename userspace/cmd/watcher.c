// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "../module/whole.h"
#include "watcher.h"

static int get_all(struct nl *nl, struct nl_volume **volumes)
{
	int err = nl_get_all(nl, volumes);

	if (err)
		return fail(nl_code(nl, err), "%s", nl->error);
	list_for_each(vol, *volumes)
		whole_gather(nl, vol);
	return EXIT_OK;
}

static int watch_some(const struct args *a, bool all, unsigned int ms,
		      int (*look)(const struct args *a, struct nl_volume *volumes))
{
	struct nl_volume *volumes;
	struct nl nl, events;
	int ret = nl_open(&nl, false);

	if (ret)
		return ret;
	ret = nl_open(&events, true);
	if (!ret && nl_subscribe(&events))
		ret = fail(EXIT_ERROR, NL_NO_EVENTS, strerror(errno));
	while (!ret) {
		ret = all ? get_all(&nl, &volumes) :
			    whole_show(&nl, a->nr_pos ? a->pos[0] : NULL, &volumes);
		if (ret)
			break;
		ret = look(a, volumes);
		spec_put(volumes);
		if (!ret)
			nl_event(&events, ms, NULL);
	}
	nl_close(&events);
	nl_close(&nl);
	return ret;
}

int watch(const struct args *a, unsigned int ms,
	  int (*look)(const struct args *a, struct nl_volume *volumes))
{
	return watch_some(a, false, ms, look);
}

int watch_all(const struct args *a, unsigned int ms,
	      int (*look)(const struct args *a, struct nl_volume *volumes))
{
	return watch_some(a, true, ms, look);
}

struct watched *watched_find(const char *name)
{
	static struct watched *all;
	static size_t nr;

	for (size_t i = 0; i < nr; i++) {
		if (!strcmp(all[i].name, name))
			return &all[i];
	}
	all = reallocarray(all, nr + 1, sizeof(*all));
	if (!all)
		exit(fail(EXIT_ERROR, "no memory"));
	memset(&all[nr], 0, sizeof(*all));
	snprintf(all[nr].name, sizeof(all[nr].name), "%s", name);
	return &all[nr++];
}
