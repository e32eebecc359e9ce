// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>

#include "../disk/etc.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../view/metrics.h"
#include "stamp.h"

#define CLOCKS_DIFFER	3600	/* seconds, at most */

const char *stamp_folder = "/var/lib/raftblk/backups";

static const struct {
	const char *name;
	const char *help;
} metrics[STAMP_METRICS] = {
	[STAMP_TIME] = { "backup_timestamp_seconds",
			 "Moment of the last good backup that this machine knows of; 0 if there is none" },
	[STAMP_EVERY] = { "backup_interval_seconds", "How often the volume should get a backup" },
};

struct stamp {
	char path[PATH_MAX];
	u64 value[STAMP_METRICS];
};

/* A time from a clock that was ahead would silence the alert, so it does not count. */
static bool stamp_read(struct stamp *s, const char *name)
{
	char line[64], *slash;

	*s = (struct stamp){ 0 };
	text_format(s->path, "%s/%s.stamp", stamp_folder, name);
	slash = strchr(s->path + strlen(stamp_folder) + 1, '/');
	if (slash)
		*slash = ':';
	read_first_line(s->path, line, sizeof(line));
	if (sscanf(line, "%" SCNu64 " %" SCNu64, &s->value[STAMP_TIME], &s->value[STAMP_EVERY]) != 2)
		return false;
	if (s->value[STAMP_TIME] > (u64)time(NULL) + CLOCKS_DIFFER)
		s->value[STAMP_TIME] = 0;
	return true;
}

/* Make the folder if it is missing.  Return a descriptor that holds its lock, or -1. */
static int lock_folder(void)
{
	int fd;

	for (const char *end = stamp_folder; *end;) {
		end = strchrnul(end + 1, '/');
		mkdir(FORMAT("%.*s", (int)(end - stamp_folder), stamp_folder), 0755);
	}
	fd = open(FORMAT("%s/.lock", stamp_folder), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	flock(fd, LOCK_EX);
	return fd;
}

/* @time, @every: 0 keeps the old value */
static void stamp_update(const char *name, u64 time, u32 every)
{
	int err, lock __close = lock_folder();
	struct stamp s;
	char line[64];

	stamp_read(&s, name);
	snprintf(line, sizeof(line), "%" PRIu64 " %" PRIu64 "\n", max(time, s.value[STAMP_TIME]),
		 every ?: s.value[STAMP_EVERY]);
	err = etc_replace(s.path, line, strlen(line)) ?: chmod(s.path, 0644) ? -errno : 0;
	if (err)
		fprintf(stderr, "Cannot write %s: %s. The metrics will not show this backup.\n", s.path,
			strerror(-err));
}

void stamp_expect(const char *name, u32 every)
{
	stamp_update(name, 0, every);
}

void stamp_backup(const struct label *l)
{
	if (!l->lost_sectors)
		stamp_update(l->name, l->time, 0);
}

void stamp_describe(enum stamp_metric metric)
{
	metrics_describe(metrics[metric].name, metrics[metric].help);
}

void stamp_print(enum stamp_metric metric, const char *pool, const char *uuid, const char *volume)
{
	struct stamp s;

	if (!stamp_read(&s, pool ? FORMAT("%s/%s", pool, volume) : volume) ||
	    (metric == STAMP_EVERY && !s.value[metric]))
		return;
	printf("raftblk_%s{", metrics[metric].name);
	if (pool)
		printf("pool=\"%s\",", metrics_label(pool));
	printf("uuid=\"%s\",volume=\"%s\"} %" PRIu64 "\n", uuid, metrics_label(volume), s.value[metric]);
}
