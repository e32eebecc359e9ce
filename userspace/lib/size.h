/* SPDX-License-Identifier: GPL-2.0 */
/* Sizes as people write them. */
#ifndef RAFTBLK_TOOL_SIZE_H
#define RAFTBLK_TOOL_SIZE_H

#include "../../kernel/core/base/port.h"

/*
 * "10G" and "10GiB" are 10 * 2^30 bytes, "10GB" are 10 * 10^9, and "1.5T" is a size, too.
 * A size with a unit is rounded down to 4 KiB.  Return 0, or -1 if it is none.
 */
int parse_size(const char *text, u64 *bytes);

/* The same for bytes per second, with or without "/s" */
int parse_rate(const char *text, u64 *bytes);

/* 1536 -> "1.5 KiB"; @buf at least 16 bytes; returns it */
char *format_size(u64 bytes, char *buf);
/* The same without a buffer; the text lasts to the end of the block. */
#define SIZE_TEXT(bytes)	format_size(bytes, (char[16]){ })

#endif /* RAFTBLK_TOOL_SIZE_H */
