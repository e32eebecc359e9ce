#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The first line of the status, and its exit code: a judgement from facts alone.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"
export TZ=UTC

# judged NAME STATEMENTS WANTED [NODE [replaced]]: what is said after some Python on v, a volume with the
# members n1 (this machine, the leader), n2 and n3.  It is half past noon.  NODE: of its removal or
# replacement; "down": whether it needs this machine; "reboot": whether this machine may go.
judged()
{
	python3 - "$2" > "$TMP/judge.json" <<'PY'
import json, sys
MINUTE = 60000
def member(node, **more):
    return {"id": node, "host": f"n{node}", "flags": ["old", "new"], **more}
def learner(node, **more):
    return member(node, **more) | {"flags": []}
def witness(node, **more):
    return member(node, **more) | {"flags": ["old", "new", "witness"]}
m = [member(1, self=True), member(2), member(3)]
v = {"name": "vol0", "path": "/dev/vdb", "leader": 1, "owner": 1, "quorum": True,
     "extent_size": 4 << 20, "members": m}
catchup = {"done": 256 << 20, "total": 1 << 30, "left_ms": 96000}
exec(sys.argv[1])
print(json.dumps({"volumes": [v]}))
PY
	"$O/userspace/toolunit" --judge "$TMP/judge.json" "${@:4}" > "$TMP/judge"
	[ "$(cat "$TMP/judge")" = "$3" ]
	result $? "$1"
	[ "$(cat "$TMP/judge")" = "$3" ] || sed 's/^/# /' "$TMP/judge"
}

LARGE="whether the network passes large packets (MTU)"
RISK="one more failure can stop the volume"

judged "three members" "" "0 OK: any one of n1, n2 and n3 may fail. Next: ."
judged "five members" "m += [member(4), member(5)]" \
	"0 OK: any two of n1, n2, n3, n4 and n5 may fail. Next: ."
judged "two members" "del m[2]" "0 OK: I/O stops if n1 or n2 fails. Next: ."
judged "one member" "del m[1:]" "0 OK: I/O stops if n1 fails. Next: ."
judged "one and a learner" "m[1:] = [learner(2)]" "0 OK: I/O stops if n1 fails. Next: ."

judged "one copy and two witnesses" "m[1:] = [witness(2), witness(3)]" \
	"0 OK: I/O stops if n1 fails. Next: ."
judged "two copies and three witnesses" "m[2:] = [witness(3), witness(4), witness(5)]" \
	"0 OK: any one of n1, n2, n3, n4 and n5 may fail. Next: ."

judged "one of three is away" "m[2]['away'] = 27 * MINUTE" \
	"11 DEGRADED: n3 away since 12:03; one more failure can stop the volume. Next: start n3 (or repair its network); if it is gone for good, run 'raftblk member replace vol0 3'."
judged "since yesterday" "m[2]['away'] = 24 * 60 * MINUTE" \
	"11 DEGRADED: n3 away since Dec 31 12:30; one more failure can stop the volume. Next: start n3 (or repair its network); if it is gone for good, run 'raftblk member replace vol0 3'."
judged "one of five is away" "m += [member(4, away=MINUTE), member(5)]" \
	"11 DEGRADED: n4 away since 12:29; one more machine may fail. Next: start n4 (or repair its network); if it is gone for good, run 'raftblk member replace vol0 4'."
judged "two of five are away" "m += [member(4, away=MINUTE), member(5, away=9 * MINUTE)]" \
	"11 DEGRADED: n4 away since 12:29, n5 away since 12:21; one more failure can stop the volume. Next: start n4 and n5 (or repair their network)."
judged "a learner is away" "m.append(learner(4, away=MINUTE))" \
	"11 DEGRADED: n4 away since 12:29; one more machine may fail. Next: start n4 (or repair its network); if it is gone for good, run 'raftblk member replace vol0 4'."

judged "another member is to replace it" \
	"m[2]['away'] = MINUTE; m.append(learner(4, replaces=3, incomplete=True))" \
	"11 DEGRADED: n3 away since 12:29, n4 catching up; one more failure can stop the volume. Next: start n3 (or repair its network)."
