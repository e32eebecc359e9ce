// SPDX-License-Identifier: GPL-2.0
/* What the scripts ask for, and then check themselves. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "../../../userspace/disk/mounts.h"
#include "../../../userspace/lib/address.h"
#include "../../../userspace/lib/json.h"
#include "../../../userspace/module/node.h"
#include "../../../userspace/module/volume.h"
#include "../../../userspace/module/whole.h"
#include "../../../userspace/service/fstab.h"
#include "../../../userspace/service/service.h"
#include "../../../userspace/view/health.h"
#include "../../../userspace/view/metrics.h"
#include "../../../userspace/view/status.h"
#include "../../../userspace/view/top.h"
#include "unit.h"

/* The second of two looks, a second after the first */
static void show_top(struct json_object *volumes)
{
	struct json_object *before = NULL;

	json_object_deep_copy(volumes, &before, NULL);
	json_object_object_add(j_get(json_object_array_get_idx(before, 0), "stats"), "writes",
			       json_object_new_int(0));
	json_object_object_del(json_object_array_get_idx(before, 0), "write_latency");
	top_show(volumes, before, 1000);
	json_object_put(before);
}

int show_mount(const char *path)
{
	char where[1024];
	struct stat st;

	if (stat(path, &st) || !device_is_mounted(st.st_rdev, where, sizeof(where)))
		return 1;
	puts(where);
	return 0;
}

int show_mounts(const char *path)
{
	struct json_object *all = device_mounts(path), *again = device_mounts(path);

	if (!all || !json_object_equal(all, again))
		return 1;
	puts(json_object_to_json_string(all));
	json_object_put(all);
	json_object_put(again);
	return 0;
}

int show_boot(const char *path)
{
	char advice[FSTAB_ADVICE];

	if (!fstab_is_wrong("vol0", path, advice))
		return 1;
	puts(advice);
	return 0;
}

int show_fails(const char *volume, const char *unit)
{
	struct service s;

	return service_load(&s, volume) ? 2 : !service_fails_with(&s, unit);
}

/* A volume's "overviews" and "local" are what the module would say of its shards. */
static struct json_object *load(const char *path)
{
	struct json_object *j = json_object_from_file(path), *vol;

	j_for_each(vol, j_get(j, "volumes"))
		for (u64 i = 0; j_get(vol, "overviews") && i < j_u64(vol, "shards"); i++)
			whole_add(vol, json_object_array_get_idx(j_get(vol, "overviews"), i),
				  json_object_array_get_idx(j_get(vol, "local"), i));
	return j;
}

int show(const char *how, const char *path)
{
	struct json_object *j = load(path), *vol;

	if (!j)
		return 1;
	j_for_each(vol, j_get(j, "volumes"))
		if (j_get(vol, "overviews"))
			status_complete(vol);
	if (!strcmp(how, "--json"))
		puts(json_object_to_json_string_ext(j, JSON_C_TO_STRING_PLAIN));
	else if (!strcmp(how, "--metrics"))
		metrics_print(j_get(j, "volumes"));
	else if (!strcmp(how, "--top"))
		show_top(j_get(j, "volumes"));
	else
		status_show(j_get(j, "volumes"), true);
	json_object_put(j);
	return 0;
}

/* Print the id and the name of the node that @text means in the volume in this file. */
int show_node(const char *path, const char *kinds, const char *text)
{
	struct json_object *vol = json_object_from_file(path);
	char name[ADDRESS_HOST];
	u32 id;
	int ret = node_find(vol, atoi(kinds), text, &id);

	if (!ret)
		printf("%u %s\n", id, member_user(vol, id, name));
	json_object_put(vol);
	return ret;
}

/*
 * @without: the node id of a member that is to be removed, or "down" for this one
 * @replaced: another machine takes its place
 */
int judge(const char *path, const char *without, bool replaced)
{
	const time_t now = 1767270600;		/* 2026-01-01 12:30 UTC */
	struct json_object *j = load(path), *all = j_get(j, "volumes");
	struct health h;

	for (size_t i = 0; all && i < json_object_array_length(all); i++) {
		if (without && !strcmp(without, "down")) {
			puts(health_needs_vote(json_object_array_get_idx(all, i)) ? "needed" : "not needed");
			continue;
		}
		if (replaced) {
			health_needs_copy(json_object_array_get_idx(all, i), atoi(without), h.why);
			puts(h.why);
			continue;
		}
		if (without) {
			health_needs(json_object_array_get_idx(all, i), atoi(without), true, h.why);
			puts(h.why);
			continue;
		}
		health_judge(json_object_array_get_idx(all, i), now, &h);
		printf("%d %s: %s. Next: %s.\n", health_exit(h.verdict.grade),
		       health_label(h.verdict.grade), h.why, h.next);
	}
	json_object_put(j);
	return 0;
}
