"""What the options and the earlier answers of a key put into its requests. All times here are virtual."""

from unittest import mock

from virtual_cluster import VirtualTestCase

import quorate
from quorate import _messages as pb


class RequestTest(VirtualTestCase):
    async def test_a_plain_write_carries_the_context_of_the_last_one_and_says_so(self) -> None:
        await self.default.put("key", "one")
        await self.default.put("key", "two")
        await self.default.delete("key")
        await self.default.put("key", "three", context=b"given")
        self.assertEqual(
            [(request.context, request.options.carried) for request in self.a.requests],
            [(b"", False), (b"after one", True), (b"after two", True), (b"given", False)],
        )

    async def test_the_quorums_and_a_touch_reach_the_node(self) -> None:
        await self.default.put("key", "v", w=3)
        await self.default.get("key", r=1, touch=900)
        put, get = self.a.requests
        self.assertEqual((put.options.w, get.options.r, get.touch.seconds), (3, 1, 900))

    async def test_keep_ttl_takes_the_latest_expiry_that_was_read(self) -> None:
        self.a.values, self.a.expiries = [b"one", b"two", b"three"], [2**32 + 3, 2**32 + 9, 2**32 + 6]
        await self.default.put("key", "v", keep_ttl=True)
        options = self.a.requests[-1].options
        self.assertEqual((options.kept_expiry.expire_time.seconds, options.HasField("expire_after")), (2**32 + 9, False))

    async def test_an_empty_context_of_a_linearizable_key_is_a_condition(self) -> None:
        await self.names.put("key", "v", context=b"")
        self.assertTrue(self.a.requests[0].options.if_absent)

    async def test_an_update_reports_an_unknown_outcome_and_does_not_run_its_function_again(self) -> None:
        for node in self.nodes:
            node.refuse = lambda request: "QUORUM_NOT_MET" if isinstance(request, pb.PutRequest) else None
        function = mock.Mock(return_value="one")
        with self.assertRaisesRegex(quorate.QuorateError, "may have been applied"):
            await self.client.bucket("default", quorate.json_codec(quorate.latest)).update("key", function)
        self.assertEqual(function.call_count, 1)


class CreationTest(VirtualTestCase):
    async def test_a_contested_value_is_withdrawn_before_the_next_try(self) -> None:
        self.a.reports = [{"contested": True}]
        await self.default.put("key", "v", if_absent=True)
        self.assertEqual(
            [(type(request).__name__, request.context) for request in self.a.requests],
            [("PutRequest", b""), ("DeleteRequest", b"after v"), ("PutRequest", b"")],
        )

    async def test_a_value_that_may_not_be_alone_needs_a_majority_of_its_owners(self) -> None:
        self.a.values, self.a.reports = [b"v"], [{"primaries": 2}, {"primaries": 1}]
        await self.default.put("key", "v", if_absent=True)
        await self.assert_fails(self.default.put("other", "v", if_absent=True), "QUORUM_NOT_MET", unknown=True)
