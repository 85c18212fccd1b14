import asyncio
import math
import socket
import tempfile
import time
import unittest
from collections.abc import Awaitable
from pathlib import Path
from typing import Any
from unittest import mock

import quorate
from quorate import _wire as wire
from quorate._call import Call
from quorate._creation import CONTESTED
from quorate._node import PUT
from quorate._session import read_authority

PEM = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"


class SilentSeedTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.listener.setblocking(False)
        self.client = await self.enterAsyncContext(quorate.AsyncClient(f"127.0.0.1:{self.listener.getsockname()[1]}", timeout=60))
        self.bucket = self.client.bucket("default", quorate.BYTES)

    async def connected(self) -> None:
        self.enterContext((await asyncio.get_running_loop().sock_accept(self.listener))[0])

    async def assert_fails(self, call: Awaitable[None], reason: str) -> None:
        with self.assertRaises(quorate.QuorateError) as caught:
            await call
        self.assertEqual((caught.exception.reason, caught.exception.key, caught.exception.outcome_unknown), (reason, "key", False))

    async def test_a_cancelled_write_frees_its_key(self) -> None:
        write = asyncio.create_task(self.bucket.put("key", b""))
        await self.connected()
        write.cancel()
        await asyncio.wait([write])
        self.assertFalse(any(lock.locked() for lock in self.client._session.lanes.values()))

    async def test_a_cancelled_creation_still_withdraws_its_value(self) -> None:
        withdrawn: list[bytes] = []

        async def answer(call: Call, *_: object) -> bytes:
            if call.kind == PUT:
                return wire.data(1, b"context") + wire.data(3, wire.number(CONTESTED, 1))
            creation.cancel()
            await asyncio.sleep(0)
            withdrawn.append(call.key)
            return wire.data(1, b"context")

        with mock.patch.object(Call, "run", answer):
            creation = asyncio.create_task(self.bucket.put("key", b"", if_absent=True))
            await asyncio.wait([creation])
        self.assertEqual((creation.cancelled(), withdrawn), (True, [b"key"]))

    async def test_writes_of_a_key_take_turns_in_their_order(self) -> None:
        order = []

        async def write(name: str, times: int) -> None:
            for _ in range(times):
                async with self.client._session.lane(b"default", b"key", time.monotonic() + 60):
                    order.append(name)
                    await asyncio.sleep(0)

        await asyncio.gather(write("loop", 3), write("once", 1))
        self.assertEqual(order, ["loop", "once", "loop", "loop"])

    async def test_times_must_be_numbers_and_none_is_no_option(self) -> None:
        options: Any
        for options in ({"timeout": math.inf}, {"ttl": math.nan}):
            with self.assertRaises(ValueError):
                await self.bucket.put("key", b"", **options)
        options = {"timeout": 0.05, "ttl": None, "context": None}
        await self.assert_fails(self.bucket.put("key", b"", **options), "DEADLINE")

    async def test_another_event_loop_is_refused(self) -> None:
        await self.assert_fails(self.bucket.put("key", b"", timeout=0.05), "DEADLINE")
        with self.assertRaisesRegex(RuntimeError, "another event loop"):
            await asyncio.to_thread(asyncio.run, self.bucket.get("key"))

    async def test_the_timeout_ends_the_call(self) -> None:
        await self.assert_fails(self.bucket.put("key", b"", timeout=0.05), "DEADLINE")

    async def test_closing_ends_the_call(self) -> None:
        write = asyncio.create_task(self.bucket.put("key", b""))
        await self.connected()
        await self.client.close()
        await self.assert_fails(write, "CLIENT_CLOSED")

    async def test_a_misspelt_option_is_refused(self) -> None:
        with self.assertRaisesRegex(TypeError, "if_absent"):
            await self.bucket.put("key", b"", ifAbsent=True)  # type: ignore[call-arg]


class AuthorityTest(unittest.TestCase):
    def test_is_read_however_it_was_saved(self) -> None:
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "ca.crt"
        for encoding in ("utf-8-sig", "utf-16"):
            file.write_bytes(PEM.replace("\n", " \r\n").encode(encoding))
            self.assertEqual(read_authority(file), PEM.encode())
        file.write_text("no certificate")
        self.assertRaisesRegex(ValueError, "kvctl cert show", read_authority, file)
