// SPDX-License-Identifier: GPL-2.0
/*
 * Parts of the tool that no command line reaches without the module: tokens,
 * addresses, sizes, and the decoder of netlink messages, also against rubbish.
 *
 * usage: toolunit FILE		writes a decoded status into FILE
 *	  toolunit --show FILE	shows such a status as people see it
 *	  toolunit --metrics FILE, --top FILE	show it as these verbs do
 *	  toolunit --mounted DEV	says where this device is mounted
 *	  toolunit --mounts DEV	all of these places, as the status has them in JSON
 *	  toolunit --boot DEV	what is wrong in /etc/fstab for the next boot
 *	  toolunit --failed VOLUME	which unit made its service fail before it was stopped at 5 s
 *	  toolunit --strays DIR	kills what was started through su and uses the filesystem there
 *	  toolunit --up VOLUME	does for its service what 'up' does
 *	  toolunit --down DEV	what systemd is told when the member on this device is down
 *	  toolunit --judge FILE	its first lines, at half past noon, and the exit codes
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/genetlink.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../userspace/lib/address.h"
#include "../../userspace/cluster/ask.h"
#include "../../userspace/disk/busy.h"
#include "../../userspace/view/catchup.h"
#include "../../userspace/disk/device.h"
#include "../../userspace/module/first_module.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/service/fstab.h"
#include "../../userspace/view/health.h"
#include "../../userspace/cluster/member.h"
#include "../../userspace/view/metrics.h"
#include "../../userspace/module/nl.h"
#include "../../userspace/service/service.h"
#include "../../userspace/view/status.h"
#include "../../userspace/lib/systemd.h"
#include "../../userspace/lib/tool.h"
#include "../../userspace/view/top.h"

static int failed;

static void check(bool good, const char *what)
{
	printf("%s %s\n", good ? "ok" : "not ok", what);
	failed |= !good;
}

/* A RAID of version 0.90 has its label in the last 128 KiB. */
static void test_raid(const char *path)
{
	const u32 label[] = { 0xa92b4efc, 0, 90, 0, 0, 7, 1, 1, 8128, 2 };
	struct device dev = { .path = path, .fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0600) };
	u64 size = 8 << 20;

	check(!ftruncate(dev.fd, size) && !device_is_raid_part(path, 0), "a blank device is in no RAID");
	device_write(&dev, size - 65536, label, sizeof(label));
	check(device_is_raid_part(path, 4 << 20), "a part of a RAID is told by its label");
	check(!device_is_raid_part(path, size), "a label inside the volume says nothing");
	device_close(&dev);
}

/*
 * Create a volume, replace all disks by larger ones, and let the volume grow into all the room that
 * they have.  Can another disk of that size join?
 */
static void joins_grown(const char *what, u64 first, u64 later, u32 extent, bool log_apart)
{
	struct device log = { .path = "/dev/log", .fd = -1, .bytes = 10ULL << 30, .physical = 4096,
			      .logical = 512 };
	struct device dev = { .path = "/dev/sdb", .fd = -1, .bytes = first, .physical = 4096,
			      .logical = 512, .log = log_apart ? &log : NULL };
	struct layout_request req = { .block_size = 4096, .extent = extent };
	struct raftblk_super s = { 0 }, joiner = { 0 };

	check(!format_layout(&dev, &req, &s), "a volume that is to grow");
	dev.bytes = later;
	req = (struct layout_request){
		.volume = round_down(raftblk_super_room(&s, later / 512) * 512, 4096),
		.ring = s.ring_sectors * 512, .ring_is_hint = true, .ring_least = 32 << 20,
		.block_size = 4096, .extent = s.extent_sectors * 512,
	};
	check(!format_layout(&dev, &req, &joiner), what);
}

static void test_grown(void)
{
	const u64 tb = 1000000000000ULL;

	joins_grown("a disk of the same size joins", 4 * tb, 4 * tb, 0, false);
	joins_grown("the same after the volume has grown", 4 * tb, 40 * tb, 0, false);
	joins_grown("the same with the log apart", 4 * tb, 8 * tb, 0, true);
	joins_grown("the same with as many extents as a new volume may have", tb, 2 * tb, 128 << 10, false);
}

static void test_token(void)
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

