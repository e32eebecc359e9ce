// SPDX-License-Identifier: GPL-2.0
#include <string.h>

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
