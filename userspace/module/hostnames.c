// SPDX-License-Identifier: GPL-2.0
/* The file has a line for each machine, such as "2 10.0.0.2 n2 1". */
#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "hostnames.h"

/* A service's file there has the name of its volume, and that has no '@'. */
#define PATH_OF(pool)	FORMAT(RUN_DIR "/hosts@%s", pool)
#define FILE_BYTES	4096

bool hostname_is_usable(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isascii(*c) || !(isalnum(*c) || (c != name && strchr("._-", *c))))
			return false;
	return strlen(name) < ADDRESS_HOST && name[strspn(name, "0123456789.")] &&
	       strncasecmp(name, "localhost", strlen("localhost")) && strcmp(name, "any");
}

bool hostname_of(const char *pool, u32 machine, struct hostname *found)
{
	FILE *f __fclose = fopen(PATH_OF(pool), "re");
	int shown;

	while (f && fscanf(f, "%u %63s %63s %d", &found->machine, found->ip, found->name,
			   &shown) == 4) {
		found->shown = shown;
		if (found->machine == machine)
			return true;
	}
	return false;
}

bool hostname_find(struct nl_volume *vol, struct nl_member *m, struct hostname *found)
{
	bool known = vol->is_pool ? hostname_of(vol->name, m->id, found) :
				    vol->has.pool && hostname_of(vol->pool, m->machine, found);

	return known && !strcmp(found->ip, m->address.ip);
}

static bool file_is(const char *path, const char *text)
{
	int fd __close = open(path, O_RDONLY | O_CLOEXEC);
	char stored[FILE_BYTES] = "";

	return fd >= 0 && read(fd, stored, sizeof(stored) - 1) >= 0 && !strcmp(stored, text);
}

static bool file_replace(const char *path, const char *text)
{
	char *draft = FORMAT("%s@XXXXXX", path);
	int fd __close = mkostemp(draft, O_CLOEXEC);
	ssize_t bytes = strlen(text);

	if (fd < 0)
		return false;
	if (write(fd, text, bytes) == bytes && !fchmod(fd, 0644) && !rename(draft, path))
		return true;
	unlink(draft);
	return false;
}

void hostnames_store(const char *pool, const struct hostname *all, u32 nr)
{
	const char *path = PATH_OF(pool);
	char text[FILE_BYTES] = "";

	for (const struct hostname *h = all; h < all + nr; h++)
		text_add(text, sizeof(text), "%u %s %s %d\n", h->machine, h->ip, h->name, h->shown);
	mkdir(RUN_DIR, 0755);
	if (!file_is(path, text) && !file_replace(path, text))
		unlink(path);
}
