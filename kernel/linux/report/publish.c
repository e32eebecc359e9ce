// SPDX-License-Identifier: GPL-2.0
/* Events: their texts in the kernel log, and which parts have to know of them. */
#include "../base/shards.h"
#include "../dev/blk.h"
#include "../net/net.h"
#include "../net/sock.h"
#include "netlink_event.h"
#include "publish.h"

/* Log a repair or its failure.  Convert the sectors of the volume in @ev to those of the disk. */
static void tell_repair(struct raftblk_volume *vol, const struct raftblk_event *ev)
{
	u64 sector = raftblk_places_find(&vol->places, ev->b, 1).sector;

	if (ev->type == RAFTBLK_EVENT_READ_REPAIRED)
		vol_warn_ratelimited(vol, "sectors %llu to %llu of %s were unreadable or out of date, and were rewritten with data from another member; if this repeats, check the disk\n",
				     sector, sector + ev->a - 1, vol->path);
	else if (ev->type == RAFTBLK_EVENT_MENDED)
		vol_warn_ratelimited(vol, "sectors %llu to %llu of %s differed from another member, and were rewritten with the data of that member\n",
				     sector, sector + ev->a - 1, vol->path);
	else
		vol_err_ratelimited(vol, "some of the sectors %llu to %llu of %s could not be repaired: another member has sent their data, but the disk did not accept all of it; replace the disk\n",
				    sector, sector + ev->a - 1, vol->path);
}

/* Log the loss of blocks.  The user needs their sectors to find out which file has them. */
static void tell_lost(struct raftblk_volume *vol, const struct raftblk_event *ev)
{
	u64 end = ev->b + ev->c - 1;

	if (ev->type == RAFTBLK_EVENT_LOST_FULL)
		vol_err(vol, "this member's list of lost blocks is full, so this member or another one may not be able to finish catching up. Check the disks, and start the members that are away, because they may have the blocks\n");
	else if (ev->a)
		vol_err_ratelimited(vol, "sectors %llu to %llu of the volume are missing on this machine, which is catching up: node %lld cannot read them, and no other member has sent them. Reads of them fail. Start the members that are away, because they may have them; otherwise restore the files that have these sectors\n",
				    ev->b, end, ev->a);
	else
		vol_err_ratelimited(vol, "sectors %llu to %llu of the volume are lost: %s cannot read them, and no other member has sent them. If a member is away, start it, because it may have them. Otherwise restore the files that have these sectors\n",
				    ev->b, end, vol->path);
}

static void tell_verify(struct raftblk_volume *vol, const struct raftblk_event *ev)
{
	if (ev->type == RAFTBLK_EVENT_VERIFY_END && !ev->a)
		vol_info(vol, "verify has ended: %llu blocks differed, %llu were repaired\n",
			 ev->b, ev->c);
	else if (ev->type == RAFTBLK_EVENT_VERIFY_END)
		vol_info(vol, "verify ended before everything was compared, because %s\n",
			 ev->a == -EREMOTE ? "this member no longer leads; run 'raftblk verify' again on the leader" :
			 ev->a == -ECANCELED ? "somebody stopped it" :
			 "this member was taken down or has stopped");
	else if (ev->a)
		vol_warn_ratelimited(vol, "node %lld differs in sectors %llu to %llu of the volume; unless verify repairs this now, 'raftblk help verify' says what to do\n",
				     ev->a, ev->b, ev->b + ev->c - 1);
	else
		vol_warn_ratelimited(vol, "members differ in sectors %llu to %llu of the volume, and no majority agrees; 'raftblk help verify' says what to do\n",
				     ev->b, ev->b + ev->c - 1);
}

static void tell_fault(struct raftblk_volume *vol, s64 err)
{
	const char *name = vol->super.name, *disk = vol->log_failed ? vol->log_path : vol->path;

	if (vol->replica->diskless)
		vol_warn(vol, "reads and writes on this machine go on without its disk, through the other members\n");
	if (err == -ENOSPC)
		vol_err(vol, "this member has stopped, because %s has too little space; enlarge this device or, if it is thin, its pool; then run 'raftblk down %s' and 'raftblk up %s'\n",
			disk, name, name);
	else if (err == -EUCLEAN)
		vol_err(vol, "this member has stopped, because its data or its log is inconsistent; keep %s as it is, because it may have the only copy of some writes; 'raftblk status %s' says what to do\n",
			vol->path, name);
	else
		vol_err(vol, "this member has stopped: error %lld; check %s, then run 'raftblk down %s' and 'raftblk up %s'; 'raftblk status %s' says what to do if the disk is lost\n",
			-err, disk, name, name, name);
}

