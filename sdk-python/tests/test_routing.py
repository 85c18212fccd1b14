"""Calls find the owners that are well. All times here are virtual."""

import asyncio
import itertools

from virtual_cluster import VirtualTestCase

from quorate._order import key_draw


class PingTest(VirtualTestCase):
    async def test_a_healthy_node_gets_one_ping_and_an_idle_client_has_no_timer(self) -> None:
        for _ in range(500):
            await self.default.get("key")
        await asyncio.sleep(0.1)
        waits = self.time.waits
        await asyncio.sleep(60)
        self.assertEqual((len(self.a.pings), self.counts(), self.time.waits - waits), (1, [500, 0, 0], 1))

    async def test_a_node_that_only_takes_long_is_pinged_ten_times_a_second_and_keeps_its_call(self) -> None:
        await self.just_answered()
        self.a.work_seconds = 1
        began = self.time.now
        await self.default.put("key", "v")
        self.assertAlmostEqual(self.a.pings[0] - began, 0.01)
        self.assertGreaterEqual(min(later - earlier for earlier, later in itertools.pairwise(self.a.pings)), 0.1)
        self.assertEqual((len(self.a.pings), self.counts()), (10, [1, 0, 0]))

    async def test_a_frozen_node_gets_one_ping_and_no_further_call_until_a_later_ping_is_quick(self) -> None:
        await self.connected()
        self.a.freeze()
        for _ in range(20):
            await self.default.get("key")
            await asyncio.sleep(0.1)
        self.assertEqual((len(self.a.pings), self.counts()), (1, [1, 20, 0]))
        await asyncio.sleep(1)
        waits = self.time.waits
        await asyncio.sleep(10)
        self.assertEqual(self.time.waits - waits, 1)
        self.a.thaw()
        await asyncio.sleep(0.01)
        await self.default.get("key")
        self.assertEqual(self.counts(), [1, 21, 0])
        await asyncio.sleep(0.01)
        await self.default.get("key")
        self.assertEqual(self.counts(), [2, 21, 0])

    async def test_a_link_that_has_become_slow_stays_unused_by_rare_calls(self) -> None:
        await self.connected()
        self.a.hop_seconds = 0.05
        for _ in range(10):
            await self.default.get("key")
            await asyncio.sleep(1)
        self.assertEqual(self.counts(), [1, 10, 0])

    async def test_a_distant_node_is_not_late(self) -> None:
        self.a.hop_seconds = 0.1
        for _ in range(10):
            await self.default.get("key")
        self.assertEqual(self.counts(), [10, 0, 0])

    async def test_a_blocked_event_loop_makes_no_node_late(self) -> None:
        def block() -> None:
            self.time.now += 0.7

        self.a.work_seconds = 0.025
        for offset in range(30):
            for connection in self.a.connections:
                connection.close()
            await asyncio.sleep(2)
            await self.connected()
            await self.connected()
            self.later(offset * 0.00079, block)
            self.later(offset * 0.00079 + 0.7001, block)
            for _ in range(3):
                await self.default.get("key")
            self.assertEqual(self.counts(), [3, 0, 0], offset)

    async def test_a_page_causes_no_pings_and_no_ticks_for_half_a_second(self) -> None:
        await self.connected()
        self.a.freeze()
        self.later(0.45, self.a.thaw)
        waits = self.time.waits
        self.assertEqual([entry async for entry in self.default.scan()], [])
        self.assertEqual(self.a.pings, [])
        self.assertLess(self.time.waits - waits, 10)

    async def test_a_page_leaves_a_frozen_node_after_half_a_second(self) -> None:
        await self.connected()
        self.a.freeze()
        self.assertAlmostEqual(await self.seconds_of(anext(self.default.scan(), None)), 0.55, delta=0.03)
        self.assertEqual(len(self.a.pings), 1)

    async def test_a_silent_node_that_owes_no_answer_gets_a_new_connection(self) -> None:
        await self.connected()
        self.a.freeze()
        self.assertEqual([entry async for entry in self.default.scan()], [])
        await asyncio.sleep(10)
        self.a.thaw()
        for _ in range(2):
            await self.default.get("key")
            await asyncio.sleep(0.01)
        self.assertEqual((self.counts(), [connection.accepts_calls for connection in self.a.connections]), ([1, 1, 0], [False, True]))


