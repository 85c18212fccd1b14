import json
import re
import typing
import unittest
from datetime import UTC, datetime
from pathlib import Path

import quorate
from quorate import Versioned
from quorate import _messages as pb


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

    def test_an_entry_can_be_printed_and_returned_as_json(self) -> None:
        one = Versioned.of("alice", {"city": "Oslo"}, version=2**60, expires_at=datetime(2030, 1, 1, tzinfo=UTC))
        fields = {"key": "alice", "value": {"city": "Oslo"}, "version": str(2**60), "expiresAt": "2030-01-01T00:00:00.000Z"}
        self.assertEqual(json.loads(json.dumps(one.to_dict())), fields)
        self.assertIn("'key': 'alice', 'value': {'city': 'Oslo'}", repr(one))
        self.assertEqual(Versioned.of("bob", b"\xff", b"a").to_dict(), {"key": "bob", "siblings": ["/w==", "YQ=="]})
        self.assertEqual(Versioned.of("gone").to_dict(), {"key": "gone"})

    def test_an_entry_that_cannot_be_decoded_can_still_be_printed(self) -> None:
        broken = Versioned(quorate.INTEGER, "views", [pb.Sibling(value=b"1_000")], b"", partial=False)
        self.assertRegex(repr(broken), "views.*CODEC_FAILED")
        self.assertRaisesRegex(quorate.QuorateError, "no decimal number", broken.to_dict)

    def test_a_failed_codec_is_named_and_the_key_is_not(self) -> None:
        broken = Versioned(quorate.json_codec(quorate.latest), "secret", [pb.Sibling(value=b"hello")], b"", partial=False)
        with self.assertRaisesRegex(quorate.QuorateError, "the codec JSON cannot read.*attribute 'key'") as raised:
            broken.to_dict()
        self.assertEqual(raised.exception.key, "secret")
        self.assertNotIn("secret", str(raised.exception))

    def test_integers_are_decimal_digits_of_64_bits(self) -> None:
        self.assertEqual((quorate.INTEGER.encode(-(2**63)), quorate.INTEGER.decode(b"-17")), (b"-9223372036854775808", -17))
        self.assertRaises(ValueError, quorate.INTEGER.encode, 2**63)
        self.assertRaises(TypeError, quorate.INTEGER.encode, 1.5)

    def test_the_type_of_reasons_has_those_of_the_manual(self) -> None:
        rows = re.findall(r"^\|(`[A-Z_]+`[^|]*)", (Path(__file__).parents[2] / "docs/reference/errors.md").read_text(), re.MULTILINE)
        self.assertEqual(set(typing.get_args(quorate.Reason)), set(re.findall("[A-Z_]{2,}", " ".join(rows))))
