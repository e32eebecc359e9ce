// SPDX-License-Identifier: GPL-2.0
/* Superblock, vote slots and checkpoint slots. */
#include "../base/crc.h"
#include "entry.h"
#include "meta.h"
#include "places.h"
#include "vmap.h"

static_assert(sizeof(struct raftblk_disk_super) == RAFTBLK_META_BYTES, "superblock");
static_assert(sizeof(struct raftblk_disk_vote) == RAFTBLK_VOTE_BYTES, "vote slot");
static_assert(sizeof(struct raftblk_disk_ckpt) == RAFTBLK_META_BYTES, "checkpoint slot");

bool raftblk_super_is_log_of(const struct raftblk_super *log, const struct raftblk_super *s)
{
	return raftblk_super_is_log(log) && raftblk_super_log_is_apart(s) &&
	       !raftblk_super_is_log(s) &&
	       !memcmp(log->incarnation, s->other, sizeof(s->other)) &&
	       !memcmp(log->other, s->incarnation, sizeof(s->incarnation)) &&
	       log->starts >= s->starts;
}

u64 raftblk_super_offers(const struct raftblk_super *s)
{
	bool room = s->ring_start >= RAFTBLK_SECTIONS_END &&
		    (!s->data_sectors || min(s->vmap_start, s->data_start) >= RAFTBLK_SECTIONS_END);

	if (!room)
		return 0;
	if (raftblk_super_in_pool(s))
		return RAFTBLK_POOLED_FEATURES;
	return s->shard ? RAFTBLK_SHARD_FEATURES : RAFTBLK_FEATURES;
}

static bool super_is_whole(const struct raftblk_disk_super *d)
{
	return le64_to_cpu(d->magic) == RAFTBLK_SUPER_MAGIC && le32_to_cpu(d->crc) == crc_of(d);
}

int raftblk_super_set(void *buf, u32 field, u64 value)
{
	struct raftblk_disk_super *d = buf;

	if (!super_is_whole(d))
		return -EBADMSG;
	*(__le64 *)((u8 *)buf + field) = cpu_to_le64(value);
	d->crc = cpu_to_le32(crc_of(d));
	return 0;
}

int raftblk_super_mark(void *buf, u64 features)
{
	struct raftblk_disk_super *d = buf;

	if (!super_is_whole(d))
		return -EBADMSG;
	d->incompat |= cpu_to_le64(features);
	d->release = cpu_to_le32(raftblk_features_release(le64_to_cpu(d->incompat)));
	d->crc = cpu_to_le32(crc_of(d));
	return 0;
}

int raftblk_super_set_private_key(void *buf, const u8 *key)
{
	struct raftblk_disk_super *d = buf;

	if (!super_is_whole(d))
		return -EBADMSG;
	memcpy(d->private_key, key, sizeof(d->private_key));
	d->crc = cpu_to_le32(crc_of(d));
	return 0;
}

void raftblk_super_agree(struct raftblk_super *s, const void *buf)
{
	const struct raftblk_disk_super *d = buf;

	if (super_is_whole(d))
		s->incompat &= le64_to_cpu(d->incompat) | ~RAFTBLK_FEATURE_BITS;
}

u64 raftblk_super_room(const struct raftblk_super *s, u64 sectors)
{
	u64 end = sectors - min_t(u64, sectors, RAFTBLK_TAIL_SECTORS);

	if (s->ring_start > s->data_start && !raftblk_super_log_is_apart(s))
		end = min(end, s->ring_start);
	/*
	 * Keep the present size if the data area already ends above the limit.  Keep it also if the
	 * version map comes after the data area, because the map may have no room to grow.
	 */
	if (s->vmap_start > s->data_start || end < s->data_start + s->data_sectors)
		return s->data_sectors;
	end = min(end - s->data_start, raftblk_vmap_reach(s));
	return max(round_down(end, s->block_size / 512), s->data_sectors);
}

