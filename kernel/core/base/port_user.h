/* SPDX-License-Identifier: GPL-2.0 */
/* The userspace side of port.h: included by the simulator, the unit tests and the tool. */
#ifndef RAFTBLK_PORT_USER_H
#define RAFTBLK_PORT_USER_H

#include <endian.h>
#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <linux/types.h>

typedef uint8_t u8;
typedef uint16_t u16;
typedef uint32_t u32;
typedef uint64_t u64;
typedef int32_t s32;
typedef int64_t s64;

#define cpu_to_le16(x)	((__le16)htole16(x))
#define cpu_to_le32(x)	((__le32)htole32(x))
#define cpu_to_le64(x)	((__le64)htole64(x))
#define le16_to_cpu(x)	le16toh((uint16_t)(x))
#define le32_to_cpu(x)	le32toh((uint32_t)(x))
#define le64_to_cpu(x)	le64toh((uint64_t)(x))

/* Like the kernel's, these evaluate each argument once.  The names differ, so that they nest. */
#define port_pick_as(x, y, a, op, b) \
	({ __typeof__((a) + (b)) x = (a), y = (b); x op y ? x : y; })
#define port_pick_nr(nr, a, op, b)	port_pick_as(first_##nr, second_##nr, a, op, b)
#define port_pick(nr, a, op, b)	port_pick_nr(nr, a, op, b)
#define min(a, b)	port_pick(__COUNTER__, a, <, b)
#define max(a, b)	port_pick(__COUNTER__, a, >, b)
#define min_t(t, a, b)	min((t)(a), (t)(b))
#define max_t(t, a, b)	max((t)(a), (t)(b))
#define ARRAY_SIZE(a)	(sizeof(a) / sizeof((a)[0]))
#define DIV_ROUND_UP(n, d)	(((n) + (d) - 1) / (d))
#define round_up(x, y)	((((x) - 1) | ((__typeof__(x))(y) - 1)) + 1)
#define round_down(x, y)	((x) & ~((__typeof__(x))(y) - 1))
#define is_power_of_2(n)	((n) != 0 && ((n) & ((n) - 1)) == 0)
#define hweight32(x)	__builtin_popcount(x)
#define hweight64(x)	__builtin_popcountll(x)
#define __ffs64(x)	__builtin_ctzll(x)		/* undefined for 0 */
#define fls64(x)	(64 - __builtin_clzll(x))	/* undefined for 0 */
#define likely(x)	__builtin_expect(!!(x), 1)
#define unlikely(x)	__builtin_expect(!!(x), 0)
#define __printf(a, b)	__attribute__((format(printf, a, b)))
#define static_assert	_Static_assert
#define memzero_explicit	explicit_bzero
#define OPTIMIZER_HIDE_VAR(v)	__asm__("" : "+r" (v))
#ifndef fallthrough
#define fallthrough	__attribute__((__fallthrough__))
#endif
#define container_of(ptr, type, member) \
	((type *)((char *)(ptr) - offsetof(type, member)))

/* 64-bit division; the kernel does not have it as an operator on every architecture */
static inline u64 div64_u64(u64 dividend, u64 divisor)
{
	return dividend / divisor;
}

static inline u64 div64_u64_rem(u64 dividend, u64 divisor, u64 *remainder)
{
	*remainder = dividend % divisor;
	return dividend / divisor;
}

u32 crc32c(u32 crc, const void *data, size_t len);

/* The kernel's sort_r(); @swap is NULL here. */
typedef int raftblk_cmp(const void *a, const void *b, const void *priv);
void sort_r(void *base, size_t num, size_t size, raftblk_cmp *cmp, const void *swap,
	    const void *priv);

struct list_head {
	struct list_head *next, *prev;
};

#define LIST_HEAD(name) struct list_head name = { &(name), &(name) }

static inline void INIT_LIST_HEAD(struct list_head *list)
{
	list->next = list;
	list->prev = list;
}

static inline bool list_empty(const struct list_head *list)
{
	return list->next == list;
}

static inline void list_add_tail(struct list_head *item, struct list_head *list)
{
	item->prev = list->prev;
	item->next = list;
	list->prev->next = item;
	list->prev = item;
}

static inline void list_add(struct list_head *item, struct list_head *list)
{
	list_add_tail(item, list->next);
}

static inline void list_del(struct list_head *item)
{
	item->prev->next = item->next;
	item->next->prev = item->prev;
}

static inline void list_del_init(struct list_head *item)
{
	list_del(item);
	INIT_LIST_HEAD(item);
}

static inline void list_move_tail(struct list_head *item, struct list_head *list)
{
	list_del(item);
	list_add_tail(item, list);
}

#define list_entry(ptr, type, member)	container_of(ptr, type, member)
#define list_first_entry(list, type, member) \
	list_entry((list)->next, type, member)
#define list_first_entry_or_null(list, type, member) \
	(list_empty(list) ? NULL : list_first_entry(list, type, member))
#define list_next_entry(pos, member) \
	list_entry((pos)->member.next, __typeof__(*(pos)), member)
#define list_for_each_entry(pos, list, member) \
	for (pos = list_first_entry(list, __typeof__(*pos), member); \
	     &pos->member != (list); \
	     pos = list_next_entry(pos, member))
#define list_for_each_entry_continue(pos, list, member) \
	for (pos = list_next_entry(pos, member); \
	     &pos->member != (list); \
	     pos = list_next_entry(pos, member))
#define list_for_each_entry_safe(pos, n, list, member) \
	for (pos = list_first_entry(list, __typeof__(*pos), member), \
	     n = list_next_entry(pos, member); \
	     &pos->member != (list); \
	     pos = n, n = list_next_entry(n, member))

/* Outside the kernel, the core runs in one thread. */
#define READ_ONCE(x)		(x)
#define WRITE_ONCE(x, value)	((x) = (value))
#define smp_wmb()		((void)0)

#endif /* RAFTBLK_PORT_USER_H */
