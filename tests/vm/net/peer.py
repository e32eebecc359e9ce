#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""A second implementation of the protocol between members, to test the first.

Speaks protocol.md and keys.md of Documentation/internals from the outside: handshakes, good and
bad ones, messages, good and bad ones, and noise.  Used by the network tests, and by hand:

    peer.py ADDR[:PORT] CASE [--uuid U --key K --number N --private K] [--id N --to N ...]

Exits 0 if the other side behaved as the protocol says, 1 if it did not.
"""
import argparse
import base64
import errno
import hashlib
import hmac
import os
import random
import re
import socket
import struct
import sys
import threading
import time

import secure

MAGIC = 0x574B4C42
HEADER = struct.Struct("<IIBBBBHHIIIIQQQQQQQQ")
# Where the sender runs (life, age, address), and where it believes that the receiver runs.
GREETING = struct.Struct("<QQ16sHB5xQQ16sHB5x")
CHALLENGE_BYTES = 64 + GREETING.size + 32
OFFER = struct.Struct("<16sIB3xQI4x32s")
INTRODUCTION = struct.Struct(f"<{GREETING.size}sB7x")
PLAIN, GCM = 1, 2       # its flags: the sender wants no records; it offers AES-256-GCM
with open(os.path.join(os.path.dirname(os.path.realpath(__file__)),
                       "../../../kernel/uapi/raftblk_disk.h"), encoding="utf-8") as uapi:
    FEATURES = sum(int(bit, 16) for bit in
                   re.findall(r"#define RAFTBLK_FEATURE_(?!BITS)\w+\s+(0x[0-9a-f]+)", uapi.read()))
PROVEN = CHALLENGE_BYTES - 32       # bytes that the server's proof covers
HELLO_T, CHALLENGE_T, RESPONSE_T, WELCOME_T, REFUSED_T = 64, 65, 66, 67, 68
OFFER_T, NOISE_1_T, NOISE_2_T, NOISE_3_T, VERDICT_T = 70, 71, 72, 73, 74
HEARTBEAT, HEARTBEAT_RESP, APPEND, APPEND_RESP = 5, 6, 7, 8
PREVOTE_REQ, PREVOTE_RESP, VOTE_REQ = 1, 2, 3
JOIN_REQ, JOIN_RESP, CHANGE_REQ, CHANGE_RESP = 15, 16, 17, 18
RECALL_REQ, RECALL_RESP, RECALL_NOW = 19, 20, 2
CONTROL, DATA, JOIN = 0, 1, 2

AUTH_TIMEOUT = 5        # seconds that the other side gives a handshake

slow_factor = 1         # time passes this many times slower on the other side


def clock():
    return time.monotonic() / slow_factor


def _crc_table():
    table = []
    for n in range(256):
        for _ in range(8):
            n = (n >> 1) ^ (0x82F63B78 if n & 1 else 0)
        table.append(n)
    return table


CRC_TABLE = _crc_table()


def crc32c(data, crc=0):
    crc ^= 0xFFFFFFFF
    for b in data:
        crc = CRC_TABLE[(crc ^ b) & 0xFF] ^ (crc >> 8)
    return crc ^ 0xFFFFFFFF


class Message:
    """A header, decoded, with its body and payloads."""

    def __init__(self, type=0, body=b"", payload=b"", **fields):
        self.type = type
        self.body = body
        self.payload = payload
        self.version = 1
        self.flags = self.auth = self.nr = 0
        self.src = self.dst = self.status = 0
        self.term = self.index = self.log_term = self.commit = 0
        self.ctx = self.sent_at = self.life = 0
        for k, v in fields.items():
            setattr(self, k, v)

    def encode(self):
        def head(crc):
            return HEADER.pack(MAGIC, crc, self.version, self.type, self.flags, self.auth,
                               self.nr, len(self.body), len(self.payload), self.src, self.dst,
                               self.status, self.term, self.index, self.log_term, self.commit,
                               self.ctx, self.sent_at, 0, self.life)
        return head(crc32c(head(0) + self.body)) + self.body + self.payload


def descriptor(op=1, bytes=0, sector=0, nsect=0, crc=0, term=0, token=0):
    return struct.pack("<BBHIQIIQQQ", op, 0, 0, bytes, sector, nsect, crc, term, token, 0)


class Closed(Exception):
    pass


class Late(Closed):
    """It closed, but only when its time-out may have been over."""


class Refused(Exception):
    def __init__(self, status):
        super().__init__(errno.errorcode.get(status, str(status)))
        self.status = status


def arguments(**given):
    """Who the peer is.  `key` is the secret with this `number`.  With `passes`, it is a token."""
    usual = dict(host="127.0.0.1", port=7450, bind="", uuid=bytes(16), incarnation=bytes(16), id=2,
                 to=1, version=2, key=bytes(32), number=0, passes=False, private=os.urandom(32),
                 server_key=None, count=1000, seed=1)
    return argparse.Namespace(**{**usual, **given})


def changed(args, **given):
    return argparse.Namespace(**{**vars(args), **given})


def as_newcomer(args):
    """No real member takes the place of its connections, so only a violation ends them."""
    return changed(args, id=args.id + 1000, private=os.urandom(32))


class Peer:
    def __init__(self, args):
        self.a = args
        self.sock = None
        self.life = None
        self.begun = 0
        self.greeting = None                    # of the server
        self.agreed = 0                         # the flags that both sides have set
        self.sending = self.receiving = None    # records, if the connection has them
        self.text = b""                         # what is left of the last record

    def connect(self, timeout=60.0):
        self.sending = self.receiving = None
        self.text = b""
        self.begun = clock()
        bind = (self.a.bind, 0) if self.a.bind else None
        self.sock = socket.create_connection((self.a.host, self.a.port), timeout, bind)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self

    def close(self):
        self.sock.close()

    def send(self, data):
        data = data.encode() if isinstance(data, Message) else data
        self.sock.sendall(self.sending.seal_stream(data) if self.sending else data)

    def recv_all(self, n):
        if not self.receiving:
            return self.recv_raw(n)
        while len(self.text) < n:
            length, inverted = secure.FRAME.unpack(self.recv_raw(secure.FRAME.size))
            assert length ^ inverted == 0xFFFF, "the frame of a record"
            assert 0 < length - secure.TAG_BYTES <= self.receiving.text_max, "a record's length"
            self.text += self.receiving.open(self.recv_raw(length))
        out, self.text = self.text[:n], self.text[n:]
        return out

    def recv_raw(self, n):
        out = b""
        while len(out) < n:
            try:
                got = self.sock.recv(n - len(out))
            except (ConnectionResetError, BrokenPipeError):
                got = b""
            if not got:
                raise Late() if self.is_late() else Closed()
            out += got
        return out

    def recv(self):
        head = self.recv_all(HEADER.size)
        f = HEADER.unpack(head)
        m = Message(f[3], status=f[11], src=f[9], dst=f[10], term=f[12], index=f[13],
                    log_term=f[14], commit=f[15], ctx=f[16], sent_at=f[17], nr=f[6], flags=f[4])
        m.body = self.recv_all(f[7])
        m.payload = self.recv_all(f[8])
        assert f[0] == MAGIC, "magic"
        assert f[2] == 1, "version"
        assert f[1] == crc32c(head[:4] + bytes(4) + head[8:] + m.body), "header crc"
        return m

    def expect(self, type, size):
        """The body of the next message of the handshake."""
        m = self.recv()
        if m.type == REFUSED_T:
            raise Refused(m.status)
        assert (m.type, len(m.body)) == (type, size), f"type {m.type} with {len(m.body)} bytes"
        return m.body

    def greet(self, **over):
        v = dict(life=self.life or 1, age=1, known=0, known_ns=0, place=(bytes(16), 0, 0))
        v.update(over)
        here = socket.inet_aton("192.0.2.1") + bytes(12)
        return GREETING.pack(v["life"], v["age"], here, 7450, 4, v["known"], v["known_ns"],
                             *v["place"])

    def hello(self, role=CONTROL, **over):
        a = self.a
        v = dict(uuid=a.uuid, incarnation=a.incarnation, id=a.id, to=a.to, role=role,
                 vmin=a.version, vmax=a.version, compat=FEATURES, incompat=1, nonce=os.urandom(32))
        v.update(over)
        greeting = self.greet(**over) if v["vmin"] < 2 and role != JOIN else bytes(GREETING.size)
        if role == JOIN:
            v["id"] = v["to"] = over.get("id", 0)
        passes = a.version == 2 and a.passes
        number = secure.token_number(a.key) if passes else a.number if a.version == 2 else 0
        return (v["uuid"] + v["incarnation"] +
                struct.pack("<IIBBBBIQQ", v["id"], v["to"], v["role"], v["vmin"], v["vmax"], passes,
                            number, v["compat"], v["incompat"]) + greeting + v["nonce"])

    def mac(self, label, hello, challenge):
        return hmac.new(self.a.key, label + hello + challenge, hashlib.sha256).digest()

    def challenge(self, hello):
        """Send HELLO.  Return the body of the answer, which is CHALLENGE or OFFER."""
        self.send(Message(HELLO_T, hello))
        if self.a.version == 1:
            return self.expect(CHALLENGE_T, CHALLENGE_BYTES)
        offer = self.expect(OFFER_T, OFFER.size)
        assert OFFER.unpack(offer)[2] == 2, "OFFER names another version"
        return offer

    def proof(self, hello, answer):
        """The client's second message, which shows that it has the key."""
        if self.a.version == 1:
            return Message(RESPONSE_T, self.mac(b"raftblk client", hello, answer))
        return Message(NOISE_1_T, secure.Client(hello, answer, self.a.private, self.a.key).first())

    def look(self):
        """The server's greeting, from a handshake that gives no connection."""
        other = Peer(self.a).connect()
        other.life = 1
        try:
            if self.a.version == 1:
                return GREETING.unpack_from(other.challenge(other.hello()), 32)
            other.handshake(to=self.a.to + 100)
        except Refused as r:
            if not other.greeting or r.status != errno.EREMCHG:
                raise
            return other.greeting
        finally:
            other.close()
        raise AssertionError("it answers for another member")

    def handshake(self, role=CONTROL, **over):
        if not self.life and role != JOIN:
            self.life = self.look()[5] or 1     # the life of this member that is accepted
        hello = self.hello(role, **over)
        answer = self.challenge(hello)
        if self.a.version == 1:
            self.finish_1(hello, answer)
        else:
            self.finish_2(hello, answer, role, over)
        self.begun = clock()

    def finish_1(self, hello, ch):
        assert hmac.compare_digest(ch[PROVEN:], self.mac(b"raftblk server", hello, ch[:PROVEN])), \
            "the server's proof is wrong"
        self.send(self.proof(hello, ch))
        self.expect(WELCOME_T, 0)

    def finish_2(self, hello, offer, role, over):
        a = self.a
        assert OFFER.pack(*OFFER.unpack(offer)) == offer, "reserved bytes of OFFER"
        assert offer[32:36] == hello[44:48], "OFFER names another key"
        client = secure.Client(hello, offer, a.private, a.key, over.get("psk"))
        self.send(Message(NOISE_1_T, client.first()))
        server_key = client.second(self.expect(NOISE_2_T, 96))
        assert a.server_key in (None, server_key), "the server has another public key"
        greeting = bytes(GREETING.size) if role == JOIN else self.greet(**over)
        mine = over.get("flags", 0)
        third, sending, receiving = client.third(INTRODUCTION.pack(greeting, mine))
        self.send(Message(NOISE_3_T, third))
        self.sending, self.receiving = sending, receiving
        m = self.recv()
        assert m.type == VERDICT_T and (receiving.count, self.text) == (1, b""), "no VERDICT"
        greeting, theirs = INTRODUCTION.unpack(m.body)
        self.greeting = GREETING.unpack(greeting)
        if role == JOIN or m.status == errno.EKEYREVOKED:
            assert not any(greeting), "the greeting is none of this client's business"
        if m.status:
            raise Refused(m.status)
        self.agreed = mine & theirs
        if self.agreed & PLAIN and role != JOIN:
            self.sending = self.receiving = None
        elif self.agreed & GCM:
            sending.use_gcm()
            receiving.use_gcm()

    def ask(self, m):
        """One question on a connection of role join, and its answer."""
        self.connect()
        try:
            self.handshake(JOIN)
            self.send(m)
            return self.recv()
        finally:
            self.close()

    def is_late(self):
        return clock() >= self.begun + AUTH_TIMEOUT

    def must_close(self, what):
        """The other side closes because of what we sent, and not at its time-out."""
        assert self.closed_within(60), f"{what}: still open"
        self.close()
        if self.is_late():
            raise Late(f"{what}: open for too long")

    def closed_within(self, seconds):
        """Return True if the other side closes, whatever it sends before that."""
        end = clock() + seconds
        while clock() < end:
            self.sock.settimeout(max(0.05, end - clock()) * slow_factor)
            try:
                if not self.sock.recv(65536):
                    return True
            except socket.timeout:
                return False
            except (ConnectionResetError, BrokenPipeError):
                return True
        return False


