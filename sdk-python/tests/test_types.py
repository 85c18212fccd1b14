import asyncio
import queue
from collections.abc import Awaitable
from typing import Any
from unittest import mock

from fake_node import HASH_SEED, PATIENCE_SECONDS, NodeTestCase, refusal

import quorate
from quorate import _messages as pb
from quorate._ring import Ring
from quorate._router import Route, Router
from quorate._state import ClientState, ProcessState
from quorate._tasks import Tasks

HOUR = 3600


class TypesTest(NodeTestCase):
    async def asyncSetUp(self) -> None:
        await super().asyncSetUp()
        # The client's ring is older than the upgrade and the buckets.
        self.node.level = 10
        await self.assert_fails(self.bucket.get("key"), "NOT_BUILT")
        self.node.level = 11
        self.node.types = {"views": pb.BUCKET_TYPE_COUNTER, "carts": pb.BUCKET_TYPE_SET, "names": pb.BUCKET_TYPE_LINEARIZABLE}
        self.views, self.carts, self.names = map(self.client.bucket, self.node.types)

    async def assert_fails(self, call: Awaitable[object], reason: str, *, unknown: bool = False) -> None:
        with self.assertRaises(quorate.QuorateError) as caught:
            await call
        self.assertEqual((caught.exception.reason, caught.exception.outcome_unknown), (reason, unknown))

    def lose_the_answer_to_the_next_put(self) -> None:
        def lose(outcome: Any) -> None:
            if outcome.HasField("put"):
                outcome.error.CopyFrom(refusal("OUTCOME_UNKNOWN"))
                self.node.before_answer = lambda _: None

        self.node.before_answer = lose

    async def test_the_value_of_a_set_advises_members_and_no_resolver(self) -> None:
        await self.carts.add("key", "book")
        self.node.siblings[b"key"] = [pb.Sibling(value=b"book"), pb.Sibling(value=b"pen")]
        seen = await self.carts.read("key")
        with self.assertRaisesRegex(quorate.QuorateError, "a set of 2 items, and not one value; use members"):
            _ = seen.value

    async def test_an_increment_takes_the_lowest_amount_and_a_ttl(self) -> None:
        self.assertEqual(await self.views.increment("key", -(2**63), ttl=60), -(2**63))
        self.assertEqual([write.options.expire_after.seconds for write in self.node.writes], [60])

    async def test_wrong_arguments_and_types_write_nothing(self) -> None:
        for amount in (1.5, True, "1", 2**63):
            with self.assertRaisesRegex((TypeError, ValueError), "amount"):
                await self.views.increment("key", amount)
        await self.assert_fails(self.views.increment("key", context=b"read"), "REQUEST_INVALID")
        await self.assert_fails(self.carts.add("key", ["book"]), "CODEC_FAILED")
        await self.assert_fails(self.names.lease("key", 0.5), "REQUEST_INVALID")
        for call in (self.views.update("key", str), self.bucket.members("key"), self.bucket.lease("key", HOUR)):
            await self.assert_fails(call, "WRONG_BUCKET_TYPE")
        await self.carts.add("key")
        self.assertEqual(self.node.writes, [])

    async def test_members_are_sorted_and_distinct(self) -> None:
        for item in (b"pen", b"", b"book", b"pen"):
            self.node.hold(b"key", item)
        self.assertEqual(await self.carts.members("key"), ["", "book", "pen"])

    async def test_an_atomic_update_outlasts_rivals_and_keeps_the_expiry(self) -> None:
        self.node.hold(b"key", b"a", expiry=2**32)
        self.node.refusals = ["PRECONDITION_FAILED"] * 6
        self.assertEqual(await self.names.update("key", lambda old: old + "b"), "ab")
        self.assertEqual([write.options.kept_expiry.expire_time.seconds for write in self.node.writes], [2**32])

    async def test_an_atomic_update_is_not_repeated_after_an_unknown_outcome(self) -> None:
        self.lose_the_answer_to_the_next_put()
        await self.assert_fails(self.names.update("key", lambda _: "a"), "OUTCOME_UNKNOWN", unknown=True)
        self.assertEqual(len(self.node.writes), 1)

    async def test_a_refusal_settles_one_open_attempt_but_not_two(self) -> None:
        self.node.refusals = ["QUORUM_NOT_MET", "PRECONDITION_FAILED", "QUORUM_NOT_MET", "QUORUM_NOT_MET", "PRECONDITION_FAILED"]
        await self.assert_fails(self.names.put("key", "a", context=b""), "PRECONDITION_FAILED")
        await self.assert_fails(self.names.put("key", "a", context=b""), "QUORUM_NOT_MET", unknown=True)

    async def test_a_lease_survives_lost_answers_and_keeps_its_fence(self) -> None:
        self.lose_the_answer_to_the_next_put()
        async with await self.names.lease("key", HOUR) as lease:
            self.lose_the_answer_to_the_next_put()
            await lease.renew()
            self.assertEqual((lease.held, lease.fence), (True, 1))
        self.assertEqual((lease.held, self.node.siblings), (False, {}))

    async def test_a_lease_is_awaited_and_never_takes_the_value_of_another(self) -> None:
        self.node.refusals = ["PRECONDITION_FAILED"] * 2
        lease = await self.names.lease("key", HOUR, wait=PATIENCE_SECONDS)
        self.node.siblings[b"key"] = [pb.Sibling(value=b"rival", version=9)]
        self.node.refusals = ["PRECONDITION_FAILED", "OUTCOME_UNKNOWN", "PRECONDITION_FAILED"]
        with self.assertLogs("quorate", "WARNING"):
            await self.assert_fails(lease.renew(), "PRECONDITION_FAILED")
        self.assertFalse(lease.held)
        await lease.release()
        await self.assert_fails(self.names.lease("key", HOUR), "PRECONDITION_FAILED")
        self.assertEqual(len(self.node.writes), 1)

    async def test_a_lease_that_was_granted_late_is_renewed_before_its_use(self) -> None:
        with mock.patch("quorate._moment.time") as clock:
            # The first put takes an hour.
            clock.monotonic = clock.time = lambda: HOUR if self.node.writes else 0
            lease = await self.names.lease("key", HOUR)
            self.assertTrue(lease.held)
            self.assertEqual(len(self.node.writes), 2)
            await lease.release()

    async def test_a_lease_ends_when_it_cannot_be_renewed(self) -> None:
        lease = await self.names.lease("key", 1, wait=PATIENCE_SECONDS)
        self.node.refusals = ["STORAGE_FULL"] * 1000
        with self.assertLogs("quorate", "WARNING"):
            await asyncio.wait_for(lease.ended(), PATIENCE_SECONDS)
        self.assertFalse(lease.held)

    def test_a_blocking_client_renews_in_the_background(self) -> None:
        heard: queue.SimpleQueue[quorate.CallEvent] = queue.SimpleQueue()
        client = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS, listener=heard.put))
        clock = self.enterContext(mock.patch("quorate._moment.time"))
        clock.monotonic.return_value = clock.time.return_value = 0
        with client.bucket("names").lease("key", HOUR):
            clock.monotonic.return_value = HOUR / 3
            self.assertEqual([heard.get(timeout=PATIENCE_SECONDS).operation for _ in range(3)], ["get", "put", "put"])

    async def test_a_wider_ring_adds_owners_but_a_linearizable_key_stays_at_its_first(self) -> None:
        state = ProcessState(ClientState([], {}))
        router = Router(state, Tasks(), lambda _: None)
        for width, n, expected in ((1, 1, ["b"]), (3, 1, ["b"]), (3, 3, ["b", "c", "a"])):
            topology = pb.Topology(hash_seed=HASH_SEED, log2_slots=4, row_width=width, owners=[1, 2, 0][:width] * 16)
            for name in "abc":
                topology.nodes.add(client_address=name, datacenter=name)
            topology.buckets.add(name="default", n=n)
            topology.buckets.add(name="names", n=1, type=pb.BUCKET_TYPE_LINEARIZABLE)
            state.ring = Ring(topology, [], "c")
            self.assertEqual(state.ring.owners("default", b"key"), expected)
            chosen = [router.choose(Route(bucket, b"key")).address for bucket in ("default", "names")]
            self.assertEqual(chosen, ["c", "b"])
