#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Parts of the tool, tested by a separate program.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

while IFS= read -r line; do
	case $line in
	"ok "*) result 0 "${line#ok }" ;;
	"not ok "*) result 1 "${line#not ok }" ;;
	*) echo "# $line" ;;
	esac
done < <("$O/userspace/toolunit" "$TMP/status.json" 2>&1; echo "exit $?")

refused "FIPS mode is named as the cause" 1 "does not work in FIPS mode" \
	env LIBGCRYPT_FORCE_FIPS_MODE=1 "$O/userspace/toolunit" --key

check "a decoded status fits the schema" "$TOP/tests/tool/check-json" \
	"$TOP/userspace/dist/status.schema.json" "$TMP/status.json"
for change in 's/"role":"leader"/"role":"king"/' 's/"term"/"trem"/' 's/"minor":7/"minor":"7"/'; do
	sed "$change" "$TMP/status.json" > "$TMP/bad.json"
	! "$TOP/tests/tool/check-json" "$TOP/userspace/dist/status.schema.json" "$TMP/bad.json" 2> /dev/null
	result $? "one that does not fit is found ($change)"
done

# What people see.  show STATEMENTS: a status after some Python on v, the volume
show()
{
	python3 - "$1" > "$TMP/show.json" <<'PY'
import json, sys
def member(node, **more):
    return {"id": node, "flags": ["old", "new"], "connected_control": True,
            "connected_data": True, "address": {"ip": f"10.0.0.{node}", "port": 7450}, **more}
v = {"name": "vol0", "minor": 0, "size": 1 << 30, "path": "/dev/vdb", "role": "follower",
     "term": 3, "leader": 1, "owner": 1, "quorum": True, "extent_size": 4 << 20,
     "members": [member(1), member(2), member(3, self=True)]}
catchup = {"source": 2, "done": 256 << 20, "total": 1 << 30, "received": 3 << 20}
exec(sys.argv[1])
print(json.dumps({"volumes": [v]}))
PY
	"$O/userspace/toolunit" --show "$TMP/show.json" > "$TMP/show"
}
shows()		# shows NAME STATEMENTS PATTERN...: a line matches each, none matches a !PATTERN
{
	local name=$1 pattern bad=0
	show "$2"
	shift 2
	for pattern; do
		case $pattern in
		!*) ! grep -qE -e "${pattern#!}" "$TMP/show" ;;
		*) grep -qE -e "$pattern" "$TMP/show" ;;
		esac || { echo "# $pattern"; bad=1; }
	done
	[ $bad -eq 0 ] || sed 's/^/# /' "$TMP/show"
	result $bad "status: $name"
}
shows "nothing wrong" "" '^vol0 OK: any one of .* may fail$' '^  3 .* this machine +-' \
	'^  /dev/raftblk0, 1 GiB on /dev/vdb, open for writing on 10\.0\.0\.1$' '!catching up' '!This member'
shows "catching up" 'v["catchup"] = catchup' \
	'^  [^ ]+ \[#######\.+\]  25%  256 MiB of 1 GiB, 3 MiB received, now from node 2$' \
	'^vol0 CATCHING UP: ' '^  3 .* this machine, catching up ' '!This member'
shows "how fast, and how long it takes" \
	'catchup.update(rate=8 << 20, left_ms=96000); v["catchup"] = catchup' \
	'  25%  256 MiB of 1 GiB, 8 MiB/s, 2 min left, 3 MiB received, now from node 2$'
shows "it does not move" 'catchup["rate"] = 0; v["catchup"] = catchup' \
	'  25%  256 MiB of 1 GiB, 0 B/s, 3 MiB received, now from node 2$'
shows "catching up, nobody asked yet" 'catchup["source"] = 0; v["catchup"] = catchup' \
	'3 MiB received$'
shows "catching up, behind once more" 'v["catchup"] = catchup; v["behind"] = True' '!copy the changed blocks'
shows "about to catch up" 'v["behind"] = True' 'So this member will copy the changed blocks' \
	'^vol0 CATCHING UP' '!this machine, catching up'
