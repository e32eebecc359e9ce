/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_FSTAB_H
#define RAFTBLK_FSTAB_H

#include <stdbool.h>

/**
 * fstab_volume_ready() - a volume can be read, and udev has looked for a filesystem on it
 * @path: /dev/raftblkN
 *
 * Prints the units of /etc/fstab that need it, as SYSTEMD_WANTS, unless RAFTBLK_READY is set.
 * Writes its UUID and label to /etc/raftblk, for raftblk-generator.  Expects them in the
 * environment as ID_FS_UUID and ID_FS_LABEL, also with _ENC, where udev puts them.
 */
void fstab_volume_ready(const char *path);

/*
 * For raftblk-generator: print the lines of @fstab that need a volume but lack the option _netdev,
 * and add it; for swap, the same with noauto.  Return EXIT_OK or an exit code.
 */
int fstab_print_late(const char *fstab);

/* This machine no longer has the volume.  A filesystem on a local disk may get its UUID. */
void fstab_forget(const char *name);

#define FSTAB_ADVICE	512

/**
 * fstab_is_wrong() - has /etc/fstab a line for this volume that is bad for the next boot?
 * @name: of the volume
 * @device: /dev/raftblkN
 * @advice: receives a sentence that says what to do, or ""; FSTAB_ADVICE bytes
 *
 * N may be that of another volume then.
 */
bool fstab_is_wrong(const char *name, const char *device, char *advice);

/*
 * The same for a line with UUID= or LABEL= that means a volume of a pool, or may do so.  udev makes
 * no such links for these.  @name: of an attached volume; NULL: any
 */
bool fstab_misses_pooled(const char *name, char *advice);

#endif /* RAFTBLK_FSTAB_H */
