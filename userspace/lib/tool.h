/* SPDX-License-Identifier: GPL-2.0 */
/* The tool: verbs, options, exit codes, and common functions. */
#ifndef RAFTBLK_TOOL_H
#define RAFTBLK_TOOL_H

#include "../../kernel/core/base/port.h"
#include "../../kernel/version.h"

#define __printf(a, b)	__attribute__((format(printf, a, b)))

/* Where the packages put Documentation */
#define DOCUMENTS	"/usr/share/doc/raftblk-utils/Documentation"

/* Exit codes; part of the interface, listed in the man page */
enum exit_code {
	EXIT_OK = 0,
	EXIT_ERROR = 1,		/* refused, or something failed */
	EXIT_USAGE = 2,		/* the command line is wrong */
	EXIT_PERM = 3,		/* not permitted */
	EXIT_TIMEOUT = 4,	/* no answer in time */
	EXIT_NO_MODULE = 5,	/* the kernel module is not loaded */
	EXIT_NO_ADDRESS = 6,	/* this machine lacks the member's address, or it is in use */
	EXIT_NO_LOG = 7,	/* the member's log device is missing, or not there yet */
	/* status: how the worst volume is, see health.h */
	EXIT_CATCHING_UP = 10,
	EXIT_DEGRADED = 11,
	EXIT_ELECTING = 12,
	EXIT_STOPPED = 13,
	EXIT_FAULT = 14,
};

enum opt_id {
	OPT_ADDR,
	OPT_SIZE,
	OPT_LOG_SIZE,
	OPT_LOG_DEVICE,
	OPT_BLOCK_SIZE,
	OPT_EXTENT_SIZE,
	OPT_FORCE,
	OPT_ASSUME_ZERO,
	OPT_NO_UP,
	OPT_NO_WAIT,
	OPT_ROLE,
	OPT_REPLACE,
	OPT_TOKEN,
	OPT_TOKEN_FILE,
	OPT_JSON,
	OPT_RECORDS,
	OPT_MAP,
	OPT_YES,
	OPT_REPAIR,
	OPT_REWRITE,
	OPT_STOP,
	OPT_IF_LEADER,
	OPT_UNMOUNT,
	OPT_MOUNT,
	OPT_START,
	OPT_PREFER,
	OPT_RETURN_AFTER,
	OPT_WAIT,
	OPT_ON_STUCK,
	OPT_SETTINGS,
	OPT_RUN,
	OPT_DRY_RUN,
	OPT_LOOK,
	OPT_COMPAT,
	OPT_MAX
};

/**
 * struct opt - an option of a verb
 * @arg: name of its value in the help; NULL if it takes none
 * @required: the verb needs it
 */
struct opt {
	enum opt_id id;
	const char *name;
	const char *arg;
	const char *help;
	bool required;
};

#define ARGS_MAX	8

struct verb;

/**
 * struct args - a parsed command line
 * @pos: the others; member_add_name() may add one
 * @opt: value of each option; "" for options without one, NULL if not given
 * @list: values of OPT_START, the only option that may be repeated
 */
struct args {
	const struct verb *verb;
	const char *pos[ARGS_MAX + 1];
	int nr_pos;
	const char *opt[OPT_MAX];
	const char *list[ARGS_MAX];
	int nr_list;
};

/**
 * struct verb - a command of the tool; see verbs.c
 * @args: its arguments as shown in the help
 * @min, @max: allowed number of arguments
 * @opts: its options; the last one has no name
 * @help: text below the synopsis
 * @unnamed: if the volume's name was left out, return where in the arguments it belongs, else -1.
 *	NULL if it has to be given, or if the verb does without it
 */
struct verb {
	const char *name;
	const char *args;
	int min, max;
	const char *summary;
	const struct opt *opts;
	const char *help;
	int (*run)(const struct args *a);
	int (*unnamed)(const struct args *a);
};

extern const struct verb verbs[];	/* the last one has no name */

const struct verb *verb_find(const char *name);

/* args.c */
int args_parse(struct args *a, const struct verb *v, int argc, char **argv);
void verb_help(const struct verb *v);
void verb_usage(const struct verb *v);
int run_help(const struct args *a);

/* For @unnamed: the name comes first. */
int args_first_missing(const struct args *a);

