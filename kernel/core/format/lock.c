// SPDX-License-Identifier: GPL-2.0
/* The table of held locks, see lock.h. */
#include "lock.h"

static_assert(sizeof(struct raftblk_disk_lock) == 64, "struct raftblk_disk_lock");
static_assert(sizeof(struct raftblk_lock_list) <= RAFTBLK_SECTIONS_ENTRY_BYTES,
	      "a full table fits into an entry");

bool raftblk_lock_name_ok(const char *name)
{
	u32 i = 0;

	while (i < RAFTBLK_LOCK_NAME_LEN && name[i] > ' ' && name[i] <= '~')
		i++;
	while (i < RAFTBLK_LOCK_NAME_LEN && !name[i])
		i++;
	return name[0] && i == RAFTBLK_LOCK_NAME_LEN;
}

/* Return the table in @s, and set @nr to the number of its places. */
static const struct raftblk_disk_lock *table_of(const struct raftblk_sections *s, u32 *nr)
{
	const struct raftblk_disk_section *d = raftblk_sections_next(s, NULL);

	while (d && le32_to_cpu(d->type) != RAFTBLK_SECTION_LOCKS)
		d = raftblk_sections_next(s, d);
	*nr = d ? le32_to_cpu(d->bytes) / sizeof(struct raftblk_disk_lock) : 0;
	*nr = min_t(u32, *nr, RAFTBLK_MAX_LOCKS);
	return d ? (const void *)(d + 1) : NULL;
}

bool raftblk_lock_at(const struct raftblk_sections *s, u32 place, struct raftblk_lock *l)
{
	u32 nr;
	const struct raftblk_disk_lock *table = table_of(s, &nr);

	if (place >= nr || !table[place].token)
		return false;
	*l = (struct raftblk_lock){
		.node = le32_to_cpu(table[place].node),
		.nonce = le64_to_cpu(table[place].nonce),
		.token = le64_to_cpu(table[place].token),
		.extra_ms = le32_to_cpu(table[place].extra_ms),
	};
	memcpy(l->name, table[place].name, RAFTBLK_LOCK_NAME_LEN);
	return true;
}

void raftblk_lock_list_begin(struct raftblk_lock_list *list, const struct raftblk_sections *s)
{
	u32 nr;
	const struct raftblk_disk_lock *table = table_of(s, &nr);

	memset(list, 0, sizeof(*list));
	if (table)
		memcpy(list->place, table, nr * sizeof(*table));
}

void raftblk_lock_list_set(struct raftblk_lock_list *list, u32 place, const struct raftblk_lock *l)
{
	struct raftblk_disk_lock *d = &list->place[place];

	memset(d, 0, sizeof(*d));
	if (!l)
		return;
	memcpy(d->name, l->name, sizeof(d->name));
	d->token = cpu_to_le64(l->token);
	d->nonce = cpu_to_le64(l->nonce);
	d->node = cpu_to_le32(l->node);
	d->extra_ms = cpu_to_le32(l->extra_ms);
}

u32 raftblk_lock_list_end(struct raftblk_lock_list *list)
{
	u32 nr = RAFTBLK_MAX_LOCKS;

	while (nr && !list->place[nr - 1].token)
		nr--;
	list->head.type = cpu_to_le32(RAFTBLK_SECTION_LOCKS);
	list->head.bytes = cpu_to_le32(nr * sizeof(list->place[0]));
	return raftblk_section_space(nr * sizeof(list->place[0]));
}
