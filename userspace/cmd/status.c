// SPDX-License-Identifier: GPL-2.0
/* status, metrics: print what the module knows. */
#include <stdio.h>
#include <stdlib.h>

#include "../backup/leftover.h"
#include "../backup/stamp.h"
#include "../cluster/attached.h"
#include "../disk/first_tell.h"
#include "../disk/scan.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/whole.h"
#include "../pool/admin/roots.h"
#include "../pool/local/fence.h"
#include "../pool/status/report.h"
#include "../view/metrics.h"
#include "../view/status.h"
#include "args.h"
#include "verbs.h"

/* Show the members on this machine's disks that take no part.  Return EXIT_OK if there are none. */
static int show_down(struct nl_volume *volumes)
{
	struct copy found[COPIES_MAX];
	int nr = home_find(found, true), ret = EXIT_OK;
	char text[FIRST_TEXT];

	for (int i = 0; i < nr; i++) {
		if (found[i].replaced || list_find_text(volumes, uuid, found[i].uuid))
			continue;
		if (found[i].first)
			puts(first_explain(found[i].path, found[i].name, found[i].node, text));
		else if (found[i].newer)
			printf("%s belongs to a volume that needs a newer release of raftblk; 'raftblk dump "
			       "%s' says which\n", found[i].path, found[i].path);
		else if (found[i].elsewhere)
			home_show_other(&found[i]);
		else
			printf("%s has a member of volume '%s' that is not up; 'raftblk up %s' brings it up, "
			       "or says why not\n", found[i].path, found[i].name, found[i].path);
		ret = EXIT_FAULT;
	}
	/* To ask LVM takes long. */
	return !volumes && !nr && roots_tell_lost(NULL) ? EXIT_FAULT : ret;
}

static void add_pool(struct json_object *j, struct nl_volume *root)
{
	struct report *r = report_take(root, true);

	if (!r)
		return;
	j_set_str(j, "state", root->state);
	j_set_str(j, "cause", root->cause);
	j_set_str(j, "why", root->why);
	j_set_str(j, "next", root->next);
	if (!r->facts.unread)
		json_object_object_add(j, "catalog", report_json(r));
	report_free(r);
}

static void print_json(struct nl_volume *volumes)
{
	struct json_object *top = status_json(volumes), *all = j_array(top, "volumes");
	size_t i = 0;

	list_for_each(vol, volumes)
		add_pool(json_object_array_get_idx(all, i++), vol);
	j_print(top);
}

static enum raftblk_grade show_pool(struct nl_volume *root)
{
	enum raftblk_grade grade = report_show(root, true);

	roots_show_old(root);
	return grade;
}

static void show_settings(struct nl_volume *vol)
{
	struct report *r = report_take(vol, false);
	u64 after = r ? catalog_replace_after(r->pool.catalog) : 0;

	if (vol->is_pool)
		status_show_pool_settings(vol, r && !r->facts.unread ? &after : NULL,
					  r ? catalog_default_copies(r->pool.catalog) : 0);
	else
		status_show_settings(vol);
	report_free(r);
}

static int observe(struct target *t, struct nl_volume **volumes)
{
	int ret = target_connect(t, false) ?: whole_show(t->nl, target_or_all(t), volumes);

	if (!ret)
		list_for_each(vol, *volumes)
			pooled_observe_fence(t->nl, vol);
	return ret;
}

static int run_status(struct target *t, const struct args *a)
{
	struct nl_volume *volumes __put = NULL;
	int ret;

	if (a->opt[OPT_SETTINGS] && !a->opt[OPT_JSON])
		target_prefer_copy(t);
	ret = observe(t, &volumes);
	if (ret) {
		first_tell(t->name);
	} else if (a->opt[OPT_JSON]) {
		print_json(volumes);
	} else if (a->opt[OPT_SETTINGS]) {
		list_for_each(vol, volumes)
			show_settings(vol);
	} else {
		int down = EXIT_OK;

		ret = status_show(volumes, a->opt[OPT_EACH_SHARD], show_pool);
		leftovers_show();
		if (!a->nr_pos)
			down = show_down(volumes);
		down = attached_tell(t->nl, t->name) ?: down;
		ret = max(ret, down);
	}
	return ret;
}

