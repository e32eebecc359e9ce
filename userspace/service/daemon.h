/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of 'raftblk serve': look.c sees, service.c decides, act.c and stop.c act. */
#ifndef RAFTBLK_DAEMON_H
#define RAFTBLK_DAEMON_H

#include "../lib/address.h"
#include "../lib/jobs.h"
#include "../module/nl.h"
#include "service.h"

#define DAEMON_RETRY_MS	5000
#define DAEMON_STANDBY_MS	5000	/* until a standby tells the module again */
#define DAEMON_AGAIN_MS	500	/* until systemd is asked again, if it could not be reached */

/* The steps of a stop, in their order.  Only a later try begins with the first one. */
enum stop_step {
	STOP_EVICT,		/* kill whoever is in the way */
	STOP_THAW,
	STOP_UNITS,		/* all but the layers */
	STOP_FILES,		/* what the kernel still has of the filesystems */
	STOP_LAYERS,
	STOP_DEVICES,		/* what the layers have left behind */
	STOP_REPORT,
	STOP_DONE,
};

/**
 * struct held - a volume of the service
 * @device: /dev/raftblk/NAME
 * @fd: that device, or -1; while it is open, no other machine can have the volume
 * @stored: systemd has a copy of @fd, which keeps the volume while this process is restarted
 * @open: something on this machine has it open for writing, even if that right was lost
 * @leases: see volume_has_leases(); @asked: this process has asked for them
 * @lease_until: the end of this machine's lease, in ns of nl_now(); 0: it has none
 * @notice_ms: the time of the notice that this machine has applied as the leader; or 0
 * @owes_notice: the other members do not know yet what they should
 */
struct held {
	char device[64];
	int fd;
	bool stored, open, leases, asked, owes_notice;
	u64 lease_until, notice_ms;
};

/**
 * struct daemon - the service, as this process knows it
 * @events: gets the module's events
 * @term: the first volume's term
 * @leads_until: look again then, because leadership or a lease may have ended
 * @led_until: the last such time since the service was started, in ns of nl_now(); 0: not known
 * @signals: a signalfd
 * @mounts: tells when anything is mounted or unmounted
 * @rdev: the device of each mount, when it was last seen
 * @mounted: how many of the mounts are there
 * @falls: how often it came here because the preferred machine had lost it
 * @returns: the service is being stopped so that another machine takes it
 * @declined: that machine did not take it, so leave it here until that one has restarted
 * @started_at: when the service was last started here
 * @resumes: it may have been running, so a unit that has been removed since is no failure
 * @started: systemd has started it
 * @may_notice: the first volume takes notices
 * @first_owns: the preferred machine is the owner
 * @standby_at: when the module was last told that this machine stands by; 0: it does not
 * @rest: for how long it was left to others after it had failed here, in ms
 * @unable: why this machine cannot take the service, or ""
 * @busy_volume: a further volume that is not free, or NULL
 * @stray: one that this member could take from a silent owner, or NULL
 * @culprit: the unit that has failed, or ""
 * @failure: what to say until @rest_end
 * @refusal: why the service is still here although it was to leave, or ""
 * @host: the machine of the owner
 * @step: how far it is stopped, in state SERVICE_STOPS
 * @jobs, @child: what is under way, for the start or for @step
 * @again_at: when to give systemd these jobs, if it does not have them; 0: it has
 * @said: the status text; @told: systemd has it
 */
struct daemon {
	struct nl nl, events;
	struct service s;
	struct service_view v;
	struct held held[SERVICE_VOLUMES];
	u64 term, leads_until, led_until;
	int signals, mounts;
	dev_t rdev[SERVICE_MOUNTS];
	unsigned int mounted, falls;
	bool returns, declined, resumes, started, may_notice, first_owns;
	u64 started_at, standby_at, rest, rest_end;
	const char *busy_volume;
	const struct held *stray;
	char unable[300], culprit[300], failure[500], refusal[200], host[ADDRESS_HOST];
	enum stop_step step;
	struct jobs jobs;
	pid_t child;
	u64 again_at;
	char said[800];
	bool told;
};

/* look.c */
void daemon_look(struct daemon *d);
/* Count the mounts of the service that are there.  This never waits for a device. */
unsigned int daemon_count_mounts(struct daemon *d);
/* Return a volume that is still in use, although the service has been stopped, or NULL. */
const struct held *daemon_find_used(struct daemon *d);
void daemon_say(struct daemon *d, const char *fmt, ...) __printf(2, 3);
void daemon_tell_state(struct daemon *d);

/* act.c */
void daemon_claim(struct daemon *d);
void daemon_fence(struct daemon *d);
/* Take over the volumes from the last daemon.  Return true if all of them are held now. */
bool daemon_inherit(struct daemon *d);
void daemon_release(struct daemon *d);
void daemon_start(struct daemon *d, bool resumes);
/* Go on with the start, after an answer of systemd or at @d->again_at. */
void daemon_start_step(struct daemon *d);
/* Tell systemd and the other members what they do not know yet.  Return true if some is left. */
bool daemon_publish(struct daemon *d);
/* Tell the leaders whether this machine would take the service. */
void daemon_stand_by(struct daemon *d);

/* stop.c */
void daemon_stop(struct daemon *d);
void daemon_kill(struct daemon *d);
void daemon_evict(struct daemon *d);
/* Go on with the stop, after an answer of systemd, the end of the child, or at @d->again_at. */
void daemon_stop_step(struct daemon *d);

#endif /* RAFTBLK_DAEMON_H */
