/* SPDX-License-Identifier: GPL-2.0 */
/* Asking for changes of a volume's keyring, and showing its keys. */
#ifndef RAFTBLK_TOOL_KEYS_H
#define RAFTBLK_TOOL_KEYS_H

#include "../lib/token.h"
#include "../module/target.h"

/* These return EXIT_OK, or an exit code after an error message. */

int keys_rotate(const struct target *t);
int keys_parse_encrypt(const char *text, bool *encrypt);
int keys_set_encrypt(const struct target *t, bool encrypt);

/* Get the token that serves any number of joins until the key changes.  Erase it after use. */
int keys_plain_token(struct target *t, struct token *token);

/* Make a token that lasts @seconds, and with @once serves only one join.  Erase it after use. */
int keys_new_token(const struct target *t, u32 seconds, bool once, struct token *token);

/* Print the fingerprints of the members' keys. */
int keys_list(const struct target *t);

#endif /* RAFTBLK_TOOL_KEYS_H */
