// SPDX-License-Identifier: GPL-2.0
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "hostnames.h"
#include "node.h"
#include "volume.h"

/* A name that 'status' shows always means that node, whatever else /etc/hosts says. */
enum fit { FIT_NONE, FIT_OTHER_NAME, FIT_SHOWN };

/**
 * struct match - the nodes that fit best so far
 * @id: one of them; @nr: how many; @ids: all of them, for a message
 * @seen: all nodes that were compared, for a message
 */
struct match {
	enum fit fit;
	u32 id, nr;
	char ids[200], seen[1000];
};

/**
 * struct hunt - a search for a node
 * @text: what the user has typed; @host, @port: its parts.  Port 0: any
 * @wanted: among the nodes of @kinds; @other: among the rest
 */
struct hunt {
	const char *text;
	char host[NI_MAXHOST];
	u16 port;
	enum node_kinds kinds;
	struct match wanted, other;
};

bool node_is_id(const char *text)
{
	return !text[strspn(text, "0123456789")];
}

int node_parse_id(const char *text, u32 *id)
{
	unsigned long long n = strtoull(text, NULL, 10);

	if (!node_is_id(text) || !n || n > UINT32_MAX)
		return fail(EXIT_USAGE, "'%s' is not a node id; 'raftblk status' lists them", text);
	*id = n;
	return EXIT_OK;
}

static void hunt_begin(struct hunt *h, enum node_kinds kinds, const char *text)
{
	*h = (struct hunt){ .text = text, .kinds = kinds };
	if (address_split(text, h->host, sizeof(h->host), &h->port))
		snprintf(h->host, sizeof(h->host), "%s", text);
}

/* @addr: NULL for a client, whose id is the same in a pool and in its volumes */
static void hunt_note(struct hunt *h, u32 id, const struct raftblk_addr *addr, const char *shown,
		      enum fit fit)
{
	struct match *m = h->kinds & (addr ? NODE_MEMBER : NODE_CLIENT) ? &h->wanted : &h->other;
	char exact[ADDRESS_BYTES];

	if (addr && h->kinds & NODE_NO_IDS)
		address_format(addr, exact);
	else
		snprintf(exact, sizeof(exact), "%u", id);
	text_add(m->seen, sizeof(m->seen), "%s%s (%s)", m->seen[0] ? ", " : "", shown, exact);
	if (!fit || fit < m->fit)
		return;
	if (fit > m->fit) {
		m->fit = fit;
		m->nr = 0;
		m->ids[0] = 0;
	}
	m->id = id;
	text_add(m->ids, sizeof(m->ids), "%s%s", m->nr++ ? ", " : "", exact);
}

static enum fit member_fit(const struct hunt *h, const struct raftblk_addr *addr, const char *shown,
			   bool self)
{
	char ip[ADDRESS_BYTES], own[ADDRESS_HOST] = "";

	if (h->port && h->port != addr->port)
		return FIT_NONE;
	address_format_ip(addr, ip);
	if (host_same(h->host, shown) || host_same(h->host, ip))
		return FIT_SHOWN;
	if (self)
		gethostname(own, sizeof(own) - 1);
	return host_is_alias(h->host, shown) || host_is_alias(h->host, ip) ||
	       (self && host_is_alias(h->host, own)) ? FIT_OTHER_NAME : FIT_NONE;
}

/* Any number of machines may be called "localhost", and the list of names does not show that. */
static bool may_use_own_name(struct nl_volume *vol, struct nl_member *m)
{
	struct hostname reported;

	return m->self && (!hostname_find(vol, m, &reported) || hostname_is_usable(reported.name));
}

/* A reported name that is not shown counts too, so that all machines with that name are found. */
static enum fit reported_fit(const struct hunt *h, struct nl_volume *vol, struct nl_member *m)
{
	struct hostname reported;

	return (!h->port || h->port == m->address.port) && hostname_is_usable(h->host) &&
	       hostname_find(vol, m, &reported) && host_same(h->host, reported.name) ?
	       FIT_OTHER_NAME : FIT_NONE;
}

/* The names of two clients may differ only in case. */
static void hunt_client(struct hunt *h, u32 id, const char *name)
{
	hunt_note(h, id, NULL, name, !strcmp(h->text, name) ? FIT_SHOWN :
		  host_is_alias(h->text, name) ? FIT_OTHER_NAME : FIT_NONE);
}

static int hunt_end(const struct hunt *h, const char *volume, u32 *id)
{
	const char *exact = h->kinds & NODE_NO_IDS ? "address" : "node id";
	bool clients = !(h->kinds & NODE_MEMBER);

	*id = h->wanted.id;
	if (h->other.fit > h->wanted.fit)
		return fail(REFUSED(UNSUPPORTED), "%s: %s is a %s, and this command is for a %s", volume, h->text,
			    clients ? "member" : "client", clients ? "client" : "member");
	if (h->wanted.nr > 1)
		return fail(REFUSED(INVALID), "%s has several nodes called %s; name one by its %s: %s",
			    volume, h->text, exact, h->wanted.ids);
	if (h->wanted.nr)
		return EXIT_OK;
	if (clients)
		return fail(REFUSED(NOT_FOUND), "%s has no client %s; 'raftblk client list' shows them", volume,
			    h->text);
	return fail(REFUSED(NOT_FOUND), "%s: no member is called %s in /etc/hosts, or has that address; give the "
		    "name or the %s of one of these: %s", volume, h->text, exact, h->wanted.seen);
}

int node_find(struct nl_volume *vol, enum node_kinds kinds, const char *text, u32 *id)
{
	char shown[ADDRESS_HOST];
	struct raftblk_addr addr;
	struct hunt h;

	if (node_is_id(text))
		return node_parse_id(text, id);
	hunt_begin(&h, vol->has.pool ? kinds | NODE_NO_IDS : kinds, text);
	list_for_each(node, vol->members) {
		if (address_from_module(&node->address, &addr))
			continue;
		member_name(vol, node, shown);
		hunt_note(&h, node->id, &addr, shown,
			  member_fit(&h, &addr, shown, may_use_own_name(vol, node)) ?:
			  reported_fit(&h, vol, node));
	}
	if (member_is_client(vol))
		hunt_client(&h, vol->node_id, vol->client_name);
	list_for_each(node, vol->clients)
		if (node->id != vol->node_id)
			hunt_client(&h, node->id, node->name);
	return hunt_end(&h, vol->name, id);
}

int node_find_listed(const struct raftblk_config *config, const char *volume, const char *text,
		     u32 *id)
{
	char shown[ADDRESS_HOST];
	struct hunt h;

	if (node_is_id(text))
		return node_parse_id(text, id);
	hunt_begin(&h, NODE_MEMBER, text);
	for (u32 i = 0; i < config->nr; i++) {
		const struct raftblk_member *m = &config->member[i];

		address_host(&m->addr, shown);
		hunt_note(&h, m->id, &m->addr, shown, member_fit(&h, &m->addr, shown, false));
	}
	return hunt_end(&h, volume, id);
}
