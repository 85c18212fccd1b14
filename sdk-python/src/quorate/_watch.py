"""Follows the changes of a bucket page by page."""

import asyncio
import copy
import time
from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import dataclass, replace

from . import _background as background
from . import _messages as pb
from ._call import PERSISTENT, Call, Target
from ._codecs import Codec, Merged
from ._errors import QuorateError
from ._node import Node
from ._requests import read_options
from ._results import Versioned, to_entry
from ._session import REFRESH_PAUSE_SECONDS
from ._sessions import Sessions
from ._types import checked_placement
from ._watch_position import WatchPosition, format_cursor

WAIT_SECONDS = 0.2  # A node waits so long for a change. That is short, so that the first complete page comes soon.
IDLE_WAIT_SECONDS = 2  # This applies after a call that has waited in vain, and is added to the timeout.
_HASH_BYTES = 16


@dataclass(frozen=True)
class WatchPage[T]:
    """One step of a watch. Handle its entries, and then store its cursor.

    Attributes:
        entries: The present state of keys that have changed. `found` is False for a key that was deleted or has expired.
        cursor: The place after this page. Store it also after empty pages, since an old cursor expires.
        complete: The watch has now delivered every write that was acknowledged between its start and the request for this page.
        missing_nodes: The members that did not answer. Changes that only they hold come later.
    """

    entries: list[Versioned[T]]
    cursor: str
    complete: bool = False
    missing_nodes: tuple[str, ...] = ()


