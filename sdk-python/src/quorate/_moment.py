"""The time by which a lease, or the silence of a connection, is measured."""

import time
from typing import NamedTuple, Self


class Moment(NamedTuple):
    """The monotonic clock stands still while the machine is suspended, and the wall clock can be set back, so a moment has both."""

    monotonic: float
    wall: float

    @classmethod
    def now(cls) -> Self:
        return cls(time.monotonic(), time.time())

    def age(self) -> float:
        """The seconds since then, on the clock that has advanced more."""
        return max(time.monotonic() - self.monotonic, time.time() - self.wall)
