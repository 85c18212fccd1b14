"""A lease that the program holds: its time, its renewals and its end."""

import asyncio
import contextvars
import functools
import inspect
import logging
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Self

from . import _background as background
from ._claim import Claim
from ._errors import LeaseLostError, QuorateError
from ._keys import key_text
from ._process import this_process
from ._threads import start_thread

RENEWALS_PER_TTL = 3
MAX_POLL_SECONDS = 0.25
MIN_TIMER_SECONDS = 0.001
MAX_TIMER_SECONDS = 1  #: Timers stand still while the machine is suspended, so none runs for longer without a look at the clocks.

LossCallback = Callable[[LeaseLostError], object]

_log = logging.getLogger("quorate")


class AsyncLease:
    """A `Lease` for asyncio: `async with await locks.lease("nightly", ttl=30) as lease`. The event loop that took it renews it."""

    def __init__(self, claim: Claim) -> None:
        self.fence = claim.fence
        self._claim = claim
        self._process = this_process()
        self._loop = asyncio.get_running_loop()
        self._ran_out = self._key_lost = False  # Any thread may set these. All other state belongs to the event loop.
        self._ended = asyncio.Event()
        self._loss: str | None = None
        self._renewal_failure: QuorateError | None = None
        self._callbacks: list[LossCallback] = []
        claim.sessions.current().tasks.spawn(self._keep())
        self._watch_the_time()

    @property
    def held(self) -> bool:
        """Whether the lease has been neither released nor lost. Once this is False, it stays so."""
        if self._seconds_left() <= 0:
            self._ran_out = True
        return not (self._ran_out or self._key_lost or self._ended.is_set() or self._is_inherited())

    async def ended(self) -> None:
        """Waits until the lease is lost or released."""
        while self._check():
            await self._pause(self._seconds_left())

    def on_lost(self, callback: LossCallback) -> None:
        """Calls the function once in the event loop if the lease is lost, also if that has happened already. A release is no loss."""
        _check_callback(callback)
        if self._check():
            self._callbacks.append(callback)
        elif self._loss and not self._is_inherited():
            asyncio.get_running_loop().call_soon(callback, self._lost_error(self._loss))

    async def renew(self) -> None:
        """Starts the lease's time anew now. Raises LeaseLostError if it is lost, and PRECONDITION_FAILED if it is released."""
        try:
            if self._check() and await self._claim.extend(self._check):
                self._renewal_failure = None
                return
        except QuorateError as error:
            self._renewal_failure = error
            raise
        if self._check():
            self._lose_key()
        if self._loss:
            raise self._lost_error(self._loss)
        state = "belongs to the process that has forked this one" if self._is_inherited() else "was released"
        raise self._claim.new_target().error("PRECONDITION_FAILED", f"{self._claim} {state}; take a new lease")

    async def release(self) -> None:
        """Frees the key, unless another holder has it by now. If this fails or is cancelled, the client keeps trying."""
        if self._is_inherited():
            return
        was_held = self._check()
        self._ended.set()
        attempt = self._claim.withdraw()
        await asyncio.wait([attempt])
        if not attempt.result() and was_held:
            _log.warning("%s was lost before its release: its key was deleted or has another holder", str(self._claim))

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        # An error from here would replace the block's own exception, such as a cancellation.
        try:
            await self.release()
        except QuorateError as error:
            _log.warning("%s was not released, and ends with its TTL at the latest: %s", str(self._claim), error)

    def _is_inherited(self) -> bool:
        return self._process != this_process()

    def _seconds_left(self) -> float:
        return self._claim.ttl - self._claim.renewed_at.age()

    def _check(self) -> bool:
        """Returns `held`, and reports the loss if the time has run out, or a transaction has found the key lost."""
        if self.held:
            return True
        if self._ended.is_set() or self._is_inherited():
            return False
        if self._key_lost:
            self._lose_key()
        else:
            cause = f" ({self._renewal_failure})" if self._renewal_failure else ""
            self._lose(f"it was not renewed within its {self._claim.ttl} s{cause}")
            # An unanswered renewal may have extended the value. Deleting it sooner than it would otherwise have expired would shorten
            # the time in which the program stops its work.
            _call_later(self._claim.renewed_at.monotonic + self._claim.stored_ttl - time.monotonic(), self._withdraw)
        return False

    def _withdraw(self) -> None:
        if not self._claim.sessions.client.closed:
            self._claim.withdraw()

    def _note_lost_key(self) -> None:
        self._key_lost = True
        if not self._is_inherited():
            with suppress(RuntimeError):  # The loop is closed, so it runs no callbacks.
                self._loop.call_soon_threadsafe(self._check)

    def _lose_key(self) -> None:
        self._lose("its key was deleted or has another holder")

    def _lose(self, cause: str) -> None:
        self._loss = f"{self._claim} was lost: {cause}; stop the work that it protects, and take a new lease"
        self._ended.set()
        _log.warning("%s", self._loss)
        for callback in self._callbacks:
            asyncio.get_running_loop().call_soon(callback, self._lost_error(self._loss))

    def _lost_error(self, message: str) -> LeaseLostError:
        error = LeaseLostError("PRECONDITION_FAILED", message, key_text(self._claim.new_target().key))
        error.details = {"lease": "lost"}
        return error

    def _watch_the_time(self) -> None:
        """This is no task, so that it reports the loss even if the client is closed or its tasks are cancelled."""
        if self._check():
            _call_later(_timer_seconds(self._seconds_left()), self._watch_the_time)

    async def _keep(self) -> None:
        while self._check():
            due_in = self._claim.ttl / RENEWALS_PER_TTL - self._claim.renewed_at.age()
            if due_in > 0:
                await self._pause(due_in)
                continue
            with suppress(QuorateError):  # The renewal is tried again for as long as the lease lasts.
                await self.renew()
                continue
            await self._pause(MAX_POLL_SECONDS)

    async def _pause(self, seconds: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(_timer_seconds(seconds)):
                await self._ended.wait()


class Lease:
    """The exclusive right to a key. The client renews it in the background until it is released, which a `with` block does at its end.

    It stays with the process that took it. In a forked child, `held` is False and a release does nothing.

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

    def on_lost(self, callback: LossCallback) -> None:
        """Calls the function once if the lease is lost, also if that has happened already. A release is no loss.

        The function has a thread of its own, and may use the client.
        """
        _check_callback(callback)

        async def register() -> None:
            self._lease.on_lost(lambda error: start_thread("quorate-lease-lost", functools.partial(callback, error)))

        background.run(register())

    def renew(self) -> None:
        """Starts the lease's time anew now. Raises LeaseLostError if it is lost, and PRECONDITION_FAILED if it is released."""
        background.run(self._lease.renew())

    def release(self) -> None:
        """Frees the key, unless another holder has it by now. If this fails or is interrupted, the client keeps trying."""
        background.run(self._lease.release(), cancel_if_interrupted=False)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        background.run(self._lease.__aexit__(), cancel_if_interrupted=False)


def unwrapped(lease: Lease | AsyncLease) -> AsyncLease:
    if not isinstance(lease, Lease | AsyncLease):
        raise TypeError(f"while_held takes what bucket.lease(...) has returned, not {lease!r}")
    return lease._lease if isinstance(lease, Lease) else lease  # noqa: SLF001


def claim_of(lease: AsyncLease) -> Claim:
    return lease._claim  # noqa: SLF001


def lose_key(lease: AsyncLease) -> None:
    """Ends a lease whose check in a transaction has failed. Any thread may call this."""
    lease._note_lost_key()  # noqa: SLF001


def _check_callback(callback: object) -> None:
    if not callable(callback) or inspect.iscoroutinefunction(callback):
        raise TypeError("the callback must be a function that takes a LeaseLostError, and must not be async")


def _timer_seconds(seconds: float) -> float:
    return max(MIN_TIMER_SECONDS, min(seconds, MAX_TIMER_SECONDS))


def _call_later(seconds: float, action: Callable[[], None]) -> None:
    asyncio.get_running_loop().call_later(seconds, action, context=contextvars.Context())
