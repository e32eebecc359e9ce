// SPDX-License-Identifier: GPL-2.0
/* service: set up a service that follows a volume, and say where it is to run. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../disk/busy.h"
#include "../disk/mounts.h"
#include "../disk/users.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/systemd.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "../service/service.h"
#include "args.h"
#include "service_setup.h"
#include "verbs.h"

#define LOOK_MS		200	/* no event says that a service has been started */
#define NOTICE_MS	3000	/* for a new owner to say that it starts the service */

static int load(struct service *s, const char *name)
{
	int err = service_find(s, name);

	if (err == -ENOENT)
		return fail(REFUSED(NOT_FOUND), "no service follows volume '%s' on this machine; 'raftblk service "
			    "%s --mount DIR' sets one up", name, name);
	if (err)
		return fail(code_of(-err), "the settings of the service cannot be read from /etc/systemd/"
			    "system/raftblk-%s.target: %s. To store them again, run 'raftblk service %s "
			    "--mount DIR' with the same options as before", name, strerror(-err), name);
	return EXIT_OK;
}

/* ---- where it runs ---- */

static bool is_owned_here(struct nl_volume *vol)
{
	return vol->has.lease_until ||
	       member_lasting_id(vol, vol->owner) == member_lasting_id(vol, vol->node_id);
}

static void show_standbys(struct nl_volume *vol)
{
	if (volume_lacks_standby(vol))
		puts("  no other machine could take the service");
	list_for_each(id, vol->standby_ids)
		printf("  %s stands by\n", USER_TEXT(vol, id->value));
}

static void show_here(const struct service *s)
{
	const char *rests = service_rests(s);
	char text[500];

	if (!rests)
		printf("  this machine: %s\n", systemd_property(s->unit.daemon, "StatusText", text, sizeof(text))[0] ?
		       text : "starts");
	else if (!strcmp(rests, "paused"))
		printf("  this machine: takes no part, until you run 'raftblk service resume %s'\n",
		       s->name);
	else
		puts("  this machine: waits for the volume");
}

static int show(struct target *t, const struct service *s)
{
	int ret = target_require(t);

	if (ret)
		return ret;
	for (unsigned int i = 0; i < s->nr_volumes; i++)
		printf("%s%s", i ? " " : "", s->volume[i]);
	printf("%s%s", s->layers[0] ? "  " : "", s->layers);
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		printf("%s%s", i ? " " : "  ", s->mount[i].where);
	printf("  %s\n", s->units);
	if (t->vol->owner)
		printf("  the volume is open on %s\n", USER_TEXT(t->vol, t->vol->owner));
	else
		puts("  the volume is not open for writing on any machine");
	show_standbys(t->vol);
	show_here(s);
	return EXIT_OK;
}

/* ---- orders ---- */

/**
 * struct guests - processes that use the filesystem, but do not belong to the service
 * @names: "12 (bash), 15 (less)"
 */
struct guests {
	const struct service *s;
	char names[300];
};

/* All processes of the service are in its two slices.  One that has just ended counts, too. */
static bool is_of_service(pid_t pid, const struct service *s)
{
	FILE *f __fclose = fopen(FORMAT("/proc/%d/cgroup", pid), "re");
	char line[PATH_MAX], slice[160];
	bool is = true;

	while (f && fgets(line, sizeof(line), f))
		if (!strncmp(line, "0::", 3))
			is = sscanf(line, "0::/raftblk.slice/%159[^/\n]", slice) == 1 &&
			     (!strcmp(slice, s->unit.slice) || !strcmp(slice, s->unit.once));
	return is;
}

static void add_guest(pid_t pid, const char *name, void *data)
{
	struct guests *g = data;

	if (!is_of_service(pid, g->s))
		text_add(g->names, sizeof(g->names), "%s%d (%s)", g->names[0] ? ", " : "", pid,
			 name);
}

/* They would keep the filesystem from being unmounted, so find them before anything is stopped. */
static int refuse_guests(const struct service *s)
{
	struct guests g = { .s = s };
	struct stat st;

	for (const struct service_mount *m = s->mount; m < s->mount + s->nr_mounts; m++) {
		/* This process may have been started in that filesystem, too. */
		if (!chdir("/") && !stat(m->what, &st) && mount_on(st.st_rdev, m->where))
			device_each_user(st.st_rdev, m->where, add_guest, &g);
		if (g.names[0])
			return fail(REFUSED(IN_USE), "processes that do not belong to the service use %s: %s. "
				    "Nothing was stopped. End them, or leave that directory if they are "
				    "shells, then run this command again", m->where, g.names);
	}
	return EXIT_OK;
}

/* A daemon that starts forgets that it was waiting after a failure. */
static int resume_here(const struct service *s)
{
	return systemctl("enable --quiet", s->unit.daemon) ||
	       systemctl("restart --no-block", s->unit.daemon) ? EXIT_ERROR : EXIT_OK;
}

