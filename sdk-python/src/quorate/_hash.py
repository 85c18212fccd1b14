"""The hash that places keys on the ring. docs/hash-vectors.csv has its test vectors."""

import functools
import struct
from collections.abc import Iterator

_MASK = (1 << 64) - 1
_GROUP_BYTES = 4


def group_of(key: bytes, separator: bytes) -> bytes:
    """Returns the key up to and including its first separator. Without a separator, that is the whole key."""
    end = key.find(separator) + 1 if separator else 0
    return key[:end] if end else key


@functools.lru_cache(16384)  # Hashing in Python takes as long as all the rest of a get.
def slot(seed: bytes, bucket_id: int, group: bytes, log2_slots: int) -> int:
    """Returns the slot of the keys for which `group_of` gives `group`. It is the first bits of their hashes."""
    first_half = next(_siphash(seed, bucket_id.to_bytes(4) + group))
    return int.from_bytes(first_half) >> (64 - log2_slots)


def key_hash(seed: bytes, bucket_id: int, key: bytes, separator: bytes = b"") -> bytes:
    """Returns the 16 bytes by which scans order the keys. Keys with one partition key share the first four."""
    whole = b"".join(_siphash(seed, bucket_id.to_bytes(4) + key))
    if not separator:
        return whole
    return slot(seed, bucket_id, group_of(key, separator), 8 * _GROUP_BYTES).to_bytes(_GROUP_BYTES) + whole[_GROUP_BYTES:]


def _siphash(seed: bytes, message: bytes) -> Iterator[bytes]:
    """Yields the two halves of SipHash-2-4-128, so that the second is computed only when it is needed."""
    k0, k1 = struct.unpack("<2Q", seed)
    v0 = k0 ^ 0x736F6D6570736575
    v1 = k1 ^ 0x646F72616E646F6D ^ 0xEE
    v2 = k0 ^ 0x6C7967656E657261
    v3 = k1 ^ 0x7465646279746573

    padded = message + bytes(7 - len(message) % 8) + bytes([len(message) & 0xFF])
    for (word,) in struct.iter_unpack("<Q", padded):
        v0, v1, v2, v3 = _rounds(2, v0, v1, v2, v3 ^ word)
        v0 ^= word

    v0, v1, v2, v3 = _rounds(4, v0, v1, v2 ^ 0xEE, v3)
    yield struct.pack("<Q", v0 ^ v1 ^ v2 ^ v3)
    v0, v1, v2, v3 = _rounds(4, v0, v1 ^ 0xDD, v2, v3)
    yield struct.pack("<Q", v0 ^ v1 ^ v2 ^ v3)


def _rounds(count: int, v0: int, v1: int, v2: int, v3: int) -> tuple[int, int, int, int]:
    # The rotations are written out, because a function call costs more than a rotation.
    for _ in range(count):
        v0 = (v0 + v1) & _MASK
        v2 = (v2 + v3) & _MASK
        v1 = (v1 << 13 & _MASK | v1 >> 51) ^ v0
        v3 = (v3 << 16 & _MASK | v3 >> 48) ^ v2
        v0 = ((v0 << 32 | v0 >> 32) + v3) & _MASK
        v2 = (v2 + v1) & _MASK
        v1 = (v1 << 17 & _MASK | v1 >> 47) ^ v2
        v3 = (v3 << 21 & _MASK | v3 >> 43) ^ v0
        v2 = v2 << 32 & _MASK | v2 >> 32
    return v0, v1, v2, v3
