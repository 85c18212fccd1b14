"""Ends the searches for a bucket's separator in order, so that a write does not overtake one that has waited for the ring."""

import asyncio
import time
from collections import Counter, deque
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field

from ._call import Target


@dataclass
class _Search:
    done: bool = False
    may_end: asyncio.Event = field(default_factory=asyncio.Event)


@dataclass
class _Line:
    held_back: deque[_Search] = field(default_factory=deque)
    callers: int = 0


MAX_CALLERS = 4096


class Searches:
    """Belongs to one event loop. Unlike a lane, it lets all that are done go at once, so that a busy client's line empties."""

    def __init__(self, counters: Counter[str]) -> None:
        self._counters = counters
        self._callers = 0  # Of all lines.
        self._lines: dict[str, _Line] = {}

    async def run(self, target: Target, fetch: Callable[[float], Awaitable[None]] | None) -> None:
        """Calls `fetch` with the deadline, if there is one to call, and returns after the earlier calls for the bucket."""
        if fetch is None and target.bucket not in self._lines:
            return
        if self._callers >= MAX_CALLERS:
            self._counters["queue_full"] += 1
            raise target.error("OVERLOADED", f"{MAX_CALLERS} calls of this client wait for the list of buckets; make fewer at once")
        self._callers += 1
        line = self._lines.setdefault(target.bucket, _Line())
        search = _Search()
        line.held_back.append(search)
        line.callers += 1
        loop = asyncio.get_running_loop()
        try:
            try:
                if fetch:
                    await fetch(target.deadline)
            finally:
                search.done = True
                while line.held_back and line.held_back[0].done and not loop.is_closed():
                    # Set at once, the event would let this task run ahead of those that it has just woken.
                    loop.call_soon(line.held_back.popleft().may_end.set)
            try:
                async with asyncio.timeout(target.deadline - time.monotonic()):
                    await search.may_end.wait()
            except TimeoutError:
                raise target.error("DEADLINE", "an earlier call still waits for the ring; nothing was sent") from None
        finally:
            self._callers -= 1
            line.callers -= 1
            if not line.callers:
                del self._lines[target.bucket]
