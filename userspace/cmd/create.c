// SPDX-License-Identifier: GPL-2.0
/* create and join: make a device a member of a volume. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#include "../../kernel/core/format/vmap.h"
#include "../lib/address.h"
#include "../cluster/ask.h"
#include "../disk/first.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../cluster/member.h"
#include "../module/nl.h"
#include "../lib/tool.h"
#include "../view/upgrade.h"

static int parse_block_size(const char *text, u32 *size)
{
	*size = 4096;
	if (!text || !strcmp(text, "4096") || !strcasecmp(text, "4k"))
		return EXIT_OK;
	if (strcmp(text, "512"))
		return fail(EXIT_USAGE, "--block-size is 512 or 4096, not '%s'", text);
	*size = 512;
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
	u32 release;

	*features = RAFTBLK_FEATURES;
	if (!text)
		return EXIT_OK;
	if (features_parse_release(text, &release) || release < RAFTBLK_RELEASE(0, 1))
		return fail(EXIT_USAGE, "--compat is a release such as 0.1 or " RAFTBLK_RELEASE_FORMAT ", not '%s'; "
			    "'raftblk version' shows that of a machine",
			    RAFTBLK_RELEASE_PARTS(raftblk_features_release(RAFTBLK_FEATURES)), text);
	*features = raftblk_features_of(release);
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

/* Names of volumes are unique on a machine. */
static int check_name_free(struct nl *nl, const char *name)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_GET);
	struct json_object *vol;
	int err;

	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_NAME, name);
	err = nl_call(nl, nlh, &spec_set_volume, &vol);
	if (err == -ENODEV)
		return EXIT_OK;
	if (err)
		return fail(code_of(-err), "%s", nl->error);
	json_object_put(vol);
	return fail(EXIT_ERROR, "a volume '%s' is already up on this machine; choose another name",
		    name);
}

static int refuse_second(struct json_object *vol)
{
	const char *name = j_str(vol, "name"), *path = j_str(vol, "path");
	unsigned long long id = j_u64(vol, "node_id");

	if (j_bool(vol, "removed"))
		return fail(EXIT_ERROR, "this machine was removed from volume '%s', but its old member is still up "
			    "on %s. First run 'raftblk down %s' and, if nobody needs the data on that disk, "
			    "'raftblk wipe %s'", name, path, name, path);
	return fail(EXIT_ERROR, "this machine is already node %llu of volume '%s', on %s. To use another disk, run "
		    "'raftblk down %s' here, and then 'raftblk member replace %s %llu' on another member. It prints "
		    "the command for the new disk. When that has caught up, run 'raftblk wipe %s'",
		    id, name, path, name, name, id, path);
}

/*
 * A machine can be a member of a volume only once.  Check that before asking the cluster,
 * or it would count a member that can never come up.
 */
static int check_not_member(struct nl *nl, const u8 *uuid)
{
	struct json_object *all;
	char text[37];
	int ret = EXIT_OK;
	int err = nl_get(nl, NULL, &all);

	if (err)
		return fail(code_of(-err), "%s", nl->error);
	format_uuid(uuid, text);
	for (size_t i = 0; i < json_object_array_length(all) && !ret; i++) {
		struct json_object *vol = json_object_array_get_idx(all, i);

		if (!strcmp(j_str(vol, "uuid"), text))
			ret = refuse_second(vol);
	}
	json_object_put(all);
	return ret;
}

static int open_disks(struct device *dev, const struct args *a)
{
	const char *log = a->opt[OPT_LOG_DEVICE];
	int ret = device_open(dev, a->pos[1], true);

	if (!ret && log)
		ret = device_open_log(dev, log, true);
	if (!ret && (first_refuse(dev) || (log && first_refuse(dev->log))) && !a->opt[OPT_FORCE])
		ret = EXIT_ERROR;
	if (!ret && !a->opt[OPT_FORCE])
		ret = device_check_blank(dev, true);
	if (!ret && !a->opt[OPT_FORCE] && log)
		ret = device_check_blank(dev->log, true);
	if (ret)
		device_close(dev);
	return ret;
}

