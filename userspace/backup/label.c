// SPDX-License-Identifier: GPL-2.0
#include "../../kernel/core/base/crc.h"
#include "label.h"

struct disk_label {
	u8 uuid[16];
	__le64 index;
	__le64 term;
	__le64 sectors;
	__le64 file_bytes;
	__le64 time;
	u8 id[16];
	u8 base_id[16];
	char name[LABEL_NAME];
	__le32 block_size;
	__le32 depth;
	__le32 lost_sectors;
	__le32 crc;
};

static_assert(sizeof(struct disk_label) == LABEL_BYTES, "label");

void label_encode(const struct label *l, u8 buf[LABEL_BYTES])
{
	struct disk_label d = {
		.index = cpu_to_le64(l->moment.end.index),
		.term = cpu_to_le64(l->moment.end.term),
		.sectors = cpu_to_le64(l->moment.sectors),
		.file_bytes = cpu_to_le64(l->file_bytes),
		.time = cpu_to_le64(l->time),
		.block_size = cpu_to_le32(l->block_size),
		.depth = cpu_to_le32(l->depth),
		.lost_sectors = cpu_to_le32(l->lost_sectors),
	};

	memcpy(d.uuid, l->moment.uuid, sizeof(d.uuid));
	memcpy(d.id, l->id, sizeof(d.id));
	memcpy(d.base_id, l->base_id, sizeof(d.base_id));
	memcpy(d.name, l->name, strnlen(l->name, LABEL_NAME - 1));
	d.crc = cpu_to_le32(crc_of(&d));
	memcpy(buf, &d, sizeof(d));
}

bool label_decode(struct label *l, const u8 buf[LABEL_BYTES])
{
	struct disk_label d;

	memcpy(&d, buf, sizeof(d));
	*l = (struct label){
		.moment.end = { le64_to_cpu(d.index), le64_to_cpu(d.term) },
		.moment.sectors = le64_to_cpu(d.sectors),
		.file_bytes = le64_to_cpu(d.file_bytes),
		.time = le64_to_cpu(d.time),
		.block_size = le32_to_cpu(d.block_size),
		.depth = le32_to_cpu(d.depth),
		.lost_sectors = le32_to_cpu(d.lost_sectors),
	};
	memcpy(l->moment.uuid, d.uuid, sizeof(d.uuid));
	memcpy(l->id, d.id, sizeof(d.id));
	memcpy(l->base_id, d.base_id, sizeof(d.base_id));
	memcpy(l->name, d.name, LABEL_NAME - 1);
	return le32_to_cpu(d.crc) == crc_of(&d);
}
