"""Codecs turn a program's values into stored bytes and back, and make one value of concurrent ones."""

import json
import operator
import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from . import _merged as merged
from . import _messages as pb
from ._errors import QuorateError
from ._keys import key_text


@dataclass(frozen=True)
class Codec[T]:
    """The format of a bucket's values, for example `Codec(str.encode, bytes.decode, resolve=max)`.

    `resolve` gets concurrent values, oldest first, and returns the value to use. Without it, reading them fails with CONFLICT.
    """

    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]
    resolve: Callable[[list[T]], T] | None = None


@dataclass(frozen=True)
class Merged[T]:
    """The format of a set, map or counter. These are stored as named entries, whose concurrent changes merge.

    `view` makes the value from the entries. `entries` does the reverse, given the new value, the old entries and the writer's name.
    """

    kind: merged.Kind
    view: Callable[[dict[str, str]], T]
    entries: Callable[[T, dict[str, str], str], dict[str, str]]

    def decode(self, *siblings: bytes) -> T:
        return self.view(merged.live(merged.join(self.kind, siblings)))


def latest[T](oldest_first: list[T]) -> T:
    """A resolver that keeps the last write by the nodes' clocks, and drops the others.

    With it, `update` loses concurrent updates by other clients. In a linearizable bucket it loses none, and needs no resolver.
    """
    return oldest_first[-1]


def text_codec(resolve: Callable[[list[str]], str] | None = None) -> Codec[str]:
    """Returns a codec that stores strings as UTF-8: `client.bucket("notes", text_codec(latest))`."""
    return Codec(_encode_text, bytes.decode, resolve)


def json_codec(resolve: Callable[[list[Any]], Any] | None = None) -> Codec[Any]:
    """Returns a codec that stores values as JSON: `client.bucket("profiles", json_codec(latest))`."""
    return Codec(_to_json, json.loads, resolve)


def _encode_text(text: object) -> bytes:
    if not isinstance(text, str):
        advice = "for other values, give the bucket a codec, as in client.bucket(name, quorate.JSON)"
        raise TypeError(f"the codec TEXT takes a str, not {type(text).__name__}; {advice}")
    return str.encode(text)


def _refuse_equal_names(pairs: list[tuple[str, object]]) -> None:
    if len(dict(pairs)) < len(pairs):
        name = Counter(name for name, _ in pairs).most_common(1)[0][0]
        raise ValueError(f"two keys of a dict both become {name!r} in JSON, and one would be lost; use strings as keys")


_NAME_CHECK = json.JSONDecoder(object_pairs_hook=_refuse_equal_names)


def _to_json(value: object) -> bytes:
    text = json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"))
    _NAME_CHECK.raw_decode(text)
    return text.encode()


def _to_bytes(buffer: bytes) -> bytes:
    """Copies any other buffer than `bytes`, since the program may change it while the write waits."""
    return buffer if type(buffer) is bytes else bytes(memoryview(buffer))


def _encode_integer(number: int) -> bytes:
    return b"%d" % _within_64_bits(operator.index(number))


def _decode_integer(stored: bytes) -> int:
    if not re.fullmatch(rb"[+-]?[0-9]+", stored):
        raise ValueError("the value is no decimal number")
    return _within_64_bits(int(stored))


def _within_64_bits(number: int) -> int:
    if not -(2**63) <= number < 2**63:
        raise ValueError(f"{number} does not fit into 64 bits with a sign")
    return number


def _set_entries(items: set[str], _old: dict[str, str], _writer: str) -> dict[str, str]:
    # The union refuses a string, which would otherwise be stored as its letters.
    return dict.fromkeys(set() | items, "")


def _map_entries(entries: dict[str, str], _old: dict[str, str], _writer: str) -> dict[str, str]:
    return entries


def _counter_total(sums: dict[str, str]) -> int:
    return sum(map(int, sums.values()))