/* Everything was checked, and now the devices are overwritten. */
static int confirm_loss(const struct device *dev, const struct args *a)
{
	int ret = EXIT_OK;

	if (!a->opt[OPT_FORCE] || a->opt[OPT_YES])
		return EXIT_OK;
	ret = device_confirm_loss(dev, confirm_if_terminal);
	return ret || !dev->log ? ret : device_confirm_loss(dev->log, confirm_if_terminal);
}

/*
 * Uncommitted data may take up to a quarter of this log, so that a log of half its size is
 * enough for other members.  It is also limited to what is enough for any disk and network,
 * so that a large log does not demand more of them.
 */
#define OPEN_MAX_SECTORS	((16U << 20) / 512)

/* Make a configuration with this member only. */
static void single_member(const struct raftblk_super *s, struct raftblk_config *config)
{
	memset(config, 0, sizeof(*config));
	raftblk_config_alone(config, s);
	config->open_sectors = min(s->ring_sectors / 4, (u64)OPEN_MAX_SECTORS);
}

static void erase_again(const char *path)
{
	struct device dev;

	if (device_open(&dev, path, true))
		return;
	if (!format_erase(&dev))
		fprintf(stderr, "What was written to %s has been erased again.\n", path);
	device_close(&dev);
}

/* Bring up a member that was just made.  If that fails, erase it again. */
static int up_or_erase(struct nl *nl, const struct args *a, u32 *minor)
{
	int ret = member_up(nl, a->pos[1], NULL, minor);

	if (ret)
		erase_again(a->pos[1]);
	if (ret && a->opt[OPT_LOG_DEVICE])
		erase_again(a->opt[OPT_LOG_DEVICE]);
	return ret;
}

static void show_created(const char *name, u32 minor, const struct raftblk_super *s)
{
	char size[16], device[MEMBER_DEVICE];

	format_size(s->volume_sectors * 512, size);
	if (s->data_sectors)
		printf("volume '%s' is up as %s: %s, node %u\n", name,
		       member_device(name, minor, device), size, s->node_id);
	else
		printf("this machine is now node %u of volume '%s' (%s), a witness. It has no data, so "
		       "the volume can only be used on members with data\n", s->node_id, name, size);
}

static int create_format(struct device *dev, const struct args *a, struct raftblk_super *s,
			 const struct layout_request *req)
{
	struct raftblk_config config;
	int ret = format_layout(dev, req, s);

	if (ret)
		return ret;
	leave_to_module(s);
	s->node_id = 1;
	home_here(dev->path, &s->home);
	random_uuid(s->uuid);
	random_uuid(s->incarnation);
	random_bytes(s->key, sizeof(s->key));
	single_member(s, &config);
	ret = confirm_loss(dev, a);
	if (!ret)
		ret = format_device(dev, s, a->opt[OPT_ASSUME_ZERO]);
	return ret ? ret : format_finish(dev, s, &config);
}

static int create_up(struct nl *nl, const struct args *a, const struct raftblk_super *s)
{
	u32 minor;
	int ret = up_or_erase(nl, a, &minor);

	if (ret)
		return ret;
	show_created(a->pos[0], minor, s);
	if (address_is_loopback(&s->listen))
		fprintf(stderr, "Only this machine can reach %s, so no other one can join. To "
			"change that, run 'raftblk down %s' and then 'raftblk up %s --addr "
			"%u=ADDR'.\n", a->opt[OPT_ADDR], s->name, a->pos[1], s->node_id);
	if (a->opt[OPT_NO_WAIT])
		return EXIT_OK;
	return member_wait_leader(nl, a->pos[0]);
}

