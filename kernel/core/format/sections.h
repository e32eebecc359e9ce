/* SPDX-License-Identifier: GPL-2.0 */
/* Sections: the part of a volume's state that features add, see struct raftblk_disk_section. */
#ifndef RAFTBLK_SECTIONS_H
#define RAFTBLK_SECTIONS_H

#include "feature.h"

#define RAFTBLK_SECTIONS_ENTRY_BYTES	4096	/* payload of a SECTIONS entry, at most */

/**
 * struct raftblk_sections - a list of sections, as it is stored and sent
 * @bytes: length of the list; 0: the volume has no features
 * @crc: CRC32C of these bytes, 0 if there are none
 * @list: the list, and zeros after it
 */
struct raftblk_sections {
	u32 bytes;
	u32 crc;
	__le64 list[RAFTBLK_SECTIONS_BYTES / sizeof(__le64)];
};

/* The key of the hashes by which members compare blocks. */
struct raftblk_hash_key {
	u64 word[2];
};

/* See struct raftblk_disk_notice. */
struct raftblk_notice {
	u32 wait_ms;
	bool ready;
	bool exports;
};

/* The space that a section with @bytes of content takes in a list. */
static inline u32 raftblk_section_space(u32 bytes)
{
	return sizeof(struct raftblk_disk_section) + round_up(bytes, 8);
}

/* Write a section to @to, which is zeroed.  @content may be NULL.  Return its space. */
u32 raftblk_section_encode(void *to, u32 type, const void *content, u32 bytes);

/* The section after @prev in the valid list @s, the first one if @prev is NULL; NULL at the end. */
const struct raftblk_disk_section *raftblk_sections_next(const struct raftblk_sections *s,
							 const struct raftblk_disk_section *prev);

/* Are the @room bytes at @list, a multiple of 8, a valid payload for a SECTIONS entry? */
bool raftblk_sections_entry_ok(const void *list, u32 room);

/* Has that payload one section, and of @type? */
bool raftblk_sections_entry_is(const void *list, u32 room, u32 type);

/*
 * The first @room bytes of @s->list were read from a disk or a peer.  Check them, and set the other
 * fields.  Return 0, or -EPROTO if they are not the complete state of a volume with features.
 */
int raftblk_sections_take(struct raftblk_sections *s, u32 room);

/* Would raftblk_sections_apply() succeed? */
bool raftblk_sections_fit(const struct raftblk_sections *s, const void *list, u32 room);

/*
 * Apply a SECTIONS entry: note its @features, and let each section in its payload @list replace the
 * one of the same type.  Return false, and change nothing, if the list is not valid or too long.
 */
bool raftblk_sections_apply(struct raftblk_sections *s, u64 features, const void *list, u32 room);

/* The content of the section of @type, or NULL. */
const void *raftblk_sections_content(const struct raftblk_sections *s, u32 type);

/* The same, to change it in place.  Then call raftblk_sections_seal(). */
void *raftblk_sections_edit(struct raftblk_sections *s, u32 type);
void raftblk_sections_seal(struct raftblk_sections *s);

/* The features that are switched on. */
u64 raftblk_sections_features(const struct raftblk_sections *s);

/* Set @key to the volume's key for comparing blocks.  Leave it alone if @s has none. */
void raftblk_sections_hash_key(const struct raftblk_sections *s, struct raftblk_hash_key *key);

/* Set @paxos to whether leaders are elected that way.  Leave it alone if @s does not say. */
void raftblk_sections_paxos(const struct raftblk_sections *s, bool *paxos);

bool raftblk_sections_writeback(const struct raftblk_sections *s);

/* Get the notice of the owner with @token.  If it has given none, zero @n and return false. */
bool raftblk_sections_notice(const struct raftblk_sections *s, u64 token, struct raftblk_notice *n);

#endif /* RAFTBLK_SECTIONS_H */
