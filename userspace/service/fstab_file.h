/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A file like /etc/fstab, with every line that systemd may make a unit of.
 *
 * Up to version 258, systemd reads the file with getmntent(3), which takes any line: fields may be
 * missing, and anything may follow the options.  Later versions use libmount, as mount(8) does.
 * That leaves such lines out, but knows more escapes, and takes CR for the end of a line.
 */
#ifndef RAFTBLK_FSTAB_FILE_H
#define RAFTBLK_FSTAB_FILE_H

#include <mntent.h>
#include <stdbool.h>
#include <stddef.h>

/**
 * struct fstab_line - a line of the file; a field that is missing is ""
 * @read: as getmntent() gives it
 * @meant: the same with all octal escapes decoded, and without CR
 * @dir_written: the mount point as it stands in the file
 * @dir_libmount: the mount point as libmount gives it
 */
struct fstab_line {
	struct mntent read;
	struct mntent meant;
	char *dir_written;
	char *dir_libmount;
};

struct fstab {
	struct fstab_line *line;
	size_t nr;
};

/* A byte order mark is passed over.  Return false and errno.  Free @table in any case. */
bool fstab_read(struct fstab *table, const char *path);
void fstab_free(struct fstab *table);
#define __fstab_free	__attribute__((cleanup(fstab_free)))

/*
 * Print the line with @more behind its options, in a form that each version of systemd takes.  Its
 * unit has the same name as that of the line in the file.
 */
void fstab_print_line(const struct fstab_line *l, const char *more);

#endif /* RAFTBLK_FSTAB_FILE_H */
