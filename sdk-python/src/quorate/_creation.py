"""A put with if_absent. Nodes may accept two concurrent ones, so the client makes sure that at most one caller sees success."""

import asyncio
import random
import time
from typing import TYPE_CHECKING, Any

from . import _wire as wire
from ._call import Call
from ._errors import QuorateError
from ._node import DELETE, GET, PUT
from ._options import Options

if TYPE_CHECKING:
    from ._aio import AsyncBucket

MAX_TRIES = 5
FIRST_PAUSE = 0.04  # seconds at most; doubles with each try
PRIMARIES, REQUIRED, ALONE, CONTESTED = 3, 4, 9, 10  # fields of Report


async def create(bucket: "AsyncBucket[Any]", whole: Call, stored: bytes) -> None:
    """The caller holds the key's lane, so no later write of this client continues a value that is about to be withdrawn."""
    for tries in range(1, MAX_TRIES + 1):
        began = time.monotonic()
        try:
            answer = await bucket._write(whole.part(PUT), stored, whole.options.get("context", b""))
        except QuorateError as error:
            if tries > 1 and error.reason == "PRECONDITION_FAILED":
                break
            raise
        if await _is_alone(bucket, whole, stored, wire.parse(answer.get(3, b""))):
            return
        await _withdraw_despite_cancellation(bucket, whole, answer[1])
        # The rival may have withdrawn too, and the key would stay free although both were refused.
        # A try that runs into the deadline would turn a clear refusal into an unknown outcome.
        pause, now = random.uniform(0, FIRST_PAUSE * 2 ** (tries - 1)), time.monotonic()
        if tries == MAX_TRIES or now + pause + 2 * (now - began) >= whole.deadline:
            break
        await asyncio.sleep(pause)
    raise _contested(whole, "this client has deleted its own value again", outcome_unknown=False)


async def _is_alone(bucket: "AsyncBucket[Any]", whole: Call, stored: bytes, report: dict[int, Any]) -> bool:
    if CONTESTED in report:
        return False
    if ALONE in report or whole.session.ring.level < 3:
        return True
    # If two writers each reach a majority of the owners and then read one, at least one of them sees the other's value.
    local = whole.options.get("consistency") == "local_quorum"
    read = whole.part(GET)
    read.options, read.strict = Options(consistency="local_quorum" if local else "quorum"), True
    try:
        seen = wire.parse(await read.run(bucket._read_request(read)), 1)
    except QuorateError as error:
        raise _undecided(whole, f"the read to check that has failed: {error}") from error
    values, partial = [wire.parse(sibling).get(1, b"") for sibling in seen[1]], 5 in seen
    if partial or values not in ([], [stored]):
        return False
    owners, majority = report.get(PRIMARIES, 0), wire.parse(seen[3])[REQUIRED]
    if owners < majority:
        raise _undecided(whole, f"{owners} of the {majority} owners that make a majority have acknowledged it")
    if not values:
        raise _undecided(whole, "it was deleted or has expired before the check")
    return True


async def _withdraw_despite_cancellation(bucket: "AsyncBucket[Any]", whole: Call, written: bytes) -> None:
    """A value that is left behind would give the winner a conflict. So a cancellation takes effect when the delete has ended."""
    withdrawal = asyncio.create_task(_withdraw(bucket, whole, written))
    try:
        await asyncio.shield(withdrawal)
    except asyncio.CancelledError:
        await asyncio.gather(withdrawal, return_exceptions=True)
        raise


async def _withdraw(bucket: "AsyncBucket[Any]", whole: Call, written: bytes) -> None:
    """The delete has its own deadline, since the put may have used up the time. It may go to any node: twice does no harm."""
    delete = whole.part(DELETE)
    delete.options = Options(consistency=whole.options["consistency"]) if "consistency" in whole.options else Options()
    delete.deadline = time.monotonic() + whole.options.get("timeout", whole.session.timeout)
    delete.anywhere, delete.redo = True, lambda: False
    try:
        await bucket._write(delete, b"", written)
    except QuorateError as error:
        result = f"this client could not delete its own value, which may stay as a sibling: {error}"
        raise _contested(whole, result, outcome_unknown=True) from error


def _contested(whole: Call, result: str, *, outcome_unknown: bool) -> QuorateError:
    error = QuorateError("PRECONDITION_FAILED", f"the key got another value at the same time; {result}", whole.key_text)
    error.details, error.outcome_unknown = {"condition": "if_absent", "contested": "true"}, outcome_unknown
    return error


def _undecided(whole: Call, why: str) -> QuorateError:
    message = f"the value was stored, but may not be the only one: {why}; read the key to see which values it has"
    error = QuorateError("QUORUM_NOT_MET", message, whole.key_text)
    error.details, error.outcome_unknown = {"condition": "if_absent"}, True
    return error