judged "that one did not get far" "m[2]['away'] = MINUTE; m.append(learner(4, replaces=3, away=MINUTE))" \
	"11 DEGRADED: n3 away since 12:29, n4 away since 12:29; one more failure can stop the volume. Next: start n3 and n4 (or repair their network); if n4 is gone for good, run 'raftblk member remove vol0 4'."

judged "one catches up" "m[2].update(incomplete=True, catchup=catchup)" \
	"10 CATCHING UP: n3 catching up 25%, 2 min left; until this is done, one more failure can stop the volume. Next: ."
judged "one lacks more than the log has" "m[2]['progress'] = 'behind'" \
	"10 CATCHING UP: n3 catching up; until this is done, one more failure can stop the volume. Next: ."
judged "this one catches up" "v['catchup'] = catchup" \
	"10 CATCHING UP: n1 catching up 25%, 2 min left; until this is done, one more failure can stop the volume. Next: ."
judged "a learner catches up" "m.append(learner(4, incomplete=True))" \
	"10 CATCHING UP: n4 catching up; until this is done, one more machine may fail. Next: ."

judged "only the link to the leader is cut" "v.update(quorum=False, leader=0, far_leader=2, electing=MINUTE); m[1]['away'] = MINUTE" \
	"11 DEGRADED: this machine does not hear the leader n2; one more failure can stop the volume. Next: check the firewall and the routes from here to n2."
judged "two of three are away" "v['quorum'] = False; m[1]['away'] = MINUTE; m[2]['away'] = 27 * MINUTE" \
	"13 STOPPED: no majority answers, and I/O waits: n2 away since 12:29, n3 away since 12:03. Next: start n2 or n3 (or repair their network); if they are gone for good, 'raftblk help rescue' says what to do."
judged "one of two is away" "del m[2]; v['quorum'] = False; m[1]['away'] = MINUTE" \
	"13 STOPPED: no majority answers, and I/O waits: n2 away since 12:29. Next: start n2 (or repair its network); if it is gone for good, 'raftblk help rescue' says what to do."
judged "four of five are away" \
	"v['quorum'] = False; m += [member(4), member(5)]
for x in m[1:]: x['away'] = MINUTE" \
	"13 STOPPED: no majority answers, and I/O waits: n2 away since 12:29, n3 away since 12:29, n4 away since 12:29, n5 away since 12:29. Next: start n2, n3, n4 and n5 (or repair their network); if they are gone for good, 'raftblk help rescue' says what to do."
judged "a majority of both sets is needed" \
	"m[1]['flags'] = ['old']; m[2]['flags'] = ['new']; v['quorum'] = False; m[2]['away'] = MINUTE" \
	"13 STOPPED: no majority answers, and I/O waits: n3 away since 12:29. Next: start n3 (or repair its network); if it is gone for good, 'raftblk help rescue' says what to do."
judged "the last one with all data waits for the others" \
	"m[1]['away'] = MINUTE; m[2].update(incomplete=True, catchup=catchup)" \
	"13 STOPPED: I/O waits until members have caught up: n2 away since 12:29, n3 catching up 25%, 2 min left. Next: start n2 (or repair its network)."
judged "a witness waits for data" \
	"m[2] = witness(3); v['waits_for_data'] = True; m[1]['away'] = MINUTE" \
	"13 STOPPED: I/O waits for n2, because the members that are up lack some of the data. Next: start n2 (or repair its network); if it is gone for good, 'raftblk help rescue' says what to do."
judged "an election" "v['quorum'] = False; v['leader'] = 0" \
	"12 ELECTING: there is no leader yet, and I/O waits. Next: ."
judged "nothing is committed, although all answer" "m[0]['lag_time'] = 0; m[1]['lag_time'] = m[2]['lag_time'] = 20000" \
	"13 STOPPED: too few of the members that answer store new writes, and I/O waits: n2 is 20 s behind, n3 is 20 s behind. Next: check their disks, and $LARGE."
