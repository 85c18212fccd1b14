"""Which calls get a second attempt while their first is open. All times here are virtual."""

import asyncio
from unittest import mock

from fake_node import UNAPPLIED
from virtual_cluster import VirtualTestCase

import quorate


class HedgeTest(VirtualTestCase):
    async def freeze_the_first_owner(self) -> None:
        self.a.thaw()
        for _ in range(2):
            await self.connected()
        await self.just_answered()
        self.a.freeze()

    def attempts(self) -> list[int]:
        return [request.options.attempt for node in self.nodes for request in node.requests]

    async def test_a_read_leaves_a_frozen_node_soon_at_the_cost_of_a_retry(self) -> None:
        await self.freeze_the_first_owner()
        self.assertLess(await self.seconds_of(self.default.get("key")), 0.05)
        self.assertEqual((self.counts(), self.client.counters["retries"], self.heard[0].attempts), ([1, 1, 0], 1, 2))

    async def test_a_read_leaves_a_node_that_begins_to_limp(self) -> None:
        await self.connected()
        self.a.work_seconds = 4
        self.later(0.1, self.a.announce, 0)
        self.assertAlmostEqual(await self.seconds_of(self.default.get("key")), 0.11, delta=0.01)

    async def test_there_is_no_hedge_without_budget_before_the_node_is_silent(self) -> None:
        await self.freeze_the_first_owner()
        with mock.patch("quorate._retry.RESERVE_RETRIES", 0):
            await self.assert_fails(self.default.get("key", timeout=0.49), "DEADLINE")
        self.assertEqual(self.counts(), [1, 0, 0])

    async def test_reads_survive_a_lost_connection_after_hedges_have_used_up_the_budget(self) -> None:
        await self.freeze_the_first_owner()
        self.enterContext(mock.patch("quorate._retry.RESERVE_RETRIES", 3))
        self.b.values = [b"value"]
        reads = asyncio.gather(*(self.default.get(f"key{number}") for number in range(5)))
        await asyncio.sleep(0.1)
        self.assertEqual(self.counts(), [5, 3, 0])

        self.a.reachable = False
        self.a.connections[-1].close()
        self.assertEqual((await reads, self.client.counters["retries"]), (["value"] * 5, 5))

    async def test_a_hedge_stays_at_a_node_that_answers_pings_and_the_first_attempt_can_still_win(self) -> None:
        await self.freeze_the_first_owner()
        self.b.work_seconds = 60
        self.a.values = [b"first"]
        self.later(1, self.a.thaw)
        self.assertEqual((await self.default.get("key"), self.counts()), ("first", [1, 1, 0]))

    async def test_a_hedge_at_a_second_frozen_node_is_given_up_for_the_third_owner(self) -> None:
        await self.freeze_the_first_owner()
        self.b.freeze()
        self.assertAlmostEqual(await self.seconds_of(self.default.get("key")), 0.55, delta=0.02)
        self.assertEqual((self.counts(), self.client.counters["retries"]), ([1, 1, 1], 2))

    async def write_with_a_stuck_hedge(self, first_answers_after: float, first: str | None, third: str | None) -> None:
        await self.freeze_the_first_owner()
        self.b.freeze()
        self.a.refuse, self.c.refuse = lambda _: first, lambda _: third
        self.later(first_answers_after, self.a.thaw)
        await self.names.put("key", "v", context=b"read")

    async def test_a_stuck_hedge_is_replaced_after_a_temporary_failure_of_the_first_attempt(self) -> None:
        await self.write_with_a_stuck_hedge(0.1, "OVERLOADED", None)
        self.assertEqual(self.attempts(), [1, 2, 3])

    async def test_a_stuck_hedge_stays_after_a_final_failure_of_the_first_attempt(self) -> None:
        await self.assert_fails(self.write_with_a_stuck_hedge(0.1, "PRECONDITION_FAILED", None), "DEADLINE", unknown=True)
        self.assertEqual(self.attempts(), [1, 2])

    async def test_the_first_attempt_can_win_after_its_hedge_was_given_up(self) -> None:
        await self.write_with_a_stuck_hedge(1, None, "PRECONDITION_FAILED")
        self.assertEqual(self.attempts(), [1, 2, 3])

    async def test_no_refusal_is_believed_after_a_hedge_was_given_up(self) -> None:
        await self.assert_fails(self.write_with_a_stuck_hedge(1, "PRECONDITION_FAILED", "PRECONDITION_FAILED"), "DEADLINE", unknown=True)
        self.assertEqual(self.attempts(), [1, 2, 3])

    async def test_a_write_keeps_its_request_id_after_a_hedge_was_given_up(self) -> None:
        await self.assert_fails(self.write_with_a_stuck_hedge(1, UNAPPLIED, UNAPPLIED), "DEADLINE", unknown=True)
        self.assertEqual(self.attempts(), [1, 2, 3])

    async def test_a_refused_hedge_goes_on_to_the_next_owner(self) -> None:
        for reason in ("NOT_ENOUGH_REPLICAS_ALIVE", "OVERLOADED"):
            await self.freeze_the_first_owner()
            self.b.refuse = lambda _, reason=reason: reason
            await self.default.get("key")
            self.assertEqual(self.counts(), [1, 1, 1])

    async def test_the_first_attempt_can_win_while_the_hedge_pauses(self) -> None:
        await self.freeze_the_first_owner()
        self.b.refuse = lambda _: "OVERLOADED"
        self.later(0.1, self.a.thaw)
        self.assertLess(await self.seconds_of(self.default.get("key")), 0.11)
        self.assertEqual(self.counts(), [1, 1, 0])

    async def test_a_compare_and_set_is_hedged_as_the_second_attempt_of_its_request(self) -> None:
        for write in (lambda: self.names.put("key", "v", context=b"read"), lambda: self.names.delete("key", context=b"read")):
            await self.freeze_the_first_owner()
            self.assertLess(await self.seconds_of(write()), 0.05)
            self.assertEqual(self.attempts(), [1, 2])
            self.assertEqual(self.a.requests[0].options.request_id, self.b.requests[0].options.request_id)

    async def test_the_refusal_of_a_hedge_counts_only_if_the_first_attempt_is_refused_too(self) -> None:
        self.b.refuse = lambda request: "PRECONDITION_FAILED" if request.bucket == "names" else None
        await self.freeze_the_first_owner()
        self.later(1, self.a.thaw)
        await self.names.put("key", "v", context=b"read")

        await self.freeze_the_first_owner()
        await self.assert_fails(self.names.put("key", "v", context=b"read"), "DEADLINE", unknown=True)

        for reason, unknown in (("QUORUM_NOT_MET", True), ("PRECONDITION_FAILED", False)):
            await self.freeze_the_first_owner()
            self.a.refuse = lambda request, reason=reason: reason if request.bucket == "names" else None
            self.later(1, self.a.thaw)
            await self.assert_fails(self.names.put("key", "v", context=b"read"), reason, unknown=unknown)

    async def test_the_refusal_of_the_first_attempt_does_not_settle_the_hedge(self) -> None:
        await self.freeze_the_first_owner()
        self.a.refuse = lambda _: "PRECONDITION_FAILED"
        self.b.work_seconds = 60
        self.later(1, self.a.thaw)
        await self.assert_fails(self.names.put("key", "v", context=b"read"), "DEADLINE", unknown=True)

    async def test_an_unapplied_repetition_leaves_the_outcome_to_the_other_attempt(self) -> None:
        for first, hedge, reason, unknown in (
            ("PRECONDITION_FAILED", UNAPPLIED, "PRECONDITION_FAILED", False),
            (UNAPPLIED, "PRECONDITION_FAILED", "PRECONDITION_FAILED", False),
            ("QUORUM_NOT_MET", UNAPPLIED, "QUORUM_NOT_MET", True),
            (UNAPPLIED, "OUTCOME_UNKNOWN", "OUTCOME_UNKNOWN", True),
        ):
            await self.freeze_the_first_owner()
            self.a.refuse = lambda request, first=first: first if request.bucket == "names" else None
            self.b.refuse = lambda request, hedge=hedge: hedge if request.bucket == "names" else None
            self.later(1, self.a.thaw)
            await self.assert_fails(self.names.put("key", "v", context=b"read"), reason, unknown=unknown)
            self.assertEqual(self.attempts(), [1, 2])

    async def test_an_unapplied_hedge_says_nothing_of_a_first_attempt_that_never_ends(self) -> None:
        await self.freeze_the_first_owner()
        self.b.refuse = lambda _: UNAPPLIED
        await self.assert_fails(self.names.put("key", "v", context=b"read"), "DEADLINE", unknown=True)

    async def test_a_write_goes_on_once_as_a_new_request_if_both_attempts_stay_unapplied(self) -> None:
        await self.freeze_the_first_owner()
        for node in self.nodes:
            node.refuse = lambda _: UNAPPLIED
        self.later(1, self.a.thaw)
        await self.assert_fails(self.names.put("key", "v", context=b"read"), "OUTCOME_UNKNOWN", unknown=True)
        self.assertEqual(sorted(self.attempts()), [1, 1, 2])
        self.assertEqual(len({request.options.request_id for node in self.nodes for request in node.requests}), 2)

    async def test_a_read_and_no_compare_and_set_is_hedged_at_a_node_that_answers_pings(self) -> None:
        await self.connected()
        self.a.work_seconds = 1
        self.assertAlmostEqual(await self.seconds_of(self.default.get("key")), 0.51, delta=0.01)
        await self.names.put("key", "v", context=b"read")
        self.assertEqual((self.counts(), self.client.counters["retries"]), ([2, 1, 0], 1))

    async def test_other_writes_wait_for_their_node(self) -> None:
        await self.names.put("carried", "v")
        writes = [
            lambda: self.names.put("key", "v"),
            lambda: self.names.put("carried", "v"),
            lambda: self.names.put("key", "v", if_absent=True),
            lambda: self.names.put("key", "v", context=b""),
            lambda: self.names.increment("key"),
            lambda: self.default.put("key", "v"),
            lambda: self.default.put("key", "v", context=b"read"),
            lambda: self.views.increment("key"),
            lambda: self.views.put("key", "1"),
        ]
        for write in writes:
            await self.freeze_the_first_owner()
            await self.assert_fails(write(), "DEADLINE", unknown=True)
            self.assertEqual(self.counts(), [1, 0, 0])

    async def test_an_atomic_update_is_hedged_only_if_it_has_read_a_value(self) -> None:
        def freeze_and_change(_: str | None) -> str:
            self.a.freeze()
            self.later(1, self.a.thaw)
            return "new"

        for values, expected in (([], [2, 0, 0]), ([b"old"], [2, 1, 0])):
            for _ in range(3):
                await self.connected()
            self.a.values = values
            await self.names.update("key", freeze_and_change)
            self.assertEqual(self.counts(), expected)

    async def test_latest_values_and_sets_go_on_after_half_a_second(self) -> None:
        for write in (lambda: self.profiles.put("key", "v"), lambda: self.carts.add("key", "book")):
            await self.freeze_the_first_owner()
            self.assertAlmostEqual(await self.seconds_of(write()), 0.52, delta=0.01)
            self.assertEqual(self.attempts(), [1, 2])

    async def test_an_update_of_siblings_waits_for_its_node(self) -> None:
        await self.connected()
        self.later(0.0008, self.a.freeze)
        with self.assertRaises(quorate.QuorateError) as raised:
            await self.client.bucket("default", quorate.text_codec(quorate.latest)).update("key", lambda _: "v")
        self.assertTrue(raised.exception.outcome_unknown)
        self.assertEqual(self.counts(), [2, 0, 0])

    async def test_an_update_of_a_map_waits_for_its_node(self) -> None:
        await self.connected()
        self.later(0.0008, self.a.freeze)
        with self.assertRaises(quorate.QuorateError) as raised:
            await self.client.bucket("default", quorate.MAP).update("key", lambda _: {"city": "Oslo"})
        self.assertTrue(raised.exception.outcome_unknown)
        self.assertEqual(self.counts(), [2, 0, 0])

    async def test_a_lease_of_two_seconds_survives_a_frozen_or_cut_first_owner(self) -> None:
        def cut() -> None:
            self.a.refuse = lambda _: "NOT_ENOUGH_REPLICAS_ALIVE"

        for fault in self.a.freeze, cut:
            self.a.thaw()
            for connection in self.a.connections:
                connection.close()
            for _ in range(3):
                await self.connected()
            async with await self.names.lease("key", 2) as lease:
                self.assertEqual(self.counts(), [1, 0, 0])
                fault()
                await asyncio.sleep(10)
                self.assertTrue(lease.held)
