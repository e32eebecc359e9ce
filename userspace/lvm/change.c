// SPDX-License-Identifier: GPL-2.0
/* The commands that change logical volumes. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "../disk/device.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "run.h"

#define LVM_REFUSES	5	/* its exit code */
#define WORDS_MAX	32

#define BYTES(n)	bytes_text(n, (char[32]){ 0 })

static char *bytes_text(u64 bytes, char text[32])
{
	snprintf(text, 32, "%" PRIu64 "b", bytes);
	return text;
}

/* LVM refuses most changes if the group has a disk that it was not given, as after 'vgextend'. */
static void run(const struct vg *vg, struct lvm_command *c)
{
	struct disks known, found;

	disks_of_group(&known, vg);
	lvm_run(c, &known);
	if (c->status == W_EXITCODE(LVM_REFUSES, 0)) {
		lvm_find_disks(vg);
		disks_of_group(&found, vg);
		if (found.nr > known.nr)
			lvm_run(c, &found);
	}
}

static int change(const struct lv *const *lvs, const char *const *words, bool quiet)
{
	struct lvm_command c = { .words = words, .lvs = lvs };

	if (lvs[0])
		run(&lvs[0]->vg, &c);
	return lvm_finish(&c, quiet);
}

static bool has_tag(const struct lv_tags *tags, const char *tag)
{
	for (u32 i = 0; tags && i < tags->nr; i++)
		if (!strcmp(tags->tag[i], tag))
			return true;
	return false;
}

/* Put @option with each of @tags that is not in @except at @words.  Return the new end. */
static const char **put_tags(const char **words, const char *option, const struct lv_tags *tags,
			     const struct lv_tags *except)
{
	for (u32 i = 0; i < tags->nr; i++) {
		if (has_tag(except, tags->tag[i]))
			continue;
		*words++ = option;
		*words++ = tags->tag[i];
	}
	return words;
}

static void claim_next_id(const struct lv *origin);

/* Make @lv, as a snapshot of @origin unless that is NULL. */
static int create(const struct lv *lv, const struct lv *origin, const char *const *options)
{
	struct lv_tags tags = lv_format_tags(lv);
	const char *words[WORDS_MAX] = { "lvcreate", "--yes", "--name", lv_name(lv) };
	const char **end = put_tags(words + 4, "--addtag", &tags, NULL);
	struct lvm_command c = { .words = words, .lvs = LVS(origin), .makes_snapshot = origin };

	while (*options)
		*end++ = *options++;
	run(&lv->vg, &c);
	if (origin && c.status && strstr(c.errors, "already contain")) {
		claim_next_id(origin);
		run(&lv->vg, &c);
	}
	return lvm_finish(&c, false);
}

static struct lv describe_untagged(const struct lv *like, const char *name)
{
	char suffix[37];
	struct lv lv;
	u8 uuid[16];

	random_uuid(uuid);
	format_uuid(uuid, suffix)[8] = 0;
	lv = lv_describe(&like->vg, LV_OTHER, like->pool, name, suffix);
	strcpy(lv.thin, like->thin);
	lv.bytes = like->bytes;
	return lv;
}

/* Nobody knows whose data @lv has.  It stays inactive, because it may look like a member. */
static int set_aside(const struct lv *lv)
{
	struct lv found = describe_untagged(lv, LVM_FOUND);
	struct lvm_command rename = { .words = WORDS("lvrename", lv->path, found.path) };
	int ret = change(LVS(lv), WORDS("lvchange", "--setactivationskip=y"), false) ?:
		  lv_retag(LVS(lv), &found) ?: lv_set_active(LVS(lv), false);
	const char *path;

	if (ret)
		return ret;
	run(&lv->vg, &rename);
	ret = lvm_finish(&rename, false);
	path = ret ? lv->path : found.path;
	fprintf(stderr, "The thin pool has data that LVM did not list. It is kept as %s. If nobody needs it, "
		"run 'lvremove %s'.\n", path, path);
	return ret;
}

/* The device mapper joins the names of group and thin pool with a dash, and doubles their own. */
static bool mapping_zeroes(const char *pool)
{
	char name[2 * LVM_PATH] = "";

	for (char *to = name; *pool; pool++) {
		*to++ = *pool == '/' ? '-' : *pool;
		if (*pool == '-')
			*to++ = '-';
	}
	return device_thin_pool_zeroes(FORMAT("/dev/mapper/%s-tpool", name));
}

/* A listing takes long, so it is only for a thin pool whose mapping leaves a doubt. */
static int check_zeroing(const struct lv *lv, const char *pool)
{
	struct lvm_listing l __listing = { 0 };
	int ret = mapping_zeroes(pool) ? EXIT_OK : lvm_list(&l, &lv->vg);

	for_each_lv(thin, &l)
		if (!strcmp(thin->path, lv->thin) && !thin->zeroes)
			return fail(REFUSED(DAMAGED), THIN_NOT_ZEROING_TEXT, pool, pool);
	return ret;
}

/*
 * If the thin pool has a device with the new id already, LVM takes that, with all its data.  In a
 * thin pool that does not zero new blocks, it would also wipe that device's start.
 */
static int create_thin(const struct lv *lv)
{
	const char *pool = lv->thin + strlen("/dev/");
	unsigned long long sectors;
	int ret = check_zeroing(lv, pool) ?:
		  create(lv, NULL, WORDS("--type=thin", "--thinpool", pool,
					 "--virtualsize", BYTES(lv->bytes), "--ignoreactivationskip",
					 lv->kind == LV_OTHER ? "--setactivationskip=y" : NULL));

	if (ret)
		return ret;
	if (!device_thin_mapped(lv->path, &sectors))
		return fail(EXIT_ERROR, "the new logical volume %s does not work; see 'dmesg'", lv->path);
	if (!device_is_thin(lv->path))
		return fail(REFUSED(DAMAGED), THIN_NOT_ZEROING_TEXT, pool, pool);
	return !sectors ? EXIT_OK : set_aside(lv) ?: create_thin(lv);
}

