// SPDX-License-Identifier: GPL-2.0
/*
 * Makes a device that of a volume's node 3, as 'raftblk join' does when the
 * cluster has answered: for what can be tested without a cluster.
 *
 * usage: mkjoiner DEV LOG		a witness.  LOG: size of the volume's log, as in 64M
 *	  mkjoiner DEV LOG LEAST	a member with data.  LEAST: what its log has to have
 *	  mkjoiner DEV LOG LEAST once|auto	the same with --large-writes once, or as on an SSD
 *	  mkjoiner DEV LOG LEAST small	once, with units of 4 KiB, so that the map has 7 blocks
 *
 * The volume, vol0, has 24 MiB; members 1 and 2 have data.  All listen on 127.0.0.0/8,
 * node 3 on 127.0.0.1.  Exit code: that of the tool.
 */
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/format/places.h"
#include "../../userspace/disk/device.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/identity.h"
#include "../../userspace/disk/layout.h"
#include "../../userspace/lib/address.h"
#include "../../userspace/lib/error.h"
#include "../../userspace/lib/random.h"
#include "../../userspace/lib/size.h"

#define JOINER		3
#define VOLUME_BYTES	(24ULL << 20)

static void config_fill(struct raftblk_config *c, const struct raftblk_super *s, bool witness)
{
	static const char *const addr[] = { "127.0.0.2", "127.0.0.3", "127.0.0.1" };

	memset(c, 0, sizeof(*c));
	c->next_id = JOINER + 1;
	for (c->nr = 0; c->nr < JOINER; c->nr++) {
		struct raftblk_member *m = &c->member[c->nr];

		m->id = c->nr + 1;
		m->flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
		address_parse(addr[c->nr], &m->addr);
		random_uuid(m->incarnation);
	}
	if (witness)
		c->member[JOINER - 1].flags |= RAFTBLK_MEMBER_WITNESS;
	memcpy(c->member[JOINER - 1].incarnation, s->incarnation, sizeof(s->incarnation));
}

/* The device needs 1 MiB more for this. */
static void add_small_units(struct raftblk_super *s)
{
	u64 end = raftblk_places_lay_out(s, s->vmap_start, s->data_sectors, 8, RAFTBLK_SPARE_SLOTS);

	s->data_start += end - s->vmap_start;
	s->vmap_start = end;
}

int main(int argc, char **argv)
{
	struct layout_request req = {
		.volume = VOLUME_BYTES, .block_size = 4096, .extent = 4U << 20,
		.ring_is_hint = true, .witness = argc == 3,
	};
	struct raftblk_super s = { .name = "vol0", .node_id = JOINER };
	bool small = argc > 4 && !strcmp(argv[4], "small");
	struct raftblk_config config;
	struct device dev;
	int ret;

	fail_verb = "join";
	if (argc < 3 || parse_size(argv[2], &req.ring) ||
	    (argc > 3 && parse_size(argv[3], &req.ring_least)))
		return EXIT_USAGE;
	if (argc > 4 && !small)
		req.large = strcmp(argv[4], "once") ? LARGE_ONCE_IF_ROOM : LARGE_ONCE;
	ret = device_open(&dev, argv[1], true);
	if (ret)
		return ret;
	address_parse("127.0.0.1", &s.listen);
	random_uuid(s.uuid);
	random_uuid(s.incarnation);
	secrets_new(&s.secrets);
	home_here(dev.path, &s.home);
	config_fill(&config, &s, req.witness);
	ret = format_layout(&dev, &req, &s);
	if (!ret && small)
		add_small_units(&s);
	if (!ret)
		ret = format_device(&dev, &s, false);
	if (!ret)
		ret = format_finish(&dev, &s, &config);
	device_close(&dev);
	return ret;
}
