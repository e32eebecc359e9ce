/* SPDX-License-Identifier: GPL-2.0 */
/* The kernel module of the first release, which stays loaded until the machine restarts. */
#ifndef RAFTBLK_FIRST_MODULE_H
#define RAFTBLK_FIRST_MODULE_H

#include "spec.h"

/* What it says about a volume, as far as 'raftblk down' needs that */
extern const struct spec_set first_module_volume;

/* Say what is loaded, and what to do.  Return the exit code. */
int first_module_refuse(void);

#endif /* RAFTBLK_FIRST_MODULE_H */
