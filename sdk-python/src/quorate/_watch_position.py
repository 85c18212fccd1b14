"""How far a watch has come, as the cursor that kvctl and the SDKs of all languages understand."""

import struct
from typing import NamedTuple

from ._position import from_base64, to_base64

_FOLLOWING = b"f"
_SCANNING = b"s"
_FEED_LENGTH = struct.Struct(">I")


class WatchPosition(NamedTuple):
    feed: bytes  #: The cursor of the feed. It is empty before the first page.
    scan_token: bytes | None  #: This fetches the next page of existing keys. It is None if none is due.


def format_cursor(position: WatchPosition) -> str:
    feed, scan_token = position
    return to_base64(_FOLLOWING + feed if scan_token is None else _SCANNING + _FEED_LENGTH.pack(len(feed)) + feed + scan_token)


def parse_cursor(text: str) -> WatchPosition:
    if not isinstance(text, str):
        raise TypeError(f"cursor must be the text of page.cursor, not {type(text).__name__}")
    raw = from_base64(text)
    form, rest = raw[:1], raw[1:]
    if form == _FOLLOWING and rest:
        return WatchPosition(rest, None)
    if form == _SCANNING and len(rest) > _FEED_LENGTH.size:
        (length,), rest = _FEED_LENGTH.unpack_from(rest), rest[_FEED_LENGTH.size :]
        if 0 < length <= len(rest):
            return WatchPosition(rest[:length], rest[length:])
    raise ValueError(f"{text!r} is not the cursor of a watch; give the text of page.cursor, or None to begin a new watch")
