/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOOL_SERVICE_SETUP_H
#define RAFTBLK_TOOL_SERVICE_SETUP_H

#include "args.h"

/* Make a service follow the volume, as the options say.  Return an exit code. */
int service_set_up(struct target *t, const struct args *a);

#endif /* RAFTBLK_TOOL_SERVICE_SETUP_H */
