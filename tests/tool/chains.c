// SPDX-License-Identifier: GPL-2.0
/*
 * For restore.sh: the parts of 'restore' and 'backup --keep' that need no module.
 *
 * usage: chains restore DIR|FILE TARGET    makes the plain file TARGET; prints the bytes of data
 *        chains prune DIR NEWEST KEEP
 */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../userspace/backup/prune.h"
#include "../../userspace/backup/restore.h"
#include "../../userspace/cmd/parse.h"
#include "../../userspace/lib/error.h"
#include "../../userspace/lib/signals.h"

static int restore(const char *path, const char *target)
{
	static struct restore r;
	int fd, ret = restore_open(&r, path) ?: restore_check(&r);

	if (ret)
		return ret;
	fd = open(target, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || ftruncate(fd, r.top->label.moment.sectors * 512))
		return fail(EXIT_ERROR, "%s: %m", target);
	signals_defer(NULL);
	ret = restore_write(&r, fd, NULL);
	if (!ret)
		printf("%" PRIu64 "\n", r.data_bytes);
	return ret;
}

int main(int argc, char **argv)
{
	struct retention keep;

	if (argc == 4 && !strcmp(argv[1], "restore"))
		return restore(argv[2], argv[3]);
	if (argc == 5 && !strcmp(argv[1], "prune"))
		return parse_keep(argv[4], 1000, &keep) ?:
		       prune_chains(&(struct backup_options){ .dir = argv[2], .keep = keep }, argv[3]);
	return EXIT_USAGE;
}
