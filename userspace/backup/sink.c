// SPDX-License-Identifier: GPL-2.0
#include <gcrypt.h>
#include <stdio.h>
#include <unistd.h>

#include "../../kernel/core/base/port_crypto.h"
#include "../lib/error.h"
#include "sink.h"

static int cannot_write(struct sink *s)
{
	s->error = errno;
	return fail(EXIT_ERROR, "cannot write to %s: %m", s->name);
}

int sink_to_file(struct sink *s, int fd, const char *name)
{
	gcry_error_t err;

	*s = (struct sink){ .fd = fd, .name = name };
	gcry_check_version(NULL);
	err = gcry_md_open(&s->hash, GCRY_MD_SHA256, 0);
	return err ? fail(EXIT_ERROR, "libgcrypt has no SHA-256: %s", gcry_strerror(err)) : EXIT_OK;
}

int sink_write(struct sink *s, const void *buf, size_t len)
{
	if (s->hash)
		gcry_md_write(s->hash, buf, len);
	for (size_t done = 0; done < len;) {
		ssize_t n = write(s->fd, buf + done, len - done);

		if (n < 0 && errno != EINTR)
			return cannot_write(s);
		done += max(n, 0);
	}
	return EXIT_OK;
}

int sink_write_zeros(struct sink *s, const void *buf, size_t len)
{
	if (!s->hash || lseek(s->fd, len, SEEK_CUR) < 0)
		return sink_write(s, buf, len);
	gcry_md_write(s->hash, buf, len);
	return EXIT_OK;
}

static void to_hex(const u8 *digest, char sum[SINK_SUM_TEXT])
{
	for (int i = 0; i < SINK_SUM_TEXT / 2; i++)
		sprintf(sum + 2 * i, "%02x", digest[i]);
}

/* A network filesystem may report only now that it is full. */
int sink_close_file(struct sink *s, char sum[SINK_SUM_TEXT])
{
	to_hex(gcry_md_read(s->hash, GCRY_MD_SHA256), sum);
	if (fsync(s->fd))
		return cannot_write(s);
	gcry_md_close(s->hash);
	s->hash = NULL;
	return close(s->fd) ? cannot_write(s) : EXIT_OK;
}

void sink_abandon_file(struct sink *s)
{
	if (!s->hash)
		return;
	gcry_md_close(s->hash);
	s->hash = NULL;
	close(s->fd);
}

void sink_sum(const void *buf, size_t len, char sum[SINK_SUM_TEXT])
{
	u8 digest[SINK_SUM_TEXT / 2];

	sha256(buf, len, digest);
	to_hex(digest, sum);
}
