"""Completes the errors of transactions. A node names actions only by their indexes, and the client knows their keys."""

from collections.abc import Collection, Sequence

from ._errors import FailedAction, LeaseLostError, QuorateError
from ._keys import BucketKey, key_text


def with_keys(error: QuorateError, keys: Sequence[BucketKey], leases: Collection[int] = ()) -> QuorateError:
    """Returns an error that names the key of its action, or no key if it has no action. `leases` has the indexes of `while_held`."""
    message, key = error.args[1], None
    if (index := _index(error.details.get("action", ""), keys)) is not None:
        message, key = f"{message.removesuffix('.')}. That action has {describe(*keys[index])}", key_text(keys[index][1])
    failed = _failed_actions(error, keys)
    lost = next((each for each in failed if each.index in leases), None)
    if lost:
        problem = f"the lease {lost.key!r} in bucket {lost.bucket} is no longer held; stop the work that it protects, and take a new lease"
        message = f"{problem}. {message}"
    completed = (LeaseLostError if lost else QuorateError)(error.reason, message)
    vars(completed).update(vars(error), key=key, failed=failed, details=error.details | ({"lease": "lost"} if lost else {}))
    return completed


def describe(bucket: str, key: bytes) -> str:
    return f"the key {key_text(key)!r} in bucket {bucket}"


def _failed_actions(error: QuorateError, keys: Sequence[BucketKey]) -> list[FailedAction]:
    """Reads a list such as "if_version:0,3 at_least:2". Nodes of level 11 send none, and name only one action."""
    if error.reason != "PRECONDITION_FAILED":
        return []
    listed = error.details.get("failed") or f"{error.details.get('condition', '')}:{error.details.get('action', '')}"
    conditions: dict[int, str] = {}
    for group in listed.split():
        condition, _, indexes = group.partition(":")
        conditions |= {index: condition for text in indexes.split(",") if (index := _index(text, keys)) is not None}
    return [FailedAction(index, keys[index][0], key_text(keys[index][1]), conditions[index]) for index in sorted(conditions)]


def _index(text: str, keys: Sequence[BucketKey]) -> int | None:
    return int(text) if text.isdecimal() and int(text) < len(keys) else None
