/* SPDX-License-Identifier: GPL-2.0 */
/* Verbs and their options, and the parser of a command line. */
#ifndef RAFTBLK_TOOL_ARGS_H
#define RAFTBLK_TOOL_ARGS_H

#include "../module/target.h"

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
	OPT_FSTAB,
	OPT_ROOTS,
	OPT_YES,
	OPT_CHECK,
	OPT_REPAIR,
	OPT_REWRITE,
	OPT_STOP,
	OPT_IF_LEADER,
	OPT_UNMOUNT,
	OPT_MOUNT,
	OPT_START,
	OPT_LAYER,
	OPT_WITH,
	OPT_PREFER,
	OPT_RETURN_AFTER,
	OPT_WAIT,
	OPT_ON_STUCK,
	OPT_SETTINGS,
	OPT_EACH_SHARD,
	OPT_RUN,
	OPT_DRY_RUN,
	OPT_LOOK,
	OPT_CATALOG,
	OPT_COMPAT,
	OPT_ELECTION,
	OPT_IS_NEEDED,
	OPT_NONBLOCK,
	OPT_CONFLICT_EXIT_CODE,
	OPT_COMMAND,
	OPT_EXCLUSIVE,
	OPT_GRACE,
	OPT_AT_LEAST,
	OPT_SHARED,
	OPT_STATUS,
	OPT_ONCE,
	OPT_EXPIRES,
	OPT_VG,
	OPT_SHARDS,
	OPT_COPIES,
	OPT_DRAIN,
	OPT_LARGE_WRITES,
	OPT_ADOPT,
	OPT_NAME,
	OPT_KEEP_COPIES,
	OPT_POOL,
	OPT_FROM,
	OPT_KEEP,
	OPT_UNDRAIN,
	OPT_FULL,
	OPT_EVERY,
	OPT_ON,
	OPT_TO,
	OPT_DETACH,
	OPT_ALL,
	OPT_EXCEPT,
	OPT_MAX
};

/* The jobs that an option is for, in a verb that has several; see args_misfit() */
enum opt_use {
	FOR_PLAIN = 1 << TARGET_PLAIN,
	FOR_SHARDS = 1 << TARGET_SHARDS,
	FOR_POOL = 1 << TARGET_POOL,
	FOR_POOLED = 1 << TARGET_POOLED,
	FOR_CLONE = 1 << TARGET_KINDS,		/* create --from */
	FOR_CATALOG = FOR_CLONE << 1,		/* rescue --catalog */
	REQUIRED = FOR_CATALOG << 1,		/* its jobs need it */
	FOR_ALL = REQUIRED - 1,
	FOR_VOLUMES = FOR_PLAIN | FOR_SHARDS | FOR_POOLED,
	FOR_ROOTS = FOR_PLAIN | FOR_SHARDS | FOR_POOL,
};

/**
 * struct opt - an option of a verb
 * @arg: name of its value in the help; NULL if it takes none
 */
struct opt {
	enum opt_id id;
	const char *name;
	const char *arg;
	const char *help;
	enum opt_use use;
};

/* Options that several verbs have */
#define OPT_DEF_ADDR \
	{ OPT_ADDR, "addr", "ADDR[:PORT]", \
	  "address on which this member listens; port 7450 by default", FOR_ROOTS | REQUIRED }
#define OPT_DEF_FORCE_DATA \
	{ OPT_FORCE, "force", NULL, "overwrite what is on the device", FOR_PLAIN }
#define OPT_DEF_FORCE_LABEL \
	{ OPT_FORCE, "force", NULL, "go on even if another program has put a label on DEV", FOR_ALL }
#define OPT_DEF_LOG_DEVICE \
	{ OPT_LOG_DEVICE, "log-device", "DEV", \
	  "keep the log on this device, for example a fast small one", FOR_PLAIN }
#define OPT_DEF_LARGE_WRITES \
	{ OPT_LARGE_WRITES, "large-writes", "once|twice", \
	  "how often large writes go to DEV; by default once on an SSD of 8 GiB or more", FOR_VOLUMES }
#define OPT_DEF_ASSUME_ZERO \
	{ OPT_ASSUME_ZERO, "assume-zero", NULL, \
	  "do not zero the data area; only for a device that already reads as zeros", FOR_PLAIN }
#define OPT_DEF_DRY_ADOPT \
	{ OPT_DRY_RUN, "dry-run", NULL, "with --adopt: show what would happen; DEV may be in use", FOR_PLAIN }
#define OPT_DEF_EXCEPT \
	{ OPT_EXCEPT, "except", "NAMES", "for a pool: leave these volumes out, as in scratch,tmp-*", FOR_POOL }
