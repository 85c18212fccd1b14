"""gRPC calls over one connection, on top of asyncio and the HTTP/2 library h2.

The SDK does not use grpcio, because the native threads and the global state of its asyncio API survive neither a fork nor gevent. All
state here belongs to one event loop.
"""

import asyncio
import base64
import ipaddress
import math
import socket
import ssl
import struct
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import cast
from urllib.parse import unquote, urlsplit

import h2.config
import h2.connection
import h2.errors
import h2.events
import h2.exceptions
import h2.settings

PING_AFTER_SECONDS = 20.0
PING_TIMEOUT_SECONDS = 5.0
MAX_MESSAGE_BYTES = 4 << 20
WINDOW_BYTES = 8 << 20

_MESSAGE_PREFIX = struct.Struct(">?I")  # It says whether the message is compressed, and how long it is.
_FRAME_HEADER_BYTES = 9
_GOAWAY_FRAME = 7
_UNIMPLEMENTED = b"12"
_MAX_TIMEOUT_MILLIS = 99_999_999  # The header has room for eight digits.
_MAX_CALLS = 1 << 29  # A connection has stream ids for twice as many calls.

Metadata = Sequence[tuple[str, str]]


class RpcError(Exception):
    """A call has failed. `status` is the serialized google.rpc.Status, if the server has sent one."""

    def __init__(self, message: str, status: bytes = b"", *, unimplemented: bool = False) -> None:
        super().__init__(message)
        self.status = status
        self.unimplemented = unimplemented


@dataclass(eq=False)
class Stream:
    """The state of one call. Every message that has arrived is delivered before `ended` completes."""

    id: int
    on_message: Callable[[bytes], None]
    ended: asyncio.Future[RpcError | None]
    headers: dict[bytes, bytes] = field(default_factory=dict)  #: The trailers are added to the headers.
    received: bytearray = field(default_factory=bytearray)
    unsent: bytearray = field(default_factory=bytearray)
    unary: bool = False


def split_address(address: str) -> tuple[str, int]:
    """Returns the host and the port. As everywhere in gRPC, the default port is 443."""
    parts = urlsplit(f"//{address}")
    if not parts.hostname or parts.path:
        raise ValueError("an address must have the form host:port")
    return parts.hostname, 443 if parts.port is None else parts.port


async def resolve(address: str) -> list[str]:
    """Returns the IP addresses of the host, in the resolver's order."""
    host, port = split_address(address)
    with suppress(ValueError):
        return [str(ipaddress.ip_address(host))]
    found = await asyncio.get_running_loop().getaddrinfo(host, port, type=socket.SOCK_STREAM)
    return list(dict.fromkeys(str(socket_address[0]) for *_, socket_address in found))


async def connect(address: str, ip: str, tls: ssl.SSLContext | None, on_change: Callable[[], None]) -> Connection:
    """Opens a connection. It calls `on_change` when flow control may have made room, and when the server stops accepting calls."""
    host, port = split_address(address)
    connection = Connection("https" if tls else "http", address, on_change)
    await asyncio.get_running_loop().create_connection(lambda: connection, ip, port, ssl=tls, server_hostname=host if tls else None)
    return connection


