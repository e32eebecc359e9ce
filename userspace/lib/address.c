// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <ifaddrs.h>
#include <limits.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "../../kernel/uapi/raftblk.h"
#include "address.h"
#include "file.h"
#include "text.h"

static const char *parse_port(const char *text, u16 *port)
{
	unsigned long n;
	char *end;

	n = strtoul(text, &end, 10);
	if (!isdigit((unsigned char)*text) || *end || !n || n > 65535)
		return "the port has to be a number from 1 to 65535";
	*port = n;
	return NULL;
}

#define LINK_LOCAL	"a link-local address (fe80::) cannot be used, because it is valid only together " \
			"with a network interface; give another address of that machine"

/* A single member cannot listen on these addresses. */
static const char *check_ip(const struct raftblk_addr *addr)
{
	static const u8 zero[16];

	if (!memcmp(addr->ip, zero, addr->family == 4 ? 4 : 16))
		return "0.0.0.0 and :: are not the address of one machine; give an address that the "
		       "other members can reach";
	if (addr->family == 4 ? addr->ip[0] >= 224 : addr->ip[0] == 0xff)
		return "this address does not belong to a single machine; give the address of one "
		       "machine";
	if (addr->family == 6 && addr->ip[0] == 0xfe && (addr->ip[1] & 0xc0) == 0x80)
		return LINK_LOCAL;
	return NULL;
}

const char *address_split(const char *text, char *host, size_t size, u16 *port)
{
	const char *end, *number;
	size_t len;

	if (text[0] == '[') {
		text++;
		end = strchr(text, ']');
		if (!end || (end[1] && end[1] != ':'))
			return "an IPv6 address with a port is written [ADDR]:PORT";
		number = end[1] ? end + 2 : NULL;
	} else {
		end = strchr(text, ':');
		if (end && strchr(end + 1, ':'))	/* several colons: IPv6 without a port */
			end = NULL;
		number = end ? end + 1 : NULL;
		if (!end)
			end = text + strlen(text);
	}
	len = end - text;
	if (!len || len >= size)
		return "the address is missing or too long";
	memcpy(host, text, len);
	host[len] = 0;
	return number ? parse_port(number, port) : NULL;
}

static const char *look_up(const char *host, u8 family, struct raftblk_addr *addr)
{
	struct addrinfo hints = {
		.ai_family = family == 4 ? AF_INET : AF_INET6,
		.ai_socktype = SOCK_STREAM,
	};
	struct addrinfo *found;
	int err = getaddrinfo(host, NULL, &hints, &found);

	if (err)
		return family == 4 ? "no IPv4 address was found for this name; check the name, or give an "
				     "IPv4 address" :
		       "no IPv6 address was found for this name; check the name, or give an IPv6 address";
	addr->family = family;
	if (family == 4)
		memcpy(addr->ip, &((struct sockaddr_in *)found->ai_addr)->sin_addr, 4);
	else
		memcpy(addr->ip, &((struct sockaddr_in6 *)found->ai_addr)->sin6_addr, 16);
	freeaddrinfo(found);
	return NULL;
}

/* Read an IPv4 address.  Numbers with leading zeros are decimal; getaddrinfo() would read octal. */
static bool parse_ip4(const char *host, u8 *ip)
{
	unsigned int n[4];
	int end = 0;

	if (host[strspn(host, "0123456789.")] ||
	    sscanf(host, "%3u.%3u.%3u.%3u%n", &n[0], &n[1], &n[2], &n[3], &end) != 4 || host[end] ||
	    (n[0] | n[1] | n[2] | n[3]) > 255)
		return false;
	for (int i = 0; i < 4; i++)
		ip[i] = n[i];
	return true;
}

/* Is it meant as an IPv4 address?  getaddrinfo() would read 10.0.1 as 10.0.0.1. */
static bool is_numbers(const char *host)
{
	struct in_addr ip;

	return !host[strspn(host, "0123456789., ")] || inet_aton(host, &ip);
}

