import asyncio
import functools
import os
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping
from typing import Generic, Self, Unpack, cast

from . import _wire as wire
from ._call import Call, Options
from ._codecs import COUNTER, Change, Codec, Deletion, Merged, T, Versioned, coded, survives
from ._errors import ManyKeysError, QuorateError
from ._node import DELETE, GET, PUT, SCAN
from ._session import Session, Settings

LEVELS = {None: 0, "one": 1, "quorum": 2, "all": 3, "local_quorum": 4}
MAX_ROUNDS, MANY_AT_ONCE, MAX_SECONDS = 5, 256, 10**9


class AsyncClient:
    """Keeps one stream to each node that it uses. Make one for a program; it connects at its first call.

    async with AsyncClient("n1:7400", "n2:7400") as client:
        await client.bucket("default", BYTES).put("greeting", b"hello")
    """

    def __init__(self, *seeds: str, **settings: Unpack[Settings]) -> None:
        if unknown := settings.keys() - Settings.__optional_keys__:
            raise TypeError(f"unknown settings {sorted(unknown)}; there are {sorted(Settings.__optional_keys__)}")
        self._session = Session(",".join(seeds).replace(",", " ").split(), _without_none(settings))
        _checked({"timeout": self._session.timeout})
        self.counters = self._session.counters  #: How often each bound was reached.

    def bucket(self, name: str, codec: Codec[T] | Merged[T]) -> "AsyncBucket[T]":
        """The bucket "default", or one from "kvctl bucket create": `client.bucket("carts", SET)`."""
        return AsyncBucket(self._session, name, codec)

    async def close(self) -> None:
        """Ends all calls, with the reason CLIENT_CLOSED, and all connections: `await client.close()`."""
        await self._session.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class AsyncBucket(Generic[T]):
    """The keys of one bucket, with values of one type. The methods are those of `Bucket`, to be awaited."""

    def __init__(self, session: Session, name: str, codec: Codec[T] | Merged[T]) -> None:
        self._session, self._name, self._codec = session, (name or "default").encode(), codec
        self._head = wire.data(1, self._name)

    async def get(self, key: str, **options: Unpack[Options]) -> T | None:
        """As `Bucket.get`: `cart = await carts.get("alice")`."""
        call = self._call(GET, key, options)
        answer = wire.parse(await call.run(self._read_request(call)), 1)
        if len(answer[1]) == 1:  # the usual case, in which a Versioned would only cost time
            return coded(key, self._codec.decode, wire.parse(answer[1][0]).get(1, b""))
        return Versioned(self._codec, key, answer[1], b"", False).value

    async def read(self, key: str, **options: Unpack[Options]) -> Versioned[T]:
        """As `Bucket.read`: `siblings = (await notes.read("todo")).siblings`."""
        return await self._read(self._call(GET, key, options), key)

    async def put(self, key: str, value: T, **options: Unpack[Options]) -> None:
        """As `Bucket.put`: `await notes.put("todo", b"shop", ttl=3600)`."""
        if isinstance(self._codec, Merged):
            raise QuorateError("REQUEST_INVALID", "a put would drop concurrent changes of a set, map or counter; use update", key)
        await self._carry(self._call(PUT, key, options), coded(key, self._codec.encode, value))

    async def delete(self, key: str, **options: Unpack[Options]) -> None:
        """As `Bucket.delete`: `await notes.delete("todo")`."""
        if isinstance(self._codec, Merged) and options.get("context") is None:
            await self.update(key, lambda _: Deletion.DELETE, **options)
        else:
            await self._carry(self._call(DELETE, key, options), b"")

    async def update(self, key: str, change: Change[T], **options: Unpack[Options]) -> T | None:
        """As `Bucket.update`: `cart = await carts.update("alice", lambda cart: (cart or set()) | {"book"})`."""
        whole, unsettled, round = self._call(GET, key, options), None, 1
        async with self._session.lane(self._name, whole.key, whole.deadline):
            while True:
                write = Call(self._session, PUT, self._name, whole.key, whole.deadline, whole.options)
                try:
                    seen = await self._read(
                        Call(self._session, GET, self._name, whole.key, whole.deadline, whole.options, lambda: True), key
                    )
                    last = not seen.partial or round == MAX_ROUNDS  # the change must not see a part of the siblings
                    value = await self._replace(seen, change if last else _unchanged, write)
                    if last:
                        return value
                except QuorateError as error:
                    again = error.reason in ("TOO_MANY_SIBLINGS", "CONTEXT_INVALID", "PRECONDITION_FAILED") and round < MAX_ROUNDS
                    if write.handed_back:
                        unsettled = unsettled or error
                        continue
                    if error.outcome_unknown or not again:
                        raise (unsettled or error) from error.__cause__
                round += 1

    async def _replace(self, seen: Versioned[T], change: Change[T], write: Call) -> T | None:
        value = change(seen.value)
        if value is None:
            raise TypeError("the function of an update has returned None; return the new value, or quorate.DELETE")
        if isinstance(value, Deletion):
            if seen._stored:
                write.kind, write.anywhere, write.redo = DELETE, True, lambda: False
                await self._write(write, b"", seen.context)
            return None
        stored = coded(seen.key, seen._encode, value, self._session.writer)
        write.anywhere = isinstance(self._codec, Merged)
        write.redo = functools.cache(lambda: survives(self._codec, change, stored))
        await self._write(write, stored, seen.context)
        return value

    async def get_many(self, keys: Iterable[str], **options: Unpack[Options]) -> dict[str, T]:
        """As `Bucket.get_many`: `await carts.get_many(["alice", "bob"])`."""
        if isinstance(keys, str):
            raise TypeError("get_many takes a list of keys, not one key")
        return await _for_many(keys, lambda key: self.get(key, **options))

    async def put_many(self, values: Mapping[str, T], **options: Unpack[Options]) -> None:
        """As `Bucket.put_many`: `await notes.put_many({"a": b"1", "b": b"2"})`."""
        await _for_many(values, lambda key: self.put(key, values[key], **options))

    async def scan(self, prefix: str = "", **options: Unpack[Options]) -> AsyncIterator[Versioned[T]]:
        """As `Bucket.scan`: `async for entry in carts.scan("eu/"): print(entry.key, entry.value)`."""
        token = None
        while token != b"":
            call = self._call(SCAN, prefix, options)
            request = self._head + wire.data(3, call.key) + wire.data(9, token or b"") + wire.data(10, self._quorum(call, 4))
            page = wire.parse(await call.run(request), 1)
            for entry in (wire.parse(entry, 3) for entry in page[1]):
                yield Versioned(self._codec, entry[2].decode(errors="surrogateescape"), entry[3], entry[4], 5 in entry)
            token = page.get(2, b"")

    def _call(self, kind: int, key: str, options: Options) -> Call:
        self._session.check_loop()
        options = _checked(options) if options else options
        deadline = time.monotonic() + options.get("timeout", self._session.timeout)
        return Call(self._session, kind, self._name, key.encode(errors="surrogateescape"), deadline, options)

    def _quorum(self, call: Call, mode_field: int) -> bytes:
        """Begins ReadOptions or WriteOptions. The writer of a counter must see its own last write, so it needs strict quorums."""
        level = LEVELS[call.options.get("consistency")]
        return wire.number(1, max(level, 2)) + wire.number(mode_field, 1) if self._codec is COUNTER else wire.number(1, level)

    def _read_request(self, call: Call) -> bytes:
        quorum = wire.data(3, self._quorum(call, 4)) if call.options or self._codec is COUNTER else b""
        return self._head + wire.data(2, call.key) + quorum

    async def _read(self, call: Call, key: str) -> Versioned[T]:
        answer = wire.parse(await call.run(self._read_request(call)), 1)
        return Versioned(self._codec, key, answer[1], answer.get(2, b""), 5 in answer)

    async def _carry(self, call: Call, stored: bytes) -> None:
        async with self._session.lane(self._name, call.key, call.deadline):
            explicit = "context" in call.options or call.options.get("if_absent") or call.options.get("if_current")
            carried = b"" if explicit else self._session.contexts.get((self._name, call.key), b"")
            try:
                await self._write(call, stored, call.options.get("context", carried))
            except QuorateError as error:
                if not carried or error.reason != "CONTEXT_INVALID":
                    raise
                call.number = 1  # the context is of a dropped bucket, say; a later attempt replaces nothing
                await self._write(call, stored, b"")

    async def _write(self, call: Call, stored: bytes, seen: bytes) -> None:
        options = self._quorum(call, 8) + wire.number(5, call.options.get("if_absent", 0)) + wire.data(6, os.urandom(16))
        options += wire.number(10, call.options.get("if_current", 0))
        if call.kind == PUT and "ttl" in call.options:
            options += wire.duration(9, max(0, round(1000 * call.options["ttl"])))
        change = wire.data(3, stored) + wire.data(4, seen) if call.kind == PUT else wire.data(3, seen)
        answer = await call.run(self._head + wire.data(2, call.key) + change, options)
        self._session.remember(self._name, call.key, wire.parse(answer)[1])


