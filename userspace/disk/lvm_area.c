// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lvm_area.h"
#include "piece.h"
#include "signature.h"

#define SECTOR		512
#define USUAL_PLACE	4096		/* of the area */
#define AREA_MAX	(256U << 20)

/**
 * struct area - what the label and the header say, as far as they are whole
 * @start, @size: on the disk
 * @text_at: from the beginning of the ring
 */
struct area {
	bool has_label;
	bool has_header;
	u64 start;
	u64 size;
	u64 text_at;
	u64 text_bytes;
	u32 text_crc;
};

/* The polynomial is that of zlib, which is not the one of raftblk's own checksums. */
u32 lvm_crc(const void *bytes, u64 len)
{
	const u8 *at = bytes;
	u32 crc = 0xf597a6cf;

	while (len--) {
		crc ^= *at++;
		for (int bit = 0; bit < 8; bit++)
			crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
	}
	return crc;
}

/* ---- texts ---- */

/* A sector that was not written has zeros, or a part of an older text. */
static bool is_whole(const char *text)
{
	const char *seqno = strstr(text, "seqno = "), *end = strstr(text, "\ncreation_time = ");
	int depth = 0, groups = 0;

	for (const char *at = text; *at && depth >= 0; at++) {
		if (at[0] == '{' && at[1] == '\n')
			groups += !depth++;
		depth -= at[0] == '}' && at[1] == '\n';
	}
	return !depth && groups == 1 && end && seqno && !strstr(seqno + 1, "seqno = ");
}

/* In a backup, the lines about its making come first.  In the ring, they come last. */
bool lvm_text_take(struct lvm_text *t, const char *text)
{
	const char *group = strstr(text, " {\n");

	*t = (struct lvm_text){ 0 };
	if (!group || !is_whole(text))
		return false;
	while (group > text && group[-1] != '\n')
		group--;
	if (sscanf(group, "%127[a-zA-Z0-9+_.-] { id = \"%39[a-zA-Z0-9!#-]\" seqno = %" SCNu64, t->group,
		   t->id, &t->seqno) != 3)
		return false;
	t->text = strdup(text);
	return t->text;
}

/* Texts begin at sectors, with the group's name. */
static bool take_at(struct lvm_text *t, const char *sector)
{
	size_t name = strcspn(sector, " \n");

	return name && !strncmp(sector + name, " {\nid = ", 8) && lvm_text_take(t, sector);
}

/* The first whole text from @at backwards.  What follows @at is older, or was never committed. */
static void find_before(const char *ring, u64 size, u64 at, bool skip_it, struct lvm_text *found)
{
	for (u64 back = skip_it ? SECTOR : 0; back < size; back += SECTOR)
		if (take_at(found, ring + (at + size - back) % size))
			return;
}

/* A new group begins at the start of the ring, and those of an earlier one may follow. */
static void find_highest(const char *ring, u64 size, struct lvm_text *found)
{
	struct lvm_text t;

	for (u64 at = 0; at < size; at += SECTOR) {
		if (!take_at(&t, ring + at))
			continue;
		if (found->text && (strcmp(t.id, found->id) || t.seqno <= found->seqno)) {
			free(t.text);
			continue;
		}
		free(found->text);
		*found = t;
	}
}

/* ---- the disk ---- */

/* The label lists the data areas, and then the metadata areas.  Place 0 ends a list. */
static void take_label(struct area *a, const u8 *label)
{
	u64 at = piece_little(label + LABEL_HEADER, 4) + HEADER_AREAS;

	while (at + 32 <= SECTOR && piece_little(label + at, 8))
		at += 16;
	a->has_label = true;
	a->start = at + 32 <= SECTOR ? piece_little(label + at + 16, 8) : 0;
	a->size = a->start ? piece_little(label + at + 24, 8) : 0;
}

