import unittest

from fake_node import PATIENCE_SECONDS, FakeNode

import quorate
from quorate import _messages as pb
from quorate._many import MAX_AT_ONCE
from quorate._paging import _warn_of_end


def page(*keys: bytes, resume_after: bytes = b"", partial: bool = False) -> pb.QueryResponse:
    response = pb.QueryResponse(resume_after=resume_after)
    for key in keys:
        response.entries.add(key=key, siblings=[pb.Sibling(value=b"value")], context=b"listed", partial=partial)
    return response


class QueryTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(FakeNode())
        self.node.separator = b"/"
        self.heard: list[quorate.CallEvent] = []
        self.client = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS, listener=self.heard.append))
        self.bucket = self.client.bucket("default")

    def test_pages_are_read_when_they_are_needed_and_ask_only_for_what_the_limit_leaves(self) -> None:
        self.node.pages = [page(b"a/1", b"a/2", resume_after=b"a/2"), page(resume_after=b"a/5"), page(b"a/6", resume_after=b"a/6")]
        query = self.bucket.query("a/", limit=3, page_size=2)
        self.assertEqual(self.node.queries, [])
        self.assertEqual([next(query).value, next(query).key, len(self.node.queries)], ["value", "a/2", 1])
        self.assertEqual([entry.key for entry in query], ["a/6"])
        self.assertEqual([(request.after, request.limit) for request in self.node.queries], [(b"", 2), (b"a/2", 1), (b"a/5", 1)])
        self.assertEqual([(event.operation, event.key) for event in self.heard], [("query", "a/")] * 3)

    def test_only_a_short_page_travels_in_a_stream_that_offers_it(self) -> None:
        self.node.offers_queries = True
        self.node.pages = [page(b"a/1"), page(b"a/2"), pb.QueryResponse(count=7), "INTERNAL"]
        self.assertEqual([entry.key for limit in (128, 129) for entry in self.bucket.query("a/", limit=limit)], ["a/1", "a/2"])
        self.assertEqual(self.bucket.partition("a").count(), 7)
        self.assertRaisesRegex(quorate.QuorateError, "INTERNAL", next, self.bucket.query("a/", limit=1))
        self.assertEqual([request.limit for request in self.node.streamed_queries], [128, 1])

    def test_a_query_goes_on_after_an_error(self) -> None:
        self.node.pages = [page(b"a/1", resume_after=b"a/1"), "INTERNAL", page(b"a/2")]
        query = self.bucket.query("a/")
        next(query)
        self.assertRaisesRegex(quorate.QuorateError, "INTERNAL", next, query)
        self.assertEqual([entry.key for entry in query], ["a/2"])
        self.assertEqual(self.node.queries[-1].after, b"a/1")

    def test_another_loop_continues_after_a_break_and_is_empty_with_one_warning_after_the_end(self) -> None:
        _warn_of_end.cache_clear()
        self.node.pages = [page(b"a/1", b"a/2")]
        query = self.bucket.query("a/")
        with self.assertNoLogs("quorate"):
            self.assertEqual([next(iter(query)).key, *(entry.key for entry in query)], ["a/1", "a/2"])
        with self.assertLogs("quorate") as logged:
            self.assertEqual([*query, *query], [])
        self.assertEqual(["this query has ended" in line for line in logged.output], [True])

    def test_a_query_can_feed_delete_many(self) -> None:
        self.node.pages = [page(b"a/\xff")]
        self.bucket.delete_many(entry.key for entry in self.bucket.query("a/", keys_only=True))
        self.assertEqual([(write.key, write.context) for write in self.node.writes], [(b"a/\xff", b"")])

    def test_the_context_of_a_key_alone_serves_no_write(self) -> None:
        self.node.pages = [page(b"a/1")]
        job = next(self.bucket.query("a/", keys_only=True))
        self.assertRaisesRegex(quorate.QuorateError, "keys_only", self.bucket.delete, job.key, context=job.context)
        self.assertRaisesRegex(quorate.QuorateError, "keys_only", self.bucket.put, job.key, "mine", context=job.context)
        self.assertEqual(self.node.writes, [])

    def test_delete_range_uses_the_contexts_of_the_query_and_reads_a_partial_key_again(self) -> None:
        self.node.pages = [page(b"a/1", resume_after=b"a/1"), page(b"a/\xff", partial=True)]
        self.node.before_answer = lambda _: self.node.hold(b"a/\xff", b"\xff")
        self.assertEqual(self.bucket.delete_range("a/"), 2)
        deletes = sorted((write.key, write.context) for write in self.node.writes)
        self.assertEqual(deletes, [(b"a/1", b"listed"), (b"a/\xff", b"listed"), (b"a/\xff", b"read")])

    def test_delete_range_stops_after_the_batch_with_a_failure(self) -> None:
        self.node.pages = [page(*(b"a/%03d" % number for number in range(MAX_AT_ONCE + 1)))]
        self.node.refusals = ["INTERNAL"]
        self.assertRaisesRegex(quorate.QuorateError, "INTERNAL", self.bucket.delete_range, "a/")
        self.assertEqual(len(self.node.writes), MAX_AT_ONCE - 1)

    def test_delete_range_refuses_what_would_widen_its_range_or_replace_its_contexts(self) -> None:
        self.assertRaisesRegex(TypeError, "unknown option 'until'", self.bucket.delete_range, "a/", until="a/5")
        self.assertRaisesRegex(quorate.QuorateError, "end is empty", self.bucket.delete_range, "a/", end="")
        self.assertRaisesRegex(quorate.QuorateError, "omit context", self.bucket.delete_range, "a/", if_current=True)
        self.assertEqual(self.node.queries, [])

    def test_wrong_arguments_are_refused_before_anything_is_sent(self) -> None:
        self.assertRaisesRegex(ValueError, "limit must be from 1", self.bucket.query, "a/", limit=0)
        self.assertRaisesRegex(TypeError, "reverse must be True or False", self.bucket.query, "a/", reverse="desc")
        self.assertRaisesRegex(TypeError, "a key must be a string", self.bucket.query, "a/", after=0)
        self.assertRaisesRegex(TypeError, "unknown option 'limt'", self.bucket.query, "a/", limt=1)
        self.assertRaisesRegex(quorate.QuorateError, "end is empty", self.bucket.query, "a/", end="")
        self.assertRaisesRegex(quorate.QuorateError, "a query is always strict", self.bucket.query, "a/", touch=60)

    def test_a_node_that_does_not_know_the_call_is_not_asked_again(self) -> None:
        self.assertRaisesRegex(quorate.QuorateError, "does not know this call", next, self.bucket.query("a/"))
        self.assertEqual([event.error and event.error.reason for event in self.heard], ["NOT_BUILT"])
        self.assertEqual(len(self.node.queries), 1)
