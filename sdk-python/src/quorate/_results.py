"""What reads and writes return. These objects copy what they need, because a protobuf message keeps its whole batch in memory."""

from collections.abc import Sequence
from typing import Generic

from . import _messages as pb
from ._codecs import Codec, Merged, T, decode
from ._keys import key_bytes


class Versioned(Generic[T]):
    """What a key holds. That is usually one value or none, but concurrent writes leave several siblings.

    Attributes:
        key: The key. Bytes that are not UTF-8 are decoded with `surrogateescape`.
        key_bytes: The key as it is stored.
        context: A write with this context replaces exactly these siblings.
        partial: The key has more siblings than one answer can carry. An update merges all of them.
    """

    def __init__(self, codec: Codec[T] | Merged[T], key: str, siblings: Sequence[pb.Sibling], context: bytes, partial: bool) -> None:
        self.key = key
        self.key_bytes = key_bytes(key)
        self.context = context
        self.partial = partial
        self._codec = codec
        self._stored = oldest_first(siblings)

    @property
    def value(self) -> T | None:
        """The only value, or what the codec makes of several. It is None if the key is absent."""
        return decode(self._codec, self.key_bytes, self._stored) if self._stored else None

    @property
    def siblings(self) -> list[T]:
        """The concurrent values, oldest first."""
        return [decode(self._codec, self.key_bytes, [stored]) for stored in self._stored]


def oldest_first(siblings: Sequence[pb.Sibling]) -> list[bytes]:
    """Returns the stored values in an order on which all clients agree."""
    if len(siblings) == 1:
        return [siblings[0].value]
    ordered = sorted(siblings, key=lambda sibling: (sibling.update_time.seconds, sibling.update_time.nanos, sibling.version_id))
    return [sibling.value for sibling in ordered]
