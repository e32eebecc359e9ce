// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "../lib/clock.h"
#include "../lib/text.h"
#include "../module/volume.h"
#include "../pool/status/protection.h"
#include "../pool/status/report.h"
#include "reminders.h"

static const struct {
	const char *subject;
	const char *opening;
	const char *next;
} words[REMINDERS] = {
	[REMIND_SNAPSHOTS] = { "snapshots are overdue", "Snapshots of ",
			       "see \"journalctl -u 'raftblk-snapshot@*'\"" },
	[REMIND_BACKUPS] = { "backups are overdue or damaged", "Backups of ",
			     "see \"journalctl -u 'raftblk-backup@*'\" and 'raftblk backups DIR'" },
	[REMIND_COMPARISONS] = { "comparisons of copies are overdue", "Comparisons of ",
				 "see \"journalctl -u 'raftblk-verify@*'\" on each machine" },
	[REMIND_DISKS] = { "a disk may be failing", "The disk of ",
			   "dmesg on that machine names the disk; check it, and replace it if need be" },
	[REMIND_ALONE] = { "only one machine has the newest writes", "The writes of ",
			   "start the other server; 'raftblk status' says more" },
};

static void add(struct reminder *found, u32 which, const struct nl_volume *root, const char *name,
		const char *trouble)
{
	struct reminder *r = &found[which];

	if (!trouble)
		return;
	text_add(r->why, sizeof(r->why), "%s%s: %s", r->volume ? "; " : words[which].opening, name,
		 trouble);
	r->volume = r->volume ?: root;
}

/* The copies in @all that belong to @root, which is a pool or a volume.  This needs no catalog. */
static void find_backups(struct reminder *found, const struct nl_volume *root,
			 struct nl_volume *all)
{
	list_for_each(vol, all) {
		const char *name = FULL_NAME_TEXT(vol);

		if (!member_is_client(vol) && !strcmp(volume_root_name(vol), root->name))
			add(found, REMIND_BACKUPS, root, name,
			    stamp_judge(name, vol->uuid, 0, time(NULL), boot_ms() / 1000).trouble);
	}
}

static void find_in_catalog(struct reminder *found, const struct nl_volume *root,
			    const struct pool *p)
{
	catalog_for_each(r, p->catalog, RECORD_VOLUME) {
		const char *name = FORMAT("%s/%s", p->name, r->volume.name);
		u64 alone = judge_volume(p, &r->volume).alone_since;

		if (alone)
			add(found, REMIND_ALONE, root, name,
			    FORMAT("on one machine only since %s", TIME_TEXT(alone * 1000000000)));
		add(found, REMIND_SNAPSHOTS, root, name,
		    protection_judge(p, &r->volume, BY_SNAPSHOT).trouble);
		add(found, REMIND_COMPARISONS, root, name,
		    protection_judge(p, &r->volume, BY_COMPARISON).trouble);
	}
	catalog_for_each(r, p->catalog, RECORD_MACHINE)
		if (machine_repairs_much(&r->machine))
			add(found, REMIND_DISKS, root, pool_host(p, r->machine.id),
			    FORMAT("%" PRIu64 " blocks were repaired", r->machine.profile.repaired));
}

bool reminders_find(struct nl_volume *volumes, struct reminder found[REMINDERS])
{
	struct nl_volume *all __put = NULL;
	struct nl nl __nl_close = { };

	if (nl_open(&nl, true) || nl_get_all(&nl, &all))
		return false;
	for (u32 i = 0; i < REMINDERS; i++)
		found[i] = (struct reminder){ .subject = words[i].subject, .next = words[i].next };
	list_for_each(vol, volumes) {
		struct report *report = report_take(vol, false);

		find_backups(found, vol, all);
		if (report && !report->facts.unread)
			find_in_catalog(found, vol, &report->pool);
		report_free(report);
	}
	return true;
}
