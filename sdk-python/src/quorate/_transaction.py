"""Reads and changes several keys at one moment, in one request."""

import functools
import secrets
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from google.protobuf.message import Message

from . import _background as background
from . import _messages as pb
from ._actions import Action, Actions, Keys, invalid_action, item_of
from ._call import Call, Target
from ._errors import QuorateError
from ._failed import with_keys
from ._keys import BucketKey, Key, key_bytes, key_text
from ._lease import lose_key
from ._options import check_seconds
from ._partition_keys import SortKey
from ._requests import REQUEST_ID_BYTES
from ._results import Versioned, to_report
from ._sessions import Sessions

MAX_BYTES = (4 << 20) - 128  #: That of a message, less room for the request id and the start time.
VALUES_LEVEL = 12  #: Nodes of a lower level may ignore `keep_ttl` and the conditions on values, and write.
_HEADER_BYTES = 5  #: The most that precedes an action in the request.


@dataclass(frozen=True, slots=True)
class ActionResult:
    """What one action of a committed transaction found and left.

    Attributes:
        existed: Whether the key had a value before.
        version: That of its value afterwards, or 0 if it has none.
        number: The number after an increment, or None for other actions.
    """

    existed: bool
    version: int
    number: int | None = None


class _Builder(Actions):
    """What the transactions of both clients share."""

    def __init__(self, sessions: Sessions) -> None:
        super().__init__()
        self._sessions = sessions

    async def _commit(self, timeout_seconds: float | None, request_id: Key | None) -> list[ActionResult]:
        return await commit(self._sessions, tuple(self._actions), deadline_after(self._sessions, timeout_seconds), request_id)


class Transaction(_Builder):
    """Up to 1,024 actions, each on another key of a linearizable bucket. Nothing is sent before `commit`.

    Example:
        client.transaction().increment(accounts, "ann", -30, at_least=0).increment(accounts, "bob", 30).commit()
    """

    def commit(self, *, timeout: float | None = None, request_id: Key | None = None) -> list[ActionResult]:
        """Applies all actions at one moment, or none, and returns their results in order.

        If conditions fail, it raises PRECONDITION_FAILED, whose `failed` lists them. For five minutes, a commit with the same
        `request_id` and actions returns the first one's outcome, also in another process. Without one, each commit draws a new id,
        which its error has as `request_id`.
        """
        return background.run(self._commit(timeout, request_id))


class AsyncTransaction(_Builder):
    """A `Transaction` whose commit is awaited."""

    async def commit(self, *, timeout: float | None = None, request_id: Key | None = None) -> list[ActionResult]:  # noqa: ASYNC109
        """Applies all actions at one moment, or none. A commit whose task is cancelled may have been applied."""
        return await self._commit(timeout, request_id)


def deadline_after(sessions: Sessions, timeout_seconds: float | None) -> float:
    if timeout_seconds is None:
        return time.monotonic() + sessions.client.timeout
    check_seconds("timeout", timeout_seconds)
    return time.monotonic() + timeout_seconds


async def commit(sessions: Sessions, actions: Sequence[Action], deadline: float, request_id: Key | None = None) -> list[ActionResult]:
    # A drawn id is a text, so that a program can log or store it.
    id_bytes = key_bytes(secrets.token_hex(REQUEST_ID_BYTES) if request_id is None else request_id)
    if not id_bytes:
        raise ValueError("request_id is empty; give one that no other transaction has, or none")
    if not actions:
        return []
    try:
        keys = [await action.item.whole_key(deadline) for action in actions]
        request = pb.TransactWriteRequest(actions=[action.fields for action in actions], request_id=id_bytes)
        for fields, (bucket, key) in zip(request.actions, keys, strict=True):
            fields.bucket, fields.key = bucket, key
        _check_size(request.actions, keys)
        session = sessions.current()
        if any(map(_needs_values_level, request.actions)):
            await session.require_level(VALUES_LEVEL, "keep_ttl, if_value, at_least, at_most and while_held need", deadline)
        leases = {index for index, action in enumerate(actions) if action.checks_lease}
        call: Call[pb.TransactWriteResponse] = Call("transact_write", request, _target(keys, deadline))
        results = (await session.run(call, functools.partial(with_keys, keys=keys, leases=leases))).results
    except QuorateError as error:
        error.request_id = key_text(id_bytes)
        for failed in error.failed:
            if lease := actions[failed.index].lease:
                lose_key(lease)
        raise
    return [ActionResult(each.existed, each.version, each.number if each.HasField("number") else None) for each in results]


async def transact_get(
    sessions: Sessions, pairs: Iterable[tuple[Keys[Any], Key | SortKey]], timeout_seconds: float | None
) -> list[Versioned[Any]]:
    items = [item_of(bucket, key) for bucket, key in pairs]
    deadline = deadline_after(sessions, timeout_seconds)
    if not items:
        return []
    keys = [await item.whole_key(deadline) for item in items]
    request = pb.TransactGetRequest()
    for bucket, key in keys:
        request.items.add(bucket=bucket, key=key)
    _check_size(request.items, keys)
    call: Call[pb.TransactGetResponse] = Call("transact_get", request, _target(keys, deadline))
    responses = (await sessions.current().run(call, functools.partial(with_keys, keys=keys))).responses
    return [
        Versioned(item.codec, key_text(key), seen.siblings, seen.context, seen.partial, to_report(seen.report))
        for item, (_, key), seen in zip(items, keys, responses, strict=True)
    ]


def _target(keys: Sequence[BucketKey], deadline: float) -> Target:
    """Any node coordinates the call, and an owner of its first key saves some messages."""
    return Target(*keys[0], deadline, {})


def _needs_values_level(fields: pb.TransactWriteRequest.Action) -> bool:
    return fields.keep_ttl or fields.HasField("if_value") or fields.HasField("at_least") or fields.HasField("at_most")


def _check_size(parts: Iterable[Message], keys: Sequence[BucketKey]) -> None:
    size = 0
    for index, part in enumerate(parts):
        size += _HEADER_BYTES + part.ByteSize()
        if size > MAX_BYTES:
            raise with_keys(invalid_action(index, f"the transaction has {size} bytes up to here, and may have {MAX_BYTES}"), keys)
