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
	json_object_object_add(j, "time", json_object_new_string(text));
	json_object_object_foreach(event, name, value)
		json_object_object_add(j, name, json_object_get(value));
	json_object_put(event);
	return j;
}

/* If the event is about a client, add its name.  A connection for events takes no requests. */
static void name_client(struct json_object *event)
{
	u64 id = j_u64(event, "node_id");
	struct json_object *all, *vol, *client;
	struct nl nl;

	if (id <= RAFTBLK_CLIENT_IDS || nl_open(&nl, true))
		return;
	if (!nl_get(&nl, j_str(event, "name"), &all)) {
		vol = json_object_array_get_idx(all, 0);
		client = j_find(j_get(vol, "clients"), "id", id);
		if (client)
			j_set_str(event, "client", j_str(client, "name"));
		else if (id == j_u64(vol, "node_id"))
			j_set_str(event, "client", j_str(vol, "client_name"));
		json_object_put(all);
	}
	nl_close(&nl);
}

/* Does the event belong to another volume than the requested one? */
static bool is_other(struct json_object *event, const char *name)
{
	return name && strcmp(j_str(event, "name"), name);
}

static int follow(struct nl *nl, const char *name)
{
	struct json_object *event;
	int ret;

	for (;;) {
		ret = nl_event(nl, -1, &event);
		if (ret == -ENOBUFS) {
			/* Report it, because silence would look as if nothing had happened. */
			event = json_object_new_object();
			json_object_object_add(event, "type", json_object_new_string("lost"));
			ret = 1;
		} else if (ret == 1 && is_other(event, name)) {
			json_object_put(event);
			continue;
		}
		if (ret < 0 && ret != -EINTR)
			return fail(EXIT_ERROR, NL_NO_EVENTS, strerror(-ret));
		if (ret <= 0)
			continue;
		event = with_time(event);
		name_client(event);
		puts(json_object_to_json_string_ext(event, JSON_C_TO_STRING_NOSLASHESCAPE));
		json_object_put(event);
		if (fflush(stdout))
			return EXIT_OK;		/* the reader has gone */
	}
}

static int run_events(const struct args *a)
{
	struct nl nl;
	int ret = nl_open(&nl, false);

	if (ret)
		return ret;
	if (nl_subscribe(&nl))
		ret = fail(EXIT_ERROR, NL_NO_EVENTS, strerror(errno));
	else
		ret = follow(&nl, a->nr_pos ? a->pos[0] : NULL);
	nl_close(&nl);
	return ret;
}

const struct verb events_verb = {
	.name = "events", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "print each event of the volumes as JSON, as it happens",
	.run = run_events,
	.help =
	"Prints one JSON object per line, with time and type of the event, name and minor\n"
	"number of the volume, and more that depends on the type. The type 'lost' means that\n"
	"some events are missing: they came too fast, or memory was short. It is the\n"
	"only one without a volume. The other types are explained in\n"
	DOCUMENTS "/status-json.md",
};