class Connection(asyncio.Protocol):
    """The client side of one HTTP/2 connection. It closes itself if the server stays silent even after a ping."""

    _transport: asyncio.Transport
    _keepalive: asyncio.TimerHandle

    def __init__(self, scheme: str, authority: str, on_change: Callable[[], None]) -> None:
        self.accepts_calls = True
        self.on_data: Callable[[int], None] = lambda _: None  #: This gets the size of each part of an answer, but no proxy's frames.
        self._origin = [(":scheme", scheme), (":authority", authority)]
        self._on_change = on_change
        self._loop = asyncio.get_running_loop()
        self._http = h2.connection.H2Connection(h2.config.H2Configuration(client_side=True))
        self._streams: dict[int, Stream] = {}
        self._stream_ended = asyncio.Event()
        self._received = bytearray()
        self._heard_at = self._loop.time()
        self._pinged = False
        self._closed = False

    def open(self, method: str, metadata: Metadata, on_message: Callable[[bytes], None]) -> Stream:
        """Starts a call. If `on_message` raises an exception, the connection ends."""
        if not self.accepts_calls:
            raise RpcError("the server has closed the connection")
        stream = Stream(self._http.get_next_available_stream_id(), on_message, self._loop.create_future())
        headers = [(":method", "POST"), *self._origin, (":path", method), ("content-type", "application/grpc"), ("te", "trailers")]
        self._http.send_headers(stream.id, [*headers, ("user-agent", "quorate-python"), *metadata])
        self._streams[stream.id] = stream
        self.accepts_calls = stream.id // 2 < _MAX_CALLS
        self._flush()
        return stream

    def send(self, stream: Stream, message: bytes) -> None:
        """Sends a message on a stream that has not ended. What flow control holds back waits in `stream.unsent`."""
        stream.unsent += _MESSAGE_PREFIX.pack(False, len(message)) + message
        self._transmit(stream)
        self._flush()

    async def unary(self, method: str, metadata: Metadata, request: bytes, timeout_seconds: float) -> bytes:
        """Returns the one response to a request, or raises RpcError or TimeoutError."""
        responses: list[bytes] = []
        millis = min(max(math.ceil(1000 * timeout_seconds), 1), _MAX_TIMEOUT_MILLIS)
        async with asyncio.timeout(timeout_seconds):
            while self.accepts_calls and len(self._streams) >= self._http.remote_settings.max_concurrent_streams:
                self._stream_ended.clear()
                await self._stream_ended.wait()
            stream = self.open(method, [*metadata, ("grpc-timeout", f"{millis}m")], responses.append)
            stream.unary = True
            self.send(stream, request)
            try:
                error = await stream.ended
            except asyncio.CancelledError:
                self._end(stream, None)
                self._flush()
                raise
        if error or len(responses) != 1:
            raise error or RpcError(f"the server has sent {len(responses)} responses to one request")
        return responses[0]

    def close(self, reason: str = "the client has closed the connection") -> None:
        """Drops the connection at once, and ends its calls with `reason`."""
        if self._closed:
            return
        self._closed = True
        self.accepts_calls = False
        self._keepalive.cancel()
        for stream in list(self._streams.values()):
            self._end(stream, RpcError(reason))
        if not self._transport.is_closing():
            # Without a shutdown, the copies of the socket in forked processes would keep it open. uvloop refuses it with TypeError.
            with suppress(OSError, TypeError):
                if connected := self._transport.get_extra_info("socket"):
                    connected.shutdown(socket.SHUT_RDWR)
            self._transport.abort()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._http.initiate_connection()
        self._http.update_settings({h2.settings.SettingCodes.INITIAL_WINDOW_SIZE: WINDOW_BYTES, h2.settings.SettingCodes.ENABLE_PUSH: 0})
        self._http.increment_flow_control_window(WINDOW_BYTES)
        self._check_silence()
        self._flush()

    def eof_received(self) -> None:
        self.close("the server has closed the connection")

    def connection_lost(self, exc: Exception | None) -> None:
        self.close(str(exc or "the server has closed the connection"))

    def data_received(self, data: bytes) -> None:
        self._heard_at = self._loop.time()
        self._pinged = False
        self._received += data
        try:
            while not self._closed and (frame := self._next_frame()):
                if frame[3] == _GOAWAY_FRAME:
                    self._go_away(last_stream_id=int.from_bytes(frame[_FRAME_HEADER_BYTES:][:4]))
                    continue
                for event in self._http.receive_data(frame):
                    self._handle(event)
        except Exception as error:
            self.close(f"cannot read the answer; check that this is a node's client port, and whether it needs TLS: {error!r}")
        self._flush()

    def _go_away(self, last_stream_id: int) -> None:
        """A server that stops gracefully still answers the calls that it has accepted. h2 would reject those answers if it knew."""
        self.accepts_calls = False
        for stream in list(self._streams.values()):
            if stream.id > last_stream_id:
                self._end(stream, RpcError("the server is closing the connection, and has not accepted the call"))
        self._stream_ended.set()
        self._on_change()

    def _next_frame(self) -> bytes | None:
        if len(self._received) < _FRAME_HEADER_BYTES:
            return None
        length = int.from_bytes(self._received[:3])
        if length > self._http.max_inbound_frame_size:
            raise RpcError("the server does not speak HTTP/2")
        end = _FRAME_HEADER_BYTES + length
        if len(self._received) < end:
            return None
        frame = bytes(self._received[:end])
        del self._received[:end]
        return frame

    def _handle(self, event: h2.events.Event) -> None:
        stream = self._streams.get(getattr(event, "stream_id", 0))
        match event:
            case h2.events.DataReceived():
                self._http.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                if stream:
                    self.on_data(len(event.data))
                    _deliver(stream, event.data)
            case h2.events.ResponseReceived() | h2.events.TrailersReceived() if stream:
                stream.headers.update(event.headers)
                if stream.headers[b":status"] != b"200":
                    self._end(stream, _error_of(stream.headers))
            case h2.events.StreamEnded() if stream:
                self._end(stream, RpcError("the last message was cut off") if stream.received else _error_of(stream.headers))
            case h2.events.StreamReset() if stream:
                self._end(stream, RpcError(f"the server has reset the stream with the HTTP/2 error {event.error_code}"))
            case h2.events.WindowUpdated() | h2.events.RemoteSettingsChanged():
                for waiting in self._streams.values():
                    self._transmit(waiting)
                self._on_change()

    def _transmit(self, stream: Stream) -> None:
        while stream.unsent:
            room = min(self._http.local_flow_control_window(stream.id), self._http.max_outbound_frame_size)
            if room <= 0:
                return
            chunk = bytes(stream.unsent[:room])
            del stream.unsent[:room]
            self._http.send_data(stream.id, chunk, end_stream=stream.unary and not stream.unsent)

    def _flush(self) -> None:
        if (data := self._http.data_to_send()) and not self._transport.is_closing():
            self._transport.write(data)

    def _end(self, stream: Stream, error: RpcError | None) -> None:
        if self._streams.pop(stream.id, None) is None:
            return
        # The reset frees a stream that one side has left open. h2 refuses it if both sides have finished.
        with suppress(h2.exceptions.ProtocolError):
            self._http.reset_stream(stream.id, h2.errors.ErrorCodes.CANCEL)
        if not stream.ended.done():
            stream.ended.set_result(error)
        self._stream_ended.set()

    def _check_silence(self) -> None:
        silence = self._loop.time() - self._heard_at
        if self._pinged:
            self.close(f"the server has been silent for {silence:.0f} s, and has not answered a ping")
        elif silence < PING_AFTER_SECONDS:
            self._keepalive = self._loop.call_later(PING_AFTER_SECONDS - silence, self._check_silence)
        else:
            self._pinged = True
            self._keepalive = self._loop.call_later(PING_TIMEOUT_SECONDS, self._check_silence)
            self._http.ping(bytes(8))
            self._flush()