/* Is the text printable, without spaces, and padded with NULs? */
static bool text_ok(const u8 *text, u32 size)
{
	u32 len = strnlen((const char *)text, size);
	u32 i;

	if (len == size)
		return false;
	for (i = 0; i < len; i++)
		if (text[i] <= ' ' || text[i] > '~')
			return false;
	for (; i < size; i++)
		if (text[i])
			return false;
	return true;
}

/* A name must not have a slash, because sysfs uses it as a file name. */
bool raftblk_name_ok(const u8 *name)
{
	return name[0] && text_ok(name, RAFTBLK_NAME_LEN) && !strchr((const char *)name, '/');
}

static bool area_ok(u64 start, u64 sectors)
{
	return start >= RAFTBLK_META_SECTORS && sectors <= RAFTBLK_SECTOR_MAX &&
	       start <= RAFTBLK_SECTOR_MAX - sectors;
}

static const char *check_ring(const struct raftblk_super *s)
{
	u32 align = s->log_align / 512;

	if (!is_power_of_2(s->log_align) || s->log_align < 512 ||
	    s->log_align > RAFTBLK_RECORD_HEADER_MAX)
		return "the superblock is damaged: the log alignment is not 512, 1024, 2048 or 4096 bytes";
	if (!area_ok(s->ring_start, s->ring_sectors))
		return "the superblock is damaged: the log is outside the device or overlaps the metadata";
	if (s->ring_sectors < RAFTBLK_RING_SECTORS_MIN)
		return "the superblock is damaged: the log is too small";
	/* Records are aligned by position, so the ring must also be aligned on the device. */
	if ((s->ring_start | s->ring_sectors) & (align - 1))
		return "the superblock is damaged: the log is not aligned";
	if (!is_power_of_2(s->max_entries) || s->max_entries < RAFTBLK_ENTRIES_MIN ||
	    s->max_entries > RAFTBLK_ENTRIES_MAX)
		return "the superblock is damaged: bad number of log entries";
	return NULL;
}

static bool areas_overlap(u64 a, u64 a_sectors, u64 b, u64 b_sectors)
{
	return a < b + b_sectors && b < a + a_sectors;
}

static bool overlaps_ring(const struct raftblk_super *s, u64 start, u64 sectors)
{
	return !raftblk_super_log_is_apart(s) &&
	       areas_overlap(start, sectors, s->ring_start, s->ring_sectors);
}

static const char *check_data(const struct raftblk_super *s)
{
	u32 block = s->block_size / 512;

	if (s->block_size != 512 && s->block_size != 4096)
		return "the superblock is damaged: block size is neither 512 nor 4096";
	if (!is_power_of_2(s->extent_sectors) || s->extent_sectors < 8 ||
	    s->extent_sectors > RAFTBLK_EXTENT_SECTORS_MAX)
		return "the superblock is damaged: bad extent size";
	if (!s->volume_sectors || s->volume_sectors > RAFTBLK_SECTOR_MAX ||
	    s->volume_sectors & (block - 1))
		return "the superblock is damaged: bad volume size";
	if (!s->data_sectors)	/* a witness */
		return NULL;
	if (!area_ok(s->data_start, s->data_sectors))
		return "the superblock is damaged: the data area is outside the device or overlaps the metadata";
	if (s->data_start & (block - 1))
		return "the superblock is damaged: the data area is not aligned";
	if (s->volume_sectors > s->data_sectors)
		return "the superblock is damaged: the volume is larger than the data area";
	if (overlaps_ring(s, s->data_start, s->data_sectors))
		return "the superblock is damaged: the log and the data area overlap";
	return NULL;
}

static const char *check_vmap(const struct raftblk_super *s)
{
	u64 sectors;

	if (!s->data_sectors)	/* a witness */
		return NULL;
	sectors = raftblk_vmap_sectors(s);
	if (!area_ok(s->vmap_start, sectors) || s->vmap_start & (RAFTBLK_META_BYTES / 512 - 1))
		return "the superblock is damaged: the version map is outside the device or is not aligned";
	if (overlaps_ring(s, s->vmap_start, sectors) ||
	    areas_overlap(s->vmap_start, sectors, s->data_start, s->data_sectors))
		return "the superblock is damaged: the version map overlaps the log or the data area";
	return NULL;
}