static void test_address(void)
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

static void test_size(void)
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

static void put_member(struct nlmsghdr *nlh, u32 id, bool self)
{
	struct nlattr *m = mnl_attr_nest_start(nlh, RAFTBLK_A_VOLUME_MEMBER), *nest;
	struct raftblk_addr addr;
	u8 uuid[16] = { 1, 2, 3 };

	address_parse(id == 1 ? "10.0.0.1" : "[fd00::2]:99", &addr);
	mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_ID, id);
	mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_FLAGS,
			 self ? RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW : RAFTBLK_MEMBER_PROMOTE);
	nest = mnl_attr_nest_start(nlh, RAFTBLK_A_MEMBER_ADDRESS);
	mnl_attr_put(nlh, RAFTBLK_A_ADDRESS_IP, addr.family == 4 ? 4 : 16, addr.ip);
	mnl_attr_put_u16(nlh, RAFTBLK_A_ADDRESS_PORT, addr.port);
	mnl_attr_nest_end(nlh, nest);
	mnl_attr_put(nlh, RAFTBLK_A_MEMBER_INCARNATION, sizeof(uuid), uuid);
	mnl_attr_put_u8(nlh, RAFTBLK_A_MEMBER_SELF, self);
	if (!self) {
		mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_PROGRESS, RAFTBLK_PROGRESS_STREAM);
		mnl_attr_put_u64(nlh, RAFTBLK_A_MEMBER_LAG, 3);
		mnl_attr_put_u64(nlh, RAFTBLK_A_MEMBER_LAG_TIME, 12345);
		mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_LAST_ERROR, (u32)-111);
		mnl_attr_put_u8(nlh, RAFTBLK_A_MEMBER_INCOMPLETE, 1);
	}
	mnl_attr_nest_end(nlh, m);
}

/* Every attribute of a state, by its type in the table. */
static void put_any(struct nlmsghdr *nlh, const struct spec_set *set)
{
	static const u8 bytes[64] = { 0xab };

	for (u16 i = 1; i <= set->max; i++) {
		const struct spec_attr *a = &set->attrs[i];

		switch (a->type) {
		case SPEC_BOOL:
		case SPEC_U8:
			mnl_attr_put_u8(nlh, i, 1);
			break;
		case SPEC_U16:
			mnl_attr_put_u16(nlh, i, 7);
			break;
		case SPEC_U32:
		case SPEC_S32:
			mnl_attr_put_u32(nlh, i, a->values ? 3 : 7);
			break;
		case SPEC_U64:
		case SPEC_S64:
			mnl_attr_put_u64(nlh, i, 1ULL << 53);
			break;
		case SPEC_STRING:
			mnl_attr_put_strz(nlh, i, "vol0");
			break;
		case SPEC_BINARY:
			if (a->hint != SPEC_HINT_HEX)
				mnl_attr_put(nlh, i, a->min_len, bytes);
			break;
		case SPEC_NEST:
			if (!a->multi) {
				struct nlattr *nest = mnl_attr_nest_start(nlh, i);

				put_any(nlh, a->nested);
				mnl_attr_nest_end(nlh, nest);
			}
			break;
		default:
			break;
		}
	}
}

