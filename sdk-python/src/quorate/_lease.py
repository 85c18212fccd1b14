"""A lease is a random value with an expiry in a linearizable bucket. Its holder renews and deletes it by compare-and-set."""

import asyncio
import dataclasses
import random
import secrets
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Self

from . import _background as background
from . import _messages as pb
from ._call import PERSISTENT, Target
from ._errors import QuorateError, refused
from ._options import Options
from ._requests import delete_request, get_call, put_request
from ._ring import BucketType
from ._sessions import Sessions
from ._types import LEASE, read_for
from ._writes import WriteResponse, version_of, write_call

MAX_TRIES = 3
RENEWALS_PER_TTL = 3
MAX_POLL_SECONDS = 0.25


class Claim:
    """One random value, and the requests that store, extend and delete it. Each request gets a full timeout from `new_target`."""

    def __init__(self, sessions: Sessions, new_target: Callable[[], Target], ttl: float) -> None:
        self.sessions = sessions
        self.new_target = new_target
        self.ttl = ttl
        self.fence = 0
        self.ends_at = 0.0
        self._value = secrets.token_hex(16).encode()
        self._context = b""

    async def take(self) -> None:
        sent_at = time.monotonic()
        self.fence = await self._create()
        if not self.fence:
            raise self.new_target().error("WRONG_BUCKET_TYPE", "the bucket was replaced by one that is not linearizable; no lease is held")
        self.ends_at = sent_at + self.ttl
        if self._is_half_over():
            await self._restart()

    def _is_half_over(self) -> bool:
        return self.ends_at - time.monotonic() < self.ttl / 2

    async def _restart(self) -> None:
        """Renews a lease that was granted late, and so may have another holder already."""
        self.ends_at = time.monotonic() + self.ttl
        with suppress(QuorateError):
            if await self.replace(extend=True) and not self._is_half_over():
                return
        error = self.new_target().error("DEADLINE", f"taking the lease used over half of its {self.ttl} s; choose a longer ttl")
        error.outcome_unknown = True
        raise error

    async def replace(self, *, extend: bool) -> bool:
        """Writes the value again, or deletes it. Returns False if the key no longer holds it."""
        tries = 1
        while True:
            try:
                await self._write(Options(if_current=True, ttl=self.ttl) if extend else Options(if_current=True))
                return True
            except QuorateError as error:
                # A refusal may be due to an earlier renewal whose answer was lost, so only the value tells who holds the lease.
                if not error.outcome_unknown and error.reason != "PRECONDITION_FAILED":
                    raise
                if not await self._read_own():
                    return False
                if tries == MAX_TRIES:
                    raise
            tries += 1

    async def _create(self) -> int:
        """Returns the version. A put with an unknown outcome may take effect at any time, so each later failure needs a read too."""
        unsettled: QuorateError | None = None
        tries = 1
        while True:
            try:
                return version_of(await self._write(Options(if_absent=True, ttl=self.ttl)))
            except QuorateError as error:
                if not unsettled and not error.outcome_unknown:
                    raise
                unsettled = unsettled or error
                try:
                    own = await self._read_own()
                except QuorateError as cause:
                    raise unsettled from cause
                if own:
                    return own.version
                if not error.outcome_unknown or tries == MAX_TRIES:
                    raise
            tries += 1

    async def _write(self, options: Options) -> WriteResponse:
        target = dataclasses.replace(self.new_target(), options=options)
        request = put_request(target, self._value, self._context) if "ttl" in options else delete_request(target, self._context)
        response = await self.sessions.current().run(write_call(target, request, PERSISTENT))
        self._context = response.context
        return response

    async def _read_own(self) -> pb.Sibling | None:
        seen = await self.sessions.current().run(get_call(self.new_target(), PERSISTENT))
        if [sibling.value for sibling in seen.siblings] != [self._value]:
            return None
        self._context = seen.context
        return seen.siblings[0]


async def acquire(sessions: Sessions, new_target: Callable[[], Target], ttl: float, wait: float) -> "AsyncLease":
    give_up_at = time.monotonic() + wait
    session, target = sessions.current(), new_target()
    if session.state.ring.types.get(target.bucket) is not BucketType.LINEARIZABLE:
        await read_for(LEASE, session, get_call(target))
    while True:
        claim = Claim(sessions, new_target, ttl)
        try:
            await claim.take()
            return AsyncLease(claim)
        except QuorateError as error:
            seconds_left = give_up_at - time.monotonic()
            if seconds_left <= 0 or not (refused(error, "PRECONDITION_FAILED") or error.retryable or error.outcome_unknown):
                raise
        await asyncio.sleep(min(random.uniform(0, MAX_POLL_SECONDS), seconds_left))


class AsyncLease:
    """A `Lease` for asyncio: `async with await locks.lease("nightly", ttl=30) as lease`. The event loop that took it renews it."""

    def __init__(self, claim: Claim) -> None:
        self.fence = claim.fence
        self._claim = claim
        self._turn = asyncio.Lock()
        self._ended = asyncio.Event()
        claim.sessions.current().tasks.spawn(self._keep())

    @property
    def held(self) -> bool:
        """Whether the lease has been neither released nor lost. Once this is False, it stays so."""
        return not self._ended.is_set() and time.monotonic() < self._claim.ends_at

    async def ended(self) -> None:
        """Waits until the lease is lost or released."""
        while self.held:
            await self._pause(self._claim.ends_at - time.monotonic())

    async def renew(self) -> None:
        """Starts the lease's time anew now. Raises PRECONDITION_FAILED if the lease has ended."""
        async with self._turn:
            sent_at = time.monotonic()
            if self.held and await self._claim.replace(extend=True) and self.held:
                self._claim.ends_at = sent_at + self._claim.ttl
                return
        self._ended.set()
        raise self._claim.new_target().error("PRECONDITION_FAILED", "the lease has ended; stop the work that it protects")

    async def release(self) -> None:
        """Frees the key, unless another holder has it by now. If this fails, the lease expires by itself."""
        self._ended.set()
        async with self._turn:
            await self._claim.replace(extend=False)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.release()

    async def _keep(self) -> None:
        ttl = self._claim.ttl
        while self.held:
            due_at = self._claim.ends_at - ttl + ttl / RENEWALS_PER_TTL
            await self._pause(max(due_at - time.monotonic(), MAX_POLL_SECONDS))
            with suppress(QuorateError):  # The renewal is tried again for as long as the lease lasts.
                await self.renew()

    async def _pause(self, seconds: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._ended.wait()


class Lease:
    """The exclusive right to a key. The client renews it in the background until it is released, which a `with` block does at its end.

    Attributes:
        fence: A number that is higher for each later holder. Pass it to the resource that the lease protects, which must refuse lower ones.
    """

    def __init__(self, lease: AsyncLease) -> None:
        self.fence = lease.fence
        self._lease = lease

    @property
    def held(self) -> bool:
        """Whether the lease has been neither released nor lost. It is lost when `ttl` has passed since its last renewal was sent."""
        return self._lease.held

    def renew(self) -> None:
        """Starts the lease's time anew now. Raises PRECONDITION_FAILED if the lease has ended."""
        background.run(self._lease.renew())

    def release(self) -> None:
        """Frees the key, unless another holder has it by now. If this fails, the lease expires by itself."""
        background.run(self._lease.release())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.release()
