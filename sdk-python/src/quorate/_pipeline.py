"""One connection to a node, with the stream that carries reads and writes in batches."""

import asyncio
import itertools
import ssl
import time
from collections import deque
from collections.abc import Awaitable
from typing import Protocol

from google.protobuf.message import DecodeError, Message

from . import _grpc as grpc
from . import _messages as pb
from ._attempt import TRANSACTIONS, Attempt, Operation
from ._batch import encode_operation
from ._credentials import Credentials
from ._errors import QuorateError, from_status, from_transport, from_unary_call
from ._limit import SendLimit
from ._moment import Moment
from ._order import FULL_SHARE
from ._pulse import MIN_DOWNLOAD_BYTES, PING_INTERVAL_SECONDS, SILENCE_SECONDS, Pulse
from ._state import ProcessState
from ._tasks import Tasks
from ._ticker import PATIENCE_SECONDS, PATIENCE_SECONDS_PER_KEY, Ticker
from ._windows import transfer_millis

NEXT_ADDRESS_SECONDS = 1
RETIRED_GRACE_SECONDS = 1
TRUST_SECONDS = 1.0
STALL_SECONDS = grpc.PING_AFTER_SECONDS + grpc.PING_TIMEOUT_SECONDS
MAX_BATCH_OPERATIONS = 1024
MAX_BATCH_BYTES = 1 << 20
# A larger transaction is a unary call. It would gain nothing from the stream, and delay the other operations there.
MAX_STREAMED_TRANSACTION_KEYS = 16
MAX_STREAMED_TRANSACTION_BYTES = 64 << 10

_PIPELINE_METHOD = "/quorate.kv.v1.KvService/Pipeline"
# Without this, a node that limps would send the client away with refusals, as it does with clients that do not know shares.
_ROUTES_BY_SHARE = ("quorate-routing", "share")
_UNARY_METHODS: dict[Operation, tuple[str, type[Message]]] = {
    "query": ("/quorate.kv.v1.KvService/Query", pb.QueryResponse),
    "query_index": ("/quorate.kv.v1.KvService/QueryIndex", pb.QueryIndexResponse),
    "transact_write": ("/quorate.kv.v1.KvService/TransactWrite", pb.TransactWriteResponse),
    "transact_get": ("/quorate.kv.v1.KvService/TransactGet", pb.TransactGetResponse),
    "scan": ("/quorate.kv.v1.KvService/Scan", pb.ScanResponse),
    "changes": ("/quorate.kv.v1.KvService/Changes", pb.ChangesResponse),
    "topology": ("/quorate.kv.v1.TopologyService/GetTopology", pb.GetTopologyResponse),
}


class PipelineEvents(Protocol):
    """What a pipeline tells its node."""

    def on_greeting(self, pipeline: Pipeline) -> None: ...

    def on_answer(self, epoch: int) -> None: ...

    def on_change(self) -> None: ...


