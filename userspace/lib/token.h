/* SPDX-License-Identifier: GPL-2.0 */
/* The token that lets a machine join, or attach as a client. */
#ifndef RAFTBLK_TOOL_TOKEN_H
#define RAFTBLK_TOOL_TOKEN_H

#include <stdio.h>

#include "../../kernel/core/format/keys.h"

enum token_kind {
	TOKEN_JOIN,
	TOKEN_CLIENT,
};

/**
 * struct token - what a machine needs to join a volume, or to attach to it
 */
struct token {
	u8 uuid[16];
	u8 key[RAFTBLK_KEY_LEN];
};

/*
 * "rb1", or "rc1" for a client, and 84 characters of base 32, which encode uuid, key and their CRC32C.
 * @buf: TOKEN_TEXT bytes
 */
#define TOKEN_TEXT	(3 + 84 + 1)
char *token_format(const struct token *t, enum token_kind kind, char *buf);

/* A token was printed.  On a terminal, say that it is a secret. */
void token_warn(void);

#define TOKEN_INPUT	4096	/* bytes that are searched for a token */

/*
 * Take the first token that begins a line of @f.  It may take several lines, and nothing after the
 * last one is read.  Return NULL, or what is wrong.
 * @typed: ask for each further line, and end at an empty one.
 */
const char *token_read(FILE *f, bool typed, enum token_kind kind, struct token *t);

/* The same from a string. */
const char *token_parse(const char *text, enum token_kind kind, struct token *t);

#endif /* RAFTBLK_TOOL_TOKEN_H */
