// SPDX-License-Identifier: GPL-2.0
/* What is decided for a service. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../../userspace/service/service.h"
#include "unit.h"

#define WAIT	2000

/* What is decided at @now, and when it asks again: "claim", or "wait 2000" */
static bool decides(const char *want, const struct service_view *v, u64 now)
{
	static const char *const names[] = { "wait", "claim", "stop", "return", "kill", "evict",
					     "reboot", "exit", "fence" };
	enum service_act act;
	char text[40];
	u64 wake;

	act = service_decide(v, now, &wake);
	snprintf(text, sizeof(text), act || wake == SERVICE_NEVER ? "%s" : "%s %llu", names[act],
		 (unsigned long long)wake);
	if (!strcmp(text, want))
		return true;
	printf("# at %llu: %s, not %s\n", (unsigned long long)now, text, want);
	return false;
}

void test_service_idle(void)
{
	struct service_view v = { .self = 1, .leader = 2, .able = true, .changed_at = 100,
				  .wait = WAIT };

	check(decides("claim", &v, 100), "service: a free volume is claimed at once");
	v.first_since = 1;
	check(decides("wait 5100", &v, 100) && decides("claim", &v, 5100),
	      "service: the preferred machine comes first");
	v.first_since = 0;
	v.retry_at = 700;
	check(decides("wait 700", &v, 100), "service: what failed is not repeated at once");
	v.owner = 2;
	check(decides("wait", &v, 9999), "service: another machine has the volume");
	v.stray_at = 500;
	check(decides("wait 2500", &v, 600) && decides("fence", &v, 2500),
	      "service: it has lost a further volume, and cannot unmount that");
	v.stray_at = 0;
	v.owner = 3;
	check(decides("wait 2100", &v, 100) && decides("claim", &v, 2100),
	      "service: a silent owner has time to stop");
	v.held = true;
	check(decides("wait", &v, 9999), "service: an owner that answers need not lead");
	v.held = false;
	v.remote = true;
	check(decides("wait 3100", &v, 2100), "service: machines with a copy come first");
	v.leader = 0;
	check(decides("wait", &v, 9999), "service: nothing is claimed without a leader");
	v.leader = 2;
	v.owner = 1;
	check(decides("wait", &v, 9999), "service: somebody else uses the device here");
	v.owner = 0;
	v.able = false;
	check(decides("wait", &v, 9999), "service: a member without all data does not claim");
	v.ends = true;
	check(decides("exit", &v, 9999), "service: what does not run here ends at once");
	v = (struct service_view){ .self = 1, .leader = 2, .able = true, .wait = WAIT,
				   .left_until = SERVICE_TAKEN_MS };
	service_see_owner(&v, 1);
	service_see_owner(&v, 0);
	check(decides("wait 30000", &v, 100), "service: after a move it is left to the others");
	service_see_owner(&v, 3);
	check(decides("wait 2000", &v, 100), "service: until one of them has taken it");
	v = (struct service_view){ .self = 1, .leader = 2, .able = true, .wait = WAIT,
				   .retry_at = service_rest(0, 1000) };
	check(decides("wait 300000", &v, 100) && decides("claim", &v, 300000),
	      "service: after a failure it waits, then claims");
	check(service_rest(300000, 1000) == 600000 && service_rest(2400000, 1000) == 3600000 &&
	      service_rest(3600000, 3600000) == 300000,
	      "service: it waits longer each time, until it has run for an hour");
}

