// SPDX-License-Identifier: GPL-2.0
/* status, metrics, events: print what the module knows. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../disk/first.h"
#include "../disk/home.h"
#include "../view/metrics.h"
#include "../module/nl.h"
#include "../service/service.h"
#include "../view/status.h"
#include "../lib/tool.h"

static bool has_volume(struct json_object *volumes, const char *uuid)
{
	for (size_t i = 0; i < json_object_array_length(volumes); i++)
		if (!strcmp(j_str(json_object_array_get_idx(volumes, i), "uuid"), uuid))
			return true;
	return false;
}

/* Show the members on this machine's disks that take no part.  Return EXIT_OK if there are none. */
static int show_down(struct json_object *volumes)
{
	struct copy found[COPIES_MAX];
	int nr = home_find(found, true), ret = EXIT_OK;
	char text[FIRST_TEXT];

	for (int i = 0; i < nr; i++) {
		if (found[i].replaced || has_volume(volumes, found[i].uuid))
			continue;
		if (found[i].first)
			puts(first_explain(found[i].path, found[i].name, found[i].node, text));
		else if (found[i].elsewhere)
			home_show_other(&found[i]);
		else
			printf("%s has a member of volume '%s' that is not up; 'raftblk up %s' brings it up, "
			       "or says why not\n", found[i].path, found[i].name, found[i].path);
		ret = EXIT_FAULT;
	}
	return ret;
}

int run_status(const struct args *a)
{
	const char *name = a->nr_pos ? a->pos[0] : NULL;
	struct json_object *volumes = NULL;
	struct nl nl;
	int ret = nl_open(&nl, false);

	if (!ret)
		ret = nl_show(&nl, name, &volumes);
	if (ret) {
		first_tell(name);
	} else if (a->opt[OPT_JSON]) {
		volumes = status_json(volumes);
		j_print(volumes);
	} else if (a->opt[OPT_SETTINGS]) {
		status_show_settings(volumes);
	} else {
		int down = EXIT_OK;

		ret = status_show(volumes);
		if (!a->nr_pos)
			down = show_down(volumes);
		ret = max(ret, down);
	}
	json_object_put(volumes);
	nl_close(&nl);
	return ret;
}

int run_metrics(const struct args *a)
{
	struct json_object *volumes;
	struct nl nl;
	int ret = nl_open(&nl, false);

	if (ret)
		return ret;
	ret = nl_show(&nl, a->nr_pos ? a->pos[0] : NULL, &volumes);
	if (!ret) {
		for (size_t i = 0; i < json_object_array_length(volumes); i++) {
			struct json_object *vol = json_object_array_get_idx(volumes, i);
			const char *service = service_state(j_str(vol, "name"));

			status_complete(vol);
			if (service)
				json_object_object_add(vol, "service", json_object_new_string(service));
		}
		metrics_print(volumes);
		json_object_put(volumes);
	}
	nl_close(&nl);
	return ret;
}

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
		puts(json_object_to_json_string_ext(event, JSON_C_TO_STRING_NOSLASHESCAPE));
		json_object_put(event);
		if (fflush(stdout))
			return EXIT_OK;		/* the reader has gone */
	}
}

int run_events(const struct args *a)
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
