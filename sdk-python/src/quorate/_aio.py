import asyncio
import functools
import inspect
import os
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping, Sequence
from typing import Any, Generic, Self, Unpack, cast

from . import _wire as wire
from ._call import Call
from ._codecs import COUNTER, Change, Codec, Deletion, Merged, T, Versioned, coded, encoded, survives
from ._creation import create
from ._errors import ManyKeysError, QuorateError
from ._expiry import expiry_fields
from ._node import DELETE, GET, PUT, SCAN
from ._options import LEVELS, Options, checked, warn_of_write_options, without_none
from ._session import Session, Settings

MAX_ROUNDS, MANY_AT_ONCE = 5, 256


class AsyncClient:
    """Keeps one stream to each node that it uses. Make one for a program; it connects at its first call.

    async with AsyncClient("n1:7400", "n2:7400") as client:
        await client.bucket("default", BYTES).put("greeting", b"hello")
    """

    def __init__(self, *seeds: str, **settings: Unpack[Settings]) -> None:
        if unknown := settings.keys() - Settings.__optional_keys__:
            raise TypeError(f"unknown settings {sorted(unknown)}; there are {sorted(Settings.__optional_keys__)}")
        self._session = Session(",".join(seeds).replace(",", " ").split(), without_none(settings))
        checked({"timeout": self._session.timeout})
        self.counters = self._session.counters  #: How often each bound was reached.

    def bucket(self, name: str, codec: Codec[T] | Merged[T]) -> "AsyncBucket[T]":
        """The bucket "default", or one from "kvctl bucket create": `client.bucket("carts", SET)`."""
        if not isinstance(name, str):
            raise TypeError(f'the name of a bucket must be a string, such as "default", not {name!r}')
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
        call = self._reading(GET, key, options)
        answer = wire.parse(await call.run(self._read_request(call)), 1)
        if len(answer[1]) == 1:  # the usual case, in which a Versioned would only cost time
            return coded(key, self._codec.decode, wire.parse(answer[1][0]).get(1, b""))
        return Versioned(self._codec, key, answer[1], b"", False).value

    async def read(self, key: str, **options: Unpack[Options]) -> Versioned[T]:
        """As `Bucket.read`: `siblings = (await notes.read("todo")).siblings`."""
        return await self._read(self._reading(GET, key, options))

    async def put(self, key: str, value: T, **options: Unpack[Options]) -> None:
        """As `Bucket.put`: `await notes.put("todo", b"shop", ttl=3600)`."""
        if isinstance(self._codec, Merged):
            raise QuorateError("REQUEST_INVALID", "a put would drop concurrent changes of a set, map or counter; use update", key)
        await self._put_or_delete(self._call(PUT, key, options), coded(key, encoded, self._codec, value))

    async def delete(self, key: str, **options: Unpack[Options]) -> None:
        """As `Bucket.delete`: `await notes.delete("todo")`."""
        if isinstance(self._codec, Merged) and options.get("context") is None:
            await self.update(key, lambda _: Deletion.DELETE, **options)
        else:
            await self._put_or_delete(self._call(DELETE, key, options), b"")

    async def update(self, key: str, change: Change[T], **options: Unpack[Options]) -> T | None:
        """Not atomic: with the resolver `latest`, concurrent updates by other clients are lost. COUNTER, SET and MAP merge them.

        As `Bucket.update`: `cart = await carts.update("alice", lambda cart: (cart or set()) | {"book"})`.
        """
        whole, unsettled, round = self._call(GET, key, options), None, 1
        if whole.options.get("context"):
            raise QuorateError("REQUEST_INVALID", "an update uses the context of its own read; nothing was written; give yours to put", key)
        async with self._session.lane(self._name, whole.key, whole.deadline):
            while True:
                write = whole.part(PUT)
                try:
                    seen = await self._read(whole.part(GET, lambda: True))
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
        if inspect.isawaitable(value):
            if inspect.iscoroutine(value):
                value.close()
            raise TypeError("the function of an update must not be async; nothing was written; await what it needs before the update")
        if isinstance(value, Deletion):
            if seen._stored:
                write.kind, write.anywhere, write.redo = DELETE, True, lambda: False
                await self._write(write, b"", seen.context)
            return None
        stored = coded(seen.key, seen._encode, value, self._session.writer)
        write.anywhere = isinstance(self._codec, Merged)
        write.redo = functools.cache(lambda: survives(self._codec, change, stored))
        await self._write(write, stored, seen.context, seen._expiries)
        return value

    async def get_many(self, keys: Iterable[str], **options: Unpack[Options]) -> dict[str, T]:
        """As `Bucket.get_many`: `await carts.get_many(["alice", "bob"])`."""
        if isinstance(keys, str):
            raise TypeError("get_many takes a list of keys, not one key")

        async def get(key: str) -> list[T]:
            seen = await self.read(key, **options)
            return [cast(T, seen.value)] if seen._stored else []  # a JSON null is a value

        return await _for_many(keys, get)

    async def put_many(self, values: Mapping[str, T], **options: Unpack[Options]) -> None:
        """As `Bucket.put_many`: `await notes.put_many({"a": b"1", "b": b"2"})`."""
        await _for_many(values, lambda key: self.put(key, values[key], **options))

    async def scan(self, prefix: str = "", **options: Unpack[Options]) -> AsyncIterator[Versioned[T]]:
        """As `Bucket.scan`: `async for entry in carts.scan("eu/"): print(entry.key, entry.value)`."""
        token = None
        while token != b"":
            call = self._reading(SCAN, prefix, options)
            request = self._head + wire.data(3, call.key) + wire.data(9, token or b"") + wire.data(10, self._quorum(call, 4))
            page = wire.parse(await call.run(request), 1)
            for entry in (wire.parse(entry, 3) for entry in page[1]):
                yield Versioned(self._codec, entry[2].decode(errors="surrogateescape"), entry[3], entry[4], 5 in entry)
            token = page.get(2, b"")

    def _call(self, kind: int, key: str, options: Options) -> Call:
        self._session.check_loop()
        options = checked(options) if options else options
        deadline = time.monotonic() + options.get("timeout", self._session.timeout)
        return Call(self._session, kind, self._name, key.encode(errors="surrogateescape"), deadline, options)

    def _reading(self, kind: int, key: str, options: Options) -> Call:
        call = self._call(kind, key, options)
        if options:
            warn_of_write_options(options)
        return call

    def _quorum(self, call: Call, mode_field: int) -> bytes:
        """Begins ReadOptions or WriteOptions. The writer of a counter must see its own last write, so it needs strict quorums."""
        level = LEVELS[call.options.get("consistency")]
        strict = call.strict or self._codec is COUNTER
        return wire.number(1, max(level, 2)) + wire.number(mode_field, 1) if strict else wire.number(1, level)

    def _read_request(self, call: Call) -> bytes:
        quorum = wire.data(3, self._quorum(call, 4)) if call.options or self._codec is COUNTER else b""
        return self._head + wire.data(2, call.key) + quorum

    async def _read(self, call: Call) -> Versioned[T]:
        answer = wire.parse(await call.run(self._read_request(call)), 1)
        return Versioned(self._codec, call.key_text, answer[1], answer.get(2, b""), 5 in answer)

    async def _put_or_delete(self, call: Call, stored: bytes) -> None:
        options = call.options
        if "context" in options and not options["context"] and not options.get("if_absent"):
            message = "the context is empty, which that of a read never is; nothing was written; omit it to replace whatever the key holds"
            raise QuorateError("REQUEST_INVALID", message, call.key_text)
        async with self._session.lane(self._name, call.key, call.deadline):
            if call.kind == PUT and options.get("if_absent"):
                return await create(self, call, stored)
            expiries = (await self._read(call.part(GET)))._expiries if call.kind == PUT and options.get("keep_ttl") else []
            explicit = "context" in options or options.get("if_absent") or options.get("if_current")
            carried = b"" if explicit else self._session.contexts.get((self._name, call.key), b"")
            try:
                await self._write(call, stored, options.get("context", carried), expiries, carried=bool(carried))
            except QuorateError as error:
                if not carried or error.reason != "CONTEXT_INVALID":
                    raise
                # The context is of a dropped bucket, say. Nothing was written, so this is a first attempt again.
                await self._write(call.part(call.kind), stored, b"", expiries)

    async def _write(
        self, call: Call, stored: bytes, seen: bytes, expiries: Sequence[bytes | None] = (), *, carried: bool = False
    ) -> dict[int, Any]:
        """Returns the fields of the answer. `carried` says that the client has remembered the context, and the caller gave none."""
        options = self._quorum(call, 8) + wire.number(5, call.options.get("if_absent", 0)) + wire.data(6, os.urandom(16))
        options += wire.number(10, call.options.get("if_current", 0)) + wire.number(11, carried)
        if call.kind == PUT:
            options += expiry_fields(call, expiries)
        change = wire.data(3, stored) + wire.data(4, seen) if call.kind == PUT else wire.data(3, seen)
        answer = wire.parse(await call.run(self._head + wire.data(2, call.key) + change, options))
        self._session.remember(self._name, call.key, answer[1])
        return answer


def _unchanged(value: T | None) -> T:
    return cast(T, value)


async def _for_many(keys: Iterable[str], do: Callable[[str], Awaitable[list[T] | None]]) -> dict[str, T]:
    """`do` gives the value of a key, if it has one, as a list of one."""
    results: dict[str, list[T] | None] = dict.fromkeys(keys)
    rest, failures = iter(list(results)), []

    async def work() -> None:
        for key in rest:
            try:
                results[key] = await do(key)
            except Exception as error:
                failures.append(error)

    await asyncio.gather(*(work() for _ in range(min(MANY_AT_ONCE, len(results)))))
    values = {key: found[0] for key, found in results.items() if found}
    if failures:
        group = ManyKeysError(f"{len(failures)} of {len(results)} keys have failed", failures)
        group.values = values
        raise group
    return values
