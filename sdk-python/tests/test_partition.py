import asyncio
import csv
import itertools
import threading
import unittest
from pathlib import Path

from fake_node import PATIENCE_SECONDS, FakeNode
from test_query import page

import quorate
from quorate import _messages as pb
from quorate._keys import key_text
from quorate._partition_keys import PartitionKeys, encode_name, encode_sort_key, split_key

VECTORS = Path(__file__).parents[2] / "integration-tests/sdk-conformance/partition-vectors.csv"


def numbered(*numbers: int) -> list[bytes]:
    return [b"a/%020d" % number for number in numbers]


class FormatTest(unittest.TestCase):
    def test_agrees_with_the_vectors(self) -> None:
        rows = list(csv.DictReader(VECTORS.read_text("utf-8").splitlines()))
        self.assertGreater(len(rows), 40)
        for row in rows:
            keys = PartitionKeys("default", encode_name(bytes.fromhex(row["partition_key"]).decode()), bytes.fromhex(row["separator"]))
            sort_key = int(row["sort_key"]) if row["kind"] == "number" else bytes.fromhex(row["sort_key"]).decode()
            key = bytes.fromhex(row["key"])
            self.assertEqual((keys.prefix + encode_sort_key(sort_key), keys.sort_key(key)), (key, sort_key), row["note"])
            name = bytes.fromhex(row["partition_key"]).decode()
            self.assertEqual(split_key(key, bytes.fromhex(row["separator"])), (name, sort_key), row["note"])
            for reverse, cursor in ((False, row["cursor"]), (True, row["reverse_cursor"])):
                self.assertEqual((keys.cursor(key, reverse), keys.key_in(cursor, reverse)), (cursor, key), row["note"])

    def test_with_every_separator_different_names_have_different_prefixes_that_end_at_their_only_separator(self) -> None:
        for separator in range(256):
            letters = {separator, *b"%~", *b"25", *b"%02X" % separator}
            names = [bytes(name) for length in (1, 2, 3) for name in itertools.product(letters, repeat=length)]
            prefixes = {PartitionKeys("default", name, bytes([separator])).prefix for name in names}
            self.assertEqual(len(prefixes), len(names), separator)
            self.assertEqual({prefix.index(separator) - len(prefix) for prefix in prefixes}, {-1}, separator)
            self.assertEqual({split_key(prefix, bytes([separator]))[0] for prefix in prefixes}, set(map(key_text, names)), separator)

    def test_texts_keep_their_order_and_meet_no_number(self) -> None:
        endings = ["".join(ending) for length in range(4) for ending in itertools.product("\0\1" + "0a", repeat=length)]
        texts = sorted({start + ending for start in ("0" * 19, "0" * 19 + "1") for ending in endings})
        stored = [encode_sort_key(text) for text in texts]
        self.assertEqual(stored, sorted(set(stored)))
        self.assertFalse({encode_sort_key(0), encode_sort_key(1)} & set(stored))


class PartitionTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(FakeNode())
        self.node.separator = b"/"
        self.client = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS))
        self.room = self.client.bucket("default").partition("a")

    def test_what_would_widen_a_delete_is_refused(self) -> None:
        self.assertRaisesRegex(TypeError, "not None", self.room.delete_before, None)
        self.assertRaisesRegex(TypeError, "not True", self.room.delete_before, True)
        self.assertRaisesRegex(TypeError, "not 1.0", self.room.delete_before, 1.0)
        self.assertRaisesRegex(quorate.QuorateError, "is empty", self.room.delete_before, "")
        self.assertRaisesRegex(quorate.QuorateError, "from 0 to", self.room.delete_before, 2**63)
        self.assertRaisesRegex(TypeError, "keep must be a whole number", self.room.trim, None)
        self.assertRaisesRegex(ValueError, "keep must be from 1", self.room.trim, -1)
        self.assertRaisesRegex(TypeError, "unknown option 'end'", self.room.clear, end=5)
        self.assertEqual(self.node.queries, [])

    def test_a_count_adds_up_what_nodes_count_and_what_they_list(self) -> None:
        self.node.pages = [pb.QueryResponse(count=5000, resume_after=b"a/5"), page(resume_after=b"a/6"), page(b"a/7", b"a/8")]
        self.assertEqual(self.room.count(), 5002)
        sent = [(request.after, request.count_only, request.keys_only) for request in self.node.queries]
        self.assertEqual(sent, [(b"", True, True), (b"a/5", True, True), (b"a/6", True, True)])

    def test_an_unknown_option_is_answered_with_the_arguments_of_the_call(self) -> None:
        self.assertRaisesRegex(TypeError, "'after'; count takes prefix, start, end, consistency, r and timeout$", self.room.count, after=1)
        self.assertRaisesRegex(TypeError, "'size'; page takes cursor, .*limit", self.room.page, size=1)
        self.assertRaisesRegex(TypeError, "'until'; query takes prefix, start, end", lambda: list(self.room.query(until=1)))

    def test_a_value_that_is_no_text_is_answered_with_the_codec_for_it(self) -> None:
        self.assertRaisesRegex(quorate.QuorateError, r"takes a str, not dict.*quorate\.JSON", self.room.put, 1, {"text": "hello"})

    def test_a_name_must_be_whole_text(self) -> None:
        bucket = self.client.bucket("default")
        self.assertRaisesRegex(ValueError, "surrogate at index 0", bucket.partition, "\udcc3\udca9")
        self.assertRaisesRegex(TypeError, "must be a string", bucket.partition, None)

    def test_a_text_as_the_bound_deletes_no_number(self) -> None:
        self.node.pages = [page(*numbered(3, 17), b"a/4")]
        self.assertEqual(self.room.delete_before("5"), 1)
        self.assertEqual([write.key for write in self.node.writes], [b"a/4"])

    def test_trim_deletes_below_the_keys_that_it_has_seen_whatever_is_written_since(self) -> None:
        self.node.pages = [page(*numbered(9), resume_after=b"a/0"), page(*numbered(8)), page(*numbered(1))]
        self.assertEqual(self.room.trim(keep=2), 1)
        self.assertEqual((self.node.queries[-1].end, self.node.queries[-1].reverse), (*numbered(8), False))

    def test_trim_deletes_nothing_from_a_short_partition(self) -> None:
        self.node.pages = [page(*numbered(9))]
        self.assertEqual((self.room.trim(keep=2), len(self.node.queries)), (0, 1))

    def test_a_loop_after_one_that_was_left_begins_anew(self) -> None:
        self.node.pages = [page(*numbered(1, 2)), page(*numbered(1, 2))]
        query = self.room.query()
        self.assertEqual(next(iter(query)).sort_key, 1)
        self.assertEqual([entry.sort_key for entry in query], [1, 2])

    def test_a_page_continues_behind_a_key_that_is_no_text(self) -> None:
        self.node.pages = [page(b"a/\xfe", b"a/\xff"), page(b"a/\xff")]
        self.assertIsNone(self.room.page(limit=1, cursor=self.room.page(limit=1).cursor).cursor)
        self.assertEqual(self.node.queries[-1].after, b"a/\xfe")

    def test_a_separator_that_is_new_to_the_client_is_found(self) -> None:
        self.node.separator = b""
        self.assertRaisesRegex(quorate.QuorateError, "WRONG_BUCKET_TYPE", self.room.put, 1, "value")
        self.node.separator = b"a"
        self.assertEqual(self.room.key("b"), b"%61ab")

    def test_a_ring_that_was_on_its_way_hides_no_new_separator(self) -> None:
        made, may_go = threading.Event(), threading.Event()

        def hold() -> None:
            made.set()
            may_go.wait(PATIENCE_SECONDS)

        async def find() -> bytes:
            async with quorate.AsyncClient(self.node.address, timeout=PATIENCE_SECONDS) as client:
                room = client.bucket("default").partition("a")
                await client.bucket("default").get("any")
                self.node.before_ring_is_sent = hold
                earlier = asyncio.gather(room.key("b"), return_exceptions=True)
                await asyncio.to_thread(made.wait, PATIENCE_SECONDS)
                self.node.separator = b"/"
                asyncio.get_running_loop().call_soon(may_go.set)
                key = await room.key("b")
                await earlier
                return key

        self.node.separator = b""
        self.assertEqual(asyncio.run(find()), b"a/b")

    def test_a_page_is_read_in_answers_of_the_page_size(self) -> None:
        self.node.pages = [page(*numbered(1, 2), resume_after=numbered(2)[0]), page(*numbered(3))]
        self.assertEqual([entry.sort_key for entry in self.room.page(limit=5, page_size=2).entries], [1, 2, 3])
        self.assertEqual([query.limit for query in self.node.queries], [2, 2])

    def test_a_put_does_not_overtake_those_that_have_waited_for_the_ring(self) -> None:
        async def write() -> str | None:
            async with quorate.AsyncClient(self.node.address, timeout=PATIENCE_SECONDS) as client:
                bucket = client.bucket("default", quorate.TEXT)

                async def put_once_the_ring_is_known() -> None:
                    await bucket.partition("a").key(1)
                    await bucket.partition("a").put(1, "last")

                await asyncio.gather(put_once_the_ring_is_known(), *(bucket.partition("a").put(1, str(value)) for value in range(20)))
                return await bucket.partition("a").get(1)

        self.assertEqual(asyncio.run(write()), "last")

    def test_only_so_many_calls_wait_for_the_separator_and_their_places_become_free_again(self) -> None:
        async def crowd() -> tuple[list[str], int]:
            async with quorate.AsyncClient(self.node.address, timeout=PATIENCE_SECONDS) as client:
                room, elsewhere = client.bucket("default").partition("a"), client.bucket("missing").partition("b")
                outcomes = await asyncio.gather(*(room.key(1) for _ in range(4096)), elsewhere.key(1), return_exceptions=True)
                outcomes += await asyncio.gather(elsewhere.key(1), return_exceptions=True)
                return [error.reason for error in outcomes if isinstance(error, quorate.QuorateError)], client.counters["queue_full"]

        self.assertEqual(asyncio.run(crowd()), (["OVERLOADED", "BUCKET_NOT_FOUND"], 1))
