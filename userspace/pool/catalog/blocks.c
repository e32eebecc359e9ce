// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../../../kernel/core/base/crc.h"
#include "blocks.h"

#define CHUNK_RECORDS	128	/* past the manifest's count, a blank chunk ends the catalog */

#define MANIFEST_MAGIC	0x314e414d	/* "MAN1" */
#define MANIFEST_BYTES	(3 * BLOCK_BYTES)
#define REQUEST_MAGIC	0x31514552	/* "REQ1" */
#define REQUEST_AT	(MANIFEST_AT + MANIFEST_BYTES)

struct disk_head {
	__le32 magic;
	__le32 crc;
	u8 pool[16];
};

struct disk_manifest {
	struct disk_head head;
	__le32 nr;
	__le32 has_marks;
	__le32 mark[CATALOG_RECORDS];
} __attribute__((aligned(BLOCK_BYTES)));

struct disk_request {
	struct disk_head head;
	u8 asked[CATALOG_BLOCKS];
} __attribute__((aligned(BLOCK_BYTES)));

static_assert(sizeof(struct disk_manifest) == MANIFEST_BYTES, "the request follows the manifest");
static_assert(sizeof(struct disk_request) == BLOCK_BYTES, "a request is one block");
static_assert(PROFILES_AT == REQUEST_AT + BLOCK_BYTES, "the profiles follow the request");

static int get(int fd, void *data, size_t bytes, off_t at)
{
	ssize_t n = pread(fd, data, bytes, at);

	return n == (ssize_t)bytes ? 0 : n < 0 ? -errno : -EIO;
}

/* The manifest is never ahead only if the writes are durable in their order. */
static int put(int fd, const void *data, size_t bytes, off_t at)
{
	if (pwrite(fd, data, bytes, at) != (ssize_t)bytes)
		return -EIO;
	return fdatasync(fd) ? -errno : 0;
}

/* ---- the manifest and the request ---- */

/* @data begins with a struct disk_head. */
static struct disk_head head_of(const struct blocks *b, u32 magic, const void *data, size_t bytes)
{
	struct disk_head head = { .magic = cpu_to_le32(magic) };

	head.crc = cpu_to_le32(raftblk_crc((const u8 *)data + sizeof(head), bytes - sizeof(head)));
	memcpy(head.pool, b->pool, sizeof(head.pool));
	return head;
}

static bool is_whole(const struct blocks *b, u32 magic, const void *data, size_t bytes)
{
	struct disk_head head = head_of(b, magic, data, bytes);

	return !memcmp(data, &head, sizeof(head));
}

/* One that is not whole counts as empty, and the next change writes a new manifest. */
static int read_manifest_and_request(struct blocks *b, int fd)
{
	static struct {
		struct disk_manifest manifest;
		struct disk_request request;
	} d;
	struct manifest *m = &b->manifest;
	int err = get(fd, &d, sizeof(d), MANIFEST_AT);

	if (err || !is_whole(b, MANIFEST_MAGIC, &d.manifest, sizeof(d.manifest)))
		memset(&d.manifest, 0, sizeof(d.manifest));
	if (err || !is_whole(b, REQUEST_MAGIC, &d.request, sizeof(d.request)))
		memset(&d.request, 0, sizeof(d.request));
	m->nr = min_t(u32, le32_to_cpu(d.manifest.nr), CATALOG_RECORDS) ?: b->shared;
	m->has_marks = b->upgraded || d.manifest.has_marks;
	for (u32 i = 0; i < CATALOG_RECORDS; i++)
		m->mark[i] = le32_to_cpu(d.manifest.mark[i]);
	memcpy(b->asked, d.request.asked, sizeof(b->asked));
	return err;
}

static int write_manifest(const struct blocks *b, int fd)
{
	static struct disk_manifest d;

	d.nr = cpu_to_le32(b->manifest.nr);
	d.has_marks = cpu_to_le32(b->manifest.has_marks);
	for (u32 i = 0; i < CATALOG_RECORDS; i++)
		d.mark[i] = cpu_to_le32(b->manifest.mark[i]);
	d.head = head_of(b, MANIFEST_MAGIC, &d, sizeof(d));
	return put(fd, &d, sizeof(d), MANIFEST_AT);
}

static int write_request(const struct blocks *b, int fd)
{
	static struct disk_request d;

	memcpy(d.asked, b->asked, sizeof(d.asked));
	d.head = head_of(b, REQUEST_MAGIC, &d, sizeof(d));
	return put(fd, &d, sizeof(d), REQUEST_AT);
}

static bool has_request(const struct blocks *b)
{
	return memchr(b->asked, true, sizeof(b->asked));
}

bool blocks_are_asked_for(const struct blocks *b)
{
	catalog_for_each(r, b->catalog, RECORD_DAMAGED)
		if (!b->asked[(r - b->catalog->record) / BLOCK_RECORDS])
			return false;
	return true;
}

