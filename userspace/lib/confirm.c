// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "confirm.h"
#include "error.h"
#include "text.h"

int confirm_name(const char *warning, const char *what, const char *name)
{
	char line[128];

	fprintf(stderr, "%s\n", warning);
	if (!isatty(STDIN_FILENO))
		return fail(REFUSED(NOT_CONFIRMED), "nothing was done, because there is no terminal to ask on; --yes "
			    "goes on without asking");
	fprintf(stderr, "Type the %s's name to go on: ", what);
	if (!fgets(line, sizeof(line), stdin))
		return fail(REFUSED(NOT_CONFIRMED), "nothing was done");
	if (strcmp(text_trim(line), name))
		return fail(REFUSED(NOT_CONFIRMED), "that is not the %s's name; nothing was done", what);
	return EXIT_OK;
}

int confirm_if_terminal(const char *warning, const char *what, const char *name)
{
	if (isatty(STDIN_FILENO))
		return confirm_name(warning, what, name);
	fprintf(stderr, "%s\nGoing on, because there is no terminal to ask on.\n", warning);
	return EXIT_OK;
}

int confirm_unasked(const char *warning, const char *what, const char *name)
{
	(void)what, (void)name;
	fprintf(stderr, "%s\n", warning);
	return EXIT_OK;
}
