# SPDX-License-Identifier: GPL-2.0
"""A socket with services.  Only this file knows gRPC."""

import logging
import os
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from types import ModuleType
from typing import Any

import grpc  # type: ignore[import]
from google.protobuf.message import Message

from errors import Code, Refusal

THREADS = 512       # a call may hang for each volume, and the others must still get an answer
MESSAGE_MAX = 1500  # clients refuse large trailers
QUIET = ('NodeGetVolumeStats', 'NodeGetCapabilities', 'NodeGetInfo', 'Probe')
SUBJECTS = ('name', 'volume_id', 'snapshot_id')


def _answering(name: str, function: Callable[[Message], Message]) -> Callable[[Message, Any], Any]:
    def answer(request: Message, context: Any) -> Any:
        # The rest of a request may have secrets.
        call = ' '.join([name, *(repr(getattr(request, field)) for field in SUBJECTS
                                 if hasattr(request, field))])
        try:
            reply = function(request)
        except (Refusal, OSError) as error:
            code = error.code if isinstance(error, Refusal) else Code.UNAVAILABLE
            logging.warning('%s: %s: %s', call, code.name, error)
            return context.abort(grpc.StatusCode[code.name], str(error)[:MESSAGE_MAX])
        if name not in QUIET:
            logging.info('%s: done', call)
        return reply
    return answer


def _handler(protocol: ModuleType, service: object) -> Any:
    """The object has the name of a service in the protocol, and a method for each of its calls."""
    described = protocol.DESCRIPTOR.services_by_name[type(service).__name__]
    return grpc.method_handlers_generic_handler(described.full_name, {
        method.name: grpc.unary_unary_rpc_method_handler(
            _answering(method.name, getattr(service, method.name)),
            getattr(protocol, method.input_type.name).FromString,
            getattr(protocol, method.output_type.name).SerializeToString)
        for method in described.methods})


class Server:
    def __init__(self, path: str, *services: tuple[ModuleType, object]) -> None:
        """Only this user may connect.  No call may be under way yet, because of the umask."""
        self._server = grpc.server(ThreadPoolExecutor(THREADS),
                                   [_handler(*service) for service in services])
        os.makedirs(os.path.dirname(path), 0o750, exist_ok=True)
        before = os.umask(0o177)
        try:
            self._server.add_insecure_port(f'unix:{path}')
        except RuntimeError as error:
            raise OSError(f'cannot listen on {path}') from error
        finally:
            os.umask(before)

    def start(self) -> None:
        self._server.start()

    def stop(self, seconds: float) -> threading.Event:
        """The event comes when the calls have ended, or after that time."""
        ended: threading.Event = self._server.stop(seconds)
        return ended
