/* SPDX-License-Identifier: GPL-2.0 */
/* Generic netlink: requests to the module, and events from it. */
#ifndef RAFTBLK_NL_H
#define RAFTBLK_NL_H

#include <json-c/json.h>
#include <libmnl/libmnl.h>

#include "spec_gen.h"

#define NL_ERROR_MAX	512

/**
 * struct nl - a connection to the module
 * @sock: the socket
 * @family: number of the family
 * @group: number of the multicast group
 * @first: the module is that of the first release, see first_module.h
 * @portid: port id of this socket
 * @seq: sequence number of the last request
 * @error: after a refusal: the kernel's message, or the text for the errno
 * @buf: work space
 */
struct nl {
	struct mnl_socket *sock;
	u16 family;
	u32 group;
	bool first;
	unsigned int portid;
	unsigned int seq;
	char error[NL_ERROR_MAX];
	char *buf;
};

/*
 * Connect, and load the module if it is missing.  With @quiet, neither load it nor print
 * errors.  Return EXIT_OK, or an exit code after an error message.
 */
int nl_open(struct nl *nl, bool quiet);

/* The same, but accept the module of the first release.  It can do nl_get() and member_down(). */
int nl_open_any(struct nl *nl, bool quiet);
void nl_close(struct nl *nl);

/* Write the version of the loaded module to @buf; false if none is loaded. */
bool nl_module_version(char *buf, size_t size);

/*
 * After an upgrade, volumes stay on the old module.  If that is why the module refused a request
 * with @err and the message @error, add to the message what to do.
 */
void nl_explain_version(char *error, int err, const char *loaded);

/* The module's answer cannot be decoded: set @nl->error.  Returns -EPROTO. */
int nl_misread(struct nl *nl);

/* Begin a request; then add attributes and call nl_call(). */
struct nlmsghdr *nl_request(struct nl *nl, u8 cmd);

/* Add the volume: a name, /dev/raftblk/NAME, /dev/raftblkN or raftblkN. */
void nl_put_volume(struct nlmsghdr *nlh, const char *which);

/*
 * Send a request and wait for the answer.  Return 0, or -errno with nl->error set.
 * @set, @reply: how to decode the answer, and the result; NULL if no answer is expected
 */
int nl_call(struct nl *nl, struct nlmsghdr *nlh, const struct spec_set *set,
	    struct json_object **reply);

/* Get the state of one volume, or of all if @which is NULL, as an array.  Return 0 or -errno. */
/* The present time by the clock of "as_of", in ns. */
u64 nl_now(void);

int nl_get(struct nl *nl, const char *which, struct json_object **volumes);

/* The same, but errors are printed.  Return EXIT_OK or an exit code. */
int nl_show(struct nl *nl, const char *which, struct json_object **volumes);

/*
 * Send a request about one volume that has no answer except success or failure.  Success
 * may come with a remark.  Return EXIT_OK, or an exit code after an error message.
 */
int nl_order(struct nl *nl, struct nlmsghdr *nlh, const char *which);

#define NL_CHECK_VERSION \
	"'raftblk version' shows whether module and tool have the same version; if not, install the " \
	"same version, and restart this machine"
#define NL_NO_EVENTS	"cannot get events from the kernel module: %s. " NL_CHECK_VERSION

/* Subscribe to events.  The connection cannot be used for anything else. */
int nl_subscribe(struct nl *nl);

/*
 * Wait up to @timeout_ms (-1: forever) for events.
 * Return: 1 with @event set; 0: none in time; -ENOBUFS: some were lost; -errno.
 */
int nl_event(struct nl *nl, int timeout_ms, struct json_object **event);

/* Attributes as a JSON object, NULL if they are malformed. */
struct json_object *nl_to_json(const struct spec_set *set, const void *attrs, size_t len);

/* fields of such an object; 0, "" or false if missing */
u64 j_u64(struct json_object *j, const char *name);
s64 j_s64(struct json_object *j, const char *name);
const char *j_str(struct json_object *j, const char *name);
bool j_bool(struct json_object *j, const char *name);
struct json_object *j_get(struct json_object *j, const char *name);

/* Print it for --json. */
void j_print(struct json_object *j);

#endif /* RAFTBLK_NL_H */
