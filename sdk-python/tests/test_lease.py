"""However a lease ends, its holder learns of it, and its value does not stay behind."""

import asyncio
import math
import pickle
import queue
from typing import Any
from unittest import mock

from fake_node import PATIENCE_SECONDS, NodeTestCase
from virtual_cluster import VirtualTestCase

import quorate
from quorate import _messages as pb

HOUR = 3600


class LeaseTest(VirtualTestCase):
    """All nodes share one key."""

    def setUp(self) -> None:
        super().setUp()
        self.value: list[bytes] = []
        self.failure: str | None = None
        for node in self.nodes:
            node.values, node.refuse = self.value, self.apply

    def apply(self, request: Any) -> str | None:
        if self.failure or isinstance(request, pb.GetRequest):
            return self.failure
        if self.value if request.options.if_absent else request.context not in (b"read", b"after " + b"".join(self.value)):
            return "PRECONDITION_FAILED"
        self.value[:] = [request.value] if isinstance(request, pb.PutRequest) else []
        return None

    async def test_a_call_that_is_cancelled_at_any_moment_leaves_no_value(self) -> None:
        await self.connected()
        self.a.work_seconds = 0.004
        for turns, seconds in [(turns, 0) for turns in range(4)] + [(turns, 0.005) for turns in range(8)] + [(0, 0.0048)]:
            call = asyncio.create_task(self.names.lease("key", HOUR))
            await asyncio.sleep(seconds)
            for _ in range(turns):
                await asyncio.sleep(0)
            if not call.cancel():
                await call.result().release()
            await asyncio.wait([call])
            await asyncio.sleep(0.1)
            self.assertEqual(self.value, [])

    async def test_a_cancelled_call_does_not_wait_long_for_a_frozen_node(self) -> None:
        await self.just_answered()
        self.a.freeze()
        call = asyncio.create_task(self.names.lease("key", HOUR))
        self.later(0.005, call.cancel)
        self.assertAlmostEqual(await self.seconds_of(asyncio.wait([call])), 1, delta=0.1)
        self.a.thaw()
        self.assertTrue(self.value)
        await asyncio.sleep(1)
        self.assertEqual(self.value, [])

    async def test_a_put_that_lands_after_the_call_has_failed_is_taken_back(self) -> None:
        await self.connected()
        self.failure = "OUTCOME_UNKNOWN"
        await self.assert_fails(self.names.lease("key", HOUR), "OUTCOME_UNKNOWN", unknown=True)
        self.failure = None
        await asyncio.sleep(10)
        self.value.append(self.a.requests[0].value)
        await asyncio.sleep(5)
        self.assertEqual(self.value, [])
        await asyncio.sleep(30)
        self.forget()
        await asyncio.sleep(30)
        self.assertEqual(self.counts(), [0, 0, 0])

    async def test_an_earlier_put_that_lands_after_the_release_is_taken_back(self) -> None:
        await self.connected()
        self.failure = "OUTCOME_UNKNOWN"
        self.later(1, setattr, self, "failure", None)
        await (await self.names.lease("key", HOUR, wait=math.inf)).release()
        await asyncio.sleep(10)
        self.value.append(self.a.requests[0].value)
        await asyncio.sleep(5)
        self.assertEqual(self.value, [])

    async def test_a_waiting_call_adopts_its_own_late_put_and_renews_it_first(self) -> None:
        await self.connected()
        self.failure = "OUTCOME_UNKNOWN"
        call = asyncio.create_task(self.names.lease("key", 10, wait=math.inf))
        await asyncio.sleep(8)
        self.failure = None
        self.value.append(self.a.requests[0].value)
        self.assertLess(await self.seconds_of(call), 1)
        self.assertTrue(self.a.requests[-1].options.if_current)

    async def test_a_wait_without_a_limit_outlasts_an_unreachable_cluster(self) -> None:
        for node in self.nodes:
            node.reachable = False
            self.later(5, setattr, node, "reachable", True)
        self.assertTrue((await self.names.lease("key", HOUR, wait=math.inf)).held)

    async def test_a_failed_release_replaces_no_exception_and_is_tried_again(self) -> None:
        with self.assertRaises(KeyError), self.assertLogs("quorate", "WARNING") as logs:
            async with await self.names.lease("key", HOUR):
                self.failure = "NOT_ENOUGH_REPLICAS_ALIVE"
                raise KeyError
        self.assertIn("was not released", logs.output[0])
        self.failure = None
        await asyncio.sleep(5)
        self.assertEqual(self.value, [])

    async def test_a_cancelled_release_goes_on(self) -> None:
        lease = await self.names.lease("key", HOUR)
        release = asyncio.create_task(lease.release())
        await asyncio.sleep(0)
        release.cancel()
        await asyncio.sleep(1)
        self.assertEqual((lease.held, self.value), (False, []))

    async def test_a_loss_that_only_the_release_finds_is_logged(self) -> None:
        with self.assertLogs("quorate", "WARNING") as logs:
            async with await self.names.lease("key", HOUR):
                self.value[:] = [b"rival"]
        self.assertIn("lost before its release", logs.output[0])
        self.assertEqual(self.value, [b"rival"])

    async def test_time_in_suspend_counts_for_good(self) -> None:
        lease = await self.names.lease("key", HOUR)
        losses: list[quorate.LeaseLostError] = []
        lease.on_lost(losses.append)
        self.suspended = HOUR
        self.assertFalse(lease.held)
        self.suspended = 0
        with self.assertLogs("quorate", "WARNING"):
            await asyncio.sleep(1.1)
        self.assertEqual((lease.held, len(losses)), (False, 1))

    async def test_a_renewal_is_due_soon_after_a_suspend(self) -> None:
        lease = await self.names.lease("key", HOUR)
        await asyncio.sleep(1)
        self.suspended = HOUR - 2
        await asyncio.sleep(5)
        self.assertTrue(lease.held)

    async def test_a_lease_that_runs_out_leaves_its_value_for_one_more_second(self) -> None:
        lease = await self.names.lease("key", 3)
        self.failure = "STORAGE_FULL"
        with self.assertLogs("quorate", "WARNING") as logs:
            await lease.ended()
        self.assertIn("STORAGE_FULL", logs.output[0])
        self.failure = None
        await asyncio.sleep(0.9)
        self.assertTrue(self.value)
        await asyncio.sleep(0.2)
        self.assertFalse(self.value)

    async def test_the_loss_is_reported_after_the_client_has_closed(self) -> None:
        losses: list[quorate.LeaseLostError] = []
        (await self.names.lease("key", 3)).on_lost(losses.append)
        await self.client.close()
        with self.assertLogs("quorate", "WARNING"):
            await asyncio.sleep(3.1)
        self.assertEqual(len(losses), 1)

    async def test_a_refusal_names_the_holder_also_in_another_process(self) -> None:
        await self.names.lease("key", HOUR, holder="web 1")
        with self.assertRaisesRegex(quorate.LeaseHeldError, "the lease 'key' in bucket names has another holder, 'web 1'") as caught:
            await self.names.lease("key", HOUR)
        self.assertEqual(pickle.loads(pickle.dumps(caught.exception)).holder, "web 1")
        with self.assertRaisesRegex(ValueError, "258 bytes"):
            await self.names.lease("key", HOUR, holder="é" * 129)


