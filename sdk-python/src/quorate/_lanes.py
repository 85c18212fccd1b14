"""Makes the writes of one key take turns. Each then carries the context of the one before, so they never conflict."""

import asyncio
import threading
import time
from collections import deque
from collections.abc import AsyncIterator, Callable, Hashable
from contextlib import asynccontextmanager


class Turn:
    """One place in the lane of a key. `ready` completes when a turn that had to wait holds the lane."""

    __slots__ = ("key", "queued", "ready")

    def __init__(self, key: Hashable) -> None:
        self.key = key
        self.queued = False
        self.ready: asyncio.Future[None] = asyncio.get_running_loop().create_future()


class Lanes:
    """A fair lock for each key. Unlike asyncio.Lock, it also works between the event loops of different threads."""

    def __init__(self) -> None:
        # The garbage collector may finalize an abandoned call, and so release a lane, while its thread holds this lock.
        self._lock = threading.RLock()
        self._queues: dict[Hashable, deque[Turn]] = {}  # The first in each queue holds the lane.

    @asynccontextmanager
    async def hold(self, key: Hashable, deadline: float, too_late: Callable[[], Exception]) -> AsyncIterator[None]:
        """Waits for the earlier holders of `key`. At the deadline, it raises what `too_late` returns."""
        turn = Turn(key)
        holds = self.join(turn)
        try:
            if not holds:
                try:
                    async with asyncio.timeout(deadline - time.monotonic()):
                        await turn.ready
                except TimeoutError:
                    raise too_late() from None
            yield
        finally:
            self.leave(turn)

    def join(self, turn: Turn) -> bool:
        """Returns whether the turn holds the lane at once. In any case, it must `leave` in the end."""
        with self._lock:
            queue = self._queues.setdefault(turn.key, deque())
            queue.append(turn)
            turn.queued = True
            return queue[0] is turn

    def merge[T: Turn](self, holder: T, fits: Callable[[T], bool]) -> tuple[Turn, list[T]] | None:
        """Replaces the holder, and the turns that fit right behind it, with one new holder. Returns that and them, or None if none fits.

        Only turns of the holder's class and event loop are offered to `fits`, since that loop may end as soon as its own calls have.
        """
        with self._lock:
            queue = self._queues[holder.key]
            merged = [holder]
            while len(queue) > 1:
                turn = queue[1]
                if not (isinstance(turn, type(holder)) and turn.ready.get_loop() is holder.ready.get_loop() and fits(turn)):
                    break
                turn.queued = False
                queue.remove(turn)
                merged.append(turn)
            if len(merged) == 1:
                return None
            queue[0] = successor = Turn(holder.key)
            holder.queued, successor.queued = False, True
            return successor, merged

    def leave(self, turn: Turn) -> None:
        with self._lock:
            if not turn.queued:
                return
            turn.queued = False
            queue = self._queues[turn.key]
            was_holder = queue[0] is turn
            queue.remove(turn)
            while was_holder and queue and not _wake(queue[0].ready):
                queue.popleft().queued = False
            if not queue:
                self._queues.pop(turn.key, None)


def _wake(ready: asyncio.Future[None]) -> bool:
    """Returns False if the waiter's event loop has been closed."""

    def grant() -> None:
        if not ready.done():
            ready.set_result(None)

    try:
        ready.get_loop().call_soon_threadsafe(grant)
    except RuntimeError:
        return False
    return True
