// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "../cluster/access.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "../shard/census.h"
#include "../site/form.h"
#include "new_shards.h"

#define COPIES_DEFAULT	3

/* Why an option is only FOR_PLAIN.  adopt_check_options() explains the others. */
static const char *const not_with_shards[OPT_MAX] = {
	[OPT_LOG_DEVICE] = "each copy has its log on its own logical volume",
	[OPT_FORCE] = "the logical volumes are new, so there is nothing to overwrite",
	[OPT_ASSUME_ZERO] = "a new logical volume holds whatever was in its place before",
	[OPT_NO_UP] = "the volume has to come up; 'raftblk down' takes it down again",
	[OPT_ELECTION] = "when the volume is up, run 'raftblk set NAME election=paxos'",
	[OPT_ROLE] = "each machine votes, and has copies",
};

int check_device_or_group(const struct args *a)
{
	const struct opt *o = args_misfit(a, FOR_SHARDS | FOR_POOL);

	if (!a->opt[OPT_VG] && a->opt[OPT_POOL])
		return fail(EXIT_USAGE, "a pool is kept on logical volumes; give --vg VG instead of a device");
	if (!a->opt[OPT_VG] && (a->opt[OPT_SHARDS] || a->opt[OPT_COPIES]))
		return fail(EXIT_USAGE, "shards are kept on logical volumes; give --vg VG instead of a device");
	if (!a->opt[OPT_VG] && a->nr_pos < 2) {
		fail(0, "missing argument: expected DEV, or --vg for a pool or a volume with shards");
		verb_usage(a->verb);
		return EXIT_USAGE;
	}
	if (a->opt[OPT_VG] && a->nr_pos > 1)
		return fail(EXIT_USAGE, "give a device or --vg, not both");
	if (a->opt[OPT_VG] && o && not_with_shards[o->id])
		return fail(EXIT_USAGE, "--%s does not go with --vg: %s", o->name, not_with_shards[o->id]);
	return EXIT_OK;
}

int parse_copies(const struct args *a, u8 *copies)
{
	const char *text = a->opt[OPT_COPIES];

	*copies = text ? args_count("--copies", text, RAFTBLK_MEMBERS_LIMIT) : COPIES_DEFAULT;
	return *copies ? EXIT_OK : EXIT_USAGE;
}

int parse_shards(const struct args *a, struct raftblk_super *s)
{
	if (!a->opt[OPT_SHARDS] || !a->opt[OPT_SIZE])
		return fail(EXIT_USAGE, "--vg needs --shards N and --size SIZE, or --pool");
	s->shards = args_count("--shards", a->opt[OPT_SHARDS], RAFTBLK_MAX_SHARDS);
	return s->shards ? parse_copies(a, &s->copies) : EXIT_USAGE;
}

static int show_formed(const struct target *t, const struct raftblk_super *s)
{
	printf("volume '%s' is up as %s: %s in %u shard%s, node 1\n", s->name,
	       DEVICE_TEXT(s->name, t->vol->minor),
	       SIZE_TEXT(t->vol->size), s->shards, s->shards == 1 ? "" : "s");
	if (address_is_loopback(&s->listen))
		fprintf(stderr, "Only this machine can reach its address, so no other one can join.\n");
	else if (s->copies > 1)
		printf("Each shard has one copy so far, and gets %u when more machines join.\n", s->copies);
	if (s->copies == 2)
		fprintf(stderr, "With 2 copies, a shard needs both. While one machine is away, the volume "
			"stands still, and if it is lost, its shards have to be rescued. 3 copies avoid that.\n");
	return EXIT_OK;
}

int create_shards(struct target *t, const struct args *a, const struct raftblk_super *s,
		  const struct layout_request *req)
{
	int ret;

	if (!(features_of_module() & RAFTBLK_FEATURE_CLIENTS))
		return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and does not know "
			    "shards; restart this machine");
	ret = form_volume(t->nl, a->opt[OPT_VG], s, req) ?: target_require(t) ?: show_formed(t, s);
	if (!ret && (!a->opt[OPT_NO_WAIT] || a->opt[OPT_SHARED]))
		ret = census_await_leaders(t->nl, s->name);
	return ret || !a->opt[OPT_SHARED] ? ret : target_refresh(t) ?: access_share(t, true);
}
