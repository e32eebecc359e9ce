/* SPDX-License-Identifier: GPL-2.0 */
/* The names of a pool's volumes: "POOL/NAME". */
#ifndef RAFTBLK_TOOL_POOLED_H
#define RAFTBLK_TOOL_POOLED_H

#include "../../kernel/uapi/raftblk_disk.h"
#include "nl.h"

#define POOLED_NAME	(RAFTBLK_NAME_LEN + 40)

/* The names of the clones through which the plugin for Proxmox reads snapshots */
#define VIEW_PATTERN	"view.????????????.????????????"

/* Has @text the form "POOL/NAME"?  Then copy POOL to @pool, and return NAME; else NULL. */
const char *pooled_split(const char *text, char pool[RAFTBLK_NAME_LEN]);

/* If @text is "POOL/NAME" with a NAME that no volume can have, say why, and return @code. */
int pooled_check_name(const char *text, int code);

/*
 * What is up of the volume @name, or NULL.  A machine may have a device, and apart from it a bare
 * copy.  @copy says which of them is wanted then.
 */
struct nl_volume *pooled_find(struct nl *nl, const char *pool, const char *name, bool copy);

/*
 * A view stays attached after its use, and the plugin replaces one that does not work.  So nothing
 * waits for a view unless its @device is open.  @device is NULL if this machine has none.
 */
bool pooled_is_idle_view(const char *name, const struct nl_volume *device);

#endif /* RAFTBLK_TOOL_POOLED_H */
