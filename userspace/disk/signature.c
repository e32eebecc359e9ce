// SPDX-License-Identifier: GPL-2.0
#include <blkid/blkid.h>
#include <stdio.h>
#include <stdlib.h>

#include "../lib/error.h"
#include "partitions.h"
#include "signature.h"

int list_signatures(const struct device *dev, char *list, size_t size)
{
	blkid_probe pr = blkid_new_probe();
	const char *type;
	size_t used = 0;
	int found = 0, end;

	if (!pr || blkid_probe_set_device(pr, dev->fd, 0, 0)) {
		blkid_free_probe(pr);
		return -1;
	}
	blkid_probe_enable_superblocks(pr, 1);
	blkid_probe_set_superblocks_flags(pr, BLKID_SUBLKS_TYPE | BLKID_SUBLKS_LABEL);
	blkid_probe_enable_partitions(pr, 1);
	while (!(end = blkid_do_probe(pr))) {
		const char *label = NULL;

		if (blkid_probe_lookup_value(pr, "TYPE", &type, NULL) &&
		    blkid_probe_lookup_value(pr, "PTTYPE", &type, NULL))
			continue;
		blkid_probe_lookup_value(pr, "LABEL", &label, NULL);
		used += snprintf(list + used, size - used, "%s%s%s%s%s", found ? ", " : "", type,
				 label ? " '" : "", label ? label : "", label ? "'" : "");
		used = min(used, size - 1);
		found++;
	}
	blkid_free_probe(pr);
	return end < 0 ? -1 : found;
}

int list_data(const struct device *dev, char *list, size_t size)
{
	int found = list_signatures(dev, list, size);

	if (found > 0)
		device_add_partitions(device_number(dev), list, size);
	return found;
}

bool device_is_raid_part(const char *path, u64 end, struct raid_label *label)
{
	blkid_probe pr = blkid_new_probe_from_filename(path);
	const char *at = NULL, *type = NULL;
	bool part;

	if (!pr)
		return false;
	blkid_probe_enable_superblocks(pr, 1);
	blkid_probe_set_superblocks_flags(pr, BLKID_SUBLKS_MAGIC | BLKID_SUBLKS_TYPE);
	blkid_probe_filter_superblocks_usage(pr, BLKID_FLTR_ONLYIN, BLKID_USAGE_RAID);
	part = !blkid_do_probe(pr) &&
	       !blkid_probe_lookup_value(pr, "SBMAGIC_OFFSET", &at, NULL) &&
	       strtoull(at, NULL, 10) >= end;
	if (part) {
		blkid_probe_lookup_value(pr, "TYPE", &type, NULL);
		snprintf(label->type, sizeof(label->type), "%s", type ?: "unknown");
		label->at = strtoull(at, NULL, 10);
	}
	blkid_free_probe(pr);
	return part;
}

int refuse_raid_part(const char *path, const char *volume, const struct raid_label *label)
{
	return fail(EXIT_ERROR, "%s has a signature of the type %s at its end, so it may be part of a RAID "
		    "which has the member of volume '%s'. If it is, assemble the RAID, and name the RAID's "
		    "device instead.\n"
		    "If the signature is left over from an earlier use, as can happen when a device is "
		    "enlarged, erase it: wipefs --offset %llu %s", path, label->type, volume,
		    (unsigned long long)label->at, path);
}