judged "the leader has just died" "v['quorum'] = False; m[1]['away'] = 2000" \
	"12 ELECTING: there is no leader yet, and I/O waits. Next: start n2 (or repair its network)."
judged "the only complete one is dead, and the others are catching up" \
	"v['quorum'] = False; v['leader'] = 0; v['catchup'] = catchup; m[1]['away'] = 30 * MINUTE; m[2]['incomplete'] = True" \
	"13 STOPPED: I/O waits for n2, because the members that are up lack some of the data. Next: start n2 (or repair its network); if it is gone for good, 'raftblk help rescue' says what to do."

# Members answer, but that is not enough.
judged "a follower stores nothing" "m[2]['troubles'] = ['stalled']" \
	"11 DEGRADED: n3 answers but stores nothing; $RISK. Next: check $LARGE from the leader to n3, and the disk there."
judged "no follower does" "m[1]['troubles'] = m[2]['troubles'] = ['stalled']" \
	"13 STOPPED: too few of the members that answer store new writes, and I/O waits: n2 answers but stores nothing, n3 answers but stores nothing. Next: check $LARGE from the leader to n2 and n3, and the disk there."
judged "the writer gets nothing done, and another one leads" "v['owner'] = 2; m[1]['troubles'] = ['io-waits']" \
	"13 STOPPED: I/O waits on n2, which has the volume open. Next: check $LARGE from n2 to the others, and the disk there."
judged "the writer has to catch up" "m[1].update(troubles=['io-waits'], incomplete=True)" \
	"13 STOPPED: I/O waits on n2, which has the volume open: n2 catching up. Next: ."
judged "the disk of another member hangs" "m[2]['troubles'] = ['stalled', 'disk-hangs']" \
	"11 DEGRADED: the disk of n3 does not answer; $RISK. Next: check the disk of n3."
REACH="because each member has to reach every other one"
judged "a member does not hear the leader" "m[2]['troubles'] = ['deaf', 'stalled']" \
	"11 DEGRADED: n3 does not hear the leader; $RISK. Next: check the firewall and the routes of n3, $REACH."
judged "two followers do not hear each other" "m[1]['unheard_ids'] = [3]; m[2]['unheard_ids'] = [2]" \
	"11 DEGRADED: n2 does not hear n3, n3 does not hear n2; $RISK. Next: check the firewall and the routes of n2 and n3, $REACH."
judged "one of five hears only the leader" \
	"m += [member(4), member(5, unheard_ids=[2, 3, 4])]" \
	"11 DEGRADED: n5 does not hear n2, n3 and n4; one more machine may fail. Next: check the firewall and the routes of n5, $REACH."
judged "a follower knows that another one is behind the log" "m[2]['troubles'] = ['behind']" \
	"10 CATCHING UP: n3 catching up; until this is done, $RISK. Next: ."
judged "this one is behind the log" "v['behind'] = True" \
	"10 CATCHING UP: n1 catching up; until this is done, $RISK. Next: ."
judged "a voter is far behind" "m[2]['lag_time'] = 45000" \
	"10 CATCHING UP: n3 is 45 s behind; until this is done, $RISK. Next: ."
judged "a learner may be" "m.append(learner(4, lag_time=45000))" "0 OK: any one of n1, n2 and n3 may fail. Next: ."
judged "the witness could not help" "m[1]['troubles'] = ['past-witness']; m[2] = witness(3)" \
	"10 CATCHING UP: n2 lacks writes that the witness no longer has; until this is done, $RISK. Next: ."
ALONE="m[2] = witness(3); m[0].update(flags=['old', 'new', 'alone'], alone_since=1700000000)"
SINCE="only n1 has the writes since 2023-11-14 22:13:20"
judged "this one is alone" "$ALONE; m[1]['incomplete'] = True" \
	"11 DEGRADED: $SINCE; n2 catching up; $RISK. Next: ."
