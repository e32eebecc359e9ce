// SPDX-License-Identifier: GPL-2.0
/* When to claim a volume, and when to give its service up.  Pure: no I/O, no clock. */
#include "service.h"

#define OTHER_FIRST_MS	5000	/* for the preferred machine */
#define COPY_FIRST_MS	1000	/* for machines with a good copy */
#define FIRST_LEASE_MS	10000	/* for the notice to be committed */
#define STUCK_MS	30000	/* for systemd and for those who use the filesystem */
#define LOST_MS		5000	/* for those who use one that was lost, and get only errors */
#define REST_MS		300000	/* after a failure */
#define REST_MAX_MS	3600000

/* Wait until @at, then do @act. */
static enum service_act at(u64 when, enum service_act act, u64 now, u64 *wake)
{
	if (now >= when)
		return act;
	*wake = min(*wake, when);
	return SERVICE_WAIT;
}

static enum service_act decide_idle(const struct service_view *v, u64 now, u64 *wake)
{
	bool answers = v->owner && (v->owner == v->leader || v->held);
	u64 when = v->changed_at;

	if (v->ends)
		return SERVICE_EXIT;
	/*
	 * The machine with the service has lost only a further volume.  It cannot unmount that, and
	 * so keeps the first one, until its I/O there fails.
	 */
	if (v->stray_at && answers && v->owner != v->self)
		return at(v->stray_at + max(v->wait, v->granted), SERVICE_FENCE, now, wake);
	/* If this node is the owner, somebody here uses the device for something else. */
	if (!v->able || !v->leader || v->owner == v->self || answers)
		return SERVICE_WAIT;
	/* The service of a silent owner may still run.  If it returns, changed_at starts over. */
	if (v->owner)
		when += max(v->wait, v->granted);
	if (v->first_since)
		when += OTHER_FIRST_MS;
	if (v->remote)
		when += COPY_FIRST_MS;
	when = max(when, v->left_until);
	return at(max(when, v->retry_at), SERVICE_CLAIM, now, wake);
}

/* Another machine has the volume, so nobody can use the filesystem here any more. */
static bool is_lost_for_good(const struct service_view *v)
{
	return v->gone_at && v->taken;
}

/*
 * Others may start the service soon, so nothing of it may still run here.  A short loss is only a
 * pause, unless a shutdown waits for it.  Kill twice, because systemd may be starting a process
 * just then, and go on until it knows that it is to stop them.
 */
static enum service_act decide_lost(const struct service_view *v, u64 now, u64 *wake)
{
	u64 pause = v->gone_at ? 0 : service_pause(v->ends ? 0 : v->granted);

	if (v->unstarted && !v->gone_at && !v->ends)
		pause = FIRST_LEASE_MS;
	if (!v->kills)
		return at(v->lost_at + pause, SERVICE_KILL, now, wake);
	if ((v->kills < 2 || v->unheard) &&
	    at(v->killed_at + SERVICE_KILL_MS, SERVICE_KILL, now, wake))
		return SERVICE_KILL;
	/*
	 * Without a majority an unmount waits, which does no harm.  But now nothing may wait,
	 * unless the machine is shutting down anyway.
	 */
	if (is_lost_for_good(v) && v->reboot && !v->ends)
		return at(v->gone_at + STUCK_MS, SERVICE_REBOOT, now, wake);
	return SERVICE_WAIT;
}

/*
 * Somebody's shell in the filesystem must not keep the service from all machines.  Evict more than
 * once, because mounts in containers are found only when there is none outside.  But do not hold up
 * a shutdown, which can go on without an unmount.
 */
static enum service_act decide_stops(const struct service_view *v, u64 now, u64 *wake)
{
	enum service_act act = SERVICE_WAIT;

	if (v->busy)
		return SERVICE_WAIT;
	/* If this machine is to have the service again, they may stay. */
	if (v->stuck_at && (!v->lost_at || v->gone_at || v->ends || v->broken))
		act = at(v->stuck_at + (is_lost_for_good(v) ? LOST_MS : STUCK_MS),
			 v->ends && v->evicted > 1 ? SERVICE_EXIT : SERVICE_EVICT, now, wake);
	return act != SERVICE_WAIT ? act : at(v->retry_at, SERVICE_STOP, now, wake);
}

enum service_act service_decide(const struct service_view *v, u64 now, u64 *wake)
{
	enum service_act act;

	*wake = SERVICE_NEVER;
	if (v->state == SERVICE_IDLE)
		return decide_idle(v, now, wake);
	if (v->lost_at) {
		act = decide_lost(v, now, wake);
		if (act != SERVICE_WAIT)
			return act;
	}
	if (v->state == SERVICE_STOPS)
		return decide_stops(v, now, wake);
	if (v->lost_at)
		return SERVICE_WAIT;
	if (v->ends || v->broken || v->unmounted)
		return SERVICE_STOP;
	if (v->moves)
		return SERVICE_RETURN;
	return v->first_since && v->back ?
	       at(v->first_since + v->back, SERVICE_RETURN, now, wake) : SERVICE_WAIT;
}

void service_see_owner(struct service_view *v, u32 owner)
{
	v->owner = owner;
	if (owner && owner != v->self)
		v->left_until = 0;
}

u64 service_pause(u64 granted)
{
	return (max(granted, (u64)SERVICE_WAIT_MS) - 2 * SERVICE_KILL_MS) / 2;
}

u64 service_lost_since(u64 now, u64 clock, u64 led_until)
{
	u64 passed = led_until && led_until < clock ? (clock - led_until) / 1000000 : 0;

	/* 0 would mean that it is not lost. */
	return now - min(passed, now - 1);
}

u64 service_rest(u64 last, u64 ran)
{
	return last && ran < REST_MAX_MS ? min(2 * last, (u64)REST_MAX_MS) : REST_MS;
}
