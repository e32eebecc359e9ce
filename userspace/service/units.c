// SPDX-License-Identifier: GPL-2.0
/*
 * The units of a service.  The target's file also holds the settings, in a section that
 * systemd ignores.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/systemd.h"
#include "service.h"

#define UNITS	"/etc/systemd/system/"

void service_name_units(const struct service *s, struct service_units *u)
{
	char name[128], path[PATH_MAX - 8];

	systemd_escape(s->name, name, sizeof(name));
	snprintf(u->target, sizeof(u->target), "raftblk-%s.target", s->name);
	snprintf(u->slice, sizeof(u->slice), "raftblk-%s.slice", name);
	/* No volume has a colon in its name. */
	snprintf(u->once, sizeof(u->once), "raftblk-once:%s.slice", name);
	snprintf(u->daemon, sizeof(u->daemon), "raftblk-service@%s.service", name);
	snprintf(u->failed, sizeof(u->failed), "raftblk-failed@%s.service", name);
	snprintf(u->mount, sizeof(u->mount), "%s.mount",
		 systemd_escape(s->mount, path, sizeof(path)));
}

int service_permit(const struct service *s, bool may_start)
{
	char path[64];
	int fd;

	snprintf(path, sizeof(path), SERVICE_RUN "/%s", s->name);
	if (!may_start)
		return unlink(path);
	if (mkdir(SERVICE_RUN, 0755) && errno != EEXIST)
		return -1;
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	return fd < 0 ? -1 : close(fd);
}

/* ---- files ---- */

#define DRAFT	".new"

/* Call a function for each file that the service has in UNITS, or for each draft of one. */
static int each_file(const struct service *s, const char *suffix, int (*call)(const char *path))
{
	char path[PATH_MAX + 64];
	struct service_units u;
	glob_t found;
	int bad = 0;

	service_name_units(s, &u);
	snprintf(path, sizeof(path), UNITS "*.d/raftblk-%s.conf%s", s->name, suffix);
	glob(path, GLOB_NOESCAPE, NULL, &found);
	snprintf(path, sizeof(path), UNITS "%s%s", u.mount, suffix);
	glob(path, GLOB_NOESCAPE | GLOB_APPEND, NULL, &found);
	snprintf(path, sizeof(path), UNITS "%s%s", u.target, suffix);
	glob(path, GLOB_NOESCAPE | GLOB_APPEND, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		bad |= call(found.gl_pathv[i]);
	globfree(&found);
	return bad;
}

static int remove_file(const char *path)
{
	char folder[PATH_MAX + 64];

	unlink(path);
	snprintf(folder, sizeof(folder), "%s", path);
	if (strstr(path, ".d/"))
		rmdir(dirname(folder));
	return 0;
}

static int remove_old(const char *path)
{
	char draft[PATH_MAX + 72];

	snprintf(draft, sizeof(draft), "%s" DRAFT, path);
	return access(draft, F_OK) ? remove_file(path) : 0;
}

static int use_draft(const char *draft)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "%.*s", (int)(strlen(draft) - strlen(DRAFT)), draft);
	return rename(draft, path) ? fail(EXIT_ERROR, "cannot write %s: %m", path) : 0;
}

static FILE *begin_draft(char path[PATH_MAX + 72], const char *fmt, ...) __printf(2, 3);
static FILE *begin_draft(char path[PATH_MAX + 72], const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(path, PATH_MAX + 64, fmt, ap);
	va_end(ap);
	strcat(path, DRAFT);
	return fopen(path, "we");
}

static int end_draft(FILE *f, const char *path)
{
	bool bad = !f || fflush(f) || fsync(fileno(f));

	if (f && fclose(f))
		bad = true;
	return bad ? fail(EXIT_ERROR, "cannot write %s: %m", path) : EXIT_OK;
}

/* ---- the settings ---- */

/* If the line sets @key, copy the value. */
static void read_text(const char *line, const char *key, char *value, size_t size)
{
	size_t n = strlen(key);

	if (!strncmp(line, key, n) && strlen(line + n) < size)
		strcpy(value, line + n);
}

