/* SPDX-License-Identifier: GPL-2.0 */
/* Running a command of LVM. */
#ifndef RAFTBLK_TOOL_LVM_RUN_H
#define RAFTBLK_TOOL_LVM_RUN_H

#include <signal.h>
#include <stdbool.h>

/**
 * lvm_run() - run 'lvm' with these words, without a shell
 * @words: the last one is NULL
 * @output: NULL, or gets what the command has printed; the caller frees it
 *
 * After an interrupt, the command gets a few seconds to end.  Then it is left running.
 *
 * Return: EXIT_OK, or an exit code after a message with LVM's own words.
 */
int lvm_run(const char *const *words, char **output);

/* The same, but no failure is reported.  Return false if LVM could not be started. */
bool lvm_try(const char *const *words);

/* Put off the signals that ask a program to end, until the mask @before is set again. */
void signals_defer(sigset_t *before);

#endif /* RAFTBLK_TOOL_LVM_RUN_H */
