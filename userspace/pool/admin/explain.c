// SPDX-License-Identifier: GPL-2.0
/* Why a change of a pool is refused, or which machine it waits for. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../lib/error.h"
#include "../../lib/size.h"
#include "../plan/lost.h"
#include "../plan/room.h"
#include "../plan/snapshot.h"
#include "admin.h"

int pool_refused(const struct pool *p, const char *name, int err)
{
	switch (err) {
	case 0:
		return EXIT_OK;
	case -ENOENT:
		return fail(REFUSED(NOT_FOUND), "the pool '%s' has no volume '%s'; 'raftblk status %s' lists them",
			    p->name, name, p->name);
	case -EAGAIN:
		return fail(REFUSED(IN_PROGRESS), "%s/%s is still being made; 'raftblk status %s' shows how far it is",
			    p->name, name, p->name);
	case -ENOSPC:
		return fail(REFUSED(NO_ROOM), "%s: the list of its volumes and snapshots is full; delete one first",
			    p->name);
	case -ENOTEMPTY:
		return fail(REFUSED(IN_USE), "%s/%s has snapshots; 'raftblk snapshot list %s/%s' shows them, and "
			    "'raftblk snapshot delete' ends each", p->name, name, p->name, name);
	default:
		return fail(code_of(-err), "%s/%s: %s", p->name, name, strerror(-err));
	}
}

/* LVM knows the role of a machine that has not reported it yet. */
static bool is_witness(const struct pool *p)
{
	struct thin *thin;
	bool witness;

	if (p->is_client || catalog_knows_role(p->catalog, p->self))
		return catalog_is_witness(p->catalog, p->self);
	thin = zalloc(sizeof(*thin));
	thin_peek(thin, p->uuid, p->root->path);
	witness = thin->witness;
	free(thin);
	return witness;
}

int pool_refuse_witness(const struct pool *p, const char *verb)
{
	return !is_witness(p) ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "this machine is only a witness of the pool '%s', and has no data; run "
		    "'raftblk %s' on a machine with copies", p->name, verb);
}

int pool_refuse_unheard(const struct pool *p, const struct pool_volume *v, u32 user,
			const char *way_out)
{
	return fail(REFUSED(IN_USE), "%s/%s is in use on %s, although that does not answer the pool. "
		    "Stop it there, or %s", p->name, v->name, pool_host(p, user), way_out);
}

static bool tell_trouble(const struct pool *p, u32 machine)
{
	const struct pool_machine *m = catalog_machine(p->catalog, machine);
	const char *host = pool_host(p, machine);

	if (!pool_hears(p, machine))
		fprintf(stderr, "  %s does not answer\n", host);
	else if (m && m->error[0])
		fprintf(stderr, "  %s says: %s\n", host, m->error);
	else
		return false;
	return true;
}

void pool_tell_known_trouble(const struct pool *p, u32 machine)
{
	tell_trouble(p, machine);
}

void pool_tell_trouble(const struct pool *p, u32 machine)
{
	if (!tell_trouble(p, machine))
		fprintf(stderr, "  %s has not done its part; see 'systemctl status raftblk-tend@%s' there\n",
			pool_host(p, machine), p->name);
}

const char *pooled_lost_text(const struct pool *p, const struct pool_volume *v, u32 machine,
			     char text[LOST_TEXT_LEN])
{
	const struct lost_blocks *lost = lost_on(p->catalog, v, machine);

	snprintf(text, LOST_TEXT_LEN, "the copy on %s has lost %u block%s of 4 KiB, from byte %llu on",
		 pool_host(p, machine), lost->nr, lost->nr == 1 ? "" : "s",
		 (unsigned long long)lost->first);
	return text;
}

int pooled_refuse_kept(const struct pool *p, const struct pool_volume *v)
{
	const struct place *lacking = lost_by_all(p->sight, p->catalog, v);
	u32 kept = lost_keeps_copy(p->sight, p->catalog, v);

	return fail(REFUSED(LAST_COPY), "%s/%s keeps its old copy on %s, because %s. The old copy goes by "
		    "itself when it has sent those blocks, or when they are written again. 'raftblk balance "
		    "%s/%s --force' gives them up", p->name, v->name, pool_host(p, kept),
		    LOST_TEXT(p, v, lacking->machine), p->name, v->name);
}

