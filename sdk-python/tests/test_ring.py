import csv
import random
import unittest
from pathlib import Path

from quorate import _messages as pb
from quorate._hash import group_of, key_hash, slot, slots
from quorate._ring import Ring


class HashTest(unittest.TestCase):
    def test_agrees_with_the_vectors(self) -> None:
        rows = list(csv.DictReader((Path(__file__).parents[2] / "docs/hash-vectors.csv").read_text("utf-8").splitlines()))
        self.assertGreater(len(rows), 10)
        for row in rows:
            kind, text = row["key"].split(":")
            key = bytes.fromhex(text) if kind == "hex" else bytes(i % 256 for i in range(int(text)))
            seed, bucket_id, separator = bytes.fromhex(row["seed"]), int(row["bucket_id"]), bytes.fromhex(row["separator"])
            found = [slot(seed, bucket_id, group_of(key, separator), log2) for log2 in (10, 16)]
            self.assertEqual(found, [int(row["slot_of_1024"]), int(row["slot_of_65536"])], row["note"])
            self.assertEqual(key_hash(seed, bucket_id, key, separator).hex(), row["hash"], row["note"])

    def test_keys_that_are_hashed_together_have_their_own_slots(self) -> None:
        draws = random.Random(1)
        seed, keys = draws.randbytes(16), [draws.randbytes(length) for length in range(300) for _ in range(3)]
        self.assertEqual(slots(seed, 7, keys, 32), {key: slot(seed, 7, key, 32) for key in keys})

    def test_expecting_keys_changes_no_owners_in_any_bucket(self) -> None:
        topology = pb.Topology(hash_seed=bytes(16), log2_slots=8, row_width=1, owners=range(256))
        topology.nodes.extend(pb.Topology.Node(client_address=str(number)) for number in range(256))
        topology.buckets.add(name="plain", id=1, n=1)
        topology.buckets.add(name="grouped", id=2, n=1, separator=b"/")
        ring, keys = Ring(topology, [], None), [b"a/", b"a/1", b"b/1", b"c"]
        cases = [(bucket, key) for bucket in ("plain", "grouped", "unknown") for key in keys]
        owners = [ring.owners(*case) for case in cases]
        for bucket in ("plain", "grouped", "unknown"):
            ring.expect(bucket, keys[:3])
            self.assertEqual([ring.owners(*case) for case in cases], owners)
