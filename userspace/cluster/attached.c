// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "../disk/ticket.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/systemd.h"
#include "../lib/text.h"
#include "../module/command.h"
#include "../module/volume.h"
#include "ask.h"
#include "attached.h"
#include "member.h"

#define FOREIGN		"the ticket of volume '%s' was last used by another machine or installation"
#define NOT_STORED	"the ticket of volume '%s' is not up to date, so after a restart this client may " \
			"not find the members; make " TICKETS " writable, or make room there, and run " \
			"'raftblk up %s'"

bool attached_is_down(struct nl *nl, const char *name)
{
	struct nl_volume *vol __put = NULL;

	return ticket_exists(name) && nl_get(nl, name, &vol) == -ENODEV;
}

void attached_follow(const char *name, bool up)
{
	if (ticket_exists(name))
		systemd_follow_client(name, up);
}

int attached_refuse_copy(const char *name)
{
	if (!ticket_is_foreign(name))
		return EXIT_OK;
	return fail(EXIT_ERROR, FOREIGN ". If two machines ran as one client, both could mount the volume.\n"
		    "If this machine is a copy, run 'raftblk detach %s' here. That leaves the original alone. "
		    "'raftblk client add %s NAME' on a member then gives this machine a token of its own.\n"
		    "Only if the ticket was moved here, and no other machine will ever use it again, run "
		    "'raftblk up %s --force'.", name, name, name, name);
}

int attached_take_over(const char *name, bool yes)
{
	struct raftblk_disk_ticket t __ticket_erase;
	const char *warning = FORMAT("If you go on, this machine is that client of '%s'. If the machine "
		"that had its ticket ever uses it again, FILESYSTEMS CAN BE DAMAGED.", name);
	int ret = yes ? EXIT_OK : confirm_name(warning, "volume", name);

	return ret ?: ticket_load(name, &t) ?: ticket_store(&t);
}

static int start(struct nl *nl, const char *name, struct nl_volume **reply)
{
	struct raftblk_disk_ticket t __ticket_erase;
	int ret = ticket_load(name, &t), err = ret ? 0 : nl_attach(nl, &t, reply);
	char why[NL_ERROR_MAX];

	if (!err)
		return ret;
	strcpy(why, nl->error);
	/* It may be up already, or the unit has just brought it up. */
	if (!nl_get(nl, name, reply) && member_is_client(*reply))
		return EXIT_OK;
	return fail(code_of(-err), "%s: %s", name, why);
}

int attached_up(struct nl *nl, const char *name)
{
	struct nl_volume *vol __put = NULL;
	int ret = attached_refuse_copy(name) ?: start(nl, name, &vol);

	if (!ret) {
		bool is_pool = member_is_pool(nl, name);

		attached_renew(nl, name);
		if (!is_pool)
			member_await_device(name, vol->minor);
		attached_follow(name, true);
		if (is_pool)
			printf("pool '%s' is up\n", name);
		else
			printf("volume '%s' is up as %s\n", name, DEVICE_TEXT(name, vol->minor));
	}
	return ret;
}

int attached_up_all(struct nl *nl, int *tried)
{
	struct ticket_iter all = { };
	int ret = EXIT_OK;

	for (const char *name; (name = ticket_next(&all)); ++*tried)
		ret = attached_up(nl, name) ?: ret;
	return ret;
}

int attached_renew(struct nl *nl, const char *volume)
{
	struct raftblk_disk_ticket t __ticket_erase;
	int ret = nl_ticket(nl, volume, &t) ? EXIT_OK : ticket_renew(&t);

	/* Nobody reads what udev's helpers print. */
	if (ret) {
		fail(ret, NOT_STORED, t.name, t.name);
		syslog(LOG_DAEMON | LOG_WARNING, NOT_STORED, t.name, t.name);
	}
	return ret;
}

int attached_tell(struct nl *nl, const char *only)
{
	struct ticket_iter all = { };
	struct raftblk_disk_ticket t __ticket_erase;
	int ret = EXIT_OK;

	for (const char *name; (name = ticket_next(&all));) {
		if (only && strcmp(only, name))
			continue;
		if (attached_is_down(nl, name) && ticket_is_foreign(name)) {
			printf(FOREIGN "; 'raftblk up %s' says what to do\n", name, name);
			ret = EXIT_FAULT;
		} else if (!nl_ticket(nl, name, &t) && ticket_is_behind(&t)) {
			printf(NOT_STORED "\n", name, name);
		}
	}
	return ret;
}

int attached_refuse(struct nl_volume *vol)
{
	return member_is_client(vol) ? fail(REFUSED(UNSUPPORTED), "%s: " ASK_NEEDS_MEMBER, vol->name) :
					   EXIT_OK;
}

int attached_refuse_join(const u8 *uuid)
{
	struct raftblk_disk_ticket t __ticket_erase;

	if (!ticket_find(uuid, &t))
		return EXIT_OK;
	return fail(REFUSED(EXISTS), "this machine is a client of volume '%s', and cannot be its member as "
		    "well; first run 'raftblk detach %s'", t.name, t.name);
}
