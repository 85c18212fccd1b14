"""Keeps a forked process from using the threads, locks and connections of its parent."""

import os
from collections.abc import Callable

_forks = 0


def _count_fork() -> None:
    global _forks
    _forks += 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_count_fork)


def this_process() -> tuple[int, int]:
    """Returns a value that differs from that of every ancestor.

    Both parts are needed. The id of an ancestor can be used again, and servers that fork in C may skip Python's hooks.
    """
    return os.getpid(), _forks


class PerProcess[T]:
    """A value that each process makes for itself.

    The values of ancestors stay referenced and untouched, because closing their sockets or selectors would disturb the ancestors.
    """

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._values: dict[tuple[int, int], T] = {}

    def get(self) -> T:
        process = this_process()
        value = self._values.get(process)
        if value is None:
            # A lock could be held during a fork. So racing threads each make a value, and all use the first.
            value = self._values.setdefault(process, self._make())
        return value

    def inherited(self) -> list[T]:
        return [value for process, value in self._values.copy().items() if process != this_process()]
