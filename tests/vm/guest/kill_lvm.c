// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD: LVM gets SIGKILL when it has suspended devices, and is about to resume one.
 *
 * With KILL_LVM_AT=N, it gets SIGKILL before its Nth step instead.  A step is a write to a disk, or
 * a change in the device mapper.  If LVM ends earlier, it gets the signal at its end.
 */
#include <errno.h>
#include <linux/aio_abi.h>
#include <linux/dm-ioctl.h>
#include <linux/ioctl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int steps_left;

static __attribute__((constructor)) void begin(void)
{
	steps_left = atoi(getenv("KILL_LVM_AT") ?: "0");
	/* This is not for the programs that LVM starts. */
	if (steps_left)
		unsetenv("LD_PRELOAD");
}

static __attribute__((destructor)) void end(void)
{
	if (steps_left)
		raise(SIGKILL);
}

static void step(void)
{
	if (steps_left && !--steps_left)
		raise(SIGKILL);
}

int ioctl(int fd, unsigned long request, void *arg)
{
	static bool has_suspended;
	const struct dm_ioctl *dm = arg;

	/* libdevmapper passes the request as an int. */
	switch ((unsigned int)request) {
	case DM_DEV_SUSPEND:
		if (dm->flags & DM_SUSPEND_FLAG)
			has_suspended = true;
		else if (has_suspended && !steps_left)
			raise(SIGKILL);
		step();
		break;
	case DM_DEV_CREATE:
	case DM_DEV_REMOVE:
	case DM_TABLE_LOAD:
	case DM_TARGET_MSG:
		step();
	}
	return syscall(SYS_ioctl, fd, request, arg);
}

/* As in libaio, an error is returned as -errno. */
int io_submit(aio_context_t context, long nr, struct iocb **requests)
{
	long ret;

	if (nr && requests[0]->aio_lio_opcode == IOCB_CMD_PWRITE)
		step();
	ret = syscall(SYS_io_submit, context, nr, requests);
	return ret < 0 ? -errno : ret;
}