int service_load(struct service *s, const char *name)
{
	char line[PATH_MAX];
	FILE *f;

	snprintf(line, sizeof(line), UNITS "raftblk-%s.target", name);
	f = fopen(line, "re");
	if (!f)
		return -errno;
	memset(s, 0, sizeof(*s));
	snprintf(s->name, sizeof(s->name), "%s", name);
	while (fgets(line, sizeof(line), f)) {
		line[strcspn(line, "\n")] = 0;
		read_text(line, "Mount=", s->mount, sizeof(s->mount));
		read_text(line, "Wants=", s->units, sizeof(s->units));
		sscanf(line, "Prefer=%u", &s->prefer);
		sscanf(line, "ReturnAfter=%" SCNu64, &s->back);
		sscanf(line, "Wait=%" SCNu64, &s->wait);
		if (!strcmp(line, "OnStuck=reboot"))
			s->reboot = true;
	}
	fclose(f);
	return s->mount[0] == '/' && s->wait ? 0 : -EINVAL;
}

const char *service_rests(const struct service_units *u)
{
	char text[32];

	systemd_property(u->daemon, "ActiveState", text, sizeof(text));
	if (strcmp(text, "inactive") && strcmp(text, "failed"))
		return NULL;
	systemd_property(u->daemon, "UnitFileState", text, sizeof(text));
	return strcmp(text, "disabled") ? "waits" : "paused";
}

const char *service_state(const char *name)
{
	static const char runs[] = SERVICE_SAYS_RUNS;
	const char *rests;
	struct service_units u;
	struct service s;
	char text[300];

	if (service_load(&s, name))
		return NULL;
	service_name_units(&s, &u);
	rests = service_rests(&u);
	if (rests)
		return rests;
	systemd_property(u.daemon, "StatusText", text, sizeof(text));
	return !strncmp(text, runs, strlen(runs)) ? "runs" :
	       strstr(text, SERVICE_SAYS_FAILED) ? "failed" : "waits";
}

void service_restart(const char *name)
{
	struct service_units u;
	struct service s;

	if (service_load(&s, name))
		return;
	service_name_units(&s, &u);
	systemd_run("systemctl is-enabled --quiet '%s' && systemctl start --no-block '%s'", u.daemon, u.daemon);
}

static int write_target(const struct service *s, const struct service_units *u)
{
	char path[PATH_MAX + 72];
	FILE *f = begin_draft(path, UNITS "%s", u->target);

	if (f)
		fprintf(f, "# Made by 'raftblk service'.\n"
			"[Unit]\nDescription=Service that follows raftblk volume %s\nIgnoreOnIsolate=yes\n"
			"BindsTo=%s\nAfter=%s\nWants=%s\n\n"
			"[X-Raftblk]\nMount=%s\nPrefer=%u\nReturnAfter=%" PRIu64 "\n"
			"Wait=%" PRIu64 "\nOnStuck=%s\n",
			s->name, u->mount, u->mount, s->units, s->mount, s->prefer, s->back,
			s->wait, s->reboot ? "reboot" : "leave");
	return end_draft(f, path);
}

bool service_owns_mount(const struct service *s, const struct service_units *u)
{
	char path[PATH_MAX + 64], line[PATH_MAX], what[64];
	bool ours = false;
	FILE *f;

	snprintf(path, sizeof(path), UNITS "%s", u->mount);
	snprintf(what, sizeof(what), "What=/dev/raftblk/%s\n", s->name);
	f = fopen(path, "re");
	if (!f)
		return true;
	while (!ours && fgets(line, sizeof(line), f))
		ours = !strcmp(line, what);
	fclose(f);
	return ours;
}

