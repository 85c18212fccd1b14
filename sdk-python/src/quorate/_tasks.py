"""The background work of a client in one event loop."""

import asyncio
import contextvars
from collections.abc import Coroutine
from typing import Any


class Tasks:
    """Keeps tasks from being collected while they run, and ends them together."""

    def __init__(self) -> None:
        self._running: set[asyncio.Task[None]] = set()

    def spawn(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        # The task outlives the call that starts it, and must not keep that caller's context variables alive.
        task = contextvars.Context().run(asyncio.create_task, work)
        self._running.add(task)
        task.add_done_callback(self._running.discard)
        return task

    def cancel(self) -> None:
        for task in self._running:
            # A task that is cancelled before its first step would skip its clean-up.
            task.get_loop().call_soon(task.cancel)

    async def close(self) -> None:
        self.cancel()
        await asyncio.gather(*self._running, return_exceptions=True)
