// SPDX-License-Identifier: GPL-2.0
/*
 * Records with AES-256-GCM.
 *
 * Making a cipher object of the kernel may reclaim memory, which a new connection must not do.  And
 * most connections are idle.  So the module makes a fixed number of them, the engines.  An engine
 * keeps the key of its last user.  Who finds another key there takes the next engine in turn, so
 * the busy connections soon have one for each direction.
 */
#include <crypto/aead.h>
#include <linux/debugfs.h>
#include <linux/kmod.h>
#include <linux/mm.h>
#include <linux/scatterlist.h>
#include <linux/slab.h>

#include "../../compat/gcm.h"
#include "gcm.h"

#define ENGINES_PER_CPU	16
#define ENGINES_MAX	512
#define RECORD_PAGES	(DIV_ROUND_UP(RAFTBLK_GCM_MAX, PAGE_SIZE) + 1)

/**
 * struct raftblk_engine - a cipher object, and what a record needs beside it
 * @lock: protects all else; held for one record
 * @user: NULL, or whose present key @aead has.  It is only compared
 * @aead: the cipher object
 * @request: for the record
 * @wait: in case a driver defers @request after all
 * @pages: of the record's content and tag
 * @iv: its nonce
 * @records: how many were sealed or opened, for debugfs
 */
struct raftblk_engine {
	struct mutex lock;	/* see above */
	const struct raftblk_direction *user;
	struct crypto_aead *aead;
	struct aead_request *request;
	struct crypto_wait wait;
	struct scatterlist pages[RECORD_PAGES];
	u8 iv[RAFTBLK_GCM_IV_LEN];
	unsigned long records;
} ____cacheline_aligned_in_smp;

static struct raftblk_engine *engines;
static u32 nr_engines;
static atomic_t turn;

/* ---- engines ---- */

static bool engine_init_as(struct raftblk_engine *e, const char *name)
{
	e->aead = crypto_alloc_aead(name, 0, 0);
	if (IS_ERR(e->aead))
		return false;
	if (compat_gcm_is_fast(crypto_tfm_alg_driver_name(crypto_aead_tfm(e->aead))) &&
	    !crypto_aead_setauthsize(e->aead, RAFTBLK_TAG_LEN))
		e->request = aead_request_alloc(e->aead, GFP_KERNEL);
	if (!e->request) {
		crypto_free_aead(e->aead);
		return false;
	}
	mutex_init(&e->lock);
	crypto_init_wait(&e->wait);
	return true;
}

/* The kernel prefers an accelerator, if the machine has one. */
static bool engine_init(struct raftblk_engine *e)
{
	return engine_init_as(e, "gcm(aes)") || engine_init_as(e, COMPAT_GCM_DRIVER);
}

/* Lock d->engine, if that still has the key. */
static bool engine_lock_own(struct raftblk_direction *d)
{
	if (!d->engine)
		return false;
	mutex_lock(&d->engine->lock);
	if (d->engine->user == d)
		return true;
	mutex_unlock(&d->engine->lock);
	return false;
}

/* Make d->engine one that has the key.  It is locked afterwards, even on failure. */
static int engine_lock(struct raftblk_direction *d)
{
	int err;

	if (engine_lock_own(d))
		return 0;
	d->engine = &engines[(u32)atomic_inc_return(&turn) % nr_engines];
	mutex_lock(&d->engine->lock);
	err = crypto_aead_setkey(d->engine->aead, d->cipher.key, sizeof(d->cipher.key));
	d->engine->user = err ? NULL : d;
	return err;
}

void raftblk_gcm_forget(struct raftblk_direction *d)
{
	static const u8 zeros[RAFTBLK_KEY_LEN];

	if (!engine_lock_own(d))
		return;
	crypto_aead_setkey(d->engine->aead, zeros, sizeof(zeros));
	d->engine->user = NULL;
	mutex_unlock(&d->engine->lock);
}

/* ---- records ---- */

