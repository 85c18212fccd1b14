"""Makes the writes of one key take turns. Each then carries the context of the one before, so they never conflict."""

import asyncio
import threading
import time
from collections import deque
from collections.abc import AsyncIterator, Callable, Hashable
from contextlib import asynccontextmanager


class Lanes:
    """A fair lock for each key. Unlike asyncio.Lock, it also works between the event loops of different threads."""

    def __init__(self) -> None:
        # The garbage collector may finalize an abandoned call, and so release a lane, while its thread holds this lock.
        self._lock = threading.RLock()
        self._queues: dict[Hashable, deque[asyncio.Future[None]]] = {}  # The first in each queue holds the lane.

    @asynccontextmanager
    async def hold(self, key: Hashable, deadline: float, too_late: Callable[[], Exception]) -> AsyncIterator[None]:
        """Waits for the earlier holders of `key`. At the deadline, it raises what `too_late` returns."""
        turn = asyncio.get_running_loop().create_future()
        with self._lock:
            queue = self._queues.setdefault(key, deque())
            queue.append(turn)
            must_wait = queue[0] is not turn
        try:
            if must_wait:
                try:
                    async with asyncio.timeout(deadline - time.monotonic()):
                        await turn
                except TimeoutError:
                    raise too_late() from None
            yield
        finally:
            self._leave(key, queue, turn)

    def _leave(self, key: Hashable, queue: deque[asyncio.Future[None]], turn: asyncio.Future[None]) -> None:
        with self._lock:
            if turn not in queue:
                return
            was_holder = queue[0] is turn
            queue.remove(turn)
            while was_holder and queue and not _wake(queue[0]):
                queue.popleft()
            if not queue:
                del self._queues[key]


def _wake(turn: asyncio.Future[None]) -> bool:
    """Returns False if the waiter's event loop has been closed."""

    def grant() -> None:
        if not turn.done():
            turn.set_result(None)

    try:
        turn.get_loop().call_soon_threadsafe(grant)
    except RuntimeError:
        return False
    return True
