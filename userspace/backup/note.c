// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../kernel/core/base/crc.h"
#include "../lib/file.h"
#include "note.h"

/* Two directories with the same CRC only replace each other's note, because the ids differ. */
void note_path(char path[NOTE_PATH], const char *folder, const char *dir)
{
	char *real = realpath(dir, NULL);

	snprintf(path, NOTE_PATH, "%s/raftblk_backup_%08x.note", folder,
		 raftblk_crc(real ?: dir, strlen(real ?: dir)));
	free(real);
}

bool note_read(const char *path, struct note *note)
{
	int fd __close = open(path, O_RDONLY | O_CLOEXEC);

	return fd >= 0 && read(fd, note, sizeof(*note)) == sizeof(*note);
}

void note_write(const char *path, const u8 id[16], u64 generation)
{
	int fd __close = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	struct note note = { .generation = generation };

	memcpy(note.id, id, sizeof(note.id));
	if (fd < 0 || write(fd, &note, sizeof(note)) != sizeof(note))
		fprintf(stderr, "Cannot write %s: %m. The next backup will take longer.\n", path);
}
