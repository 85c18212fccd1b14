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
MIN_DOWNLOAD_BYTES = 8 << 10  #: On a slow line, an answer of this size keeps the client's other connections waiting.


class Pulse:
    """The lag and the share of one stream. Until its greeting, only a long silence gives it a lag."""

    def __init__(self) -> None:
        self.lag_millis = 0.0  #: This is infinite while the node is silent.
        self.share = FULL_SHARE
        self.ping_open = False
        self.backlog = False  #: The last pong has said this.
        self.round_trip_seconds = 0.0  #: This is the time of the quickest ping.
        self.overloaded_at = -math.inf
        self._send_ping: Callable[[], None] | None = None
        self._heard_at = -math.inf
        self._silent_seconds = 0.0  # For so long beyond the round trip, no byte has come although a message is owed.
        self._pinged_at = -math.inf
        self._last_seconds = 0.0
        self._last_pinged_at = -math.inf  # This is of the last ping that has its pong.
        self._ponged_at = -math.inf

    @property
    def heard_at(self) -> float:
        return self._heard_at

    @property
    def lagging(self) -> bool:
        return self.lag_millis > LAG_FLOOR_MILLIS

    @property
    def silent(self) -> bool:
        """Whether no byte has come for half a second while a ping is open, or while a call waits for the greeting."""
        return self.lag_millis == math.inf

    @property
    def troubled(self) -> bool:
        """Whether an unsent call may be better off at another node."""
        return self.lagging or self.share == 0

    @property
    def silence_millis(self) -> float:
        """A sent call judges its node by this. The lag is no reason to repeat it, since it may be the client's own queue on a slow line."""
        return math.inf if self.silent else 1000 * max(0.0, self._silent_seconds)

    @property
    def silent_at(self) -> float:
        """When the node counts as silent if nothing more comes."""
        return max(self._pinged_at, self._heard_at) + self.round_trip_seconds + SILENCE_SECONDS

    def takes_free_moves(self, now: float) -> bool:
        return not self.silent and now - self.overloaded_at >= OVERLOAD_SECONDS

    def start_pings(self, send_ping: Callable[[], None], greeting_seconds: float, now: float) -> None:
        """The first ping finds the distance of the node. Until its pong, the time that the greeting took stands in for that."""
        self._send_ping = send_ping
        self.round_trip_seconds = greeting_seconds
        self.ping(now)

    def ping(self, now: float, interval_seconds: float = PING_INTERVAL_SECONDS) -> None:
        """Does nothing if the node has not greeted, a ping is open, or the last one is too recent."""
        if self._send_ping and not self.ping_open and now - self._pinged_at >= interval_seconds:
            self.ping_open = True
            self._pinged_at = now
            self._send_ping()

    def heard(self, now: float) -> None:
        """Bytes have come. They end a silence but no ping, since they may have left the node long before it."""
        self._heard_at = now
        self._silent_seconds = 0.0
        if self._send_ping is None:
            self.lag_millis = 0.0
        elif self.lag_millis == math.inf:
            self.lag_millis = 1000 * (now - self._pinged_at - self.round_trip_seconds)

    def ponged(self, looked_at: float, now: float, *, backlog: bool) -> None:
        if not self.ping_open:
            return
        self.backlog = backlog
        self._last_pinged_at = self._pinged_at
        # The lowest time uses the real clock. If it were too low, a distant node would have a lag for good.
        seconds = now - self._pinged_at
        self.round_trip_seconds = min(seconds, self.round_trip_seconds) if self._ponged_at > -math.inf else seconds
        self._last_seconds = looked_at - self._pinged_at
        self._ponged_at = now
        self.ping_open = False
        self.lag_millis = 1000 * max(0.0, self._last_seconds - self.round_trip_seconds)

    def awaited(self, seconds: float, looked_at: float, now: float) -> None:
        """Notes that a call has waited here for so many more seconds."""
        if self._send_ping is None:
            self._silent_seconds += seconds
            if self._silent_seconds >= SILENCE_SECONDS:
                self.lag_millis = math.inf
        elif self.lagging or self._heard_at + PING_AFTER_SECONDS <= looked_at:
            self.ping(now)

    def is_prompt(self, overdue_at: float, now: float) -> bool:
        """Whether a ping shows that neither the line nor a queue holds up an overdue call. This sends the ping that finds that out."""
        prompt = overdue_at - self._last_pinged_at <= PING_INTERVAL_SECONDS and not self.backlog and not self.lagging
        if not prompt:
            self.ping(now)
        return prompt

    def knows_lag(self, now: float) -> bool:
        """Whether a recent pong tells how the line is now, or no ping can tell. Otherwise a ping is open afterwards."""
        if self._send_ping is None or now - self._ponged_at <= PING_INTERVAL_SECONDS:
            return True
        self.ping(now)
        return False

    def age_ping(self, looked_at: float) -> None:
        if self.ping_open:
            overdue = looked_at - self._pinged_at - self.round_trip_seconds
            self._silent_seconds = min(overdue, looked_at - self._heard_at - self.round_trip_seconds)
            self.lag_millis = math.inf if self._silent_seconds >= SILENCE_SECONDS else max(self.lag_millis, 1000 * overdue)

    def stop_pings(self) -> None:
        self._send_ping = None
        self.ping_open = False
