// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/json.h"
#include "volume.h"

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

int member_own_volume(struct nl *nl, const char *name, struct json_object **vol)
{
	int ret = member_volume(nl, name, vol);

	if (ret || !member_is_client(*vol))
		return ret;
	json_object_put(*vol);
	*vol = NULL;
	return fail(EXIT_ERROR, "%s: this machine is only a client; run this command on a member", name);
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
	return j_find(j_get(vol, "members"), "id", id);
}

bool member_is_client(struct json_object *vol)
{
	return j_get(vol, "client_name");
}

bool member_writes(struct json_object *vol, struct json_object *m)
{
	return j_get(m, "writes") ? j_bool(m, "writes") : j_u64(m, "id") == j_u64(vol, "owner");
}

/* A machine that has died keeps its right for a while, so one that answers comes first. */
u64 member_writer(struct json_object *vol, u64 but)
{
	struct json_object *m;
	u64 id = 0;

	j_for_each(m, j_get(vol, "members"))
		if (j_u64(m, "id") != but && member_writes(vol, m) && (!id || !j_get(m, "away")))
			id = j_u64(m, "id");
	j_for_each(m, j_get(vol, "clients"))
		if (j_u64(m, "id") != but && member_writes(vol, m) && (!id || j_bool(m, "connected")))
			id = j_u64(m, "id");
	return id;
}

u64 member_holder(struct json_object *vol, u64 but)
{
	struct json_object *l;

	j_for_each(l, j_get(vol, "locks"))
		if (j_u64(l, "node_id") != but)
			return j_u64(l, "node_id");
	return 0;
}

char *member_host(struct json_object *member, char *buf)
{
	struct raftblk_addr addr;

	snprintf(buf, ADDRESS_HOST, "another machine");
	if (!address_from_json(j_get(member, "address"), &addr) &&
	    !address_host(&addr, buf) && j_bool(member, "self"))
		gethostname(buf, ADDRESS_HOST - 1);
	return buf;
}

char *member_user(struct json_object *vol, u64 id, char *buf)
{
	struct json_object *client = j_find(j_get(vol, "clients"), "id", id);
	struct json_object *m = member_find(vol, id);

	if (client)
		snprintf(buf, ADDRESS_HOST, "client %s", j_str(client, "name"));
	else if (member_is_client(vol) && id == j_u64(vol, "node_id"))
		snprintf(buf, ADDRESS_HOST, "client %s", j_str(vol, "client_name"));
	else if (id > RAFTBLK_CLIENT_IDS)
		snprintf(buf, ADDRESS_HOST, "client %" PRIu64, id);
	else if (j_get(m, "host"))
		snprintf(buf, ADDRESS_HOST, "%s", j_str(m, "host"));
	else
		member_host(m, buf);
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

struct json_object *device_volume(struct nl *nl, dev_t rdev)
{
	struct json_object *all, *found = NULL;

	if (nl_get(nl, NULL, &all))
		return NULL;
	for (size_t i = 0; i < json_object_array_length(all) && !found; i++) {
		struct json_object *vol = json_object_array_get_idx(all, i);

		if (same_device(j_str(vol, "path"), rdev) ||
		    (j_get(vol, "log_path") && same_device(j_str(vol, "log_path"), rdev)))
			found = json_object_get(vol);
	}
	json_object_put(all);
	return found;
}

const char *member_part(struct json_object *m)
{
	bool old = member_has_flag(m, "old"), new = member_has_flag(m, "new");

	if (old && new)
		return member_has_flag(m, "witness") ? "witness" : "voter";
	if (new)
		return "joining";
	if (old)
		return member_has_flag(m, "stays") ? "demoted" : "leaving";
	return "learner";
}
