// SPDX-License-Identifier: GPL-2.0
/* Looking clients up, and checking views and tickets. */
#include "../base/crc.h"
#include "clients.h"

static_assert(sizeof(struct raftblk_disk_clients) == 2512, "struct raftblk_disk_clients");
static_assert(sizeof(struct raftblk_disk_view) == 1728, "struct raftblk_disk_view");
static_assert(sizeof(struct raftblk_disk_ticket) == 1928, "struct raftblk_disk_ticket");

static bool is_letter(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool raftblk_client_name_ok(const char *name)
{
	u32 i, len = strnlen(name, RAFTBLK_NAME_LEN);

	for (i = 0; i < RAFTBLK_NAME_LEN; i++)
		if (i < len ? !is_letter(name[i]) && !strchr("0123456789.-_", name[i]) : name[i])
			return false;
	return len < RAFTBLK_NAME_LEN && is_letter(name[0]);
}

const struct raftblk_disk_clients *raftblk_sections_clients(const struct raftblk_sections *s)
{
	static const struct raftblk_disk_clients none;

	return raftblk_sections_content(s, RAFTBLK_SECTION_CLIENTS) ?: &none;
}

const struct raftblk_disk_client *raftblk_client_by_id(const struct raftblk_disk_clients *all,
						       u32 id)
{
	const struct raftblk_disk_client *c;

	raftblk_for_each(c, all->client)
		if (c->id && le32_to_cpu(c->id) == id)
			return c;
	return NULL;
}

const struct raftblk_disk_client *raftblk_client_by_name(const struct raftblk_disk_clients *all,
							 const char *name)
{
	const struct raftblk_disk_client *c;

	raftblk_for_each(c, all->client)
		if (c->id && !memcmp(c->name, name, sizeof(c->name)))
			return c;
	return NULL;
}

const struct raftblk_disk_client *raftblk_client_by_token(const struct raftblk_disk_clients *all,
							  const u8 *token)
{
	const struct raftblk_disk_client *c;

	raftblk_for_each(c, all->client)
		if (c->id && raftblk_key_same(c->token, token))
			return c;
	return NULL;
}

bool raftblk_client_has_left(const struct raftblk_disk_clients *all, u32 id)
{
	return raftblk_is_client(id) && id - RAFTBLK_CLIENT_IDS <= le32_to_cpu(all->added) &&
	       !raftblk_client_by_id(all, id);
}

int raftblk_view_decode(const struct raftblk_disk_view *v, struct raftblk_config *config)
{
	u64 shard_sectors = le64_to_cpu(v->shard_sectors);

	if (raftblk_config_decode(config, &v->config) || config->nr > RAFTBLK_MEMBERS_LIMIT ||
	    config->next_id > RAFTBLK_CLIENT_IDS || !v->sectors ||
	    le64_to_cpu(v->sectors) > RAFTBLK_SECTOR_MAX ||
	    le64_to_cpu(v->config_index) > RAFTBLK_INDEX_MAX ||
	    (shard_sectors && !raftblk_shard_sectors_ok(1, shard_sectors)))
		return -EPROTO;
	config->index = le64_to_cpu(v->config_index);
	return 0;
}

void raftblk_view_keys(const struct raftblk_disk_view *v, struct raftblk_disk_keys *k)
{
	memcpy(k->member, v->key, sizeof(k->member));
	k->flags = cpu_to_le32(le32_to_cpu(v->flags) & RAFTBLK_VIEW_PLAIN ? RAFTBLK_KEYS_PLAIN : 0);
}

void raftblk_ticket_seal(struct raftblk_disk_ticket *t)
{
	t->magic = cpu_to_le32(RAFTBLK_TICKET_MAGIC);
	t->crc = cpu_to_le32(crc_of(t));
}

static bool ticket_makes_sense(const struct raftblk_disk_ticket *t)
{
	u32 id = le32_to_cpu(t->client.id), block_size = le32_to_cpu(t->block_size);

	return raftblk_name_ok(t->name) && raftblk_client_name_ok(t->client.name) &&
	       raftblk_is_client(id) && id < RAFTBLK_MACHINE_IDS &&
	       (block_size == 512 || block_size == 4096) && t->shards <= RAFTBLK_MAX_SHARDS &&
	       !t->shards == !t->view.shard_sectors && !(t->shards && t->is_pool);
}

int raftblk_ticket_decode(const struct raftblk_disk_ticket *t, struct raftblk_super *s,
			  struct raftblk_config *config)
{
	if (le32_to_cpu(t->magic) != RAFTBLK_TICKET_MAGIC)
		return -ENODATA;
	if (le32_to_cpu(t->crc) != crc_of(t) || !ticket_makes_sense(t) ||
	    raftblk_view_decode(&t->view, config))
		return -EBADMSG;
	memset(s, 0, sizeof(*s));
	memcpy(s->uuid, t->uuid, sizeof(s->uuid));
	memcpy(s->name, t->name, sizeof(s->name));
	memcpy(s->secrets.first, t->client.token, RAFTBLK_KEY_LEN);
	memcpy(s->secrets.private_key, t->private_key, RAFTBLK_KEY_LEN);
	raftblk_view_keys(&t->view, &s->secrets.keys);
	s->node_id = le32_to_cpu(t->client.id);
	s->block_size = le32_to_cpu(t->block_size);
	s->volume_sectors = le64_to_cpu(t->view.sectors);
	s->minor = 0xffffffffU;
	s->listen.family = 4;	/* it listens nowhere, but a greeting needs an address */
	s->shards = t->shards;
	s->copies = t->copies;
	s->shard_sectors = le64_to_cpu(t->view.shard_sectors);
	if (t->is_pool)
		raftblk_super_make_pool(s);
	return 0;
}