def _deliver(stream: Stream, data: bytes) -> None:
    """Passes on each message that `data` completes."""
    stream.received += data
    while len(stream.received) >= _MESSAGE_PREFIX.size:
        compressed, length = _MESSAGE_PREFIX.unpack_from(stream.received)
        if compressed or length > MAX_MESSAGE_BYTES:
            raise RpcError(f"a message of {length} bytes is compressed, or larger than {MAX_MESSAGE_BYTES} bytes")
        end = _MESSAGE_PREFIX.size + length
        if len(stream.received) < end:
            return
        message = bytes(stream.received[_MESSAGE_PREFIX.size : end])
        del stream.received[:end]
        stream.on_message(message)


def _error_of(headers: dict[bytes, bytes]) -> RpcError | None:
    code = headers.get(b"grpc-status")
    if code == b"0":
        return None
    if code is None:
        return RpcError(f"the answer has the HTTP status {headers[b':status'].decode()}, and no gRPC status")
    message = unquote(headers.get(b"grpc-message", b"gRPC status " + code))
    # Senders may omit the padding, and the decoder ignores an excess of it.
    status = base64.b64decode(headers.get(b"grpc-status-details-bin", b"") + b"==")
    return RpcError(message, status, unimplemented=code == _UNIMPLEMENTED)
