// SPDX-License-Identifier: GPL-2.0
/* Events: their texts in the kernel log, and which parts have to know of them. */
#include "../base/copy.h"
#include "../base/log_id.h"
#include "../dev/blk.h"
#include "../net/net.h"
#include "../net/sock.h"
#include "netlink_event.h"
#include "publish.h"

/* Log a repair or its failure.  Convert the sectors of the volume in @ev to those of the disk. */
static void tell_repair(struct raftblk_copy *copy, const struct raftblk_event *ev)
{
	u64 sector = raftblk_places_find(&copy->places, ev->b, 1).sector;

	if (ev->type == RAFTBLK_EVENT_READ_REPAIRED)
		grp_warn_ratelimited(&copy->grp, "sectors %llu to %llu of %s were unreadable or out of date, and were rewritten with data from another member; if this repeats, check the disk\n",
				     sector, sector + ev->a - 1, copy->path);
	else if (ev->type == RAFTBLK_EVENT_MENDED)
		grp_warn_ratelimited(&copy->grp, "sectors %llu to %llu of %s differed from another member, and were rewritten with the data of that member\n",
				     sector, sector + ev->a - 1, copy->path);
	else
		grp_err_ratelimited(&copy->grp, "some of the sectors %llu to %llu of %s could not be repaired: another member has sent their data, but the disk did not accept all of it; replace the disk\n",
				    sector, sector + ev->a - 1, copy->path);
}

/* Log the loss of blocks.  The user needs their sectors to find out which file has them. */
static void tell_lost(struct raftblk_copy *copy, const struct raftblk_event *ev)
{
	u64 end = ev->b + ev->c - 1;

	if (ev->type == RAFTBLK_EVENT_LOST_FULL)
		grp_err(&copy->grp, "this member's list of lost blocks is full, so this member or another one may not be able to finish catching up. Check the disks, and start the members that are away, because they may have the blocks\n");
	else if (ev->a)
		grp_err_ratelimited(&copy->grp, "sectors %llu to %llu of the volume are missing on this machine, which is catching up: node %lld cannot read them, and no other member has sent them. Reads of them fail. Start the members that are away, because they may have them; otherwise restore the files that have these sectors\n",
				    ev->b, end, raftblk_log_id(&copy->grp, ev->a));
	else
		grp_err_ratelimited(&copy->grp, "sectors %llu to %llu of the volume are lost: %s cannot read them, and no other member has sent them. If a member is away, start it, because it may have them. Otherwise restore the files that have these sectors\n",
				    ev->b, end, copy->path);
}

static void tell_verify(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	if (ev->type == RAFTBLK_EVENT_VERIFY_END && !ev->a)
		grp_info(grp, "verify has ended: %llu blocks differed, %llu were repaired\n",
			 ev->b, ev->c);
	else if (ev->type == RAFTBLK_EVENT_VERIFY_END)
		grp_info(grp, "verify ended before everything was compared, because %s\n",
			 ev->a == -EREMOTE ? "this member no longer leads; run 'raftblk verify' again on the leader" :
			 ev->a == -ECANCELED ? "somebody stopped it" :
			 "this member was taken down or has stopped");
	else if (ev->a)
		grp_warn_ratelimited(grp, "node %lld differs in sectors %llu to %llu of the volume; unless verify repairs this now, 'raftblk help verify' says what to do\n",
				     raftblk_log_id(grp, ev->a), ev->b, ev->b + ev->c - 1);
	else
		grp_warn_ratelimited(grp, "members differ in sectors %llu to %llu of the volume, and no majority agrees; 'raftblk help verify' says what to do\n",
				     ev->b, ev->b + ev->c - 1);
}

static void tell_fault(struct raftblk_copy *copy, s64 err)
{
	const char *name = copy->grp.super.name;
	const char *disk = copy->log_failed ? copy->log_path : copy->path;

	if (copy->replica.diskless)
		grp_warn(&copy->grp, "reads and writes on this machine go on without its disk, through the other members\n");
	if (err == RAFTBLK_FAULT_SUSPECT)
		grp_err(&copy->grp, "this %s has stopped, because %s may have lost data; 'raftblk status' says what to do\n",
			copy->grp.vol->pool ? "copy" : "member", copy->path);
	else if (copy->grp.vol->pool && err != -EUCLEAN)
		grp_err(&copy->grp, "this copy has stopped: error %lld on %s; 'raftblk status' of its pool says what to do\n",
			-err, disk);
	else if (err == -ENOSPC)
		grp_err(&copy->grp, "this member has stopped, because %s has too little space; enlarge this device or, if it is thin, its pool; then run 'raftblk down %s' and 'raftblk up %s'\n",
			disk, name, name);
	else if (err == -EUCLEAN)
		grp_err(&copy->grp, "this member has stopped, because its data or its log is inconsistent; keep %s as it is, because it may have the only copy of some writes; 'raftblk status %s' says what to do\n",
			copy->path, name);
	else
		grp_err(&copy->grp, "this member has stopped: error %lld; check %s, then run 'raftblk down %s' and 'raftblk up %s'; 'raftblk status %s' says what to do if the disk is lost\n",
			-err, disk, name, name, name);
}

