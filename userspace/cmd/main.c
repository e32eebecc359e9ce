// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/pasted.h"
#include "args.h"
#include "failure.h"
#include "hint.h"
#include "verbs.h"

/* If stderr is closed, the next file to be opened takes its number, and messages go there. */
static void fill_standard_files(void)
{
	int fd = 0;

	while (fd >= 0 && fd <= STDERR_FILENO)
		fd = open("/dev/null", O_RDWR);
	close(fd);
}

static int run(struct args *a, int argc, char **argv)
{
	const struct verb *v;
	int ret;

	if (argc < 2) {
		fputs("usage: raftblk VERB [ARGUMENTS] [OPTIONS]\n"
		      "'raftblk help' lists the verbs.\n", stderr);
		return EXIT_USAGE;
	}
	if (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h"))
		argv[1] = "help";
	if (!strcmp(argv[1], "--version") || !strcmp(argv[1], "-V"))
		argv[1] = "version";
	v = verb_find(argv[1]);
	if (!v)
		return verb_refuse(argv[1]);
	fail_verb = v->name;
	ret = args_parse(a, v, argc - 2, argv + 2);
	if (ret)
		return ret - 1;
	ret = verb_run(a);
	/* A full disk or a closed pipe must not look like success. */
	if (fflush(stdout) && !ret)
		return fail(EXIT_ERROR, "cannot write the output: %m");
	return ret;
}

/* The words of a command that the verb runs are passed on as they are. */
static int own_words(int argc, char **argv)
{
	const struct verb *v = argc > 1 ? verb_find(argv[1]) : NULL;

	for (int i = 2; v && v->has_command && i < argc; i++)
		if (!strcmp(argv[i], "--"))
			return i;
	return argc;
}

/* The parser may have stopped at an earlier word. */
static bool wants_json(int argc, char **argv)
{
	for (int i = 1; i < argc && strcmp(argv[i], "--"); i++)
		if (!strcmp(argv[i], "--json"))
			return true;
	return false;
}

int main(int argc, char **argv)
{
	struct args a = { 0 };
	int ret;

	fill_standard_files();
	/* The caller may have ignored SIGCHLD, and then the exit codes of children are lost. */
	signal(SIGCHLD, SIG_DFL);
	if (own_words(argc, argv) == argc)
		argc = pasted_trim(argc, argv);
	ret = run(&a, argc, argv);
	if (ret == EXIT_ERROR || ret == EXIT_USAGE)
		pasted_explain(own_words(argc, argv), argv);
	if (ret == EXIT_NO_MODULE)
		hint_print(&a, ret);
	else if ((ret == EXIT_ERROR || ret == EXIT_USAGE) && !hint_print(&a, ret))
		failure_suggest_pool(&a, ret);
	if (ret && wants_json(argc, argv))
		failure_print_json(&a, ret);
	return ret;
}
