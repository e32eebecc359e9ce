// SPDX-License-Identifier: GPL-2.0
/* service with options: check what a service is to be, and set it up. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <systemd/sd-device.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/process.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/node.h"
#include "../module/volume.h"
#include "../service/service.h"
#include "service_setup.h"

#define CRYPT	"systemd-cryptsetup@"
#define VOLUMES	"/dev/raftblk/"

/* In a pool, the machine need not have a copy, and stays preferred when its copy moves. */
static int parse_prefer(struct target *t, const char *text, u32 *id)
{
	struct nl_volume *root __put = NULL;
	int ret = node_is_id(text) ? node_parse_id(text, id) : target_require(t);

	if (ret || node_is_id(text)) {
		*id = t->vol ? member_lasting_id(t->vol, *id) : *id;
		return ret;
	}
	if (!t->vol->has.pool)
		return node_find(t->vol, NODE_MEMBER | NODE_CLIENT, text, id);
	ret = nl_show(t->nl, t->vol->pool, &root) ?:
	      node_find(root, NODE_MEMBER | NODE_CLIENT | NODE_NO_IDS, text, id);
	if (!ret && member_find(root, *id))
		*id += RAFTBLK_MACHINE_IDS;
	return ret;
}

static int parse_settings(struct target *t, struct service *s, const struct args *a)
{
	const char *prefer = a->opt[OPT_PREFER];
	const char *stuck = a->opt[OPT_ON_STUCK], *back = a->opt[OPT_RETURN_AFTER];
	u32 wait = SERVICE_WAIT_MS, after = 0;

	if (back && !a->opt[OPT_PREFER])
		return fail(EXIT_USAGE, "--return-after needs --prefer: name the machine to return to");
	if (back && parse_ms(back, &after))
		return fail(EXIT_USAGE, "--return-after '%s': a time looks like 5s or 1m", back);
	if (a->opt[OPT_WAIT] && parse_ms(a->opt[OPT_WAIT], &wait))
		return fail(EXIT_USAGE, "--wait '%s': a time looks like 5s or 1m", a->opt[OPT_WAIT]);
	if (wait < SERVICE_WAIT_MS)
		return fail(EXIT_USAGE, "--wait '%s': a time of at least %d ms is needed, as in 5s",
			    a->opt[OPT_WAIT], SERVICE_WAIT_MS);
	if (stuck && strcmp(stuck, "reboot") && strcmp(stuck, "leave"))
		return fail(EXIT_USAGE, "--on-stuck is reboot or leave, not '%s'", stuck);
	s->back = back ? max(after, 1U) : 0;
	s->wait = wait;
	s->reboot = !stuck || !strcmp(stuck, "reboot");
	return prefer ? parse_prefer(t, prefer, &s->prefer) : EXIT_OK;
}

/* Call @add for each value of an option that may be repeated. */
static int add_each(struct service *s, const struct args *a, enum opt_id id,
		    int (*add)(struct service *s, const char *value))
{
	int ret = EXIT_OK;

	for (int i = 0; i < a->nr_list && !ret; i++)
		if (a->list[i].id == id)
			ret = add(s, a->list[i].value);
	return ret;
}

/* ---- volumes ---- */

static int add_volume(struct service *s, const char *name)
{
	const char *why = name_problem(name);
	struct service other;

	if (why)
		return fail(EXIT_USAGE, "'%s': %s", name, why);
	if (!service_find(&other, name) && strcmp(other.name, s->name))
		return fail(REFUSED(EXISTS), "%s already belongs to the service of %s; first run 'raftblk service "
			    "remove %s'", name, other.name, other.name);
	if (!service_add_volume(s, name))
		return fail(EXIT_USAGE, "a service can have %d volumes at most", SERVICE_VOLUMES);
	return EXIT_OK;
}

/* ---- units ---- */

static bool is_crypt(const char *unit)
{
	return !strncmp(unit, CRYPT, strlen(CRYPT));
}

/* Get the full name of a unit, if systemd knows it. */
static int find_unit(const char *option, const char *name, char id[300])
{
	char state[32];

	if (!name[0] || strpbrk(name, " '/"))
		return fail(EXIT_USAGE, "%s '%s' is not the name of a unit", option, name);
	/* It would match only the units that are loaded now, which differ between machines. */
	if (strpbrk(name, "*?["))
		return fail(EXIT_USAGE, "%s '%s': a pattern cannot be used; name each unit, or make a "
			    "systemd target with Wants= for them, and give that", option, name);
	systemd_property(name, "LoadState", state, sizeof(state));
	if (strcmp(state, "loaded"))
		return fail(EXIT_ERROR, "%s: systemd cannot load this unit (%s); check the name, "
			    "'systemctl status %s' may say more", name, state, name);
	systemd_property(name, "Id", id, 300);
	return EXIT_OK;
}

