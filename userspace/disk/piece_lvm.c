// SPDX-License-Identifier: GPL-2.0
/*
 * A physical volume of LVM.  Its label has a size, but pvresize does not keep that up to date once
 * the volume is in a group.  Then only the text in the metadata areas says where the extents end.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/text.h"
#include "lvm_area.h"
#include "piece.h"

#define ID_LEN		32
#define TEXT_MAX	(128U << 20)
#define IS_IN_GROUP	1

/* What a metadata area says about the physical volume */
enum said { SAID_NOTHING, SAID_NO_GROUP, SAID_SIZE, SAID_DAMAGED };

/* The text has dashes in an identifier, and the label has none. */
static bool is_id(const char *text, const u8 *id)
{
	u32 n = 0;

	for (; *text; text++)
		if (*text != '-' && (n == ID_LEN || *text != id[n++]))
			return false;
	return n == ID_LEN;
}

/* Numbers are in sectors.  dev_size may end before the last extent does, or behind it. */
static enum said read_text(struct piece *p, char *text, const u8 *id)
{
	u64 extent = 0, size = 0, start = 0, count = UINT64_MAX;
	bool in_list = false, is_mine = false;
	char its[sizeof(p->whole)], *line;
	int depth = 0;

	p->parts = 0;
	while ((line = strsep(&text, "\n"))) {
		line = text_trim(line);
		if (line[0] && line[strlen(line) - 1] == '{') {
			if (++depth == 2)
				in_list = !strcmp(line, "physical_volumes {");
			is_mine = false;
		} else if (line[0] == '}') {
			depth--;
		} else if (depth == 1) {
			sscanf(line, "id = \"%39[^\"]", p->whole);
			sscanf(line, "extent_size = %" SCNu64, &extent);
		} else if (depth == 3 && in_list && sscanf(line, "id = \"%39[^\"]", its) == 1) {
			is_mine = is_id(its, id);
			p->parts++;
		} else if (depth == 3 && is_mine) {
			sscanf(line, "dev_size = %" SCNu64, &size);
			sscanf(line, "pe_start = %" SCNu64, &start);
			sscanf(line, "pe_count = %" SCNu64, &count);
		}
	}
	if (!extent || extent > UINT32_MAX || !start || count > UINT32_MAX)
		return SAID_DAMAGED;
	p->bytes = max(p->bytes, max(size, start + count * extent) * 512);
	return SAID_SIZE;
}

/* Behind its first sector, an area is a ring. */
static enum said read_area(struct piece *p, u64 area, u64 size, const u8 *id)
{
	enum said said = SAID_DAMAGED;
	u64 at, len, first;
	u8 head[512];
	char *text;

	piece_read(p, area, head, sizeof(head));
	at = piece_little(head + TEXT_AT, 8);
	len = piece_little(head + TEXT_BYTES, 8);
	if (memcmp(head + AREA_MAGIC, LVM_AREA_MAGIC, strlen(LVM_AREA_MAGIC)))
		return SAID_DAMAGED;
	if (head[TEXT_FLAGS] & TEXT_IGNORED)
		return SAID_NOTHING;
	if (!at)
		return SAID_NO_GROUP;
	text = at < size && len < min_t(u64, size, TEXT_MAX) ? calloc(1, len + 1) : NULL;
	if (!text)
		return SAID_DAMAGED;
	first = min(len, size - at);
	piece_read(p, area + at, text, first);
	piece_read(p, area + sizeof(head), text + first, len - first);
	if (lvm_crc(text, len) == piece_little(head + TEXT_CRC, 4))
		said = read_text(p, text, id);
	free(text);
	return said;
}

/* The label is in one of the first four sectors.  Return its header. */
static const u8 *read_label(struct piece *p, u8 *sector)
{
	for (u32 n = 0; n < 4; n++) {
		piece_read(p, n * 512, sector, 512);
		if (!memcmp(sector, "LABELONE", 8))
			return sector + piece_little(sector + LABEL_HEADER, 4) % 512;
	}
	return NULL;
}

/*
 * The header lists the data areas, and then the metadata areas.  Each has a place and a size, and
 * place 0 ends a list.  A version and flags follow.
 */
void piece_lvm(struct piece *p)
{
	u8 label[1024 + 128] = { 0 };	/* the zeros behind the sector end both lists */
	const u8 *header = read_label(p, label), *area;
	enum said said = SAID_NOTHING;
	bool in_group;

	if (!header)
		return;
	for (area = header + HEADER_AREAS; piece_little(area, 8);)
		area += 16;
	for (area += 16; piece_little(area, 8); area += 16) {
		u64 at = piece_little(area, 8), size = piece_little(area + 8, 8);
		enum said its = read_area(p, at, size, header);

		said = max(said, its);
		p->bytes = max(p->bytes, at + size);
	}
	in_group = piece_little(area + 16, 4) && area[20] & IS_IN_GROUP;
	p->exact = said == SAID_SIZE || (said == SAID_NO_GROUP && !in_group);
	if (said != SAID_SIZE)
		p->bytes = max(p->bytes, piece_little(header + HEADER_BYTES, 8));
	if (p->parts > 1 || (said == SAID_NOTHING && in_group))
		p->part = "is one of several physical volumes of its group";
}
