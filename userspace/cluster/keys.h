/* SPDX-License-Identifier: GPL-2.0 */
/* Asking for changes of a volume's keyring, and showing its keys. */
#ifndef RAFTBLK_TOOL_KEYS_H
#define RAFTBLK_TOOL_KEYS_H

#include "../lib/token.h"
#include "../module/nl.h"

/* These return EXIT_OK, or an exit code after an error message. */

int keys_rotate(struct nl *nl, const char *volume);
int keys_parse_encrypt(const char *text, bool *encrypt);
int keys_set_encrypt(struct nl *nl, const char *volume, bool encrypt);

/* Get the token that serves any number of joins until the key changes.  The caller erases @t. */
int keys_plain_token(struct nl *nl, const char *volume, struct token *t);

/* Make a token that lasts @seconds, and with @once serves only one join.  The caller erases @t. */
int keys_new_token(struct nl *nl, const char *volume, u32 seconds, bool once, struct token *t);

/* Print the fingerprints of the members' keys. */
int keys_list(struct nl *nl, const char *volume);

#endif /* RAFTBLK_TOOL_KEYS_H */
