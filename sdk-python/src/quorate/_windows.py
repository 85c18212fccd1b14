"""Gives each attempt to write a latest value or a set a later window of time than all attempts that may still be applied.

If only the success of the last such attempt counts, no slow one can undo the caller's next write.
"""

from google.protobuf.message import Message

from . import _messages as pb
from ._errors import QuorateError
from ._retry import NOTHING_WRITTEN

FIRST_LENGTH_MILLIS = 500
LONGEST_MILLIS = 8000
LONGEST_WAIT_MILLIS = 1000  #: A node waits at most this long for a window to begin.
FREE_MISSES = 6  #: So many attempts that have missed their windows are repeated at once and without budget.


class Windows:
    """The windows of one call, in milliseconds of the cluster's time."""

    __slots__ = ("_after", "_length", "_misses", "_needed", "_request_type", "succeeded", "until")

    def __init__(self, request_type: type[pb.PutRequest | pb.DeleteRequest | pb.UpdateSetRequest]) -> None:
        self.succeeded = False  #: From then on, no attempt may be sent.
        self.until = 0  #: This is the end of the last window that may be used.
        self._after = self._needed = self._misses = 0
        self._length = FIRST_LENGTH_MILLIS
        self._request_type = request_type

    def open(self, node_millis: int) -> bytes:
        """Returns the next window as bytes to append to the encoded request. The node would give a write the time `node_millis`."""
        self._after = self.until
        self.until = max(node_millis, self._after, self._needed) + self._length
        addition = self._request_type()
        window = addition.options.window
        window.after_millis, window.until_millis = self._after, self.until
        return addition.SerializeToString()

    def extra_millis(self, node_millis: int, backlog_millis: int) -> int:
        """How long the last attempt may wait at its node for its turn or its window, which is no sign of trouble."""
        return max(backlog_millis, min(self._after - node_millis, LONGEST_WAIT_MILLIS)) + self._length - FIRST_LENGTH_MILLIS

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
