// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "clock.h"

int parse_duration(const char *text, u32 *ms)
{
	unsigned long long n;
	u32 unit = 1;
	char *end;

	n = strtoull(text, &end, 10);
	if (end == text || text[0] == '-')
		return -1;
	if (!strcmp(end, "s"))
		unit = 1000;
	else if (!strcmp(end, "m"))
		unit = 60000;
	else if (*end && strcmp(end, "ms"))
		return -1;
	if (n > UINT32_MAX / unit)
		return -1;
	*ms = n * unit;
	return 0;
}

int parse_ms(const char *text, u32 *ms)
{
	return parse_duration(text, ms) || *ms > INT32_MAX || (*ms && !strpbrk(text, "ms")) ? -1 : 0;
}

char *format_time(u64 ns, char *buf)
{
	time_t seconds = ns / 1000000000;
	struct tm tm;

	if (!localtime_r(&seconds, &tm) || !strftime(buf, TIME_TEXT, "%Y-%m-%d %H:%M:%S", &tm))
		snprintf(buf, TIME_TEXT, "unknown");
	return buf;
}

u64 now_ms(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return ts.tv_sec * 1000ULL + ts.tv_nsec / 1000000;
}
