"""Turns the arguments of a query of an index into its request, and its page token into a cursor."""

import base64
from collections.abc import Sequence
from contextlib import suppress
from decimal import Decimal
from typing import Any, TypedDict, cast

from . import _messages as pb
from ._codecs import Codec, Merged, encode
from ._errors import QuorateError
from ._keys import Key, key_bytes
from ._options import MAX_PAGE_SIZE, check_count, check_flag
from ._results import Versioned

#: What a query compares a field with. Numbers are sent as decimal text, so none is rounded. A float has the digits of its JSON.
type Operand = str | bytes | bool | int | float | Decimal

MAX_ROUTING_BYTES = 256


class IndexRange(TypedDict, total=False):
    """Which keys of an index a call takes. The bounds and the prefix apply to the first sort field that has no operand.

    Attributes:
        start: The lowest value of the range, which is included. It is the lowest with `reverse` too.
        end: The first value above the range, which is not included.
        start_exclusive: Leaves out the keys whose field equals `start`.
        end_inclusive: Includes the keys whose field equals `end`.
        prefix: Takes only the keys whose field of text or bytes begins with this. It excludes `start` and `end`.
        timeout: The seconds that each request may take, including its retries.
    """

    start: Operand | None
    end: Operand | None
    start_exclusive: bool
    end_inclusive: bool
    prefix: str | bytes | None
    timeout: float | None


class IndexOptions(IndexRange, total=False):
    """An `IndexRange`, and how a query or a page lists it.

    Attributes:
        after: Continues behind an entry of an earlier query, or behind the place that a pair of a key and a value would have.
        reverse: Begins with the highest sort fields.
        keys_only: Leaves out values, versions and contexts.
        page_size: The most keys that one request brings. The default and the maximum are 1000.
    """

    after: Versioned[Any] | tuple[Key, Any] | None
    reverse: bool
    keys_only: bool
    page_size: int | None


def index_request(
    bucket: str, index: str, codec: Codec[Any] | Merged[Any], equal: Sequence[Operand], options: IndexRange
) -> pb.QueryIndexRequest:
    """Returns the request for the first page."""
    request = pb.QueryIndexRequest(bucket=bucket, index=index, equal=[_encode("an operand", each) for each in equal], limit=MAX_PAGE_SIZE)
    for name, value in options.items():
        match name:
            case _ if value is None:
                pass
            case "start" | "end":
                setattr(request, name, _encode(name, value))
            case "start_exclusive" | "end_inclusive" | "reverse" | "keys_only":
                check_flag(name, value)
                setattr(request, name, bool(value))
            case "prefix" if isinstance(value, str | bytes):
                request.prefix = key_bytes(value)
            case "prefix":
                raise TypeError(f"prefix must be a string or bytes, not {type(value).__name__}")
            case "page_size":
                check_count(name, value)
                request.limit = cast(int, value)
            case "after":
                request.after.key, request.after.value = _position(codec, value)
    return request


def routing_key(request: pb.QueryIndexRequest) -> bytes:
    """Any node can answer. The index's name and the operands take the place of a key, which spreads the queries over the nodes."""
    return b" ".join([request.index.encode(), *request.equal])[:MAX_ROUTING_BYTES]


def cursor_of(token: bytes) -> str | None:
    return base64.urlsafe_b64encode(token).decode().rstrip("=") or None


def token_in(cursor: object) -> bytes:
    """The node checks whether it belongs to the query."""
    if not isinstance(cursor, str):
        raise TypeError(f"cursor must be the string that a page has given, not {cursor!r}")
    with suppress(ValueError):
        if cursor_of(token := base64.urlsafe_b64decode(cursor + "==")) == cursor:
            return token
    raise QuorateError("REQUEST_INVALID", "the cursor is damaged; nothing was sent; begin again without a cursor")


def _encode(what: str, operand: object) -> bytes:
    match operand:
        case str() | bytes() | bytearray() | memoryview():
            return key_bytes(operand if isinstance(operand, str) else bytes(operand))
        case bool():
            return b"true" if operand else b"false"
        case int() | float() | Decimal():
            exact = Decimal(operand)  # Unlike an int, it prints any number of digits.
            if not exact.is_finite():
                advice = "nothing was sent; for an open range, omit the bound"
                raise QuorateError("REQUEST_INVALID", f"{what} must be a finite number, not {exact}; {advice}")
            return (float.__repr__(operand) if isinstance(operand, float) else str(exact)).encode()
    raise TypeError(f"{what} must be a string, bytes, a bool, an int, a float or a Decimal, not {type(operand).__name__}")


def _position(codec: Codec[Any] | Merged[Any], after: object) -> tuple[bytes, bytes]:
    match after:
        case Versioned() if after.found:
            return after.key_bytes, after._stored_value()  # noqa: SLF001
        case (str() | bytes() as key, value) if isinstance(codec, Codec):
            return key_bytes(key), encode(codec, key_bytes(key), value)
    raise TypeError("after must be an entry with a value, or a pair of a key and a value")
