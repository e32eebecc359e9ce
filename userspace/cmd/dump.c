// SPDX-License-Identifier: GPL-2.0
/* dump: show what is on a member's device, without the module. */
#include <stdio.h>
#include <stdlib.h>

#include "../disk/device.h"
#include "../disk/dump.h"
#include "../disk/first_tell.h"
#include "../disk/log_device.h"
#include "../lib/error.h"
#include "args.h"
#include "verbs.h"

static int show(const struct device *dev, const struct args *a)
{
	struct dump d = { .dev = dev, .records = a->opt[OPT_RECORDS], .maps = a->opt[OPT_MAP] };
	size_t len;
	char *text;
	int ret;

	d.text = open_memstream(&text, &len);
	if (!d.text)
		return fail(EXIT_ERROR, "out of memory");
	d.json = json_object_new_object();
	ret = dump_device(&d);
	fclose(d.text);
	if (len && a->opt[OPT_JSON])
		j_print(json_object_get(d.json));
	else
		fputs(text, stdout);
	json_object_put(d.json);
	free(text);
	return ret;
}

static int run_dump(const struct args *a)
{
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open(&dev, a->pos[0], false);
	int no_log;

	if (ret)
		return ret;
	first_refuse(&dev);	/* only to say so, because such a device can be read */
	no_log = home_open_log(&dev, false);	/* then show the rest */
	return show(&dev, a) ?: no_log;
}

static const struct opt dump_opts[] = {
	{ OPT_RECORDS, "records", NULL, "list every record of the log with its entries", FOR_ALL },
	{ OPT_MAP, "map", NULL, "list the version map and the place map in full", FOR_ALL },
	OPT_DEF_JSON,
	OPT_END
};

const struct verb dump_verb = {
	.name = "dump", .args = "DEV", .min = 1, .max = 1,
	.summary = "show what is on the device of a member that is not up",
	.opts = dump_opts, .run = run_dump,
	.help =
	"Prints the superblock, the votes, the checkpoints, a summary of which parts of the\n"
	"volume have changed, and where the log ends and why. It changes nothing, and does\n"
	"not show a key or a token. The device must not be in use. Exit code 1: something\n"
	"on the device is damaged.\n"
	"\n"
	"The version map has, for each run of extents, the newest entry that was applied to\n"
	"them. Members that have applied the same entries have the same map. After a power\n"
	"cut, some extents may be unknown, and the map may show later entries for them. The\n"
	"place map says where units have moved, on a member that writes large writes once.",
};
