/* SPDX-License-Identifier: GPL-2.0 */
/* Is a device the member that it claims to be, or a copy of it? */
#ifndef RAFTBLK_HOME_H
#define RAFTBLK_HOME_H

#include <stdbool.h>

/**
 * home_check() - may the member on this device come up here?
 * @force: the user says that no other copy runs or ever will
 *
 * Refuses, with a message, a disk that belongs to another machine, and a disk of which this
 * machine has a copy that is newer or equally new.  If the disk may come up, it belongs
 * here from now on; with @force, its copies on this machine belong nowhere.
 *
 * Return: EXIT_OK, also if the device cannot be read properly, because the module will say
 * why; or an exit code.
 */
int home_check(const char *path, bool force);

/* Refuse a device that another program has taken over.  Return EXIT_OK or an exit code. */
int home_refuse_reused(const char *path);

/*
 * Before that with @force, have it confirmed if the disk is one of another machine.  Return EXIT_OK
 * or an exit code.
 */
int home_confirm(const char *path);

#endif /* RAFTBLK_HOME_H */