/* systemd would open it at boot, and close it only after the daemon has ended. */
static int check_crypt(const char *unit)
{
	static struct unit_list others;

	memset(&others, 0, sizeof(others));
	systemd_add_from(&others, unit, "Before");
	for (unsigned int i = 0; i < others.count; i++)
		if (!strcmp(others.name[i], "cryptsetup.target"))
			goto wrong;
	memset(&others, 0, sizeof(others));
	systemd_add_from(&others, unit, "RequiredBy,WantedBy");
	for (unsigned int i = 0; i < others.count; i++)
		if (strstr(others.name[i], "cryptsetup.target"))
			goto wrong;
	return EXIT_OK;
wrong:
	return fail(EXIT_ERROR, "%s: its line in /etc/crypttab needs the options noauto,_netdev; add them, "
		    "run 'systemctl daemon-reload', then run this command again", unit);
}

static int find_units(struct unit_list *units, struct unit_list *layers, const struct args *a)
{
	int ret = EXIT_OK;
	char id[300];

	for (int i = 0; i < a->nr_list && !ret; i++) {
		bool layer = a->list[i].id == OPT_LAYER;

		if (!layer && a->list[i].id != OPT_START)
			continue;
		ret = find_unit(layer ? "--layer" : "--start", a->list[i].value, id);
		if (!ret && is_crypt(id))
			ret = check_crypt(id);
		if (!ret)
			systemd_add(layer || is_crypt(id) ? layers : units, id);
	}
	return ret;
}

static int join_names(char words[SERVICE_WORDS], const struct unit_list *units)
{
	size_t n = 0;

	for (unsigned int i = 0; i < units->count; i++) {
		n += snprintf(words + n, SERVICE_WORDS - n, "%s%s", n ? " " : "", units->name[i]);
		if (n >= SERVICE_WORDS)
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
	static struct unit_list units, layers;
	int ret = find_units(&units, &layers, a);
	unsigned int named = units.count;

	if (!ret)
		ret = join_names(s->layers, &layers);
	if (!ret)
		ret = join_names(s->units, &units);
	if (ret)
		return ret;
	service_find_parts(s, parts);
	for (unsigned int i = 0; i < parts->list.count; i++)
		systemd_add_from(&units, parts->list.name[i], "TriggeredBy");
	if (units.count == named)
		return EXIT_OK;
	ret = join_names(s->units, &units);
	service_find_parts(s, parts);
	return ret;
}

/* Would all of its processes end here when the service leaves, and only then? */
static int check_unit(const struct service *s, const char *unit)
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
		if (!strncmp(owners.name[i], "raftblk-", 8) && strcmp(owners.name[i], s->unit.target))
			return fail(REFUSED(EXISTS), "%s already belongs to %s, and cannot follow two services; leave "
				    "out this unit, or first run 'raftblk service remove %.*s'. With --with, one "
				    "service has several volumes", unit, owners.name[i],
				    (int)(strlen(owners.name[i] + 8) - strlen(".target")), owners.name[i] + 8);
	return EXIT_OK;
}

static bool has_layer(const struct service *s, const char *unit)
{
	return strstr(FORMAT(" %s ", s->layers), FORMAT(" %s ", unit));
}

static int check_units(const struct service *s, const struct service_parts *parts)
{
	int ret = EXIT_OK;

	if (parts->list.full)
		return fail(EXIT_ERROR, "more than %zu units belong to the service, which is too "
			    "many; leave out some", ARRAY_SIZE(parts->list.name));
	for (unsigned int i = 0; i < parts->list.count && !ret; i++)
		ret = has_layer(s, parts->list.name[i]) ?
		      fail(EXIT_USAGE, "%s cannot be both a layer and a unit above the layers",
			   parts->list.name[i]) : check_unit(s, parts->list.name[i]);
	return ret;
}

/* ---- mounts ---- */

/* Does it mean the same in a unit's file? */
static bool is_plain(const char *text)
{
	int n;

	for (const char *p = text; *p; p += n) {
		n = utf8_length(p);
		if (!n || (n == 1 && !isgraph(*p)) || strchr("%\\'\"", *p))
			return false;
	}
	return true;
}

static bool is_plain_path(const char *path)
{
	return is_plain(path) && path[0] == '/' && path[strspn(path, "/")] && strlen(path) < PATH_MAX / 4;
}

