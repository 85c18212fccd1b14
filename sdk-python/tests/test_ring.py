import csv
import unittest
from pathlib import Path

from quorate._hash import group_of, key_hash, slot


class HashTest(unittest.TestCase):
    def test_agrees_with_the_vectors(self) -> None:
        rows = list(csv.DictReader((Path(__file__).parents[2] / "docs/hash-vectors.csv").read_text("utf-8").splitlines()))
        self.assertGreater(len(rows), 10)
        for row in rows:
            kind, text = row["key"].split(":")
            key = bytes.fromhex(text) if kind == "hex" else bytes(i % 256 for i in range(int(text)))
            seed, bucket_id, separator = bytes.fromhex(row["seed"]), int(row["bucket_id"]), bytes.fromhex(row["separator"])
            slots = [slot(seed, bucket_id, group_of(key, separator), log2) for log2 in (10, 16)]
            self.assertEqual(slots, [int(row["slot_of_1024"]), int(row["slot_of_65536"])], row["note"])
            self.assertEqual(key_hash(seed, bucket_id, key, separator).hex(), row["hash"], row["note"])