/* A new thin volume ends an interrupted transaction, or takes the device that is in the way. */
static void claim_next_id(const struct lv *origin)
{
	struct lv probe = describe_untagged(origin, "probe");

	if (!create_thin(&probe))
		lv_remove(LVS(&probe));
}

int lv_create(const struct lv *lv)
{
	if (lv->thin[0])
		return create_thin(lv);
	return create(lv, NULL, WORDS("--zero=y", "--wipesignatures=y", "--size", BYTES(lv->bytes),
				      lv->vg.name, lv->disk[0] ? lv->disk : NULL));
}

/* New blocks have to be zeroed, or a volume would show the old data of another one. */
int lv_create_thin_pool(const struct lv *lv, u64 metadata_bytes)
{
	return create(lv, NULL, WORDS("--type=thin-pool", "--zero=y", "--discards=passdown",
				      "--size", BYTES(lv->bytes),
				      "--poolmetadatasize", BYTES(metadata_bytes), lv->vg.name));
}

/* After a power cut, LVM leaves a thin backup inactive, but activates a thick one. */
int lv_snapshot(const struct lv *lv, const struct lv *origin)
{
	if (lv->kind == LV_DRAFT)
		return create(lv, origin, WORDS("--snapshot", "--permission=rw", "--setactivationskip=n"));
	if (!origin->thin[0])
		return create(lv, origin, WORDS("--snapshot", "--permission=r", "--chunksize=64k",
						"--size", BYTES(lv->bytes)));
	return create(lv, origin, WORDS("--snapshot", "--permission=r", "--setactivationskip=y",
					lv->kind == LV_BACKUP ? "--ignoreactivationskip" : NULL));
}

int lv_extend(const struct lv *lv, u64 bytes)
{
	return change(LVS(lv), WORDS("lvextend", "--size", BYTES(bytes)), false);
}

int lv_retag(const struct lv *const *lvs, const struct lv *as)
{
	struct lv_tags old = lv_format_tags(lvs[0]), new = lv_format_tags(as);
	const char *words[WORDS_MAX] = { "lvchange" };
	const char **end = put_tags(words + 1, "--deltag", &old, &new);

	end = put_tags(end, "--addtag", &new, &old);
	/* It may have further reasons than the first one, which is listed. */
	for (u32 why = lvs[0]->suspicion; why && !as->suspicion && ++why < SUSPICIONS;) {
		*end++ = "--deltag";
		*end++ = lv_suspect_tag(why);
	}
	if (!words[1])
		return EXIT_OK;
	/* As lvremove, this would work without a new disk, and store that disk as missing. */
	lvm_find_disks(&as->vg);
	return change(lvs, words, false);
}

/* The tags decide, because what has the name may have become another one since it was listed. */
int lv_remove(const struct lv *const *lvs)
{
	char select[3 * LVM_NAME];
	const char *words[5] = { "lvremove", "--yes" };
	/* It may discard terabytes. */
	struct lvm_command c = { .words = words, .lvs = lvs, .limit_ms = UINT64_MAX };
	const struct lv *lv = lvs[0];
	struct lv_tags tags;

	if (!lv)
		return EXIT_OK;
	tags = lv_format_tags(lv);
	if (lv->kind == LV_BACKUP) {
		/* Without its path, it is no error if it was never made. */
		snprintf(select, sizeof(select), "--select=lv_tags=%s && lv_name=\"%s\"", tags.tag[0],
			 lv_name(lv));
		words[2] = select;
		words[3] = lv->vg.name;
		c.lvs = NULL;
	} else if (lv_is_thin_volume(lv)) {
		snprintf(select, sizeof(select), "--select=lv_tags={\"%s\" && \"%s\"}", tags.tag[0],
			 tags.tag[1]);
		words[2] = select;
	}
	lvm_find_disks(&lv->vg);
	run(&lv->vg, &c);
	return lvm_finish(&c, false);
}

/*
 * If LVM is killed during thin_check, the thin pool's two hidden parts stay active, and LVM refuses
 * to activate it.  This command waits for an LVM that still runs, and leaves a part that is open.
 */
static void deactivate_parts(const struct lv *lv)
{
	const char *thin = lv->kind == LV_THIN_POOL ? lv->path : lv->thin;
	struct lvm_command c = {
		.words = WORDS("lvchange", "--activate=n", FORMAT("%s_tmeta", thin), FORMAT("%s_tdata", thin)),
	};

	if (thin[0])
		run(&lv->vg, &c);
	lvm_finish(&c, true);
}

int lv_set_active(const struct lv *const *lvs, bool active)
{
	bool skips = lvs[0] && lvs[0]->kind == LV_SNAPSHOT;
	struct lvm_command c = {
		.words = WORDS("lvchange", active ? "--activate=y" : "--activate=n",
			       skips ? "--ignoreactivationskip" : NULL),
		.lvs = lvs,
	};

	if (!lvs[0])
		return EXIT_OK;
	run(&lvs[0]->vg, &c);
	if (active && c.status && strstr(c.errors, "is prohibited while")) {
		deactivate_parts(lvs[0]);
		run(&lvs[0]->vg, &c);
	}
	return lvm_finish(&c, false);
}

void lv_try_activate(const struct lv *lv, bool at_boot)
{
	change(LVS(lv), WORDS("lvchange", at_boot ? "--activate=ay" : "--activate=y"), true);
}

void lv_refresh(const struct lv *lv)
{
	change(LVS(lv), WORDS("lvchange", "--refresh"), true);
}