/* Only a directory was given.  If the top layer is of /etc/crypttab, mount what that makes. */
static int choose_device(const struct service *s, struct service_mount *m)
{
	const char *top = strrchr(s->layers, ' ') ? strrchr(s->layers, ' ') + 1 : s->layers;
	unsigned int c;

	if (!top[0])
		return EXIT_OK;
	if (!is_crypt(top))
		return fail(EXIT_USAGE, "with --layer, say which device to mount, as in --mount "
			    "'/dev/GROUP/NAME %s'", m->where);
	strcpy(m->what, "/dev/mapper/");
	for (const char *p = top + strlen(CRYPT); p < strrchr(top, '.'); p++) {
		c = *p;
		if (sscanf(p, "\\x%2x", &c) == 1)
			p += 3;
		text_add(m->what, sizeof(m->what), "%c", c);
	}
	return EXIT_OK;
}

/* Ask udev, because to read the volume takes a majority. */
static int check_content(const struct service_mount *m)
{
	const char *usage = "";
	sd_device *dev = NULL;
	struct stat st;
	int ret = EXIT_OK;

	if (!stat(m->what, &st) && sd_device_new_from_devnum(&dev, 'b', st.st_rdev) >= 0)
		sd_device_get_property_value(dev, "ID_FS_USAGE", &usage);
	if (!strcmp(usage, "crypto") || !strcmp(usage, "raid"))
		ret = fail(EXIT_ERROR, "%s cannot be mounted, because it %s. Name the unit that opens it with "
			   "--layer; see " DOCUMENTS "/failover.md", m->what,
			   *usage == 'c' ? "is encrypted" : "is a part of a volume group or an array");
	sd_device_unref(dev);
	return ret;
}

static int check_device(struct service *s, const struct service_mount *m)
{
	if (!strncmp(m->what, VOLUMES, strlen(VOLUMES)))
		return add_volume(s, m->what + strlen(VOLUMES)) ?: check_content(m);
	if (!s->layers[0] || !strncmp(m->what, VOLUMES, strlen(VOLUMES) - 1))
		return fail(EXIT_USAGE, "--mount: %s is not " VOLUMES "NAME. If it is built on a volume, name "
			    "the unit that makes it with --layer", m->what);
	return EXIT_OK;
}

/* Name the mount point as systemd and the kernel do: without links.  For that, it has to exist. */
static int resolve_dir(const struct service *s, struct service_mount *m)
{
	char real[PATH_MAX] = "";

	if (shell_run("mkdir -p '%s'", m->where))
		return EXIT_ERROR;
	if (!realpath(m->where, real) || !is_plain_path(real))
		return fail(REFUSED(INVALID), "--mount '%s' leads to '%s'; give a full path other than "
			    "'/', in UTF-8, without spaces, quotes, %% and \\", m->where, real);
	strcpy(m->where, real);
	for (const struct service_mount *other = s->mount; other < m; other++)
		if (!strcmp(other->where, real))
			return fail(EXIT_USAGE, "--mount: %s is given twice", real);
	return EXIT_OK;
}

static int parse_mount(struct service *s, const char *text)
{
	struct service_mount *m = service_add_mount(s, text);
	char digit[2];

	if (sscanf(text, "%*s %*s %*s %*s %1[0-9]", digit) == 1)
		return fail(EXIT_USAGE, "--mount '%s': leave out the numbers at the end; a service runs "
			    "neither dump nor fsck", text);
	if (!m || !is_plain_path(m->where) || !is_plain(m->what) || !is_plain(m->type) ||
	    !is_plain(m->options))
		return fail(EXIT_USAGE, "--mount '%s': give a full path other than '/', in UTF-8, without "
			    "spaces, quotes, %% and \\; or 'DEVICE DIR TYPE OPTIONS', where DEVICE is a "
			    "path in /dev", text);
	if (strpbrk(m->type, ",="))
		return fail(EXIT_USAGE, "--mount '%s': the type comes before the options; it may be auto", text);
	return (strpbrk(text, " \t") ? EXIT_OK : choose_device(s, m)) ?: check_device(s, m) ?:
	       resolve_dir(s, m);
}

static int check_mount_is_free(const struct service *s, const char *where, const char *unit)
{
	const char *path = FORMAT("/run/systemd/generator/%s", unit);

	/* The line may be gone, but systemd has not read the file again. */
	if (!access(path, F_OK))
		systemctl("daemon-reload", NULL);
	if (!access(path, F_OK))
		return fail(REFUSED(EXISTS), "/etc/fstab has a line for %s, too; remove that line, then run this "
			    "command again", where);
	if (!service_owns_mount(s, unit))
		return fail(REFUSED(EXISTS), "%s is already the mount point of another unit, /etc/systemd/system/"
			    "%s. Choose another --mount, or remove that unit. If it belongs to another "
			    "volume, use 'raftblk service remove' for that", where, unit);
	return EXIT_OK;
}

/* ---- all of it ---- */