/* one file each, named cmd_*.c */
int run_create(const struct args *a);
int run_join(const struct args *a);
int run_token(const struct args *a);
int run_up(const struct args *a);
int run_down(const struct args *a);
int run_status(const struct args *a);
int run_watch(const struct args *a);
int run_top(const struct args *a);
int run_monitor(const struct args *a);
int run_metrics(const struct args *a);
int run_events(const struct args *a);
int run_transfer(const struct args *a);
int run_member(const struct args *a);
int unnamed_member(const struct args *a);
int run_resize(const struct args *a);
int run_set(const struct args *a);
int unnamed_set(const struct args *a);
int run_verify(const struct args *a);
int run_service(const struct args *a);
int unnamed_service(const struct args *a);
int run_serve(const struct args *a);
int run_guard(const struct args *a);
int run_dump(const struct args *a);
int run_upgrade(const struct args *a);
int run_convert(const struct args *a);
int run_rescue(const struct args *a);
int run_wipe(const struct args *a);
int run_probe(const struct args *a);
int run_version(const struct args *a);

/* util.c */

/* Print "raftblk VERB: message" on stderr.  Returns @code, so that it can end a function. */
int fail(int code, const char *fmt, ...) __printf(2, 3);
extern const char *fail_verb;

/* Exit code for an errno. */
int code_of(int err);

/*
 * "10G" and "10GiB" are 10 * 2^30 bytes, "10GB" are 10 * 10^9, and "1.5T" is a size, too.
 * A size with a unit is rounded down to 4 KiB.  Return 0, or -1 if it is none.
 */
int parse_size(const char *text, u64 *bytes);

/* "500ms", "30s", "5m", or a number of milliseconds.  Return 0 or -1. */
int parse_duration(const char *text, u32 *ms);

/* The same, but only 0 needs no unit, and the result fits into an int. */
int parse_ms(const char *text, u32 *ms);

/* 1536 -> "1.5 KiB"; @buf at least 16 bytes; returns it */
char *format_size(u64 bytes, char *buf);

/* Nanoseconds since 1970 -> "2026-12-19 21:40:12", local time; @buf: TIME_TEXT bytes; returns it */
#define TIME_TEXT	32
char *format_time(u64 ns, char *buf);

/*
 * Before something that cannot be undone: print @warning, and have the user type a name.
 * @what: whose name it is, "volume" or "device"
 * Return EXIT_OK or an exit code.
 */
int confirm_name(const char *warning, const char *what, const char *name);

/* The same for commands that scripts may run without --yes: without a terminal, only warn. */
int confirm_if_terminal(const char *warning, const char *what, const char *name);

/* One of these two */
typedef int confirm_fn(const char *warning, const char *what, const char *name);

/* How many bytes has the UTF-8 character at @p?  0: it is none. */
int utf8_length(const char *p);

/* Get the first line of a file, without its end.  If there is none: "", and return false. */
bool read_first_line(const char *path, char *line, int size);

/* Append to @text, which has room for @size bytes; what does not fit is left out. */
void text_add(char *text, size_t size, const char *fmt, ...) __printf(3, 4);

/*
 * A volume's name has 1 to 31 characters: letters, digits and . _ -, and does not begin
 * with a dot or dash.  Return NULL, or what is wrong.
 */
const char *name_problem(const char *name);

void random_bytes(void *buf, size_t len);
void random_uuid(u8 uuid[16]);
char *format_uuid(const u8 uuid[16], char *buf);	/* @buf: 37 bytes */

/* Use colours and progress bars only on a terminal. */
bool on_terminal(int fd);
/* "red", "green", "yellow", "bold", "dim" or "off"; returns "" if colour is not wanted. */
const char *color(const char *name);

/* Show a fraction as a bar of # and ., or as a percentage; if @total is 0, everything is done. */
#define PROGRESS_BAR	31
char *progress_bar(u64 done, u64 total, char *bar);
unsigned int percent_of(u64 done, u64 total);

u64 now_ms(void);		/* from a clock that never goes back */

/*
 * Redraw one line on stderr; does nothing if stderr is not a terminal.
 * @bytes: the numbers are sizes
 */
void progress_show(const char *what, u64 done, u64 total, bool bytes);
void progress_end(void);

#endif /* RAFTBLK_TOOL_H */
