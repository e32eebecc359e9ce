// SPDX-License-Identifier: GPL-2.0
/* For LD_PRELOAD: LVM gets SIGKILL when it has suspended devices, and is about to resume one. */
#include <linux/dm-ioctl.h>
#include <linux/ioctl.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/syscall.h>
#include <unistd.h>

int ioctl(int fd, unsigned long request, void *arg)
{
	static bool has_suspended;
	const struct dm_ioctl *dm = arg;

	/* libdevmapper passes the request as an int. */
	if ((unsigned int)request == DM_DEV_SUSPEND) {
		if (dm->flags & DM_SUSPEND_FLAG)
			has_suspended = true;
		else if (has_suspended)
			raise(SIGKILL);
	}
	return syscall(SYS_ioctl, fd, request, arg);
}