int run_create(const struct args *a)
{
	bool up = !a->opt[OPT_NO_UP];
	struct raftblk_super s = { 0 };
	struct layout_request req = { 0 };
	struct device dev;
	struct nl nl;
	const char *why = name_problem(a->pos[0]);
	int ret;

	if (why)
		return fail(EXIT_USAGE, "'%s': %s", a->pos[0], why);
	if (a->opt[OPT_ROLE] && strcmp(a->opt[OPT_ROLE], "voter"))
		return fail(EXIT_USAGE, "--role %s: the first member is always a voter with data; "
			    "'raftblk join' adds others", a->opt[OPT_ROLE]);
	ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &s.listen);
	if (!ret)
		ret = parse_block_size(a->opt[OPT_BLOCK_SIZE], &req.block_size);
	if (!ret)
		ret = parse_size_opt(a, OPT_SIZE, "size", &req.volume);
	if (!ret)
		ret = parse_size_opt(a, OPT_LOG_SIZE, "log-size", &req.ring);
	if (!ret)
		ret = parse_extent(a->opt[OPT_EXTENT_SIZE], &req.extent);
	if (!ret)
		ret = parse_compat(a->opt[OPT_COMPAT], &s.incompat);
	if (ret)
		return ret;
	snprintf(s.name, sizeof(s.name), "%s", a->pos[0]);
	ret = open_disks(&dev, a);
	if (ret)
		return ret;
	if (up) {
		ret = member_check_local(&s.listen);
		if (!ret)
			ret = nl_open(&nl, false);
		if (ret)
			goto err_close;
		ret = check_name_free(&nl, s.name);
	}
	if (!ret)
		ret = create_format(&dev, a, &s, &req);
	device_close(&dev);	/* the module needs it exclusively */
	if (!ret && up)
		ret = create_up(&nl, a, &s);
	if (up)
		nl_close(&nl);
	explicit_bzero(s.key, sizeof(s.key));
	return ret;

err_close:
	device_close(&dev);
	return ret;
}

static bool wants_role(const struct args *a, const char *role)
{
	return a->opt[OPT_ROLE] && !strcmp(a->opt[OPT_ROLE], role);
}

/* Read a line from a file or standard input; without echo if it is a terminal. */
static int read_line(FILE *f, char *buf, size_t size)
{
	bool tty = isatty(fileno(f));
	struct termios old, quiet;
	char *got;

	if (tty && !tcgetattr(fileno(f), &old)) {
		fputs("token (from 'raftblk token' on a member): ", stderr);
		quiet = old;
		quiet.c_lflag &= ~ECHO;
		tcsetattr(fileno(f), TCSANOW, &quiet);
		got = fgets(buf, size, f);
		tcsetattr(fileno(f), TCSANOW, &old);
		fputc('\n', stderr);
	} else {
		got = fgets(buf, size, f);
	}
	return got ? 0 : -1;
}

static int read_token(const struct args *a, struct token *t)
{
	char line[256] = "";
	const char *why;
	FILE *f = stdin;
	int ret;

	if (a->opt[OPT_TOKEN]) {
		why = token_parse(a->opt[OPT_TOKEN], t);
		return why ? fail(EXIT_USAGE, "--token: %s", why) : EXIT_OK;
	}
	if (a->opt[OPT_TOKEN_FILE] && strcmp(a->opt[OPT_TOKEN_FILE], "-")) {
		f = fopen(a->opt[OPT_TOKEN_FILE], "re");
		if (!f)
			return fail(code_of(errno), "%s: %m", a->opt[OPT_TOKEN_FILE]);
	}
	ret = read_line(f, line, sizeof(line));
	if (f != stdin)
		fclose(f);
	if (ret)
		return fail(EXIT_USAGE, "no token was given; add --token and what 'raftblk token' prints on "
			    "a member");
	why = token_parse(line, t);
	explicit_bzero(line, sizeof(line));
	return why ? fail(EXIT_USAGE, "%s", why) : EXIT_OK;
}

/* A member that replaces another one is of the same kind. */
static void take_kind(const struct raftblk_config *config, struct join *join)
{
	int old = raftblk_config_find(config, join->replaces);

	if (old >= 0)
		join->witness = !raftblk_member_has_data(&config->member[old]);
}