void test_service_lost(void)
{
	struct service_view v = { .state = SERVICE_RUNS, .self = 1, .leader = 1, .owner = 1,
				  .able = true, .wait = WAIT, .reboot = true };

	check(decides("wait", &v, 9999), "service: it runs");
	v.unstarted = true;
	v.lost_at = 100;
	check(decides("wait 10100", &v, 9999) && decides("kill", &v, 10100),
	      "service: before its start, it waits longer for a lease");
	v.unstarted = false;
	v.lost_at = 0;
	v.first_since = 5000;
	check(decides("wait", &v, 9999), "service: it does not return by itself");
	v.back = 6000;
	check(decides("wait 11000", &v, 9999) && decides("return", &v, 11000),
	      "service: it returns to the preferred machine if it is told to");
	v.first_since = 0;
	v.moves = true;
	check(decides("return", &v, 9999), "service: it is moved");
	v.moves = false;
	v.unmounted = true;
	check(decides("stop", &v, 9999), "service: somebody unmounts the volume");
	v.unmounted = false;
	v.broken = true;
	check(decides("stop", &v, 9999), "service: a unit fails");
	v.lost_at = 1000;
	check(decides("wait 1500", &v, 1000) && decides("kill", &v, 1500),
	      "service: a short loss is a pause, a longer one ends it");
	v.state = SERVICE_STOPS;
	v.busy = true;
	v.kills = 1;
	v.killed_at = 1500;
	check(decides("wait 2000", &v, 1500) && decides("kill", &v, 2000),
	      "service: what was restarted meanwhile is killed, too");
	v.kills = 2;
	v.killed_at = 2000;
	v.unheard = true;
	check(decides("wait 2500", &v, 2000) && decides("kill", &v, 2500),
	      "service: and so on, until systemd knows that it is to stop them");
	v.unheard = false;
	check(decides("wait", &v, 99999), "service: an unmount may wait for a majority");
	v.gone_at = 50000;
	check(decides("wait", &v, 99999), "service: nor a broken disk, if nobody has taken over");
	v.taken = true;
	check(decides("wait 80000", &v, 50000) && decides("reboot", &v, 80000),
	      "service: after fencing it may not");
	v.busy = false;
	v.stuck_at = 51000;
	v.retry_at = 90000;
	check(decides("wait 56000", &v, 51000) && decides("evict", &v, 56000),
	      "service: who uses a lost filesystem is killed first");
	v.evicted = 1;
	v.stuck_at = 57000;
	check(decides("wait 62000", &v, 57000) && decides("evict", &v, 62000),
	      "service: whoever is left, too");
	check(decides("reboot", &v, 80000), "service: if that does not help, the machine restarts");
	v.busy = true;
	v.stuck_at = 0;
	v.evicted = 0;
	v.ends = true;
	check(decides("wait", &v, 99999), "service: a machine that shuts down does not restart instead");
	v.ends = false;
	v.reboot = false;
	check(decides("wait", &v, 99999), "service: nor does the machine restart if it must not");
	v.busy = false;
	v.retry_at = 60000;
	check(decides("wait 60000", &v, 50000) && decides("stop", &v, 60000),
	      "service: a failed unmount is tried again");
	v.lost_at = 0;
	v.gone_at = 0;
	v.stuck_at = 50000;
	v.retry_at = 90000;
	check(decides("wait 80000", &v, 50000) && decides("evict", &v, 80000),
	      "service: who keeps the filesystem in use is killed after a while");
	v.evicted = 1;
	check(decides("evict", &v, 80000), "service: and the next one, too");
	v.broken = false;
	v.lost_at = 40000;
	v.kills = 2;
	check(decides("wait 90000", &v, 80000), "service: but not if the service may return here");
	v.lost_at = 0;
	v.evicted = 2;
	v.ends = true;
	check(decides("exit", &v, 80000), "service: a shutdown does not wait for more than that");
	v = (struct service_view){ .state = SERVICE_RUNS, .lost_at = 70, .gone_at = 70,
				   .wait = WAIT };
	check(decides("kill", &v, 70), "service: after fencing it is killed at once");
}

void test_service_pause(void)
{
	struct service_view v = { .state = SERVICE_RUNS, .lost_at = 1000, .wait = 30000 };

	check(decides("wait 1500", &v, 1000), "service: a long wait of its own gives it no time");
	v.granted = 30000;
	check(decides("wait 15500", &v, 4000) && decides("kill", &v, 15500),
	      "service: one that is in the log does");
	v.ends = true;
	check(decides("kill", &v, 1500), "service: a shutdown does not wait for that long");
	v.ends = false;
	v.gone_at = 2000;
	check(decides("kill", &v, 2000), "service: nor does a machine that cannot use the volume");
	v = (struct service_view){ .self = 1, .leader = 2, .owner = 3, .able = true, .wait = WAIT,
				   .granted = 30000 };
	check(decides("wait 30000", &v, 100), "service: the others wait for as long as the log says");
}

void test_service_late(void)
{
	const u64 s = 1000000000;

	check(service_lost_since(9000, 50 * s, 0) == 9000 &&
	      service_lost_since(9000, 50 * s, 51 * s) == 9000,
	      "service: a loss begins when it is seen");
	check(service_lost_since(9000, 50 * s, 48 * s) == 7000,
	      "service: or when this machine led last, if it is seen late");
	check(service_lost_since(9000, 50 * s, 10 * s) == 1,
	      "service: the machine may have been suspended for longer than it ran");
}

/* When it does @act, if it is asked only when it wants to be, and up to @late ms after that */
static u64 time_of(struct service_view v, enum service_act act, u64 now, unsigned int late)
{
	u64 wake;

	while (service_decide(&v, now, &wake) != act)
		now = wake + rand() % (late + 1);
	return now;
}

/*
 * Another member is elected at 0.  The owner's module knows at 500 ms, at worst, that it has no
 * majority.  raftblk serve may learn of it a little later.  Each machine has a --wait of its own, and the
 * log may have that of the owner.  See "Why it never runs twice" in Documentation/internals/service.md.
 */
void test_service_once(void)
{
	bool once = true;

	for (int i = 0; i < 100000; i++) {
		u64 lost = 1 + rand() % 900;
		struct service_view old = { .state = SERVICE_RUNS, .lost_at = lost,
					    .wait = WAIT + rand() % 10000 };
		struct service_view new = { .self = 2, .leader = 2, .owner = 1, .able = true,
					    .wait = WAIT + rand() % 10000 };
		u64 killed;

		old.granted = rand() % 2 ? old.wait : 0;
		new.granted = old.granted;
		killed = time_of(old, SERVICE_KILL, lost, 40);
		old.state = SERVICE_STOPS;
		old.kills = 1;
		old.killed_at = killed;
		killed = time_of(old, SERVICE_KILL, killed, 40);
		once = once && killed < time_of(new, SERVICE_CLAIM, 0, 0);
	}
	check(once, "service: never on two machines");
}
