/* SPDX-License-Identifier: GPL-2.0 */
/* A service that runs on the machine that has a volume: what to do next, and its units. */
#ifndef RAFTBLK_SERVICE_H
#define RAFTBLK_SERVICE_H

#include <limits.h>
#include <stdio.h>

#include "../../kernel/core/base/port.h"
#include "../lib/systemd.h"

#define SERVICE_NEVER	(~0ULL)
#define SERVICE_TAKEN_MS	30000	/* for another machine to take a service that is moved */
#define SERVICE_KILL_MS		500	/* from one kill to the next */
#define SERVICE_WAIT_MS		2000	/* the shortest --wait, in every release */

enum service_state {
	SERVICE_IDLE,		/* nothing runs here */
	SERVICE_RUNS,		/* this machine has the volume, and systemd was told to start all */
	SERVICE_STOPS,		/* systemd was told to stop all */
};

enum service_act {
	SERVICE_WAIT,
	SERVICE_CLAIM,		/* open the device, then start the service */
	SERVICE_STOP,
	SERVICE_RETURN,		/* stop the service, so that the preferred machine takes it */
	SERVICE_KILL,		/* kill all processes, then stop the service */
	SERVICE_EVICT,		/* kill whoever keeps the filesystem in use, then stop again */
	SERVICE_REBOOT,
	SERVICE_EXIT,
	SERVICE_FENCE,		/* open and close a further volume whose owner is silent */
};

/**
 * struct service_view - all that a decision depends on; times are in ms
 * @self, @leader, @owner: node ids; 0: none
 * @held: the leader says that the owner answers, and keeps the volume
 * @able: this machine could take the service
 * @remote: it is not preferred, and all its I/O would go to other machines
 * @unstarted: the volume was just claimed, and the start waits for the first lease
 * @first_since: since when another machine, which is preferred, has been able to take the service;
 *	0: it is not
 * @back: return the service to that machine when it has been able for this long; 0: never
 * @ends: systemd has asked this process to end
 * @broken: a unit of the service has failed, and systemd does not restart it
 * @moves: another machine is to take the service
 * @unmounted: somebody has unmounted the volume, so systemd has stopped the service
 * @busy: the service is being stopped
 * @unheard: systemd has not confirmed that it stops the service
 * @kills: how often the processes were killed since the volume was lost, last at @killed_at
 * @changed_at: since when leader, term and owner have been the same, and not @held
 * @stray_at: since when the owner of a further volume has been silent; 0: it is not
 * @lost_at: since when this machine cannot use the volume that it has; 0: it can
 * @gone_at: since when it is certain that this will not change, as after fencing; 0: it is not
 * @taken: another machine has the volume
 * @stuck_at: since when the filesystem could not be unmounted because it is in use; 0: it could
 * @evicted: how often those who use it were killed for that
 * @retry_at: do not repeat what has failed before this time
 * @left_until: after a move, leave the service to the others until then, or until one takes it
 * @wait: how long another machine that has fallen silent has to stop the service
 * @granted: how long the owner has for that according to the log, whoever it is; 0: nothing special
 * @reboot: restart the machine if the service cannot be stopped
 */
struct service_view {
	enum service_state state;
	u32 self, leader, owner;
	bool held, able, remote, unstarted;
	u64 first_since, back;
	bool ends, broken, moves, unmounted, busy, unheard;
	unsigned int kills;
	u64 killed_at, changed_at, stray_at, lost_at, gone_at, stuck_at, retry_at, left_until;
	bool taken;
	unsigned int evicted;
	u64 wait, granted;
	bool reboot;
};

/**
 * service_decide() - what to do now
 * @wake: with SERVICE_WAIT: when to ask again if nothing has happened until then
 */
enum service_act service_decide(const struct service_view *v, u64 now, u64 *wake);

/* Set @v->owner. */
void service_see_owner(struct service_view *v, u32 owner);

/* For how many ms a service survives the loss of its volume.  @granted: as in the view */
u64 service_pause(u64 granted);

/**
 * service_lost_since() - since when this machine cannot use the volume, in ms
 * @now: the time in ms
 * @clock: the time in ns, which also goes on while the machine is suspended
 * @led_until: until when it led, by the same clock; 0: not known, so the answer is @now
 */
u64 service_lost_since(u64 now, u64 clock, u64 led_until);

/*
 * For how many ms to leave the service to others after it has failed here.  @last: the same after
 * the last failure, or 0; @ran: how long it has run since.
 */
u64 service_rest(u64 last, u64 ran);

/* How the daemon's status text begins, and what it has in it; otherwise it waits for something. */
#define SERVICE_SAYS_RUNS	"the service runs here"
#define SERVICE_SAYS_STARTS	"the service is being started here"
#define SERVICE_SAYS_FAILED	" failed at "

