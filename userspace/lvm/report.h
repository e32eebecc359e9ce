/* SPDX-License-Identifier: GPL-2.0 */
/* Reading what 'lvm fullreport' prints.  Only for this folder. */
#ifndef RAFTBLK_TOOL_LVM_REPORT_H
#define RAFTBLK_TOOL_LVM_REPORT_H

#include "lvm.h"

/* The command.  For REPORT_STATE, LVM asks each mapping, and one may wait for its disk. */
#define REPORT_WORDS(more) \
	"fullreport", "--reportformat=json", "--units=b", "--nosuffix", "--binary", \
	"--configreport=vg", "--options=vg_uuid,vg_name,vg_extent_size,vg_free,vg_mda_free,vg_profile", \
	"--configreport=pv", "--options=pv_name,pv_free,pv_allocatable,pv_missing", \
	"--configreport=seg", "--options=lv_uuid,devices", \
	"--configreport=pvseg", "--options=pvseg_start", "--configreport=lv", \
	"--options=lv_uuid,lv_name,lv_size,lv_tags,lv_layout,pool_lv,lv_kernel_major,lv_kernel_minor" more
#define REPORT_STATE	",lv_attr,data_percent,metadata_percent,lv_metadata_size,lv_profile"

/* Fill @l with the group @only, or with all if that is NULL.  False: @text is no report. */
bool report_parse(struct lvm_listing *l, const char *text, const struct vg *only);

#endif /* RAFTBLK_TOOL_LVM_REPORT_H */
