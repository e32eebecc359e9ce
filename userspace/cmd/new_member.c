// SPDX-License-Identifier: GPL-2.0
#include <errno.h>

#include "../disk/first_tell.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "new_member.h"

int check_name_free(struct nl *nl, const char *name, const char *advice)
{
	struct nl_volume *vol __put = NULL;
	int err = nl_get(nl, name, &vol);

	if (err == -ENODEV)
		return EXIT_OK;
	if (err)
		return nl_fail(nl, NULL, err);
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
