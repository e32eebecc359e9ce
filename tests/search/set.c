// SPDX-License-Identifier: GPL-2.0
/* See set.h. */
#include <err.h>
#include <stdlib.h>
#include <sys/mman.h>

#include "set.h"

/* An entry of a set's table, which uses linear probing.  @count is the item's number + 1. */
struct slot {
	u32 hash;
	u32 count;
};

static struct array *newest_array;

#define PAGE_BYTES	4096

static void array_resize(struct array *a, size_t room)
{
	size_t before;

	if (!a->data) {
		a->older = newest_array;
		newest_array = a;
	}
	a->data = realloc(a->data, room);
	if (!a->data)
		errx(1, "the search has run out of memory");
	a->room = room;
	/* The search jumps through its memory, so huge pages make it faster. */
	before = (uintptr_t)a->data % PAGE_BYTES;
	madvise(a->data - before, before + room, MADV_HUGEPAGE);
}

/* Add @bytes at the end, and return their address.  The caller fills them. */
static void *array_extend(struct array *a, size_t bytes)
{
	if (a->used + bytes >= a->room)
		array_resize(a, (a->used + bytes) * 3 / 2 + PAGE_BYTES);
	a->used += bytes;
	return a->data + a->used - bytes;
}

static void array_append(struct array *a, const void *data, size_t bytes)
{
	memcpy(array_extend(a, bytes), data, bytes);
}

void sets_clear(void)
{
	while (newest_array) {
		struct array *a = newest_array;

		newest_array = a->older;
		free(a->data);
		*a = (struct array){ };
	}
}

size_t sets_bytes(void)
{
	const struct array *a;
	size_t bytes = 0;

	for (a = newest_array; a; a = a->older)
		bytes += a->used;
	return bytes;
}

/* ---- packed items: for each changed word, its distance from the last one, and the change ---- */

#define NUMBER_MAX_BYTES	10

static u8 *put_number(u8 *to, u64 n)
{
	for (; n > 127; n >>= 7)
		*to++ = n | 128;
	*to = n;
	return to + 1;
}

static u64 take_number(const u8 **from)
{
	u64 n = 0;
	int shift;

	for (shift = 0; **from & 128; shift += 7)
		n |= (u64)(*(*from)++ & 127) << shift;
	return n | (u64)*(*from)++ << shift;
}

static u64 word_at(const u8 *bytes)
{
	u64 word;

	memcpy(&word, bytes, sizeof(word));
	return word;
}

/* Most of an item is unchanged, and memcmp() gets over that fast. */
#define STRIDE	256

static size_t pack(const struct set *set, const u8 *item, u8 *to)
{
	size_t at, last = 0;
	u8 *end = to;

	for (at = 0; at < set->size; at += 8) {
		u64 change = word_at(item + at) ^ word_at(set->first.data + at);

		if (change) {
			end = put_number(put_number(end, (at - last) / 8), change);
			last = at;
		} else if (at % STRIDE == 0 && at + STRIDE <= set->size &&
			   !memcmp(item + at, set->first.data + at, STRIDE)) {
			at += STRIDE - 8;
		}
	}
	return end - to;
}

static void unpack(const struct set *set, const u8 *from, size_t bytes, u8 *item)
{
	const u8 *end = from + bytes;

	memcpy(item, set->first.data, set->size);
	while (from < end) {
		u64 word;

		item += 8 * take_number(&from);
		word = word_at(item) ^ take_number(&from);
		memcpy(item, &word, sizeof(word));
	}
}

/* ---- the table ---- */

u32 set_count(const struct set *set)
{
	return set->packed ? set->ends.used / sizeof(size_t) : set->items.used / set->size;
}

/* The bytes that stand for item @id. */
static const u8 *stored(const struct set *set, u32 id, size_t *bytes)
{
	const size_t *ends = (const size_t *)set->ends.data;
	size_t begin;

	if (!set->packed) {
		*bytes = set->size;
		return set_item(set, id);
	}
	begin = id ? ends[id - 1] : 0;
	*bytes = ends[id] - begin;
	return set->items.data + begin;
}

static u32 hash_of(const u8 *data, size_t bytes)
{
	u64 hash = bytes, rest = 0;

	for (; bytes >= 8; data += 8, bytes -= 8) {
		hash = (hash ^ word_at(data)) * 0x9e3779b97f4a7c15ULL;
		hash ^= hash >> 29;
	}
	while (bytes--)
		rest = rest << 8 | *data++;
	return (hash ^ rest) * 0xd6e8feb86659fd93ULL >> 32;
}

/* The new slots begin behind the old ones, and then take their place. */
static void table_double(struct array *table)
{
	size_t i, at, nr = table->used / sizeof(struct slot), mask = nr ? 2 * nr - 1 : 1023;
	size_t bytes = (mask + 1) * sizeof(struct slot);
	struct slot *old, *slots;

	array_resize(table, table->used + bytes);
	old = (struct slot *)table->data;
	slots = memset(old + nr, 0, bytes);
	for (i = 0; i < nr; i++) {
		if (!old[i].count)
			continue;
		for (at = old[i].hash & mask; slots[at].count; at = (at + 1) & mask)
			;
		slots[at] = old[i];
	}
	memmove(old, slots, bytes);
	array_resize(table, bytes);
	table->used = bytes;
}

/* The slot that has these bytes, or else the free one in which they belong. */
static struct slot *slot_for(const struct set *set, const u8 *data, size_t bytes, u32 hash)
{
	struct slot *slots = (struct slot *)set->table.data;
	size_t at, length, mask = set->table.used / sizeof(*slots) - 1;

	for (at = hash & mask; slots[at].count; at = (at + 1) & mask) {
		const u8 *other;

		if (slots[at].hash != hash)
			continue;
		other = stored(set, slots[at].count - 1, &length);
		if (length == bytes && !memcmp(other, data, bytes))
			break;
	}
	return &slots[at];
}

static u32 add_bytes(struct set *set, const u8 *data, size_t bytes, bool *added)
{
	u32 hash = hash_of(data, bytes);
	struct slot *slot;

	if (!set->table.used)
		table_double(&set->table);
	slot = slot_for(set, data, bytes, hash);
	if (added)
		*added = !slot->count;
	if (slot->count)
		return slot->count - 1;
	*slot = (struct slot){ hash, set_count(set) + 1 };
	array_append(&set->items, data, bytes);
	if (set->packed)
		array_append(&set->ends, &set->items.used, sizeof(size_t));
	memset(array_extend(&set->values, set->value_size), 0, set->value_size);
	if (slot->count > set->table.used / sizeof(*slot) * 2 / 3)
		table_double(&set->table);
	return set_count(set) - 1;
}

u32 set_add(struct set *set, const void *item, bool *added)
{
	static struct array buffer;
	u8 *packed;

	if (!set->packed)
		return add_bytes(set, item, set->size, added);
	if (!set->first.used)
		array_append(&set->first, item, set->size);
	buffer.used = 0;
	packed = array_extend(&buffer, set->size / 8 * 2 * NUMBER_MAX_BYTES);
	return add_bytes(set, packed, pack(set, item, packed), added);
}

void set_get(const struct set *set, u32 id, void *item)
{
	size_t bytes;
	const u8 *data = stored(set, id, &bytes);

	if (set->packed)
		unpack(set, data, bytes, item);
	else
		memcpy(item, data, bytes);
}
