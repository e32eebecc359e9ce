// SPDX-License-Identifier: GPL-2.0
/* client: showing and changing the machines that may use a volume without a disk. */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../kernel/core/format/clients.h"
#include "../../kernel/uapi/raftblk.h"
#include "../cluster/attached.h"
#include "../cluster/clients.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/node.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "args.h"
#include "verbs.h"

static const char *state_of(struct nl_client *client)
{
	if (client->fenced)
		return "fenced";
	if (!client->has.public_key)
		return "has not attached yet";
	if (!client->connected)
		return client->writes ? "not connected here, may write" : "not connected here";
	return client->writes ? "connected, writes" : "connected";
}

static int client_list(struct target *t, const struct args *a)
{
	struct nl_volume *vol = t->vol;

	if (a->opt[OPT_JSON]) {
		j_print(spec_json_list(vol->clients));
	} else if (!vol->clients) {
		printf("%s has no clients; 'raftblk client add' makes one\n", vol->name);
	} else {
		printf("%-8s %-19s %s\n", "NODE", "NAME", "STATE");
		list_for_each(c, vol->clients)
			printf("%-8" PRIu64 " %-19s %s\n", c->id, c->name, state_of(c));
	}
	return EXIT_OK;
}

/* This member comes first, because it is known to have the new token. */
static void show_attach(struct nl_volume *vol)
{
	const char *before = "raftblk attach ";
	struct raftblk_addr addr;

	for (int self = 1; self >= 0; self--) {
		list_for_each(m, vol->members) {
			if (m->self != self || address_from_module(&m->address, &addr))
				continue;
			printf("%s%s", before, addr.port == RAFTBLK_DEFAULT_PORT ?
			       m->address.ip : ADDRESS_TEXT(&addr));
			before = ",";
		}
	}
	putchar('\n');
}

static int client_add(struct target *t, const struct args *a)
{
	char text[TOKEN_TEXT];
	struct token token;
	int ret = clients_add(t, a->pos[2], &token);

	if (!ret) {
		show_attach(t->vol);
		/* Not as an option, because sudo and the shell note commands. */
		puts(token_format(&token, TOKEN_CLIENT, text));
	}
	if (!ret && isatty(STDOUT_FILENO))
		fprintf(stderr, "\nRun the first line on %s. It asks for the token, which is the second line.\n"
			"Keep the token secret: the first machine that uses it can read and write the volume.\n",
			a->pos[2]);
	explicit_bzero(&token, sizeof(token));
	explicit_bzero(text, sizeof(text));
	return ret;
}

static int client_remove(struct target *t, const struct args *a)
{
	struct nl_volume *vol = t->vol;
	const char *which = a->pos[2];
	u32 id;
	int ret = isdigit((unsigned char)which[0]) ? node_parse_id(which, &id) :
						     node_find(vol, NODE_CLIENT, which, &id);

	if (ret)
		return ret;
	/* With shards, the id of a client that is gone finishes its removal. */
	if (!clients_find(vol, id) &&
	    !(vol->has.shards && raftblk_is_client(id) && id < RAFTBLK_MACHINE_IDS))
		return fail(REFUSED(NOT_FOUND), "%s has no client %s; 'raftblk client list' shows them",
			    vol->name, which);
	/* A catalog that cannot be read must not keep the client's token valid. */
	if (t->kind == TARGET_POOL && !target_open_pool(t))
		pool_prepare_removal(t->pool, id);
	ret = clients_remove(t, id);
	if (!ret && !clients_find(vol, id))
		printf("%s has no client %s. If it had one, its removal is now complete\n",
		       vol->name, which);
	else if (!ret)
		printf("%s: %s is removed, and can neither read nor write any more\n", vol->name,
		       which);
	return ret;
}

static const struct action {
	const char *name;
	int words;
	int (*run)(struct target *t, const struct args *a);
} actions[] = {
	{ "list", 2, client_list },
	{ "add", 3, client_add },
	{ "remove", 3, client_remove },
};

static bool name_is_ok(const char *text)
{
	char name[RAFTBLK_NAME_LEN] = "";

	return snprintf(name, sizeof(name), "%s", text) < (int)sizeof(name) &&
	       raftblk_client_name_ok(name);
}

static int check_words(const struct args *a, const struct action *action)
{
	if (!action)
		return fail(EXIT_USAGE, "unknown action '%s'; try list, add or remove", a->pos[0]);
	if (a->nr_pos != action->words)
		return fail(EXIT_USAGE, "usage: raftblk client %s [NAME]%s", action->name,
			    action->run == client_list ? "" : " CLIENT");
	if (action->run == client_add && !name_is_ok(a->pos[2]))
		return fail(EXIT_USAGE, "a client's name begins with a letter, and has up to 31 letters, digits "
			    "and . _ -, unlike '%s'", a->pos[2]);
	return EXIT_OK;
}

static int run_client(struct target *t, const struct args *a)
{
	const struct action *action = find_named(actions, a->pos[0]);
	int ret = check_words(a, action) ?: target_require(t) ?: attached_refuse(t->vol);

	/* 'raftblk client add vol0' lacks the client, not the volume. */
	if (!ret && action->run == client_add && !strcmp(a->pos[2], t->vol->name))
		ret = fail(EXIT_USAGE, "'%s' is the volume; add a name for the client, such as its host name",
			   a->pos[2]);
	return ret ?: action->run(t, a);
}

static int unnamed_client(const struct args *a)
{
	const struct action *action = find_named(actions, a->pos[0]);

	return action && a->nr_pos == action->words - 1 ? 1 : -1;
}

static const struct opt client_opts[] = {
	OPT_DEF_JSON,
	OPT_END
};

const struct verb client_verb = {
	.name = "client", .args = "list|add|remove [NAME] [CLIENT]", .min = 1, .max = 3,
	.summary = "show and change the machines that use a volume without a disk",
	.opts = client_opts, .on = { run_client }, .unnamed = unnamed_client,
	.pools = POOLS_ROOT_ONLY,
	.help =
	"list NAME            show the clients, and whether they are connected here\n"
	"add NAME CLIENT      print the command and the token for one new machine\n"
	"remove NAME CLIENT   shut a client out for good, even if it is writing\n"
	"\n"
	"Run these on a member. CLIENT is a name of your choice; take the machine's host name.\n"
	"A client can read and write the whole volume, but has no vote and no copy, and cannot\n"
	"change the members. A volume has 24 clients at most.\n"
	"\n"
	"The name has to begin with a letter; 'remove' also takes the node id. A token serves\n"
	"only the first machine that uses it. When 'remove' has succeeded, no write of that\n"
	"machine takes effect any more.\n"
	"\n"
	"Example: raftblk client add vol0 web1",
};
