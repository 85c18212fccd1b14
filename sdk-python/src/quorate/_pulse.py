"""Measures how promptly the node at the end of one stream answers. This module reads no clock.

A pong may lie in the socket for long while the program blocks its event loop. So a ping is timed only up to `looked_at`, the last moment at
which the loop is known to have read its sockets.
"""

import math
from collections.abc import Callable

from ._order import FULL_SHARE, LAG_FLOOR_MILLIS

PING_AFTER_SECONDS = 0.01
PING_INTERVAL_SECONDS = 0.1
SILENCE_SECONDS = 0.5
OVERLOAD_SECONDS = 1.0


class Pulse:
    """The lag and the share of one stream. Until a greeting offers pings, only a long silence gives it a lag."""

    def __init__(self) -> None:
        self.lag_millis = 0.0  #: This is infinite while the node is silent.
        self.share = FULL_SHARE
        self.ping_open = False
        self.overloaded_at = -math.inf
        self._send_ping: Callable[[], None] | None = None
        self._heard_at = -math.inf
        self._silent_seconds = 0.0
        self._pinged_at = -math.inf
        self._last_seconds = 0.0
        self._lowest_seconds = 0.0
        self._has_pong = False

    @property
    def lagging(self) -> bool:
        return self.lag_millis > LAG_FLOOR_MILLIS

    @property
    def silent(self) -> bool:
        """Whether the node has left a ping unanswered for half a second, or without pings all calls."""
        return self.lag_millis == math.inf

    @property
    def troubled(self) -> bool:
        """Whether a call that waits here may be better off at another node."""
        return self.lagging or self.share == 0

    @property
    def silent_at(self) -> float:
        """When the node counts as silent if the last ping gets no answer."""
        return self._pinged_at + self._lowest_seconds + SILENCE_SECONDS

    def brings_nothing(self, now: float) -> bool:
        """A busy node may owe a pong for long while it answers earlier operations. This one has sent nothing at all."""
        return self.silent and now - self._heard_at >= SILENCE_SECONDS

    def takes_free_moves(self, now: float) -> bool:
        return not self.silent and now - self.overloaded_at >= OVERLOAD_SECONDS

    def start_pings(self, send_ping: Callable[[], None], greeting_seconds: float, now: float) -> None:
        """The first ping finds the distance of the node. Until its pong, the time that the greeting took stands in for that."""
        self._send_ping = send_ping
        self._lowest_seconds = greeting_seconds
        self.ping(now)

    def ping(self, now: float, interval_seconds: float = PING_INTERVAL_SECONDS) -> None:
        """Does nothing if the node offers no pings, a ping is open, or the last one is too recent."""
        if self._send_ping and not self.ping_open and now - self._pinged_at >= interval_seconds:
            self.ping_open = True
            self._pinged_at = now
            self._send_ping()

    def heard(self, now: float) -> None:
        self._heard_at = now
        if self._send_ping is None:
            self._silent_seconds = self.lag_millis = 0.0

    def ponged(self, looked_at: float, now: float) -> None:
        if not self.ping_open:
            return
        # The lowest time uses the real clock. If it were too low, a distant node would have a lag for good.
        seconds = now - self._pinged_at
        self._lowest_seconds = min(seconds, self._lowest_seconds) if self._has_pong else seconds
        self._last_seconds = looked_at - self._pinged_at
        self._has_pong = True
        self.ping_open = False
        self.lag_millis = 1000 * max(0.0, self._last_seconds - self._lowest_seconds)

    def awaited(self, seconds: float, looked_at: float, now: float) -> None:
        """Notes that a call has waited here for so many more seconds."""
        if self._send_ping is None:
            self._silent_seconds += seconds
            if self._silent_seconds >= SILENCE_SECONDS:
                self.lag_millis = math.inf
        elif self.lagging or self._heard_at + PING_AFTER_SECONDS <= looked_at:
            self.ping(now)

    def overdue(self, sent_at: float) -> None:
        """A get is about to be hedged. No call may be left to wait here then, so a node without pings is judged now."""
        if self._send_ping is None and self._heard_at <= sent_at:
            self.lag_millis = math.inf

    def age_ping(self, looked_at: float) -> None:
        if self.ping_open:
            overdue = looked_at - self._pinged_at - self._lowest_seconds
            self.lag_millis = math.inf if overdue >= SILENCE_SECONDS else max(self.lag_millis, 1000 * overdue)

    def stop_pings(self) -> None:
        self._send_ping = None
        self.ping_open = False
