// SPDX-License-Identifier: GPL-2.0
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/text.h"
#include "pooled.h"

const char *pooled_split(const char *text, char pool[RAFTBLK_NAME_LEN])
{
	size_t len = strcspn(text, "/");

	if (!text[len] || len >= RAFTBLK_NAME_LEN)
		return NULL;
	snprintf(pool, RAFTBLK_NAME_LEN, "%.*s", (int)len, text);
	return name_problem(pool) ? NULL : text + len + 1;
}

int pooled_check_name(const char *text, int code)
{
	char pool[RAFTBLK_NAME_LEN];
	const char *name = pooled_split(text, pool), *why = name ? name_problem(name) : NULL;

	code = with_cause(code, RAFTBLK_REFUSAL_INVALID);
	if (!why)
		return EXIT_OK;
	if (!name[0])
		return fail(code, "'%s': a volume's name is missing behind the slash; 'raftblk status %s' "
			    "lists the volumes", text, pool);
	if (strchr(name, '@'))
		return fail(code, "'%s' names a snapshot, and this command takes a volume. 'raftblk create "
			    "%s/NEW --from %s' makes a volume of it. For the snapshot itself, see 'raftblk "
			    "help snapshot'", text, pool, text);
	return fail(code, "'%s': %s", text, why);
}

struct nl_volume *pooled_find(struct nl *nl, const char *pool, const char *name, bool copy)
{
	struct nl_volume *all __put = NULL, *found = NULL;

	nl_get_all(nl, &all);
	list_for_each(vol, all)
		if (vol->has.pool && !strcmp(vol->pool, pool) && !strcmp(vol->name, name) &&
		    (!found || vol->bare == copy))
			found = vol;
	return found ? spec_get(found) : NULL;
}

bool pooled_is_idle_view(const char *name, const struct nl_volume *device)
{
	return !fnmatch(VIEW_PATTERN, name, 0) && !or_zero(device, openers);
}
