// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/address.h"
#include "../disk/busy.h"
#include "../disk/device.h"
#include "../disk/home.h"
#include "member.h"
#include "../service/service.h"
#include "../view/status.h"
#include "../lib/systemd.h"
#include "../lib/tool.h"
#include "../view/upgrade.h"

#define LEADER_WAIT_MS	20000
#define STALL_MS	60000
#define POLL_MS		100
#define UDEV_MS		5000

int member_parse_addr(const char *what, const char *text, struct raftblk_addr *addr)
{
	const char *why = address_parse(text, addr);

	if (why)
		return fail(EXIT_USAGE, "%s '%s': %s", what, text, why);
	return EXIT_OK;
}

int member_check_local(const struct raftblk_addr *addr)
{
	char text[ADDRESS_TEXT];
	int err = address_is_local(addr);

	address_format(addr, text);
	if (err == -EADDRNOTAVAIL)
		return fail(EXIT_ERROR, "%s is not an address of this machine; give one of "
			    "its addresses with --addr ('ip address' lists them)", text);
	if (err)
		return fail(code_of(-err), "cannot listen on %s: %s; choose another --addr",
			    text, strerror(-err));
	return EXIT_OK;
}

int member_parse_id(const char *text, u32 *id)
{
	unsigned long n;
	char *end;

	n = strtoul(text, &end, 10);
	if (!isdigit((unsigned char)text[0]) || *end || !n || n > 0xffffffffUL)
		return fail(EXIT_USAGE, "'%s' is not a node id; 'raftblk status' lists them", text);
	*id = n;
	return EXIT_OK;
}

/* Return EXIT_OK, or an exit code if not exactly one member is on this machine. */
static int find_machine(struct json_object *vol, const char *machine, u32 *id)
{
	struct json_object *members = status_members(vol);
	const char *volume = j_str(vol, "name");

	*id = 0;
	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (strcmp(j_str(m, "host"), machine))
			continue;
		if (*id)
			return fail(EXIT_ERROR, "%s has several members called %s; name one by its node id, which "
				    "'raftblk status' shows", volume, machine);
		*id = j_u64(m, "id");
	}
	return *id ? EXIT_OK : fail(EXIT_ERROR, "%s: no member is called %s; 'raftblk status' lists the members",
				    volume, machine);
}

int member_parse_node(const char *volume, const char *text, u32 *id)
{
	struct json_object *vol;
	struct nl nl;
	int ret;

	if (!text[strspn(text, "0123456789")])
		return member_parse_id(text, id);
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	ret = member_volume(&nl, volume, &vol);
	if (!ret) {
		ret = find_machine(vol, text, id);
		json_object_put(vol);
	}
	nl_close(&nl);
	return ret;
}

/* Write the name of the only volume in @all to @name. */
static int only_name(struct json_object *all, char *name, size_t size)
{
	char names[256] = "";

	for (size_t i = 0; i < json_object_array_length(all); i++) {
		snprintf(name, size, "%s", j_str(json_object_array_get_idx(all, i), "name"));
		text_add(names, sizeof(names), "%s%s", i ? ", " : "", name);
	}
	if (json_object_array_length(all) == 1)
		return EXIT_OK;
	return names[0] ? fail(EXIT_USAGE, "name the volume; these are up: %s", names) :
	       fail(EXIT_ERROR, "no volume is up on this machine; 'raftblk up' starts those on its "
		    "disks");
}

int member_add_name(struct args *a)
{
	int at = a->verb->unnamed ? a->verb->unnamed(a) : -1;
	static char name[RAFTBLK_NAME_LEN];
	struct json_object *all;
	struct nl nl;
	int ret;

	if (at < 0)
		return EXIT_OK;
	ret = a->verb->run == run_down ? nl_open_any(&nl, false) : nl_open(&nl, false);
	if (ret)
		return ret;
	ret = nl_show(&nl, NULL, &all);
	if (!ret) {
		ret = only_name(all, name, sizeof(name));
		json_object_put(all);
	}
	nl_close(&nl);
	memmove(&a->pos[at + 1], &a->pos[at], (a->nr_pos - at) * sizeof(a->pos[0]));
	a->pos[at] = name;
	a->nr_pos++;
	return ret;
}

/* If the log is on a device of its own, tell the module which. */
static int put_log_device(struct nlmsghdr *nlh, const char *path, char log[RAFTBLK_PATH_LEN])
{
	char real[PATH_MAX];
	struct stat st;
	int ret = home_in_use(path) ? EXIT_OK : home_find_log(path, true, log, RAFTBLK_PATH_LEN);

	if (ret || !log[0])
		return ret;
	if (!realpath(log, real) || stat(real, &st))
		return fail(EXIT_ERROR, "%s: %m", log);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_LOG_PATH, real);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_LOG_DEVICE_NUMBER, st.st_rdev);
	return EXIT_OK;
}

