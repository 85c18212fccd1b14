"""Says when values expire."""

from collections.abc import Sequence

from . import _messages as pb


def duration(seconds: float) -> pb.Duration:
    """Rounds to milliseconds, but never to zero."""
    whole, millis = divmod(max(1, round(1000 * seconds)), 1000)
    return pb.Duration(seconds=whole, nanos=millis * 1_000_000)


def latest_expiry(siblings: Sequence[pb.Sibling]) -> pb.Timestamp | None:
    """Returns when the last sibling expires, or None if there is none or one never does."""
    if not siblings or not all(sibling.HasField("expire_time") for sibling in siblings):
        return None
    return max((sibling.expire_time for sibling in siblings), key=_epoch_seconds)


def keep_expiry(kept: pb.KeptExpiry, replaced: Sequence[pb.Sibling]) -> None:
    """Makes a put take over the expiry of the values that it replaces."""
    kept.SetInParent()
    expiry = latest_expiry(replaced)
    if expiry is not None:
        kept.expire_time.CopyFrom(expiry)


def _epoch_seconds(timestamp: pb.Timestamp) -> float:
    return timestamp.seconds + timestamp.nanos / 1e9