/* Return false if the disk has no metadata area, or if wipefs has erased the label's type. */
static bool read_label(const struct device *dev, struct area *a)
{
	u8 label[SECTOR];

	a->start = USUAL_PLACE;
	for (u32 n = 0; n < 4 && !a->has_label; n++) {
		if (device_read(dev, n * SECTOR, label, SECTOR))
			return false;
		if (memcmp(label, "LABELONE", 8) || piece_little(label + 8, 8) != n)
			continue;
		if (!piece_little(label + LABEL_TYPE, 8))
			return false;
		if (lvm_crc(label + LABEL_HEADER, SECTOR - LABEL_HEADER) ==
		    piece_little(label + LABEL_CRC, 4))
			take_label(a, label);
	}
	return a->start;
}

/* Return false if the area has no group, or is not in use. */
static bool read_header(const struct device *dev, struct area *a)
{
	u8 head[SECTOR];

	if (device_read(dev, a->start, head, SECTOR))
		return false;
	a->has_header = !memcmp(head + AREA_MAGIC, LVM_AREA_MAGIC, strlen(LVM_AREA_MAGIC)) &&
			lvm_crc(head + AREA_MAGIC, SECTOR - AREA_MAGIC) == piece_little(head, 4);
	if (!a->has_header)
		return a->has_label;
	a->size = piece_little(head + AREA_BYTES, 8);
	a->text_at = piece_little(head + TEXT_AT, 8) - SECTOR;
	a->text_bytes = piece_little(head + TEXT_BYTES, 8);
	a->text_crc = piece_little(head + TEXT_CRC, 4);
	return !(head[TEXT_FLAGS] & TEXT_IGNORED) && a->size > SECTOR &&
	       a->text_at < a->size - SECTOR && a->text_bytes && a->text_bytes < a->size - SECTOR;
}

/* Read @bytes of the ring from @at on, and go round at its end.  The caller frees them. */
static char *read_ring(const struct device *dev, const struct area *a, u64 at, u64 bytes)
{
	u64 first = min(bytes, a->size - SECTOR - at);
	char *buf = calloc(1, bytes + 1);

	if (buf && !device_read(dev, a->start + SECTOR + at, buf, first) &&
	    !device_read(dev, a->start + SECTOR, buf + first, bytes - first))
		return buf;
	free(buf);
	return NULL;
}

static bool text_is_damaged(const struct device *dev, const struct area *a)
{
	char *text = read_ring(dev, a, a->text_at, a->text_bytes);
	bool damaged = text && lvm_crc(text, a->text_bytes) != a->text_crc;

	free(text);
	return damaged;
}

/* Whoever has taken the disk for something else may have left the area as it was. */
static bool is_reused(const struct device *dev)
{
	char list[64] = "";

	return list_signatures(dev, list, sizeof(list)) && strcmp(list, "LVM2_member");
}

enum area_damage lvm_area_check(const struct device *dev, const char *tag, struct lvm_text *newest)
{
	struct area a = { 0 };
	bool bad_text, has_tag;
	char *ring;
	u64 size;

	if (!read_label(dev, &a) || !read_header(dev, &a) || a.size <= SECTOR || a.size > AREA_MAX)
		return AREA_FINE;
	bad_text = a.has_header && text_is_damaged(dev, &a);
	if ((a.has_label && a.has_header && !bad_text) || is_reused(dev))
		return AREA_FINE;
	/* Twice, so that each text is in one piece. */
	size = a.size - SECTOR;
	ring = read_ring(dev, &a, 0, 2 * size);
	has_tag = ring && memmem(ring, 2 * size, tag, strlen(tag));
	if (has_tag && newest) {
		*newest = (struct lvm_text){ 0 };
		if (a.has_header)
			find_before(ring, size, a.text_at, bad_text, newest);
		else
			find_highest(ring, size, newest);
	}
	free(ring);
	return !has_tag ? AREA_FINE : !a.has_label ? AREA_BAD_LABEL :
	       bad_text ? AREA_BAD_TEXT : AREA_BAD_HEADER;
}
