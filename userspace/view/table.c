// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/terminal.h"
#include "table.h"

struct table table_new(const char *const *head)
{
	struct table t = { 0 };

	table_row(&t, "dim");
	for (; head[t.columns]; t.columns++)
		table_add(&t, t.columns, "%s", head[t.columns]);
	return t;
}

void table_row(struct table *t, const char *paint)
{
	t->row = reallocarray(t->row, t->rows + 1, sizeof(*t->row));
	if (!t->row)
		abort();
	t->row[t->rows++] = (struct table_row){ .paint = paint };
}

void table_add(struct table *t, int column, const char *fmt, ...)
{
	char *cell = t->row[t->rows - 1].cell[column];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(cell + strlen(cell), TABLE_CELL - strlen(cell), fmt, ap);
	va_end(ap);
}

void table_print(struct table *t)
{
	size_t width[TABLE_COLUMNS] = { 0 };

	for (int r = 0; r < t->rows; r++) {
		for (int c = 0; c < t->columns; c++)
			width[c] = max(width[c], strlen(t->row[r].cell[c]));
	}
	for (int r = 0; r < t->rows; r++) {
		printf("  %s", t->row[r].paint ? color(t->row[r].paint) : "");
		for (int c = 0; c < t->columns; c++) {
			bool last = c == t->columns - 1;

			printf("%-*s%s", last ? 0 : (int)width[c], t->row[r].cell[c],
			       last || !width[c] ? "" : "  ");
		}
		printf("%s\n", t->row[r].paint ? color("off") : "");
	}
	free(t->row);
}
