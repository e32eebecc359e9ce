// SPDX-License-Identifier: GPL-2.0
/* The settings of a service: a section of the target's file that systemd ignores. */
#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <string.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "service.h"

void service_init(struct service *s, const char *name)
{
	memset(s, 0, sizeof(*s));
	snprintf(s->name, sizeof(s->name), "%s", name);
	service_add_volume(s, name);
}

void service_name_units(struct service *s)
{
	struct service_units *u = &s->unit;
	char name[128], path[PATH_MAX - 8];

	systemd_escape(s->name, name, sizeof(name));
	snprintf(u->target, sizeof(u->target), "raftblk-%s.target", s->name);
	snprintf(u->slice, sizeof(u->slice), "raftblk-%s.slice", name);
	/* No volume has a colon in its name. */
	snprintf(u->once, sizeof(u->once), "raftblk-once:%s.slice", name);
	snprintf(u->daemon, sizeof(u->daemon), "raftblk-service@%s.service", name);
	snprintf(u->failed, sizeof(u->failed), "raftblk-failed@%s.service", name);
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		snprintf(u->mount[i], sizeof(u->mount[i]), "%s.mount",
			 systemd_escape(s->mount[i].where, path, sizeof(path)));
}

static bool has_volume(const struct service *s, const char *name)
{
	for (unsigned int i = 0; i < s->nr_volumes; i++)
		if (!strcmp(s->volume[i], name))
			return true;
	return false;
}

bool service_add_volume(struct service *s, const char *name)
{
	if (has_volume(s, name))
		return true;
	if (s->nr_volumes == ARRAY_SIZE(s->volume))
		return false;
	snprintf(s->volume[s->nr_volumes++], sizeof(s->volume[0]), "%s", name);
	return true;
}

bool service_next_word(const char **words, char *word)
{
	int len;

	*words += strspn(*words, " \t");
	len = strcspn(*words, " \t");
	snprintf(word, SERVICE_WORDS, "%.*s", len, *words);
	*words += len;
	return len;
}

/* Copy the next word, which may be missing.  Return false if it is too long. */
static bool take_field(const char **text, char *field, size_t size)
{
	char word[SERVICE_WORDS];

	service_next_word(text, word);
	return snprintf(field, size, "%s", word) < (int)size - 1;
}

struct service_mount *service_add_mount(struct service *s, const char *text)
{
	struct service_mount *m = &s->mount[s->nr_mounts];
	char more[SERVICE_WORDS];

	if (s->nr_mounts == ARRAY_SIZE(s->mount))
		return NULL;
	if (!strpbrk(text, " \t"))
		strcpy(stpcpy(m->what, "/dev/raftblk/"), s->name);
	else if (!take_field(&text, m->what, sizeof(m->what)) || strncmp(m->what, "/dev/", 5))
		return NULL;
	if (!take_field(&text, m->where, sizeof(m->where)) || m->where[0] != '/' ||
	    !take_field(&text, m->type, sizeof(m->type)) ||
	    !take_field(&text, m->options, sizeof(m->options)) || service_next_word(&text, more))
		return NULL;
	s->nr_mounts++;
	return m;
}

/* Release 0.1 knows only a directory, so use that form if it says all. */
static void print_mount(const struct service *s, const struct service_mount *m, FILE *f)
{
	if (!strncmp(m->what, "/dev/raftblk/", 13) && !strcmp(m->what + 13, s->name) && !m->type[0])
		fprintf(f, "Mount=%s\n", m->where);
	else
		fprintf(f, "Mount=%s %s %s %s\n", m->what, m->where, m->type, m->options);
}

void service_print(const struct service *s, FILE *f)
{
	fputs("[X-Raftblk]\n", f);
	for (unsigned int i = 1; i < s->nr_volumes; i++)
		fprintf(f, "With=%s\n", s->volume[i]);
	if (s->layers[0])
		fprintf(f, "Layers=%s\n", s->layers);
	for (unsigned int i = 0; i < s->nr_mounts; i++)
		print_mount(s, &s->mount[i], f);
	fprintf(f, "Prefer=%u\nReturnAfter=%" PRIu64 "\nWait=%" PRIu64 "\nOnStuck=%s\n", s->prefer,
		s->back, s->wait, s->reboot ? "reboot" : "leave");
}

/* If the line sets @key, copy the value. */
static void read_text(const char *line, const char *key, char *value, size_t size)
{
	size_t n = strlen(key);

	if (!strncmp(line, key, n) && strlen(line + n) < size)
		strcpy(value, line + n);
}

/* Return false if the line is wrong. */
static bool read_line(struct service *s, const char *line)
{
	if (!strncmp(line, "Mount=", 6))
		return service_add_mount(s, line + 6);
	if (!strncmp(line, "With=", 5))
		return service_add_volume(s, line + 5);
	read_text(line, "Wants=", s->units, sizeof(s->units));
	read_text(line, "Layers=", s->layers, sizeof(s->layers));
	sscanf(line, "Prefer=%u", &s->prefer);
	sscanf(line, "ReturnAfter=%" SCNu64, &s->back);
	sscanf(line, "Wait=%" SCNu64, &s->wait);
	s->reboot |= !strcmp(line, "OnStuck=reboot");
	return true;
}

int service_load(struct service *s, const char *name)
{
	FILE *f __fclose = fopen(FORMAT(SERVICE_UNITS "raftblk-%s.target", name), "re");
	char line[PATH_MAX];
	bool good = true;

	if (!f)
		return -errno;
	service_init(s, name);
	while (good && fgets(line, sizeof(line), f)) {
		line[strcspn(line, "\n")] = 0;
		good = read_line(s, line);
	}
	if (!good || !s->wait)
		return -EINVAL;
	s->wait = max(s->wait, (u64)SERVICE_WAIT_MS);
	service_name_units(s);
	return 0;
}

int service_find(struct service *s, const char *volume)
{
	static const char before[] = SERVICE_UNITS "raftblk-";
	int err = service_load(s, volume);
	glob_t found __globfree = { };

	if (err != -ENOENT || glob(SERVICE_UNITS "raftblk-*.target", 0, NULL, &found))
		return err;
	for (size_t i = 0; i < found.gl_pathc && err; i++) {
		char *name = found.gl_pathv[i] + strlen(before);

		*strrchr(name, '.') = 0;
		if (!service_load(s, name) && has_volume(s, volume))
			err = 0;
	}
	return err;
}

bool service_exports(const struct service *s, const char *volume)
{
	char unit[SERVICE_WORDS];

	for (const char *units = s->units; service_next_word(&units, unit);)
		if (!strcmp(unit, FORMAT("raftblk-nvme@%s.service", volume)))
			return true;
	return false;
}
