// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "random.h"

void secrets_new(struct raftblk_secrets *s)
{
	raftblk_secrets_forget(s);
	get_random_bytes(s->first, sizeof(s->first));
	get_random_bytes(s->private_key, sizeof(s->private_key));
}

void random_uuid(u8 uuid[16])
{
	get_random_bytes(uuid, 16);
	uuid[6] = (uuid[6] & 0x0f) | 0x40;
	uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

char *format_uuid(const u8 uuid[16], char *buf)
{
	char *p = buf;

	for (int i = 0; i < 16; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			*p++ = '-';
		p += sprintf(p, "%02x", uuid[i]);
	}
	return buf;
}
