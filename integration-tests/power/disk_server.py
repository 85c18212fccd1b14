"""Serves disks whose power a test can cut: disk_server.py FOLDER COMMAND...

COMMAND runs a program in the mount namespace in which FOLDER is to show the disks. The server stays outside of it, since the last
process of a namespace waits for its file systems, and these wait for the server.

Each line of the standard input is an order, and gets one line as its answer. DiskServer.java describes the orders.
"""

import select
import subprocess
import sys
from pathlib import Path

from cached_disk import CachedDisk, Loss
from fuse_folder import FuseFolder, Operation, Request


class DiskServer:
    def __init__(self, folder: FuseFolder) -> None:
        self._folder = folder
        self._watched: list[int] = []
        self._flushes = 0
        self._stall_at_flush = 0
        self._stalled: Request | None = None

    def run(self) -> None:
        while True:
            ready, _, _ = select.select([sys.stdin.fileno(), *([] if self._stalled else [self._folder.device])], [], [])
            if self._folder.device in ready and (request := self._folder.receive()):
                self._serve(request)
            if sys.stdin.fileno() in ready:
                if not (order := sys.stdin.readline()):
                    return
                print(self._obey(order.rstrip("\n").split("\t")), flush=True)

    def _serve(self, request: Request) -> None:
        # A flush of an empty cache changes nothing, so it does not count.
        if request.operation == Operation.FSYNC and request.inode in self._watched and self._folder.disks[request.inode].unflushed:
            self._flushes += 1
            if self._flushes == self._stall_at_flush:
                self._stalled = request
                return
        self._folder.answer(request)

    def _obey(self, order: list[str]) -> str:
        match order:
            case ["attach", image]:
                return self._folder.add(Path(image).stem, CachedDisk(Path(image)))
            case ["watch", stall_at_flush, *names]:
                self._watched = [self._folder.inodes[name] for name in names]
                self._flushes, self._stall_at_flush = 0, int(stall_at_flush)
                return "watching"
            case ["state"]:
                return "stalled" if self._stalled else "serving"
            case ["copy", name, target, *loss]:
                self._folder.disks[self._folder.inodes[name]].copy_as_after_cut(Loss(*map(int, loss)), Path(target))
                return "copied"
            case ["step"]:
                self._stall_at_flush += 1
                self._end_stall()
                return "serving"
            case ["cut", *loss]:
                while self._watched:
                    self._folder.disks[self._watched.pop()].cut(Loss(*map(int, loss)))
                self._end_stall()
                return str(self._flushes)
            case _:
                raise ValueError(f"there is no order {order}")

    def _end_stall(self) -> None:
        if self._stalled:
            self._folder.answer(self._stalled)
            self._stalled = None


def main() -> None:
    mount_point, *in_namespace = sys.argv[1:]
    folder = FuseFolder()
    options = f"fd={folder.device},rootmode=40000,user_id=0,group_id=0"
    mount = ["mount", "--internal-only", "--no-canonicalize", "--no-mtab", "-t", "fuse", "-o", options, "disks", mount_point]
    subprocess.run([*in_namespace, *mount], pass_fds=[folder.device], stdin=subprocess.DEVNULL, check=True)
    DiskServer(folder).run()


if __name__ == "__main__":
    main()
