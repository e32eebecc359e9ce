#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# What status, metrics and the verdict make of shards and clients, from the module's answers alone.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"
export TZ=UTC

# answers STATEMENTS: the module's answers after some Python.  v is a volume on n1 (this machine) to
# n6.  Its six shards have three copies: shard 1 on n1, n2 and n3, shard 2 on n2, n3 and n4, ...
answers()
{
	python3 - "$1" > "$TMP/answers" <<'PY'
import json, sys
MINUTE, MIB, WEB = 60000, 1 << 20, 1000001
def member(node):
    return {"id": node, "host": f"n{node}", "flags": ["old", "new"],
            "address": {"ip": f"192.0.2.{node}", "port": 7450}}
def holder(node, machine, **more):
    return {"id": node, "machine": machine, "flags": ["old", "new"], "connected": True,
            "leads": node == 1, "good": True, "catching_up": False} | more
def place(machines, *shards):
    m[:] = [member(node) for node in range(1, machines + 1)]
    m[0]["self"] = True
    overview[:] = [{"holders": [holder(i + 1, n) for i, n in enumerate(s)]} for s in shards]
    copy[:] = [{"path": f"/dev/vg/s{i + 1}", "node_id": s.index(1) + 1} if 1 in s else None
               for i, s in enumerate(shards)]
    v["shards"] = len(shards)
def on(machine, shard):
    return next(h for h in overview[shard - 1]["holders"] if h["machine"] == machine)
def away(*machines):
    for node in machines:
        m[node - 1]["away"] = MINUTE
    for o in overview:
        if o["holders"][0]["machine"] in machines:
            o["holders"][0]["leads"], o["holders"][1]["leads"] = False, True
def client(shards=True):
    del m[0]["self"]
    copy[:] = []
    v.update(client_name="web", path="", node_id=WEB, owner=WEB, diskless=True)
    if not shards:
        del m[3:], overview[:], v["shards"], v["copies"]
    v["holders"] = [holder(x["id"], x["id"]) for x in m]
    return v["holders"]
m, overview, copy = [], [], []
v = {"name": "vol0", "path": "/dev/vg/root", "node_id": 1, "leader": 1, "owner": 1, "quorum": True,
     "copies": 3, "members": m, "overviews": overview, "local": copy}
place(6, *[[(s + i) % 6 + 1 for i in range(3)] for s in range(6)])
exec(sys.argv[1])
print(json.dumps({"volumes": [v]}))
PY
}

judged()	# judged NAME STATEMENTS WANTED [down]
{
	answers "$2"
	"$O/userspace/toolunit" --judge "$TMP/answers" "${@:4}" > "$TMP/said"
	[ "$(cat "$TMP/said")" = "$3" ]
	result $? "$1"
	[ "$(cat "$TMP/said")" = "$3" ] || sed 's/^/# /' "$TMP/said"
}

has()		# has PATTERN...: lines of the last output match these
{
	for pattern; do
		grep -qE -e "$pattern" "$TMP/said" || { echo "no $pattern in:"; cat "$TMP/said"; return 1; }
	done
}

shown()		# shown NAME HOW STATEMENTS PATTERN...
{
	answers "$3"
	"$O/userspace/toolunit" "$2" "$TMP/answers" > "$TMP/said"
	check "$1" has "${@:4}"
}

ALL="each of 6 shards has 3 copies"
judged "all is well" "" "0 OK: $ALL; the volume survives any 1 machine, and 3 of the 15 pairs. Next: ."
judged "two sets of three machines" "place(6, [1, 2, 3], [4, 5, 6])" \
	"0 OK: each of 2 shards has 3 copies; the volume survives any 1 machine, and 9 of the 15 pairs. Next: ."
judged "the root allows no pair" "place(4, [1, 2, 3], [2, 3, 4], [3, 4, 1], [4, 1, 2])" \
	"0 OK: each of 4 shards has 3 copies; the volume survives any 1 machine. Next: ."
