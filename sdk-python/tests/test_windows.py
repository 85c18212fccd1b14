import asyncio

from virtual_cluster import VirtualTestCase


class WindowTest(VirtualTestCase):
    """The nodes' timestamps stand at 100,000, far ahead of their time, so that the windows do not depend on the moment."""

    def setUp(self) -> None:
        super().setUp()
        for node in self.nodes:
            node.time_millis, node.lead_millis = 1, 99_999
            node.hop_seconds = 0.0004  # The round trip adds no whole millisecond to a window.

    def windows(self) -> list[tuple[int, int]]:
        sent = [request.options.window for node in self.nodes for request in node.requests]
        return [(window.after_millis, window.until_millis) for window in sent]

    async def test_a_repeated_write_comes_after_the_open_attempt(self) -> None:
        await self.connected()
        self.a.freeze()
        await self.profiles.delete("key")
        self.assertEqual(self.windows(), [(0, 100_500), (100_500, 101_000)])

    async def test_a_repetition_tells_the_time_since_the_first_attempt_that_may_have_been_applied(self) -> None:
        await self.connected()
        self.a.work_seconds, self.b.work_seconds = 0.008, 0.005
        self.a.refuse = lambda _: "OVERLOADED@200000"
        self.b.refuse = lambda _: "QUORUM_NOT_MET@300000"
        await self.profiles.put("key", "v")
        first, second, third = (request.options.call_age_millis for node in self.nodes for request in node.requests)
        self.assertEqual((first, second), (0, 0))
        self.assertIn(third, (6, 7))  # The work of the second node, its round trip, and the turns of the event loop.

    async def test_the_age_of_a_hedge_counts_from_the_open_attempt(self) -> None:
        await self.connected()
        self.a.freeze()
        seconds = await self.seconds_of(self.profiles.put("key", "v"))
        self.assertAlmostEqual(self.b.requests[-1].options.call_age_millis, 1000 * seconds, delta=5)

    async def test_only_the_success_of_the_last_attempt_counts(self) -> None:
        await self.connected()
        self.a.freeze()
        self.b.work_seconds = 1
        self.later(0.8, self.a.thaw)
        self.assertGreater(await self.seconds_of(self.profiles.put("key", "v")), 1.5)

    async def test_a_hedge_that_hangs_is_repeated_with_a_later_window(self) -> None:
        await self.connected()
        self.a.freeze()
        self.b.work_seconds = 0.2
        self.later(0.6, self.b.freeze)
        self.later(0.8, self.a.thaw)
        await self.profiles.put("key", "v")
        self.assertEqual(max(self.windows()), (101_000, 101_500))

    async def test_a_missed_window_is_repeated_for_free_with_a_longer_one(self) -> None:
        await self.connected()
        self.a.refuse = lambda _: "OVERLOADED@200000"
        self.b.refuse = lambda _: "QUORUM_NOT_MET@300000"
        await self.profiles.put("key", "v")
        self.assertEqual(self.windows(), [(0, 100_500), (0, 201_000), (201_000, 302_000)])
        self.assertEqual(self.client.counters["retries"], 0)

    async def test_each_attempt_to_change_a_set_has_a_window(self) -> None:
        await self.connected()
        self.a.refuse = lambda _: "OVERLOADED@200000"
        self.b.refuse = lambda _: "QUORUM_NOT_MET@300000"
        carts = self.client.bucket("carts")
        for write in carts.add("key", "book"), carts.remove("key", "book"), carts.delete("key"):
            await write
            self.assertEqual(self.windows(), [(0, 100_500), (0, 201_000), (201_000, 302_000)])
            self.assertEqual(len({node.requests.pop().options.request_id for node in self.nodes}), 1)

    async def test_the_next_window_allows_for_a_slow_cluster(self) -> None:
        await self.connected()
        self.a.work_seconds, self.a.backlog = 1.8, True
        self.a.refuse = lambda _: "OVERLOADED@200000"
        await self.profiles.put("key", "v")
        self.assertAlmostEqual(self.windows()[1][1], 203_600, delta=10)

    async def test_a_window_covers_the_round_trip_and_the_transfer_of_its_message(self) -> None:
        self.a.hop_seconds = 0.3001
        await self.connected()
        await asyncio.gather(*(self.profiles.put(f"key{number}", "v" * 10_000) for number in range(3)))
        self.assertEqual(self.windows(), [(0, 100_500 + 600 + 30)] * 3)

    async def test_a_large_message_shares_the_line_with_the_other_requests(self) -> None:
        await self.connected()
        await asyncio.gather(*(self.profiles.put(f"key{number}", "v" * 100_000) for number in range(2)))
        self.assertEqual(self.windows()[0], (0, 100_500 + 200))

    async def test_after_a_lost_connection_a_repetition_waits_until_a_node_would_wait_for_its_window(self) -> None:
        await self.connected()
        self.a.connections[-1].forgotten = "reset"
        self.assertAlmostEqual(await self.seconds_of(self.profiles.put("key", "v" * 1_000_000)), 0.5, delta=0.02)

    async def test_a_write_whose_window_is_over_at_a_prompt_node_gets_one_more_attempt(self) -> None:
        await self.connected()
        for node in self.nodes:
            node.work_seconds = 3
        self.assertAlmostEqual(await self.seconds_of(self.profiles.put("key", "v")), 3.5, delta=0.05)
        self.assertEqual(self.counts(), [1, 1, 0])

    async def test_the_time_of_a_silent_node_is_carried_forward(self) -> None:
        await self.connected()
        await asyncio.sleep(198)
        await self.profiles.put("key", "v")
        self.assertAlmostEqual(self.windows()[0][1], 200_500, delta=200)

    async def test_other_types_get_no_window(self) -> None:
        await self.connected()
        await self.default.put("key", "v")
        self.assertEqual(self.windows(), [(0, 0)])
