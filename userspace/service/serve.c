// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps the service of a volume where the volume is.  systemd starts, stops and watches the units;
 * this process only claims the volume at the right time, and gives the service up when the volume
 * is lost.  Everything it needs to know can be read again, so it may be killed and restarted at
 * any time.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/reboot.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../disk/keep.h"
#include "../disk/mounts.h"
#include "../disk/users.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/systemd.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "service.h"

#define RETRY_MS	5000
#define EVICT_S		20

/**
 * struct serve - the service, as this process knows it
 * @events: gets the module's events
 * @term: the volume's term
 * @leads_until: look again then, because another leader may have been elected
 * @led_until: the last such time since the service was started, in ns of nl_now(); 0: not known
 * @fd: the volume's device; while it is open, no other machine can have the volume
 * @signals: a signalfd
 * @mounts: tells when anything is mounted or unmounted
 * @mounted: whether the volume is
 * @falls: how often it came here because the preferred machine had lost it
 * @returns: the service is being stopped so that another machine takes it
 * @declined: that machine did not take it, so leave it here until that one has restarted
 * @started_at, @stopped_at: when the service was last started and stopped here
 * @rest: for how long it was left to others after it had failed here, in ms
 * @unable: why this member cannot take the service, or NULL
 * @failure: what to say until @rest_end
 * @refusal: why the service is still here although it was to leave, or ""
 * @host: the machine of the owner
 * @job: the command to systemd that is under way, or 0
 * @said: what systemd was last told
 */
struct serve {
	struct nl nl, events;
	struct service s;
	struct service_units u;
	struct service_view v;
	char device[64];
	u64 term, leads_until, led_until;
	int fd, signals, mounts;
	bool mounted, returns, declined;
	unsigned int falls;
	u64 started_at, stopped_at, rest, rest_end;
	const char *unable;
	char failure[500], refusal[200], host[ADDRESS_HOST];
	pid_t job;
	char said[600];
};

static void say(struct serve *d, const char *fmt, ...) __printf(2, 3);
static void say(struct serve *d, const char *fmt, ...)
{
	char text[sizeof(d->said)], status[sizeof(text) + 8];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (!strcmp(text, d->said))
		return;
	strcpy(d->said, text);
	printf("%s: %s\n", d->s.name, text);
	fflush(stdout);
	snprintf(status, sizeof(status), "STATUS=%s", text);
	systemd_notify(status);
}

/* ---- what is so ---- */

/* After 'down --force' the device is gone, but the filesystem may still be mounted. */
static bool find_device(struct serve *d, dev_t *rdev)
{
	struct stat st;

	if (d->fd >= 0 ? fstat(d->fd, &st) : stat(d->device, &st))
		return false;
	*rdev = st.st_rdev;
	return true;
}

static bool is_mounted(struct serve *d)
{
	dev_t rdev;

	return find_device(d, &rdev) && device_is_mounted_on(rdev, d->s.mount);
}

static void since(u64 *when, bool is_so, u64 now)
{
	*when = !is_so ? 0 : *when ? *when : now;
}

/* Could the preferred machine, if it is another one, take the service? */
static void look_at_first(struct serve *d, struct json_object *vol, u64 now)
{
	struct json_object *first = member_find(vol, d->s.prefer);
	bool able = first && !j_bool(first, "self") && j_bool(first, "connected_control") &&
		    !j_bool(first, "incomplete");

	d->declined &= able;
	/* A machine that loses it again and again would interrupt the service each time. */
	d->v.back = d->declined ? 0 : d->s.back << min(d->falls, 16U);
	since(&d->v.first_since, able, now);
}

/* Why can this member not take the service?  @gone: it has lost the volume, or is not up */
static const char *find_unable(struct json_object *vol, bool gone)
{
	struct json_object *self = member_self(vol);

	if (!vol)
		return "the volume is not up on this machine; 'raftblk up' starts it";
	if (gone)
		return "this machine cannot use the volume; 'raftblk status' says why";
	if (j_get(vol, "catchup") || j_bool(vol, "behind"))
		return "this member has not caught up; 'raftblk status' says more";
	if (member_has_flag(self, "witness"))
		return "this member is a witness, which has no data";
	return member_has_flag(self, "new") ? NULL : "this member is a learner, and only a voter can open the "
	       "volume for writing; 'raftblk help member' says how a learner becomes a voter";
}

