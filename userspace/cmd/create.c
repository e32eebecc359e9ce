// SPDX-License-Identifier: GPL-2.0
/* create: make a new volume, with this machine as its first member. */
#include <stdio.h>
#include <string.h>

#include "../../kernel/version.h"
#include "../cluster/access.h"
#include "../cluster/cache.h"
#include "../cluster/election.h"
#include "../cluster/member.h"
#include "../cluster/wait.h"
#include "../disk/decoy.h"
#include "../disk/device.h"
#include "../disk/format.h"
#include "../disk/identity.h"
#include "../disk/layout.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "../pool/admin/admin.h"
#include "../pool/local/copy.h"
#include "adopt.h"
#include "create.h"
#include "large_writes.h"
#include "new_member.h"
#include "new_shards.h"
#include "parse.h"
#include "verbs.h"

static int parse_block_size(const char *text, u32 *size)
{
	u64 bytes = 4096;

	if (text && (parse_size(text, &bytes) || (bytes != 512 && bytes != 4096)))
		return fail(EXIT_USAGE, "--block-size is 512 or 4096, not '%s'", text);
	*size = bytes;
	return EXIT_OK;
}

static int parse_size_opt(const struct args *a, enum opt_id id, const char *name, u64 *size)
{
	*size = 0;
	if (a->opt[id] && (parse_size(a->opt[id], size) || !*size))
		return fail(EXIT_USAGE, "--%s: '%s' is not a size; examples are 512M, 10G and 1T", name,
			    a->opt[id]);
	return EXIT_OK;
}

static int parse_extent(const char *text, u32 *extent)
{
	u64 size;

	*extent = 0;
	if (!text)
		return EXIT_OK;
	if (parse_size(text, &size) || size < FORMAT_EXTENT_MIN || size > FORMAT_EXTENT_MAX ||
	    size & (size - 1))
		return fail(EXIT_USAGE, "--extent-size is a power of two from 64K to 1G, not '%s'",
			    text);
	*extent = size;
	return EXIT_OK;
}

static int parse_compat(const char *text, u64 *features)
{
	u32 release, own;

	*features = RAFTBLK_FEATURES;
	if (!text)
		return EXIT_OK;
	if (features_parse_release(text, &release) || release < RAFTBLK_RELEASE(0, 1))
		return fail(EXIT_USAGE, "--compat is a release such as 0.1 or 0.2, not '%s'; "
			    "'raftblk version' shows that of a machine", text);
	/* Another machine may well run a later release, and one script may serve both. */
	if (!features_parse_release(RAFTBLK_VERSION, &own) && release > own)
		fprintf(stderr, "--compat %s names no release up to this one (" RAFTBLK_VERSION "), so it "
			"leaves out no feature. To let older machines join, name the release that "
			"'raftblk version' shows there.\n", text);
	*features = raftblk_features_of(release);
	return EXIT_OK;
}

/* The setting is an entry of the log, so it takes a member that runs. */
static int parse_election(const struct args *a, u64 features, bool *paxos)
{
	int ret = election_parse(a->opt[OPT_ELECTION] ?: "raft", paxos);

	if (ret || !*paxos)
		return ret;
	if (!(features & RAFTBLK_FEATURE_PAXOS))
		return fail(EXIT_USAGE, "release %s does not know Paxos; leave out --compat or --election",
			    a->opt[OPT_COMPAT]);
	if (a->opt[OPT_NO_UP])
		return fail(EXIT_USAGE, "--election paxos does not go with --no-up; when the volume is up, "
			    "run 'raftblk set %s election=paxos'", a->pos[0]);
	return EXIT_OK;
}

static int check_shared(const struct args *a, u64 features)
{
	if (!(features & RAFTBLK_FEATURE_WRITERS))
		return fail(EXIT_USAGE, "release %s cannot share a volume; leave out --compat or --shared",
			    a->opt[OPT_COMPAT]);
	if (a->opt[OPT_NO_UP])
		return fail(EXIT_USAGE, "--shared does not go with --no-up; when the volume is up, run "
			    "'raftblk set %s shared=yes'", a->pos[0]);
	if (!(features_of_module() & RAFTBLK_FEATURE_WRITERS))
		return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and cannot share a "
			    "volume; restart this machine, or leave out --shared");
	return EXIT_OK;
}

