// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "choose.h"
#include "lost.h"

void lost_report(struct machine_profile *profile, const struct sight *s)
{
	struct lost_blocks *lost = profile->lost;

	memset(profile->lost, 0, sizeof(profile->lost));
	for (const struct sight_copy *copy = s->copy; copy < s->copy + s->nr_copies; copy++) {
		if (!copy->lost_blocks || lost == profile->lost + PROFILE_LOSSES)
			continue;
		memcpy(lost->volume, copy->uuid, sizeof(lost->volume));
		lost->nr = copy->lost_blocks;
		lost++->first = copy->first_lost;
	}
}

const struct lost_blocks *lost_on(const struct catalog *c, const struct pool_volume *v, u32 machine)
{
	const struct pool_machine *m = catalog_machine(c, machine);

	for (u32 i = 0; m && i < PROFILE_LOSSES && m->profile.lost[i].nr; i++)
		if (!memcmp(m->profile.lost[i].volume, v->uuid, sizeof(m->profile.lost[i].volume)))
			return &m->profile.lost[i];
	return NULL;
}

const struct place *lost_by_all(const struct sight *s, const struct catalog *c,
				const struct pool_volume *v)
{
	const struct place *lacking = NULL;

	volume_for_each_place(p, v) {
		if (!p->wanted)
			continue;
		if (lost_on(c, v, p->machine))
			lacking = p;
		else if (place_is_good(s, p))
			return NULL;
	}
	return lacking;
}

bool lost_elsewhere(const struct catalog *c, const struct pool_volume *v, u32 machine)
{
	volume_for_each_place(p, v)
		if (p->machine != machine && lost_on(c, v, p->machine))
			return true;
	return false;
}

u32 lost_keeps_copy(const struct sight *s, const struct catalog *c, const struct pool_volume *v)
{
	u32 leaving = 0;

	volume_for_each_place(p, v) {
		if (place_is_arriving(p))
			return 0;
		if (!p->wanted && p->seen != SEEN_ABSENT && sight_machine(s, p->machine))
			leaving = p->machine;
		else if (!leaving && p->seen == SEEN_WAITING && lost_on(c, v, p->machine))
			leaving = LOST_FORMER_MACHINE;
	}
	return v->state == VOLUME_READY && lost_by_all(s, c, v) ? leaving : 0;
}