judged "five copies" "v['copies'] = 5; place(7, [1, 2, 3, 4, 5], [3, 4, 5, 6, 7])" \
	"0 OK: each of 2 shards has 5 copies; the volume survives any 2 machines, and 16 of the 35 sets of 3. Next: ."
judged "one copy" "v['copies'] = 1; place(3, [1], [2])" \
	"0 OK: each of 2 shards has 1 copy; I/O stops if n1 or n2 fails. Next: ."
judged "a machine is away, and the quiet shards have not noticed" "away(5)" \
	"11 DEGRADED: 3 of 6 shards have 2 of 3 copies: n5 away since 12:29; I/O stops if n1, n3, n4 or n6 fails too. Next: start n5 (or repair its network); if it is gone for good, run 'raftblk balance vol0' on the other machines, and then run 'raftblk member remove vol0 5'."
judged "two that share no shard" "away(2, 5)" \
	"11 DEGRADED: 6 of 6 shards have 2 of 3 copies: n2 away since 12:29, n5 away since 12:29; I/O stops if n1, n3, n4 or n6 fails too. Next: start n2 and n5 (or repair their network)."
judged "two that do" "away(4, 5)" \
	"13 STOPPED: there is no majority of good copies in shards 3 and 4, and I/O waits: n4 away since 12:29, n5 away since 12:29. Next: start n4 and n5 (or repair their network); if they are gone for good, 'raftblk status vol0' on n3 says how to rescue the shard."
judged "this machine has the last copy" "away(2, 3)" \
	"13 STOPPED: there is no majority of good copies in shards 1 and 2, and I/O waits: n2 away since 12:29, n3 away since 12:29. Next: start n2 and n3 (or repair their network); if they are gone for good, run 'raftblk rescue /dev/vg/s1'."
judged "the root has no majority" "away(2, 4, 6); v['quorum'] = False" \
	"13 STOPPED: no majority answers, and I/O waits: n2 away since 12:29, n4 away since 12:29, n6 away since 12:29. Next: start n2, n4 or n6 (or repair their network); if they are gone for good, 'raftblk help rescue' says what to do."
judged "a shard elects" "on(2, 2)['leads'] = False" \
	"12 ELECTING: there is no leader yet in shard 2, and I/O waits. Next: ."
judged "for too long" "on(2, 2)['leads'] = False; overview[1]['electing'] = MINUTE" \
	"13 STOPPED: no leader gets elected in shard 2, and I/O waits. Next: 'raftblk status vol0 --shards' on the other machines says more."
judged "its leader is silent, but still connected" "overview[1]['electing'] = 5000" \
	"12 ELECTING: there is no leader yet in shard 2, and I/O waits. Next: ."
judged "nothing is known of a shard" "overview[1] = None" \
	"13 STOPPED: no copy of shard 2 has answered, and I/O waits. Next: 'raftblk status vol0 --shards' on the other machines says more."
judged "a copy elsewhere is down" "on(4, 2).update(good=False, connected=False)" \
	"11 DEGRADED: 1 of 6 shards has 2 of 3 copies: the copy of shard 2 on n4 does not work; I/O stops if n2 or n3 fails. Next: 'raftblk status vol0' on n4 says more."
judged "a copy here is not up" "copy[4] = None" \
	"11 DEGRADED: 1 of 6 shards has 2 of 3 copies: this machine's copy of shard 5 is not up; I/O stops if n5 or n6 fails. Next: run 'raftblk up vol0'; if the copy is lost, run 'raftblk balance vol0' on the other machines."
judged "copies here have stopped" "copy[4]['fault'] = copy[5]['fault'] = -5" \
	"11 DEGRADED: 2 of 6 shards have 2 of 3 copies: this machine's copy of shards 5 and 6 has stopped (Input/output error); I/O stops if n2, n5 or n6 fails. Next: check /dev/vg/s5, then run 'raftblk down vol0' and 'raftblk up vol0'."
judged "a copy here has lost blocks" "copy[0]['lost_blocks'] = 2; copy[4]['lost_blocks'] = 1" \
	"11 DEGRADED: $ALL; the volume survives any 1 machine, and 3 of the 15 pairs; 3 blocks are missing on this machine. Next: dmesg says which blocks are missing, and what to do."