def _checked(given: Options) -> Options:
    options = _without_none(given)
    if options.keys() - Options.__optional_keys__ or options.get("consistency") not in LEVELS:
        raise TypeError(f"cannot use {options}; the options are {sorted(Options.__optional_keys__)}, the levels {list(LEVELS)[1:]}")
    if not abs(options.get("timeout", 0)) + abs(options.get("ttl", 0)) < MAX_SECONDS:
        raise ValueError(f"timeout and ttl must be numbers below {MAX_SECONDS} seconds")
    return options


def _unchanged(value: T | None) -> T:
    return cast(T, value)


def _without_none(keywords: T) -> T:
    return cast(T, {name: value for name, value in cast(dict[str, object], keywords).items() if value is not None})


async def _for_many(keys: Iterable[str], do: Callable[[str], Awaitable[T | None]]) -> dict[str, T]:
    results: dict[str, T | None] = dict.fromkeys(keys)
    rest, failures = iter(list(results)), []

    async def work() -> None:
        for key in rest:
            try:
                results[key] = await do(key)
            except Exception as error:
                failures.append(error)

    await asyncio.gather(*(work() for _ in range(min(MANY_AT_ONCE, len(results)))))
    values = {key: value for key, value in results.items() if value is not None}
    if failures:
        group = ManyKeysError(f"{len(failures)} of {len(results)} keys have failed", failures)
        group.values = values
        raise group
    return values
