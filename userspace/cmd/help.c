// SPDX-License-Identifier: GPL-2.0
/* help: list the verbs, or explain one. */
#include <stdio.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "args.h"
#include "verbs.h"

static struct json_object *verb_json(const struct verb *v)
{
	struct json_object *j = json_object_new_object();
	struct json_object *opts = json_object_new_array();

	json_object_object_add(j, "name", json_object_new_string(v->name));
	json_object_object_add(j, "args", json_object_new_string(v->args));
	json_object_object_add(j, "summary", json_object_new_string(v->summary));
	for (const struct opt *o = v->opts; o && o->name; o++) {
		struct json_object *jo = json_object_new_object();

		json_object_object_add(jo, "name", json_object_new_string(o->name));
		json_object_object_add(jo, "arg", o->arg ? json_object_new_string(o->arg) : NULL);
		json_object_object_add(jo, "help", json_object_new_string(o->help));
		json_object_object_add(jo, "required", json_object_new_boolean(o->use & REQUIRED));
		json_object_array_add(opts, jo);
	}
	json_object_object_add(j, "options", opts);
	return j;
}

static int help_json(void)
{
	struct json_object *all = json_object_new_array();

	for (size_t i = 0; verbs[i]; i++)
		json_object_array_add(all, verb_json(verbs[i]));
	j_print(all);
	return EXIT_OK;
}

static int run_help(const struct args *a)
{
	const struct verb *v;

	if (a->opt[OPT_JSON])
		return help_json();
	if (a->nr_pos) {
		v = verb_find(a->pos[0]);
		if (!v)
			return fail(EXIT_USAGE, "unknown verb '%s'; 'raftblk help' lists the verbs",
				    a->pos[0]);
		verb_help(v);
		return EXIT_OK;
	}
	puts("usage: raftblk VERB [ARGUMENTS] [OPTIONS]\n\n"
	     "A volume is a replicated block device, /dev/raftblk/NAME: several machines have a copy.");
	for (size_t i = 0; verbs[i]; i++) {
		if (verb_headings[i])
			printf("\n%s:\n", verb_headings[i]);
		printf("  %-10s %s\n", verbs[i]->name, verbs[i]->summary);
	}
	puts("\n'raftblk help VERB' explains a verb. Most verbs need no NAME if only one volume is "
	     "up.\nWith --json, a verb that fails also prints its cause for programs.");
	return EXIT_OK;
}

static const struct opt help_opts[] = {
	{ OPT_JSON, "json", NULL, "print the table of verbs as JSON", FOR_ALL },
	OPT_END
};

const struct verb help_verb = {
	.name = "help", .args = "[VERB]", .min = 0, .max = 1,
	.summary = "explain a verb",
	.opts = help_opts, .run = run_help,
	.help = "Without VERB, lists them all.",
};
