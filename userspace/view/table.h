/* SPDX-License-Identifier: GPL-2.0 */
/* Rows of cells, printed in columns as wide as needed. */
#ifndef RAFTBLK_TOOL_TABLE_H
#define RAFTBLK_TOOL_TABLE_H

#include "../../kernel/uapi/raftblk_disk.h"
#include "../../kernel/core/base/port.h"

#define TABLE_ROWS	(RAFTBLK_MAX_SHARDS + 2)
#define TABLE_COLUMNS	6
#define TABLE_CELL	200

/**
 * struct table - a table, with its head in the first row
 * @paint: the colour of a row, or NULL
 */
struct table {
	int rows, columns;
	char cell[TABLE_ROWS][TABLE_COLUMNS][TABLE_CELL];
	const char *paint[TABLE_ROWS];
};

/* @head: the titles of the columns, and then NULL */
void table_init(struct table *t, const char *const *head);

/* Begin another row.  Rows for which there is no room are left out. */
void table_row(struct table *t, const char *paint);

/* Append to a cell of the last row. */
void table_add(struct table *t, int column, const char *fmt, ...) __printf(3, 4);

void table_print(const struct table *t);

#endif /* RAFTBLK_TOOL_TABLE_H */