#define OPT_DEF_YES \
	{ OPT_YES, "yes", NULL, "do not ask for confirmation", FOR_ALL }
#define OPT_DEF_JSON \
	{ OPT_JSON, "json", NULL, "print everything as JSON", FOR_ALL }
#define OPT_DEF_SHOW_SHARDS \
	{ OPT_EACH_SHARD, "shards", NULL, "show the state, leader and copies of each shard", FOR_ALL }
#define OPT_END	{ .name = NULL }

#define ARGS_MAX	8

struct verb;

/**
 * struct args - a parsed command line
 * @pos: the words that are no options; verb_run() may add the @name that it has found
 * @opt: value of each option; "" for options without one, NULL if not given
 * @list: the options that may be repeated, in their order; each ARGS_MAX times at most
 * @command: the words after "--" if the verb has a command; the last one is NULL
 * @refused: NULL, or the words from the one that the parser has not taken
 */
struct args {
	const struct verb *verb;
	const char *pos[ARGS_MAX + 1];
	int nr_pos;
	char name[RAFTBLK_NAME_LEN];
	const char *opt[OPT_MAX];
	struct {
		enum opt_id id;
		const char *value;
	} list[4 * ARGS_MAX];
	int nr_list;
	char **command;
	char **refused;
};

/* What a verb does with a pool, and with one of its volumes */
enum verb_pools {
	POOLS_AS_PLAIN,		/* both are volumes like any other; POOL/NAME stands for NAME */
	POOLS_ROOT_ONLY,	/* it is about machines or keys, which belong to the pool */
	POOLS_VOLUMES_ONLY,	/* it is about data, which the root does not have */
	POOLS_BY_NAME,		/* POOL/NAME need not be up here; if it is, NAME will do */
	POOLS_BY_FULL_NAME,	/* the same, but only POOL/NAME means a volume in a pool */
};

/**
 * struct verb - a command of the tool
 * @args: its arguments as shown in the help
 * @min, @max: allowed number of arguments
 * @opts: its options; the last one has no name
 * @headings: NULL, or for each option the job whose options begin with it
 * @letters: NULL, or the short forms of the first options, in their order
 * @has_command: a command to run follows after "--"
 * @help: text below the synopsis
 * @run: the function of a verb that has no target
 * @check: NULL, or finds usage errors before @needs_up is checked
 * @on: the function for each kind of target.  The first, that of TARGET_OTHER, also serves each
 *	kind that has none
 * @needs_up: refuse a target that is not up, except as @pools allows
 * @unnamed: if the volume's name was left out, return where in the arguments it belongs, else -1.
 *	NULL if it has to be given, or if the verb does without it
 * @by_catalog: NULL, or tells the command lines for which POOLS_BY_NAME holds instead of @pools
 * @for_pooled: NULL, or with POOLS_ROOT_ONLY a sentence on what to do for one volume of a pool
 * @any_module: it works with the module of the first release, too
 */
struct verb {
	const char *name;
	const char *args;
	int min, max;
	const char *summary;
	const struct opt *opts;
	const char *const *headings;
	const char *letters;
	bool has_command;
	const char *help;
	const char *for_pooled;
	int (*run)(const struct args *a);
	int (*check)(const struct args *a);
	int (*on[TARGET_KINDS])(struct target *t, const struct args *a);
	bool needs_up;
	int (*unnamed)(const struct args *a);
	bool any_module;
	enum verb_pools pools;
	bool (*by_catalog)(const struct args *a);
};

int args_parse(struct args *a, const struct verb *v, int argc, char **argv);
void verb_help(const struct verb *v);
void verb_usage(const struct verb *v);

/* The element of the array @table whose name is @word, or NULL */
#define find_named(table, word) ({ \
	size_t at_ = 0; \
	while (at_ < ARRAY_SIZE(table) && strcmp((table)[at_].name, word)) \
		at_++; \
	at_ < ARRAY_SIZE(table) ? &(table)[at_] : NULL; \
})

/* Was the option given, and with this @value? */
bool args_is(const struct args *a, enum opt_id id, const char *value);

/* The first option that was given and is for none of the @jobs, or NULL. */
const struct opt *args_misfit(const struct args *a, enum opt_use jobs);

/* Return the value @text of @option as a number from 1 to @most, or 0 after a message. */
unsigned int args_count(const char *option, const char *text, unsigned int most);

/* For @unnamed: the name comes first. */
int args_first_missing(const struct args *a);

#endif /* RAFTBLK_TOOL_ARGS_H */
