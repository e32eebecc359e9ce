// SPDX-License-Identifier: GPL-2.0
/*
 * Only this file runs systemctl.  That works as long as systemd runs, even if D-Bus has ended.
 * Unlike the socket of jobs.c, it also serves users other than root, and disables init scripts.
 */
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "error.h"
#include "file.h"
#include "systemd.h"
#include "text.h"

#define UNIT		"raftblk@"
#define CLIENT_UNIT	"raftblk-client@"
#define TEND_UNIT	"raftblk-tend@"

static bool is_running(void)
{
	return !access("/run/systemd/system", F_OK);
}

/* The result lasts until the next call. */
static const char *command(const char *words, const char *unit, bool silent)
{
	static char line[2 * PATH_MAX];
	const char *quote = unit ? "'" : "";

	snprintf(line, sizeof(line), "systemctl %s %s%s%s%s", words, quote, unit ?: "", quote,
		 silent ? " 2>/dev/null" : "");
	return line;
}

int systemctl(const char *words, const char *unit)
{
	return system(command(words, unit, false));
}

int systemctl_try(const char *words, const char *unit)
{
	return system(command(words, unit, true));
}

bool systemd_unit_is(const char *unit, const char *type)
{
	const char *end = strrchr(unit, '.');

	return end && !strcmp(end + 1, type);
}

unsigned int systemd_state(void)
{
	char line[1024], unit[512], type[32], state[32];
	unsigned int found = 0;
	FILE *f;

	if (!is_running())
		return 0;
	f = popen(command("list-jobs --full --plain --no-legend", NULL, true), "re");
	while (f && fgets(line, sizeof(line), f)) {
		if (sscanf(line, "%*s %511s %31s %31s", unit, type, state) != 3)
			continue;
		if (!strcmp(unit, "shutdown.target"))
			found |= SYSTEMD_GOES_DOWN;
		/* Other members are waiting in the same way, so do not wait for them. */
		if (!strcmp(type, "stop") && !strcmp(state, "running") &&
		    strncmp(unit, UNIT, strlen(UNIT)) &&
		    strncmp(unit, CLIENT_UNIT, strlen(CLIENT_UNIT)) &&
		    (systemd_unit_is(unit, "service") || systemd_unit_is(unit, "scope") ||
		     systemd_unit_is(unit, "mount")))
			found |= SYSTEMD_ENDS_OTHERS;
	}
	if (f)
		pclose(f);
	return found;
}

static void follow(const char *unit, const char *instance, bool up)
{
	const char *name = FORMAT("%s%s.service", unit, instance);

	if (!is_running())
		return;
	/* The unit itself is stopping the member. */
	if (!up && systemd_runs_this())
		return;
	/*
	 * Do not wait for a start, because it may wait for the network.  Wait for a stop,
	 * or it could take down the volume that is brought up next.
	 */
	if (systemctl_try(up ? "--no-block start" : "stop", name) == -1)
		fprintf(stderr, "cannot run systemctl for %s: %m\n", name);
}

void systemd_follow(const char *path, bool up)
{
	char real[PATH_MAX];

	/* The unit of a disk that is gone has to stop, or it could not start when that is back. */
	if (!realpath(path, real))
		snprintf(real, sizeof(real), "%s", path);
	if (!strncmp(real, "/dev/", 5) && !strchr(real + 5, '/'))
		follow(UNIT, real + 5, up);
}

void systemd_follow_client(const char *volume, bool up)
{
	follow(CLIENT_UNIT, volume, up);
}

bool systemd_start_tend(const char *volume)
{
	follow(TEND_UNIT, volume, true);
	return is_running();
}

int systemd_check(void)
{
	return is_running() ? EXIT_OK : fail(REFUSED(UNSUPPORTED), "this needs systemd, which does not run here");
}

char *systemd_escape(const char *text, char *out, size_t size)
{
	size_t n = 0;

	while (*text == '/')
		text++;
	out[0] = 0;
	for (const char *p = text; *p && n + 5 < size; p++) {
		if (*p == '/' && (!p[1] || p[1] == '/'))
			continue;
		if (isalnum((unsigned char)*p) || *p == ':' || *p == '_' || *p == '/' ||
		    (*p == '.' && p > text))
			n += sprintf(out + n, "%c", *p == '/' ? '-' : *p);
		else
			n += sprintf(out + n, "\\x%02x", (unsigned char)*p);
	}
	return out;
}

static FILE *open_property(const char *unit, const char *name)
{
	return popen(command(FORMAT("show --value -p %s --", name), unit, true), "re");
}

char *systemd_property(const char *unit, const char *name, char *value, size_t size)
{
	FILE *f = open_property(unit, name);

	if (!f || !fgets(value, size, f))
		value[0] = 0;
	value[strcspn(value, "\n")] = 0;
	if (f)
		pclose(f);
	return value;
}

bool systemd_is_set(const char *unit, const char *property, const char *value)
{
	char text[64];

	return !strcmp(systemd_property(unit, property, text, sizeof(text)), value);
}

void systemd_add(struct unit_list *list, const char *name)
{
	for (unsigned int i = 0; i < list->count; i++)
		if (!strcmp(list->name[i], name))
			return;
	if (list->count == ARRAY_SIZE(list->name) || strlen(name) >= sizeof(list->name[0]))
		list->full = true;
	else
		strcpy(list->name[list->count++], name);
}

/* systemctl writes a name that has a backslash as a shell would need it: "a\\x2db.service". */
static char *unquote(char *word)
{
	char *to = word;

	for (const char *p = word; *p; p++) {
		if (*p == '"')
			continue;
		if (p[0] == '\\' && p[1] == '\\')
			p++;
		*to++ = *p;
	}
	*to = 0;
	return word;
}

void systemd_add_from(struct unit_list *list, const char *unit, const char *property)
{
	FILE *f = open_property(unit, property);
	char word[1024];

	while (f && fscanf(f, "%1023s", word) == 1)
		systemd_add(list, unquote(word));
	if (f)
		pclose(f);
}

static void attach(struct msghdr *m, int fd)
{
	struct cmsghdr *c = CMSG_FIRSTHDR(m);

	c->cmsg_level = SOL_SOCKET;
	c->cmsg_type = SCM_RIGHTS;
	c->cmsg_len = CMSG_LEN(sizeof(fd));
	memcpy(CMSG_DATA(c), &fd, sizeof(fd));
}

/* sd_notify() would wait if systemd does not read its messages. */
bool systemd_notify(const char *text, int fd)
{
	struct cmsghdr control[2] = { };
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	struct iovec iov = { (char *)text, strlen(text) };
	struct msghdr m = { .msg_name = &to, .msg_iov = &iov, .msg_iovlen = 1 };
	const char *path = getenv("NOTIFY_SOCKET");
	int sock __close = -1;

	if (!path || strlen(path) >= sizeof(to.sun_path))
		return true;
	strcpy(to.sun_path, path);
	if (path[0] == '@')
		to.sun_path[0] = 0;
	m.msg_namelen = offsetof(struct sockaddr_un, sun_path) + strlen(path);
	if (fd >= 0) {
		m.msg_control = control;
		m.msg_controllen = CMSG_SPACE(sizeof(fd));
		attach(&m, fd);
	}
	sock = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return sock >= 0 && sendmsg(sock, &m, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0;
}

bool systemd_runs_this(void)
{
	const char *pid = getenv("SYSTEMD_EXEC_PID");

	return pid && atoi(pid) == getpid();
}
