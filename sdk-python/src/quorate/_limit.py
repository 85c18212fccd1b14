"""Keeps the backlog in the client, where it costs nothing and can still move. This module reads no clock."""

import math

MIN_CALLS = 64
MIN_BYTES = 64 << 10
QUEUE_SECONDS = 0.25


class SendLimit:
    """A stream may leave as many calls, and as many bytes of requests, unanswered as have succeeded in the last 250 ms plus a round trip.

    By Little's law, that keeps a queue of 250 ms on a full line or at a busy node. Calls are numbered from 1 in the order of their sending.
    A transaction counts as one call for each of its keys, since it costs the node as much.
    """

    def __init__(self) -> None:
        self._calls = self._bytes = 0
        self._succeeded_calls = self._succeeded_bytes = 0.0  # These decay only while calls count, so an idle client keeps its limit.
        self._decayed_at = 0.0
        self._last_number = 0
        self._released_number = 0  # The calls up to this number count no more.
        self._pinged_number = self._pinged_calls = self._pinged_bytes = 0  # These count, and were sent before the last ping.

    def advance(self, now: float, round_trip_seconds: float) -> None:
        """Call this before each batch and each answer."""
        if self._calls:
            kept = math.exp((self._decayed_at - now) / (QUEUE_SECONDS + round_trip_seconds))
            self._succeeded_calls *= kept
            self._succeeded_bytes *= kept
        self._decayed_at = now

    def fits(self, size: int) -> bool:
        """A request that is larger than the limit leaves alone. Its keys do not matter yet, or lighter calls would starve a transaction."""
        calls, total = self._calls, self._bytes + size
        return not calls or (
            (calls < MIN_CALLS or calls < self._succeeded_calls) and (total <= MIN_BYTES or total <= self._succeeded_bytes)
        )

    def sent(self, keys: int, size: int) -> int:
        """Returns the number of the call."""
        self._calls += keys
        self._bytes += size
        self._last_number += 1
        return self._last_number

    def answered(self, number: int, keys: int, size: int, *, succeeded: bool) -> None:
        """The node has answered, also if the client has given the attempt up meanwhile."""
        if succeeded:
            self._succeeded_calls += keys
            self._succeeded_bytes += size
        if number > self._released_number:
            self._calls -= keys
            self._bytes -= size
            if number <= self._pinged_number:
                self._pinged_calls -= keys
                self._pinged_bytes -= size

    def pinged(self) -> None:
        self._pinged_number, self._pinged_calls, self._pinged_bytes = self._last_number, self._calls, self._bytes

    def release(self) -> None:
        """The pong says that there is no backlog. So the calls before its ping wait for something else, and hold up no others."""
        self._calls -= self._pinged_calls
        self._bytes -= self._pinged_bytes
        self._released_number = self._pinged_number
        self._pinged_calls = self._pinged_bytes = 0
