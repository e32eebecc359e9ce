// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../lib/error.h"
#include "../lib/text.h"
#include "first.h"
#include "first_tell.h"
#include "scan.h"
#include "super.h"

char *first_explain(const char *path, const char *name, u32 node, char *text)
{
	text[0] = 0;
	text_add(text, FIRST_TEXT, "%s holds node %u of volume '%s' in the format of the first release of "
		 "raftblk. It is not damaged. Stop all members of the volume, and run 'raftblk convert "
		 "%s' here, and the same for the disk of each other member", path, node, name, path);
	return text;
}

int first_refuse(const struct device *dev)
{
	char text[FIRST_TEXT];
	struct raftblk_super s;

	return super_peek(dev, &s) || !first_needs_convert(dev, &s) ? EXIT_OK :
	       fail(REFUSED(NOT_UPGRADED), "%s", first_explain(dev->path, s.name, s.node_id, text));
}

int first_refuse_path(const char *path)
{
	struct device dev __device_close = { .fd = -1 };

	if (home_in_use(path) || device_open_shared(&dev, path))
		return EXIT_OK;
	return first_refuse(&dev);
}

void first_tell(const char *name)
{
	struct copy found[COPIES_MAX];
	int nr = home_find(found, true);
	char text[FIRST_TEXT];

	for (int i = 0; i < nr; i++)
		if (found[i].first && (!name || !strcmp(found[i].name, name)))
			fail(0, "%s", first_explain(found[i].path, found[i].name, found[i].node, text));
}
