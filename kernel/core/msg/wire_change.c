// SPDX-License-Identifier: GPL-2.0
#include "../../uapi/raftblk.h"
#include "../format/feature.h"
#include "change.h"

static_assert(sizeof(struct raftblk_wire_change) == 32, "struct raftblk_wire_change");
static_assert(sizeof(struct raftblk_wire_lock) == 72, "struct raftblk_wire_lock");
static_assert(sizeof(struct raftblk_wire_share) == 48, "struct raftblk_wire_share");
static_assert(sizeof(struct raftblk_wire_keys) == 72, "struct raftblk_wire_keys");
static_assert(sizeof(struct raftblk_wire_client) == 96, "struct raftblk_wire_client");
static_assert(sizeof(struct raftblk_wire_resize_resp) == 16, "struct raftblk_wire_resize_resp");

/* SET has to change something: the role, the address or both. */
static int decode_set(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	if (d->part > RAFTBLK_SET_LEARNER)
		return -EPROTO;
	c->role = d->part;
	if (!d->family)
		return c->role == RAFTBLK_SET_KEEP ? -EPROTO : 0;
	if (!d->port)
		return -EPROTO;
	return raftblk_addr_decode(&c->member.addr, d->family, d->port, d->addr);
}

static int decode_remove(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	c->force = d->part & RAFTBLK_REMOVE_FORCE;
	c->copies = d->part & ~RAFTBLK_REMOVE_FORCE;
	return c->copies > RAFTBLK_MEMBERS_LIMIT || d->family ? -EPROTO : 0;
}

/* Some changes are about the whole volume, so the fields for a member have to be 0. */
static bool names_member(const struct raftblk_wire_change *d)
{
	return d->to || d->family || d->port || d->rate_max;
}

static int decode_resize(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	if (names_member(d) || d->part > 1)
		return -EPROTO;
	c->size = le64_to_cpu(d->size);
	c->assume_zero = d->part;
	return 0;
}

static int decode_upgrade(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	c->features = le64_to_cpu(d->features);
	return names_member(d) || d->part || !c->features ||
	       c->features & ~RAFTBLK_FEATURE_BITS ? -EPROTO : 0;
}

static int decode_choice(bool *choice, const struct raftblk_wire_change *d)
{
	*choice = d->part;
	return names_member(d) || d->part > 1 || d->size ? -EPROTO : 0;
}

static int decode_share(struct raftblk_change *c, const struct raftblk_wire_share *s, u32 bytes)
{
	const struct raftblk_wire_change *d = &s->change;

	if (bytes >= offsetof(struct raftblk_wire_share, only_older))
		c->epoch = le64_to_cpu(s->epoch);
	c->only_older = bytes >= sizeof(*s) && s->only_older;
	c->shared = d->part;
	c->to = le32_to_cpu(d->to);
	return (d->to && (d->part || !raftblk_is_client(c->to))) || d->family || d->port ||
	       d->rate_max || d->part > 1 || d->size ? -EPROTO : 0;
}

static int decode_fence(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	c->to = le32_to_cpu(d->to);
	if (c->kind == RAFTBLK_CHANGE_FENCE && le64_to_cpu(d->by) >> 32)
		return -EPROTO;
	if (c->kind == RAFTBLK_CHANGE_UNFENCE)
		c->fenced_at = le64_to_cpu(d->fenced_at);
	else
		c->by = le64_to_cpu(d->by);
	c->if_idle = c->kind == RAFTBLK_CHANGE_FENCE && d->part;
	return !d->to || d->part > c->if_idle || d->family || d->port || d->rate_max ? -EPROTO : 0;
}

static int decode_tune(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	if (!d->to || !d->part || d->part & ~RAFTBLK_TUNE_ALL || d->family > 1 || d->port ||
	    le32_to_cpu(d->io_timeout) & RAFTBLK_QUORUM_READS)
		return -EPROTO;
	c->to = le32_to_cpu(d->to);
	c->tune = d->part;
	c->quorum_reads = d->family;
	c->io_timeout_ms = le32_to_cpu(d->io_timeout);
	c->member.rate_min = le64_to_cpu(d->rate_min);
	c->member.rate_max = le64_to_cpu(d->rate_max);
	return 0;
}