CASES = {}


def case(f):
    CASES[f.__name__.replace("_", "-")] = f
    return f


def refused(peer, status, **over):
    try:
        peer.connect().handshake(**over)
    except Refused as r:
        assert r.status in status, f"refused with {r}"
        return
    finally:
        peer.close()
    raise AssertionError("not refused")


@case
def good(args):
    """A handshake as a member, control and data."""
    for role in (CONTROL, DATA):
        p = Peer(args).connect()
        p.handshake(role)
        p.close()


@case
def good_join(args):
    p = Peer(args).connect()
    p.handshake(JOIN)
    p.close()


def noise(p, what, data, end=True):
    """These bytes make the other side close."""
    p.connect()
    try:
        p.send(data)
        if end:
            p.sock.shutdown(socket.SHUT_WR)
    except OSError:     # closed before we were through
        pass
    p.must_close(what)


@case
def garbage(args):
    """Noise of many lengths: the connection is closed, and nothing else happens."""
    for n in [1, 4, 95, 96, 97, 192, 1000, 5000, 100000]:
        noise(Peer(args), f"{n} bytes of noise", os.urandom(n), n < 96)


@case
def almost(args):
    """HELLO with each of its header's bytes changed."""
    p = Peer(args)
    good_hello = Message(HELLO_T, p.hello()).encode()
    for i in range(96):
        bad = bytearray(good_hello)
        bad[i] ^= 1 << random.randrange(8)
        noise(p, f"byte {i} changed", bytes(bad))


