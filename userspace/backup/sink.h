/* SPDX-License-Identifier: GPL-2.0 */
/* Where a backup goes: a file or a pipe.  It is written once, from its start to its end. */
#ifndef RAFTBLK_TOOL_BACKUP_SINK_H
#define RAFTBLK_TOOL_BACKUP_SINK_H

#include "../../kernel/core/base/port.h"

#define SINK_SUM_TEXT	65

/**
 * struct sink - an open target
 * @name: for messages
 * @hash: NULL unless it is a new file of our own.  That gets a checksum, and holes for zeros
 * @error: the errno of a failed write
 */
struct sink {
	int fd;
	const char *name;
	struct gcry_md_handle *hash;
	int error;
};

/* The functions that return an int return EXIT_OK or an exit code. */
int sink_to_file(struct sink *s, int fd, const char *name);
int sink_write(struct sink *s, const void *buf, size_t len);

/* Write zeros from @buf.  More must follow. */
int sink_write_zeros(struct sink *s, const void *buf, size_t len);

/* Make a file durable and close it.  @sum gets its SHA-256 in hex. */
int sink_close_file(struct sink *s, char sum[SINK_SUM_TEXT]);

/* Close a file after an error, unless that is done.  Until then it takes its room. */
void sink_abandon_file(struct sink *s);

/* Get the SHA-256 of @buf in hex. */
void sink_sum(const void *buf, size_t len, char sum[SINK_SUM_TEXT]);

#endif /* RAFTBLK_TOOL_BACKUP_SINK_H */