/* If the disk has lost what only it had, say how this machine becomes a new member. */
static const char *advice(int err)
{
	if (err == -EOPNOTSUPP && features_of_module() != RAFTBLK_FEATURES)
		return ". The loaded kernel module is older than this tool (raftblk " RAFTBLK_VERSION "); "
		       "a restart of this machine loads the installed one";
	return err != -EBADMSG && err != -EUCLEAN ? "" :
	       ". If the volume has other members, run 'raftblk member replace' on one of them. It "
	       "prints the command for this machine; add --force to that command. If the volume has "
	       "no other members, 'raftblk help rescue' says what to do";
}

char *member_device(const char *name, u32 minor, char *path)
{
	char number[32];
	struct stat st;

	snprintf(number, sizeof(number), "/dev/raftblk%u", minor);
	snprintf(path, MEMBER_DEVICE, "/dev/raftblk/%s", name);
	if (stat(number, &st) || !same_device(path, st.st_rdev))
		strcpy(path, number);
	return path;
}

/* udev makes /dev/raftblk/NAME a moment after the volume is up. */
static void wait_for_udev(const char *name, u32 minor)
{
	u64 until = now_ms() + UDEV_MS;
	char path[MEMBER_DEVICE];

	while (!access("/run/udev/control", F_OK) && now_ms() < until &&
	       member_device(name, minor, path)[strlen("/dev/raftblk")] != '/')
		usleep(POLL_MS * 100);
}

int member_up(struct nl *nl, const char *path, char *name, u32 *minor)
{
	char real[PATH_MAX], log[RAFTBLK_PATH_LEN] = "";
	struct json_object *reply;
	struct nlmsghdr *nlh;
	struct stat st;
	int err, ret;

	/*
	 * Store an absolute path, because status shows it later, and a relative one would
	 * mean nothing then.
	 */
	if (!realpath(path, real) || stat(real, &st))
		return fail(EXIT_ERROR, "%s: %m", path);
	if (!S_ISBLK(st.st_mode))
		return fail(EXIT_ERROR, "%s is not a block device", path);
	nlh = nl_request(nl, RAFTBLK_CMD_UP);
	mnl_attr_put_strz(nlh, RAFTBLK_A_VOLUME_PATH, real);
	mnl_attr_put_u32(nlh, RAFTBLK_A_VOLUME_DEVICE_NUMBER, st.st_rdev);
	if (device_is_thin(real))
		mnl_attr_put(nlh, RAFTBLK_A_VOLUME_THIN, 0, NULL);
	ret = put_log_device(nlh, real, log);
	if (ret)
		return ret;
	err = nl_call(nl, nlh, &spec_set_volume, &reply);
	/* As a rule, a port is in use by a connection that ends soon, so the unit tries again. */
	if (err)
		return fail(err == -EADDRINUSE ? EXIT_NO_ADDRESS : code_of(-err), "%s%s%s: %s%s", path,
			    log[0] ? " with its log on " : "", log, nl->error, advice(err));
	*minor = j_u64(reply, "minor");
	if (name)
		snprintf(name, 32, "%s", j_str(reply, "name"));
	wait_for_udev(j_str(reply, "name"), *minor);
	systemd_follow(real, true);
	service_restart(j_str(reply, "name"));
	json_object_put(reply);
	return EXIT_OK;
}

int member_down(struct nl *nl, const char *name, bool force)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_DOWN);

	if (nl->first)
		nlh->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	nl_put_volume(nlh, name);
	if (force)
		mnl_attr_put(nlh, RAFTBLK_A_VOLUME_FORCE, 0, NULL);
	return nl_call(nl, nlh, NULL, NULL);
}

int member_token(struct nl *nl, const char *name, struct token *t)
{
	struct nlmsghdr *nlh = nl_request(nl, RAFTBLK_CMD_TOKEN);
	struct json_object *reply;
	int err;

	nl_put_volume(nlh, name);
	err = nl_call(nl, nlh, &spec_set_volume, &reply);
	if (err)
		return err;
	if (member_parse_hex(j_str(reply, "uuid"), t->uuid, sizeof(t->uuid)) ||
	    member_parse_hex(j_str(reply, "key"), t->key, sizeof(t->key))) {
		err = nl_misread(nl);
	}
	json_object_put(reply);
	return err;
}

struct json_object *member_self(struct json_object *vol)
{
	struct json_object *members = j_get(vol, "members");

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (j_bool(m, "self"))
			return m;
	}
	return NULL;
}

struct json_object *member_find(struct json_object *vol, u64 id)
{
	struct json_object *members = j_get(vol, "members");

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);

		if (j_u64(m, "id") == id)
			return m;
	}
	return NULL;
}

char *member_host(struct json_object *member, char *buf)
{
	struct raftblk_addr addr;

	snprintf(buf, ADDRESS_HOST, "another machine");
	if (!address_from_json(j_get(member, "address"), &addr) &&
	    !address_host(&addr, "/etc/hosts", buf) && j_bool(member, "self"))
		gethostname(buf, ADDRESS_HOST - 1);
	return buf;
}

