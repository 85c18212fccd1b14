import re
import typing
import unittest
from datetime import UTC, datetime
from pathlib import Path

import quorate
from quorate import Versioned


class ResultsTest(unittest.TestCase):
    def test_a_test_can_make_results(self) -> None:
        end = datetime(2030, 1, 1, tzinfo=UTC)
        one = Versioned.of("alice", {"city": "Oslo"}, version=7, expires_at=end)
        self.assertEqual((one.key, one.found, one.value, one.version, one.expires_at), ("alice", True, {"city": "Oslo"}, 7, end))
        gone = Versioned.of(b"\xff")
        self.assertEqual((gone.key_bytes, gone.found, gone.value), (b"\xff", False, None))
        several = Versioned.of("key", *range(12))
        self.assertEqual(several.siblings, list(range(12)))
        self.assertRaisesRegex(quorate.QuorateError, "CONFLICT", lambda: several.value)
        self.assertEqual(quorate.WriteResult(version=3).report, quorate.Report())

    def test_the_type_of_reasons_has_those_of_the_manual(self) -> None:
        rows = re.findall(r"^\|(`[A-Z_]+`[^|]*)", (Path(__file__).parents[2] / "docs/errors.md").read_text(), re.MULTILINE)
        self.assertEqual(set(typing.get_args(quorate.Reason)), set(re.findall("[A-Z_]{2,}", " ".join(rows))))
