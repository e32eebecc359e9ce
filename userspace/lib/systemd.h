/* SPDX-License-Identifier: GPL-2.0 */
/* Communication with systemd, if it is running.  What must not wait uses jobs.h. */
#ifndef RAFTBLK_SYSTEMD_H
#define RAFTBLK_SYSTEMD_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* The machine is shutting down; services, sessions or mounts are still being stopped. */
#define SYSTEMD_GOES_DOWN	(1U << 0)
#define SYSTEMD_ENDS_OTHERS	(1U << 1)

unsigned int systemd_state(void);

/**
 * systemd_follow() - start or stop the unit of a device whose member came up or went down
 * @path: the lower device
 *
 * Otherwise a shutdown would not take down a volume that was brought up by hand, and
 * 'systemctl start' would do nothing after 'raftblk down'.  The unit itself may call it too.
 */
void systemd_follow(const char *path, bool up);

/* The same for a volume that this machine uses as a client. */
void systemd_follow_client(const char *volume, bool up);

/* Start 'raftblk tend' for a root that is up.  Return false if systemd does not run. */
bool systemd_start_tend(const char *volume);

/* Fail with an error message if systemd does not run here. */
int systemd_check(void);

/* Escape a name or an absolute path like systemd-escape.  Return @out. */
char *systemd_escape(const char *text, char *out, size_t size);

/* Is the unit a "service", a "timer" and so on? */
bool systemd_unit_is(const char *unit, const char *type);

/* Run 'systemctl WORDS UNIT', and return 0 if it succeeds.  @unit may be NULL. */
int systemctl(const char *words, const char *unit);
/* The same, without its error messages. */
int systemctl_try(const char *words, const char *unit);

/* Get a property of a unit; "" if there is none.  Return @value. */
char *systemd_property(const char *unit, const char *name, char *value, size_t size);
bool systemd_is_set(const char *unit, const char *property, const char *value);

#define UNIT_LIST_MAX	256

/**
 * struct unit_list - names of units, each once
 * @full: there were more, or one was too long
 */
struct unit_list {
	unsigned int count;
	bool full;
	char name[UNIT_LIST_MAX][256];
};

/* Append a name, or those that a property of @unit lists, or several as in "Wants,Requires". */
void systemd_add(struct unit_list *list, const char *name);
void systemd_add_from(struct unit_list *list, const char *unit, const char *property);

/*
 * Tell systemd about this process, as in sd_notify(3), and pass @fd unless it is negative.  This
 * never waits.  Return false if it has to be said again.
 */
bool systemd_notify(const char *text, int fd);

/* Is this process the command of a unit? */
bool systemd_runs_this(void);

#endif /* RAFTBLK_SYSTEMD_H */
