"""The arguments and the attempts of transactions. The conformance suite has their calls at real nodes."""

import asyncio
import unittest
from collections.abc import Awaitable
from typing import Any

from virtual_cluster import VirtualTestCase

import quorate


class ArgumentsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.client = self.enterContext(quorate.Client())
        self.users = self.client.bucket("users")

    def test_no_condition_gets_lost(self) -> None:
        mistakes: list[dict[str, Any]] = [
            {"if_version": None},
            {"if_absent": None},
            {"if_present": None},
            {"if_version": "7"},
            {"if_version": -1},
            {"if_absent": True, "if_version": 7},
            {"if_current": True},
            {"if_value": None},
            {"if_value": "", "if_present": True},
            {"at_least": 0},
            {"keep_ttl": "yes"},
        ]
        for condition in mistakes:
            with self.subTest(condition), self.assertRaises(TypeError):
                self.client.transaction().put(self.users, "17", "Ann", **condition)

    def test_no_bound_gets_lost(self) -> None:
        mistakes: list[dict[str, Any]] = [{"at_least": None}, {"at_most": "5"}, {"at_least": 0.5}, {"at_most": True}, {"keep_ttl": True}]
        for bounds in mistakes:
            with self.subTest(bounds), self.assertRaises(TypeError):
                self.client.transaction().increment(self.users, "17", **bounds)
        self.assertRaisesRegex(ValueError, "64 bits", self.client.transaction().increment, self.users, "17", at_most=2**63)

    def test_a_key_is_no_lease(self) -> None:
        key: Any = "nightly"
        self.assertRaisesRegex(TypeError, "bucket.lease", self.client.transaction().while_held, key)

    def test_a_name_is_no_bucket(self) -> None:
        name: Any = "users"
        self.assertRaisesRegex(TypeError, "client.bucket", self.client.transaction().delete, name, "17")

    def test_an_empty_request_id_is_refused(self) -> None:
        self.assertRaises(ValueError, self.client.transaction().delete(self.users, "17").commit, request_id="")

    def test_a_mistake_in_an_action_names_its_index(self) -> None:
        with self.assertRaises(quorate.QuorateError) as raised:
            self.client.transaction().delete(self.users, "16").put(self.users, "17", "Ann", ttl=0)
        self.assertEqual((raised.exception.reason, raised.exception.details), ("REQUEST_INVALID", {"action": "1"}))


