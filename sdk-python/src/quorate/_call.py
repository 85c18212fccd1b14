import asyncio
import itertools
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from . import _wire as wire
from ._errors import NOTHING_WRITTEN, QuorateError
from ._node import DELETE, PUT, TOPOLOGY, Attempt, Node
from ._options import Options

if TYPE_CHECKING:
    from ._session import Session

MAX_ANSWERS = 5  # failed ones, of a call that is not part of an update
RESERVE = 100  # retries; each call earns a tenth of one
PATIENCE = 0.5  # seconds with one node, if another may be asked
MAX_REQUEST_BYTES = 2 << 20
OPTIONS_FIELD = {PUT: 5, DELETE: 4}
UNREACHABLE = -1


@dataclass(slots=True)
class Call:
    """One operation with its retries.

    A read goes to any node. Once a write may have been applied, it goes only to the same start of the same owner, which knows its
    request id: elsewhere it could bring back a value that others have replaced since.
    """

    session: "Session"
    kind: int
    bucket: bytes
    key: bytes
    deadline: float
    options: Options = field(default_factory=Options)
    redo: Callable[[], bool] | None = None  # whether its update may begin again instead
    anywhere: bool = False  # applying the write twice does no harm
    strict: bool = False  # it needs at least a majority, of owners only
    number: int = 0  # of attempts that may have been applied
    handed_back: bool = False  # it has ended so that its update begins again
    unsettled: QuorateError | None = None  # the first failure after which it may have been applied
    only_boot: bytes | None = None  # of the one node that may get it from then on
    first: Node | None = None  # is asked before all others
    answers: int = 0  # failed ones
    tried: dict[Node, int] = field(default_factory=dict)

    @property
    def key_text(self) -> str:
        return self.key.decode(errors="surrogateescape")

    def part(self, kind: int, redo: Callable[[], bool] | None = None) -> "Call":
        """A new operation with the same key, deadline and options."""
        return Call(self.session, kind, self.bucket, self.key, self.deadline, self.options, redo)

    async def run(self, request: bytes, write_options: bytes = b"") -> bytes:
        if len(request) > MAX_REQUEST_BYTES:  # it would end the stream, with all its calls
            raise self.failure(QuorateError("VALUE_TOO_LARGE", f"key and value have {len(request)} bytes; nodes take at most 1 MiB"))
        if not self.session.ring.epoch and self.kind != TOPOLOGY:
            try:
                await self.session.fetch(self.session.ring, None, self.deadline)
            except QuorateError as unknown_ring:
                raise self.failure(unknown_ring) from None
        if self.session.ring.level < 3 and (self.options.get("ttl") or self.options.get("if_current")):  # older nodes ignore them
            raise self.failure(QuorateError("NOT_BUILT", "ttl and if_current need cluster level 3; run 'kvctl cluster upgrade'"))
        if self.session.spent > 0:
            self.session.spent -= 0.1
        node, error = self.first or self.choose(), None
        while node and not self.session.closed:
            numbered = wire.data(OPTIONS_FIELD[self.kind], write_options + wire.number(7, self.number + 1)) if write_options else b""
            attempt = Attempt(self.kind, request + numbered, self.deadline, self.only_boot)
            if isinstance(result := await self.result_of(attempt, node), bytes):
                return result
            error, node = result, await self.next(node, result, attempt.boot)
        raise self.failure(error or QuorateError("CONNECT_FAILED", "the client has no seeds, or no node in its datacenter"))

    async def next(self, node: Node, error: QuorateError, boot: bytes | None) -> Node | None:
        """The node for another attempt, when that is due. There is no boot if nothing was sent."""
        if boot is not None and self.kind >= PUT and error.reason not in NOTHING_WRITTEN:
            self.unsettled, self.number = self.unsettled or error, self.number + 1
            self.only_boot = None if self.anywhere else boot
        if error.reason in ("NODE_STARTING", "NODE_DRAINING"):
            node.avoid()
        unreached = boot is None and error.reason in ("CONNECT_FAILED", "CLUSTER_MISMATCH")
        if unreached:
            self.tried[node] = UNREACHABLE
        elif not await self.back_off(error):
            return None
        if self.only_boot is None:
            return self.choose()
        self.handed_back = self.redo is not None and self.redo()
        return None if self.handed_back or unreached or node not in self.session.ring.owners(self.bucket, self.key) else node

    def failure(self, last: QuorateError) -> QuorateError:
        error = QuorateError("CLIENT_CLOSED", "the client is closed") if self.session.closed else self.unsettled or last
        error.key, error.outcome_unknown = self.key_text, self.unsettled is not None
        return error

    async def result_of(self, attempt: Attempt, node: Node) -> bytes | QuorateError:
        """Leaves a silent node if another is worth asking, and that is safe."""
        self.tried[node] = self.tried.get(node, 0) + 1
        node.send(attempt)
        now = time.monotonic()
        period = min(PATIENCE, (self.deadline - now) / 2)
        while attempt.result is None:
            heard = node.heard
            try:
                await self.session.watch(attempt, min(now + period, self.deadline))
            except asyncio.CancelledError:
                attempt.end(b"")  # so it is not sent
                raise
            finally:
                self.session.watched.discard(attempt)
            if attempt.result is None and ((now := time.monotonic()) >= self.deadline or self.leaves(node, attempt, node.heard == heard)):
                attempt.end(QuorateError("DEADLINE", f"{node.address} has not answered in time"))
        return attempt.result

    def leaves(self, node: Node, attempt: Attempt, silent: bool) -> bool:
        if silent:
            node.avoid()
        other = self.choose()
        better = other is not None and not other.troubled and (node.troubled or other not in self.tried)
        if not better or self.only_boot is not None or self.session.spent + 1 > RESERVE:
            return False
        return attempt.boot is None or self.kind < PUT or self.anywhere or (self.redo is not None and self.redo())

    def choose(self) -> Node | None:
        """Prefers nodes that are well, then those tried least, near ones, and owners."""
        ring, ranked = self.session.ring, []
        for node in itertools.chain(ring.owners(self.bucket, self.key), ring.far):
            rank = node.troubled, self.tried.get(node, 0), ring.far[node]
            if rank == (False, 0, 0):
                return node
            if node.troubled:
                node.probe()
            if rank[1] != UNREACHABLE and not (rank[2] and self.options.get("consistency") == "local_quorum"):
                ranked.append((rank, node))
        return min(ranked, key=lambda pair: pair[0])[1] if ranked else None

    async def back_off(self, error: QuorateError) -> bool:
        """Retries are a tenth of the calls at most, or clients would multiply the load of a cluster that has too much."""
        self.answers += 1
        delay = max(error.retry_after, min(0.005 * 2 ** min(self.answers, 7), PATIENCE))
        if not error.retryable or time.monotonic() + delay >= self.deadline or (self.answers >= MAX_ANSWERS and not self.redo):
            return False
        allowed = self.session.spent + 1 <= RESERVE
        self.session.counters["retries" if allowed else "retries_refused"] += 1
        if allowed:
            self.session.spent += 1
            await asyncio.sleep(delay)
        return allowed
