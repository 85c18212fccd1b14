"""The iterators of scans and queries, which read a page whenever the last one is used up."""

import functools
import logging
from collections.abc import AsyncIterator, Iterator
from typing import Protocol, Self

from . import _background as background
from ._results import Versioned

_log = logging.getLogger("quorate")


class Pages[T](Protocol):
    """Holds one page, which may be empty without being the last."""

    @property
    def needs_page(self) -> bool: ...

    async def read_page(self) -> None: ...

    def take(self) -> Versioned[T] | None: ...

    def close(self) -> None: ...


@functools.cache
def _warn_of_end(call: str) -> None:
    """Warns only once in a process, since a program that takes batches until one is empty is right."""
    _log.warning("this %s has ended, so another loop over it is empty; call %s again to begin anew", call, call)


class Entries[T](Iterator[Versioned[T]]):
    _call: str

    def __init__(self, pages: Pages[T]) -> None:
        self._pages = pages
        self._ended = False

    def __iter__(self) -> Self:
        if self._ended:
            _warn_of_end(self._call)
        return self

    def __next__(self) -> Versioned[T]:
        while self._pages.needs_page:
            background.run(self._pages.read_page())
        if entry := self._pages.take():
            return entry
        self._ended = True
        raise StopIteration

    def close(self) -> None:
        """Ends the iteration. This is optional, since nodes keep no state for it."""
        self._pages.close()


class AsyncEntries[T](AsyncIterator[Versioned[T]]):
    _call: str

    def __init__(self, pages: Pages[T]) -> None:
        self._pages = pages
        self._ended = False

    def __aiter__(self) -> Self:
        if self._ended:
            _warn_of_end(self._call)
        return self

    async def __anext__(self) -> Versioned[T]:
        while self._pages.needs_page:
            await self._pages.read_page()
        if entry := self._pages.take():
            return entry
        self._ended = True
        raise StopAsyncIteration

    async def aclose(self) -> None:
        """Ends the iteration. This is optional, since nodes keep no state for it."""
        self._pages.close()
