"""Lets the plain puts, the adds or the removals that wait for one key share a request, so that they do not take a round trip each.

The calls of a group overlap, so any order of them is valid. Of puts, only the last is sent, as if it had replaced the others at once. The
request runs in a task of its own. So each caller keeps its deadline, and can be cancelled without harm to the others.
"""

import asyncio
import copy
import dataclasses
import time
from collections.abc import Sequence
from typing import Literal

from . import _messages as pb
from . import _writes as writes
from ._attempt import Attempt, Operation
from ._call import Target
from ._errors import QuorateError
from ._lanes import Turn
from ._requests import update_set_call
from ._ring import BucketType
from ._session import Session

MAX_GROUP_CALLS = 1024
MAX_GROUP_ITEMS = 500
MAX_GROUP_ITEM_BYTES = 64 << 10
#: This is the nodes' default limit for key and value. A larger put is always sent, since it must not succeed if a node would refuse it.
MAX_SKIPPED_BYTES = 10 << 10

Kind = Literal["put", "add", "remove"]


class _Write(Turn):
    """A call in its lane. Once it belongs to a group, `ready` completes when it has an outcome."""

    __slots__ = ("attempts", "began", "in_request", "kind", "operation", "outcome", "request_attempts", "target", "values")

    def __init__(self, kind: Kind, target: Target, values: Sequence[bytes]) -> None:
        super().__init__(target.bucket_key)
        self.kind = kind
        self.operation: Operation = "put" if kind == "put" else "update_set"
        self.target = target
        self.values = values  #: These are the items of a set, or the one value of a put.
        self.began = time.monotonic()
        self.in_request = False  #: The request under way carries the values.
        self.request_attempts: Sequence[Attempt] = ()
        self.attempts = 0
        self.outcome: pb.PutResponse | pb.DeleteResponse | Exception | None = None

    @property
    def may_have_written(self) -> bool:
        return self.in_request and any(attempt.may_have_written for attempt in self.request_attempts)

    def withdraw(self, error: QuorateError) -> bool:
        """Ends the request if it still waits to be sent, and no caller has more time for it. Returns whether it has done so."""
        last = self.request_attempts[-1] if self.request_attempts else None
        if last is None or last.result is not None or last.deadline > self.target.deadline or self.may_have_written:
            return False
        last.end(copy.copy(error))
        return True

    def settle(self, outcome: writes.WriteResponse | Exception) -> None:
        if not self.ready.done():
            # Each caller adds its own traceback to an error, so they cannot share one.
            self.outcome = copy.copy(outcome) if isinstance(outcome, QuorateError) else outcome
            self.ready.set_result(None)


def may_combine(target: Target, value: bytes) -> bool:
    """Whether a put neither depends on what the key holds, nor is likely to be refused for its size."""
    options = target.options
    return writes.is_plain(options) and not options.get("keep_ttl") and len(target.key) + len(value) <= MAX_SKIPPED_BYTES


async def put(session: Session, target: Target, value: bytes) -> writes.WriteResponse:
    """Makes a put that `may_combine` in its turn."""
    return await _in_turn(session, _Write("put", target, (value,)))


async def change_set(session: Session, target: Target, kind: Literal["add", "remove"], items: Sequence[bytes]) -> None:
    """Adds or removes items in their turn."""
    await _in_turn(session, _Write(kind, target, items))


async def _in_turn(session: Session, write: _Write) -> writes.WriteResponse:
    lanes = session.state.lanes
    holds = lanes.join(write)
    try:
        if not holds:
            await _wait(session, write)
        if write.outcome is None:
            if holds or not _start_group(session, write):
                return await _send(session, write.kind, write.target, write.values)
            await _wait(session, write)
    finally:
        lanes.leave(write)

    outcome = write.outcome
    assert outcome is not None
    if isinstance(outcome, QuorateError):
        session.report(write.operation, write.target, write.began, write.attempts, outcome)
    if isinstance(outcome, Exception):
        raise outcome
    session.report(write.operation, write.target, write.began, write.attempts, None)
    return outcome


async def _wait(session: Session, write: _Write) -> None:
    try:
        async with asyncio.timeout(write.target.deadline - time.monotonic()):
            await write.ready
    except asyncio.CancelledError:
        if write.kind == "put":  # Its request carries no other value, and the group goes on with the put before it.
            write.withdraw(write.target.error("INTERRUPTED", "the call was cancelled"))
        raise
    except TimeoutError:
        if write.outcome is not None:
            return
        if not write.in_request:
            raise session.too_late(write.operation, write.target, write.began) from None
        write.outcome = write.target.error("DEADLINE", "no node has answered in time")
        write.outcome.outcome_unknown = not write.withdraw(write.outcome)
        write.attempts = max(write.attempts, 1)


async def _send(session: Session, kind: Kind, target: Target, values: Sequence[bytes]) -> writes.WriteResponse:
    if kind == "put":
        return await writes.put(session, target, values[0])
    await session.run(update_set_call(target, add=values) if kind == "add" else update_set_call(target, remove=values))
    return pb.PutResponse()  # A change of a set returns nothing to its caller.


