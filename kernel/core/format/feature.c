// SPDX-License-Identifier: GPL-2.0
/* The table of features. */
#include "feature.h"

#define FEATURE_ROW(name, bit, needs, release)	{ name, bit, needs, release },

static const struct feature {
	const char *name;
	u64 bit;
	u64 needs;
	u32 release;
} table[] = { RAFTBLK_FEATURE_TABLE(FEATURE_ROW) };

static_assert(!(RAFTBLK_FEATURES & ~RAFTBLK_FEATURE_BITS), "features have bits of their own");

bool raftblk_features_ok(u64 features)
{
	const struct feature *f;

	raftblk_for_each(f, table)
		if (features & f->bit && f->needs & ~features)
			return false;
	return !(features & ~RAFTBLK_FEATURES);
}

u64 raftblk_features_of(u32 release)
{
	const struct feature *f;
	u64 features = 0;

	raftblk_for_each(f, table)
		if (f->release <= release)
			features |= f->bit;
	return features;
}

u32 raftblk_features_release(u64 features)
{
	u32 release = RAFTBLK_RELEASE(0, 1);
	const struct feature *f;

	raftblk_for_each(f, table)
		if (features & f->bit)
			release = max(release, f->release);
	return release;
}

const char *raftblk_features_text(u64 features, char *text)
{
	const struct feature *f;
	u32 len = 0;

	text[0] = 0;
	raftblk_for_each(f, table)
		if (features & f->bit && len < RAFTBLK_FEATURES_TEXT)
			len += snprintf(text + len, RAFTBLK_FEATURES_TEXT - len, "%s%s",
					len ? ", " : "", f->name);
	if (features & ~RAFTBLK_FEATURES && len < RAFTBLK_FEATURES_TEXT)
		snprintf(text + len, RAFTBLK_FEATURES_TEXT - len, "%s0x%llx", len ? ", " : "",
			 (unsigned long long)(features & ~RAFTBLK_FEATURES));
	return text;
}