judged "it was alone, and has lost entries" \
	"$ALONE; v.update(quorum=False, leader=0, electing=20000, proof=7, pool='tank')" \
	"13 STOPPED: no member can lead, and I/O waits: n1 may lack writes that were completed, because of a damaged log or an older copy of a disk. Next: this does not end by itself; 'raftblk rescue tank/vol0 --force' on n1 goes on with the newest copy."
judged "a member has lost entries" "m[2]['troubles'] = ['lost-log']" \
	"11 DEGRADED: n3 has lost a part of its log; $RISK. Next: ."
judged "leaders keep changing" "v['leaders_lost'] = 4" \
	"11 DEGRADED: any one of n1, n2 and n3 may fail; leaders keep changing, and I/O pauses each time. Next: check whether the network loses packets, or machines or disks stand still at times; dmesg says who has led."
NOWHERE="11 DEGRADED: the service runs nowhere; any one of n1, n2 and n3 may fail. Next: 'raftblk service vol0' on each machine says why."
judged "nobody has the volume for the service" "v.update(service='failed', owner=0)" "$NOWHERE"
judged "it is open here, but not for the service" "v['service'] = 'paused'" "$NOWHERE"
judged "another machine has not started it yet" "v.update(service='waits', owner=2, owner_ready=False)" "$NOWHERE"
TAKE_OVER=${NOWHERE/nowhere/nowhere, which is normal for the first seconds of a take-over}
judged "another machine is starting it" "v.update(service='waits', owner=2, owner_ready=False, owner_holds=True)" "$TAKE_OVER"
judged "a machine stands by for it" "v.update(service='waits', owner=0, standby_ids=[1])" "$TAKE_OVER"
judged "the service runs here" "v['service'] = 'runs'" "0 OK: any one of n1, n2 and n3 may fail. Next: ."
judged "no machine stands by" "v.update(service='runs', owner_ready=True, owner_holds=True)" \
	"0 OK: any one of n1, n2 and n3 may fail; no other machine could take the service. Next: 'raftblk service vol0' on another machine says what it lacks."
ON_CLIENT="v.update(service='waits', owner=1000001, owner_ready=True, standby_ids=[1])"
judged "it runs on a client" "$ON_CLIENT; v['owner_holds'] = True" "0 OK: any one of n1, n2 and n3 may fail. Next: ."
judged "it runs on a member without a disk" \
	"v.update(service='paused', owner=3, owner_ready=True, features=['devices'], offered_features=['devices']); m[2].update(away=9000, connected_control=True)" \
	"11 DEGRADED: n3 away since 12:29; $RISK. Next: start n3 (or repair its network); if it is gone for good, run 'raftblk member replace vol0 3'."
judged "that client is silent" "$ON_CLIENT; v['owner_holds'] = False" "$TAKE_OVER"
judged "it runs elsewhere" "v.update(service='waits', owner=2)" "0 OK: any one of n1, n2 and n3 may fail. Next: ."

# Several writers, fences, and a machine without its disk
judged "two writers get nothing done" "m[1]['troubles'] = m[2]['troubles'] = ['io-waits']" \
	"13 STOPPED: I/O waits on n2 and n3, which have the volume open. Next: check $LARGE from n2 and n3 to the others, and the disk there."
judged "another machine is fenced" "m[2]['fenced'] = True" \
	"0 OK: any one of n1, n2 and n3 may fail; n3 is fenced. Next: ."
judged "this machine is fenced, and has nothing open" "v['node_id'] = 1; m[0]['fenced'] = True" \
	"14 FAULT: this machine is fenced, so it can neither read nor write the volume. Next: end the programs that use the volume here, and unmount it; then run 'raftblk unfence vol0 1'."
DISKLESS="v.update(node_id=1, fault=-5, diskless=True, openers=1)"
IF_LOST="if the disk is lost, run 'raftblk down vol0', and 'raftblk member replace vol0 1' on another member"
judged "programs go on without the disk" "$DISKLESS" \
	"14 FAULT: this member has stopped: Input/output error; reads and writes here go on without its disk, through the other members. Next: check /dev/vdb, then unmount the volume here, and run 'raftblk down vol0' and 'raftblk up vol0'; $IF_LOST."
