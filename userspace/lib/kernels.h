/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_KERNELS_H
#define RAFTBLK_KERNELS_H

#include <stdbool.h>

#define KERNELS_ADVICE	512

/**
 * kernels_lack_module() - will the module be missing after the next boot?
 * @advice: receives a sentence that says what to do, or ""; KERNELS_ADVICE bytes
 *
 * A machine boots the newest kernel that is installed.  DKMS passes over a kernel without headers,
 * and may fail to build the module for a new one.
 */
bool kernels_lack_module(char *advice);

#endif /* RAFTBLK_KERNELS_H */
