// SPDX-License-Identifier: GPL-2.0
/*
 * The oracle: what clients may see from the outside.
 *
 * Each write has an id and stores it in every sector, so a read shows which write it saw.
 * A write takes effect at one moment between its start and its end.  A write that failed,
 * or whose machine died, may take effect at any time until another owner is accepted; after
 * that it has either happened or never will.  A read is wrong if the write that it saw had
 * ended before another one began that was complete before the read began.
 *
 * A write that was seen in one sector must be there completely: from then on it counts as
 * complete in all its sectors.
 *
 * In two thirds of the seeds, each sector ends with its own CRC.  Then all payloads of one length
 * have the same CRC, and only the hashes in the log show that one is torn.
 *
 * All blocks of zeros look the same, whoever wrote them: they have value 0.
 */
#include "sim.h"

struct write {
	const struct node *via;
	u64 sector;
	u64 session;
	u64 start;
	u64 end;
	u32 nsect;
	bool zero;
	bool own_crc;
	bool proposed;
	bool counted;		/* it is included in the floors of its sectors */
};

struct zeros {
	u32 open;		/* zeroings that have not ended */
	u64 end;		/* newest end of the others */
};

static struct write *writes;
static u64 nr_writes, room;
static u64 *open_ids;		/* writes that have not ended */
static u64 nr_open, open_room;
static struct sight *sights;
static struct zeros *zeros;
static u8 *model;

/* The three arrays have the sectors of one group after the other. */
static u64 place(u32 group, u64 sector)
{
	return group * sim.set.volume_max + sector;
}

void oracle_init(void)
{
	sights = calloc(place(BORROWERS + 1, 0), sizeof(*sights));
	zeros = calloc(place(BORROWERS + 1, 0), sizeof(*zeros));
	model = calloc(place(BORROWERS + 1, 0), SECTOR);
	assert(sights && zeros && model);
}

const u8 *oracle_model(u32 group)
{
	return model + place(group, 0) * SECTOR;
}

static struct write *write_by_id(u64 id)
{
	assert(id && id <= nr_writes);
	return &writes[id - 1];
}

static void open_add(u64 id)
{
	if (nr_open == open_room) {
		open_room = open_room ? open_room * 2 : 64;
		open_ids = realloc(open_ids, open_room * sizeof(*open_ids));
		assert(open_ids);
	}
	open_ids[nr_open++] = id;
}

u64 oracle_write(const struct node *via, u64 session, u64 sector, u32 nsect, bool zero)
{
	struct write *w;
	u64 s;

	if (nr_writes == room) {
		room = room ? room * 2 : 1024;
		writes = realloc(writes, room * sizeof(*writes));
		assert(writes);
	}
	w = &writes[nr_writes++];
	*w = (struct write){ .via = via, .sector = sector, .session = session, .start = sim.now,
			     .end = NEVER, .nsect = nsect, .zero = zero };
	w->own_crc = sim.seed / 9 % 3 && upgrade_has_hashes(via->group);
	for (s = sector; zero && s < sector + nsect; s++)
		zeros[place(via->group, s)].open++;
	open_add(nr_writes);
	return nr_writes;
}

void oracle_fill(u64 id, u64 sector, u32 nsect, u8 *buf)
{
	u64 word[SECTOR / 8];
	__le32 crc;
	u32 i, j;

	for (i = 0; i < nsect; i++) {
		word[0] = id;
		word[1] = sector + i;
		for (j = 2; j < ARRAY_SIZE(word); j++)
			word[j] = (id * 0x9e3779b97f4a7c15ULL) ^ ((sector + i) << 32) ^ j;
		memcpy(buf + i * SECTOR, word, SECTOR);
		if (!write_by_id(id)->own_crc)
			continue;
		crc = cpu_to_le32(sim_crc(word, SECTOR - sizeof(crc)));
		memcpy(buf + (i + 1) * SECTOR - sizeof(crc), &crc, sizeof(crc));
	}
}

static void sight_add(struct sight *g, u64 value, u64 start)
{
	if (value == g->value) {
		g->floor = max(g->floor, start);
	} else if (start > g->floor) {
		g->floor2 = g->floor;
		g->floor = start;
		g->value = value;
	} else {
		g->floor2 = max(g->floor2, start);
	}
}

/* The write has taken effect: from now on nobody may read anything older. */
static void write_count(u64 id)
{
	struct write *w = write_by_id(id);
	u64 s;

	if (w->counted)
		return;
	w->counted = true;
	for (s = w->sector; s < w->sector + w->nsect; s++)
		sight_add(&sights[place(w->via->group, s)], w->zero ? 0 : id, w->start);
}

