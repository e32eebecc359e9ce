// SPDX-License-Identifier: GPL-2.0
/* Jobs for a systemd that does not answer.  This needs a /run/systemd of its own. */
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "../../../userspace/lib/jobs.h"
#include "unit.h"

static void give(struct jobs *j)
{
	jobs_begin(j);
	for (int i = 0; i < 500; i++)
		jobs_stop(j, "a.service");
	jobs_step(j);
}

bool jobs_never_wait(void)
{
	struct sockaddr_un at = { AF_UNIX, "/run/systemd/private" };
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);
	struct jobs j = { };
	bool good;

	if (bind(fd, (struct sockaddr *)&at, sizeof(at)))
		return false;
	give(&j);
	good = j.lost && !jobs_have_ended(&j);
	listen(fd, 1);
	give(&j);
	good = good && !j.lost && !jobs_are_heard(&j) && jobs_poll(&j).fd >= 0;
	/* It is upgraded, which is no refusal. */
	close(accept(fd, NULL, NULL));
	for (int i = 0; i < 10; i++)
		jobs_step(&j);
	good = good && j.lost && !j.refused[0] && !jobs_have_ended(&j);
	/* Its queue of connections fills up. */
	for (int i = 0; i < 5; i++)
		give(&j);
	good = good && j.lost;
	jobs_end(&j);
	return !unlink(at.sun_path) && good;
}