static bool shards_ok(const struct raftblk_super *s)
{
	if (!(s->incompat & RAFTBLK_SHARDED))
		return true;
	return s->shards && s->shards <= RAFTBLK_MAX_SHARDS && s->shard <= s->shards &&
	       s->copies && s->copies <= RAFTBLK_MEMBERS_LIMIT && s->data_sectors &&
	       s->incompat & RAFTBLK_FEATURE_CLIENTS &&
	       (s->shard || raftblk_shard_sectors_ok(s->shards, s->shard_sectors));
}

static bool pool_ok(const struct raftblk_super *s)
{
	if (!(s->incompat & RAFTBLK_POOLED))
		return true;
	return !(s->incompat & RAFTBLK_SHARDED) && s->incompat & RAFTBLK_FEATURE_CLIENTS &&
	       (s->data_sectors || (s->copies && s->incompat & RAFTBLK_FEATURE_WITNESSES)) &&
	       s->copies <= RAFTBLK_MEMBERS_LIMIT && !s->copies == raftblk_super_is_pool(s);
}

/* A block of 4 KiB must be in one piece on the device. */
static bool adopted_ok(const struct raftblk_super *s)
{
	if (!(s->incompat & RAFTBLK_ADOPTED))
		return true;
	return s->adopted_sectors && s->adopted_sectors <= s->data_sectors &&
	       !((s->adopted_sectors | s->data_start) & (RAFTBLK_META_BYTES / 512 - 1)) &&
	       !(s->incompat & (RAFTBLK_WRITES_ONCE | RAFTBLK_SHARDED));
}

static const char *check_super(const struct raftblk_super *s)
{
	if (!s->node_id)
		return "the superblock is damaged: the node id is 0";
	if (raftblk_super_is_log(s) && !raftblk_super_log_is_apart(s))
		return "the superblock is damaged: a log device does not say whose log it has";
	if (s->minor != 0xffffffffU && s->minor >= 1U << 20)
		return "the superblock is damaged: bad minor number";
	if (!shards_ok(s))
		return "the superblock is damaged: bad number or size of shards";
	if (!pool_ok(s))
		return "the superblock is damaged: it is neither a pool's root nor one of its volumes";
	if (!adopted_ok(s))
		return "the superblock is damaged: bad size of the adopted data";
	if (raftblk_super_features(s) & ~raftblk_super_offers(s))
		return "the superblock is damaged: there is no room for the sections";
	return check_ring(s) ?: check_data(s) ?: check_vmap(s) ?: raftblk_places_check(s);
}

static void super_from_disk(struct raftblk_super *s, const struct raftblk_disk_super *d)
{
	memset(s, 0, sizeof(*s));
	memcpy(s->uuid, d->uuid, sizeof(s->uuid));
	memcpy(s->incarnation, d->incarnation, sizeof(s->incarnation));
	memcpy(s->secrets.first, d->key, sizeof(d->key));
	memcpy(s->secrets.private_key, d->private_key, sizeof(d->private_key));
	s->secrets.keys = d->first_keys;
	memcpy(s->name, d->name, sizeof(s->name));
	s->compat = le64_to_cpu(d->compat);
	s->incompat = le64_to_cpu(d->incompat);
	s->node_id = le32_to_cpu(d->node_id);
	s->block_size = le32_to_cpu(d->block_size);
	s->ring_start = le64_to_cpu(d->ring_start);
	s->ring_sectors = le64_to_cpu(d->ring_sectors);
	s->data_start = le64_to_cpu(d->data_start);
	s->data_sectors = le64_to_cpu(d->data_sectors);
	s->volume_sectors = le64_to_cpu(d->volume_sectors);
	s->log_align = le32_to_cpu(d->log_align);
	s->max_entries = le32_to_cpu(d->max_entries);
	s->extent_sectors = le32_to_cpu(d->extent_sectors);
	s->minor = le32_to_cpu(d->minor);
	s->vmap_start = le64_to_cpu(d->vmap_start);
	s->home.system = le64_to_cpu(d->home_system);
	s->home.board = le64_to_cpu(d->home_board);
	s->home.device = le64_to_cpu(d->home_device);
	memcpy(s->other, d->other, sizeof(s->other));
	memcpy(s->other_path, d->other_path, sizeof(s->other_path));
	s->starts = le64_to_cpu(d->starts);
	if (raftblk_super_writes_once(s)) {
		s->once.unit_sectors = le32_to_cpu(d->unit_sectors);
		s->once.spare_slots = le32_to_cpu(d->spare_slots);
		s->once.spare_start = le64_to_cpu(d->spare_start);
		s->once.places_start = le64_to_cpu(d->places_start);
		s->once.places_blocks = le32_to_cpu(d->places_blocks);
	}
	if (s->incompat & RAFTBLK_ADOPTED)
		s->adopted_sectors = le64_to_cpu(d->adopted_sectors);
	if (s->incompat & RAFTBLK_POOLED) {
		memcpy(s->pool, d->pool, sizeof(s->pool));
		s->copies = d->copies;
	}
	if (!(s->incompat & RAFTBLK_SHARDED))
		return;
	s->shards = d->shards;
	s->copies = d->copies;
	s->shard = d->shard;
	s->shard_sectors = le64_to_cpu(d->shard_sectors);
}

