// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "size.h"
#include "text.h"

#define LONGEST	63	/* characters */

/* What a unit stands for: 1024 for K, Ki and KiB, 1000 for KB, and so on; 0 if it is none. */
static u64 size_unit(const char *unit)
{
	static const char letters[] = "KMGTP";
	const char *at = *unit ? strchr(letters, toupper((unsigned char)*unit)) : NULL;
	u64 base = 1024, size = 1;

	if (!*unit || !strcmp(unit, "B"))
		return 1;
	if (!at)
		return 0;
	if (!strcasecmp(unit + 1, "b"))
		base = 1000;
	else if (unit[1] && strcasecmp(unit + 1, "ib") && strcasecmp(unit + 1, "i"))
		return 0;
	for (long power = at - letters + 1; power; power--)
		size *= base;
	return size;
}

static int parse_trimmed(const char *text, u64 *bytes)
{
	size_t digits = strspn(text, "0123456789.");
	u64 unit = size_unit(text + digits + strspn(text + digits, " "));
	long double n;
	char *end;

	n = strtold(text, &end) * unit;
	if (!digits || end != text + digits || !unit || n >= 0x1p64L)
		return -1;
	*bytes = n;
	if (unit == 1)
		return *bytes == n ? 0 : -1;
	/* Volumes consist of blocks of 4 KiB, and 10GB are no whole number of them. */
	if (*bytes > 4096)
		*bytes -= *bytes % 4096;
	return 0;
}

int parse_size(const char *text, u64 *bytes)
{
	return strlen(text) > LONGEST ? -1 : parse_trimmed(text_trim(FORMAT("%s", text)), bytes);
}

int parse_rate(const char *text, u64 *bytes)
{
	char *size = text_trim(FORMAT("%s", text)), *end = strstr(size, "/s");

	if (end && !end[2])
		*end = 0;
	/* 100Mb/s are bits, and would count as eight times too much. */
	return strlen(text) > LONGEST || strstr(text, "b/s") ? -1 : parse_trimmed(size, bytes);
}

char *format_size(u64 bytes, char *buf)
{
	static const char *const unit[] = { "B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB" };
	double value = bytes;
	unsigned int u = 0;

	while (value >= 1024 && u < 6) {
		value /= 1024;
		u++;
	}
	if (value == (u64)value || value >= 100)
		snprintf(buf, 16, "%.0f %s", value, unit[u]);
	else
		snprintf(buf, 16, "%.1f %s", value, unit[u]);
	return buf;
}
