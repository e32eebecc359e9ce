// SPDX-License-Identifier: GPL-2.0
/*
 * How the daemon stops the service, step by step, or kills it.  Each step is a job for systemd or
 * runs in a child, because it may wait for the volume.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "../disk/mounts.h"
#include "../lib/clock.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "daemon.h"
#include "stack.h"

#define CHILD_S		20

/* ---- children ---- */

/* Call @work for each volume in a child, which must not keep the volumes meanwhile. */
static pid_t in_child(struct daemon *d, void (*work)(struct level *l))
{
	dev_t rdev[SERVICE_VOLUMES];
	unsigned int n = 0;
	struct stat st;
	pid_t pid = fork();

	if (pid)
		return max(pid, 0);
	alarm(CHILD_S);
	for (const struct held *h = d->held; h < d->held + d->s.nr_volumes; h++)
		if (!(h->fd >= 0 ? fstat(h->fd, &st) : stat(h->device, &st)))
			rdev[n++] = st.st_rdev;
	daemon_release(d);
	while (n--)
		stack_walk(rdev[n], work);
	fflush(stdout);
	_exit(0);
}

/* ---- when all is stopped ---- */

static void format_clock(char text[8], u64 in_ms)
{
	time_t t = time(NULL) + in_ms / 1000;
	struct tm tm;

	strftime(text, 8, "%H:%M", localtime_r(&t, &tm));
}

/* Others may try now.  Later it is tried here again, because the cause may have passed. */
static void rest(struct daemon *d)
{
	u64 now = now_ms();
	char when[8], again[8];

	d->rest = service_rest(d->rest, now - d->started_at);
	d->rest_end = now + d->rest;
	d->v.retry_at = d->rest_end;
	format_clock(when, 0);
	format_clock(again, d->rest);
	if (!d->culprit[0])
		snprintf(d->culprit, sizeof(d->culprit), "the service ('journalctl -u \"%s\"' may say why)",
			 d->s.unit.daemon);
	snprintf(d->failure, sizeof(d->failure), "%s" SERVICE_SAYS_FAILED "%s, so this machine leaves the "
		 "service to others until %s; 'raftblk service resume %s' tries now", d->culprit, when,
		 again, d->s.name);
}

static void tell_used(struct daemon *d, const struct held *h)
{
	char real[PATH_MAX];

	for (unsigned int i = 0; i < d->s.nr_mounts; i++) {
		const char *where = d->s.mount[i].where;

		if (!d->rdev[i] || !mount_on(d->rdev[i], where))
			continue;
		daemon_say(d, "%s cannot be unmounted, because it is in use; 'fuser -vmM %s' shows by whom",
			   where, where);
		return;
	}
	daemon_say(d, "%s is still in use; 'lsblk %s' shows what is built on it, and 'grep -lw %s "
		   "/proc/[0-9]*/mountinfo' whether it is mounted in a container", h->device, h->device,
		   realpath(h->device, real) ? real : h->device);
}

static void stays_used(struct daemon *d, const struct held *h)
{
	char when[8];

	tell_used(d, h);
	d->v.stuck_at = d->v.stuck_at ? d->v.stuck_at : now_ms();
	d->v.retry_at = now_ms() + DAEMON_RETRY_MS;
	if (d->held->fd < 0 || d->v.ends || d->v.broken || d->v.lost_at)
		return;
	/* This machine still has the volume, so it is better to run here than nowhere. */
	format_clock(when, 0);
	snprintf(d->refusal, sizeof(d->refusal), "; at %s it could not be stopped here, because the "
		 "volume was in use", when);
	d->declined |= d->returns;
	daemon_start(d, true);
}

static void stopped(struct daemon *d)
{
	const struct held *used = daemon_find_used(d);

	d->v.busy = false;
	if (used) {
		stays_used(d, used);
		return;
	}
	daemon_release(d);
	daemon_publish(d);
	d->v.stuck_at = 0;
	d->v.evicted = 0;
	d->v.state = SERVICE_IDLE;
	d->v.retry_at = 0;
	d->v.left_until = d->v.moves ? now_ms() + SERVICE_TAKEN_MS : 0;
	if (d->v.broken)
		rest(d);
	d->v.moves = false;
	d->v.broken = false;
}

/* ---- the steps ---- */

static void note_failed(const char *unit, void *data)
{
	struct daemon *d = data;

	if (!d->culprit[0] && service_fails_with(&d->s, unit))
		snprintf(d->culprit, sizeof(d->culprit), "%s", unit);
}

static void stop_each(struct daemon *d, const char *units)
{
	char unit[SERVICE_WORDS];

	while (service_next_word(&units, unit))
		jobs_stop(&d->jobs, unit);
}