judged "a copy moves" "overview[1]['holders'].append(holder(4, 5, flags=[], good=False, catching_up=True))" \
	"10 CATCHING UP: $ALL: n5 catching up on shard 2; the volume survives any 1 machine, and 3 of the 15 pairs. Next: ."
judged "its old place is still taken" "copy[1] = {'removed': True, 'lost_blocks': 1}" \
	"0 OK: $ALL; the volume survives any 1 machine, and 3 of the 15 pairs. Next: run 'raftblk balance vol0' here, to free the space of the old copy of shard 2, unless a rescue has left that behind."
RENEWED="for h in overview[4]['holders']: h['id'] += 3"
judged "a copy here has left, and has not heard so" "$RENEWED
on(1, 5).update(good=False, connected=False)" \
	"11 DEGRADED: 1 of 6 shards has 2 of 3 copies: this machine's copy of shard 5 is an old one; I/O stops if n5 or n6 fails. Next: run 'raftblk balance vol0' here, to free the space of the old copy of shard 5, unless a rescue has left that behind."
judged "a copy here is so new that the shard does not list it yet" "copy[1] = {'node_id': 4}" \
	"0 OK: $ALL; the volume survives any 1 machine, and 3 of the 15 pairs. Next: ."
judged "a new volume" "place(1, [1], [1], [1])" \
	"11 DEGRADED: 3 of 3 shards have 1 of 3 copies; I/O stops if n1 fails. Next: add two more machines with 'raftblk member add vol0'."
judged "a machine has no copies yet" "place(4, *[[1, 2, 3]] * 4)" \
	"0 OK: each of 4 shards has 3 copies; the volume survives any 1 machine. Next: run 'raftblk balance vol0' on n4."
judged "a machine was removed" "place(3, [1, 2, 4], [1, 2, 3])" \
	"11 DEGRADED: 1 of 2 shards has 2 of 3 copies: a machine with copies was removed; I/O stops if n1 or n2 fails. Next: run 'raftblk balance vol0' on n3."
judged "going down" "" "not needed" down
judged "going down, and a shard needs this machine" "away(5)" "needed" down
judged "going down, and none does" "away(4)" "not needed" down

judged "a client" "client(False)" "0 OK: any one of n1, n2 and n3 may fail. Next: ."
judged "a client, and a member is away" "client(False)[2].update(connected=False, good=False)" \
	"11 DEGRADED: n3 does not answer; I/O stops if n1 or n2 fails. Next: start n3 (or repair the network)."
judged "only the client does not reach it" "client(False)[2]['connected'] = False" \
	"11 DEGRADED: this machine does not reach n3; I/O stops if n1 or n2 fails. Next: check the firewall and the routes from here to n3."
judged "a client, and a member catches up" "client(False)[2].update(good=False, catching_up=True)" \
	"10 CATCHING UP: n3 catching up; I/O stops if n1 or n2 fails. Next: ."
judged "a client reaches nobody" "del client(False)[:]; v['quorum'] = False" \
	"13 STOPPED: this machine reaches no majority, and I/O waits: n1, n2 and n3 do not answer. Next: start n1, n2 and n3 (or repair the network)."
judged "a client was removed" "client(False); v['removed'] = True" \
	"14 FAULT: the members refuse this client, because it was removed from the volume. Next: unmount the volume here, and run 'raftblk detach vol0'."
judged "a member has taken over from a client" "client(False); v.update(fenced=True, owner=2)" \
	"14 FAULT: n2 has the volume, and programs that use the volume here get errors. Next: end these programs, and unmount the volume here; if this client is fenced, 'raftblk status vol0' on a member says so."
judged "a client of shards" "h = client(); away(5); del m[4]['away']; h[4].update(connected=False, good=False)" \
	"11 DEGRADED: 3 of 6 shards have 2 of 3 copies: n5 does not answer; I/O stops if n1, n3, n4 or n6 fails too. Next: start n5 (or repair the network)."
