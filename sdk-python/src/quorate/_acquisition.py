"""Takes a lease. However the call ends, the program either gets the lease or its value is deleted again."""

import asyncio
import contextvars
import math
import random
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any

from . import _background as background
from ._claim import Claim, holder_in, may_pass
from ._errors import LeaseHeldError, QuorateError, refused
from ._lease import MAX_POLL_SECONDS, AsyncLease, Lease
from ._requests import get_call
from ._ring import BucketType
from ._types import LEASE, read_for

WITHDRAWAL_SECONDS = 1  #: A failed call waits this long for the deletion of its value, in case the program exits next.


async def acquire(claim: Claim, wait: float) -> AsyncLease:
    give_up_at = time.monotonic() + wait
    session, target = claim.sessions.current(), claim.new_target()
    is_linearizable = session.state.ring.types.get(target.bucket) is BucketType.LINEARIZABLE

    async def take() -> None:
        nonlocal is_linearizable
        if not is_linearizable:
            await read_for(LEASE, session, get_call(claim.new_target()))
            is_linearizable = True
        await claim.take()

    # A blocking call keeps the events for its listener until it returns, which a wait without a limit cannot afford.
    context = contextvars.Context() if wait == math.inf else None
    # Each try is a task of its own, so that a cancellation leaves it running and its outcome becomes known.
    attempt = asyncio.create_task(take(), context=context)
    try:
        while True:
            await asyncio.wait([attempt])
            seconds_left = give_up_at - time.monotonic()
            if seconds_left <= 0 or not may_pass(attempt.exception()):
                attempt.result()
                return AsyncLease(claim)
            await asyncio.sleep(min(random.uniform(0, MAX_POLL_SECONDS), seconds_left))
            attempt = asyncio.create_task(take(), context=context)
    except (Exception, asyncio.CancelledError) as error:
        if claim.may_be_stored or not attempt.done():
            await asyncio.wait([claim.withdraw(after=attempt)], timeout=WITHDRAWAL_SECONDS)
        if isinstance(error, QuorateError) and refused(error, "PRECONDITION_FAILED"):
            raise await _held_by_another(claim, error.key) from None
        raise


async def _held_by_another(claim: Claim, key: str | None) -> LeaseHeldError:
    holder = ""
    with suppress(QuorateError):
        holder = holder_in(await claim.read()) or ""
    named = f", {holder!r}" if holder else ""
    error = LeaseHeldError("PRECONDITION_FAILED", f"{claim} has another holder{named}; try again later, or wait longer for it", key)
    error.details = {"lease": "held", "holder": holder}
    return error


def acquire_blocking(take: Callable[[], Awaitable[AsyncLease]]) -> Lease:
    """A signal's handler or gevent may interrupt the waiting thread when the lease has already been granted. It is then released."""
    task: asyncio.Task[Any] | None = None

    async def run() -> AsyncLease:
        nonlocal task
        task = asyncio.current_task()
        return await take()

    async def give_back() -> None:
        if task is None:
            return
        if not task.cancelling():
            task.cancel()
        (outcome,) = await asyncio.gather(task, return_exceptions=True)
        if isinstance(outcome, AsyncLease):
            with suppress(QuorateError, TimeoutError):
                await asyncio.wait_for(outcome.release(), WITHDRAWAL_SECONDS)

    try:
        return Lease(background.run(run()))
    except BaseException:
        # Nothing may cancel this clean-up, not even a second interruption.
        with suppress(RuntimeError):  # The first call has failed in the same way, and started nothing.
            background.run(give_back(), cancel_if_interrupted=False)
        raise
