"""Lists the keys of a bucket page by page."""

import itertools
from collections import deque
from collections.abc import Callable

from . import _messages as pb
from ._call import Call, Target
from ._codecs import Codec, Merged
from ._hash import key_hash
from ._node import Node
from ._paging import AsyncEntries, Entries
from ._position import LastKey, Position, format_position
from ._results import Versioned, to_entry
from ._session import Session
from ._sessions import Sessions
from ._types import checked_placement


class Cursor[T]:
    """Holds one page. If reading the next one fails, nothing changes, so the scan can go on."""

    def __init__(
        self, sessions: Sessions, codec: Codec[T] | Merged[T], request: pb.ScanRequest, new_target: Callable[[], Target], start: Position
    ) -> None:
        self._sessions = sessions
        self._codec = codec
        self._request = request
        self._new_target = new_target
        self._entries: deque[pb.ScanResponse.Entry] = deque()
        self._closed = False
        self._separator = b""
        self._next_page_token = start.page_token
        self._resumed_after = start.last_key
        self._last_given: bytes | None = None
        self._place_of: Callable[[bytes], LastKey] | None = None

    @property
    def position(self) -> str:
        page_token = self._request.page_token if self._entries else self._next_page_token
        last_key = self._place_of(self._last_given) if self._place_of and self._last_given else self._resumed_after
        return format_position(Position(page_token, last_key))

    @property
    def needs_page(self) -> bool:
        return not self._closed and not self._entries and self._next_page_token is not None

    async def read_page(self) -> None:
        session = self._sessions.current()
        self._request.page_token = self._next_page_token or b""
        call: Call[pb.ScanResponse] = Call("scan", self._request, self._new_target())
        page = await session.run(call)
        place_of = self._place_of = self._place_of or await self._key_order(session, call.target, call.tried[-1])
        after = self._resumed_after
        self._entries = deque(itertools.dropwhile(lambda entry: after is not None and place_of(entry.key) <= after, page.entries))
        self._next_page_token = page.next_page_token or None

    def take(self) -> Versioned[T] | None:
        """Returns the next entry of the page, if it has one."""
        if self._closed or not self._entries:
            return None
        entry = self._entries.popleft()
        self._last_given = entry.key
        return to_entry(self._codec, entry, self._separator, keys_only=self._request.keys_only)

    def close(self) -> None:
        self._closed = True

    async def _key_order(self, session: Session, target: Target, node: Node) -> Callable[[bytes], LastKey]:
        bucket_id, _, separator = await checked_placement(session, target, node, "scan")
        self._separator, ring = separator, session.state.ring
        if self._resumed_after and self._resumed_after.bucket_id != bucket_id:
            message = f"the position is for the bucket with id {self._resumed_after.bucket_id}, but {target.bucket!r} has id {bucket_id}"
            raise target.error("REQUEST_INVALID", f"{message}; scan without resume_after")
        return lambda key: LastKey(bucket_id, key_hash(ring.hash_seed, bucket_id, key, separator))


class Scan[T](Entries[T]):
    """The entries of a scan, for one thread. After `break` or a QuorateError, another loop continues where the scan has stopped."""

    _call = "scan"

    def __init__(self, cursor: Cursor[T]) -> None:
        super().__init__(cursor)
        self._cursor = cursor

    @property
    def position(self) -> str:
        """The place after the last entry that was given. With it as `resume_after`, any client continues this scan."""
        return self._cursor.position


class AsyncScan[T](AsyncEntries[T]):
    """A `Scan` for `async for`, in one task."""

    _call = "scan"

    def __init__(self, cursor: Cursor[T]) -> None:
        super().__init__(cursor)
        self._cursor = cursor

    @property
    def position(self) -> str:
        """The place after the last entry that was given. With it as `resume_after`, any client continues this scan."""
        return self._cursor.position

    def blocking(self) -> Scan[T]:
        """Returns the same scan for code that cannot await."""
        return Scan(self._cursor)
