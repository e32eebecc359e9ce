/* SPDX-License-Identifier: GPL-2.0 */
/*
 * QEMU's image format, version 3.  All tables come before the data, so a file can go to a pipe:
 * qcow2_write_head(), then the stored clusters in their order, then qcow2_write_end().
 */
#ifndef RAFTBLK_TOOL_BACKUP_QCOW2_H
#define RAFTBLK_TOOL_BACKUP_QCOW2_H

#include "label.h"
#include "sink.h"

#define CLUSTER_BITS	16
#define CLUSTER_BYTES	(1U << CLUSTER_BITS)
#define CLUSTER_SECTORS	(CLUSTER_BYTES / 512)
#define TABLE_CLUSTERS	(CLUSTER_BYTES / 8)	/* the entries that fit into a cluster */
#define BACKING_NAME	32

enum cluster {
	CLUSTER_ABSENT,		/* as in the backing file; zeros where that has nothing */
	CLUSTER_ZEROS,
	CLUSTER_STORED,
	CLUSTER_UNDECIDED,	/* only before the file is written */
};

static inline bool cluster_is_zeros(const u8 *cluster)
{
	return !cluster[0] && !memcmp(cluster, cluster + 1, CLUSTER_BYTES - 1);
}

/**
 * struct qcow2 - a file that is to be written
 * @backing: the name of the backing file, or ""
 * @table: for each table, an enum cluster for each of its clusters; NULL: all are absent
 */
struct qcow2 {
	struct label label;
	const char *backing;
	u8 **table;
};

static inline u64 qcow2_clusters(const struct qcow2 *q)
{
	return DIV_ROUND_UP(q->label.moment.sectors, CLUSTER_SECTORS);
}

static inline u64 qcow2_tables(const struct qcow2 *q)
{
	return DIV_ROUND_UP(qcow2_clusters(q), TABLE_CLUSTERS);
}

u64 qcow2_count_stored(const struct qcow2 *q);

/* These return EXIT_OK or an exit code.  The first one sets @q->label.file_bytes. */
int qcow2_write_head(struct qcow2 *q, struct sink *out);
int qcow2_write_end(const struct qcow2 *q, struct sink *out);

/*
 * Read a file that raftblk has written.  Return NULL, or words that follow its name.  @l->later is
 * valid in both cases.
 */
const char *qcow2_read_head(int fd, struct label *l, char backing[BACKING_NAME]);

/*
 * Get @place for the TABLE_CLUSTERS clusters of table number @table in such a file: CLUSTER_ABSENT,
 * CLUSTER_ZEROS, or the offset of the data.  Return 1, 0 if all are absent, or -errno.
 */
int qcow2_read_table(int fd, const struct label *l, u64 table, u64 *place);

/* Read the cluster at an offset.  Return 0 or -errno. */
int qcow2_read_cluster(int fd, u64 offset, void *cluster);

#endif /* RAFTBLK_TOOL_BACKUP_QCOW2_H */
