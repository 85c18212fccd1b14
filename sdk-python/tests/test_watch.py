import asyncio
import unittest

from virtual_cluster import VirtualTestCase

import quorate
from quorate import _messages as pb
from quorate._watch import hash_range


class WatchTest(unittest.TestCase):
    def setUp(self) -> None:
        self.bucket = self.enterContext(quorate.Client("127.0.0.1:1")).bucket("default")

    def test_a_text_without_the_cursor_of_the_feed_is_refused(self) -> None:
        for text in ("", "é", "no cursor", "Zg", "cwAA", "cwAAAAB4", "cwAAAAJ4", "c_____94", "cHg"):
            self.assertRaisesRegex(ValueError, "not the cursor", self.bucket.watch, cursor=text)

    def test_parts_cover_all_hashes_once(self) -> None:
        ranges = [[int.from_bytes(end) for end in hash_range((index, 7))] for index in range(7)]
        self.assertEqual([first for first, _ in ranges] + [2**128], [0] + [last + 1 for _, last in ranges])

    def test_a_part_outside_its_count_is_refused(self) -> None:
        for part in ((4, 4), (-1, 4), (0, 0), (0.5, 2), 3):
            self.assertRaisesRegex(ValueError, "part must be", self.bucket.watch, part=part)


class SeparatorTest(VirtualTestCase):
    async def serve_pages(self, *, ring_refusals: int = 0) -> None:
        await self.connected()
        for node in self.nodes:
            node.page = pb.ChangesResponse(entries=[{"key": b"a/b"}], cursor=b"next").SerializeToString()
            node.ring_refusals = ["OVERLOADED"] * ring_refusals

    def create(self, bucket: str) -> None:
        for node in self.nodes:
            node.new_buckets = [{"name": bucket, "id": 100, "n": 3, "separator": b"/"}]

    async def partition_key(self, watch: quorate.AsyncWatch[str]) -> object:
        return (await anext(watch)).entries[0].partition_key

    async def test_the_known_ring_serves_until_a_node_sends_its_own(self) -> None:
        await self.serve_pages(ring_refusals=2)
        self.create("default")
        watch = self.default.watch()
        self.assertEqual([await self.partition_key(watch) for _ in range(2)], [None, "a"])

    async def test_a_watch_asks_until_a_ring_has_its_bucket(self) -> None:
        await self.serve_pages(ring_refusals=4)
        self.later(2, self.create, "new")
        self.assertEqual(await self.partition_key(self.client.bucket("new").watch()), "a")

    async def test_a_watch_stops_asking_at_its_deadline(self) -> None:
        await self.serve_pages()
        failure = self.assert_fails(anext(self.client.bucket("dropped").watch(timeout=3)), "BUCKET_NOT_FOUND")
        self.assertAlmostEqual(await self.seconds_of(failure), 2.87, delta=0.13)

    async def test_a_ring_that_another_call_has_fetched_meanwhile_is_not_enough(self) -> None:
        await self.serve_pages()
        self.later(0.0035, self.create, "default")  # This is after the second fetch, which begins while the last watch waits.
        others = asyncio.gather(*(self.partition_key(self.profiles.watch()) for _ in range(2)))
        await asyncio.sleep(0.0002)
        self.assertEqual(await self.partition_key(self.default.watch()), "a")
        self.assertEqual(await others, [None, None])


class IdleTest(VirtualTestCase):
    def serve(self, *keys: bytes, caught_up: bool = True) -> None:
        for node in self.nodes:
            node.page = pb.ChangesResponse(entries=[{"key": key} for key in keys], cursor=b"next", caught_up=caught_up).SerializeToString()

    async def idle_watch(self) -> quorate.AsyncWatch[str]:
        await self.connected()
        self.serve()
        watch = self.default.watch(timeout=1)
        for _ in range(2):
            await anext(watch)
        self.forget()
        return watch

    async def test_only_a_call_that_has_waited_in_vain_makes_the_next_wait_longer(self) -> None:
        watch = await self.idle_watch()
        self.assertAlmostEqual(await self.seconds_of(anext(watch)), 2, delta=0.01)
        self.serve(b"changed")
        await anext(watch)
        self.serve(caught_up=False)
        for _ in range(2):
            await anext(watch)
        self.assertEqual(sorted(wait for node in self.nodes for wait in node.waits), [0, 0.2, 0.2, 0.2, 2, 2])

    async def test_a_caller_that_gives_up_during_the_long_wait_gets_the_next_page(self) -> None:
        watch = await self.idle_watch()
        with self.assertRaises(TimeoutError):
            await asyncio.wait_for(anext(watch), 1)
        self.assertAlmostEqual(await self.seconds_of(anext(watch)), 0.2, delta=0.01)

    async def test_a_long_wait_costs_one_ping_in_half_a_second(self) -> None:
        await anext(await self.idle_watch())
        self.assertEqual(sum(len(node.pings) for node in self.nodes), 3)

    async def test_a_node_that_freezes_late_in_the_wait_is_left_within_a_second(self) -> None:
        page = asyncio.ensure_future(anext(await self.idle_watch()))
        await asyncio.sleep(1.1)
        next(node for node in self.nodes if node.open_calls).freeze()
        self.serve(b"changed")
        self.assertLess(await self.seconds_of(page), 1)

    async def test_cancelling_a_watch_ends_its_call(self) -> None:
        page = asyncio.ensure_future(anext(await self.idle_watch()))
        await asyncio.sleep(0.1)
        self.assertEqual(sum(node.open_calls for node in self.nodes), 1)
        page.cancel()
        await asyncio.sleep(0.001)
        self.assertEqual(sum(node.open_calls for node in self.nodes), 0)
