"""Writes that wait for one key share requests. All times here are virtual."""

import asyncio
from collections.abc import Awaitable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from fake_node import PATIENCE_SECONDS, NodeTestCase
from virtual_cluster import VirtualTestCase

import quorate
from quorate._combining import MAX_GROUP_ITEMS, MAX_SKIPPED_BYTES


async def outcomes(*calls: Awaitable[object]) -> list[str]:
    def name(result: object) -> str:
        if isinstance(result, quorate.QuorateError):
            return result.reason + "?" * result.outcome_unknown
        return type(result).__name__ if isinstance(result, BaseException) else "ok"

    return [name(result) for result in await asyncio.gather(*calls, return_exceptions=True)]


class PutTest(VirtualTestCase):
    def puts(self, values: str, **options: Any) -> list[asyncio.Task[quorate.WriteResult]]:
        return [asyncio.create_task(self.default.put("key", value, **options)) for value in values]

    def sent(self) -> str:
        return "".join(request.value.decode()[0] for request in self.a.requests if hasattr(request, "value"))

    async def test_only_the_last_is_sent_and_the_others_get_the_context_from_before(self) -> None:
        results = await asyncio.gather(*self.puts("abcd"))
        self.assertEqual([result.context for result in results], [b"after a", b"after a", b"after a", b"after d"])
        self.assertEqual([(event.operation, event.attempts, event.error) for event in self.heard], [("put", 1, None)] * 4)
        await self.default.put("key", "e")
        self.assertEqual([(put.value, put.context) for put in self.a.requests], [(b"a", b""), (b"d", b"after a"), (b"e", b"after d")])

    async def test_nothing_is_skipped_without_an_earlier_context(self) -> None:
        self.a.refuse = lambda put: "STORAGE_FULL" if put.value == b"a" else None
        await outcomes(*self.puts("abcd"))
        self.assertEqual(self.sent(), "abd")

    async def test_a_group_ends_at_other_options_and_other_writes(self) -> None:
        await asyncio.gather(*self.puts("abc"), *self.puts("de", ttl=60), asyncio.create_task(self.default.delete("key")), *self.puts("fg"))
        self.assertEqual((self.sent(), len(self.a.requests)), ("aceg", 5))

    async def test_puts_that_are_not_plain_or_are_linearizable_or_large_are_all_sent(self) -> None:
        await self.connected()
        for options in ({"context": b"read"}, {"if_absent": True}, {"if_current": True}, {"keep_ttl": True}):
            await asyncio.gather(*self.puts("abc", **options))
        await asyncio.gather(*(self.names.put("key", value) for value in "abc"))
        await asyncio.gather(*(self.default.put("key", value * MAX_SKIPPED_BYTES) for value in "abc"))
        self.assertEqual(self.sent(), "abc" * 6)

    async def test_puts_of_counters_and_sets_are_all_sent(self) -> None:
        for bucket in (self.views, self.carts):
            await asyncio.gather(*(bucket.put("key", value) for value in "abc"))
        self.assertEqual(self.sent(), "abc" * 2)

    async def test_a_type_of_a_later_release_gets_all_puts_and_no_update(self) -> None:
        future = self.client.bucket("future")
        await asyncio.gather(*(future.put("key", value) for value in "abc"))
        self.assertEqual(await outcomes(future.update("key", lambda _: "d")), ["WRONG_BUCKET_TYPE"])
        self.assertEqual(self.sent(), "abc")

    async def test_a_group_frees_its_lane_when_all_its_callers_are_cancelled(self) -> None:
        await self.connected()
        self.a.work_seconds = 1
        puts = self.puts("abc")
        await asyncio.sleep(1.1)
        self.a.work_seconds = 0
        for put in puts:
            put.cancel()
        self.assertLess(await self.seconds_of(self.default.put("key", "d")), 0.1)
        self.assertEqual((await outcomes(*puts), self.sent()), (["ok", "CancelledError", "CancelledError"], "acd"))

    async def test_the_others_go_on_if_the_last_is_refused(self) -> None:
        self.a.refuse = lambda put: "STORAGE_FULL" if put.value == b"d" else None
        self.assertEqual((await outcomes(*self.puts("abcd")), self.sent()), (["ok", "ok", "ok", "STORAGE_FULL"], "adc"))
        self.assertEqual([event.error is None for event in self.heard], [True, False, True, True])

    async def test_all_share_an_unknown_outcome(self) -> None:
        self.a.refuse = lambda put: "INTERNAL" if put.value == b"c" else None
        self.assertEqual((await outcomes(*self.puts("abc")), self.sent()), (["ok", "INTERNAL?", "INTERNAL?"], "ac"))
        self.assertIsNot(self.heard[1].error, self.heard[2].error)

    async def test_a_put_that_was_cancelled_while_it_waited_is_not_sent(self) -> None:
        await self.connected()
        self.a.work_seconds = 1
        puts = self.puts("abcd")
        self.later(0.5, puts[3].cancel)
        self.assertEqual((await outcomes(*puts), self.sent()), (["ok", "ok", "ok", "CancelledError"], "ac"))

    async def test_cancelling_the_first_and_the_last_of_a_group_harms_neither_the_others_nor_the_order(self) -> None:
        await self.connected()
        self.a.work_seconds = 1
        puts = self.puts("abcd")
        await asyncio.sleep(1.5)
        puts[1].cancel()
        puts[3].cancel()
        self.assertEqual(await outcomes(*puts, *self.puts("e")), ["ok", "CancelledError", "ok", "CancelledError", "ok"])
        self.assertEqual((self.sent(), self.a.requests[-1].context, len(self.heard)), ("ade", b"after d", 3))

    async def test_each_put_keeps_its_deadline(self) -> None:
        await self.connected()
        self.a.work_seconds = 1
        early = self.puts("ab", timeout=1.8)
        await asyncio.sleep(0.5)
        self.assertEqual((await outcomes(*early, *self.puts("c", timeout=1.8)), self.sent()), (["ok", "DEADLINE", "ok"], "ac"))
        self.assertEqual(await outcomes(*self.puts("abc", timeout=1.8)), ["ok", "DEADLINE", "DEADLINE?"])
        self.assertEqual(len(self.heard), 6)

    async def test_closing_the_client_ends_a_group(self) -> None:
        await self.connected()
        self.a.work_seconds = 1
        puts = self.puts("abc")
        await asyncio.sleep(1.5)
        await self.client.close()
        results = await outcomes(*puts)
        self.assertEqual((results[0], results[1].rstrip("?"), results[2]), ("ok", "CLIENT_CLOSED", "CLIENT_CLOSED?"))


