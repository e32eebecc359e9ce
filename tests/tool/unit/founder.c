// SPDX-License-Identifier: GPL-2.0
/* The snapshot of a pool's copy becomes the founder of a clone, on a file. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../kernel/core/format/snapshot.h"
#include "../../../userspace/disk/format.h"
#include "../../../userspace/disk/layout.h"
#include "../../../userspace/disk/rescue.h"
#include "../../../userspace/port/format_user.h"
#include "unit.h"

static const struct raftblk_point end = { .index = 5, .term = 1 };

/* Node 1 is the owner, and node 3 is fenced. */
static void writers_fill(struct raftblk_snapshot *at)
{
	static __le64 room[512], list[512];
	struct raftblk_entry owner = raftblk_owner_entry(1, 77);
	struct raftblk_entry fence = raftblk_access_entry(RAFTBLK_ACCESS_FENCE, 3, 0);
	u32 bytes = raftblk_section_encode(list, RAFTBLK_SECTION_WRITERS, room,
					   raftblk_writers_bytes(RAFTBLK_POOLED_FEATURES));
	struct raftblk_writers t;

	raftblk_sections_apply(&at->sections, RAFTBLK_POOLED_FEATURES, list, bytes);
	raftblk_writers_load(&t, at);
	raftblk_writers_step(&t, &owner, end.index - 1);
	raftblk_writers_step(&t, &fence, end.index);
	raftblk_writers_store(&t, at);
	at->owner = t.owner;
}

/* Node 2 of three.  Node i is on machine 10 * i. */
static int copy_format(const struct device *dev)
{
	struct layout_request req = { .volume = 4 * MIB, .ring = 4 * MIB, .block_size = 4096 };
	struct raftblk_super s = {
		.name = "db", .node_id = 2, .uuid = { 1 }, .incarnation = { 2 }, .pool = { 9 },
		.copies = 3, .incompat = RAFTBLK_POOLED | RAFTBLK_POOLED_FEATURES,
		.listen = { .family = 4, .port = 7789, .ip = { 127, 0, 0, 1 } },
	};
	struct raftblk_config config = { .nr = 3, .next_id = 4 };
	static struct raftblk_ckpt ckpt;
	int ret = format_layout(dev, &req, &s);

	for (u32 i = 0; i < config.nr; i++)
		config.member[i] = (struct raftblk_member){
			.id = i + 1, .flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW,
			.machine = 10 * (i + 1), .incarnation = { i + 1 }, .addr = s.listen,
		};
	raftblk_ckpt_first(&ckpt, &s, &config);
	ckpt.applied.index = end.index;
	ckpt.applied.term = end.term;
	writers_fill(&ckpt.applied);
	return ret ?: format_device(dev, &s, true) ?: format_finish_with(dev, &s, &ckpt);
}

static void found_on(struct device *dev)
{
	static const u32 machines[] = { 30, 20 };
	static const u8 uuid[16] = { 7 };
	static struct find f;

	check(!copy_format(dev) && !read_disk(dev, true, &f) && find_ends_at(&f, end),
	      "a snapshot counts for the entry with which it ends");
	strcpy(f.super.name, "clone");
	check(!make_founder(dev, &f, uuid, machines, 2) && !read_disk(dev, true, &f) &&
	      !memcmp(f.super.uuid, uuid, sizeof(uuid)) && !strcmp(f.super.name, "clone") &&
	      f.super.node_id == 2 && f.config.nr == 2 && f.config.member[1].id == 3,
	      "a founder has the clone's identity, and knows only the founders");
	check(f.last == end.index + 2 && f.term == end.term && !find_is_mixture(&f),
	      "its log has an entry each to forget the owner and the fence");
}

void test_founder(void)
{
	char path[] = "/tmp/raftblk-founder-XXXXXX";
	int fd = mkstemp(path);
	struct device dev;
	bool open = fd >= 0 && !ftruncate(fd, 16 * MIB) && !device_open(&dev, path, true);

	check(open, "there is a file for a founder");
	if (open) {
		found_on(&dev);
		device_close(&dev);
	}
	unlink(path);
	close(fd);
}
