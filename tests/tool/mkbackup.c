// SPDX-License-Identifier: GPL-2.0
/*
 * For backup.sh: changes a member that is down, and backs it up as if it were a snapshot.
 *
 * usage: mkbackup change DEV MODEL SEED SECTORS    random writes; the volume grows to SECTORS
 *        mkbackup write DEV MODEL SECTOR COUNT BYTE [VERSION]
 *        mkbackup backup DEV DIR|- [full]
 *        mkbackup stale DEV SECTOR                 the block there is lost, but can be read
 *        mkbackup metrics FOLDER                   of vol0
 *        mkbackup trouble DEV NOW UPTIME           what status and the mail say
 *
 * MODEL is a plain file that gets the same writes.  Notes and stamps are in the folder of DEV.
 * GENERATION in the environment is the member's data generation; 1 by default.  SNAPSHOT and TIME
 * are for the label; FORCE, EVERY, KEEP and DRY_RUN stand for the options.  BEFORE is the UUID
 * before a rollback.  PEAK prints the peak of its memory.
 */
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "../../userspace/backup/lineage.h"
#include "../../userspace/backup/patrol.h"
#include "../../userspace/backup/prune.h"
#include "../../userspace/backup/stamp.h"
#include "../../userspace/cmd/parse.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/ring.h"
#include "../../userspace/lib/error.h"
#include "../../userspace/lib/random.h"

#define WRITE_SECTORS	4096

static struct device dev, model;
static struct find f;
static struct replay content;

static void must(int err)
{
	if (err)
		exit(fail(EXIT_ERROR, "mkbackup: error %d", err));
}

static void begin(const char *path, const char *model_path)
{
	content = device_replay(&dev, &f.super, &f.ckpt, &f.vote);
	must(device_open(&dev, path, true) ?: read_disk(&dev, true, &f) ?: replay_load(&content));
	model.fd = open(model_path, O_RDWR | O_CREAT, 0600);
}

/* As if the entry had been applied.  @byte: -1 for random data.  @version: 0 for its index */
static void apply(u64 sector, u32 nsect, int byte, u64 version)
{
	static u8 buf[WRITE_SECTORS * 512];

	memset(buf, byte, nsect * 512);
	for (u32 i = 0; byte < 0 && i < nsect * 512; i += 61)
		buf[i] = random();
	must(device_write(&dev, (f.super.data_start + sector) * 512, buf, nsect * 512) ?:
	     device_write(&model, sector * 512, buf, nsect * 512));
	raftblk_vmap_set(&content.map, sector, nsect, version ?: ++f.ckpt.applied.index);
}

static int checkpoint(void)
{
	struct raftblk_vmap *map = &content.map;
	u8 buf[RAFTBLK_META_BYTES];

	for (u32 i = 0; (i = raftblk_vmap_next_dirty(map, i)) < map->nr_blocks;) {
		u64 generation = raftblk_vmap_encode(map, i, buf);

		must(device_write(&dev, raftblk_vmap_sector(&f.super, i, generation) * 512, buf,
				  sizeof(buf)));
	}
	f.ckpt.applied.term = 1;
	must(ftruncate(model.fd, f.ckpt.applied.volume_sectors * 512));
	return format_ckpt(&dev, &f.super, &f.ckpt);
}

static int change(unsigned int seed, u64 sectors)
{
	srandom(seed);
	f.ckpt.applied.volume_sectors = sectors;
	f.ckpt.applied.index++;
	for (int nr = random() % 8; nr; nr--) {
		u32 nsect = 1 + random() % (random() % 2 ? 16 : WRITE_SECTORS);
		/* Few places, so that zeros often hit data. */
		u64 sector = random() % 4 ? (u64)random() % (4 * WRITE_SECTORS) :
			     random() % 2 ? sectors - nsect : random() % (sectors - nsect);

		apply(sector, nsect, random() % 3 ? -1 : 0, 0);
	}
	return checkpoint();
}