static void look_at(struct serve *d, struct json_object *vol, u64 now)
{
	u64 leader = j_u64(vol, "leader"), owner = j_u64(vol, "owner"), term = j_u64(vol, "term");
	u64 until = j_u64(vol, "leads_until"), clock = nl_now();
	bool gone = !vol || j_bool(vol, "fenced") || j_s64(vol, "fault") || j_bool(vol, "removed") ||
		    j_get(vol, "elsewhere");
	struct service_view *v = &d->v;

	if (leader != v->leader || owner != v->owner || term != d->term)
		v->changed_at = now;
	v->self = j_u64(vol, "node_id");
	v->leader = leader;
	v->owner = owner;
	d->term = term;
	/* While the service runs, nothing may wait for a disk. */
	if (v->state == SERVICE_IDLE)
		member_host(member_find(vol, owner), d->host);
	d->unable = find_unable(vol, gone);
	v->able = !d->unable;
	look_at_first(d, vol, now);
	v->taken = j_bool(vol, "fenced") || j_get(vol, "elsewhere") || (owner && owner != v->self);
	d->leads_until = until > clock ? now + (until - clock) / 1000000 + 1 : 0;
	/* This process may look late, and if the module hangs, its answer comes late. */
	d->led_until = until ? until : d->led_until;
	since(&v->lost_at, v->state != SERVICE_IDLE && (gone || until <= clock),
	      service_lost_since(now, clock, d->led_until));
	since(&v->gone_at, v->state != SERVICE_IDLE && gone, now);
}

static void look(struct serve *d)
{
	struct json_object *all = NULL;
	bool was = d->mounted;
	int err = nl_get(&d->nl, d->s.name, &all);

	if (err)
		all = NULL;
	look_at(d, all ? json_object_array_get_idx(all, 0) : NULL, now_ms());
	json_object_put(all);
	/* Any other error may pass. */
	if (err && err != -ENODEV)
		d->v.gone_at = 0;
	d->mounted = is_mounted(d);
	d->v.unmounted |= was && !d->mounted;
}

static void tell_state(struct serve *d)
{
	const struct service_view *v = &d->v;

	if (v->state == SERVICE_RUNS && v->lost_at)
		say(d, "this machine no longer leads the volume, or has no majority; if this lasts, the "
		    "service is killed here, so that another machine can take over");
	else if (v->state == SERVICE_RUNS)
		say(d, SERVICE_SAYS_RUNS "%s", d->refusal);
	else if (v->state == SERVICE_STOPS)
		say(d, d->fd < 0 ? "makes sure that the service does not run here" :
		    "the service is being stopped");
	else if (now_ms() < d->rest_end)
		say(d, "%s", d->failure);
	else if (d->unable)
		say(d, "waits, because %s", d->unable);
	else if (!v->leader)
		say(d, "waits until the volume has a leader; 'raftblk status' says why there is none");
	else if (v->owner == v->self)
		say(d, "waits, because something else on this machine has the volume open; "
		    "'findmnt %s' and 'fuser -v %s' show what", d->device, d->device);
	else if (v->owner && v->owner != v->leader)
		say(d, "%s has the volume, but does not lead it now; unless that changes soon, another "
		    "machine takes over", d->host);
	else if (v->owner)
		say(d, "waits, because %s has the volume", d->host);
}

/* ---- what to do ---- */

/* A job was given to systemd, or not: then a start counts as failed, and a stop is repeated. */
static void follow(struct serve *d, pid_t job)
{
	d->job = max(job, 0);
	if (job >= 0)
		return;
	d->v.broken |= d->v.state == SERVICE_RUNS;
	d->v.retry_at = now_ms() + RETRY_MS;
}

/* @units: fail if systemd cannot start these; the target would start without one that is missing */
static void start(struct serve *d, const char *units)
{
	d->returns = false;
	d->v.state = SERVICE_RUNS;
	d->v.kills = 0;
	d->v.broken = false;
	d->v.unmounted = false;
	d->v.moves = false;
	d->v.stuck_at = 0;
	d->v.evicted = 0;
	d->led_until = 0;
	d->started_at = now_ms();
	if (service_permit(&d->s, true))
		say(d, "cannot write to " SERVICE_RUN ", so the service cannot start: %m");
	/* systemd may be busy with its own upgrade. */
	follow(d, systemd_begin("units='%s'; for i in 1 2 3; do systemctl start --no-block '%s' $units && "
				"exit; sleep 1; done; exit 1", units, d->u.target));
}

static void claim(struct serve *d)
{
	d->fd = device_keep(d->device);
	if (d->fd >= 0) {
		d->declined = d->v.first_since;
		d->falls += d->v.owner && d->v.owner == d->s.prefer;
		d->refusal[0] = 0;
		start(d, d->s.units);
		return;
	}
	/* EBUSY: another machine was faster. */
	if (errno != EBUSY)
		say(d, "cannot open %s: %m; tries again in 5 s", d->device);
	d->v.retry_at = now_ms() + RETRY_MS;
}

