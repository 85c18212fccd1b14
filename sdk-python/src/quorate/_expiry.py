"""The fields of WriteOptions that say when the value of a put expires."""

import math
import time
from collections.abc import Sequence

from . import _wire as wire
from ._call import Call
from ._errors import QuorateError

MAX_LIFE_SECONDS = 3650 * 86400


def expiry_fields(put: Call, expiries: Sequence[bytes | None]) -> bytes:
    """`expiries` has the Timestamp of each value that a read has shown, or None for a value that does not expire."""
    ttl = put.options.get("ttl")
    if ttl is not None and ttl <= 0:
        raise put.failure(QuorateError("REQUEST_INVALID", f"ttl must be above 0, not {ttl}; nothing was written; omit it for the default"))
    if not (put.options.get("keep_ttl") and expiries):
        return b"" if ttl is None else wire.duration(9, max(1, round(1000 * ttl)))
    if None in expiries:
        return wire.data(12, b"")
    latest = max((expiry for expiry in expiries if expiry is not None), key=_seconds)
    # Only nodes that do not know kept_expiry use the time that is left.
    seconds_left = min(max(math.ceil(_seconds(latest) - time.time()), 1), MAX_LIFE_SECONDS)
    return wire.duration(9, 1000 * seconds_left) + wire.data(12, wire.data(1, latest))


def _seconds(timestamp: bytes) -> float:
    fields = wire.parse(timestamp)
    return float(fields.get(1, 0) + fields.get(2, 0) / 1e9)
