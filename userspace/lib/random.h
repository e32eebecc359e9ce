/* SPDX-License-Identifier: GPL-2.0 */
/* Random numbers and UUIDs. */
#ifndef RAFTBLK_TOOL_RANDOM_H
#define RAFTBLK_TOOL_RANDOM_H

#include "../../kernel/core/base/port.h"

void random_bytes(void *buf, size_t len);
void random_uuid(u8 uuid[16]);
char *format_uuid(const u8 uuid[16], char *buf);	/* @buf: 37 bytes */

#endif /* RAFTBLK_TOOL_RANDOM_H */
