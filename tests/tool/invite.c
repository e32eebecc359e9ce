// SPDX-License-Identifier: GPL-2.0
/*
 * Lets a member into a volume that is up on this machine, and never starts it: the
 * log gets a CONFIG entry, the one kind whose payload is no multiple of 4 KiB.  The
 * tool refuses to join a machine to its own volume, the module does not.
 *
 *	invite VOLUME ADDRESS [witness [NODE]]
 *		ADDRESS: the new member's; the volume listens on 127.0.0.1 and the default port
 *		witness: without a data area; NODE: in the place of that member
 *
 * Exit code: 0 it is let in, 1 not.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../kernel/core/format/feature.h"
#include "../../userspace/cluster/ask.h"
#include "../../userspace/lib/address.h"
#include "../../userspace/lib/error.h"
#include "../../userspace/lib/random.h"
#include "../../userspace/lib/token.h"
#include "../../userspace/module/command.h"
#include "../../userspace/module/nl.h"

int main(int argc, char **argv)
{
	struct join join = {
		.witness = argc > 3,
		.replaces = argc > 4 ? atoi(argv[4]) : 0,
		.offers = RAFTBLK_FEATURES,
	};
	struct raftblk_super s = { 0 };
	struct token t;
	struct nl nl;

	if (argc < 3 || argc > 5 || address_parse("127.0.0.1", &join.remote) ||
	    address_parse(argv[2], &s.listen))
		return fail(2, "usage: invite VOLUME ADDRESS [witness [NODE]]");
	if (nl_open(&nl, true) || member_token(&nl, VOLUME_GROUP(argv[1]), &t, NULL))
		return fail(1, "%s: no token", argv[1]);
	memcpy(s.uuid, t.uuid, sizeof(s.uuid));
	memcpy(join.token, t.key, sizeof(t.key));
	secrets_new(&s.secrets);
	random_uuid(s.incarnation);
	/* Without the index, older configurations in the log would replace this one. */
	return ask_join(&join, &s, false) || !join.config.index ? 1 : 0;
}