static void tell_no_room(const struct pool *p, const struct pool_machine *m)
{
	u32 lvm_limit = room_lvm_limit(m, m->space.data < room_lvm_limit(m, false));
	bool by_lvm = room_lvm_refuses(m) && lvm_limit < 100;

	fprintf(stderr, "  %s has no room: its thin pool is %u %% full, its metadata %u %%, and %s for new "
		"copies and snapshots is %u %%; 'raftblk status %s' says how to make room\n",
		pool_host(p, m->id), m->space.data, m->space.metadata,
		by_lvm ? "LVM's threshold" : "the limit", by_lvm ? lvm_limit : POOL_FULL_PERCENT, p->name);
}

void pool_tell_why(const struct pool *p, u32 machine, enum unfit why)
{
	const struct pool_machine *m = catalog_machine(p->catalog, machine);
	const char *host = pool_host(p, machine);

	if (why == UNFIT_FULL)
		fail_set_cause(RAFTBLK_REFUSAL_NO_ROOM);
	if (why == UNFIT_KIND)
		fprintf(stderr, "  %s is only a witness, and has no room for data\n", host);
	else if (why == UNFIT_DRAINED)
		fprintf(stderr, "  %s is drained; 'raftblk balance %s --undrain %s' ends that\n", host,
			p->name, host);
	else if (why == UNFIT_FULL)
		tell_no_room(p, m);
	else if (why == UNFIT_SECTORS)
		fprintf(stderr, "  %s has sectors of %u bytes, so it takes only volumes with --block-size 4096\n",
			host, m->profile.sector_size);
	else if (why == UNFIT_TROUBLE && m->profile.disk_fails)
		fprintf(stderr, "  the disk of %s gives errors; see 'raftblk status %s'\n", host, p->name);
	else if (why == UNFIT_TROUBLE && !m->error[0])
		fprintf(stderr, "  %s has no thin pool that takes new volumes; see 'raftblk status %s'\n",
			host, p->name);
	else if (why == UNFIT_AWAY || why == UNFIT_UNKNOWN || why == UNFIT_TROUBLE)
		pool_tell_trouble(p, machine);
}

void pool_tell_unfit(const struct pool *p, const struct pool_volume *v)
{
	sight_for_each_machine(m, p->sight)
		pool_tell_why(p, m->id, machine_unfit_for(p->sight, p->catalog, m->id, v));
}

void pooled_warn_of_size(const struct pool *p, const u8 *uuid)
{
	const struct pool_volume *v = catalog_volume(p->catalog, uuid);
	char small[POOL_MACHINES * (ADDRESS_HOST + 48)] = "";

	catalog_for_each(r, p->catalog, RECORD_MACHINE) {
		const struct pool_machine *m = &r->machine;

		if (v && volume_wants(v, m->id) && m->space.bytes &&
		    m->space.bytes < v->wanted_size)
			text_add(small, sizeof(small), "%s of %s has only %s",
				 small[0] ? ", and that" : "the thin pool", pool_host(p, m->id),
				 SIZE_TEXT(m->space.bytes));
	}
	if (small[0])
		fprintf(stderr, "Warning: %s/%s has %s, but %s. When a thin pool is full, all copies in it "
			"stop; 'raftblk status %s' warns before.\n", p->name, v->name,
			SIZE_TEXT(v->wanted_size), small, p->name);
}

int snapshot_refuse_clone(const struct pool *p, const u8 *uuid)
{
	const struct pool_snapshot *snap = catalog_snapshot(p->catalog, uuid);

	if (!snap || snap->state != SNAPSHOT_GOOD)
		return fail(REFUSED(NOT_FOUND), "the snapshot was deleted just now");
	if (!snapshot_count(snap, TAKE_HAS))
		return fail(EXIT_ERROR, "%s/%s@%s is lost, because no machine has it any more", p->name,
			    snap->volume, snap->name);
	fail(0, "no machine that has %s/%s@%s can make a volume from it now:", p->name, snap->volume,
	     snap->name);
	snapshot_for_each_taker(t, snap)
		pool_tell_why(p, t->machine, snapshot_unfit(p->sight, p->catalog, t->machine) ?:
					     clone_unfit(p->sight, p->catalog, t->machine, snap));
	return EXIT_ERROR;
}
