/* SPDX-License-Identifier: GPL-2.0 */
/* Building and checking strings. */
#ifndef RAFTBLK_TOOL_TEXT_H
#define RAFTBLK_TOOL_TEXT_H

#include <limits.h>

#include "../../kernel/core/base/port.h"

/* How many bytes has the UTF-8 character at @p?  0: it is none. */
int utf8_length(const char *p);

/* Replace each byte that is not UTF-8 with '?'.  Return @text. */
char *utf8_clean(char *text);

/* Append to @text, which has room for @size bytes; what does not fit is left out. */
void text_add(char *text, size_t size, const char *fmt, ...) __printf(3, 4);

/* A text of less than PATH_MAX bytes, as from printf().  It lasts to the end of the block. */
#define FORMAT(...)	text_format((char[PATH_MAX]){ }, __VA_ARGS__)
char *text_format(char text[PATH_MAX], const char *fmt, ...) __printf(2, 3);

/* Decode "\040" and the like, as in tables of mounts.  Return @text. */
char *text_unescape(char *text);

/* Remove white space at both ends.  Return where the text begins now. */
char *text_trim(char *text);

/*
 * A volume's name has 1 to 31 characters: letters, digits and . _ -, and does not begin
 * with a dot or dash.  Return NULL, or what is wrong.
 */
const char *name_problem(const char *name);
const char *snapshot_name_problem(const char *name);

#endif /* RAFTBLK_TOOL_TEXT_H */
