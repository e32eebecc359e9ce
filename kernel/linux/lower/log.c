// SPDX-License-Identifier: GPL-2.0
/* The log's ring, on the lower device or the log device: write records, read payloads back. */
#include "../base/trace.h"
#include "lower_internal.h"

/* A position in the ring.  Data added at the end of the ring continues at its start. */
struct ring_cursor {
	struct raftblk_bio_chain chain;
	u64 start;		/* where the ring starts on the device */
	u64 end;
};

static void ring_begin(struct ring_cursor *r, struct raftblk_copy *copy,
		       struct raftblk_io *io, u64 pos)
{
	const struct raftblk_super *s = &copy->grp.super;

	r->start = s->ring_start;
	r->end = s->ring_start + s->ring_sectors;
	r->chain = (struct raftblk_bio_chain){
		.io = io,
		.sector = s->ring_start + raftblk_log_sector(&copy->replica.log, pos),
	};
}

static void ring_add(struct ring_cursor *r, struct page *page, u32 off, u32 len)
{
	while (len) {
		u32 n = min_t(u64, len, (r->end - r->chain.sector) << SECTOR_SHIFT);

		raftblk_chain_add(&r->chain, page, off, n);
		if (r->chain.sector == r->end)
			raftblk_chain_seek(&r->chain, r->start);
		off += n;
		len -= n;
	}
}

static void ring_add_payload(struct ring_cursor *r, const struct raftblk_payload *p)
{
	u32 off, n;

	for (off = 0; off < p->bytes; off += n) {
		n = raftblk_payload_piece(p, off);
		ring_add(r, p->page[off >> PAGE_SHIFT], 0, n);
	}
}

/* Hold @w's payloads, because the log may drop them during the write.  Return their page count. */
static u32 log_take_payloads(struct raftblk_copy *copy, struct raftblk_log_io *lio,
			     const struct raftblk_log_write *w)
{
	u32 pages = 0, i;

	lio->nr = 0;
	lio->in_slots = 0;
	for (i = 0; i < w->nr; i++) {
		struct raftblk_entry *e = raftblk_log_entry(&copy->replica.log, w->first + i);

		if (!e || !e->bytes)
			continue;
		if (WARN_ON_ONCE(!e->payload || e->payload->bytes != e->bytes)) {
			raftblk_io_fail(&lio->io, -EIO);
			continue;
		}
		raftblk_payload_get(e->payload);
		lio->in_slots |= (u64)e->in_slots << lio->nr;
		lio->payload[lio->nr++] = e->payload;
		pages += e->payload->nr_pages;
	}
	return pages;
}

/*
 * Pad the record with zeros to the log's alignment.  Put the zeros right behind the last payload's
 * data, into the unused rest of its last page.  If the zeros were in another page, a sector larger
 * than 512 bytes could consist of two pieces.  Some devices (NVMe) need a new request for the
 * second piece, but the block layer cannot split a bio inside a sector, so the write would fail.
 */
static void ring_add_pad(struct ring_cursor *r, const struct raftblk_payload *p, u32 bytes)
{
	struct page *page = p->page[p->nr_pages - 1];
	u32 tail = offset_in_page(p->bytes);

	memset(page_address(page) + tail, 0, bytes);
	ring_add(r, page, tail, bytes);
}

static void add_pieces(struct raftblk_bio_chain *c, const struct raftblk_payload *p,
		       const struct raftblk_run *piece, u32 nr)
{
	raftblk_chain_add_run(c, p, 0, piece[0]);
	if (nr > 1)
		raftblk_chain_add_run(c, p, piece[0].nsect << SECTOR_SHIFT, piece[1]);
}

/* Write the payloads of @w that go to slots. */
static void slots_submit(struct raftblk_copy *copy, struct raftblk_bio_chain *c,
			 const struct raftblk_log_write *w)
{
	const struct raftblk_entry *e;
	struct raftblk_run piece[2];
	u32 i, nr;

	for (i = 0; i < w->nr; i++) {
		e = raftblk_log_entry(&copy->replica.log, w->first + i);
		if (!e->in_slots)
			continue;
		nr = raftblk_entry_pieces(&copy->places.area, e, piece);
		add_pieces(c, e->payload, piece, nr);
	}
	raftblk_chain_submit(c);
}

