// SPDX-License-Identifier: GPL-2.0
/* serve: the process that systemd runs for a service. */
#include "../service/service.h"
#include "args.h"
#include "verbs.h"

static int run_serve(const struct args *a)
{
	return service_serve(a->pos[0]);
}

const struct verb serve_verb = {
	.name = "serve", .args = "NAME", .min = 1, .max = 1,
	.summary = "keep a service where its volume is (for systemd)",
	.run = run_serve,
	.help =
	"Runs until it is stopped. 'raftblk service' sets it up.",
};
