"""Protobuf messages, with the field numbers of proto/src/main/proto/quorate/kv/v1. Generated classes would need another package."""

import functools
from typing import Any

BYTE = [bytes((value,)) for value in range(256)]


def varint(value: int) -> bytes:
    encoded = b""
    while value >= 0x80:
        encoded, value = encoded + BYTE[value & 0x7F | 0x80], value >> 7
    return encoded + BYTE[value]


# From field 16 on, a tag has two bytes.
TAG = [varint(tag) for tag in range(128 << 3)]


def number(field: int, value: int) -> bytes:
    return TAG[field << 3] + varint(value) if value else b""


def data(field: int, value: bytes) -> bytes:
    size = len(value)
    return TAG[field << 3 | 2] + (BYTE[size] if size < 0x80 else varint(size)) + value


@functools.lru_cache(256)
def duration(field: int, millis: int) -> bytes:
    return data(field, number(1, millis // 1000) + number(2, millis % 1000 * 1_000_000))


def read_varint(message: bytes, at: int) -> tuple[int, int]:
    value = shift = 0
    while message[at] >= 0x80:
        value, shift, at = value | (message[at] & 0x7F) << shift, shift + 7, at + 1
    return value | message[at] << shift, at + 1


def parse(message: bytes, repeated: int = 0) -> dict[int, Any]:
    """The last value of each field, and a list for the repeated one. Raises IndexError if the message is malformed."""
    fields: dict[int, Any] = {repeated: []}
    at, end = 0, len(message)
    while at < end:
        tag, size, at = message[at], message[at + 1], at + 2
        if tag >= 0x80 or tag & 1:
            tag, at = read_varint(message, at - 2)
            # A fixed number has 8 or 4 bytes.
            size, at = (9 - (tag & 7), at) if tag & 1 else read_varint(message, at)
        elif size >= 0x80:
            size, at = (size - 0x80 | message[at] << 7, at + 1) if message[at] < 0x80 else read_varint(message, at - 1)
        if tag & 7 == 0:
            fields[tag >> 3] = size
        elif tag >> 3 == repeated:
            fields[repeated].append(message[at : (at := at + size)])
        else:
            fields[tag >> 3] = message[at : (at := at + size)]
    if at > end:
        raise IndexError("the message is cut off")
    return fields
