/* SPDX-License-Identifier: GPL-2.0 */
/* Running a command of LVM. */
#ifndef RAFTBLK_TOOL_LVM_RUN_H
#define RAFTBLK_TOOL_LVM_RUN_H

#include <signal.h>
#include <stdbool.h>

/**
 * lvm_run() - run 'lvm' with these words, without a shell
 * @disks: filter rules that accept the only devices to be read.  "": all that the administrator
 *	allows, except raftblk volumes and what is built on them
 * @words: the last one is NULL
 * @output: NULL, or gets what the command has printed; the caller frees it
 *
 * A power cut cannot tear what the command writes; see sync.h.
 * The command has a time limit.  After an interrupt, it gets a few seconds to finish.
 *
 * Return: EXIT_OK, or an exit code after a message with LVM's own words.
 */
int lvm_run(const char *disks, const char *const *words, char **output);

/*
 * The same, but only a time-out is reported.  Return whether it has succeeded.  A command that
 * fails for one volume group still has @output about the others.
 */
bool lvm_try(const char *disks, const char *const *words, char **output);

/* A snapshot of @lv has failed.  If LVM was killed, it may have left @lv suspended. */
void lvm_resume(const char *lv);

/* From now on, keep only the newest backup of a group's metadata.  A pool would fill /etc. */
void lvm_keep_no_archive(void);

/* Put off the signals that ask a program to end, until the mask @before is set again. */
void signals_defer(sigset_t *before);

/* Has one of them come since? */
bool signals_are_pending(void);

#endif /* RAFTBLK_TOOL_LVM_RUN_H */
