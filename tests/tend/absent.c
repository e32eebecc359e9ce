// SPDX-License-Identifier: GPL-2.0
/* What these machines do not have: systemd, mounts, a terminal, other volumes, and the like. */
#include <signal.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "../../userspace/backup/frozen.h"
#include "../../userspace/cluster/thin_guard.h"
#include "../../userspace/cluster/wait.h"
#include "../../userspace/disk/identity.h"
#include "../../userspace/disk/scan.h"
#include "../../userspace/disk/ticket.h"
#include "../../userspace/lib/kernels.h"
#include "../../userspace/lib/systemd.h"
#include "../../userspace/module/features.h"
#include "../../userspace/module/hostnames.h"
#include "../../userspace/pool/local/pool.h"
#include "../../userspace/service/fstab.h"
#include "../../userspace/service/service.h"
#include "world.h"

#define REPLACE_BY(value, name, ...) \
	REPLACE(__typeof__(value), name, __VA_ARGS__) { return value; }
#define NOTHING	((void)0)

REPLACE_BY(0, isatty, int fd)
REPLACE_BY(SIG_DFL, signal, int number, sighandler_t handler)
REPLACE_BY(0U, geteuid, void)
REPLACE_BY(0, gethostname, char *name, size_t size)
REPLACE_BY(0, mkdir, const char *path, mode_t mode)
REPLACE_BY(0, mknod, const char *path, mode_t mode, dev_t dev)

/* See process_step(). */
REPLACE_BY(0, timer_create, clockid_t clock, struct sigevent *event, timer_t *timer)
REPLACE_BY(0, timer_settime, timer_t t, int flags, const struct itimerspec *to,
	   struct itimerspec *old)
REPLACE_BY(0, timer_delete, timer_t timer)

REPLACE_BY((bool)true, systemd_start_tend, const char *name)
REPLACE_BY((bool)false, kernels_lack_module, char advice[KERNELS_ADVICE])
REPLACE_BY((const char *)NULL, service_state, const char *name)
REPLACE_BY(NOTHING, service_restart, const char *name)
REPLACE_BY(NOTHING, fstab_forget, const char *name)
REPLACE_BY((bool)false, fstab_misses_pooled, const char *name, char *advice)
REPLACE_BY(NOTHING, pool_learn_names, const struct pool *p)
REPLACE_BY((bool)false, address_host, const struct raftblk_addr *addr, char *buf)
REPLACE_BY((bool)false, hostname_of, const char *pool, u32 machine, struct hostname *h)
REPLACE_BY((bool)false, hostname_find, struct nl_volume *v, struct nl_member *m, struct hostname *h)
REPLACE_BY((bool)false, ticket_exists, const char *name)
REPLACE_BY((bool)false, home_in_use, const char *path)
REPLACE_BY(NOTHING, home_here, const char *path, struct raftblk_home *home)

REPLACE_BY((u64)RAFTBLK_FEATURES, features_of_module, void)
REPLACE_BY((u64)0, nl_now, void)
REPLACE_BY(0, nl_subscribe, struct nl *nl)
REPLACE_BY(NOTHING, nl_close, struct nl *nl)
REPLACE_BY(0, member_wait_leader, struct nl *nl, const char *name)

/* lvs_fail() does the guard's work. */
REPLACE_BY(NOTHING, thin_guard_fork, const char *name)
REPLACE_BY(NOTHING, thin_guard_look, struct nl *nl, struct nl_volume *vol)
REPLACE_BY((bool)true, device_is_thin, const char *path)
REPLACE_BY(NOTHING, device_close, struct device *dev)
REPLACE_BY(NOTHING, frozen_close, struct frozen *f)