judged "but not if they are fenced" "$DISKLESS; v['fenced'] = True" \
	"14 FAULT: this member has stopped: Input/output error. Next: check /dev/vdb, then run 'raftblk down vol0' and 'raftblk up vol0'; $IF_LOST."

# What does not end by itself is not shown as passing.
LEADERLESS="v.update(quorum=False, leader=0, electing=50000)"
LOST="m[1]['troubles'] = m[2]['troubles'] = ['lost-log']"
NOBODY="no member can lead, and I/O waits: n2 and n3 may lack writes that were completed, because of a damaged log or an older copy of a disk"
WAY_OUT="this does not end by itself: make a new volume from the best copy. Run 'raftblk down vol0 --force' on all machines, and follow \"Which copy is newer\" in recovery.md"
judged "an election that does not end" "$LEADERLESS" \
	"13 STOPPED: a majority answers, but has elected no leader for 50 s, and I/O waits. Next: check the disks, and whether each member can reach every other one."
judged "a majority has older disks" "$LEADERLESS; $LOST" "13 STOPPED: $NOBODY. Next: $WAY_OUT."
judged "but they may still find a leader" "$LEADERLESS; $LOST; v['electing'] = 3000" \
	"12 ELECTING: there is no leader yet, and I/O waits. Next: ."
ALONE="$LEADERLESS; del m[1:]; m[0]['troubles'] = ['lost-log']; v['electing'] = 16000"
judged "a single member has a damaged log" "$ALONE" "13 STOPPED: ${NOBODY/n2 and n3/n1}. Next: $WAY_OUT."
judged "or an only copy in a pool" "$ALONE; v['pool'] = 'tank'" \
	"13 STOPPED: ${NOBODY/n2 and n3/n1}. Next: this does not end by itself; 'raftblk rescue tank/vol0 --force' goes on with what the only copy has."
judged "or one that is away may lead" "$LEADERLESS; $LOST; m.append(member(4, away=MINUTE))" \
	"13 STOPPED: $NOBODY. Next: start n4 (or repair its network); if it is gone for good, 'raftblk help rescue' says what to do."
judged "all members with data are catching up" \
	"$LEADERLESS; v['catchup'] = catchup; m[1]['incomplete'] = True; m[2] = witness(3)
m[0]['troubles'] = m[1]['troubles'] = ['catchup-stalled']" \
	"13 STOPPED: no member has all of the data, and I/O waits. Next: $WAY_OUT."
judged "a catch-up gets no further" "m[2].update(incomplete=True, troubles=['catchup-stalled'])" \
	"11 DEGRADED: n3 has to catch up but gets no further; $RISK. Next: check $LARGE to n3, the disks, and 'rate-max' on the other members."
judged "because too many blocks are lost" \
	"m[1]['troubles'] = ['lost-full']; m[2].update(incomplete=True, troubles=['catchup-stalled'])" \
	"11 DEGRADED: n3 has to catch up but gets no further; $RISK. Next: too many blocks are lost on n2, so this does not end by itself: restore or overwrite the blocks that dmesg names there."
judged "a machine is back with another disk" "m[2].update(away=MINUTE, last_error=-78)" \
	"11 DEGRADED: n3 answers, but not with the disk of node 3; $RISK. Next: bring the right disk up on n3; if it is gone for good, run 'raftblk member replace vol0 3'."
judged "all that this member knows were replaced" \
	"$LEADERLESS; v['node_id'] = 1; m[1].update(away=MINUTE, last_error=-78); m[2].update(away=MINUTE, last_error=-78)" \
	"13 STOPPED: no majority answers, and I/O waits: n2 answers, but not with the disk of node 2, n3 answers, but not with the disk of node 3. Next: if 'raftblk status vol0' on n2 shows a leader, this machine's copy is an old one, so follow the advice there; bring the right disk up on n2 or n3; if they are gone for good, 'raftblk help rescue' says what to do."

judged "the members differ" "v['verify'] = {'running': False, 'status': 0, 'differ': 5000, 'mended': 0}" \
	"11 DEGRADED: any one of n1, n2 and n3 may fail; 5000 blocks differ between the members. Next: 'raftblk help verify' says how to repair them."

