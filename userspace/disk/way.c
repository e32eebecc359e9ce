// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "way.h"

#define PIECE	(64U << 10)

struct way way_at(const struct head_label *l, u64 steps)
{
	struct way w = { l, .placed = l->kept_end ?: HEAD_HELD, .head = l->kept_end ?: l->front };
	struct step s;

	while (w.steps < steps && way_next(&w, &s))
		;
	return w;
}

/*
 * The front of an adopted member returns first.  Then the data moves down, piece by piece.  The
 * head is at the top of the gap, and climbs with it.  It ends right behind the data.
 */
bool way_next(struct way *w, struct step *s)
{
	const struct head_label *l = w->label;
	u64 top = w->placed < l->size ? w->placed + l->front - HEAD_HELD : l->size;

	if (l->kept_end && !w->steps) {
		*s = (struct step){ l->kept_end + HEAD_HELD, HEAD_HELD, l->front - HEAD_HELD };
	} else if (w->head != top) {
		*s = (struct step){ w->head, top, HEAD_HELD };
		w->head = top;
	} else if (w->placed < l->size) {
		*s = (struct step){ w->placed + l->front, w->placed,
				    min(l->size - w->placed, l->front - 2 * HEAD_HELD) };
		w->placed += s->len;
	} else {
		return false;
	}
	w->steps++;
	w->bytes += s->len;
	return true;
}

struct step way_rest(const struct head_label *l)
{
	return (struct step){ .to = l->size + HEAD_HELD, .len = l->front - HEAD_HELD };
}

/* @buf has the @len bytes at @at.  Change it as step @s would. */
static int overlay(const struct device *dev, const struct step *s, u64 at, u8 *buf, u32 len)
{
	u64 start = max(at, s->to), end = min(at + len, s->to + s->len);

	if (start >= end)
		return 0;
	buf += start - at;
	memset(buf, 0, end - start);
	return s->from ? device_read(dev, s->from + start - s->to, buf, end - start) : 0;
}

/*
 * Once step @s is done, each byte of its source equals its copy, or is what step @next puts there.
 * Any other byte proves that @next has not begun.  Return 0 then, or else how many bytes differ.
 */
static u64 count_doubts(const struct device *dev, const struct step *s, const struct step *next)
{
	static u8 source[PIECE], copy[PIECE], later[PIECE];
	u64 doubts = 0;

	for (u64 at = 0; at < s->len; at += PIECE) {
		u32 len = min_t(u64, s->len - at, PIECE);

		if (device_read(dev, s->from + at, source, len) ||
		    device_read(dev, s->to + at, copy, len) ||
		    overlay(dev, next, s->from + at, memcpy(later, copy, len), len)) {
			doubts += len;
			continue;
		}
		for (u32 i = 0; i < len; i++) {
			if (source[i] != copy[i] && source[i] != later[i])
				return 0;
			doubts += source[i] != copy[i];
		}
	}
	return doubts;
}

u64 way_catch_up(const struct device *dev, struct head_label *l)
{
	struct way w = way_at(l, l->steps);
	struct step s, next = way_rest(l);
	u64 head = w.head, doubts;

	if (!way_next(&w, &s))
		return 0;
	/* Wherever the head is taken from, its CRC is checked. */
	if (s.from == head) {
		l->steps += !head_is_whole(dev, head, l->head_crc);
		return 0;
	}
	way_next(&w, &next);
	doubts = count_doubts(dev, &s, &next);
	l->steps += doubts > 0;
	return doubts;
}