int blocks_ask(struct blocks *b, int fd)
{
	catalog_for_each(r, b->catalog, RECORD_DAMAGED)
		b->asked[(r - b->catalog->record) / BLOCK_RECORDS] = true;
	return write_request(b, fd);
}

/* ---- the profiles ---- */

/* They are written before the records and read after them, so a new machine never lacks its own. */
static int read_profiles(struct blocks *b, int fd)
{
	static _Alignas(BLOCK_BYTES) struct profile_table table;
	int err = get(fd, &table, sizeof(table), PROFILES_AT);

	if (err)
		return err;
	b->profiles = table;
	profiles_decode(b->catalog, b->pool, &table);
	return 0;
}

static int write_profiles(const struct blocks *b, int fd)
{
	static _Alignas(BLOCK_BYTES) struct profile_table table;

	if (!profiles_encode(b->catalog, b->pool, &b->profiles, &table))
		return 0;
	return put(fd, &table, sizeof(table), PROFILES_AT);
}

/* ---- the records ---- */

static int read_records(struct blocks *b, int fd)
{
	static _Alignas(BLOCK_BYTES) u8 chunk[CHUNK_RECORDS][RECORD_BYTES];
	struct catalog *c = b->catalog;

	for (u32 first = 0;
	     first < CATALOG_RECORDS && first < max(c->nr, b->manifest.nr) + CHUNK_RECORDS;
	     first += CHUNK_RECORDS) {
		int err = get(fd, chunk, sizeof(chunk), first * RECORD_BYTES);

		if (err)
			return err;
		for (u32 i = 0; i < CHUNK_RECORDS; i++) {
			record_decode(&c->record[first + i], b->pool, chunk[i]);
			if (c->record[first + i].kind != RECORD_BLANK)
				c->nr = first + i + 1;
		}
	}
	return 0;
}

/* The manifest comes first, so a change in between cannot put it ahead of the records. */
int blocks_read(struct blocks *b, int fd)
{
	int err;

	b->catalog->nr = 0;
	err = read_manifest_and_request(b, fd) ?: read_records(b, fd) ?: read_profiles(b, fd);
	if (err) {
		b->catalog->nr = 0;
		return err;
	}
	manifest_check(&b->manifest, b->catalog);
	catalog_settle(b->catalog);
	return 0;
}

/* Return true if block @nr is to be written. */
static bool block_encode(const struct blocks *b, u32 nr, u8 block[BLOCK_RECORDS][RECORD_BYTES])
{
	const struct catalog *c = b->catalog;
	u32 first = nr * BLOCK_RECORDS;
	bool changed = b->asked[nr];

	if (changed || first < c->nr)
		memset(block, 0, BLOCK_BYTES);
	for (u32 i = 0; i < BLOCK_RECORDS && first + i < c->nr; i++)
		changed |= record_encode(&c->record[first + i], b->pool, block[i]);
	return changed;
}

bool blocks_are_changed(const struct blocks *b)
{
	u8 block[BLOCK_RECORDS][RECORD_BYTES];
	struct manifest m = b->manifest;
	struct profile_table table;

	for (u32 nr = 0; nr < CATALOG_BLOCKS; nr++)
		if (block_encode(b, nr, block))
			return true;
	return manifest_renew(&m, b->catalog) ||
	       profiles_encode(b->catalog, b->pool, &b->profiles, &table);
}

/* A write of one block is atomic. */
static int write_records(const struct blocks *b, int fd)
{
	static _Alignas(BLOCK_BYTES) u8 block[BLOCK_RECORDS][RECORD_BYTES];
	int err = 0;

	for (u32 nr = 0; nr < CATALOG_BLOCKS && !err; nr++)
		if (block_encode(b, nr, block))
			err = put(fd, block, sizeof(block), nr * BLOCK_BYTES);
	return err;
}

int blocks_write(struct blocks *b, int fd)
{
	bool asked = has_request(b);
	int err = 0;

	if (b->shared && catalog_count(b->catalog, RECORD_DAMAGED))
		return -EUCLEAN;
	/* These lie before a damaged record that a rescue has freed, and would count as missing. */
	catalog_for_each(r, b->catalog, RECORD_BLANK)
		r->kind = RECORD_FREE;
	if (manifest_loosen(&b->manifest, b->catalog))
		err = write_manifest(b, fd);
	err = err ?: write_profiles(b, fd) ?: write_records(b, fd);
	/* A machine that asks may have lost its manifest too, and not know all that it lacks. */
	if (!err && (manifest_renew(&b->manifest, b->catalog) || asked))
		err = write_manifest(b, fd);
	if (err || !asked)
		return err;
	memset(b->asked, 0, sizeof(b->asked));
	return write_request(b, fd);
}
