// SPDX-License-Identifier: GPL-2.0
/* Listing a volume group, and searching for groups and their disks. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../lib/error.h"
#include "report.h"
#include "run.h"

#define PEEK_MS		5000
#define PROBE_SECONDS	5
#define SPIN_UP_SECONDS	30

/*
 * No lock is taken, because a command that hangs on another disk may hold it.  For users other
 * than root, the lock is what makes LVM refuse.
 */
static int search(struct lvm_listing *l, u32 seconds, bool quiet)
{
	struct lvm_command c = { .words = WORDS(REPORT_WORDS(""), geteuid() ? NULL : "--nolocking") };
	char silent[LVM_PATH];
	struct disks disks;

	disks_probe(&disks, seconds, silent);
	lvm_run(&c, &disks);
	if (!report_parse(l, c.report, NULL))
		c.status = c.status ?: -EBADMSG;
	/* LVM fails if any group is damaged, but still lists the others. */
	if (l->nr_disks)
		c.status = 0;
	strcpy(l->silent, silent);
	disks_remember(l, NULL);
	return lvm_finish(&c, quiet);
}

int lvm_search(struct lvm_listing *l)
{
	return search(l, PROBE_SECONDS, false);
}

void lvm_try_search(struct lvm_listing *l)
{
	search(l, PROBE_SECONDS, true);
}

int lvm_check_unique(const struct lvm_listing *l, const char *name)
{
	const struct pv *last = NULL;

	for_each_pv(pv, l) {
		if (strcmp(pv->vg.name, name))
			continue;
		if (last && strcmp(last->vg.id, pv->vg.id))
			return fail(EXIT_ERROR, "two volume groups are called '%s', on %s and on %s; hide the "
				    "other one with global_filter in /etc/lvm/lvm.conf, or use 'vgrename'",
				    name, last->name, pv->name);
		last = pv;
	}
	return EXIT_OK;
}

int lvm_check_complete(const struct lvm_listing *l, const char *what)
{
	return !l->silent[0] ? EXIT_OK :
	       fail(REFUSED(TIMED_OUT), "'%s' was not found, but may be on a device that does not answer: "
		    "%s; see 'dmesg', and try again", what, l->silent);
}

static void list_on(struct lvm_listing *l, const struct vg *vg, struct lvm_command *c,
		    const struct disks *disks)
{
	lvm_run(c, disks);
	if (!report_parse(l, c->status ? "" : c->report, vg))
		c->status = c->status ?: -EBADMSG;
	disks_remember(l, vg);
}

/* Other disks are searched only if the known ones are not the whole group. */
static int list(struct lvm_listing *l, const struct vg *vg, const char *const *words, bool quiet)
{
	struct lvm_command c = { .words = words };
	struct lvm_listing all __listing = { 0 };
	struct disks known, found;

	disks_of_group(&known, vg);
	list_on(l, vg, &c, &known);
	if (c.status >= 0 && (l->lacks_disk || !l->nr_disks)) {
		lvm_try_search(&all);
		disks_of_group(&found, vg);
		if (!disks_equal(&known, &found))
			list_on(l, vg, &c, &found);
		strcpy(l->silent, all.silent);
	}
	return lvm_finish(&c, quiet);
}

/* With the group's name, LVM takes only that group's lock. */
int lvm_list(struct lvm_listing *l, const struct vg *vg)
{
	struct vg own = *vg;	/* it may be a part of @l */

	return list(l, &own, WORDS(REPORT_WORDS(REPORT_STATE), own.name), false);
}

void lvm_find_disks(const struct vg *vg)
{
	struct lvm_listing l __listing = { 0 };

	list(&l, vg, WORDS(REPORT_WORDS(""), "--nolocking", vg->name), true);
	if (l.lacks_disk && l.silent[0])
		search(&l, SPIN_UP_SECONDS, true);
}

void lvm_peek(struct lvm_listing *l, const struct vg *vg)
{
	struct lvm_command c = {
		.words = WORDS(REPORT_WORDS(""), "--nolocking", vg->name), .limit_ms = PEEK_MS,
	};
	struct disks disks;

	disks_of_group(&disks, vg);
	list_on(l, vg, &c, &disks);
	lvm_finish(&c, true);
}