static int check_unused(const char *volume)
{
	const char *path = FORMAT("/dev/raftblk/%s", volume);
	int fd __close = open(path, O_RDONLY | O_EXCL | O_CLOEXEC);
	char who[200] = "";
	struct stat st;

	if (fd >= 0 || errno != EBUSY)
		return EXIT_OK;
	if (!stat(path, &st))
		device_user(st.st_rdev, who, sizeof(who));
	return fail(REFUSED(IN_USE), "%s is still in use here: %s. End what uses it, then run this command again",
		    volume, who[0] ? who : "perhaps in a container, or by a filesystem that was unmounted "
		    "while it was frozen");
}

/* The daemon kills who uses the filesystem, but it does not insist, because of shutdowns. */
static int pause_here(const struct service *s)
{
	const char *state = service_state(s->name);
	int ret = EXIT_OK;

	if (systemctl("disable --quiet --now", s->unit.daemon))
		return EXIT_ERROR;
	for (unsigned int i = 0; i < s->nr_volumes && !ret; i++)
		ret = check_unused(s->volume[i]);
	/* No other machine can take the service, and it is better to run here than nowhere. */
	if (ret && state && !strcmp(state, "runs") && !resume_here(s))
		fail(0, "this machine is not paused, so that the service can go on here");
	return ret;
}

/* Get the name of another machine that has the volume.  Return false if there is none in time. */
static bool wait_taken(struct nl *nl, struct nl *events, const char *name, char host[ADDRESS_HOST])
{
	u64 until = now_ms() + SERVICE_TAKEN_MS, owner = 0;
	struct nl_volume *vol;
	u64 now;

	while (!owner && (now = now_ms()) < until && !nl_show(nl, name, &vol)) {
		owner = is_owned_here(vol) ? 0 : vol->owner;
		member_user(vol, owner, host);
		spec_put(vol);
		if (!owner)
			nl_event(events, until - now, NULL);
	}
	return owner;
}

/*
 * Wait while the machine that has taken the volume starts the service.  A daemon or a volume of
 * release 0.1 does not tell when that is done.
 */
static int wait_started(struct nl *nl, const struct service *s, const char *host)
{
	u64 until = now_ms() + NOTICE_MS, token = 0, owner = 0;
	bool same, ready, starts;
	struct nl_volume *vol;

	do {
		if (nl_show(nl, s->name, &vol))
			return EXIT_ERROR;
		token = token ? token : vol->owner_token;
		/* A client knows no tokens. */
		owner = owner ? owner : member_lasting_id(vol, vol->owner);
		same = vol->owner && vol->owner_token == token &&
		       member_lasting_id(vol, vol->owner) == owner;
		ready = vol->owner_ready;
		starts = vol->has.owner_wait || now_ms() < until;
		spec_put(vol);
	} while (same && starts && !ready && !usleep(LOOK_MS * 1000));
	if (!same)
		return fail(EXIT_ERROR, "%s has given %s up before the service ran; 'raftblk service %s' there "
			    "says why", host, s->name, s->name);
	if (ready)
		printf("the service runs on %s\n", host);
	else
		printf("'raftblk service %s' there says when the service runs\n", s->name);
	return EXIT_OK;
}

/*
 * The daemon stops the service, and takes it back if no other machine takes it.  So this command
 * may be interrupted.
 */
static int hand_over(struct nl *nl, struct nl *events, const struct service *s)
{
	char text[300], host[ADDRESS_HOST];

	if (systemctl("kill --kill-who=main --signal=USR2", s->unit.daemon))
		return EXIT_ERROR;
	if (!wait_taken(nl, events, s->name, host))
		return fail(EXIT_TIMEOUT, "no other machine has taken %s within %d s. On the "
			    "others, 'journalctl -u \"%s\"' says why. This machine: %s",
			    s->name, SERVICE_TAKEN_MS / 1000, s->unit.daemon,
			    systemd_property(s->unit.daemon, "StatusText", text, sizeof(text)));
	printf("%s has %s now\n", host, s->name);
	fflush(stdout);
	return wait_started(nl, s, host);
}

static int refuse_elsewhere(const struct service *s, struct nl_volume *vol)
{
	u64 owner = vol->owner;

	if (!owner)
		return fail(EXIT_ERROR, "no machine has %s open for writing, so there is nothing to move; "
			    "'raftblk service %s' on each machine says why", s->name, s->name);
	return fail(REFUSED(IN_USE), "%s is open on %s, not on this machine; run this command there", s->name,
		    USER_TEXT(vol, owner));
}

static int move(const struct service *s)
{
	struct nl_volume *vol __put = NULL;
	struct nl nl __nl_close = { }, events __nl_close = { };
	int ret = nl_open(&nl, false) ?: nl_show(&nl, s->name, &vol);

	if (ret)
		return ret;
	if (!is_owned_here(vol))
		return refuse_elsewhere(s, vol);
	return nl_open(&events, false) ?: nl_subscribe(&events) ?: hand_over(&nl, &events, s);
}

