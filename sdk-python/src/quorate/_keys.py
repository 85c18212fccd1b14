"""Converts between the keys that programs give and the bytes that nodes store."""

Key = str | bytes
BucketKey = tuple[str, bytes]


def key_bytes(key: Key) -> bytes:
    if isinstance(key, str):
        return key.encode("utf-8", "surrogateescape")
    if isinstance(key, bytes | bytearray | memoryview):
        return bytes(key)
    raise TypeError(f"a key must be a string or bytes, not {type(key).__name__}")


def key_text(key: bytes) -> str:
    """Returns a text that `key_bytes` turns into the same bytes, even if they are not UTF-8."""
    return key.decode("utf-8", "surrogateescape")
