// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "verbs.h"

const struct verb *const verbs[] = {
	&create_verb,
	&token_verb,
	&join_verb,
	&attach_verb,
	&detach_verb,
	&up_verb,
	&down_verb,
	&status_verb,
	&watch_verb,
	&top_verb,
	&monitor_verb,
	&metrics_verb,
	&events_verb,
	&transfer_verb,
	&member_verb,
	&balance_verb,
	&client_verb,
	&key_verb,
	&resize_verb,
	&set_verb,
	&fence_verb,
	&unfence_verb,
	&verify_verb,
	&service_verb,
	&lock_verb,
	&dump_verb,
	&upgrade_verb,
	&convert_verb,
	&rescue_verb,
	&clone_verb,
	&release_verb,
	&wipe_verb,
	&hold_verb,
	&probe_verb,
	&serve_verb,
	&guard_verb,
	&version_verb,
	&help_verb,
	NULL
};

const struct verb *verb_find(const char *name)
{
	for (size_t i = 0; verbs[i]; i++) {
		if (!strcmp(verbs[i]->name, name))
			return verbs[i];
	}
	return NULL;
}