judged "the disk has failed" "v.update(fault=-5, node_id=1)" \
	"14 FAULT: this member has stopped: Input/output error. Next: check /dev/vdb, then run 'raftblk down vol0' and 'raftblk up vol0'; if the disk is lost, run 'raftblk down vol0', and 'raftblk member replace vol0 1' on another member, or 'raftblk help rescue' if the others have no majority."
judged "two members have different data" "v.update(fault=-117, node_id=1)" \
	"14 FAULT: this member has stopped, because its data or its log is inconsistent. Next: run 'raftblk down vol0', then disconnect /dev/vdb and keep what is on it, because that may be the only copy of some writes; after that, run 'raftblk member replace vol0 1' on another member, and use other disks in the command that it prints."
judged "the only member has inconsistent data" "del m[1:]; v.update(fault=-117, node_id=1)" \
	"14 FAULT: this member has stopped, because its data or its log is inconsistent. Next: run 'raftblk down vol0', then copy all of /dev/vdb to a safe place; after that, run 'raftblk up /dev/vdb'; if the member stops again, restore a backup."
judged "the only disk has failed" "del m[1:]; v.update(fault=-5, node_id=1)" \
	"14 FAULT: this member has stopped: Input/output error. Next: check /dev/vdb, then run 'raftblk down vol0' and 'raftblk up vol0'; if the disk is lost, restore a backup."
judged "only the log device has failed" "del m[1:]; v.update(fault=-5, node_id=1, log_failed=True, log_path='/dev/vdc')" \
	"14 FAULT: this member has stopped: Input/output error. Next: check /dev/vdc, then run 'raftblk down vol0' and 'raftblk up vol0'; if that device is lost, 'raftblk help rescue' says how to go on with /dev/vdb."
judged "no space" "v.update(fault=-28, node_id=1)" \
	"14 FAULT: this member has stopped: No space left on device. Next: enlarge /dev/vdb (if it is a thin volume, its pool), then run 'raftblk down vol0' and 'raftblk up vol0'."
judged "the disk does not answer" "v['disk_silent'] = 12345" \
	"14 FAULT: the disk /dev/vdb has not answered for 12 s. Next: check the disk; dmesg may say more."
judged "another machine has the device" "v['fenced'] = True; v['owner'] = 2" \
	"14 FAULT: n2 has taken over the volume, and programs that use the volume here get errors. Next: end these programs, and unmount the volume here."
judged "nobody has the device, and this one may not write" "v['fenced'] = True" \
	"14 FAULT: programs that use the volume here get errors. Next: end these programs, and unmount the volume here."
judged "removed" "v['removed'] = True" \
	"14 FAULT: this machine was removed from the volume. Next: if nobody needs the data on its disk, run 'raftblk down vol0' and 'raftblk wipe /dev/vdb'."
judged "lost blocks" "v['lost_blocks'] = 3" \
	"11 DEGRADED: any one of n1, n2 and n3 may fail; 3 blocks are missing on this machine. Next: dmesg says which blocks are missing, and what to do."

UPGRADE="install the same version of raftblk on all machines, and restart those where 'raftblk version' still shows an old kernel module"
judged "one has another version" "m[2].update(away=MINUTE, last_error=-93)" \
	"11 DEGRADED: n3 runs another version of raftblk; one more failure can stop the volume. Next: $UPGRADE."
judged "one has, and one is away" \
	"v['quorum'] = False; m[1]['away'] = MINUTE; m[2].update(away=MINUTE, last_error=-93)" \
	"13 STOPPED: no majority answers, and I/O waits: n2 away since 12:29, n3 runs another version of raftblk. Next: $UPGRADE."
judged "one had, and is there" "m[2]['last_error'] = -93" "0 OK: any one of n1, n2 and n3 may fail. Next: ."

