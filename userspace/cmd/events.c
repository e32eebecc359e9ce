// SPDX-License-Identifier: GPL-2.0
/* events: print the module's events as JSON. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "args.h"
#include "verbs.h"

/* Return the event with the time added in front; takes over the reference. */
static struct json_object *with_time(struct json_object *event)
{
	struct json_object *j = json_object_new_object();
	struct timespec ts;
	struct tm tm;
	char text[40];
	size_t n;

	clock_gettime(CLOCK_REALTIME, &ts);
	gmtime_r(&ts.tv_sec, &tm);
	n = strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &tm);
	snprintf(text + n, sizeof(text) - n, ".%03ldZ", ts.tv_nsec / 1000000);
	j_set_str(j, "time", text);
	json_object_object_foreach(event, name, value)
		json_object_object_add(j, name, json_object_get(value));
	json_object_put(event);
	return j;
}

/* If the event is about a client, add its name.  A connection for events takes no requests. */
static void name_client(struct json_object *j, const struct nl_event *event)
{
	struct nl_volume *vol __put = NULL;
	struct nl_client *client;
	struct nl nl __nl_close = { };

	if (event->node_id <= RAFTBLK_CLIENT_IDS || nl_open(&nl, true))
		return;
	vol = volume_or_empty(&nl, VOLUME_GROUP(event->name));
	client = list_find(vol->clients, id, event->node_id);
	if (client || event->node_id == vol->node_id)
		j_set_str(j, "client", client ? client->name : vol->client_name);
}

static int follow(struct nl *nl, const char *name)
{
	for (;;) {
		struct nl_event *event __put = NULL;
		int ret = nl_event(nl, -1, &event);
		struct json_object *j;

		if (ret == -ENOBUFS) {
			/* Report it, because silence would look as if nothing had happened. */
			j = with_time(json_object_new_object());
			j_set_str(j, "type", "lost");
		} else if (ret < 0 && ret != -EINTR) {
			return fail(EXIT_ERROR, NL_NO_EVENTS, strerror(-ret));
		} else if (!event || (name && strcmp(event->name, name))) {
			continue;
		} else {
			j = with_time(spec_json(event));
			name_client(j, event);
		}
		j_print_line(stdout, j);
		if (fflush(stdout))
			return EXIT_OK;		/* the reader has gone */
	}
}

/* An event has neither a path nor a pool in its name.  The volume need not be up yet. */
static const char *name_in_events(const struct target *t)
{
	const char *slash = t->name ? strrchr(t->name, '/') : NULL;

	return t->vol ? t->vol->name : slash ? slash + 1 : t->name;
}

static int run_events(struct target *t, const struct args *a)
{
	(void)a;
	return target_connect(t, false) ?: nl_subscribe(t->nl) ?: follow(t->nl, name_in_events(t));
}

const struct verb events_verb = {
	.name = "events", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "print each event of the volumes as JSON, as it happens",
	.on = { run_events },
	.help =
	"Prints one JSON object per line, with time and type of the event, name and minor\n"
	"number of the volume, and more that depends on the type. The type 'lost' means that\n"
	"some events are missing: they came too fast, or memory was short. It is the\n"
	"only one without a volume. The other types are explained in\n"
	DOCUMENTS "/status-json.md",
};
