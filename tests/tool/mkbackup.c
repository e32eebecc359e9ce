// SPDX-License-Identifier: GPL-2.0
/*
 * For backup.sh: changes a member that is down, and backs it up as if it were a snapshot.
 *
 * usage: mkbackup change DEV MODEL SEED SECTORS    random writes; the volume grows to SECTORS
 *        mkbackup write DEV MODEL SECTOR COUNT BYTE [VERSION]
 *        mkbackup backup DEV DIR|- [full]
 *
 * MODEL is a plain file that gets the same writes.  The notes are in the folder of DEV, and
 * GENERATION in the environment is the member's data generation; 1 by default.
 */
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../userspace/backup/chain.h"
#include "../../userspace/disk/format.h"
#include "../../userspace/disk/ring.h"
#include "../../userspace/lib/error.h"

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

static int backup(const char *path, const char *dir, bool full)
{
	struct sink out = { .fd = STDOUT_FILENO, .name = "the standard output" };
	static struct frozen from;
	const char *name = from.find.super.name;
	u64 generation = atoll(getenv("GENERATION") ?: "1");
	static struct chain chain;
	int ret;

	must(frozen_open(&from, path));
	if (frozen_flaw(&from))
		return fail(EXIT_ERROR, "the copy %s", frozen_flaw(&from));
	if (!strcmp(dir, "-"))
		return image_write(&from, name, generation, &chain.base, &out);
	ret = chain_open(&chain, dir, name, full, dirname(strdupa(path))) ?:
	      chain_write(&chain, &from, name, generation) ?: chain_publish(&chain, generation);
	chain_close(&chain);
	return ret;
}

int main(int argc, char **argv)
{
	if (argc >= 4 && !strcmp(argv[1], "backup"))
		return backup(argv[2], argv[3], argc > 4);
	if (argc < 6)
		return EXIT_USAGE;
	begin(argv[2], argv[3]);
	if (argc == 6)
		return change(atoi(argv[4]), atoll(argv[5]));
	apply(atoll(argv[4]), atoi(argv[5]), atoi(argv[6]), argc > 7 ? atoi(argv[7]) : 0);
	return checkpoint();
}
