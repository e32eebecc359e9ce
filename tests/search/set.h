/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Sets that number their items from 0, in the order in which they were added.  They keep each item
 * whole, so two items get one number only if they are equal.  Nothing is ever freed but by
 * sets_clear().
 */
#ifndef SET_H
#define SET_H

#include "../../kernel/core/base/port.h"

/* Bytes that grow at their end.  They may move when they grow. */
struct array {
	u8 *data;
	size_t used;
	size_t room;
	struct array *older;
};

/**
 * struct set - items of one size
 * @size: bytes of an item, padding included.  Set it, and leave the rest zero
 * @value_size: bytes that the caller keeps with each item, see set_value()
 * @packed: the items are large and differ in few words.  The set keeps only the words in which an
 *	item differs from the first one.  @size must be a multiple of 8
 */
struct set {
	size_t size;
	size_t value_size;
	bool packed;

	struct array items, ends, first, values, table;
};

/* Return the number of @item.  @added may be NULL. */
u32 set_add(struct set *set, const void *item, bool *added);
void set_get(const struct set *set, u32 id, void *item);
u32 set_count(const struct set *set);

/* These addresses hold until the next set_add().  set_item() is not for packed sets. */
static inline const void *set_item(const struct set *set, u32 id)
{
	return set->items.data + id * set->size;
}

/* A value begins as zeros. */
static inline void *set_value(const struct set *set, u32 id)
{
	return set->values.data + id * set->value_size;
}

/* Empty all sets. */
void sets_clear(void);

/* Bytes that all sets use. */
size_t sets_bytes(void);

#endif /* SET_H */
