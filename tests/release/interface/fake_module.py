# SPDX-License-Identifier: GPL-2.0
"""Runs the real tool, and answers in the place of the module."""

import errno
import os
import socket
import struct
import subprocess
import threading
from pathlib import Path

from netlink import Item, Spec, attribute
from tree import HERE, Broken, output

NLMSG_ERROR, NLMSG_DONE, GENL_ID_CTRL, NLM_F_DUMP, CTRL_ATTR_FAMILY_ID = 2, 3, 16, 0x300, 1
FAMILY = 99


def message(kind: int, seq: int, payload: bytes) -> bytes:
    return struct.pack('IHHII', 16 + len(payload), kind, 0, seq, 0) + payload


class FakeModule:
    """It has a member of vol0, with all its attributes.  Change `volume` and `events` at will."""

    def __init__(self, tree: Path, tmp: Path) -> None:
        self.spec = Spec(tree)
        self.tmp = tmp
        self.tool = tree / 'build/userspace/raftblk'
        self.volume = self.spec.example('volume', self.spec.ops['get']['do']['reply']['attributes'])
        # These would make it a client, a volume with shards, or a part of a pool.
        for name in ('client-name', 'holder', 'shards', 'copies', 'shard', 'pool', 'is-pool',
                     'bare'):
            self.volume.pop(name, None)
        self.volume['as-of'] = 1 << 62      # the tool asks again if the state is old
        self.volume['verify']['running'] = 0
        self.events: list[Item] = [{**self.spec.example('event'), 'type': kind['value']}
                                   for kind in self.spec.enums['event-kind'].values()]
        output('gcc', '-shared', '-fPIC', '-o', tmp / 'fake.so', HERE / 'fake_module.c')

    def run(self, *words: str | Path) -> subprocess.CompletedProcess[str]:
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        env = {**os.environ, 'LD_PRELOAD': str(self.tmp / 'fake.so'), 'RAFTBLK_ALLOW_FILE': '1',
               'FAKE_MODULE_FD': str(theirs.fileno())}
        threading.Thread(target=self.serve, args=(ours,), daemon=True).start()
        with theirs:
            return subprocess.run((self.tool, *words), env=env, pass_fds=[theirs.fileno()],
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                  timeout=120, check=False)

    def printed(self, *words: str | Path) -> str:
        """Whatever the exit code, for it may tell a state."""
        done = self.run(*words)
        if done.returncode < 0 or not done.stdout:
            raise Broken(f'raftblk {" ".join(map(str, words))}: exit code {done.returncode}\n'
                         f'{done.stderr}')
        return done.stdout

    def serve(self, sock: socket.socket) -> None:
        with sock:
            while len(request := sock.recv(65536)) > 1:
                sock.send(self.answer(request))
            for event in self.events if request else []:
                sock.send(message(FAMILY, 0, bytes(4) + self.spec.encode('event', event)))

    def answer(self, request: bytes) -> bytes:
        _, family, flags, seq, _, command = struct.unpack_from('IHHIIB', request)
        reply, error = b'', 0
        if family == GENL_ID_CTRL:
            reply = message(family, seq, bytes(4) +
                            attribute(CTRL_ATTR_FAMILY_ID, struct.pack('H', FAMILY)))
        elif flags & NLM_F_DUMP:    # no name is taken, so create goes on
            return message(NLMSG_DONE, seq, bytes(4))
        elif command == self.spec.ops['get']['value']:
            reply = message(family, seq, bytes(4) + self.spec.encode('volume', self.volume))
        elif command != self.spec.ops['verify']['value']:
            error = -errno.EROFS
        return reply + message(NLMSG_ERROR, seq, struct.pack('i', error) + request[:16])
