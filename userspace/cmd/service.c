// SPDX-License-Identifier: GPL-2.0
/* service: set up a service that follows a volume, and say where it is to run. */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../disk/busy.h"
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
#include "../service/service.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

/* Until the silent machine knows that it has no majority, and for the two kills (ownership.md). */
#define WAIT_MS		(1000 + 2 * SERVICE_KILL_MS)

static int load(struct service *s, struct service_units *u, const char *name)
{
	int err = service_load(s, name);

	if (err == -ENOENT)
		return fail(EXIT_ERROR, "no service follows volume '%s' on this machine; 'raftblk service "
			    "%s --mount DIR' sets one up", name, name);
	if (err)
		return fail(code_of(-err), "the settings of the service cannot be read from /etc/systemd/"
			    "system/raftblk-%s.target: %s. To store them again, run 'raftblk service %s "
			    "--mount DIR' with the same options as before", name, strerror(-err), name);
	service_name_units(s, u);
	return EXIT_OK;
}

/* ---- setting it up ---- */

static bool is_plain_path(const char *path)
{
	int n;

	for (const char *p = path; *p; p += n) {
		n = utf8_length(p);
		if (!n || (n == 1 && !isgraph(*p)) || strchr("%\\'\"", *p))
			return false;
	}
	return path[0] == '/' && path[strspn(path, "/")] && strlen(path) < PATH_MAX / 4;
}

static int parse_settings(struct service *s, const struct args *a)
{
	const char *stuck = a->opt[OPT_ON_STUCK], *back = a->opt[OPT_RETURN_AFTER];
	u32 wait = WAIT_MS, after = 0;

	if (back && !a->opt[OPT_PREFER])
		return fail(EXIT_USAGE, "--return-after needs --prefer: name the machine to return to");
	if (back && parse_ms(back, &after))
		return fail(EXIT_USAGE, "--return-after '%s': a time looks like 5s or 1m", back);
	if (a->opt[OPT_WAIT] && parse_ms(a->opt[OPT_WAIT], &wait))
		return fail(EXIT_USAGE, "--wait '%s': a time looks like 5s or 1m", a->opt[OPT_WAIT]);
	if (wait < WAIT_MS)
		return fail(EXIT_USAGE, "--wait '%s': a time of at least %d ms is needed, as in 5s",
			    a->opt[OPT_WAIT], WAIT_MS);
	if (stuck && strcmp(stuck, "reboot") && strcmp(stuck, "leave"))
		return fail(EXIT_USAGE, "--on-stuck is reboot or leave, not '%s'", stuck);
	s->back = back ? max(after, 1U) : 0;
	s->wait = wait;
	s->reboot = !stuck || !strcmp(stuck, "reboot");
	if (!a->opt[OPT_PREFER])
		return EXIT_OK;
	return member_parse_node(s->name, a->opt[OPT_PREFER], &s->prefer);
}

/* Name the mount point as systemd and the kernel do: without links.  For that, it has to exist. */
static int parse_mount(struct service *s, const char *path)
{
	if (!is_plain_path(path))
		return fail(EXIT_USAGE, "--mount '%s': give a full path other than '/', in UTF-8, without "
			    "spaces, quotes, %% and \\", path);
	if (systemd_run("mkdir -p '%s'", path))
		return EXIT_ERROR;
	if (!realpath(path, s->mount) || !is_plain_path(s->mount))
		return fail(EXIT_ERROR, "--mount '%s' leads to '%s'; give a full path other than "
			    "'/', in UTF-8, without spaces, quotes, %% and \\", path, s->mount);
	return EXIT_OK;
}

/* Get the full names of the units, if systemd knows them. */
static int find_units(struct unit_list *units, const struct args *a)
{
	char id[300], state[32];

	for (int i = 0; i < a->nr_list; i++) {
		if (!a->list[i][0] || strpbrk(a->list[i], " '/"))
			return fail(EXIT_USAGE, "--start '%s' is not the name of a unit", a->list[i]);
		systemd_property(a->list[i], "LoadState", state, sizeof(state));
		if (strcmp(state, "loaded"))
			return fail(EXIT_ERROR, "%s: systemd cannot load this unit (%s); check the "
				    "name, 'systemctl status %s' may say more", a->list[i], state,
				    a->list[i]);
		systemd_property(a->list[i], "Id", id, sizeof(id));
		systemd_add(units, id);
	}
	return EXIT_OK;
}