# What 'raftblk down' finds out if the leader cannot be asked.
judged "going down, and the others are there" "" "not needed" down
judged "going down, and one is away" "m[2]['away'] = MINUTE" needed down
judged "going down, and one catches up" "m[2]['incomplete'] = True" needed down
judged "one of two going down" "del m[2]" needed down
judged "going down, and nobody has the volume open" "del m[2]; v['owner'] = 0" "not needed" down
judged "going down, and a lock is held" \
	"del m[2]; v['owner'] = 0; v['locks'] = [{'name': 'job', 'node_id': 2, 'token': 9}]" needed down
judged "a learner going down" "m[0]['flags'] = []; del m[2]" "not needed" down

# What 'raftblk down --dry-run' says.  Nobody has the volume open.
may_go() { judged "a reboot: $1" "v['owner'] = 0; $2" "$3" reboot; }
may_go "all are well" "" yes
may_go "one is away" "m[2]['away'] = MINUTE" no
may_go "one catches up" "m[2]['incomplete'] = True" no
may_go "this one catches up" "m[0]['incomplete'] = True; v['leader'] = 2" yes
may_go "the only member" "del m[1:]" no
may_go "the only copy, and two witnesses" "m[1:] = [witness(2), witness(3)]" no
may_go "two copies and a witness" "m[2] = witness(3)" yes
may_go "the other copy has no vote yet" "m[1:] = [witness(2), witness(3), learner(4)]" no
may_go "there is no leader" "v['quorum'] = False" no
may_go "one of five is away" "m += [member(4), member(5, away=MINUTE)]" yes
may_go "its disk has failed" "v['fault'] = -5; v['quorum'] = False" yes
LOST="['troubles'] = ['lost-blocks']"
may_go "one other copy has lost blocks" "m[1]$LOST" yes
may_go "both others have" "m[1]$LOST; m[2]$LOST" no
may_go "the other copy has, beside a witness" "m[2] = witness(3); m[1]$LOST" no
may_go "only this copy has" "m[2] = witness(3); m[0]$LOST; v['lost_blocks'] = 3" yes
may_go "both others have, but this disk hangs" \
	"m[1]$LOST; m[2]$LOST; m[0]['troubles'] = ['stalled']; v['leader'] = 2" yes

# shard_lacks MACHINES: of the three copies of a shard, those on these machines have lost blocks.
shard_lacks()
{
	echo "v.update(shards=1, copies=3, local=[{'path': '/dev/vg/s1', 'node_id': 1}], overviews=[{
		'holders': [{'id': i, 'machine': i, 'flags': ['old', 'new'], 'connected': True,
		'good': True, 'leads': i == 1, 'lacks_blocks': i in $1} for i in (1, 2, 3)]}])"
}
may_go "another copy of a shard has lost blocks" "$(shard_lacks '[2]')" yes
may_go "both other copies of a shard have" "$(shard_lacks '[2, 3]')" no

# What the volume loses without n3, and without its vote.
STOPS="After this, one more failure can stop 'vol0'."
ALONE="After this, only n1 has a whole copy of the data."
judged "removing one of three" "" "$STOPS" 3
judged "one of four" "m.append(member(4))" "" 3
judged "one that is away" "m[2]['away'] = MINUTE" "" 3
judged "one of two with data" "m[1] = witness(2)" "$STOPS $ALONE" 3
judged "a witness" "m[2] = witness(3)" "$STOPS" 3
judged "what the leader refuses" "m[1]['away'] = MINUTE" "" 3
judged "the only other copy" "m[1:] = [learner(3)]" "$ALONE" 3
judged "a second spare copy" "m[2] = learner(3)" "" 3
judged "one that may have what is lost here" "m[2]['away'] = MINUTE; v['lost_blocks'] = 3" \
	"3 blocks are missing on this machine, and n3 may have the only copy of them." 3
judged "the same if it is replaced" "v['lost_blocks'] = 3" \
	"3 blocks are missing on this machine, and n3 may have the only copy of them." 3 replaced
judged "one that has no such copy is replaced" "" "" 3 replaced
judged "a witness has nothing of that" "m.append(member(4)); m[2] = witness(3); v['lost_blocks'] = 3" "" 3
end
