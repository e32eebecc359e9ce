// SPDX-License-Identifier: GPL-2.0
/* Which of the host names in the catalog can stand for their machines. */
#include <stdio.h>
#include <string.h>

#include "../../module/hostnames.h"
#include "../local/pool.h"

/* A profile may get lost.  The last name stays, so that an equal one does not become unique. */
static bool take_name(const struct pool *p, struct nl_member *m, struct hostname *h)
{
	const struct pool_machine *noted = catalog_machine(p->catalog, m->id);
	const char *host = noted ? noted->profile.host : "";

	if (!host[0])
		return hostname_find(p->root, m, h);
	h->machine = m->id;
	snprintf(h->ip, sizeof(h->ip), "%s", m->address.ip);
	strcpy(h->name, hostname_is_usable(host) ? host : HOSTNAME_UNUSABLE);
	return true;
}

static bool is_in_etc_hosts(const struct hostname *h)
{
	struct raftblk_addr addr;

	return !address_parse(h->ip, &addr) && address_host(&addr, (char[ADDRESS_HOST]){ });
}

/* Does @h->name mean another machine or a client already, as node_find() sees it? */
static bool is_taken(struct nl_volume *root, const struct hostname *h)
{
	list_for_each(m, root->members)
		if (strcmp(m->address.ip, h->ip) &&
		    (host_is_alias(h->name, m->address.ip) || host_is_alias(h->name, HOST_TEXT(m))))
			return true;
	list_for_each(client, root->clients)
		if (host_is_alias(h->name, client->name))
			return true;
	return member_is_client(root) && host_is_alias(h->name, root->client_name);
}

/* Members with the same address are on one machine, and their ports tell them apart. */
static bool is_shared(const struct hostname *all, u32 nr, const struct hostname *h)
{
	for (const struct hostname *other = all; other < all + nr; other++)
		if (strcmp(other->ip, h->ip) && host_same(other->name, h->name))
			return true;
	return false;
}

void pool_learn_names(const struct pool *p)
{
	struct hostname all[RAFTBLK_MAX_MEMBERS];
	u32 nr = 0;

	list_for_each(m, p->root->members)
		if (nr < ARRAY_SIZE(all) && take_name(p, m, &all[nr]))
			nr++;
	for (struct hostname *h = all; h < all + nr; h++)
		h->shown = hostname_is_usable(h->name) && !is_in_etc_hosts(h) &&
			   !is_shared(all, nr, h) && !is_taken(p->root, h);
	hostnames_store(p->name, all, nr);
}