class BlockingLeaseTest(NodeTestCase):
    async def asyncSetUp(self) -> None:
        await super().asyncSetUp()
        self.node.types = {"names": pb.BUCKET_TYPE_LINEARIZABLE}
        self.names = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS)).bucket("names")

    def test_a_call_that_is_interrupted_after_the_grant_gives_the_lease_back(self) -> None:
        answers: queue.SimpleQueue[str] = queue.SimpleQueue()
        self.node.before_answer = lambda outcome: answers.put(outcome.WhichOneof("outcome"))
        with mock.patch("quorate._acquisition.Lease", side_effect=KeyboardInterrupt), self.assertRaises(KeyboardInterrupt):
            self.names.lease("key", HOUR)
        self.assertEqual([answers.get(timeout=PATIENCE_SECONDS) for _ in range(3)], ["get", "put", "delete"])

    def test_a_forked_child_neither_holds_nor_releases(self) -> None:
        lease = self.names.lease("key", HOUR)
        with mock.patch("quorate._lease.this_process", return_value=(0, 0)), lease:
            self.assertFalse(lease.held)
            self.assertRaisesRegex(quorate.QuorateError, "has forked this one", lease.renew)
        self.assertEqual((lease.held, len(self.node.writes)), (True, 1))

    def test_the_callback_may_use_the_client(self) -> None:
        holders: queue.SimpleQueue[str | None] = queue.SimpleQueue()
        lease = self.names.lease("key", HOUR)
        lease.on_lost(lambda _: holders.put(self.names.lease_holder("key")))
        self.node.siblings[b"key"] = [pb.Sibling(value=b"0123 rival", version=9)]
        self.node.refusals = ["PRECONDITION_FAILED"]
        with self.assertLogs("quorate", "WARNING"):
            self.assertRaises(quorate.LeaseLostError, lease.renew)
        self.assertEqual(holders.get(timeout=PATIENCE_SECONDS), "rival")
