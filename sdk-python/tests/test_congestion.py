import asyncio
import unittest

from test_order import vectors
from virtual_cluster import VirtualTestCase

import quorate
from quorate._limit import SendLimit


class LimitTest(unittest.TestCase):
    def test_agrees_with_the_vectors(self) -> None:
        rows = vectors("limit-vectors.csv")
        self.assertGreater(len(rows), 50)
        limit, round_trip_seconds = SendLimit(), 0.0
        for row in rows:
            event, seconds, size = row["event"], int(row["millis"]) / 1000, int(row["size"] or 0)
            keys = int(row["keys"] or 1)
            if event == "new":
                limit, round_trip_seconds = SendLimit(), seconds
                continue
            limit.advance(seconds, round_trip_seconds)
            if event == "fits":
                self.assertEqual(limit.fits(size), row["fits"] == "1", row)
            elif event == "pinged":
                limit.pinged()
            elif event == "released":
                limit.release()
            for number in range(int(row["first"] or 1), int(row["last"] or 0) + 1):
                if event == "sent":
                    self.assertEqual(limit.sent(keys, size), number)
                else:
                    limit.answered(number, keys, size, succeeded=event == "succeeded")


class BacklogTest(VirtualTestCase):
    def gets(self, count: int, key: str = "key", timeout: float = 5) -> asyncio.Future[list[str | BaseException | None]]:
        return asyncio.gather(*(self.default.get(key, timeout=timeout) for _ in range(count)), return_exceptions=True)

    async def test_the_backlog_of_a_busy_node_waits_in_the_client(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 0.4
        gets = self.gets(200)
        await asyncio.sleep(0.39)
        self.assertEqual(self.counts(), [64, 0, 0])
        self.assertEqual(await gets, [None] * 200)

    async def test_the_limit_grows_with_successes_and_not_with_refusals(self) -> None:
        self.replicas = 1
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 0.01
        self.assertLess(await self.seconds_of(self.gets(2000, "served")), 0.1)
        self.a.work_seconds = 2
        await self.gets(1, timeout=10)
        self.a.work_seconds, self.a.refuse = 0.01, lambda _: "KEY_TOO_LARGE"
        self.assertGreater(await self.seconds_of(self.gets(2000, "refused")), 0.3)

    async def test_an_abandoned_attempt_counts_until_its_answer(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 0.4
        await self.gets(64, timeout=0.1)
        await self.gets(1, timeout=0.1)
        self.assertEqual(self.counts(), [64, 0, 0])

    async def test_calls_that_wait_for_a_locked_key_hold_up_no_others(self) -> None:
        await self.connected()
        self.a.work_seconds_of[b"locked"] = 0.4
        locked = self.gets(1000, "locked")
        await asyncio.sleep(0)
        self.assertLess(await self.seconds_of(self.default.get("other")), 0.1)
        await locked

    async def test_leases_and_pages_wait_for_no_backlog(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds_of[b"key"] = True, 0.4
        gets = self.gets(200)
        await asyncio.sleep(0.01)
        self.assertLess(await self.seconds_of(self.names.lease("lease", ttl=60)), 0.1)
        self.assertLess(await self.seconds_of(anext(aiter(self.default.scan()), None)), 0.1)
        await gets

    async def test_the_newest_call_goes_first_once_the_oldest_has_used_half_of_its_time(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 0.45
        old = self.gets(1000, timeout=0.8)
        await asyncio.sleep(0.42)
        self.assertLess(await self.seconds_of(self.default.get("new")), 0.5)
        self.assertEqual(self.a.requests[64].key, b"new")
        await old

    async def test_a_write_that_has_only_waited_in_the_client_has_a_known_outcome(self) -> None:
        await self.just_answered()
        self.a.backlog, self.a.work_seconds = True, 0.4
        gets = self.gets(64)
        await asyncio.sleep(0.01)
        await self.assert_fails(self.default.put("key", "v", timeout=0.1), "DEADLINE", unknown=False)
        await gets

    async def test_an_overdue_get_is_not_repeated_while_its_node_has_a_backlog(self) -> None:
        await self.connected()
        self.a.backlog, self.a.work_seconds = True, 2
        await self.default.get("key")
        self.assertEqual(self.counts(), [1, 0, 0])

    async def test_a_pause_before_a_retry_lasts_up_to_twice_its_length(self) -> None:
        await self.connected()
        self.a.refuse = lambda _: "OVERLOADED"
        self.random.return_value = 0.99
        self.assertAlmostEqual(await self.seconds_of(self.default.get("key")), 0.4, delta=0.01)


class SlowLineTest(VirtualTestCase):
    """Each node is behind a line of 10 Mbit/s with a round trip of 80 ms."""

    def setUp(self) -> None:
        super().setUp()
        for node in self.nodes:
            node.hop_seconds, node.bytes_per_second, node.time_millis = 0.04, 1_250_000, 1

    async def test_a_large_put_is_sent_once(self) -> None:
        await self.connected()
        await self.profiles.put("key", "v" * 1_000_000)
        self.assertEqual(self.counts(), [1, 0, 0])

    async def test_a_large_get_and_those_behind_it_are_sent_once(self) -> None:
        await self.connected()
        self.a.values = [bytes(1_000_000)]
        documents = self.client.bucket("profiles", quorate.BYTES)
        await asyncio.gather(*(documents.get("key") for _ in range(3)))
        self.assertEqual(self.counts(), [3, 0, 0])

    async def test_a_get_is_not_hedged_when_the_whole_line_stalls_after_a_large_answer(self) -> None:
        await self.connected()
        self.a.values = [bytes(300_000)]
        documents = self.client.bucket("profiles", quorate.BYTES)
        await documents.get("key")
        for node in self.nodes:
            node.freeze()
            self.later(0.25, node.thaw)
        await documents.get("key")
        self.assertEqual(self.client.counters["retries"], 0)

    async def test_a_node_that_freezes_during_an_upload_is_left_when_the_window_is_over(self) -> None:
        await self.connected()
        self.later(0.3, self.a.freeze)
        self.assertAlmostEqual(await self.seconds_of(self.profiles.put("key", "v" * 1_000_000)), 1.58 + 0.96, delta=0.1)
        self.assertEqual(self.client.counters["free_moves"], 1)

    async def test_short_silences_are_no_reason_to_repeat_a_write(self) -> None:
        await self.connected()
        self.a.freeze()
        for step in range(1, 9):
            self.later(0.25 * step, self.a.announce, None)
        self.later(2.1, self.a.thaw)
        await self.profiles.put("key", "v")
        self.assertEqual(self.counts(), [1, 0, 0])
