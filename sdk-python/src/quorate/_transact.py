"""Runs a program's function as a transaction, and again for as long as other writers change what it has read."""

import asyncio
import inspect
import random
import time
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Unpack

from . import _background as background
from ._actions import Bounds, Keys
from ._errors import FailedAction, LeaseLostError, ManyKeysError, QuorateError, refused
from ._keys import Key
from ._lease import AsyncLease, Lease
from ._options import refuse_awaitable
from ._partition_keys import SortKey
from ._sessions import Sessions
from ._table import Table
from ._transaction import commit, deadline_after

PAUSE_FACTORS = (4, 16, 64)  #: A pause is random, up to this multiple of the round before it. The last factor stays.
MAX_PAUSE_SHARE = 0.25  #: Of the time that is left.
MIN_ROUNDS_LEFT = 3  #: A round that runs into the deadline would turn a clear refusal into an unknown outcome.


class _Changes:
    """What the functions of both clients share. `bucket` may also be a partition, and `key` is then a sort key."""

    def __init__(self, table: Table) -> None:
        self._table = table

    def put[T](self, bucket: Keys[T], key: Key | SortKey, value: T, *, ttl: float | None = None, keep_ttl: bool | None = None) -> None:
        """Stores a value at the commit. A key that the function has read keeps its expiry, unless you give `ttl` or `keep_ttl`.

        Its JSON also keeps what the codec does not know, as in an update.
        """
        self._table.put(bucket, key, value, ttl=ttl, keep_ttl=keep_ttl)

    def delete(self, bucket: Keys[Any], key: Key | SortKey) -> None:
        """Removes a value at the commit. Like a put, it replaces the function's earlier change of the key."""
        self._table.delete(bucket, key)

    def increment(self, bucket: Keys[Any], key: Key | SortKey, by: int = 1, *, ttl: float | None = None, **bounds: Unpack[Bounds]) -> None:
        """Adds to a number without reading it, so other writers of the key cause no repetition.

        If the new number is below `at_least` or above `at_most`, `transact` raises PRECONDITION_FAILED. Increments of one key add up,
        and their bounds apply to the sum. No get of the key may follow, and no put or delete may precede.
        """
        if unknown := bounds.keys() - Bounds.__optional_keys__:
            raise TypeError(f"unknown options {sorted(unknown)}; there are ttl, at_least and at_most; for other conditions, get the key")
        self._table.increment(bucket, key, by, ttl=ttl, **bounds)

    def while_held(self, lease: Lease | AsyncLease) -> None:
        """Commits only if the lease's key still has this holder. If it has not, `transact` raises LeaseLostError."""
        self._table.while_held(lease)


class Tx(_Changes):
    """What `Client.transact` passes to its function. It is valid until the function ends.

    A read that fails also fails the call, even if the function catches the error, unless a later get has read that key.
    """

    def get[T](self, bucket: Keys[T], key: Key | SortKey) -> T | None:
        """Returns the value, or None if the key is absent. Later gets return the same, or what the function has put or deleted."""
        return background.run(self._table.get(bucket, key))


class AsyncTx(_Changes):
    """A `Tx` whose gets must all be awaited, also several at once. Its other calls send nothing, and are not awaited."""

    def get[T](self, bucket: Keys[T], key: Key | SortKey) -> Coroutine[Any, Any, T | None]:
        """Returns the value, or None if the key is absent. Later gets return the same, or what the function has put or deleted."""
        return self._table.get(bucket, key)


class _Rounds:
    """Decides how each run of the function ends. The two loops below only call the function, each in its own manner."""

    def __init__(self, sessions: Sessions, timeout_seconds: float | None) -> None:
        self._sessions = sessions
        self._deadline = deadline_after(sessions, timeout_seconds)
        self._conflicts = 0

    def __enter__(self) -> Table:
        self._began = time.monotonic()
        self._table = Table(self._sessions, self._deadline)
        return self._table

    def __exit__(self, *_: object) -> None:
        self._table.end()

    async def stands(self, raised: Exception | None = None) -> bool:
        """Commits, and returns whether the function's result or exception is final. If it is not, the next round is due."""
        if isinstance(raised, QuorateError | ManyKeysError):
            return True
        # Reads of different moments may have caused the exception, so they are checked all the same.
        actions = await self._table.to_commit(with_changes=raised is None)
        if actions and time.monotonic() >= self._deadline:
            raise QuorateError("DEADLINE", "the function of the transaction took all the time; nothing was written; allow more time")
        try:
            await commit(self._sessions, actions, self._deadline)
        except QuorateError as error:
            changed = next((each for each in error.failed if each.condition in ("if_version", "if_absent")), None)
            if changed is None or isinstance(error, LeaseLostError) or not refused(error, "PRECONDITION_FAILED"):
                raise
            await asyncio.sleep(self._pause_seconds(error, changed))
            return False
        return True

    def _pause_seconds(self, refusal: QuorateError, changed: FailedAction) -> float:
        now = time.monotonic()
        round_seconds, seconds_left = now - self._began, self._deadline - now
        factor = PAUSE_FACTORS[min(self._conflicts, len(PAUSE_FACTORS) - 1)]
        self._conflicts += 1
        if seconds_left < MIN_ROUNDS_LEFT * round_seconds:
            self._sessions.client.counters["transact_timeouts"] += 1
            problem = f"other writers changed what the function had read in each of its {self._conflicts} runs"
            place = f"last the key {changed.key!r} in bucket {changed.bucket}"
            advice = "allow more time, or change a busy number with a bounded increment"
            busy = QuorateError("OVERLOADED", f"{problem}, {place}; nothing was written; {advice}", changed.key)
            busy.request_id = refusal.request_id
            raise busy
        self._sessions.client.counters["transact_repeats"] += 1
        return random.random() * min(factor * round_seconds, MAX_PAUSE_SHARE * seconds_left)


async def transact[Result](sessions: Sessions, function: Callable[[AsyncTx], Awaitable[Result]], timeout_seconds: float | None) -> Result:
    rounds = _Rounds(sessions, timeout_seconds)
    while True:
        try:
            with rounds as table:
                running = function(AsyncTx(table))
                if not inspect.isawaitable(running):
                    break
                result = await running
        except Exception as raised:
            if await rounds.stands(raised):
                raise
        else:
            if await rounds.stands():
                return result
    raise TypeError("the function of AsyncClient.transact must be async; nothing was written")


def transact_blocking[Result](sessions: Sessions, function: Callable[[Tx], Result], timeout_seconds: float | None) -> Result:
    """The function runs in the caller's thread, so it may block and call the client."""
    rounds = _Rounds(sessions, timeout_seconds)
    while True:
        try:
            with rounds as table:
                result = function(Tx(table))
        except Exception as raised:
            if background.run(rounds.stands(raised)):
                raise
        else:
            refuse_awaitable(result, "the function of Client.transact must not be async; nothing was written; use AsyncClient")
            if background.run(rounds.stands()):
                return result
