"""The one timer of a client in an event loop. A timer for each attempt would cost a fifth of a get."""

import asyncio
import math
import time
from collections.abc import Collection

from ._attempt import Attempt
from ._pulse import PING_AFTER_SECONDS, Pulse

TICK_SECONDS = PING_AFTER_SECONDS
PATIENCE_SECONDS = 0.5  #: A get waits this long for a healthy node, and a write that may be repeated for a stalled one.
PATIENCE_SECONDS_PER_KEY = 0.01  #: A healthy node takes longer for a transaction of more keys, and a needless hedge doubles its work.
MAX_STEP_SECONDS = 0.05  #: A tick that a blocked event loop has delayed adds at most this to the silence of a node.


def is_overdue(attempt: Attempt, now: float) -> bool:
    """Whether the attempt has taken too long at a node that answers pings at once. The event loop of its key may hang, or a replica."""
    return attempt.overdue_at <= now and attempt.pulse.is_prompt(attempt.overdue_at, now)


def _waits_from(attempt: Attempt) -> float:
    """When the attempt begins to count as a waiting call. If a page did so at once, a watch of a quiet bucket would ping for ever."""
    if attempt.operation in ("scan", "changes") and attempt.boot is not None:
        # Each message restarts the patience while the node may wait for a change, so it gets one ping in that time.
        since = min(max(attempt.since, attempt.pulse.heard_at), attempt.since + attempt.wait_seconds)
        return since + min(PATIENCE_SECONDS, (attempt.deadline - attempt.since) / 2)
    return attempt.since


class Ticker:
    """Keeps the pulses current, and wakes the calls that are out of time, are overdue, or wait at a troubled node.

    It runs only while a call waits, or a ping is open at a node that is not yet silent. It pauses while only recent pages wait.
    """

    def __init__(self) -> None:
        #: When the last tick was due. The loop has read its sockets about then or later, however late that tick has run.
        self.looked_at = -math.inf
        self.downloads_until = -math.inf  #: Until then, large answers may have filled the line.
        self._loop = asyncio.get_running_loop()
        self._waiting: dict[Attempt, None] = {}
        self._pinging: set[Pulse] = set()
        self._ticking = False
        self._pause: asyncio.TimerHandle | None = None

    @property
    def waiting(self) -> Collection[Attempt]:
        return self._waiting

    def wait(self, attempt: Attempt) -> asyncio.Future[None]:
        """Returns a future that completes when the attempt ends or needs attention. The caller then calls `clear`."""
        attempt.waiter = self._loop.create_future()
        self._waiting[attempt] = None
        if not self._ticking:
            self._schedule(TICK_SECONDS)
        return attempt.waiter

    def clear(self, attempt: Attempt) -> None:
        del self._waiting[attempt]

    def time_ping(self, pulse: Pulse) -> None:
        self._pinging.add(pulse)
        if not self._ticking:
            self._schedule(TICK_SECONDS)

    def _schedule(self, step_seconds: float) -> None:
        if self._pause:
            self._pause.cancel()
            self._pause = None
        self._ticking = True
        self._loop.call_later(TICK_SECONDS, self._tick, time.monotonic() + TICK_SECONDS, step_seconds)

    def _tick(self, due_at: float, step_seconds: float) -> None:
        now = time.monotonic()
        self.looked_at = due_at
        for pulse in self._pinging:
            pulse.age_ping(due_at)
        awaited = {attempt.pulse for attempt in self._waiting if _waits_from(attempt) + PING_AFTER_SECONDS <= due_at}
        for pulse in awaited:
            pulse.awaited(step_seconds, due_at, now)

        troubled = {pulse for pulse in awaited if pulse.troubled}
        for attempt in self._waiting:
            if attempt.deadline <= now or (attempt.review_at <= now and (attempt.pulse in troubled or is_overdue(attempt, now))):
                attempt.wake()

        self._pinging = {pulse for pulse in self._pinging if pulse.ping_open and not pulse.silent}
        self._ticking = False
        if self._pinging or any(_waits_from(attempt) <= now for attempt in self._waiting):
            self._schedule(min(TICK_SECONDS + now - due_at, MAX_STEP_SECONDS))
        elif self._waiting:
            self._pause = self._loop.call_later(min(map(_waits_from, self._waiting)) - now, self._schedule, TICK_SECONDS)
