// SPDX-License-Identifier: GPL-2.0
/*
 * Input: the lengths of three records in two bytes each, where the changes begin in two more, and
 * then what is XORed into the stream of these records.  The last record has a new key.
 */
#include "../../kernel/core/secure/record.h"
#include "fuzz.h"

#define RECORDS	3
#define OPTIONS	(2 * RECORDS + 2)

static u32 word_at(const u8 *data, u32 nr)
{
	return data[2 * nr] | data[2 * nr + 1] << 8;
}

/* Take the record at @at, in a buffer that has not a byte to spare. */
static bool take(struct raftblk_cipher *c, const u8 *at, u32 left, u32 content, u8 fill)
{
	int length = raftblk_sealed_length(at), bytes;
	u8 *record;

	if (length < 0)
		return false;
	FUZZ_CHECK(length > RAFTBLK_SEALED_EXTRA && length <= RAFTBLK_SEALED_MAX);
	record = calloc(1, length);
	memcpy(record, at, min_t(u32, length, left));
	bytes = raftblk_unseal(c, record, length);
	FUZZ_CHECK(bytes == -EBADMSG ||
		   ((u32)bytes == content && record[RAFTBLK_SEALED_HEAD] == fill &&
		    !memcmp(record + RAFTBLK_SEALED_HEAD, record + RAFTBLK_SEALED_HEAD + 1,
			    bytes - 1)));
	free(record);
	return bytes > 0;
}

int fuzz_sealed(const u8 *data, size_t size)
{
	static u8 sent[RECORDS * RAFTBLK_SEALED_MAX], got[sizeof(sent)];
	struct raftblk_cipher send = { { 1 }, RAFTBLK_REKEY_AFTER - 2 }, receive = send;
	u32 content[RECORDS], i, at, bytes = 0;

	if (size < OPTIONS)
		return 0;
	for (i = 0; i < RECORDS; i++) {
		content[i] = 1 + word_at(data, i) % RAFTBLK_SEALED_CONTENT;
		memset(sent + bytes + RAFTBLK_SEALED_HEAD, i, content[i]);
		bytes += raftblk_seal(&send, sent + bytes, content[i]);
	}
	memcpy(got, sent, bytes);
	for (i = OPTIONS, at = word_at(data, RECORDS); i < size && at < bytes; i++)
		got[at++] ^= data[i];
	/* Exactly the records before the first change are taken. */
	for (i = 0, at = 0; i < RECORDS; at += content[i++] + RAFTBLK_SEALED_EXTRA) {
		bool same = !memcmp(got + at, sent + at, content[i] + RAFTBLK_SEALED_EXTRA);

		FUZZ_CHECK(take(&receive, got + at, bytes - at, content[i], i) == same);
		if (!same)
			break;
	}
	return 0;
}

FUZZ_TARGET(fuzz_sealed)