/*
 * The last command stops a report of processes that were killed here.  It would look like a
 * failure of the service when that runs again.
 */
static void stop(struct serve *d)
{
	if (d->v.state == SERVICE_RUNS)
		d->stopped_at = now_ms();
	d->v.state = SERVICE_STOPS;
	service_permit(&d->s, false);
	follow(d, systemd_begin("systemctl stop '%s' '%s'; systemctl stop '%s'", d->u.target,
				d->u.mount, d->u.failed));
}

static void kill_slice(struct serve *d, const char *slice)
{
	char path[300];
	int fd;

	snprintf(path, sizeof(path), "/sys/fs/cgroup/raftblk.slice/%s/cgroup.kill", slice);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 ? errno != ENOENT : write(fd, "1", 1) != 1)
		say(d, "the service cannot be killed through %s: %m", path);
	if (fd >= 0)
		close(fd);
}

/*
 * su moves what it starts out of the service's cgroup.  Find that in a child, because this may take
 * long.  The child must not keep the volume meanwhile.
 */
static void kill_strays(struct serve *d)
{
	dev_t rdev;

	if (fork())
		return;
	alarm(EVICT_S);
	if (find_device(d, &rdev)) {
		close(d->fd);
		device_kill_users(rdev, d->s.mount, true);
	}
	_exit(0);
}

/*
 * Kill all processes at once, without systemd.  They do nothing more, even if they hang in
 * I/O.
 */
static void kill_all(struct serve *d)
{
	kill_slice(d, d->u.slice);
	/* Once systemd stops them, the command that removes an address is there, too. */
	if (d->v.state == SERVICE_RUNS)
		kill_slice(d, d->u.once);
	else
		kill_strays(d);
	d->v.kills++;
	d->v.broken = false;
	if (d->v.state == SERVICE_RUNS)
		stop(d);
}

/*
 * In a child, because looking at the files of other filesystems may take long.  Other mounts of the
 * volume are in the way, too.
 */
static void evict(struct serve *d)
{
	pid_t pid = fork();
	dev_t rdev;

	if (!pid) {
		alarm(EVICT_S);
		if (find_device(d, &rdev))
			device_kill_users(rdev, d->s.mount, false);
		_exit(systemd_run("umount --quiet --all-targets '%s'", d->device));
	}
	d->v.evicted++;
	d->v.stuck_at = 0;
	follow(d, pid);
}

/*
 * A container may have a mount of its own, which is in no list here.  But nobody else can open the
 * device exclusively meanwhile.
 */
static bool is_used(struct serve *d)
{
	bool mounted = is_mounted(d);
	int fd;

	if (mounted || d->fd < 0)
		return mounted;
	fd = open(d->device, O_RDONLY | O_EXCL | O_CLOEXEC);
	if (fd >= 0)
		close(fd);
	return fd < 0 && errno == EBUSY;
}

static void format_clock(char text[8], u64 in_ms)
{
	time_t t = time(NULL) + in_ms / 1000;
	struct tm tm;

	strftime(text, 8, "%H:%M", localtime_r(&t, &tm));
}

/* Others may try now.  Later it is tried here again, because the cause may have passed. */
static void rest(struct serve *d)
{
	u64 now = now_ms();
	char when[8], again[8], unit[300];

	d->rest = service_rest(d->rest, now - d->started_at);
	d->rest_end = now + d->rest;
	d->v.retry_at = d->rest_end;
	format_clock(when, 0);
	format_clock(again, d->rest);
	if (!service_find_failed(&d->s, d->stopped_at, unit, sizeof(unit))[0])
		snprintf(unit, sizeof(unit), "the service ('journalctl -u \"%s\"' may say why)",
			 d->u.daemon);
	snprintf(d->failure, sizeof(d->failure), "%s" SERVICE_SAYS_FAILED "%s, so this machine leaves the "
		 "service to others until %s; 'raftblk service resume %s' tries now", unit, when, again,
		 d->s.name);
}

static void tell_used(struct serve *d)
{
	char real[PATH_MAX];

	if (is_mounted(d))
		say(d, "%s cannot be unmounted, because it is in use; 'fuser -vmM %s' shows by whom",
		    d->s.mount, d->s.mount);
	else
		say(d, "%s is still in use, perhaps mounted in a container; 'grep -lw %s "
		    "/proc/[0-9]*/mountinfo' shows where", d->device,
		    realpath(d->device, real) ? real : d->device);
}

