/* SPDX-License-Identifier: GPL-2.0 */
/*
 * All that the verdict on a volume can state and advise, with its words.  The rules in health*.c
 * use only the names.  A phrase that begins with a comma, a space or a bracket continues the one
 * before.  Any other one follows after "; ".  phrases.c fills in:
 *
 *	{hosts} {any}			the clause's members, joined by "and" or by "or"
 *	{node} {address}		the first one's node id, and its address
 *	{since} {progress}		since when it is away, and how far its catch-up is
 *	{release} {features}		what it needs, and what it lacks
 *	{count} {number}		the clause's count, in digits and as a word
 *	{one|many}			the words that fit the count, or else the members
 *	{amount} {seconds} {errno}	its amount: as it is, in ms, or as an error
 *	{time}				its amount: in seconds since 1970
 *	{user} {others} {shards}	its amount: as a node id, a set of members, or of shards
 *	{text}				its text
 *	{volume} {pool} {full}		names: VOLUME, POOL, and POOL/VOLUME or VOLUME
 *	{name}				what commands take: the pool, if the volume is in one
 *	{self} {path} {disks}		this member's node id, its disk, and that with its log
 *	{all} {copies}			how many shards there are, and copies of each should be
 *	{drain}				how this machine gives up its shards
 */
#ifndef RAFTBLK_TOOL_VIEW_PHRASES_H
#define RAFTBLK_TOOL_VIEW_PHRASES_H

#define LARGE_PACKETS	"whether the network passes large packets (MTU)"

