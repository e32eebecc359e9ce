/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The sums beside a backup.  NNNN.qcow2.sha256 has one line, so a script can check that file alone.
 * NNNN.links.sha256 has the sums of that .sha256 and of those below it.  So 'sha256sum -c *.sha256'
 * finds a file of another chain, and still reads each backup only once.  Release 0.4 wrote the
 * links as further lines of the .sha256, and 0.3 wrote none.
 */
#ifndef RAFTBLK_TOOL_BACKUP_SUMS_H
#define RAFTBLK_TOOL_BACKUP_SUMS_H

#include "base.h"

#define SUM_SUFFIX	".sha256"
#define LINKS_SUFFIX	".links" SUM_SUFFIX
#define SUMS_NAME	(BACKING_NAME + sizeof(SUM_SUFFIX))
#define SUMS_TEXT	(CHAIN_FILES * (SINK_SUM_TEXT + 2 + SUMS_NAME))

/* The name of the links of the backup @file */
#define LINKS_NAME(file)	FORMAT("%.*s" LINKS_SUFFIX, (int)strcspn(file, "."), file)

/**
 * struct link - the .sha256 of one backup
 * @sum: the SHA-256 of its bytes
 * @plain: that of its lines as raftblk writes them.  A comment or CRLF does not change it
 */
struct link {
	char name[SUMS_NAME];
	char sum[SINK_SUM_TEXT];
	char plain[SINK_SUM_TEXT];
};

/* Those of a chain, the oldest first */
struct links {
	u32 nr;
	struct link link[CHAIN_FILES];
};

/* Get the links of @b.  Refuse if its sums do not fit.  Return EXIT_OK or an exit code. */
int sums_below(const struct base *b, struct links *below);

/*
 * Get the @sum that @file should have.  Return NULL, or words that follow its name.  @below has the
 * links of the files below, as far as they are known, and gets that of @file.
 */
const char *sums_read(int dir, const char *file, char sum[SINK_SUM_TEXT], struct links *below);

/* Were the links beside @file written for an earlier backup with its number? */
bool sums_links_are_stale(int dir, const char *file);

/* The .sha256 and the links for @file, which has the SHA-256 @sum in hex */
void sums_text(char text[SUMS_TEXT], const char *sum, const char *file);
void sums_links_text(char text[SUMS_TEXT], const char *sum, const char *file,
		     const struct links *below);

#endif /* RAFTBLK_TOOL_BACKUP_SUMS_H */