class Pipeline:
    """A pipeline takes attempts only after the node's greeting, so an attempt at an unreachable node is known to have written nothing."""

    _connection: grpc.Connection
    _stream: grpc.Stream
    _connect_timeout: asyncio.Timeout

    def __init__(self, address: str, credentials: Credentials, tasks: Tasks, ticker: Ticker, events: PipelineEvents) -> None:
        self.pulse = Pulse()
        self._bytes_since_message = 0
        self.token = credentials.token
        self.answered = Moment.now()  #: When the last sign of life came.
        self.doubted = False  #: This puts the stream in doubt until the next one.
        self._metadata = [] if self.token is None else [("authorization", f"Bearer {self.token}")]
        self._address = address
        self._credentials = credentials
        self._tasks = tasks
        self._ticker = ticker
        self._events = events
        self._boot = 0
        self._cluster_id = ""
        self._takes_transactions = self._takes_queries = False
        self._ids = itertools.count(1)
        self._unanswered: dict[int, Attempt] = {}  # The limit and flow control bound their number.
        self._limit = SendLimit()
        self._unary_calls = 0
        self._connected = False
        self._greeted = False
        self._retired = False
        self._pinged = self.answered
        self._opened_at = 0.0
        self._silent_since = 0.0
        self._time_millis = self._lead_millis = 0  # The last message has told these.
        self._told_at = 0.0
        self._closing: asyncio.TimerHandle | None = None

    @property
    def usable(self) -> bool:
        return self._connection.accepts_calls and not self._stream.ended.done()

    @property
    def in_flight(self) -> int:
        return len(self._unanswered) + self._unary_calls

    @property
    def in_doubt(self) -> bool:
        """Whether the node may have frozen since its last answer, or the network has forgotten the connection, and a ping would tell."""
        return self._greeted and (self.doubted or self.answered.age() >= TRUST_SECONDS)

    async def run(self, connect_seconds: float) -> Exception:
        """Connects, lasts as long as the stream does, and returns why that has ended."""
        # A finally block would also run when a forked process discards this coroutine, and would close the parent's connection.
        try:
            cause = await self._connect_and_serve(connect_seconds)
        except Exception as error:
            cause = error
        except asyncio.CancelledError:
            self._close(ConnectionError("the client has stopped"))
            raise
        self._close(cause)
        return cause

    def send(self, queue: deque[Attempt], state: ProcessState) -> None:
        """Takes attempts from the queue until it is empty, or the limit or flow control stops the stream."""
        now = time.monotonic()
        if not self._unanswered:
            self._silent_since = now
        self._limit.advance(now, self.pulse.round_trip_seconds)
        while queue and not self._stream.unsent:
            batch = self._take_batch(queue, state.ring.cluster_id, now)
            if not batch:
                break
            if message := self._encode(batch, state, now):
                self._connection.send(self._stream, message)
        if queue and not self._stream.unsent:
            # A pong tells whether the calls that count are a backlog. While pongs make room, each is followed by the next ping at once.
            self.pulse.ping(now, PING_INTERVAL_SECONDS if self.pulse.backlog else 0)

    def retire(self) -> None:
        """Closes the connection as soon as the attempts under way have their answers, or are out of time."""
        self._retired = True
        if self._unanswered:
            seconds_left = max(attempt.deadline for attempt in self._unanswered.values()) - time.monotonic()
            self._closing = asyncio.get_running_loop().call_later(seconds_left + RETIRED_GRACE_SECONDS, self._forget_unanswered)
        self._close_if_retired()

    def close_if_stalled(self) -> None:
        """A proxy answers the pings of HTTP/2 even if the node behind it is frozen, so only the stream's own silence shows that."""
        now = time.monotonic()
        if now - self._silent_since >= STALL_SECONDS and any(attempt.deadline < now for attempt in self._unanswered.values()):
            self._connection.close(f"the node has answered no operation for {now - self._silent_since:.0f} s")

    async def _connect_and_serve(self, connect_seconds: float) -> Exception:
        """A name may stand for several nodes. Each gets a short time to greet, and then the slow ones get the full time."""
        tls = self._credentials.tls_for(self._address)
        ips = await grpc.resolve(self._address)
        candidates = deque((ip, NEXT_ADDRESS_SECONDS if len(ips) > 1 else connect_seconds) for ip in ips)
        failures = []
        while candidates:
            ip, seconds = candidates.popleft()
            cause = await self._serve(ip, tls, seconds)
            if self._greeted or len(ips) == 1:
                return cause
            if self._connected:
                self._connection.close()
            if isinstance(cause, TimeoutError) and seconds < connect_seconds:
                candidates.append((ip, connect_seconds))
            else:
                failures.append(cause)
        refusals = (failure for failure in failures if isinstance(failure, grpc.RpcError) and failure.status)
        return next(refusals, ConnectionError("; ".join(map(str, failures))))

    async def _serve(self, ip: str, tls: ssl.SSLContext | None, greeting_seconds: float) -> Exception:
        try:
            async with asyncio.timeout(greeting_seconds) as self._connect_timeout:
                self._connection = await grpc.connect(self._address, ip, tls, self._events.on_change)
                self._connection.on_data = self._heard_part
                self._connected = True
                self._opened_at = time.monotonic()
                self._stream = self._connection.open(_PIPELINE_METHOD, [*self._metadata, _ROUTES_BY_SHARE], self._receive)
                return await self._stream.ended or ConnectionError("the node has ended the stream")
        except TimeoutError:
            return TimeoutError(f"no node has answered within {greeting_seconds} s")
        except (OSError, grpc.RpcError) as error:
            return error

    def _take_batch(self, queue: deque[Attempt], cluster_id: str, now: float) -> list[Attempt]:
        """Once the oldest has used half of its timeout, the newest goes first. Otherwise each would leave just before its deadline."""
        batch: list[Attempt] = []
        batch_bytes = 0
        while queue and len(batch) < MAX_BATCH_OPERATIONS and batch_bytes < MAX_BATCH_BYTES:
            attempt = queue[0]
            newest_first = now - attempt.began > attempt.deadline - now and attempt.result is None and not attempt.bypasses_limit
            if newest_first:
                attempt = queue[-1]
            if cluster_id != self._cluster_id or attempt.only_boot is not None or attempt.windows:
                self._end_if_unsendable(attempt, cluster_id)
            if attempt.result is None:
                attempt.size = len(attempt.request)
                if not attempt.bypasses_limit:
                    if not self._limit.fits(attempt.size):
                        break
                    attempt.number = self._limit.sent(attempt.keys, attempt.size)
                batch.append(attempt)
                batch_bytes += attempt.size
            if newest_first:
                queue.pop()
            else:
                queue.popleft()
        return batch

    def _end_if_unsendable(self, attempt: Attempt, cluster_id: str) -> None:
        if cluster_id and cluster_id != self._cluster_id:
            problem = f"{self._address} belongs to cluster {self._cluster_id}, not to {cluster_id}"
            attempt.end(QuorateError("CLUSTER_MISMATCH", f"{problem}; check the address, or make a new client if the cluster was replaced"))
        elif attempt.only_boot not in (None, self._boot):
            attempt.end(QuorateError("CONNECT_FAILED", f"{self._address} has restarted"))
        elif attempt.windows and attempt.windows.succeeded:
            attempt.end(QuorateError("INTERRUPTED", "an earlier attempt has succeeded"))

    def _encode(self, batch: list[Attempt], state: ProcessState, now: float) -> bytes:
        """Returns the message of these attempts, and starts the unary calls among them."""
        operations: list[bytes] = []
        overdue_at = now + PATIENCE_SECONDS + self.pulse.round_trip_seconds
        delay_millis = None
        for attempt in batch:
            attempt.boot = self._boot
            attempt.since = now
            if attempt.call_age:
                attempt.request += attempt.call_age.encode(now)
            if attempt.windows:
                if delay_millis is None:
                    transfer = transfer_millis(sum(each.size for each in batch), state.request_bytes, len(state.ring.members))
                    delay_millis = int(1000 * self.pulse.round_trip_seconds) + transfer
                attempt.request += attempt.windows.open(self._node_millis(now), delay_millis)
                attempt.extra_millis = attempt.windows.extra_millis(delay_millis)
                attempt.until = attempt.windows.until
                attempt.overdue_at = now + PATIENCE_SECONDS + attempt.extra_millis / 1000
            elif attempt.operation in ("get", "query", "query_index"):
                attempt.overdue_at = overdue_at  # A page of a scan or a watch takes long at a healthy node too.
            elif attempt.operation in TRANSACTIONS:
                attempt.overdue_at = overdue_at + transfer_millis(attempt.size, state.request_bytes, len(state.ring.members)) / 1000
                attempt.overdue_at += attempt.keys * PATIENCE_SECONDS_PER_KEY
                if attempt.operation == "transact_write":
                    attempt.request += _start_time(self._node_millis(now) - int(1000 * (now - attempt.began)))
            if self._is_unary(attempt):
                self._unary_calls += 1
                self._tasks.spawn(self._call_unary(attempt))
            else:
                operation_id = next(self._ids)
                self._unanswered[operation_id] = attempt
                operations.append(encode_operation(operation_id, int(1000 * (attempt.deadline - now)), attempt.operation, attempt.request))
        return b"".join(operations)

    def _is_unary(self, attempt: Attempt) -> bool:
        if self._takes_transactions and attempt.operation in TRANSACTIONS:
            return attempt.keys > MAX_STREAMED_TRANSACTION_KEYS or attempt.size > MAX_STREAMED_TRANSACTION_BYTES
        return attempt.operation in _UNARY_METHODS and not (attempt.short_query and self._takes_queries)

    def _heard(self) -> None:
        self._bytes_since_message = 0
        self._heard_part(0)

    def _heard_part(self, size: int) -> None:
        now = time.monotonic()
        self._bytes_since_message += size
        if self._bytes_since_message >= MIN_DOWNLOAD_BYTES:
            self._ticker.downloads_until = now + SILENCE_SECONDS
        was_silent = self.pulse.silent
        self.pulse.heard(now)
        if was_silent and self.pulse.ping_open:
            self._ticker.time_ping(self.pulse)

    def _node_millis(self, now: float) -> int:
        """The time that the node would give a write now, as far as its last message tells."""
        passed_millis = int(1000 * (now - self._told_at))
        return self._time_millis + max(self._lead_millis, passed_millis)

    def _receive(self, message: bytes) -> None:
        response = pb.PipelineResponse.FromString(message)
        now = time.monotonic()
        self._heard()
        self._limit.advance(now, self.pulse.round_trip_seconds)
        self._time_millis, self._lead_millis, self._told_at = response.time_millis, response.lead_millis, now
        self.pulse.share = response.share if response.HasField("share") else FULL_SHARE
        if self._is_sign_of_life(response):
            self.answered, self.doubted = Moment.now(), False
        if response.pong:
            self.pulse.ponged(self._ticker.looked_at, now, backlog=response.backlog)
            if not response.backlog:
                self._limit.release()
        if response.outcomes:
            self._silent_since = now
        if response.HasField("greeting"):
            self._accept_greeting(response.greeting, now)
        self._events.on_answer(max(response.epoch, response.greeting.epoch))

        for outcome in response.outcomes:
            operation_id = outcome.id
            attempt = self._unanswered.get(operation_id)
            if attempt is None:
                continue
            succeeded = outcome.HasField(attempt.operation)
            if attempt.number:
                self._limit.answered(attempt.number, attempt.keys, attempt.size, succeeded=succeeded)
            if succeeded:
                attempt.end(getattr(outcome, attempt.operation))
            else:
                self._fail(attempt, from_status(self._address, outcome.error))
            del self._unanswered[operation_id]
        self._close_if_retired()

    def _is_sign_of_life(self, response: pb.PipelineResponse) -> bool:
        """A message that no call has waited for may have lain in the socket while this process was frozen between two calls."""
        waiting = self._ticker.waiting
        for outcome in response.outcomes:
            if self._unanswered.get(outcome.id) in waiting:
                return True
        if not response.pong:
            return response.HasField("greeting")
        # A held write has waited since before its second ping at the latest, so even the slowest node gets writes.
        awaited = (attempt.pulse is self.pulse and attempt.since <= self._pinged.monotonic for attempt in waiting)
        return self._pinged.age() < TRUST_SECONDS or any(awaited)

    def _fail(self, attempt: Attempt, error: QuorateError) -> None:
        if error.reason == "OVERLOADED":
            self.pulse.overloaded_at = time.monotonic()
        attempt.end(error)

    def _accept_greeting(self, greeting: pb.PipelineResponse.Greeting, now: float) -> None:
        self._connect_timeout.reschedule(None)
        self._greeted = True
        self._boot = greeting.boot
        self._cluster_id = greeting.cluster_id
        self._takes_transactions = greeting.transactions
        self._takes_queries = greeting.queries
        self.pulse.start_pings(self._send_ping, now - self._opened_at, now)
        self._events.on_greeting(self)

    def _send_ping(self) -> None:
        if not self._stream.ended.done():
            self._pinged = Moment.now()
            self._limit.pinged()
            self._connection.send(self._stream, b"")
            self._ticker.time_ping(self.pulse)

    async def _call_unary(self, attempt: Attempt) -> None:
        method, response_type = _UNARY_METHODS[attempt.operation]
        succeeded = False
        try:
            call = self._connection.unary(method, self._metadata, attempt.request, attempt.deadline - time.monotonic())
            response = await (_unless_ended(attempt, call) if attempt.wait_seconds else call)
            attempt.end(response_type.FromString(response))
            succeeded = True
            self._heard()
        except TimeoutError:
            attempt.end(QuorateError("DEADLINE", f"{self._address} has not answered in time"))
        except (grpc.RpcError, DecodeError) as error:
            self._fail(attempt, from_unary_call(self._address, error))
        except asyncio.CancelledError:
            attempt.end(QuorateError("CONNECTION_LOST", "the client has stopped"))
            raise
        self._unary_calls -= 1
        if attempt.number:
            self._limit.advance(time.monotonic(), self.pulse.round_trip_seconds)
            self._limit.answered(attempt.number, attempt.keys, attempt.size, succeeded=succeeded)
            self._events.on_change()
        self._close_if_retired()

    def _forget_unanswered(self) -> None:
        """No call waits for these answers, and a frozen node behind a proxy would keep the connection open for good."""
        self._unanswered.clear()
        self._close_if_retired()

    def _close_if_retired(self) -> None:
        if self._retired and not self.in_flight:
            self._connection.close()

    def _close(self, cause: Exception) -> None:
        self.pulse.stop_pings()
        if self._closing:
            self._closing.cancel()
        if self._connected:
            self._connection.close()
        end = from_transport(self._address, cause, "CONNECTION_LOST")
        # A draining node answers every operation that it has begun. After any other end, a write may have been applied.
        reason = "NODE_DRAINING" if end.reason == "NODE_DRAINING" else "CONNECTION_LOST"
        for attempt in self._unanswered.values():
            attempt.end(QuorateError(reason, f"the connection ended before the answer: {end.args[1]}"))
        self._unanswered.clear()


async def _unless_ended(attempt: Attempt, call: Awaitable[bytes]) -> bytes:
    """Cancels the call and raises TimeoutError when the attempt ends."""
    async with asyncio.timeout(None if attempt.result is None else 0) as scope:
        attempt.cancel_call = lambda: scope.reschedule(0)
        try:
            return await call
        finally:
            attempt.cancel_call = None


def _start_time(millis: int) -> bytes:
    """To append to a transaction. It keeps a node that resumes after a long pause from running the request again."""
    seconds, rest = divmod(millis, 1000)
    return pb.TransactWriteRequest(start_time=pb.Timestamp(seconds=seconds, nanos=rest * 1_000_000)).SerializeToString()
