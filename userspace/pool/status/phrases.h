/* SPDX-License-Identifier: GPL-2.0 */
/*
 * All that the judge of a pool can state and advise, with its words.  The rules use only the names.
 * A phrase that begins with a comma or a space continues the one before.  Each other piece of
 * advice gets a line of its own, and so does what follows "; " within one.  phrases.c fills in:
 *
 *	{hosts} {any} {each}		the clause's machines, joined by "and", "or" or "and on"
 *	{count} {one|many}		its count, and the words that fit it
 *	{amount} {time} {size} {errno}	its amount: as it is, in ms, in bytes, or as an error
 *	{date}				its amount, in seconds since 1970
 *	{pool} {volume}			names
 *	{vg} {thin} {error}		the machine's volume group, thin pool and last error
 *	{backup} {found}		the name of one such logical volume there
 *	{filter}			if its thin pool is full: the option LVM_FILTER
 *	{holders}			{count} snapshots, and how many of those two kinds
 *	{why} {next}			what view/health.c says of a group that is up here
 */
#ifndef RAFTBLK_TOOL_PHRASES_H
#define RAFTBLK_TOOL_PHRASES_H

#define POOL_CONDITIONS(X) \
	/* this machine */ \
	X(AS_GROUP, "{why}") \
	X(NOT_ROOT, "only root can read the list of volumes, so this is not the whole state") \
	X(NO_CATALOG, "the list of volumes cannot be read ({errno}); volumes that have a " \
	  "majority of their copies go on") \
	X(CATALOG_HELD, "a program on {hosts} has had the list of volumes open for seconds, and " \
	  "all changes wait for it") \
	X(CATALOG_DAMAGED, "the list of volumes has {count} record{|s} that this machine cannot " \
	  "read; volumes go on, but it changes nothing in the list and replaces no copy") \
	X(NO_TEND, "tend does not run on this machine, so no copy is made, replaced or freed here") \
	X(NO_CLIENT_TEND, "tend does not run on this machine, so its devices do not follow the pool") \
	X(NO_DEVICE, "attached on this machine, but without a device") \
	X(DEAD_DEVICE, "deleted, and its device on this machine does not work") \
	X(NO_SERVICE, "the service runs nowhere") \
	X(TAKE_OVER, ", which is normal for the first seconds of a take-over") \
	X(NO_STANDBY, "no other machine could take the service") \
	X(SERVICE_NEEDS_COPY, "this machine cannot take the service without a copy") \
	X(STRAY, "on this machine, but not in the list of volumes, so the pool neither repairs " \
	  "nor frees that") \
	/* any machine */ \
	X(AWAY, "{hosts} is away") \
	X(AWAY_FOR, "{hosts} has been away for {time}") \
	X(REPLACED_NOW, ", and its {copy is|copies are} being replaced") \
	X(REPLACED_IN, ", and its {copy is|copies are} replaced in {time}") \
	X(REPLACED_AFTER, ", and its {copy is|copies are} replaced after {time}") \
	X(NONE_REPLACEABLE, ", and no other machine can take its {copy|copies}") \
	X(SOME_IRREPLACEABLE, ", except {count} that no other machine can take") \
	X(STORM, "no copy is replaced, because several machines are away, and the network may " \
	  "have failed") \
	X(REPLACING_OFF, "no copy is replaced, because of replace-after=never") \
	X(UNREPORTED, "{hosts} has not reported its thin pool yet, so it gets no copies") \
	X(DRAINED, "{hosts} is drained, and has no copies") \
	X(DATA_FILLS, "the thin pool of {hosts} is {amount} % full") \
	X(METADATA_FILLS, "the metadata of the thin pool of {hosts} is {amount} % full") \
	X(NEAR_LIMIT, ", and from {amount} % it gets no new copies") \
	X(OVER_LIMIT, ", so it gets no new copies, and at 100 % its copies stop") \
	X(LVM_LIMIT, "LVM there makes no volume or snapshot from {amount} %") \
	X(LVM_THRESHOLD, "LVM there makes no volume or snapshot, because its " \
	  "thin_pool_autoextend_threshold is {amount}") \
	X(COPIES_TAKE, "volumes take {amount} %") \
	X(FOREIGN_TAKE, ", {count} logical volume{|s} of others {amount} %") \
	X(SNAPSHOTS_TAKE, ", and {amount} % is held by {holders}") \
	X(NO_THIN_TOOLS, "{hosts} makes no volume or snapshot, because it lacks 'thin_check'") \
	X(MAKES_NO_COPY, "{hosts} makes no volume or snapshot for now, because of an error") \
	X(SNAPSHOT_FAILED, "{hosts} has failed to make its last snapshot") \
	X(NO_ROOM_TO_REBUILD, "the thin pool of {hosts} has no room to build this copy again: " \
	  "that takes {size} more, and has to stay below {count} %") \
	X(DISK_FAILS, "the disk below the thin pool of {hosts} gives errors, so it gets no new " \
	  "copies") \
	X(MANY_REPAIRS, "{hosts} has had to repair {amount} blocks, so its disk may be failing") \
	X(THIN_BROKEN, "the thin pool of {hosts} has failed, or is read-only") \
	X(THIN_MISSING, "{hosts} has no thin pool that is active") \
	X(THIN_UNKNOWN, "LVM on {hosts} does not answer, or has no thin pool that is active") \
	X(THIN_NOT_ZEROING, "the thin pool of {hosts} does not zero new blocks") \
	X(THIN_REPAIRED, "the thin pool of {hosts} was repaired") \
	X(SUSPECT_AT_RESTART, ", so its copies may have wrong blocks, and become suspect when " \
	  "{hosts} restarts") \
	X(VG_LACKS_DISK, "the volume group of {hosts} lacks a disk") \
	X(THIN_PARTIAL, ", which has a part of the thin pool") \
	X(WITNESS_NO_LVM, "LVM on {hosts} does not answer, or does not list the pool") \
	X(WITNESS_DISK_FAILS, "the disk of {hosts} gives errors, so it gets no new witnesses") \
	X(VG_FULL, "the volume group of {hosts} has no room in its metadata for more copies") \
	X(ERROR, "{hosts} has lately reported: {error}") \
	/* a volume */ \
	X(WHOLE, "no copy is missing") \
	X(NEW, "still being made") \
	X(NEW_WAITS, ", which waits for {hosts}") \
	X(DELETED, "deleted") \
	X(NOT_FREED, ", but not yet freed on {hosts}") \
	X(GROWING, "growing to {size}") \
	X(GROWING_WAITS, " waits for {hosts}") \
	X(NO_LEADER, "no leader, so I/O waits") \
	X(NO_MAJORITY, "no majority, so I/O waits") \
	X(DATA_MISSING, "no copy that works has all writes, so I/O waits") \
	X(ALONE, "only {hosts} has the writes since {date}") \
	X(NO_COPY, "I/O waits") \
	X(DEAD_VIEW, "this view of a snapshot does not work, and Proxmox replaces it at its " \
	  "next use") \
	X(FEW_COPIES, "{count} of {amount} copies work{s|}") \
	X(NO_SPARE, "no other machine can take a copy") \
	X(COPY_DUE, "the pool is about to make another") \
	/* its copies */ \
	X(COPY_AWAY, "the copy on {each} is away") \
	X(COPY_STOPPED, "the copy on {each} has stopped") \
	X(COPY_FULL, ", because its thin pool is full") \
	X(COPY_REFUSED, "the copy on {each} could not be made") \
	X(COPY_LOST, "the copy on {each} is lost") \
	X(COPY_BAD, "the copy on {each} does not work") \
	X(COPY_CUT_OFF, "the copy on {each} hears no leader") \
	X(COPY_BEHIND, "the copy on {each} is catching up") \
	X(COPY_ABSENT, "{hosts} is to make a new copy") \
	X(COPY_READY, "the new copy on {hosts} is ready") \
	X(OLD_COPY_OPEN, ", but waits while {any} writes to the old one") \
	X(COPY_LACKS_BLOCKS, "the copy on {hosts} has lost {count} block{|s} of 4 KiB, from byte " \
	  "{amount} on") \
	X(OTHERS_LACK_BLOCKS, ", and the copy on {each} has lost blocks too") \
	X(OLD_COPY_KEPT, "the old copy on {each} stays, because it may have those blocks") \
	X(REBUILD_HELD, "the copy on {each} is not built again, because it may have those blocks") \
	X(COPY_TO_MOVE, "the copy on {each} is to move") \
	X(CANNOT_MOVE, ", but no other machine can take it") \
	/* its witness */ \
	X(WITNESS_AWAY, "the witness on {hosts} is away") \
	X(WITNESS_FAILED, "the witness on {hosts} does not work") \
	X(WITNESS_COMING, "the witness on {hosts} is not ready yet") \
	X(WITNESS_MISSING, "it has no witness") \
	X(WITNESS_NO_ROOM, "{hosts} has no room for its witness, which takes {size}") \
	X(WITNESS_SECTORS, "the sectors of {hosts} are too large for its witness") \
	X(WITNESS_TO_MOVE, "the witness on {hosts} is to move") \
	X(NEEDS_BOTH, ", so I/O needs both copies")

