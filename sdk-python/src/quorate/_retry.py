"""Decides what follows a failed attempt. This module knows neither nodes nor clocks, so tables can test every case.

A read may go to any node, and so may a write that cannot have been applied. After that, the write is pinned: it goes only to the same
boot of the same owner, which remembers its request id. Any other node could bring back a value that has been replaced since.
"""

import enum
from dataclasses import dataclass

MAX_ATTEMPTS = 5
FIRST_DELAY_SECONDS = 0.01
MAX_DELAY_SECONDS = 0.5
RESERVE_RETRIES = 100
RETRIES_PER_CALL = 0.1

# These sets are the columns of the table in docs/reference/errors.md. A reason that is in neither may have written, and is not retried.
RETRYABLE = frozenset(
    {
        "CONNECT_FAILED",
        "CONNECTION_LOST",
        "DEADLINE",
        "NODE_DRAINING",
        "NODE_STARTING",
        "NOT_ENOUGH_REPLICAS_ALIVE",
        "OVERLOADED",
        "QUORUM_NOT_MET",
        "RECORD_CORRUPT",
    }
)
NOTHING_WRITTEN = frozenset(
    {
        "BUCKET_NOT_FOUND",
        "CHANGES_OFF",
        "CLUSTER_MISMATCH",
        "CONTEXT_INVALID",
        "CONTEXT_REQUIRED",
        "CURSOR_EXPIRED",
        "INDEX_NOT_FOUND",
        "INDEX_NOT_READY",
        "KEY_EMPTY",
        "KEY_TOO_LARGE",
        "NODE_DRAINING",
        "NODE_NOT_FOUND",
        "NODE_STARTING",
        "NOT_BUILT",
        "NOT_ENOUGH_REPLICAS_ALIVE",
        "OVERLOADED",
        "PRECONDITION_FAILED",
        "QUORUM_INVALID",
        "RECORD_CORRUPT",
        "REQUEST_INVALID",
        "RIGHT_MISSING",
        "STORAGE_FULL",
        "TOKEN_UNKNOWN",
        "TOO_MANY_SIBLINGS",
        "VALUE_TOO_LARGE",
        "WRONG_BUCKET_TYPE",
    }
)
#: These refusals say something about one node, and are no sign of overload. Another owner may well serve the call.
REDIRECTS = frozenset({"NODE_DRAINING", "NODE_STARTING", "NOT_ENOUGH_REPLICAS_ALIVE"})


@dataclass(frozen=True)
class Failure:
    """How one attempt has failed."""

    reason: str
    sent: bool = True
    retry_after_seconds: float = 0.0
    redirect: bool = False  #: The attempt has only missed its window, or its reason is in REDIRECTS and an untried owner is left.

    @property
    def unreachable(self) -> bool:
        """Whether the client found no node of its cluster at the address."""
        return not self.sent and self.reason in ("CONNECT_FAILED", "CLUSTER_MISMATCH")

    @property
    def may_have_written(self) -> bool:
        """Whether a write that failed like this may take effect nevertheless."""
        return self.sent and self.reason not in NOTHING_WRITTEN


@dataclass(frozen=True, kw_only=True)
class Situation:
    """What is known about a call, including its latest failure."""

    failures: int  #: This count leaves out the attempts at unreachable nodes, and the redirects.
    seconds_left: float
    has_budget: bool
    persistent: bool  #: Only the deadline and the budget limit the attempts.
    pinned: bool  #: The call is a write that may have been applied, and must not be applied twice.
    at_owner: bool  #: The node of the failed attempt owns the key.


class Next(enum.Enum):
    """How a call continues."""

    FAIL = enum.auto()
    OUT_OF_BUDGET = enum.auto()  #: The call fails only because the client has made too many retries.
    ANY_NODE = enum.auto()
    SAME_BOOT = enum.auto()


@dataclass(frozen=True)
class Decision:
    """The next step, and its price. An attempt that has put no load on any node costs no budget."""

    next: Next
    delay_seconds: float = 0.0
    costs_budget: bool = False


def decide(situation: Situation, failure: Failure) -> Decision:
    """Returns whether, where and when a call is tried again."""
    step = _safe_step(situation, failure)
    if step is Next.FAIL or failure.unreachable or failure.redirect:
        return Decision(step)

    exhausted = situation.failures >= MAX_ATTEMPTS and not situation.persistent
    delay = max(failure.retry_after_seconds, _backoff_seconds(situation.failures))
    if failure.reason not in RETRYABLE or exhausted or delay >= situation.seconds_left:
        return Decision(Next.FAIL)
    if not situation.has_budget:
        return Decision(Next.OUT_OF_BUDGET)
    return Decision(step, delay, costs_budget=True)


def _safe_step(situation: Situation, failure: Failure) -> Next:
    if not situation.pinned:
        return Next.ANY_NODE
    # A node that does not own the key forwards the write, and might choose another owner the second time.
    if failure.unreachable or not situation.at_owner:
        return Next.FAIL
    return Next.SAME_BOOT


def _backoff_seconds(failures: int) -> float:
    doublings = min(failures - 1, 10)
    return min(FIRST_DELAY_SECONDS * 2.0**doublings, MAX_DELAY_SECONDS)


class RetryBudget:
    """Limits retries to a tenth of the calls plus a reserve, so that clients do not multiply the load of an overloaded cluster."""

    def __init__(self) -> None:
        self._spent = 0.0

    @property
    def available(self) -> bool:
        return self._spent + 1 <= RESERVE_RETRIES

    def allows_retry_after(self, failure: Failure) -> bool:
        """A lost connection may overdraw a second reserve, since hedges may have spent the first just before a node dies."""
        reserves = 2 if failure.reason == "CONNECTION_LOST" else 1
        return self._spent + 1 <= reserves * RESERVE_RETRIES

    def earn(self) -> None:
        if self._spent > 0:
            self._spent -= RETRIES_PER_CALL

    def spend(self) -> None:
        self._spent += 1
