"""Lists the keys of a bucket page by page."""

from collections import deque
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Generic

from . import _background as background
from . import _messages as pb
from ._call import Call, Target
from ._codecs import Codec, Merged, T
from ._keys import key_text
from ._results import Versioned
from ._sessions import Sessions


class Cursor(Generic[T]):
    """Holds one page. If reading the next one fails, nothing changes, so the scan can go on."""

    def __init__(self, sessions: Sessions, codec: Codec[T] | Merged[T], request: pb.ScanRequest, new_target: Callable[[], Target]) -> None:
        self._sessions = sessions
        self._codec = codec
        self._request = request
        self._new_target = new_target
        self._entries: deque[pb.ScanResponse.Entry] = deque()
        self._closed = False
        self._next_page_token: bytes | None = b""

    @property
    def needs_page(self) -> bool:
        return not self._closed and not self._entries and self._next_page_token is not None

    async def read_page(self) -> None:
        session = self._sessions.current()
        self._request.page_token = self._next_page_token or b""
        call: Call[pb.ScanResponse] = Call("scan", self._request, self._new_target())
        page = await session.run(call)
        self._entries = deque(page.entries)
        self._next_page_token = page.next_page_token or None

    def take(self) -> Versioned[T] | None:
        """Returns the next entry of the page, if it has one."""
        if self._closed or not self._entries:
            return None
        entry = self._entries.popleft()
        return Versioned(self._codec, key_text(entry.key), entry.siblings, entry.context, entry.partial)

    def close(self) -> None:
        self._closed = True


class Scan(Iterator[Versioned[T]]):
    """The entries of a scan, for one thread. After a QuorateError, iterating again continues where the scan has stopped."""

    def __init__(self, cursor: Cursor[T]) -> None:
        self._cursor = cursor

    def __next__(self) -> Versioned[T]:
        while self._cursor.needs_page:
            background.run(self._cursor.read_page())
        if entry := self._cursor.take():
            return entry
        raise StopIteration

    def close(self) -> None:
        """Ends the iteration. This is optional, since nodes keep no state for a scan."""
        self._cursor.close()


class AsyncScan(AsyncIterator[Versioned[T]]):
    """A `Scan` for `async for`, in one task."""

    def __init__(self, cursor: Cursor[T]) -> None:
        self._cursor = cursor

    async def __anext__(self) -> Versioned[T]:
        while self._cursor.needs_page:
            await self._cursor.read_page()
        if entry := self._cursor.take():
            return entry
        raise StopAsyncIteration

    async def aclose(self) -> None:
        """Ends the iteration. This is optional, since nodes keep no state for a scan."""
        self._cursor.close()

    def blocking(self) -> Scan[T]:
        """Returns the same scan for code that cannot await."""
        return Scan(self._cursor)
