"""Real threads, and waiting for them, with or without gevent.

gevent turns new threads into greenlets. An event loop must not run in one: all other greenlets would see it as their running loop, and
it would go on reading its parent's sockets after a fork. Servers patch late, so each call here looks anew whether gevent is active.
"""

import _thread
import importlib
import sys
import threading
from collections.abc import Callable
from typing import Any


def _gevent_is_active() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and (monkey.is_module_patched("socket") or monkey.is_module_patched("threading"))


def unpatched(module: str, name: str) -> Any:
    """Returns a member of the standard library as it is without gevent."""
    if _gevent_is_active():
        return sys.modules["gevent.monkey"].get_original(module, name)
    return getattr(importlib.import_module(module), name)


def start_thread(name: str, target: Callable[[], object]) -> None:
    """Starts a thread of the operating system, which does not keep the program from exiting."""
    eventlet = sys.modules.get("eventlet.patcher")
    if eventlet and eventlet.is_monkey_patched("thread"):
        raise RuntimeError("quorate.Client does not work under eventlet; nothing was sent; use workers with gevent, threads or processes")
    if _gevent_is_active():
        unpatched("_thread", "start_new_thread")(target, ())
    else:
        threading.Thread(target=target, name=name, daemon=True).start()


class ThreadSignal:
    """One thread waits once, until another sets the signal."""

    def __init__(self) -> None:
        self._lock = _thread.allocate_lock()
        self._lock.acquire()

    def set(self) -> None:
        self._lock.release()

    def wait(self) -> None:
        self._lock.acquire()


class GreenletSignal:
    """One greenlet waits once, until another thread sets the signal. The other greenlets run meanwhile."""

    def __init__(self) -> None:
        self._loop = importlib.import_module("gevent").get_hub().loop
        self._event = importlib.import_module("gevent.event").Event()

    def set(self) -> None:
        self._loop.run_callback_threadsafe(self._event.set)

    def wait(self) -> None:
        # Without an active watcher, gevent would conclude that nothing can ever wake the greenlet, and raise LoopExit.
        with self._loop.async_() as watcher:
            watcher.start(lambda: None)
            self._event.wait()


def new_signal() -> ThreadSignal | GreenletSignal:
    return GreenletSignal() if _gevent_is_active() else ThreadSignal()
