/* SPDX-License-Identifier: GPL-2.0 */
/* Generic netlink: requests to the module, and events from it. */
#ifndef RAFTBLK_NL_H
#define RAFTBLK_NL_H

#include "group.h"
#include "spec_gen.h"

#define NL_ERROR_MAX	512

/**
 * struct nl - a connection to the module
 * @sock: the socket
 * @family: number of the family
 * @group: number of the multicast group
 * @first: the module is that of the first release, see first_module.h
 * @takes_changes: the module can ask the leader, see change.h.  Those before 0.4 cannot
 * @portid: port id of this socket
 * @seq: sequence number of the last request
 * @error: after a refusal: the kernel's message, or the text for the errno
 * @cause: after a refusal by a leader, or on the way to it; else 0
 * @buf: work space
 */
struct nl {
	struct mnl_socket *sock;
	u16 family;
	u32 group;
	bool first;
	bool takes_changes;
	unsigned int portid;
	unsigned int seq;
	char error[NL_ERROR_MAX];
	enum raftblk_refusal cause;
	char *buf;
};

/*
 * Connect, and load the module if it is missing.  With @quiet, neither load it nor print
 * errors.  Return EXIT_OK, or an exit code after an error message.
 */
int nl_open(struct nl *nl, bool quiet);

/* The same, but accept the module of the first release.  It can do nl_get() and member_down(). */
int nl_open_any(struct nl *nl, bool quiet);

/* @nl may also be zeroed, or have failed to open.  __nl_close closes it with the scope. */
void nl_close(struct nl *nl);
#define __nl_close	__attribute__((cleanup(nl_close)))

/* For fail(): exit code and cause after a request has ended with -errno @err. */
int nl_code(const struct nl *nl, int err);

/* Unless @err is 0, print the reason, with the volume's @name or NULL.  Return the exit code. */
int nl_fail(const struct nl *nl, const char *name, int err);

/* Write the version of the loaded module to @buf; false if none is loaded. */
bool nl_module_version(char *buf, size_t size);

/*
 * After an upgrade, volumes stay on the old module.  If that is why the module refused a request
 * with @err and the message @error, add to the message what to do.
 */
void nl_explain_version(char *error, int err, const char *loaded);

/* The present time by the clock of "as_of", in ns. */
u64 nl_now(void);

/* Get one volume, or the list of all if @which is NULL.  Return 0, or -errno and a NULL. */
int nl_get(struct nl *nl, const char *which, struct nl_volume **volumes);

/* The list of nl_get() leaves out copies in a pool that have no device.  This one has them. */
int nl_get_all(struct nl *nl, struct nl_volume **volumes);

/* Take the unwanted volumes out of the list at @link, and free them. */
void nl_drop(struct nl_volume **link, bool (*is_unwanted)(const struct nl_volume *vol));

/* nl_get(), but errors are printed.  Return EXIT_OK or an exit code. */
int nl_show(struct nl *nl, const char *which, struct nl_volume **volumes);

/* nl_get() and nl_show() for a group. */
int nl_get_group(struct nl *nl, const struct group *group, struct nl_volume **volumes);
int nl_show_group(struct nl *nl, const struct group *group, struct nl_volume **volumes);

#define NL_CHECK_VERSION \
	"'raftblk version' shows whether module and tool have the same version; if not, install the " \
	"same version, and restart this machine"
#define NL_NO_EVENTS	"cannot get events from the kernel module: %s. " NL_CHECK_VERSION

/* Subscribe to events.  The connection cannot be used for anything else.  Return an exit code. */
int nl_subscribe(struct nl *nl);

/* For poll(): it is readable when an event is there. */
int nl_fd(const struct nl *nl);

/*
 * Wait up to @timeout_ms (-1: forever) for events.
 * Return: 1 with @event set, unless NULL; 0: none in time; -ENOBUFS: some were lost; -errno.
 */
int nl_event(struct nl *nl, int timeout_ms, struct nl_event **event);

#endif /* RAFTBLK_NL_H */
