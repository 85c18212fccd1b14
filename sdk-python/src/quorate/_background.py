"""Runs the calls of all blocking clients of a process in one event loop, on a thread of its own."""

import asyncio
import functools
from collections.abc import Callable, Coroutine
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from ._process import PerProcess
from ._threads import new_signal, start_thread, unpatched

_deferred: ContextVar[list[Callable[[], None]]] = ContextVar("quorate_deferred")


class _EventLoop(asyncio.SelectorEventLoop):
    async def getaddrinfo(self, host: bytes | str | None, port: bytes | str | int | None, **options: int) -> Any:
        """Resolves a name without asyncio's executor, which refuses work once the main thread has ended, and which gevent patches."""
        resolve = functools.partial(unpatched("socket", "getaddrinfo"), host, port, **options)
        outcomes: asyncio.Queue[object] = asyncio.Queue(1)

        def resolve_and_report() -> None:
            try:
                outcome = resolve()
            except Exception as error:
                outcome = error
            self.call_soon_threadsafe(outcomes.put_nowait, outcome)

        try:
            start_thread("quorate-resolver", resolve_and_report)
        except RuntimeError:  # Python starts no threads while it exits.
            return resolve()
        outcome = await outcomes.get()
        if isinstance(outcome, Exception):
            raise outcome
        return outcome


class _LoopThread:
    """The thread starts with the first call, and lasts as long as the process."""

    def __init__(self) -> None:
        self._starting = unpatched("_thread", "allocate_lock")()
        self._started = unpatched("queue", "SimpleQueue")()
        self._current_thread_id = unpatched("_thread", "get_ident")
        self._thread_id: int | None = None
        self._loop: asyncio.AbstractEventLoop | None = None

    def loop(self) -> asyncio.AbstractEventLoop:
        if self._current_thread_id() == self._thread_id:
            raise RuntimeError(
                "the function of an update runs on the client's thread, and cannot call the client; read what it needs before"
            )
        return self._loop or self._start()

    def _start(self) -> asyncio.AbstractEventLoop:
        with self._starting:
            if self._loop is None:
                start_thread("quorate", self._serve)
                outcome: asyncio.AbstractEventLoop | Exception = self._started.get()
                if isinstance(outcome, Exception):
                    raise outcome
                self._loop = outcome
            return self._loop

    def _serve(self) -> None:
        # The loop is made here, because gevent ties a selector to the thread that first uses it.
        try:
            loop = _EventLoop()
        except Exception as error:
            self._started.put(error)
            return
        self._thread_id = self._current_thread_id()
        self._started.put(loop)
        while True:
            # The function of an update may raise these. They stop the loop, but are meant for the caller, which gets them too.
            with suppress(SystemExit, KeyboardInterrupt):
                loop.run_forever()


_thread = PerProcess(_LoopThread)


def run[T](work: Coroutine[Any, Any, T], *, cancel_if_interrupted: bool = True) -> T:
    """Runs a coroutine with the caller's context variables, and waits for it."""
    try:
        loop = _thread.get().loop()
    except BaseException:
        work.close()
        raise
    finished = new_signal()
    deferred: list[Callable[[], None]] = []
    task: asyncio.Task[T]

    def start() -> None:
        nonlocal task
        _deferred.set(deferred)
        task = loop.create_task(work)
        task.add_done_callback(lambda _: finished.set())

    loop.call_soon_threadsafe(start)
    try:
        finished.wait()
    except BaseException:
        if cancel_if_interrupted:
            loop.call_soon_threadsafe(lambda: task.cancel())
        raise
    for action in deferred:
        action()
    return task.result()


def defer_to_caller(action: Callable[[], None]) -> None:
    """Lets a coroutine that `run` has started leave an action to the waiting thread, which performs it before `run` returns."""
    if (deferred := _deferred.get(None)) is None:
        action()  # No thread waits for background work, such as the renewal of a lease.
    else:
        deferred.append(action)
