import asyncio
import itertools
import time
from collections import deque
from dataclasses import dataclass
from typing import TYPE_CHECKING

import grpc

from . import _wire as wire
from ._errors import QuorateError, grpc_error, status_error

if TYPE_CHECKING:
    from ._session import Session

# The kinds of calls. The last three are the fields of an operation in a Pipeline; the others have methods of their own.
TOPOLOGY, SCAN, GET, PUT, DELETE = 1, 2, 3, 4, 5
METHODS = {TOPOLOGY: "/quorate.kv.v1.TopologyService/GetTopology", SCAN: "/quorate.kv.v1.KvService/Scan"}
MAX_QUEUED, BATCH_OPERATIONS, BATCH_BYTES = 4096, 1024, 1 << 20
FEW_OPERATIONS, GATHER_MILLIS = 16, 3


@dataclass(slots=True, eq=False)
class Attempt:
    """One operation at one node."""

    kind: int
    request: bytes
    deadline: float
    only_boot: bytes | None  # if set, the node must not have restarted since
    boot: bytes | None = None  # of the node, once the attempt is sent
    result: bytes | QuorateError | None = None
    waiter: asyncio.Future[None] | None = None
    wake_at: float = 0

    def end(self, result: bytes | QuorateError | None) -> None:
        """Wakes the caller; with None, only to look at the time."""
        if self.result is None:
            self.result = result
        if self.waiter and not self.waiter.done():
            self.waiter.set_result(None)


class Node:
    """The Pipeline to one node. Attempts wait until the node has greeted, so those that never get there wrote nothing."""

    def __init__(self, session: "Session", address: str) -> None:
        self.session, self.address = session, address
        self.troubled = False  # from a failure or a silence until its next message
        self.heard = 0
        self.running, self.probe_at = False, 0.0
        self.queue: deque[Attempt] = deque()
        self.queued = asyncio.Event()
        self.sent: dict[int, Attempt] = {}  # bounded by flow control

    def avoid(self) -> None:
        self.troubled, self.probe_at = True, time.monotonic() + 1

    def answered(self) -> None:
        self.heard, self.troubled = self.heard + 1, False

    def probe(self) -> None:
        """Asks a troubled node for a sign of life, at most once a second."""
        if time.monotonic() >= self.probe_at and not self.session.closed:
            self.avoid()
            self.send(Attempt(TOPOLOGY, wire.number(1, self.session.ring.epoch), self.probe_at, None))

    def send(self, attempt: Attempt) -> None:
        """Starts the stream if there is none."""
        if not self.running:
            self.running = True
            self.session.spawn(self.run())
        if len(self.queue) == MAX_QUEUED:
            self.session.counters["queue_full"] += 1
            attempt.end(QuorateError("OVERLOADED", f"{MAX_QUEUED} calls of this client wait for {self.address}; make fewer at once"))
        else:
            self.queue.append(attempt)
            self.queued.set()

    async def run(self) -> None:
        """Lasts as long as one connection. Each has a channel of its own, so gRPC's backoff never delays the next."""
        cause: Exception = ConnectionError("the node has ended the stream")
        try:
            async with self.session.dial(self.address) as channel:
                await self.receive(channel)
        except (grpc.RpcError, ValueError) as error:
            cause = error
        finally:
            self.running = False
            self.avoid()
            end = grpc_error(self.address, cause, "CONNECTION_LOST")
            # A node that stops has answered all that it began.
            reason = end.reason if end.reason == "NODE_DRAINING" else "CONNECTION_LOST"
            while self.sent:
                self.sent.popitem()[1].end(QuorateError(reason, f"the connection ended before the answer: {end.args[1]}"))
            while self.queue:
                self.queue.popleft().end(grpc_error(self.address, cause, "CONNECT_FAILED"))
        self.session.refresh(None)

    async def receive(self, channel: grpc.aio.Channel) -> None:
        stream: grpc.aio.StreamStreamCall[bytes, bytes]
        stream = channel.stream_stream("/quorate.kv.v1.KvService/Pipeline")(metadata=self.session.metadata)
        sender = None
        message: bytes
        try:
            async for message in stream:
                self.answered()
                response = wire.parse(message, 2)
                greeting = wire.parse(response[1]) if 1 in response else {}
                if greeting:
                    sender = self.session.spawn(self.transmit(channel, stream, greeting.get(2, b""), greeting[3]))
                if max(response.get(4, 0), greeting.get(4, 0)) > self.session.ring.epoch:
                    self.session.refresh(self)
                for outcome in map(wire.parse, response[2]):
                    attempt = self.sent.pop(outcome[1])
                    attempt.end(status_error(self.address, outcome[5]) if 5 in outcome else outcome[attempt.kind - 1])
        finally:
            if sender:
                sender.cancel()

    async def transmit(
        self, channel: grpc.aio.Channel, stream: "grpc.aio.StreamStreamCall[bytes, bytes]", boot: bytes, ring: bytes
    ) -> None:
        """Sends what has gathered in one message."""
        ids = itertools.count(1)
        while self.queue or await self.queued.wait():
            # A message costs gRPC as much as ten operations, so one waits a moment while many more answers are due.
            for _ in range(GATHER_MILLIS):
                if len(self.queue) + FEW_OPERATIONS < len(self.sent):
                    await asyncio.sleep(0.001)
            self.queued.clear()
            batch, count, now, own = bytearray(), 0, time.monotonic(), self.session.ring.cluster_id
            while self.queue and count < BATCH_OPERATIONS and len(batch) < BATCH_BYTES:
                attempt = self.queue.popleft()
                if own not in (b"", ring):
                    attempt.end(
                        QuorateError("CLUSTER_MISMATCH", f"{self.address} belongs to cluster {ring.decode()}, not to {own.decode()}")
                    )
                elif attempt.only_boot not in (None, boot):
                    attempt.end(QuorateError("CONNECT_FAILED", f"{self.address} has restarted"))
                elif attempt.result is None and attempt.kind in METHODS:
                    attempt.boot = boot
                    self.session.spawn(self.invoke(channel, attempt))
                elif attempt.result is None:
                    attempt.boot, count, id = boot, count + 1, next(ids)
                    self.sent[id] = attempt
                    timeout = wire.duration(2, max(int(1000 * (attempt.deadline - now)), 1))
                    batch += wire.data(1, wire.number(1, id) + timeout + wire.data(attempt.kind, attempt.request))
            try:
                if batch:
                    await stream.write(bytes(batch))
            except (grpc.RpcError, grpc.aio.BaseError, asyncio.InvalidStateError):
                return  # the receiver gets the error

    async def invoke(self, channel: grpc.aio.Channel, attempt: Attempt) -> None:
        try:
            method: grpc.aio.UnaryUnaryMultiCallable[bytes, bytes] = channel.unary_unary(METHODS[attempt.kind])
            attempt.end(await method(attempt.request, timeout=attempt.deadline - time.monotonic(), metadata=self.session.metadata))
            self.answered()
        except (grpc.RpcError, grpc.aio.BaseError, asyncio.CancelledError) as error:
            attempt.end(grpc_error(self.address, error, "CONNECTION_LOST"))