static int decode_lock(struct raftblk_change *c, const struct raftblk_wire_lock *l, u32 bytes)
{
	const struct raftblk_wire_change *d = &l->change;

	if (bytes < sizeof(*l) || d->part < RAFTBLK_LOCK_TAKE || d->part > RAFTBLK_LOCK_RELEASE ||
	    !d->to || d->family || d->port || le64_to_cpu(d->extra_ms) >> 32 || d->rate_max ||
	    !raftblk_lock_name_ok(l->name))
		return -EPROTO;
	c->lock_op = d->part;
	c->lock.node = le32_to_cpu(d->to);
	c->lock.nonce = le64_to_cpu(l->nonce);
	c->lock.extra_ms = le64_to_cpu(d->extra_ms);
	memcpy(c->lock.name, l->name, sizeof(l->name));
	return 0;
}

static int decode_keys(struct raftblk_change *c, const struct raftblk_wire_keys *k, u32 bytes)
{
	const struct raftblk_wire_change *d = &k->change;

	if (bytes < sizeof(*k) || d->part < RAFTBLK_KEYS_ROTATE ||
	    d->part > RAFTBLK_KEYS_TOKEN_ONCE || names_member(d) || d->size || k->reserved ||
	    (d->part >= RAFTBLK_KEYS_TOKEN) != !!k->seconds)
		return -EPROTO;
	c->keys_op = d->part;
	c->seconds = le32_to_cpu(k->seconds);
	memcpy(c->token, k->token, sizeof(k->token));
	return 0;
}

static int decode_client(struct raftblk_change *c, const struct raftblk_wire_client *w, u32 bytes)
{
	const struct raftblk_wire_change *d = &w->change;

	if (bytes < sizeof(*w) || d->part < RAFTBLK_CLIENT_ADD || d->part > RAFTBLK_CLIENT_ATTACH ||
	    (d->part == RAFTBLK_CLIENT_REMOVE) != !!d->to || d->family || d->port || d->rate_min ||
	    d->rate_max || (d->part == RAFTBLK_CLIENT_ADD && !raftblk_client_name_ok(w->name)))
		return -EPROTO;
	c->client_op = d->part;
	c->to = le32_to_cpu(d->to);
	memcpy(c->name, w->name, sizeof(w->name));
	memcpy(c->token, w->token, sizeof(w->token));
	return 0;
}

static int decode_pause(struct raftblk_change *c, const struct raftblk_wire_change *d)
{
	c->to = le32_to_cpu(d->to);
	c->nonce = le64_to_cpu(d->nonce);
	if (d->part < RAFTBLK_PAUSE_BEGIN || d->part > RAFTBLK_PAUSE_DONE || !c->nonce ||
	    d->family || d->port || d->rate_max)
		return -EPROTO;
	c->pause_op = d->part;
	if (c->pause_op == RAFTBLK_PAUSE_BEGIN)
		return c->to > RAFTBLK_MAX_MEMBERS ? -EPROTO : 0;
	return c->pause_op == RAFTBLK_PAUSE_AWAIT && !c->to ? -EPROTO : 0;
}

