"""Runs one call for each of many keys."""

import asyncio
import itertools
from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence

from ._errors import ManyKeysError
from ._keys import Key

MAX_AT_ONCE = 256


def distinct_keys[K: Key](keys: Iterable[K]) -> list[K]:
    """The blocking client calls this in the caller's thread, because a lazy iterable may block, or use the client itself."""
    if isinstance(keys, str | bytes):
        raise TypeError("this call takes a list of keys, not one key")
    return list(dict.fromkeys(keys))


def _announced[K](keys: list[K], prepare: Callable[[Sequence[K]], None]) -> Iterator[K]:
    for batch in itertools.batched(keys, MAX_AT_ONCE, strict=False):
        prepare(batch)
        yield from batch


async def for_each_key[K: Key, T](
    keys: Iterable[K], call: Callable[[K], Awaitable[object]], found: dict[K, T], prepare: Callable[[Sequence[K]], None] | None = None
) -> dict[K, T]:
    """Returns what the calls have added to `found`, in the order of the keys. If any fail, it raises ManyKeysError when all have ended.

    `prepare` gets the keys in batches, each just before its calls.
    """
    distinct = distinct_keys(keys)
    remaining = _announced(distinct, prepare) if prepare else iter(distinct)
    failures = []

    async def work() -> None:
        for key in remaining:
            try:
                await call(key)
            except Exception as error:
                failures.append(error)

    await asyncio.gather(*(work() for _ in range(min(MAX_AT_ONCE, len(distinct)))))
    values = {key: found[key] for key in distinct if key in found}
    if failures:
        group = ManyKeysError(f"{len(failures)} of {len(distinct)} keys have failed", failures)
        group.values = values
        raise group
    return values
