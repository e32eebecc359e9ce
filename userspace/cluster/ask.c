// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <gcrypt.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "../lib/address.h"
#include "ask.h"
#include "member.h"
#include "../port/format_user.h"
#include "../lib/tool.h"

#define CONNECT_MS	3000
#define AUTH_MS		5000
#define LEADER_MS	5000	/* the leader answers within this time */
#define ANSWER_MS	8000
#define TOTAL_MS	15000	/* limit for everything, however many members are asked */
#define RETRY_MS	500
#define MAX_REDIRECTS	4

/**
 * struct ask - a request
 * @uuid, @key: of the volume
 * @incarnation: of the requester's disk
 * @local: address to connect from; strangers may have to wait if there are many
 * @remote: the member that is asked; then the one that it names as leader
 * @deadline: in now_ms() time
 * @request: the request
 * @redirected: @remote comes from an answer
 * @asked: the request was sent to @remote, so it may be carried out even if the answer is
 *	lost
 * @lost: an answer may have been lost, now or earlier
 * @answered: the result of ask() is a member's answer; @frame has its body
 */
struct ask {
	u8 uuid[16];
	u8 key[RAFTBLK_KEY_LEN];
	u8 incarnation[16];
	struct raftblk_addr local;
	struct raftblk_addr remote;
	u64 deadline;
	struct raftblk_msg request;
	bool redirected;
	bool asked;
	bool lost;
	bool answered;
	struct {
		struct raftblk_wire_header header;
		u8 body[RAFTBLK_WIRE_BODY_MAX];
	} frame;
};

/* Sockets */

static socklen_t to_sockaddr(const struct raftblk_addr *a, struct sockaddr_storage *ss)
{
	struct sockaddr_in *in4 = (void *)ss;
	struct sockaddr_in6 *in6 = (void *)ss;

	memset(ss, 0, sizeof(*ss));
	if (a->family == 4) {
		in4->sin_family = AF_INET;
		in4->sin_port = htons(a->port);
		memcpy(&in4->sin_addr, a->ip, 4);
		return sizeof(*in4);
	}
	in6->sin6_family = AF_INET6;
	in6->sin6_port = htons(a->port);
	memcpy(&in6->sin6_addr, a->ip, 16);
	return sizeof(*in6);
}

/* Limit the next socket operation to @ms and to @deadline.  Return false if that has passed. */
static bool set_patience(int fd, u64 deadline, u64 ms)
{
	u64 now = now_ms();
	struct timeval tv;

	if (now >= deadline)
		return false;
	ms = min(ms, deadline - now);
	tv.tv_sec = ms / 1000;
	tv.tv_usec = ms % 1000 * 1000;
	return !setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof(tv)) &&
	       !setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &tv, sizeof(tv));
}

