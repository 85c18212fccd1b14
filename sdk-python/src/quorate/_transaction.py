"""Reads and changes several keys at one moment."""

import os
import time
from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, Generic, Protocol, Self, TypedDict, Unpack

from google.protobuf.message import Message

from . import _background as background
from . import _messages as pb
from ._call import Call, Target
from ._codecs import Codec, Merged, T, encode
from ._errors import QuorateError
from ._expiry import duration
from ._keys import Key, key_bytes, key_text
from ._options import check_amount, check_flag, check_seconds, checked_options
from ._partition_keys import SortKey
from ._requests import REQUEST_ID_BYTES
from ._results import Versioned, to_report
from ._sessions import Sessions

MAX_BYTES = (4 << 20) - 128  #: That of a message, less room for the request id and the start time.
_HEADER_BYTES = 5  #: The most that precedes an action in the request.


@dataclass(frozen=True, slots=True)
class Item(Generic[T]):
    """A key of a bucket or of a partition."""

    bucket: str
    codec: Codec[T] | Merged[T]
    key: bytes  #: In a partition, this is only the sort key.
    find_prefix: Callable[[float], Awaitable[bytes]] | None = None  #: It takes a timeout.

    async def whole_key(self, deadline: float) -> bytes:
        return self.key if self.find_prefix is None else await self.find_prefix(deadline - time.monotonic()) + self.key


class Keys(Protocol[T]):
    """A bucket or a partition, of either client."""

    def _item(self, key: Any) -> Item[T]: ...


class Condition(TypedDict, total=False):
    """What must hold for the key of an action. An action has at most one.

    Attributes:
        if_absent: The key has no value.
        if_present: The key has a value.
        if_version: The key has this `Versioned.version`, which is 0 for an absent key.
    """

    if_absent: bool
    if_present: bool
    if_version: int


@dataclass(frozen=True, slots=True)
class ActionResult:
    """What one action of a committed transaction found and left.

    Attributes:
        existed: Whether the key had a value before.
        version: That of its value afterwards, or 0 if it has none.
        number: The number after an increment, or None for other actions.
    """

    existed: bool
    version: int
    number: int | None = None


class _Actions:
    """What the transactions of both clients share."""

    def __init__(self, sessions: Sessions) -> None:
        self._sessions = sessions
        self._items: list[Item[Any]] = []
        self._actions: list[pb.TransactWriteRequest.Action] = []

    def put(self, bucket: Keys[T], key: Key | SortKey, value: T, *, ttl: float | None = None, **condition: Unpack[Condition]) -> Self:
        """Stores a value. `bucket` may also be a partition, and `key` is then a sort key."""
        item = _item_of(bucket, key)
        if isinstance(item.codec, Merged):
            raise self._invalid("a transaction cannot write a set, map or counter that clients merge")
        return self._add(item, _action(put=encode(item.codec, item.key, value)), condition, ttl)

    def delete(self, bucket: Keys[Any], key: Key | SortKey, **condition: Unpack[Condition]) -> Self:
        """Removes a value. The result says whether there was one."""
        return self._add(_item_of(bucket, key), _action(delete=True), condition)

    def increment(
        self, bucket: Keys[Any], key: Key | SortKey, by: int = 1, *, ttl: float | None = None, **condition: Unpack[Condition]
    ) -> Self:
        """Adds to a number. An absent key counts as 0, and `ttl` applies only then."""
        check_amount(by)
        return self._add(_item_of(bucket, key), _action(increment=by), condition, ttl)

    def check(self, bucket: Keys[Any], key: Key | SortKey, **condition: Unpack[Condition]) -> Self:
        """Adds a condition on a key that the transaction does not change."""
        return self._add(_item_of(bucket, key), _action(), condition)

    def _add(self, item: Item[Any], action: "pb.TransactWriteRequest.Action", condition: Condition, ttl: float | None = None) -> Self:
        _set_condition(action, condition)
        if ttl is not None:
            check_seconds("ttl", ttl)
            if ttl <= 0:
                raise self._invalid(f"ttl must be above 0, not {ttl}")
            action.expire_after.CopyFrom(duration(ttl))
        action.bucket = item.bucket
        self._items.append(item)
        self._actions.append(action)
        return self

    def _invalid(self, problem: str) -> QuorateError:
        return _invalid(len(self._actions), problem)

    async def _commit(self, timeout_seconds: float | None, request_id: Key | None) -> list[ActionResult]:
        id_bytes = os.urandom(REQUEST_ID_BYTES) if request_id is None else key_bytes(request_id)
        if not id_bytes:
            raise ValueError("request_id is empty; give one that no other transaction has, or none")
        request = pb.TransactWriteRequest(actions=self._actions, request_id=id_bytes)
        target, keys = await _locate(self._sessions, tuple(self._items), timeout_seconds)
        for action, key in zip(request.actions, keys, strict=True):
            action.key = key
        _check_size(request.actions)
        call: Call[pb.TransactWriteResponse] = Call("transact_write", request, target)
        results = (await self._sessions.current().run(call)).results
        return [ActionResult(each.existed, each.version, each.number if each.HasField("number") else None) for each in results]


