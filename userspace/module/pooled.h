/* SPDX-License-Identifier: GPL-2.0 */
/* The names of a pool's volumes: "POOL/NAME". */
#ifndef RAFTBLK_TOOL_POOLED_H
#define RAFTBLK_TOOL_POOLED_H

#include "../../kernel/uapi/raftblk_disk.h"
#include "nl.h"

#define POOLED_NAME	(RAFTBLK_NAME_LEN + 40)

/* Has @text the form "POOL/NAME"?  Then copy POOL to @pool, and return NAME; else NULL. */
const char *pooled_split(const char *text, char pool[RAFTBLK_NAME_LEN]);

/* If @text is "POOL/NAME" with a NAME that no volume can have, say why, and return @code. */
int pooled_check_name(const char *text, int code);

/*
 * What is up of the volume @name, or NULL.  A machine may have a device, and apart from it a bare
 * copy.  @copy says which of them is wanted then.
 */
struct nl_volume *pooled_find(struct nl *nl, const char *pool, const char *name, bool copy);

#endif /* RAFTBLK_TOOL_POOLED_H */