/* Between the installation of a release and the restart, the loaded module is the older one. */
static void leave_to_module(struct raftblk_super *s)
{
	u64 missing = raftblk_super_features(s) & ~features_of_module();
	char names[RAFTBLK_FEATURES_TEXT];

	if (missing)
		fprintf(stderr, "The loaded kernel module is older than this tool, so the volume begins without "
			"some features (%s). 'raftblk upgrade %s' adds them after a restart.\n",
			raftblk_features_text(missing, names), s->name);
	s->incompat &= ~missing;
}

static void erase_again(const char *path)
{
	struct device dev __device_close = { .fd = -1 };

	if (!device_open(&dev, path, true) && !format_erase(&dev))
		fprintf(stderr, "What was written to %s has been erased again.\n", path);
}

/* Bring up a member that was just made.  If that fails, erase it again.  @ad: for --adopt */
static int up_or_erase(struct nl *nl, const struct args *a, const struct adoption *ad, u32 *minor)
{
	int ret = member_up(nl, a->pos[1], NULL, minor);

	if (ret && ad)
		adopt_undo(a->pos[1], ad);
	else if (ret)
		erase_again(a->pos[1]);
	if (ret && a->opt[OPT_LOG_DEVICE] && !ad)
		erase_again(a->opt[OPT_LOG_DEVICE]);
	return ret;
}

static void make_first(const struct device *dev, struct raftblk_super *s,
		       struct raftblk_config *config)
{
	leave_to_module(s);
	s->node_id = 1;
	home_here(dev->path, &s->home);
	random_uuid(s->uuid);
	random_uuid(s->incarnation);
	secrets_new(&s->secrets);
	layout_first_config(s, config);
}

static int create_format(struct device *dev, const struct args *a, struct raftblk_super *s,
			 struct layout_request *req)
{
	struct raftblk_config config;
	int ret = large_writes_choose(a, dev, s, req) ?: format_layout(dev, req, s);

	if (ret)
		return ret;
	layout_tell_limit(dev, s);
	make_first(dev, s, &config);
	ret = confirm_loss(dev, a);
	if (!ret)
		ret = format_device(dev, s, a->opt[OPT_ASSUME_ZERO]);
	return ret ? ret : format_finish(dev, s, &config);
}

static int create_adopt(struct device *dev, const struct args *a, struct adoption *ad,
			struct raftblk_super *s, struct layout_request *req)
{
	struct raftblk_config config;
	int ret = adopt_request(dev, a, ad, req) ?: adopt_layout(dev, ad, req, s);

	if (ret)
		return ret;
	decoy_tell_missing(dev, s);
	if (a->opt[OPT_DRY_RUN]) {
		adopt_show(dev, ad, s, false);
		return EXIT_OK;
	}
	make_first(dev, s, &config);
	ret = adopt_confirm(dev, a, ad, s, false);
	if (ret)
		return ret;
	ret = adoption_prepare(dev, ad, s) ?: adoption_finish(dev, ad, s, &config);
	device_close(dev);
	if (ret)
		adopt_undo(a->pos[1], ad);
	return ret;
}

static int create_up(struct nl *nl, const struct args *a, const struct adoption *ad,
		     const struct raftblk_super *s)
{
	u32 minor;
	int ret = up_or_erase(nl, a, ad, &minor);

	if (ret)
		return ret;
	member_show_new(s, minor);
	if (ad)
		decoy_tell_rest(a->pos[1], s);
	if (address_is_loopback(&s->listen))
		fprintf(stderr, "Only this machine can reach %s, so no other one can join. To "
			"change that, run 'raftblk down %s' and then 'raftblk up %s --addr "
			"%u=ADDR'.\n", a->opt[OPT_ADDR], s->name, a->pos[1], s->node_id);
	if (a->opt[OPT_NO_WAIT])
		return EXIT_OK;
	return member_wait_leader(nl, a->pos[0]);
}

