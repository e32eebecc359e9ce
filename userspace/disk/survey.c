// SPDX-License-Identifier: GPL-2.0
/*
 * A process that waits for a disk cannot be killed, so workers read the devices.  Each takes the
 * next one that is left.  When none of them gets on, another worker is started.  So each device has
 * its own time, and a slow one does not use up that of the others.
 */
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/text.h"
#include "survey.h"

#define DEVICE_MS	5000	/* for each device */
#define STALL_MS	200	/* without progress, until another worker is started */

enum outcome { OUTCOME_NONE, OUTCOME_NOTHING, OUTCOME_RESULT };

/**
 * struct board - memory that is shared with the workers
 * @next: the first device that no worker has taken
 * @outcome: enum outcome for each device.  The results follow, see result_of()
 */
struct board {
	atomic_int next;
	atomic_int outcome[];
};

/**
 * struct run - a survey in progress
 * @device, @nr: the devices
 * @news: a pipe.  A worker writes a byte to it after each device
 */
struct run {
	struct survey *survey;
	struct dirent **device;
	int nr;
	struct board *board;
	int news[2];
};

static size_t result_offset(const struct run *r, int i)
{
	size_t head = sizeof(struct board) + r->nr * sizeof(atomic_int);

	return round_up(head, sizeof(max_align_t)) + i * r->survey->result_size;
}

static void *result_of(const struct run *r, int i)
{
	return (char *)r->board + result_offset(r, i);
}

static char *path_of(const struct run *r, int i, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "/dev/%s", r->device[i]->d_name);
	for (char *p = path; (p = strchr(p, '!')); )
		*p = '/';
	return path;
}

/*
 * Close all files but this one, and return its new number.  Otherwise a process that hangs would
 * keep devices in use, and whoever reads the output would wait for it.
 */
static int keep_only(int fd)
{
	int null;

	fd = dup2(fd, STDERR_FILENO + 1);
	null = open("/dev/null", O_RDWR);
	for (int i = 0; i <= STDERR_FILENO; i++)
		dup2(null, i);
	close_range(fd + 1, ~0U, 0);
	return fd;
}

static bool start_worker(const struct run *r)
{
	const struct survey *s = r->survey;
	char path[PATH_MAX];
	pid_t pid = fork();
	int fd, i, status;

	if (pid)
		return pid > 0 && (waitpid(pid, &status, 0) < 0 || !status);
	/* A grandchild does the work, so that a daemon is left with no zombies. */
	pid = fork();
	if (pid)
		_exit(pid < 0);
	fd = keep_only(r->news[1]);
	while ((i = r->board->next++) < r->nr) {
		bool found = s->look(r->device[i]->d_name, path_of(r, i, path), s->data,
				     result_of(r, i));

		r->board->outcome[i] = found ? OUTCOME_RESULT : OUTCOME_NOTHING;
		if (write(fd, "", 1) != 1)
			break;
	}
	_exit(0);
}

/* Wait until all devices have answered, or the last one that was taken has had its time. */
static void wait_for_workers(const struct run *r)
{
	struct pollfd p = { .fd = r->news[0], .events = POLLIN };
	u64 ms = r->survey->ms ?: DEVICE_MS, until = now_ms() + ms;
	bool stalls = true;
	char news[256];

	for (int done = 0; done < r->nr && now_ms() < until; ) {
		if (r->board->next < r->nr && (!stalls || start_worker(r)))
			until = now_ms() + STALL_MS + ms;
		stalls = poll(&p, 1, STALL_MS) <= 0;
		if (!stalls) {
			ssize_t n = read(p.fd, news, sizeof(news));

			done += max(n, (ssize_t)0);
		}
	}
}

static int collect(const struct run *r, char *results, int max)
{
	struct survey *s = r->survey;
	char path[PATH_MAX];
	int nr = 0;

	for (int i = 0; i < r->nr; i++) {
		enum outcome outcome = r->board->outcome[i];

		if (outcome == OUTCOME_RESULT && nr < max)
			memcpy(results + nr++ * s->result_size, result_of(r, i), s->result_size);
		if (outcome == OUTCOME_NONE)
			text_add(s->silent, sizeof(s->silent), "%s%s", s->silent[0] ? ", " : "",
				 path_of(r, i, path));
	}
	return nr;
}

static int run_workers(struct run *r, void *results, int max)
{
	size_t size = result_offset(r, r->nr);
	int nr = 0;

	r->board = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (r->board == MAP_FAILED)
		return 0;
	if (!pipe2(r->news, O_CLOEXEC)) {
		wait_for_workers(r);
		nr = collect(r, results, max);
		close(r->news[0]);
		close(r->news[1]);
	}
	munmap(r->board, size);
	return nr;
}

static int is_device(const struct dirent *e)
{
	return e->d_name[0] != '.';
}

int survey_devices(struct survey *s, void *results, int max)
{
	struct run r = { .survey = s };
	int nr;

	s->silent[0] = 0;
	r.nr = scandir("/sys/class/block", &r.device, is_device, versionsort);
	if (r.nr < 0)
		return 0;
	nr = run_workers(&r, results, max);
	for (int i = 0; i < r.nr; i++)
		free(r.device[i]);
	free(r.device);
	return nr;
}
