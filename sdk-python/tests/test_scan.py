import itertools
import unittest
from datetime import UTC, datetime

from fake_node import PATIENCE_SECONDS, FakeNode

import quorate

KEYS = [bytes([byte]) for byte in range(125, 132)]


class ScanTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(FakeNode())
        self.client = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS))
        self.bucket = self.client.bucket("default", quorate.TEXT)
        for key in KEYS:
            self.node.hold(key, b"value", expiry=86400)

    def test_a_scan_resumes_after_any_entry(self) -> None:
        for count in range(len(KEYS) + 2):
            scan = self.bucket.scan(page_size=3)
            entries = list(itertools.islice(scan, count))
            entries += self.bucket.scan(page_size=2, resume_after=scan.position + "\r\n")
            self.assertEqual(sorted(entry.key_bytes for entry in entries), KEYS)

    def test_a_scan_resumes_within_a_page_of_a_bucket_with_a_separator(self) -> None:
        self.node.separator = b"/"
        keys = [b"%d/%d" % pair for pair in itertools.product(range(3), repeat=2)]
        self.node.siblings.clear()
        for key in keys:
            self.node.hold(key, b"value")
        for count in range(len(keys)):
            scan = self.bucket.scan()
            entries = list(itertools.islice(scan, count))
            entries += self.bucket.scan(resume_after=scan.position)
            self.assertEqual(sorted(entry.key_bytes for entry in entries), keys)

    def test_a_scan_resumes_after_a_key_that_was_deleted(self) -> None:
        scan = self.bucket.scan()
        self.bucket.delete(next(scan).key)
        self.assertEqual(len(list(self.bucket.scan(resume_after=scan.position))), len(KEYS) - 1)

    def test_wrong_positions_are_refused(self) -> None:
        for text in ("", "é", "no position", "aw"):
            self.assertRaisesRegex(ValueError, "not the position", self.bucket.scan, resume_after=text)
        scan = self.bucket.scan()
        next(scan)
        other = self.client.bucket("other", quorate.TEXT).scan(resume_after=scan.position)
        self.assertRaisesRegex(quorate.QuorateError, "bucket with id 1", next, other)

    def test_entries_of_scans_and_watches_have_the_parts_of_their_keys(self) -> None:
        parts = {"a%2F%252F/00000000000000000007": ("a/%2F", 7), "100%/7/x": ("100%", "7/x"), "a/": ("a", ""), "whole": (None, None)}
        self.node.siblings.clear()
        for key in parts:
            self.node.hold(key.encode(), b"value")
        for separator, expected in ((b"", dict.fromkeys(parts, (None, None))), (b"/", parts)):
            self.node.separator = separator
            pages = [list(itertools.islice(self.bucket.watch(existing=existing), 2))[1] for existing in (False, True)]
            for entries in (pages[0].entries, pages[1].entries, self.bucket.scan(), self.bucket.scan(keys_only=True)):
                self.assertEqual({entry.key: (entry.partition_key, entry.sort_key) for entry in entries}, expected)

    def test_the_parts_of_a_key_are_in_its_json(self) -> None:
        entry = quorate.Versioned.of("a%2Fb/c", "v", separator="/")
        self.assertEqual(entry.to_dict(), {"key": "a%2Fb/c", "partitionKey": "a/b", "sortKey": "c", "value": "v"})

    def test_entries_have_their_expiry(self) -> None:
        self.assertEqual(next(self.bucket.scan()).expires_at, datetime(1970, 1, 2, tzinfo=UTC))

    def test_a_key_alone_does_not_look_absent(self) -> None:
        entry = next(self.bucket.scan(keys_only=True))
        for name in ("value", "siblings", "expires_at"):
            self.assertRaisesRegex(quorate.QuorateError, "keys_only", getattr, entry, name)

    def test_a_scan_can_feed_delete_many(self) -> None:
        self.bucket.delete_many(entry.key for entry in self.bucket.scan(keys_only=True))
        self.assertEqual(self.node.siblings, {})
