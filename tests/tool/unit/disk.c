// SPDX-License-Identifier: GPL-2.0
/* Labels of a RAID, a log device without memory, and the layout of a volume that has grown. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../../userspace/disk/device.h"
#include "../../../userspace/disk/layout.h"
#include "../../../userspace/disk/signature.h"
#include "../../../userspace/lib/error.h"
#include "unit.h"

/* A RAID of version 0.90 has its label in the last 128 KiB. */
void test_raid(const char *path)
{
	const u32 label[] = { 0xa92b4efc, 0, 90, 0, 0, 7, 1, 1, 8128, 2 };
	struct device dev = { .path = path, .fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0600) };
	struct raid_label raid;
	u64 size = 8 << 20;

	check(!ftruncate(dev.fd, size) && !device_is_raid_part(path, 0, &raid),
	      "a blank device is in no RAID");
	device_write(&dev, size - 65536, label, sizeof(label));
	check(device_is_raid_part(path, 4 << 20, &raid) && !strcmp(raid.type, "linux_raid_member") &&
	      raid.at == size - 65536, "a part of a RAID is told by its label");
	check(!device_is_raid_part(path, size, &raid), "a label inside the volume says nothing");
	device_close(&dev);
}

static bool refuses_log_without_memory(void)
{
	struct device dev = { .fd = -1 };
	void *volatile taken;

	close(STDERR_FILENO);
	if (setrlimit(RLIMIT_DATA, &(struct rlimit){ 1, 1 }))
		return false;
	/* The bound is for a kernel that ignores the limit. */
	for (int i = 0; i < 1 << 22 && (taken = calloc(1, sizeof(dev))); i++)
		;
	return device_open_log(&dev, "", false) == EXIT_ERROR && !dev.log &&
	       !strcmp(fail_last, "no memory");
}

void test_log_without_memory(void)
{
	pid_t child = fork();
	int status;

	if (!child)
		_exit(!refuses_log_without_memory());
	check(waitpid(child, &status, 0) > 0 && !status, "without memory, a log device is refused");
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

void test_grown(void)
{
	const u64 tb = 1000000000000ULL;

	joins_grown("a disk of the same size joins", 4 * tb, 4 * tb, 0, false);
	joins_grown("the same after the volume has grown", 4 * tb, 40 * tb, 0, false);
	joins_grown("the same with the log apart", 4 * tb, 8 * tb, 0, true);
	joins_grown("the same with as many extents as a new volume may have", tb, 2 * tb, 128 << 10, false);
}
