#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# Status says what states.txt records, for each kind of volume in each kind of trouble.
# REWRITE=1 writes that file anew.  Exit codes, JSON and the first line may change only where they
# were wrong, so read the difference.
# shellcheck source=tests/tool/lib.sh
. "$(dirname "$0")/lib.sh"
RECORD=$TOP/tests/tool/states.txt

said()
{
	echo "# SPDX-License-Identifier: GPL-2.0"
	TEST_HOST=n1 python3 "$TOP/tests/tool/states.py" "$O/userspace/toolunit" "$TMP/answers"
}

said > "$TMP/said"
result $? "status speaks of each state"
[ -z "${REWRITE:-}" ] || cp "$TMP/said" "$RECORD"
check "it says what is on record" diff -u -F '^==' "$RECORD" "$TMP/said"
end
