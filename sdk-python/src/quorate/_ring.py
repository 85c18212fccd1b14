"""What the client knows about the layout of the cluster."""

import enum
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from . import _messages as pb
from ._hash import group_of, slot, slots


class BucketType(enum.StrEnum):
    SIBLINGS = "siblings"
    LATEST = "latest"
    LINEARIZABLE = "linearizable"
    COUNTER = "counter"
    SET = "set"
    UNKNOWN = "unknown"  #: This stands for every type of a later release.


_TYPES = {
    pb.BUCKET_TYPE_UNSPECIFIED: BucketType.SIBLINGS,
    pb.BUCKET_TYPE_SIBLINGS: BucketType.SIBLINGS,
    pb.BUCKET_TYPE_LATEST: BucketType.LATEST,
    pb.BUCKET_TYPE_LINEARIZABLE: BucketType.LINEARIZABLE,
    pb.BUCKET_TYPE_COUNTER: BucketType.COUNTER,
    pb.BUCKET_TYPE_SET: BucketType.SET,
}


class Placement(NamedTuple):
    bucket_id: int
    replicas: int
    separator: bytes  #: This byte ends the partition key of each key. It is empty if the bucket has none.


class Ring:
    """One topology, which never changes. Until a node has answered, a client has an empty ring with epoch 0 that lists only the seeds."""

    def __init__(self, topology: pb.Topology, seeds: Sequence[str], datacenter: str | None) -> None:
        self.cluster_id = topology.cluster_id
        self.epoch = topology.epoch
        self.level = topology.level
        self.hash_seed = topology.hash_seed
        self.buckets = {bucket.name: Placement(bucket.id, bucket.n, bucket.separator) for bucket in topology.buckets}
        self.types = {bucket.name: _TYPES.get(bucket.type, BucketType.UNKNOWN) for bucket in topology.buckets}
        self.linearizable = {name for name, kind in self.types.items() if kind is BucketType.LINEARIZABLE}

        members = [node.client_address for node in topology.nodes]
        self.members = set(members)
        #: The seeds stay in this list, because behind a forwarded port they are the only addresses that answer.
        self.addresses = list(dict.fromkeys([*members, *seeds]))
        #: These members are in the client's datacenter. If the client names none, all members count as local.
        self.local = {node.client_address for node in topology.nodes if not datacenter or node.datacenter == datacenter}

        self._log2_slots = topology.log2_slots
        self._row_width = topology.row_width
        self._owners = [members[position] for position in topology.owners]
        self._expected: tuple[str, dict[bytes, int]] = ("", {})  # The last call of `expect` has found these slots in this bucket.

    def expect(self, bucket: str, keys: Iterable[bytes]) -> None:
        """Hashes the keys together, because `owners` will soon be asked for each."""
        if placement := self.buckets.get(bucket):
            groups = {group_of(key, placement.separator) for key in keys} if placement.separator else keys
            self._expected = bucket, slots(self.hash_seed, placement.bucket_id, groups, self._log2_slots)

    def has_separator(self, bucket: str) -> bool:
        return bucket in self.buckets and bool(self.buckets[bucket].separator)

    def owners(self, bucket: str, key: bytes) -> list[str]:
        """Returns the addresses of a key's owners in preference order, or none if this ring does not know the bucket."""
        placement = self.buckets.get(bucket)
        if placement is None:
            return []
        group = group_of(key, placement.separator) if placement.separator else key
        expected_in, expected = self._expected
        row = expected.get(group) if expected_in == bucket else None
        if row is None:
            row = slot(self.hash_seed, placement.bucket_id, group, self._log2_slots)
        first = row * self._row_width
        return self._owners[first : first + placement.replicas]
