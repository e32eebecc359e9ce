// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "clock.h"
#include "size.h"
#include "terminal.h"
#include "text.h"

bool on_terminal(int fd)
{
	const char *term = getenv("TERM");

	return isatty(fd) && term && strcmp(term, "dumb");
}

const char *color(const char *name)
{
	static const struct {
		const char *name, *code;
	} codes[] = {
		{ "off", "\033[0m" }, { "bold", "\033[1m" }, { "red", "\033[31m" },
		{ "green", "\033[32m" }, { "yellow", "\033[33m" }, { "dim", "\033[2m" },
	};

	if (!on_terminal(STDOUT_FILENO) || getenv("NO_COLOR"))
		return "";
	for (size_t i = 0; i < ARRAY_SIZE(codes); i++) {
		if (!strcmp(codes[i].name, name))
			return codes[i].code;
	}
	return "";
}

static double share_of(u64 done, u64 total)
{
	return done < total ? (double)done / total : 1;
}

char *progress_bar(u64 done, u64 total, char *bar)
{
	memset(bar, '.', PROGRESS_BAR - 1);
	memset(bar, '#', share_of(done, total) * (PROGRESS_BAR - 1));
	bar[PROGRESS_BAR - 1] = 0;
	return bar;
}

unsigned int percent_of(u64 done, u64 total)
{
	return share_of(done, total) * 100;
}

static bool progress_drawn;

void progress_show(const char *what, u64 done, u64 total, bool bytes)
{
	static u64 last;
	char bar[PROGRESS_BAR];
	u64 now = now_ms();

	if (!on_terminal(STDERR_FILENO) || !total)
		return;
	if (progress_drawn && done < total && now - last < 100)
		return;
	last = now;
	if (done > total)
		done = total;
	fprintf(stderr, "\r%s [%s] %3u%%  %s of %s\033[K", what, progress_bar(done, total, bar),
		percent_of(done, total),
		bytes ? SIZE_TEXT(done) : FORMAT("%llu", (unsigned long long)done),
		bytes ? SIZE_TEXT(total) : FORMAT("%llu", (unsigned long long)total));
	fflush(stderr);
	progress_drawn = true;
}

void progress_end(void)
{
	if (progress_drawn)
		fputs("\r\033[K", stderr);
	progress_drawn = false;
}