static void test_decode(const char *path)
{
	static char buf[65536];
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);
	const void *attrs = mnl_nlmsg_get_payload(nlh);
	struct json_object *j, *all = json_object_new_array(), *members;
	struct raftblk_addr addr;
	FILE *f;

	put_any(nlh, &spec_set_volume);
	put_member(nlh, 1, true);
	put_member(nlh, 2, false);
	mnl_attr_put_u32(nlh, 4000, 1);		/* of a newer module */
	j = nl_to_json(&spec_set_volume, attrs, mnl_nlmsg_get_payload_len(nlh));
	check(j, "a state is decoded");
	/* asked, never answered */
	json_object_object_del(j, "device_number");
	json_object_object_del(j, "log_device_number");
	json_object_object_del(j, "rewrite");
	members = j_get(j, "members");
	check(json_object_array_length(members) == 2, "with both members");
	check(!strcmp(j_str(j, "role"), "leader") && j_u64(j, "term") == 1ULL << 53,
	      "with names and large numbers");
	check(member_find(j, 2) == json_object_array_get_idx(members, 1) &&
	      member_has_flag(member_find(j, 2), "promote") &&
	      !address_from_json(j_get(member_find(j, 2), "address"), &addr) &&
	      addr.family == 6 && addr.port == 99, "a member comes back as it was");
	check(member_self(j) == json_object_array_get_idx(members, 0), "this machine's is found");
	check(j_s64(json_object_array_get_idx(members, 1), "last_error") == -111,
	      "errors are negative");
	check(j_u64(j_get(j, "catchup"), "source") == 7 &&
	      j_u64(j_get(j, "catchup"), "total") == 1ULL << 53, "with what is inside a nest");
	check(j_bool(json_object_array_get_idx(members, 1), "incomplete"),
	      "and who is catching up");
	json_object_array_add(all, j);
	all = status_json(all);
	f = fopen(path, "w");
	if (f) {
		fputs(json_object_to_json_string_ext(all, JSON_C_TO_STRING_PRETTY), f);
		fclose(f);
	}
	json_object_put(all);
}

static struct json_object *one_attr(const struct spec_set *set, u16 type, const void *data,
				    u16 len)
{
	char buf[256];
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);

	mnl_attr_put(nlh, type, len, data);
	return nl_to_json(set, mnl_nlmsg_get_payload(nlh), mnl_nlmsg_get_payload_len(nlh));
}

static void test_malformed(void)
{
	u8 data[64] = { 0 };
	bool refused = !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_TERM, data, 4) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_MINOR, data, 8) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_UUID, data, 15) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_UUID, data, 17) &&
		       !one_attr(&spec_set_address, RAFTBLK_A_ADDRESS_IP, data, 5) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_QUORUM, data, 0);

	check(refused, "attributes of wrong length are refused");
	srand(1);
	for (int i = 0; i < 200000; i++) {
		union {
			u8 b[128];
			u64 align;
		} u;
		size_t len = rand() % sizeof(u.b);

		for (size_t k = 0; k < len; k++)
			u.b[k] = rand() % 4 ? rand() % 40 : rand();
		json_object_put(nl_to_json(&spec_set_volume, u.b, len));
	}
	check(true, "200000 rubbish messages do no harm");
}

/* A volume that is catching up */
static struct json_object *volume(u64 done, u64 received)
{
	struct json_object *vol = json_object_new_object(), *c;

	json_object_object_add(vol, "last", json_object_new_uint64(5));
	json_object_object_add(vol, "applied", json_object_new_uint64(5));
	c = json_object_new_object();
	json_object_object_add(c, "source", json_object_new_uint64(2));
	json_object_object_add(c, "done", json_object_new_uint64(done));
	json_object_object_add(c, "total", json_object_new_uint64(1 << 30));
	json_object_object_add(c, "received", json_object_new_uint64(received));
	json_object_object_add(vol, "catchup", c);
	return vol;
}

static u64 seen_of(u64 done, u64 received)
{
	struct json_object *vol = volume(done, received);
	u64 seen = member_seen(vol);

	json_object_put(vol);
	return seen;
}

static void test_waiting(void)
{
	check(seen_of(0, 0) != seen_of(4096, 0) && seen_of(0, 0) != seen_of(0, 512),
	      "a chunk and content that came are movement");
}

/* The line of a member that has so many MiB of 1024; @rate in MiB/s, @left in s: 0 is not known. */
static bool shows(const char *want, u64 done, u64 rate, u64 left)
{
	struct json_object *vol = volume(done << 20, done << 19);
	struct json_object *c = j_get(vol, "catchup");
	char text[CATCHUP_TEXT];

	if (rate)
		json_object_object_add(c, "rate", json_object_new_uint64(rate << 20));
	if (left)
		json_object_object_add(c, "left_ms", json_object_new_uint64(left * 1000));
	catchup_text(c, text);
	json_object_put(vol);
	if (!strcmp(text, want))
		return true;
	printf("# %s\n", text);
	return false;
}