def _counter_entries(total: int, old: dict[str, str], writer: str) -> dict[str, str]:
    of_others = sum(int(digits) for name, digits in old.items() if name != writer)
    return old | {writer: str(operator.index(total) - of_others)}


#: Stores bytes as they are.
BYTES: Codec[bytes] = Codec(_to_bytes, bytes)
#: Stores strings as UTF-8. `text_codec` adds a resolver.
TEXT = text_codec()
#: Stores values as JSON. `json_codec` adds a resolver.
JSON = json_codec()
#: Stores whole numbers of 64 bits as decimal digits, which is how counters are read and what `increment` changes.
INTEGER: Codec[int] = Codec(_encode_integer, _decode_integer)
#: Deprecated: use `add`, `remove` and `members` in a bucket of the type set. Stores a set of strings, whose concurrent changes merge.
SET: Merged[set[str]] = Merged(pb.MergedValue.KIND_SET, set, _set_entries)
#: Stores a dict of strings, whose concurrent changes merge name by name.
MAP: Merged[dict[str, str]] = Merged(pb.MergedValue.KIND_MAP, dict, _map_entries)
#: Deprecated: use `increment` in a bucket of the type counter. Stores an integer, whose concurrent changes add up.
COUNTER: Merged[int] = Merged(pb.MergedValue.KIND_COUNTER, _counter_total, _counter_entries)


def encode[T](codec: Codec[T] | Merged[T], key: bytes, value: T, replaced: Sequence[bytes] = (), writer: str = "") -> bytes:
    """Returns the stored form of `value`. That of a set, map or counter builds on the siblings that it replaces."""
    try:
        if isinstance(codec, Codec):
            return _to_bytes(codec.encode(value))
        entries = merged.join(codec.kind, replaced)
        return merged.encode(codec.kind, entries, codec.entries(value, merged.live(entries), writer))
    except Exception as cause:
        raise QuorateError("CODEC_FAILED", f"the codec has failed: {cause!r}", key_text(key)) from cause


def decode[T](codec: Codec[T] | Merged[T], key: bytes, siblings: Sequence[bytes], *, is_set: bool = False) -> T:
    """Returns the value of a key that has one or more siblings, which are given oldest first."""
    try:
        if len(siblings) == 1:
            return codec.decode(siblings[0])
        if isinstance(codec, Merged):
            return codec.decode(*siblings)
        if codec.resolve:
            return _resolve(codec.resolve, [codec.decode(sibling) for sibling in siblings])
    except Exception as cause:
        raise _unreadable(codec, key, len(siblings), cause) from cause
    if is_set:
        raise QuorateError("CONFLICT", f"the key holds a set of {len(siblings)} items, and not one value; use members", key_text(key))
    advice = "give the codec a resolver, or take the siblings of a read; for a bucket of the type set, use members"
    raise QuorateError("CONFLICT", f"the key has {len(siblings)} siblings; {advice}", key_text(key))


def _resolve[T](resolver: Callable[[list[T]], T], siblings: list[T]) -> T:
    may_be_none = any(sibling is None for sibling in siblings)
    value = resolver(siblings)
    if value is None and not may_be_none:
        raise TypeError("the resolver has returned None, so the key would look absent; return the value to keep")
    return value


def _unreadable[T](codec: Codec[T] | Merged[T], key: bytes, siblings: int, cause: Exception) -> QuorateError:
    """The key stays out of the message, since it may be a secret such as a session id."""
    known: dict[str, Codec[Any]] = {"TEXT": TEXT, "JSON": JSON, "INTEGER": INTEGER}
    name = next((name for name, each in known.items() if each.decode is codec.decode), "of the bucket")
    what = "cannot read the stored value" if siblings == 1 else f"or its resolver has failed on {siblings} siblings"
    return QuorateError("CODEC_FAILED", f"the codec {name} {what}: {cause!r}; the key is in this error's attribute 'key'", key_text(key))
