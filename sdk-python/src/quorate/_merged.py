"""The stored form of sets, maps and counters, by the rules in merged_value.proto."""

import time
from collections.abc import Iterable
from typing import NamedTuple

from . import _messages as pb

MAX_REMOVAL_BYTES = 4096
REMOVAL_OVERHEAD_BYTES = 16

type Kind = pb.MergedValue.Kind


class Entry(NamedTuple):
    """The latest change of one name. The fields are ordered so that the greater of two entries wins a merge."""

    stamp: int
    present: bool
    value: str


_NEVER_WRITTEN = Entry(stamp=0, present=False, value="")


def join(kind: Kind, siblings: Iterable[bytes]) -> dict[str, Entry]:
    """Merges stored values name by name."""
    entries: dict[str, Entry] = {}
    for sibling in siblings:
        message = pb.MergedValue.FromString(sibling)
        if message.kind != kind:
            raise ValueError("the value is of another type")
        for stored in message.entries:
            entry = Entry(stored.stamp, stored.HasField("value"), stored.value)
            entries[stored.name] = max(entries.get(stored.name, _NEVER_WRITTEN), entry)
    return entries


def live(entries: dict[str, Entry]) -> dict[str, str]:
    """Returns the values of the names that have not been removed."""
    return {name: entry.value for name, entry in sorted(entries.items()) if entry.present}


def encode(kind: Kind, entries: dict[str, Entry], wanted: dict[str, str]) -> bytes:
    """Returns the stored form of `wanted`, with a new stamp for each name in which it differs from `entries`."""
    for text in (*wanted.keys(), *wanted.values()):
        if not isinstance(text, str):
            raise TypeError(f"sets and maps hold strings, not {type(text).__name__}")

    now_micros = time.time_ns() // 1000
    changed = {name for name, _ in live(entries).items() ^ wanted.items()}
    updated = dict(entries)
    for name in changed:
        stamp = max(now_micros, entries.get(name, _NEVER_WRITTEN).stamp + 1)
        updated[name] = Entry(stamp, name in wanted, wanted.get(name, ""))
    for name in _removals_beyond_limit(updated) - changed:
        del updated[name]

    message = pb.MergedValue(kind=kind)
    for name, entry in sorted(updated.items()):
        message.entries.add(name=name, stamp=entry.stamp, value=entry.value if entry.present else None)
    return message.SerializeToString()


def _removals_beyond_limit(entries: dict[str, Entry]) -> set[str]:
    newest_first = sorted((-entry.stamp, name) for name, entry in entries.items() if not entry.present)
    beyond = set()
    used_bytes = 0
    for _, name in newest_first:
        used_bytes += REMOVAL_OVERHEAD_BYTES + len(name.encode())
        if used_bytes > MAX_REMOVAL_BYTES:
            beyond.add(name)
    return beyond
