// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/address.h"
#include "../lib/file.h"
#include "hostnames.h"
#include "observe.h"
#include "volume.h"

struct nl_volume *volume_or_empty(struct nl *nl, const struct group *group)
{
	struct nl_volume *vol;

	return nl_get_group(nl, group, &vol) ? spec_new(&spec_set_volume) : vol;
}

bool member_is_pool(struct nl *nl, const char *name)
{
	struct nl_volume *vol __put = volume_or_empty(nl, VOLUME_GROUP(name));

	return vol->is_pool;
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

struct nl_member *member_self(struct nl_volume *vol)
{
	return list_find(vol->members, self, true);
}

struct nl_member *member_alone(const struct nl_volume *vol)
{
	list_for_each(m, vol->members)
		if (m->has.alone_since)
			return m;
	return NULL;
}

struct nl_member *member_find(struct nl_volume *vol, u64 id)
{
	return list_find(vol->members, id, id);
}

bool member_is_client(struct nl_volume *vol)
{
	return vol->has.client_name;
}

bool member_hands_over(const struct nl_volume *vol)
{
	if (!vol->has.pool || vol->bare || !(vol->features & RAFTBLK_FEATURE_DEVICES))
		return false;
	return !own_is(vol, RUNNING) && vol->diskless;
}

bool member_has_ticket(struct nl_volume *vol)
{
	return member_is_client(vol) && vol->node_id < RAFTBLK_MACHINE_IDS;
}

u64 member_lasting_id(struct nl_volume *vol, u64 id)
{
	struct nl_member *m = vol->has.pool ? member_find(vol, id) : NULL;

	return m ? RAFTBLK_MACHINE_IDS + m->machine : id;
}

bool member_writes(struct nl_volume *vol, struct nl_member *m)
{
	return m->has.writes ? m->writes : m->id == vol->owner;
}

/* A machine that has died keeps its right for a while, so one that answers comes first. */
u64 member_writer(struct nl_volume *vol, u64 but)
{
	u64 id = 0;

	list_for_each(m, vol->members)
		if (m->id != but && member_writes(vol, m) && (!id || !m->has.away))
			id = m->id;
	list_for_each(c, vol->clients)
		if (c->id != but && c->writes && (!id || c->connected))
			id = c->id;
	return id;
}

u64 member_holder(struct nl_volume *vol, u64 but)
{
	list_for_each(l, vol->locks)
		if (l->node_id != but)
			return l->node_id;
	return 0;
}

u64 member_beside(struct nl_volume *vol, u64 id)
{
	if (!vol->has.pool || id <= RAFTBLK_MACHINE_IDS)
		return id;
	return or_zero(list_find(vol->members, machine, id - RAFTBLK_MACHINE_IDS), id) ?: id;
}

int address_from_module(const struct nl_address *from, struct raftblk_addr *addr)
{
	memset(addr, 0, sizeof(*addr));
	addr->port = from->port;
	addr->family = strchr(from->ip, ':') ? 6 : 4;
	return inet_pton(addr->family == 4 ? AF_INET : AF_INET6, from->ip, addr->ip) == 1 ? 0 : -1;
}

const struct nl_address *member_address(const struct nl_member *m)
{
	return m->has.runs_at ? &m->runs_at : &m->address;
}

char *member_host(struct nl_member *member, char *buf)
{
	struct raftblk_addr addr;

	snprintf(buf, ADDRESS_HOST, "another machine");
	if (member && !address_from_module(&member->address, &addr) &&
	    !address_host(&addr, buf) && member->self)
		gethostname(buf, ADDRESS_HOST - 1);
	return buf;
}

char *member_name(struct nl_volume *vol, struct nl_member *m, char *buf)
{
	struct hostname reported;
	struct raftblk_addr addr;

	if (!m || !hostname_find(vol, m, &reported) || address_from_module(&m->address, &addr))
		return member_host(m, buf);
	if (!address_host(&addr, buf) && reported.shown)
		strcpy(buf, reported.name);
	return buf;
}

static char *shown_host(struct nl_volume *vol, struct nl_member *m, char *buf)
{
	if (!m || !m->has.host)
		return member_name(vol, m, buf);
	snprintf(buf, ADDRESS_HOST, "%s", m->host);
	return buf;
}

struct nl_member *member_twin(struct nl_volume *vol, struct nl_member *member)
{
	const char *ip = member->address.ip;
	char host[ADDRESS_HOST], other[ADDRESS_HOST];

	shown_host(vol, member, host);
	list_for_each(m, vol->members)
		if (m != member && ((ip[0] && !strcmp(m->address.ip, ip)) ||
				    !strcasecmp(shown_host(vol, m, other), host)))
			return m;
	return NULL;
}

/* In a volume of a pool, a twin is the same machine's next copy. */
static void name_member(struct nl_volume *vol, struct nl_member *m, char *buf)
{
	struct nl_member *twin = m && !vol->has.pool ? member_twin(vol, m) : NULL;
	struct raftblk_addr addr;
	size_t len = strlen(shown_host(vol, m, buf));

	if (!twin || address_from_module(&m->address, &addr))
		return;
	if (strcmp(twin->address.ip, m->address.ip) || strchr(buf, ':') ||
	    len + sizeof(":65535") > ADDRESS_HOST)
		address_format(&addr, buf);
	else if (twin->address.port != m->address.port)
		sprintf(buf + len, ":%u", addr.port);
}

/* The module names a machine without a copy by its address.  A client may not know that @ip. */
static bool name_machine(struct nl_volume *vol, u32 machine, const char *ip, char *buf)
{
	struct nl_member m = { .machine = machine, .address.ip = ip };
	struct hostname reported;
	struct raftblk_addr addr;

	if (!ip[0] && vol->has.pool && hostname_of(vol->pool, machine, &reported))
		m.address.ip = reported.ip;
	return !address_from_module(&m.address, &addr) && member_name(vol, &m, buf);
}

char *member_user(struct nl_volume *vol, u64 id, char *buf)
{
	struct nl_client *client = list_find(vol->clients, id, id);
	struct nl_member *m = member_find(vol, id);
	const char *ip = id == vol->node_id ? vol->client_name : client ? client->name : "";

	if (id > RAFTBLK_MACHINE_IDS && name_machine(vol, id - RAFTBLK_MACHINE_IDS, ip, buf))
		return buf;
	if (client)
		snprintf(buf, ADDRESS_HOST, "client %s", client->name);
	else if (member_is_client(vol) && id == vol->node_id)
		snprintf(buf, ADDRESS_HOST, "client %s", vol->client_name);
	else if (id > RAFTBLK_CLIENT_IDS)
		snprintf(buf, ADDRESS_HOST, "client %" PRIu64, id);
	else
		name_member(vol, m, buf);
	return buf;
}

void members_use_local_names(struct nl_volume *vol)
{
	list_for_each(m, vol->members)
		field_set_text(m, host, HOST_TEXT(m));
}

char *member_node(struct nl_volume *vol, u64 id, char *buf)
{
	if (vol->has.pool)
		return member_user(vol, id, buf);
	snprintf(buf, ADDRESS_HOST, "node %" PRIu64, id);
	return buf;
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

struct nl_volume *device_volume(struct nl *nl, dev_t rdev)
{
	struct nl_volume *all __put = NULL;

	nl_get_all(nl, &all);
	list_for_each(vol, all)
		if (same_device(vol->path, rdev) ||
		    (vol->has.log_path && same_device(vol->log_path, rdev)))
			return spec_get(vol);
	return NULL;
}

const char *member_part(struct nl_member *m)
{
	bool old = m->flags & RAFTBLK_MEMBER_OLD, new = m->flags & RAFTBLK_MEMBER_NEW;

	if (old && new)
		return m->flags & RAFTBLK_MEMBER_WITNESS ? "witness" : "voter";
	if (new)
		return "joining";
	if (old)
		return m->flags & RAFTBLK_MEMBER_STAYS ? "demoted" : "leaving";
	return "learner";
}
