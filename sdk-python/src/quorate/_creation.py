"""A put with if_absent. Nodes may accept two concurrent ones, so the client makes sure that at most one caller sees success."""

import asyncio
import dataclasses
import random
import time

from . import _messages as pb
from ._call import IDEMPOTENT, Target
from ._errors import QuorateError
from ._options import Options
from ._requests import delete_request, get_call, put_request
from ._session import Session
from ._writes import WriteResponse, version_of, write, write_call

MAX_TRIES = 5
FIRST_PAUSE_SECONDS = 0.04  # The pause is random, and this limit doubles with each try.


async def create(session: Session, target: Target, value: bytes) -> WriteResponse:
    """The caller holds the key's lane, so no later write of this client builds on a value that is about to be withdrawn."""
    for tries in range(1, MAX_TRIES + 1):
        began = time.monotonic()
        request = put_request(target, value, target.options.get("context", b""))
        try:
            response = await write(session, write_call(target, request))
        except QuorateError as error:
            if tries > 1 and error.reason == "PRECONDITION_FAILED":
                break
            raise
        # Only a linearizable bucket gives a version, and there the nodes have decided.
        if version_of(response) or await _is_alone(session, target, value, response.report):
            return response
        await _withdraw_despite_cancellation(session, target, response.context)

        # The rival may have withdrawn too, and without another try the key would stay free although both were refused.
        # But a try that runs into the deadline would turn a clear refusal into an unknown outcome.
        pause = random.uniform(0, FIRST_PAUSE_SECONDS * 2 ** (tries - 1))
        now = time.monotonic()
        if tries == MAX_TRIES or now + pause + 2 * (now - began) >= target.deadline:
            break
        await asyncio.sleep(pause)
    raise _contested(target, "this client has deleted its own value again", outcome_unknown=False)


async def _is_alone(session: Session, target: Target, value: bytes, report: pb.Report) -> bool:
    if report.contested:
        return False
    if report.alone:
        return True

    # If two writers each reach a majority of the owners and then read one, at least one of them sees the other's value.
    local = target.options.get("consistency") == "local_quorum"
    check = dataclasses.replace(target, options=Options(consistency="local_quorum" if local else "quorum"), majority=True)
    try:
        seen = await session.run(get_call(check))
    except QuorateError as error:
        raise _undecided(target, f"the read to check that has failed: {error}") from error

    values = [sibling.value for sibling in seen.siblings]
    if seen.partial or values not in ([], [value]):
        return False
    majority = seen.report.required
    if report.primaries < majority:
        raise _undecided(target, f"{report.primaries} of the {majority} owners that make a majority have acknowledged it")
    if not values:
        raise _undecided(target, "it was deleted or has expired before the check")
    return True


async def _withdraw_despite_cancellation(session: Session, target: Target, context: bytes) -> None:
    """A value that is left behind would give the winner a conflict. So a cancellation takes effect when the delete has ended."""
    withdrawal = asyncio.create_task(_withdraw(session, target, context))
    try:
        await asyncio.shield(withdrawal)
    except asyncio.CancelledError:
        await asyncio.gather(withdrawal, return_exceptions=True)
        raise


async def _withdraw(session: Session, target: Target, context: bytes) -> None:
    """The delete has its own deadline, since the put may have used up the time."""
    deadline = time.monotonic() + target.options.get("timeout", session.state.client.timeout)
    unconditional = dataclasses.replace(target, deadline=deadline, options=target.options | {"if_absent": False, "if_current": False})
    try:
        await write(session, write_call(unconditional, delete_request(unconditional, context), IDEMPOTENT))
    except QuorateError as error:
        result = f"this client could not delete its own value, which may stay as a sibling: {error}"
        raise _contested(target, result, outcome_unknown=True) from error


def _contested(target: Target, result: str, *, outcome_unknown: bool) -> QuorateError:
    error = target.error("PRECONDITION_FAILED", f"the key got another value at the same time; {result}")
    error.details = {"condition": "if_absent", "contested": "true"}
    error.outcome_unknown = outcome_unknown
    return error


def _undecided(target: Target, why: str) -> QuorateError:
    message = f"the value was stored, but may not be the only one: {why}; read the key to see which values it has"
    error = target.error("QUORUM_NOT_MET", message)
    error.details = {"condition": "if_absent"}
    error.outcome_unknown = True
    return error
