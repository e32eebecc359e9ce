#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Backups between releases: the scripts and tools of older ones, and the files of later ones.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

cd "$TMP" || exit 1
ln -s "$O/userspace" today
OLD_TOOL=$RAFTBLK

fresh()
{
	rm -rf dev model dir ./*.note && truncate -s 70M dev && mkdir dir &&
		"$OLD_TOOL" create vol0 dev --addr 127.0.0.1 --no-up --log-size 4M --extent-size 1M \
			--size 16M --large-writes twice > /dev/null
}
backup() { "${BY:-today}/mkbackup" backup dev dir "$@"; }
day() { today/mkbackup write dev model $(($1 * 2048)) 128 "$1" && backup "${@:2}" &> said; }
reset() { rm -rf dir && cp -a good dir && chmod u+w dir/*; }
restores() { rm -f raw && "${BY:-today}/chains" restore "${1:-dir}" raw && cmp raw model; }
says() { grep -qE -e "$1" out err; result $? "it says: $1"; }
states() { "$RAFTBLK" backups dir --check --json 2> /dev/null | sed -n 's/.*"state": *"\(.*\)".*/\1/p' | xargs; }
are() { states && [ "$(states)" = "$*" ]; }

# The lines of the manuals, for the file $1
line_03()
{
	truncate -s 0 raw && truncate -s 16M raw && (cd dir && sha256sum -c -- *.sha256) > /dev/null &&
		qemu-img convert -n -O raw "dir/$1" raw && cmp raw model
}
line_04()
{
	truncate -s 0 raw && truncate -s 16M raw &&
		(cd dir && test -s "$1.sha256" && sha256sum --strict -c -- *.sha256 > /dev/null &&
			qemu-img convert -n -f qcow2 -O raw "$1" ../raw)
}
both_lines() { line_03 "$1" && line_04 "$1" && cmp raw model; }

fresh && day 7 && day 8 && day 9 && mv dir foreign
fresh && day 1 && day 2 && day 3 && cp -a dir good

# ---- scripts ----

alone()
{
	rm -rf alone && mkdir alone && cp "dir/$1"* alone &&
		(cd alone && sha256sum --strict -c -- *.sha256) &&
		cmp <(cut -d ' ' -f 1 "dir/$1.sha256") <(sha256sum < "dir/$1" | cut -c -64)
}
for file in 000{1,2,3}.qcow2; do
	check "a script of 0.3 checks $file alone, and reads its sum" alone "$file"
done
check "the lines of 0.3 and 0.4 restore" both_lines 0003.qcow2
for files in 000{1,2,3}.{'qcow2*','*'}; do
	reset && compgen -G "foreign/$files" | xargs cp -ft dir
	refused "the line of 0.4 finds $files of another chain" 1 "did NOT match" line_04 0003.qcow2
done
reset && cp -f foreign/0003.qcow2* dir
refused "a backup refuses that chain" 1 "another chain" backup
refused "and leaves the links that show it" 1 "did NOT match" line_04 0003.qcow2

reset && backup full > /dev/null && rm dir/000[123].qcow2* && touch dir/{1,my,0000}.links.sha256
check "a script has deleted a chain, but not its links" backup
says "0002.links.sha256: deleted"
check "other files stay" rm dir/{1,my,0000}.links.sha256
check "the lines work again" both_lines 0005.qcow2
reset && rm dir/0003.qcow2 && backup full &> /dev/null
check "a full backup takes the number of a lost one" both_lines 0003.qcow2

# ---- sums that somebody has saved again ----

resaved()	# resaved NAME SED-SCRIPT
{
	reset && sed -i -E "$2" dir/*.sha256
	check "sums with $1" restores
	check "sums with $1: the chain goes on" eval "backup | grep 'changes since' && restores"
	cp -f foreign/0001.qcow2.sha256 dir
	refused "sums with $1: a sum of another chain" 1 "does not fit" backup
}
resaved CRLF 's/$/\r/'
resaved "a byte order mark" '1s/^/\xef\xbb\xbf/'
resaved "comments" '1s/.*/# checked\n&\n\n# again/'
resaved "further lines" "\$s/\$/\\nblake3 1234\\n$(printf %064d 0)  0001.index/"
resaved "capitals and a star" 's/^(\w+)  /\U\1 */'
resaved "tags" 's/^(\w+)  (.*)/SHA256 (.\/\2) = \1/'

# ---- files of a later release ----

extend()	# extend FILE TYPE PYTHON-BYTES [first]: add an extension to the header, and mend the sums
{
	python3 - "dir/$1" "${@:2}" <<-'END' || return
	import struct, sys
	data = eval(sys.argv[3])
	with open(sys.argv[1], 'r+b') as file:
	    head, at = bytearray(file.read(65536)), 104
	    while len(sys.argv) < 5 and any(head[at:at + 4]):
	        at += 8 + (struct.unpack_from('>I', head, at + 4)[0] + 7 & ~7)
	    new = sys.argv[2].encode() + struct.pack('>I', len(data)) + data + bytes(-len(data) % 8)
	    head[at:at] = new
	    backing, = struct.unpack_from('>Q', head, 8)
	    struct.pack_into('>Q', head, 8, backing and backing + len(new))
	    file.seek(0)
	    file.write(head[:65536])
	END
	(cd dir && sha256sum "$1" > "$1.sha256" && rm -f -- *.links.sha256)
}
needs() { extend "$1" rbnd "struct.pack('<Q16s', 1 << 40, b'0.9')" "${@:2}"; }

reset && extend 0001.qcow2 abcd 'bytes(16)' first && extend 0002.qcow2 efgh 'b"x" * 60001' &&
	extend 0003.qcow2 rbnd 'bytes(24)'
check "unknown extensions: qemu-img takes them" qemu-img check -q dir/0003.qcow2
check "they are skipped" are good good good
check "the chain restores" restores
check "and goes on" eval "backup | grep 'changes since 0003'"

LATER="0002.qcow2 needs a later release of raftblk \(0.9\)"
for place in "" first; do
	reset && needs 0002.qcow2 $place
	check "a file of a later release${place:+, which says so first}" are good unsupported unsupported
done
# Nothing else in its header has to be as today.
printf '\4' | dd of=dir/0002.qcow2 bs=1 seek=7 conv=notrunc status=none
printf 'grown' | dd of=dir/0002.qcow2 bs=1 seek=150 conv=notrunc status=none
rm -rf before && cp -a dir before
"$RAFTBLK" backups dir --check > out 2> err
result $(($? != 1)) "the list fails"
says "$LATER"
says "2 of 3 backups in dir need a later release"
check "it speaks of no damage" test -z "$(cat out err | grep -i 'damage\|broken')"
refused "a restore names the release" 1 "$LATER.*Upgrade" restores
refused "its cause" 1 '"cause":"unsupported"' "$RAFTBLK" restore dir tank/db --json
refused "no backup builds on it" 1 "$LATER.*Upgrade" backup
TIME=1000 EVERY=60 refused "the timer does not abandon it" 1 "$LATER" backup
check "nothing has changed" diff -r before dir
check "--full begins a new chain" backup full
check "--keep" today/chains prune dir 0004.qcow2 1
says "leaves .* alone, because $LATER"
check "deletes none of its files" eval "rm dir/0004.* && diff -r before dir"
reset && backup full > /dev/null && backup > /dev/null && backup full > /dev/null && needs 0004.qcow2
check "nor a file that builds on one" \
	eval "today/chains prune dir 0006.qcow2 1 && ls dir/000{4,5}.qcow2{,.sha256}"

# ---- chains that the tools of older releases share ----

end_if_short
# Link the release's own helpers with the objects of its tool.
release()	# release FOLDER COMMIT
{
	local tool objects helper flags
	tool=$(PYTHONPATH=$TOP/tests/vm python3 -B -c \
		"from rblab.release import build_tool; print(build_tool('$2'))") || return
	mapfile -t objects < <(find "${tool%/*}/build/userspace" -name '*.o' ! -name main.o)
	read -ra flags < <(pkg-config --cflags --libs libmnl json-c blkid libgcrypt libsystemd)
	mkdir "$1" && ln -s "$tool" "$1/raftblk" || return
	for helper in "${@:3}"; do
		git -C "$TOP" show "$2:tests/tool/$helper.c" |
			cc -D_GNU_SOURCE -iquote "${tool%/*}/tests/vm" -o "$1/$helper" -x c - -x none \
				"${objects[@]}" "${flags[@]}" || return
	done
}
check "the tool of 0.3 is built" release 0.3 81531be7 mkbackup
check "the tool of 0.4 is built" release 0.4 e34242eb mkbackup chains
OLD_TOOL=0.3/raftblk

written_by()
{
	local n=0
	fresh || return
	for by; do
		BY=$by day $((++n)) || return
	done
	grep "000$n.qcow2.*changes since" said && both_lines "000$n.qcow2" &&
		0.4/raftblk backups dir --check && "$RAFTBLK" backups dir --check &&
		restores dir && BY=0.4 restores dir
}
for order in "0.3 0.3 today" "0.4 0.4 0.4" "today today 0.3 0.4" "0.3 0.4 today 0.4 today"; do
	read -ra words <<< "$order"
	check "a chain by $order" written_by "${words[@]}"
done
rm -rf good && cp -a dir good
for n in 1 2 3 4 5; do
	reset && cp -f "foreign/000$((n < 3 ? n : 3)).qcow2" "dir/000$n.qcow2" &&
		(cd dir && sha256sum "000$n.qcow2" > "000$n.qcow2.sha256")
	refused "the line of 0.4 finds a foreign file $n in it" 1 "did NOT match" line_04 0005.qcow2
done
reset && sed -i 's/$/\r/' dir/*.sha256
check "it restores with CRLF" restores
reset && SNAPSHOT=a-name-that-has-31-characters-x day 6
check "0.4 reads today's backup of a snapshot" eval "0.4/raftblk backups dir --check | grep vol0@a-name"

reset && rm dir/0005.qcow2 && BY=0.4 day 7
check "0.4 takes the number of a lost file, and leaves its links" restores
check "the next backup removes them" eval "day 7 && both_lines 0006.qcow2"
reset && day 7 full && 0.4/chains prune dir 0006.qcow2 1 2> /dev/null
check "--keep of 0.4 leaves links" eval "restores && ! test -e dir/0003.qcow2"
check "the next backup removes them too" eval "day 7 && both_lines 0007.qcow2"
reset && needs 0005.qcow2 first && BY=0.4 backup full > /dev/null
check "0.4 prunes no file of a later release" \
	eval "0.4/chains prune dir 0006.qcow2 1 && ls dir/000{1,5}.qcow2"
BY=0.4 refused "and does not restore it" 1 "0005.qcow2" restores dir/0005.qcow2

end