static void stopped(struct serve *d)
{
	char when[8];

	if (is_used(d)) {
		tell_used(d);
		since(&d->v.stuck_at, true, now_ms());
		d->v.retry_at = now_ms() + RETRY_MS;
		/* If this machine still has the volume, it is better to run here than nowhere. */
		if (d->fd >= 0 && !d->v.ends && !d->v.broken && !d->v.lost_at) {
			format_clock(when, 0);
			snprintf(d->refusal, sizeof(d->refusal), "; at %s it could not be stopped "
				 "here, because the volume was in use", when);
			d->declined |= d->returns;
			start(d, "");
		}
		return;
	}
	if (d->fd >= 0)
		close(d->fd);
	d->fd = -1;
	d->v.stuck_at = 0;
	d->v.evicted = 0;
	d->v.state = SERVICE_IDLE;
	d->v.retry_at = d->v.moves ? now_ms() + SERVICE_TAKEN_MS : 0;
	if (d->v.broken)
		rest(d);
	d->v.moves = false;
	d->v.broken = false;
}

/*
 * Restart at once, without waiting for disks and filesystems, because one of them may hang.
 * journald stores a critical message immediately, so one can read later why it was.
 */
static int restart_machine(struct serve *d)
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

/* ---- events ---- */

static void read_signals(struct serve *d)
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

static void end_job(struct serve *d)
{
	pid_t pid, job = d->job;
	int status;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		if (pid != job)
			continue;
		d->job = 0;
		/* systemd refuses to start the service, for example because a unit is masked. */
		d->v.broken |= d->v.state == SERVICE_RUNS && status;
	}
	if (job && !d->job && d->v.state == SERVICE_STOPS)
		stopped(d);
}

static void wait_until(struct serve *d, u64 wake)
{
	struct pollfd p[] = {
		{ .fd = nl_fd(&d->events), .events = POLLIN },
		{ .fd = d->signals, .events = POLLIN },
		{ .fd = d->mounts, .events = POLLPRI },
	};
	u64 now = now_ms(), most = SERVICE_KILL_MS;
	struct json_object *event;

	/* No event says that a majority no longer answers, and none comes if the module hangs. */
	if (d->v.state == SERVICE_IDLE)
		most = 60000;
	else if (d->leads_until > now)
		most = d->leads_until - now;
	poll(p, ARRAY_SIZE(p), min(wake - min(wake, now), most));
	/* What has happened does not matter, because everything is read again. */
	while (nl_event(&d->events, 0, &event) == 1)
		json_object_put(event);
	read_signals(d);
	end_job(d);
}

static int serve(struct serve *d)
{
	u64 wake;

	for (;;) {
		look(d);
		d->v.busy = d->job;
		switch (service_decide(&d->v, now_ms(), &wake)) {
		case SERVICE_WAIT:
			tell_state(d);
			wait_until(d, wake);
			break;
		case SERVICE_CLAIM:
			claim(d);
			break;
		case SERVICE_RETURN:
			d->returns = true;
			stop(d);
			break;
		case SERVICE_STOP:
			stop(d);
			break;
		case SERVICE_KILL:
			kill_all(d);
			break;
		case SERVICE_EVICT:
			evict(d);
			break;
		case SERVICE_REBOOT:
			return restart_machine(d);
		case SERVICE_EXIT:
			return EXIT_OK;
		}
	}
}

/*
 * Another process may have been killed while it served: go on where it was, even if a unit has been
 * removed since.  But if the volume is being lost, that one may have killed the service already.
 */
static void begin(struct serve *d)
{
	if (is_mounted(d))
		d->fd = device_keep_mounted(d->device);
	d->v.state = SERVICE_RUNS;
	look(d);
	if (d->fd >= 0 && !d->v.lost_at)
		start(d, "");
	else
		stop(d);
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
	struct serve d = { .fd = -1 };
	int ret;

	if (name_problem(name) || service_load(&d.s, name))
		return fail(EXIT_USAGE, "no service follows volume '%s' on this machine; 'raftblk "
			    "service %s --mount DIR' sets one up", name, name);
	service_name_units(&d.s, &d.u);
	d.v.wait = d.s.wait;
	d.v.reboot = d.s.reboot;
	snprintf(d.device, sizeof(d.device), "/dev/raftblk/%s", d.s.name);
	ret = nl_open(&d.nl, false);
	if (!ret)
		ret = nl_open(&d.events, false);
	if (!ret && nl_subscribe(&d.events))
		ret = fail(EXIT_ERROR, NL_NO_EVENTS, strerror(errno));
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
	systemd_notify("READY=1");
	begin(&d);
	return serve(&d);
}