bool member_has_flag(struct json_object *member, const char *flag)
{
	struct json_object *flags = j_get(member, "flags");

	for (size_t i = 0; flags && i < json_object_array_length(flags); i++) {
		if (!strcmp(json_object_get_string(json_object_array_get_idx(flags, i)), flag))
			return true;
	}
	return false;
}

int member_parse_hex(const char *text, u8 *out, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		unsigned int byte;

		while (*text == '-')
			text++;
		if (sscanf(text, "%2x", &byte) != 1)
			return -1;
		out[i] = byte;
		text += 2;
	}
	return *text ? -1 : 0;
}

int member_volume(struct nl *nl, const char *name, struct json_object **vol)
{
	struct json_object *all;
	int ret = nl_show(nl, name, &all);

	if (ret)
		return ret;
	*vol = json_object_get(json_object_array_get_idx(all, 0));
	json_object_put(all);
	return EXIT_OK;
}

/* Return the volume if its member still works; else NULL, and set *ret. */
static struct json_object *get_working(struct nl *nl, const char *name, int *ret)
{
	struct json_object *vol;

	*ret = member_volume(nl, name, &vol);
	if (*ret)
		return NULL;
	if (j_bool(vol, "removed")) {
		*ret = fail(EXIT_ERROR, "%s: this member was removed from the volume; 'raftblk status' "
			    "says what to do", name);
		json_object_put(vol);
		return NULL;
	}
	if (j_get(vol, "elsewhere")) {
		*ret = fail(EXIT_ERROR, "%s: this member was also started on another machine; 'raftblk "
			    "status' says what to do", name);
		json_object_put(vol);
		return NULL;
	}
	if (!j_s64(vol, "fault"))
		return vol;
	*ret = fail(EXIT_ERROR, "%s: this member has stopped; 'raftblk status' says why, and what to do",
		    name);
	json_object_put(vol);
	return NULL;
}

int member_wait_leader(struct nl *nl, const char *name)
{
	u64 until = now_ms() + LEADER_WAIT_MS;
	int ret = EXIT_OK;

	while (now_ms() < until) {
		struct json_object *vol = get_working(nl, name, &ret);
		bool led = vol && j_u64(vol, "leader");

		json_object_put(vol);
		if (!vol || led)
			return ret;
		usleep(POLL_MS * 1000);
	}
	return fail(EXIT_TIMEOUT, "%s is up, but has no leader yet; 'raftblk status %s' shows why",
		    name, name);
}

u64 member_seen(struct json_object *vol)
{
	struct json_object *catchup = j_get(vol, "catchup");

	return j_u64(vol, "last") + j_u64(vol, "applied") + j_u64(catchup, "done") +
	       j_u64(catchup, "received");
}

/*
 * Show the progress of the data area first, if the member is that far behind, and then of
 * the log.
 */
static void show_progress(struct json_object *vol)
{
	struct json_object *catchup = j_get(vol, "catchup");

	if (j_u64(catchup, "done") < j_u64(catchup, "total"))
		progress_show("catching up, data", j_u64(catchup, "done"),
			      j_u64(catchup, "total"), true);
	else
		progress_show("catching up, entries", j_u64(vol, "applied"),
			      max(j_u64(vol, "commit"), j_u64(vol, "last")), false);
}

static bool is_voter(struct json_object *vol)
{
	return member_has_flag(member_self(vol), "new") && j_u64(vol, "leader") &&
	       j_u64(vol, "commit");
}

/*
 * A permanent learner has joined when it lacks only entries of the last second.  After an election
 * the leader knows this only for as long as it has led, so it must stay so.
 */
#define LEVEL_MS	1000
#define LEVEL_LOOKS	(3 * LEVEL_MS / POLL_MS)

static bool is_level(struct json_object *vol)
{
	struct json_object *self = member_self(vol);

	return !member_has_flag(self, "promote") && !j_get(self, "replaces") &&
	       !j_get(vol, "catchup") && j_get(self, "lag") && j_u64(self, "lag_time") < LEVEL_MS;
}

int member_wait_joined(struct nl *nl, const char *name)
{
	u64 moved_at = now_ms(), last_seen = 0;
	u32 level = 0;
	int ret = EXIT_OK;

	while (now_ms() - moved_at < STALL_MS) {
		struct json_object *vol = get_working(nl, name, &ret);
		u64 seen = member_seen(vol);
		bool joined;

		level = vol && is_level(vol) ? level + 1 : 0;
		joined = vol && (level == LEVEL_LOOKS || is_voter(vol));
		if (vol)
			show_progress(vol);
		json_object_put(vol);
		if (!vol || joined) {
			progress_end();
			return ret;
		}
		if (seen != last_seen)
			moved_at = now_ms();
		last_seen = seen;
		usleep(POLL_MS * 1000);
	}
	return fail(EXIT_TIMEOUT, "%s is up, but this member has not caught up, and has made no progress "
		    "for a minute. It goes on trying; 'raftblk status %s' shows which members it can reach",
		    name, name);
}
