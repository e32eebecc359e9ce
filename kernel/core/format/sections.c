// SPDX-License-Identifier: GPL-2.0
/* Lists of sections: checking, finding and replacing. */
#include "../base/crc.h"
#include "sections.h"

static_assert(sizeof(struct raftblk_disk_section) == 8, "struct raftblk_disk_section");
static_assert(sizeof(struct raftblk_disk_notice) == 16, "struct raftblk_disk_notice");

/* The length of the content that this code reads.  A later release may add to its end. */
static const u32 content_min[] = {
	[RAFTBLK_SECTION_FEATURES] = sizeof(__le64),
	[RAFTBLK_SECTION_HASH_KEY] = 2 * sizeof(__le64),
	[RAFTBLK_SECTION_NOTICE] = sizeof(struct raftblk_disk_notice),
	[RAFTBLK_SECTION_ELECTION] = sizeof(__le64),
	[RAFTBLK_SECTION_WRITERS] = sizeof(struct raftblk_disk_writers),
	[RAFTBLK_SECTION_KEYS] = sizeof(struct raftblk_disk_keys),
	[RAFTBLK_SECTION_CLIENTS] = sizeof(struct raftblk_disk_clients),
	[RAFTBLK_SECTION_SHARDS] = sizeof(__le64),
	[RAFTBLK_SECTION_CACHE] = sizeof(__le64),
};

static const struct raftblk_disk_section *section_at(const void *list, u32 offset)
{
	return (const void *)((const u8 *)list + offset);
}

static u32 space_of(const struct raftblk_disk_section *d)
{
	return raftblk_section_space(le32_to_cpu(d->bytes));
}

u32 raftblk_section_encode(void *to, u32 type, const void *content, u32 bytes)
{
	struct raftblk_disk_section *d = to;

	d->type = cpu_to_le32(type);
	d->bytes = cpu_to_le32(bytes);
	if (content)
		memcpy(d + 1, content, bytes);
	return space_of(d);
}

const struct raftblk_disk_section *raftblk_sections_next(const struct raftblk_sections *s,
							 const struct raftblk_disk_section *prev)
{
	u32 offset = prev ? (const u8 *)prev - (const u8 *)s->list + space_of(prev) : 0;

	return offset < s->bytes ? section_at(s->list, offset) : NULL;
}

/* Check the list in the @room bytes at @list.  Return its length, or -EPROTO. */
static int list_length(const void *list, u32 room)
{
	u32 at = 0, last = 0, i;

	while (at < room && section_at(list, at)->type) {
		const struct raftblk_disk_section *d = section_at(list, at);
		u32 type = le32_to_cpu(d->type), bytes = le32_to_cpu(d->bytes);

		if (type <= last || bytes > room - at - sizeof(*d) ||
		    (type < ARRAY_SIZE(content_min) && bytes < content_min[type]))
			return -EPROTO;
		last = type;
		at += space_of(d);
	}
	for (i = at; i < room; i++)
		if (((const u8 *)list)[i])
			return -EPROTO;
	return at;
}

/* The features stand in the entry's descriptor, not in its payload. */
bool raftblk_sections_entry_ok(const void *list, u32 room)
{
	int bytes = list_length(list, room);

	return !bytes ||
	       (bytes > 0 && le32_to_cpu(section_at(list, 0)->type) != RAFTBLK_SECTION_FEATURES);
}

bool raftblk_sections_entry_is(const void *list, u32 room, u32 type)
{
	const struct raftblk_disk_section *d = list;

	return le32_to_cpu(d->type) == type && list_length(list, room) == (int)space_of(d);
}

/* Return where the section of @type is or belongs.  Set @space to its space, 0 if there is none. */
static u32 place_of(const struct raftblk_sections *s, u32 type, u32 *space)
{
	u32 at = 0;

	while (at < s->bytes && le32_to_cpu(section_at(s->list, at)->type) < type)
		at += space_of(section_at(s->list, at));
	*space = at < s->bytes && le32_to_cpu(section_at(s->list, at)->type) == type ?
		 space_of(section_at(s->list, at)) : 0;
	return at;
}

static const __le64 *content_of(const struct raftblk_sections *s, u32 type)
{
	u32 space, at = place_of(s, type, &space);

	return space ? (const void *)(section_at(s->list, at) + 1) : NULL;
}

