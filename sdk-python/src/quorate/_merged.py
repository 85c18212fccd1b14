"""The stored form of sets, maps and counters, by the rules in merged_value.proto."""

import time

from . import _wire as wire

REMOVAL_BYTES = 4096
#: For each name the stamp of its latest change, whether it has a value, and that value. The highest of these wins.
Entries = dict[str, tuple[int, bool, str]]
ABSENT = (0, False, "")


def join(kind: int, siblings: list[bytes]) -> Entries:
    entries: Entries = {}
    for fields in (wire.parse(sibling, 2) for sibling in siblings):
        if fields.get(1) != kind:
            raise ValueError("the value is of another type")
        for entry in map(wire.parse, fields[2]):
            name = entry.get(1, b"").decode()
            entries[name] = max(entries.get(name, ABSENT), (entry.get(2, 0), 3 in entry, entry.get(3, b"").decode()))
    return entries


def live(entries: Entries) -> dict[str, str]:
    return {name: value for name, (_, present, value) in sorted(entries.items()) if present}


def encode(kind: int, entries: Entries, wanted: dict[str, str]) -> bytes:
    """Stamps what differs from the wanted entries, and drops the oldest removals."""
    now, before, room = time.time_ns() // 1000, live(entries), REMOVAL_BYTES
    changes = {name for name, _ in before.items() ^ wanted.items()}
    entries = entries | {name: (max(now, entries.get(name, ABSENT)[0] + 1), name in wanted, wanted.get(name, "")) for name in changes}
    for _, name in sorted((-stamp, name) for name, (stamp, present, _) in entries.items() if not present):
        room -= 16 + len(name.encode())
        if room < 0 and name not in changes:
            del entries[name]
    return wire.number(1, kind) + b"".join(
        wire.data(2, wire.data(1, name.encode()) + wire.number(2, stamp) + (wire.data(3, value.encode()) if present else b""))
        for name, (stamp, present, value) in sorted(entries.items())
    )