static int create_plain(struct target *t, const struct args *a, struct raftblk_super *s,
			struct layout_request *req, bool paxos)
{
	struct adoption adoption = { 0 }, *ad = a->opt[OPT_ADOPT] ? &adoption : NULL;
	bool up = !a->opt[OPT_NO_UP] && !a->opt[OPT_DRY_RUN];
	struct device dev;
	int ret = ad ? adopt_open(&dev, a, ad) : open_disks(&dev, a, WAYS_CREATE);

	if (ret)
		return ret;
	if (up)
		ret = member_check_local(&s->listen) ?: target_connect(t, false) ?:
		      check_name_free(t->nl, s->name, "choose another name");
	if (!ret && paxos && !(features_of_module() & RAFTBLK_FEATURE_PAXOS))
		ret = fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and does not know "
			   "Paxos; restart this machine, or leave out --election");
	if (!ret)
		ret = ad ? create_adopt(&dev, a, ad, s, req) : create_format(&dev, a, s, req);
	device_close(&dev);	/* the module needs it exclusively */
	if (ret || !up)
		return ret;
	ret = create_up(t->nl, a, ad, s);
	if (!ret && paxos)
		ret = target_require(t) ?: election_set(t, true);
	if (!ret && a->opt[OPT_SHARED])
		ret = target_require(t) ?: access_share(t, true);
	return ret;
}

static int create_pool(struct target *t, const struct args *a, struct raftblk_super *s)
{
	const struct opt *o = args_misfit(a, FOR_POOL);

	if (o)
		return fail(EXIT_USAGE, "--%s does not go with --pool, which takes only --vg, --addr "
			    "and --compat. Volumes are made later, with 'raftblk create %s/NAME'", o->name,
			    t->name);
	if (!(features_of_module() & RAFTBLK_FEATURE_CACHE))
		return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and does not know "
			    "pools; restart this machine");
	if (!(s->incompat & RAFTBLK_FEATURE_CACHE))
		return fail(EXIT_USAGE, "release %s has no pools; leave out --compat, or give 0.3 or later",
			    a->opt[OPT_COMPAT]);
	return pool_create(t->nl, a->opt[OPT_VG], s);
}

static int create_in_group(struct target *t, const struct args *a, struct raftblk_super *s,
			   const struct layout_request *req)
{
	int ret;

	if (!(s->incompat & RAFTBLK_FEATURE_CLIENTS))
		return fail(EXIT_USAGE, "--compat does not go with --vg: release %s has no shards",
			    a->opt[OPT_COMPAT]);
	ret = (a->opt[OPT_POOL] ? EXIT_OK : parse_shards(a, s)) ?: member_check_local(&s->listen) ?:
	      target_connect(t, false);
	if (ret)
		return ret;
	leave_to_module(s);
	return check_name_free(t->nl, s->name, "choose another name") ?:
	       a->opt[OPT_POOL] ? create_pool(t, a, s) : create_shards(t, a, s, req);
}

static int parse_sizes(const struct args *a, struct layout_request *req)
{
	return parse_block_size(a->opt[OPT_BLOCK_SIZE], &req->block_size) ?:
	       parse_size_opt(a, OPT_SIZE, "size", &req->volume) ?:
	       parse_size_opt(a, OPT_LOG_SIZE, "log-size", &req->ring) ?:
	       parse_extent(a->opt[OPT_EXTENT_SIZE], &req->extent);
}

