// SPDX-License-Identifier: GPL-2.0
/*
 * This uses systemd's own socket, as systemctl does, because that works even if D-Bus has ended.
 * systemd sends all its signals there, so a connection lasts only while there are jobs.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-bus.h>

#include "jobs.h"

#define SOCKET		"unix:path=/run/systemd/private"
#define OBJECT		"/org/freedesktop/systemd1"
#define MANAGER		"org.freedesktop.systemd1.Manager"
#define AT_A_TIME	256	/* messages; a busy systemd must not hold the caller up */

/* @path: systemd's name for the job, from JOB_QUEUED on */
struct job {
	struct job *next;
	struct jobs *all;
	enum { JOB_ASKED, JOB_QUEUED, JOB_ENDED } state;
	char path[64];
	char unit[];
};

static int job_removed(sd_bus_message *m, void *data, sd_bus_error *error)
{
	const char *path, *result;
	struct jobs *j = data;

	(void)error;
	if (sd_bus_message_read(m, "uoss", NULL, &path, NULL, &result) <= 0)
		return 0;
	for (struct job *job = j->first; job; job = job->next) {
		if (job->state != JOB_QUEUED || strcmp(job->path, path))
			continue;
		job->state = JOB_ENDED;
		j->canceled |= !strcmp(result, "canceled");
		if (job == j->first)
			snprintf(j->result, sizeof(j->result), "%s", result);
	}
	return 0;
}

static int job_answered(sd_bus_message *m, void *data, sd_bus_error *error)
{
	const sd_bus_error *answer = sd_bus_message_get_error(m);
	struct job *job = data;
	struct jobs *j = job->all;
	const char *path;

	(void)error;
	job->state = JOB_ENDED;
	if (!sd_bus_message_is_method_error(m, NULL) && sd_bus_message_read(m, "o", &path) > 0) {
		snprintf(job->path, sizeof(job->path), "%s", path);
		job->state = JOB_QUEUED;
	} else if (sd_bus_is_open(j->bus) <= 0) {
		j->lost = true;		/* then the error comes from the library */
	} else if (!j->refused[0]) {
		snprintf(j->refused, sizeof(j->refused), "%s", job->unit);
		snprintf(j->why, sizeof(j->why), "%s", answer && answer->message ? answer->message : "");
	}
	return 0;
}

static int list_answered(sd_bus_message *m, void *data, sd_bus_error *error)
{
	struct jobs *j = data;
	const char *unit;

	(void)error;
	if (sd_bus_message_enter_container(m, 'a', "(ssssssouso)") <= 0)
		return 0;
	while (sd_bus_message_read(m, "(ssssssouso)", &unit, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
				   NULL, NULL) > 0)
		j->failed(unit, j->data);
	return 0;
}

void jobs_end(struct jobs *j)
{
	sd_bus_close_unref(j->bus);
	while (j->first) {
		struct job *job = j->first;

		j->first = job->next;
		free(job);
	}
	memset(j, 0, sizeof(*j));
}

void jobs_begin(struct jobs *j)
{
	jobs_end(j);
	j->lost = sd_bus_new(&j->bus) < 0 || sd_bus_set_address(j->bus, SOCKET) < 0 ||
		  sd_bus_start(j->bus) < 0 ||
		  sd_bus_match_signal(j->bus, NULL, NULL, OBJECT, MANAGER, "JobRemoved", job_removed, j) < 0;
}

/* There is no time-out, because a systemd that is slow still does what it was asked. */
static void call(struct jobs *j, sd_bus_message_handler_t answered, void *data, const char *method,
		 const char *types, ...)
{
	sd_bus_message *m = NULL;
	va_list ap;

	va_start(ap, types);
	j->lost = j->lost ||
		  sd_bus_message_new_method_call(j->bus, &m, NULL, OBJECT, MANAGER, method) < 0 ||
		  sd_bus_message_appendv(m, types, ap) < 0 ||
		  sd_bus_call_async(j->bus, NULL, m, answered, data, UINT64_MAX) < 0;
	va_end(ap);
	sd_bus_message_unref(m);
}

static void add(struct jobs *j, const char *method, const char *unit)
{
	struct job *job = calloc(1, sizeof(*job) + strlen(unit) + 1), **end = &j->first;

	if (!job) {
		j->lost = true;
		return;
	}
	job->all = j;
	strcpy(job->unit, unit);
	while (*end)
		end = &(*end)->next;
	*end = job;
	call(j, job_answered, job, method, "ss", unit, "replace");
}

void jobs_start(struct jobs *j, const char *unit)
{
	add(j, "StartUnit", unit);
}

void jobs_stop(struct jobs *j, const char *unit)
{
	add(j, "StopUnit", unit);
}

void jobs_list_failed(struct jobs *j, void (*failed)(const char *unit, void *data), void *data)
{
	j->failed = failed;
	j->data = data;
	call(j, list_answered, j, "ListUnitsFiltered", "as", 1, "failed");
}

struct pollfd jobs_poll(const struct jobs *j)
{
	if (!j->bus || j->lost)
		return (struct pollfd){ .fd = -1 };
	return (struct pollfd){ .fd = sd_bus_get_fd(j->bus), .events = sd_bus_get_events(j->bus) };
}

void jobs_step(struct jobs *j)
{
	int more = 1;

	for (int i = 0; j->bus && !j->lost && more > 0 && i < AT_A_TIME; i++)
		more = sd_bus_process(j->bus, NULL);
	j->lost |= more < 0;
}

static bool all_are(const struct jobs *j, unsigned int state)
{
	for (const struct job *job = j->first; job; job = job->next)
		if (job->state < state)
			return false;
	return !j->lost;
}

bool jobs_are_heard(const struct jobs *j)
{
	return all_are(j, JOB_QUEUED);
}

bool jobs_have_ended(const struct jobs *j)
{
	return all_are(j, JOB_ENDED);
}
