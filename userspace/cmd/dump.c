// SPDX-License-Identifier: GPL-2.0
/* dump, wipe, probe: work on a member's device without the module. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../disk/device.h"
#include "../disk/dump.h"
#include "../disk/first.h"
#include "../service/fstab.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../module/nl.h"
#include "../lib/tool.h"

int run_dump(const struct args *a)
{
	struct json_object *j;
	struct device dev;
	int ret = device_open(&dev, a->pos[0], false);
	int no_log;

	if (ret)
		return ret;
	first_refuse(&dev);	/* only to say so, because such a device can be read */
	no_log = home_open_log(&dev, false);	/* then show the rest */
	ret = dump_device(&dev, a->opt[OPT_RECORDS], a->opt[OPT_MAP], &j);
	ret = ret ? ret : no_log;
	device_close(&dev);
	if (!j)
		return ret;
	if (a->opt[OPT_JSON])
		j_print(j);
	else
		dump_show(j);
	json_object_put(j);
	return ret;
}

int run_wipe(const struct args *a)
{
	struct raftblk_super s;
	struct device dev;
	const char *why;
	int copy, err, ret;

	ret = device_open(&dev, a->pos[0], true);
	if (ret)
		return ret;
	err = device_super(&dev, &s, &copy, &why);
	explicit_bzero(s.key, sizeof(s.key));
	if (err == -ENODATA)
		ret = fail(EXIT_ERROR, "%s is not a member of a raftblk volume; nothing was done",
			   dev.path);
	else if (err && err != -EBADMSG && err != -EOPNOTSUPP)
		ret = fail(EXIT_ERROR, "%s: cannot be read: %s; check the disk, dmesg may say more",
			   dev.path, strerror(-err));
	else
		first_refuse(&dev);	/* only to say so, before the question */
	if (!ret && !a->opt[OPT_YES])
		ret = device_confirm_loss(&dev, confirm_name);
	if (!ret) {
		if (!err)
			fstab_forget(s.name);
		err = format_erase(&dev);
		if (err)
			ret = fail(EXIT_ERROR, "%s: cannot be written: %s; check the disk, dmesg "
				   "may say more", dev.path, strerror(-err));
	}
	device_close(&dev);
	return ret;
}

int run_probe(const struct args *a)
{
	struct device dev = { .path = a->pos[0], .fd = -1 };
	struct raftblk_super s;
	char uuid[37];
	const char *why;
	int copy, ret;

	if (!strncmp(a->pos[0], "/dev/raftblk", 12)) {
		fstab_volume_ready(a->pos[0]);
		return EXIT_OK;
	}
	/* Do not open exclusively, because udev also asks about devices in use. */
	ret = device_open_shared(&dev, a->pos[0]);
	if (ret)
		return ret;
	ret = EXIT_ERROR;
	if (!device_super(&dev, &s, &copy, &why)) {
		printf("ID_FS_USAGE=raid\nID_FS_TYPE=raftblk_%s\nID_FS_UUID=%s\n",
		       raftblk_super_is_log(&s) ? "log" : "member", format_uuid(s.uuid, uuid));
		printf("ID_FS_UUID_SUB=%s\nRAFTBLK_NAME=%s\nRAFTBLK_NODE=%u\n",
		       format_uuid(s.incarnation, uuid), s.name, s.node_id);
		/* It is a member all the same, and its unit tells the journal what to do. */
		if (first_refuse(&dev))
			puts("RAFTBLK_NEEDS_CONVERT=1");
		ret = EXIT_OK;
	}
	device_close(&dev);
	explicit_bzero(s.key, sizeof(s.key));
	return ret;
}
