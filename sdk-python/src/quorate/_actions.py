"""Checks and encodes what a program asks a transaction to do with each key."""

import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any, Protocol, Self, TypedDict, Unpack

from . import _messages as pb
from ._codecs import BYTES, Codec, Merged, encode
from ._errors import QuorateError
from ._expiry import duration
from ._keys import BucketKey, Key
from ._lease import AsyncLease, Lease, claim_of, unwrapped
from ._options import check_flag, check_number, check_seconds
from ._partition_keys import SortKey


@dataclass(frozen=True, slots=True)
class Item[T]:
    """A key of a bucket or of a partition."""

    bucket: str
    codec: Codec[T] | Merged[T]
    key: bytes  #: In a partition, this is only the sort key.
    find_prefix: Callable[[float], Awaitable[bytes]] | None = None  #: It takes a timeout.

    async def whole_key(self, deadline: float) -> BucketKey:
        return self.bucket, self.key if self.find_prefix is None else await self.find_prefix(deadline - time.monotonic()) + self.key


class Keys[T](Protocol):
    """A bucket or a partition, of either client."""

    def _item(self, key: Any) -> Item[T]: ...


class Condition(TypedDict, total=False):
    """What must hold for the key of an action. An action has at most one.

    Attributes:
        if_absent: The key has no value.
        if_present: The key has a value.
        if_version: The key has this `Versioned.version`, which is 0 for an absent key.
        if_value: The key has exactly the bytes that the bucket's codec makes of this value.
    """

    if_absent: bool
    if_present: bool
    if_version: int
    if_value: Any


class Bounds(TypedDict, total=False):
    """What must hold for the number after an increment.

    Attributes:
        at_least: The number is not below this one.
        at_most: The number is not above this one.
    """

    at_least: int
    at_most: int


class BoundedCondition(Condition, Bounds):
    """An increment may have bounds beside its condition."""


@dataclass(frozen=True, slots=True)
class Action:
    """The `fields` lack the bucket and the key, since the whole key of a partition may not be known yet. They never change."""

    item: Item[Any]
    fields: pb.TransactWriteRequest.Action
    lease: AsyncLease | None = None  #: That which it checks.
    names_expiry: bool = False  #: The program has given `ttl` or `keep_ttl`, even if as False.

    @property
    def checks_lease(self) -> bool:
        return self.lease is not None


class Actions:
    """A list of actions, in the order of the program's calls."""

    def __init__(self) -> None:
        self._actions: list[Action] = []

    def put[T](
        self,
        bucket: Keys[T],
        key: Key | SortKey,
        value: T,
        *,
        ttl: float | None = None,
        keep_ttl: bool | None = None,
        **condition: Unpack[Condition],
    ) -> Self:
        """Stores a value. `bucket` may also be a partition, and `key` is then a sort key.

        With `keep_ttl`, a present key keeps its expiry or its lack of one, and `ttl` applies only to an absent key.
        """
        check_flag("keep_ttl", keep_ttl)
        item = item_of(bucket, key)
        fields = self._fields(item, condition, ttl, put=self._encode(item, value), keep_ttl=bool(keep_ttl))
        return self._add(Action(item, fields, names_expiry=ttl is not None or keep_ttl is not None))

    def delete(self, bucket: Keys[Any], key: Key | SortKey, **condition: Unpack[Condition]) -> Self:
        """Removes a value. The result says whether there was one."""
        item = item_of(bucket, key)
        return self._add(Action(item, self._fields(item, condition, delete=True)))

    def increment(
        self, bucket: Keys[Any], key: Key | SortKey, by: int = 1, *, ttl: float | None = None, **condition: Unpack[BoundedCondition]
    ) -> Self:
        """Adds to a number. An absent key counts as 0, and `ttl` applies only then. `at_least` and `at_most` bound the new number."""
        check_number("the amount of an increment", by)
        others: dict[str, Any] = dict(condition)
        bounds = {name: others.pop(name) for name in Bounds.__optional_keys__ if name in others}
        for name, bound in bounds.items():
            check_number(name, bound)
        item = item_of(bucket, key)
        return self._add(Action(item, self._fields(item, others, ttl, increment=by, **bounds)))

    def check(self, bucket: Keys[Any], key: Key | SortKey, **condition: Unpack[Condition]) -> Self:
        """Adds a condition on a key that the transaction does not change."""
        item = item_of(bucket, key)
        return self._add(Action(item, self._fields(item, condition)))

    def while_held(self, lease: Lease | AsyncLease) -> Self:
        """Adds the condition that the lease's key still has this holder. If it has not, the commit raises LeaseLostError."""
        held = unwrapped(lease)
        claim = claim_of(held)
        target = claim.new_target()
        return self._add(Action(Item(target.bucket, BYTES, target.key), new_fields(if_value=claim.value), lease=held))

    def _add(self, action: Action) -> Self:
        self._actions.append(action)
        return self

    def _fields(
        self, item: Item[Any], condition: Mapping[str, Any], ttl: float | None = None, **change: Any
    ) -> pb.TransactWriteRequest.Action:
        fields = new_fields(**change, **self._condition(item, condition))
        if ttl is not None:
            check_seconds("ttl", ttl)
            if ttl <= 0:
                raise invalid_action(len(self._actions), f"ttl must be above 0, not {ttl}")
            fields.expire_after.CopyFrom(duration(ttl))
        return fields

    def _condition(self, item: Item[Any], condition: Mapping[str, Any]) -> dict[str, Any]:
        """Refuses None, which would silently make the action unconditional."""
        chosen: list[dict[str, Any]] = []
        for name, value in condition.items():
            if name not in Condition.__optional_keys__:
                raise TypeError(f"unknown option {name!r}; the conditions are {sorted(Condition.__optional_keys__)}")
            if value is None:
                raise TypeError(f"{name} is None; give it a value, or leave it out")
            if name == "if_value":
                chosen.append({name: self._encode(item, value)})
            elif name == "if_version":
                if isinstance(value, bool) or not isinstance(value, int) or not 0 <= value < 2**63:
                    raise TypeError(f"if_version must be the version of a read or a write, not {value!r}")
                chosen.append({name: value})
            elif value:
                check_flag(name, value)
                chosen.append({"if_version": 0} if name == "if_absent" else {name: True})
        if len(chosen) > 1:
            raise TypeError(f"an action may have one condition, not {' and '.join(condition)}")
        return chosen[0] if chosen else {}

    def _encode[T](self, item: Item[T], value: T) -> bytes:
        if isinstance(item.codec, Merged):
            raise invalid_action(len(self._actions), "a transaction cannot write or compare a set, map or counter that clients merge")
        return encode(item.codec, item.key, value)


def new_fields(**fields: Any) -> pb.TransactWriteRequest.Action:
    """Without protobuf's native code, a nested type is no attribute of its message."""
    return pb.TransactWriteRequest().actions.add(**fields)


def item_of[T](bucket: Keys[T], key: Key | SortKey) -> Item[T]:
    if not hasattr(bucket, "_item"):
        raise TypeError(f"a transaction takes what client.bucket(...) or bucket.partition(...) has returned, not {bucket!r}")
    return bucket._item(key)  # noqa: SLF001


def invalid_action(index: int, problem: str) -> QuorateError:
    error = QuorateError("REQUEST_INVALID", f"Action {index}: {problem}; nothing was sent")
    error.details = {"action": str(index)}
    return error