static int start_these(struct service *s, const struct unit_list *units)
{
	size_t n = 0;

	for (unsigned int i = 0; i < units->count; i++) {
		n += snprintf(s->units + n, sizeof(s->units) - n, "%s%s", n ? " " : "", units->name[i]);
		if (n >= sizeof(s->units))
			return fail(EXIT_USAGE, "the names of the units are too long; make a "
				    "systemd target with Wants= for them, and give that to --start");
	}
	return EXIT_OK;
}

/*
 * Find all that belongs to the service.  A socket or a timer that starts a part of it is one of its
 * units, because it would start that part again while the service stops.
 */
static int find_parts(struct service *s, const struct args *a, struct service_parts *parts)
{
	static struct unit_list units;
	int ret = find_units(&units, a);
	unsigned int named = units.count;

	if (!ret)
		ret = start_these(s, &units);
	if (ret)
		return ret;
	service_find_parts(s, parts);
	for (unsigned int i = 0; i < parts->list.count; i++)
		systemd_add_from(&units, parts->list.name[i], "TriggeredBy");
	if (units.count == named)
		return EXIT_OK;
	ret = start_these(s, &units);
	service_find_parts(s, parts);
	return ret;
}

/* Would all of its processes end here when the service leaves, and only then? */
static int check_unit(const struct service_units *u, const char *unit)
{
	struct unit_list owners = { 0 };
	char mode[32], delegate[8];

	systemd_property(unit, "KillMode", mode, sizeof(mode));
	/* Containers may not even be in its cgroup.  Of others, the service changes the mode. */
	if ((!strcmp(mode, "process") || !strcmp(mode, "none")) &&
	    !strcmp(systemd_property(unit, "Delegate", delegate, sizeof(delegate)), "yes"))
		return fail(EXIT_ERROR, "%s: its processes go on running when it is stopped "
			    "(KillMode=%s), so they could run on two machines; for containers, see "
			    "SERVICES in raftblk(8)", unit, mode);
	systemd_add_from(&owners, unit, "PartOf");
	for (unsigned int i = 0; i < owners.count; i++)
		if (!strncmp(owners.name[i], "raftblk-", 8) && strcmp(owners.name[i], u->target))
			return fail(EXIT_ERROR, "%s already belongs to %s, and cannot follow two volumes; leave out "
				    "this unit, or first run 'raftblk service remove %.*s'", unit, owners.name[i],
				    (int)(strlen(owners.name[i] + 8) - strlen(".target")), owners.name[i] + 8);
	return EXIT_OK;
}

static int check_units(const struct service_units *u, const struct service_parts *parts)
{
	int ret = EXIT_OK;

	if (parts->list.full)
		return fail(EXIT_ERROR, "more than %zu units belong to the service, which is too "
			    "many; leave out some", ARRAY_SIZE(parts->list.name));
	for (unsigned int i = 0; i < parts->list.count && !ret; i++)
		ret = check_unit(u, parts->list.name[i]);
	return ret;
}

static int check_free(const struct service *s, const struct service_units *u)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "/run/systemd/generator/%s", u->mount);
	/* The line may be gone, but systemd has not read the file again. */
	if (!access(path, F_OK))
		systemd_run("systemctl daemon-reload");
	if (!access(path, F_OK))
		return fail(EXIT_ERROR, "/etc/fstab has a line for %s, too; remove that line, then run this "
			    "command again", s->mount);
	if (!service_owns_mount(s, u))
		return fail(EXIT_ERROR, "%s is already the mount point of another unit, /etc/systemd/system/"
			    "%s. Choose another --mount, or remove that unit. If it belongs to another "
			    "volume, use 'raftblk service remove' for that", s->mount, u->mount);
	/* Without it, nothing could stop the service at once when the volume is lost. */
	if (access("/sys/fs/cgroup/cgroup.controllers", F_OK))
		return fail(EXIT_ERROR, "this machine does not use version 2 of cgroups; set "
			    "systemd.unified_cgroup_hierarchy=1 on the kernel's command line, and restart "
			    "this machine");
	if (!systemd_run("systemctl is-active --quiet '%s'", u->target))
		return fail(EXIT_ERROR, "the service of %s runs here; first run 'raftblk service pause %s'",
			    s->name, s->name);
	return EXIT_OK;
}

