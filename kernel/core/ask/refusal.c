// SPDX-License-Identifier: GPL-2.0
#include "refusal.h"

#define KIND(name)	(1U << RAFTBLK_CHANGE_##name)
#define MEMBERSHIP	(KIND(JOIN) | KIND(REMOVE) | KIND(SET))
#define ANY		(~0U)

/* The answers that change.h lists.  The first row that fits counts. */
static const struct meaning {
	u32 kinds;
	int err;
	enum raftblk_refusal refusal;
} meanings[] = {
	{ MEMBERSHIP,		EBUSY,		RAFTBLK_REFUSAL_LAST_COPY },
	{ MEMBERSHIP,		ESTALE,		RAFTBLK_REFUSAL_LAST_COPY },
	{ MEMBERSHIP,		ENODATA,	RAFTBLK_REFUSAL_LAST_COPY },
	{ MEMBERSHIP,		EHOSTDOWN,	RAFTBLK_REFUSAL_MAJORITY_AT_RISK },
	{ MEMBERSHIP,		EOPNOTSUPP,	RAFTBLK_REFUSAL_UNSUPPORTED },
	{ KIND(LEAVE),		EHOSTDOWN,	RAFTBLK_REFUSAL_MAJORITY_AT_RISK },
	{ KIND(TRANSFER),	EALREADY,	RAFTBLK_REFUSAL_EXISTS },
	{ KIND(TRANSFER),	EBUSY,		RAFTBLK_REFUSAL_IN_PROGRESS },
	{ KIND(TRANSFER),	EOPNOTSUPP,	RAFTBLK_REFUSAL_UNSUPPORTED },
	{ KIND(SHARDS),		EOPNOTSUPP,	RAFTBLK_REFUSAL_UNSUPPORTED },
	{ KIND(FENCE),		EACCES,		RAFTBLK_REFUSAL_FENCED },
	{ KIND(UNFENCE),	ESTALE,		RAFTBLK_REFUSAL_FENCED },
	{ ANY,			EAGAIN,		RAFTBLK_REFUSAL_NO_LEADER },
	{ ANY,			EREMOTE,	RAFTBLK_REFUSAL_NO_LEADER },
	{ ANY,			ETIMEDOUT,	RAFTBLK_REFUSAL_TIMED_OUT },
	{ ANY,			EHOSTDOWN,	RAFTBLK_REFUSAL_UNREACHABLE },
	{ ANY,			ESHUTDOWN,	RAFTBLK_REFUSAL_UNREACHABLE },
	{ ANY,			EPERM,		RAFTBLK_REFUSAL_NOT_MEMBER },
	{ ANY,			EIO,		RAFTBLK_REFUSAL_DAMAGED },
	{ ANY,			ENOENT,		RAFTBLK_REFUSAL_NOT_FOUND },
	{ ANY,			EEXIST,		RAFTBLK_REFUSAL_EXISTS },
	{ ANY,			EADDRINUSE,	RAFTBLK_REFUSAL_EXISTS },
	{ ANY,			EBUSY,		RAFTBLK_REFUSAL_IN_USE },
	{ ANY,			ETXTBSY,	RAFTBLK_REFUSAL_IN_USE },
	{ ANY,			EINPROGRESS,	RAFTBLK_REFUSAL_IN_PROGRESS },
	{ ANY,			EALREADY,	RAFTBLK_REFUSAL_IN_PROGRESS },
	{ ANY,			ESTALE,		RAFTBLK_REFUSAL_IN_PROGRESS },
	{ ANY,			ENOSPC,		RAFTBLK_REFUSAL_NO_ROOM },
	{ ANY,			E2BIG,		RAFTBLK_REFUSAL_NO_ROOM },
	{ ANY,			EFBIG,		RAFTBLK_REFUSAL_OUT_OF_RANGE },
	{ ANY,			ERANGE,		RAFTBLK_REFUSAL_OUT_OF_RANGE },
	{ ANY,			EINVAL,		RAFTBLK_REFUSAL_INVALID },
	{ ANY,			EMEDIUMTYPE,	RAFTBLK_REFUSAL_UNSUPPORTED },
	{ ANY,			EOPNOTSUPP,	RAFTBLK_REFUSAL_NOT_UPGRADED },
};

static enum raftblk_refusal refusal_of_answer(enum raftblk_change_kind kind, int err)
{
	const struct meaning *m;

	raftblk_for_each(m, meanings)
		if (m->kinds & (1U << kind) && m->err == -err)
			return m->refusal;
	return RAFTBLK_REFUSAL_FAILED;
}

enum raftblk_refusal raftblk_refusal_of(const struct raftblk_search *s,
					enum raftblk_change_kind kind, int err)
{
	/* These errors mean the same in a handshake and in an answer. */
	if (err == -EKEYREVOKED)
		return RAFTBLK_REFUSAL_NOT_MEMBER;
	if (err == -ENOKEY || err == -EKEYREJECTED || err == -EKEYEXPIRED || err == -EUSERS)
		return RAFTBLK_REFUSAL_WRONG_KEY;
	if (err == -EPROTONOSUPPORT)
		return RAFTBLK_REFUSAL_NOT_UPGRADED;
	if (s->answered)
		return refusal_of_answer(kind, err);
	if (s->asked)
		return RAFTBLK_REFUSAL_TIMED_OUT;
	return err == -EACCES ? RAFTBLK_REFUSAL_WRONG_KEY : RAFTBLK_REFUSAL_UNREACHABLE;
}

/* Only a leader judges a change, and only after it has committed all entries of earlier terms. */
static bool is_leaders_refusal(const struct raftblk_search *s, int err)
{
	return s->answered && err != -EAGAIN && err != -EREMOTE && err != -ETIMEDOUT &&
	       err != -EPROTO;
}

bool raftblk_may_take_effect(const struct raftblk_search *s, int err)
{
	return s->lost || s->interrupted || (s->accepted && !is_leaders_refusal(s, err));
}
