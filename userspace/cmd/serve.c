// SPDX-License-Identifier: GPL-2.0
/* serve: the process that systemd runs for a service. */
#include "../service/service.h"
#include "args.h"
#include "verbs.h"

static int run_serve(struct target *t, const struct args *a)
{
	(void)a;
	return service_serve(t->name);
}

const struct verb serve_verb = {
	.name = "serve", .args = "NAME", .min = 1, .max = 1,
	.summary = "keep a service where its volume is (for systemd)",
	.on = { run_serve },
	.help =
	"Runs until it is stopped. 'raftblk service' sets it up.",
};
