import asyncio
import time
import unittest

from quorate._lanes import Lanes


class LanesTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.lanes = Lanes()
        self.order: list[str] = []

    async def write(self, name: str, times: int = 1, timeout_seconds: float = 120) -> None:
        for _ in range(times):
            async with self.lanes.hold("key", time.monotonic() + timeout_seconds, TimeoutError):
                self.order.append(name)
                await asyncio.sleep(0)

    async def test_writes_of_a_key_take_turns_in_their_order(self) -> None:
        await asyncio.gather(self.write("loop", 3), self.write("once"))
        self.assertEqual(self.order, ["loop", "once", "loop", "loop"])

    async def test_waiters_that_give_up_neither_free_nor_block_the_lane(self) -> None:
        async with self.lanes.hold("key", 0, TimeoutError):
            cancelled = asyncio.create_task(self.write("cancelled"))
            patient = asyncio.create_task(self.write("patient"))
            with self.assertRaises(TimeoutError):
                await self.write("late", timeout_seconds=0.01)
            self.assertEqual(self.order, [])
        cancelled.cancel()
        await patient
        self.assertEqual(self.order, ["patient"])