static void test_catchup(void)
{
	check(shows("[###...........................]  10%  110 MiB of 1 GiB, "
		    "55 MiB received, now from node 2", 110, 0, 0), "catching up: no rate is known yet");
	check(shows("[###...........................]  11%  120 MiB of 1 GiB, 5 MiB/s, 4 min left, "
		    "60 MiB received, now from node 2", 120, 5, 181), "catching up: rate and time left");
	check(shows("[###############...............]  50%  512 MiB of 1 GiB, 20 MiB/s, 26 s left, "
		    "256 MiB received, now from node 2", 512, 20, 25), "catching up: in seconds");
	check(shows("[#######.......................]  25%  256 MiB of 1 GiB, 1 MiB/s, 2 h 5 min left, "
		    "128 MiB received, now from node 2", 256, 1, 7500), "catching up: in hours");
	check(shows("[#######.......................]  25%  256 MiB of 1 GiB, 1 MiB/s, 12 days left, "
		    "128 MiB received, now from node 2", 256, 1, 1000000), "catching up: in days");
	check(shows("[##############################] 100%  1 GiB of 1 GiB, "
		    "512 MiB received; the newest writes follow", 1024, 12, 0),
	      "catching up: the data is there");
}

#define WAIT	2000

/* What is decided at @now, and when it asks again: "claim", or "wait 2000" */
static bool decides(const char *want, const struct service_view *v, u64 now)
{
	static const char *const names[] = { "wait", "claim", "stop", "return", "kill", "evict",
					     "reboot", "exit" };
	enum service_act act;
	char text[40];
	u64 wake;

	act = service_decide(v, now, &wake);
	snprintf(text, sizeof(text), act || wake == SERVICE_NEVER ? "%s" : "%s %llu", names[act],
		 (unsigned long long)wake);
	if (!strcmp(text, want))
		return true;
	printf("# at %llu: %s, not %s\n", (unsigned long long)now, text, want);
	return false;
}

static void test_service_idle(void)
{
	struct service_view v = { .self = 1, .leader = 2, .able = true, .changed_at = 100,
				  .wait = WAIT };

	check(decides("claim", &v, 100), "service: a free volume is claimed at once");
	v.first_since = 1;
	check(decides("wait 5100", &v, 100) && decides("claim", &v, 5100),
	      "service: the preferred machine comes first");
	v.first_since = 0;
	v.retry_at = 700;
	check(decides("wait 700", &v, 100), "service: what failed is not repeated at once");
	v.owner = 2;
	check(decides("wait", &v, 9999), "service: another machine has the volume");
	v.owner = 3;
	check(decides("wait 2100", &v, 100) && decides("claim", &v, 2100),
	      "service: a silent owner has time to stop");
	v.leader = 0;
	check(decides("wait", &v, 9999), "service: nothing is claimed without a leader");
	v.leader = 2;
	v.owner = 1;
	check(decides("wait", &v, 9999), "service: somebody else uses the device here");
	v.owner = 0;
	v.able = false;
	check(decides("wait", &v, 9999), "service: a member without all data does not claim");
	v.ends = true;
	check(decides("exit", &v, 9999), "service: what does not run here ends at once");
	v = (struct service_view){ .self = 1, .leader = 2, .able = true, .wait = WAIT,
				   .retry_at = service_rest(0, 1000) };
	check(decides("wait 300000", &v, 100) && decides("claim", &v, 300000),
	      "service: after a failure it waits, then claims");
	check(service_rest(300000, 1000) == 600000 && service_rest(2400000, 1000) == 3600000 &&
	      service_rest(3600000, 3600000) == 300000,
	      "service: it waits longer each time, until it has run for an hour");
}

