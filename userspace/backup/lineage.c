// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../disk/etc.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "lineage.h"

#define UUID_CHARS	36
#define MOST_ROLLBACKS	10000	/* so that files which name each other cause no endless loop */
#define NOTE_PATH(path, uuid)	FORMAT("%s/.before-%s", path, uuid)

static bool read_note(const char *path, const char *uuid, char before[UUID_CHARS + 2])
{
	return read_first_line(NOTE_PATH(path, uuid), before, UUID_CHARS + 2) &&
	       strlen(before) == UUID_CHARS && strspn(before, "0123456789abcdef-") == UUID_CHARS;
}

void lineage_note(const char *path, const char *uuid, const char *before)
{
	char noted[UUID_CHARS + 2];
	int err = read_note(path, uuid, noted) ? 0 :
		  etc_replace(NOTE_PATH(path, uuid), FORMAT("%s\n", before), UUID_CHARS + 1);

	if (err)
		fprintf(stderr, "Cannot write %s: %s. So --keep leaves the backups from before the rollback.\n",
			NOTE_PATH(path, uuid), strerror(-err));
}

u32 *lineage_find(const struct inventory *inv, const char *uuid, const char *before)
{
	u32 *rollbacks = zalloc(inv->nr * sizeof(*rollbacks));
	char now[UUID_CHARS + 2];

	memset(rollbacks, 0xff, inv->nr * sizeof(*rollbacks));
	strcpy(now, uuid);
	for (u32 nr = 0; nr < MOST_ROLLBACKS; nr++) {
		inventory_for_each(b, inv)
			if (b->has_label && !strcmp(UUID_TEXT(b->label.moment.uuid), now))
				rollbacks[b - inv->backup] = min(rollbacks[b - inv->backup], nr);
		if (!nr && before)
			strcpy(now, before);
		else if (!before || !read_note(inv->path, FORMAT("%s", now), now))
			break;
	}
	return rollbacks;
}
