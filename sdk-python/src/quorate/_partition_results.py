"""What the queries and pages of a partition key give."""

from collections.abc import AsyncIterable, AsyncIterator, Callable, Coroutine, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from . import _background as background
from ._partition_keys import PartitionKeys, SortKey
from ._query import AsyncQuery
from ._results import Versioned, page_to_dict

type Begin[T] = Callable[[], Coroutine[Any, Any, tuple[PartitionKeys, AsyncQuery[T]]]]


class PartitionEntry[T](Versioned[T]):
    """What a key holds, with its sort key. A program's tests make one as `PartitionEntry(17, Versioned.of("key", "hello"))`.

    Attributes:
        sort_key: The number or the text under which the key was put.
    """

    sort_key: SortKey

    def __init__(self, sort_key: SortKey, entry: Versioned[T]) -> None:
        vars(self).update(vars(entry))
        self.sort_key = sort_key

    def _names(self) -> dict[str, Any]:
        return {"key": self.key, "sortKey": self.sort_key}


@dataclass(frozen=True)
class PartitionPage[T]:
    """Some entries of a partition key, in order.

    Attributes:
        cursor: Gives the next page, in any client. It needs no escaping in a URL, and is None if no further key was found.
    """

    entries: list[PartitionEntry[T]]
    cursor: str | None = None

    def to_dict(self) -> dict[str, Any]:
        """Returns the entries and the cursor, if there is one, in a form that `json.dumps` and web frameworks take."""
        return page_to_dict(self.entries, self.cursor)


class PartitionQuery[T](Iterable[PartitionEntry[T]]):
    """The entries of a range of sort keys. Each loop over it begins anew, and reads the pages as it needs them."""

    def __init__(self, begin: Begin[T]) -> None:
        self._begin = begin

    def __iter__(self) -> Iterator[PartitionEntry[T]]:
        keys, entries = background.run(self._begin())
        for entry in entries.blocking():
            yield PartitionEntry(keys.sort_key(entry.key_bytes), entry)


class AsyncPartitionQuery[T](AsyncIterable[PartitionEntry[T]]):
    """A `PartitionQuery` for `async for`."""

    def __init__(self, begin: Begin[T]) -> None:
        self._begin = begin

    async def __aiter__(self) -> AsyncIterator[PartitionEntry[T]]:
        keys, entries = await self._begin()
        async for entry in entries:
            yield PartitionEntry(keys.sort_key(entry.key_bytes), entry)

    def blocking(self) -> PartitionQuery[T]:
        """Returns the same query for code that cannot await."""
        return PartitionQuery(self._begin)
