// SPDX-License-Identifier: GPL-2.0
/* help: list the verbs, or explain one. */
#include <stdio.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "args.h"
#include "verbs.h"

static void describe_verb(struct json_object *j, const struct verb *v)
{
	struct json_object *opts;

	j_set_str(j, "name", v->name);
	j_set_str(j, "args", v->args);
	j_set_str(j, "summary", v->summary);
	opts = j_array(j, "options");
	for (const struct opt *o = v->opts; o && o->name; o++) {
		struct json_object *jo = j_append(opts);

		j_set_str(jo, "name", o->name);
		json_object_object_add(jo, "arg", o->arg ? json_object_new_string(o->arg) : NULL);
		j_set_str(jo, "help", o->help);
		j_set_bool(jo, "required", o->use & REQUIRED);
	}
}

static int help_json(void)
{
	struct json_object *all = json_object_new_array();

	for (size_t i = 0; verbs[i]; i++)
		describe_verb(j_append(all), verbs[i]);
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
			return fail(EXIT_USAGE, UNKNOWN_VERB, a->pos[0]);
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