int raftblk_super_decode(struct raftblk_super *s, const void *buf, const char **why)
{
	const struct raftblk_disk_super *d = buf;

	*why = "not a raftblk superblock";
	if (le64_to_cpu(d->magic) != RAFTBLK_SUPER_MAGIC)
		return -ENODATA;
	*why = "the superblock is damaged: checksum mismatch";
	if (le32_to_cpu(d->crc) != crc_of(d))
		return -EBADMSG;
	*why = "the superblock has an unknown format version; a newer version of raftblk has written it; install that one";
	if (le32_to_cpu(d->version) != RAFTBLK_FORMAT_VERSION)
		return -EOPNOTSUPP;
	*why = "the superblock needs a feature that this version of raftblk does not have; install a newer one";
	if (le64_to_cpu(d->incompat) & ~RAFTBLK_INCOMPAT_KNOWN)
		return -EOPNOTSUPP;
	*why = "the superblock is damaged: bad volume name";
	if (!raftblk_name_ok(d->name))
		return -EBADMSG;
	*why = "the superblock is damaged: bad path of the member's other device (log or data)";
	if (!text_ok(d->other_path, sizeof(d->other_path)))
		return -EBADMSG;
	super_from_disk(s, d);
	*why = "the superblock is damaged: bad listen address";
	if (raftblk_addr_decode(&s->listen, d->listen_family, d->listen_port, d->listen_addr))
		return -EBADMSG;
	*why = check_super(s);
	return *why ? -EBADMSG : 0;
}

const char *raftblk_super_needs(const void *buf, char *text)
{
	const struct raftblk_disk_super *d = buf;
	u64 unknown = le64_to_cpu(d->incompat) & ~RAFTBLK_INCOMPAT_KNOWN;
	u32 version = le32_to_cpu(d->version), release = le32_to_cpu(d->release);

	if (version != RAFTBLK_FORMAT_VERSION)
		snprintf(text, RAFTBLK_NEEDS_TEXT, "a newer version of raftblk has written this disk, in format version %u; install that version",
			 version);
	else if (unknown == RAFTBLK_CONVERTING)
		snprintf(text, RAFTBLK_NEEDS_TEXT, "the conversion of this disk was interrupted; run 'raftblk convert' again");
	else if (unknown == RAFTBLK_RETIRED)
		snprintf(text, RAFTBLK_NEEDS_TEXT, "'raftblk release' or 'raftblk join --adopt' was interrupted on this disk; run that command again");
	else if (release > raftblk_features_release(RAFTBLK_FEATURES))
		snprintf(text, RAFTBLK_NEEDS_TEXT, "this disk needs a feature (0x%llx) of raftblk " RAFTBLK_RELEASE_FORMAT "; install that release or a newer one",
			 (unsigned long long)unknown, RAFTBLK_RELEASE_PARTS(release));
	else
		snprintf(text, RAFTBLK_NEEDS_TEXT, "this disk needs a feature (0x%llx) that this version of raftblk does not have; install a newer one",
			 (unsigned long long)unknown);
	return text;
}

