"""Protobuf messages, with the field numbers of proto/src/main/proto/quorate/kv/v1. Generated classes would need another package."""

from typing import Any


def varint(value: int) -> bytes:
    return bytes((value,)) if value < 0x80 else bytes((value & 0x7F | 0x80,)) + varint(value >> 7)


def number(field: int, value: int) -> bytes:
    return bytes((field << 3,)) + varint(value) if value else b""


def data(field: int, value: bytes) -> bytes:
    return bytes((field << 3 | 2,)) + varint(len(value)) + value


def duration(field: int, seconds: float) -> bytes:
    return data(field, number(1, int(seconds)) + number(2, int(seconds % 1 * 1e9)))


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
        tag, at = (message[at], at + 1) if message[at] < 0x80 else read_varint(message, at)
        if tag & 7 in (1, 5):  # a fixed number, of 8 or 4 bytes
            size = 9 - (tag & 7)
        else:
            size, at = (message[at], at + 1) if message[at] < 0x80 else read_varint(message, at)
        if tag & 7 == 0:
            fields[tag >> 3] = size
        elif tag >> 3 == repeated:
            fields[repeated].append(message[at : (at := at + size)])
        else:
            fields[tag >> 3] = message[at : (at := at + size)]
    if at > end:
        raise IndexError("the message is cut off")
    return fields
