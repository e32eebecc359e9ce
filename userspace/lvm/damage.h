/* SPDX-License-Identifier: GPL-2.0 */
/* Naming damaged metadata of LVM, and preparing its repair.  See recovery-lvm.md. */
#ifndef RAFTBLK_TOOL_LVM_DAMAGE_H
#define RAFTBLK_TOOL_LVM_DAMAGE_H

/*
 * Does damage hide a volume group with a pool or shards from LVM?  Then print the command that
 * repairs it, store the metadata for that command, and return EXIT_ERROR.  No disk is written.
 */
int lvm_tell_damage(void);

#endif /* RAFTBLK_TOOL_LVM_DAMAGE_H */
