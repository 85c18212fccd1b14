"""Sends one request until it succeeds, or until the retry rules end it."""

import asyncio
import math
import os
import random
import time
from collections.abc import Awaitable
from dataclasses import dataclass

from google.protobuf.message import Message

from . import _messages as pb
from ._attempt import MAX_STREAMED_QUERY_KEYS, QUERIES, TRANSACTIONS, UNLIMITED_OPERATIONS, Attempt, Operation
from ._call_age import CallAge
from ._errors import QuorateError
from ._keys import BucketKey, key_text
from ._node import Node
from ._options import Options
from ._order import LAG_FLOOR_MILLIS
from ._pulse import Pulse
from ._retry import REDIRECTS, Decision, Failure, Next, Situation, decide
from ._ring import BucketType
from ._router import Route, Router
from ._ticker import PATIENCE_SECONDS, TICK_SECONDS, is_overdue
from ._windows import BYTES_PER_MILLI, Windows

MIN_REDIRECTS = 2  #: A call may be redirected once for each further owner, or this often if the client knows fewer owners.
_WRITES = (pb.PutRequest, pb.DeleteRequest, pb.IncrementRequest, pb.UpdateSetRequest)


@dataclass(slots=True)
class Target:
    """What a program has asked for. The calls that serve it, such as the get and the put of an update, share the deadline."""

    bucket: str
    key: bytes
    deadline: float
    options: Options
    majority: bool = False  #: The calls need at least a majority of the owners, whatever consistency the options name.
    urgent: bool = False  #: The calls belong to a lease, and wait for no others.
    shared_attempts: list[Attempt] | None = None  #: This is set if several callers share the request, and collects its attempts.

    @property
    def bucket_key(self) -> BucketKey:
        return self.bucket, self.key

    def error(self, reason: str, message: str) -> QuorateError:
        return QuorateError(reason, message, key_text(self.key))


@dataclass(frozen=True, kw_only=True)
class Retries:
    """The freedom that a call has beyond the default rules."""

    persistent: bool = False  #: Only the deadline and the budget limit the attempts.
    idempotent: bool = False  #: Applying the write twice does no harm, so it may always go to any node.
    creates: bool = False  #: The write's context is that of an absent key, and so names no version.


DEFAULT_RETRIES = Retries()
PERSISTENT = Retries(persistent=True)
IDEMPOTENT = Retries(persistent=True, idempotent=True)


