"""Runs the calls of all blocking clients of a process in one event loop, on a thread of its own."""

import asyncio
import functools
import os
import threading
from collections.abc import Coroutine
from contextlib import suppress
from typing import Any, TypeVar

T = TypeVar("T")

_STARTING = threading.Lock()


@functools.cache
def _background(_process: int) -> tuple[asyncio.AbstractEventLoop, threading.Thread]:
    loop = asyncio.new_event_loop()

    def serve() -> None:
        while True:
            with suppress(SystemExit, KeyboardInterrupt):
                loop.run_forever()

    thread = threading.Thread(target=serve, name="quorate", daemon=True)
    thread.start()
    return loop, thread


def run(work: Coroutine[Any, Any, T]) -> T:
    with _STARTING:
        loop, thread = _background(os.getpid())
    if thread is threading.current_thread():
        raise RuntimeError("the function of an update runs on the client's thread, and cannot call the client; read what it needs before")
    return asyncio.run_coroutine_threadsafe(work, loop).result()
