import enum
import json
import operator
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from . import _merged as merged
from ._errors import QuorateError
from ._wire import parse

T = TypeVar("T")


class Deletion(enum.Enum):
    DELETE = "delete"


#: The function of an update returns it to delete the key. None would be too easy: `lambda cart: cart.add("book")` returns that.
DELETE = Deletion.DELETE
Change = Callable[[T | None], T | Deletion]


@dataclass(frozen=True)
class Codec(Generic[T]):
    """Turns values into stored bytes and back: `Codec(str.encode, bytes.decode, resolve=max)`.

    `resolve` makes one value of concurrent ones, which it gets oldest first. Without it, reading them fails with CONFLICT.
    """

    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]
    resolve: Callable[[list[T]], T] | None = None


@dataclass(frozen=True)
class Merged(Generic[T]):
    """A set, map or counter. `entries` gets the new value, the old entries, and the writer's name."""

    kind: int
    view: Callable[[dict[str, str]], T]
    entries: Callable[[T, dict[str, str], str], dict[str, str]]

    def decode(self, *siblings: bytes) -> T:
        return self.view(merged.live(merged.join(self.kind, list(siblings))))


def json_codec(resolve: Callable[[list[Any]], Any] | None = None) -> Codec[Any]:
    """Stores values as JSON: `client.bucket("profiles", json_codec(latest))`."""
    return Codec(_to_json, json.loads, resolve)


def _refuse_equal_names(pairs: list[tuple[str, object]]) -> None:
    if len(dict(pairs)) < len(pairs):
        name = Counter(name for name, _ in pairs).most_common(1)[0][0]
        raise ValueError(f"two keys of a dict both become {name!r} in JSON, and one would be lost; use strings as keys")


_NAME_CHECK = json.JSONDecoder(object_pairs_hook=_refuse_equal_names)


def _to_json(value: object) -> bytes:
    text = json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"))
    _NAME_CHECK.raw_decode(text)
    return text.encode()


def latest(oldest_first: list[T]) -> T:
    """A resolver that keeps the last write by the nodes' clocks, and drops the others: `json_codec(latest)`.

    With it, `update` loses concurrent updates by other clients. Count with COUNTER, and collect with SET or MAP.
    """
    return oldest_first[-1]


def _sums(total: int, old: dict[str, str], writer: str) -> dict[str, str]:
    return old | {writer: str(operator.index(total) - sum(int(digits) for name, digits in old.items() if name != writer))}


#: Bytes as they are.
BYTES: Codec[bytes] = Codec(lambda value: bytes(memoryview(value)), bytes)
#: A set of strings, whose concurrent additions and removals merge: `carts.update("alice", lambda cart: (cart or set()) - {"book"})`.
SET: Merged[set[str]] = Merged(1, set, lambda items, _old, _writer: dict.fromkeys(set() | items, ""))
#: A dict of strings, whose concurrent changes merge name by name: `users.update("alice", lambda user: (user or {}) | {"city": "Oslo"})`.
MAP: Merged[dict[str, str]] = Merged(2, dict, lambda entries, _old, _writer: entries)
#: A number, whose concurrent changes add up: `visits.update("home", lambda count: (count or 0) + 1)`.
COUNTER: Merged[int] = Merged(3, lambda sums: sum(map(int, sums.values())), _sums)


class Versioned(Generic[T]):
    """What a key holds: usually one value or none, and several siblings after concurrent writes.

    seen = notes.read("todo")
    notes.put("todo", max(seen.siblings), context=seen.context)
    """

    def __init__(self, codec: Codec[T] | Merged[T], key: str, siblings: list[bytes], context: bytes, partial: bool) -> None:
        self.key = key
        self.context = context
        self.partial = partial  #: There are more siblings than an answer can carry; an update merges all.
        self._codec = codec
        parsed = [parse(sibling) for sibling in siblings]
        self._expiries: list[bytes | None] = [fields.get(4) for fields in parsed]
        self._stored: list[bytes] = [fields.get(1, b"") for fields in (sorted(parsed, key=_age) if len(parsed) > 1 else parsed)]

    @property
    def siblings(self) -> list[T]:
        """The concurrent values, oldest first."""
        return [coded(self.key, self._codec.decode, stored) for stored in self._stored]

    @property
    def value(self) -> T | None:
        """The one value, what the codec makes of several, or None."""
        if len(self._stored) < 2:
            return coded(self.key, self._codec.decode, self._stored[0]) if self._stored else None
        if isinstance(self._codec, Merged):
            return coded(self.key, self._codec.decode, *self._stored)
        if not self._codec.resolve:
            raise QuorateError("CONFLICT", f"the key has {len(self._stored)} siblings; give the codec a resolver, or use read", self.key)
        resolved: T = coded(self.key, _resolved, self._codec.resolve, self.siblings)
        return resolved

    def _encode(self, value: T, writer: str) -> bytes:
        """Of the value that replaces these."""
        if isinstance(self._codec, Codec):
            return encoded(self._codec, value)
        entries = merged.join(self._codec.kind, self._stored)
        return merged.encode(self._codec.kind, entries, self._codec.entries(value, merged.live(entries), writer))


def _age(sibling: dict[int, Any]) -> tuple[int, int, bytes]:
    time = parse(sibling.get(3, b""))
    return time.get(1, 0), time.get(2, 0), sibling[2]


def _resolved(resolve: Callable[[list[T]], T], siblings: list[T]) -> T:
    may_be_none = any(sibling is None for sibling in siblings)
    value = resolve(siblings)
    if value is None and not may_be_none:
        raise TypeError("the resolver has returned None, so the key would look absent; return the value to keep")
    return value


def encoded(codec: Codec[T], value: T) -> bytes:
    """Copies a buffer that is not `bytes`, since the program may change it while the write waits."""
    stored = codec.encode(value)
    return stored if type(stored) is bytes else bytes(memoryview(stored))


def coded(key: str, function: Callable[..., T], *arguments: object) -> T:
    try:
        return function(*arguments)
    except Exception as cause:
        raise QuorateError("CODEC_FAILED", f"the codec or resolver has failed: {cause!r}", key) from cause


def survives(codec: Codec[T] | Merged[T], change: Change[T], stored: bytes) -> bool:
    """Whether the result of a change stays as it is if the change is made again, or the key comes to hold it twice."""
    if isinstance(codec, Merged) or not codec.resolve:
        return False
    try:
        return codec.decode(stored) == codec.resolve([codec.decode(stored), codec.decode(stored)]) == change(codec.decode(stored))
    except Exception:
        return False
