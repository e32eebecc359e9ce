// SPDX-License-Identifier: GPL-2.0
/* attach, detach: make this machine a client of a volume, and end that. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../cluster/ask.h"
#include "../cluster/attached.h"
#include "../cluster/member.h"
#include "../cluster/wait.h"
#include "../disk/scan.h"
#include "../disk/ticket.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "../pool/local/devices.h"
#include "../service/fstab.h"
#include "args.h"
#include "given_token.h"
#include "parse.h"
#include "verbs.h"

/* ---- attach ---- */

static int parse_remotes(const char *text, struct attach *at)
{
	char copy[1024], *rest = copy, *part;

	if (snprintf(copy, sizeof(copy), "%s", text) >= (int)sizeof(copy))
		return fail(EXIT_USAGE, "the list of addresses is too long; one member is enough");
	while ((part = strtok_r(rest, ", \t\n", &rest))) {
		struct raftblk_addr *addr = &at->remote[at->nr];
		const char *why;

		if (at->nr++ == ARRAY_SIZE(at->remote))
			return fail(EXIT_USAGE, "there are too many addresses; one member is enough");
		why = address_find(part, 4, addr);
		if (why && address_find(part, 6, addr))
			return fail(EXIT_USAGE, "address '%s': %s", part, why);
	}
	return at->nr ? EXIT_OK : fail(EXIT_USAGE, "the address of a member is missing");
}

static int refuse_member(const char *name, const char *path)
{
	return fail(REFUSED(EXISTS), "this machine has a member of volume '%s' on %s, and cannot be its client as "
		    "well. A member can use the volume itself. If it is no longer needed, remove it, and run "
		    "'raftblk down' and 'raftblk wipe'", name, path);
}

/* A member that is down would come up at the next boot. */
static int check_not_member(struct nl *nl, const u8 *uuid)
{
	static struct copy found[COPIES_MAX];
	struct nl_volume *all __put = NULL;
	const char *text = UUID_TEXT(uuid);
	int nr, ret = nl_show(nl, NULL, &all);

	if (ret)
		return ret;
	list_for_each(vol, all)
		if (!strcmp(vol->uuid, text) && !member_is_client(vol))
			return refuse_member(vol->name, vol->path);
	nr = home_find(found, true);
	for (int i = 0; i < nr && !ret; i++)
		if (!strcmp(found[i].uuid, text) && !found[i].elsewhere && !found[i].log)
			ret = refuse_member(found[i].name, found[i].path);
	return ret;
}

static int check_name_is_free(struct nl *nl, const char *name)
{
	struct nl_volume *vol __put = NULL;
	bool taken = ticket_exists(name) || !nl_get(nl, name, &vol);

	if (!taken)
		return EXIT_OK;
	return fail(REFUSED(EXISTS), "this machine already has a volume called '%s', or a damaged ticket of it. If "
		    "'raftblk detach %s' or 'raftblk down %s' frees the name, run this command again",
		    name, name, name);
}

static int attach_first(struct nl *nl, struct attach *at, struct raftblk_disk_ticket *t)
{
	return ticket_key(at->token.uuid, at->private_key) ?: ask_attach(at, t) ?:
	       check_name_is_free(nl, (const char *)t->name) ?: ticket_store(t);
}

/* The members that the ticket @t names may all be gone, so ask for a new one. */
static int attach_again(struct nl *nl, struct attach *at, struct raftblk_disk_ticket *t)
{
	int ret = attached_refuse_copy((const char *)t->name);

	if (ret)
		return ret;
	if (!raftblk_key_same(t->client.token, at->token.key))
		return fail(REFUSED(EXISTS), "this machine is already the client %s of volume '%s'; to use another "
			    "token, first run 'raftblk detach %s'", t->client.name, t->name, t->name);
	if (!attached_is_down(nl, (const char *)t->name))
		return EXIT_OK;
	memcpy(at->private_key, t->private_key, sizeof(at->private_key));
	return ask_attach(at, t) ?: ticket_store(t);
}

static int attach(struct nl *nl, struct attach *at, struct raftblk_disk_ticket *t)
{
	const char *name = (const char *)t->name;
	int ret;

	if (!(features_of_module() & RAFTBLK_FEATURE_CLIENTS))
		return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is too old for clients; a restart of this "
			    "machine loads the installed one");
	ret = check_not_member(nl, at->token.uuid);
	if (!ret)
		ret = ticket_find(at->token.uuid, t) ? attach_again(nl, at, t) :
						       attach_first(nl, at, t);
	if (ret)
		return ret;
	ret = attached_up(nl, name);
	if (ret)
		fprintf(stderr, "The ticket is stored; 'raftblk up %s' tries again.\n", name);
	return ret ?: member_wait_leader(nl, name) ?: t->is_pool ? pool_up(nl, name) : EXIT_OK;
}

static int attach_as_client(struct target *t, const struct args *a)
{
	struct raftblk_disk_ticket ticket __ticket_erase;
	struct attach at = { 0 };
	int ret = token_hide(a, TOKEN_CLIENT, &at.token) ?: parse_remotes(a->pos[0], &at) ?:
		  token_take(a, TOKEN_CLIENT, &at.token) ?: target_connect(t, false) ?:
		  attach(t->nl, &at, &ticket);

	explicit_bzero(&at, sizeof(at));
	return ret;
}

