// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "failure.h"

static bool may_lack_pool(const struct args *a, enum raftblk_refusal cause)
{
	if (!a->nr_pos || name_problem(a->pos[0]) || a->opt[OPT_ADDR] || a->opt[OPT_VG] ||
	    a->opt[OPT_TOKEN] || a->opt[OPT_TOKEN_FILE] || !strcmp(a->verb->name, "snapshot") ||
	    !strcmp(a->verb->name, "restore"))
		return false;
	if (cause == RAFTBLK_REFUSAL_NOT_UP)
		return a->verb->pools != POOLS_ROOT_ONLY && !strncmp(a->pos[0], fail_last,
								     strlen(a->pos[0]));
	return a->verb->pools >= POOLS_BY_NAME &&
	       (cause == RAFTBLK_REFUSAL_INVALID || cause == RAFTBLK_REFUSAL_NOT_FOUND);
}

void failure_suggest_pool(const struct args *a, int code)
{
	struct nl_volume *all __put = NULL;
	const char *name = a->pos[0];
	struct nl nl __nl_close = { };

	if (!may_lack_pool(a, fail_cause(code)) || nl_open(&nl, true))
		return;
	nl_get(&nl, NULL, &all);
	if (list_find_text(all, name, name))
		return;
	list_for_each(vol, all)
		if (vol->is_pool)
			fprintf(stderr, "For a volume in the pool '%s', write %s/%s.\n", vol->name, vol->name,
				name);
}

static bool was_missing(const char *path)
{
	const char *message = FORMAT("%s: %s", path ?: "", strerror(ENOENT));

	return path && !strncmp(fail_last, message, strlen(message));
}

/*
 * Only a path of the command line counts.  Programs take not-found for "it is deleted already", so
 * a missing file of the tool's own must not have that cause.
 */
static bool names_missing_path(const struct args *a)
{
	for (int i = 0; i < a->nr_pos; i++)
		if (was_missing(a->pos[i]))
			return true;
	for (int i = 0; i < OPT_MAX; i++)
		if (was_missing(a->opt[i]))
			return true;
	return false;
}

/* Standard output belongs to the verb: it may be a backup, or another object of JSON. */
void failure_print_json(const struct args *a, int code)
{
	struct json_object *j = json_object_new_object();
	enum raftblk_refusal cause = fail_cause(code);

	if (cause == RAFTBLK_REFUSAL_FAILED && names_missing_path(a))
		cause = RAFTBLK_REFUSAL_NOT_FOUND;
	j_set_str(j, "cause", spec_word(&spec_refusal, cause));
	j_set_str(j, "message", fail_last);
	fflush(stdout);
	j_print_line(stderr, j);
}
