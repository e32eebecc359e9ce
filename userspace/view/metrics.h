/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_METRICS_H
#define RAFTBLK_METRICS_H

#include "../module/spec_gen.h"

/* Print volumes that went through status_complete() in the text format of Prometheus. */
void metrics_print(struct nl_volume *volumes);

#endif /* RAFTBLK_METRICS_H */
