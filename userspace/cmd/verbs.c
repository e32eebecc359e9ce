// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../../kernel/core/base/port.h"
#include "verbs.h"

const struct verb *const verbs[] = {
	&create_verb,
	&token_verb,
	&join_verb,
	&service_verb,
	&lock_verb,
	&attach_verb,
	&detach_verb,
	&status_verb,
	&watch_verb,
	&top_verb,
	&monitor_verb,
	&up_verb,
	&down_verb,
	&member_verb,
	&client_verb,
	&balance_verb,
	&resize_verb,
	&delete_verb,
	&snapshot_verb,
	&set_verb,
	&transfer_verb,
	&verify_verb,
	&backup_verb,
	&key_verb,
	&fence_verb,
	&unfence_verb,
	&upgrade_verb,
	&convert_verb,
	&dump_verb,
	&rescue_verb,
	&clone_verb,
	&release_verb,
	&wipe_verb,
	&help_verb,
	&version_verb,
	&metrics_verb,
	&events_verb,
	&hold_verb,
	&probe_verb,
	&serve_verb,
	&guard_verb,
	&tend_verb,
	NULL
};

const char *verb_heading(const struct verb *v)
{
	static const struct {
		const struct verb *first;
		const char *text;
	} headings[] = {
		{ &create_verb, "Make a volume, and let other machines join" },
		{ &service_verb, "Use it" },
		{ &status_verb, "See how it is" },
		{ &up_verb, "Look after it" },
		{ &upgrade_verb, "Install a new release" },
		{ &dump_verb, "Work on the disk of a member that is down" },
		{ &help_verb, "About this program" },
		{ &metrics_verb, "For other programs" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(headings); i++)
		if (headings[i].first == v)
			return headings[i].text;
	return NULL;
}

const struct verb *verb_find(const char *name)
{
	for (size_t i = 0; verbs[i]; i++) {
		if (!strcmp(verbs[i]->name, name))
			return verbs[i];
	}
	return NULL;
}
