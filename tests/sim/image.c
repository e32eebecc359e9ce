// SPDX-License-Identifier: GPL-2.0
/* Copies of a member's disk.  They are read, judged and made founders as in the tool. */
#include "../../kernel/core/format/snapshot.h"
#include "../../userspace/port/format_user.h"
#include "sim.h"

/* What was found on the image that was read last. */
static struct {
	struct raftblk_super super;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	struct raftblk_log log;
	struct raftblk_entry table[2048];
	struct raftblk_config_trail trail;
	struct raftblk_snapshot_facts facts;
} found;

/* It has the disk's cache or not, and sectors stay unreadable. */
struct image *image_take(struct node *n)
{
	struct image *im = malloc(sizeof(*im));
	u64 sectors = n->disk.sectors;

	assert(im);
	trace("node %u/%u: its disk is copied", n->group, n->id);
	*im = (struct image){
		.of = n, .id = n->id, .disks = n->disks, .machine = root_of(n)->id,
		.told_size = n->told_size,
		.disk.sectors = sectors,
		.disk.data = malloc(sectors * SECTOR),
		.disk.bad = malloc(sectors),
	};
	assert(im->disk.data && im->disk.bad);
	memcpy(im->disk.data, chance(700) ? n->disk.data : n->disk.stable, sectors * SECTOR);
	memcpy(im->disk.bad, n->disk.bad, sectors);
	return im;
}

/* ---- reading ---- */

static int block_read(void *disk, u64 sector, void *buf)
{
	return disk_read_now(disk, sector, RAFTBLK_META_BYTES / SECTOR, buf);
}

static int ring_read(void *disk, u64 sector, u32 nsect, void *buf)
{
	return disk_read_now(disk, found.super.ring_start + sector, nsect, buf);
}

static bool super_read(struct disk *disk, u32 copy, u8 *buf)
{
	const char *why;

	return !block_read(disk, RAFTBLK_SUPER_SECTOR(copy), buf) &&
	       !raftblk_super_decode(&found.super, buf, &why);
}

/* Return false if the tool would refuse the image, as it does with damaged metadata. */
static bool image_read(struct image *im)
{
	static const struct raftblk_payload_ops no_payloads;
	static u8 buf[64 << 10];
	const struct raftblk_meta_reader meta = { block_read, &im->disk, buf };
	const struct raftblk_reader ring = { ring_read, &im->disk, buf, sizeof(buf), NULL };
	struct raftblk_recovered out;
	const char *why;

	if ((!super_read(&im->disk, 0, buf) && !super_read(&im->disk, 1, buf)) ||
	    raftblk_slots_read(&found.vote, &found.ckpt, found.super.uuid, &meta, &why))
		return false;
	assert(found.super.max_entries <= ARRAY_SIZE(found.table));
	memset(found.table, 0, found.super.max_entries * sizeof(found.table[0]));
	found.trail = (struct raftblk_config_trail){ .newest = found.ckpt.applied.config };
	raftblk_log_init(&found.log, &found.super, &no_payloads, found.table);
	if (raftblk_log_recover(&found.log, &found.ckpt, &found.vote, &ring,
				raftblk_config_trail_note, &found.trail, &out))
		sim_fail("the log on an image of node %u cannot be read: %s", im->id, out.why);
	found.facts = (struct raftblk_snapshot_facts){
		.last = raftblk_log_point(&found.log, found.log.last),
		.ckpt = &found.ckpt,
		.proof = out.proof,
		.config = &found.trail.newest,
		.node_id = found.super.node_id,
	};
	return true;
}

/* The table of writers at the end of the log. */
static void writers_read(struct raftblk_writers *t)
{
	raftblk_writers_load(t, &found.ckpt.applied);
	for (u64 i = found.ckpt.applied.index + 1; i <= found.log.last; i++)
		raftblk_writers_step(t, raftblk_log_look(&found.log, i), i);
}

/* ---- judging ---- */

static const u8 zeros[SECTOR];

/* What a member would have in this sector that starts from the image, and applies its whole log. */
static const u8 *sector_of(const struct image *im, u64 sector)
{
	const struct raftblk_super *s = &found.super;

	for (u64 i = found.log.last; i > found.ckpt.applied.index; i--) {
		const struct raftblk_entry *e = raftblk_log_look(&found.log, i);
		u64 pos = e->pos + sector - e->sector;

		if (raftblk_entry_is_data(e) && raftblk_entry_overlaps(e, sector, 1))
			return !e->bytes ? zeros :
			       im->disk.data + (s->ring_start + pos % s->ring_sectors) * SECTOR;
	}
	return im->disk.data + (s->data_start + sector) * SECTOR;
}