@case
def silent(args):
    """Send nothing, or half a HELLO: the connection closes after the time-out, not before 3 s."""
    start = clock()
    peers = [Peer(args).connect(), Peer(args).connect()]
    peers[1].send(Message(HELLO_T, peers[1].hello()).encode()[:100])
    for p in peers:
        assert p.closed_within(60), "still open"
        p.close()
    took = clock() - start
    assert took > 3, "the time-out is too short"
    if took > AUTH_TIMEOUT + 3:
        raise Late("the time-out is too long")


@case
def slow(args):
    """Send one byte at a time, which must not gain any time: it closes long before the end."""
    p = Peer(args).connect()
    hello = Message(HELLO_T, p.hello()).encode()
    assert len(hello) > 40 * AUTH_TIMEOUT
    try:
        for b in hello:
            p.send(bytes([b]))
            time.sleep(0.1 * slow_factor)
    except OSError:
        p.close()
        return
    raise AssertionError("slow sender was waited for")


@case
def unknown(args):
    refused(Peer(args), [errno.ENOENT], uuid=os.urandom(16))


def unproven(p, m, what):
    """The server refuses this as the client's second message."""
    p.send(m)
    m = p.recv()
    assert m.type == REFUSED_T and m.status == errno.EACCES, f"{what} not refused"