shows "another one catches up" 'v["role"] = "leader"; v["members"][1]["incomplete"] = True' \
	'^  2 .* catching up +not complete' '^  1 .* connected +-'
shows "another one does, and its log is level" \
	'v["members"][1].update(incomplete=True, lag=0, lag_time=0)' \
	'^  2 .* catching up +not complete' '!up to date'
shows "another one does, and tells how far it is" \
	'v["members"][1].update(incomplete=True, catchup=catchup)' \
	'^  10\.0\.0\.2 \[#######\.+\]  25%  256 MiB of 1 GiB, 3 MiB received, now from node 2$'
shows "another one did, and is gone" \
	'v["members"][1].update(incomplete=True, connected_data=False, away=5000)' \
	'^vol0 DEGRADED: 10\.0\.0\.2 away since ' '^  2 .* does not answer +not complete'
shows "only this machine is not connected to one" 'v["members"][1].update(connected_data=False)' \
	'^vol0 OK' '^  2 .* not connected here'
shows "how far behind one is" \
	'v["members"][1].update(progress="stream", lag=12, lag_bytes=49152, lag_time=3456)' \
	'^  2 .* 12 entries, 48 KiB, 3\.4 s'
shows "how far behind one is that needs more than the log" \
	'v["members"][1].update(progress="behind", lag=90000, lag_time=7200000)' \
	'^  2 .* more than the log has, 7200 s'
witness='v["members"][2]["flags"].append("witness")'
shows "a witness" "$witness; v['members'][2]['self'] = False; v['members'][0]['self'] = True" \
	'^  3 .*:7450  witness  ' '!a witness: it votes'
shows "this one is" "$witness" 'a witness: it votes and keeps the log, but has no data'
shows "a witness that joins" "$witness; v['members'][2]['flags'] = ['promote', 'witness']" \
	' learner \(witness\) '
shows "one that takes another's place" \
	"v['members'][1].update(flags=['promote', 'witness'], replaces=3); $witness" \
	' learner \(witness\), will replace node 3 '
shows "it waits for data" \
	"$witness; v['leader'] = 3; v['node_id'] = 3; v['waits_for_data'] = True
v['members'][0].update(connected_data=False, away=5000)" \
	'^vol0 STOPPED: I/O waits for 10\.0\.0\.1,' 'can get them from this witness, which leads' \
	'!copy the changed blocks'
shows "another one does" \
	"$witness; v['leader'] = 3; v['node_id'] = 2; v['waits_for_data'] = True; v['behind'] = True" \
	'cannot catch up while node 3 leads, because that is a witness' '!copy the changed blocks'
shows "a witness that was away" "$witness; v['behind'] = True" 'the log here will begin again' '!changed blocks'
# raftblk.ocf tells from this who can have the device open.
shows "a voter here" "" ' voter  *this machine'
shows "a witness here" "$witness" '! voter  *this machine'
shows "a learner here" 'v["members"][2]["flags"] = []' '! voter  *this machine'
export TZ=UTC
shows "the last comparison" \
	'import time; v["verify"] = {"differ": 3, "mended": 2, "ended": int(time.time() - 86400 * 365) * 1000}' \
	'members last compared by this machine at 1971-01-01 00:00:0.: 3 blocks differed, 2 were repaired$'
shows "one without a member that was away" 'v["verify"] = {"in_part": 1 << 30}' \
	'0 blocks differed, 0 were repaired; not all data of all members was compared'
elsewhere='{"ip": "10.0.0.4", "port": 7450}'
# A copy that is only taken down starts again at its next boot, and then it is the later one.
shows "started elsewhere, too" "v['elsewhere'] = $elsewhere" '^vol0 FAULT: .* .raftblk wipe /dev/vdb. here' \
	"^  The machine at 10\.0\.0\.4:7450 .* 'raftblk down vol0' and then 'raftblk wipe /dev/vdb' here"
