// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps the service of a volume where the volume is.  systemd starts, stops and watches the units;
 * this process only claims the volume at the right time, and gives the service up when the volume
 * is lost.  Everything it needs to know can be read again, so it may be killed and restarted at
 * any time.
 */
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/reboot.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "daemon.h"

#define PUBLISH_MS	100
#define WATCH_MS	500

/*
 * Restart at once, without waiting for disks and filesystems, because one of them may hang.
 * journald stores a critical message immediately, so one can read later why it was.
 */
static int restart_machine(struct daemon *d)
{
	int fd = open("/proc/sysrq-trigger", O_WRONLY | O_CLOEXEC);

	printf("<2>%s: this machine has lost the volume, and the service cannot be stopped here, so "
	       "the machine restarts\n", d->s.name);
	fflush(stdout);
	sleep(1);
	if (fd < 0 || write(fd, "b", 1) != 1)
		reboot(RB_AUTOBOOT);
	return fail(EXIT_ERROR, "cannot restart this machine: %m; switch it off, because its "
		    "service has lost the volume but still runs");
}

static void read_signals(struct daemon *d)
{
	struct signalfd_siginfo s;

	while (read(d->signals, &s, sizeof(s)) == sizeof(s)) {
		if (s.ssi_signo == SIGTERM || s.ssi_signo == SIGINT)
			d->v.ends = true;
		if (s.ssi_signo == SIGUSR1 && d->v.state == SERVICE_RUNS)
			d->v.broken = true;
		if (s.ssi_signo == SIGUSR2 && d->v.state == SERVICE_RUNS)
			d->v.moves = true;
	}
}

static void end_children(struct daemon *d)
{
	pid_t pid;

	while ((pid = waitpid(-1, NULL, WNOHANG)) > 0)
		if (pid == d->child)
			d->child = 0;
}

/*
 * No event says that an owner has fallen silent, unless it led.  Nor does one say that a fenced
 * device was closed, or that a client has learned of an upgrade.
 */
static u64 idle_ms(const struct daemon *d)
{
	bool watches = d->v.owner && (d->v.owner != d->v.leader || d->s.nr_volumes > 1);

	return d->held->leases && (watches || d->held->open) ? WATCH_MS : DAEMON_STANDBY_MS;
}

static void wait_until(struct daemon *d, u64 wake)
{
	struct pollfd p[] = {
		{ .fd = nl_fd(&d->events), .events = POLLIN },
		{ .fd = d->signals, .events = POLLIN },
		{ .fd = d->mounts, .events = POLLPRI },
		jobs_poll(&d->jobs),
	};
	u64 now = now_ms(), most = SERVICE_KILL_MS;

	/* No event says that a majority no longer answers, and none comes if the module hangs. */
	if (d->v.state == SERVICE_IDLE)
		most = idle_ms(d);
	else if (d->leads_until > now)
		most = d->leads_until - now;
	/* Nor does one say that a majority answers again, or that a notice counts. */
	if (daemon_publish(d) || d->again_at)
		most = min(most, (u64)PUBLISH_MS);
	poll(p, ARRAY_SIZE(p), min(wake - min(wake, now), most));
	/* What has happened does not matter, because everything is read again. */
	while (nl_event(&d->events, 0, NULL) == 1)
		;
	read_signals(d);
	end_children(d);
}

/* Go on with what is under way.  Return true if that has changed the state. */
static bool go_on(struct daemon *d)
{
	enum service_state was = d->v.state;
	bool started = d->started;

	if (was == SERVICE_RUNS)
		daemon_start_step(d);
	else if (was == SERVICE_STOPS)
		daemon_stop_step(d);
	return d->v.state != was || d->started != started;
}

static int serve(struct daemon *d)
{
	u64 wake;

	for (;;) {
		daemon_look(d);
		if (go_on(d))
			continue;
		daemon_stand_by(d);
		switch (service_decide(&d->v, now_ms(), &wake)) {
		case SERVICE_WAIT:
			daemon_tell_state(d);
			wait_until(d, wake);
			break;
		case SERVICE_CLAIM:
			daemon_claim(d);
			daemon_publish(d);
			break;
		case SERVICE_FENCE:
			daemon_fence(d);
			break;
		case SERVICE_RETURN:
			d->returns = true;
			daemon_stop(d);
			break;
		case SERVICE_STOP:
			daemon_stop(d);
			break;
		case SERVICE_KILL:
			daemon_kill(d);
			break;
		case SERVICE_EVICT:
			daemon_evict(d);
			break;
		case SERVICE_REBOOT:
			return restart_machine(d);
		case SERVICE_EXIT:
			return EXIT_OK;
		}
	}
}

/*
 * Another process may have been killed while it served: go on where it was.  But if the volume is
 * being lost, that one may have killed the service already.
 */
static void begin(struct daemon *d)
{
	for (unsigned int i = 0; i < d->s.nr_volumes; i++) {
		snprintf(d->held[i].device, sizeof(d->held[i].device), "/dev/raftblk/%s", d->s.volume[i]);
		d->held[i].fd = -1;
	}
	d->v.state = SERVICE_RUNS;
	daemon_look(d);
	if (daemon_inherit(d) && !d->v.lost_at)
		daemon_start(d, true);
	else
		daemon_stop(d);
}

static int get_signals(void)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGUSR1);
	sigaddset(&set, SIGUSR2);
	sigaddset(&set, SIGCHLD);
	sigprocmask(SIG_BLOCK, &set, NULL);
	return signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
}

int service_serve(const char *name)
{
	struct daemon d = { };
	int ret;

	if (name_problem(name) || service_load(&d.s, name))
		return fail(EXIT_USAGE, "no service follows volume '%s' on this machine; 'raftblk "
			    "service %s --mount DIR' sets one up", name, name);
	d.v.wait = d.s.wait;
	d.v.reboot = d.s.reboot;
	ret = nl_open(&d.nl, false) ?: nl_open(&d.events, false) ?: nl_subscribe(&d.events);
	if (ret)
		return ret;
	d.signals = get_signals();
	d.mounts = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC);
	/*
	 * It must be able to act when the machine is short of memory, or its disk hangs.  To get
	 * memory, the kernel must not wait for writes to the volume, which may be lost.
	 */
	tzset();
	mlockall(MCL_CURRENT | MCL_FUTURE);
	prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);
	while (!systemd_notify("READY=1", -1))
		usleep(PUBLISH_MS * 1000);
	begin(&d);
	return serve(&d);
}
