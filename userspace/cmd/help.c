// SPDX-License-Identifier: GPL-2.0
/* help: list the verbs, or explain one, or the way through a pool. */
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "args.h"
#include "verbs.h"

static const char pool_help[] =
	"Machines form a pool once. Then one command makes a volume, and the pool rebuilds\n"
	"lost copies by itself. Take three machines or more, each with a blank disk. They must\n"
	"reach each other on TCP port 7450. 'n1#' is a shell on n1, and 'all#' one on each.\n"
	"\n"
	"Form the pool. 'join' asks for the token that n1 prints:\n"
	"  all# vgcreate vg /dev/vdb\n"
	"  n1# raftblk create tank --pool --vg vg --addr 10.0.0.1\n"
	"  n1# raftblk token tank --expires 1h\n"
	"  n2# raftblk join 10.0.0.1 --vg vg --addr 10.0.0.2\n"
	"  n3# raftblk join 10.0.0.1 --vg vg --addr 10.0.0.3\n"
	"\n"
	"Make a volume, and mount it on one machine at a time:\n"
	"  n1# raftblk create tank/vol0 --size 100G\n"
	"  all# raftblk attach tank/vol0\n"
	"  n1# mkfs.ext4 /dev/raftblk/vol0 && mount /dev/raftblk/vol0 /mnt\n"
	"\n"
	"List the machines and volumes, with what is wrong and what to do:\n"
	"  n1# raftblk status tank\n"
	"\n"
	"'raftblk help VERB' explains the rest:\n"
	"  service           mount a volume and start programs on whichever machine is up\n"
	"  snapshot, backup  keep earlier states of a volume\n"
	"  resize, set       change a volume's size, or its number of copies\n"
	"  detach, delete    end a device, or a volume\n"
	"  join, balance     add a machine, and move copies to it\n"
	"  balance, member   drain a machine, and remove it\n"
	"  rescue            go on after a majority is lost for good\n"
	"\n"
	"See also " DOCUMENTS "/pool.md";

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
	if (a->nr_pos && !strcmp(a->pos[0], "pool")) {
		puts(pool_help);
		return EXIT_OK;
	}
	if (a->nr_pos) {
		v = verb_find(a->pos[0]);
		if (!v)
			return verb_refuse(a->pos[0]);
		verb_help(v);
		return EXIT_OK;
	}
	puts("usage: raftblk VERB [ARGUMENTS] [OPTIONS]\n\n"
	     "A volume is a replicated block device, /dev/raftblk/NAME: several machines have a copy.\n"
	     "To begin, read 'raftblk help pool'.");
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
	.help = "Without VERB, lists them all. 'raftblk help pool' shows how to form and use a pool.",
};
