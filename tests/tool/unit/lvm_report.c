// SPDX-License-Identifier: GPL-2.0
/* LVM's reports, and the tags as releases have stored them. */
#include <stdio.h>
#include <string.h>

#include "../../../userspace/lib/text.h"
#include "../../../userspace/lvm/report.h"
#include "unit.h"

#define A	"0a0a0a0a-0a0a-0a0a-0a0a-0a0a0a0a0a0a"
#define B	"0b0b0b0b-0b0b-0b0b-0b0b-0b0b0b0b0b0b"

static void test_tags(void)
{
	static const struct {
		enum lv_kind kind;
		const char *tags;
	} stored[] = {
		{ LV_ROOT, "raftblk_volume=" A ",raftblk_shard=0" },
		{ LV_ROOT, "raftblk_volume=" A ",raftblk_shard=0,raftblk_rescue=" B },
		{ LV_SHARD, "raftblk_volume=" A ",raftblk_shard=12" },
		{ LV_THIN_POOL, "raftblk_pool=" A },
		{ LV_COPY, "raftblk_pool=" A ",raftblk_copy=" B ",raftblk_suspect=set-back" },
		{ LV_COPY, "raftblk_pool=" A ",raftblk_rescue=" B },
		{ LV_SNAPSHOT, "raftblk_pool=" A ",raftblk_snapshot=" B },
		{ LV_DRAFT, "raftblk_pool=" A ",raftblk_draft=" B },
		{ LV_BACKUP, "raftblk_backup" },
		{ LV_OTHER, "raftblk_noted" },
	};
	struct lv other = { .path = "/dev/vg/home" };

	for (size_t i = 0; i < ARRAY_SIZE(stored); i++) {
		struct lv lv = { .path = "/dev/vg/raftblk_backup_0a0a0a0a" };
		struct lv_tags tags;
		char text[400] = "";

		lv_parse_tags(&lv, stored[i].tags, stored[i].kind == LV_THIN_POOL);
		tags = lv_format_tags(&lv);
		for (u32 n = 0; n < tags.nr; n++)
			text_add(text, sizeof(text), "%s%s", n ? "," : "", tags.tag[n]);
		check(lv.kind == stored[i].kind && !strcmp(text, stored[i].tags), stored[i].tags);
	}
	lv_parse_tags(&other, "raftblk_backup,my_raftblk_pool=" A ",raftblk_copy=" B
		      ",raftblk_volume=" A ",raftblk_shard=999,raftblk_suspect=new", false);
	check(other.kind == LV_OTHER, "parts of tags make no logical volume ours");
	check(other.suspicion == SUSPECT_FAILED, "an unknown suspicion counts");
}

static bool is_old_metadata(const char *path, const char *thin)
{
	struct lv lv = { .linear = true };

	strcpy(lv.path, path);
	return lv_is_old_metadata(&lv, thin);
}

static void test_listing(void)
{
	static const char report[] =
		"{'report':[{'vg':[{'vg_uuid':'guest','vg_name':'vg'}],'lv':[{'lv_name':'home'}]},"
		"{'vg':[{'vg_uuid':'own','vg_name':'vg'}],"
		" 'pv':[{'pv_name':'/dev/vda'},{'pv_name':'[unknown]','pv_missing':'1'}],"
		" 'lv':[{'lv_name':'[thin_tmeta]'},"
		"       {'lv_name':'thin','lv_attr':'twi-cotzM-','data_percent':'71,50'}]}]}";
	struct lvm_listing l = { 0 };

	check(report_parse(&l, report, &(struct vg){ .id = "own" }) && l.nr == 1 &&
	      !strcmp(l.lv->path, "/dev/vg/thin"), "a namesake group and hidden parts are left out");
	check(l.nr_disks == 1 && l.lacks_disk, "a missing disk is noticed");
	check(l.nr && l.lv->failed && l.lv->zeroes && l.lv->data_percent == 71.5,
	      "the state of a thin pool, with a decimal comma");
	check(!report_parse(&l, "{'report':[{", NULL) && !l.nr, "half a report is none");
}

void test_lvm_report(void)
{
	test_tags();
	test_listing();
	check(is_old_metadata("/dev/vg/thin_meta12", "/dev/vg/thin") &&
	      !is_old_metadata("/dev/vg/thinner_meta0", "/dev/vg/thin") &&
	      !is_old_metadata("/dev/vg/thin_meta0_meta0", "/dev/vg/thin") &&
	      !is_old_metadata("/dev/vg/thin_meta", "/dev/vg/thin") &&
	      !is_old_metadata("/dev/vg/thin_meta0", ""), "old metadata belongs to one thin pool");
}
