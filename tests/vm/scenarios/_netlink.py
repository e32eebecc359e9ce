# SPDX-License-Identifier: GPL-2.0
"""A program that knows nothing of raftblk but its netlink specification."""

import dataclasses
import struct

import yaml

from rblab import paths

from _common import VOLUME, expect

with open(f'{paths.TOP}/Documentation/netlink/raftblk.yaml', encoding='utf-8') as source:
    SPEC = yaml.safe_load(source)

INTEGERS = {'u8': 'B', 'u16': 'H', 'u32': 'I', 'u64': 'Q', 's32': 'i', 's64': 'q'}
REQUEST_WITH_ACK, NESTED, NLMSG_ERROR = 5, 0x8000, 2
CONTROLLER, GET_FAMILY, FAMILY_ID, FAMILY_NAME = 16, 3, 1, 2
ACK_MESSAGE, ACK_OFFSET = 1, 2
PROGRAM = '/bin/genl'


def _find(items, key, value):
    return next(item for item in items if item[key] == value)


def _attributes(name):
    return _find(SPEC['attribute-sets'], 'name', name)['attributes']


def _entries(attribute):
    """Those of its enum.  Flags stay numbers."""
    enum = _find(SPEC['definitions'], 'name', attribute['enum']) if 'enum' in attribute else {}
    return enum['entries'] if enum.get('type') == 'enum' else None


def _pack(number, data):
    return struct.pack('HH', 4 + len(data), number) + data + bytes(-len(data) % 4)


def _unpack(data):
    while data:
        length, number = struct.unpack_from('HH', data)
        yield number & ~NESTED, data[4:length]
        data = data[length + -length % 4:]


def _encode(attribute, value):
    """Bytes go as they are, so that a test can send a wrong length."""
    kind, number = attribute['type'], attribute['value']
    if kind == 'nest':
        return _pack(number | NESTED, _encode_all(attribute['nested-attributes'], value))
    if isinstance(value, bytes):
        return _pack(number, value)
    if kind in ('flag', 'string'):
        return _pack(number, b'' if kind == 'flag' else value.encode() + b'\0')
    if isinstance(value, str):
        value = _find(_entries(attribute), 'name', value)['value']
    return _pack(number, struct.pack(INTEGERS[kind], value))


def _encode_all(of_set, values):
    return b''.join(_encode(_find(_attributes(of_set), 'name', name.replace('_', '-')), value)
                    for name, value in values.items() if value is not None)


def _decode(attribute, data):
    kind = attribute['type']
    if kind == 'nest':
        return _decode_all(attribute['nested-attributes'], data)
    if kind not in INTEGERS:
        return kind == 'flag' or data
    value, = struct.unpack(INTEGERS[kind], data)
    return _find(_entries(attribute), 'value', value)['name'] if _entries(attribute) else value


def _decode_all(of_set, data):
    found = {}
    for number, payload in _unpack(data):
        attribute = _find(_attributes(of_set), 'value', number)
        if attribute.get('multi-attr'):
            found.setdefault(attribute['name'], []).append(_decode(attribute, payload))
        elif attribute['type'] != 'pad':
            found[attribute['name']] = _decode(attribute, payload)
    return found


def _message(family, command, attributes):
    return struct.pack('IHHIIBBH', 20 + len(attributes), family, REQUEST_WITH_ACK, 1, 0, command,
                       1, 0) + attributes


def _split(data):
    """Return the attributes of the reply, the error number, and the attributes of the ack."""
    length, kind = struct.unpack_from('IH', data)
    reply, ack = (b'', data) if kind == NLMSG_ERROR else (data[20:length], data[length:])
    return reply, -struct.unpack_from('i', ack, 16)[0], dict(_unpack(ack[36:]))


@dataclasses.dataclass
class Result:
    """message: that of the ack, behind the name of the attribute that the ack points to"""

    error: int
    message: str
    reply: dict


class Request:
    """It is under way."""

    def __init__(self, node, operation, message, wrapper):
        self._node, self._operation, self._message = node, operation, message
        self.process = node.spawn([*wrapper, PROGRAM])
        self.process.write(message)
        self.process.close_stdin()

    def await_sent(self):
        self._node.lab.wait(lambda: self.process.err, 60, 'the request to be sent')
        return self

    def result(self):
        of_set = self._operation['attribute-set']
        data, error, ack = _split(self.process.wait(30 * self._node.lab.patience(), True).raw)
        message, reply = ack.get(ACK_MESSAGE, b'').rstrip(b'\0').decode(), _decode_all(of_set, data)
        if ACK_OFFSET in ack:
            number, _ = next(_unpack(self._message[struct.unpack('I', ack[ACK_OFFSET])[0]:]))
            message = f'attribute {_find(_attributes(of_set), "value", number)["name"]}: {message}'
        allowed = self._operation['do']['reply']['attributes']
        expect('attributes that the reply may not have', set(reply) - set(allowed), set())
        return Result(error, message, reply)


class Netlink:
    """The module of one machine"""

    def __init__(self, node, volume=VOLUME):
        self.node, self._volume = node, volume
        node.push(paths.tool('guest/genl'), PROGRAM)
        name = _pack(FAMILY_NAME, SPEC['name'].encode() + b'\0')
        reply, _, _ = _split(node.run([PROGRAM], input=_message(CONTROLLER, GET_FAMILY, name)).raw)
        self._family, = struct.unpack('H', dict(_unpack(reply))[FAMILY_ID])

    def start(self, command, wrapper=(), **values):
        operation = _find(SPEC['operations']['list'], 'name', command)
        attributes = _encode_all(operation['attribute-set'], {'name': self._volume, **values})
        return Request(self.node, operation,
                       _message(self._family, operation['value'], attributes), wrapper)

    def do(self, command, **values):
        got = self.start(command, **values).result()
        expect(f'{self.node.name}: {command} {values}: {got}', got.error, 0)
        return got.reply

    def refuses(self, refusal, command, may_take_effect=False, **values):
        got = self.start(command, **values).result()
        expect(f'{self.node.name}: {command} {values}: {got}',
               (bool(got.error), got.reply.get('refusal'), got.message.split(':')[0],
                'may-take-effect' in got.reply), (True, refusal, refusal, may_take_effect))
        return got.reply

    def rejects(self, attribute, command, **values):
        got = self.start(command, **values).result()
        expect(f'{command} {values} names {attribute}: {got}',
               bool(got.error) and got.message.startswith(f'attribute {attribute}'))


def without_tcp(node, command):
    """Run the tool.  It may neither make a TCP socket nor ask the module for its keys."""
    trace = node.run(f'strace -f -xx -e trace=socket,sendto -o /tmp/trace raftblk {command} '
                     '>/dev/null && cat /tmp/trace', timeout=120).out

    def sends(name):
        number = _find(SPEC['operations']['list'], 'name', name)['value']
        return f'"\\x{number:02x}\\x01\\x00\\x00' in trace

    expect(f'the trace of "{command}" shows its requests: {trace}', sends('get'))
    expect(f'"{command}" reads keys', sends('token'), False)
    expect(f'TCP sockets of "{command}"',
           [line for line in trace.splitlines() if 'AF_INET' in line and 'SOCK_STREAM' in line], [])
