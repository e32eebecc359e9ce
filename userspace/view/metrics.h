/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_METRICS_H
#define RAFTBLK_METRICS_H

#include <json-c/json.h>

/* Print volumes that went through status_complete() in the text format of Prometheus. */
void metrics_print(struct json_object *volumes);

#endif /* RAFTBLK_METRICS_H */
