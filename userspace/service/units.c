// SPDX-License-Identifier: GPL-2.0
/*
 * The units of a service.  From below: the layers, the mounts, the units that were named, and the
 * target.  Each needs those below it, so systemd starts them in this order.
 */
#include <errno.h>
#include <glob.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "service.h"

#define UNITS		SERVICE_UNITS
#define HEADING		"# Made by 'raftblk service'.\n[Unit]\n"
#define MOUNT_OF	"Description=Filesystem on raftblk volume %s"

/* ---- files ---- */

#define DRAFT	".new"

/* Call a function for each file that the service has in UNITS, or for each draft of one. */
static int each_file(const struct service *s, const char *suffix, int (*call)(const char *path))
{
	const int more = GLOB_NOESCAPE | GLOB_APPEND;
	glob_t found __globfree = { };
	int bad = 0;

	glob(FORMAT(UNITS "*.d/raftblk-%s.conf%s", s->name, suffix), GLOB_NOESCAPE, NULL, &found);
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		glob(FORMAT(UNITS "%s%s", s->unit.mount[i], suffix), more, NULL, &found);
	glob(FORMAT(UNITS "%s%s", s->unit.target, suffix), more, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		bad |= call(found.gl_pathv[i]);
	return bad;
}

static int remove_file(const char *path)
{
	unlink(path);
	if (strstr(path, ".d/"))
		rmdir(dirname(FORMAT("%s", path)));
	return 0;
}

static int remove_old(const char *path)
{
	return access(FORMAT("%s" DRAFT, path), F_OK) ? remove_file(path) : 0;
}

static int use_draft(const char *draft)
{
	const char *path = FORMAT("%.*s", (int)(strlen(draft) - strlen(DRAFT)), draft);

	return rename(draft, path) ? fail(EXIT_ERROR, "cannot write %s: %m", path) : 0;
}

static FILE *begin_draft(char path[PATH_MAX], const char *file)
{
	FILE *f = fopen(text_format(path, UNITS "%s" DRAFT, file), "we");

	if (f)
		fputs(HEADING, f);
	return f;
}

static int end_draft(FILE *f, const char *path)
{
	bool bad = !f || fflush(f) || fsync(fileno(f));

	if (f && fclose(f))
		bad = true;
	return bad ? fail(EXIT_ERROR, "cannot write %s: %m", path) : EXIT_OK;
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

bool service_owns_mount(const struct service *s, const char *unit)
{
	const char *path = FORMAT(UNITS "%s", unit);

	return access(path, F_OK) || file_has_line(path, FORMAT(MOUNT_OF, s->name));
}

bool service_fails_with(const struct service *s, const char *unit)
{
	const char *line = FORMAT("OnFailure=%s", s->unit.failed);
	char template[256];

	name_template(unit, template, sizeof(template));
	return file_has_line(FORMAT(UNITS "%s", unit), line) ||
	       file_has_line(FORMAT(UNITS "%s.d/raftblk-%s.conf", unit, s->name), line) ||
	       file_has_line(FORMAT(UNITS "%s.d/raftblk-%s.conf", template, s->name), line);
}

/* ---- what is in them ---- */

static void write_needs(FILE *f, const char *units)
{
	if (units[0])
		fprintf(f, "Requires=%s\nAfter=%s\n", units, units);
}

/*
 * Without the daemon's permission, nothing starts.
 * @fails: if the unit fails, the service has failed
 */
static void write_ties(FILE *f, const struct service *s, bool fails)
{
	fprintf(f, "AssertPathExists=" RUN_DIR "/%s\nIgnoreOnIsolate=yes\n", s->name);
	if (fails)
		fprintf(f, "OnFailure=%s\n", s->unit.failed);
}

static int write_target(const struct service *s)
{
	char path[PATH_MAX];
	FILE *f = begin_draft(path, s->unit.target);

	if (!f)
		return end_draft(f, path);
	fprintf(f, "Description=Service that follows raftblk volume %s\nIgnoreOnIsolate=yes\n",
		s->name);
	write_needs(f, s->layers);
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		fprintf(f, "BindsTo=%s\nAfter=%s\n", s->unit.mount[i], s->unit.mount[i]);
	fprintf(f, "Wants=%s\n\n", s->units);
	service_print(s, f);
	return end_draft(f, path);
}

static int write_mount(const struct service *s, unsigned int i)
{
	const struct service_mount *m = &s->mount[i];
	char path[PATH_MAX];
	FILE *f = begin_draft(path, s->unit.mount[i]);

	if (!f)
		return end_draft(f, path);
	fprintf(f, MOUNT_OF "\n", s->name);
	write_ties(f, s, true);
	write_needs(f, s->layers);
	fprintf(f, "\n[Mount]\nWhat=%s\nWhere=%s\nOptions=%s%s_netdev\n", m->what, m->where, m->options,
		m->options[0] ? "," : "");
	if (m->type[0] && strcmp(m->type, "auto"))
		fprintf(f, "Type=%s\n", m->type);
	/* A large filesystem may have to be repaired first. */
	fputs("TimeoutSec=1h\n", f);
	return end_draft(f, path);
}

/* @file: the name of a unit, or of its template */
static FILE *begin_drop_in(char path[PATH_MAX], const struct service *s, const char *file)
{
	if (mkdir(text_format(path, UNITS "%s.d", file), 0755) && errno != EEXIST)
		return NULL;
	return begin_draft(path, FORMAT("%s.d/raftblk-%s.conf", file, s->name));
}

/* A layer does not stop with the target, because it has to stay if an unmount fails. */
static int write_layers(const struct service *s)
{
	char path[PATH_MAX], unit[SERVICE_WORDS], below[SERVICE_WORDS] = "";
	int ret = EXIT_OK;

	for (const char *p = s->layers; !ret && service_next_word(&p, unit); strcpy(below, unit)) {
		FILE *f = begin_drop_in(path, s, unit);

		if (f) {
			write_ties(f, s, true);
			write_needs(f, below);
		}
		ret = end_draft(f, path);
	}
	return ret;
}

static void write_process_settings(FILE *f, const struct service *s, const char *unit)
{
	bool once = systemd_is_set(unit, "Type", "oneshot") && systemd_is_set(unit, "RemainAfterExit", "yes");

	/* Java ends with 143 when it is told to stop. */
	fprintf(f, "\n[Service]\nSuccessExitStatus=143\nSlice=%s\n", once ? s->unit.once : s->unit.slice);
	/* With KillMode=process, as of init scripts, processes could go on after a stop. */
	if (!systemd_is_set(unit, "KillMode", "control-group"))
		fprintf(f, "KillMode=mixed\n");
}

/*
 * Have a unit start only where the volume is, stop with the target, and its processes where they
 * can be killed at once.  raftblk-generator adds what depends on the version of systemd.
 */
static int write_part(const struct service *s, const struct service_parts *parts,
		      unsigned int which)
{
	const char *unit = parts->list.name[which];
	char path[PATH_MAX], template[256];
	FILE *f;

	name_template(unit, template, sizeof(template));
	f = begin_drop_in(path, s, parts->all[which] ? template : unit);
	if (!f)
		return end_draft(f, path);
	fprintf(f, "PartOf=%s\n", s->unit.target);
	write_ties(f, s, which < parts->own);
	write_needs(f, s->layers);
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		fprintf(f, "RequiresMountsFor=%s\n", s->mount[i].where);
	if (systemd_unit_is(unit, "service"))
		write_process_settings(f, s, unit);
	return end_draft(f, path);
}

int service_store(const struct service *s, const struct service_parts *parts)
{
	struct service old;
	int ret;

	each_file(s, DRAFT, remove_file);
	ret = write_layers(s);
	for (unsigned int i = 0; i < s->nr_mounts && !ret; i++)
		ret = write_mount(s, i);
	for (unsigned int i = 0; i < parts->list.count && !ret; i++)
		ret = write_part(s, parts, i);
	if (!ret)
		ret = write_target(s);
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
