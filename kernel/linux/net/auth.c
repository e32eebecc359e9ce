// SPDX-License-Identifier: GPL-2.0
/* A line on a kernel socket, and what the kernel log says about those who are refused. */
#include <linux/jhash.h>
#include <linux/net.h>

#include "../base/group.h"
#include "auth.h"
#include "link.h"

#define REPEAT_AFTER	(3600 * HZ)

static int auth_write(struct raftblk_line *line, const void *buf, u32 bytes)
{
	struct raftblk_auth *a = container_of(line, struct raftblk_auth, line);

	return raftblk_sock_write(a->sock, buf, bytes, a->deadline);
}

static int auth_read(struct raftblk_line *line, void *buf, u32 bytes)
{
	struct raftblk_auth *a = container_of(line, struct raftblk_auth, line);

	return raftblk_sock_read(a->sock, buf, bytes, a->deadline);
}

void raftblk_auth_begin(struct raftblk_auth *a, struct socket *sock)
{
	a->line.write = auth_write;
	a->line.read = auth_read;
	a->sock = sock;
	a->deadline = jiffies + RAFTBLK_AUTH_TIMEOUT;
}

/*
 * That release reads a HELLO of its own length, and refuses it because of RAFTBLK_WIRE_INCOMPAT.
 * Later ones hang up on so short a HELLO.
 */
bool raftblk_auth_is_format0(struct raftblk_auth *a, struct socket *sock)
{
	struct raftblk_msg m = {
		.type = RAFTBLK_WIRE_HELLO,
		.body = &a->line.h.hello,
		.body_bytes = RAFTBLK_HELLO_FORMAT0,
	};

	raftblk_auth_begin(a, sock);
	return !raftblk_line_send(&a->line, &m) && !raftblk_line_receive(&a->line, &m) &&
	       m.type == RAFTBLK_WIRE_REFUSED && m.status == EPROTONOSUPPORT;
}

#define NEW_TOKEN	"; 'raftblk token' prints a new one"

static const char *cause_of(const struct raftblk_handshake *h, int err)
{
	switch (err) {
	case -EACCES:
		return h->peer_id ? "it does not have the key of this volume; if the real member does not answer, 'raftblk member replace' replaces it" :
				    "it does not have the key of this volume; if it wants to join, 'raftblk token' prints the right token";
	case -EKEYREVOKED:
		return h->peer_id ? "its key is not that of this member; if the real member does not answer, 'raftblk member replace' replaces it" :
				    "its key is not that of a member";
	case -EKEYREJECTED:
		return "its token or key does not allow what it asks for";
	case -ENOKEY:
		return "its token is wrong, or has ended with a change of the key" NEW_TOKEN;
	case -EKEYEXPIRED:
		return "its token has expired" NEW_TOKEN;
	case -EUSERS:
		return "its token was already used" NEW_TOKEN;
	case -EBADMSG:
		return "a message of the handshake was damaged or changed on the way; if this repeats, check the network";
	default:
		return NULL;
	}
}

/* An older release cannot name what it lacks, so say it here.  For members, see dial.c. */
static void tell_lacks(struct raftblk_group *grp, const struct raftblk_auth *a)
{
	const struct raftblk_handshake *h = &a->line.h;
	u64 features = h->needs & ~le64_to_cpu(h->hello.compat);
	char names[RAFTBLK_FEATURES_TEXT];

	if (h->version == RAFTBLK_HANDSHAKE_MAC)
		features |= h->needs & RAFTBLK_FEATURE_KEYS;
	if (features && h->role == RAFTBLK_CONN_JOIN)
		grp_info_ratelimited(grp, "refused a machine that wants to join, because it lacks features of this volume (%s); install raftblk " RAFTBLK_RELEASE_FORMAT " or newer at %pISc\n",
				     raftblk_features_text(features, names),
				     RAFTBLK_RELEASE_PARTS(raftblk_features_release(features)),
				     &a->from);
}

static bool misleads(struct raftblk_group *grp, const struct raftblk_handshake *h, int err)
{
	struct raftblk_state state;

	/* A root speaks for those that borrow.  They have their own ids, and their copies move. */
	if (raftblk_group_borrows(grp))
		return true;
	/* A follower may be about to hear of the client, and any member that it has attached. */
	raftblk_group_state(grp, &state);
	return h->by_client && ((err == -ENOKEY && state.role != RAFT_LEADER) ||
				(err == -EKEYREVOKED && !raftblk_key_is_set(h->client.key)));
}

/* A machine that is refused dials on, so say the same thing only now and then. */
static bool repeats(struct raftblk_net *net, const struct raftblk_auth *a, int err)
{
	struct raftblk_logged *r, *oldest = net->refusal;
	struct raftblk_addr from;
	bool told = false;
	u32 what;

	raftblk_addr_from_sockaddr(&a->from, &from);
	what = jhash(from.ip, sizeof(from.ip), a->line.h.peer_id ^ (u32)err << 24);
	spin_lock(&net->lock);
	raftblk_for_each(r, net->refusal) {
		told |= r->what == what && time_before64(get_jiffies_64(), r->until);
		oldest = r->until < oldest->until ? r : oldest;
	}
	if (!told)
		*oldest = (struct raftblk_logged){ what, get_jiffies_64() + REPEAT_AFTER };
	spin_unlock(&net->lock);
	return told;
}

void raftblk_auth_tell(struct raftblk_net *net, const struct raftblk_auth *a, int err)
{
	struct raftblk_group *grp = net->grp;
	const struct raftblk_handshake *h = &a->line.h;
	const char *cause = cause_of(h, err);

	if (misleads(grp, h, err) || (h->role != RAFTBLK_CONN_JOIN && repeats(net, a, err)))
		return;
	if (err == -EPROTONOSUPPORT)
		tell_lacks(grp, a);
	else if (err == -ESTALE && h->peer_id && raftblk_super_borrows(&grp->super))
		/* In a command, this number would mean another machine. */
		grp_info_ratelimited(grp, "refused node %u: it came back with another disk, so its copy has to be made again; 'raftblk status' says how (the machine is %pISc)\n",
				     h->peer_id, &a->from);
	else if (err == -ESTALE && h->peer_id)
		grp_info_ratelimited(grp, "refused node %u: it came back with another disk, so it has to join as a new member; 'raftblk member replace %s %u' says how (the machine is %pISc)\n",
				     h->peer_id, grp->super.name, h->peer_id, &a->from);
	else if (h->by_client && (err == -EIDRM || err == -ENOKEY))
		grp_info_ratelimited(grp, "refused a machine at %pISc, because it is no client of this volume, or was removed; 'raftblk client add' adds one\n",
				     &a->from);
	else if (err == -EKEYREVOKED && raftblk_is_client(h->peer_id))
		grp_info_ratelimited(grp, "refused a machine at %pISc that says it is client %u, because it does not have that client's key\n",
				     &a->from, h->peer_id);
	else if (err == -EIDRM && h->peer_id)
		grp_info_ratelimited(grp, "refused node %u: it was removed from the volume; 'raftblk status' on that machine (%pISc) says what to do\n",
				     h->peer_id, &a->from);
	else if (cause && h->peer_id)
		grp_info_ratelimited(grp, "refused a machine at %pISc that says it is node %u, because %s\n",
				     &a->from, h->peer_id, cause);
	else if (cause)
		grp_info_ratelimited(grp, "refused a machine at %pISc, because %s\n", &a->from, cause);
}
