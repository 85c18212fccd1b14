"""The iterators of scans and queries, which read a page whenever the last one is used up."""

from collections.abc import AsyncIterator, Iterator
from typing import Protocol

from . import _background as background
from ._codecs import T
from ._results import Versioned


class Pages(Protocol[T]):
    """Holds one page, which may be empty without being the last."""

    @property
    def needs_page(self) -> bool: ...

    async def read_page(self) -> None: ...

    def take(self) -> Versioned[T] | None: ...

    def close(self) -> None: ...


class Entries(Iterator[Versioned[T]]):
    def __init__(self, pages: Pages[T]) -> None:
        self._pages = pages

    def __next__(self) -> Versioned[T]:
        while self._pages.needs_page:
            background.run(self._pages.read_page())
        if entry := self._pages.take():
            return entry
        raise StopIteration

    def close(self) -> None:
        """Ends the iteration. This is optional, since nodes keep no state for it."""
        self._pages.close()


class AsyncEntries(AsyncIterator[Versioned[T]]):
    def __init__(self, pages: Pages[T]) -> None:
        self._pages = pages

    async def __anext__(self) -> Versioned[T]:
        while self._pages.needs_page:
            await self._pages.read_page()
        if entry := self._pages.take():
            return entry
        raise StopAsyncIteration

    async def aclose(self) -> None:
        """Ends the iteration. This is optional, since nodes keep no state for it."""
        self._pages.close()