/* Make a superblock from the cluster's answer, if the device is large enough. */
static int take_answer(const struct raftblk_wire_join_resp *r, const struct device *dev,
		       struct join *join, struct raftblk_super *s,
		       const struct raftblk_config *config)
{
	struct layout_request req = {
		.volume = le64_to_cpu(r->volume_sectors) * 512,
		.ring = le64_to_cpu(r->ring_sectors) * 512,
		.ring_is_hint = true,
		.block_size = le32_to_cpu(r->block_size),
		.extent = le32_to_cpu(r->extent_sectors) * 512,
	};

	take_kind(config, join);
	req.witness = join->witness;
	req.ring_least = 1024ULL * config->open_sectors;
	memcpy(s->name, r->name, sizeof(s->name));
	s->node_id = le32_to_cpu(r->node_id);
	return format_layout(dev, &req, s);
}

static int join_up(struct nl *nl, const struct args *a, const struct raftblk_super *s)
{
	u32 minor;
	/*
	 * Do not erase the device if this fails, because the cluster has already added this
	 * member.
	 */
	int ret = member_up(nl, a->pos[1], NULL, &minor);

	if (ret) {
		fprintf(stderr, "The device is formatted and the cluster knows this member; "
			"'raftblk up %s' tries again.\n", a->pos[1]);
		return ret;
	}
	show_created(s->name, minor, s);
	if (a->opt[OPT_NO_WAIT])
		return EXIT_OK;
	return member_wait_joined(nl, s->name);
}

static int join_ask(const struct device *dev, struct join *join, bool look,
		    struct raftblk_super *s, struct raftblk_config *config)
{
	struct raftblk_wire_join_resp answer;
	int ret = ask_join(join, s, look, &answer, config);

	s->incompat |= join->needs;
	return ret ? ret : take_answer(&answer, dev, join, s, config);
}

/* The cluster has added this member, but it could not be set up. */
static void tell_left_behind(const struct raftblk_super *s)
{
	fprintf(stderr, "The cluster already lists this machine as node %u of '%s', a learner "
		"without a vote.\nBefore you try again, run 'raftblk member remove %s %u' on "
		"another member.\n",
		s->node_id, s->name, s->name, s->node_id);
}

/*
 * Would the leader refuse to add this member?  It checks this again, but until then the device is
 * zeroed, which may take hours.
 */
static int check_place(const struct raftblk_config *config, const struct join *join,
		       const struct raftblk_super *s)
{
	if (join->replaces && raftblk_config_find(config, join->replaces) < 0)
		return fail(EXIT_ERROR, "%s has no member with the node id %u; 'raftblk status' on "
			    "a member lists them", s->name, join->replaces);
	for (u32 i = 0; i < config->nr; i++) {
		const struct raftblk_member *m = &config->member[i];

		if (join->replaces && m->replaces == join->replaces)
			return fail(EXIT_ERROR, "node %u is already replacing node %u. If node %u is another "
				    "machine, let it finish; then this command is not needed. If it is left "
				    "over from an interrupted join of this machine, run 'raftblk member "
				    "remove %s %u' on a member, and then this command again", m->id,
				    m->replaces, m->id, s->name, m->id);
		if (m->id == join->replaces || !raftblk_addr_same(&m->addr, &s->listen))
			continue;
		if (!join->replaces && !m->replaces)
			return fail(EXIT_ERROR, "node %u already has the address of this machine. "
				    "If node %u was this machine, add --replace %u to take its "
				    "place. Otherwise choose another --addr", m->id, m->id, m->id);
		return fail(EXIT_ERROR, "node %u has the address of this machine. If node %u is left over from "
			    "an interrupted join of this machine, run 'raftblk member remove %s %u' on a "
			    "member, and then this command again. Otherwise choose another --addr", m->id,
			    m->id, s->name, m->id);
	}
	return EXIT_OK;
}

/*
 * Called with the device open and the module loaded.  The first request only asks for the volume's
 * properties.  The cluster adds the member when the device is ready: until then this can be
 * interrupted and repeated.
 */
