"""The part of the kernel's FUSE protocol that a loop device needs from its file. The layouts are those of linux/fuse.h, in version 7.31."""

import contextlib
import errno
import os
import stat
import struct
from enum import IntEnum
from typing import NamedTuple

from cached_disk import CachedDisk

ROOT_INODE = 1
PAGE_BYTES = 4096
MAX_WRITE_BYTES = 1 << 20
VALID_SECONDS = 3600
BIG_WRITES, MAX_PAGES = 1 << 5, 1 << 22
DIRECT_IO = 1

REQUEST_HEADER = struct.Struct("IIQQ16x")
ANSWER_HEADER = struct.Struct("IiQ")
READ_OR_WRITE = struct.Struct("8xQI20x")


class Operation(IntEnum):
    LOOKUP = 1
    FORGET = 2
    GETATTR = 3
    OPEN = 14
    READ = 15
    WRITE = 16
    STATFS = 17
    RELEASE = 18
    FSYNC = 20
    CLOSE = 25  # FUSE_FLUSH, which has nothing to do with a cache.
    INIT = 26
    INTERRUPT = 36
    BATCH_FORGET = 42


class Request(NamedTuple):
    operation: int
    id: int
    inode: int
    body: bytes


class FuseFolder:
    """Shows each disk as a file. A loop device passes a flush of its cache on as an fsync of that file."""

    def __init__(self) -> None:
        self.device = os.open("/dev/fuse", os.O_RDWR | os.O_NONBLOCK)
        self.disks: dict[int, CachedDisk] = {}
        self.inodes: dict[str, int] = {}

    def add(self, prefix: str, disk: CachedDisk) -> str:
        """Returns the name of the disk's file. No name is used twice, so the kernel has nothing cached for it."""
        inode = ROOT_INODE + 1 + len(self.disks)
        name = f"{prefix}.{inode}"
        self.disks[inode] = disk
        self.inodes[name] = inode
        return name

    def receive(self) -> Request | None:
        """Returns None if there is nothing to answer."""
        try:
            message = os.read(self.device, MAX_WRITE_BYTES + PAGE_BYTES)
        except BlockingIOError:
            return None
        _, operation, request_id, inode = REQUEST_HEADER.unpack_from(message)
        if operation in (Operation.FORGET, Operation.BATCH_FORGET, Operation.INTERRUPT):
            return None
        return Request(operation, request_id, inode, message[REQUEST_HEADER.size :])

    def answer(self, request: Request) -> None:
        try:
            code, body = 0, self._carry_out(request)
        except OSError as failure:
            code, body = -(failure.errno or errno.EIO), b""
        # The caller may have been killed.
        with contextlib.suppress(FileNotFoundError):
            os.write(self.device, ANSWER_HEADER.pack(ANSWER_HEADER.size + len(body), code, request.id) + body)

    def _carry_out(self, request: Request) -> bytes:
        match request.operation:
            case Operation.INIT:
                flags, pages = BIG_WRITES | MAX_PAGES, MAX_WRITE_BYTES // PAGE_BYTES
                return struct.pack("IIIIHHIIH34x", 7, 31, 0, flags, 16, 12, MAX_WRITE_BYTES, 1, pages)
            case Operation.LOOKUP:
                inode = self.inodes.get(request.body.rstrip(b"\0").decode())
                if inode is None:
                    raise OSError(errno.ENOENT, "no such disk")
                return struct.pack("QQQQ8x", inode, 0, VALID_SECONDS, VALID_SECONDS) + self._attributes(inode)
            case Operation.GETATTR:
                return struct.pack("Q8x", VALID_SECONDS) + self._attributes(request.inode)
            case Operation.STATFS:
                return struct.pack("40xIII28x", PAGE_BYTES, 255, PAGE_BYTES)
            case Operation.OPEN:
                return struct.pack("8xI4x", DIRECT_IO)
            case Operation.CLOSE | Operation.RELEASE:
                return b""
            case Operation.READ:
                offset, size = READ_OR_WRITE.unpack_from(request.body)
                return self.disks[request.inode].read(offset, size)
            case Operation.WRITE:
                offset, size = READ_OR_WRITE.unpack_from(request.body)
                self.disks[request.inode].write(offset, request.body[READ_OR_WRITE.size :])
                return struct.pack("I4x", size)
            case Operation.FSYNC:
                self.disks[request.inode].flush()
                return b""
            case _:
                raise OSError(errno.ENOSYS, "a loop device can do without this operation")

    def _attributes(self, inode: int) -> bytes:
        mode, size = (stat.S_IFDIR | 0o700, 0) if inode == ROOT_INODE else (stat.S_IFREG | 0o600, self.disks[inode].size)
        links = 1
        return struct.pack("QQQ36xII12xI4x", inode, size, size // 512, mode, links, PAGE_BYTES)
