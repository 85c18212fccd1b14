"""Finds the session for the process and the event loop in which a call is made."""

import asyncio
import logging
from contextlib import suppress
from typing import NoReturn

from ._process import PerProcess
from ._session import Session
from ._state import ClientState, ProcessState

MANY_IDLE_LOOPS = 32

_log = logging.getLogger("quorate")


class Sessions:
    """A connection works only in the process and the event loop that opened it, so a client has one session for each of those."""

    def __init__(self, client: ClientState) -> None:
        self.client = client
        self._state = PerProcess(lambda: ProcessState(client))
        self._by_loop = PerProcess[dict[asyncio.AbstractEventLoop, Session]](dict)

    def current(self) -> Session:
        loop = asyncio.get_running_loop()
        return self._by_loop.get().get(loop) or self._open(loop)

    async def close(self) -> None:
        """Closes the sessions of this process. Those of other event loops close as soon as their loop runs."""
        self.client.closed = True
        sessions = self._by_loop.get().copy()
        own = sessions.pop(asyncio.get_running_loop(), None)
        for loop, session in sessions.items():
            with suppress(RuntimeError):  # The loop has been closed.
                loop.call_soon_threadsafe(session.tasks.cancel)
        if own:
            await own.tasks.close()

    def __reduce__(self) -> NoReturn:
        raise TypeError("a Quorate client or bucket cannot be pickled; make the client in the other process, for example at module level")

    def _open(self, loop: asyncio.AbstractEventLoop) -> Session:
        if any(loop in sessions for sessions in self._by_loop.inherited()):
            raise RuntimeError(
                "this event loop was used before a fork, and shares its sockets with the parent process; nothing was sent; "
                "use asyncio.run() or asyncio.new_event_loop() in the child, where the same client will work"
            )
        sessions = self._by_loop.get()
        # asyncio.run() cancels the tasks of a loop before it closes the loop, and that has ended the connections.
        for other in sessions.copy():
            if other.is_closed():
                sessions.pop(other, None)
        if sum(not other.is_running() for other in sessions.copy()) == MANY_IDLE_LOOPS:
            _log.warning("the client has connections in %d event loops that neither run nor are closed; use asyncio.run()", MANY_IDLE_LOOPS)
        session = sessions[loop] = Session(self._state.get())
        return session
