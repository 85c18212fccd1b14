"""Reads the keys of one partition key or index in order, page by page."""

import math
from collections import deque
from collections.abc import Callable

from . import _messages as pb
from ._call import Call, Target
from ._codecs import Codec, Merged
from ._paging import AsyncEntries, Entries
from ._results import Versioned, to_entry
from ._sessions import Sessions


class QueryPages[T]:
    """Holds one page. If reading the next one fails, nothing changes, so the query can go on.

    The limit of the request is the size of a page, and `limit` that of the whole query.
    """

    def __init__(
        self,
        sessions: Sessions,
        codec: Codec[T] | Merged[T],
        request: pb.QueryRequest | pb.QueryIndexRequest,
        new_target: Callable[[], Target],
        limit: int | None,
    ) -> None:
        self._sessions = sessions
        self._codec = codec
        self._request = request
        self._new_target = new_target
        self._entries: deque[pb.ScanResponse.Entry] = deque()
        self._wanted = limit or math.inf  # The limit leaves so many keys to later pages.
        self._has_more = True
        self._separator = b""
        self.rest = b""  #: The range goes on behind this key or token, also if the limit is reached. It is empty at the end.

    @property
    def needs_page(self) -> bool:
        return self._has_more and not self._entries

    async def count(self) -> int:
        """Has the nodes count the keys of a query without a limit. Those of version 1.4.0 list them all the same."""
        self._request.count_only = self._request.keys_only = True
        count = 0
        while self._has_more:
            page = await self._next_page()
            count += page.count + len(page.entries)
        return count

    async def read_page(self) -> None:
        self._entries = deque((await self._next_page()).entries)

    async def _next_page(self) -> pb.QueryResponse | pb.QueryIndexResponse:
        self._request.limit = int(min(self._request.limit, self._wanted))
        session, target = self._sessions.current(), self._new_target()
        page: pb.QueryResponse | pb.QueryIndexResponse
        if isinstance(self._request, pb.QueryRequest):
            of_partition: Call[pb.QueryResponse] = Call("query", self._request, target)
            page = await session.run(of_partition)
            self.rest = self._request.after = page.resume_after
        else:
            of_index: Call[pb.QueryIndexResponse] = Call("query_index", self._request, target)
            page = await session.run(of_index)
            self.rest = self._request.page_token = page.next_page_token
        if placement := session.state.ring.buckets.get(target.bucket):
            self._separator = placement.separator
        self._wanted -= len(page.entries)
        # A page that covers only deleted keys is empty, and is not the end.
        self._has_more = bool(self.rest) and self._wanted > 0
        return page

    def take(self) -> Versioned[T] | None:
        """Returns the next entry of the page, if it has one."""
        return to_entry(self._codec, self._entries.popleft(), self._separator, keys_only=self._request.keys_only) if self._entries else None

    def close(self) -> None:
        self._entries.clear()
        self._has_more = False


class Query[T](Entries[T]):
    """The entries of a query, for one thread. After `break` or a QuorateError, another loop continues where the query has stopped."""

    _call = "query"


class AsyncQuery[T](AsyncEntries[T]):
    """A `Query` for `async for`, in one task."""

    _call = "query"
    _pages: QueryPages[T]

    async def _count(self) -> int:
        return await self._pages.count()

    def blocking(self) -> Query[T]:
        """Returns the same query for code that cannot await."""
        return Query(self._pages)
