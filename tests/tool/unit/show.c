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
#include "../../../userspace/pool/local/pool.h"
#include "../../../userspace/service/fstab.h"
#include "../../../userspace/service/service.h"
#include "../../../userspace/view/health.h"
#include "../../../userspace/view/metrics.h"
#include "../../../userspace/view/status.h"
#include "../../../userspace/view/top.h"
#include "unit.h"

int __real_gethostname(char *name, size_t size);

/* What is on record must not depend on the name of the machine that runs the test. */
int __wrap_gethostname(char *name, size_t size)
{
	if (!getenv("TEST_HOST"))
		return __real_gethostname(name, size);
	snprintf(name, size, "%s", getenv("TEST_HOST"));
	return 0;
}

/* The second of two looks, a second after the first */
static void show_top(struct nl_volume *volumes, struct nl_volume *before)
{
	before->stats.writes = 0;
	before->write_latency = (struct nl_latency){ .head.set = &spec_set_latency };
	top_show(volumes, before, 1000);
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

/* Element @i of an array that may be missing, or NULL */
static struct json_object *element(struct json_object *j, size_t i)
{
	return j ? json_object_array_get_idx(j, i) : NULL;
}

static u64 number(const struct spec_attr *a, struct json_object *j)
{
	for (u32 i = 0; a->values && i < a->values->nr; i++)
		if (!strcmp(spec_word(a->values, i), json_object_get_string(j)))
			return i;
	return a->type == SPEC_S32 ? (u64)json_object_get_int64(j) : json_object_get_uint64(j);
}

/* The reverse of spec_json() */
static void *fill(struct spec_head *obj, struct json_object *from)
{
	const struct spec_set *set = obj->set;

	for (const struct spec_attr *a = set->attrs; a < set->attrs + set->nr; a++) {
		struct json_object *j = set == &spec_set_number ? from :
					json_object_object_get(from, a->name);
		void *field = &spec_value(char, obj, a);

		if (!j)
			continue;
		spec_mark(obj, &spec_has(obj, a));
		if (a->multi)
			for (size_t i = 0; element(j, i); i++)
				fill(spec_append(field, a->nested), element(j, i));
		else if (a->flags)
			for (size_t i = 0; element(j, i); i++)
				*(u64 *)field |= 1ULL << number(a, element(j, i));
		else if (a->type == SPEC_NEST)
			fill(field, j);
		else if (a->type == SPEC_STRING || a->type == SPEC_BINARY)
			spec_copy_text(field, json_object_get_string(j), UINT16_MAX);
		else if (a->type == SPEC_BOOL || a->type == SPEC_FLAG)
			*(bool *)field = json_object_get_boolean(j);
		else
			*(u64 *)field = number(a, j);
	}
	return obj;
}

static struct nl_volume *volume(struct json_object *j)
{
	return j ? fill(spec_new(&spec_set_volume), j) : NULL;
}

/* A volume's "overviews" and "local" are what the module would say of its shards. */
static struct nl_volume *load(const char *path, bool complete)
{
	struct json_object *list = json_object_object_get(json_object_from_file(path), "volumes"), *j;
	struct nl_volume *all = NULL;

	for (size_t k = 0; (j = element(list, k)); k++) {
		struct json_object *overviews = json_object_object_get(j, "overviews");
		struct nl_volume *vol = fill(spec_append(&all, &spec_set_volume), j);

		for (u64 i = 0; overviews && i < vol->shards; i++)
			whole_add(vol, volume(element(overviews, i)),
				  volume(element(json_object_object_get(j, "local"), i)));
		if (overviews && complete)
			status_complete(vol);
	}
	return all;
}

/* Without a catalog, a pool has the verdict of its root. */
static enum raftblk_grade show_root(struct nl_volume *root)
{
	enum raftblk_grade grade = status_complete(root);

	status_show_verdict(root, grade);
	return grade;
}

/* The status of each volume alone, with its exit code and a form feed */
static void show_each(struct nl_volume *all)
{
	while (all) {
		struct nl_volume *vol = all;

		all = vol->head.next;
		vol->head.next = NULL;
		printf("exit code %d\n\f", status_show(vol, true, show_root));
	}
}

int show(const char *how, const char *path)
{
	struct nl_volume *all = load(path, true);

	if (!strcmp(how, "--json"))
		puts(json_object_to_json_string_ext(status_json(all), JSON_C_TO_STRING_PLAIN));
	else if (!strcmp(how, "--metrics"))
		metrics_print(all);
	else if (!strcmp(how, "--top"))
		show_top(all, load(path, true));
	else if (!strcmp(how, "--each"))
		show_each(all);
	else
		status_show(all, true, NULL);
	return !all;
}

/* The members of the pool in this file report these @hosts, as many as there are before NULL. */
int learn_names(const char *path, char **hosts)
{
	static struct catalog c;
	struct pool p = { .name = "tank", .root = volume(json_object_from_file(path)), .catalog = &c };

	for (u32 id = 1; *hosts; id++) {
		struct pool_machine *m = &catalog_add(&c, RECORD_MACHINE)->machine;

		m->id = id;
		snprintf(m->profile.host, POOL_HOST, "%s", *hosts++);
	}
	pool_learn_names(&p);
	return 0;
}

/* Print the id and the name of the node that @text means in the volume in this file. */
int show_node(const char *path, const char *kinds, const char *text)
{
	struct nl_volume *vol = volume(json_object_from_file(path));
	char name[ADDRESS_HOST];
	u32 id;
	int ret = node_find(vol, atoi(kinds), text, &id);

	if (!ret)
		printf("%u %s\n", id, member_user(vol, id, name));
	return ret;
}

/*
 * @without: the node id of a member that is to be removed, or "down" or "reboot" for this one
 * @replaced: another machine takes its place
 */
int judge(const char *path, const char *without, bool replaced)
{
	const time_t now = 1767270600;		/* 2026-01-01 12:30 UTC */
	struct health h;

	list_for_each(vol, load(path, false)) {
		if (without && !strcmp(without, "down")) {
			puts(health_needs_vote(vol) ? "needed" : "not needed");
			continue;
		}
		if (without && !strcmp(without, "reboot")) {
			puts(health_spares_self(vol) ? "yes" : "no");
			continue;
		}
		if (replaced) {
			health_needs_copy(vol, atoi(without), h.why);
			puts(h.why);
			continue;
		}
		if (without) {
			health_needs(vol, atoi(without), true, h.why);
			puts(h.why);
			continue;
		}
		health_judge(vol, now, &h);
		printf("%d %s: %s. Next: %s.\n", health_states[h.verdict.grade].code,
		       health_states[h.verdict.grade].label, h.why, h.next);
	}
	return 0;
}
