"""The stored form of sets, maps and counters, by the rules in merged_value.proto."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import NamedTuple

from google.protobuf.message import DecodeError

from . import _messages as pb

MAX_REMOVAL_BYTES = 4096
REMOVAL_OVERHEAD_BYTES = 16
MIN_REMOVAL_LIFE_MICROS = 120_000_000
MAX_CONCURRENT_DELAY_MICROS = 300_000_000  # Half of the ten minutes for which all owners keep a tombstone.
MAX_UPDATE_DELAY_MICROS = 60_000_000  # Half of the least life of a removal, so that forgetting one puts no concurrent update in doubt.
GENERATION = "\0"  # No writer has this name. The stamp of its removal is the generation of a counter.
BIRTH = "\1"  # Nor this one. The stamp of its removal is MAX_STAMP less the time of a counter's first write, so a merge keeps the earliest.
MAX_STAMP = 2**53 - 1

type Kind = pb.MergedValue.Kind


class Entry(NamedTuple):
    """The latest change of one name. The fields are ordered so that the greater of two entries wins a merge."""

    stamp: int
    present: bool
    value: str


class State(NamedTuple):
    """The merge of some siblings."""

    entries: dict[str, Entry]
    forgotten_stamp: int
    in_doubt: set[str]  #: These names have a value, but a sibling may have removed or deleted them without a record.


_NEVER_WRITTEN = Entry(stamp=0, present=False, value="")


def join(kind: Kind, siblings: Iterable[bytes]) -> State:
    """Merges stored values name by name."""
    messages = [pb.MergedValue.FromString(sibling) for sibling in siblings]
    entries: dict[str, Entry] = {}
    for message in messages:
        if message.kind != kind:
            raise ValueError("the value is of another type")
        for stored in message.entries:
            entry = Entry(stored.stamp, stored.HasField("value"), stored.value)
            entries[stored.name] = max(entries.get(stored.name, _NEVER_WRITTEN), entry)
    in_doubt: set[str] = set()
    for message in messages:
        if len(messages) > 1 and message.forgotten_stamp:
            lacking = entries.keys() - {stored.name for stored in message.entries}
            in_doubt |= {name for name in lacking if entries[name].present and entries[name].stamp < message.forgotten_stamp}
        if kind == pb.MergedValue.KIND_COUNTER and _generation(entries) > _stored_generation(message):
            in_doubt |= {stored.name for stored in message.entries if stored.HasField("value")}
    return State(entries, max((message.forgotten_stamp for message in messages), default=0), in_doubt)


def live(state: State) -> dict[str, str]:
    """Returns the values of the names that have not been removed."""
    return {name: entry.value for name, entry in sorted(state.entries.items()) if entry.present}


def encode(kind: Kind, state: State, wanted: dict[str, str], now_micros: int) -> bytes:
    """Returns the stored form of `wanted`, with a new stamp for each name that differs from `state` or is in doubt."""
    for text in (*wanted.keys(), *wanted.values()):
        if not isinstance(text, str):
            raise TypeError(f"sets and maps hold strings, not {type(text).__name__}")

    updated = dict(state.entries)
    for name in {name for name, _ in live(state).items() ^ wanted.items()} | state.in_doubt:
        stamp = max(now_micros, updated.get(name, _NEVER_WRITTEN).stamp + 1, state.forgotten_stamp + 1)
        updated[name] = Entry(stamp, name in wanted, wanted.get(name, ""))
    forgotten = [updated.pop(name).stamp for name in _removals_to_forget(updated, now_micros)]
    return _serialize(kind, updated, max([state.forgotten_stamp, *forgotten]))


def tombstone_value(kind: Kind, state: State) -> bytes:
    """Returns what a delete leaves. The stamps rise by one and no more, so that each change wins which the delete has not seen."""
    if kind == pb.MergedValue.KIND_COUNTER:
        return _empty_counter(_generation(state.entries) + 1)
    removals = {name: Entry(entry.stamp + 1, present=False, value="") for name, entry in state.entries.items() if entry.present}
    return _serialize(kind, state.entries | removals, state.forgotten_stamp)


def with_deletes(kind: Kind, siblings: Sequence[pb.Sibling], tombstones: pb.Tombstones) -> list[bytes]:
    """Returns what the merge of an answer takes.

    It adds the delete of which the answer has only the time, and the birth of a counter. It leaves out deletes from long before that.
    """
    written = []
    births = []
    for sibling in siblings:
        micros = _micros(sibling.update_time.seconds, sibling.update_time.nanos)
        value, birth = _with_birth(sibling.value, micros) if kind == pb.MergedValue.KIND_COUNTER else (sibling.value, None)
        written.append((micros, value))
        if birth is not None:
            births.append(birth)
    cutoff = min(births, default=0) - MAX_CONCURRENT_DELAY_MICROS
    values = [value for micros, value in written if micros >= cutoff]
    if kind != pb.MergedValue.KIND_COUNTER and len(values) > 1:
        values = [_with_former_delete(kind, value, written) for value in values]
    deleted = _micros(tombstones.latest_time.seconds, tombstones.latest_time.nanos)
    if tombstones.HasField("latest_time") and deleted >= cutoff:
        concurrent = [(micros, value) for micros, value in written if micros - deleted <= MAX_CONCURRENT_DELAY_MICROS]
        values.append(unknown_delete(kind, deleted, concurrent))
    return values


def _micros(seconds: int, nanos: int) -> int:
    return seconds * 1_000_000 + nanos // 1000


def _with_former_delete(kind: Kind, sibling: bytes, written: Iterable[tuple[int, bytes]]) -> bytes:
    """Raises the forgotten stamp. That of a map that was created again is the time of a delete, which may have removed later stamps."""
    try:
        deleted = join(kind, [sibling]).forgotten_stamp
    except DecodeError, ValueError:
        return sibling  # The merge of all siblings reports it.
    concurrent = [(micros, value) for micros, value in written if micros - deleted <= MAX_UPDATE_DELAY_MICROS]
    return sibling + unknown_delete(kind, deleted, concurrent)  # Protobuf merges messages that follow each other.


def _with_birth(counter: bytes, written_micros: int) -> tuple[bytes, int | None]:
    """Returns the sibling with its birth, and that time. One without sums has none."""
    try:
        state = join(pb.MergedValue.KIND_COUNTER, [counter])
    except DecodeError, ValueError:
        return counter, written_micros  # The merge of all siblings reports it.
    if not live(state):
        return counter, None
    birth = max(state.entries.get(BIRTH, _NEVER_WRITTEN), Entry(MAX_STAMP - written_micros, present=False, value=""))
    return _serialize(pb.MergedValue.KIND_COUNTER, state.entries | {BIRTH: birth}, state.forgotten_stamp), MAX_STAMP - birth.stamp


def unknown_delete(kind: Kind, micros: int, written: Iterable[tuple[int, bytes]]) -> bytes:
    """Returns the stored value that stands for a delete of which the answer has only the time.

    It may have removed any name of the siblings that did not begin after it, even one from a clock that is ahead.
    """
    if kind == pb.MergedValue.KIND_COUNTER:
        return _empty_counter(micros)
    stamps = [micros]
    for written_micros, sibling in written:
        with suppress(DecodeError, ValueError):  # The merge of all siblings reports one that is unreadable.
            state = join(kind, [sibling])
            # A forgotten stamp beyond the sibling's own time is from a clock that is ahead, and may be older than the delete.
            # The time of a delete is rounded up to a millisecond, and that of a write down.
            if not micros <= state.forgotten_stamp <= max(micros, written_micros + 1000):
                stamps += (entry.stamp + 1 for entry in state.entries.values() if entry.present)
    return _serialize(kind, {}, max(stamps))


def _generation(entries: dict[str, Entry]) -> int:
    return entries.get(GENERATION, _NEVER_WRITTEN).stamp


def _stored_generation(counter: pb.MergedValue) -> int:
    return max((entry.stamp for entry in counter.entries if entry.name == GENERATION), default=0)


def _empty_counter(generation: int) -> bytes:
    return _serialize(pb.MergedValue.KIND_COUNTER, {GENERATION: Entry(generation, present=False, value="")}, 0)


def _serialize(kind: Kind, entries: dict[str, Entry], forgotten_stamp: int) -> bytes:
    message = pb.MergedValue(kind=kind, forgotten_stamp=forgotten_stamp)
    for name, entry in sorted(entries.items()):
        message.entries.add(name=name, stamp=entry.stamp, value=entry.value if entry.present else None)
    return message.SerializeToString()


def _removals_to_forget(entries: dict[str, Entry], now_micros: int) -> list[str]:
    newest_first = sorted((-entry.stamp, name) for name, entry in entries.items() if not entry.present)
    beyond = []
    used_bytes = 0
    for _, name in newest_first:
        used_bytes += REMOVAL_OVERHEAD_BYTES + len(name.encode())
        if used_bytes > MAX_REMOVAL_BYTES and entries[name].stamp <= now_micros - MIN_REMOVAL_LIFE_MICROS:
            beyond.append(name)
    return beyond
