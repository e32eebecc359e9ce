// SPDX-License-Identifier: GPL-2.0
/* Synchronous I/O, not for the worker. */
#include <linux/vmalloc.h>

#include "lower_internal.h"

static int rw_sync(struct block_device *bdev, blk_opf_t opf, u64 sector, u8 *buf, u32 bytes)
{
	while (bytes) {
		u32 n = min_t(u32, bytes, RAFTBLK_PAYLOAD_MAX_BYTES);
		u32 nr_vecs = bio_max_segs(DIV_ROUND_UP(n, PAGE_SIZE) + 1);
		struct bio *bio = bio_alloc(bdev, nr_vecs, opf, GFP_KERNEL);
		u32 done = 0;
		int err;

		bio->bi_iter.bi_sector = sector;
		while (done < n) {
			u8 *p = buf + done;
			u32 len = min_t(u32, n - done, PAGE_SIZE - offset_in_page(p));
			struct page *page = is_vmalloc_addr(p) ? vmalloc_to_page(p) :
								 virt_to_page(p);

			if (bio_add_page(bio, page, len, offset_in_page(p)) != len)
				break;
			done += len;
		}
		if (is_vmalloc_addr(buf))
			flush_kernel_vmap_range(buf, done);
		err = submit_bio_wait(bio);
		bio_put(bio);
		if (err)
			return err;
		if (is_vmalloc_addr(buf))
			invalidate_kernel_vmap_range(buf, done);
		buf += done;
		sector += done >> SECTOR_SHIFT;
		bytes -= done;
	}
	return 0;
}

int raftblk_lower_read_sync(struct block_device *bdev, u64 sector, void *buf, u32 bytes)
{
	return rw_sync(bdev, REQ_OP_READ | REQ_SYNC, sector, buf, bytes);
}

int raftblk_lower_write_sync(struct block_device *bdev, u64 sector, void *buf, u32 bytes)
{
	return rw_sync(bdev, REQ_OP_WRITE | REQ_SYNC | REQ_FUA, sector, buf, bytes);
}
