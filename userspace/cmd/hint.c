// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/pooled.h"
#include "../module/volume.h"
#include "hint.h"
#include "verbs.h"

static bool __printf(1, 2) say(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vfprintf(stderr, fmt, ap);
	va_end(ap);
	fputc('\n', stderr);
	return true;
}

static bool is_name(const char *word)
{
	char pool[RAFTBLK_NAME_LEN];

	return !name_problem(pooled_split(word, pool) ?: word);
}

/* ---- options, settings and arguments in each other's form ---- */

static const struct opt *find_option(const struct verb *v, const char *name)
{
	for (const struct opt *o = v->opts; o && o->name; o++)
		if (!strcmp(o->name, name))
			return o;
	return NULL;
}

/* The help of 'set' begins a line with each setting. */
static bool is_setting(const char *name)
{
	return strstr(set_verb.help, FORMAT("\n%s=", name));
}

static bool is_argument(const struct verb *v, const char *name)
{
	char *rest = strdupa(v->args);

	for (const char *word; (word = strtok_r(rest, " []|", &rest));)
		if (isupper(word[0]) && !strcasecmp(word, name))
			return true;
	return false;
}

static bool hint_at_option(const struct args *a)
{
	const char *word = a->refused[0] + strspn(a->refused[0], "-"), *equals = strchr(word, '=');
	const char *name = FORMAT("%.*s", (int)strcspn(word, "="), word);
	const char *value = equals ? equals + 1 : a->refused[1];
	bool named = a->nr_pos && is_name(a->pos[0]) &&
		     (a->verb == &set_verb || a->verb == &create_verb);

	if (find_option(a->verb, name))
		return a->refused[0][1] != '-' && name[1] &&
		       say("That option has two dashes: --%s.", name);
	if (is_setting(name))
		return say("That is a setting: 'raftblk set %s %s=%s'.",
			   named ? a->pos[0] : "NAME", name,
			   value && value[0] != '-' ? value : "VALUE");
	return is_argument(a->verb, name) && say("That is no option; leave out --%s.", name);
}

static bool hint_at_setting(const struct args *a, const char *word)
{
	const char *equals = strchr(word, '=');
	const struct opt *o = !equals ? NULL :
			      find_option(a->verb, FORMAT("%.*s", (int)(equals - word), word));

	return o && say("Here that is an option: --%s%s.", o->name, o->arg ? equals : "");
}

static bool hint_at_form(const struct args *a)
{
	if (a->refused)
		return a->refused[0][0] == '-' ? hint_at_option(a) :
		       hint_at_setting(a, a->refused[0]);
	for (int i = 0; i < a->nr_pos; i++)
		if (hint_at_setting(a, a->pos[i]))
			return true;
	return false;
}

/* ---- words in the place of the volume's name ---- */

static bool hint_at_verb(const struct args *a)
{
	static const struct {
		const char *typed, *meant;
	} forms[] = {
		{ "backup list", "backups DIR" },
		{ "backup ls", "backups DIR" },
		{ "backups list", "backups DIR" },
		{ "backup check", "backups DIR --check" },
		{ "backup verify", "backups DIR --check" },
		{ "backups check", "backups DIR --check" },
		{ "backup create", "backup NAME DIR" },
		{ "backup restore", "restore DIR POOL/NAME" },
		{ "create snapshot", "snapshot create POOL/NAME@SNAP" },
		{ "delete snapshot", "snapshot delete POOL/NAME@SNAP" },
	};
	const char *typed = FORMAT("%s %s", a->verb->name, a->pos[0]);

	for (size_t i = 0; i < ARRAY_SIZE(forms); i++)
		if (!strcmp(forms[i].typed, typed))
			return say("If '%s' is no volume, the command is 'raftblk %s'.", a->pos[0],
				   forms[i].meant);
	return false;
}

/* Is @word what the verb takes after the name?  No path is looked up, because that may hang. */
static bool is_second(const struct verb *v, const char *word)
{
	u64 bytes;

	if (!strcmp(v->args, "[NAME] SIZE"))
		return !parse_size(word + (word[0] == '+'), &bytes);
	return (!strcmp(v->args, "NAME DIR") || !strcmp(v->args, "NAME [DEV]")) &&
	       (word[0] == '/' || word[0] == '.') && !strstr(word, "/dev/raftblk");
}

static bool hint_at_order(const struct args *a)
{
	return a->nr_pos == 2 && is_second(a->verb, a->pos[0]) && is_name(a->pos[1]) &&
	       !is_second(a->verb, a->pos[1]) &&
	       say("The volume comes first: 'raftblk %s %s %s'.", a->verb->name, a->pos[1], a->pos[0]);
}

/* ---- a timer whose name was not escaped ---- */

static char *dashes_for_slashes(char *text)
{
	for (char *slash = text; (slash = strchr(slash, '/'));)
		*slash = '-';
	return text;
}

/* Find the volume whose name differs from @name only in dashes, and write it to @name. */
static bool find_with_dashes(char name[PATH_MAX])
{
	const char *flat = dashes_for_slashes(FORMAT("%s", name));
	struct nl_volume *all __put = NULL;
	struct nl nl __nl_close = { };

	if (!nl_open(&nl, true))
		nl_get_all(&nl, &all);
	list_for_each(vol, all) {
		const char *full = FULL_NAME_TEXT(vol);

		if (!strcmp(dashes_for_slashes(FORMAT("%s", full)), flat))
			return strcmp(full, name) && strcpy(name, full);
	}
	return false;
}

/* A volume need not be on this machine.  But no name has two slashes. */
static bool guess_dashes(char *name)
{
	char *rest = strchr(name, '/') + 1;

	return strchr(rest, '/') && dashes_for_slashes(rest) && is_name(name);
}

static bool hint_at_timer(const struct args *a)
{
	int at = a->verb == &snapshot_verb;
	const char *word = at < a->nr_pos && (at || a->verb == &backup_verb) ? a->pos[at] : "";
	char *name = FORMAT("%.*s", (int)strcspn(word, "@"), word);

	return strchr(name, '/') && (find_with_dashes(name) || guess_dashes(name)) &&
	       say("systemd turns each dash in a timer's name into a slash. The timer of %s is "
		   "raftblk-%s@$(systemd-escape %s).timer.", name, a->verb->name, name);
}

bool hint_print(const struct args *a, int code)
{
	enum raftblk_refusal cause = fail_cause(code);

	if (!a->verb || (cause != RAFTBLK_REFUSAL_INVALID && cause != RAFTBLK_REFUSAL_NOT_UP &&
			 cause != RAFTBLK_REFUSAL_NOT_FOUND && cause != RAFTBLK_REFUSAL_NO_MODULE))
		return false;
	return (code == EXIT_USAGE && hint_at_form(a)) ||
	       (a->nr_pos && (hint_at_verb(a) || hint_at_order(a) || hint_at_timer(a)));
}