#define VOLUME_CONDITIONS(X) \
	/* a member, in a list */ \
	X(OTHER_VERSION, ", {hosts} runs another version of raftblk") \
	X(OTHER_COPY, ", {hosts} answers, but not with its copy") \
	X(OTHER_DISK, ", {hosts} answers, but not with the disk of node {node}") \
	X(KEY_UNKNOWN, ", {hosts} does not know this member's key") \
	X(LEADER_UNHEARD, ", this machine does not hear the leader {hosts}") \
	X(AWAY, ", {hosts} is away") \
	X(AWAY_SINCE, ", {hosts} away since {since}") \
	X(CATCHUP_STALLED, ", {hosts} has to catch up but gets no further") \
	X(CATCHING_UP, ", {hosts} is catching up") \
	X(PROGRESS, ", {hosts} catching up{progress}") \
	X(DISK_HANGS, ", the disk of {hosts} does not answer") \
	X(DEAF, ", {hosts} does not hear the leader") \
	X(STALLED, ", {hosts} answers but stores nothing") \
	X(LOST_LOG, ", {hosts} has lost a part of its log") \
	X(UNHEARD, ", {hosts} does not hear {others}") \
	X(LATE, ", {hosts} is {seconds} s behind") \
	X(PAST_WITNESS, ", {hosts} lacks writes that the witness no longer has") \
	/* the same on a client */ \
	X(SILENT, ", {hosts} {does|do} not answer") \
	X(NOT_UP_TO_DATE, ", {hosts} answers but is not up to date") \
	X(BEHIND, ", {hosts} catching up") \
	X(UNREACHED, ", this machine does not reach {any}") \
	/* the same with shards */ \
	X(COPY_DOWN, ", this machine's copy of {shards} is not up") \
	X(COPY_STOPPED, ", this machine's copy of {shards} has stopped ({text})") \
	X(COPY_INCONSISTENT, ", this machine's copy of {shards} has stopped (it is inconsistent)") \
	X(COPY_OLD, ", this machine's copy of {shards} is an old one") \
	X(COPY_SLOW, ", this machine's copy of {shards} does not keep up") \
	X(COPY_FAILS, ", the copy of {shards} on {hosts} does not work") \
	X(COPY_BEHIND, ", {hosts} catching up on {shards}") \
	X(COPY_UNREACHED, ", this machine does not reach {shards} on {hosts}") \
	X(COPY_STRAYS, ", a machine with copies was removed") \
	/* what the next failure would do */ \
	X(ANY_MAY_FAIL, "any {number} of {hosts} may fail") \
	X(NEEDS, "I/O stops if {any} fails") \
	X(TOO, " too") \
	X(UNTIL_DONE, "until this is done") \
	X(NO_SPARE, "one more failure can stop the volume") \
	X(SPARE, "{number} more machine{|s} may fail") \
	X(SURVIVES, "the volume survives any {count} machine{|s}") \
	X(SURVIVES_PAIRS, ", and {count} of the {amount} pairs") \
	X(SURVIVES_SETS, ", and {count} of the {amount} sets") \
	X(SET_SIZE, " of {count}") \
	/* what a change of the members would do */ \
	X(THEN_NO_SPARE, " After this, one more failure can stop '{name}'.") \
	X(THEN_ONE_COPY, " After this, only {hosts} has a whole copy of the data.") \
	X(MAY_HAVE_OTHERS_BLOCKS, " {hosts} may have the only copy of blocks that are missing on " \
	  "{others}.") \
	X(MAY_HAVE_BLOCKS, " {amount} blocks are missing on this machine, and {hosts} may have " \
	  "the only copy of them.") \
	/* while I/O goes on */ \
	X(ALL_COPIES, "each of {all} shards has {count} cop{y|ies}") \
	X(FEW_COPIES, "{count} of {all} shards {has|have} {amount} of {copies} copies") \
	X(FEW_COPIES_TOO, ", and {count} {has|have} {amount}") \
	X(ALONE, "only {hosts} has the writes since {time}") \
	X(NO_SERVICE, "the service runs nowhere") \
	X(TAKE_OVER, ", which is normal for the first seconds of a take-over") \
	X(NO_STANDBY, "no other machine could take the service") \
	X(SERVICE_NEEDS_COPY, "this machine cannot take the service without a copy") \
	X(MEMBERS_FENCED, "{hosts} {is|are} fenced") \
	X(CLIENT_FENCED, "{user} is fenced") \
	X(WRITER_LOST, "{user} has the right to write, but is not connected to the leader") \
	X(RESTLESS, "leaders keep changing, and I/O pauses each time") \
	X(DIFFER, "{amount} blocks differ between the members") \
	X(OTHERS_LOST_BLOCKS, "{hosts} {has|have} lost blocks") \
	X(LOST_BLOCKS, "{amount} blocks are missing on this machine") \
	/* while I/O waits */ \
	X(NO_COPY, "no member has all of the data, and I/O waits") \
	X(DATA_AWAY, "I/O waits for {any}, because the members that are up lack some of the data") \
	X(DATA_MISSING, "I/O waits for another member with data, because the members that are " \
	  "up lack some of the data") \
	X(TOO_FEW_COMPLETE, "I/O waits until members have caught up") \
	X(TOO_FEW_STORE, "too few of the members that answer store new writes, and I/O waits") \
	X(IO_WAITS, "I/O waits on {hosts}, which {has|have} the volume open") \
	X(NO_MAJORITY, "no majority answers, and I/O waits") \
	X(NOBODY_CAN_LEAD, "no member can lead, and I/O waits: {hosts} may lack writes that were " \
	  "completed, because of a damaged log or an older copy of a disk") \
	X(NO_LEADER_HEARD, "a majority answers, but this machine has heard no leader for " \
	  "{seconds} s, and I/O may wait") \
	X(NO_LEADER, "a majority answers, but has elected no leader for {seconds} s, and I/O waits") \
	X(ELECTING, "there is no leader yet, and I/O waits") \
	/* the same on a client */ \
	X(NO_ANSWER_YET, "no member has answered yet, and I/O waits") \
	X(LEADER_UNREACHED, "this machine reaches a majority, but no leader, and I/O may wait") \
	X(MAJORITY_UNREACHED, "this machine reaches no majority, and I/O waits") \
	X(LEADER_SILENT, "no leader has answered for {seconds} s, and I/O waits") \
	X(TOO_FEW_GOOD, "too few members have all of the data, and I/O waits") \
	/* the same with shards */ \
	X(SHARD_UNREACHED, "this machine reaches a majority, but no leader in {shards}, and I/O " \
	  "may wait") \
	X(SHARD_SILENT, "no copy of {shards} has answered, and I/O waits") \
	X(SHARD_ELECTING, "there is no leader yet in {shards}, and I/O waits") \
	X(SHARD_NO_LEADER, "no leader gets elected in {shards}, and I/O waits") \
	X(SHARD_NO_MAJORITY, "there is no majority of good copies in {shards}, and I/O waits") \
	/* the same for the root of a pool */ \
	X(ROOT_NO_MAJORITY, "no majority of the pool's machines answers") \
	X(ROOT_ELECTING, "the pool has no leader yet") \
	X(ROOT_STOPPED, "the pool's list of volumes has stopped") \
	X(BRACKET, ")") \
	X(VOLUMES_GO_ON, ", so no volume is made, attached or repaired; volumes that have a " \
	  "majority of their copies go on") \
	/* a fault of this machine */ \
	X(STOPPED, "this member has stopped: {errno}") \
	X(SUSPECT, "this member has stopped: it may have lost data, as after a failure of its " \
	  "thin pool") \
	X(INCONSISTENT, "this member has stopped, because its data or its log is inconsistent") \
	X(DISKLESS, "reads and writes here go on without its disk, through the other members") \
	X(DISK_SILENT, "the disk {text} has not answered for {seconds} s") \
	X(REMOVED, "this machine was removed from the volume") \
	X(CLIENT_REMOVED, "the members refuse this client, because it was removed from the volume") \
	X(POOL_REMOVED, "this machine was removed from the pool") \
	X(COPY_LEFT, "the copy on this machine has left the volume") \
	X(DEVICE_FAILS, ", so its device fails all I/O") \
	X(SUPERSEDED, "another machine runs a copy of this member, and the volume uses the copy") \
	X(FENCED, "this machine is fenced, so it can neither read nor write the volume") \
	X(TAKEN_OVER, "{user} has taken over the volume, and programs that use the volume here " \
	  "get errors") \
	X(OWNED, "{user} has the volume, and programs that use the volume here get errors") \
	X(ERRORS, "programs that use the volume here get errors")