static void check_data(const struct image *im, const struct shot *shot)
{
	u8 want[SECTOR];

	for (u64 s = 0; s < grow_size_at(shot->group, shot->end.index); s++) {
		u64 id = order_value(shot->group, s, shot->end.index);

		if (id)
			oracle_fill(id, s, 1, want);
		if (memcmp(sector_of(im, s), id ? want : zeros, SECTOR))
			sim_fail("a snapshot of node %u/%u counts, and its sector %llu is not as after entry %llu",
				 shot->group, im->id, (unsigned long long)s,
				 (unsigned long long)shot->end.index);
	}
}

static bool same_config(const struct raftblk_config *a, const struct raftblk_config *b)
{
	struct raftblk_disk_config da, db;

	raftblk_config_encode(a, &da);
	raftblk_config_encode(b, &db);
	return !memcmp(&da, &db, sizeof(da));
}

void image_judge(struct image *im, const struct shot *shot)
{
	struct raftblk_writers writers;

	im->counts = image_read(im) && raftblk_snapshot_counts(&found.facts, shot->end);
	im->counts ? COUNT(images_counted) : COUNT(images_refused);
	trace("node %u/%u: its image %s", shot->group, im->id, im->counts ? "counts" : "is void");
	if (!im->counts)
		return;
	check_data(im, shot);
	writers_read(&writers);
	writers_check(im->of, &writers, shot->end.index);
	if (!same_config(found.facts.config, &shot->config))
		LOST("a snapshot of node %u/%u counts, and has other members than the leader had",
		     shot->group, im->id);
}

/* ---- founding ---- */

static void identity_write(struct node *n)
{
	u8 buf[RAFTBLK_META_BYTES];

	memcpy(found.super.uuid, sim.uuid[n->group], sizeof(found.super.uuid));
	for (u32 i = 0; i < 2; i++) {
		u64 vote = ++found.vote.generation, ckpt = ++found.ckpt.generation;

		raftblk_vote_encode(&found.vote, found.super.uuid, buf);
		disk_format(&n->disk, RAFTBLK_VOTE_SECTOR(vote), buf, RAFTBLK_VOTE_BYTES);
		raftblk_ckpt_encode(&found.ckpt, found.super.uuid, buf);
		disk_format(&n->disk, RAFTBLK_CKPT_SECTOR(ckpt), buf, sizeof(buf));
		disk_format(&n->disk, RAFTBLK_SECTIONS_SECTOR(ckpt),
			    found.ckpt.applied.sections.list, raftblk_ckpt_list_bytes(&found.ckpt));
		raftblk_super_encode(&found.super, buf);
		disk_format(&n->disk, RAFTBLK_SUPER_SECTOR(i), buf, sizeof(buf));
	}
	n->super = found.super;
}

static void appended_write(struct node *n)
{
	struct raftblk_log *log = &found.log;
	u8 header[RAFTBLK_RECORD_HEADER_MAX];
	struct raftblk_log_write *w;

	while ((w = raftblk_log_next_write(log))) {
		memset(header, 0, sizeof(header));
		raftblk_log_encode(log, w, header);
		for (u32 i = 0; i < w->header_bytes / SECTOR; i++)
			disk_format(&n->disk,
				    found.super.ring_start + raftblk_log_sector(log, w->pos + i),
				    header + i * SECTOR, SECTOR);
		raftblk_log_written(log, w->id);
	}
}

/* As ring_forget_writers().  Now and then the log has room for only some entries, or for none. */
static void forget_writers(struct node *n)
{
	u32 room = chance(200) ? rnd(3) : RAFTBLK_USER_ROWS;
	struct raftblk_log *log = &found.log;
	struct raftblk_writers t;

	writers_read(&t);
	for (; t.stored && t.nr && room; room--) {
		struct raftblk_entry e = raftblk_forget_entry(&t);

		e.term = found.facts.last.term;
		if (raftblk_log_append(log, &e))
			break;
		check_appended(n, log->last, &e);
		raftblk_writers_step(&t, &e, log->last);
	}
	if (t.stored && !t.nr && t.owner.node)
		LOST("node %u: has forgotten all writers, and still has an owner", n->id);
	appended_write(n);
}

void image_found(struct image *im, const u32 *machine, u32 nr)
{
	struct node *n = im->of;

	if (!image_read(im) || raftblk_ckpt_founder(&found.ckpt, &found.facts, machine, nr))
		sim_fail("a snapshot of node %u counts, and cannot found a clone", im->id);
	disk_flush_now(&n->disk);
	disk_format(&n->disk, 0, im->disk.data, im->disk.sectors * SECTOR);
	memcpy(n->disk.bad, im->disk.bad, im->disk.sectors);
	/* The member may have stood for election before its disk was copied. */
	if (chance(200)) {
		found.vote.term += rnd_range(1, 3);
		found.vote.voted_for = im->id;
	}
	identity_write(n);
	forget_writers(n);
}
