// SPDX-License-Identifier: GPL-2.0
/* How a service is on this machine, and whether it may start. */
#include <string.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "service.h"

int service_permit(const struct service *s, bool may_start)
{
	int fd;

	if (!may_start)
		return unlink(FORMAT(RUN_DIR "/%s", s->name));
	fd = run_dir_open(s->name, 0644);
	return fd < 0 ? -1 : close(fd);
}

const char *service_rests(const struct service *s)
{
	char text[32];

	systemd_property(s->unit.daemon, "ActiveState", text, sizeof(text));
	if (strcmp(text, "inactive") && strcmp(text, "failed"))
		return NULL;
	return systemd_is_set(s->unit.daemon, "UnitFileState", "disabled") ? "paused" : "waits";
}

const char *service_state(const char *name)
{
	static const char runs[] = SERVICE_SAYS_RUNS, starts[] = SERVICE_SAYS_STARTS;
	const char *rests;
	struct service s;
	char text[300];

	if (service_find(&s, name))
		return NULL;
	rests = service_rests(&s);
	if (rests)
		return rests;
	systemd_property(s.unit.daemon, "StatusText", text, sizeof(text));
	/* systemd may be busy, or this user may have no way to ask it. */
	if (!text[0] && systemd_is_set(s.unit.daemon, "ActiveState", ""))
		return NULL;
	return !strncmp(text, runs, strlen(runs)) || !strncmp(text, starts, strlen(starts)) ? "runs" :
	       strstr(text, SERVICE_SAYS_FAILED) ? "failed" : "waits";
}

void service_restart(const char *name)
{
	struct service s;

	if (service_find(&s, name))
		return;
	if (!systemctl("is-enabled --quiet", s.unit.daemon))
		systemctl("start --no-block", s.unit.daemon);
}
