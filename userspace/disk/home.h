/* SPDX-License-Identifier: GPL-2.0 */
/* Is a device the member that it claims to be, or a copy of it? */
#ifndef RAFTBLK_HOME_H
#define RAFTBLK_HOME_H

#include "device.h"
#include "scan.h"

/* home_describe(), unless it is in use.  That test keeps others from opening it for a moment. */
bool home_read(const char *path, struct home_disk *d);

/**
 * home_check() - may the member on this device come up here?
 * @force: the user says that no other copy runs or ever will
 *
 * Refuses, with a message, a disk that another program has taken over, a disk that belongs to
 * another machine, and a disk of which this machine has a copy that is newer or equally new.  If
 * the disk may come up, it belongs here from now on; with @force, its copies on this machine belong
 * nowhere.
 *
 * Return: EXIT_OK or an exit code.
 */
int home_check(const struct home_disk *d, bool force);

/* Has this machine another copy, which comes up instead?  Then store it in @better. */
bool home_has_better(const struct home_disk *d, struct copy *better);

/* Has another program put its label on the device? */
bool home_is_reused(const struct device *dev);

/* Refuse a device that another program has taken over.  Return EXIT_OK or an exit code. */
int home_refuse_reused(const struct device *dev);

/* Describe the device in @self, and refuse it if this machine has a copy of it. */
int home_refuse_twin(const char *path, struct copy *self);

/*
 * Before home_check() with @force, have it confirmed if the disk is one of another machine.  Return
 * EXIT_OK or an exit code.
 */
int home_confirm(const char *path);

#endif /* RAFTBLK_HOME_H */
