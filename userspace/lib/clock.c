// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "clock.h"
#include "text.h"

#define LETTERS	"abcdefghijklmnopqrstuvwxyz"

/* Return how many milliseconds the unit stands for, or 0 if it is none. */
static u32 duration_unit(const char *text, size_t len)
{
	static const struct {
		const char *names;
		u32 ms;
	} units[] = {
		{ " ms msec ", 1 },
		{ " s sec second seconds ", 1000 },
		{ " m min minute minutes ", 60000 },
		{ " h hr hour hours ", 3600000 },
		{ " d day days ", 86400000 },
		{ " w week weeks ", 604800000 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (strstr(units[i].names, FORMAT(" %.*s ", (int)len, text)))
			return units[i].ms;
	return 0;
}

bool duration_has_unit(const char *text)
{
	return strpbrk(text, LETTERS);
}

int parse_duration(const char *text, u32 *ms)
{
	bool plain = !duration_has_unit(text);
	long double sum = 0;

	text += strspn(text, " \t+");
	do {
		size_t digits = strspn(text, "0123456789.");
		const char *unit = text + digits + strspn(text + digits, " ");
		size_t len = strspn(unit, LETTERS);
		u32 factor = plain && !*unit ? 1 : duration_unit(unit, len);
		char *end;

		sum += strtold(text, &end) * factor;
		if (!digits || end != text + digits || !factor)
			return -1;
		text = unit + len + strspn(unit + len, " ");
	} while (*text);
	if (sum > UINT32_MAX)
		return -1;
	*ms = sum + 0.5L;
	/* Less than half a millisecond must not become 0, which means forever. */
	return sum && !*ms ? -1 : 0;
}

int parse_seconds(const char *text, u32 *ms)
{
	return parse_duration(duration_has_unit(text) ? text : FORMAT("%ss", text), ms);
}

int parse_ms(const char *text, u32 *ms)
{
	return parse_duration(text, ms) || *ms > INT32_MAX || (*ms && !duration_has_unit(text)) ?
	       -1 : 0;
}

char *format_time(u64 ns, char buf[TIME_BYTES])
{
	time_t seconds = ns / 1000000000;
	struct tm tm;

	if (!localtime_r(&seconds, &tm) || !strftime(buf, TIME_BYTES, "%Y-%m-%d %H:%M:%S", &tm))
		snprintf(buf, TIME_BYTES, "unknown");
	return buf;
}

static u64 clock_ms(clockid_t clock)
{
	struct timespec ts;

	clock_gettime(clock, &ts);
	return ts.tv_sec * 1000ULL + ts.tv_nsec / 1000000;
}

u64 now_ms(void)
{
	return clock_ms(CLOCK_MONOTONIC);
}

u64 boot_ms(void)
{
	return clock_ms(CLOCK_BOOTTIME);
}
