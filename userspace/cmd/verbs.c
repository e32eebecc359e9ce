// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../lib/error.h"
#include "../lib/text.h"
#include "verbs.h"

#define VERB_ROW(name, heading)		&name##_verb,
#define HEADING_ROW(name, heading)	heading,

const struct verb *const verbs[] = { VERBS(VERB_ROW) NULL };
const char *const verb_headings[] = { VERBS(HEADING_ROW) };

const struct verb *verb_find(const char *name)
{
	for (size_t i = 0; verbs[i]; i++) {
		if (!strcmp(verbs[i]->name, name))
			return verbs[i];
	}
	return NULL;
}

int verb_refuse(const char *name)
{
	const char *hint = "";

	if (!strcmp(name, "list") || !strcmp(name, "ls"))
		hint = ", and 'raftblk status' the pools and volumes";
	else if (!strcmp(name, "pool"))
		hint = ", and 'raftblk help pool' those for a pool";
	else if (!strcmp(name, "rollback"))
		hint = ", and 'raftblk snapshot rollback' goes back to a snapshot";
	for (size_t i = 0; verbs[i]; i++)
		if (!strcasecmp(name, verbs[i]->name) || !strcmp(name, FORMAT("%ss", verbs[i]->name)))
			return fail(EXIT_USAGE, "unknown verb '%s'; 'raftblk help' lists the verbs, such as '%s'",
				    name, verbs[i]->name);
	return fail(EXIT_USAGE, "unknown verb '%s'; 'raftblk help' lists the verbs%s", name, hint);
}
