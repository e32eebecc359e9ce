// SPDX-License-Identifier: GPL-2.0
/*
 * Debian 12's libblkid reports neither sizes nor whether a filesystem is clean, so the superblocks
 * are read here.  XFS and LVM need more than one block, and have files of their own.
 */
#include <stdio.h>
#include <string.h>

#include "piece.h"

void piece_read(struct piece *p, u64 at, void *buf, size_t len)
{
	u64 room = p->dev->bytes - p->start;

	if (at <= room && len <= room - at) {
		if (!device_read(p->dev, p->start + at, buf, len))
			return;
		p->unreadable = true;
	}
	memset(buf, 0, len);
}

u64 piece_little(const u8 *at, u32 bytes)
{
	u64 value = 0;

	while (bytes--)
		value = value << 8 | at[bytes];
	return value;
}

u64 piece_big(const u8 *at, u32 bytes)
{
	u64 value = 0;

	while (bytes--)
		value = value << 8 | *at++;
	return value;
}

/* resize2fs sets the state to "has errors" until it has ended. */
void piece_ext(struct piece *p)
{
	enum { BLOCKS = 0x4, BLOCK_SHIFT = 0x18, STATE = 0x3a, COMPAT = 0x5c, INCOMPAT = 0x60,
	       JOURNAL_INODE = 0xe0, BLOCKS_HIGH = 0x150 };
	const u32 clean = 1, errors = 2, has_journal = 4, needs_recovery = 4, has_64_bits = 0x80;
	u8 super[1024];
	u64 blocks;

	piece_read(p, 1024, super, sizeof(super));
	blocks = piece_little(super + BLOCKS, 4);
	if (super[INCOMPAT] & has_64_bits)
		blocks |= piece_little(super + BLOCKS_HIGH, 4) << 32;
	p->bytes = blocks << (10 + (super[BLOCK_SHIFT] & 15));
	p->exact = true;
	p->unclean = super[INCOMPAT] & needs_recovery || (super[STATE] & (clean | errors)) != clean;
	if (super[COMPAT] & has_journal && !piece_little(super + JOURNAL_INODE, 4))
		p->part = "has its journal on another device";
}

/* A new size counts from the commit that writes this superblock, so a crash hides none. */
void piece_btrfs(struct piece *p)
{
	enum { FSID = 0x20, DEVICES = 0x88, DEVICE_BYTES = 0xd1 };
	u8 super[512];

	piece_read(p, 64 << 10, super, sizeof(super));
	p->bytes = piece_little(super + DEVICE_BYTES, 8);
	p->exact = true;
	p->parts = piece_little(super + DEVICES, 8);
	for (u32 i = 0; i < 16; i++)
		snprintf(p->whole + 2 * i, 3, "%02x", super[FSID + i]);
	if (p->parts != 1)
		p->part = "is on several devices";
}

/* The header is in the second sector, and names the last one, which has its copy. */
void piece_gpt(struct piece *p)
{
	enum { OTHER_HEADER = 32 };
	u8 header[512];

	piece_read(p, p->dev->logical, header, sizeof(header));
	p->exact = !memcmp(header, "EFI PART", 8);
	if (p->exact)
		p->bytes = (piece_little(header + OTHER_HEADER, 8) + 1) * p->dev->logical;
}
