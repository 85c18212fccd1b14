"""Finds the session for the process and the event loop in which a call is made."""

import asyncio

from ._session import Session
from ._state import ClientState, ProcessState


class Sessions:
    """A client belongs to the event loop of its first call."""

    def __init__(self, client: ClientState) -> None:
        self.client = client
        self._by_loop: dict[asyncio.AbstractEventLoop, Session] = {}

    def current(self) -> Session:
        loop = asyncio.get_running_loop()
        if loop not in self._by_loop:
            if self._by_loop:
                raise RuntimeError("the client was used in another event loop, or before a fork; make a new one")
            self._by_loop[loop] = Session(ProcessState(self.client))
        return self._by_loop[loop]

    async def close(self) -> None:
        self.client.closed = True
        for session in self._by_loop.values():
            await session.tasks.close()