/* Only the target may start them.  Some units cannot be disabled, and need not be. */
static void stop_units(const struct service_parts *parts)
{
	for (unsigned int i = 0; i < parts->list.count; i++)
		systemd_run("systemctl %s '%s' 2>/dev/null", i < parts->given ?
			    "disable --quiet --no-reload --now" : "stop", parts->list.name[i]);
}

static int set_up(const char *name, const struct args *a)
{
	static struct service_parts parts;
	struct service s = { 0 };
	struct service_units u;
	int ret;

	snprintf(s.name, sizeof(s.name), "%s", name);
	ret = parse_settings(&s, a);
	if (!ret)
		ret = find_parts(&s, a, &parts);
	if (!ret)
		ret = parse_mount(&s, a->opt[OPT_MOUNT]);
	if (ret)
		return ret;
	service_name_units(&s, &u);
	ret = check_free(&s, &u);
	if (!ret)
		ret = check_units(&u, &parts);
	if (!ret)
		ret = service_store(&s, &parts);
	if (ret)
		return ret;
	stop_units(&parts);
	/* One reload is enough, and may take long.  A restart would not stop what runs. */
	if (systemd_run("systemctl enable --quiet --no-reload '%s' && systemctl daemon-reload && "
			"systemctl stop '%s' && systemctl start --no-block '%s'", u.daemon, u.daemon,
			u.daemon))
		return fail(EXIT_ERROR, "systemd did not start %s; 'journalctl -u \"%s\"' may say why",
			    u.daemon, u.daemon);
	sync();
	printf("%s%s%s now follow%s volume %s. Run the same command on each machine\n", s.mount,
	       s.units[0] ? " and " : "", s.units, s.units[0] ? "" : "s", name);
	return EXIT_OK;
}

/* ---- where it runs ---- */

static void show_here(const struct service *s, const struct service_units *u)
{
	const char *rests = service_rests(u);
	char text[500];

	if (!rests)
		printf("  this machine: %s\n", systemd_property(u->daemon, "StatusText", text, sizeof(text))[0] ?
		       text : "starts");
	else if (!strcmp(rests, "paused"))
		printf("  this machine: takes no part, until you run 'raftblk service resume %s'\n",
		       s->name);
	else
		puts("  this machine: waits for the volume");
}

static int show(const struct service *s, const struct service_units *u)
{
	char host[ADDRESS_HOST];
	struct json_object *vol;
	struct nl nl;
	u64 owner;
	int ret = nl_open(&nl, false);

	if (!ret)
		ret = member_volume(&nl, s->name, &vol);
	if (ret) {
		nl_close(&nl);
		return ret;
	}
	owner = j_u64(vol, "owner");
	printf("%s  %s  %s\n", s->name, s->mount, s->units);
	if (owner)
		printf("  the volume is open on %s\n", member_host(member_find(vol, owner), host));
	else
		puts("  the volume is not open for writing on any machine");
	show_here(s, u);
	json_object_put(vol);
	nl_close(&nl);
	return EXIT_OK;
}

/* ---- orders ---- */

/**
 * struct guests - processes that use the filesystem, but do not belong to the service
 * @names: "12 (bash), 15 (less)"
 */
struct guests {
	const struct service_units *u;
	char names[300];
};

/* All processes of the service are in its two slices.  One that has just ended counts, too. */
static bool is_of_service(const char *pid, const struct service_units *u)
{
	char path[64], line[PATH_MAX], slice[160];
	bool is = true;
	FILE *f;

	snprintf(path, sizeof(path), "/proc/%s/cgroup", pid);
	f = fopen(path, "re");
	while (f && fgets(line, sizeof(line), f))
		if (!strncmp(line, "0::", 3))
			is = sscanf(line, "0::/raftblk.slice/%159[^/\n]", slice) == 1 &&
			     (!strcmp(slice, u->slice) || !strcmp(slice, u->once));
	if (f)
		fclose(f);
	return is;
}

static void add_guest(const char *pid, const char *name, void *data)
{
	struct guests *g = data;

	if (!is_of_service(pid, g->u))
		text_add(g->names, sizeof(g->names), "%s%s (%s)", g->names[0] ? ", " : "", pid, name);
}