/* ss and many logs show an IPv4 address as ::ffff:10.0.0.1. */
static bool parse_ip6(const char *host, struct raftblk_addr *addr)
{
	struct in6_addr ip;
	bool mapped;

	if (inet_pton(AF_INET6, host, &ip) != 1)
		return false;
	mapped = IN6_IS_ADDR_V4MAPPED(&ip);
	addr->family = mapped ? 4 : 6;
	memcpy(addr->ip, ip.s6_addr + (mapped ? 12 : 0), mapped ? 4 : 16);
	return true;
}

const char *address_find(const char *text, u8 family, struct raftblk_addr *addr)
{
	char host[NI_MAXHOST];
	const char *why;

	text = text_trim(FORMAT("%s", text));
	memset(addr, 0, sizeof(*addr));
	addr->port = RAFTBLK_DEFAULT_PORT;
	if (strstr(text, "://"))
		return "give only the address, without the part up to '://'";
	if (strchr(text, '/'))
		return "give only the address, without the '/' and the length of the network's prefix";
	if (strpbrk(text, ", \t") && strpbrk(text, ".:"))
		return "give one address, without a space or a comma in it";
	why = address_split(text, host, sizeof(host), &addr->port);
	if (why)
		return why;
	if (parse_ip4(host, addr->ip))
		addr->family = 4;
	else if (parse_ip6(host, addr))
		why = NULL;
	else if (is_numbers(host))
		why = "an IPv4 address consists of four numbers from 0 to 255, with dots between them";
	else if (family)
		why = look_up(host, family, addr);
	else
		why = strchr(host, '%') ? LINK_LOCAL : "not an IP address; a name cannot be used here";
	return why ?: check_ip(addr);
}

const char *address_parse(const char *text, struct raftblk_addr *addr)
{
	return address_find(text, 0, addr);
}

char *address_format_ip(const struct raftblk_addr *addr, char *buf)
{
	inet_ntop(addr->family == 4 ? AF_INET : AF_INET6, addr->ip, buf, INET6_ADDRSTRLEN);
	return buf;
}

char *address_format(const struct raftblk_addr *addr, char *buf)
{
	char ip[INET6_ADDRSTRLEN];

	address_format_ip(addr, ip);
	snprintf(buf, ADDRESS_BYTES, addr->family == 4 ? "%s:%u" : "[%s]:%u", ip, addr->port);
	return buf;
}

bool address_is_loopback(const struct raftblk_addr *addr)
{
	static const u8 ip6[16] = { [15] = 1 };

	return addr->family == 4 ? addr->ip[0] == 127 : !memcmp(addr->ip, ip6, sizeof(ip6));
}

socklen_t address_to_socket(const struct raftblk_addr *a, u16 port, struct sockaddr_storage *ss)
{
	struct sockaddr_in *in4 = (void *)ss;
	struct sockaddr_in6 *in6 = (void *)ss;

	memset(ss, 0, sizeof(*ss));
	if (a->family == 4) {
		in4->sin_family = AF_INET;
		in4->sin_port = htons(port);
		memcpy(&in4->sin_addr, a->ip, 4);
		return sizeof(*in4);
	}
	in6->sin6_family = AF_INET6;
	in6->sin6_port = htons(port);
	memcpy(&in6->sin6_addr, a->ip, 16);
	return sizeof(*in6);
}

