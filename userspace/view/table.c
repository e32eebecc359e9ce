// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "../lib/terminal.h"
#include "table.h"

void table_init(struct table *t, const char *const *head)
{
	memset(t, 0, sizeof(*t));
	table_row(t, "dim");
	for (; head[t->columns]; t->columns++)
		table_add(t, t->columns, "%s", head[t->columns]);
}

void table_row(struct table *t, const char *paint)
{
	if (t->rows < TABLE_ROWS)
		t->paint[t->rows] = paint;
	t->rows++;
}

void table_add(struct table *t, int column, const char *fmt, ...)
{
	va_list ap;
	char *cell;

	if (t->rows > TABLE_ROWS)
		return;
	cell = t->cell[t->rows - 1][column];
	va_start(ap, fmt);
	vsnprintf(cell + strlen(cell), TABLE_CELL - strlen(cell), fmt, ap);
	va_end(ap);
}

void table_print(const struct table *t)
{
	int rows = min(t->rows, TABLE_ROWS);
	size_t width[TABLE_COLUMNS] = { 0 };

	for (int r = 0; r < rows; r++) {
		for (int c = 0; c < t->columns; c++)
			width[c] = max(width[c], strlen(t->cell[r][c]));
	}
	for (int r = 0; r < rows; r++) {
		printf("  %s", t->paint[r] ? color(t->paint[r]) : "");
		for (int c = 0; c < t->columns; c++) {
			bool last = c == t->columns - 1;

			printf("%-*s%s", last ? 0 : (int)width[c], t->cell[r][c], last ? "" : "  ");
		}
		printf("%s\n", t->paint[r] ? color("off") : "");
	}
}