/* A plain volume, one with shards, or a pool: each has an address, and keys of its own. */
static int create_root(struct target *t, const struct args *a)
{
	bool paxos = false;
	struct raftblk_super s = { 0 };
	struct layout_request req = { 0 };
	const char *why = name_problem(a->pos[0]);
	int ret;

	if (a->opt[OPT_FROM])
		return fail(EXIT_USAGE, "--from makes a volume in the snapshot's pool; name it as POOL/NAME");
	if (a->opt[OPT_ON])
		return fail(EXIT_USAGE, "--on is for a volume in a pool; name it as POOL/NAME");
	ret = check_device_or_group(a) ?: adopt_check_options(a) ?: large_writes_check(a);
	if (ret)
		return ret;
	if (why)
		return fail(EXIT_USAGE, "'%s': %s", a->pos[0], why);
	if (a->opt[OPT_ROLE] && strcmp(a->opt[OPT_ROLE], "voter"))
		return fail(EXIT_USAGE, "--role %s: the first member is always a voter with data; "
			    "'raftblk join' adds others", a->opt[OPT_ROLE]);
	ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &s.listen) ?: parse_sizes(a, &req) ?:
	      parse_compat(a->opt[OPT_COMPAT], &s.incompat) ?:
	      parse_election(a, s.incompat, &paxos);
	if (!ret && a->opt[OPT_SHARED])
		ret = check_shared(a, s.incompat);
	if (ret)
		return ret;
	snprintf(s.name, sizeof(s.name), "%s", a->pos[0]);
	ret = a->opt[OPT_VG] ? create_in_group(t, a, &s, &req) :
			       create_plain(t, a, &s, &req, paxos);
	raftblk_secrets_forget(&s.secrets);
	if (!ret && s.incompat & RAFTBLK_FEATURE_CACHE && !a->opt[OPT_SHARED] &&
	    !a->opt[OPT_NO_UP] && !a->opt[OPT_DRY_RUN])
		cache_advise(t->nl, s.name);
	return ret;
}

/* ---- a volume in a pool ---- */

#define LOG_DEFAULT	(64 * MIB)
#define LOG_MAX		(4096 * MIB)

static int check_pooled_options(const struct args *a)
{
	const struct opt *o = args_misfit(a, a->opt[OPT_FROM] ? FOR_CLONE : FOR_POOLED);

	if (a->nr_pos > 1)
		return fail(EXIT_USAGE, "'%s' names a volume in a pool, which takes no device; any other "
			    "volume's name has no slash. If '%s' is no device: a size is one word after --size, "
			    "and --on takes machines with commas and no spaces", a->pos[0], a->pos[1]);
	if (o && o->use & FOR_POOLED)
		return fail(EXIT_USAGE, "--%s does not go with --from, because the snapshot decides that%s",
			    o->name, o->id == OPT_SIZE ? "; use 'raftblk resize' afterwards" : "");
	if (o)
		return fail(EXIT_USAGE, "--%s does not go with a volume in a pool%s", o->name,
			    o->id == OPT_SHARED || o->id == OPT_ELECTION ?
			    "; attach the volume, and use 'raftblk set'" : "");
	return a->opt[OPT_SIZE] || a->opt[OPT_FROM] ? large_writes_check(a) :
	       fail(EXIT_USAGE, "--size SIZE is needed, as in 'raftblk create %s --size 10G'", a->pos[0]);
}

static int parse_pooled(const struct args *a, struct pool_volume *v)
{
	struct layout_request req = { 0 };
	int ret = parse_sizes(a, &req);

	if (ret)
		return ret;
	*v = (struct pool_volume){
		.large = large_writes_wanted(a),
		.block_size = req.block_size,
		.extent = copy_extent(req.volume),
		.log_bytes = req.ring ?: LOG_DEFAULT,
		.size = req.volume,
	};
	if (v->log_bytes > LOG_MAX)
		return fail(EXIT_USAGE, "the log of a volume in a pool has 4 GiB at most");
	return check_pooled_options(a) ?:
	       (a->opt[OPT_COPIES] ? parse_copies(a, &v->copies) : EXIT_OK) ?:
	       (a->opt[OPT_FROM] ? EXIT_OK : pooled_check_size(v->size)) ?:
	       layout_check_ring(v->log_bytes);
}

static int find_origin(struct pool *p, const char *text, struct pool_volume *v)
{
	struct pool_snapshot snap;
	int ret = parse_snapshot_in(p, text, &snap) ?: snapshot_find(p, &snap);

	if (!ret)
		memcpy(v->from, snap.uuid, sizeof(v->from));
	return ret;
}