/* Use port 0, because another volume may already listen on the right port, which both can share. */
static int try_bind(const struct raftblk_addr *addr)
{
	struct sockaddr_storage ss;
	socklen_t len = address_to_socket(addr, 0, &ss);
	int fd __close = socket(ss.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	return fd < 0 || bind(fd, (void *)&ss, len) ? -errno : 0;
}

static bool is_same_ip(const struct sockaddr *sa, const struct raftblk_addr *addr)
{
	if (!sa || sa->sa_family != (addr->family == 4 ? AF_INET : AF_INET6))
		return false;
	return addr->family == 4 ? !memcmp(&((struct sockaddr_in *)sa)->sin_addr, addr->ip, 4) :
	       !memcmp(&((struct sockaddr_in6 *)sa)->sin6_addr, addr->ip, 16);
}

static bool is_vrf(const char *interface)
{
	struct ethtool_drvinfo info = { .cmd = ETHTOOL_GDRVINFO };
	struct ifreq request = { .ifr_data = (void *)&info };
	int fd __close = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return false;
	snprintf(request.ifr_name, sizeof(request.ifr_name), "%.*s", IFNAMSIZ - 1, interface);
	ioctl(fd, SIOCETHTOOL, &request);
	return !strcmp(info.driver, "vrf");
}

/* Is the interface a VRF, or a part of one?  @label: such as eth0 or eth0:1 */
static bool is_in_vrf(const char *label)
{
	char link[100], master[PATH_MAX];

	snprintf(link, sizeof(link), "/sys/class/net/%.*s/master", (int)strcspn(label, ":"), label);
	return is_vrf(label) || (realpath(link, master) && is_vrf(strrchr(master, '/') + 1));
}

/* Return 0 if an interface has the address; -EXDEV if only one in a VRF has; else -errno. */
static int find_interface(const struct raftblk_addr *addr)
{
	int err = -EADDRNOTAVAIL;
	struct ifaddrs *all;

	if (getifaddrs(&all))
		return -errno;
	for (struct ifaddrs *i = all; i && err; i = i->ifa_next)
		if (is_same_ip(i->ifa_addr, addr))
			err = is_in_vrf(i->ifa_name) ? -EXDEV : 0;
	freeifaddrs(all);
	return err;
}

static bool binds_to_any(const struct raftblk_addr *addr)
{
	const char *path = FORMAT("/proc/sys/net/ipv%u/ip_nonlocal_bind", addr->family);
	char value[8];

	return read_first_line(path, value, sizeof(value)) && strcmp(value, "0");
}

int address_is_local(const struct raftblk_addr *addr)
{
	int err = try_bind(addr);

	if (err == -EADDRNOTAVAIL && find_interface(addr) == -EXDEV)
		return -EXDEV;
	if (!err && binds_to_any(addr) && !address_is_loopback(addr))
		return find_interface(addr);
	return err;
}

/* ---- /etc/hosts ---- */

#define HOSTS_WORDS	256	/* on one line */

bool host_same(const char *a, const char *b)
{
	struct raftblk_addr x, y;

	return !strcasecmp(a, b) ||
	       (!address_parse(a, &x) && !address_parse(b, &y) && raftblk_addr_same(&x, &y));
}

/* Give @take the words of each line that has a name, until it returns true.  NULL ends them. */
static bool hosts_search(bool (*take)(char **words, void *data), void *data)
{
	FILE *f __fclose = fopen("/etc/hosts", "re");
	char *line = NULL, *words[HOSTS_WORDS + 1];
	bool found = false;
	size_t size = 0;

	while (f && !found && getline(&line, &size, f) > 0) {
		/* Editors of Windows begin a file with a byte order mark. */
		char *rest = line + strspn(line, "\ufeff");
		int nr = 0;

		rest[strcspn(rest, "#\r\n")] = 0;
		while (nr < HOSTS_WORDS && (words[nr] = strtok_r(rest, " \t", &rest)))
			nr++;
		words[nr] = NULL;
		found = nr > 1 && take(words, data);
	}
	free(line);
	return found;
}

/* If the line is about the address in @host, put a name in its place; one without a domain. */
static bool take_name(char **words, void *host)
{
	char **name = words + 1;

	if (!host_same(words[0], host))
		return false;
	while (*name && strchr(*name, '.'))
		name++;
	snprintf(host, ADDRESS_HOST, "%s", *name ?: words[1]);
	return true;
}

bool address_host(const struct raftblk_addr *addr, char *buf)
{
	return hosts_search(take_name, address_format_ip(addr, buf));
}

static bool has_host(char **words, const char *host)
{
	while (*words && !host_same(*words, host))
		words++;
	return *words;
}

static bool has_both(char **words, void *data)
{
	const char **hosts = data;

	return has_host(words, hosts[0]) && has_host(words, hosts[1]);
}

bool host_is_alias(const char *a, const char *b)
{
	return host_same(a, b) || hosts_search(has_both, (const char *[]){ a, b });
}
