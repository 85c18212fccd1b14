"""A change of a value loses nothing that it has not touched, and brings no removed name back."""

import json
import pickle
import re
import unittest
from pathlib import Path
from typing import Any

from test_order import vectors

import quorate
from quorate import _merged as merged
from quorate import _messages as pb
from quorate import _unknown as unknown
from quorate._codecs import decode, encode, tombstone_value
from quorate._results import with_deletes

JSON_VECTORS = Path(__file__).parents[2] / "integration-tests/sdk-conformance/json-vectors.txt"


def from_hex(text: str) -> bytes:
    return bytes.fromhex(re.sub(r"\((\w+)\*(\d+)\)", lambda repeat: repeat[1] * int(repeat[2]), text))


class JsonTest(unittest.TestCase):
    def test_the_shared_vectors(self) -> None:
        rows = [line.split(b" | ") for line in JSON_VECTORS.read_bytes().splitlines()[1:]]
        self.assertGreater(len(rows), 20)
        for rule, encoded, written, *pairs in rows:
            with self.subTest(rule):
                siblings = list(zip(pairs[::2], pairs[1::2], strict=True))
                if written == b"fails":
                    self.assertRaisesRegex(ValueError, "changed array", unknown.restore, encoded, siblings)
                else:
                    self.assertEqual(unknown.restore(encoded, siblings), written)

    def test_an_unknown_member_must_not_undo_a_change(self) -> None:
        def from_either_name(stored: bytes) -> dict[str, Any]:
            members = json.loads(stored)
            return {"city": city} if (city := members.get("city", members.get("town"))) else {}

        codec = quorate.Codec(quorate.JSON.encode, from_either_name)
        self.assertEqual(encode(codec, b"k", {"city": "Rome"}, [b'{"town":"Oslo"}']), b'{"town":"Oslo","city":"Rome"}')
        self.assertRaisesRegex(quorate.QuorateError, "would change the value.*drop_unknown", encode, codec, b"k", {}, [b'{"town":"Oslo"}'])

    def test_a_value_that_the_codec_cannot_read_or_write_can_be_replaced(self) -> None:
        self.assertEqual(encode(quorate.JSON, b"k", {"a": 1}, [b'{"a":']), b'{"a":1}')
        self.assertEqual(encode(quorate.JSON, b"k", {"a": 1, "b": 1.5}, [b'{"a":NaN,"b":1.50}']), b'{"a":1,"b":1.50}')

    def test_a_change_may_complete_a_value_that_the_codec_refuses_to_write(self) -> None:
        def with_city(value: dict[str, str]) -> bytes:
            return quorate.JSON.encode({"city": value["city"]} | {name: value[name] for name in value.keys() & {"street"}})

        codec = quorate.Codec(with_city, json.loads)
        self.assertEqual(encode(codec, b"k", {"city": "Rome"}, [b'{"zip":150}']), b'{"zip":150,"city":"Rome"}')
        self.assertRaisesRegex(quorate.QuorateError, "would change the value", encode, codec, b"k", {"city": "Rome"}, [b'{"street":"A"}'])

    def test_a_byte_order_mark_and_half_a_character_hide_nothing(self) -> None:
        codec = quorate.Codec(quorate.JSON.encode, lambda stored: {"a": json.loads(stored)["a"]})
        self.assertEqual(encode(codec, b"k", {"a": 2}, [b'\xef\xbb\xbf {"a":1,"x":"\\ud800"}']), b'{"x":"\\ud800","a":2}')


