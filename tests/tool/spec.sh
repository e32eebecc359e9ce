#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# The generated files match the netlink specification.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

check "generated files agree with the specification" "$TOP/userspace/gen/specgen" --check

# A check that cannot fail proves nothing, so plant differences in a copy.
copy()
{
	rm -rf "$TMP/copy"
	mkdir -p "$TMP/copy/kernel/linux/control" "$TMP"/copy/userspace/{module,dist} "$TMP/copy/Documentation"
	cp -r "$TOP/userspace/gen" "$TMP/copy/userspace/"
	cp "$TOP"/userspace/module/spec_gen.[ch] "$TMP/copy/userspace/module/"
	cp "$TOP/userspace/dist/status.schema.json" "$TMP/copy/userspace/dist/"
	cp -r "$TOP/kernel/uapi" "$TMP/copy/kernel/"
	cp "$TOP"/kernel/linux/control/netlink_gen.[ch] "$TMP/copy/kernel/linux/control/"
	cp -r "$TOP/Documentation/netlink" "$TMP/copy/Documentation/"
}

planted()	# planted NAME PATTERN SED FILE
{
	copy
	sed -i "$3" "$TMP/copy/$4"
	if "$TMP/copy/userspace/gen/specgen" --check > "$TMP/out" 2>&1; then
		result 1 "$1"
	else
		grep -qE -e "$2" "$TMP/out"
		result $? "$1"
	fi
}

planted "a command without its privilege is found" netlink_gen.c \
	'0,/GENL_ADMIN_PERM/s//0/' kernel/linux/control/netlink_gen.c
planted "a changed attribute number is found" uapi/raftblk.h \
	'/RAFTBLK_A_VOLUME_PATH = /d' kernel/uapi/raftblk.h
planted "a changed length in the specification is found" netlink_gen.c \
	's/max-len: 31/max-len: 30/' Documentation/netlink/raftblk.yaml
planted "a rule the generator does not know is refused" 'unknown key' \
	's/exact-len: 32/exact-lenght: 32/' Documentation/netlink/raftblk.yaml
planted "a file that is missing is found" spec_gen.c \
	'd' userspace/module/spec_gen.c
for item in 'attribute volume.block-size' 'operation get' 'entry role.candidate'; do
	line="/name: ${item##*[ .]}\$/"
	planted "$item without a number is refused" "$item: no value" \
		"$line{n;d}" Documentation/netlink/raftblk.yaml
	planted "$item with the number of another is refused" "$item: value 1 is taken" \
		"$line{n;s/value: .*/value: 1/}" Documentation/netlink/raftblk.yaml
done
planted "a flag beyond 32 bits is refused" 'not a number from 0 to 31' \
	'/name: stays$/{n;s/value: .*/value: 32/}' Documentation/netlink/raftblk.yaml

reversed()
{
	copy
	python3 - "$TMP/copy/Documentation/netlink/raftblk.yaml" <<'PY' || return
import sys, yaml
spec = yaml.safe_load(open(sys.argv[1]))
for items in [spec["operations"]["list"], *(s["attributes"] for s in spec["attribute-sets"]),
              *(d.get("entries", []) for d in spec["definitions"])]:
    items.reverse()
with open(sys.argv[1], "w") as f:
    yaml.safe_dump(spec, f)
PY
	"$TMP/copy/userspace/gen/specgen" --check
}
check "the order in the specification changes no number" reversed

check "the schema allows fields to be added" \
	test "$(grep -c additionalProperties "$TOP/userspace/dist/status.schema.json")" = 0
refused "but the tests notice a field that it does not name" 1 'new is not in the schema' \
	"$TOP/tests/tool/check-json" "$TOP/userspace/dist/status.schema.json" \
	<(echo '{"volumes": [], "new": 1}')
check "the schema is JSON" python3 -m json.tool "$TOP/userspace/dist/status.schema.json" /dev/null
references()
{
	python3 - "$TOP/userspace/dist/status.schema.json" <<'PY'
import json, re, sys
text = open(sys.argv[1]).read()
used = set(re.findall(r'"\$ref": "(.*)"', text))
odd = used ^ {f"#/$defs/{name}" for name in json.loads(text)["$defs"]}
sys.exit(f"not defined, or not used: {odd}" if odd else 0)
PY
}
check "every reference leads to a definition, and each of these is used" references
documented()
{
	python3 - "$TOP" <<'PY'
import json, sys
top = sys.argv[1]
schema = json.load(open(f"{top}/userspace/dist/status.schema.json"))
counters = ("stats", "latency")     # described as a whole
missing = [f"{name}.{key}" for name, part in schema["$defs"].items()
           for key, field in part["properties"].items()
           if not field.keys() & {"description", "$ref"} and name not in counters]
sys.exit(f"the schema does not describe: {missing}" if missing else 0)
PY
}
check "every field is documented" documented
end
