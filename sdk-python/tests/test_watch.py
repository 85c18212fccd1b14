import unittest

import quorate
from quorate._watch import hash_range


class WatchTest(unittest.TestCase):
    def setUp(self) -> None:
        self.bucket = self.enterContext(quorate.Client("127.0.0.1:1")).bucket("default")

    def test_a_text_without_the_cursor_of_the_feed_is_refused(self) -> None:
        for text in ("", "é", "no cursor", "Zg", "cwAA", "cwAAAAB4", "cwAAAAJ4", "c_____94", "cHg"):
            self.assertRaisesRegex(ValueError, "not the cursor", self.bucket.watch, cursor=text)

    def test_parts_cover_all_hashes_once(self) -> None:
        ranges = [[int.from_bytes(end) for end in hash_range((index, 7))] for index in range(7)]
        self.assertEqual([first for first, _ in ranges] + [2**128], [0] + [last + 1 for _, last in ranges])

    def test_a_part_outside_its_count_is_refused(self) -> None:
        for part in ((4, 4), (-1, 4), (0, 0), (0.5, 2), 3):
            self.assertRaisesRegex(ValueError, "part must be", self.bucket.watch, part=part)
