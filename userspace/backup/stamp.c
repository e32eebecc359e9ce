// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "../../kernel/core/base/crc.h"
#include "../disk/etc.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../view/metrics.h"
#include "stamp.h"

#define STAMP_LINE	128
#define DAMAGE_IS_NEWS	(24 * 3600)	/* seconds, as in alerts.yml */
#define TIMER_HAS_RUN	(2 * 3600)	/* so long after a boot */

const char *stamp_folder = "/var/lib/raftblk/backups";

static const struct {
	const char *name;
	const char *help;
} metrics[STAMP_METRICS] = {
	[STAMP_TIME] = { "backup_timestamp_seconds",
			 "Moment of the last backup that can be restored, as far as this machine knows; or 0" },
	[STAMP_EVERY] = { "backup_interval_seconds", "How often the volume should get a backup" },
	[STAMP_DAMAGE] = { "backup_damage_timestamp_seconds",
			   "When this machine's timer has last met a damaged backup" },
};

/**
 * struct stamp - the file of one volume.  Releases up to 0.4 write only the first two values
 * @line: as it was read
 * @since, @volume: the time and the CRC of the UUID from stamp_duty()
 */
struct stamp {
	char path[PATH_MAX];
	char line[STAMP_LINE];
	u64 value[STAMP_METRICS];
	u64 since;
	u32 volume;
};

/* A time from a clock that was ahead would silence an alert or prolong it, so it does not count. */
static bool stamp_read(struct stamp *s, const char *name)
{
	char *slash;

	*s = (struct stamp){ 0 };
	text_format(s->path, "%s/%s.stamp", stamp_folder, name);
	slash = strchr(s->path + strlen(stamp_folder) + 1, '/');
	if (slash)
		*slash = ':';
	read_first_line(s->path, s->line, sizeof(s->line));
	if (sscanf(s->line, "%" SCNu64 " %" SCNu64 " %" SCNu64 " %" SCNu64 " %u",
		   &s->value[STAMP_TIME], &s->value[STAMP_EVERY], &s->value[STAMP_DAMAGE],
		   &s->since, &s->volume) < 2)
		return false;
	if (s->value[STAMP_TIME] > (u64)time(NULL) + CLOCKS_DIFFER)
		s->value[STAMP_TIME] = 0;
	if (s->value[STAMP_DAMAGE] > (u64)time(NULL) + CLOCKS_DIFFER)
		s->value[STAMP_DAMAGE] = 0;
	if (s->since > (u64)time(NULL) + CLOCKS_DIFFER)
		s->since = 0;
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

/* The timer comes by each hour for each volume, so a stamp that stays as it is costs no write. */
static void stamp_write(const struct stamp *s)
{
	char line[STAMP_LINE];
	int err;

	snprintf(line, sizeof(line), "%" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %u",
		 s->value[STAMP_TIME], s->value[STAMP_EVERY], s->value[STAMP_DAMAGE], s->since,
		 s->volume);
	if (!strcmp(line, s->line))
		return;
	text_add(line, sizeof(line), "\n");
	err = etc_replace(s->path, line, strlen(line)) ?: chmod(s->path, 0644) ? -errno : 0;
	if (err)
		fprintf(stderr, "Cannot write %s: %s. The metrics will not show this backup.\n", s->path,
			strerror(-err));
}

void stamp_expect(const char *name, u32 every)
{
	int lock __close = lock_folder();
	struct stamp s;

	stamp_read(&s, name);
	s.value[STAMP_EVERY] = every;
	stamp_write(&s);
}

void stamp_forget(const char *name)
{
	struct stamp s;

	if (stamp_read(&s, name))
		unlink(s.path);
}

/* A volume that is new may have the name of a deleted one, and finds its stamp. */
static bool is_of_volume(const struct stamp *s, const char *uuid)
{
	return s->since && s->volume == raftblk_crc(uuid, strlen(uuid));
}

void stamp_duty(const char *name, const char *uuid, u64 now)
{
	int lock __close = lock_folder();
	struct stamp s;

	stamp_read(&s, name);
	if (is_of_volume(&s, uuid))
		return;
	s.since = now;
	s.volume = raftblk_crc(uuid, strlen(uuid));
	stamp_write(&s);
}

void stamp_backup(const struct label *l)
{
	int lock __close = -1;
	struct stamp s;

	if (l->lost_sectors)
		return;
	lock = lock_folder();
	stamp_read(&s, l->name);
	s.value[STAMP_TIME] = max(s.value[STAMP_TIME], l->time);
	stamp_write(&s);
}

void stamp_round(const char *name, u64 good, u64 damage)
{
	int lock __close = lock_folder();
	struct stamp s;

	stamp_read(&s, name);
	s.value[STAMP_TIME] = good;
	s.value[STAMP_DAMAGE] = damage ?: s.value[STAMP_DAMAGE];
	stamp_write(&s);
}

/* While this machine was off, the others may have made the backups. */
struct stamp_verdict stamp_judge(const char *name, const char *uuid, u64 last, u64 now, u64 uptime)
{
	struct stamp_verdict v = { };
	struct stamp s;

	stamp_read(&s, name);
	v.time = max(s.value[STAMP_TIME], last);
	v.is_expected = s.value[STAMP_EVERY];
	v.is_known = v.is_expected && is_of_volume(&s, uuid);
	if (!v.is_known)
		return v;
	v.is_overdue = uptime >= TIMER_HAS_RUN &&
		       now > max(v.time, s.since) + 2 * s.value[STAMP_EVERY];
	if (v.is_overdue)
		v.trouble = "overdue";
	else if (s.value[STAMP_DAMAGE] + DAMAGE_IS_NEWS > now)
		v.trouble = "a file is damaged";
	return v;
}

void stamp_describe(enum stamp_metric metric)
{
	metrics_describe(metrics[metric].name, metrics[metric].help);
}

void stamp_print(enum stamp_metric metric, const char *pool, const char *uuid, const char *volume)
{
	struct stamp s;

	if (!stamp_read(&s, pool ? FORMAT("%s/%s", pool, volume) : volume) ||
	    (metric != STAMP_TIME && !s.value[metric]))
		return;
	printf("raftblk_%s{", metrics[metric].name);
	if (pool)
		printf("pool=\"%s\",", metrics_label(pool));
	printf("uuid=\"%s\",volume=\"%s\"} %" PRIu64 "\n", uuid, metrics_label(volume), s.value[metric]);
}
