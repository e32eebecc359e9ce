# SPDX-License-Identifier: GPL-2.0
"""One call at a time for each volume.  Others do not wait, because the first one may hang."""

import contextlib
import threading
from collections.abc import Iterator

from errors import Code, Refusal

_guard = threading.Lock()
_taken: set[str] = set()


@contextlib.contextmanager
def turn(subject: object) -> Iterator[None]:
    with _guard:
        if str(subject) in _taken:
            raise Refusal(Code.ABORTED, f'another call for {subject} is under way')
        _taken.add(str(subject))
    try:
        yield
    finally:
        with _guard:
            _taken.remove(str(subject))
