/* SPDX-License-Identifier: GPL-2.0 */
/* What health.c and health_self.c share. */
#ifndef RAFTBLK_TOOL_HEALTH_INTERNAL_H
#define RAFTBLK_TOOL_HEALTH_INTERNAL_H

#include "../lib/text.h"
#include "health.h"

#define add(text, ...)	text_add(text, HEALTH_TEXT, __VA_ARGS__)

/* Fill in @h->why and @h->next for a verdict with RAFTBLK_GRADE_FAULT. */
void health_judge_self(struct json_object *vol, struct health *h);

#endif /* RAFTBLK_TOOL_HEALTH_INTERNAL_H */
