#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Which node a name means, with an /etc/hosts and a host name of the test's own.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"

OWN=(unshare --user --map-root-user --mount --uts)
if [ "${1:-}" != inside ] && "${OWN[@]}" true 2> /dev/null; then
	rm -r "$TMP"
	exec "${OWN[@]}" bash "$0" inside
fi
printf '%b\n' '\xef\xbb\xbf10.0.0.2 n2 db' '# 10.0.0.3 wrong' '127.0.1.1 n1.example.org n1' \
	'10.0.0.3\tn3.example.org n3 db # third' '10.0.0.3 second' '10.0.0.3 n2' '192.168.0.3 n3 front' \
	'fd00:0::4 n4\r' 10.0.0.5 '10.0.0.1 n1-san' '10.0.1.1 web1.example.org web1 ' \
	'10.0.0.7 n7.example.org app' > "$TMP/hosts"
if [ "${1:-}" != inside ] || ! mount --bind "$TMP/hosts" /etc/hosts || ! hostname n1; then
	skip "all" "it cannot have its own /etc/hosts"
	end
	exit
fi

member() { printf '{"id":%s,"address":{"ip":"%s","port":%s},"self":%s}' "$1" "$2" "${3:-7450}" "${4:-false}"; }
client() { printf '{"id":%s,"name":"%s"}' "$@"; }
cat > "$TMP/volume" <<END
{"name":"vol0","members":[$(member 1 10.0.0.1 7450 true),$(member 2 10.0.0.2),$(member 3 10.0.0.3),
$(member 4 fd00::4),$(member 5 10.0.0.5),$(member 6 10.0.0.5 7451),$(member 7 10.0.0.7)],
"clients":[$(client 11 web1),$(client 12 mail),$(client 13 Mail),$(client 14 app),$(client 15 front)]}
END

MEMBER=1 CLIENT=2 ANY=3
node() { "$O/userspace/toolunit" --node "$TMP/volume" "$@"; }
means()		# means KINDS 'ID SHOWN' NAME...
{
	for name in "${@:3}"; do
		check "$name is node $2" test "$(node "$1" "$name" 2>&1)" = "$2"
	done
}

means $MEMBER "1 n1-san" n1 n1.example.org
means $MEMBER "2 n2" 2 n2 10.0.0.2:7450 n2:7450 ::ffff:10.0.0.2
means $MEMBER "3 n3" N3.example.org second 192.168.0.3
means $MEMBER "4 n4" '[fd00::4]:7450' fd00:0:0::4
means $MEMBER "5 10.0.0.5:7450" 5 10.0.0.5:7450
means $MEMBER "6 10.0.0.5:7451" 10.0.0.5:7451
means $MEMBER "7 app" app
means $ANY "11 client web1" WEB1 web1.example.org
means $ANY "13 client Mail" Mail
means $ANY "15 client front" front
means $CLIENT "14 client app" app
for name in wrong third n2:7451 n2:x n2.example.org; do
	refused "nobody is $name" 1 "no member is called $name in /etc/hosts.* n3 .3.," node $ANY $name
done
refused "a name of two machines" 1 "node id: 2, 3$" node $MEMBER db
refused "two members on one machine" 1 "node id: 5, 6$" node $MEMBER 10.0.0.5
refused "two clients" 1 "node id: 12, 13$" node $CLIENT MAIL
refused "a member and a client" 1 "node id: 7, 14$" node $ANY app
refused "a client is no member" 1 "web1 is a client" node $MEMBER web1
refused "a member is no client" 1 "n2 is a member" node $CLIENT n2

# A volume of a pool numbers its copies by itself.
sed -i 's/"name":"vol0"/&,"pool":"tank"/' "$TMP/volume"
refused "in a pool, addresses are listed" 1 "these: n1-san .10.0.0.1:7450., n2 .10.0.0.2:7450.," node $MEMBER wrong
refused "also for a name of two machines" 1 "address: 10.0.0.2:7450, 10.0.0.3:7450$" node $MEMBER db

# The machines of a pool report their host names.  /etc/hosts has only the fourth one, as n2.
mount -t tmpfs none /run || exit
cat > "$TMP/volume" <<END
{"name":"tank","is_pool":true,"members":[$(member 1 10.9.0.1 7450 true),$(member 2 10.9.0.2),
$(member 3 10.9.0.3),$(member 4 10.0.0.2),$(member 5 10.9.0.3 7451)],"clients":[$(client 11 mail)]}
END
report() { hostname "$1" && "$O/userspace/toolunit" --learn "$TMP/volume" "$@"; }
report ada bob cy dan cy
means $ANY "2 bob" 2 BOB bob:7450 10.9.0.2
means $ANY "4 n2" dan
means $ANY "5 cy:7451" cy:7451
refused "a machine that has joined again" 1 "node id: 3, 5$" node $ANY cy
report ada Cy cy dan eve
refused "equal host names" 1 "node id: 2, 3$" node $ANY cy
means $ANY "2 10.9.0.2" 2
means $ANY "3 10.9.0.3:7450" 3
report ada "" cy
refused "also if one profile gets lost" 1 "node id: 2, 3$" node $ANY cy
report ada ada
refused "also if one is this machine" 1 "node id: 1, 2$" node $ANY ada
means $ANY "1 10.9.0.1" 1
report ada db
refused "a host name that is another machine's alias" 1 "node id: 2, 4$" node $ANY db
for odd in n2 mail 3 10.9.0.1 any --yes '(none)' 'a b' a:1 a,b $'a\e[2J' "$(printf 'a%063d' 0)"; do
	report ada "$odd"
	check "the host name ${odd@Q} is not shown" test "$(node $ANY 2)" = "2 10.9.0.2"
	check "nor taken" test "$(node $ANY "$odd" 2>&1)" != "2 10.9.0.2"
done
report localhost localhost
refused "nobody is localhost" 1 "no member is called" node $ANY localhost

report ada bob
echo '{"name":"db","pool":"tank","members":[{"id":1,"machine":2,"address":{"ip":"10.9.0.2","port":7450}},
{"id":2,"machine":1,"address":{"ip":"10.9.9.9","port":7450}}]}' > "$TMP/volume"
means $ANY "1 bob" bob 1
means $ANY "2000002 bob" 2000002
refused "a name does not pass to another address" 1 "no member is called" node $ANY ada
end
