import asyncio
import math
import socket
import threading
import unittest
from collections.abc import Awaitable
from typing import Any
from unittest import mock

from fake_node import PATIENCE_SECONDS, FakeNode, NodeTestCase, refusal

import quorate


class SilentSeedTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.listener.setblocking(False)
        self.client = await self.enterAsyncContext(quorate.AsyncClient(f"127.0.0.1:{self.listener.getsockname()[1]}", timeout=60))
        self.bucket = self.client.bucket("default", quorate.BYTES)

    async def connected(self) -> None:
        self.enterContext((await asyncio.get_running_loop().sock_accept(self.listener))[0])

    async def assert_fails(self, call: Awaitable[object], reason: str) -> None:
        with self.assertRaises(quorate.QuorateError) as caught:
            await call
        self.assertEqual((caught.exception.reason, caught.exception.key, caught.exception.outcome_unknown), (reason, "key", False))

    async def test_times_must_be_numbers_and_none_is_no_option(self) -> None:
        for options in ({"timeout": math.inf}, {"ttl": math.nan}):
            with self.assertRaises(ValueError):
                await self.bucket.put("key", b"", **options)
        await self.assert_fails(self.bucket.put("key", b"", timeout=0.05, ttl=None, context=None), "DEADLINE")

    async def test_the_timeout_ends_the_call(self) -> None:
        await self.assert_fails(self.bucket.put("key", b"", timeout=0.05), "DEADLINE")

    async def test_closing_ends_the_call(self) -> None:
        write = asyncio.create_task(self.bucket.put("key", b""))
        await self.connected()
        await self.client.close()
        await self.assert_fails(write, "CLIENT_CLOSED")

    async def test_a_misspelt_option_is_refused(self) -> None:
        with self.assertRaisesRegex(TypeError, "if_absent"):
            await self.bucket.put("key", b"", ifAbsent=True)


class ClientTest(NodeTestCase):
    async def test_a_cancelled_write_frees_its_key_and_is_not_sent(self) -> None:
        write = asyncio.create_task(self.bucket.put("key", 1))
        asyncio.get_running_loop().call_soon(write.cancel)
        await asyncio.wait([write])
        await self.bucket.put("key", 2)
        self.assertEqual([put.value for put in self.node.writes], [b"2"])

    async def test_a_stream_announces_its_routing_and_pings_after_the_greeting(self) -> None:
        await self.bucket.get("key")
        self.assertEqual(self.node.routing, "share")
        self.assertGreater(self.node.pings, 0)

    async def test_no_call_is_sent_below_the_oldest_level_and_the_first_one_after_an_upgrade_succeeds(self) -> None:
        self.node.level = 10
        bucket = (await self.connect()).bucket("default")
        for call in bucket.get("key"), bucket.put("key", "v"), bucket.increment("key"), anext(bucket.scan()):
            with self.assertRaisesRegex(quorate.QuorateError, "has level 10, and this SDK needs level 11.*kvctl cluster upgrade") as caught:
                await call
            self.assertEqual((caught.exception.reason, caught.exception.outcome_unknown), ("NOT_BUILT", False))
        self.assertEqual(self.node.callers, [])
        self.node.level = 11
        await bucket.put("key", "v")
        self.assertEqual(len(self.node.writes), 1)

    async def test_a_cancelled_creation_still_withdraws_its_value(self) -> None:
        loop = asyncio.get_running_loop()

        def contest_and_cancel(outcome: Any) -> None:
            if outcome.HasField("put"):
                outcome.put.report.contested = True
            elif len(self.node.writes) == 2:
                loop.call_soon_threadsafe(creation.cancel)
                outcome.error.CopyFrom(refusal("OVERLOADED"))

        self.node.before_answer = contest_and_cancel
        creation = asyncio.create_task(self.bucket.put("key", 1, if_absent=True))
        await asyncio.wait([creation])
        self.assertTrue(creation.cancelled())
        self.assertEqual([write.context for write in self.node.writes], [b"", b"written", b"written"])

    async def test_more_data_than_the_flow_control_windows_hold_passes_both_ways(self) -> None:
        bucket = self.client.bucket("default", quorate.BYTES)
        values = {f"key{number}": bytes([number]) * 900_000 for number in range(12)}
        await bucket.put_many(values)
        self.assertTrue(await bucket.get_many(values) == values)
        self.assertEqual(self.node.streams, 1)

    async def test_scans_wait_while_the_node_allows_no_more_calls(self) -> None:
        self.node = self.enterContext(FakeNode(max_calls=3))
        self.node.hold(b"key", b"1")
        bucket = (await self.connect()).bucket("default", quorate.BYTES)
        firsts = await asyncio.gather(*(anext(bucket.scan()) for _ in range(10)))
        self.assertEqual([entry.key for entry in firsts], ["key"] * 10)

    async def test_an_update_merges_a_partial_answer_before_its_function_runs(self) -> None:
        def partial_until_written(outcome: Any) -> None:
            if not self.node.writes:
                outcome.get.partial = True

        self.node.hold(b"key", b"1")
        self.node.before_answer = partial_until_written
        await self.bucket.update("key", lambda number: number + 1)
        self.assertEqual([put.value for put in self.node.writes], [b"1", b"2"])

    async def test_a_silent_address_of_a_name_does_not_hide_the_others(self) -> None:
        loop = asyncio.get_running_loop()
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        connect = loop.create_connection

        def redirect(protocol: Any, ip: str, port: int, **options: Any) -> Any:
            return connect(protocol, "127.0.0.1", silent if ip == "silent" else port, **options)

        with mock.patch("quorate._grpc.resolve", return_value=["silent", "well"]), mock.patch.object(loop, "create_connection", redirect):
            self.assertIsNone(await self.bucket.get("key"))

    async def test_a_stalled_stream_is_replaced_although_its_connection_lives(self) -> None:
        stalled, ended = threading.Event(), threading.Event()
        self.addCleanup(ended.set)
        await self.bucket.get("key")
        self.node.before_answer = lambda _: (stalled.set(), ended.wait())
        with self.assertRaisesRegex(quorate.QuorateError, "DEADLINE"):
            await self.bucket.get("key", timeout=0.05)
        await asyncio.to_thread(stalled.wait, PATIENCE_SECONDS)
        self.node.before_answer = lambda _: None
        with mock.patch("quorate._pipeline.STALL_SECONDS", 0):
            self.assertIsNone(await self.bucket.get("key"))
