"""Tells the owners how long ago a repeated write may have been applied, so that they know whether they would remember it."""

import math
from dataclasses import dataclass

from . import _messages as pb

MAX_MILLIS = 2**31 - 1


@dataclass(frozen=True, slots=True)
class CallAge:
    request_type: type[pb.PutRequest | pb.DeleteRequest | pb.IncrementRequest | pb.UpdateSetRequest]
    since: float  #: When the first attempt that may have been applied was sent.

    def encode(self, now: float) -> bytes:
        """Returns the age as bytes to append to the encoded request. It is at least 1 ms, since 0 means that it is not known."""
        addition = self.request_type()
        addition.options.call_age_millis = min(max(1, math.ceil(1000 * (now - self.since))), MAX_MILLIS)
        return addition.SerializeToString()
