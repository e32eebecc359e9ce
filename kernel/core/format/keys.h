/* SPDX-License-Identifier: GPL-2.0 */
/* The keyring: whom it lets in, and with what.  See Documentation/internals/keys.md. */
#ifndef RAFTBLK_KEYS_H
#define RAFTBLK_KEYS_H

#include "../base/port.h"
#include "../../uapi/raftblk_disk.h"

/**
 * struct raftblk_secrets - all that a member needs for a handshake
 * @first: secret 0.  A machine that has only a token keeps that here
 * @private_key: its own key
 * @keys: a keyring; all zeros if the volume has none
 */
struct raftblk_secrets {
	u8 first[RAFTBLK_KEY_LEN];
	u8 private_key[RAFTBLK_KEY_LEN];
	struct raftblk_disk_keys keys;
};

static inline void raftblk_secrets_forget(struct raftblk_secrets *s)
{
	memzero_explicit(s, sizeof(*s));
}

/* Compare two keys or MACs.  The time that it takes does not depend on them. */
bool raftblk_key_same(const u8 *a, const u8 *b);

bool raftblk_key_is_set(const u8 *key);

static inline u64 raftblk_keys_version(const struct raftblk_disk_keys *k)
{
	return le64_to_cpu(k->version);
}

static inline u32 raftblk_keys_number(const struct raftblk_disk_keys *k)
{
	return le32_to_cpu(k->number);
}

/* Is encrypt=off set? */
static inline bool raftblk_keys_are_plain(const struct raftblk_disk_keys *k)
{
	return le32_to_cpu(k->flags) & RAFTBLK_KEYS_PLAIN;
}

/* The number of the secret to use with a peer whose newest one is @theirs. */
u32 raftblk_keys_common(const struct raftblk_disk_keys *k, u32 theirs);

/* Secret @number, or NULL if it is not kept. */
const u8 *raftblk_secret(const struct raftblk_secrets *s, u32 number);

/* The token in @place, or NULL.  Without a keyring, secret 0 is the only one. */
const u8 *raftblk_token(const struct raftblk_secrets *s, u32 place);

/* What a plain 'raftblk token' prints. */
static inline const u8 *raftblk_plain_token(const struct raftblk_secrets *s)
{
	return s->keys.version ? s->keys.token[0].key : s->first;
}

/*
 * The id under which the keyring has the peer of node @self, or 0 if the key has to tell.  A group
 * that @borrows has node ids of its own, but the keyring of its root.
 */
static inline u32 raftblk_keyring_id(bool borrows, u32 self, u32 peer)
{
	if (!borrows || self > RAFTBLK_CLIENT_IDS)
		return peer;
	return peer > RAFTBLK_MACHINE_IDS ? peer - RAFTBLK_MACHINE_IDS : 0;
}

/* The place of the token @key, or -ENOKEY. */
int raftblk_keys_find_token(const struct raftblk_disk_keys *k, const u8 *key);

/* The public key of member @id, or NULL. */
const u8 *raftblk_keys_of(const struct raftblk_disk_keys *k, u32 id);

/* The node id of the member with @public_key, or 0. */
u32 raftblk_keys_owner(const struct raftblk_disk_keys *k, const u8 *public_key);

/**
 * raftblk_keys_trust() - is a peer who it says?
 * @id: the node id that it claims; 0: it is the tool on some member
 * @public_key, @number: the key and the secret that it has proved to have
 */
bool raftblk_keys_trust(const struct raftblk_disk_keys *k, u32 id, const u8 *public_key,
			u32 number);

#endif /* RAFTBLK_KEYS_H */
