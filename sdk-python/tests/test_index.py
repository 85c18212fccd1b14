import json
import math
import unittest
from decimal import Decimal

from fake_node import PATIENCE_SECONDS, FakeNode, NodeTestCase

import quorate
from quorate import _messages as pb


def page(*keys: bytes, token: bytes = b"") -> pb.QueryIndexResponse:
    response = pb.QueryIndexResponse(next_page_token=token)
    for key in keys:
        response.entries.add(key=key, siblings=[pb.Sibling(value=b'{"age": 1.10}', version=7)], context=b"listed")
    return response


class IndexTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(FakeNode())
        self.node.level = 12
        self.heard: list[quorate.CallEvent] = []
        client = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS, listener=self.heard.append))
        self.index = client.bucket("default", quorate.json_codec()).index("by-city")

    def test_operands_are_sent_with_all_their_digits(self) -> None:
        self.node.pages = [page()]
        self.index.page("Tromsø", b"\xff", True, 10**5000, Decimal("0.10000000000000000000001"), 0.1, start=0, end="")
        sent = self.node.queries[0]
        self.assertEqual(sent.equal, ["Tromsø".encode(), b"\xff", b"true", b"1" + b"0" * 5000, b"0.10000000000000000000001", b"0.1"])
        self.assertEqual((sent.start, sent.HasField("end")), (b"0", True))

    def test_a_token_replaces_the_position_and_each_loop_begins_anew(self) -> None:
        self.node.pages = [page(b"0"), page(b"1", b"2", token=b"t2"), page(token=b"t5"), page(b"6", token=b"t6"), page(b"1")]
        [first] = self.index.query("Oslo")
        query = self.index.query("Oslo", after=first, limit=3, page_size=2)
        self.assertEqual([(entry.key, entry.version) for entry in query], [("1", 7), ("2", 7), ("6", 7)])
        self.assertEqual([entry.value for entry in query], [{"age": 1.1}])
        sent = [(request.after.value, request.page_token, request.limit) for request in self.node.queries[1:]]
        self.assertEqual(sent, [(b'{"age": 1.10}', b"", 2), (b"", b"t2", 1), (b"", b"t5", 1), (b'{"age": 1.10}', b"", 2)])
        self.assertEqual({(event.operation, event.key) for event in self.heard}, {("query", "by-city Oslo")})

    def test_a_cursor_leads_to_the_next_page_and_the_last_has_none(self) -> None:
        self.node.pages = [page(b"1", token=b"t1"), page(b"2", token=b"\xfb\xff"), page(b"3")]
        first = self.index.page("Oslo", limit=2, after=("0", {"age": 1}))
        last = self.index.page("Oslo", limit=2, after=("0", {"age": 1}), cursor=first.cursor)
        self.assertEqual([[entry.key for entry in first.entries], first.cursor], [["1", "2"], "-_8"])
        self.assertEqual(last.to_dict(), {"entries": [{"key": "3", "value": {"age": 1.1}, "version": "7"}]})
        self.assertEqual(json.loads(self.node.queries[0].after.value), {"age": 1})
        self.assertEqual(self.node.queries[2].page_token, b"\xfb\xff")

    def test_only_a_short_page_travels_in_the_stream_and_a_count_adds_up_its_pages(self) -> None:
        self.node.offers_queries = True
        self.node.pages = [page(b"1"), page(b"2"), pb.QueryIndexResponse(count=7, next_page_token=b"t"), pb.QueryIndexResponse(count=2)]
        self.assertEqual([entry.key for limit in (128, 129) for entry in self.index.query("Oslo", limit=limit)], ["1", "2"])
        self.assertEqual(self.index.count("Oslo"), 9)
        self.assertEqual([request.limit for request in self.node.streamed_queries], [128])

    def test_a_page_is_asked_for_again_unless_the_index_cannot_answer(self) -> None:
        self.node.pages = ["QUORUM_NOT_MET", page(b"1"), "INDEX_NOT_FOUND", "INDEX_NOT_READY"]
        self.assertEqual(len(self.index.page("Oslo").entries), 1)
        self.assertRaisesRegex(quorate.QuorateError, "INDEX_NOT_FOUND", self.index.page, "Oslo")
        self.assertRaisesRegex(quorate.QuorateError, "INDEX_NOT_READY", self.index.count, "Oslo")
        self.assertEqual(len(self.node.queries), 4)

    def test_wrong_arguments_are_refused_before_anything_is_sent(self) -> None:
        for number in (math.nan, -math.inf, Decimal("sNaN")):
            self.assertRaisesRegex(quorate.QuorateError, "end must be a finite number", self.index.query, "Oslo", end=number)
        self.assertRaisesRegex(TypeError, "not NoneType", self.index.query, None)
        self.assertRaisesRegex(TypeError, "unknown option 'until'", self.index.query, "Oslo", until=5)
        self.assertRaisesRegex(TypeError, "unknown option 'after'", self.index.count, "Oslo", after=("1", {}))
        self.assertRaisesRegex(TypeError, "prefix must be a string", self.index.query, "Oslo", prefix=0)
        self.assertRaisesRegex(TypeError, "after must be an entry", self.index.query, "Oslo", after="17")
        self.assertRaisesRegex(quorate.QuorateError, "cursor is damaged", self.index.page, "Oslo", cursor="!")
        self.assertRaisesRegex(quorate.QuorateError, "1 to 1000", self.index.page, "Oslo", limit=1001)
        self.node.level = 11
        self.assertRaisesRegex(quorate.QuorateError, "indexes need level 12", self.index.count, "Oslo")
        self.assertEqual(self.node.queries, [])


class AsyncIndexTest(NodeTestCase):
    async def test_a_query_reads_all_pages(self) -> None:
        self.node.level = 12
        self.node.pages = [page(b"1", token=b"t"), page(b"2")]
        self.assertEqual([entry.key async for entry in self.bucket.index("by-city").query("Oslo")], ["1", "2"])