static int add_named(struct pool *p, const char *name, u32 copies, struct placement *where)
{
	u32 machine;
	int ret = pool_find_machine(p, name, &machine);

	if (ret)
		return ret;
	for (u32 i = 0; i < where->nr_named; i++)
		if (where->named[i] == machine)
			return fail(EXIT_USAGE, "--on names %s twice, but a machine takes only one copy", name);
	if (where->nr_named == copies)
		return fail(EXIT_USAGE, TOO_MANY_NAMED);
	where->named[where->nr_named++] = machine;
	return EXIT_OK;
}

static int parse_on(struct pool *p, const struct args *a, u32 copies, struct placement *where)
{
	int ret = EXIT_OK;

	*where = (struct placement){ .preferred = a->opt[OPT_ON] ? 0 : p->self };
	if (!a->opt[OPT_ON] || args_is(a, OPT_ON, "any"))
		return EXIT_OK;
	if (a->opt[OPT_FROM])
		return fail(EXIT_USAGE, "a clone begins on the machines that have the snapshot, so --on can only "
			    "be 'any'; move its copies afterwards with 'raftblk balance'");
	for (char *rest = strdupa(a->opt[OPT_ON]); rest && !ret;) {
		char *names = text_trim(strsep(&rest, ","));

		if (!names[0])
			return fail(EXIT_USAGE, "--on is 'any', or machines with commas between them, as in n1,n2");
		for (const char *name; !ret && (name = strtok_r(names, " \t\n", &names));)
			ret = add_named(p, name, copies, where);
	}
	return ret;
}

int create_describe_pooled(struct target *t, const struct args *a, struct pool_volume *v,
			   struct placement *where)
{
	int ret = parse_pooled(a, v) ?: target_open_pool(t);

	if (ret)
		return ret;
	/* POOL/3 would look like a shard. */
	if (!t->name[strspn(t->name, "0123456789")])
		return fail(EXIT_USAGE, "'%s': the name of a volume in a pool cannot be a number", t->name);
	if (!strcmp(t->name, t->pool_name))
		return fail(EXIT_USAGE, "a volume cannot have the name of its pool; choose another one");
	snprintf(v->name, sizeof(v->name), "%s", t->name);
	return pool_check_member(t->pool) ?:
	       parse_on(t->pool, a, v->copies ?: POOL_MACHINES, where);
}

static int create_pooled(struct target *t, const struct args *a)
{
	struct placement where;
	struct pool_volume v;

	return create_describe_pooled(t, a, &v, &where) ?:
	       (a->opt[OPT_FROM] ? find_origin(t->pool, a->opt[OPT_FROM], &v) : EXIT_OK) ?:
	       pooled_create(t->pool, &v, &where, !a->opt[OPT_NO_WAIT]);
}

static const struct opt create_opts[] = {
	OPT_DEF_ADDR,
	{ OPT_SIZE, "size", "SIZE",
	  "size of the volume; by default all that fits, or with --adopt that of the data", FOR_VOLUMES },
	{ OPT_BLOCK_SIZE, "block-size", "512|4096",
	  "logical block size; 4096 by default, or with --adopt that of DEV", FOR_VOLUMES },
	{ OPT_SHARED, "shared", NULL,
	  "let all machines write at once; ext4 or XFS mounted twice will be destroyed", FOR_PLAIN | FOR_SHARDS },
	OPT_DEF_FORCE_DATA,
	{ OPT_YES, "yes", NULL, "do not ask for confirmation", FOR_PLAIN | FOR_SHARDS },
	{ OPT_ADOPT, "adopt", NULL, "keep the data on DEV, as the content of the volume", FOR_PLAIN },
	OPT_DEF_DRY_ADOPT,
	{ OPT_VG, "vg", "VG", "instead of DEV: the LVM volume group for a pool or for shards", FOR_SHARDS | FOR_POOL },
	{ OPT_POOL, "pool", NULL, "with --vg: make a pool, not a volume", FOR_POOL },
	{ OPT_FROM, "from", "POOL/NAME@SNAP", "in a pool: begin with the data of this snapshot", FOR_CLONE },
	{ OPT_SHARDS, "shards", "N", "with --vg: number of shards, 1 to 64; it cannot be changed", FOR_SHARDS },
	{ OPT_COPIES, "copies", "N",
	  "copies of each shard, or of a volume in a pool: 1 to 15; 3 or the pool's setting by default",
	  FOR_SHARDS | FOR_POOLED | FOR_CLONE },
	{ OPT_ON, "on", "NODE,...|any",
	  "in a pool: these machines get a copy; with 'any', this one is not preferred", FOR_POOLED | FOR_CLONE },
	{ OPT_LOG_SIZE, "log-size", "SIZE",
	  "size of the log; by default 64 MiB in a pool, or a sixteenth of DEV, 16 to 512 MiB, "
	  "or what --size leaves", FOR_VOLUMES },
	OPT_DEF_LOG_DEVICE,
	OPT_DEF_LARGE_WRITES,
	{ OPT_EXTENT_SIZE, "extent-size", "SIZE",
	  "size of the units in which members track changes; 4 MiB or more by default", FOR_PLAIN | FOR_SHARDS },
	{ OPT_ELECTION, "election", "raft|paxos",
	  "how leaders are elected; raft by default, see 'raftblk help set'", FOR_PLAIN },
	{ OPT_COMPAT, "compat", "RELEASE",
	  "use only the features of this release, such as 0.1, so that its machines can join", FOR_ROOTS },
	OPT_DEF_ASSUME_ZERO,
	{ OPT_NO_UP, "no-up", NULL, "format DEV, but do not bring the volume up", FOR_PLAIN },
	{ OPT_NO_WAIT, "no-wait", NULL, "do not wait until the volume has a leader", FOR_VOLUMES | FOR_CLONE },
	{ OPT_ROLE, "role", "voter", "the first member of a volume is always a voter", FOR_PLAIN },
	OPT_END
};

