/* SPDX-License-Identifier: GPL-2.0 */
/* Features and releases: what the loaded module has, and what keeps a volume from an upgrade. */
#ifndef RAFTBLK_TOOL_FEATURES_H
#define RAFTBLK_TOOL_FEATURES_H

#include "spec_gen.h"

#define FEATURES_ADVICE	512

/* Parse a release such as "0.1" or "v0.2.3+git2026".  Return 0 or -1. */
int features_parse_release(const char *text, u32 *release);

/* The features that both this tool and the loaded module have; the tool's, if none is loaded. */
u64 features_of_module(void);

/* Convert a set of features to a list of their names. */
struct json_object *features_to_json(u64 features);

/* The features that this machine's module could switch on for the volume. */
u64 features_to_gain(struct nl_volume *vol);

/* Return a member that is known to lack some of @features, or NULL. */
struct nl_member *features_lacking(struct nl_volume *vol, u64 features);

/* May the leader be asked for something that needs @feature?  An old one would not understand. */
bool features_may_ask(struct nl_volume *vol, u64 feature);

/* "sections, which needs raftblk 0.2 or newer".  @text: FEATURES_ADVICE bytes; returns it */
char *features_describe(u64 features, char *text);

/* If the volume can be upgraded, or soon can, say so in @text, and who holds that up. */
bool features_advise(struct nl_volume *vol, char *text);

#endif /* RAFTBLK_TOOL_FEATURES_H */
