// SPDX-License-Identifier: GPL-2.0
/* Findings about a volume's service.  The machines that have it know them, and the leader. */
#include "../../module/volume.h"
#include "judge_internal.h"

void judge_service(struct judge *j, const struct finding *volume)
{
	const struct pool_volume *v = volume->volume;
	const struct nl_volume *group = pool_device_up(j->pool, v->uuid) ?:
					pool_copy_up(j->pool, v->uuid);
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_NONE, .volume = v, .name = v->name);

	if (!group || group == volume->group)
		return;
	if (group_cause(group) == RAFTBLK_CAUSE_NO_SERVICE) {
		f.cause = RAFTBLK_CAUSE_NO_SERVICE;
		state(&f, CONDITION_NO_SERVICE);
		if (volume_awaits_take_over(group))
			state(&f, CONDITION_TAKE_OVER);
		advise(&f, ADVICE_ASK_SERVICE);
	} else if (volume_lacks_standby(group)) {
		state(&f, CONDITION_NO_STANDBY);
		advise(&f, ADVICE_ASK_SERVICE);
	} else if (volume_service_needs_upgrade(group)) {
		state(&f, CONDITION_SERVICE_NEEDS_COPY);
		advise(&f, ADVICE_UPGRADE_FOR_SERVICE);
	}
	if (f.conditions.nr)
		judge_emit(j, &f);
}
