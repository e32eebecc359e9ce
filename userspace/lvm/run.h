/* SPDX-License-Identifier: GPL-2.0 */
/* Running a command of LVM.  Only for this folder. */
#ifndef RAFTBLK_TOOL_LVM_RUN_H
#define RAFTBLK_TOOL_LVM_RUN_H

#include "disks.h"

#define LVM_LIMIT_MS	120000
#define REPORT_FD	4	/* on stdout, LVM mixes remarks into a report */

/**
 * struct lvm_command - a run of 'lvm'
 * @words: the command and its options, with NULL at the end
 * @lvs: NULL, or logical volumes whose paths follow the words
 * @limit_ms: 0: LVM_LIMIT_MS
 * @makes_snapshot: a thin device that exists already is an error, see preload/sync_writes.c
 * @status: as from waitpid(), or -errno if it has not run to its end
 * @report, @errors: what it has printed
 */
struct lvm_command {
	const char *const *words;
	const struct lv *const *lvs;
	u64 limit_ms;
	bool makes_snapshot;
	int status;
	char *report;
	char *errors;
};

#define WORDS(...)	((const char *[]){ __VA_ARGS__, NULL })

/*
 * Run @c, also once more, and let it read only @disks.  A power cut cannot tear what it writes;
 * see sync.h.  After an interrupt, it gets a few seconds to finish.
 */
void lvm_run(struct lvm_command *c, const struct disks *disks);

/* Free the output.  Return EXIT_OK, or an exit code; unless @quiet, after LVM's own words. */
int lvm_finish(struct lvm_command *c, bool quiet);

#endif /* RAFTBLK_TOOL_LVM_RUN_H */
