"""The name under which a process changes counters.

A counter stores one sum for each writer, and the later of two sums with the same name wins. So two processes that share a name lose each
other's concurrent changes. A process that finds its name in use fails that update, and goes on under a name of its own.
"""

import logging
import secrets
from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from typing import NamedTuple

from google.protobuf.message import DecodeError

from . import _merged as merged
from ._codecs import COUNTER
from ._errors import QuorateError
from ._keys import BucketKey, key_text
from ._recent import RecentKeys

MAX_OWN_STAMPS = 16

_log = logging.getLogger("quorate")


class _History(NamedTuple):
    """The stamps under this writer's name that one counter may show without another process having used the name."""

    highest_read: int
    written: tuple[int, ...]  #: There are several after writes with an unknown outcome, which may appear at any time.


class Writer:
    """Chooses the name. Only a name that the program has given can be shared, so only that is `watched`."""

    def __init__(self, given: str | None, counters: Counter[str], *, inherited: bool) -> None:
        self.name = given or secrets.token_urlsafe(9)
        self.watched = bool(given)
        self._inherited = inherited
        self._counters = counters
        self._histories = RecentKeys[_History](counters, "writer_stamps_forgotten")

    def check(self, key: BucketKey, siblings: Iterable[bytes], *, written: bool = False) -> None:
        """Gives up the name if it came through a fork. If a counter's siblings show that another client uses it, this also raises."""
        if not self.watched:
            return
        if self._inherited:
            _log.warning("%s", self._rename("this process has inherited it through a fork. No change was lost"))
            return
        history = self._histories.get(key)
        if history and any(stamp > history.highest_read and stamp not in history.written for stamp in self._stamps(siblings)):
            problem = self._rename(f"another client uses it in the bucket {key[0]!r}. Concurrent changes may have been lost")
            error = QuorateError("CONFLICT", problem if written else f"{problem}; this update has written nothing", key_text(key[1]))
            error.outcome_unknown = written
            raise error

    def record(self, key: BucketKey, read: Iterable[bytes], written: bytes) -> None:
        """Remembers a write before it is sent."""
        if not self.watched:
            return
        history = self._histories.get(key) or _History(0, ())
        highest_read = max([history.highest_read, *self._stamps(read)])
        own = [stamp for stamp in (*history.written, *self._stamps([written])) if stamp > highest_read]
        self._histories.put(key, _History(highest_read, tuple(own[-MAX_OWN_STAMPS:])))

    def _stamps(self, siblings: Iterable[bytes]) -> list[int]:
        stamps = []
        for sibling in siblings:
            with suppress(DecodeError, ValueError):  # The codec reports a sibling that is no counter.
                if entry := merged.join(COUNTER.kind, [sibling]).entries.get(self.name):
                    stamps.append(entry.stamp)
        return stamps

    def _rename(self, why: str) -> str:
        """Returns the message for the program."""
        shared = self.name
        self.name = f"{shared}.{secrets.token_urlsafe(6)}"
        self.watched = False
        self._counters["writer_shared"] += 1
        advice = "make a client with its own writer in each process"
        return f"the counter writer {shared!r} is not unique: {why}. The client goes on as {self.name!r}; {advice}"
