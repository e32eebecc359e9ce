// SPDX-License-Identifier: GPL-2.0
/* Common functions: errors, sizes, names, random numbers, the terminal. */
#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "tool.h"

const char *fail_verb;

int fail(int code, const char *fmt, ...)
{
	va_list ap;

	progress_end();
	fprintf(stderr, "raftblk%s%s: ", fail_verb ? " " : "", fail_verb ? fail_verb : "");
	va_start(ap, fmt);
	vfprintf(stderr, fmt, ap);
	va_end(ap);
	fputc('\n', stderr);
	return code;
}

int code_of(int err)
{
	switch (err) {
	case 0:
		return EXIT_OK;
	case EPERM:
	case EACCES:
		return EXIT_PERM;
	case ETIMEDOUT:
		return EXIT_TIMEOUT;
	case EADDRNOTAVAIL:
		return EXIT_NO_ADDRESS;
	default:
		return EXIT_ERROR;
	}
}

/* What a unit stands for: 1024 for K and KiB, 1000 for KB, and so on; 0 if it is none. */
static u64 size_unit(const char *unit)
{
	static const char letters[] = "KMGTP";
	const char *at = *unit ? strchr(letters, toupper((unsigned char)*unit)) : NULL;
	u64 base = 1024, size = 1;

	if (!*unit)
		return 1;
	if (!at)
		return 0;
	if (!strcasecmp(unit + 1, "b"))
		base = 1000;
	else if (unit[1] && strcasecmp(unit + 1, "ib"))
		return 0;
	for (long power = at - letters + 1; power; power--)
		size *= base;
	return size;
}

int parse_size(const char *text, u64 *bytes)
{
	size_t digits = strspn(text, "0123456789.");
	u64 unit = size_unit(text + digits);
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

char *format_time(u64 ns, char *buf)
{
	time_t seconds = ns / 1000000000;
	struct tm tm;

	if (!localtime_r(&seconds, &tm) || !strftime(buf, TIME_TEXT, "%Y-%m-%d %H:%M:%S", &tm))
		snprintf(buf, TIME_TEXT, "unknown");
	return buf;
}

int confirm_name(const char *warning, const char *what, const char *name)
{
	char line[128];

	fprintf(stderr, "%s\n", warning);
	if (!isatty(STDIN_FILENO))
		return fail(EXIT_ERROR, "nothing was done, because there is no terminal to ask on; --yes "
			    "goes on without asking");
	fprintf(stderr, "Type the %s's name to go on: ", what);
	if (!fgets(line, sizeof(line), stdin))
		return fail(EXIT_ERROR, "nothing was done");
	line[strcspn(line, "\n")] = 0;
	if (strcmp(line, name))
		return fail(EXIT_ERROR, "that is not the %s's name; nothing was done", what);
	return EXIT_OK;
}

int confirm_if_terminal(const char *warning, const char *what, const char *name)
{
	if (isatty(STDIN_FILENO))
		return confirm_name(warning, what, name);
	fprintf(stderr, "%s\nGoing on, because there is no terminal to ask on.\n", warning);
	return EXIT_OK;
}

int utf8_length(const char *p)
{
	const unsigned char *c = (const unsigned char *)p;
	int n = c[0] < 0x80 ? 1 : c[0] < 0xe0 ? 2 : c[0] < 0xf0 ? 3 : 4;

	for (int i = 1; i < n; i++) {
		if ((c[i] & 0xc0) != 0x80)
			return 0;
	}
	/* Those that would fit into fewer bytes, surrogates, and what is above the last one */
	if ((n == 2 && c[0] < 0xc2) || (c[0] == 0xe0 && c[1] < 0xa0) ||
	    (c[0] == 0xed && c[1] > 0x9f) || (c[0] == 0xf0 && c[1] < 0x90) ||
	    (c[0] == 0xf4 && c[1] > 0x8f) || c[0] > 0xf4)
		return 0;
	return n;
}

bool read_first_line(const char *path, char *line, int size)
{
	FILE *f = fopen(path, "re");
	bool found = f && fgets(line, size, f);

	if (f)
		fclose(f);
	line[found ? strcspn(line, "\n") : 0] = 0;
	return found;
}

void text_add(char *text, size_t size, const char *fmt, ...)
{
	size_t used = strlen(text);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text + used, size - used, fmt, ap);
	va_end(ap);
}

const char *name_problem(const char *name)
{
	size_t len = strlen(name);

	if (!len)
		return "a volume's name cannot be empty";
	if (len > 31)
		return "a volume's name has at most 31 characters";
	if (!isalnum((unsigned char)name[0]))
		return "a volume's name begins with a letter or a digit";
	for (size_t i = 0; i < len; i++) {
		if (!isalnum((unsigned char)name[i]) && !strchr("._-", name[i]))
			return "a volume's name consists of letters, digits and . _ -";
	}
	return NULL;
}

void random_bytes(void *buf, size_t len)
{
	u8 *p = buf;

	while (len) {
		ssize_t n = getrandom(p, len, 0);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0) {
			/*
			 * There can be neither a key nor a UUID without random numbers, so
			 * give up.
			 */
			perror("raftblk: getrandom");
			exit(EXIT_ERROR);
		}
		p += n;
		len -= n;
	}
}

void random_uuid(u8 uuid[16])
{
	random_bytes(uuid, 16);
	uuid[6] = (uuid[6] & 0x0f) | 0x40;
	uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

char *format_uuid(const u8 uuid[16], char *buf)
{
	char *p = buf;

	for (int i = 0; i < 16; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			*p++ = '-';
		p += sprintf(p, "%02x", uuid[i]);
	}
	return buf;
}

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

u64 now_ms(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return ts.tv_sec * 1000ULL + ts.tv_nsec / 1000000;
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
	char bar[PROGRESS_BAR], a[24], b[24];
	u64 now = now_ms();

	if (!on_terminal(STDERR_FILENO) || !total)
		return;
	if (progress_drawn && done < total && now - last < 100)
		return;
	last = now;
	if (done > total)
		done = total;
	if (bytes) {
		format_size(done, a);
		format_size(total, b);
	} else {
		snprintf(a, sizeof(a), "%llu", (unsigned long long)done);
		snprintf(b, sizeof(b), "%llu", (unsigned long long)total);
	}
	fprintf(stderr, "\r%s [%s] %3u%%  %s of %s\033[K", what, progress_bar(done, total, bar),
		percent_of(done, total), a, b);
	fflush(stderr);
	progress_drawn = true;
}

void progress_end(void)
{
	if (progress_drawn)
		fputs("\r\033[K", stderr);
	progress_drawn = false;
}