/* Without the daemon's permission it is not mounted, and what needs it does not start. */
static int write_mount(const struct service *s, const struct service_units *u)
{
	char path[PATH_MAX + 72];
	FILE *f = begin_draft(path, UNITS "%s", u->mount);

	if (f)
		fprintf(f, "# Made by 'raftblk service'.\n"
			"[Unit]\nDescription=Filesystem on raftblk volume %s\nOnFailure=%s\n"
			"IgnoreOnIsolate=yes\nAssertPathExists=" SERVICE_RUN "/%s\n\n"
			"[Mount]\nWhat=/dev/raftblk/%s\nWhere=%s\nOptions=_netdev\n"
			/* A large filesystem may have to be repaired first. */
			"TimeoutSec=1h\n",
			s->name, u->failed, s->name, s->name, s->mount);
	return end_draft(f, path);
}

static bool has_type(const char *unit, const char *type)
{
	const char *end = strrchr(unit, '.');

	return end && !strcmp(end + 1, type);
}

static bool is_set(const char *unit, const char *property, const char *value)
{
	char text[64];

	return !strcmp(systemd_property(unit, property, text, sizeof(text)), value);
}

static void write_process_settings(FILE *f, const struct service_units *u, const char *unit)
{
	bool once = is_set(unit, "Type", "oneshot") && is_set(unit, "RemainAfterExit", "yes");

	/* Java ends with 143 when it is told to stop. */
	fprintf(f, "\n[Service]\nSuccessExitStatus=143\nSlice=%s\n", once ? u->once : u->slice);
	/* With KillMode=process, as of init scripts, processes could go on after a stop. */
	if (!is_set(unit, "KillMode", "control-group"))
		fprintf(f, "KillMode=mixed\n");
}

/*
 * Have a unit start only where the volume is, stop with the target, and its processes where they
 * can be killed at once.
 * @file: the unit's name, or that of its template
 * @fails: if the unit fails, the service has failed
 */
static int write_drop_in(const struct service *s, const struct service_units *u, const char *unit,
			 const char *file, bool fails)
{
	char path[PATH_MAX + 72];
	FILE *f;

	snprintf(path, sizeof(path), UNITS "%s.d", file);
	if (mkdir(path, 0755) && errno != EEXIST)
		return fail(EXIT_ERROR, "%s: %m", path);
	f = begin_draft(path, UNITS "%s.d/raftblk-%s.conf", file, s->name);
	if (f)
		fprintf(f, "# Made by 'raftblk service'.\n"
			"[Unit]\nPartOf=%s\nRequiresMountsFor=%s\nAssertPathExists=" SERVICE_RUN "/%s\n"
			"IgnoreOnIsolate=yes\n", u->target, s->mount, s->name);
	if (f && fails)
		fprintf(f, "OnFailure=%s\n", u->failed);
	if (f && has_type(unit, "service"))
		write_process_settings(f, u, unit);
	return end_draft(f, path);
}

/* Of postgresql@15-main.service make postgresql@.service. */
static void name_template(const char *unit, char *name, size_t size)
{
	const char *at = strchr(unit, '@'), *end = strrchr(unit, '.');

	if (at && end > at)
		snprintf(name, size, "%.*s%s", (int)(at + 1 - unit), unit, end);
	else
		snprintf(name, size, "%s", unit);
}

/* systemd's own targets and the mounts are there for others, too. */
static bool is_shared(const char *unit)
{
	char text[1024];

	return has_type(unit, "mount") ||
	       strstr(systemd_property(unit, "Documentation", text, sizeof(text)), "man:systemd.special");
}

/* Add what stops with a unit of the list, and with a target also what that starts. */
static void add_parts(struct service_parts *parts, unsigned int i)
{
	static struct unit_list wanted;
	struct unit_list *list = &parts->list;
	unsigned int n = list->count;

	systemd_add_from(list, list->name[i], "ConsistsOf");
	/* The template says that they do, unless it names an instance. */
	for (; n < list->count; n++)
		parts->all[n] = parts->all[i] || !strchr(list->name[i], '@');
	if (!has_type(list->name[i], "target"))
		return;
	memset(&wanted, 0, sizeof(wanted));
	systemd_add_from(&wanted, list->name[i], "Wants,Requires,BindsTo");
	list->full |= wanted.full;
	for (n = 0; n < wanted.count; n++)
		if (!is_shared(wanted.name[n]))
			systemd_add(list, wanted.name[n]);
}

