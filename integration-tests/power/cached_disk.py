"""A disk with a volatile write cache."""

import errno
import os
import random
import subprocess
from pathlib import Path
from typing import NamedTuple


class Write(NamedTuple):
    offset: int
    before: bytes
    after: bytes


class Loss(NamedTuple):
    """A cut divides the unflushed writes into pieces, and keeps each with this chance."""

    piece_bytes: int
    kept_percent: int
    seed: int


class CachedDisk:
    """Writes go to the image at once, so that reads see them. Until the next flush, a cut can undo them."""

    def __init__(self, image: Path) -> None:
        self.size = image.stat().st_size
        self.unflushed: list[Write] = []
        self._path = image
        self._image = os.open(image, os.O_RDWR)
        self._has_power = True

    def read(self, offset: int, size: int) -> bytes:
        self._require_power()
        return os.pread(self._image, size, offset)

    def write(self, offset: int, data: bytes) -> None:
        self.unflushed.append(Write(offset, self.read(offset, len(data)), data))
        os.pwrite(self._image, data, offset)

    def flush(self) -> None:
        self._require_power()
        self.unflushed.clear()

    def cut(self, loss: Loss) -> None:
        """All later requests fail."""
        self._apply(loss, self._image)
        self.unflushed.clear()
        self._has_power = False
        os.close(self._image)

    def copy_as_after_cut(self, loss: Loss, target: Path) -> None:
        subprocess.run(["cp", "--sparse=always", self._path, target], check=True)
        with target.open("r+b") as copy:
            self._apply(loss, copy.fileno())

    def _apply(self, loss: Loss, image: int) -> None:
        for write in reversed(self.unflushed):
            os.pwrite(image, write.before, write.offset)
        choices = random.Random(loss.seed)
        for write in self.unflushed:
            for start in range(0, len(write.after), loss.piece_bytes):
                if choices.randrange(100) < loss.kept_percent:
                    os.pwrite(image, write.after[start : start + loss.piece_bytes], write.offset + start)

    def _require_power(self) -> None:
        if not self._has_power:
            raise OSError(errno.EIO, "the disk has no power")
