// SPDX-License-Identifier: GPL-2.0
#include "../disk/format.h"
#include "../disk/identity.h"
#include "joining.h"
#include "member.h"

int joining_ask(struct joining *j, bool look)
{
	return ask_join_group(j->nl, &j->group, &j->join, &j->s, look);
}

static int format_copy(struct joining *j, const struct joining_steps *steps)
{
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open(&dev, j->path, true);

	if (ret)
		return ret;
	home_here(j->path, &j->s.home);
	if (steps->zero)
		ret = steps->zero(j, &dev);
	if (!ret && steps->enter)
		ret = steps->enter(j);
	if (!ret && steps->lay_out)
		ret = steps->lay_out(j, &dev);
	return ret ?: format_finish(&dev, &j->s, &j->join.config);
}

int joining_make(struct joining *j, const struct joining_steps *steps)
{
	int ret = steps->make_lv(j);

	if (!ret) {
		ret = format_copy(j, steps);
		if (ret && steps->discard)
			steps->discard(j);
	}
	raftblk_secrets_forget(&j->s.secrets);
	return ret ?: member_up_copy(j->nl, j->path, j->s.shard);
}
