/* SPDX-License-Identifier: GPL-2.0 */
/* Other processes: finding them in /proc, and running one. */
#ifndef RAFTBLK_TOOL_PROCESS_H
#define RAFTBLK_TOOL_PROCESS_H

#include <dirent.h>
#include <sys/stat.h>

#include "../../kernel/core/base/port.h"

#define PROCESS_NAME	32

/* @started: in boot_ms() time */
struct process {
	char name[PROCESS_NAME];
	pid_t pid, parent;
	u64 started;
};

/* Return the next process, or 0 after the last.  Begin with *@all = NULL, and go on to the end. */
pid_t process_next(DIR **all);

/* @pid: 0 for this process, whose number in /proc may differ from getpid() */
bool process_read(pid_t pid, struct process *p);

/* Unlike process_read(), this does not wait for a process that hangs in exec().  Return @name. */
char *process_name(pid_t pid, char name[PROCESS_NAME]);

/* Is @test true for a link in @folder of the process, such as "fd"?  It stops at the first. */
bool process_has_link(pid_t pid, const char *folder, bool (*test)(const char *link, void *data),
		      void *data);

/* The block device behind a link, or 0.  This takes what is cached, as a filesystem may hang. */
dev_t process_link_device(const char *link);

/* Run a shell command, and return 0 if it succeeds. */
int shell_run(const char *fmt, ...) __printf(1, 2);

#endif /* RAFTBLK_TOOL_PROCESS_H */
