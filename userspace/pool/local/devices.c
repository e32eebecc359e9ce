// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../disk/etc.h"
#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../lib/random.h"
#include "../../lib/text.h"
#include "../../module/observe.h"
#include "../../module/volume.h"
#include "../../service/fstab.h"
#include "../../service/service.h"
#include "devices.h"

#define SUFFIX		".attached"
#define PATH_TEXT	(sizeof(ETC "/" SUFFIX) + RAFTBLK_NAME_LEN)
#define LINE_TEXT	160

/* ---- the files ---- */

static char *path_of(const char *name, char path[PATH_TEXT])
{
	snprintf(path, PATH_TEXT, ETC "/%s" SUFFIX, name);
	return path;
}

bool devices_find(const char *name, struct nl_borrowed *attached, u8 *pool)
{
	char path[PATH_TEXT], line[LINE_TEXT], pool_text[37], uuid_text[37];

	if (name_problem(name) || !read_first_line(path_of(name, path), line, sizeof(line)))
		return false;
	snprintf(attached->name, sizeof(attached->name), "%s", name);
	return sscanf(line, "pool=%36s uuid=%36s size=%" SCNu64 " block-size=%" SCNu32, pool_text,
		      uuid_text, &attached->size, &attached->block_size) == 4 &&
	       !member_parse_hex(pool_text, pool, 16) &&
	       !member_parse_hex(uuid_text, attached->uuid, 16);
}

struct nl_borrowed *devices_list(const u8 *of)
{
	glob_t files __globfree = { 0 };
	size_t nr = glob(ETC "/*" SUFFIX, 0, NULL, &files) ? 0 : files.gl_pathc;
	struct nl_borrowed attached, *list = zalloc((nr + 1) * sizeof(*list)), *end = list;
	u8 pool[16];

	for (size_t i = 0; i < nr; i++) {
		char *name = files.gl_pathv[i] + strlen(ETC "/");

		name[strlen(name) - strlen(SUFFIX)] = 0;
		if (devices_find(name, &attached, pool) && !memcmp(pool, of, sizeof(pool)))
			*end++ = attached;
	}
	return list;
}

int devices_add(const struct pool *p, const struct nl_borrowed *attached)
{
	char path[PATH_TEXT], line[LINE_TEXT];
	int folder = etc_lock();

	snprintf(line, sizeof(line), "pool=%s uuid=%s size=%" PRIu64 " block-size=%" PRIu32 "\n",
		 UUID_TEXT(p->uuid), UUID_TEXT(attached->uuid), attached->size,
		 attached->block_size);
	path_of(attached->name, path);
	return etc_unlock(folder, path, min(folder, 0) ?: etc_replace(path, line, strlen(line)));
}

int devices_remove(const char *name)
{
	char path[PATH_TEXT];
	int folder = etc_lock(), err = min(folder, 0);

	if (unlink(path_of(name, path)) && errno != ENOENT)
		err = -errno;
	fstab_forget(name);
	return etc_unlock(folder, path, err);
}

/* ---- the devices ---- */

static bool find_by_uuid(const struct pool *p, const u8 *uuid, struct nl_borrowed *attached)
{
	for_each_attached(a, p->uuid) {
		*attached = *a;
		if (!memcmp(a->uuid, uuid, sizeof(a->uuid)))
			return true;
	}
	return false;
}

/*
 * A learner may be dropped again.  Before the upgrade, the device would end with it.  A fence of
 * this machine would miss a copy that still names its former node id.
 */
static bool serves(const struct pool *p, struct nl_volume *copy)
{
	return copy && own_is(copy, RUNNING) &&
	       member_has_flag(member_self(copy), RAFTBLK_MEMBER_NEW) &&
	       member_self(copy)->machine == p->self;
}

int devices_up(struct pool *p, const u8 *uuid)
{
	struct nl_volume *copy = pool_copy_up(p, uuid), *reply __put = NULL;
	struct nl_borrowed attached;
	int err = 0;

	if (pool_device_up(p, uuid) || !find_by_uuid(p, uuid, &attached))
		return EXIT_OK;
	/* The module refuses a copy that has given its device away, or has just stopped. */
	if (!serves(p, copy) || nl_attach_copy(p->nl, copy->minor, &reply))
		err = nl_attach_borrowed(p->nl, p->name, &attached, &reply);
	if (err)
		return pooled_fail(p, attached.name, err);
	service_restart(attached.name);
	return EXIT_OK;
}

int devices_end(struct pool *p, const u8 *uuid, const struct pool_volume *heir)
{
	struct nl_volume *vol = pool_device_up(p, uuid);
	struct nl_borrowed attached;
	int err = vol ? member_down(p->nl, GROUP_OF(vol), true) : 0;

	if (err)
		return pooled_fail(p, vol->name, err);
	if (!find_by_uuid(p, uuid, &attached))
		return EXIT_OK;
	if (!heir)
		return devices_remove(attached.name);
	memcpy(attached.uuid, heir->uuid, sizeof(attached.uuid));
	attached.size = heir->size;
	return devices_add(p, &attached);
}
