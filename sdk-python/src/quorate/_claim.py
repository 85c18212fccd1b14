"""A lease is a random value with an expiry in a linearizable bucket. Its holder renews and deletes it by compare-and-set."""

import asyncio
import dataclasses
import secrets
import time
from collections.abc import Callable
from contextlib import suppress

from . import _messages as pb
from ._call import PERSISTENT, Target
from ._errors import QuorateError
from ._keys import key_text
from ._moment import Moment
from ._options import Options
from ._requests import delete_request, get_call, put_request
from ._sessions import Sessions
from ._writes import WriteResponse, version_of, write_call

MAX_TRIES = 3
MAX_LIFE_SECONDS = 3650 * 86400
SKEW_MARGIN_SECONDS = 1  #: Nodes keep the value this much longer than its holder relies on it, because their clocks differ.
LATE_PUT_SECONDS = 30  #: No node works on a request for longer.
FIRST_PAUSE_SECONDS = 0.25
MAX_PAUSE_SECONDS = 4.0


def holder_in(seen: pb.GetResponse) -> str | None:
    """The value of a lease is a random word, followed by a space and the holder's name if there is one."""
    return seen.siblings[0].value.partition(b" ")[2].decode(errors="replace") if seen.siblings else None


def may_pass(error: BaseException | None) -> bool:
    """Whether the same step may succeed later."""
    return isinstance(error, QuorateError) and (error.retryable or error.reason in ("PRECONDITION_FAILED", "OUTCOME_UNKNOWN"))


