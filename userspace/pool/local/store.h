/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Reading and changing the catalog, which is the data of the pool's root.  Anything may be hidden
 * in a damaged record.  So a machine that sees one neither acts on the catalog nor changes it, but
 * asks the others to write that block again.
 */
#ifndef RAFTBLK_TOOL_STORE_H
#define RAFTBLK_TOOL_STORE_H

#include "pool.h"

/*
 * Read @p->catalog.  Others may be changing it, but each record is whole.  Return 0 or -errno.
 * -EUCLEAN: it was read, but has damaged records
 */
int store_try_read(struct pool *p);

/* The same for tend: after -EUCLEAN, ask the other machines, but do not wait for them. */
int store_read_or_ask(struct pool *p);

/* The same for a command: wait for them too.  Return an exit code, after a message. */
int store_read(struct pool *p);

/* Change @p->catalog, or refuse with an exit code.  Be brief, because all other writers wait. */
typedef int catalog_edit(struct pool *p, void *arg);

/*
 * Read the catalog and the machines, call @edit, and store the records that it has changed.  Nobody
 * changes the catalog in between.  After an error all begins again, although some records may have
 * been stored.  So @edit has to take its own result for a success.
 */
int store_change(struct pool *p, catalog_edit *edit, void *arg);

#endif /* RAFTBLK_TOOL_STORE_H */