/* dm-thin neither zeroes nor copies a chunk that one bio covers.  The next record commits them. */
static void zeros_submit(struct raftblk_copy *copy, struct raftblk_io *io,
			 const struct raftblk_log_write *w)
{
	u32 chunk = copy->replica.params.thin_sectors, done, n;
	struct ring_cursor r;

	ring_begin(&r, copy, io, w->clear_pos);
	r.chain.opf = REQ_OP_WRITE | REQ_SYNC | REQ_IDLE;
	for (done = 0; done < w->clear_sectors; done += n) {
		if (!(done % chunk)) {
			raftblk_chain_submit(&r.chain);
			r.chain.vecs = DIV_ROUND_UP(chunk, PAGE_SECTORS);
		}
		n = min3((u32)PAGE_SECTORS, chunk - done % chunk, w->clear_sectors - done);
		raftblk_chain_add(&r.chain, ZERO_PAGE(0), 0, n << SECTOR_SHIFT);
	}
	raftblk_chain_submit(&r.chain);
}

static void log_submit(struct raftblk_copy *copy, struct raftblk_log_io *lio,
		       const struct raftblk_log_write *w, void *header, u32 pages)
{
	u32 bytes = w->header_bytes + w->payload_bytes + w->pad_bytes;
	struct ring_cursor r;
	bool scattered;
	u32 i;

	ring_begin(&r, copy, &lio->io, w->pos);
	scattered = w->slot_bytes || r.chain.sector + (bytes >> SECTOR_SHIFT) > r.end;
	r.chain.vecs = pages + 1;
	r.chain.opf = raftblk_stable_opf(&lio->io, bytes, scattered ? U32_MAX : pages + 1);
	ring_add(&r, virt_to_page(header), offset_in_page(header), w->header_bytes);
	for (i = 0; i < lio->nr; i++)
		if (!(lio->in_slots & BIT_ULL(i)))
			ring_add_payload(&r, lio->payload[i]);
	if (w->pad_bytes)
		ring_add_pad(&r, lio->payload[lio->nr - 1], w->pad_bytes);
	raftblk_chain_submit(&r.chain);
	if (w->clear_sectors)
		zeros_submit(copy, &lio->io, w);
	if (!w->slot_bytes)
		return;
	r.chain.vecs = pages + w->nr;	/* a page may be in two pieces */
	slots_submit(copy, &r.chain, w);
}

static void log_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_log_write *w = act->write;
	struct raftblk_lower *lower = copy->lower;
	struct raftblk_log_io *lio = &lower->log[w->id % RAFTBLK_LOG_WRITES];
	/*
	 * Put the header at the end of its page, because the payload begins a new one.  With a gap
	 * between the two, NVMe disks would need two requests.
	 */
	void *header = lio->header + RAFTBLK_META_BYTES - w->header_bytes;
	u32 pages;

	copy->grp.count[RAFTBLK_A_STATS_LOG_WRITES]++;
	copy->grp.count[RAFTBLK_A_STATS_LOG_WRITE_BYTES] += w->header_bytes + w->payload_bytes +
						       w->slot_bytes + w->pad_bytes;
	trace_raftblk_log_write(copy, w->first + w->nr - 1);
	lio->since = raftblk_now();
	lio->id = w->id;
	raftblk_io_begin(lower, &lio->io, RAFTBLK_ACT_LOG_WRITE);
	memset(header, 0, w->header_bytes);
	raftblk_log_encode(&copy->replica.log, w, header);
	pages = log_take_payloads(copy, lio, w);
	if (raftblk_io_admit(lower, &lio->io) && !lio->io.status)
		log_submit(copy, lio, w, header, pages);
	raftblk_io_end(&lio->io);
}