class MapTest(unittest.TestCase):
    def test_the_shared_vectors(self) -> None:
        rows = vectors("map-vectors.csv")
        self.assertGreater(len(rows), 10)
        for row in rows:
            with self.subTest(row["rule"]):
                state = merged.join(quorate.MAP.kind, map(from_hex, row["siblings_hex"].split()))
                written = merged.encode(quorate.MAP.kind, state, dict.fromkeys(row["wanted"].split(), "v"), int(row["now_micros"]))
                self.assertEqual((sorted(state.in_doubt), written), (row["in_doubt"].split(), from_hex(row["written_hex"])))

    def test_a_counter_from_before_its_delete_is_a_conflict(self) -> None:
        old, fresh = from_hex("080312080a017710011a0135"), from_hex("080312060a010010e80712080a017710021a0131")
        deleted = tombstone_value(quorate.COUNTER, [old])
        for other in (deleted, fresh, merged.unknown_delete(quorate.COUNTER.kind, 1000, [])):
            self.assertRaisesRegex(quorate.MapConflictError, "delete the key again", decode, quorate.COUNTER, b"k", [old, other])
        self.assertEqual(decode(quorate.COUNTER, b"k", [fresh, deleted]), 1)

    def test_an_unknown_delete_doubts_a_later_stamp_unless_the_map_began_after_it(self) -> None:
        ahead = "080212090a017810d00f1a0176"
        for forgotten, micros, in_doubt in (("", 0, {"x"}), ("18e807", 0, set()), ("18e907", 1, set()), ("18e907", 0, {"x"})):
            value = from_hex(ahead + forgotten)
            state = merged.join(quorate.MAP.kind, [value, merged.unknown_delete(quorate.MAP.kind, 1000, [(micros, value)])])
            self.assertEqual(state.in_doubt, in_doubt)

    def test_a_map_that_began_after_a_delete_doubts_the_older_maps_of_the_next_minute(self) -> None:
        ahead = "080212090a017810d00f1a0176"
        for digits, seconds, in_doubt in ((ahead, 60, {"x"}), (ahead, 61, set()), (ahead + "18e807", 60, set())):
            answer = pb.GetResponse()
            answer.siblings.add(value=from_hex("080218e807"))
            answer.siblings.add(value=from_hex(digits)).update_time.seconds = seconds
            self.assertEqual(merged.join(quorate.MAP.kind, with_deletes(quorate.MAP, answer)).in_doubt, in_doubt)

    def test_a_delete_doubts_no_new_value_that_is_written_over_five_minutes_later(self) -> None:
        def in_doubt(codec: Any, digits: str, seconds: int, tombstone: str = "") -> bool:
            answer = pb.GetResponse()
            answer.siblings.add(value=from_hex(digits)).update_time.seconds = 1 + seconds
            deleted = answer.siblings.add(value=from_hex(tombstone)).update_time if tombstone else answer.tombstones.latest_time
            deleted.seconds = 1
            return bool(merged.join(codec.kind, with_deletes(codec, answer)).in_doubt)

        for seconds, expected in ((300, True), (301, False)):
            self.assertEqual(in_doubt(quorate.COUNTER, "080312080a017710011a0135", seconds), expected)
            self.assertEqual(in_doubt(quorate.COUNTER, "080312080a017710011a0135", seconds, "080312050a01001001"), expected)
            self.assertEqual(in_doubt(quorate.MAP, "0802120a0a01781080897a1a0176", seconds), expected)
            self.assertTrue(in_doubt(quorate.MAP, "080212080a017810011a0176", seconds))

    def test_a_counter_that_is_older_than_its_delete_is_a_conflict_however_late_its_update(self) -> None:
        kind, value, written = quorate.COUNTER.kind, from_hex("080312080a017710011a0135"), 1
        for late in (3600, 7200):
            read = pb.GetResponse()
            read.siblings.add(value=value).update_time.seconds = written
            value, written = merged.encode(kind, merged.join(kind, with_deletes(quorate.COUNTER, read)), {"w": "6"}, 2), late
            self.assertEqual(value, from_hex("0803120c0a010110bffbc2ffffffff0f12080a017710021a0136"))

            answer = pb.GetResponse()
            answer.siblings.add(value=value).update_time.seconds = written
            answer.tombstones.latest_time.seconds = 2
            self.assertEqual(merged.join(kind, with_deletes(quorate.COUNTER, answer)).in_doubt, {"w"})

    def test_a_conflict_can_be_sent_to_another_process(self) -> None:
        with self.assertRaises(quorate.MapConflictError) as caught:
            decode(quorate.MAP, b"k", [from_hex("08021807"), from_hex("080212080a017810011a0176")], b"seen")
        copy = pickle.loads(pickle.dumps(caught.exception))
        self.assertEqual((copy.reason, copy.siblings, copy.context), ("CONFLICT", [{}, {"x": "v"}], b"seen"))