class AddTest(VirtualTestCase):
    def adds(self, items: str, **options: Any) -> list[asyncio.Task[None]]:
        return [asyncio.create_task(self.carts.add("key", item, **options)) for item in items]

    def sent(self) -> list[str]:
        return [b"".join(request.add).decode() or "-" for request in self.a.requests]

    async def test_adds_share_a_request_but_do_not_pass_a_removal(self) -> None:
        await asyncio.gather(
            *self.adds("abc"), asyncio.create_task(self.carts.remove("key", "b")), *self.adds("de"), *self.adds("f", ttl=9)
        )
        self.assertEqual(self.sent(), ["a", "bc", "-", "de", "f"])
        self.assertEqual([(event.operation, event.attempts) for event in self.heard], [("update_set", 1)] * 7)

    async def test_removals_share_a_request_but_do_not_pass_an_add(self) -> None:
        calls = [(self.carts.add if item.isupper() else self.carts.remove)("key", item) for item in "abcDEfg"]
        await asyncio.gather(*calls, self.carts.remove("key", "h", w=3))
        sent = [(b"".join(request.add), b"".join(request.remove)) for request in self.a.requests]
        self.assertEqual(sent, [(b"", b"a"), (b"", b"bc"), (b"DE", b""), (b"", b"fg"), (b"", b"h")])
        self.assertEqual([(event.operation, event.attempts) for event in self.heard], [("update_set", 1)] * 8)

    async def test_a_refused_removal_fails_only_its_own_call(self) -> None:
        self.a.refuse = lambda request: "VALUE_TOO_LARGE" if b"c" in request.remove else None
        self.assertEqual(await outcomes(*(self.carts.remove("key", item) for item in "abcd")), ["ok", "ok", "VALUE_TOO_LARGE", "ok"])

    async def test_items_for_a_bucket_of_an_unknown_type_share_no_request(self) -> None:
        await asyncio.gather(*(self.client.bucket("unlisted").add("key", item) for item in "abc"))
        self.assertEqual(self.sent(), ["a", "b", "c"])

    async def test_a_request_has_a_bounded_size(self) -> None:
        await asyncio.gather(*self.adds("x" * (MAX_GROUP_ITEMS + 3)))
        await asyncio.gather(*(self.carts.add("key", "x" * 30_000) for _ in range(4)))
        self.assertEqual([len(request.add) for request in self.a.requests], [1, MAX_GROUP_ITEMS, 2, 1, 2, 1])

    async def test_a_refused_item_fails_only_its_own_call(self) -> None:
        self.a.refuse = lambda request: "VALUE_TOO_LARGE" if b"c" in request.add else None
        self.assertEqual(await outcomes(*self.adds("abcd")), ["ok", "ok", "VALUE_TOO_LARGE", "ok"])
        self.assertEqual((self.sent(), len(self.heard)), (["a", "bcd", "b", "c", "d"], 4))

    async def test_a_request_is_not_retried_when_all_its_callers_are_cancelled(self) -> None:
        await self.connected()
        for node in self.nodes:
            node.refuse = lambda request: "OVERLOADED" if b"b" in request.add else None
        adds = self.adds("abc")
        await asyncio.sleep(0.1)
        for add in adds:
            add.cancel()
        await asyncio.sleep(5)
        self.assertEqual(self.counts(), [2, 0, 0])

    async def test_an_add_whose_time_ends_during_the_request_has_an_unknown_outcome(self) -> None:
        await self.connected()
        self.a.work_seconds = 0.4
        early = self.adds("ab", timeout=0.7)
        await asyncio.sleep(0.2)
        self.assertEqual((await outcomes(*early, *self.adds("c", timeout=0.7)), self.sent()), (["ok", "DEADLINE?", "ok"], ["a", "bc"]))


class ThreadsTest(NodeTestCase):
    def test_the_puts_of_threads_and_event_loops_all_end_and_are_heard_once(self) -> None:
        heard: list[quorate.CallEvent] = []
        blocking = self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS, listener=heard.append)).bucket("default")
        awaited = quorate.AsyncClient(self.node.address, timeout=PATIENCE_SECONDS, listener=heard.append).bucket("default")

        async def put_in_a_new_loop() -> None:
            await asyncio.gather(*(awaited.put("key", "v") for _ in range(5)))

        with ThreadPoolExecutor(8) as threads:
            list(threads.map(lambda _: blocking.put("key", "v"), range(40)))
            list(threads.map(lambda _: asyncio.run(put_in_a_new_loop()), range(8)))
        self.assertEqual([event.error for event in heard], [None] * 80)
