/* SPDX-License-Identifier: GPL-2.0 */
/* Shows what is on a member's device, without changing it. */
#ifndef RAFTBLK_DUMP_H
#define RAFTBLK_DUMP_H

#include <stdio.h>

#include "../lib/json.h"
#include "ring.h"

/**
 * struct dump - the description of a device, for programs and for people
 * @records: include each record of the log
 * @maps: include the version of each extent that has one, and each unit that has moved
 */
struct dump {
	const struct device *dev;
	bool records, maps;
	struct json_object *json;
	FILE *text;
};

/* Return EXIT_OK; EXIT_ERROR if something is damaged or this is not a member. */
int dump_device(struct dump *d);

/* Its parts.  The maps are as a member that starts from @ckpt would load them. */
void dump_log(struct dump *d, const struct replay *r);
void dump_map(struct dump *d, const struct raftblk_super *s, const struct raftblk_ckpt *ckpt);

/* Return why nobody knows where the data is, or NULL. */
const char *dump_places(struct dump *d, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt);

#endif /* RAFTBLK_DUMP_H */
