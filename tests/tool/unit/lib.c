// SPDX-License-Identifier: GPL-2.0
/* Tokens, addresses and sizes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../kernel/uapi/raftblk.h"
#include "../../../userspace/lib/address.h"
#include "../../../userspace/lib/random.h"
#include "../../../userspace/lib/size.h"
#include "../../../userspace/lib/token.h"
#include "unit.h"

void test_token(void)
{
	struct token t, back;
	char text[TOKEN_TEXT + 8], line[TOKEN_TEXT + 16];
	bool same = true, found = true;

	for (int i = 0; i < 200; i++) {
		random_bytes(&t, sizeof(t));
		token_format(&t, text);
		snprintf(line, sizeof(line), " %s\r\n", text);
		same = same && strlen(text) == TOKEN_TEXT - 1 && !token_parse(line, &back) &&
		       !memcmp(&t, &back, sizeof(t));
		/* Any other character in any place must be noticed. */
		text[3 + i % 84] = text[3 + i % 84] == 'q' ? 'r' : 'q';
		found = found && (token_parse(text, &back) || !memcmp(&t, &back, sizeof(t)));
	}
	check(same, "200 tokens come back as they were");
	check(found, "a changed character in a token is found");
	check(token_parse("", &back) && token_parse("rb1", &back), "half a token is none");
}

static bool has_host(const char *addr, const char *want)
{
	static const char hosts[] = "# 10.0.0.3 wrong\n127.0.0.1 localhost\n"
		"10.0.0.3\tn3.example.com n3 db # the third\nfd00::4 n4\n10.0.0.5\n";
	char path[] = "/tmp/hosts.XXXXXX", name[ADDRESS_HOST];
	int fd = mkstemp(path);
	struct raftblk_addr a;
	bool same;

	same = fd >= 0 && write(fd, hosts, strlen(hosts)) > 0 && !address_parse(addr, &a);
	address_host(&a, path, name);
	close(fd);
	unlink(path);
	return same && !strcmp(name, want);
}

static void test_host(void)
{
	check(has_host("10.0.0.3:99", "n3") && has_host("[fd00::4]:1", "n4"),
	      "a machine's name comes from the hosts file, without a domain if possible");
	check(has_host("10.0.0.5", "10.0.0.5") && has_host("[fd00::6]:1", "fd00::6"),
	      "a machine without a name is called by its address");
}

void test_address(void)
{
	static const char *const same[] = {
		"10.0.0.1:7450", "192.168.1.2:1", "[fd00::1]:7450", "[2001:db8::5]:65535",
	};
	struct raftblk_addr a;
	char text[ADDRESS_TEXT];
	bool good = true;

	for (size_t i = 0; i < ARRAY_SIZE(same); i++)
		good = good && !address_parse(same[i], &a) &&
		       !strcmp(address_format(&a, text), same[i]);
	check(good, "addresses come back as they were");
	check(!address_parse("10.0.0.1", &a) && a.port == RAFTBLK_DEFAULT_PORT && a.family == 4,
	      "IPv4 without a port");
	check(!address_parse("fd00::1", &a) && a.port == RAFTBLK_DEFAULT_PORT && a.family == 6,
	      "IPv6 without a port or brackets");
	address_parse("127.0.0.1", &a);
	check(!address_is_local(&a), "127.0.0.1 is this machine's");
	test_host();
	address_parse("192.0.2.1", &a);
	check(address_is_local(&a), "a documentation address is not");
}

void test_size(void)
{
	u64 n;

	check(!parse_size("512", &n) && n == 512 && !parse_size("4K", &n) && n == 4096 &&
	      !parse_size("1GiB", &n) && n == 1ULL << 30 && !parse_size("2t", &n) &&
	      n == 2ULL << 40, "sizes with units");
	check(!parse_size("1.5T", &n) && n == 3ULL << 39 && !parse_size("18014398509481980K", &n) &&
	      n == -4096ULL, "fractions, and the largest size");
	check(!parse_size("8192kB", &n) && n == 8192000 && !parse_size("10GB", &n) && n <= 10000000000 &&
	      n > 10000000000 - 4096 && !(n % 4096), "powers of 1000, in whole blocks");
	check(parse_size("16777216T", &n) && parse_size("1 G", &n) && parse_size("0x10", &n) &&
	      parse_size("1.5", &n) && parse_size("1e3", &n) && parse_size("1.2.3G", &n) &&
	      parse_size(".", &n) && parse_size("G", &n) && parse_size("inf", &n),
	      "sizes that are none");
}