static void test_service_lost(void)
{
	struct service_view v = { .state = SERVICE_RUNS, .self = 1, .leader = 1, .owner = 1,
				  .able = true, .wait = WAIT, .reboot = true };

	check(decides("wait", &v, 9999), "service: it runs");
	v.first_since = 5000;
	check(decides("wait", &v, 9999), "service: it does not return by itself");
	v.back = 6000;
	check(decides("wait 11000", &v, 9999) && decides("return", &v, 11000),
	      "service: it returns to the preferred machine if it is told to");
	v.first_since = 0;
	v.moves = true;
	check(decides("return", &v, 9999), "service: it is moved");
	v.moves = false;
	v.unmounted = true;
	check(decides("stop", &v, 9999), "service: somebody unmounts the volume");
	v.unmounted = false;
	v.broken = true;
	check(decides("stop", &v, 9999), "service: a unit fails");
	v.lost_at = 1000;
	check(decides("wait 1500", &v, 1000) && decides("kill", &v, 1500),
	      "service: a short loss is a pause, a longer one ends it");
	v.state = SERVICE_STOPS;
	v.busy = true;
	v.kills = 1;
	check(decides("wait 2000", &v, 1500) && decides("kill", &v, 2000),
	      "service: what was restarted meanwhile is killed, too");
	v.kills = 2;
	check(decides("wait", &v, 99999), "service: an unmount may wait for a majority");
	v.gone_at = 50000;
	check(decides("wait", &v, 99999), "service: nor a broken disk, if nobody has taken over");
	v.taken = true;
	check(decides("wait 80000", &v, 50000) && decides("reboot", &v, 80000),
	      "service: after fencing it may not");
	v.busy = false;
	v.stuck_at = 51000;
	v.retry_at = 90000;
	check(decides("wait 56000", &v, 51000) && decides("evict", &v, 56000),
	      "service: who uses a lost filesystem is killed first");
	v.evicted = 1;
	v.stuck_at = 57000;
	check(decides("wait 62000", &v, 57000) && decides("evict", &v, 62000),
	      "service: whoever is left, too");
	check(decides("reboot", &v, 80000), "service: if that does not help, the machine restarts");
	v.busy = true;
	v.stuck_at = 0;
	v.evicted = 0;
	v.ends = true;
	check(decides("wait", &v, 99999), "service: a machine that shuts down does not restart instead");
	v.ends = false;
	v.reboot = false;
	check(decides("wait", &v, 99999), "service: nor does the machine restart if it must not");
	v.busy = false;
	v.retry_at = 60000;
	check(decides("wait 60000", &v, 50000) && decides("stop", &v, 60000),
	      "service: a failed unmount is tried again");
	v.lost_at = 0;
	v.gone_at = 0;
	v.stuck_at = 50000;
	v.retry_at = 90000;
	check(decides("wait 80000", &v, 50000) && decides("evict", &v, 80000),
	      "service: who keeps the filesystem in use is killed after a while");
	v.evicted = 1;
	check(decides("evict", &v, 80000), "service: and the next one, too");
	v.broken = false;
	v.lost_at = 40000;
	v.kills = 2;
	check(decides("wait 90000", &v, 80000), "service: but not if the service may return here");
	v.lost_at = 0;
	v.evicted = 2;
	v.ends = true;
	check(decides("exit", &v, 80000), "service: a shutdown does not wait for more than that");
	v = (struct service_view){ .state = SERVICE_RUNS, .lost_at = 70, .gone_at = 70,
				   .wait = WAIT };
	check(decides("kill", &v, 70), "service: after fencing it is killed at once");
}

static void test_service_late(void)
{
	const u64 s = 1000000000;

	check(service_lost_since(9000, 50 * s, 0) == 9000 &&
	      service_lost_since(9000, 50 * s, 51 * s) == 9000,
	      "service: a loss begins when it is seen");
	check(service_lost_since(9000, 50 * s, 48 * s) == 7000,
	      "service: or when this machine led last, if it is seen late");
	check(service_lost_since(9000, 50 * s, 10 * s) == 1,
	      "service: the machine may have been suspended for longer than it ran");
}

/* When it does @act, if it is asked only when it wants to be, and up to @late ms after that */
static u64 time_of(struct service_view v, enum service_act act, u64 now, unsigned int late)
{
	u64 wake;

	while (service_decide(&v, now, &wake) != act)
		now = wake + rand() % (late + 1);
	return now;
}

/*
 * Another member is elected at 0.  The owner's module knows at 500 ms, at worst, that it has no
 * majority.  raftblk serve may learn of it a little later.  See "A service that follows the volume"
 * in ownership.md.
 */