class ChoiceTest(VirtualTestCase):
    async def test_a_node_keeps_the_keys_whose_draw_is_below_its_share(self) -> None:
        await self.connected()
        keys = [b"key%d" % number for number in range(200)]
        for share, limit in ((0, 0), (25, 25), (None, 100)):
            self.a.announce(share)
            await asyncio.sleep(0.01)
            for call in (self.default.get, self.names.delete):
                self.forget()
                await asyncio.gather(*map(call, keys))
                self.assertEqual({request.key for request in self.a.requests}, {key for key in keys if key_draw(key) < limit})
                self.assertEqual(sum(self.counts()), len(keys))

    async def test_calls_stay_if_all_owners_limp(self) -> None:
        for node in self.nodes:
            node.share, node.work_seconds = 0, 0.1
        for _ in range(3):
            await self.connected()
        await self.default.get("key")
        self.assertEqual(self.counts(), [1, 0, 0])

    async def test_a_node_that_was_unreachable_is_connected_again_without_risking_a_call(self) -> None:
        self.a.reachable = False
        await self.connected()
        self.a.reachable = True
        await self.default.get("key")
        self.assertEqual(self.counts(), [0, 1, 0])
        await asyncio.sleep(0.01)
        await self.default.get("key")
        self.assertEqual(self.counts(), [1, 1, 0])

    async def test_an_unsent_write_leaves_a_node_that_does_not_greet_for_free(self) -> None:
        self.a.freeze()
        await self.views.increment("key")
        self.a.thaw()
        await asyncio.sleep(1)
        self.assertEqual((self.counts(), self.b.requests[0].options.attempt, self.client.counters["retries"]), ([0, 1, 0], 1, 0))

    async def test_a_refusal_moves_to_each_untried_owner_without_delay_or_budget(self) -> None:
        await self.connected()
        for reason in ("NOT_ENOUGH_REPLICAS_ALIVE", "NODE_DRAINING", "NODE_STARTING"):
            self.forget()
            self.a.refuse = self.b.refuse = lambda _, reason=reason: reason
            self.assertLess(await self.seconds_of(self.views.increment("key")), 0.01)
            self.assertEqual((self.counts(), self.c.requests[0].options.attempt, self.client.counters["retries"]), ([1, 1, 1], 1, 0))

    async def test_the_backoff_holds_when_all_owners_have_refused(self) -> None:
        await self.connected()
        for node in self.nodes:
            node.refuse = lambda _: "NOT_ENOUGH_REPLICAS_ALIVE"
        seconds = await self.seconds_of(self.assert_fails(self.default.put("key", "v"), "NOT_ENOUGH_REPLICAS_ALIVE"))
        self.assertEqual((self.counts(), self.client.counters["retries"]), ([3, 2, 2], 4))
        self.assertGreater(seconds, 0.8)

    async def test_an_overloaded_node_costs_delay_and_budget(self) -> None:
        await self.connected()
        self.a.refuse = lambda _: "OVERLOADED"
        self.assertGreater(await self.seconds_of(self.default.get("key")), 0.2)
        self.assertEqual((self.counts(), self.client.counters["retries"]), ([1, 1, 0], 1))

    async def test_a_refusal_does_not_move_a_write_that_its_node_may_have_applied(self) -> None:
        await self.connected()
        reasons = iter(["QUORUM_NOT_MET", "NOT_ENOUGH_REPLICAS_ALIVE", None])
        self.a.refuse = lambda _: next(reasons)
        await self.views.increment("key")
        self.assertEqual(self.counts(), [3, 0, 0])

    async def test_a_write_that_may_have_been_applied_does_not_go_to_another_boot_of_its_node(self) -> None:
        def restart() -> None:
            self.a.boot += 1
            self.a.connections[-1].close()

        await self.connected()
        self.a.work_seconds = 0.2
        self.later(0.1, restart)
        await self.assert_fails(self.views.increment("key"), "CONNECTION_LOST", unknown=True)
        self.assertEqual(self.counts(), [1, 0, 0])

    async def test_a_page_of_a_watch_outlasts_more_refusals_than_a_get(self) -> None:
        await self.connected()
        for node in self.nodes:
            node.page_refusals = ["QUORUM_NOT_MET"] * 2
        self.assertEqual((await anext(aiter(self.default.watch()))).entries, [])
        self.assertEqual(self.client.counters["retries"], 6)


class LoadBalancerTest(VirtualTestCase):
    def setUp(self) -> None:
        super().setUp()
        for node in self.nodes:
            node.reachable = False

    async def test_a_share_of_zero_brings_a_new_connection_and_calls_finish_on_the_old_one(self) -> None:
        self.balanced = [self.a, self.b]
        await self.connected()
        self.a.work_seconds = 1
        self.later(0.1, self.a.announce, 0)
        slow = asyncio.create_task(self.views.increment("key"))
        await asyncio.sleep(0.2)
        await self.views.increment("key")
        await slow
        self.assertEqual((self.counts(), self.a.connections[0].accepts_calls), ([1, 1, 0], False))

    async def test_it_connects_at_most_once_a_second(self) -> None:
        self.balanced = [self.a] * 100
        await self.connected()
        self.a.announce(0)
        for _ in range(25):
            await asyncio.sleep(0.1)
            await self.default.get("key")
        self.assertEqual(len(self.a.connections), 1 + 3)

    async def test_a_read_at_a_frozen_node_is_hedged_on_the_new_connection_and_the_old_one_is_closed(self) -> None:
        self.balanced = [self.a, self.b]
        await self.connected()
        self.a.freeze()
        self.assertLess(await self.seconds_of(self.default.get("key")), 0.07)
        await asyncio.sleep(10)
        self.assertEqual((self.counts(), self.a.connections[0].accepts_calls), ([1, 1, 0], False))

    async def test_writes_wait_for_a_connection_that_does_not_end_at_the_frozen_node(self) -> None:
        self.balanced = [self.a, self.a, self.b]
        await self.just_answered()
        self.a.freeze()
        await self.assert_fails(self.views.increment("key", timeout=0.1), "DEADLINE", unknown=True)
        await self.views.increment("key")
        self.assertEqual(self.counts(), [1, 1, 0])