void raftblk_vote_encode(const struct raftblk_vote *v, const u8 *uuid, void *buf)
{
	struct raftblk_disk_vote *d = buf;

	memset(d, 0, sizeof(*d));
	d->magic = cpu_to_le32(RAFTBLK_VOTE_MAGIC);
	memcpy(d->uuid, uuid, sizeof(d->uuid));
	d->generation = cpu_to_le64(v->generation);
	d->term = cpu_to_le64(v->term);
	d->voted_for = cpu_to_le32(v->voted_for);
	d->durable_index = cpu_to_le64(v->durable.index);
	d->durable_pos = cpu_to_le64(v->durable_pos);
	d->durable_term = cpu_to_le64(v->durable.term);
	d->crc = cpu_to_le32(crc_of(d));
}

static bool point_ok(struct raftblk_point p)
{
	return p.index <= RAFTBLK_INDEX_MAX && p.term <= RAFTBLK_INDEX_MAX;
}

int raftblk_vote_decode(struct raftblk_vote *v, const u8 *uuid, const void *buf)
{
	const struct raftblk_disk_vote *d = buf;

	if (le32_to_cpu(d->magic) != RAFTBLK_VOTE_MAGIC || le32_to_cpu(d->crc) != crc_of(d) ||
	    memcmp(d->uuid, uuid, sizeof(d->uuid)))
		return -EBADMSG;
	memset(v, 0, sizeof(*v));
	v->generation = le64_to_cpu(d->generation);
	v->term = le64_to_cpu(d->term);
	v->voted_for = le32_to_cpu(d->voted_for);
	v->durable.index = le64_to_cpu(d->durable_index);
	v->durable_pos = le64_to_cpu(d->durable_pos);
	v->durable.term = le64_to_cpu(d->durable_term);
	return v->generation > RAFTBLK_INDEX_MAX || v->term > RAFTBLK_INDEX_MAX ||
	       v->durable_pos > RAFTBLK_POS_MAX || !point_ok(v->durable) ? -EBADMSG : 0;
}

static void promises_encode(const struct raftblk_promise *p, struct raftblk_disk_promise *d)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		d[i].id = cpu_to_le32(p[i].id);
		d[i].life = cpu_to_le64(p[i].life);
		d[i].term = cpu_to_le64(p[i].term);
		d[i].ack_term = cpu_to_le64(p[i].ack_term);
		d[i].index = cpu_to_le64(p[i].index);
		d[i].log_term = cpu_to_le64(p[i].log_term);
	}
}

static void promises_decode(struct raftblk_promise *p, const struct raftblk_disk_promise *d)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		p[i].id = le32_to_cpu(d[i].id);
		p[i].life = le64_to_cpu(d[i].life);
		p[i].term = le64_to_cpu(d[i].term);
		p[i].ack_term = le64_to_cpu(d[i].ack_term);
		p[i].index = le64_to_cpu(d[i].index);
		p[i].log_term = le64_to_cpu(d[i].log_term);
	}
}

static bool promises_ok(const struct raftblk_promise *p)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++)
		if (p[i].term > RAFTBLK_INDEX_MAX || p[i].ack_term > RAFTBLK_INDEX_MAX ||
		    p[i].index > RAFTBLK_INDEX_MAX || p[i].log_term > p[i].ack_term)
			return false;
	return true;
}

static void lost_encode(const struct raftblk_lost *l, struct raftblk_disk_lost *d)
{
	u32 i;

	for (i = 0; i < l->nr; i++) {
		d[i].chunk = cpu_to_le64(l->at[i].chunk);
		d[i].blocks = cpu_to_le64(l->at[i].blocks);
		d[i].stale = cpu_to_le64(l->at[i].stale);
		d[i].index = cpu_to_le64(l->at[i].index);
	}
}

