"""The hash that places keys on the ring. docs/hash-vectors.csv has its test vectors."""

import functools
import struct
from collections.abc import Iterable, Iterator

_MASK = (1 << 64) - 1
_GROUP_BYTES = 4
_BUCKET_ID_BYTES = 4


def group_of(key: bytes, separator: bytes) -> bytes:
    """Returns the key up to and including its first separator. Without a separator, that is the whole key."""
    end = key.find(separator) + 1 if separator else 0
    return key[:end] if end else key


@functools.lru_cache(16384)  # Hashing in Python takes as long as all the rest of a get.
def slot(seed: bytes, bucket_id: int, group: bytes, log2_slots: int) -> int:
    """Returns the slot of the keys for which `group_of` gives `group`. It is the first bits of their hashes."""
    first_half = next(_siphash(seed, bucket_id.to_bytes(_BUCKET_ID_BYTES) + group))
    return int.from_bytes(first_half) >> (64 - log2_slots)


def slots(seed: bytes, bucket_id: int, groups: Iterable[bytes], log2_slots: int) -> dict[bytes, int]:
    """Returns the `slot` of each group, much faster. One long integer holds a word of each key of a length, so a step serves them all."""
    by_words: dict[int, list[bytes]] = {}
    for group in groups:
        by_words.setdefault((_BUCKET_ID_BYTES + len(group)) // 8 + 1, []).append(group)
    found: dict[bytes, int] = {}
    for word_count, alike in by_words.items():
        words = memoryview(b"".join([_padded(bucket_id.to_bytes(_BUCKET_ID_BYTES) + group) for group in alike])).cast("Q")
        # Each word has a spare one above it, which takes what additions and shifts push out.
        lanes = memoryview(bytearray(16 * len(alike))).cast("Q")
        ones = int.from_bytes(b"\1".ljust(16, b"\0") * len(alike), "little")
        mask = _MASK * ones
        v0, v1, v2, v3 = (start * ones for start in _initial_state(seed))
        for place in range(word_count):
            lanes[::2] = words[place::word_count]
            word = int.from_bytes(lanes, "little")
            v0, v1, v2, v3 = _rounds(2, v0, v1, v2, v3 ^ word, mask)
            v0 ^= word
        v0, v1, v2, v3 = _rounds(4, v0, v1, v2 ^ 0xEE * ones, v3, mask)
        halves = struct.iter_unpack(">Q8x", (v0 ^ v1 ^ v2 ^ v3).to_bytes(lanes.nbytes, "little"))
        found.update(zip(alike, [half >> (64 - log2_slots) for (half,) in halves], strict=True))
    return found


def key_hash(seed: bytes, bucket_id: int, key: bytes, separator: bytes = b"") -> bytes:
    """Returns the 16 bytes by which scans order the keys. Keys with one partition key share the first four."""
    whole = b"".join(_siphash(seed, bucket_id.to_bytes(_BUCKET_ID_BYTES) + key))
    if not separator:
        return whole
    return slot(seed, bucket_id, group_of(key, separator), 8 * _GROUP_BYTES).to_bytes(_GROUP_BYTES) + whole[_GROUP_BYTES:]


def _siphash(seed: bytes, message: bytes) -> Iterator[bytes]:
    """Yields the two halves of SipHash-2-4-128, so that the second is computed only when it is needed."""
    v0, v1, v2, v3 = _initial_state(seed)
    for (word,) in struct.iter_unpack("<Q", _padded(message)):
        v0, v1, v2, v3 = _rounds(2, v0, v1, v2, v3 ^ word)
        v0 ^= word

    v0, v1, v2, v3 = _rounds(4, v0, v1, v2 ^ 0xEE, v3)
    yield struct.pack("<Q", v0 ^ v1 ^ v2 ^ v3)
    v0, v1, v2, v3 = _rounds(4, v0, v1 ^ 0xDD, v2, v3)
    yield struct.pack("<Q", v0 ^ v1 ^ v2 ^ v3)


@functools.lru_cache(8)
def _initial_state(seed: bytes) -> tuple[int, int, int, int]:
    k0, k1 = struct.unpack("<2Q", seed)
    return k0 ^ 0x736F6D6570736575, k1 ^ 0x646F72616E646F6D ^ 0xEE, k0 ^ 0x6C7967656E657261, k1 ^ 0x7465646279746573


def _padded(message: bytes) -> bytes:
    return message + bytes(7 - len(message) % 8) + (len(message) & 0xFF).to_bytes()


def _rounds(count: int, v0: int, v1: int, v2: int, v3: int, mask: int = _MASK) -> tuple[int, int, int, int]:
    # The rotations are written out, because a function call costs more than a rotation.
    for _ in range(count):
        v0 = (v0 + v1) & mask
        v2 = (v2 + v3) & mask
        v1 = (v1 << 13 | v1 >> 51) & mask ^ v0
        v3 = (v3 << 16 | v3 >> 48) & mask ^ v2
        v0 = (((v0 << 32 | v0 >> 32) & mask) + v3) & mask
        v2 = (v2 + v1) & mask
        v1 = (v1 << 17 | v1 >> 47) & mask ^ v2
        v3 = (v3 << 21 | v3 >> 43) & mask ^ v0
        v2 = (v2 << 32 | v2 >> 32) & mask
    return v0, v1, v2, v3
