// SPDX-License-Identifier: GPL-2.0
/* Which text is taken from a damaged metadata area of LVM.  The scenarios have the real LVM. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../userspace/disk/lvm_area.h"
#include "unit.h"

#define AREA		4096
#define RING		(AREA + 512)
#define SECTORS		16	/* of the ring */
#define TEXT_SECTORS	3

static u8 disk[1 << 20];
static const char *file;

static void put(u8 *at, u64 value, int bytes)
{
	for (; bytes--; value >>= 8)
		*at++ = value;
}

static u8 *sector(u32 n)
{
	return disk + RING + n % SECTORS * 512;
}

static void make_label(void)
{
	u8 *label = disk + 512;

	memset(disk, 0, sizeof(disk));
	memcpy(label, "LABELONE\1", 9);
	memcpy(label + LABEL_TYPE, "LVM2 001", 8);
	put(label + LABEL_HEADER, 32, 4);
	put(label + 32 + HEADER_AREAS, 65536, 8);
	put(label + 32 + HEADER_AREAS + 32, AREA, 8);
	put(label + 32 + HEADER_AREAS + 40, 512 + SECTORS * 512, 8);
	put(label + LABEL_CRC, lvm_crc(label + LABEL_HEADER, 512 - LABEL_HEADER), 4);
}

static void make_text(u32 at, const char *id, int seqno, bool commit)
{
	char text[TEXT_SECTORS * 512] = "";
	u8 *head = disk + AREA;
	int len = 1 + sprintf(text, "vg {\nid = \"%s\"\nseqno = %d\nlv {\ntags = [\"ours\"]\n%1200s\n}\n}\n"
			      "creation_time = 1\n\n", id, seqno, "");

	for (u32 n = 0; n < TEXT_SECTORS; n++)
		memcpy(sector(at + n), text + n * 512, 512);
	if (!commit)
		return;
	memcpy(head + AREA_MAGIC, LVM_AREA_MAGIC, 16);
	put(head + AREA_BYTES, 512 + SECTORS * 512, 8);
	put(head + TEXT_AT, sector(at) - head, 8);
	put(head + TEXT_BYTES, len, 8);
	put(head + TEXT_CRC, lvm_crc(text, len), 4);
	put(head, lvm_crc(head + AREA_MAGIC, 512 - AREA_MAGIC), 4);
}

/* Version 6 goes round the end of the ring, and version 7 begins at its sector 2. */
static void make_group(int last)
{
	make_label();
	for (int seqno = 1; seqno <= last; seqno++)
		make_text((seqno - 1) * TEXT_SECTORS, "new", seqno, true);
}

/* @seqno: 0 if no text is to be found */
static void finds(const char *what, const char *tag, enum area_damage damage, u64 seqno)
{
	struct device dev = { .path = file, .fd = open(file, O_RDWR | O_CREAT | O_TRUNC, 0600) };
	struct lvm_text t = { 0 };

	check(!device_write(&dev, 0, disk, sizeof(disk)) && lvm_area_check(&dev, tag, &t) == damage &&
	      (t.text ? t.seqno : 0) == seqno, what);
	free(t.text);
	device_close(&dev);
}

void test_lvm_area(const char *path)
{
	file = path;
	make_group(6);
	finds("a text that goes round the ring is whole", "ours", AREA_FINE, 0);
	sector(16)[9] ^= 1;
	finds("for a damaged text, the one before it is taken", "ours", AREA_BAD_TEXT, 5);
	finds("the group of another program is left alone", "theirs", AREA_FINE, 0);

	make_group(7);
	memset(sector(2), 0, 512);
	make_text(5, "new", 8, false);
	finds("a text that was never committed is not taken", "ours", AREA_BAD_TEXT, 6);
	memset(sector(16), 0, 512);
	finds("nor is one with a hole", "ours", AREA_BAD_TEXT, 5);
	memcpy(sector(16), sector(12), 512);
	finds("nor one with the beginning of an older text in it", "ours", AREA_BAD_TEXT, 5);

	make_group(1);
	sector(1)[9] ^= 1;
	finds("the damaged text itself is never taken", "ours", AREA_BAD_TEXT, 0);

	make_group(2);
	make_text(9, "old", 90, false);
	disk[AREA + TEXT_AT] ^= 1;
	finds("without a header, an earlier group's text is not taken", "ours", AREA_BAD_HEADER, 2);

	make_group(3);
	disk[512 + 40] ^= 1;
	finds("without a label, the current text is taken", "ours", AREA_BAD_LABEL, 3);
	memset(disk + 512 + LABEL_TYPE, 0, 8);
	finds("a disk that wipefs has erased is not damaged", "ours", AREA_FINE, 0);
}