/* Return a socket or -errno. */
static int connect_to(const struct ask *q)
{
	struct raftblk_addr from = q->local;
	struct sockaddr_storage ss;
	socklen_t len;
	int one = 1, err, fd = socket(q->remote.family == 4 ? AF_INET : AF_INET6,
			     SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -errno;
	from.port = 0;
	len = to_sockaddr(&from, &ss);
	/* The port is chosen with the connection, because bind() alone needs one that has none. */
	setsockopt(fd, SOL_IP, IP_BIND_ADDRESS_NO_PORT, &one, sizeof(one));
	if (q->local.family == q->remote.family && bind(fd, (void *)&ss, len))
		goto err;
	len = to_sockaddr(&q->remote, &ss);
	errno = ETIMEDOUT;
	if (!set_patience(fd, q->deadline, CONNECT_MS) || connect(fd, (void *)&ss, len))
		goto err;
	return fd;

err:
	err = errno == EINPROGRESS ? -ETIMEDOUT : -errno;
	close(fd);
	return err;
}

static int stream_error(ssize_t n)
{
	if (n >= 0)
		return -ECONNRESET;
	return errno == EAGAIN ? -ETIMEDOUT : -errno;
}

static int frame_send(struct ask *q, int fd, const struct raftblk_msg *m)
{
	u32 len = raftblk_wire_encode(m, NULL, NULL, &q->frame, sizeof(q->frame));
	ssize_t n = send(fd, &q->frame, len, MSG_NOSIGNAL);

	return n == len ? 0 : stream_error(n);
}

static int frame_recv(struct ask *q, int fd, struct raftblk_msg *m)
{
	const struct raftblk_wire_header *h = &q->frame.header;
	u16 bytes;
	ssize_t n = recv(fd, &q->frame.header, sizeof(q->frame.header), MSG_WAITALL);

	if (n != sizeof(q->frame.header))
		return stream_error(n);
	if (raftblk_wire_check_header(h) || h->payload_bytes || h->type == RAFTBLK_MSG_APPEND)
		return -EPROTO;
	bytes = le16_to_cpu(h->body_bytes);
	if (bytes) {
		n = recv(fd, q->frame.body, bytes, MSG_WAITALL);
		if (n != bytes)
			return stream_error(n);
	}
	return raftblk_wire_decode(&q->frame.header, q->frame.body, m, NULL, 0);
}

/* The handshake; wire.h describes what each side proves, and when */

static int hmac(const struct ask *q, const char *label, const struct raftblk_wire_hello *hello,
		const struct raftblk_wire_challenge *c, size_t challenge_bytes, u8 *mac)
{
	gcry_buffer_t parts[] = {
		{ .data = (void *)q->key, .len = sizeof(q->key) },
		{ .data = (void *)label, .len = strlen(label) },
		{ .data = (void *)hello, .len = sizeof(*hello) },
		{ .data = (void *)c, .len = challenge_bytes },
	};

	if (!gcry_control(GCRYCTL_INITIALIZATION_FINISHED_P)) {
		gcry_check_version(NULL);
		gcry_control(GCRYCTL_INITIALIZATION_FINISHED);
	}
	return gcry_md_hash_buffers(GCRY_MD_SHA256, GCRY_MD_FLAG_HMAC, mac, parts,
				    ARRAY_SIZE(parts)) ? -EIO : 0;
}

static int say(struct ask *q, int fd, u8 type, const void *body, u16 bytes)
{
	return frame_send(q, fd, &(struct raftblk_msg){ .type = type, .body = body, .body_bytes = bytes });
}

static int expect(struct ask *q, int fd, u8 type)
{
	struct raftblk_msg m;
	int err = frame_recv(q, fd, &m);

	if (err)
		return err;
	if (m.type == RAFTBLK_WIRE_REFUSED && m.status && m.status <= RAFTBLK_WIRE_ERRNO_MAX)
		return -(int)m.status;
	return m.type == type ? 0 : -EPROTO;
}

static int handshake(struct ask *q, int fd)
{
	struct raftblk_wire_hello hello = {
		.role = RAFTBLK_CONN_JOIN,
		.version_min = RAFTBLK_WIRE_VERSION,
		.version_max = RAFTBLK_WIRE_VERSION,
		.compat = cpu_to_le64(RAFTBLK_FEATURES),
		.incompat = cpu_to_le64(RAFTBLK_WIRE_INCOMPAT),
	};
	struct raftblk_wire_challenge c;
	struct raftblk_wire_response resp;
	u8 mac[RAFTBLK_MAC_LEN];
	int err;

	memcpy(hello.uuid, q->uuid, sizeof(hello.uuid));
	memcpy(hello.incarnation, q->incarnation, sizeof(hello.incarnation));
	random_bytes(hello.nonce, sizeof(hello.nonce));
	err = say(q, fd, RAFTBLK_WIRE_HELLO, &hello, sizeof(hello));
	if (!err)
		err = expect(q, fd, RAFTBLK_WIRE_CHALLENGE);
	if (err)
		return err;
	memcpy(&c, q->frame.body, sizeof(c));
	/* A peer with another key must not get a proof that was made with this one. */
	err = hmac(q, "raftblk server", &hello, &c, offsetof(typeof(c), mac), mac);
	if (!err && memcmp(mac, c.mac, sizeof(mac)))
		err = -EKEYREJECTED;
	if (!err && c.version != RAFTBLK_WIRE_VERSION)
		err = -EPROTONOSUPPORT;
	if (!err)
		err = hmac(q, "raftblk client", &hello, &c, sizeof(c), resp.mac);
	if (!err)
		err = say(q, fd, RAFTBLK_WIRE_RESPONSE, &resp, sizeof(resp));
	return err ? err : expect(q, fd, RAFTBLK_WIRE_WELCOME);
}

/* Sending requests */

static int talk(struct ask *q, int fd)
{
	struct raftblk_msg m;
	int err = set_patience(fd, q->deadline, AUTH_MS) ? handshake(q, fd) : -ETIMEDOUT;

	if (err)
		return err;
	q->asked = true;
	err = frame_send(q, fd, &q->request);
	if (!err && !set_patience(fd, q->deadline, ANSWER_MS))
		err = -ETIMEDOUT;
	if (!err)
		err = frame_recv(q, fd, &m);
	if (err)
		return err;
	/* The answer's type is the next number after the request's. */
	if (m.type != q->request.type + 1 || m.status > RAFTBLK_WIRE_ERRNO_MAX)
		return -EPROTO;
	q->answered = true;
	return -(int)m.status;
}

/* Continue with the member that the answer names. */
static int redirect(struct ask *q)
{
	const u8 *body = q->frame.body;
	struct raftblk_member leader;

	if (q->request.type == RAFTBLK_MSG_JOIN_REQ)
		body += offsetof(struct raftblk_wire_join_resp, leader);
	if (raftblk_member_decode(&leader, (const void *)body) || !leader.addr.port)
		return -EPROTO;
	q->remote = leader.addr;
	q->redirected = true;
	return 0;
}

static int ask_once(struct ask *q)
{
	int err, fd;

	q->asked = false;
	q->answered = false;
	fd = connect_to(q);
	if (fd < 0)
		return fd;
	err = talk(q, fd);
	if (q->asked && !q->answered)
		q->lost = true;
	close(fd);
	return err;
}

/* Return 0, the answer's status as -errno, or the error that prevented an answer. */
static int ask(struct ask *q, const struct raftblk_addr *remote)
{
	int err;

	q->remote = *remote;
	q->redirected = false;
	for (int i = 0;; i++) {
		err = ask_once(q);
		if (!q->answered || err != -EREMOTE || i == MAX_REDIRECTS)
			return err;
		err = redirect(q);
		if (err)
			return err;
	}
}

/*
 * Could the same request succeed in a moment, because there is no leader now or the
 * connection was lost?
 */
static bool passes(const struct ask *q, int err)
{
	if (q->answered)
		return err == -EAGAIN || err == -ESHUTDOWN;
	/* Nobody was at the address that a member named, so the leader may have changed. */
	return (q->redirected && !q->asked) || err == -EAGAIN || err == -ECONNRESET;
}

/* Wait a moment before asking again.  Return false if there is no time for another answer. */
static bool pause_ask(const struct ask *q)
{
	if (now_ms() + RETRY_MS + LEADER_MS >= q->deadline)
		return false;
	usleep(RETRY_MS * 1000);
	return true;
}

/* Reasons for errors */

struct reason {
	int err;
	const char *text;
};

static const struct reason not_asked[] = {
	{ ECONNREFUSED, "connection refused, probably because no volume is up at that address and port; "
			"run 'raftblk up' on that machine" },
	{ ETIMEDOUT, "no answer from that address; check that the machine is up, and that no firewall "
		     "blocks the port" },
	{ EHOSTUNREACH, "that machine cannot be reached; check that it is up, that the address is right, "
			"and that no firewall refuses the connection" },
	{ ENETUNREACH, "there is no route from here to that address; check 'ip route'" },
	{ EADDRNOTAVAIL, "cannot be reached from here, because this machine no longer has the address "
			 "of its own member; check 'ip address'" },
	{ ECONNRESET, "that machine closed the connection; try again. If this happens each time, check "
		      "that raftblk uses that address and port" },
	{ ENOENT, "another volume is up at that address, but not this one; run 'raftblk up' on that "
		  "machine. If you gave a token, check that it is from the right volume" },
	{ EPROTO, "what answers at that address is not raftblk, or is another version of it; check the "
		  "address, the port, and 'raftblk version' on both machines" },
	{ 0, NULL }
};

#define OTHER_KEY	"that machine has another key for this volume; if you gave a token, 'raftblk token' on a " \
			"member prints the right one"

static const struct reason any_question[] = {
	{ EKEYREJECTED, OTHER_KEY },
	{ EACCES, OTHER_KEY },
	{ EREMOTE, "the members do not agree on who leads; try again" },
	{ EAGAIN, "the volume has no leader that can answer; 'raftblk status' on a member says why" },
	{ ECONNRESET, "the connection was lost before the answer; try again" },
	{ EPROTONOSUPPORT, "that machine uses another protocol. Install the same version of raftblk on "
			   "both machines, and restart those where 'raftblk version' still shows an "
			   "old kernel module" },
	{ 0, NULL }
};

static const struct reason not_let_in[] = {
	{ ETIMEDOUT, "the leader has not confirmed this in time. Perhaps there is no majority, or another "
		     "change is in progress: see 'raftblk status' on a member, then try again" },
	{ ESHUTDOWN, "the volume is being taken down on that machine; give the address of another "
		     "member" },
	{ ENOSPC, "the volume already has as many members as it can have; first remove one with "
		  "'raftblk member remove'" },
	{ EADDRINUSE, "another member already has the address of this machine. If that member was "
		      "this machine, take its place with --replace. Otherwise choose another --addr" },
	{ ENOENT, "the volume has no member with the node id that --replace names; 'raftblk "
		  "status' on a member lists them" },
	{ EALREADY, "a new member is already replacing the one that --replace names; 'raftblk status' on "
		    "a member shows both. To use this machine instead, first run 'raftblk member remove' "
		    "for the new member" },
	{ EINPROGRESS, "another membership change is in progress, or the member to be replaced is itself "
		       "replacing one; try again when 'raftblk status' shows that this is done" },
	{ EIDRM, "this machine became a member, but somebody has removed it again; to add it once "
		 "more, run this command again" },
	{ EOPNOTSUPP, "a witness can only replace a witness, and a member with data only a member "
		      "with data; join without --replace" },
	{ EPERM, "the member at that address was removed from the volume; give the address of another one" },
	{ EIO, "the member at that address has stopped after an error; give the address of another one. "
	       "'raftblk status' on that machine says what to do about it" },
	{ 0, "the leader refused to add this machine, or gave an answer that this version does not "
	     "know; install the same version of raftblk on all machines" }
};

static const struct reason not_transferred[] = {
	{ EALREADY, "that member is already the leader" },
	{ ENOENT, "no voter has this node id; 'raftblk status' lists the members" },
	{ EBUSY, "leadership is already being transferred; try again in a few seconds" },
	{ EOPNOTSUPP, "that member is a witness: it has no data, so it cannot take over "
		      "leadership; choose another one" },
	{ ETIMEDOUT, "that member did not take over in time; try again when 'raftblk status' shows that "
		     "it is up and has caught up" },
	{ 0, NULL }
};

static const struct reason not_changed[] = {
	{ ENOENT, "no member has this node id; 'raftblk status' lists them" },
	{ EBUSY, "this is the last voter with data, and without its vote nobody could use the volume; "
		 "first add another one" },
	{ EINPROGRESS, "another membership change is in progress; try again when 'raftblk status' "
		       "shows that it is done" },
	{ EALREADY, "the member is being replaced, or replaces another one; try again when 'raftblk "
		    "status' shows that this is done" },
	{ ETXTBSY, "that member has the volume open for writing; first unmount or close the volume there" },
	{ EHOSTDOWN, "the volume would lose its majority: of the remaining voters, too few can be "
		     "reached and have caught up; start them, or wait until they have caught up" },
	{ EADDRINUSE, "another member has that address; 'raftblk status' shows which" },
	{ 0, NULL }
};

static const struct reason not_stored[] = {
	{ ENOENT, "this machine is no longer a member of the volume" },
	{ ETIMEDOUT, "the leader has not confirmed this in time" },
	{ 0, NULL }
};

static const struct reason not_resized[] = {
	{ EFBIG, "no volume can be that large; give a smaller size" },
	{ EINVAL, "the size has to be a multiple of 4 KiB" },
	{ ERANGE, "the volume is larger than that and cannot shrink, because the data beyond the new "
		  "end would be lost" },
	{ EINPROGRESS, "the volume is already being resized to another size; try again when this is done" },
	{ 0, NULL }
};

static const struct reason not_upgraded[] = {
	{ ETIMEDOUT, "the leader has not confirmed the upgrade in time, but it may still happen; run this "
		     "command again" },
	{ 0, NULL }
};

static const struct reason any_change[] = {
	{ ETIMEDOUT, "the leader has not confirmed the change in time, but the change may still happen; "
		     "'raftblk status' shows whether it did" },
	{ ESHUTDOWN, "the volume is being taken down on that machine; run this command on another "
		     "member" },
	{ EPERM, "that machine was removed from the volume; run this command on a member" },
	{ EIO, "the member on that machine has stopped after an error; run this command on another "
	       "member" },
	{ 0, "the leader refused the change, and this version does not know the reason; install "
	     "the same version of raftblk on all machines" }
};

/* Return the text for @err, or the one at the end of the table. */
static const char *reason(const struct reason *r, int err)
{
	while (r->err && r->err != -err)
		r++;
	return r->text;
}

/* NULL: only the answer can tell */
static const char *common_reason(const struct ask *q, int err)
{
	const char *why = q->asked ? NULL : reason(not_asked, err);

	/* After the question, the connection can be lost in many ways. */
	if (q->asked && !q->answered && err != -ETIMEDOUT && err != -EPROTO)
		err = -ECONNRESET;
	if (!why)
		why = reason(any_question, err);
	return why || q->asked ? why : strerror(-err);
}

/* Joining */

/* Check the answer before using any of it. */
static int check_answer(const struct ask *q, const struct raftblk_wire_join_resp *r,
			struct raftblk_config *config, bool look)
{
	u32 block_size = le32_to_cpu(r->block_size), extent = le32_to_cpu(r->extent_sectors);
	u64 sectors = le64_to_cpu(r->volume_sectors), ring = le64_to_cpu(r->ring_sectors);

	if (memcmp(r->uuid, q->uuid, sizeof(r->uuid)) || !r->name[0] ||
	    strnlen((const char *)r->name, sizeof(r->name)) == sizeof(r->name) ||
	    (block_size != 512 && block_size != 4096) || !sectors || sectors > INT64_MAX >> 9 ||
	    ring > INT64_MAX >> 9 || extent < RAFTBLK_BLOCK_SECTORS || extent & (extent - 1) ||
	    extent > UINT32_MAX >> 9 || raftblk_config_decode(config, &r->config) ||
	    le64_to_cpu(r->config_index) > RAFTBLK_INDEX_MAX)
		return -EPROTO;
	/* The log also has older configurations, which do not include this member. */
	config->index = le64_to_cpu(r->config_index);
	return look || raftblk_config_find(config, le32_to_cpu(r->node_id)) >= 0 ? 0 : -EPROTO;
}

/* The leader says which features the volume has, and since which release they exist. */
static int refuse_older(const struct ask *q, const struct join *join)
{
	u64 missing = le64_to_cpu(q->frame.header.ctx) & ~join->offers;
	char names[RAFTBLK_FEATURES_TEXT];

	return fail(EXIT_ERROR, "this machine lacks features of the volume (%s). %s raftblk "
		    RAFTBLK_RELEASE_FORMAT " or newer; 'raftblk version' shows the tool's and the module's version",
		    raftblk_features_text(missing, names),
		    missing & ~RAFTBLK_FEATURES ? "Install" : "Restart it, to load the kernel module of",
		    RAFTBLK_RELEASE_PARTS((u32)le64_to_cpu(q->frame.header.index)));
}

int ask_join(struct join *join, const struct raftblk_super *s, bool look,
	     struct raftblk_wire_join_resp *answer, struct raftblk_config *config)
{
	struct raftblk_member wish = {
		.addr = s->listen,
		.flags = join->learner ? 0 : RAFTBLK_MEMBER_PROMOTE,
		.replaces = join->replaces,
	};
	struct raftblk_disk_member body;
	struct ask q = {
		.request = {
			.type = RAFTBLK_MSG_JOIN_REQ,
			.status = look ? RAFTBLK_JOIN_LOOK : 0,
			.ctx = join->offers,
			.body = &body,
			.body_bytes = sizeof(body),
		},
		.local = s->listen,
		.deadline = now_ms() + TOTAL_MS,
	};
	char text[ADDRESS_TEXT];
	const char *why;
	int err;

	if (join->witness)
		wish.flags |= RAFTBLK_MEMBER_WITNESS;
	memcpy(wish.incarnation, s->incarnation, sizeof(wish.incarnation));
	raftblk_member_encode(&wish, &body);
	memcpy(q.uuid, s->uuid, sizeof(q.uuid));
	memcpy(q.key, s->key, sizeof(q.key));
	memcpy(q.incarnation, s->incarnation, sizeof(q.incarnation));
	do {
		err = ask(&q, &join->remote);
	} while (err && passes(&q, err) && pause_ask(&q));
	explicit_bzero(q.key, sizeof(q.key));
	memcpy(answer, q.frame.body, sizeof(*answer));
	if (!err && check_answer(&q, answer, config, look))
		return fail(EXIT_ERROR, "the leader's answer makes no sense. Install the same version of "
			    "raftblk on all machines. %sThen try again", look ? "" : "If 'raftblk status' on "
			    "a member shows a new learner, remove that learner with 'raftblk member remove'. ");
	if (err == -EPROTONOSUPPORT && q.answered)
		return refuse_older(&q, join);
	join->needs = err ? 0 : le64_to_cpu(q.frame.header.ctx) & join->offers;
	if (!err)
		return EXIT_OK;
	why = common_reason(&q, err);
	return fail(code_of(-err), "%s%s: %s", address_format(&q.remote, text),
		    q.redirected ? " (the leader)" : "", why ? why : reason(not_let_in, err));
}

/* A member with another version of raftblk, or with another key, is a member all the same. */
static bool is_member_error(int err)
{
	return err == -EPROTONOSUPPORT || err == -EACCES || err == -EKEYREJECTED;
}

bool ask_is_up(const struct raftblk_super *s, const struct raftblk_addr *addr, const char **why)
{
	struct ask q = { .remote = *addr, .deadline = now_ms() + AUTH_MS };
	int err, fd = connect_to(&q);

	memcpy(q.uuid, s->uuid, sizeof(q.uuid));
	memcpy(q.key, s->key, sizeof(q.key));
	memcpy(q.incarnation, s->incarnation, sizeof(q.incarnation));
	err = fd < 0 ? fd : set_patience(fd, q.deadline, AUTH_MS) ? handshake(&q, fd) : -ETIMEDOUT;
	if (fd >= 0)
		close(fd);
	explicit_bzero(q.key, sizeof(q.key));
	*why = err != -ENOENT ? common_reason(&q, err) : "another volume is up there. If that was rescued from "
	       "this one, use it, and rescue nothing here. If not, run 'raftblk up' on that machine";
	return !err || (fd >= 0 && is_member_error(err));
}

/* Changes */

/* Another member may soon lead and give another answer. */
static bool leader_may_change(const struct ask *q, int err)
{
	if (!q->asked || passes(q, err))
		return true;
	/* An answer of this machine's member about itself does not change. */
	return q->answered && (err == -EPERM || err == -EIO) &&
	       memcmp(q->remote.ip, q->local.ip, sizeof(q->local.ip));
}

/* Where does a member listen?  The others may not have been told of a new address yet. */
static int member_address(struct json_object *member, struct raftblk_addr *addr)
{
	struct json_object *at = j_get(member, "runs_at");

	return address_from_json(at ? at : j_get(member, "address"), addr);
}

/*
 * Find the address of the leader as this machine's member knows it, or else of that member
 * itself.
 */
static int find_leader(struct nl *nl, const char *volume, struct ask *q, struct raftblk_addr *to)
{
	struct json_object *all, *vol, *leader;
	int err = nl_get(nl, volume, &all);

	if (err)
		return err;
	vol = json_object_array_get_idx(all, 0);
	leader = member_find(vol, j_u64(vol, "leader"));
	if (member_address(member_self(vol), &q->local) ||
	    member_address(leader ? leader : member_self(vol), to) ||
	    member_parse_hex(j_str(member_self(vol), "incarnation"), q->incarnation, 16))
		err = -EBADMSG;
	json_object_put(all);
	return err;
}

static void explain_change(const struct ask *q, const struct raftblk_change *c, int err, char *text)
{
	static const struct reason *const of_kind[] = {
		[RAFTBLK_CHANGE_TRANSFER] = not_transferred,
		[RAFTBLK_CHANGE_REMOVE] = not_changed,
		[RAFTBLK_CHANGE_SET] = not_changed,
		[RAFTBLK_CHANGE_RESIZE] = not_resized,
		[RAFTBLK_CHANGE_TUNE] = not_stored,
		[RAFTBLK_CHANGE_LEAVE] = not_changed,
		[RAFTBLK_CHANGE_UPGRADE] = not_upgraded,
	};
	const char *why = NULL;
	char addr[ADDRESS_TEXT];

	if (q->answered)
		why = reason(of_kind[c->kind], err);
	else if (q->lost)
		why = c->kind == RAFTBLK_CHANGE_TUNE ? "the leader did not answer" :
		      "the leader did not answer, but the change may still happen; 'raftblk status' "
		      "shows whether it did";
	if (why) {
		snprintf(text, NL_ERROR_MAX, "%s", why);
		return;
	}
	why = common_reason(q, err);
	snprintf(text, NL_ERROR_MAX, "%s: %s", address_format(&q->remote, addr),
		 why ? why : reason(any_change, err));
}

int ask_change(struct nl *nl, const char *volume, struct raftblk_change *c)
{
	struct raftblk_wire_change body;
	struct ask q = {
		.request = { .type = RAFTBLK_MSG_CHANGE_REQ, .body = &body, .body_bytes = sizeof(body) },
		.deadline = now_ms() + TOTAL_MS,
	};
	const struct raftblk_wire_resize_resp *r = (void *)q.frame.body;
	struct raftblk_addr to;
	struct token t;
	int err = member_token(nl, volume, &t);

	if (err)
		return err;
	memcpy(q.uuid, t.uuid, sizeof(q.uuid));
	memcpy(q.key, t.key, sizeof(q.key));
	explicit_bzero(&t, sizeof(t));
	raftblk_change_encode(c, &body);
	do {
		err = find_leader(nl, volume, &q, &to);
		if (err)
			goto out;
		err = ask(&q, &to);
		/*
		 * If there is a body, the answer is about another member, whatever the
		 * error code is.
		 */
		if (q.answered && err && err != -EREMOTE && q.frame.header.body_bytes) {
			c->who = le32_to_cpu(r->who);
			c->room = le64_to_cpu(r->room);
			goto out;
		}
		/* The caller asks again itself, until its own time limit. */
		if (c->kind == RAFTBLK_CHANGE_LEAVE)
			break;
	} while (err && leader_may_change(&q, err) && pause_ask(&q));
	/*
	 * The first answer was lost, so the request was sent again, but the member had been
	 * removed already.
	 */
	if (err == -ENOENT && q.lost && c->kind == RAFTBLK_CHANGE_REMOVE)
		err = 0;
	if (err)
		explain_change(&q, c, err, nl->error);
out:
	explicit_bzero(q.key, sizeof(q.key));
	return err;
}