/* They would keep the filesystem from being unmounted, so find them before anything is stopped. */
static int refuse_guests(const struct service *s, const struct service_units *u)
{
	struct guests g = { .u = u };
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "/dev/raftblk/%s", s->name);
	/* This process may have been started in that filesystem, too. */
	if (!chdir("/") && !stat(path, &st) && device_is_mounted_on(st.st_rdev, s->mount))
		device_each_user(st.st_rdev, s->mount, add_guest, &g);
	return !g.names[0] ? EXIT_OK :
	       fail(EXIT_ERROR, "processes that do not belong to the service use %s: %s. Nothing was "
		    "stopped. End them, or leave that directory if they are shells, then run this command "
		    "again", s->mount, g.names);
}

/* The daemon kills who uses the filesystem, but it does not insist, because of shutdowns. */
static int pause_here(const struct service *s, const struct service_units *u)
{
	char path[64], who[200] = "";
	struct stat st;
	int fd;

	if (systemd_run("systemctl disable --quiet --now '%s'", u->daemon))
		return EXIT_ERROR;
	snprintf(path, sizeof(path), "/dev/raftblk/%s", s->name);
	fd = open(path, O_RDONLY | O_EXCL | O_CLOEXEC);
	if (fd >= 0)
		close(fd);
	if (fd >= 0 || errno != EBUSY)
		return EXIT_OK;
	if (!stat(path, &st))
		device_user(st.st_rdev, who, sizeof(who));
	return fail(EXIT_ERROR, "%s is still in use here: %s. End what uses it, then run this command again",
		    s->name, who[0] ? who : "perhaps in a container");
}

/* A daemon that starts forgets that it was waiting after a failure. */
static int resume_here(const struct service *s, const struct service_units *u)
{
	(void)s;
	return systemd_run("systemctl enable --quiet '%s' && systemctl restart --no-block '%s'", u->daemon,
			   u->daemon) ? EXIT_ERROR : EXIT_OK;
}

/* Get the name of another machine that has the volume.  Return false if there is none in time. */
static bool wait_taken(struct nl *nl, struct nl *events, const char *name, char host[ADDRESS_HOST])
{
	u64 until = now_ms() + SERVICE_TAKEN_MS, owner = 0;
	struct json_object *vol, *event;
	u64 now;

	while (!owner && (now = now_ms()) < until && !member_volume(nl, name, &vol)) {
		owner = j_u64(vol, "owner");
		owner = owner == j_u64(vol, "node_id") ? 0 : owner;
		member_host(member_find(vol, owner), host);
		json_object_put(vol);
		if (!owner && nl_event(events, until - now, &event) == 1)
			json_object_put(event);
	}
	return owner;
}

/*
 * The daemon stops the service, and takes it back if no other machine takes it.  So this command
 * may be interrupted.
 */
static int hand_over(struct nl *nl, struct nl *events, const struct service *s,
		     const struct service_units *u)
{
	char text[300], host[ADDRESS_HOST];

	if (systemd_run("systemctl kill --kill-who=main --signal=USR2 '%s'", u->daemon))
		return EXIT_ERROR;
	if (!wait_taken(nl, events, s->name, host))
		return fail(EXIT_TIMEOUT, "no other machine has taken %s within %d s. On the "
			    "others, 'journalctl -u \"%s\"' says why. This machine: %s",
			    s->name, SERVICE_TAKEN_MS / 1000, u->daemon,
			    systemd_property(u->daemon, "StatusText", text, sizeof(text)));
	printf("%s has %s now\n", host, s->name);
	return EXIT_OK;
}

static int refuse_elsewhere(const struct service *s, struct json_object *vol)
{
	u64 owner = j_u64(vol, "owner");
	char host[ADDRESS_HOST];

	if (!owner)
		return fail(EXIT_ERROR, "no machine has %s open for writing, so there is nothing to move; "
			    "'raftblk service %s' on each machine says why", s->name, s->name);
	return fail(EXIT_ERROR, "%s is open on %s, not on this machine; run this command there", s->name,
		    member_host(member_find(vol, owner), host));
}

