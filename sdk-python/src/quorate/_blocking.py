import asyncio
import functools
import os
import threading
from collections.abc import Awaitable, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Generic, Self, Unpack

from ._aio import AsyncBucket, AsyncClient
from ._codecs import Change, Codec, Merged, T, Versioned
from ._options import Options
from ._session import Settings

_STARTING = threading.Lock()


@functools.cache
def _background(_process: int) -> tuple[asyncio.AbstractEventLoop, threading.Thread]:
    loop = asyncio.new_event_loop()

    def run() -> None:
        while True:
            with suppress(SystemExit, KeyboardInterrupt):  # from the function of an update; its caller gets them
                loop.run_forever()

    thread = threading.Thread(target=run, name="quorate", daemon=True)
    thread.start()
    return loop, thread


def _wait(work: Awaitable[T]) -> T:
    async def awaited() -> T:
        return await work

    with _STARTING:
        loop, thread = _background(os.getpid())
    if thread is threading.current_thread():
        raise RuntimeError("the function of an update runs on the client's thread, and cannot call the client; read what it needs before")
    return asyncio.run_coroutine_threadsafe(awaited(), loop).result()


class Client:
    """An `AsyncClient` for programs without asyncio. Threads may share it, and their calls share its streams.

    with Client("n1:7400", "n2:7400") as client:
        client.bucket("default", BYTES).put("greeting", b"hello")
    """

    def __init__(self, *seeds: str, **settings: Unpack[Settings]) -> None:
        self._client = AsyncClient(*seeds, **settings)
        self.counters = self._client.counters  #: How often each bound was reached.

    def bucket(self, name: str, codec: Codec[T] | Merged[T]) -> "Bucket[T]":
        """The bucket "default", or one from "kvctl bucket create": `client.bucket("carts", SET)`."""
        return Bucket(self._client.bucket(name, codec))

    def close(self) -> None:
        """Ends all calls, with the reason CLIENT_CLOSED, and all connections: `client.close()`."""
        _wait(self._client.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Bucket(Generic[T]):
    """The keys of one bucket, with values of one type. Calls take the keywords of `Options`, and raise `QuorateError`."""

    def __init__(self, bucket: AsyncBucket[T]) -> None:
        self._bucket = bucket

    def get(self, key: str, **options: Unpack[Options]) -> T | None:
        """The value of a key, or None: `cart = carts.get("alice")`."""
        return self.read(key, **options).value

    def read(self, key: str, **options: Unpack[Options]) -> Versioned[T]:
        """The concurrent values of a key, and the context by which a write replaces them: `notes.read("todo").siblings`."""
        return _wait(self._bucket.read(key, **options))

    def put(self, key: str, value: T, **options: Unpack[Options]) -> None:
        """Without a context, replaces every write of the key that was acknowledged before: `notes.put("a", b"1")`.

        The key's expiry is replaced too, unless `keep_ttl` is set. docs/sdks.md has the terms of both, and of `if_absent`.
        """
        _wait(self._bucket.put(key, value, **options))

    def delete(self, key: str, **options: Unpack[Options]) -> None:
        """Removes what a put would replace; of a set, map or counter all that it reads first: `notes.delete("todo")`."""
        _wait(self._bucket.delete(key, **options))

    def update(self, key: str, change: Change[T], **options: Unpack[Options]) -> T | None:
        """Reads, resolves, changes and writes a value. Not atomic: with the resolver `latest`, concurrent updates by other clients are
        lost. COUNTER, SET and MAP merge them: `cart = carts.update("alice", lambda cart: (cart or set()) | {"book"})`.

        The key's expiry is replaced too, unless `keep_ttl` is set.

        The function gets None for an absent key, deletes by returning DELETE, and may run several times. If a node fails meanwhile, the
        update goes on through another one where that does no harm: for sets, maps and counters, and if the function and the resolver
        leave the result as it is. Else it fails with `outcome_unknown`.
        """
        return _wait(self._bucket.update(key, change, **options))

    def get_many(self, keys: Iterable[str], **options: Unpack[Options]) -> dict[str, T]:
        """Reads keys at the same time, and leaves out absent ones; raises ManyKeysError: `carts.get_many(["alice", "bob"])`."""
        return _wait(self._bucket.get_many(keys, **options))

    def put_many(self, values: Mapping[str, T], **options: Unpack[Options]) -> None:
        """Writes keys at the same time, not as a transaction; raises ManyKeysError: `notes.put_many({"a": b"1", "b": b"2"})`."""
        _wait(self._bucket.put_many(values, **options))

    def scan(self, prefix: str = "", **options: Unpack[Options]) -> Iterator[Versioned[T]]:
        """Each key with the prefix once, in the order of the hashes; no snapshot: `for entry in carts.scan("eu/"): print(entry.key)`."""
        entries = self._bucket.scan(prefix, **options)
        while entry := _wait(anext(entries, None)):
            yield entry
