// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/text.h"
#include "qcow2.h"

#define MAGIC			0x514649fb
#define EXTENSION_FORMAT	0xe2792aca	/* of the backing file */
#define EXTENSION_BITMAPS	0x23852875
#define EXTENSION_LABEL		0x72626c6b	/* "rblk" */
#define EXTENSION_SNAPSHOT	0x7262736e	/* "rbsn" */
#define EXTENSION_NEEDS		0x72626e64	/* "rbnd" */
#define AUTOCLEAR_BITMAPS	1
#define BITMAP_TRACKS_WRITES	1

#define ENTRY_ZEROS		1ULL
#define ENTRY_USED_ONCE		(1ULL << 63)

#define ENTRIES			TABLE_CLUSTERS
#define REFCOUNTS		(CLUSTER_BYTES / 2)
#define REFCOUNT_ORDER		4
#define L1_CLUSTER		1
#define SECTORS_MAX		(1ULL << 42)	/* 2 PiB; QEMU takes no larger L1 table */

#define END_NAME		"raftblk-end-mark"
#define END_GRAIN_BITS		31	/* one entry of its table is then enough for 1 PiB */

struct header {
	__be32 magic;
	__be32 version;
	__be64 backing_offset;
	__be32 backing_length;
	__be32 cluster_bits;
	__be64 size;
	__be32 crypt_method;
	__be32 l1_entries;
	__be64 l1_offset;
	__be64 refcount_table_offset;
	__be32 refcount_table_clusters;
	__be32 nr_snapshots;
	__be64 snapshots_offset;
	__be64 incompatible;
	__be64 compatible;
	__be64 autoclear;
	__be32 refcount_order;
	__be32 header_length;
};

struct extension {
	__be32 type;
	__be32 length;
};

struct bitmaps {
	__be32 nr;
	__be32 reserved;
	__be64 directory_bytes;
	__be64 directory_offset;
};

/*
 * QEMU reads zeros behind the end of a file, so it would restore one that was cut off.  But it does
 * not open a file whose directory of bitmaps is zeros.  So an empty bitmap is the end mark.
 */
struct end_mark {
	__be64 table_offset;
	__be32 table_entries;
	__be32 flags;
	u8 type;
	u8 grain_bits;
	__be16 name_length;
	__be32 extra_length;
	char name[sizeof(END_NAME) - 1];
};

static_assert(sizeof(struct header) == 104 && sizeof(struct end_mark) == 40, "qcow2");

/* At which cluster of the file each part begins.  The header is in cluster 0. */
struct layout {
	u64 l1;
	u64 refcount_table;
	u64 refcounts;
	u64 l2;
	u64 data;
	u64 end_table;
	u64 end_mark;
	u64 clusters;
};

static union {
	u8 byte[CLUSTER_BYTES];
	__be16 refcount[REFCOUNTS];
	__be64 entry[ENTRIES];
} buf;

/* ---- the layout ---- */

u64 qcow2_count_stored(const struct qcow2 *q)
{
	u64 nr = 0;

	for (u64 table = 0; table < qcow2_tables(q); table++)
		for (u32 i = 0; q->table[table] && i < ENTRIES; i++)
			nr += q->table[table][i] == CLUSTER_STORED;
	return nr;
}

static struct layout lay_out(const struct qcow2 *q)
{
	struct layout at = { .l1 = L1_CLUSTER, .clusters = 1 };
	u64 tables = 0, stored = qcow2_count_stored(q), blocks;

	for (u64 i = 0; i < qcow2_tables(q); i++)
		tables += !!q->table[i];
	at.refcount_table = at.l1 + DIV_ROUND_UP(qcow2_tables(q), ENTRIES);
	/* The blocks of reference counts count themselves, too. */
	do {
		blocks = DIV_ROUND_UP(at.clusters, REFCOUNTS);
		at.refcounts = at.refcount_table + DIV_ROUND_UP(blocks, ENTRIES);
		at.l2 = at.refcounts + blocks;
		at.data = at.l2 + tables;
		at.end_table = at.data + stored;
		at.end_mark = at.end_table + 1;
		at.clusters = at.end_mark + 1;
	} while (blocks * REFCOUNTS < at.clusters);
	return at;
}

/* ---- writing ---- */

