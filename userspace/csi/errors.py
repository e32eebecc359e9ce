# SPDX-License-Identifier: GPL-2.0
"""How a call fails."""

import contextlib
import enum
from collections.abc import Iterator


class Code(enum.Enum):
    """The codes of gRPC that the driver uses.

    After ABORTED and UNAVAILABLE, Kubernetes assumes that the call has done a part of its work, and
    finishes or undoes that later.  After any other code, the provisioner and the kubelet assume
    that nothing is left.  The snapshotter and the resizer also try again after RESOURCE_EXHAUSTED.
    """

    INVALID_ARGUMENT = 3
    NOT_FOUND = 5
    ALREADY_EXISTS = 6
    RESOURCE_EXHAUSTED = 8
    FAILED_PRECONDITION = 9
    ABORTED = 10
    OUT_OF_RANGE = 11
    UNAVAILABLE = 14


class Refusal(Exception):
    """Users read its message in the events of their claim or pod."""

    def __init__(self, code: Code, message: str) -> None:
        super().__init__(message)
        self.code = code


def invalid(message: str) -> Refusal:
    return Refusal(Code.INVALID_ARGUMENT, message)


@contextlib.contextmanager
def unfinished() -> Iterator[None]:
    """Something exists already.  Kubernetes must not forget it, whatever fails in here."""
    try:
        yield
    except Refusal as refusal:
        refusal.code = Code.UNAVAILABLE
        raise