static int join_device(struct device *dev, const struct args *a, struct join *join,
		       struct raftblk_super *s)
{
	struct raftblk_config config;
	u64 start, sectors;
	int ret;

	join->offers = features_of_module();
	random_uuid(s->incarnation);
	home_here(dev->path, &s->home);
	ret = join_ask(dev, join, true, s, &config);
	if (!ret)
		ret = check_place(&config, join, s);
	if (!ret)
		ret = confirm_loss(dev, a);
	if (!ret)
		ret = format_device(dev, s, a->opt[OPT_ASSUME_ZERO]);
	if (ret)
		return ret;
	start = s->data_start;
	sectors = s->data_sectors;
	ret = join_ask(dev, join, false, s, &config);
	/* The volume has grown meanwhile. */
	if (!ret && (s->data_start != start || s->data_sectors != sectors))
		ret = format_device(dev, s, a->opt[OPT_ASSUME_ZERO]);
	if (!ret)
		ret = format_finish(dev, s, &config);
	if (ret && s->node_id)
		tell_left_behind(s);
	return ret;
}

static int join_args(const struct args *a, struct join *join, struct raftblk_super *s)
{
	const char *why;
	struct token t;
	int ret;

	join->learner = wants_role(a, "learner");
	join->witness = wants_role(a, "witness");
	if (a->opt[OPT_ROLE] && !wants_role(a, "voter") && !join->learner && !join->witness)
		return fail(EXIT_USAGE, "--role is voter, learner or witness, not '%s'",
			    a->opt[OPT_ROLE]);
	if (a->opt[OPT_TOKEN] && a->opt[OPT_TOKEN_FILE])
		return fail(EXIT_USAGE, "use --token or --token-file, not both");
	if (a->opt[OPT_REPLACE] && a->opt[OPT_ROLE])
		return fail(EXIT_USAGE, "use --role or --replace, not both: a new member gets the role of "
			    "the one it replaces");
	if (a->opt[OPT_REPLACE] && member_parse_id(a->opt[OPT_REPLACE], &join->replaces))
		return EXIT_USAGE;
	ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &s->listen);
	if (ret)
		return ret;
	why = address_find(a->pos[0], s->listen.family, &join->remote);
	if (why)
		return fail(EXIT_USAGE, "address '%s': %s", a->pos[0], why);
	if (address_is_loopback(&s->listen) && !address_is_loopback(&join->remote))
		return fail(EXIT_USAGE, "--addr: only this machine can reach %s; give the address that the "
			    "others use", a->opt[OPT_ADDR]);
	if (!memcmp(&join->remote, &s->listen, sizeof(s->listen)))
		ret = fail(EXIT_USAGE, "the first address must be another member's address; --addr is the "
			   "address of this machine");
	if (!ret)
		ret = read_token(a, &t);
	if (ret)
		return ret;
	memcpy(s->uuid, t.uuid, sizeof(s->uuid));
	memcpy(s->key, t.key, sizeof(s->key));
	explicit_bzero(&t, sizeof(t));
	return EXIT_OK;
}

int run_join(const struct args *a)
{
	struct raftblk_super s = { 0 };
	struct join join = { 0 };
	struct device dev;
	struct nl nl;
	int ret = join_args(a, &join, &s);

	if (!ret)
		ret = open_disks(&dev, a);
	if (ret)
		return ret;
	ret = format_check_least(&dev, join.witness || join.replaces);
	if (!ret)
		ret = member_check_local(&s.listen);
	if (!ret)
		ret = nl_open(&nl, false);
	if (ret) {
		device_close(&dev);
		return ret;
	}
	ret = check_not_member(&nl, s.uuid);
	if (!ret)
		ret = join_device(&dev, a, &join, &s);
	device_close(&dev);
	if (!ret)
		ret = join_up(&nl, a, &s);
	nl_close(&nl);
	explicit_bzero(s.key, sizeof(s.key));
	return ret;
}