static __be64 offset_of(u64 cluster, u64 flags)
{
	return htobe64(cluster << CLUSTER_BITS | flags);
}

/* Write the buffer, and leave it blank. */
static int flush(struct sink *out)
{
	int ret = sink_write(out, &buf, sizeof(buf));

	memset(&buf, 0, sizeof(buf));
	return ret;
}

/* Set entry @i of a table that has @nr. */
static int put_entry(struct sink *out, u64 i, u64 nr, __be64 entry)
{
	buf.entry[i % ENTRIES] = entry;
	return (i + 1) % ENTRIES && i + 1 < nr ? EXIT_OK : flush(out);
}

static u32 put_extension(u32 at, u32 type, const void *data, u32 length)
{
	const struct extension e = { htobe32(type), htobe32(length) };

	memcpy(buf.byte + at, &e, sizeof(e));
	memcpy(buf.byte + at + sizeof(e), data, length);
	return at + sizeof(e) + DIV_ROUND_UP(length, 8) * 8;
}

/* Return where they end.  Releases 0.3 and 0.4 need this order, and read only 408 bytes. */
static u32 put_extensions(const struct qcow2 *q, const struct layout *at)
{
	const struct bitmaps bitmaps = {
		.nr = htobe32(1),
		.directory_bytes = htobe64(sizeof(struct end_mark)),
		.directory_offset = offset_of(at->end_mark, 0),
	};
	u32 end = sizeof(struct header);
	u8 label[LABEL_BYTES];

	label_encode(&q->label, label);
	end = put_extension(end, EXTENSION_LABEL, label, sizeof(label));
	if (q->label.snapshot[0])
		end = put_extension(end, EXTENSION_SNAPSHOT, q->label.snapshot, RAFTBLK_NAME_LEN);
	end = put_extension(end, EXTENSION_BITMAPS, &bitmaps, sizeof(bitmaps));
	if (q->backing[0])
		end = put_extension(end, EXTENSION_FORMAT, "qcow2", strlen("qcow2"));
	return put_extension(end, 0, "", 0);
}

static int write_header(const struct qcow2 *q, const struct layout *at, struct sink *out)
{
	u32 end = put_extensions(q, at);
	const struct header h = {
		.magic = htobe32(MAGIC),
		.version = htobe32(3),
		.backing_offset = htobe64(q->backing[0] ? end : 0),
		.backing_length = htobe32(strlen(q->backing)),
		.cluster_bits = htobe32(CLUSTER_BITS),
		.size = htobe64(q->label.moment.sectors * 512),
		.l1_entries = htobe32(qcow2_tables(q)),
		.l1_offset = offset_of(at->l1, 0),
		.refcount_table_offset = offset_of(at->refcount_table, 0),
		.refcount_table_clusters = htobe32(at->refcounts - at->refcount_table),
		.autoclear = htobe64(AUTOCLEAR_BITMAPS),
		.refcount_order = htobe32(REFCOUNT_ORDER),
		.header_length = htobe32(sizeof(h)),
	};

	memcpy(buf.byte, &h, sizeof(h));
	memcpy(buf.byte + end, q->backing, strlen(q->backing));
	return flush(out);
}

static int write_l1(const struct qcow2 *q, const struct layout *at, struct sink *out)
{
	u64 nr = qcow2_tables(q), next = at->l2;
	int ret = EXIT_OK;

	for (u64 i = 0; i < nr && !ret; i++)
		ret = put_entry(out, i, nr, q->table[i] ? offset_of(next++, ENTRY_USED_ONCE) : 0);
	return ret;
}

/* Each cluster of the file is used once. */
static int write_refcounts(const struct layout *at, struct sink *out)
{
	u64 blocks = at->l2 - at->refcounts;
	int ret = EXIT_OK;

	for (u64 i = 0; i < blocks && !ret; i++)
		ret = put_entry(out, i, blocks, offset_of(at->refcounts + i, 0));
	for (u64 i = 0; i < blocks && !ret; i++) {
		for (u32 k = 0; k < REFCOUNTS; k++)
			buf.refcount[k] = htobe16(i * REFCOUNTS + k < at->clusters);
		ret = flush(out);
	}
	return ret;
}

