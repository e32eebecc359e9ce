/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The .sha256 beside a backup.  Its first line has the sum of the backup.  Each further line has
 * the sum of the .sha256 of a file below.  So 'sha256sum -c *.sha256' finds a file of another
 * chain, and still reads each backup only once.
 */
#ifndef RAFTBLK_TOOL_BACKUP_SUMS_H
#define RAFTBLK_TOOL_BACKUP_SUMS_H

#include "base.h"

#define SUM_SUFFIX	".sha256"
#define SUMS_LINE	(SINK_SUM_TEXT + 2 + BACKING_NAME + sizeof(SUM_SUFFIX))
#define SUMS_TEXT	(CHAIN_FILES * SUMS_LINE)

/*
 * Get the lines for the files of @b.  Refuse if their own .sha256 files would fail that check.
 * Return EXIT_OK or an exit code.
 */
int sums_below(const struct base *b, char below[SUMS_TEXT]);

/*
 * Get the @sum that @file should have.  Return NULL, or words that follow its name.  @below has the
 * lines for the files below, and gets that for @file; NULL if they are not known.
 */
const char *sums_read(int dir, const char *file, char sum[SINK_SUM_TEXT], char *below);

/* The .sha256 for @file, which has the SHA-256 @sum in hex */
void sums_text(char text[SUMS_TEXT], const char *sum, const char *file, const char *below);

#endif /* RAFTBLK_TOOL_BACKUP_SUMS_H */