static void print_backup_metric(enum stamp_metric metric, struct nl_volume *volumes,
				struct report *const *reports)
{
	stamp_describe(metric);
	list_for_each(vol, volumes)
		if (!vol->has.pool && !vol->is_pool)
			stamp_print(metric, NULL, vol->uuid, vol->name);
	for (; *reports; reports++) {
		const struct pool *p = &(*reports)->pool;

		catalog_for_each(r, p->catalog, RECORD_VOLUME)
			if (r->volume.state != VOLUME_DELETED)
				stamp_print(metric, p->name, p->root->uuid, r->volume.name);
	}
}

static void print_pools_and_backups(struct nl_volume *volumes)
{
	struct report **reports = zalloc((list_count(volumes) + 1) * sizeof(*reports));
	size_t nr = 0;

	list_for_each(vol, volumes) {
		reports[nr] = report_take(vol, false);
		if (reports[nr])
			members_use_local_names(reports[nr++]->pool.root);
	}
	report_metrics(reports, nr);
	for (enum stamp_metric metric = 0; metric < STAMP_METRICS; metric++)
		print_backup_metric(metric, volumes, reports);
	while (nr--)
		report_free(reports[nr]);
	free(reports);
}

static int run_metrics(struct target *t, const struct args *a)
{
	struct nl_volume *volumes __put = NULL;
	int ret = observe(t, &volumes);

	(void)a;
	if (!ret) {
		list_for_each(vol, volumes) {
			status_complete(vol);
			members_use_local_names(vol);
		}
		metrics_print(volumes);
		print_pools_and_backups(volumes);
	}
	return ret;
}

static const struct opt status_opts[] = {
	{ OPT_SETTINGS, "settings", NULL,
	  "show what 'raftblk set' can change, with the defaults", FOR_ALL },
	OPT_DEF_SHOW_SHARDS,
	OPT_DEF_JSON,
	OPT_END
};

const struct verb status_verb = {
	.name = "status", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "show volumes, their members and what is wrong",
	.opts = status_opts, .on = { run_status },
	.help =
	"The first line of each volume says how the volume is, and what to do about it. All\n"
	"machines say the same, except that each one reports its own faults first, and takes\n"
	"the machines' names from its own /etc/hosts. The exit code tells the state, too:\n"
	"\n"
	"0   OK           all members store what is written\n"
	"10  CATCHING UP  a member is still copying what it has missed\n"
	"11  DEGRADED     I/O goes on, but a member, a copy, data or the service is missing\n"
	"12  ELECTING     there is no leader yet; I/O waits, usually for a second or two\n"
	"13  STOPPED      I/O waits, and the line says for what\n"
	"14  FAULT        the member on this machine needs attention, or is not up\n"
	"\n"
	"In the list of members, 'leader' is the one that puts all writes in order, and\n"
	"'owner' is the one that has the volume open for writing. A shared volume has a\n"
	"'writer' for each such machine. 'fenced' is one that 'raftblk fence' has cut off.\n"
	"\n"
	"A volume with shards is as well as the worst of them. The line says which machines\n"
	"may fail, and the list how many copies each machine has.\n"
	"\n"
	"In a pool, the cause and each remedy follow on lines of their own. Further troubles\n"
	"stand below the tables. A machine that /etc/hosts lacks is shown by its host name.\n"
	"\n"
	"A pool is as well as the worst of its machines and volumes. It has a line for each.\n"
	"PROMISED is what a machine's copies take when they are full, and may be more than its\n"
	"THIN POOL. Status warns when that is 70 % full. Only root sees all volumes. POOL/NAME\n"
	"shows the members of a volume that has a copy or its device on this machine.\n"
	"\n"
	"The second line of a volume says which machine has it open, and where it is mounted on\n"
	"this one. It does not list mounted partitions, or LVM or LUKS on the volume. Other\n"
	"lines show the progress of a member that copies changed blocks, when members were\n"
	"last compared here, and how many bad blocks were rewritten. Members also list the\n"
	"clients. A client shows what the leader has told it.\n"
	"\n"
	"BEHIND says how much a member lacks: in log entries (writes), in time, and on the\n"
	"leader in bytes. The time is the age of the oldest entry that it lacks, so that much\n"
	"would be lost if only this member was left.\n"
	"\n"
	"Without NAME, members on this machine's disks that are not up are listed too, and the\n"
	"exit code is that of the worst volume. With --json, it does not tell the state.\n"
	"\n"
	DOCUMENTS "/verdict.md\n"
	"lists all causes, and status-json.md beside it explains --json.",
};

const struct verb metrics_verb = {
	.name = "metrics", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "print the state and all counters for Prometheus",
	.on = { run_metrics },
	.help = DOCUMENTS "/monitoring.md\nsays how to collect them.",
};