static void tell_member(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	const struct raftblk_config *config = grp->ini->config;
	int slot = raftblk_config_find(config, ev->a);
	struct sockaddr_storage addr;

	if (slot < 0)
		return;
	raftblk_addr_to_sockaddr(&config->member[slot].addr, &addr);
	if (ev->type == RAFTBLK_EVENT_MEMBER_AWAY)
		grp_warn(grp, "node %lld at %pISpc does not answer; check that machine and the network\n",
			 raftblk_log_id(grp, ev->a), &addr);
	else
		grp_info(grp, "node %lld at %pISpc answers again after %llu s\n",
			 raftblk_log_id(grp, ev->a), &addr, div_u64(ev->b, 1000));
}

static void tell_features(struct raftblk_group *grp, u64 features)
{
	char names[RAFTBLK_FEATURES_TEXT];

	grp_info(grp, "features: %s; members need raftblk " RAFTBLK_RELEASE_FORMAT " or newer\n",
		 raftblk_features_text(features, names),
		 RAFTBLK_RELEASE_PARTS(raftblk_features_release(features)));
}

static void tell_removed(struct raftblk_copy *copy)
{
	struct raftblk_group *grp = &copy->grp;

	if (grp->shard)
		grp_info(grp, "this copy is no longer needed; 'raftblk balance %s' frees %s\n",
			 grp->super.name, copy->path);
	else if (grp->vol->pool)
		grp_info(grp, "this copy is no longer needed; 'raftblk tend' frees %s\n", copy->path);
	else
		grp_warn(grp, "this member was removed from the volume; if nobody needs the data on its device, run 'raftblk down %s' and 'raftblk wipe %s'\n",
			 grp->super.name, copy->path);
}

void raftblk_copy_tell(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);

	switch (ev->type) {
	case RAFTBLK_EVENT_CATCHUP_BEGIN:
		grp_info(grp, "the leader's log does not reach back far enough for this member, so %s entry %llu\n",
			 raftblk_group_is_witness(grp) ? "the log here begins again after" :
			 "it copies the changed blocks from other members, up to", ev->b);
		break;
	case RAFTBLK_EVENT_CATCHUP_SOURCE:
		grp_dbg(grp, "catching up from node %lld\n", ev->a);
		break;
	case RAFTBLK_EVENT_CATCHUP_END:
		grp_info(grp, "this member has caught up (entry %llu)\n", ev->b);
		break;
	case RAFTBLK_EVENT_READ_REPAIRED:
	case RAFTBLK_EVENT_REPAIR_FAILED:
	case RAFTBLK_EVENT_MENDED:
		tell_repair(copy, ev);
		break;
	case RAFTBLK_EVENT_BLOCKS_LOST:
	case RAFTBLK_EVENT_LOST_FULL:
		tell_lost(copy, ev);
		break;
	case RAFTBLK_EVENT_VERIFY_DIFFERS:
	case RAFTBLK_EVENT_VERIFY_END:
		tell_verify(grp, ev);
		break;
	case RAFTBLK_EVENT_FAULT:
		tell_fault(copy, ev->a);
		break;
	case RAFTBLK_EVENT_DISK_STUCK:
		grp_err(grp, "%s has not answered for %llu ms; another member may take over as leader; check the disk\n",
			raftblk_copy_silence(grp).path, ev->b);
		break;
	case RAFTBLK_EVENT_DISK_ANSWERS:
		grp_info(grp, "%s answers again after %llu ms\n",
			 copy->log_path ? "the disk" : copy->path, ev->b);
		break;
	case RAFTBLK_EVENT_OLDER_DISK:
		grp_warn(grp, "this disk is an older copy, or has lost writes: node %lld remembers that this member had reached term %llu and entry %llu; this member cannot lead until it has all its entries again\n",
			 raftblk_log_id(grp, ev->a), ev->c, ev->b);
		break;
	case RAFTBLK_EVENT_PROVEN:
		grp_info(grp, "this member has the lost log entries again\n");
		break;
	case RAFTBLK_EVENT_WAITS_FOR_DATA:
		if (ev->a == grp->super.node_id)
			grp_warn(grp, "I/O waits: each running voter with data lacks some of the newest writes, and cannot get them from this witness, which leads now; start another voter with data\n");
		else
			grp_warn(grp, "this member cannot catch up while node %lld leads, because that is a witness, and its log no longer has all the entries that are needed here; if this lasts, start the members that are away\n",
				 ev->a);
		break;
	case RAFTBLK_EVENT_REMOVED:
		tell_removed(copy);
		break;
	case RAFTBLK_EVENT_COPY:
	case RAFTBLK_EVENT_SUPERSEDED:
		if (!raftblk_group_is_stopped(grp))
			raftblk_net_tell_copy(grp, ev->a);
		break;
	default:
		break;
	}
}