static bool lost_decode(struct raftblk_lost *l, const struct raftblk_disk_lost *d)
{
	struct raftblk_lost_chunk *c;

	for (l->nr = 0; l->nr < RAFTBLK_LOST_CHUNKS && d[l->nr].blocks; l->nr++) {
		c = &l->at[l->nr];
		c->chunk = le64_to_cpu(d[l->nr].chunk);
		c->blocks = le64_to_cpu(d[l->nr].blocks);
		c->stale = le64_to_cpu(d[l->nr].stale);
		c->index = le64_to_cpu(d[l->nr].index);
		if (c->chunk > RAFTBLK_SECTOR_MAX || c->stale & ~c->blocks ||
		    c->index > RAFTBLK_INDEX_MAX)
			return false;
	}
	return true;
}

void raftblk_ckpt_encode(const struct raftblk_ckpt *c, const u8 *uuid, void *buf)
{
	struct raftblk_disk_ckpt *d = buf;
	u32 i;

	memset(d, 0, sizeof(*d));
	d->magic = cpu_to_le32(RAFTBLK_CKPT_MAGIC);
	memcpy(d->uuid, uuid, sizeof(d->uuid));
	d->generation = cpu_to_le64(c->generation);
	d->applied_index = cpu_to_le64(c->applied.index);
	d->applied_term = cpu_to_le64(c->applied.term);
	d->replay_pos = cpu_to_le64(c->replay_pos);
	d->retain_pos = cpu_to_le64(c->retain_pos);
	d->replay_prev_crc = cpu_to_le32(c->replay_prev_crc);
	d->retain_prev_crc = cpu_to_le32(c->retain_prev_crc);
	d->durable_index = cpu_to_le64(c->durable.index);
	d->durable_pos = cpu_to_le64(c->durable_pos);
	d->durable_term = cpu_to_le64(c->durable.term);
	d->proof_index = cpu_to_le64(c->proof.index);
	d->owner_node = cpu_to_le32(c->applied.owner.node);
	d->flags = cpu_to_le32(c->flags);
	d->owner_token = cpu_to_le64(c->applied.owner.token);
	d->volume_sectors = cpu_to_le64(c->applied.volume_sectors);
	d->config_index = cpu_to_le64(c->applied.config.index);
	d->boundary_index = cpu_to_le64(c->boundary.index);
	d->boundary_term = cpu_to_le64(c->boundary.term);
	d->tag_index = cpu_to_le64(c->tag_index);
	for (i = 0; i < RAFTBLK_TODO_RANGES; i++) {
		d->todo[i].from = cpu_to_le64(c->todo[i].from);
		d->todo[i].to = cpu_to_le64(c->todo[i].to);
		d->todo[i].above = cpu_to_le64(c->todo[i].above);
	}
	raftblk_config_encode(&c->applied.config, &d->config);
	promises_encode(c->promise, d->promise);
	lost_encode(&c->lost, d->lost);
	d->heard_at = cpu_to_le64(c->heard_at);
	d->proof_term = cpu_to_le64(c->proof.term);
	d->places_version = cpu_to_le64(c->places_version);
	d->places_sum = cpu_to_le64(c->places_sum);
	d->sections_bytes = cpu_to_le32(c->applied.sections.bytes);
	d->sections_crc = cpu_to_le32(c->applied.sections.crc);
	d->crc = cpu_to_le32(crc_of(d));
}

/*
 * Are the fields for catch-up valid?  They must be 0 unless the member is catching up.  The log of
 * such a member begins after entry @boundary, and everything before counts as applied.  A member
 * that has joined with data of its own may have no boundary.
 */
