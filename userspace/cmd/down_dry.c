// SPDX-License-Identifier: GPL-2.0
/*
 * down --dry-run: may this machine go down now?  Each member that runs here knows the other members
 * of its volume at first hand.  A pool's catalog can be seconds behind, so it never says yes.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/kernels.h"
#include "../lib/text.h"
#include "../module/volume.h"
#include "../pool/status/report.h"
#include "../view/status.h"
#include "down_dry.h"

#define POLL_MS	1000

/**
 * struct objections - why this machine may not go down
 * @first: the first of @nr reasons
 * @print: print each reason
 */
struct objections {
	u32 nr;
	char first[HEALTH_TEXT];
	bool print;
};

static void object(struct objections *o, const char *name, const char *why)
{
	if (!o->nr++)
		text_add(o->first, sizeof(o->first), "%s: %s", name, why);
	if (o->print)
		printf("%s: %s\n", name, why);
}

/* @name: of a volume or pool; NULL for all */
static bool is_meant(const struct nl_volume *vol, const char *name)
{
	return !name || !strcmp(volume_root_name(vol), name);
}

/* A volume without a member here does not need this machine.  But it may have stopped already. */
static void ask_catalog(struct nl_volume *root, struct objections *o)
{
	struct report *r = report_take(root, false);

	if (!r || r->facts.unread) {
		object(o, root->name, "its list of volumes cannot be read");
	} else {
		catalog_for_each(record, r->pool.catalog, RECORD_VOLUME) {
			struct finding f = judge_volume(&r->pool, &record->volume);

			if (f.stopped)
				object(o, FORMAT("%s/%s", root->name, f.name), report_words(&f).why);
		}
	}
	report_free(r);
}

static bool runs_service(const struct nl_volume *vol)
{
	return vol->has.service && !strcmp(vol->service, "runs");
}

/* A machine that has just booted has a good copy before it stands by. */
static void ask_service(struct nl_volume *vol, struct objections *o)
{
	if (!volume_lacks_standby(vol))
		return;
	status_complete(vol);
	if (runs_service(vol))
		object(o, FULL_NAME_TEXT(vol),
		       FORMAT("no other machine could take its service; if the service may stop, run "
			      "'raftblk service pause %s'", vol->name));
}

static int gather(struct nl *nl, const char *name, struct objections *o)
{
	struct nl_volume *all __put = NULL;

	if (nl_get_all(nl, &all))
		return fail(EXIT_ERROR, "%s", nl->error);
	list_for_each(vol, all) {
		if (!is_meant(vol, name))
			continue;
		if (health_spares_self(vol)) {
			ask_service(vol, o);
		} else {
			status_complete(vol);
			object(o, FULL_NAME_TEXT(vol), vol->why);
		}
	}
	list_for_each(vol, all)
		if (!o->nr && vol->is_pool && is_meant(vol, name))
			ask_catalog(vol, o);
	return EXIT_OK;
}

/* Wait until nothing objects, or until the time is over. */
static int await_consent(struct nl *nl, const char *name, u32 wait_ms)
{
	u64 until = now_ms() + wait_ms;
	bool told = false;

	while (now_ms() < until) {
		struct objections o = { 0 };
		int ret = gather(nl, name, &o);

		if (ret || !o.nr)
			return ret;
		if (!told)
			fprintf(stderr, "waiting for %s\n", o.first);
		told = true;
		usleep(POLL_MS * 1000);
	}
	return EXIT_OK;
}

static void tell_users(struct nl *nl, const char *name)
{
	struct nl_volume *all __put = NULL;

	nl_get(nl, NULL, &all);
	list_for_each(vol, all) {
		if (!is_meant(vol, name) || vol->is_pool)
			continue;
		status_complete(vol);
		if (runs_service(vol))
			printf("%s: its service runs here, and would move\n", FULL_NAME_TEXT(vol));
		else if (vol->openers)
			printf("%s: it is in use here\n", FULL_NAME_TEXT(vol));
	}
}

int down_dry_run(struct nl *nl, const char *name, u32 wait_ms)
{
	struct objections o = { .print = true };
	char advice[KERNELS_ADVICE];
	int ret;

	if (kernels_lack_module(advice))
		return fail(REFUSED(NO_MODULE), "do not reboot this machine. %s", advice);
	ret = await_consent(nl, name, wait_ms) ?: gather(nl, name, &o);
	if (ret)
		return ret;
	fflush(stdout);
	if (o.nr)
		return fail(REFUSED(MAJORITY_AT_RISK), "this machine may not go down now: %s would "
			    "not go on without it", o.nr > 1 ? "these volumes" : "that volume");
	tell_users(nl, name);
	printf("this machine may go down: %s goes on without it\n", name ?: "each volume");
	return EXIT_OK;
}
