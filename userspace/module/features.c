// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

#include "../../kernel/core/format/feature.h"
#include "../lib/json.h"
#include "../lib/text.h"
#include "features.h"
#include "nl.h"

#define add(text, ...)	text_add(text, FEATURES_ADVICE, __VA_ARGS__)

int features_parse_release(const char *text, u32 *release)
{
	unsigned long major, minor;
	char *end;

	text += *text == 'v';
	if (!isdigit((unsigned char)*text))
		return -1;
	major = strtoul(text, &end, 10);
	if (*end != '.' || !isdigit((unsigned char)end[1]))
		return -1;
	minor = strtoul(end + 1, &end, 10);
	if (major > 0xffff || minor > 0xffff || (*end && !strchr(".+-~", *end)))
		return -1;
	*release = RAFTBLK_RELEASE(major, minor);
	return 0;
}

u64 features_of_module(void)
{
	char version[64];
	u32 release;

	if (!nl_module_version(version, sizeof(version)) ||
	    features_parse_release(version, &release))
		return RAFTBLK_FEATURES;
	return raftblk_features_of(release);
}

struct json_object *features_to_json(u64 features)
{
	struct json_object *names = json_object_new_array();
	char name[RAFTBLK_FEATURES_TEXT];

	for (u64 bit = 1; bit; bit <<= 1)
		if (features & bit)
			json_object_array_add(names,
				json_object_new_string(raftblk_features_text(bit, name)));
	return names;
}

u64 features_to_gain(struct nl_volume *vol)
{
	return vol->offered_features & ~vol->features;
}

static bool lacks(struct nl_member *m, u64 features)
{
	return m->has.offered_features && features & ~m->offered_features;
}

struct nl_member *features_lacking(struct nl_volume *vol, u64 features)
{
	list_for_each(m, vol->members)
		if (lacks(m, features))
			return m;
	return NULL;
}

/* If no member is known to be old, ask: one that has just started may not know of an upgrade. */
bool features_may_ask(struct nl_volume *vol, u64 feature)
{
	return vol->features & feature ||
	       (features_of_module() & feature && !features_lacking(vol, feature));
}

char *features_describe(u64 features, char *text)
{
	char names[RAFTBLK_FEATURES_TEXT];

	text[0] = 0;
	add(text, "%s, which needs raftblk " RAFTBLK_RELEASE_FORMAT " or newer",
	    raftblk_features_text(features, names),
	    RAFTBLK_RELEASE_PARTS(raftblk_features_release(features)));
	return text;
}

bool features_advise(struct nl_volume *vol, char *text)
{
	char names[RAFTBLK_FEATURES_TEXT], who[FEATURES_ADVICE] = "";
	u64 gain = features_to_gain(vol);

	text[0] = 0;
	if (!vol->has.features)
		add(text, "this machine still runs an older kernel module; a restart loads the installed one");
	if (!gain)
		return text[0];
	list_for_each(m, vol->members) {
		const char *why = m->has.away || !m->has.offered_features ? "is away" :
				  lacks(m, gain) ? "runs an older kernel module" : NULL;

		if (why)
			add(who, "%snode %" PRIu64 " (%s) %s", who[0] ? ", and " : "", m->id,
			    m->host, why);
	}
	raftblk_features_text(gain, names);
	if (who[0])
		add(text, "new features (%s) have to wait, because %s", names, who);
	else
		add(text, "all members have new features (%s); 'raftblk upgrade %s' switches them on", names,
		    vol->name);
	return true;
}
