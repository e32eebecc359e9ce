// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>

#include "../disk/first_tell.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../module/volume.h"
#include "new_member.h"

int check_name_free(struct nl *nl, const char *name, const char *advice)
{
	struct nl_volume *vol __put = NULL;
	int err = nl_get(nl, name, &vol);

	if (err == -ENODEV)
		return EXIT_OK;
	if (err)
		return fail(nl_code(nl, err), "%s", nl->error);
	return fail(REFUSED(EXISTS), "a volume '%s' is already up on this machine; %s", name,
		    advice);
}

int open_disks(struct device *dev, const struct args *a, enum ways ways)
{
	const char *log = a->opt[OPT_LOG_DEVICE];
	int ret = device_claim(dev, a->pos[1], a->opt[OPT_FORCE]);

	if (!ret && log)
		ret = device_open_log(dev, log, true);
	if (!ret && (first_refuse(dev) || (log && first_refuse(dev->log))) && !a->opt[OPT_FORCE])
		ret = EXIT_ERROR;
	if (!ret && !a->opt[OPT_FORCE])
		ret = device_check_blank(dev, ways);
	if (!ret && !a->opt[OPT_FORCE] && log)
		ret = device_check_blank(dev->log, WAYS_FORCE);
	if (ret)
		device_close(dev);
	return ret;
}

int confirm_loss(const struct device *dev, const struct args *a)
{
	confirm_fn *confirm = a->opt[OPT_YES] ? confirm_unasked : confirm_if_terminal;
	int ret;

	if (!a->opt[OPT_FORCE])
		return EXIT_OK;
	ret = device_confirm_loss(dev, confirm);
	return ret || !dev->log ? ret : device_confirm_loss(dev->log, confirm);
}

void show_created(const char *name, u32 minor, const struct raftblk_super *s)
{
	char size[16], device[MEMBER_DEVICE];

	format_size((s->shards ? s->shards * s->shard_sectors : s->volume_sectors) * 512, size);
	if (s->data_sectors)
		printf("volume '%s' is up as %s: %s, node %u\n", name,
		       member_device(name, minor, device), size, s->node_id);
	else
		printf("this machine is now node %u of volume '%s' (%s), a witness. It has no data, so "
		       "the volume can only be used on members with data\n", s->node_id, name, size);
}
