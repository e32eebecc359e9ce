// SPDX-License-Identifier: GPL-2.0
/*
 * Writes a log onto a freshly created member, record by record, for ring.sh.
 *
 * usage: mkring DEV [--durable N] [--wrap] [--behind CHUNK] [--heard INDEX]
 *		[--map EXTENT:INDEX]... [--place UNIT:SLOT]...
 *		FIRST:NR:PAYLOAD_SECTORS:INFLIGHT[:SLOT]...
 *
 * Payload goes to the last entry of a record; the others are no-ops.  INFLIGHT:
 * this many records before it were still being written when it was.  --durable:
 * the checkpoint says that N records were on stable storage.  --wrap begins
 * shortly before the end of the ring.  --behind: the member is catching up, has fetched the
 * chunks below CHUNK, and its log begins after entry 1.  --heard: node 1 has said that it has
 * all entries up to INDEX.  --map notes a change in the version map, and writes
 * that block of the map.  --place puts a unit into a slot, in both copies of the place map.  With
 * SLOT, the payload of a record goes to that slot instead of the ring.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../kernel/core/base/crc.h"
#include "../../kernel/core/log/log.h"
#include "../../kernel/core/format/vmap.h"

static struct raftblk_super super;
static int fd;
static int log_fd;		/* the device that the log is on */
static u64 pos;
static u64 starts[64];		/* positions of the records so far */
static u64 lasts[64];		/* their last indices */
static unsigned int written;
static u32 prev_crc;
static u64 behind, heard;
static struct raftblk_places places;
static u64 places_version;

static void die(const char *what)
{
	perror(what);
	exit(1);
}

static void ring_write(u64 at, const u8 *buf, u32 bytes)
{
	for (; bytes; bytes -= 512, buf += 512, at++) {
		u64 sector = super.ring_start + at % super.ring_sectors;

		if (pwrite(log_fd, buf, 512, sector * 512) != 512)
			die("pwrite");
	}
}

static void add_record(u64 first, u32 nr, u32 payload_sectors, u32 inflight, u32 slot)
{
	static u8 header[RAFTBLK_RECORD_HEADER_MAX];
	struct raftblk_disk_record *r = (void *)header;
	u32 bytes = round_up((u32)(sizeof(*r) + nr * sizeof(r->desc[0])), super.log_align);
	u8 *payload = malloc(payload_sectors * 512 + 1);

	memset(header, 0, sizeof(header));
	memset(payload, (int)first, payload_sectors * 512);
	for (u32 i = 0; i < nr; i++) {
		struct raftblk_entry e = { .term = 1, .op = RAFTBLK_OP_NOOP };

		if (payload_sectors && i == nr - 1) {
			e.op = RAFTBLK_OP_WRITE;
			e.nsect = payload_sectors;
			e.bytes = payload_sectors * 512;
			e.crc = raftblk_crc(payload, e.bytes);
			e.in_slots = slot;
			e.slot[0] = slot;
		}
		raftblk_desc_encode(&e, &r->desc[i]);
	}
	if (slot) {
		if (pwrite(fd, payload, payload_sectors * 512,
			   raftblk_slot_sector(&places.area, slot) * 512) != payload_sectors * 512)
			die("slot");
		payload_sectors = 0;
	}
	r->magic = cpu_to_le32(RAFTBLK_RECORD_MAGIC);
	memcpy(r->uuid, super.incarnation, sizeof(r->uuid));
	r->pos = cpu_to_le64(pos);
	r->first_index = cpu_to_le64(first);
	r->prev_term = cpu_to_le64(first > 1);
	if (inflight)
		r->inflight_sectors = cpu_to_le32(pos - starts[written - inflight]);
	r->prev_crc = cpu_to_le32(prev_crc);
	r->nr = cpu_to_le16(nr);
	r->header_sectors = cpu_to_le16(bytes / 512);
	r->payload_sectors = cpu_to_le32(payload_sectors);
	prev_crc = raftblk_crc_except(header, bytes, offsetof(struct raftblk_disk_record, crc));
	r->crc = cpu_to_le32(prev_crc);
	ring_write(pos, header, bytes);
	ring_write(pos + bytes / 512, payload, payload_sectors * 512);
	lasts[written] = first + nr - 1;
	starts[written++] = pos;
	pos += round_up((u64)bytes / 512 + payload_sectors, (u64)super.log_align / 512);
	free(payload);
}