static const char *const create_headings[OPT_MAX] = {
	[OPT_ADDR] = "Usual options",
	[OPT_ADOPT] = "To keep the data on DEV",
	[OPT_VG] = "For a pool, or a volume with shards",
	[OPT_LOG_SIZE] = "For speed",
	[OPT_COMPAT] = "For old releases and for scripts",
};

const struct verb create_verb = {
	.name = "create", .args = "NAME [DEV]", .min = 1, .max = 2,
	.summary = "make a new volume or pool, or a volume in a pool",
	.opts = create_opts, .headings = create_headings,
	.pools = POOLS_BY_FULL_NAME,
	.on = { [TARGET_OTHER] = create_root, [TARGET_POOLED] = create_pooled },
	.help =
	"If in doubt, make a pool and a volume in it; 'raftblk help pool' has the steps.\n"
	"\n"
	"With --pool and --vg, NAME becomes a pool, which takes 90 % of the group's free space.\n"
	"Other machines join it once. Then 'raftblk create POOL/NAME --size SIZE' makes a\n"
	"volume on any of them. That needs no --addr, and also takes --copies, --block-size,\n"
	"--log-size and --large-writes. With --from instead of --size, the volume is a clone\n"
	"of a snapshot, and no data is copied on the machines that have it.\n"
	"\n"
	"One copy is on this machine, unless --on is given. The rest go to the machines that\n"
	"have promised the least.\n"
	"\n"
	"With DEV, NAME becomes a plain volume, which can never move into a pool. The command\n"
	"formats DEV, with this machine as the only member. The volume can be used at once as\n"
	"/dev/raftblk/NAME. Other machines join with the token.\n"
	"\n"
	"A device that is in use, has data on it or is below 11 MiB is refused, and nothing\n"
	"on it changes. If the volume cannot come up, what was written is erased again.\n"
	"\n"
	"With --adopt, the data on DEV becomes the content of the volume, in seconds. Read\n"
	DOCUMENTS "/adopt.md first.\n"
	"\n"
	"With --vg, --shards and --size, the volume is split into shards, each on a logical\n"
	"volume. Machines that join take their share of them, so the volume can grow beyond\n"
	"the disks of any one machine. --log-size is then that of each shard.\n"
	"\n"
	"The others must be able to reach --addr, so it cannot begin with 127. raftblk(8) says\n"
	"more under FORMATTING, A LOG DEVICE, LARGE WRITES, ADOPTING and SHARDS.\n"
	"\n"
	"Example: raftblk create tank/vol0 --size 100G",
};
