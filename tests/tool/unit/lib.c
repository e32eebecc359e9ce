// SPDX-License-Identifier: GPL-2.0
/* Tokens, addresses, sizes and signals. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../../kernel/uapi/raftblk.h"
#include "../../../userspace/lib/address.h"
#include "../../../userspace/lib/clock.h"
#include "../../../userspace/lib/random.h"
#include "../../../userspace/lib/signals.h"
#include "../../../userspace/lib/size.h"
#include "../../../userspace/lib/token.h"
#include "unit.h"

/* Does a file with these bytes give the token, and is the line after it left alone? */
static bool file_has(char *bytes, size_t len, const struct token *t)
{
	FILE *f = fmemopen(bytes, len, "r");
	struct token back;
	bool same = !token_read(f, false, TOKEN_JOIN, &back) && !memcmp(t, &back, sizeof(back)) && getc(f) != EOF;

	fclose(f);
	return same;
}

static void test_token_files(void)
{
	char text[TOKEN_TEXT], other[TOKEN_TEXT], file[200], wide[400] = "\xff\xfe";
	struct token t, back;

	get_random_bytes(&t, sizeof(t));
	token_format(&t, TOKEN_JOIN, text);
	sprintf(file, "\n> %.70s\r\n> %s\r\n", text, text + 70);
	check(!token_parse(file, TOKEN_JOIN, &back) && file_has(file, strlen(strcat(file, "next\n")), &t),
	      "a token that a mail program has wrapped and quoted");
	sprintf(file, "raftblk join 10.0.0.1\n# rb1 is for n2\n%s # until May\nnext\n", text);
	check(!token_parse(file, TOKEN_JOIN, &back) && file_has(file, strlen(file), &t),
	      "a token among other text");
	sprintf(file, "# old: %s\n", text);
	check(strstr(token_parse(file, TOKEN_JOIN, &back) ?: "", "text before it"),
	      "a token in a comment does not count");
	sprintf(file, "# %s\n%s\n\n", token_format(&(struct token){ 0 }, TOKEN_JOIN, other), text);
	check(file_has(file, strlen(file), &t), "the token below one that is commented out counts");
	check(strstr(token_parse(file + 1, TOKEN_JOIN, &back) ?: "", "two different tokens"),
	      "two different tokens are refused");
	sprintf(file, "%s\n%s\n", text, text);
	check(file_has(file, strlen(file), &t), "the same token may be there twice");
	sprintf(file, "\xef\xbb\xbf%s\r\nnext\r\n", text);
	check(file_has(file, strlen(file), &t), "a token after a byte order mark");
	for (size_t i = 3; file[i]; i++)
		wide[2 * i - 4] = file[i];
	check(file_has(wide, 2 * strlen(file) - 4, &t), "a token in UTF-16");
}

void test_token(void)
{
	struct token t, back;
	char text[TOKEN_TEXT + 8], line[TOKEN_TEXT + 16];
	bool same = true, found = true;

	for (int i = 0; i < 200; i++) {
		get_random_bytes(&t, sizeof(t));
		token_format(&t, TOKEN_JOIN, text);
		snprintf(line, sizeof(line), " %s\r\n", text);
		same = same && strlen(text) == TOKEN_TEXT - 1 && !token_parse(line, TOKEN_JOIN, &back) &&
		       !memcmp(&t, &back, sizeof(t));
		/* Any other character in any place must be noticed. */
		text[3 + i % 84] = text[3 + i % 84] == 'q' ? 'r' : 'q';
		found = found && (token_parse(text, TOKEN_JOIN, &back) || !memcmp(&t, &back, sizeof(t)));
	}
	check(same, "200 tokens come back as they were");
	check(found, "a changed character in a token is found");
	check(token_parse("", TOKEN_JOIN, &back) && token_parse("rb1", TOKEN_JOIN, &back), "half a token is none");
	test_token_files();
}

