/* SPDX-License-Identifier: GPL-2.0 */
/* Times and durations. */
#ifndef RAFTBLK_TOOL_CLOCK_H
#define RAFTBLK_TOOL_CLOCK_H

#include "../../kernel/core/base/port.h"

/* "500ms", "2.5s", "5m", "1h 30min", or a number of milliseconds.  Return 0 or -1. */
int parse_duration(const char *text, u32 *ms);
bool duration_has_unit(const char *text);

/* The same, but a number alone is in seconds. */
int parse_seconds(const char *text, u32 *ms);

/* The same, but only 0 needs no unit, and the result fits into an int. */
int parse_ms(const char *text, u32 *ms);

/* Nanoseconds since 1970 -> "2026-12-19 21:40:12", local time; returns @buf */
#define TIME_BYTES	32
char *format_time(u64 ns, char buf[TIME_BYTES]);
#define TIME_TEXT(ns)	format_time(ns, (char[TIME_BYTES]){ })

u64 now_ms(void);		/* from a clock that never goes back */
u64 boot_ms(void);		/* from one that also runs while the machine is suspended */

#endif /* RAFTBLK_TOOL_CLOCK_H */