shows "another member runs twice" "v['members'][1]['copy_at'] = $elsewhere" \
	"^  Node 2 runs .* at 10\.0\.0\.2:7450 and at 10\.0\.0\.4:7450.* 'raftblk wipe DEV'"
shows "entries lost" 'v["proof"] = 12' 'votes only for a member that surely has them'
shows "an older copy" 'v["proof"] = 1 << 62' 'is an older copy, or has lost writes: it lacks log entries' '!up to'

pooled='v.update(pool="tank", bare=True, encrypt=False); away = v["members"][1]'
plain='!member replace|raftblk (up|down|set|upgrade) vol0|wipe|/dev/raftblk0'
shows "a bare copy" "$pooled" '^vol0 OK' '^  no device here, 1 GiB in the pool tank, with a copy on ' "$plain"
shows "another copy is away" "$pooled; away.update(away=5000, connected_data=False, last_error=-111)" \
	"^vol0 DEGRADED: .* can stop the volume$" "^  Cause: away$" "^   Next: run 'raftblk up tank' on " \
	"^   Next: the pool replaces .*'raftblk status tank'" "$plain"
for fault in -5 -28 -117; do
	shows "a copy has stopped with $fault" "$pooled; v['fault'] = $fault" \
		"^vol0 FAULT: this member has stopped" "Next: .*'raftblk status tank'" "$plain"
done
shows "a copy has left" "$pooled; v['removed'] = True" 'the pool frees it by itself' "$plain"
user='v.update(pool="tank", path="", client_name="10.0.0.9", node_id=2000009, electing=0, owner=0)'
shows "no copy has answered" "$user; v.update(members=[], quorum=False, leader=0)" \
	'^vol0 ELECTING: no member has answered yet' 'in the pool tank, not from a copy here' '!NODE'
shows "a device beside a copy" "$user; v['members'][0]['machine'] = 9" 'beside a copy here'
shows "none has answered for long" "$user; v.update(members=[], quorum=False, leader=0, electing=60000)" \
	"^vol0 STOPPED: this machine reaches no majority" "Next: .*'raftblk status tank'"
shows "the machines of a volume's copies have other ids than its members" \
	"$user; v['members'] = [member(i) for i in (1, 2, 3)]
v['holders'] = [dict(id=i, machine=i + 3, flags=['old', 'new'], connected=True, good=True, leads=i == 1)
                for i in (1, 2, 3)]" '^vol0 OK: any one of' '!does not answer'

pool_json()
{
	"$O/userspace/toolunit" --pool json > "$TMP/catalog" && python3 - "$TMP" <<'PY'
import json, sys
status, catalog = (json.load(open(f"{sys.argv[1]}/{name}")) for name in ("status.json", "catalog"))
assert catalog["replace_after"] is None and catalog["machines"][2]["away"], catalog
assert [(v["state"], v["good_copies"], v["attached"]) for v in catalog["volumes"]] == \
    [("degraded", 2, [2]), ("deleted", 0, [])], catalog
assert catalog["default_copies"] == 3 and [r["copies"] for r in catalog["room"]] == [1, 2, 3], catalog
assert [v["has_majority"] for v in catalog["volumes"]] == [True, False], catalog
status["volumes"][0]["catalog"] = catalog
json.dump(status, open(f"{sys.argv[1]}/pool.json", "w"))
PY
}
check "the catalog of a pool as JSON" pool_json
check "it fits the schema" "$TOP/tests/tool/check-json" "$TOP/userspace/dist/status.schema.json" \
	"$TMP/pool.json"

# The leader calls both copies of a shard good.  The second one is on this machine.
for pair in works:good missing:lost stopped:lost older:lost unknown:good; do
	check "in a census, this machine's copy (${pair%:*}) is ${pair#*:}" \
		test "$("$O/userspace/census" "${pair%:*}")" = "good ${pair#*:}"
done
end
