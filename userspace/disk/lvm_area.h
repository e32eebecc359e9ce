/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The first metadata area of a physical volume of LVM, read without LVM.  The disk's label says
 * where it is.  Its first sector is a header, which has the place and the checksum of the group's
 * text.  The rest is a ring, in which older texts stay until they are overwritten.
 */
#ifndef RAFTBLK_TOOL_LVM_AREA_H
#define RAFTBLK_TOOL_LVM_AREA_H

#include "device.h"

/* In the label; then in the header that it points to */
enum { LABEL_CRC = 16, LABEL_HEADER = 20, LABEL_TYPE = 24 };
enum { HEADER_BYTES = 32, HEADER_AREAS = 40 };
/* In the first sector of a metadata area */
enum { AREA_MAGIC = 4, AREA_BYTES = 32 };
enum { TEXT_AT = 40, TEXT_BYTES = 48, TEXT_CRC = 56, TEXT_FLAGS = 60 };

#define LVM_AREA_MAGIC	" LVM2 x[5A%r0N*>"
#define TEXT_IGNORED	1

u32 lvm_crc(const void *bytes, u64 len);

enum area_damage { AREA_FINE, AREA_BAD_LABEL, AREA_BAD_HEADER, AREA_BAD_TEXT };

/* A version of a group's metadata, in LVM's own format.  @text: NULL if there is none */
struct lvm_text {
	char *text;
	char group[128];
	char id[40];
	u64 seqno;
};

/**
 * lvm_area_check() - is it a physical volume that LVM cannot read?
 * @tag: it counts only if its ring has this text somewhere
 * @newest: NULL, or gets the newest whole text of a damaged area.  The caller frees its @text
 *
 * What is no physical volume, was wiped, or gives read errors, counts as AREA_FINE.
 */
enum area_damage lvm_area_check(const struct device *dev, const char *tag, struct lvm_text *newest);

/* Is @text whole, as far as that can be told without a checksum?  Then @t gets a copy. */
bool lvm_text_take(struct lvm_text *t, const char *text);

#endif /* RAFTBLK_TOOL_LVM_AREA_H */
