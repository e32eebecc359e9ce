// SPDX-License-Identifier: GPL-2.0
/* The present state of one group, or of all volumes. */
#include "message.h"
#include "shard.h"

int nl_get_all(struct nl *nl, struct nl_volume **volumes)
{
	return nl_get_since(nl, NULL, false, nl_now(), volumes);
}

void nl_drop(struct nl_volume **link, bool (*is_unwanted)(const struct nl_volume *vol))
{
	while (*link) {
		struct nl_volume *vol = *link;

		if (!is_unwanted(vol)) {
			link = (struct nl_volume **)&vol->head.next;
			continue;
		}
		*link = vol->head.next;
		vol->head.next = NULL;
		spec_put(vol);
	}
}

static bool is_bare(const struct nl_volume *vol)
{
	return vol->bare;
}

int nl_get_group(struct nl *nl, const struct group *group, struct nl_volume **volumes)
{
	int err = nl_get_since(nl, group, false, nl_now(), volumes);

	if (!err && !group)
		nl_drop(volumes, is_bare);
	return err;
}

int nl_show_group(struct nl *nl, const struct group *group, struct nl_volume **volumes)
{
	return nl_fail(nl, group ? GROUP_TEXT(group) : NULL, nl_get_group(nl, group, volumes));
}

int nl_get(struct nl *nl, const char *which, struct nl_volume **volumes)
{
	return nl_get_group(nl, which ? VOLUME_GROUP(which) : NULL, volumes);
}

int nl_show(struct nl *nl, const char *which, struct nl_volume **volumes)
{
	return nl_show_group(nl, which ? VOLUME_GROUP(which) : NULL, volumes);
}