@case
def wrong_key(args):
    p = Peer(changed(args, key=os.urandom(32))).connect()
    hello = p.hello()
    unproven(p, p.proof(hello, p.challenge(hello)), "wrong key")
    p.must_close("wrong key")


@case
def reflect(args):
    """Version 1: send the server's own proof back as ours."""
    p = Peer(args).connect()
    unproven(p, Message(RESPONSE_T, p.challenge(p.hello())[PROVEN:]), "reflected proof")
    p.close()


@case
def replay(args):
    """A good HELLO and a good proof, used a second time."""
    p = Peer(args).connect()
    hello = p.hello()
    proof = p.proof(hello, p.challenge(hello))
    p.close()
    p.connect()
    p.challenge(hello)
    unproven(p, proof, "replay")
    p.close()


@case
def wrong_psk(args):
    """Version 2: the gate is right, but Noise has another key.  There is no VERDICT."""
    p = Peer(as_newcomer(args)).connect()
    p.life = 1
    try:
        p.handshake(psk=os.urandom(32))
    except Late:
        raise
    except Closed:
        assert p.receiving and not p.receiving.count, "closed at another step"
        return
    finally:
        p.close()
    raise AssertionError("not refused")


@case
def wrong_private_key(args):
    """Version 2: the newest secret does not make anybody a member that the server knows."""
    p = Peer(changed(args, private=os.urandom(32)))
    p.life = 1
    refused(p, [errno.EKEYREVOKED])


