"""The work of a client in one event loop."""

import asyncio
import time
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, suppress

from google.protobuf.message import Message

from . import _messages as pb
from ._attempt import TRANSACTIONS, Operation
from ._call import Call, Target
from ._errors import QuorateError
from ._keys import key_text
from ._lanes import Lanes
from ._listener import CallEvent, notify
from ._node import Node
from ._ring import Ring
from ._router import Router
from ._searches import Searches
from ._state import ProcessState
from ._tasks import Tasks

MAX_REQUEST_BYTES = 2 << 20
REFRESH_PAUSE_SECONDS = 0.25
INDEXES_LEVEL = 12
OLDEST_LEVEL = 11  #: Nodes of a lower level may ignore the fields that they do not know.
OLDEST_RELEASE = "1.4.0"  #: This release raises a cluster of any lower level to that one.
NEXT_RELEASE = "1.5.0"  #: This release has the level above it.


class Session:
    """Runs calls over the connections of one event loop, and keeps the ring current."""

    def __init__(self, state: ProcessState) -> None:
        self.state = state
        self.tasks = Tasks()
        self.searches = Searches(state.client.counters)
        self._router = Router(state, self.tasks, self._refresh_ring)
        self._fetches = Lanes()
        self._fetches_begun = 0
        self._last_fetched = 0  # The number of the last fetch that brought a ring.
        self._refreshing = False

    async def run[Response: Message](
        self, call: Call[Response], name_keys: Callable[[QuorateError], QuorateError] | None = None
    ) -> Response:
        """Returns the response, or raises QuorateError. That has the target's key, unless a call with several gives `name_keys`."""
        began = time.monotonic()
        target = call.target
        try:
            # A node ends the stream of a message that is too large, which would fail all the other calls on it.
            if len(call.encoded) > MAX_REQUEST_BYTES and call.operation not in TRANSACTIONS:
                raise QuorateError("VALUE_TOO_LARGE", f"key and value have {len(call.encoded)} bytes; nodes take at most 1 MiB")
            if self.state.ring.level < OLDEST_LEVEL:  # The level is 0 until the first ring.
                await self.require_level(OLDEST_LEVEL, "this SDK needs", target.deadline)
            if call.operation == "query" and not self.state.ring.has_separator(target.bucket):
                await self.fetch_ring(target.deadline)  # The bucket was probably created since.
            elif call.operation == "query_index":
                await self.require_level(INDEXES_LEVEL, "indexes need", target.deadline)
            response = await call.run(self._router)
        except QuorateError as error:
            if name_keys:
                named = name_keys(error)
                self.report(call.operation, target, began, call.attempt_count, named)
                raise named from None
            error.key = key_text(target.key)
            self.report(call.operation, target, began, call.attempt_count, error)
            raise
        if self.state.client.listener is not None:
            self.report(call.operation, target, began, call.attempt_count, None)
        return response

    def lane(self, operation: Operation, target: Target) -> AbstractAsyncContextManager[None]:
        """Waits for this client's earlier writes of the key, and holds back its later ones."""
        began = time.monotonic()
        return self.state.lanes.hold(target.bucket_key, target.deadline, lambda: self.too_late(operation, target, began))

    def too_late(self, operation: Operation, target: Target, began: float) -> QuorateError:
        """Reports and returns the failure of a write whose time has run out in its lane."""
        error = target.error("DEADLINE", f"this client's other writes of the key took all the time; the {operation} was not sent")
        self.report(operation, target, began, 0, error)
        return error

    async def fetch_ring(self, deadline: float, first: Node | None = None, known_epoch: int = 0, *, always: bool = False) -> None:
        """Replaces the ring, unless another task does so meanwhile. A node whose ring has `known_epoch` sends none.

        A fetch that was under way already counts only for the first ring, since it may lack a bucket that was just created.
        With `always`, the other task's ring is not enough, since it may come from a node that lags behind `first`.
        """
        known, begun = self.state.ring, self._fetches_begun
        async with self._fetches.hold(None, deadline, lambda: QuorateError("DEADLINE", "no node has sent the ring in time")):
            if not always and (self._last_fetched > begun if known.epoch else self.state.ring is not known):
                return
            self._fetches_begun += 1
            request = pb.GetTopologyRequest(known_epoch=known_epoch)
            call: Call[pb.GetTopologyResponse] = Call("topology", request, Target("", b"", deadline, {}))
            topology = (await call.run(self._router, first)).topology
            if topology.epoch >= self.state.ring.epoch:
                self.state.ring = Ring(topology, self.state.client.seeds, self.state.client.datacenter)
                self._last_fetched = self._fetches_begun

    async def require_level(self, needed: int, who_needs: str, deadline: float) -> None:
        """Raises NOT_BUILT below that level. A client whose calls are all refused here would never hear of an upgrade, so it asks again."""
        if self.state.ring.level < needed:
            await self.fetch_ring(deadline)
        if (level := self.state.ring.level) < needed:
            problem = f"the cluster has level {level}, and {who_needs} level {needed}; nothing was sent"
            release = OLDEST_RELEASE if level < OLDEST_LEVEL else f"{NEXT_RELEASE} or later"
            raise QuorateError("NOT_BUILT", f"{problem}. Install Quorate {release} on all nodes, and run 'kvctl cluster upgrade'")

    def _refresh_ring(self, announcing: Node | None) -> None:
        if self.state.ring.epoch and not self._refreshing and not self.state.client.closed:
            self._refreshing = True
            self.tasks.spawn(self._fetch_ring_and_pause(announcing))

    async def _fetch_ring_and_pause(self, announcing: Node | None) -> None:
        try:
            with suppress(QuorateError):  # The next answer of a node, or the next failure, starts another fetch.
                await self.fetch_ring(time.monotonic() + self.state.client.timeout, announcing)
            # While slots move, the ring changes more often than it is worth fetching.
            await asyncio.sleep(REFRESH_PAUSE_SECONDS)
        finally:
            self._refreshing = False

    def report(self, operation: Operation, target: Target, began: float, attempts: int, error: QuorateError | None) -> None:
        """Tells the listener that a call has ended. The callers of a shared request do that themselves, each in its own context."""
        listener = self.state.client.listener
        if listener is None or target.shared_attempts is not None or operation in ("scan", "changes"):
            return
        duration = time.monotonic() - began
        event = CallEvent(
            operation="query" if operation == "query_index" else operation,
            bucket=target.bucket,
            key=key_text(target.key),
            started_at=time.time() - duration,
            duration=duration,
            attempts=attempts,
            error=error,
        )
        notify(listener, event)