class Transaction(_Actions):
    """Up to 128 actions, each on another key of a linearizable bucket. Nothing is sent before `commit`.

    Example:
        client.transaction().put(users, "17", "Ann").put(emails, "ann@example.com", "17", if_absent=True).commit()
    """

    def commit(self, *, timeout: float | None = None, request_id: Key | None = None) -> list[ActionResult]:
        """Applies all actions at one moment, or none, and returns their results in order.

        If a condition fails, it raises PRECONDITION_FAILED, with the index in `details["action"]`. For five minutes, a commit with the
        same `request_id` and actions returns the first one's outcome, also in another process. Without one, each commit is new.
        """
        return background.run(self._commit(timeout, request_id))


class AsyncTransaction(_Actions):
    """A `Transaction` whose commit is awaited."""

    async def commit(self, *, timeout: float | None = None, request_id: Key | None = None) -> list[ActionResult]:  # noqa: ASYNC109
        """Applies all actions at one moment, or none. A commit whose task is cancelled may have been applied."""
        return await self._commit(timeout, request_id)


async def transact_get(
    sessions: Sessions, pairs: Iterable[tuple[Keys[Any], Key | SortKey]], timeout_seconds: float | None
) -> list[Versioned[Any]]:
    items = [_item_of(bucket, key) for bucket, key in pairs]
    target, keys = await _locate(sessions, items, timeout_seconds)
    request = pb.TransactGetRequest()
    for item, key in zip(items, keys, strict=True):
        request.items.add(bucket=item.bucket, key=key)
    _check_size(request.items)
    call: Call[pb.TransactGetResponse] = Call("transact_get", request, target)
    responses = (await sessions.current().run(call)).responses
    return [
        Versioned(item.codec, key_text(key), seen.siblings, seen.context, seen.partial, to_report(seen.report))
        for item, key, seen in zip(items, keys, responses, strict=True)
    ]


async def _locate(sessions: Sessions, items: Sequence[Item[Any]], timeout_seconds: float | None) -> tuple[Target, list[bytes]]:
    """Returns the whole keys. Any node coordinates the call, and an owner of its first key saves some messages."""
    if not items:
        raise QuorateError("REQUEST_INVALID", "a transaction has 1 to 128 keys, not 0; nothing was sent")
    options = checked_options({} if timeout_seconds is None else {"timeout": timeout_seconds})
    deadline = time.monotonic() + options.get("timeout", sessions.client.timeout)
    keys = [await item.whole_key(deadline) for item in items]
    return Target(items[0].bucket, keys[0], deadline, options), keys


def _action(**fields: Any) -> "pb.TransactWriteRequest.Action":
    """Without protobuf's native code, a nested type is no attribute of its message."""
    return pb.TransactWriteRequest().actions.add(**fields)


def _item_of(bucket: Keys[T], key: Key | SortKey) -> Item[T]:
    if not hasattr(bucket, "_item"):
        raise TypeError(f"a transaction takes what client.bucket(...) or bucket.partition(...) has returned, not {bucket!r}")
    return bucket._item(key)  # noqa: SLF001


def _set_condition(action: "pb.TransactWriteRequest.Action", condition: Condition) -> None:
    """Refuses None, which would silently make the action unconditional."""
    for name, value in condition.items():
        if name not in Condition.__optional_keys__:
            raise TypeError(f"unknown option {name!r}; the conditions are {sorted(Condition.__optional_keys__)}")
        if value is None:
            raise TypeError(f"{name} is None; give it a value, or leave it out")
        if name != "if_version":
            check_flag(name, value)
    version = condition.get("if_version")
    if (version is not None) + bool(condition.get("if_absent")) + bool(condition.get("if_present")) > 1:
        raise TypeError(f"an action may have one condition, not {' and '.join(condition)}")
    if version is not None and (isinstance(version, bool) or not isinstance(version, int) or not 0 <= version < 2**63):
        raise TypeError(f"if_version must be the version of a read or a write, not {version!r}")
    if version is not None or condition.get("if_absent"):
        action.if_version = version or 0
    elif condition.get("if_present"):
        action.if_present = True


def _check_size(parts: Iterable[Message]) -> None:
    size = 0
    for index, part in enumerate(parts):
        size += _HEADER_BYTES + part.ByteSize()
        if size > MAX_BYTES:
            raise _invalid(index, f"the transaction has {size} bytes up to here, and may have {MAX_BYTES}")


def _invalid(action: int, problem: str) -> QuorateError:
    error = QuorateError("REQUEST_INVALID", f"Action {action}: {problem}; nothing was sent")
    error.details = {"action": str(action)}
    return error
