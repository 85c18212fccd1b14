import csv
import unittest
from pathlib import Path

from quorate._order import Owner, key_draw, order


def vectors(name: str) -> list[dict[str, str]]:
    return list(csv.DictReader((Path(__file__).parents[2] / "integration-tests/sdk-conformance" / name).read_text("utf-8").splitlines()))


def numbers(text: str) -> list[int]:
    return [int(number) for number in text.split()]


class OrderTest(unittest.TestCase):
    def test_the_order_agrees_with_the_vectors(self) -> None:
        rows = vectors("order-vectors.csv")
        self.assertGreater(len(rows), 100)
        for row in rows:
            columns = zip(*(numbers(row[name]) for name in ("lags_ms", "shares", "tries", "far")), strict=True)
            owners = [Owner(lag, share, tries, bool(far)) for lag, share, tries, far in columns]
            self.assertEqual(order(owners, int(row["draw"]), linearizable=row["linearizable"] == "1"), numbers(row["order"]), row)

    def test_the_draw_agrees_with_the_vectors(self) -> None:
        rows = vectors("draw-vectors.csv")
        self.assertGreater(len(rows), 5)
        for row in rows:
            self.assertEqual(key_draw(bytes.fromhex(row["key_hex"])), int(row["draw"]), row)