static void tell_health(struct raftblk_volume *vol, const struct raftblk_event *ev)
{
	const struct raftblk_config *config = vol->ini->config;
	int slot = raftblk_config_find(config, ev->a);
	u64 seconds = div_u64(ev->b, 1000);
	struct sockaddr_storage addr;

	if (ev->type == RAFTBLK_EVENT_MAJORITY_LOST) {
		vol_err(vol, "no majority answers, or no leader does, so I/O may wait here; 'raftblk status %s' shows which members are away\n",
			vol->super.name);
	} else if (ev->type == RAFTBLK_EVENT_MAJORITY_BACK) {
		vol_info(vol, "a majority answers again after %llu s\n", seconds);
	} else if (slot >= 0) {
		raftblk_addr_to_sockaddr(&config->member[slot].addr, &addr);
		if (ev->type == RAFTBLK_EVENT_MEMBER_AWAY)
			vol_warn(vol, "node %lld at %pISpc does not answer; check that machine and the network\n", ev->a, &addr);
		else
			vol_info(vol, "node %lld at %pISpc answers again after %llu s\n", ev->a,
				 &addr, seconds);
	}
}

static void tell_features(struct raftblk_volume *vol, u64 features)
{
	char names[RAFTBLK_FEATURES_TEXT];

	vol_info(vol, "features: %s; members need raftblk " RAFTBLK_RELEASE_FORMAT " or newer\n",
		 raftblk_features_text(features, names),
		 RAFTBLK_RELEASE_PARTS(raftblk_features_release(features)));
}

/* Return true if there is no more to say.  The root tells of machines that come and go. */
static bool shard_has_dealt_with(struct raftblk_volume *vol, const struct raftblk_event *ev)
{
	switch (ev->type) {
	case RAFTBLK_EVENT_LEADER:
		if (!vol->lower && raftblk_shards_led(vol))
			raftblk_blk_changed(vol->root);
		return true;
	case RAFTBLK_EVENT_REMOVED:
		if (vol->lower)
			vol_info(vol, "this copy is no longer needed; 'raftblk balance %s' frees %s\n",
				 vol->super.name, vol->path);
		return true;
	case RAFTBLK_EVENT_FENCED:
	case RAFTBLK_EVENT_MEMBER_AWAY:
	case RAFTBLK_EVENT_MEMBER_BACK:
	case RAFTBLK_EVENT_UPGRADED:
		return true;
	default:
		return false;
	}
}

static void tell_removed(struct raftblk_volume *vol)
{
	if (vol->lower)
		vol_warn(vol, "this member was removed from the volume; if nobody needs the data on its device, run 'raftblk down %s' and 'raftblk wipe %s'\n",
			 vol->super.name, vol->path);
	else
		vol_warn(vol, "this client was removed from the volume, so I/O fails here; run 'raftblk detach %s'\n",
			 vol->super.name);
}

