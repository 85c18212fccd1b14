"""Wraps requests that are already encoded. Building the batch as a message would copy each of them, and encode it again."""

import functools

from . import _messages as pb
from ._attempt import Operation
from ._expiry import duration

_LENGTH_DELIMITED = 2
_OPERATIONS_TAG = b"\x0a"
_ID_TAG = b"\x08"


def encode_operation(operation_id: int, timeout_millis: int, operation: Operation, request: bytes) -> bytes:
    """Returns a PipelineRequest with one operation. Several of these in a row are one PipelineRequest with all of them."""
    encoded_id = _varint(operation_id)
    before_id, after_id = _envelope(len(encoded_id), timeout_millis, operation, len(request))
    return before_id + encoded_id + after_id + request


@functools.lru_cache(1024)  # Most operations have nearly the whole default timeout left, and keys have few lengths.
def _envelope(id_bytes: int, timeout_millis: int, operation: Operation, request_bytes: int) -> tuple[bytes, bytes]:
    after_id = _timeout_and_tag(timeout_millis, operation) + _varint(request_bytes)
    return _OPERATIONS_TAG + _varint(len(_ID_TAG) + id_bytes + len(after_id) + request_bytes) + _ID_TAG, after_id


@functools.lru_cache(256)
def _timeout_and_tag(timeout_millis: int, operation: Operation) -> bytes:
    message = pb.PipelineRequest().operations.add(timeout=duration(timeout_millis / 1000))
    timeout: bytes = message.SerializeToString()
    return timeout + _varint(message.DESCRIPTOR.fields_by_name[operation].number << 3 | _LENGTH_DELIMITED)


def _varint(number: int) -> bytes:
    encoded = b""
    while number > 0x7F:
        encoded += (number & 0x7F | 0x80).to_bytes()
        number >>= 7
    return encoded + number.to_bytes()