/* @next: the cluster of the file that the next stored one gets */
static int write_l2(const struct qcow2 *q, u64 table, u64 *next, struct sink *out)
{
	const u8 *cluster = q->table[table];

	for (u32 i = 0; i < ENTRIES; i++) {
		if (cluster[i] == CLUSTER_STORED)
			buf.entry[i] = offset_of((*next)++, ENTRY_USED_ONCE);
		else if (cluster[i] == CLUSTER_ZEROS)
			buf.entry[i] = offset_of(0, ENTRY_ZEROS);
	}
	return flush(out);
}

int qcow2_write_head(struct qcow2 *q, struct sink *out)
{
	const struct layout at = lay_out(q);
	u64 next = at.data;
	int ret;

	q->label.file_bytes = at.clusters << CLUSTER_BITS;
	ret = write_header(q, &at, out) ?: write_l1(q, &at, out) ?: write_refcounts(&at, out);
	for (u64 i = 0; i < qcow2_tables(q) && !ret; i++)
		if (q->table[i])
			ret = write_l2(q, i, &next, out);
	return ret;
}

int qcow2_write_end(const struct qcow2 *q, struct sink *out)
{
	u64 grains = DIV_ROUND_UP(q->label.moment.sectors * 512, 1ULL << END_GRAIN_BITS);
	struct end_mark mark = {
		.table_offset = offset_of(lay_out(q).end_table, 0),
		.table_entries = htobe32(DIV_ROUND_UP(grains, CLUSTER_BYTES * 8)),
		.type = BITMAP_TRACKS_WRITES,
		.grain_bits = END_GRAIN_BITS,
		.name_length = htobe16(sizeof(mark.name)),
	};
	int ret = flush(out);

	memcpy(mark.name, END_NAME, sizeof(mark.name));
	memcpy(buf.byte, &mark, sizeof(mark));
	return ret ?: flush(out);
}

/* ---- reading ---- */

/* The first cluster */
union head {
	struct header header;
	char byte[CLUSTER_BYTES];
};

/* What a later release puts into EXTENSION_NEEDS.  This release knows none of the features. */
struct needs {
	__le64 features;
	char release[16];
};

/* The data of an extension; NULL if the file has none of that type */
struct span {
	const char *data;
	u32 length;
};

/* @only_qcow2: no extension gives the backing file another format */
struct extensions {
	struct span label, snapshot, needs;
	bool only_qcow2;
};

static void note_extension(struct extensions *x, u32 type, struct span s)
{
	if (type == EXTENSION_LABEL)
		x->label = s;
	else if (type == EXTENSION_SNAPSHOT)
		x->snapshot = s;
	else if (type == EXTENSION_NEEDS)
		x->needs = s;
	else if (type == EXTENSION_FORMAT)
		x->only_qcow2 &= s.length == strlen("qcow2") && !memcmp(s.data, "qcow2", s.length);
}

/* Skip those that are unknown.  Return whether the list has its end. */
static bool read_extensions(const union head *h, struct extensions *x)
{
	struct extension e;

	*x = (struct extensions){ .only_qcow2 = true };
	for (u64 at = be32toh(h->header.header_length); at + sizeof(e) <= sizeof(*h);) {
		u64 length;

		memcpy(&e, h->byte + at, sizeof(e));
		at += sizeof(e);
		length = be32toh(e.length);
		if (!e.type || at + length > sizeof(*h))
			return !e.type;
		note_extension(x, be32toh(e.type), (struct span){ h->byte + at, length });
		at += round_up(length, 8);
	}
	return false;
}

/* Return NULL, or words that follow the file's name and last until the next call. */
static const char *later_release(struct span s)
{
	static char words[80];
	struct needs needs = { 0 };
	char release[sizeof(needs.release)];

	if (s.data)
		memcpy(&needs, s.data, min_t(size_t, s.length, sizeof(needs) - 1));
	if (!needs.features)
		return NULL;
	snprintf(words, sizeof(words), "needs a later release of raftblk%s",
		 sscanf(needs.release, "%15[0-9.]", release) == 1 ? FORMAT(" (%s)", release) : "");
	return words;
}