/* Add what a timer or a socket starts. */
static void add_started(struct service_parts *parts, unsigned int i)
{
	struct unit_list *list = &parts->list;
	const char *unit = list->name[i];
	unsigned int n = list->count;
	char name[300];

	if (has_type(unit, "service"))
		return;
	systemd_add_from(list, unit, "Triggers");
	if (!has_type(unit, "socket") || !is_set(unit, "Accept", "yes"))
		return;
	/* Each connection gets an instance.  Any name tells the settings, even without one now. */
	snprintf(name, sizeof(name), "%.*s", (int)(strrchr(unit, '.') - unit), unit);
	strcpy(name + strcspn(name, "@"), "@raftblk.service");
	systemd_add(list, name);
	for (; n < list->count; n++)
		parts->all[n] = true;
}

void service_find_parts(const struct service *s, struct service_parts *parts)
{
	char units[SERVICE_WORDS], *next;
	struct unit_list *list = &parts->list;

	memset(parts, 0, sizeof(*parts));
	snprintf(units, sizeof(units), "%s", s->units);
	for (char *unit = strtok_r(units, " ", &next); unit; unit = strtok_r(NULL, " ", &next))
		systemd_add(list, unit);
	parts->given = list->count;
	for (unsigned int i = 0; i < list->count; i++)
		add_parts(parts, i);
	parts->own = list->count;
	for (unsigned int i = 0; i < list->count; i++) {
		add_started(parts, i);
		if (i >= parts->own)
			add_parts(parts, i);
	}
}

/* When the unit failed, in ms; 0: it did not.  @needed: it has, if it is missing */
static u64 failed_at(const char *unit, bool needed, u64 stopped_ms)
{
	char text[64];

	systemd_property(unit, "LoadState", text, sizeof(text));
	if (needed && text[0] && strcmp(text, "loaded"))
		return stopped_ms;
	systemd_property(unit, "ActiveState", text, sizeof(text));
	if (strcmp(text, "failed"))
		return 0;
	systemd_property(unit, "InactiveEnterTimestampMonotonic", text, sizeof(text));
	return strtoull(text, NULL, 10) / 1000;
}

char *service_find_failed(const struct service *s, u64 stopped_ms, char *text, size_t size)
{
	static struct service_parts parts;
	struct unit_list *list = &parts.list;
	struct service_units u;
	u64 last = 0;

	service_name_units(s, &u);
	service_find_parts(s, &parts);
	systemd_add(list, u.mount);
	text[0] = 0;
	/* What has failed later did so because it was stopped. */
	for (unsigned int i = 0; i < list->count; i++) {
		u64 at = failed_at(list->name[i], i < parts.given, stopped_ms);

		if (at <= last || at > stopped_ms)
			continue;
		last = at;
		snprintf(text, size, "%s", list->name[i]);
	}
	return text;
}

static int write_drop_ins(const struct service *s, const struct service_units *u,
			  const struct service_parts *parts)
{
	char file[256];
	int ret = EXIT_OK;

	for (unsigned int i = 0; i < parts->list.count && !ret; i++) {
		const char *unit = parts->list.name[i];

		if (parts->all[i])
			name_template(unit, file, sizeof(file));
		else
			snprintf(file, sizeof(file), "%s", unit);
		ret = write_drop_in(s, u, unit, file, i < parts->own);
	}
	return ret;
}

int service_store(const struct service *s, const struct service_parts *parts)
{
	struct service_units u;
	struct service old;
	int ret;

	service_name_units(s, &u);
	each_file(s, DRAFT, remove_file);
	ret = write_drop_ins(s, &u, parts);
	if (!ret)
		ret = write_mount(s, &u);
	if (!ret)
		ret = write_target(s, &u);
	if (ret) {
		each_file(s, DRAFT, remove_file);
		return ret;
	}
	if (!service_load(&old, s->name))
		each_file(&old, "", remove_old);
	return each_file(s, DRAFT, use_draft);
}

void service_remove(const struct service *s)
{
	each_file(s, "", remove_file);
}