def hash_range(part: tuple[int, int] | None) -> tuple[bytes, bytes]:
    """Returns the first and the last hash of one of several equal shares."""
    match part:
        case None:
            return b"", b""
        case (int(index), int(count)) if 0 <= index < count:
            first, end = ((number << 8 * _HASH_BYTES) // count for number in (index, index + 1))
            return first.to_bytes(_HASH_BYTES), (end - 1).to_bytes(_HASH_BYTES)
    raise ValueError(f"part must be (index, count) with an index from 0 to count - 1, not {part!r}")


@dataclass
class Feed[T]:
    """Reads the page at a position. It keeps no position itself, so a read that fails or is interrupted loses nothing."""

    sessions: Sessions
    codec: Codec[T] | Merged[T]
    new_target: Callable[[], Target]
    first_hash: bytes
    last_hash: bytes
    separator: bytes | None = None  #: This is None until the first entry has come, and a node has confirmed the ring.
    idle: bool = False  #: The last call has waited in vain.

    async def read(self, at: WatchPosition) -> tuple[WatchPage[T], WatchPosition]:
        # The feed's cursor is taken before the scan, so that it covers the changes during the scan.
        return await (self._existing(at) if at.feed and at.scan_token is not None else self._changes(at))

    async def _existing(self, at: WatchPosition) -> tuple[WatchPage[T], WatchPosition]:
        target = self.new_target()
        request = pb.ScanRequest(
            bucket=target.bucket,
            prefix=target.key,
            first_hash=self.first_hash,
            last_hash=self.last_hash,
            page_token=at.scan_token,
            knows_groups=True,
            options=read_options(target),
        )
        call: Call[pb.ScanResponse] = Call("scan", request, target, PERSISTENT)
        page = await self.sessions.current().run(call)
        after = at._replace(scan_token=page.next_page_token or None)
        return WatchPage(await self._entries(page, call.answered_by), format_cursor(after)), after

    async def _changes(self, at: WatchPosition) -> tuple[WatchPage[T], WatchPosition]:
        target = self.new_target()
        request = pb.ChangesRequest(
            bucket=target.bucket, prefix=target.key, first_hash=self.first_hash, last_hash=self.last_hash, cursor=at.feed
        )
        if self.idle:
            self.idle = False  # A caller that gives up sooner gets the next page after the short wait.
            request.wait.seconds = IDLE_WAIT_SECONDS
            target.deadline += IDLE_WAIT_SECONDS
        elif at.feed:
            request.wait.nanos = int(1e9 * min(WAIT_SECONDS, max(0, target.deadline - time.monotonic()) / 4))
        call: Call[pb.ChangesResponse] = Call("changes", request, target, PERSISTENT)
        page = await self.sessions.current().run(call)
        self.idle = bool(at.feed) and page.caught_up and not page.entries
        after = at._replace(feed=page.cursor)
        complete = page.complete and at.scan_token is None
        return WatchPage(await self._entries(page, call.answered_by), format_cursor(after), complete, tuple(page.missing_nodes)), after

    async def _entries(self, page: pb.ScanResponse | pb.ChangesResponse, node: Node | None) -> list[Versioned[T]]:
        if not page.entries:
            return []
        separator = await self._learn_separator(node) if self.separator is None else self.separator
        return [to_entry(self.codec, entry, separator) for entry in page.entries]

    async def _learn_separator(self, node: Node | None) -> bytes:
        """If the check of the ring fails, the ring serves this page as it is. If it lacks the bucket, the check is repeated."""
        session, target = self.sessions.current(), self.new_target()
        while self.separator is None:
            try:
                self.separator = (await checked_placement(session, target, node, "watch")).separator
            except QuorateError as error:
                if placement := session.state.ring.buckets.get(target.bucket):
                    return placement.separator
                if not error.retryable or time.monotonic() + REFRESH_PAUSE_SECONDS >= target.deadline:
                    raise
                await asyncio.sleep(REFRESH_PAUSE_SECONDS)
        return self.separator


class Progress[T]:
    """How far a watch has come. A loop shows that it has handled a page by asking for the next one."""

    def __init__(self, position: WatchPosition) -> None:
        self.position = position
        self._unhandled: WatchPage[T] | None = None

    def handed_out(self, page: WatchPage[T]) -> None:
        # The program may empty its list while it works through it.
        self._unhandled = replace(page, entries=list(page.entries), complete=False) if page.entries else None

    def take_unhandled(self) -> WatchPage[T] | None:
        """A repeated page is never complete, because the watch may have fallen behind since."""
        page, self._unhandled = self._unhandled, None
        return page


class Watch[T](Iterator[WatchPage[T]]):
    """The endless pages of a watch, for one thread.

    If a loop is left by an error or by `break`, the next loop begins with the same page again, since it may be only half handled. A page
    from `next(watch)` is never repeated.
    """

    def __init__(self, feed: Feed[T], progress: Progress[T]) -> None:
        self._feed = feed
        self._progress = progress

    def __iter__(self) -> Iterator[WatchPage[T]]:
        return _Loop(self, self._progress)

    def __next__(self) -> WatchPage[T]:
        page = self._progress.take_unhandled()
        if page is None:
            page, self._progress.position = background.run(self._feed.read(self._progress.position))
        return page


class AsyncWatch[T](AsyncIterator[WatchPage[T]]):
    """A `Watch` for `async for`, in one task."""

    def __init__(self, feed: Feed[T], progress: Progress[T]) -> None:
        self._feed = feed
        self._progress = progress

    def __aiter__(self) -> AsyncIterator[WatchPage[T]]:
        return _AsyncLoop(self, self._progress)

    async def __anext__(self) -> WatchPage[T]:
        page = self._progress.take_unhandled()
        if page is None:
            page, self._progress.position = await self._feed.read(self._progress.position)
        return page

    def blocking(self) -> Watch[T]:
        """Returns a watch from the same position, for code that cannot await."""
        return Watch(copy.copy(self._feed), copy.copy(self._progress))


@dataclass
class _Loop[T](Iterator[WatchPage[T]]):
    watch: Watch[T]
    progress: Progress[T]
    has_page: bool = False

    def __next__(self) -> WatchPage[T]:
        if self.has_page:
            self.progress.take_unhandled()
        page = next(self.watch)
        self.progress.handed_out(page)
        self.has_page = True
        return page


@dataclass
class _AsyncLoop[T](AsyncIterator[WatchPage[T]]):
    watch: AsyncWatch[T]
    progress: Progress[T]
    has_page: bool = False

    async def __anext__(self) -> WatchPage[T]:
        if self.has_page:
            self.progress.take_unhandled()
        page = await anext(self.watch)
        self.progress.handed_out(page)
        self.has_page = True
        return page