static int show_attached(struct pool *p, const char *name)
{
	struct nl_volume *vol __put = NULL;
	char advice[FSTAB_ADVICE];
	int ret = nl_show(p->nl, name, &vol);

	if (ret)
		return ret;
	member_await_device(name, vol->minor);
	printf("volume '%s/%s' is attached as %s, %s\n", p->name, name,
	       DEVICE_TEXT(name, vol->minor),
	       member_is_client(vol) ? "without a copy on this machine" : "with this machine's copy");
	if (fstab_misses_pooled(name, advice))
		fprintf(stderr, "%s\n", advice);
	return member_wait_leader(p->nl, name);
}

static int attach_pooled(struct target *t, const struct args *a)
{
	if (a->opt[OPT_TOKEN] || a->opt[OPT_TOKEN_FILE])
		return fail(EXIT_USAGE, "a volume in a pool needs no token. A machine without disks first "
			    "attaches to the pool, with 'raftblk attach HOST'");
	return target_open_pool(t) ?: pooled_attach(t->pool, t->name) ?:
	       show_attached(t->pool, t->name);
}

static const struct opt attach_opts[] = {
	OPT_DEF_TOKEN,
	OPT_DEF_TOKEN_FILE,
	OPT_END
};

const struct verb attach_verb = {
	.name = "attach", .args = "HOST[:PORT][,HOST...]|POOL/NAME", .min = 1, .max = 1,
	.summary = "use a volume of a pool here, or any volume without a disk",
	.opts = attach_opts, .pools = POOLS_BY_FULL_NAME,
	.on = { [TARGET_OTHER] = attach_as_client, [TARGET_POOLED] = attach_pooled },
	.help =
	"With POOL/NAME, the volume becomes /dev/raftblk/NAME, now and at each boot. This works\n"
	"on each machine of the pool, and on its clients. If this machine has a copy, reads come\n"
	"from its own disk. Until a pool of 0.3 is upgraded, a copy that arrives later is used\n"
	"only after 'detach' and 'attach'.\n"
	"\n"
	"With HOST, this machine becomes a client of a volume or of a pool.\n"
	"HOST is the name or address of any member. The token is from 'raftblk client add'.\n"
	"Without --token and --token-file, it is read from standard input.\n"
	"\n"
	"This stores a ticket in " TICKETS ", and brings up /dev/raftblk/NAME, now and at each\n"
	"boot. 'raftblk down' and 'raftblk up' work as on a member. If the command was\n"
	"interrupted, run it again with the same token. That also fetches a new ticket, if\n"
	"all members were replaced while the volume was down here.\n"
	"\n"
	"The unit that runs at boot is raftblk-client@NAME.service. A machine cannot be a\n"
	"member and a client of the same volume.\n"
	"\n"
	"Example: raftblk attach 10.0.0.1,10.0.0.2",
};

/* ---- detach ---- */

static int check_attached(const char *name, struct nl_volume *vol)
{
	if (name_problem(name))
		return fail(EXIT_USAGE, "'%s': %s", name, name_problem(name));
	if ((vol && member_is_client(vol)) || ticket_exists(name))
		return EXIT_OK;
	return fail(REFUSED(NOT_FOUND), "this machine is no client of a volume '%s'%s", name,
		    vol ? ", but a member; 'raftblk down' takes that down" : "");
}

static int check_no_volumes(const char *name)
{
	struct raftblk_disk_ticket t __ticket_erase;
	int ret = EXIT_OK;

	if (ticket_exists(name) && !ticket_load(name, &t) && t.is_pool)
		for_each_attached(a, t.uuid)
			ret = ret ?: fail(REFUSED(IN_USE), "the pool's volume '%s' is attached here; first run "
					  "'raftblk detach %s/%s'", a->name, name, a->name);
	return ret;
}

static int detach_client(struct target *t, const struct args *a)
{
	const char *name = a->pos[0];
	bool copy = ticket_is_foreign(name);
	int ret = check_attached(name, t->vol) ?: check_no_volumes(name);

	if (!ret && t->vol && member_is_client(t->vol))
		ret = down_with_units(t->nl, t->vol, parse_down_mode(a));
	if (!ret)
		ret = ticket_delete(name);
	if (ret)
		return ret;
	fstab_forget(name);
	printf("volume '%s' is detached; %s\n", name,
	       copy ? "the machine that this ticket came from is still a client" :
		      "'raftblk client remove' on a member frees this client's name");
	return EXIT_OK;
}

static int detach_pooled(struct target *t, const struct args *a)
{
	int ret = target_open_pool(t) ?: pooled_detach(t->pool, t->name, parse_down_mode(a));

	if (!ret)
		printf("volume '%s/%s' is detached from this machine; its data stays\n", t->pool_name, t->name);
	return ret;
}

static const struct opt detach_opts[] = { OPT_DEF_DOWN, OPT_END };

const struct verb detach_verb = {
	.name = "detach", .args = "NAME|POOL/NAME", .min = 1, .max = 1,
	.summary = "stop using a volume of a pool, or being a client",
	.opts = detach_opts, .pools = POOLS_BY_NAME,
	.on = { [TARGET_OTHER] = detach_client, [TARGET_POOLED] = detach_pooled },
	.help =
	"For a volume in a pool, this removes the device. This machine keeps its copy.\n"
	"\n"
	"A client takes the volume down, and deletes its ticket. The data stays on the\n"
	"members. To attach again, this machine needs a new token from 'raftblk client add'.\n"
	"To stop using the volume only until the next boot, run 'raftblk down' instead.",
};
