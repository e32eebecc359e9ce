// SPDX-License-Identifier: GPL-2.0
/*
 * A library for QEMU that makes its time pass slower, by a factor that can change while it runs.
 *
 *	LD_PRELOAD=clock.so SLOW_CLOCK=FILE qemu-system-x86_64 ...
 *
 * The first byte of FILE is the factor.  QEMU's timers and throttles read CLOCK_MONOTONIC, and wait
 * in ppoll().  The guest must not tell the time by its TSC, because that is the host's.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define SECOND		1000000000LL
#define LONGEST_WAIT	(SECOND / 50)	/* so that an idle machine notices a new factor */

static typeof(clock_gettime) *real_clock_gettime;
static typeof(ppoll) *real_ppoll;
static const uint8_t *shared;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;	/* protects these two: */
static int64_t real_ns, slow_ns;				/* both clocks at the last look */

static int64_t ns_of(const struct timespec *t)
{
	return t->tv_sec * SECOND + t->tv_nsec;
}

static void init(void)
{
	int fd = open(getenv("SLOW_CLOCK") ?: "", O_RDONLY);

	shared = mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0);
	if (shared == MAP_FAILED)
		errx(1, "SLOW_CLOCK names no file that can be read");
	close(fd);
	real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
	real_ppoll = dlsym(RTLD_NEXT, "ppoll");
}

/* The constructors of other libraries may ask for the time, so this is none. */
static int factor(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, init);
	return __atomic_load_n(shared, __ATOMIC_RELAXED) ?: 1;
}

int clock_gettime(clockid_t id, struct timespec *t)
{
	int slow = factor();
	int64_t step;

	if (id != CLOCK_MONOTONIC)
		return real_clock_gettime(id, t);
	pthread_mutex_lock(&lock);
	real_clock_gettime(id, t);
	step = (ns_of(t) - real_ns) / slow;
	real_ns += step * slow;
	slow_ns += step;
	*t = (struct timespec){ slow_ns / SECOND, slow_ns % SECOND };
	pthread_mutex_unlock(&lock);
	return 0;
}

/* It may return too early.  QEMU then finds that no timer is due, and waits again. */
int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *timeout, const sigset_t *mask)
{
	struct timespec wait = { 0, LONGEST_WAIT };
	int slow = factor();

	if (timeout && ns_of(timeout) < LONGEST_WAIT / slow)
		wait.tv_nsec = ns_of(timeout) * slow;
	return real_ppoll(fds, count, timeout ? &wait : NULL, mask);
}
