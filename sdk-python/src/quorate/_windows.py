"""Gives each attempt to write a latest value or a set a later window of time than all attempts that may still be applied.

If only the success of the last such attempt counts, no slow one can undo the caller's next write.
"""

import functools

from google.protobuf.message import Message

from . import _messages as pb
from ._errors import QuorateError
from ._limit import MIN_BYTES
from ._retry import NOTHING_WRITTEN

FIRST_LENGTH_MILLIS = 500
LONGEST_MILLIS = 8000
LONGEST_WAIT_MILLIS = 1000  #: A node waits at most this long for a window to begin.
FREE_MISSES = 6  #: So many attempts that have missed their windows are repeated at once and without budget.
BYTES_PER_MILLI = 1000
MAX_TRANSFER_MILLIS = 4000


def transfer_millis(message_bytes: int, client_bytes: int, nodes: int) -> int:
    """How long a message may take on a line of 8 Mbit/s. A large one shares it with the other nodes until all `client_bytes` are sent."""
    shared_bytes = min(client_bytes, message_bytes * nodes) if message_bytes > MIN_BYTES else 0
    return min(max(message_bytes, shared_bytes) // BYTES_PER_MILLI, MAX_TRANSFER_MILLIS)


@functools.lru_cache(16)  # The first attempts in one message have the same window.
def _encoded_window(request_type: type[pb.PutRequest | pb.DeleteRequest | pb.UpdateSetRequest], after: int, until: int) -> bytes:
    addition = request_type()
    window = addition.options.window
    window.after_millis, window.until_millis = after, until
    return addition.SerializeToString()


class Windows:
    """The windows of one call, in milliseconds of the cluster's time."""

    __slots__ = ("_after", "_length", "_misses", "_needed", "_opened_at", "_request_type", "succeeded", "until")

    def __init__(self, request_type: type[pb.PutRequest | pb.DeleteRequest | pb.UpdateSetRequest]) -> None:
        self.succeeded = False  #: From then on, no attempt may be sent.
        self.until = 0  #: This is the end of the last window that may be used.
        self._opened_at = self._after = self._needed = self._misses = 0
        self._length = FIRST_LENGTH_MILLIS
        self._request_type = request_type

    def open(self, node_millis: int, delay_millis: int) -> bytes:
        """Returns the next window as bytes to append to the encoded request.

        The node would give a write the time `node_millis` now, and the attempt may take `delay_millis` until a healthy node begins it.
        """
        self._opened_at = node_millis
        self._after = self.until
        self.until = max(node_millis + delay_millis, self._after, self._needed) + self._length
        return _encoded_window(self._request_type, self._after, self.until)  # type: ignore[arg-type]  # The class is hashable.

    def extra_millis(self, delay_millis: int) -> int:
        """How long the last attempt may be on its way, or wait at its node for its window, which is no sign of trouble."""
        return max(delay_millis, min(self._after - self._opened_at, LONGEST_WAIT_MILLIS)) + self._length - FIRST_LENGTH_MILLIS

    def excess_seconds(self, since_sent_seconds: float) -> float:
        """By how much the next window would begin later than a node waits for it. One above a time from a wrong clock is not worth it."""
        millis = self.until - self._opened_at - 1000 * since_sent_seconds - LONGEST_WAIT_MILLIS
        return millis / 1000 if 0 < millis <= MAX_TRANSFER_MILLIS + LONGEST_MILLIS else 0.0

    def judge(self, until: int, result: Message | QuorateError) -> Message | QuorateError:
        """Returns what the result of the attempt with that window counts as."""
        if isinstance(result, QuorateError):
            if until == self.until and result.reason in NOTHING_WRITTEN:
                self.until = self._after
        elif until == self.until:
            self.succeeded = True
        else:
            return QuorateError("DEADLINE", "a node has answered only after the write was repeated at another one")
        return result

    def missed(self, error: QuorateError, took_seconds: float) -> bool:
        """Notes the time that a node has asked for, and returns whether the next attempt is immediate and free."""
        needed = error.details.get("needed_millis", "")
        if not needed.isdecimal():
            return False
        self._needed = max(self._needed, int(needed))
        self._length = min(LONGEST_MILLIS, 2 * max(self._length, int(1000 * took_seconds)))
        self._misses += 1
        return self._misses <= FREE_MISSES