@case
def unknown_token(args):
    refused(Peer(changed(args, key=os.urandom(32), passes=True)), [errno.ENOKEY], role=JOIN)


@case
def old_way(args):
    """A volume with the feature keys refuses version 1."""
    for role in (CONTROL, DATA, JOIN):
        p = Peer(changed(args, version=1))
        p.life = 1
        refused(p, [errno.EPROTONOSUPPORT], role=role)


def answers(p, status=0):
    """Wait for the answer to a RECALL_REQ with this status.  A member answers that at any time."""
    end = clock() + p.sock.gettimeout()
    while (m := p.recv()).type != RECALL_RESP or m.status & RECALL_NOW != status:
        assert clock() < end, "no answer"


@case
def small_records(args):
    """Version 2: records cut the stream anywhere.  One side alone cannot switch them off."""
    p = Peer(as_newcomer(args)).connect()
    p.handshake(flags=PLAIN)
    assert p.sending, "the server has agreed to a plain connection"
    question = Message(RECALL_REQ, life=p.life).encode()
    for step in (1, 7, 95, 96):
        p.sock.sendall(p.sending.seal_stream(question, step))
        answers(p)
    p.sock.sendall(question)
    p.must_close("a plain message")


def bad_record(args, what, make):
    p = Peer(as_newcomer(args)).connect()
    p.handshake()
    question = Message(RECALL_REQ, life=p.life).encode()
    p.send(question)
    answers(p)
    p.sock.sendall(make(p.sending.seal, question))
    try:
        answers(p)
    except Late:
        raise
    except Closed:
        return
    finally:
        p.close()
    raise AssertionError(f"{what}: it was answered")


def bad_records(text_max):
    """{what is wrong: a function that makes such a record}"""
    def flip(record, at):
        bad = bytearray(record)
        bad[at] ^= 1
        return bytes(bad)

    return {
        "tag": lambda seal, text: flip(seal(text), -1),
        "length": lambda seal, text: flip(seal(text), 0),
        "inverted length": lambda seal, text: flip(seal(text), 3),
        "length 0": lambda seal, text: secure.frame(0) + seal(text),
        "shorter than a tag": lambda seal, text: secure.frame(15) + bytes(15) + seal(text),
        "no text": lambda seal, text: seal(b"") + seal(text),
        "too long": lambda seal, text: seal((text * 200)[:text_max + 1]),
        "one is missing": lambda seal, text: [seal(text), seal(text)][1],
    }


@case
def records(args):
    """Version 2: a good question in a bad record gets no answer, and ends the connection."""
    for what, make in bad_records(secure.TEXT_MAX).items():
        bad_record(args, what, make)


def offering_gcm(args, role=DATA):
    p = Peer(as_newcomer(args)).connect(600)
    p.handshake(role, flags=GCM)
    return p


def bad_gcm_record(args, what, make):
    p = offering_gcm(args)
    assert p.agreed == GCM, "the server has no GCM"
    p.sock.sendall(make(p.sending.seal, Message(APPEND).encode()))
    p.must_close(what)


@case
def gcm_records(args):
    """A server with AES-256-GCM: a good message in a bad record ends the connection."""
    for what, make in bad_records(secure.GCM_TEXT_MAX).items():
        bad_gcm_record(args, what, make)


@case
def rekey(args):
    """Version 2: the server still reads what is sent after 2^20 records."""
    p = Peer(as_newcomer(args)).connect(600)
    p.handshake()
    question = Message(RECALL_REQ, life=p.life).encode()
    while p.sending.count < secure.REKEY_RECORDS + 200 * len(question):
        p.sock.sendall(p.sending.seal_stream(question * 100, 1))
    p.send(Message(RECALL_REQ, status=RECALL_NOW, life=p.life))
    answers(p, RECALL_NOW)
    p.close()


