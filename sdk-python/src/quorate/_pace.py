"""Compares the owners of a key by their speed, and by the time since they restarted. This module reads no clock."""

import math

RAMP_SECONDS = 30.0
SLOW_MARGIN_SECONDS = 0.002  #: A node is slow if it takes twice as long as another, plus this.
TIMING_INTERVAL_SECONDS = 0.01
RECHECK_SECONDS = 0.25  #: A slow node gets one read in this time, which shows whether it has recovered.


class Pace:
    """How fast one node answers reads, and how long ago it restarted."""

    def __init__(self) -> None:
        self._boot: int | None = None
        self._ramp_end = -math.inf
        self._timed_at = -math.inf
        self.latency_seconds = 0.0

    def greeted(self, boot: int, now: float) -> None:
        if self._boot not in (None, boot):
            self.begin_ramp(now)
        self._boot = boot

    def begin_ramp(self, now: float) -> None:
        self._ramp_end = now + RAMP_SECONDS

    def start_timing(self, now: float) -> bool:
        """Returns whether the read that begins now is to be measured."""
        due = now - self._timed_at >= TIMING_INTERVAL_SECONDS
        if due:
            self._timed_at = now
        return due

    def measured(self, seconds: float) -> None:
        """The latency rises slowly and falls at once, so that one fast answer clears a node."""
        self.latency_seconds = min(seconds, self.latency_seconds + (seconds - self.latency_seconds) / 4)

    def is_ramping(self, now: float) -> bool:
        return now < self._ramp_end

    def is_slower_than(self, other: "Pace", now: float) -> bool:
        return 0 < 2 * other.latency_seconds < self.latency_seconds - SLOW_MARGIN_SECONDS and now - self._timed_at < RECHECK_SECONDS

    def yields_to(self, other: "Pace", draw: float, now: float, *, read: bool) -> bool:
        """Whether a call should go to a later owner instead. The draw is from 0 to 1, and a node on its ramp gets the calls with a low one.

        Latency never moves a write, so that the writes of a key keep meeting at one node of a busy cluster.
        """
        # Shares are relative, because in a rolling restart all owners may be on their ramps.
        own, others = self.share(now), other.share(now)
        if draw * max(own, others) > min(own, others):
            return own < others
        return read and self.is_slower_than(other, now)

    def share(self, now: float) -> float:
        return (1 - max(0.0, self._ramp_end - now) / RAMP_SECONDS) ** 2


def key_draw(key: bytes) -> float:
    """Returns the draw for the writes of a key. It is the same in all clients."""
    multiplier, modulus = 40493, 65521
    total = 0
    for byte in key:
        total = (total + byte) * multiplier % modulus
    return total / modulus
