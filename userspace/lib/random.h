/* SPDX-License-Identifier: GPL-2.0 */
/* Random keys and UUIDs. */
#ifndef RAFTBLK_TOOL_RANDOM_H
#define RAFTBLK_TOOL_RANDOM_H

#include "../../kernel/core/secure/crypto.h"

/* Make the secrets of a new volume's first member. */
void secrets_new(struct raftblk_secrets *s);

void random_uuid(u8 uuid[16]);
char *format_uuid(const u8 uuid[16], char *buf);	/* @buf: 37 bytes */
#define UUID_TEXT(uuid)	format_uuid(uuid, (char[37]){ })	/* until the block ends */

#endif /* RAFTBLK_TOOL_RANDOM_H */