static void test_service_once(void)
{
	bool once = true;

	for (int i = 0; i < 100000; i++) {
		u64 lost = 1 + rand() % 900;
		struct service_view old = { .state = SERVICE_RUNS, .lost_at = lost,
					    .wait = WAIT + rand() % 10000 };
		struct service_view new = { .self = 2, .leader = 2, .owner = 1, .able = true,
					    .wait = WAIT + rand() % 10000 };
		u64 killed = time_of(old, SERVICE_KILL, lost, 40);

		old.state = SERVICE_STOPS;
		old.kills = 1;
		killed = time_of(old, SERVICE_KILL, killed, 40);
		once = once && killed < time_of(new, SERVICE_CLAIM, 0, 0);
	}
	check(once, "service: never on two machines");
}

/* The second of two looks, a second after the first */
static void show_top(struct json_object *volumes)
{
	struct json_object *before = NULL;

	json_object_deep_copy(volumes, &before, NULL);
	json_object_object_add(j_get(json_object_array_get_idx(before, 0), "stats"), "writes",
			       json_object_new_int(0));
	json_object_object_del(json_object_array_get_idx(before, 0), "write_latency");
	top_show(volumes, before, 1000);
	json_object_put(before);
}

static int show_mount(const char *path)
{
	char where[1024];
	struct stat st;

	if (stat(path, &st) || !device_is_mounted(st.st_rdev, where, sizeof(where)))
		return 1;
	puts(where);
	return 0;
}

static int show_mounts(const char *path)
{
	struct json_object *all = device_mounts(path), *again = device_mounts(path);

	if (!all || !json_object_equal(all, again))
		return 1;
	puts(json_object_to_json_string(all));
	json_object_put(all);
	json_object_put(again);
	return 0;
}

static int show_boot(const char *path)
{
	char advice[FSTAB_ADVICE];

	if (!fstab_is_wrong("vol0", path, advice))
		return 1;
	puts(advice);
	return 0;
}

static int show_failed(const char *volume)
{
	struct service s;
	char text[300];

	if (service_load(&s, volume))
		return 1;
	puts(service_find_failed(&s, 5000, text, sizeof(text)));
	return 0;
}

static int show(const char *how, const char *path)
{
	struct json_object *j = json_object_from_file(path);

	if (!j)
		return 1;
	if (!strcmp(how, "--metrics"))
		metrics_print(j_get(j, "volumes"));
	else if (!strcmp(how, "--top"))
		show_top(j_get(j, "volumes"));
	else
		status_show(j_get(j, "volumes"));
	json_object_put(j);
	return 0;
}

/*
 * @without: the node id of a member that is to be removed, or "down" for this one
 * @replaced: another machine takes its place
 */
static int judge(const char *path, const char *without, bool replaced)
{
	const time_t now = 1767270600;		/* 2026-01-01 12:30 UTC */
	struct json_object *j = json_object_from_file(path), *all = j_get(j, "volumes");
	struct health h;

	for (size_t i = 0; all && i < json_object_array_length(all); i++) {
		if (without && !strcmp(without, "down")) {
			puts(health_needs_vote(json_object_array_get_idx(all, i)) ? "needed" : "not needed");
			continue;
		}
		if (replaced) {
			health_needs_copy(json_object_array_get_idx(all, i), atoi(without), h.why);
			puts(h.why);
			continue;
		}
		if (without) {
			health_needs(json_object_array_get_idx(all, i), atoi(without), true, h.why);
			puts(h.why);
			continue;
		}
		health_judge(json_object_array_get_idx(all, i), now, &h);
		printf("%d %s: %s. Next: %s.\n", health_exit(h.state), health_label(h.state), h.why,
		       h.next);
	}
	json_object_put(j);
	return 0;
}

/* Refuse the connection that comes, as a member does that has read the greeting. */
static void refuse_one(int listener, int reason)
{
	const struct raftblk_msg m = { .type = RAFTBLK_WIRE_REFUSED, .status = reason };
	u8 frame[sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_BODY_MAX];
	int fd = accept(listener, NULL, NULL);

	recv(fd, frame, sizeof(struct raftblk_wire_header) + sizeof(struct raftblk_wire_hello), MSG_WAITALL);
	send(fd, frame, raftblk_wire_encode(&m, NULL, NULL, frame, sizeof(frame)), MSG_NOSIGNAL);
	_exit(0);
}

