"""Keeps what one run of a transaction's function has read, and what it will write."""

import asyncio
from collections.abc import Coroutine
from dataclasses import dataclass, replace
from typing import Any, Self

from . import _messages as pb
from ._actions import Action, Actions, Item, Keys, item_of, new_fields
from ._call import Target
from ._codecs import Codec, decode, keep_unknown
from ._errors import QuorateError
from ._expiry import keep_expiry
from ._failed import describe
from ._keys import BucketKey, Key, key_text
from ._partition_keys import SortKey
from ._requests import get_call
from ._sessions import Sessions
from ._transaction import VALUES_LEVEL
from ._types import TRANSACTION, read_for


@dataclass(slots=True)
class _Entry:
    item: Item[Any]  #: It has the whole key.
    read: pb.GetResponse | None = None
    failure: QuorateError | None = None  #: That of the last read. It counts only while there is no `read`.
    action: Action | None = None  #: This is the change, or the check of a lease.

    def add(self, later: Action) -> None:
        earlier = self.action
        if later.checks_lease or (earlier and earlier.checks_lease):
            if self.read is not None or (earlier and earlier.fields != later.fields):
                raise self._lease_in_use()
        elif earlier and later.fields.HasField("increment"):
            if not earlier.fields.HasField("increment"):
                raise self._invalid("increments {} after a put or a delete", "put the new number")
            later = replace(later, fields=self._sum(earlier.fields, later.fields))
        elif self.read is not None and later.fields.HasField("put") and isinstance(later.item.codec, Codec):
            fields = new_fields()
            fields.CopyFrom(later.fields)
            fields.put = keep_unknown(later.item.codec, self.item.key, fields.put, self.stored())
            later = replace(later, fields=fields)
        self.action = later

    def stored(self) -> list[bytes]:
        """Returns what the key holds for the function, after a read or a change."""
        if self.action:
            return [self.action.fields.put] if self.action.fields.HasField("put") else []
        return [sibling.value for sibling in self.read.siblings] if self.read else []

    def check_readable(self) -> None:
        if self.action and self.action.checks_lease:
            raise self._lease_in_use()
        if self.action and self.action.fields.HasField("increment"):
            raise self._invalid("gets {} after an increment", "get it first, or bound the increment with at_least or at_most")

    def to_action(self, level: int, *, with_change: bool) -> Action | None:
        action = self.action if self.action and (with_change or self.action.checks_lease) else None
        if self.read is None:
            if self.failure:  # A change would be committed without the version that the function has asked for.
                raise self.failure
            return action and replace(action, item=self.item)
        siblings = self.read.siblings
        fields = new_fields(if_version=siblings[0].version if siblings else 0)
        if action:
            fields.MergeFrom(action.fields)
            fields.keep_ttl |= fields.HasField("put") and not action.names_expiry
        if fields.keep_ttl and level < VALUES_LEVEL:
            # The condition ties the put to the value that was read, so that value's expiry is the one to keep.
            fields.keep_ttl = False
            if siblings:
                keep_expiry(fields.kept_expiry, siblings)
        return Action(self.item, fields)

    def _sum(self, first: pb.TransactWriteRequest.Action, second: pb.TransactWriteRequest.Action) -> pb.TransactWriteRequest.Action:
        """All bounds apply to the sum. The first TTL counts, since that increment would have created the key."""
        total = first.increment + second.increment
        if not -(2**63) <= total < 2**63:
            raise self._invalid(f"adds {total} in all to {{}}", "the sum must fit into 64 bits with a sign")
        both = first, second
        return new_fields(
            increment=total,
            at_least=max((each.at_least for each in both if each.HasField("at_least")), default=None),
            at_most=min((each.at_most for each in both if each.HasField("at_most")), default=None),
            expire_after=next((each.expire_after for each in both if each.HasField("expire_after")), None),
        )

    def _lease_in_use(self) -> QuorateError:
        return self._invalid("has another call for {} beside while_held", "leave the key of a lease to its holder")

    def _invalid(self, deed: str, advice: str) -> QuorateError:
        problem = f"the function {deed.format(describe(self.item.bucket, self.item.key))}"
        return QuorateError("REQUEST_INVALID", f"{problem}; nothing was written; {advice}", key_text(self.item.key))