static int check_free(const struct service *s)
{
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		if (check_mount_is_free(s, s->mount[i].where, s->unit.mount[i]))
			return EXIT_ERROR;
	/* Without it, nothing could stop the service at once when the volume is lost. */
	if (access("/sys/fs/cgroup/cgroup.controllers", F_OK))
		return fail(REFUSED(UNSUPPORTED), "this machine does not use version 2 of cgroups; set "
			    "systemd.unified_cgroup_hierarchy=1 on the kernel's command line, and restart "
			    "this machine");
	if (!systemctl("is-active --quiet", s->unit.target))
		return fail(REFUSED(IN_USE), "the service of %s runs here; first run 'raftblk service pause %s'",
			    s->name, s->name);
	return EXIT_OK;
}

/* Get the service's volume number @i from the module.  NULL if no module is loaded. */
static struct nl_volume *get_volume(const struct target *t, const struct service *s, unsigned int i)
{
	if (!t->connected)
		return NULL;
	return volume_or_empty(t->nl, i ? VOLUME_GROUP(s->volume[i]) : &t->group);
}

/* A service relies on the volume to keep other machines out.  The volume need not be up yet. */
static int check_volumes(const struct target *t, const struct service *s)
{
	for (unsigned int i = 0; t->connected && i < s->nr_volumes; i++) {
		struct nl_volume *vol __put = get_volume(t, s, i);
		const char *name = s->volume[i];

		if (member_is_client(vol) && vol->features && !volume_has_leases(vol))
			return fail(REFUSED(UNSUPPORTED), "this machine is only a client of %s, and a service needs a "
				    "member until the volume is upgraded; load the module of 0.4 here, and run "
				    "'raftblk upgrade %s' on a member", name, vol->has.pool ? vol->pool : name);
		if (vol->shared)
			return fail(REFUSED(UNSUPPORTED), "%s is shared, so nothing would keep the service from running "
				    "on two machines; first run 'raftblk set %s shared=no'", name, name);
	}
	return EXIT_OK;
}

/* Only the target may start them.  Some units cannot be disabled, and need not be. */
static void stop_units(const struct service *s, const struct service_parts *parts)
{
	char layer[SERVICE_WORDS];

	for (const char *p = s->layers; service_next_word(&p, layer); )
		systemctl_try("disable --quiet --no-reload", layer);
	for (unsigned int i = 0; i < parts->list.count; i++)
		systemctl_try(i < parts->given ? "disable --quiet --no-reload --now" : "stop",
			      parts->list.name[i]);
}

static void tell_done(const struct service *s)
{
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		printf("%s%s", i ? " " : "", s->mount[i].where);
	printf("%s%s now follow%s volume %s. Run the same command on each machine\n",
	       s->nr_mounts && s->units[0] ? " and " : "", s->units,
	       s->nr_mounts + !!s->units[0] > 1 || strchr(s->units, ' ') ? "" : "s", s->name);
}

/* That is no error, because the volume may come later.  But the name may be a typo. */
static void warn_of_missing_volumes(const struct target *t, const struct service *s)
{
	for (unsigned int i = 0; i < s->nr_volumes; i++) {
		struct nl_volume *vol __put = get_volume(t, s, i);

		if (!vol || !vol->has.name || vol->bare)
			fprintf(stderr, "Warning: this machine has no volume '%s' now, so it cannot take the "
				"service. Check the name. In a pool, run 'raftblk attach POOL/%s'.\n",
				s->volume[i], s->volume[i]);
	}
}

int service_set_up(struct target *t, const struct args *a)
{
	static struct service_parts parts;
	struct service s;
	int ret;

	service_init(&s, t->name);
	ret = parse_settings(t, &s, a) ?: add_volume(&s, s.name) ?:
	      add_each(&s, a, OPT_WITH, add_volume) ?: check_volumes(t, &s) ?:
	      find_parts(&s, a, &parts) ?: add_each(&s, a, OPT_MOUNT, parse_mount);
	if (ret)
		return ret;
	if (!s.nr_mounts && !s.units[0])
		return fail(EXIT_USAGE, "nothing would use the layers; add --mount, or --start with another unit");
	service_name_units(&s);
	ret = check_free(&s) ?: check_units(&s, &parts) ?: service_store(&s, &parts);
	if (ret)
		return ret;
	stop_units(&s, &parts);
	/* One reload is enough, and may take long.  A restart would not stop what runs. */
	if (systemctl("enable --quiet --no-reload", s.unit.daemon) || systemctl("daemon-reload", NULL) ||
	    systemctl("stop", s.unit.daemon) || systemctl("start --no-block", s.unit.daemon))
		return fail(EXIT_ERROR, "systemd did not start %s; 'journalctl -u \"%s\"' may say why",
			    s.unit.daemon, s.unit.daemon);
	sync();
	tell_done(&s);
	warn_of_missing_volumes(t, &s);
	return EXIT_OK;
}
