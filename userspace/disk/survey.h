/* SPDX-License-Identifier: GPL-2.0 */
/* Looking at all block devices of this machine, although some of them may hang. */
#ifndef RAFTBLK_TOOL_SURVEY_H
#define RAFTBLK_TOOL_SURVEY_H

#include <stdbool.h>
#include <stddef.h>

/**
 * struct survey - a look at each device
 * @look: runs in another process, and gets the kernel's name for the device, its path, and @data.
 *	It returns true if it has filled in @result, which has @result_size bytes
 * @ms: the time for each device; 0: 5 s
 * @silent: is set to the paths of the devices that did not answer in time
 */
struct survey {
	bool (*look)(const char *name, const char *path, const void *data, void *result);
	const void *data;
	size_t result_size;
	unsigned int ms;
	char silent[200];
};

/* Store at most @max results, in the order of the devices' names.  Return how many. */
int survey_devices(struct survey *s, void *results, int max);

#endif /* RAFTBLK_TOOL_SURVEY_H */