static bool ckpt_catchup_ok(const struct raftblk_ckpt *c)
{
	u32 i;

	if (!(c->flags & RAFTBLK_CKPT_F_INCOMPLETE))
		return !c->boundary.index && !c->boundary.term && !c->tag_index && !c->todo[0].to;
	for (i = 0; i < RAFTBLK_TODO_RANGES && c->todo[i].to; i++) {
		bool unknown = !i && c->todo[i].above == RAFTBLK_ABOVE_UNKNOWN;

		if (c->todo[i].from >= c->todo[i].to ||
		    (!unknown && c->todo[i].above >= c->boundary.index))
			return false;
	}
	if (!c->boundary.index)
		return !c->boundary.term && c->tag_index;
	return c->boundary.term && c->boundary.index <= c->applied.index &&
	       c->boundary.term <= c->applied.term;
}

int raftblk_ckpt_decode(struct raftblk_ckpt *c, const u8 *uuid, const void *buf)
{
	const struct raftblk_disk_ckpt *d = buf;
	u32 i;

	if (le32_to_cpu(d->magic) != RAFTBLK_CKPT_MAGIC || le32_to_cpu(d->crc) != crc_of(d) ||
	    memcmp(d->uuid, uuid, sizeof(d->uuid)))
		return -EBADMSG;
	memset(c, 0, sizeof(*c));
	c->generation = le64_to_cpu(d->generation);
	c->applied.index = le64_to_cpu(d->applied_index);
	c->applied.term = le64_to_cpu(d->applied_term);
	c->replay_pos = le64_to_cpu(d->replay_pos);
	c->retain_pos = le64_to_cpu(d->retain_pos);
	c->replay_prev_crc = le32_to_cpu(d->replay_prev_crc);
	c->retain_prev_crc = le32_to_cpu(d->retain_prev_crc);
	c->durable.index = le64_to_cpu(d->durable_index);
	c->durable_pos = le64_to_cpu(d->durable_pos);
	c->durable.term = le64_to_cpu(d->durable_term);
	c->proof.index = le64_to_cpu(d->proof_index);
	c->applied.owner.node = le32_to_cpu(d->owner_node);
	c->flags = le32_to_cpu(d->flags);
	c->applied.owner.token = le64_to_cpu(d->owner_token);
	c->applied.volume_sectors = le64_to_cpu(d->volume_sectors);
	c->boundary.index = le64_to_cpu(d->boundary_index);
	c->boundary.term = le64_to_cpu(d->boundary_term);
	c->tag_index = le64_to_cpu(d->tag_index);
	for (i = 0; i < RAFTBLK_TODO_RANGES; i++) {
		c->todo[i].from = le64_to_cpu(d->todo[i].from);
		c->todo[i].to = le64_to_cpu(d->todo[i].to);
		c->todo[i].above = le64_to_cpu(d->todo[i].above);
	}
	c->heard_at = le64_to_cpu(d->heard_at);
	c->proof.term = le64_to_cpu(d->proof_term);
	c->places_version = le64_to_cpu(d->places_version);
	c->places_sum = le64_to_cpu(d->places_sum);
	promises_decode(c->promise, d->promise);
	if (!ckpt_catchup_ok(c) || !promises_ok(c->promise) || !lost_decode(&c->lost, d->lost) ||
	    c->durable_pos > RAFTBLK_POS_MAX || !point_ok(c->durable) || !point_ok(c->proof))
		return -EBADMSG;
	if (c->retain_pos > c->replay_pos || c->replay_pos > RAFTBLK_POS_MAX ||
	    !c->applied.index != !c->applied.term ||
	    c->generation > RAFTBLK_INDEX_MAX || c->applied.index > RAFTBLK_INDEX_MAX ||
	    c->applied.term > RAFTBLK_INDEX_MAX || (c->proof.term && !c->proof.index) ||
	    c->applied.owner.token > RAFTBLK_INDEX_MAX)
		return -EBADMSG;
	if (raftblk_config_decode(&c->applied.config, &d->config))
		return -EBADMSG;
	c->applied.config.index = le64_to_cpu(d->config_index);
	c->applied.sections.bytes = le32_to_cpu(d->sections_bytes);
	c->applied.sections.crc = le32_to_cpu(d->sections_crc);
	return c->applied.sections.bytes > RAFTBLK_SECTIONS_BYTES ? -EBADMSG : 0;
}