static int forget(const struct service *s)
{
	int ret = pause_here(s);

	if (ret)
		return ret;
	service_remove(s);
	return systemctl("daemon-reload", NULL) ? EXIT_ERROR : EXIT_OK;
}

/* @stops: the service is stopped here, if it runs */
static const struct order {
	const char *name;
	int (*run)(const struct service *s);
	bool stops;
} orders[] = {
	{ "pause", pause_here, true }, { "resume", resume_here, false }, { "move", move, true },
	{ "remove", forget, true },
};

static int unnamed_service(const struct args *a)
{
	return !a->nr_pos ? 0 : a->nr_pos == 1 && find_named(orders, a->pos[0]) ? 1 : -1;
}

/* A service has the name of a device.  A copy in a pool may have the same name as another one. */
static int check_same(const struct target *t)
{
	struct nl_volume *device __put = NULL;

	if (!t->vol || nl_get(t->nl, t->name, &device) || !strcmp(device->uuid, t->vol->uuid))
		return EXIT_OK;
	return fail(REFUSED(NOT_UP), "%s is not attached on this machine; '%s' is another volume here",
		    t->typed, t->name);
}

static int run_service(struct target *t, const struct args *a)
{
	const char *name = t->name, *why = name_problem(name);
	const struct order *order;
	struct service s;
	int ret = why ? fail(EXIT_USAGE, "'%s': %s", name, why) : check_same(t) ?: systemd_check();

	if (ret)
		return ret;
	if (a->nr_pos == 1 && (a->opt[OPT_MOUNT] || a->opt[OPT_START]))
		return service_set_up(t, a);
	for (size_t i = 0; i < OPT_MAX; i++)
		if (a->opt[i] && a->nr_pos > 1)
			return fail(EXIT_USAGE, "'raftblk service %s' takes no options", a->pos[0]);
		else if (a->opt[i])
			return fail(EXIT_USAGE, "options are only for setting a service up, so "
				    "--mount or --start is needed, too");
	ret = load(&s, name);
	if (ret || a->nr_pos == 1)
		return ret ? ret : show(t, &s);
	order = find_named(orders, a->pos[0]);
	if (!order)
		return fail(EXIT_USAGE, "'%s' is not pause, resume, move or remove", a->pos[0]);
	ret = order->stops ? refuse_guests(&s) : EXIT_OK;
	return ret ? ret : order->run(&s);
}

static const struct opt service_opts[] = {
	{ OPT_MOUNT, "mount", "DIR", "where the volume is mounted; or 'DEVICE DIR TYPE OPTIONS'", FOR_ALL },
	{ OPT_START, "start", "UNIT", "a systemd unit to start when the volume is mounted", FOR_ALL },
	{ OPT_LAYER, "layer", "UNIT", "a unit that makes a device from the volume, as for LUKS or LVM", FOR_ALL },
	{ OPT_WITH, "with", "VOLUME", "another volume that the service needs", FOR_ALL },
	{ OPT_PREFER, "prefer", "NODE", "the machine that takes the service if several could", FOR_ALL },
	{ OPT_RETURN_AFTER, "return-after", "TIME",
	  "move the service back to the preferred machine when that has been up this long", FOR_ALL },
	{ OPT_WAIT, "wait", "TIME",
	  "take over from a machine that has been silent for this long; 2000ms by default. "
	  "Without its network, the service survives half of that, less 0.5 s", FOR_ALL },
	{ OPT_ON_STUCK, "on-stuck", "reboot|leave",
	  "what to do if the service cannot be stopped; reboot by default", FOR_ALL },
	OPT_END
};

const struct verb service_verb = {
	.name = "service", .args = "[pause|resume|move|remove] [NAME]", .min = 0, .max = 2,
	.summary = "run a service on the machine that has the volume",
	.opts = service_opts, .on = { run_service }, .unnamed = unnamed_service,
	.pools = POOLS_VOLUMES_ONLY,
	.help =
	"To make a service follow the volume, run this with --mount, in the same way on\n"
	"each machine. One machine mounts the volume and starts the units. If that machine\n"
	"dies or loses the volume, another one takes over. The units no longer start at\n"
	"boot, but only where the volume is mounted. Without --mount, nothing is mounted,\n"
	"and the units use the device itself.\n"
	"\n"
	"service NAME           show where the service runs\n"
	"service pause NAME     hand the service over, and keep it away from this machine,\n"
	"                       also after a reboot\n"
	"service resume NAME    end the pause; after a failed unit, try again at once\n"
	"service move NAME      hand the service over from this machine to another one, and\n"
	"                       wait until it runs there\n"
	"service remove NAME    stop the service here, and undo its setup;\n"
	"                       its units stay disabled\n"
	"\n"
	"Example: raftblk service vol0 --mount /var/lib/postgresql --start postgresql\n"
	"First copy the data to the volume; see\n"
	DOCUMENTS "/failover.md\n"
	"That page also has LUKS, LVM, mount options and several volumes.\n"
	"raftblk(8) says more about the options under SERVICES.",
};
