// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "../lib/error.h"
#include "pooled.h"
#include "target.h"
#include "volume.h"

int target_connect(struct target *t, bool quiet)
{
	int ret = t->connected ? EXIT_OK : (t->any_module ? nl_open_any : nl_open)(t->nl, quiet);

	t->connected = !ret;
	return ret;
}

void target_set_state(struct target *t, struct nl_volume *vol)
{
	spec_put(t->vol);
	t->vol = vol;
	t->kind = !vol ? TARGET_OTHER : vol->is_pool ? TARGET_POOL :
		  vol->has.pool ? TARGET_POOLED : vol->shards ? TARGET_SHARDS : TARGET_PLAIN;
}

int target_refresh(struct target *t)
{
	struct nl_volume *vol = NULL;
	int ret = target_connect(t, false) ?: nl_show_group(t->nl, &t->group, &vol);

	if (!ret)
		target_set_state(t, vol);
	return ret;
}

int target_require(struct target *t)
{
	return t->vol ? EXIT_OK : target_refresh(t);
}

void target_prefer_copy(struct target *t)
{
	struct nl_volume *copy;

	if (t->kind != TARGET_POOLED || !t->vol)
		return;
	copy = pooled_find(t->nl, t->pool_name, t->vol->name, true);
	if (!copy)
		return;
	snprintf(t->copy_name, sizeof(t->copy_name), "%s", copy->name);
	t->group = (struct group){ t->copy_name, .pool = t->pool_name, .minor = copy->minor };
	target_set_state(t, copy);
}

int target_check_member(const struct target *t)
{
	return !member_has_ticket(t->vol) ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "%s: this machine is only a client; run this command on a member",
		    t->name);
}
