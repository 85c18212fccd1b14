"""Deletes the keys that a query finds, in batches."""

import asyncio
from collections.abc import AsyncIterable, Awaitable, Callable
from typing import NamedTuple

from ._errors import QuorateError
from ._keys import key_text
from ._many import MAX_AT_ONCE
from ._results import Versioned

MAX_READS_OF_KEY = 100  # A read shows at least one more sibling, so only a key that keeps getting large ones needs more.


class _Found(NamedTuple):
    """An entry without its values. The context of a partial one covers only some of the key's siblings."""

    key: bytes
    context: bytes
    partial: bool


class RangeDelete[T]:
    """Each delete has the context of its entry, because one without may leave siblings, or be refused by the bucket's policy."""

    def __init__(self, read: Callable[[bytes], Awaitable[Versioned[T]]], delete: Callable[[bytes, bytes], Awaitable[object]]) -> None:
        self._read = read
        self._delete = delete

    async def run(self, entries: AsyncIterable[Versioned[T]]) -> int:
        """Returns the number of deleted keys, or raises after the first batch with a failure."""
        deleted = 0
        batch: list[_Found] = []
        async for entry in entries:
            batch.append(_Found(entry.key_bytes, entry.context, entry.partial))
            if len(batch) == MAX_AT_ONCE:
                deleted += await self._delete_batch(batch)
                batch = []
        return deleted + await self._delete_batch(batch)

    async def _delete_batch(self, batch: list[_Found]) -> int:
        outcomes = await asyncio.gather(*map(self._delete_key, batch), return_exceptions=True)
        for outcome in outcomes:
            if isinstance(outcome, BaseException):
                raise outcome
        return outcomes.count(True)

    async def _delete_key(self, found: _Found) -> bool:
        try:
            await self._delete(found.key, found.context)
        except QuorateError as error:
            # In a linearizable bucket the delete is a compare-and-set, which fails if the key has changed since.
            if error.reason == "PRECONDITION_FAILED":
                return False
            raise
        if found.partial:
            await self._delete_other_siblings(found.key)
        return True

    async def _delete_other_siblings(self, key: bytes) -> None:
        for _ in range(MAX_READS_OF_KEY):
            seen = await self._read(key)
            if seen.found:
                await self._delete(key, seen.context)
            if not seen.partial:
                return
        problem = f"the key still has more siblings than one answer can carry after {MAX_READS_OF_KEY} deletes"
        raise QuorateError("TOO_MANY_SIBLINGS", f"{problem}; stop its writers, and call delete_range again", key=key_text(key))
