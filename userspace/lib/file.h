/* SPDX-License-Identifier: GPL-2.0 */
/* Questions about a path, and files that close themselves. */
#ifndef RAFTBLK_TOOL_FILE_H
#define RAFTBLK_TOOL_FILE_H

#include <dirent.h>
#include <glob.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

/* Release a variable at the end of its scope.  It needs an initial value, such as -1 or NULL. */
#define __close		__attribute__((cleanup(close_variable)))
#define __fclose	__attribute__((cleanup(fclose_variable)))
#define __closedir	__attribute__((cleanup(closedir_variable)))
#define __globfree	__attribute__((cleanup(globfree)))
void close_variable(int *fd);
void fclose_variable(FILE **f);
void closedir_variable(DIR **d);

/* Get the first line of a file, without its end.  If there is none: "", and return false. */
bool read_first_line(const char *path, char *line, int size);
/* The same for a file in the folder that a block device has in /sys */
bool read_attribute(dev_t rdev, const char *name, char *line, int size);

/* That folder.  The text lasts to the end of the block. */
#define SYSFS(rdev)	sysfs_folder(rdev, (char[40]){ })
char *sysfs_folder(dev_t rdev, char folder[40]);
/* The number of the device that has this folder, or 0 */
dev_t sysfs_number(const char *folder);

/* The paths that match, sorted.  The caller frees them. */
glob_t find_paths(const char *pattern);

bool file_has_line(const char *path, const char *text);

/* The tool's locks, and its notes that last until the next boot */
#define RUN_DIR	"/run/raftblk"

/* Open a file there for reading and writing.  Make it with @mode if it is missing. */
int run_dir_open(const char *name, mode_t mode);

/* The number of the block device at @path, or 0 if it is none */
dev_t block_number(const char *path);
/* Does @path lead to this block device? */
bool same_device(const char *path, dev_t rdev);
/* The same, but only in /dev.  Any other path may be on a server that does not answer. */
bool same_device_in_dev(const char *path, dev_t rdev);

#endif /* RAFTBLK_TOOL_FILE_H */