#define VOLUME_ADVICE(X) \
	/* members that are away */ \
	X(START, "start {hosts} (or repair {its|their} network)") \
	X(START_SILENT, "start {hosts} (or repair the network)") \
	X(UP_THERE, "run 'raftblk up {name}' on {hosts} (or open the port in the firewall)") \
	X(RIGHT_DISK, "bring the right disk up on {hosts}") \
	X(CONVERT, "{hosts} has the first release, which cannot talk to later ones; take the " \
	  "volume down there, install this version, restart, and run 'raftblk convert DEV'") \
	X(INSTALL_THERE, "the volume has the feature {features}; install that on {hosts}, and " \
	  "restart it") \
	X(INSTALL_HERE, "the volume needs raftblk {release} or newer; install that on this " \
	  "machine, and restart it") \
	X(INSTALL_SAME, "install the same version of raftblk on all machines, and restart those " \
	  "where 'raftblk version' still shows an old kernel module") \
	X(TRANSFER_FOR_KEY, "{hosts} has missed too many changes of the key; 'raftblk transfer' " \
	  "to a member that is older than its absence, or else replace it") \
	X(START_FOR_KEY, "if this disk is a copy from before the upgrade, replace this member; " \
	  "otherwise {hosts} has missed too many changes of the key, so start the other members") \
	X(MAYBE_OLD_COPY, "if 'raftblk status {full}' on {hosts} shows a leader, this machine's " \
	  "copy is an old one, so follow the advice there") \
	/* those that are gone for good */ \
	X(IF_GONE, "if {it is|they are} gone for good") \
	X(HELP_RESCUE, ", 'raftblk help rescue' says what to do") \
	X(REPLACE, ", run 'raftblk member replace {name} {node}'") \
	X(ADD_FIRST, ", add a machine with 'raftblk member add {name}', and then run 'raftblk " \
	  "member remove {name} {node}'") \
	X(BALANCE_FIRST, ", run 'raftblk balance {name}' on the other machines, and then run " \
	  "'raftblk member remove {name} {node}'") \
	X(REMOVE, ", run 'raftblk member remove {name} {node}'") \
	X(RESCUE_SHARD, ", run 'raftblk rescue {text}'") \
	X(RESCUE_SHARD_THERE, ", 'raftblk status {name}' on {hosts} says how to rescue the shard") \
	X(DRAIN, ", run 'raftblk balance {name} --drain {user}' and 'raftblk member remove {name} " \
	  "{user}'") \
	X(REMOVE_SUCCESSOR, "if {hosts} is gone for good, run 'raftblk member remove {name} {node}'") \
	X(POOL_REPLACES, "the pool replaces a copy that stays away if another machine can take " \
	  "it, see 'raftblk status {pool}'") \
	/* members that answer */ \
	X(CHECK_DISKS, "check the disk of {hosts}") \
	X(CHECK_ROUTES, "check the firewall and the routes of {hosts}, because each member has " \
	  "to reach every other one") \
	X(CHECK_CUT, "check the firewall and the routes from here to {hosts}") \
	X(CHECK_STALLED, "check " LARGE_PACKETS " from the leader to {hosts}, and the disk there") \
	X(CHECK_WRITERS, "check " LARGE_PACKETS " from {hosts} to the others, and the disk there") \
	X(CHECK_CATCHUP, "check " LARGE_PACKETS " to {hosts}, the disks, and 'rate-max' on the " \
	  "other members") \
	X(CHECK_STORING, "check their disks, and " LARGE_PACKETS) \
	X(CHECK_VIEW, "if there is a leader, check " LARGE_PACKETS " from it to this machine") \
	X(CHECK_OTHERS, "if the others have no leader either, check their disks and links") \
	X(CHECK_ALL, "check the disks, and whether each member can reach every other one") \
	X(CHECK_RESTLESS, "check whether the network loses packets, or machines or disks stand " \
	  "still at times; dmesg says who has led") \
	X(RESTORE_BLOCKS, "too many blocks are lost on {hosts}, so this does not end by itself: " \
	  "restore or overwrite the blocks that dmesg names there") \
	/* no member will ever lead */ \
	X(RESCUE_ONLY_COPY, "this does not end by itself; 'raftblk rescue {full} --force' goes on " \
	  "with what the only copy has") \
	X(RESCUE_ALONE, "this does not end by itself; 'raftblk rescue {full} --force' on {hosts} " \
	  "goes on with the newest copy") \
	X(RESCUE_POOLED, "this does not end by itself; 'raftblk help rescue' says what to do") \
	X(RESCUE_BEST, "this does not end by itself: make a new volume from the best copy. Run " \
	  "'raftblk down {name} --force' on all machines, and follow") \
	X(PAGE_PLAIN, " \"Which copy is newer\" in recovery.md") \
	X(PAGE_POOL, " \"Rescue the pool\" in recovery-pool.md") \
	X(PAGE_SHARDS, " recovery-shards.md") \
	/* where to learn more */ \
	X(ASK, "'raftblk status {full}' on {hosts} says more") \
	X(ASK_MEMBER, "'raftblk status {name}' on a member says more") \
	X(ASK_MEMBER_SHARDS, "'raftblk status {name} --shards' on a member says more") \
	X(ASK_OTHERS_SHARDS, "'raftblk status {name} --shards' on the other machines says more") \
	X(ASK_WRITER, "if {text} is to use the volume, 'raftblk status {volume}' there says more") \
	X(ASK_MACHINE, "if {user} is to use the volume, 'raftblk status {volume}' there says more") \
	X(ASK_SERVICES, "'raftblk service {volume}' on each machine says why") \
	X(ASK_STANDBY, "'raftblk service {volume}' on another machine says what it lacks") \
	X(ASK_POOL, "see 'raftblk status {pool}'") \
	X(UPGRADE, "load the module of 0.4 here, and run 'raftblk upgrade {name}' on a member") \
	X(HELP_VERIFY, "'raftblk help verify' says how to repair them") \
	X(ASK_FOR_BLOCKS, "dmesg on {any} names the lost blocks") \
	X(READ_DMESG, "dmesg says which blocks are missing, and what to do") \
	/* shards */ \
	X(UP_COPY, "run 'raftblk up {name}'; if the copy is lost, run 'raftblk balance {name}' on " \
	  "the other machines") \
	X(MAKE_ROOM, "make room for {text}") \
	X(KEEP_COPY, "keep a copy of {text}") \
	X(CHECK_COPY_DISK, "check the disk of {text}; dmesg may say more") \
	X(BALANCE, "run 'raftblk balance {name}'") \
	X(BALANCE_THERE, "run 'raftblk balance {name}' on {hosts}") \
	X(BALANCE_TO_FREE, "run 'raftblk balance {name}' here, to free the space of the old copy " \
	  "of {shards}, unless a rescue has left that behind") \
	X(ADD_MACHINES, "add {number} more machine{|s} with 'raftblk member add {name}'") \
	/* this member has stopped */ \
	X(CHECK, "check {text}") \
	X(ENLARGE, "enlarge {text} (if it is a thin volume, its pool)") \
	X(RESTART, ", then run 'raftblk down {volume}' and 'raftblk up {volume}'") \
	X(UNMOUNT_RESTART, ", then unmount the volume here, and run 'raftblk down {volume}' and " \
	  "'raftblk up {volume}'") \
	X(IF_LOST_REPLACE, "if the disk is lost, run 'raftblk down {volume}', and 'raftblk member " \
	  "replace {volume} {self}' on another member") \
	X(IF_LOST_DRAIN, "if the disk is lost, {drain}") \
	X(IF_LOST_RESTORE, "if the disk is lost, restore a backup") \
	X(IF_LOG_LOST, "if that device is lost, 'raftblk help rescue' says how to go on with {path}") \
	X(OR_RESCUE, ", or 'raftblk help rescue' if the others have no majority") \
	X(RECOVER_THIN, "run 'raftblk down {volume}', and follow " DOCUMENTS "/recovery-thin.md") \
	X(SAVE_AND_RESTART, "run 'raftblk down {volume}', then copy all of {disks} to a safe " \
	  "place; after that, run 'raftblk up {path}'; if the member stops again, restore a backup") \
	X(SAVE_AND_DRAIN, "stop the programs that use the volume here, and keep a copy of {path}; " \
	  "then {drain}") \
	X(SAVE_AND_REPLACE, "run 'raftblk down {volume}', then disconnect {disks} and keep what is " \
	  "on it, because that may be the only copy of some writes; after that, run 'raftblk " \
	  "member replace {volume} {self}' on another member, and use other disks in the command " \
	  "that it prints") \
	/* other faults of this machine */ \
	X(CHECK_OWN_DISK, "check the disk; dmesg may say more") \
	X(WIPE, "if nobody needs the data on its disk, run 'raftblk down {volume}' and 'raftblk " \
	  "wipe {path}'") \
	X(DETACH, "unmount the volume here, and run 'raftblk detach {name}'") \
	X(CHOOSE_TWIN, "if the copy is right, run 'raftblk down {volume}' and 'raftblk wipe " \
	  "{path}' here; if this one is right, first run 'raftblk down {volume}' and 'raftblk " \
	  "wipe DEV' on the other machine, then 'raftblk down {volume}' and 'raftblk up {path}' " \
	  "here") \
	X(END_USE, "end the programs that use the volume here, and unmount it") \
	X(UNFENCE_NODE, "then run 'raftblk unfence {full} {self}'") \
	X(UNFENCE_MACHINE, "then run 'raftblk unfence {full} {user}'") \
	X(UNFENCE_CLIENT, "then run 'raftblk unfence {full} {text}' on a machine with a copy") \
	X(END_PROGRAMS, "end these programs, and unmount the volume here") \
	X(ASK_IF_FENCED, "if this client is fenced, 'raftblk status {full}' on a member says so") \
	/* a fault of a pool's root */ \
	X(POOL_DETACH, "unmount its volumes here, and run 'raftblk detach {name}'") \
	X(POOL_DOWN, "unmount its volumes here, and run 'raftblk down {name}'") \
	X(ROOT_IF_LOST, "if the disk is lost, run 'raftblk member replace {name} {address}' on " \
	  "another machine; without a new disk, run 'raftblk balance {name} --drain {address}' " \
	  "and 'raftblk member remove {name} {address}' on another machine") \
	/* a fault of a copy in a pool */ \
	X(CLOSE_DEVICE, "unmount or close the volume here, and the pool makes a new device") \
	X(POOL_FREES, "the pool frees it by itself") \
	X(POOL_TWIN, "a copy of this machine's disk runs elsewhere") \
	X(POOL_REBUILDS, "the pool builds this copy again from the others, once the thin pool works") \
	X(RESCUE_SUSPECT, "this is the only copy; once the thin pool works, 'raftblk rescue " \
	  "{full} --force' takes it as it is") \
	X(ENLARGE_THIN, "enlarge the thin pool or make room in it, and this copy starts by itself") \
	X(CHECK_THIN, "check the disk and the thin pool; the pool starts this copy again, or " \
	  "replaces it by itself") \
	X(AFTER_CLOSE, "that waits until the volume is closed here")

#endif /* RAFTBLK_TOOL_VIEW_PHRASES_H */