def _start_group(session: Session, holder: _Write) -> bool:
    """Hands the lane to a group of the holder and the like writes right behind it. Returns False if there are none."""
    if not (_can_skip_puts if holder.kind == "put" else _is_known_set)(session, holder.target):
        return False
    calls, items, item_bytes = 1, len(holder.values), sum(map(len, holder.values))

    def fits(write: _Write) -> bool:
        nonlocal calls, items, item_bytes
        calls, items, item_bytes = calls + 1, items + len(write.values), item_bytes + sum(map(len, write.values))
        small = write.operation == "put" or (items <= MAX_GROUP_ITEMS and item_bytes <= MAX_GROUP_ITEM_BYTES)
        return write.kind == holder.kind and write.target.options == holder.target.options and small and calls <= MAX_GROUP_CALLS

    merged = session.state.lanes.merge(holder, fits)
    if merged is None:
        return False
    turn, members = merged
    holder.ready = asyncio.get_running_loop().create_future()
    _Group(session, turn, members).start()
    return True


def _is_known_set(session: Session, target: Target) -> bool:
    """In any other bucket the request might be held, and then carry the items of a caller whose time has run out."""
    return session.state.ring.types.get(target.bucket) is BucketType.SET


def _can_skip_puts(session: Session, target: Target) -> bool:
    """A skipped put returns the context of the write before, so there must be one. A linearizable put needs a version of its own."""
    bucket_type = session.state.ring.types.get(target.bucket)
    # A node may check the values of other types, and a put that it would refuse must not succeed.
    return bucket_type in (BucketType.SIBLINGS, BucketType.LATEST) and bool(session.state.contexts.get(target.bucket_key))


class _Group:
    """Holds the lane until all its members have an outcome, or have stopped waiting."""

    def __init__(self, session: Session, turn: Turn, members: list[_Write]) -> None:
        self._session = session
        self._turn = turn
        self._members = members

    def start(self) -> None:
        serve = self._put_last if self._members[0].operation == "put" else self._send_all_items
        task = self._session.tasks.spawn(serve())
        task.add_done_callback(self._end)
        waiting = len(self._members)

        def leave(_: object) -> None:
            nonlocal waiting
            waiting -= 1
            if not waiting:
                task.cancel()

        for member in self._members:
            member.ready.add_done_callback(leave)

    def _waiting(self) -> list[_Write]:
        return [member for member in self._members if not member.ready.done()]

    async def _put_last(self) -> None:
        # The context of the last put would cover its value, which the callers of the skipped puts have not seen.
        context_before = self._session.state.contexts.get(self._members[0].target.bucket_key)
        while waiting := self._waiting():
            *skipped, last = waiting
            outcome = await self._request([last])
            last.settle(outcome)
            if not isinstance(outcome, QuorateError):
                outcome = pb.PutResponse(context=context_before, report=outcome.report)
            elif not outcome.outcome_unknown:
                continue  # The refusal may be due to that value, so the others go on without it.
            for member in skipped:
                member.attempts = last.attempts
                member.settle(outcome)

    async def _send_all_items(self) -> None:
        if not (waiting := self._waiting()):
            return
        outcome = await self._request(waiting)
        if not isinstance(outcome, QuorateError) or outcome.outcome_unknown or outcome.retryable or len(waiting) == 1:
            for member in waiting:
                member.settle(outcome)
            return
        # The refusal may be due to one item, or to their number, so each call gets an answer of its own.
        for member in waiting:
            if not member.ready.done():
                member.settle(await self._request([member]))

    async def _request(self, senders: Sequence[_Write]) -> writes.WriteResponse | QuorateError:
        deadline = max(sender.target.deadline for sender in senders)
        attempts: list[Attempt] = []
        target = dataclasses.replace(senders[0].target, deadline=deadline, shared_attempts=attempts)
        for sender in senders:
            sender.in_request, sender.request_attempts = True, attempts
        outcome: writes.WriteResponse | QuorateError
        try:
            outcome = await _send(self._session, senders[0].kind, target, [value for sender in senders for value in sender.values])
        except QuorateError as error:
            outcome = error
        for sender in senders:
            # A caller whose time has just run out must still learn that its values may have been applied.
            sender.in_request = not isinstance(outcome, QuorateError) or outcome.outcome_unknown
            sender.attempts += len(attempts)
        return outcome

    def _end(self, task: asyncio.Task[None]) -> None:
        """This also runs if the task is cancelled, because no member waits, the client closes or its event loop ends."""
        self._session.state.lanes.leave(self._turn)
        defect = None if task.cancelled() else task.exception()
        for member in self._waiting():
            error = member.target.error("CLIENT_CLOSED", "the client is closed")
            error.outcome_unknown = member.may_have_written
            member.settle(defect if isinstance(defect, Exception) else error)
