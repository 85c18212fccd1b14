"""One request to one node, and the waiting for its result."""

import asyncio
import time
from dataclasses import dataclass
from typing import Literal

from google.protobuf.message import Message

from ._errors import QuorateError

TICK_SECONDS = 0.02

#: All but the last two are also the names of the fields in the messages of a pipeline.
Operation = Literal["get", "put", "delete", "increment", "update_set", "scan", "changes", "topology"]


@dataclass(slots=True, eq=False)
class Attempt:
    """An attempt that ends while it is queued is never sent."""

    operation: Operation
    request: bytes
    deadline: float
    only_boot: int | None = None  #: If this is set, the attempt is not sent to a node that has restarted since.
    boot: int | None = None  #: The boot of the node that the attempt was sent to. It is None until then.
    result: Message | QuorateError | None = None
    waiter: asyncio.Future[None] | None = None

    def end(self, result: Message | QuorateError) -> None:
        """Sets the result, unless there is one already."""
        if self.result is None:
            self.result = result
            self.wake()

    def wake(self) -> None:
        if self.waiter and not self.waiter.done():
            self.waiter.set_result(None)


class Alarms:
    """Wakes waiting calls from one coarse timer, because a timer for each attempt would cost a fifth of a get."""

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._times: dict[Attempt, float] = {}
        self._ticking = False

    def set(self, attempt: Attempt, at: float) -> asyncio.Future[None]:
        """Returns a future that completes when the attempt ends, or at the given time."""
        attempt.waiter = self._loop.create_future()
        self._times[attempt] = at
        if not self._ticking:
            self._ticking = True
            self._loop.call_later(TICK_SECONDS, self._tick)
        return attempt.waiter

    def clear(self, attempt: Attempt) -> None:
        del self._times[attempt]

    def _tick(self) -> None:
        now = time.monotonic()
        for attempt, at in self._times.items():
            if at <= now:
                attempt.wake()
        self._ticking = bool(self._times)
        if self._ticking:
            self._loop.call_later(TICK_SECONDS, self._tick)