#define POOL_ADVICE(X) \
	/* the pool */ \
	X(AS_GROUP, "{next}") \
	X(BE_ROOT, "run 'raftblk status {pool}' as root") \
	X(RETRY, "try again, or on another machine; dmesg may say more") \
	X(END_HOLDER, "if this lasts, end the program there that has the pool's own device open") \
	X(AWAIT_CATALOG, "tend asks the other machines for that; if this lasts, run 'raftblk " \
	  "rescue {pool} --catalog'") \
	X(RESCUE_CATALOG, "run 'raftblk rescue {pool} --catalog'") \
	X(ON_LEADER, " on the pool's leader") \
	X(START_TEND, "run 'systemctl start raftblk-tend@{pool}'") \
	X(UP, "'raftblk up {pool}' brings up the devices, or says why not") \
	X(CLOSE_HERE, "unmount or close it here") \
	X(ASK_SERVICE, "'raftblk service {volume}' on each machine says why") \
	X(UPGRADE_FOR_SERVICE, "load the module of 0.4 here, and run 'raftblk upgrade {pool}'") \
	X(KEEP_STRAY, "it may be the last copy of a volume, so keep it until you know; 'raftblk " \
	  "help rescue' says how to get at its data") \
	X(ADD_MACHINE, "let another machine join ('raftblk token {pool}' says how), or make room " \
	  "on one") \
	/* machines */ \
	X(START, "start {hosts}") \
	X(RECONNECT, " (or repair its network, or run 'raftblk up {pool}' there)") \
	X(REPLACE_DISK, "if it has lost its disk or its root, 'raftblk member replace {pool} {hosts}' " \
	  "prints the command for a new one") \
	X(DRAIN_IF_GONE, "if it is gone for good, run 'raftblk balance {pool} --drain {hosts}'") \
	X(REMOVE_IF_GONE, "if it is gone for good, run 'raftblk member remove {pool} {hosts}'") \
	X(REMOVE_OR_UNDRAIN, "run 'raftblk member remove {pool} {hosts}', or 'raftblk balance " \
	  "{pool} --undrain {hosts}'") \
	X(UNDRAIN, "'raftblk balance {pool} --undrain {hosts}' ends the drain") \
	X(CHECK_DISK, "check the disk, the thin pool and dmesg on {hosts}") \
	X(ASK_MACHINE, "look again in a moment, because {hosts} may have just stopped or started; " \
	  "if this lasts, run 'raftblk status {pool}' there, and check the network") \
	X(CHECK_NETWORK, "check the network of {hosts}") \
	X(CHECK_TEND, "see 'systemctl status raftblk-tend@{pool}' there") \
	X(AWAIT_TEND, "if this lasts, see 'systemctl status raftblk-tend@{pool}' on {hosts}") \
	X(READ_JOURNAL, "see 'journalctl -u raftblk-tend@{pool}' there") \
	/* thin pools */ \
	X(BALANCE, "'raftblk balance {pool}' moves copies to machines that have room") \
	X(EXTEND_DATA, "run 'lvextend --size +{amount}M {vg}/{thin}{filter}' on {hosts}") \
	X(EXTEND_METADATA, "run 'lvextend --poolmetadatasize +{amount}M {vg}/{thin}{filter}' " \
	  "on {hosts}") \
	X(ADD_DISK_IF_NEEDED, ", after 'vgextend' if the volume group has no room") \
	X(ADD_DISK_FIRST, ", but first 'vgextend {vg} DISK{filter}', because too little is free") \
	X(ADD_DISK_FOR_MORE, " (much more needs 'vgextend {vg} DISK{filter}')") \
	X(DELETE_SNAPSHOTS, "delete snapshots, which 'raftblk snapshot list {pool}' shows") \
	X(GIVE_UP_SNAPSHOTS, "give up snapshots there alone, with 'raftblk snapshot delete " \
	  "{pool}/{volume}@SNAP --on {hosts}'") \
	X(REMOVE_BACKUP, "if no backup runs on {hosts}, run 'lvremove {vg}/{backup}{filter}' there") \
	X(REMOVE_FOUND, "if nobody needs the found data, run 'lvremove {vg}/{found}{filter}' " \
	  "on {hosts}") \
	X(LIST_THIN, "'lvs {vg}{filter}' on {hosts} shows the logical volumes of others") \
	X(TRIM, "'fstrim' in the volumes may free space too, see \"A copy that is too large\" " \
	  "in recovery-thin.md") \
	X(DELETE_VOLUMES, "delete volumes that nobody needs") \
	X(INSTALL_THIN_TOOLS, "install the package thin-provisioning-tools on {hosts}") \
	/* On Debian 12, neither the repair nor LVM's check clears needs_check. */ \
	X(REPAIR_THIN, "'lvs' and dmesg on {hosts} say why; there, run 'raftblk down {pool} " \
	  "--force', 'lvchange -an --select \"pool_lv={thin} || lv_name={thin}\" {vg}', " \
	  "'lvconvert --repair {vg}/{thin}' (if that fails, see recovery-thin.md), 'lvchange -ay " \
	  "--config global/thin_check_options=\\\"--clear-needs-check-flag\\\" {vg}/{thin}' and " \
	  "'raftblk up {pool}'; or give it up with 'raftblk balance {pool} --drain {hosts}'") \
	X(ACTIVATE_THIN, "check 'pvs' and 'lvs' on {hosts}, and then run 'raftblk up {pool}' there; " \
	  "if LVM asks for a repair, follow \"A thin pool that has failed\" in recovery-thin.md") \
	X(ZERO_THIN, "run 'lvchange --zero y {vg}/{thin}' on {hosts}") \
	X(REWRITE_COPIES, "for each volume with a copy on {hosts} and a good one on a machine " \
	  "OTHER, run 'raftblk transfer {pool}/NAME OTHER' and 'raftblk verify {pool}/NAME " \
	  "--rewrite {hosts}' on OTHER") \
	X(REMOVE_OLD_METADATA, "then run 'lvremove {vg}/{thin}_meta{amount}' on {hosts}") \
	X(RECONNECT_DISK, "if the disk can be mended, connect it and restart {hosts}") \
	X(SAVE_FIRST, "if it is lost, first save or delete the {count} {volume or snapshot that " \
	  "needs|volumes or snapshots that need} {hosts}, and then ask again") \
	X(REDUCE_VG, "if it is lost, run 'vgreduce --removemissing {vg}' on {hosts}") \
	X(REDUCE_VG_BY_FORCE, "if it is lost, and each volume has good copies elsewhere, run " \
	  "'raftblk down {pool} --force', 'vgreduce --removemissing --force {vg}' and 'raftblk " \
	  "up {pool}' on {hosts}, which removes its thin pool and all else that used the disk") \
	X(MEND_DISK, "dmesg on {hosts} names the disk; mend or replace it, or run 'raftblk " \
	  "balance {pool} --drain {hosts}'") \
	X(ADD_WITNESS_DISK, "add a disk to the volume group on {hosts}, with 'vgextend'") \
	X(ADD_WITNESS, "let another machine join with '--role witness', or give the volume three " \
	  "copies") \
	X(CHECK_LVM, "check 'pvs' and 'lvs' on {hosts}, and then run 'raftblk up {pool}' there") \
	X(CHECK_WITNESS, "check the disk, the network and dmesg on {hosts}") \
	X(FEWER_VOLUMES, "delete volumes, or let another machine join") \
	/* a volume */ \
	X(DELETE, "'raftblk delete {pool}/{volume}' gives it up") \
	X(DELETE_VIEW, "'raftblk delete {pool}/{volume} --detach --force' removes it now, and " \
	  "the snapshot stays") \
	X(CLOSE, "unmount or close the volume there for a moment") \
	X(CLOSE_OTHERS, "if this lasts, do so on {hosts}") \
	X(WRITE_BLOCKS, "dmesg on {any} names the sectors; if no disk can read them again, " \
	  "restore the files that have them") \
	X(GIVE_UP_BLOCKS, "'raftblk balance {pool}/{volume} --force' lets the old copy go, and " \
	  "gives up those blocks") \
	X(OVERWRITE_BLOCKS, "the pool builds that copy again once those blocks are written") \
	X(AWAIT_REPLACEMENT, "the pool replaces a copy that has not worked for {time}") \
	X(AWAIT_REBUILD, "once the disk works, the pool restarts or rebuilds the copy on {each} " \
	  "by itself") \
	X(MAKE_ROOM, "make room in the thin pool of {hosts}, and the copy starts by itself") \
	X(ASK_COPY, "'raftblk status {pool}/{volume}' on {any} says more") \
	X(RESCUE, "if the other copies are gone for good, run 'raftblk rescue {pool}/{volume}' " \
	  "on {any}") \
	X(RESCUE_OLDER, "if the newest copy is gone for good, 'raftblk rescue {pool}/{volume}' on " \
	  "{any} goes on WITHOUT its writes") \
	X(RESCUE_BY_FORCE, "if the copy is suspect or damaged but still has a superblock, " \
	  "'raftblk rescue {pool}/{volume} --force' on {any} takes it as it is") \
	X(RESTORE, "if no copy comes back, restore a backup")

#endif /* RAFTBLK_TOOL_PHRASES_H */
