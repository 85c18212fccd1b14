"""One request to one node."""

import asyncio
import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from google.protobuf.message import Message

from ._call_age import CallAge
from ._errors import QuorateError
from ._pulse import Pulse
from ._retry import NOTHING_WRITTEN
from ._windows import Windows

#: The first seven and the last two are also the names of the fields in the messages of a pipeline.
Operation = Literal[
    "get",
    "put",
    "delete",
    "increment",
    "update_set",
    "query",
    "query_index",
    "scan",
    "changes",
    "topology",
    "transact_write",
    "transact_get",
]
TRANSACTIONS = frozenset({"transact_write", "transact_get"})
QUERIES = frozenset({"query", "query_index"})

#: These may wait at their node for long, and so do not count towards the limit of its stream.
UNLIMITED_OPERATIONS = QUERIES | {"scan", "changes", "topology"}

MAX_STREAMED_QUERY_KEYS = 128  #: A node takes no longer page in a stream.


@dataclass(slots=True, eq=False)
class Attempt:
    """An attempt that ends while it is queued is never sent."""

    operation: Operation
    request: bytes
    deadline: float
    since: float  #: When the attempt was queued, and once it is sent, when that was.
    pulse: Pulse  #: This belongs to the stream that the attempt waits for, or was sent on.
    began: float  #: When its call began.
    only_boot: int | None = None  #: If this is set, the attempt is not sent to a node that has restarted since.
    boot: int | None = None  #: The boot of the node that the attempt was sent to. It is None until then.
    review_at: float = 0.0  #: From this time on, the waiter is woken if the pulse is troubled or the attempt is overdue.
    overdue_at: float = math.inf  #: This is set when a get, a query, a transaction or a write with a window is sent.
    bypasses_limit: bool = False
    number: int = 0  #: The limit of its stream knows it by this number and size. The number is 0 if it does not count.
    size: int = 0
    keys: int = 1  #: Only a transaction has more.
    result: Message | QuorateError | None = None
    waiter: asyncio.Future[None] | None = None
    windows: Windows | None = None  #: This is set if the attempt may write a latest value or a set.
    until: int = 0  #: This is the end of its window, if it was sent with one.
    extra_millis: int = 0  #: This has lengthened or delayed its window. A repetition could not be applied sooner, so it waits as well.
    cautious: bool = False  #: The call might not be able to leave a faulty node, so this is sent only to one that has just answered.
    held: bool = False  #: It has had to wait for that.
    call_age: CallAge | None = None  #: This is set if an earlier attempt of its write may have been applied.
    short_query: bool = False  #: It asks for a page that a stream may carry.
    wait_seconds: float = 0.0  #: Its node may wait so long for a change.
    cancel_call: Callable[[], None] | None = None  #: This is set while the unary call of such an attempt is open.

    @property
    def may_have_written(self) -> bool:
        return self.boot is not None and not (isinstance(self.result, QuorateError) and self.result.reason in NOTHING_WRITTEN)

    def end(self, result: Message | QuorateError) -> None:
        """Sets the result, unless there is one already."""
        if self.result is None:
            self.result = self.windows.judge(self.until, result) if self.windows and self.until else result
            self.wake()
            if self.cancel_call:
                self.cancel_call()

    def wake(self) -> None:
        if self.waiter and not self.waiter.done():
            self.waiter.set_result(None)
