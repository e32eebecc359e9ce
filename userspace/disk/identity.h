/* SPDX-License-Identifier: GPL-2.0 */
/* What tells machines and devices from each other. */
#ifndef RAFTBLK_TOOL_IDENTITY_H
#define RAFTBLK_TOOL_IDENTITY_H

#include "../../kernel/core/format/meta.h"

/* Identify this machine and the device at @path, as far as they have an identity. */
void home_here(const char *path, struct raftblk_home *home);

#endif /* RAFTBLK_TOOL_IDENTITY_H */