static bool is_up_if_refused(int reason, const char **why)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	const struct raftblk_super s = { 0 };
	socklen_t len = sizeof(at);
	struct raftblk_addr addr;
	bool up;

	if (bind(listener, (void *)&at, len) || listen(listener, 1) ||
	    getsockname(listener, (void *)&at, &len) || address_parse("127.0.0.1", &addr))
		return false;
	addr.port = ntohs(at.sin_port);
	if (!fork())
		refuse_one(listener, reason);
	up = ask_is_up(&s, &addr, why);
	close(listener);
	wait(NULL);
	return up;
}

static void test_is_up(void)
{
	const char *why;

	check(is_up_if_refused(EPROTONOSUPPORT, &why) && is_up_if_refused(EACCES, &why),
	      "before a rescue: a member with another version or key is up, too");
	check(!is_up_if_refused(ENOENT, &why) && strstr(why, "rescued from this one"),
	      "before a rescue: another volume may have been rescued from this one");
}

static void test_version(void)
{
	char same[NL_ERROR_MAX] = "Unknown attribute type", old[NL_ERROR_MAX] = "Unknown attribute type";
	char other[NL_ERROR_MAX] = "it is busy";

	nl_explain_version(same, EINVAL, RAFTBLK_VERSION);
	nl_explain_version(old, EINVAL, "0.0");
	nl_explain_version(other, EBUSY, "0.0");
	check(strstr(old, "module has version 0.0") && strstr(old, "modprobe -r raftblk"),
	      "a request that an older module does not know says what to do");
	check(!strstr(same, "version") && !strcmp(other, "it is busy"),
	      "other refusals do not speak of versions");
}

/* Is a family whose DOWN has these flags taken for that of the first release? */
static bool is_first_module(u32 down)
{
	char buf[256] __attribute__((aligned(8))) = "";
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);
	struct nlattr *ops = mnl_attr_nest_start(nlh, CTRL_ATTR_OPS);

	for (u32 cmd = RAFTBLK_CMD_UP; cmd <= RAFTBLK_CMD_GET; cmd++) {
		struct nlattr *op = mnl_attr_nest_start(nlh, cmd);

		mnl_attr_put_u32(nlh, CTRL_ATTR_OP_ID, cmd);
		mnl_attr_put_u32(nlh, CTRL_ATTR_OP_FLAGS,
				 cmd == RAFTBLK_CMD_DOWN ? down : GENL_CMD_CAP_DUMP);
		mnl_attr_nest_end(nlh, op);
	}
	mnl_attr_nest_end(nlh, ops);
	return first_module_has(ops);
}

static void test_first_module(void)
{
	check(is_first_module(GENL_ADMIN_PERM | GENL_CMD_CAP_DUMP),
	      "the module of the first release is recognised");
	check(!is_first_module(GENL_ADMIN_PERM | GENL_CMD_CAP_DO), "a later one is not taken for it");
}

int main(int argc, char **argv)
{
	if (argc >= 3 && !strcmp(argv[1], "--judge"))
		return judge(argv[2], argv[3], argc > 4);
	if (argc == 3 && !strcmp(argv[1], "--mounted"))
		return show_mount(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "--mounts"))
		return show_mounts(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "--boot"))
		return show_boot(argv[2]);
	if (argc == 3 && !strcmp(argv[1], "--failed"))
		return show_failed(argv[2]);
	/* No device has this number, so only the mount tells who uses it. */
	if (argc == 3 && !strcmp(argv[1], "--strays")) {
		device_kill_users(0, argv[2], true);
		return 0;
	}
	if (argc == 3 && !strcmp(argv[1], "--state"))
		return puts(service_state(argv[2])) < 0;
	if (argc == 3 && !strcmp(argv[1], "--up")) {
		service_restart(argv[2]);
		return 0;
	}
	if (argc == 3 && !strcmp(argv[1], "--down")) {
		systemd_follow(argv[2], false);
		return 0;
	}
	if (argc == 3)
		return show(argv[1], argv[2]);
	if (argc != 2)
		return 2;
	test_raid(argv[1]);
	test_grown();
	test_token();
	test_address();
	test_size();
	test_decode(argv[1]);
	test_malformed();
	test_waiting();
	test_catchup();
	test_service_idle();
	test_service_lost();
	test_service_late();
	test_service_once();
	test_is_up();
	test_version();
	test_first_module();
	return failed;
}
