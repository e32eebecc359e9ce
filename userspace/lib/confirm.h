/* SPDX-License-Identifier: GPL-2.0 */
/* Questions to the user. */
#ifndef RAFTBLK_TOOL_CONFIRM_H
#define RAFTBLK_TOOL_CONFIRM_H

/*
 * Before something that cannot be undone: print @warning, and have the user type a name.
 * @what: whose name it is, "volume" or "device"
 * Return EXIT_OK or an exit code.
 */
int confirm_name(const char *warning, const char *what, const char *name);

/* The same for commands that scripts may run without --yes: without a terminal, only warn. */
int confirm_if_terminal(const char *warning, const char *what, const char *name);

/* The same after --yes: only say what is given up. */
int confirm_unasked(const char *warning, const char *what, const char *name);

/* One of these */
typedef int confirm_fn(const char *warning, const char *what, const char *name);

#endif /* RAFTBLK_TOOL_CONFIRM_H */