static int move(const struct service *s, const struct service_units *u)
{
	struct json_object *vol = NULL;
	struct nl nl, events;
	int ret = nl_open(&nl, false);

	if (ret)
		return ret;
	ret = member_volume(&nl, s->name, &vol);
	if (!ret && j_u64(vol, "owner") != j_u64(vol, "node_id"))
		ret = refuse_elsewhere(s, vol);
	json_object_put(vol);
	if (!ret)
		ret = nl_open(&events, false);
	if (!ret) {
		ret = nl_subscribe(&events) ? fail(EXIT_ERROR, NL_NO_EVENTS, strerror(errno)) :
		      hand_over(&nl, &events, s, u);
		nl_close(&events);
	}
	nl_close(&nl);
	return ret;
}

static int forget(const struct service *s, const struct service_units *u)
{
	int ret = pause_here(s, u);

	if (ret)
		return ret;
	service_remove(s);
	return systemd_run("systemctl daemon-reload") ? EXIT_ERROR : EXIT_OK;
}

/* @stops: the service is stopped here, if it runs */
static const struct order {
	const char *name;
	int (*run)(const struct service *s, const struct service_units *u);
	bool stops;
} orders[] = {
	{ "pause", pause_here, true }, { "resume", resume_here, false }, { "move", move, true },
	{ "remove", forget, true },
};

static const struct order *find_order(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(orders); i++)
		if (!strcmp(name, orders[i].name))
			return &orders[i];
	return NULL;
}

static int unnamed_service(const struct args *a)
{
	return !a->nr_pos ? 0 : a->nr_pos == 1 && find_order(a->pos[0]) ? 1 : -1;
}

static int run_service(const struct args *a)
{
	const char *name = a->pos[a->nr_pos - 1], *why = name_problem(name);
	const struct order *order;
	struct service_units u;
	struct service s;
	int ret = why ? fail(EXIT_USAGE, "'%s': %s", name, why) : systemd_check();

	if (ret)
		return ret;
	if (a->nr_pos == 1 && a->opt[OPT_MOUNT])
		return set_up(name, a);
	for (size_t i = 0; i < OPT_MAX; i++)
		if (a->opt[i] && a->nr_pos > 1)
			return fail(EXIT_USAGE, "'raftblk service %s' takes no options", a->pos[0]);
		else if (a->opt[i])
			return fail(EXIT_USAGE, "options are only for setting a service up, so "
				    "--mount is needed, too");
	ret = load(&s, &u, name);
	if (ret || a->nr_pos == 1)
		return ret ? ret : show(&s, &u);
	order = find_order(a->pos[0]);
	if (!order)
		return fail(EXIT_USAGE, "'%s' is not pause, resume, move or remove", a->pos[0]);
	ret = order->stops ? refuse_guests(&s, &u) : EXIT_OK;
	return ret ? ret : order->run(&s, &u);
}

static const struct opt service_opts[] = {
	{ OPT_MOUNT, "mount", "DIR", "where the volume is mounted", false },
	{ OPT_START, "start", "UNIT", "a systemd unit to start when the volume is mounted", false },
	{ OPT_PREFER, "prefer", "NODE", "the machine that takes the service if several could", false },
	{ OPT_RETURN_AFTER, "return-after", "TIME",
	  "move the service back to the preferred machine when that has been up this long", false },
	{ OPT_WAIT, "wait", "TIME",
	  "take over from a machine that has been silent for this long; 2000ms by default", false },
	{ OPT_ON_STUCK, "on-stuck", "reboot|leave",
	  "what to do if the service cannot be stopped; reboot by default", false },
	OPT_END
};

const struct verb service_verb = {
	.name = "service", .args = "[pause|resume|move|remove] [NAME]", .min = 0, .max = 2,
	.summary = "run a service on the machine that has the volume",
	.opts = service_opts, .run = run_service, .unnamed = unnamed_service,
	.help =
	"To make a service follow the volume, run this with --mount, in the same way on\n"
	"each machine. One machine mounts the volume and starts the units. If that machine\n"
	"dies or loses the volume, another one takes over. The units no longer start at\n"
	"boot, but only where the volume is mounted.\n"
	"\n"
	"service NAME           show where the service runs\n"
	"service pause NAME     keep the service away from this machine\n"
	"service resume NAME    end the pause; after a failed unit, try again at once\n"
	"service move NAME      hand the service over to another machine\n"
	"service remove NAME    stop the service here, and undo its setup;\n"
	"                       its units stay disabled\n"
	"\n"
	"Example: raftblk service vol0 --mount /var/lib/postgresql --start postgresql\n"
	"First copy the data to the volume; see\n"
	DOCUMENTS "/failover.md",
};