/* ---- settings.c ---- */

#define SERVICE_UNITS	"/etc/systemd/system/"
#define SERVICE_WORDS	1024
#define SERVICE_VOLUMES	9
#define SERVICE_MOUNTS	8

/* The first four fields of a line of /etc/fstab; @type and @options may be "". */
struct service_mount {
	char what[256], where[1024], type[32], options[512];
};

/**
 * struct service_units - names of the units of a volume's service
 * @target: pulls in all others
 * @slice: has their processes
 * @once: has those of units that stay active without one, such as an address
 * @daemon: 'raftblk serve'
 * @failed: tells the daemon that a unit has failed
 */
struct service_units {
	char target[64], slice[160], once[160], daemon[160], failed[160];
	char mount[SERVICE_MOUNTS][PATH_MAX];
};

/**
 * struct service - what the user has said
 * @name: the volume that the service follows.  Its owner takes the other volumes
 * @volume: all volumes of the service; the first one is @name
 * @units: the units to start, separated by spaces
 * @layers: the units that make devices from the volumes, the lowest first
 * @prefer: the preferred machine, see member_lasting_id(); 0: none
 * @back, @wait, @reboot: as in struct service_view
 * @unit: follows from the rest; service_load() or service_name_units() sets it
 */
struct service {
	char name[32];
	char volume[SERVICE_VOLUMES][32];
	struct service_mount mount[SERVICE_MOUNTS];
	unsigned int nr_volumes, nr_mounts;
	char units[SERVICE_WORDS], layers[SERVICE_WORDS];
	u32 prefer;
	u64 back, wait;
	bool reboot;
	struct service_units unit;
};

void service_init(struct service *s, const char *name);
void service_name_units(struct service *s);

/* Add a volume, unless the service has it.  Return false if there are too many. */
bool service_add_volume(struct service *s, const char *name);

/* Add "DIR" or "DEVICE DIR [TYPE [OPTIONS]]".  Return it, or NULL if it has another form. */
struct service_mount *service_add_mount(struct service *s, const char *text);

/* Copy the next word of @*words to @word, which has SERVICE_WORDS bytes.  False: there is none. */
bool service_next_word(const char **words, char *word);

/* Write the settings to the target's file. */
void service_print(const struct service *s, FILE *f);

/* Read what 'raftblk service' has stored.  Return 0 or -errno; -EINVAL if it is not complete. */
int service_load(struct service *s, const char *name);

/* The same for the service that has this volume, as its first one or as another one. */
int service_find(struct service *s, const char *volume);

/* Does the service export the volume with raftblk-nvme@.service? */
bool service_exports(const struct service *s, const char *volume);

/* ---- state.c ---- */

/* The service may start here while RUN_DIR has a file of its name.  Return 0 or -1 and errno. */
int service_permit(const struct service *s, bool may_start);

/*
 * The volume is up again.  systemd starts the daemon when the device appears, but not if it is just
 * stopping it, as after 'down --force'.  So have it started in any case.
 */
void service_restart(const char *name);

/*
 * Why does the daemon not run?  "paused", or "waits": systemd starts it when the volume has its device.
 * NULL: it runs.
 */
const char *service_rests(const struct service *s);

/* "runs", "waits", "failed" or "paused" on this machine, or NULL if no service follows the volume */
const char *service_state(const char *name);

/* ---- parts.c ---- */

/**
 * struct service_parts - all units whose processes belong to the service
 * @given: the first @given of them are those that the target starts
 * @own: the first @own are these and their parts, as postgresql@15-main.service is a part of
 *	postgresql.service.  The others are started by a timer or a socket of the service
 * @all: so are all instances of the unit's template, also those that are created later
 */
struct service_parts {
	struct unit_list list;
	unsigned int given, own;
	bool all[UNIT_LIST_MAX];
};

void service_find_parts(const struct service *s, struct service_parts *parts);

/* ---- units.c ---- */

/* Is this mount unit free, or of this service? */
bool service_owns_mount(const struct service *s, const char *unit);

/* Does the service fail if this unit does?  This asks only the files. */
bool service_fails_with(const struct service *s, const char *unit);

/*
 * Write the units in place of those that there are, or remove them.  If they cannot be written,
 * nothing changes.  Return EXIT_OK or an exit code after an error message.
 */
int service_store(const struct service *s, const struct service_parts *parts);
void service_remove(const struct service *s);

/* ---- serve.c ---- */

/* Keep the service where its volume is, until this process is stopped.  Return an exit code. */
int service_serve(const char *name);

#endif /* RAFTBLK_SERVICE_H */
