"""Sends one request until it succeeds, or until the retry rules end it."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Generic, TypeVar

from google.protobuf.message import Message

from . import _messages as pb
from ._attempt import Attempt, Operation
from ._errors import QuorateError
from ._keys import BucketKey, key_text
from ._node import Node
from ._options import Options
from ._retry import Decision, Failure, Next, Situation, decide
from ._ring import BucketType
from ._router import Router

PATIENCE_SECONDS = 0.5
_WRITES = (pb.PutRequest, pb.DeleteRequest, pb.IncrementRequest, pb.UpdateSetRequest)

Response = TypeVar("Response", bound=Message)


@dataclass(slots=True)
class Target:
    """What a program has asked for. The calls that serve it, such as the get and the put of an update, share the deadline."""

    bucket: str
    key: bytes
    deadline: float
    options: Options
    majority: bool = False  #: The calls need at least a majority of the owners, whatever consistency the options name.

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
    can_start_over: Callable[[], bool] = lambda: False  #: This tells whether the write's update may begin again instead.


DEFAULT_RETRIES = Retries()
PERSISTENT = Retries(persistent=True)
IDEMPOTENT = Retries(persistent=True, idempotent=True)


class Call(Generic[Response]):
    """One request with its attempts. `decide` chooses each next step, and this class carries it out."""

    def __init__(self, operation: Operation, request: Message, target: Target, retries: Retries = DEFAULT_RETRIES) -> None:
        self.operation = operation
        self.target = target
        self.encoded = request.SerializeToString()
        self.tried: list[Node] = []
        self.start_over = False  #: The call has failed so that its update begins again.
        self._request = request
        self._retries = retries
        self._unreachable: tuple[Node, ...] = ()
        self._failures = 0
        self._redirected = False
        self._unsettled: QuorateError | None = None  # This is the first failure after which the write may have been applied.
        self._only_boot: int | None = None

    async def run(self, router: Router, first: Node | None = None) -> Response:
        """Returns the response, or raises QuorateError. If `first` is given, that node is asked before all others."""
        router.state.budget.earn()
        node = first or self._choose(router)
        error = None
        while node and not router.state.client.closed:
            attempt = Attempt(self.operation, self.encoded, self.target.deadline, self._only_boot)
            result = await self._try(router, node, attempt)
            if not isinstance(result, QuorateError):
                return result  # type: ignore[return-value]  # A cast would be a call.
            error = result
            failure = self._record(router, node, attempt, error)
            node = await self._carry_out(router, node, decide(self._situation(router, node), failure))

        if router.state.client.closed:
            error = QuorateError("CLIENT_CLOSED", "the client is closed")
        else:
            error = self._unsettled or error or QuorateError("CONNECT_FAILED", "the client has no seeds, or no node in its datacenter")
        error.outcome_unknown = self._unsettled is not None
        raise error

    def _choose(self, router: Router) -> Node | None:
        local_only = self.target.options.get("consistency") == "local_quorum"
        return router.choose(
            self.target.bucket, self.target.key, self.tried, self._unreachable, local_only=local_only, read=self.operation == "get"
        )

    async def _try(self, router: Router, node: Node, attempt: Attempt) -> Message | QuorateError:
        """Waits for the node's answer until the deadline, or until another node is the better choice."""
        self.tried.append(node)
        node.send(attempt)
        now = time.monotonic()
        timed_since = now if self.operation == "get" and node.pace.start_timing(now) else None
        half = (attempt.deadline - now) / 2
        patience = half if half < PATIENCE_SECONDS else PATIENCE_SECONDS  # min() takes five times as long.
        wake_at = now + patience
        while attempt.result is None:
            answers_before = node.answers
            try:
                await router.alarms.set(attempt, wake_at)
            except asyncio.CancelledError:
                attempt.end(QuorateError("INTERRUPTED", "the call was cancelled"))
                raise
            finally:
                router.alarms.clear(attempt)
            if attempt.result is None:
                now = time.monotonic()
                wake_at = min(now + patience, attempt.deadline)
                if now < attempt.deadline and node.answers == answers_before:
                    node.avoid()
                if now >= attempt.deadline or self._should_leave(router, node, attempt):
                    attempt.end(QuorateError("DEADLINE", f"{node.address} has not answered in time"))
        if timed_since is not None:
            # A failure counts as slow. Otherwise a node that refuses at once would attract all reads.
            least = PATIENCE_SECONDS if isinstance(attempt.result, QuorateError) else 0.0
            node.pace.measured(max(least, time.monotonic() - timed_since))
        return attempt.result

    def _should_leave(self, router: Router, slow: Node, attempt: Attempt) -> bool:
        other = self._choose(router)
        promising = other is not None and not other.troubled and (slow.troubled or other not in self.tried)
        if not promising or self._only_boot is not None or not router.state.budget.available:
            return False
        may_have_written = attempt.boot is not None and isinstance(self._request, _WRITES)
        # Another owner may be unable to tell the outcome of a linearizable write, so that waits for a node that is only busy.
        if may_have_written and not slow.troubled and router.state.ring.types.get(self.target.bucket) is BucketType.LINEARIZABLE:
            return False
        return not may_have_written or self._may_repeat_anywhere(router) or self._retries.can_start_over()

    def _may_repeat_anywhere(self, router: Router) -> bool:
        """A second write does no harm to a latest value or a set, and the owners of a linearizable key never apply one twice."""
        bucket_type = router.state.ring.types.get(self.target.bucket)
        return self._retries.idempotent or bucket_type in (BucketType.LATEST, BucketType.SET, BucketType.LINEARIZABLE)

    def _record(self, router: Router, node: Node, attempt: Attempt, error: QuorateError) -> Failure:
        redirect = False
        if error.reason in ("NODE_STARTING", "NODE_DRAINING"):
            node.avoid()
            redirect = not self._redirected and self._unsettled is None
            self._redirected = True
        if error.reason == "NODE_DRAINING":
            node.pace.begin_ramp(time.monotonic())  # The last answers of the node must not bring the calls back.
        failure = Failure(error.reason, sent=attempt.boot is not None, retry_after_seconds=error.retry_after, redirect=redirect)
        if failure.unreachable:
            self._unreachable += (node,)
        elif not redirect:
            self._failures += 1
        if failure.may_have_written and isinstance(self._request, _WRITES):
            self._request.options.attempt += 1
            self.encoded = self._request.SerializeToString()
            self._unsettled = self._unsettled or error
            self._only_boot = None if self._may_repeat_anywhere(router) else attempt.boot
        elif error.reason == "PRECONDITION_FAILED" and self._is_first_linearizable_retry(router):
            self._unsettled = None
        return failure

    def _is_first_linearizable_retry(self, router: Router) -> bool:
        """A node refuses such a retry only if the first attempt was refused. With more attempts, another one may have been applied."""
        linearizable = router.state.ring.types.get(self.target.bucket) is BucketType.LINEARIZABLE
        return linearizable and isinstance(self._request, _WRITES) and self._request.options.attempt == 2

    def _situation(self, router: Router, node: Node) -> Situation:
        pinned = self._only_boot is not None
        return Situation(
            failures=self._failures,
            seconds_left=self.target.deadline - time.monotonic(),
            has_budget=router.state.budget.available,
            persistent=self._retries.persistent,
            pinned=pinned,
            at_owner=node.address in router.state.ring.owners(self.target.bucket, self.target.key),
            can_start_over=pinned and self._retries.can_start_over(),
        )

    async def _carry_out(self, router: Router, failed: Node, decision: Decision) -> Node | None:
        """Returns the node for the next attempt when that is due, or None if the call ends."""
        counters = router.state.client.counters
        if decision.costs_budget:
            router.state.budget.spend()
            counters["retries"] += 1
        if decision.delay_seconds:
            await asyncio.sleep(decision.delay_seconds)
        match decision.next:
            case Next.ANY_NODE:
                return self._choose(router)
            case Next.SAME_BOOT:
                # The ring may have changed during the delay.
                return failed if self._situation(router, failed).at_owner else None
            case Next.START_OVER:
                self.start_over = True
            case Next.OUT_OF_BUDGET:
                counters["retries_refused"] += 1
        return None
