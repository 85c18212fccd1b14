"""The handles of a secondary index, and what their queries and pages give."""

from collections.abc import AsyncIterable, AsyncIterator, Callable, Collection, Iterable, Iterator, Sequence
from copy import copy
from dataclasses import dataclass
from typing import Any, Unpack

from . import _background as background
from ._call import Target
from ._codecs import Codec, Merged
from ._index_request import IndexOptions, IndexRange, Operand, cursor_of, index_request, routing_key, token_in
from ._options import DEFAULT_PAGE_LIMIT, Options, check_count, check_page_limit
from ._query import AsyncQuery, Query, QueryPages
from ._results import Versioned, page_to_dict
from ._sessions import Sessions


@dataclass(frozen=True)
class IndexPage[T]:
    """Some keys of an index, in order.

    Attributes:
        cursor: Gives the next page of the same query, in any client. It needs no escaping in a URL, and is None at the end.
    """

    entries: list[Versioned[T]]
    cursor: str | None = None

    def to_dict(self) -> dict[str, Any]:
        """Returns the entries and the cursor, if there is one, in a form that `json.dumps` and web frameworks take."""
        return page_to_dict(self.entries, self.cursor)


class IndexQuery[T](Iterable[Versioned[T]]):
    """The keys that an index finds. Each loop over it begins anew, and reads the pages as it needs them."""

    def __init__(self, begin: Callable[[], QueryPages[T]]) -> None:
        self._begin = begin

    def __iter__(self) -> Iterator[Versioned[T]]:
        return Query(self._begin())


class AsyncIndexQuery[T](AsyncIterable[Versioned[T]]):
    """An `IndexQuery` for `async for`."""

    def __init__(self, begin: Callable[[], QueryPages[T]]) -> None:
        self._begin = begin

    def __aiter__(self) -> AsyncIterator[Versioned[T]]:
        return AsyncQuery(self._begin())

    def blocking(self) -> IndexQuery[T]:
        """Returns the same query for code that cannot await."""
        return IndexQuery(self._begin)


class AsyncIndex[T]:
    """Finds keys by fields of their values. `Index` describes each method in full."""

    def __init__(
        self, sessions: Sessions, bucket: str, codec: Codec[T] | Merged[T], name: str, new_target: Callable[[bytes, Options], Target]
    ) -> None:
        if not isinstance(name, str):
            raise TypeError(f"the name of an index must be a string, not {name!r}")
        self.name = name
        self._sessions = sessions
        self._bucket = bucket
        self._codec = codec
        self._new_target = new_target

    def query(self, *equal: Operand, limit: int | None = None, **options: Unpack[IndexOptions]) -> AsyncIndexQuery[T]:
        """Lists the keys in the order of their sort fields: `async for entry in by_city.query("Oslo", start=30)`."""
        _check_names("query", options, IndexOptions.__optional_keys__, "limit")
        if limit is not None:
            check_count("limit", limit)
        return AsyncIndexQuery(self._pages(equal, options, limit))

    async def page(
        self, *equal: Operand, limit: int = DEFAULT_PAGE_LIMIT, cursor: str | None = None, **options: Unpack[IndexOptions]
    ) -> IndexPage[T]:
        """Returns up to `limit` entries, and the cursor for the next ones."""
        _check_names("page", options, IndexOptions.__optional_keys__, "limit", "cursor")
        check_page_limit(limit)
        pages = self._pages(equal, options, limit, b"" if cursor in (None, "") else token_in(cursor))()
        entries = [entry async for entry in AsyncQuery(pages)]
        return IndexPage(entries, cursor_of(pages.rest))

    async def count(self, *equal: Operand, **options: Unpack[IndexRange]) -> int:
        """Has the nodes count the keys."""
        _check_names("count", options, IndexRange.__optional_keys__)
        return await self._pages(equal, options, None)().count()

    def _pages(self, equal: Sequence[Operand], options: IndexRange, limit: int | None, token: bytes = b"") -> Callable[[], QueryPages[T]]:
        request = index_request(self._bucket, self.name, self._codec, equal, options)
        if token:
            request.page_token = token
        key, timeout = routing_key(request), options.get("timeout")
        timing = Options() if timeout is None else Options(timeout=timeout)
        return lambda: QueryPages(self._sessions, self._codec, copy(request), lambda: self._new_target(key, timing), limit)


class Index[T]:
    """Finds the keys of a linearizable bucket by fields of their JSON values.

    A query returns no stale match, and misses no acknowledged write, unless that key's indexed fields change again meanwhile.
    Each call takes an operand for each partition field, and then for any leading sort fields. It raises `QuorateError` with
    INDEX_NOT_FOUND if the bucket has no such index, and with INDEX_NOT_READY while that is being built.

    Attributes:
        name: The name of the index.
    """

    def __init__(self, index: AsyncIndex[T]) -> None:
        self.name = index.name
        self._index = index

    def query(self, *equal: Operand, limit: int | None = None, **options: Unpack[IndexOptions]) -> IndexQuery[T]:
        """Lists at most `limit` keys in the order of their sort fields. A query is no snapshot, and each loop over it begins anew.

        Example:
            for entry in by_city.query("Oslo", start=30, end=40):
                print(entry.key, entry.value)
        """
        return self._index.query(*equal, limit=limit, **options).blocking()

    def page(
        self, *equal: Operand, limit: int = DEFAULT_PAGE_LIMIT, cursor: str | None = None, **options: Unpack[IndexOptions]
    ) -> IndexPage[T]:
        """Returns up to `limit` entries, at most 1000, and the cursor for the next ones.

        Without a cursor, or with an empty one, it returns the first page. The cursor of another query fails with REQUEST_INVALID.
        """
        return background.run(self._index.page(*equal, limit=limit, cursor=cursor, **options))

    def count(self, *equal: Operand, **options: Unpack[IndexRange]) -> int:
        """Has the nodes count the keys, for which they read each. Like a query, the count is no snapshot."""
        return background.run(self._index.count(*equal, **options))


def _check_names(call: str, given: Iterable[str], known: Collection[str], *own: str) -> None:
    for name in given:
        if name not in known:
            raise TypeError(f"unknown option {name!r}; {call} takes {', '.join(sorted([*known, *own]))}")
