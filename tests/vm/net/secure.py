# SPDX-License-Identifier: GPL-2.0
"""The cryptography of version 2 of the handshake, for the side that connects.

It follows Documentation/internals/keys.md, and shares no code with raftblk.  Noise comes from
Debian's python3-dissononce.  peer.py sends and receives the messages.
"""

import hashlib
import hmac
import struct

from dissononce.cipher.aesgcm import AESGCMCipher
from dissononce.cipher.chachapoly import ChaChaPolyCipher
from dissononce.dh.x25519.private import PrivateKey
from dissononce.dh.x25519.x25519 import X25519DH
from dissononce.hash.sha256 import SHA256Hash
from dissononce.processing.handshakepatterns.interactive.XX import XXHandshakePattern
from dissononce.processing.impl.cipherstate import CipherState
from dissononce.processing.impl.handshakestate import HandshakeState
from dissononce.processing.impl.symmetricstate import SymmetricState
from dissononce.processing.modifiers.psk import PSKPatternModifier

FRAME = struct.Struct('>HH')        # before each record: its length, and the same inverted
TAG_BYTES = 16
TEXT_MAX = 16364
GCM_TEXT_MAX = 16348
REKEY_RECORDS = 1 << 20


def mac(key: bytes, data: bytes) -> bytes:
    return hmac.digest(key, data, 'sha256')


def token_number(token: bytes) -> int:
    """By this number, HELLO names a token."""
    return int.from_bytes(mac(token, b'raftblk token')[:4], 'little')


def public_key(private: bytes) -> bytes:
    return bytes(X25519DH().generate_keypair(PrivateKey(private)).public.data)


def frame(length: int) -> bytes:
    return FRAME.pack(length, length ^ 0xffff)


class Cipher(ChaChaPolyCipher):
    def rekey(self, key: bytes) -> bytes:
        """Noise takes the first 32 bytes.  dissononce leaves the tag on."""
        return bytes(super().rekey(key)[:32])


class Gcm(AESGCMCipher):
    def rekey(self, key: bytes) -> bytes:
        return mac(key, b'raftblk gcm')


class Records:
    """One direction of a connection."""

    def __init__(self, state: CipherState) -> None:
        self.state = state
        self.count = 0
        self.text_max = TEXT_MAX

    def use_gcm(self) -> None:
        """After VERDICT."""
        key = self.state._key       # dissononce has no other way to it
        self.state = CipherState(Gcm())
        self.state.initialize_key(key)
        self.state.rekey()
        self.count = 0
        self.text_max = GCM_TEXT_MAX

    def _next(self) -> None:
        self.count += 1
        if self.count % REKEY_RECORDS == 0:
            self.state.rekey()
            self.state.set_nonce(self.count)    # Noise keeps the nonce.  dissononce resets it.

    def seal(self, text: bytes) -> bytes:
        """One record."""
        sealed = bytes(self.state.encrypt_with_ad(b'', text))
        self._next()
        return frame(len(sealed)) + sealed

    def seal_stream(self, text: bytes, step: int = TEXT_MAX) -> bytes:
        """Records of at most `step` bytes of text each."""
        step = min(step, self.text_max)
        return b''.join(self.seal(text[at:at + step]) for at in range(0, len(text), step))

    def open(self, sealed: bytes) -> bytes:
        """The text of a record that comes without its frame."""
        text = bytes(self.state.decrypt_with_ad(b'', sealed))
        self._next()
        return text


def noise(prologue: bytes, private: bytes, psk: bytes, dh: X25519DH) -> HandshakeState:
    """The initiator of Noise_XXpsk3_25519_ChaChaPoly_SHA256."""
    state = HandshakeState(SymmetricState(CipherState(Cipher()), SHA256Hash()), dh)
    state.initialize(PSKPatternModifier(3).modify(XXHandshakePattern()), True, prologue,
                     s=dh.generate_keypair(PrivateKey(private)), psks=[psk])
    return state


class Client:
    """Steps 3 to 5.  `key` is a secret or a token.  A test may give a wrong `psk`."""

    def __init__(self, hello: bytes, offer: bytes, private: bytes, key: bytes,
                 psk: bytes | None = None) -> None:
        self.prologue = hashlib.sha256(hello).digest() + hashlib.sha256(offer).digest()
        self.key = key
        self.state = noise(self.prologue, private, psk or mac(key, b'raftblk psk'), X25519DH())

    def gate(self, first: bytes) -> bytes:
        return mac(mac(self.key, b'raftblk gate'), self.prologue + first)

    def first(self) -> bytes:
        """The body of NOISE_1."""
        out = bytearray()
        self.state.write_message(b'', out)
        return bytes(out) + self.gate(bytes(out))

    def second(self, body: bytes) -> bytes:
        """Read the body of NOISE_2.  Return the server's public key."""
        self.state.read_message(body, bytearray())
        return bytes(self.state.rs.data)

    def third(self, introduction: bytes) -> tuple[bytes, Records, Records]:
        """The body of NOISE_3, and the records to and from the server."""
        out = bytearray()
        sending, receiving = self.state.write_message(introduction, out)
        return bytes(out), Records(sending), Records(receiving)
