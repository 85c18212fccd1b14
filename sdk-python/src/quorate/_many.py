"""Runs one call for each of many keys."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable

from ._errors import ManyKeysError
from ._keys import Key

MAX_AT_ONCE = 256


def distinct_keys[K: Key](keys: Iterable[K]) -> list[K]:
    """The blocking client calls this in the caller's thread, because a lazy iterable may block, or use the client itself."""
    if isinstance(keys, str | bytes):
        raise TypeError("this call takes a list of keys, not one key")
    return list(dict.fromkeys(keys))


async def for_each_key[K: Key, T](keys: Iterable[K], call: Callable[[K], Awaitable[object]], found: dict[K, T]) -> dict[K, T]:
    """Returns what the calls have added to `found`, in the order of the keys. If any fail, it raises ManyKeysError when all have ended."""
    distinct = distinct_keys(keys)
    remaining = iter(distinct)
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