static int make_stale(const char *path, u64 sector)
{
	u64 block = 1ULL << (sector % RAFTBLK_CHUNK_SECTORS / RAFTBLK_BLOCK_SECTORS);

	begin(path, "/dev/null");
	raftblk_lost_add(&f.ckpt.lost, sector / RAFTBLK_CHUNK_SECTORS, block, block,
			 f.ckpt.applied.index);
	return format_ckpt(&dev, &f.super, &f.ckpt);
}

static u64 setting(const char *name, u64 otherwise)
{
	return getenv(name) ? strtoull(getenv(name), NULL, 10) : otherwise;
}

static int backup(const char *path, const char *dir, bool full)
{
	struct backup_options o = {
		.dir = dir, .before = getenv("BEFORE"), .full = full, .every = setting("EVERY", 0),
	};
	struct sink out = { .fd = STDOUT_FILENO, .name = "the standard output" };
	static struct frozen from;
	const struct image_request req = {
		.name = from.find.super.name,
		.snapshot = getenv("SNAPSHOT") ?: "",
		.time = setting("TIME", time(NULL)),
		.generation = setting("GENERATION", !getenv("SNAPSHOT")),
		.force = getenv("FORCE"),
	};
	static struct chain chain;
	int ret;

	must(frozen_open(&from, path) ?: parse_keep(getenv("KEEP"), 1000, &o.keep));
	if (getenv("DRY_RUN"))
		return prune_preview(&o, UUID_TEXT(from.find.super.uuid), req.time);
	if (frozen_flaw(&from, req.force))
		return fail(EXIT_ERROR, "the copy %s", frozen_flaw(&from, req.force));
	if (!strcmp(dir, "-"))
		return image_write(&from, &req, &chain.base, &out, &chain.earns_note);
	stamp_folder = dirname(strdup(path));
	if (o.every) {
		stamp_expect(req.name, o.every);
		stamp_duty(req.name, UUID_TEXT(from.find.super.uuid), req.time);
	}
	ret = chain_open(&chain, &o, req.name, stamp_folder);
	if (!ret && o.before)
		lineage_note(dir, UUID_TEXT(from.find.super.uuid), o.before);
	if (!ret && o.every)
		ret = patrol_run(&chain, req.name, req.time);
	if (!ret && chain_is_due(&chain, UUID_TEXT(from.find.super.uuid), o.every, req.time)) {
		ret = chain_write(&chain, &from, &req) ?: chain_publish(&chain, req.generation);
		if (!ret)
			stamp_backup(&chain.newest);
		if (!ret && o.keep.text)
			ret = prune_chains(&o, chain.file);
	}
	chain_close(&chain);
	if (getenv("PEAK"))
		must(system("grep VmHWM /proc/$PPID/status"));
	return ret;
}

static int print_metrics(const char *folder)
{
	stamp_folder = folder;
	for (enum stamp_metric metric = 0; metric < STAMP_METRICS; metric++) {
		stamp_describe(metric);
		stamp_print(metric, NULL, "5e1f", "vol0");
	}
	return EXIT_OK;
}

static int print_trouble(const char *path, u64 now, u64 uptime)
{
	begin(path, "/dev/null");
	stamp_folder = dirname(strdup(path));
	puts(stamp_judge(f.super.name, UUID_TEXT(f.super.uuid), 0, now, uptime).trouble ?: "fine");
	return EXIT_OK;
}

int main(int argc, char **argv)
{
	if (argc >= 4 && !strcmp(argv[1], "backup"))
		return backup(argv[2], argv[3], argc > 4);
	if (argc == 4 && !strcmp(argv[1], "stale"))
		return make_stale(argv[2], atoll(argv[3]));
	if (argc == 3 && !strcmp(argv[1], "metrics"))
		return print_metrics(argv[2]);
	if (argc == 5 && !strcmp(argv[1], "trouble"))
		return print_trouble(argv[2], atoll(argv[3]), atoll(argv[4]));
	if (argc < 6)
		return EXIT_USAGE;
	begin(argv[2], argv[3]);
	if (argc == 6)
		return change(atoi(argv[4]), atoll(argv[5]));
	apply(atoll(argv[4]), atoi(argv[5]), atoi(argv[6]), argc > 7 ? atoi(argv[7]) : 0);
	return checkpoint();
}