int raftblk_change_decode(struct raftblk_change *c, const struct raftblk_wire_change *d, u32 bytes)
{
	static const u8 zero[16];

	memset(c, 0, sizeof(*c));
	if (!d->kind || d->kind > RAFTBLK_CHANGE_PAUSE || d->reserved || d->reserved2 ||
	    (d->kind != RAFTBLK_CHANGE_TUNE && d->io_timeout))
		return -EPROTO;
	c->kind = d->kind;
	if (c->kind == RAFTBLK_CHANGE_TUNE)
		return decode_tune(c, d);
	if (c->kind == RAFTBLK_CHANGE_CLIENT)
		return decode_client(c, (const void *)d, bytes);
	if (c->kind == RAFTBLK_CHANGE_RESIZE || c->kind == RAFTBLK_CHANGE_SHARDS)
		return decode_resize(c, d);
	if (c->kind == RAFTBLK_CHANGE_UPGRADE)
		return decode_upgrade(c, d);
	if (c->kind == RAFTBLK_CHANGE_ELECTION)
		return decode_choice(&c->paxos, d);
	if (c->kind == RAFTBLK_CHANGE_CACHE)
		return decode_choice(&c->writeback, d);
	if (c->kind == RAFTBLK_CHANGE_PAUSE)
		return decode_pause(c, d);
	if (c->kind == RAFTBLK_CHANGE_LOCK)
		return decode_lock(c, (const void *)d, bytes);
	if (c->kind == RAFTBLK_CHANGE_KEYS)
		return decode_keys(c, (const void *)d, bytes);
	if (c->kind == RAFTBLK_CHANGE_SHARE)
		return decode_share(c, (const void *)d, bytes);
	if (c->kind == RAFTBLK_CHANGE_FENCE || c->kind == RAFTBLK_CHANGE_UNFENCE)
		return decode_fence(c, d);
	if (!d->to || (!d->family && (d->port || memcmp(d->addr, zero, sizeof(d->addr)))))
		return -EPROTO;
	c->to = le32_to_cpu(d->to);
	if (c->kind == RAFTBLK_CHANGE_SET)
		return decode_set(c, d);
	if (c->kind == RAFTBLK_CHANGE_REMOVE)
		return decode_remove(c, d);
	return d->part || d->family ? -EPROTO : 0;
}

u8 raftblk_change_command(enum raftblk_change_kind kind)
{
	static const u8 command[] = {
		[RAFTBLK_CHANGE_JOIN] = RAFTBLK_CMD_MEMBER_LIST,	/* it only looks */
		[RAFTBLK_CHANGE_TRANSFER] = RAFTBLK_CMD_TRANSFER,
		[RAFTBLK_CHANGE_REMOVE] = RAFTBLK_CMD_MEMBER_REMOVE,
		[RAFTBLK_CHANGE_SET] = RAFTBLK_CMD_MEMBER_SET,
		[RAFTBLK_CHANGE_FENCE] = RAFTBLK_CMD_FENCE,
		[RAFTBLK_CHANGE_UNFENCE] = RAFTBLK_CMD_UNFENCE,
	};

	return kind < ARRAY_SIZE(command) && command[kind] ? command[kind] : RAFTBLK_CMD_CHANGE;
}

void raftblk_change_encode(const struct raftblk_change *c, struct raftblk_wire_change *d)
{
	memset(d, 0, sizeof(*d));
	d->kind = c->kind;
	d->to = cpu_to_le32(c->to);
	if (c->kind == RAFTBLK_CHANGE_RESIZE || c->kind == RAFTBLK_CHANGE_SHARDS) {
		d->part = c->assume_zero;
		d->size = cpu_to_le64(c->size);
	}
	if (c->kind == RAFTBLK_CHANGE_REMOVE)
		d->part = c->copies | (c->force ? RAFTBLK_REMOVE_FORCE : 0);
	if (c->kind == RAFTBLK_CHANGE_UPGRADE)
		d->features = cpu_to_le64(c->features);
	if (c->kind == RAFTBLK_CHANGE_ELECTION)
		d->part = c->paxos;
	if (c->kind == RAFTBLK_CHANGE_CACHE)
		d->part = c->writeback;
	if (c->kind == RAFTBLK_CHANGE_SHARE)
		d->part = c->shared;
	if (c->kind == RAFTBLK_CHANGE_FENCE) {
		d->by = cpu_to_le64(c->by);
		d->part = c->if_idle;
	}
	if (c->kind == RAFTBLK_CHANGE_UNFENCE)
		d->fenced_at = cpu_to_le64(c->fenced_at);
	if (c->kind == RAFTBLK_CHANGE_PAUSE) {
		d->part = c->pause_op;
		d->nonce = cpu_to_le64(c->nonce);
	}
	if (c->kind == RAFTBLK_CHANGE_TUNE) {
		d->part = c->tune;
		d->family = c->quorum_reads;
		d->io_timeout = cpu_to_le32(c->io_timeout_ms);
		d->rate_min = cpu_to_le64(c->member.rate_min);
		d->rate_max = cpu_to_le64(c->member.rate_max);
	}
	if (c->kind != RAFTBLK_CHANGE_SET)
		return;
	d->part = c->role;
	if (c->member.addr.family)
		raftblk_addr_encode(&c->member.addr, &d->family, &d->port, d->addr);
}
