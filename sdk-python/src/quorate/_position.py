"""How far a scan has come, as a text that the SDKs of all languages understand."""

import base64
import struct
from typing import NamedTuple

_AT_PAGE = b"p"
_AFTER_KEY = b"k"
_AT_END = b"e"
_LAST_KEY = struct.Struct(">I16s")


class LastKey(NamedTuple):
    """Nodes give tokens only between pages. Within a page, the hash marks the place, even after its key has been deleted."""

    bucket_id: int
    hash: bytes


class Position(NamedTuple):
    page_token: bytes | None = b""  #: This page begins at or before the next key. It is None at the end of the scan.
    last_key: LastKey | None = None


def format_position(position: Position) -> str:
    if position.page_token is None:
        raw = _AT_END
    elif position.last_key is None:
        raw = _AT_PAGE + position.page_token
    else:
        raw = _AFTER_KEY + _LAST_KEY.pack(*position.last_key) + position.page_token
    return to_base64(raw)


def parse_position(text: str) -> Position:
    if not isinstance(text, str):
        raise TypeError(f"resume_after must be the text of a scan's position, not {type(text).__name__}")
    raw = from_base64(text)
    form, rest = raw[:1], raw[1:]
    if raw == _AT_END:
        return Position(None)
    if form == _AT_PAGE:
        return Position(rest)
    if form == _AFTER_KEY and len(rest) >= _LAST_KEY.size:
        return Position(rest[_LAST_KEY.size :], LastKey(*_LAST_KEY.unpack_from(rest)))
    raise ValueError(f"{text!r} is not the position of a scan; give resume_after the text of scan.position")


def to_base64(raw: bytes) -> str:
    return base64.urlsafe_b64encode(raw).decode().rstrip("=")


def from_base64(text: str) -> bytes:
    """Returns no bytes for a text that is not base64url."""
    digits = text.strip()
    try:
        return base64.b64decode(digits + "=" * (-len(digits) % 4), altchars="-_", validate=True)
    except ValueError:
        return b""