/* The target stops first.  But the mounts and the slices stop only after all that is in them. */
static void stop_units(struct daemon *d)
{
	jobs_begin(&d->jobs);
	/* What fails later does so because it is stopped. */
	if (d->v.broken)
		jobs_list_failed(&d->jobs, note_failed, d);
	jobs_stop(&d->jobs, d->s.unit.target);
	stop_each(d, d->s.units);
	for (unsigned int i = 0; i < d->s.nr_mounts; i++)
		jobs_stop(&d->jobs, d->s.unit.mount[i]);
	jobs_stop(&d->jobs, d->s.unit.slice);
	jobs_stop(&d->jobs, d->s.unit.once);
}

/* Unless this process has the volume, what is built on it belongs to somebody else. */
static void begin_step(struct daemon *d)
{
	bool held = d->held->fd >= 0;

	switch (d->step) {
	case STOP_EVICT:
		d->child = in_child(d, stack_kill_users);
		break;
	case STOP_THAW:
		d->child = held ? in_child(d, stack_thaw) : 0;
		break;
	case STOP_UNITS:
		stop_units(d);
		break;
	case STOP_FILES:
		d->child = held && daemon_find_used(d) ? in_child(d, stack_unmount) : 0;
		break;
	case STOP_LAYERS:
		if (!d->s.layers[0] || daemon_count_mounts(d))
			break;
		jobs_begin(&d->jobs);
		stop_each(d, d->s.layers);
		break;
	case STOP_DEVICES:
		if (held && !daemon_count_mounts(d) && daemon_find_used(d))
			d->child = in_child(d, stack_remove);
		break;
	case STOP_REPORT:
		/* A report of what was killed here would look like a failure of the next run. */
		jobs_begin(&d->jobs);
		jobs_stop(&d->jobs, d->s.unit.failed);
		break;
	case STOP_DONE:
		stopped(d);
		break;
	}
}

/* A child of an earlier step is not waited for. */
static void go_to(struct daemon *d, enum stop_step step)
{
	jobs_end(&d->jobs);
	d->child = 0;
	d->again_at = 0;
	d->step = step;
	begin_step(d);
}

void daemon_stop_step(struct daemon *d)
{
	if (d->again_at && now_ms() >= d->again_at)
		go_to(d, d->step);
	while (d->v.busy && !d->child && !d->again_at) {
		jobs_step(&d->jobs);
		if (d->step == STOP_UNITS && jobs_are_heard(&d->jobs))
			d->v.unheard = false;
		/* Starting a unit cancels the stop of its slice, so stop the slice again. */
		if (d->jobs.lost || d->jobs.canceled) {
			jobs_end(&d->jobs);
			d->again_at = now_ms() + DAEMON_AGAIN_MS;
		}
		if (d->again_at || !jobs_have_ended(&d->jobs))
			return;
		go_to(d, d->step + 1);
	}
}

static void stop_from(struct daemon *d, enum stop_step step)
{
	d->v.unheard |= d->v.state == SERVICE_RUNS;
	d->v.state = SERVICE_STOPS;
	d->v.busy = true;
	d->v.unstarted = false;
	d->started = false;
	service_permit(&d->s, false);
	go_to(d, step);
}

void daemon_stop(struct daemon *d)
{
	stop_from(d, STOP_THAW);
}

void daemon_evict(struct daemon *d)
{
	d->v.evicted++;
	d->v.stuck_at = 0;
	stop_from(d, STOP_EVICT);
}

/* ---- killing ---- */

static void kill_slice(struct daemon *d, const char *slice)
{
	const char *path = FORMAT("/sys/fs/cgroup/raftblk.slice/%s/cgroup.kill", slice);
	int fd __close = open(path, O_WRONLY | O_CLOEXEC);

	if (fd < 0 ? errno != ENOENT : write(fd, "1", 1) != 1)
		daemon_say(d, "the service cannot be killed through %s: %m", path);
}

/*
 * Kill all processes at once, without systemd.  They do nothing more, even if they hang in I/O.
 * Without the permit, systemd does not restart them.
 */
void daemon_kill(struct daemon *d)
{
	service_permit(&d->s, false);
	kill_slice(d, d->s.unit.slice);
	/* Once systemd stops them, the command that removes an address is there, too. */
	if (d->v.state == SERVICE_RUNS || d->step == STOP_THAW)
		kill_slice(d, d->s.unit.once);
	/* su and libvirt move what they start out of the service's cgroup. */
	if (d->v.kills < 2)
		in_child(d, d->s.nr_mounts ? stack_kill_strays : stack_kill_users);
	d->v.kills++;
	d->v.killed_at = now_ms();
	d->v.broken = false;
	if (d->v.state == SERVICE_RUNS)
		daemon_stop(d);
	/* To thaw takes a majority, and an address has to go now. */
	if (d->step == STOP_THAW)
		go_to(d, STOP_UNITS);
}