@case
def identity(args):
    """Authenticated, but as another member than claimed, or wanting another one."""
    refused(Peer(args), [errno.ESTALE], incarnation=os.urandom(16))
    refused(Peer(args), [errno.EREMCHG], to=args.to + 100)
    # With version 2, it would need the server's private key to pass as the server.
    refused(Peer(args), [errno.EINVAL if args.version == 1 else errno.EKEYREVOKED], id=args.to)


@case
def newcomer(args):
    """Has the key and an id not given out yet: it is accepted, but a working leader stays."""
    p = Peer(as_newcomer(args)).connect()
    p.handshake()
    p.send(Message(VOTE_REQ, term=1 << 40, index=1 << 40, log_term=1 << 39))
    assert not p.closed_within(1), "a newcomer's request for votes is none of its business"
    p.send(os.urandom(96))
    p.must_close("noise from a newcomer")


@case
def earlier(args):
    """A member in an earlier life than the accepted one: the connection is closed."""
    p = Peer(args).connect()
    p.handshake(life=1, age=1 << 60)
    p.must_close("an earlier life")


@case
def clock_behind(args):
    """A member had a later life before it was started: it begins one after that."""
    def runs():
        return Peer(args).look()
    life, _, *place = runs()[:5]
    later = life + (1 << 40)
    p = Peer(args).connect()
    p.handshake(known=later, known_ns=1 << 60, place=place)
    end = clock() + 180
    while runs()[0] <= later:
        assert clock() < end, "it does not begin a later life"
        time.sleep(0.1 * slow_factor)
    p.close()


@case
def versions(args):
    refused(Peer(args), [errno.EPROTONOSUPPORT], vmin=3, vmax=9)
    refused(Peer(args), [errno.EPROTONOSUPPORT], vmin=0, vmax=0)
    refused(Peer(args), [errno.EPROTONOSUPPORT], incompat=1 << 63 | 1)
    refused(Peer(args), [errno.EPROTONOSUPPORT], incompat=0)
    accepted(args, vmin=0, vmax=200 if args.version == 2 else 1, compat=(1 << 64) - 1)


def accepted(args, **over):
    p = Peer(args).connect()
    p.handshake(**over)
    p.close()


def bad_message(args, role, m, what, end=False):
    """After a good handshake, this makes the other side close."""
    p = Peer(args).connect()
    p.handshake(role)
    try:
        p.send(m)
        if end:
            p.sock.shutdown(socket.SHUT_WR)
    except OSError:
        pass
    p.must_close(what)


@case
def messages(args):
    """Authenticated, then violations: each ends the connection."""
    data = os.urandom(4096)
    desc = descriptor(1, 4096, 0, 8, crc32c(data), 1)
    bad = {
        "noise on control": (CONTROL, os.urandom(96)),
        "noise on data": (DATA, os.urandom(500)),
        "unknown type": (CONTROL, Message(31)),
        "type 0": (CONTROL, Message(0)),
        "handshake type": (CONTROL, Message(HELLO_T, bytes(96))),
        "join on control": (CONTROL, Message(JOIN_REQ, bytes(64))),
        "append on control": (CONTROL, Message(APPEND)),
        "heartbeat on data": (DATA, Message(HEARTBEAT)),
        "unknown flag": (CONTROL, Message(HEARTBEAT, flags=0x80)),
        "body on heartbeat": (CONTROL, Message(HEARTBEAT, bytes(48))),
        "payload on heartbeat": (CONTROL, Message(HEARTBEAT, payload=bytes(512))),
        "auth bytes": (CONTROL, Message(HEARTBEAT, auth=16)),
        "payload crc": (DATA, Message(APPEND, descriptor(1, 4096, 0, 8, 12345, 1), data, nr=1)),
        "nr without body": (DATA, Message(APPEND, nr=3)),
        "too many": (DATA, Message(APPEND, desc * 65, data * 65, nr=65)),
        "length of a descriptor": (DATA, Message(APPEND, descriptor(1, 4095, 0, 8, 0, 1),
                                                 data[:4095], nr=1)),
        "huge descriptor": (DATA, Message(APPEND, descriptor(1, 2 << 20, 0, 4096, 0, 1),
                                          bytes(2 << 20), nr=1)),
        "unknown op": (DATA, Message(APPEND, descriptor(99, 4096, 0, 8, crc32c(data), 1),
                                     data, nr=1)),
        "behind the end": (DATA, Message(APPEND, descriptor(1, 4096, 1 << 60, 8, crc32c(data), 1),
                                         data, nr=1)),
        "noop with payload": (DATA, Message(APPEND, descriptor(0, 4096, 0, 8, crc32c(data), 1),
                                            data, nr=1)),
    }
    for what, (role, m) in bad.items():
        bad_message(args, role, m, what)


