/* SPDX-License-Identifier: GPL-2.0 */
/* Jobs for systemd, over sd-bus.  No function here waits, or starts a program. */
#ifndef RAFTBLK_JOBS_H
#define RAFTBLK_JOBS_H

#include <poll.h>
#include <stdbool.h>

/**
 * struct jobs - jobs that are given to systemd together
 * @bus: the connection; NULL if there is none
 * @first: the list of the jobs
 * @lost: systemd could not be reached, or has closed the connection, as it does when it is upgraded
 * @canceled: somebody has replaced one of the jobs, such as a stop with a start
 * @refused: the first unit for which systemd has refused a job, or ""; @why: its reason
 * @result: how the first job has ended, such as "done" or "canceled"; "" if it has not
 * @failed: gets the name of each unit that has failed, and @data; see jobs_list_failed()
 */
struct jobs {
	struct sd_bus *bus;
	struct job *first;
	bool lost, canceled;
	char refused[256], why[256], result[32];
	void (*failed)(const char *unit, void *data);
	void *data;
};

/* @j is zeroed, or was used before.  Then systemd goes on with the jobs that it has. */
void jobs_begin(struct jobs *j);
void jobs_end(struct jobs *j);

/* systemd takes these in the order of the calls. */
void jobs_start(struct jobs *j, const char *unit);
void jobs_stop(struct jobs *j, const char *unit);
void jobs_list_failed(struct jobs *j, void (*failed)(const char *unit, void *data), void *data);

/* What to wait for; after that, call jobs_step(). */
struct pollfd jobs_poll(const struct jobs *j);
void jobs_step(struct jobs *j);

/* Has systemd answered all calls?  Have all jobs ended?  Both are false if @j->lost is true. */
bool jobs_are_heard(const struct jobs *j);
bool jobs_have_ended(const struct jobs *j);

#endif /* RAFTBLK_JOBS_H */