class Claim:
    """One random value, and the requests that store, extend and delete it. Each request gets a full timeout from `new_target`."""

    def __init__(self, sessions: Sessions, new_target: Callable[[], Target], ttl: float, holder: str) -> None:
        self.sessions = sessions
        self.new_target: Callable[[], Target] = lambda: dataclasses.replace(new_target(), urgent=True)
        self.ttl = ttl
        self.stored_ttl = max(ttl, min(ttl + SKEW_MARGIN_SECONDS, MAX_LIFE_SECONDS))
        self.fence = 0
        self.renewed_at = Moment.now()  #: When the last successful put left. No node can have started the lease's time before that.
        self.value = (secrets.token_hex(16) + (f" {holder}" if holder else "")).encode()
        self._context: bytes | None = None  # This is None unless the key had the value at the last answer.
        self._doubt_since: Moment | None = None  # A put that may still create the value, even after a release, has left then.
        self._may_have_deleted = False
        self._turn = asyncio.Lock()
        self._retrying: asyncio.Task[None] | None = None

    def __str__(self) -> str:
        target = self.new_target()
        return f"the lease {key_text(target.key)!r} in bucket {target.bucket}"

    @property
    def may_be_stored(self) -> bool:
        return self._context is not None or self._doubt_since is not None

    async def take(self) -> None:
        """May be called again after a failure, and then adopts the value that an earlier call has left."""
        if self._context is None or not await self._read_own():
            self.renewed_at = self._doubt_since or Moment.now()
            self.fence = await self._create()
        if not self.fence:
            raise self.new_target().error("WRONG_BUCKET_TYPE", "the bucket was replaced by one that is not linearizable; no lease is held")
        if self._is_half_over():
            await self._restart()

    def _is_half_over(self) -> bool:
        return self.renewed_at.age() > self.ttl / 2

    async def _restart(self) -> None:
        """Renews a lease that was granted late, and so may have another holder already."""
        with suppress(QuorateError):
            if await self.extend(lambda: True) and not self._is_half_over():
                return
        error = self.new_target().error("DEADLINE", f"taking the lease used over half of its {self.ttl} s; choose a longer ttl")
        error.outcome_unknown = True
        raise error

    async def _create(self) -> int:
        """Returns the version. A put with an unknown outcome may take effect at any time, so each later failure needs a read too."""
        unsettled: QuorateError | None = None
        tries = 1
        while True:
            try:
                return version_of(await self._put_if_absent())
            except QuorateError as error:
                if self._doubt_since is None:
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

    async def _put_if_absent(self) -> WriteResponse:
        # The doubt begins before the request, so that it also covers one that is cancelled.
        earlier = self._doubt_since
        self._doubt_since = earlier or Moment.now()
        try:
            response = await self._write(Options(if_absent=True, ttl=self.stored_ttl), b"")
        except QuorateError as error:
            if not error.outcome_unknown:
                self._doubt_since = earlier
            raise
        self._doubt_since = earlier
        return response

    async def extend(self, is_held: Callable[[], bool]) -> bool:
        """Writes the value again. Returns False if the key no longer holds it, or if `is_held` turns False first."""
        async with self._turn:
            sent_at = Moment.now()
            if not (await self._replace(Options(if_current=True, ttl=self.stored_ttl), is_held) and is_held()):
                return False
            self.renewed_at = sent_at
            return True

    def withdraw(self, after: asyncio.Task[None] | None = None) -> asyncio.Task[bool]:
        """Deletes the value, so that the next holder need not wait for its expiry. Cancelling the caller does not stop that.

        Returns the first attempt, which gives False if the value was gone without this holder's doing. Further ones follow in the
        background, until the value has expired anyway. `after` is a call of `take`, which a deletion must not overtake.
        """
        attempt = self._start_deletion(after)
        if self._retrying is None or self._retrying.done():
            self._retrying = self.sessions.current().tasks.spawn(self._retry_deletion(attempt))
        return attempt

    def _start_deletion(self, after: asyncio.Task[None] | None = None) -> asyncio.Task[bool]:
        attempt = asyncio.create_task(self._delete(after))
        attempt.add_done_callback(lambda _: attempt.cancelled() or attempt.exception())  # Nobody may be left to ask for its failure.
        return attempt

    async def _delete(self, after: asyncio.Task[None] | None) -> bool:
        if after:
            await asyncio.gather(after, return_exceptions=True)
        async with self._turn:
            if self._context is None and self._doubt_since:
                await self._read_own()
            if await self._replace(Options(if_current=True), lambda: True):
                self._may_have_deleted = True
        return self._may_have_deleted

    async def _retry_deletion(self, attempt: asyncio.Task[bool]) -> None:
        began, pause = time.monotonic(), FIRST_PAUSE_SECONDS
        while True:
            await asyncio.wait([attempt])
            if attempt.cancelled() or not self._needs_retry(attempt.exception(), time.monotonic() - began):
                return
            await asyncio.sleep(pause)
            attempt, pause = self._start_deletion(), min(2 * pause, MAX_PAUSE_SECONDS)

    def _needs_retry(self, failure: BaseException | None, spent_seconds: float) -> bool:
        if failure is None:
            return self._doubt_since is not None and spent_seconds < LATE_PUT_SECONDS
        return may_pass(failure) and spent_seconds < self.stored_ttl

    async def _replace(self, options: Options, is_wanted: Callable[[], bool]) -> bool:
        tries = 1
        while self._context is not None and is_wanted():
            try:
                await self._write(options, self._context)
                return True
            except QuorateError as error:
                self._may_have_deleted |= error.outcome_unknown and "ttl" not in options
                # A refusal may be due to an earlier renewal whose answer was lost, so only the value tells who holds the lease.
                if not error.outcome_unknown and error.reason not in ("PRECONDITION_FAILED", "CONTEXT_INVALID"):
                    raise
                if await self._read_own() and tries == MAX_TRIES:
                    raise
            tries += 1
        return False

    async def _write(self, options: Options, context: bytes) -> WriteResponse:
        """Deletes unless the options have a ttl."""
        target = dataclasses.replace(self.new_target(), options=options)
        request = put_request(target, self.value, context) if "ttl" in options else delete_request(target, context)
        response = await self.sessions.current().run(write_call(target, request, PERSISTENT))
        self._context = response.context if "ttl" in options else None
        return response

    async def read(self) -> pb.GetResponse:
        return await self.sessions.current().run(get_call(self.new_target(), PERSISTENT))

    async def _read_own(self) -> pb.Sibling | None:
        seen = await self.read()
        if [sibling.value for sibling in seen.siblings] != [self.value]:
            self._context = None
            return None
        self._context = seen.context
        return seen.siblings[0]
