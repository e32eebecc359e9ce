/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_METRICS_H
#define RAFTBLK_METRICS_H

#include "../module/spec_gen.h"

/* Print volumes that went through status_complete() in the text format of Prometheus. */
void metrics_print(struct nl_volume *volumes);

/* Print what comes before the samples of a metric.  @name: without "raftblk_" */
void metrics_describe(const char *name, const char *help);

/* A text as the value of a label */
#define METRICS_VALUE		300
#define metrics_label(text)	metrics_escape(text, (char[METRICS_VALUE]){ })
char *metrics_escape(const char *text, char value[METRICS_VALUE]);

#endif /* RAFTBLK_METRICS_H */
