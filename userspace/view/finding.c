// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../lib/terminal.h"
#include "../lib/text.h"
#include "finding.h"

#define add(text, words)	text_add(text, HEALTH_TEXT, "%s", words)

void finding_add_phrase(char *text, const char *join, const char *phrase, u32 count,
			finding_field_fn *fill, const void *arg)
{
	char *rest = strdupa(phrase);

	if (join || !text[0])
		rest += strspn(rest, ", ");
	if (text[0])
		add(text, join ?: strchr(", )", phrase[0]) ? "" : "; ");
	while (rest) {
		char *name, *many;

		add(text, strsep(&rest, "{"));
		if (!rest)
			break;
		many = strsep(&rest, "}");
		name = strsep(&many, "|");
		if (many)
			add(text, count == 1 ? name : many);
		else
			fill(text, name, arg);
	}
}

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
