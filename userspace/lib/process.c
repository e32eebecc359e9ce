// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "file.h"
#include "process.h"
#include "text.h"

pid_t process_next(DIR **all)
{
	struct dirent *e;

	*all = *all ?: opendir("/proc");
	if (!*all)
		return 0;
	while ((e = readdir(*all)))
		if (atoi(e->d_name) > 0)
			return atoi(e->d_name);
	closedir(*all);
	return 0;
}

bool process_read(pid_t pid, struct process *p)
{
	FILE *f __fclose = fopen(pid ? FORMAT("/proc/%d/stat", pid) : "/proc/self/stat", "re");
	char text[1024] = "", *name, *rest;
	unsigned long long ticks;

	if (!f)
		return false;
	/* The name stands in parentheses, and may have any character. */
	name = fread(text, 1, sizeof(text) - 1, f) ? strchr(text, '(') : NULL;
	rest = name ? strrchr(++name, ')') : NULL;
	if (!rest || sscanf(rest, ") %*s %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s "
			    "%*s %*s %*s %*s %llu", &p->parent, &ticks) != 2)
		return false;
	p->pid = atoi(text);
	snprintf(p->name, sizeof(p->name), "%.*s", (int)(rest - name), name);
	p->started = ticks * 1000 / sysconf(_SC_CLK_TCK);
	return true;
}

char *process_name(pid_t pid, char name[PROCESS_NAME])
{
	read_first_line(FORMAT("/proc/%d/comm", pid), name, PROCESS_NAME);
	return name;
}

bool process_has_link(pid_t pid, const char *folder, bool (*test)(const char *link, void *data),
		      void *data)
{
	const char *path = FORMAT("/proc/%d/%s", pid, folder);
	DIR *d __closedir = opendir(path);
	struct dirent *e;

	while (d && (e = readdir(d)))
		if (e->d_name[0] != '.' && test(FORMAT("%s/%s", path, e->d_name), data))
			return true;
	return false;
}

dev_t process_link_device(const char *link)
{
	struct statx st;

	if (statx(AT_FDCWD, link, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_TYPE, &st))
		return 0;
	return S_ISBLK(st.stx_mode) ? makedev(st.stx_rdev_major, st.stx_rdev_minor) : 0;
}

int shell_run(const char *fmt, ...)
{
	char command[2 * PATH_MAX];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(command, sizeof(command), fmt, ap);
	va_end(ap);
	return system(command);
}
