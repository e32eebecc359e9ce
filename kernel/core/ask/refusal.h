/* SPDX-License-Identifier: GPL-2.0 */
/* What the end of a search means for the program that has asked.  @err is its result, not 0. */
#ifndef RAFTBLK_REFUSAL_H
#define RAFTBLK_REFUSAL_H

#include "../../uapi/raftblk.h"
#include "search.h"

enum raftblk_refusal raftblk_refusal_of(const struct raftblk_search *s,
					enum raftblk_change_kind kind, int err);

/* Return false only if it is certain that the change will not take effect later. */
bool raftblk_may_take_effect(const struct raftblk_search *s, int err);

#endif /* RAFTBLK_REFUSAL_H */