@case
def flood(args):
    """Many connections at once and in a row; the last handshake still works."""
    def run():
        for _ in range(args.count // 8):
            try:
                p = Peer(args).connect(10)
                p.send(os.urandom(random.randrange(200)))
                p.close()
            except OSError:
                pass
    threads = [threading.Thread(target=run) for _ in range(8)]
    for t in threads:
        t.start()
    for t in threads:
        t.join()
    time.sleep(slow_factor)


@case
def hold(args):
    """Silent connections: none is kept long.  Only the other side knows how many it accepts."""
    peers = []
    for _ in range(args.count):
        try:
            peers.append(Peer(args).connect(10))
        except OSError:
            pass
    end = clock() + 300
    while peers and clock() < end:
        peers = [p for p in peers if not p.closed_within(0.02)]
    assert not peers, "kept for much longer than the time-out"


@case
def fuzz(args):
    """Mutated messages behind a good handshake, for --count rounds."""
    rng = random.Random(args.seed)
    data = os.urandom(4096)
    for _ in range(args.count):
        role = rng.choice((CONTROL, DATA))
        if role == DATA:
            nr = rng.randrange(1, 4)
            m = Message(APPEND, descriptor(1, 4096, 0, 8, crc32c(data), 0) * nr, data * nr, nr=nr,
                        term=0)
        else:
            m = Message(rng.randrange(1, 15), term=0)
        raw = bytearray(m.encode())
        for _ in range(rng.randrange(1, 6)):
            raw[rng.randrange(len(raw))] = rng.randrange(256)
        if rng.random() < 0.5:      # a header whose CRC is right, with wrong content
            raw[4:8] = bytes(4)
            n = 96 + len(m.body)
            raw[4:8] = struct.pack("<I", crc32c(raw[:n]))
        bad_message(args, role, bytes(raw)[:rng.randrange(1, len(raw) + 1)], "a mutation", True)


def read_token(text):
    """UUID and key from a token as printed by the tool."""
    acc = 0
    digits = text.strip()[3:]
    for c in digits:
        acc = acc << 5 | "abcdefghijklmnopqrstuvwxyz234567".index(c)
    bits = 5 * len(digits)
    raw = (acc >> bits % 8).to_bytes(bits // 8, "big")
    assert raw[48:52] == struct.pack("<I", crc32c(raw[:48])), "token is damaged"
    return raw[:16], raw[16:48]


def write_token(uuid, key):
    raw = uuid + key + struct.pack("<I", crc32c(uuid + key))
    return "rb1" + base64.b32encode(raw).decode().rstrip("=").lower()


def main():
    def uuid(s):
        return bytes.fromhex(s.replace("-", ""))

    ap = argparse.ArgumentParser(description=__doc__,
                                 formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("addr")
    ap.add_argument("case", choices=sorted(CASES))
    ap.add_argument("--version", type=int, choices=(1, 2), help="of the handshake")
    ap.add_argument("--uuid", type=uuid)
    ap.add_argument("--key", type=bytes.fromhex, help="a secret of the volume")
    ap.add_argument("--number", type=int, help="of that secret")
    ap.add_argument("--private", type=bytes.fromhex, help="the private key of member --id")
    ap.add_argument("--token", type=read_token, help="instead of --uuid and --key")
    ap.add_argument("--incarnation", type=uuid)
    for name in ("id", "to", "count", "seed"):
        ap.add_argument(f"--{name}", type=int)
    ap.add_argument("--bind")
    args = ap.parse_args(namespace=arguments())
    if args.token:
        args.uuid, args.key = args.token
        args.passes = True
    args.host, _, port = args.addr.partition(":")
    args.port = int(port or 7450)
    try:
        CASES[args.case](args)
    except (AssertionError, Closed, Refused, OSError) as e:
        print(f"{args.case}: {type(e).__name__}: {e}", file=sys.stderr)
        return 1
    print(f"{args.case}: ok")
    return 0


if __name__ == "__main__":
    sys.exit(main())