void test_address(void)
{
	static const char *const same[] = {
		"10.0.0.1:7450", "192.168.1.2:1", "[fd00::1]:7450", "[2001:db8::5]:65535",
	};
	struct raftblk_addr a;
	char text[ADDRESS_BYTES];
	bool good = true;

	for (size_t i = 0; i < ARRAY_SIZE(same); i++)
		good = good && !address_parse(same[i], &a) &&
		       !strcmp(address_format(&a, text), same[i]);
	check(good, "addresses come back as they were");
	check(!address_parse("10.0.0.1", &a) && a.port == RAFTBLK_DEFAULT_PORT && a.family == 4,
	      "IPv4 without a port");
	check(!address_parse("fd00::1", &a) && a.port == RAFTBLK_DEFAULT_PORT && a.family == 6,
	      "IPv6 without a port or brackets");
	check(!address_parse("192.168.001.010", &a) && a.ip[3] == 10 &&
	      !address_find("192.168.001.010", 4, &a) && a.ip[3] == 10 &&
	      address_parse("10.0.0.256", &a) && address_parse("10.0.0.1.2", &a),
	      "leading zeros do not make a number octal");
	check(!address_parse(" 10.0.0.1:5 ", &a) && a.port == 5, "spaces around an address");
	check(!address_parse("[::ffff:10.0.0.1]:5", &a) && !strcmp(address_format(&a, text), "10.0.0.1:5"),
	      "an IPv4 address in the form of IPv6");
	check(strstr(address_parse("10.0.0.1/24", &a), "prefix"), "a prefix is named as the cause");
	address_parse("127.0.0.1", &a);
	check(!address_is_local(&a), "127.0.0.1 is this machine's");
	address_parse("192.0.2.1", &a);
	check(address_is_local(&a), "a documentation address is not");
}

static bool lasts(const char *text, u32 want)
{
	u32 ms;

	return !parse_duration(text, &ms) && ms == want;
}

static void test_duration(void)
{
	static const char *const bad[] = {
		"", "s", "-1s", "1y", "50d", "1M", "1min 30", "1 2", "1e3s", "0x10", "1.2.3s", "0.0001s",
		"1200h", "1millisecondsandmore",
	};
	bool refused = true;
	u32 ms;

	check(lasts("0", 0) && lasts("30000", 30000) && lasts("500ms", 500) && lasts("5m", 300000),
	      "times of the releases");
	check(lasts("5min", 300000) && lasts("2.5s", 2500) && lasts("0.1 sec", 100) &&
	      lasts("1h", 3600000) && lasts("1min 30s", 90000) && lasts("2 days", 172800000) &&
	      lasts("1w", 604800000),
	      "times as systemd takes them");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		refused = refused && parse_duration(bad[i], &ms);
	check(refused && parse_ms("30", &ms) && !parse_ms("1h", &ms), "times that are none");
}

void test_size(void)
{
	char text[16];
	u64 n;

	check(!parse_size("512", &n) && n == 512 && !parse_size("4K", &n) && n == 4096 &&
	      !parse_size("1GiB", &n) && n == 1ULL << 30 && !parse_size("2t", &n) &&
	      n == 2ULL << 40, "sizes with units");
	check(!parse_size("1.5T", &n) && n == 3ULL << 39 && !parse_size("18014398509481980K", &n) &&
	      n == -4096ULL, "fractions, and the largest size");
	check(!parse_size("8192kB", &n) && n == 8192000 && !parse_size("10GB", &n) && n <= 10000000000 &&
	      n > 10000000000 - 4096 && !(n % 4096), "powers of 1000, in whole blocks");
	check(!parse_size(format_size(10ULL << 30, text), &n) && n == 10ULL << 30 &&
	      !parse_size(format_size(512, text), &n) && n == 512, "sizes as the tool prints them");
	check(!parse_size(" 8Mi ", &n) && n == 8 << 20, "sizes as in Kubernetes, and with spaces around");
	check(!parse_rate("8 MiB/s", &n) && n == 8 << 20 && parse_size("8M/s", &n) && parse_rate("8M/h", &n) &&
	      parse_rate("100Mb/s", &n),
	      "rates as the tool prints them");
	test_duration();
	check(parse_size("16777216T", &n) && parse_size("1 2G", &n) && parse_size("0x10", &n) &&
	      parse_size("1.5", &n) && parse_size("1e3", &n) && parse_size("1.2.3G", &n) &&
	      parse_size(".", &n) && parse_size("G", &n) && parse_size("inf", &n),
	      "sizes that are none");
}

static int end_with(void *code)
{
	return *(int *)code;
}

static int signal_parent(void *number)
{
	kill(getppid(), *(int *)number);
	sleep(60);
	return 0;
}

void test_signals(void)
{
	sigset_t before;

	signals_defer(&before);
	check(signals_run_child(end_with, &(int){ 7 }, &before) == 7, "a child's exit code comes back");
	check(signals_run_child(signal_parent, &(int){ SIGTERM }, &before) == -EINTR &&
	      !signals_are_pending(), "a signal ends the child, and not its parent");
	sigprocmask(SIG_SETMASK, &before, NULL);
}