void raftblk_publish_event(struct raftblk_volume *vol, const struct raftblk_event *ev)
{
	/* Publish first, so that whoever reacts to the event sees the new state. */
	raftblk_publish_state(vol);
	if (vol->root && shard_has_dealt_with(vol, ev))
		return;
	switch (ev->type) {
	case RAFTBLK_EVENT_LEADER:
		if (ev->a) {
			vol_info(vol, "node %lld leads in term %llu\n", ev->a, ev->b);
			raftblk_blk_changed(vol);
		}
		break;
	case RAFTBLK_EVENT_OWNER:
		/* The writer has closed the device.  Tell userspace to look at it again. */
		if (!ev->a)
			raftblk_blk_changed(vol);
		break;
	case RAFTBLK_EVENT_FENCED:
		if (ev->a)
			vol_warn(vol, "node %lld has taken over the volume; I/O fails here until the device is closed and opened again\n",
				 ev->a);
		else
			vol_warn(vol, "this %s may no longer write to the volume; I/O fails here until the device is closed\n",
				 vol->lower ? "member" : "client");
		break;
	case RAFTBLK_EVENT_CATCHUP_BEGIN:
		vol_info(vol, "the leader's log does not reach back far enough for this member, so %s entry %llu\n",
			 raftblk_volume_is_witness(vol) ? "the log here begins again after" :
			 "it copies the changed blocks from other members, up to", ev->b);
		break;
	case RAFTBLK_EVENT_CATCHUP_SOURCE:
		vol_dbg(vol, "catching up from node %lld\n", ev->a);
		break;
	case RAFTBLK_EVENT_CATCHUP_END:
		vol_info(vol, "this member has caught up (entry %llu)\n", ev->b);
		raftblk_blk_changed(vol);
		break;
	case RAFTBLK_EVENT_READ_REPAIRED:
	case RAFTBLK_EVENT_REPAIR_FAILED:
	case RAFTBLK_EVENT_MENDED:
		tell_repair(vol, ev);
		break;
	case RAFTBLK_EVENT_BLOCKS_LOST:
	case RAFTBLK_EVENT_LOST_FULL:
		tell_lost(vol, ev);
		break;
	case RAFTBLK_EVENT_VERIFY_DIFFERS:
	case RAFTBLK_EVENT_VERIFY_END:
		tell_verify(vol, ev);
		break;
	case RAFTBLK_EVENT_FAULT:
		tell_fault(vol, ev->a);
		break;
	case RAFTBLK_EVENT_DISK_STUCK:
		vol_err(vol, "%s has not answered for %llu ms; another member may take over as leader; check the disk\n",
			raftblk_volume_silent_path(vol), ev->b);
		break;
	case RAFTBLK_EVENT_DISK_ANSWERS:
		vol_info(vol, "%s answers again after %llu ms\n",
			 vol->log_path ? "the disk" : vol->path, ev->b);
		break;
	case RAFTBLK_EVENT_MEMBER_AWAY:
	case RAFTBLK_EVENT_MEMBER_BACK:
	case RAFTBLK_EVENT_MAJORITY_LOST:
	case RAFTBLK_EVENT_MAJORITY_BACK:
		tell_health(vol, ev);
		break;
	case RAFTBLK_EVENT_REFUSED:
		vol_warn_ratelimited(vol, "ignored a message from node %lld, because it cannot be right: %s. If this repeats, check the memory of that machine\n",
				     ev->a, raftblk_doubt_text(ev->b));
		break;
	case RAFTBLK_EVENT_OLDER_DISK:
		vol_warn(vol, "this disk is an older copy, or has lost writes: node %lld remembers that this member had reached term %llu and entry %llu; this member cannot lead until it has all its entries again\n",
			 ev->a, ev->c, ev->b);
		break;
	case RAFTBLK_EVENT_PROVEN:
		vol_info(vol, "this member has the lost log entries again\n");
		break;
	case RAFTBLK_EVENT_WAITS_FOR_DATA:
		if (ev->a == vol->super.node_id)
			vol_warn(vol, "I/O waits: each running voter with data lacks some of the newest writes, and cannot get them from this witness, which leads now; start another voter with data\n");
		else
			vol_warn(vol, "this member cannot catch up while node %lld leads, because that is a witness, and its log no longer has all the entries that are needed here; if this lasts, start the members that are away\n",
				 ev->a);
		break;
	case RAFTBLK_EVENT_REMOVED:
		tell_removed(vol);
		break;
	case RAFTBLK_EVENT_CONFIG:
		/* Userspace stores the new ticket. */
		if (vol->client && !vol->root) {
			raftblk_keys_publish(vol);
			raftblk_blk_changed(vol);
		}
		break;
	case RAFTBLK_EVENT_COPY:
	case RAFTBLK_EVENT_SUPERSEDED:
		if (!raftblk_volume_is_stopped(vol))
			raftblk_net_tell_copy(vol, ev->a);
		break;
	case RAFTBLK_EVENT_UPGRADED:
		tell_features(vol, ev->b);
		raftblk_blk_upgraded(vol);
		break;
	case RAFTBLK_EVENT_RESIZED:
		raftblk_blk_resized(vol, ev->b);
		break;
	default:
		break;
	}
	raftblk_netlink_event(vol, ev);
}