void raftblk_client_tell(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	if (grp->shard) {
		if (ev->type == RAFTBLK_EVENT_LEADER && raftblk_shards_led(grp))
			raftblk_blk_changed(grp->vol);
	} else if (ev->type == RAFTBLK_EVENT_CONFIG) {
		/* Userspace stores the new ticket. */
		raftblk_keys_publish(grp);
		raftblk_blk_changed(grp->vol);
	} else if (ev->type == RAFTBLK_EVENT_REMOVED) {
		grp_warn(grp, "this client was removed from the volume, so I/O fails here; run 'raftblk detach %s'\n",
			 grp->super.name);
	}
}

/* A client in a pool also hears of a leader from its followers, but not by the machine's id. */
static void tell_leader(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	if (!grp->vol->pool || raftblk_group_is_copy(grp) ||
	    ev->a == raftblk_client_of(grp->ini)->leads)
		grp_info(grp, "node %lld leads in term %llu\n", raftblk_log_peer(grp, ev->a), ev->b);
}

/* The root speaks for the whole volume, and tells of machines that come and go. */
static void root_tell(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	switch (ev->type) {
	case RAFTBLK_EVENT_LEADER:
		if (ev->a) {
			tell_leader(grp, ev);
			raftblk_blk_changed(grp->vol);
		}
		break;
	case RAFTBLK_EVENT_OWNER:
		/* The writer has closed the device.  Tell userspace to look at it again. */
		if (!ev->a && !raftblk_super_is_pool(&grp->super))
			raftblk_blk_changed(grp->vol);
		break;
	case RAFTBLK_EVENT_FENCED:
		if (ev->a)
			grp_warn(grp, "node %lld has taken over the volume; I/O fails here until the device is closed and opened again\n",
				 raftblk_log_id(grp, ev->a));
		else
			grp_warn(grp, "this %s may no longer write to the volume; I/O fails here until the device is closed\n",
				 grp->ops->noun);
		break;
	case RAFTBLK_EVENT_CATCHUP_END:
		raftblk_blk_changed(grp->vol);
		break;
	case RAFTBLK_EVENT_MEMBER_AWAY:
	case RAFTBLK_EVENT_MEMBER_BACK:
		tell_member(grp, ev);
		break;
	case RAFTBLK_EVENT_UPGRADED:
		tell_features(grp, ev->b);
		raftblk_blk_upgraded(grp->vol);
		break;
	case RAFTBLK_EVENT_RESIZED:
		raftblk_blk_resized(grp->vol, ev->b);
		break;
	default:
		break;
	}
	raftblk_netlink_event(grp, ev);
}

/* A pool's witness gets a boundary after each open, for example. */
static bool is_routine(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	return (ev->type == RAFTBLK_EVENT_CATCHUP_BEGIN || ev->type == RAFTBLK_EVENT_CATCHUP_END) &&
	       raftblk_replica_may_rest(&raftblk_copy_of(grp)->replica);
}

void raftblk_publish_event(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	/* Publish first, so that whoever reacts to the event sees the new state. */
	raftblk_publish_state(grp);
	if (is_routine(grp, ev))
		return;
	if (ev->type == RAFTBLK_EVENT_MAJORITY_LOST)
		grp_err(grp, "no majority answers, or no leader does, so I/O may wait here; 'raftblk status %s' shows which members are away\n",
			grp->super.name);
	else if (ev->type == RAFTBLK_EVENT_MAJORITY_BACK)
		grp_info(grp, "a majority answers again after %llu s\n", div_u64(ev->b, 1000));
	else if (ev->type == RAFTBLK_EVENT_REFUSED)
		grp_warn_ratelimited(grp, "ignored a message from node %lld, because it cannot be right: %s. If this repeats, check the memory of that machine\n",
				     raftblk_log_peer(grp, ev->a), raftblk_doubt_text(ev->b));
	else
		grp->ops->tell(grp, ev);
	/* The pool tells of machines.  A line for each of its volumes would flood the log. */
	if (raftblk_group_is_bare(grp) && ev->type != RAFTBLK_EVENT_RESIZED)
		raftblk_netlink_event(grp, ev);
	else if (!grp->shard)
		root_tell(grp, ev);
}
