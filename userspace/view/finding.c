// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../lib/terminal.h"
#include "finding.h"

void finding_show_state(const char *name, enum raftblk_grade grade, const char *why)
{
	printf("%s%s%s %s%s%s: %s", color("bold"), name, color("off"),
	       color(health_states[grade].color), health_states[grade].label, color("off"), why);
}

static void show_remedies(const char *next)
{
	while (*next) {
		const char *end = strstr(next, "; ") ?: strchr(next, 0);

		printf("   Next: %.*s\n", (int)(end - next), next);
		next = end + strspn(end, "; ");
	}
}

/* Only the first line has a state, because scripts search the whole output for those words. */
void finding_show(const char *name, enum raftblk_grade grade, const char *cause, const char *why,
		  const char *next)
{
	if (name)
		finding_show_state(name, grade, why);
	else
		printf("   %sAlso: %s%s", color(grade ? health_states[grade].color : "yellow"), why,
		       color("off"));
	putchar('\n');
	if (grade != RAFTBLK_GRADE_OK)
		printf("  Cause: %s\n", cause);
	show_remedies(next);
}