class AttemptsTest(VirtualTestCase):
    offered = True

    def setUp(self) -> None:
        super().setUp()
        for node in self.nodes:
            node.offers_transactions = self.offered

    def commit(self, value: str = "Ann") -> Awaitable[object]:
        return self.client.transaction().put(self.names, "17", value).commit()

    async def test_a_lost_answer_is_repeated_elsewhere_with_the_same_id_and_start(self) -> None:
        for node in self.nodes:
            node.time_millis = 1_800_000_000_000
        await self.connected()
        self.a.refuse = lambda _: "DEADLINE"
        await self.commit()
        first, second = self.a.requests + self.b.requests
        self.assertTrue(first.request_id)
        self.assertEqual(first.request_id, second.request_id)
        for request in first, second:
            self.assertAlmostEqual(request.start_time.seconds, 1_800_000_000, delta=3)

    async def test_without_a_final_answer_the_outcome_is_unknown(self) -> None:
        await self.connected()
        self.a.refuse = lambda _: "DEADLINE"
        self.b.refuse = self.c.refuse = lambda _: "STORAGE_FULL"
        await self.assert_fails(self.commit(), "DEADLINE", unknown=True)

    async def test_a_failed_condition_is_final_after_an_unknown_outcome(self) -> None:
        await self.connected()
        self.a.refuse = lambda _: "DEADLINE"
        self.b.refuse = lambda _: "PRECONDITION_FAILED"
        await self.assert_fails(self.commit(), "PRECONDITION_FAILED", unknown=False)

    async def test_a_failed_condition_of_a_hedge_does_not_wait_for_a_frozen_node(self) -> None:
        await self.connected()
        self.a.freeze()
        self.b.refuse = lambda _: "PRECONDITION_FAILED"
        self.assertLess(await self.seconds_of(self.assert_fails(self.commit(), "PRECONDITION_FAILED", unknown=False)), 0.1)

    async def test_a_backlog_of_transactions_waits_in_the_client(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 0.41
        commits = asyncio.gather(*(self.commit() for _ in range(100)))
        await asyncio.sleep(0.4)
        self.assertEqual(self.counts(), [64, 0, 0])
        self.assertLess(await self.seconds_of(commits), 0.45)

    def delete_atomically(self, keys: int) -> Awaitable[object]:
        transaction = self.client.transaction()
        for key in range(keys):
            transaction = transaction.delete(self.names, str(17 + key))
        return transaction.commit()

    async def test_a_transaction_weighs_as_much_as_its_keys(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 0.41
        commits = asyncio.gather(*(self.delete_atomically(30) for _ in range(10)))
        await asyncio.sleep(0.4)
        self.assertEqual(self.counts(), [3, 0, 0])
        await commits
        self.assertEqual(self.counts(), [10, 0, 0])

    async def test_a_transaction_is_overdue_later_for_each_key(self) -> None:
        await self.connected()
        self.a.work_seconds = 1.2
        await self.delete_atomically(72)
        self.assertEqual(self.counts(), [1, 0, 0])
        await self.delete_atomically(50)
        self.assertEqual(self.counts(), [2, 1, 0])

    async def test_a_large_transaction_is_overdue_only_after_its_transfer(self) -> None:
        await self.connected()
        self.a.work_seconds = 1.2
        await self.commit("v" * 1_000_000)
        self.assertEqual(self.counts(), [1, 0, 0])
        await self.commit()
        self.assertEqual(self.counts(), [2, 1, 0])

    def unary_calls(self) -> int:
        return sum(node.unary_transactions for node in self.nodes)

    async def test_a_transaction_takes_the_stream_if_it_is_offered_and_small(self) -> None:
        results = await self.client.transaction().delete(self.names, "17").delete(self.names, "18").commit()
        self.assertEqual([result.existed for result in results], [True, True])
        await self.delete_atomically(16)
        await self.commit("v" * 65_000)
        self.assertEqual(self.unary_calls(), 0 if self.offered else 3)
        await self.delete_atomically(17)
        await self.commit("v" * 65_536)
        self.assertEqual(self.unary_calls(), 2 if self.offered else 5)

    async def test_an_atomic_read_takes_the_stream_if_it_is_offered_and_small(self) -> None:
        for count, unary_calls in (16, 0), (17, 1):
            keys = [str(key) for key in range(count)]
            found = await self.client.transact_get([(self.names, key) for key in keys])
            self.assertEqual([each.value for each in found], keys)
            self.assertEqual(self.unary_calls(), unary_calls if self.offered else unary_calls + 1)

    async def test_each_attempt_follows_the_greeting_of_its_node(self) -> None:
        self.b.offers_transactions = not self.offered
        await self.connected()
        self.a.refuse = lambda _: "DEADLINE"
        await self.commit()
        self.assertEqual([self.a.unary_transactions, self.b.unary_transactions], [0, 1] if self.offered else [1, 0])
        self.assertEqual(self.a.requests[0].request_id, self.b.requests[0].request_id)

    async def test_a_transaction_outlasts_the_loss_of_its_connection(self) -> None:
        await self.connected()
        self.a.work_seconds = 0.2
        self.later(0.1, self.a.connections[-1].close)
        await self.commit()
        first, second = self.a.requests + self.b.requests
        self.assertEqual(first.request_id, second.request_id)


class UnaryAttemptsTest(AttemptsTest):
    """The same rules hold at nodes whose greetings offer no transactions."""

    offered = False
