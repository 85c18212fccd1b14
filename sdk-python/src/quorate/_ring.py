import functools
import struct
from collections.abc import Callable

from ._node import Node
from ._wire import parse, read_varint

MASK = (1 << 64) - 1


class Ring:
    """A Topology; before the first one it has only the seeds, and epoch 0."""

    def __init__(self, topology: bytes, seeds: list[str], datacenter: str | None, node_at: Callable[[str], Node]) -> None:
        fields = parse(topology, 5)
        self.cluster_id: bytes = fields.get(1, b"")
        self.epoch, self.log2_slots, self.row_width, self.level = (int(fields.get(field, 0)) for field in (2, 3, 7, 9))
        self.seed: bytes = fields.get(4, b"")
        members = [(node_at(member.get(2, b"").decode()), member.get(4, b"").decode()) for member in map(parse, fields[5])]
        #: All nodes, with 1 for other datacenters and for seeds that are no members.
        self.far = {node: int(datacenter not in (None, place)) for node, place in members}
        for seed in seeds:
            self.far.setdefault(node_at(seed), 1)
        self.table: list[Node] = []
        packed, at = fields.get(6, b""), 0
        while at < len(packed):
            position, at = read_varint(packed, at)
            self.table.append(members[position][0])
        self.buckets = {bucket[1]: (bucket.get(2, 0), bucket[3]) for bucket in map(parse, parse(topology, 8)[8])}

    def owners(self, bucket: bytes, key: bytes) -> list[Node]:
        """Empty for a bucket that this ring does not know yet."""
        if bucket not in self.buckets:
            return []
        bucket_id, replicas = self.buckets[bucket]
        first = slot(self.seed, bucket_id, key, self.log2_slots) * self.row_width
        return self.table[first : first + replicas]


@functools.lru_cache(16384)  # hashing takes as long as the rest of a get
def slot(seed: bytes, bucket_id: int, key: bytes, log2_slots: int) -> int:
    """Takes the first bits of SipHash-2-4-128, so the second half of the hash is not computed."""
    k0, k1 = struct.unpack("<2Q", seed)
    v0, v1, v2, v3 = k0 ^ 0x736F6D6570736575, k1 ^ 0x646F72616E646F6D ^ 0xEE, k0 ^ 0x6C7967656E657261, k1 ^ 0x7465646279746573
    size = 4 + len(key)
    text = bucket_id.to_bytes(4, "big") + key + bytes(7 - size % 8) + bytes((size & 0xFF,))
    # The end of the hash is like two more words of 0, after a change of v2.
    for index, word in enumerate(struct.unpack(f"<{size // 8 + 3}Q", text + bytes(16))):
        v2, v3 = v2 ^ 0xEE if index == size // 8 + 1 else v2, v3 ^ word
        for _ in (1, 2):
            v0, v2 = (v0 + v1) & MASK, (v2 + v3) & MASK
            v1, v3 = (v1 << 13 & MASK | v1 >> 51) ^ v0, (v3 << 16 & MASK | v3 >> 48) ^ v2
            v0, v2 = ((v0 << 32 | v0 >> 32) + v3) & MASK, (v2 + v1) & MASK
            v1, v3, v2 = (v1 << 17 & MASK | v1 >> 47) ^ v2, (v3 << 21 & MASK | v3 >> 43) ^ v0, v2 << 32 & MASK | v2 >> 32
        v0 ^= word
    return int.from_bytes((v0 ^ v1 ^ v2 ^ v3).to_bytes(8, "little"), "big") >> (64 - log2_slots)