static void log_write_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_log_io *lio = container_of(io, struct raftblk_log_io, io);
	u64 now = raftblk_now();
	u32 i;

	for (i = 0; i < lio->nr; i++)
		raftblk_payload_put(lio->payload[i]);
	raftblk_latency_note(&copy->log_time, lio->since, now);
	raftblk_replica_log_written(&copy->replica, now, lio->id, lio->io.status);
	trace_raftblk_log_durable(copy, copy->replica.log.durable);
}

const struct raftblk_io_type raftblk_io_log_write = { "log_write", log_write, log_write_ended };

/* Disks read whole sectors.  Read the end of the last sector into the rest of @p's last page. */
static void ring_add_surplus(struct ring_cursor *r, const struct raftblk_payload *p, u32 align)
{
	u32 bytes = round_up(p->bytes, align) - p->bytes;

	if (bytes)
		ring_add(r, p->page[p->nr_pages - 1], offset_in_page(p->bytes), bytes);
}

static void read_ring(struct raftblk_copy *copy, struct raftblk_load_io *lio)
{
	struct ring_cursor r;

	ring_begin(&r, copy, &lio->io, lio->pos);
	r.chain.opf = REQ_OP_READ | REQ_SYNC;
	r.chain.vecs = lio->payload->nr_pages;
	ring_add_payload(&r, lio->payload);
	ring_add_surplus(&r, lio->payload, copy->grp.super.log_align);
	raftblk_chain_submit(&r.chain);
}

static void read_slots(struct raftblk_load_io *lio)
{
	struct raftblk_bio_chain c = {
		.io = &lio->io,
		.opf = REQ_OP_READ | REQ_SYNC,
		.vecs = lio->payload->nr_pages + 1,
	};

	add_pieces(&c, lio->payload, lio->piece, lio->nr_pieces);
	raftblk_chain_submit(&c);
}

static bool log_read_begin(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_load_io *lio = container_of(io, struct raftblk_load_io, io);
	struct raftblk_lower *lower = copy->lower;

	lio->payload = raftblk_payload_alloc(&copy->grp, lio->bytes, true);
	if (!lio->payload)
		return false;
	raftblk_io_begin(lower, &lio->io, RAFTBLK_ACT_LOG_READ);
	if (raftblk_io_admit(lower, &lio->io)) {
		if (lio->nr_pieces)
			read_slots(lio);
		else
			read_ring(copy, lio);
	}
	raftblk_io_end(&lio->io);
	return true;
}

static void log_read(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	const struct raftblk_entry *e = &act->entry;
	struct raftblk_load_io *lio = llist_entry(llist_del_first(&copy->lower->load_free),
						  struct raftblk_load_io, io.node);

	copy->grp.count[RAFTBLK_A_STATS_LOG_READS]++;
	copy->grp.count[RAFTBLK_A_STATS_LOG_READ_BYTES] += e->bytes;
	lio->index = act->index;
	lio->term = e->term;
	lio->pos = e->pos;
	lio->nr_pieces = e->in_slots ? raftblk_entry_pieces(&copy->places.area, e, lio->piece) : 0;
	lio->bytes = e->bytes;
	lio->crc = e->crc;
	raftblk_io_try(copy, &lio->io, RAFTBLK_ACT_LOG_READ);
}

static void log_read_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_load_io *lio = container_of(io, struct raftblk_load_io, io);
	struct raftblk_payload *p = lio->payload;
	int status = lio->io.status;

	if (!status && raftblk_payload_crc(p) != lio->crc) {
		/* If the entry has left the log, its place in the ring may have been reused. */
		if (raftblk_log_term(&copy->replica.log, lio->index) == lio->term)
			grp_err(&copy->grp, "entry %llu in the log on %s is damaged: its checksum is wrong; check the disk\n",
				lio->index, lio->io.dev->path);
		status = -EBADMSG;
	}
	if (status) {
		raftblk_payload_put(p);
		p = NULL;
	}
	llist_add(&io->node, &copy->lower->load_free);
	raftblk_replica_log_read(&copy->replica, raftblk_now(), lio->index, lio->term, p, status);
}

const struct raftblk_io_type raftblk_io_log_read = {
	"log_read", log_read, log_read_ended, .begin = log_read_begin,
};
