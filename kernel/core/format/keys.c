// SPDX-License-Identifier: GPL-2.0
/* Looking things up in a keyring. */
#include "keys.h"

static_assert(sizeof(struct raftblk_disk_keys) == 1944, "struct raftblk_disk_keys");

bool raftblk_key_same(const u8 *a, const u8 *b)
{
	u8 differ = 0;
	u32 i;

	for (i = 0; i < RAFTBLK_KEY_LEN; i++) {
		differ |= a[i] ^ b[i];
		OPTIMIZER_HIDE_VAR(differ);
	}
	return !differ;
}

bool raftblk_key_is_set(const u8 *key)
{
	static const u8 zeros[RAFTBLK_KEY_LEN];

	return !raftblk_key_same(key, zeros);
}

u32 raftblk_keys_common(const struct raftblk_disk_keys *k, u32 theirs)
{
	u32 mine = raftblk_keys_number(k), older = min(mine, theirs);

	return max(mine, theirs) - older < RAFTBLK_SECRETS ? older : 0;
}

const u8 *raftblk_secret(const struct raftblk_secrets *s, u32 number)
{
	u32 newest = raftblk_keys_number(&s->keys);

	if (!number)
		return s->first;
	if (number > newest || newest - number >= RAFTBLK_SECRETS)
		return NULL;
	return s->keys.secret[number % RAFTBLK_SECRETS];
}

const u8 *raftblk_token(const struct raftblk_secrets *s, u32 place)
{
	if (!s->keys.version)
		return place ? NULL : s->first;
	return s->keys.token[place].flags ? s->keys.token[place].key : NULL;
}

int raftblk_keys_find_token(const struct raftblk_disk_keys *k, const u8 *key)
{
	u32 i;

	for (i = 0; i < RAFTBLK_TOKENS; i++)
		if (k->token[i].flags && raftblk_key_same(k->token[i].key, key))
			return i;
	return -ENOKEY;
}

const u8 *raftblk_keys_of(const struct raftblk_disk_keys *k, u32 id)
{
	const struct raftblk_disk_key *row;

	raftblk_for_each(row, k->member)
		if (id && le32_to_cpu(row->id) == id)
			return row->key;
	return NULL;
}

u32 raftblk_keys_owner(const struct raftblk_disk_keys *k, const u8 *public_key)
{
	const struct raftblk_disk_key *row;

	raftblk_for_each(row, k->member)
		if (row->id && raftblk_key_same(row->key, public_key))
			return le32_to_cpu(row->id);
	return 0;
}

bool raftblk_keys_trust(const struct raftblk_disk_keys *k, u32 id, const u8 *public_key,
			u32 number)
{
	const u8 *known = raftblk_keys_of(k, id ?: raftblk_keys_owner(k, public_key));

	return known ? raftblk_key_same(known, public_key) : number == raftblk_keys_number(k);
}
