# SPDX-License-Identifier: GPL-2.0
from google.protobuf.message import Message

class Timestamp(Message):
    def __init__(self, *, seconds: int) -> None: ...