/* The buffer is from kvmalloc(), so its pages may lie apart. */
static void list_pages(struct scatterlist *sg, const u8 *at, u32 bytes)
{
	u32 len;

	sg_init_table(sg, DIV_ROUND_UP(offset_in_page(at) + bytes, PAGE_SIZE));
	for (; bytes; at += len, bytes -= len) {
		len = min_t(u32, bytes, PAGE_SIZE - offset_in_page(at));
		sg_set_page(sg++, is_vmalloc_addr(at) ? vmalloc_to_page(at) : virt_to_page(at), len,
			    offset_in_page(at));
	}
}

/* Encrypt or decrypt @bytes of content in place.  The tag follows them. */
static int engine_run(struct raftblk_direction *d, u8 *content, u32 bytes, bool seal)
{
	struct raftblk_engine *e = d->engine;
	struct aead_request *req = e->request;
	u32 with_tag = bytes + RAFTBLK_TAG_LEN;

	lockdep_assert_held(&e->lock);
	WARN_ON_ONCE(!IS_ALIGNED((unsigned long)content, RAFTBLK_GCM_ALIGN));
	WRITE_ONCE(e->records, e->records + 1);
	list_pages(e->pages, content, with_tag);
	raftblk_gcm_iv(&d->cipher, e->iv);
	aead_request_set_callback(req, 0, crypto_req_done, &e->wait);
	aead_request_set_ad(req, 0);
	aead_request_set_crypt(req, e->pages, e->pages, seal ? bytes : with_tag, e->iv);
	return crypto_wait_req(seal ? crypto_aead_encrypt(req) : crypto_aead_decrypt(req),
			       &e->wait);
}

static int gcm_record(struct raftblk_direction *d, u8 *record, u32 bytes, bool seal)
{
	int err = engine_lock(d) ?: engine_run(d, record + RAFTBLK_SEALED_HEAD, bytes, seal);

	mutex_unlock(&d->engine->lock);
	if (!err && raftblk_gcm_next(&d->cipher))
		raftblk_gcm_forget(d);
	return err;
}

int raftblk_gcm_seal(struct raftblk_direction *d, u8 *record, u32 bytes)
{
	return gcm_record(d, record, bytes, true) ?: (int)raftblk_seal_head(record, bytes);
}

int raftblk_gcm_unseal(struct raftblk_direction *d, u8 *record, u32 length)
{
	int bytes = length - RAFTBLK_SEALED_EXTRA;

	return gcm_record(d, record, bytes, false) ?: bytes;
}

/* ---- the module ---- */

static int records_get(void *unused, u64 *sum)
{
	u32 i;

	*sum = 0;
	for (i = 0; i < nr_engines; i++)
		*sum += READ_ONCE(engines[i].records);
	return 0;
}

DEFINE_DEBUGFS_ATTRIBUTE(records_fops, records_get, NULL, "%llu\n");

void raftblk_gcm_init(struct dentry *debugfs)
{
	u32 wanted = min_t(u32, ENGINES_PER_CPU * num_online_cpus(), ENGINES_MAX);
	const char *driver = compat_gcm_module();

	if (driver) {
		/* Early in the boot, udev may not have loaded it yet. */
		request_module("%s", driver);
		engines = kcalloc(wanted, sizeof(*engines), GFP_KERNEL | __GFP_NOWARN);
	}
	while (engines && nr_engines < wanted && engine_init(&engines[nr_engines]))
		nr_engines++;
	/* The folders of volumes are beside it, and their names have no colon. */
	debugfs_create_file_unsafe("gcm:records", 0400, debugfs, NULL, &records_fops);
}

void raftblk_gcm_exit(void)
{
	u32 i;

	for (i = 0; i < nr_engines; i++) {
		aead_request_free(engines[i].request);
		crypto_free_aead(engines[i].aead);
	}
	kfree(engines);
}

bool raftblk_gcm_is_there(void)
{
	return nr_engines;
}