class Call[Response: Message]:
    """One request with its attempts. `decide` chooses each next step, and this class carries it out.

    A hedge leaves the attempt under way open, and takes its place as the one that is retried. The first valid success wins.
    With five owners, the hedge can meet a second troubled node while a majority is fit. It is then given up for an untried owner.
    """

    def __init__(self, operation: Operation, request: Message, target: Target, retries: Retries = DEFAULT_RETRIES) -> None:
        self.operation = operation
        self.target = target
        self.encoded = request.SerializeToString()
        self.tried: list[Node] = []
        self.answered_by: Node | None = None
        self._request = request
        self._retries = retries
        self._began = time.monotonic()
        self._attempts: list[Attempt] = []  # There is one for each node in `tried`.
        self._unsent_moves = 0
        self._moved_free_at: float | None = None
        self._unreachable: tuple[Node, ...] = ()
        self._failures = 0
        self._redirects = 0
        self._hedged: tuple[Node, Attempt] | None = None  # This is the attempt that the call's one hedge has left open.
        self._renewed = False  # The write has gone on under a new request id.
        self._unsettled: QuorateError | None = None  # This is the first failure after which the write may have been applied.
        self._only_boot: int | None = None
        self._age: CallAge | None = None

    @property
    def attempt_count(self) -> int:
        """An attempt that has moved before it was sent counts once. `tried` has both nodes, so that the call avoids the one it has left."""
        return len(self.tried) - self._unsent_moves

    def run(self, router: Router, first: Node | None = None) -> Awaitable[Response]:
        """Gives the response, or raises QuorateError. If `first` is given, that node is asked before all others."""
        return self._run(router, first) if len(self.encoded) < BYTES_PER_MILLI else self._run_counted(router, first)

    async def _run_counted(self, router: Router, first: Node | None) -> Response:
        size = len(self.encoded)
        router.state.request_bytes += size
        try:
            return await self._run(router, first)
        finally:
            router.state.request_bytes -= size

    async def _run(self, router: Router, first: Node | None) -> Response:
        router.state.budget.earn()
        node = first or router.fit_first_owner(self.target.bucket, self.target.key) or router.choose(self._route())
        error = None
        windows = self._new_windows(router)
        unrepeatable = isinstance(self._request, _WRITES) and self._is_unrepeatable(router)
        while node and not router.state.client.closed:
            attempt = Attempt(
                self.operation, self.encoded, self.target.deadline, time.monotonic(), node.pulse, self._began, self._only_boot
            )
            attempt.bypasses_limit = self.target.urgent or self.operation in UNLIMITED_OPERATIONS
            if self.operation in TRANSACTIONS:
                attempt.keys = _key_count(self._request)
            elif self.operation in QUERIES:
                attempt.short_query = _is_short_query(self._request)
            elif self.operation == "changes":
                attempt.wait_seconds = _wait_seconds(self._request)
            attempt.windows = windows
            attempt.call_age = self._age
            attempt.cautious = unrepeatable
            if self._moved_free_at is not None:
                # The one free move must not be lost on a connection that has failed together with the first.
                attempt.cautious = True
                node.doubt_unless_answered_since(self._moved_free_at)
            self.tried.append(node)
            self._attempts.append(attempt)
            if self.target.shared_attempts is not None:
                self.target.shared_attempts.append(attempt)
            node.send(attempt)
            better = await self._wait(router, node, attempt)
            if isinstance(attempt.result, Message):
                self.answered_by = node
                return attempt.result  # type: ignore[return-value]  # A cast would be a call.
            if better is None and attempt.result and not self._earlier_has_won():
                error = attempt.result
                failure = self._record(router, node, attempt, error)
                better = await self._retry(router, node, failure)
            node = None if self._earlier_has_won() else better

        if self._hedged and not self._ends_transaction(error):
            earlier = await self._finish_earlier(router, *self._hedged)
            if isinstance(earlier, Message):
                return earlier  # type: ignore[return-value]
            if self._ends_transaction(earlier):
                error = earlier
            if error and self._is_unapplied_repetition(error) and not self._unsettled:
                if earlier.reason == "PRECONDITION_FAILED":
                    error = earlier
                elif isinstance(self._request, _WRITES):
                    self._renew_request_id(self._request)
                    return await self._run(router, None)
        if self._ends_transaction(error):
            self._unsettled = None
        if router.state.client.closed:
            error = QuorateError("CLIENT_CLOSED", "the client is closed")
        else:
            error = self._unsettled or error or QuorateError("CONNECT_FAILED", "the client has no seeds, or no node in its datacenter")
        error.outcome_unknown = self._unsettled is not None
        raise error

    def _ends_transaction(self, error: QuorateError | None) -> bool:
        """Whether the failure holds for all attempts of a transaction: none has written or will write."""
        if self.operation != "transact_write" or error is None:
            return False
        return error.reason == "PRECONDITION_FAILED" or (error.reason == "REQUEST_INVALID" and "action" in error.details)

    def _changes_keys(self) -> bool:
        """A transaction does, but is hedged and repeated like a read, since all its attempts share one record in the cluster."""
        return self.operation == "transact_write" or isinstance(self._request, _WRITES)

    def _new_windows(self, router: Router) -> Windows | None:
        """A bucket that the ring lacks may have the type latest or set. If it has another one, nodes ignore the window."""
        request = self._request
        if isinstance(request, pb.PutRequest | pb.DeleteRequest | pb.UpdateSetRequest):
            bucket_type = router.state.ring.types.get(self.target.bucket)
            if bucket_type in (None, BucketType.LATEST, BucketType.SET):
                return Windows(type(request))
        return None

    def _is_unrepeatable(self, router: Router) -> bool:
        bucket_type = router.state.ring.types.get(self.target.bucket)
        if bucket_type is BucketType.LINEARIZABLE:
            return not self._names_a_version()
        return bucket_type is not BucketType.LATEST and bucket_type is not BucketType.SET

    def _names_a_version(self) -> bool:
        request = self._request
        if not isinstance(request, pb.PutRequest | pb.DeleteRequest) or not request.context:
            return False
        return not (request.options.carried or request.options.if_absent or self._retries.creates)

    def _route(self) -> Route:
        local_only = self.target.options.get("consistency") == "local_quorum"
        # An earlier attempt on a silent connection says nothing about the connection that has replaced it.
        earlier = zip(self.tried[:-1], self._attempts, strict=False)
        tried = [node for node, attempt in earlier if node.pulse is attempt.pulse or not attempt.pulse.silent] + self.tried[-1:]
        return Route(self.target.bucket, self.target.key, tried, self._unreachable, local_only)

    async def _wait(self, router: Router, node: Node, attempt: Attempt) -> Node | None:
        """Waits until the attempt ends, or returns the node to which the call turns before that."""
        while attempt.result is None:
            waiter = router.ticker.wait(attempt)
            if self._hedged:
                self._hedged[1].waiter = waiter
            try:
                await waiter
            except asyncio.CancelledError:
                attempt.end(QuorateError("INTERRUPTED", "the call was cancelled"))
                raise
            finally:
                router.ticker.clear(attempt)
            if attempt.result is not None:
                break
            now = time.monotonic()
            if self._earlier_has_won():
                attempt.end(QuorateError("INTERRUPTED", "an earlier attempt has succeeded"))
            elif now >= attempt.deadline:
                attempt.end(_no_answer(node))
            elif better := self._review(router, node, attempt, now):
                return better
        return None

    def _review(self, router: Router, node: Node, attempt: Attempt, now: float) -> Node | None:
        """Looks for a better node than the one at which the attempt waits, and returns it if the call goes on there."""
        attempt.review_at = _next_review(attempt.since, now)
        sent = attempt.boot is not None
        # A node whose success came too late can serve a write with a window again.
        may_return = attempt.until != 0 and self._hedged is not None and self._hedged[1].result is not None
        lag_millis = attempt.pulse.silence_millis if sent else attempt.pulse.lag_millis
        may_leave = not sent or lag_millis > LAG_FLOOR_MILLIS or attempt.pulse.share == 0
        better = router.better(self._route(), attempt.pulse, lag_millis, untried=sent and not may_return) if may_leave else None
        if not sent and self._only_boot is None:
            if better:
                attempt.end(QuorateError("INTERRUPTED", "the call has moved to another node"))
                self._unsent_moves += 1
                if self.target.shared_attempts is not None:
                    self.target.shared_attempts.remove(attempt)
            return better

        if better and not self._has_waited_enough(router, attempt.pulse, better, now):
            better = None
        due_at = attempt.since + self._patience_seconds(router, attempt)
        if now < due_at:
            attempt.review_at = min(attempt.review_at, due_at)
            return None
        if better is None and not self._was_hedged() and is_overdue(attempt, now):
            other = router.choose(self._route())
            better = None if other in self.tried else other
        free = attempt.pulse.silent and self._may_move_free(better)
        if better is None or not (free or router.state.budget.available):
            if not attempt.pulse.silent and attempt.pulse.ping_open:
                attempt.review_at = min(attempt.review_at, attempt.pulse.silent_at)
            return None
        self._pay(router, free=free)
        if self._was_hedged():
            silence = _no_answer(node)
            attempt.end(silence)
            self._record(router, node, attempt, silence)
            return better
        if isinstance(self._request, _WRITES):
            self._count_attempt(self._request, attempt)
        self._hedged = node, attempt
        return better

    def _has_waited_enough(self, router: Router, awaited: Pulse, better: Node, now: float) -> bool:
        """Connections take turns on a full line. So a short silence counts only if the call is hedged at once, and the lag is known."""
        if awaited.silent or awaited.share == 0:
            return True
        hedges_at_once = not isinstance(self._request, _WRITES) or self.target.bucket in router.state.ring.linearizable
        return hedges_at_once and better.knows_lag(now)

    def _patience_seconds(self, router: Router, attempt: Attempt) -> float:
        """How long an attempt that was sent has the call to itself, although its node has stalled."""
        request = self._request
        earlier = self._hedged[1].result if self._hedged else None
        # After a final failure of the earlier attempt, the call only waits to learn its outcome.
        if self._only_boot is not None or (isinstance(earlier, QuorateError) and not earlier.retryable):
            return math.inf
        if_harmless = PATIENCE_SECONDS if self._was_hedged() else 0
        if not isinstance(request, _WRITES):
            return if_harmless
        if router.state.ring.types.get(self.target.bucket) is BucketType.LINEARIZABLE:
            # A version never returns, so at most one attempt of a compare-and-set applies. Another owner could only confirm other writes.
            return if_harmless if self._names_a_version() else math.inf
        # A hedge with a window is given up too, since the earlier attempt can no longer end the call.
        if (attempt.until or not self._was_hedged()) and self._may_repeat_anywhere(router):
            # A first attempt that is only slow could undo the caller's next write, so the node gets much more time.
            return min(PATIENCE_SECONDS + attempt.extra_millis / 1000, (attempt.deadline - attempt.since) / 2)
        return math.inf

    def _was_hedged(self) -> bool:
        return self._hedged is not None or self._renewed

    def _earlier_has_won(self) -> bool:
        """Whether the attempt that was hedged has the result of the call."""
        result = self._hedged[1].result if self._hedged else None
        return isinstance(result, Message) or self._ends_transaction(result)

    async def _wait_for_earlier(self, earlier: Attempt, until: float) -> None:
        if earlier.result is None:
            earlier.waiter = asyncio.get_running_loop().create_future()
            await asyncio.wait([earlier.waiter], timeout=until - time.monotonic())

    async def _finish_earlier(self, router: Router, node: Node, earlier: Attempt) -> Message | QuorateError:
        """Returns the result of the attempt that was hedged. No failure is final while that attempt may still succeed."""
        if not router.state.client.closed:
            await self._wait_for_earlier(earlier, earlier.deadline)
        result = _no_answer(node) if earlier.result is None else earlier.result
        if isinstance(result, Message):
            self.answered_by = node
            return result
        if Failure(result.reason).may_have_written and self._changes_keys() and not self._is_unapplied_repetition(result):
            self._unsettled = self._unsettled or result
        return result

    def _is_unapplied_repetition(self, error: QuorateError) -> bool:
        """Whether an attempt of a hedged write has written nothing, and its node only cannot tell what became of the other one."""
        return self._hedged is not None and error.reason == "OUTCOME_UNKNOWN" and error.details.get("only_earlier_attempts") == "true"

    def _renew_request_id(self, request: pb.PutRequest | pb.DeleteRequest | pb.IncrementRequest | pb.UpdateSetRequest) -> None:
        """Only a first attempt gets a clear answer to its condition. All attempts must have ended, and none may have been applied."""
        request.options.request_id = os.urandom(len(request.options.request_id))
        request.options.attempt = 1
        self.encoded = request.SerializeToString()
        self._hedged, self._age, self._renewed = None, None, True

    def _may_repeat_anywhere(self, router: Router) -> bool:
        """A second write does no harm to a latest value or a set, and the owners of a linearizable key never apply one twice."""
        bucket_type = router.state.ring.types.get(self.target.bucket)
        return self._retries.idempotent or bucket_type in (BucketType.LATEST, BucketType.SET, BucketType.LINEARIZABLE)

    def _record(self, router: Router, node: Node, attempt: Attempt, error: QuorateError) -> Failure:
        missed = attempt.windows is not None and attempt.windows.missed(error, time.monotonic() - attempt.since)
        redirect = missed or (error.reason in REDIRECTS and self._can_redirect(router))
        failure = Failure(error.reason, sent=attempt.boot is not None, retry_after_seconds=error.retry_after, redirect=redirect)
        if failure.unreachable:
            self._unreachable += (node,)
        elif redirect:
            self._redirects += not missed
        else:
            self._failures += 1
        if failure.may_have_written and self._changes_keys() and not self._is_unapplied_repetition(error):
            self._unsettled = self._unsettled or error
            if isinstance(self._request, _WRITES):
                self._count_attempt(self._request, attempt)
                self._only_boot = None if self._may_repeat_anywhere(router) else attempt.boot
        elif error.reason == "PRECONDITION_FAILED" and self._is_first_linearizable_retry(router):
            self._unsettled = None
        return failure

    def _can_redirect(self, router: Router) -> bool:
        further_owners = len(router.state.ring.owners(self.target.bucket, self.target.key)) - 1
        if self._only_boot is not None or self._redirects >= max(further_owners, MIN_REDIRECTS):
            return False
        return router.choose(self._route()) not in (None, *self.tried)

    def _count_attempt(self, request: pb.PutRequest | pb.DeleteRequest | pb.IncrementRequest | pb.UpdateSetRequest, sent: Attempt) -> None:
        """Tells the next node that an earlier attempt may have been applied."""
        request.options.attempt += 1
        self._age = self._age or CallAge(type(request), sent.since)
        if isinstance(request, pb.DeleteRequest) and not request.context:
            # Below level 12, the node then reports a value that the retry could not remove.
            request.options.carried = True
        self.encoded = request.SerializeToString()

    def _may_move_free(self, to: Node | None) -> bool:
        """Leaving a dead node adds no load. The other one need not be connected yet, since it gets the attempt only once it answers."""
        return self._moved_free_at is None and to is not None and to.pulse.takes_free_moves(time.monotonic())

    def _pay(self, router: Router, *, free: bool) -> None:
        if free:
            self._moved_free_at = time.monotonic()
            router.state.client.counters["free_moves"] += 1
        else:
            router.state.budget.spend()
        router.state.client.counters["retries"] += 1

    def _is_first_linearizable_retry(self, router: Router) -> bool:
        """A node refuses such a retry only if the first attempt was refused. With more attempts, another one may have been applied."""
        linearizable = router.state.ring.types.get(self.target.bucket) is BucketType.LINEARIZABLE
        return linearizable and not self._was_hedged() and isinstance(self._request, _WRITES) and self._request.options.attempt == 2

    def _is_owner(self, router: Router, node: Node) -> bool:
        return node.address in router.state.ring.owners(self.target.bucket, self.target.key)

    def _situation(self, router: Router, node: Node, failure: Failure, *, free: bool) -> Situation:
        return Situation(
            failures=self._failures,
            seconds_left=self.target.deadline - time.monotonic(),
            has_budget=free or router.state.budget.allows_retry_after(failure),
            persistent=self._retries.persistent,
            pinned=self._only_boot is not None,
            at_owner=self._is_owner(router, node),
        )

    def _earlier_connection_is_dead(self) -> bool:
        if self._hedged is None:
            return False
        earlier = self._hedged[1]
        if isinstance(earlier.result, QuorateError):
            return earlier.result.reason == "CONNECTION_LOST"
        return earlier.pulse.silent

    def _decide_and_pay(self, router: Router, failed: Node, failure: Failure) -> Decision:
        lost = failure.reason == "CONNECTION_LOST"
        # Choosing also pings the quiet owners, which shows whether the node of the earlier attempt has frozen since the hedge.
        to = router.choose(self._route()) if self._only_boot is None and (lost or self._hedged) else None
        free = (lost or self._earlier_connection_is_dead()) and self._may_move_free(to)
        decision = decide(self._situation(router, failed, failure, free=free), failure)
        if decision.costs_budget:
            self._pay(router, free=free)
        return decision

    def _pause_seconds(self, decision: Decision, failed_at: float) -> float:
        if decision.next not in (Next.ANY_NODE, Next.SAME_BOOT):
            return 0
        delay = decision.delay_seconds
        spare = (self.target.deadline - failed_at - delay) / 2
        # A node waits only a second for the next window. After a longer one, an earlier repetition would get a time from the future.
        last = self._attempts[-1]
        excess = last.windows.excess_seconds(failed_at - last.since) if last.windows and last.until else 0
        # At random, so that a refused batch does not return all at once.
        return max(delay + random.random() * min(delay, spare), min(excess, spare))

    async def _retry(self, router: Router, failed: Node, failure: Failure) -> Node | None:
        """Returns the node for the next attempt when that is due, or None if the call ends."""
        failed_at = time.monotonic()
        decision = self._decide_and_pay(router, failed, failure)
        if decision.next is Next.OUT_OF_BUDGET:
            router.state.client.counters["retries_refused"] += 1
        # The call has to wait for its earlier attempt anyway. Meanwhile the budget may recover, or that attempt's node may turn out dead.
        while decision.next is Next.OUT_OF_BUDGET and self._hedged and self._hedged[1].result is None:
            await self._wait_for_earlier(self._hedged[1], min(_next_review(failed_at, time.monotonic()), self.target.deadline))
            if self._earlier_has_won() or router.state.client.closed:
                return None
            decision = self._decide_and_pay(router, failed, failure)
        if pause_seconds := self._pause_seconds(decision, failed_at):
            until = failed_at + pause_seconds
            if self._hedged:
                await self._wait_for_earlier(self._hedged[1], until)
            if not self._earlier_has_won():
                await asyncio.sleep(until - time.monotonic())
        match decision.next:
            case Next.ANY_NODE:
                return router.choose(self._route())
            case Next.SAME_BOOT:
                # The ring may have changed during the delay.
                return failed if self._is_owner(router, failed) else None
        return None


def _next_review(since: float, now: float) -> float:
    """Reviews become rarer, so that thousands of calls at a frozen node do not keep the event loop busy."""
    return now + max(TICK_SECONDS, (now - since) / 3)


def _key_count(request: Message) -> int:
    if isinstance(request, pb.TransactWriteRequest):
        return len(request.actions)
    return len(request.items) if isinstance(request, pb.TransactGetRequest) else 1


def _is_short_query(request: Message) -> bool:
    if not isinstance(request, pb.QueryRequest | pb.QueryIndexRequest):
        return False
    return not request.count_only and 0 < request.limit <= MAX_STREAMED_QUERY_KEYS


def _wait_seconds(request: Message) -> float:
    return request.wait.seconds + request.wait.nanos / 1e9 if isinstance(request, pb.ChangesRequest) else 0


def _no_answer(node: Node) -> QuorateError:
    return QuorateError("DEADLINE", f"{node.address} has not answered in time")