static void write_end(struct write *w)
{
	u64 s;

	if (w->end != NEVER)
		return;
	w->end = sim.now;
	for (s = w->sector; w->zero && s < w->sector + w->nsect; s++) {
		struct zeros *z = &zeros[place(w->via->group, s)];

		z->open--;
		z->end = max(z->end, sim.now);
	}
}

void oracle_write_done(u64 id, int status)
{
	if (status)
		return;
	write_end(write_by_id(id));
	write_count(id);
}

/* Sessions are numbered by their tokens.  Writes of earlier owners can no longer take effect. */
void oracle_new_owner(u32 group, u64 session)
{
	u64 i, keep = 0;

	for (i = 0; i < nr_open; i++) {
		struct write *w = write_by_id(open_ids[i]);

		if (w->session < session && (!sim.set.volumes || w->via->group == group))
			write_end(w);
		if (w->end == NEVER)
			open_ids[keep++] = open_ids[i];
	}
	nr_open = keep;
}

void oracle_read_begin(u32 group, u64 sector, u32 nsect, struct sight *sight)
{
	memcpy(sight, sights + place(group, sector), nsect * sizeof(*sight));
}

/* Return the id in a sector, whose content must be exactly what was written. */
static u64 sector_value(u32 group, u64 sector, const u8 *buf)
{
	static const u8 none[SECTOR];
	u8 want[SECTOR];
	struct write *w;
	u64 id;

	if (!memcmp(buf, none, SECTOR))
		return 0;
	memcpy(&id, buf, sizeof(id));
	if (!id || id > nr_writes)
		sim_fail("read of sector %llu returns garbage", (unsigned long long)sector);
	w = write_by_id(id);
	oracle_fill(id, sector, 1, want);
	if (w->zero || w->via->group != group || sector < w->sector || sector >= w->sector + w->nsect ||
	    memcmp(buf, want, SECTOR))
		sim_fail("read of sector %llu returns something that resembles write %llu",
			 (unsigned long long)sector, (unsigned long long)id);
	return id;
}

static void read_check(u64 s, const struct zeros *z, u64 value, const struct sight *g)
{
	u64 floor = g->value == value ? g->floor2 : g->floor;
	u64 end = z->open ? NEVER : z->end;

	if (value)
		end = write_by_id(value)->end;
	if (end < floor)
		sim_fail("stale read of sector %llu: write %llu was over at %llu.%06llu ms, but write %llu or another began later and was complete before the read",
			 (unsigned long long)s, (unsigned long long)value,
			 (unsigned long long)(end / MSEC), (unsigned long long)(end % MSEC),
			 (unsigned long long)g->value);
}

void oracle_read_done(u32 group, u64 invoked, u64 sector, u32 nsect, const struct sight *sight,
		      const u8 *buf)
{
	u32 i;

	for (i = 0; i < nsect; i++) {
		u64 value = sector_value(group, sector + i, buf + i * SECTOR);

		read_check(sector + i, &zeros[place(group, sector + i)], value, &sight[i]);
		if (value) {
			write_end(write_by_id(value));
			write_count(value);
		}
		sight_add(&sights[place(group, sector + i)], value, invoked);
	}
}

bool oracle_proposed(u64 id)
{
	struct write *w = write_by_id(id);
	bool before = w->proposed;

	w->proposed = true;
	return before;
}

/* Record the committed history, which every data area must match in the end. */
void oracle_commit(u32 group, const struct raftblk_entry *e, u64 id, u64 index)
{
	u8 *data = model + place(group, e->sector) * SECTOR;
	struct write *w;

	if (e->op == RAFTBLK_OP_DISCARD || e->op == RAFTBLK_OP_ZERO) {
		memset(data, 0, (size_t)e->nsect * SECTOR);
		return;
	}
	w = write_by_id(id);
	if (w->via->group != group || w->sector != e->sector || w->nsect != e->nsect)
		sim_fail("entry %llu does not match write %llu",
			 (unsigned long long)index, (unsigned long long)id);
	rights_check_write(w->via, w->session, id);
	oracle_fill(id, e->sector, e->nsect, data);
}

/* It is as if all that the group had after entry @index was written once more, just now. */
void oracle_rewind(u32 group, u64 index)
{
	oracle_new_owner(group, NEVER);
	for (u64 s = 0; s < sim.set.volume_max; s++) {
		u64 id = order_value(group, s, index), at = place(group, s);

		sights[at] = (struct sight){ .floor = sim.now + 1, .value = id };
		if (id)
			oracle_fill(id, s, 1, model + at * SECTOR);
		else
			memset(model + at * SECTOR, 0, SECTOR);
	}
}