def _failure_of_get(error: QuorateError | asyncio.CancelledError) -> QuorateError:
    if isinstance(error, QuorateError):
        return error
    return QuorateError("REQUEST_INVALID", "a get of the function was cancelled; nothing was written; let each get end, or repeat it")


class Table(Actions):
    """One entry for each key. A change joins its entry at the next get or at the end, since only those can wait for a whole key."""

    def __init__(self, sessions: Sessions, deadline: float) -> None:
        super().__init__()
        self._ended = False
        self._sessions = sessions
        self._deadline = deadline
        self._entries: dict[BucketKey, _Entry] = {}
        self._entered = 0  # So many actions have joined their entries.
        self._gets: set[object] = set()  # It has a token for each get that is under way, since threads may share a set, and not a number.
        self._gets_at_end = 0
        self._keyless: QuorateError | None = None  # This is the failure of a get that has not come as far as its entry.

    def get[T](self, bucket: Keys[T], key: Key | SortKey) -> Coroutine[Any, Any, T | None]:
        """The get is under way from this call on, also if its task has not begun when the function returns."""
        token = object()
        self._gets.add(token)

        async def counted() -> T | None:
            try:
                return await self._get(bucket, key)
            finally:
                self._gets.remove(token)

        return counted()

    def end(self) -> None:
        self._ended = True
        self._gets_at_end = len(self._gets)

    async def _get[T](self, bucket: Keys[T], key: Key | SortKey) -> T | None:
        self._check_open()
        item = item_of(bucket, key)
        try:
            await self._enter_actions()
            entry = await self._entry(item)
        except (QuorateError, asyncio.CancelledError) as error:
            self._keyless = self._keyless or _failure_of_get(error)
            raise
        entry.check_readable()
        stored = entry.stored() if entry.action else [sibling.value for sibling in (await self._first_read(entry)).siblings]
        # Each get decodes anew, so a function that changes a value in place does not change what later gets return.
        return decode(item.codec, entry.item.key, stored) if stored else None

    async def to_commit(self, *, with_changes: bool) -> list[Action]:
        """Returns one action for each key, or none if all that is left is a single read, which is of one moment by itself."""
        if with_changes and self._gets_at_end:
            problem = f"the function has returned while {self._gets_at_end} of its gets were under way"
            raise QuorateError("REQUEST_INVALID", f"{problem}; nothing was written; let it wait for them")
        if self._keyless:
            raise self._keyless
        await self._enter_actions()
        level = self._sessions.current().state.ring.level
        actions = [action for entry in self._entries.values() if (action := entry.to_action(level, with_change=with_changes))]
        if len(actions) == 1 and not actions[0].checks_lease and actions[0].fields.WhichOneof("change") is None:
            return []
        return actions

    def _add(self, action: Action) -> Self:
        self._check_open()
        return super()._add(action)

    def _check_open(self) -> None:
        if self._ended:
            raise QuorateError(
                "REQUEST_INVALID", "the function that got this tx has ended; this call does nothing; make it in the function"
            )

    async def _enter_actions(self) -> None:
        """An action that cannot join stays first in line, so the commit fails too if the function has caught the error."""
        while (index := self._entered) < len(self._actions):
            entry = await self._entry(self._actions[index].item)
            if index == self._entered:  # A concurrent get may have been faster.
                entry.add(self._actions[index])
                self._entered += 1

    async def _entry(self, item: Item[Any]) -> _Entry:
        bucket, key = await item.whole_key(self._deadline)
        return self._entries.setdefault((bucket, key), _Entry(Item(bucket, item.codec, key)))

    async def _first_read(self, entry: _Entry) -> pb.GetResponse:
        if entry.read is None:
            target = Target(entry.item.bucket, entry.item.key, self._deadline, {})
            try:
                seen, _ = await read_for(TRANSACTION, self._sessions.current(), get_call(target))
            except (QuorateError, asyncio.CancelledError) as error:
                entry.failure = _failure_of_get(error)
                raise
            if entry.action and entry.action.checks_lease:
                entry.check_readable()
            if entry.read is None:  # A concurrent get may have been faster.
                entry.read = seen
        return entry.read