WEB="v['clients'] = [{'id': WEB, 'name': 'web', 'connected': True, 'writes': True, 'fenced': False}]; v['owner'] = WEB"
judged "a client has taken over" "$WEB; v['fenced'] = True" \
	"14 FAULT: client web has taken over the volume, and programs that use the volume here get errors. Next: end these programs, and unmount the volume here."
judged "a client is fenced" "$WEB; v['clients'][0]['fenced'] = True" \
	"0 OK: $ALL; the volume survives any 1 machine, and 3 of the 15 pairs; client web is fenced. Next: ."

advised()	# advised NAME STATEMENTS WANTED NEVER
{
	answers "$2"
	"$O/userspace/toolunit" --judge "$TMP/answers" > "$TMP/said"
	has "$3" && ! grep -E -e "$4" "$TMP/said"
	result $? "$1"
}

advised "the root's disk fails" "v.update(fault=-5, diskless=True)" "--drain 1" "replace|rescue"
advised "the root is inconsistent" "v['fault'] = -117" "--drain 1" "member replace"
advised "a member has stopped, and its machine runs" \
	"away(5); m[4].update(connected_control=True, connected_data=True)" "on n5 says more" "start "
advised "the volume is down on a machine that runs" "away(5); m[4]['last_error'] = -111" \
	"up vol0' on n5" "start "
advised "the link to a shard's leader is cut" \
	"m[1]['away'] = overview[1]['electing'] = MINUTE; on(2, 2).update(leads=False, connected=False)" \
	"routes from here to n2" "start |rescue|elected"
advised "the link from a client to the leader is cut" \
	"client(False)[0].update(leads=False, connected=False); v.update(quorum=False, electing=MINUTE)" \
	"routes from here to n1" "start "
advised "the leader has lost a client that writes" "$WEB; v['clients'][0]['connected'] = False" \
	"client web has the right to write, but is not connected" "start "

shown "a member names its clients" --show "$WEB; v['locks'] = [{'name': 'db', 'node_id': WEB}]" \
	"open for writing on client web" "^  web +1000001 owner +connected$" "lock db is held on client web"
shown "the tables" --show "away(5)" "in 6 shards, root on /dev/vg/root" "^  5 .*does not answer +3$" \
	"^  root +degraded +5 of 6 " "^  1 +ok +3 of 3 .* /dev/vg/s1$" "^  3 +degraded +2 of 3 .* \(away\) +-$"
shown "a client's table" --show "client(False)[2].update(connected=False, good=False)" \
	"as client web, open for writing on client web" "^  1 leader .*voter +connected$" "does not answer$"
COUNTS="v.update(stats={'writes': 0, 'log_writes': 1}, write_latency={'sum_us': 0, 'more': 0})
for o in overview: o.update(stats={'writes': 10, 'log_writes': 0}, write_latency={'sum_us': 500000, 'more': 10})
for c in filter(None, copy): c.update(stats={'writes': 7, 'log_writes': 100})"
shown "counters are sums" --metrics "$COUNTS" '^raftblk_writes_total.* 60$' '^raftblk_log_writes_total.* 301$' \
	'^raftblk_write_latency_seconds_sum.* 3$' '^raftblk_write_latency_seconds_count.* 60$'
shown "a copy that is down is not 'away', so the alert for a degraded volume fires" --metrics \
	"$WEB; copy[4] = None" 'state="degraded"\} 1$' 'cause="few-copies"\} 1$' \
	'^raftblk_shard_good_copies\{volume="vol0",shard="5"\} 2$' '^raftblk_member_copies.*id="2"\} 3$' \
	'^raftblk_client_writes\{volume="vol0",client="web"\} 1$'
FOUND="copy[4]['verify'] = {'differ': 2, 'findings': [{'node_id': 2, 'offset': 2 * MIB - 4096, 'bytes': 8192}]}"
shown "what verify finds in a shard has the volume's offsets and node ids" --json "$FOUND" \
	'"node_id":6,"offset":11530240,"bytes":4096' '"node_id":6,"offset":16777216,"bytes":4096' '"cause":"differ"'
end
