// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>

#include "../lib/size.h"
#include "../lib/terminal.h"
#include "../lib/text.h"
#include "catchup.h"

#define add(text, ...)	text_add(text, CATCHUP_TEXT, __VA_ARGS__)

void catchup_add_left(char *text, size_t size, u64 ms)
{
	u64 s = ms / 1000, m = s / 60;

	if (s < 60)
		text_add(text, size, ", %" PRIu64 " s left", s + 1);
	else if (m < 60)
		text_add(text, size, ", %" PRIu64 " min left", m + 1);
	else if (m < 100 * 60)
		text_add(text, size, ", %" PRIu64 " h %" PRIu64 " min left", m / 60, m % 60);
	else
		text_add(text, size, ", %" PRIu64 " days left", m / 60 / 24 + 1);
}

char *catchup_text(struct nl_catchup *catchup, const char *source, char *text)
{
	u64 done = catchup->done, total = catchup->total;
	bool over = total && done >= total;
	char bar[PROGRESS_BAR];

	snprintf(text, CATCHUP_TEXT, "[%s] %3u%%  %s of %s", progress_bar(done, total, bar),
		 percent_of(done, total), SIZE_TEXT(done), SIZE_TEXT(total));
	if (!over && catchup->has.rate)
		add(text, ", %s/s", SIZE_TEXT(catchup->rate));
	if (!over && catchup->has.left_ms)
		catchup_add_left(text, CATCHUP_TEXT, catchup->left_ms);
	add(text, ", %s received", SIZE_TEXT(catchup->received));
	if (catchup->source && !over)
		add(text, ", now from %s", source);
	if (over)
		add(text, "; the newest writes follow");
	return text;
}
