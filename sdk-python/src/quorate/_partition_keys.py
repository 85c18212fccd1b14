"""The keys and cursors that the handle of a partition key makes. docs/internals/groups.md has their format, which never changes."""

import base64
import functools
import hashlib
import re
from contextlib import suppress
from typing import TypedDict

from ._errors import QuorateError
from ._keys import key_text

SortKey = int | str

MAX_NUMBER = 2**63 - 1
_DIGITS = 20
_NUMBER_AND_ZERO_BYTES = re.compile(rb"[0-9]{20}\x00*")
_CHECK_BYTES = 8


class PartitionKeys:
    """Converts between the stored sort keys of one partition key, their whole keys, and their cursors."""

    def __init__(self, bucket: str, name: bytes, separator: bytes) -> None:
        self._bucket = bucket
        escaped = _escapes(separator)
        self.prefix = b"".join(escaped.get(byte) or bytes([byte]) for byte in name) + separator

    def sort_key(self, key: bytes) -> SortKey:
        return _decode_sort_key(key[len(self.prefix) :])

    def cursor(self, key: bytes, reverse: bool) -> str:
        direction = b"\2" if reverse else b"\1"
        check = hashlib.sha256(direction + self._bucket.encode() + b"\0" + key).digest()[:_CHECK_BYTES]
        return base64.urlsafe_b64encode(direction + check + key[len(self.prefix) :]).decode().rstrip("=")

    def key_in(self, cursor: str, reverse: bool) -> bytes:
        """Returns the key behind which the next page begins."""
        if not isinstance(cursor, str):
            raise TypeError(f"cursor must be the string that a page has given, not {cursor!r}")
        with suppress(ValueError):
            key = self.prefix + base64.urlsafe_b64decode(cursor + "==")[1 + _CHECK_BYTES :]
            if self.cursor(key, reverse) == cursor:
                return key
        problem = "the cursor is damaged, or belongs to another bucket, partition key or direction"
        raise QuorateError("REQUEST_INVALID", f"{problem}; begin again without a cursor", key_text(self.prefix))


class Bounds(TypedDict):
    """The arguments of the bucket's query that are whole keys."""

    prefix: bytes
    start: bytes | None
    end: bytes | None
    after: bytes | None


class SortKeyRange:
    """The checked bounds of a query or page, before the separator is known."""

    def __init__(self, prefix: str, start: SortKey | None, end: SortKey | None, after: SortKey | None) -> None:
        self._prefix = encode_text("prefix", prefix)
        given = {"start": start, "end": end, "after": after}
        self._bounds = [None if bound is None else encode_bound(what, bound) for what, bound in given.items()]

    def within(self, keys: PartitionKeys) -> Bounds:
        start, end, after = (None if stored is None else keys.prefix + stored for stored in self._bounds)
        return Bounds(prefix=keys.prefix + self._prefix, start=start, end=end, after=after)


def encode_name(name: str) -> bytes:
    if name == "":
        raise QuorateError("REQUEST_INVALID", "the partition key is empty; give a text of at least one character")
    return encode_text("a partition key", name)


def encode_sort_key(sort_key: SortKey, what: str = "a sort key") -> bytes:
    if isinstance(sort_key, str):
        stored = encode_text(what, sort_key)
        # The zero byte tells the text from the number, and keeps its place among all other texts.
        return stored + b"\0" if _begins_as_number(stored) else stored
    if isinstance(sort_key, bool) or not isinstance(sort_key, int):
        raise TypeError(f"{what} must be a string or a whole number, not {sort_key!r}; nothing was sent")
    if not 0 <= sort_key <= MAX_NUMBER:
        raise QuorateError("REQUEST_INVALID", f"{what} must be a number from 0 to {MAX_NUMBER}, not {sort_key}; nothing was sent")
    return b"%020d" % sort_key


def encode_bound(what: str, bound: SortKey) -> bytes:
    if bound == "":
        raise QuorateError("REQUEST_INVALID", f"{what} is empty; nothing was sent; give a sort key")
    return encode_sort_key(bound, what)


def encode_text(what: str, text: str) -> bytes:
    """Refuses surrogates. With `surrogateescape`, two different strings could give the same bytes."""
    if not isinstance(text, str):
        raise TypeError(f"{what} must be a string, not {text!r}; nothing was sent")
    try:
        return text.encode()
    except UnicodeEncodeError as cause:
        raise ValueError(f"{what} has a surrogate at index {cause.start}, which UTF-8 cannot store; nothing was sent") from None


def split_key(key: bytes, separator: bytes) -> tuple[str, SortKey] | tuple[None, None]:
    """Returns the partition key and the sort key. An escape byte that no handle has written stays as it is."""
    if not separator or separator not in key:
        return None, None
    escaped, stored = key.split(separator, 1)
    (escape, escaped_escape), (_, escaped_separator) = _escapes(separator).items()
    # The escape byte comes last, so that what it gives back is not read as the start of a sequence.
    name = bytes([escape]).join(part.replace(escaped_separator, separator) for part in escaped.split(escaped_escape))
    return key_text(name), _decode_sort_key(stored)


@functools.lru_cache(256)
def _escapes(separator: bytes) -> dict[int, bytes]:
    """The sequences that stand for the escape byte and for the separator, in this order."""
    escape = b"~" if separator == b"%" else b"%"
    return {byte: escape + (b"%02X" % byte).replace(separator, b"~") for byte in escape + separator}


def _decode_sort_key(stored: bytes) -> SortKey:
    if not _begins_as_number(stored):
        return key_text(stored)
    return int(stored) if len(stored) == _DIGITS else key_text(stored[:-1])


def _begins_as_number(stored: bytes) -> bool:
    """Whether the bytes are those of a number, followed by nothing but zero bytes."""
    return _NUMBER_AND_ZERO_BYTES.fullmatch(stored) is not None and int(stored[:_DIGITS]) <= MAX_NUMBER