static void note_change(u64 extent, u64 index)
{
	static struct raftblk_vmap map;
	u8 buf[RAFTBLK_META_BYTES];
	u32 block = extent / RAFTBLK_VMAP_VERSIONS;
	u64 generation;

	if (!map.version)
		raftblk_vmap_init(&map, &super, calloc(raftblk_vmap_nr_extents(&super), sizeof(u64)),
				  calloc(raftblk_vmap_nr_blocks(&super), sizeof(*map.block)));
	raftblk_vmap_set(&map, extent * super.extent_sectors, 1, index);
	generation = raftblk_vmap_encode(&map, block, buf);
	if (pwrite(fd, buf, sizeof(buf), raftblk_vmap_sector(&super, block, generation) * 512) !=
	    sizeof(buf))
		die("version map");
}

static void place(u32 unit, u32 slot)
{
	u32 block = unit / RAFTBLK_PLACES_UNITS;
	struct raftblk_disk_places d;

	raftblk_places_set(&places, unit, slot);
	raftblk_places_encode(&places, block, ++places_version, &d);
	raftblk_places_seal(&d);
	for (u32 copy = 0; copy < 2; copy++)
		if (pwrite(fd, &d, sizeof(d), raftblk_places_sector(&places, block, copy) * 512) !=
		    sizeof(d))
			die("place map");
}

static void set_ckpt(unsigned int durable, u64 start)
{
	struct raftblk_ckpt c;
	u8 buf[RAFTBLK_META_BYTES];

	/* What is in one slot only does not count. */
	for (int slot = 0; slot < 2; slot++) {
		if (pread(fd, buf, sizeof(buf), RAFTBLK_CKPT_SECTOR(slot) * 512) != sizeof(buf) ||
		    raftblk_ckpt_decode(&c, super.uuid, buf))
			die("checkpoint");
		c.durable_pos = durable ? starts[durable] : 0;
		c.durable.index = durable ? lasts[durable - 1] : 0;
		c.durable.term = durable > 0;
		c.replay_pos = start;
		c.retain_pos = start;
		c.places_version = places_version;
		c.places_sum = places.sum;
		if (heard)
			c.promise[0] = (struct raftblk_promise){ .id = 1, .term = 1, .ack_term = 1,
								 .index = heard, .log_term = 1 };
		if (behind) {
			c.flags = RAFTBLK_CKPT_F_INCOMPLETE;
			c.applied.index = c.boundary.index = 1;
			c.applied.term = c.boundary.term = 1;
			c.todo[0] = (struct raftblk_range){ behind, RAFTBLK_CHUNK_END, 0 };
		}
		raftblk_ckpt_encode(&c, super.uuid, buf);
		if (pwrite(fd, buf, sizeof(buf), RAFTBLK_CKPT_SECTOR(slot) * 512) != sizeof(buf))
			die("checkpoint");
	}
}

int main(int argc, char **argv)
{
	unsigned int nr, sectors, inflight, unit, slot, durable = 0;
	unsigned long long first, start;
	u8 buf[RAFTBLK_META_BYTES];
	const char *why;
	int i = 2;

	fd = open(argv[1], O_RDWR);
	if (fd < 0 || pread(fd, buf, sizeof(buf), 0) != sizeof(buf) ||
	    raftblk_super_decode(&super, buf, &why))
		die(argv[1]);
	log_fd = raftblk_super_log_is_apart(&super) ? open(super.other_path, O_RDWR) : fd;
	if (log_fd < 0)
		die(super.other_path);
	if (i < argc && !strcmp(argv[i], "--durable")) {
		durable = strtoul(argv[i + 1], NULL, 10);
		i += 2;
	}
	if (i < argc && !strcmp(argv[i], "--wrap")) {
		pos = super.ring_sectors * 3 - 3;
		i++;
	}
	if (i < argc && !strcmp(argv[i], "--behind")) {
		behind = strtoul(argv[i + 1], NULL, 10);
		i += 2;
	}
	if (i < argc && !strcmp(argv[i], "--heard")) {
		heard = strtoul(argv[i + 1], NULL, 10);
		i += 2;
	}
	for (; i + 1 < argc && !strcmp(argv[i], "--map"); i += 2) {
		if (sscanf(argv[i + 1], "%llu:%llu", &first, &start) != 2)
			return 1;
		note_change(first, start);
	}
	raftblk_places_init(&places, &super, calloc(1, raftblk_places_bytes(&super)));
	for (; i + 1 < argc && !strcmp(argv[i], "--place"); i += 2) {
		if (sscanf(argv[i + 1], "%u:%u", &unit, &slot) != 2)
			return 1;
		place(unit, slot);
	}
	start = pos;
	for (; i < argc; i++) {
		slot = 0;
		if (sscanf(argv[i], "%llu:%u:%u:%u:%u", &first, &nr, &sectors, &inflight, &slot) < 4)
			return 1;
		add_record(first, nr, sectors, inflight, slot);
	}
	set_ckpt(durable, start);
	return close(fd) ? 1 : 0;
}
