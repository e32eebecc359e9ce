// SPDX-License-Identifier: GPL-2.0
/* How the daemon takes the volumes and starts the service, and how it tells others about that. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include "../disk/keep.h"
#include "../lib/clock.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../module/command.h"
#include "daemon.h"

/* ---- the volumes ---- */

void daemon_release(struct daemon *d)
{
	/* The first one last, because other machines claim all of them when that one is free. */
	for (unsigned int i = d->s.nr_volumes; i--; ) {
		if (d->held[i].fd >= 0)
			close(d->held[i].fd);
		d->held[i].fd = -1;
		d->held[i].lease_until = 0;
		d->held[i].notice_ms = 0;
		d->held[i].asked = false;
	}
}

void daemon_claim(struct daemon *d)
{
	for (unsigned int i = 0; i < d->s.nr_volumes; i++) {
		d->held[i].fd = device_keep(d->held[i].device);
		if (d->held[i].fd >= 0)
			continue;
		/* EBUSY: another machine was faster. */
		if (errno != EBUSY)
			daemon_say(d, "cannot open %s: %m; tries again in 5 s", d->held[i].device);
		daemon_release(d);
		d->v.retry_at = now_ms() + DAEMON_RETRY_MS;
		return;
	}
	d->declined = d->v.first_since;
	d->falls += d->first_owns;
	d->refusal[0] = 0;
	d->led_until = 0;
	daemon_start(d, false);
	for (unsigned int i = 0; i < d->s.nr_volumes; i++)
		d->v.unstarted |= d->held[i].leases;
}

void daemon_fence(struct daemon *d)
{
	int fd = device_keep(d->stray->device);

	if (fd >= 0)
		close(fd);
	d->v.stray_at = 0;
}

static void take_stored(struct daemon *d)
{
	char **names = NULL;
	int n = sd_listen_fds_with_names(true, &names);

	for (int k = 0; k < n; k++) {
		for (unsigned int i = 0; i < d->s.nr_volumes; i++) {
			if (strcmp(names[k], d->s.volume[i]))
				continue;
			d->held[i].fd = SD_LISTEN_FDS_START + k;
			d->held[i].stored = true;
		}
		free(names[k]);
	}
	free(names);
}

/* Nothing is stored after a failed stop, or by release 0.1.  But a mount keeps the volume. */
bool daemon_inherit(struct daemon *d)
{
	bool all = true;

	take_stored(d);
	for (unsigned int i = 0; i < d->s.nr_volumes; i++) {
		struct held *h = &d->held[i];

		if (h->fd < 0 && d->mounted && h->open)
			h->fd = device_keep_mounted(h->device);
		all &= h->fd >= 0;
	}
	return all;
}

/* ---- the start ---- */

void daemon_start(struct daemon *d, bool resumes)
{
	d->returns = false;
	d->resumes = resumes;
	d->started = false;
	d->culprit[0] = 0;
	d->v.state = SERVICE_RUNS;
	d->v.kills = 0;
	d->v.broken = false;
	d->v.unmounted = false;
	d->v.moves = false;
	d->v.stuck_at = 0;
	d->v.evicted = 0;
	d->started_at = now_ms();
	d->again_at = d->started_at;
}

static void ask_start(struct daemon *d)
{
	char unit[SERVICE_WORDS];

	if (service_permit(&d->s, true))
		daemon_say(d, "cannot write to " RUN_DIR ", so the service cannot start: %m");
	jobs_begin(&d->jobs);
	jobs_start(&d->jobs, d->s.unit.target);
	/* The target would start without a unit that is missing. */
	for (const char *p = d->s.units; !d->resumes && service_next_word(&p, unit); )
		jobs_start(&d->jobs, unit);
}

/* A unit whose start has failed does not count here, because systemd may restart it. */
static void start_ended(struct daemon *d)
{
	const struct jobs *j = &d->jobs;

	d->started = !j->refused[0] && !strcmp(j->result, "done");
	if (!strcmp(j->result, "canceled"))
		d->v.unmounted = true;
	else
		d->v.broken |= !d->started;
	/* systemd tells the reason only to its caller, and not to the journal. */
	if (j->refused[0])
		daemon_say(d, "systemd refuses to start %s: %s", j->refused, j->why);
	if (strcmp(j->refused, d->s.unit.target))
		strcpy(d->culprit, j->refused);
	jobs_end(&d->jobs);
}

void daemon_start_step(struct daemon *d)
{
	/* The first volume may have been lost while the open of another one waited. */
	if (d->again_at && now_ms() >= d->again_at && !d->v.lost_at) {
		d->again_at = 0;
		d->v.unstarted = false;
		ask_start(d);
	}
	jobs_step(&d->jobs);
	if (d->jobs.lost) {
		jobs_end(&d->jobs);
		d->again_at = now_ms() + DAEMON_AGAIN_MS;
	} else if (d->jobs.first && jobs_are_heard(&d->jobs) &&
		   (d->jobs.refused[0] || d->jobs.result[0])) {
		start_ended(d);
	}
}

/* ---- telling others ---- */

/* Return true if systemd has @h->fd if and only if this process has. */
static bool store(struct held *h, const char *name)
{
	bool wanted = h->fd >= 0;
	const char *order = wanted ? "FDSTORE=1\nFDPOLL=0" : "FDSTOREREMOVE=1";

	if (h->stored != wanted && systemd_notify(FORMAT("%s\nFDNAME=%s", order, name), h->fd))
		h->stored = wanted;
	return h->stored == wanted;
}

/*
 * Return true if the notice for volume @i does not count yet.  Without leases, all machines keep
 * the shortest wait anyway.  A further volume needs a notice only to get leases.
 */
static bool give_notice(struct daemon *d, unsigned int i)
{
	struct held *h = &d->held[i];
	u64 wait = i ? SERVICE_WAIT_MS : d->s.wait;

	if (h->fd < 0 || !h->owes_notice || (d->v.lost_at && !d->v.unstarted))
		return false;
	nl_give_notice(&d->nl, d->s.volume[i], h->leases || wait > SERVICE_WAIT_MS ? wait : 0,
		       d->started, service_exports(&d->s, d->s.volume[i]));
	h->asked = h->leases;
	return true;
}

void daemon_stand_by(struct daemon *d)
{
	u64 now = now_ms();
	bool on = d->v.state == SERVICE_IDLE && !d->v.ends && !d->unable[0] && now >= d->rest_end;

	if (on ? d->standby_at && now < d->standby_at + DAEMON_STANDBY_MS : !d->standby_at)
		return;
	d->standby_at = on ? now : 0;
	for (unsigned int i = 0; i < d->s.nr_volumes; i++)
		if (d->held[i].leases)
			nl_stand_by(&d->nl, d->s.volume[i], on);
}

bool daemon_publish(struct daemon *d)
{
	bool left = false;

	for (unsigned int i = 0; i < d->s.nr_volumes; i++)
		left |= give_notice(d, i);
	for (unsigned int i = d->s.nr_volumes; i--; )
		left |= !store(&d->held[i], d->s.volume[i]);
	d->told = d->told || systemd_notify(FORMAT("STATUS=%s", d->said), -1);
	return left || !d->told;
}