const void *raftblk_sections_content(const struct raftblk_sections *s, u32 type)
{
	return content_of(s, type);
}

void *raftblk_sections_edit(struct raftblk_sections *s, u32 type)
{
	return (void *)content_of(s, type);
}

void raftblk_sections_seal(struct raftblk_sections *s)
{
	memset((u8 *)s->list + s->bytes, 0, sizeof(s->list) - s->bytes);
	s->crc = raftblk_crc(s->list, s->bytes);
}

int raftblk_sections_take(struct raftblk_sections *s, u32 room)
{
	int bytes = list_length(s->list, room);

	s->bytes = max(bytes, 0);
	raftblk_sections_seal(s);
	return raftblk_sections_features(s) & RAFTBLK_FEATURE_SECTIONS ? 0 : -EPROTO;
}

/* Each section has to fit at the time when it is set, even if a later one of the list shrinks. */
bool raftblk_sections_fit(const struct raftblk_sections *s, const void *list, u32 room)
{
	u32 total = max(s->bytes, raftblk_section_space(sizeof(__le64)));
	const struct raftblk_disk_section *d;
	u32 at, old;

	if (!raftblk_sections_entry_ok(list, room))
		return false;
	for (at = 0; at < room && section_at(list, at)->type; at += space_of(d)) {
		d = section_at(list, at);
		place_of(s, le32_to_cpu(d->type), &old);
		total += space_of(d) - old;
		if (total > sizeof(s->list))
			return false;
	}
	return true;
}

static void section_set(struct raftblk_sections *s, u32 type, const void *content, u32 bytes)
{
	u32 old, at = place_of(s, type, &old), new = raftblk_section_space(bytes);
	u8 *place = (u8 *)s->list + at;

	memmove(place + new, place + old, s->bytes - at - old);
	memset(place, 0, new);
	raftblk_section_encode(place, type, content, bytes);
	s->bytes += new - old;
}

bool raftblk_sections_apply(struct raftblk_sections *s, u64 features, const void *list, u32 room)
{
	__le64 all = cpu_to_le64(features | raftblk_sections_features(s));
	const struct raftblk_disk_section *d;
	u32 at;

	if (!raftblk_sections_fit(s, list, room))
		return false;
	section_set(s, RAFTBLK_SECTION_FEATURES, &all, sizeof(all));
	for (at = 0; at < room && section_at(list, at)->type; at += space_of(d)) {
		d = section_at(list, at);
		section_set(s, le32_to_cpu(d->type), d + 1, le32_to_cpu(d->bytes));
	}
	raftblk_sections_seal(s);
	return true;
}

u64 raftblk_sections_features(const struct raftblk_sections *s)
{
	const __le64 *features = content_of(s, RAFTBLK_SECTION_FEATURES);

	return features ? le64_to_cpu(*features) : 0;
}

void raftblk_sections_hash_key(const struct raftblk_sections *s, struct raftblk_hash_key *key)
{
	const __le64 *word = content_of(s, RAFTBLK_SECTION_HASH_KEY);

	if (word)
		*key = (struct raftblk_hash_key){ { le64_to_cpu(word[0]), le64_to_cpu(word[1]) } };
}

void raftblk_sections_paxos(const struct raftblk_sections *s, bool *paxos)
{
	const __le64 *election = content_of(s, RAFTBLK_SECTION_ELECTION);

	if (election)
		*paxos = le64_to_cpu(*election) == 1;
}

bool raftblk_sections_writeback(const struct raftblk_sections *s)
{
	const __le64 *cache = content_of(s, RAFTBLK_SECTION_CACHE);

	return cache && le64_to_cpu(*cache) == 1;
}

bool raftblk_sections_notice(const struct raftblk_sections *s, u64 token, struct raftblk_notice *n)
{
	const struct raftblk_disk_notice *d = (const void *)content_of(s, RAFTBLK_SECTION_NOTICE);

	*n = (struct raftblk_notice){ };
	if (!d || le64_to_cpu(d->token) != token)
		return false;
	n->wait_ms = min_t(u32, le32_to_cpu(d->wait_ms), RAFTBLK_NOTICE_WAIT_MAX);
	n->ready = le32_to_cpu(d->flags) & RAFTBLK_NOTICE_F_READY;
	n->exports = le32_to_cpu(d->flags) & RAFTBLK_NOTICE_F_EXPORT;
	return true;
}
