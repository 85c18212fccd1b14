"""The hook for metrics and tracing."""

import logging
from collections.abc import Callable
from dataclasses import dataclass

from ._errors import QuorateError

_log = logging.getLogger("quorate")


@dataclass(frozen=True, slots=True, kw_only=True)
class CallEvent:
    """A read or write that has ended, with all its retries. An update causes one event for its get and one for its put.

    Attributes:
        operation: "get", "put", "delete", "increment", "update_set", "transact_write", "transact_get", or "query" for one page of a query.
        bucket: The name of the bucket.
        key: The key, the prefix of a query, or the first key of a transaction. For an index, it is the name and the operands.
            Bytes that are not UTF-8 are decoded with `surrogateescape`.
        started_at: When the call began, in the seconds of `time.time()`.
        duration: How many seconds it took.
        attempts: How often the client has tried a node. An attempt that moves to another node before it is sent counts once.
        error: Why the call has failed, or None.
    """

    operation: str
    bucket: str
    key: str
    started_at: float
    duration: float
    attempts: int
    error: QuorateError | None


Listener = Callable[[CallEvent], object]


def notify(listener: Listener, event: CallEvent) -> None:
    """Calls the listener. Its failure is only logged, since it must not hide the outcome of a write."""
    try:
        listener(event)
    except Exception:
        _log.exception("the listener has failed for a %s in the bucket %r; the call is not affected", event.operation, event.bucket)