/* qemu-img obeys the whole header.  With other values, it may read any file of this machine. */
static bool is_as_written(const struct header *h, const struct label *l)
{
	for (const char *c = l->name; *c; c++)
		if (*c <= ' ' || *c > '~')
			return false;
	return be32toh(h->version) == 3 && be32toh(h->header_length) == sizeof(*h) &&
	       !h->incompatible && !h->crypt_method && !h->nr_snapshots &&
	       be32toh(h->cluster_bits) == CLUSTER_BITS &&
	       h->l1_offset == offset_of(L1_CLUSTER, 0) &&
	       l->moment.sectors && l->moment.sectors <= SECTORS_MAX &&
	       be64toh(h->size) == l->moment.sectors * 512;
}

/* Return false if the header is damaged.  An extension may have grown at its end. */
static bool decode_head(const union head *h, const struct extensions *x, struct label *l,
			char backing[BACKING_NAME])
{
	u64 offset = be64toh(h->header.backing_offset), length = be32toh(h->header.backing_length);

	if (x->label.length < LABEL_BYTES || !label_decode(l, (const u8 *)x->label.data) ||
	    !is_as_written(&h->header, l) || !x->only_qcow2 || length >= BACKING_NAME ||
	    offset > sizeof(*h) - length)
		return false;
	snprintf(backing, BACKING_NAME, "%.*s", (int)length, h->byte + offset);
	if (!x->snapshot.data)
		return true;
	memcpy(l->snapshot, x->snapshot.data,
	       min_t(size_t, x->snapshot.length, sizeof(l->snapshot) - 1));
	return !snapshot_name_problem(l->snapshot);
}

const char *qcow2_read_head(int fd, struct label *l, char backing[BACKING_NAME])
{
	struct extensions x = { 0 };
	union head h = { .byte = "" };
	const char *later;
	struct stat st;
	bool whole;

	*l = (struct label){ };
	if (fstat(fd, &st) || pread(fd, &h, sizeof(h), 0) < 0)
		return "cannot be read";
	whole = be32toh(h.header.magic) == MAGIC && read_extensions(&h, &x);
	/* This comes first, because a later release may change all the rest. */
	later = later_release(x.needs);
	l->later = later;
	if (later)
		return later;
	if (st.st_size < CLUSTER_BYTES)
		return "was cut off";
	if (!x.label.data)
		return "was not written by raftblk, or was changed since";
	if (!whole || !decode_head(&h, &x, l, backing))
		return "has a damaged header";
	if ((u64)st.st_size < l->file_bytes)
		return "was cut off";
	return (u64)st.st_size > l->file_bytes ? "was changed since it was written" : NULL;
}

static int read_all(int fd, u64 offset, void *to, size_t len)
{
	ssize_t n = pread(fd, to, len, offset);

	return n < 0 ? -errno : (size_t)n < len ? -ENODATA : 0;
}

int qcow2_read_cluster(int fd, u64 offset, void *cluster)
{
	return read_all(fd, offset, cluster, CLUSTER_BYTES);
}

/* Only the entries that write_l1() and write_l2() make are valid.  Return false for another one. */
static bool decode_entry(const struct label *l, __be64 stored, u64 *place)
{
	u64 entry = be64toh(stored), offset = entry & ~ENTRY_USED_ONCE;

	*place = !entry ? CLUSTER_ABSENT : entry == ENTRY_ZEROS ? CLUSTER_ZEROS : offset;
	return !entry || entry == ENTRY_ZEROS ||
	       (offset != entry && offset && !(offset % CLUSTER_BYTES) && offset < l->file_bytes);
}

int qcow2_read_table(int fd, const struct label *l, u64 table, u64 *place)
{
	static __be64 entry[ENTRIES];
	u64 offset;
	int err;

	if (table * ENTRIES * CLUSTER_SECTORS >= l->moment.sectors)
		return 0;
	err = read_all(fd, L1_CLUSTER * CLUSTER_BYTES + table * sizeof(*entry), entry,
		       sizeof(*entry));
	if (err || !entry[0])
		return err;
	if (!decode_entry(l, entry[0], &offset) || offset == CLUSTER_ZEROS)
		return -EUCLEAN;
	err = qcow2_read_cluster(fd, offset, entry);
	for (u32 i = 0; i < ENTRIES && !err; i++)
		if (!decode_entry(l, entry[i], &place[i]))
			err = -EUCLEAN;
	return err ?: 1;
}
