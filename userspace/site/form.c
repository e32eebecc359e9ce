// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../cluster/member.h"
#include "../disk/format.h"
#include "../disk/identity.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/signals.h"
#include "../lib/size.h"
#include "../lib/systemd.h"
#include "../lib/terminal.h"
#include "../module/command.h"
#include "form.h"
#include "site.h"

/**
 * struct form - a volume that is being made
 * @root, @shard: the sizes of the root, and of each shard
 */
struct form {
	struct site site;
	struct layout_request root;
	struct layout_request shard;
};

u64 form_shard_bytes(u64 bytes, u32 shards)
{
	return round_up((bytes + shards - 1) / shards, RAFTBLK_STRIPE_SECTORS * 512ULL);
}

/* Make @path the only member of a new group.  Forgets the secrets of @s. */
static int format_first(const char *path, const struct layout_request *req, struct raftblk_super *s)
{
	struct raftblk_config config;
	struct device dev __device_close = { .fd = -1 };
	int ret = device_open(&dev, path, true);

	if (ret)
		goto out;
	s->node_id = 1;
	home_here(path, &s->home);
	ret = format_layout(&dev, req, s) ?: format_device(&dev, s, false);
	layout_first_config(s, &config);
	config.member[0].machine = s->shard ? 1 : 0;
	ret = ret ?: format_finish(&dev, s, &config);
out:
	raftblk_secrets_forget(&s->secrets);
	return ret;
}

static int make_copy(struct form *f, u32 shard)
{
	struct site *site = &f->site;
	const char *path = site->lvm.lv[shard].path;
	struct raftblk_super s;
	int ret;

	if (on_terminal(STDERR_FILENO))
		fprintf(stderr, "making shard %u of %u\n", shard, site->root.shards);
	ret = lvm_create(&site->lvm, site->root.name, shard, layout_bytes(&f->shard));
	if (ret)
		return ret;
	site_new_copy(site, shard, &s);
	s.incompat |= site->root.incompat & RAFTBLK_SHARD_FEATURES;
	return format_first(path, &f->shard, &s);
}

static int format_root(struct form *f)
{
	const char *path = f->site.lvm.lv[0].path;
	struct raftblk_super s = f->site.root;

	random_uuid(s.incarnation);
	secrets_new(&s.secrets);
	return format_first(path, &f->root, &s);
}

/* The root is formatted last, so that a crash leaves nothing that could come up. */
static int make_all(void *form)
{
	struct form *f = form;
	struct site *site = &f->site;
	int ret = lvm_create(&site->lvm, site->root.name, 0, layout_bytes(&f->root));
	u32 minor;

	for (u32 shard = 1; shard <= site->root.shards && !ret; shard++)
		ret = make_copy(f, shard);
	ret = ret ?: format_root(f) ?: member_up(site->nl, site->lvm.lv[0].path, NULL, &minor);
	for (u32 shard = 1; shard <= site->root.shards && !ret; shard++)
		ret = member_up_copy(site->nl, site->lvm.lv[shard].path, shard);
	return ret;
}

/* Somebody else may have brought up a volume of the same name meanwhile. */
static void take_down(struct nl *nl, const struct raftblk_super *root)
{
	struct nl_volume *vol __put = NULL;

	if (!nl_get(nl, root->name, &vol) &&
	    !strcmp(vol->uuid, UUID_TEXT(root->uuid)) &&
	    !member_down(nl, VOLUME_GROUP(root->name), true))
		systemd_follow(vol->path, false);
}

static void undo(struct site *site, const char *group)
{
	take_down(site->nl, &site->root);
	if (!lvm_read(&site->lvm, site->root.uuid, group) && !site_free_all(site))
		fputs("No volume was made, and no logical volume of it is left.\n", stderr);
	else
		fprintf(stderr, "No volume was made. To remove what is left of it, run 'lvremove "
			"@raftblk_volume=%s'.\n", UUID_TEXT(site->root.uuid));
}

static int make_or_undo(struct form *f, const char *group)
{
	sigset_t before;
	int ret;

	signals_defer(&before);
	ret = signals_run_child(make_all, f, &before);
	if (ret == -EINTR)
		ret = fail(EXIT_ERROR, "interrupted");
	else if (ret < 0)
		ret = fail(EXIT_ERROR, "cannot start a process: %s", strerror(-ret));
	if (ret)
		undo(&f->site, group);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}

static int choose_sizes(struct form *f, const struct layout_request *req)
{
	struct raftblk_super *root = &f->site.root;

	f->root = (struct layout_request){
		.volume = FORMAT_DATA_MIN,
		.ring = FORMAT_RING_MIN,
		.block_size = req->block_size,
	};
	if (!root->shards)
		return EXIT_OK;
	f->shard = *req;
	f->shard.volume = form_shard_bytes(min(req->volume, 1ULL << 63), root->shards);
	f->shard.ring = req->ring ?: layout_shard_ring(req->volume, root->shards);
	root->shard_sectors = f->shard.volume / 512;
	if (f->shard.volume < FORMAT_DATA_MIN)
		return fail(EXIT_USAGE, "each shard needs 4 MiB or more; give a --size of at least %s, or "
			    "fewer shards", SIZE_TEXT(root->shards * FORMAT_DATA_MIN));
	if (!raftblk_shard_sectors_ok(root->shards, root->shard_sectors) ||
	    f->shard.ring > 1ULL << 56)
		return fail(EXIT_USAGE, "no volume or log can be that large; give a smaller size");
	return layout_check_ring(f->shard.ring);
}

static int check_room(struct form *f)
{
	struct lvm *lvm = &f->site.lvm;

	return lvm_check_room(lvm, lvm_round(lvm, layout_bytes(&f->root)) +
			      f->site.root.shards * lvm_round(lvm, layout_bytes(&f->shard)),
			      "all shards and their logs (a volume begins on one machine, and can be "
			      "resized when others have joined)");
}

int form_volume(struct nl *nl, const char *group, const struct raftblk_super *root,
		const struct layout_request *req)
{
	struct form f = { .shard.volume = 0 };
	int ret;

	site_init(&f.site, nl, root);
	if (root->shards) {
		f.site.root.incompat |= RAFTBLK_SHARDED;
		random_uuid(f.site.root.uuid);
	}
	ret = choose_sizes(&f, req);
	if (ret)
		return ret;
	site_lock(&f.site, true);
	ret = lvm_read(&f.site.lvm, f.site.root.uuid, group) ?: check_room(&f) ?:
	      make_or_undo(&f, group);
	site_close(&f.site);
	return ret;
}
