/* SPDX-License-Identifier: GPL-2.0 */
/* Rows of cells, printed in columns as wide as needed. */
#ifndef RAFTBLK_TOOL_TABLE_H
#define RAFTBLK_TOOL_TABLE_H

#include "../../kernel/core/base/port.h"

#define TABLE_COLUMNS	8
#define TABLE_CELL	200

/* @paint: its colour, or NULL */
struct table_row {
	char cell[TABLE_COLUMNS][TABLE_CELL];
	const char *paint;
};

/* The head is the first row. */
struct table {
	int rows, columns;
	struct table_row *row;
};

/* Begin a table with these titles of columns.  A NULL ends them. */
#define TABLE(...)	table_new((const char *const[]){ __VA_ARGS__, NULL })
struct table table_new(const char *const *head);

/* Begin another row. */
void table_row(struct table *t, const char *paint);

/* Append to a cell of the last row. */
void table_add(struct table *t, int column, const char *fmt, ...) __printf(3, 4);

/* Print the table, and free it. */
void table_print(struct table *t);

#endif /* RAFTBLK_TOOL_TABLE_H */
