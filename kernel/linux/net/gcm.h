/* SPDX-License-Identifier: GPL-2.0 */
/* Records with AES-256-GCM, from the kernel's crypto API. */
#ifndef RAFTBLK_NET_GCM_H
#define RAFTBLK_NET_GCM_H

#include "../../core/secure/record.h"

struct dentry;
struct raftblk_engine;

/* Of a record's content.  The kernel would allocate memory for a block that crosses a page. */
#define RAFTBLK_GCM_ALIGN	16

/**
 * struct raftblk_direction - the cipher of one direction of a connection; one task at a time
 * @engine: NULL, or the one that was given this key last.  Only GCM has engines
 */
struct raftblk_direction {
	struct raftblk_cipher cipher;
	struct raftblk_engine *engine;
};

/* When the module is loaded and unloaded.  If the first one fails, there is just no GCM. */
void raftblk_gcm_init(struct dentry *debugfs);
void raftblk_gcm_exit(void);

bool raftblk_gcm_is_there(void);

/*
 * As raftblk_seal() and raftblk_unseal(), but both may return any -errno.  They allocate nothing.
 * They may sleep while a record of another connection is computed.
 */
int raftblk_gcm_seal(struct raftblk_direction *d, u8 *record, u32 bytes);
int raftblk_gcm_unseal(struct raftblk_direction *d, u8 *record, u32 length);

/* Erase the key from its engine.  Call this before @d is freed.  May sleep. */
void raftblk_gcm_forget(struct raftblk_direction *d);

#endif /* RAFTBLK_NET_GCM_H */
