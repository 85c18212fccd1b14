"""Two clients do not share the name of a counter's writer unnoticed."""

from typing import Any

from fake_node import NodeTestCase, refusal

import quorate


async def increment(client: quorate.AsyncClient) -> int | None:
    return await client.bucket("default", quorate.COUNTER).update("visits", lambda count: (count or 0) + 1)


class WriterTest(NodeTestCase):
    async def test_a_name_that_is_used_in_turn_is_given_up(self) -> None:
        first, second = await self.connect(writer="web"), await self.connect(writer="web")
        await increment(first)
        await increment(second)
        with self.assertRaisesRegex(quorate.QuorateError, "is not unique.*has written nothing") as caught:
            await increment(first)
        self.assertEqual((caught.exception.reason, caught.exception.outcome_unknown), ("CONFLICT", False))
        counts = [await increment(client) for client in (first, second, first, second)]
        self.assertEqual((counts, first.counters["writer_shared"]), ([3, 4, 5, 6], 1))

    async def test_concurrent_first_writes_are_noticed(self) -> None:
        await increment(await self.connect(writer="web"))
        concurrent = self.node.siblings.pop(b"visits")

        def show_the_sibling(outcome: Any) -> None:
            if outcome.HasField("put") and self.node.writes[-1].options.return_siblings:
                outcome.put.siblings.extend(concurrent + self.node.siblings[b"visits"])

        self.node.before_answer = show_the_sibling
        with self.assertRaisesRegex(quorate.QuorateError, "may have been lost") as caught:
            await increment(await self.connect(writer="web"))
        self.assertEqual((caught.exception.reason, caught.exception.outcome_unknown), ("CONFLICT", True))

    async def test_a_restart_a_delete_and_a_late_write_are_no_sharing(self) -> None:
        await increment(await self.connect(writer="web"))
        restarted = await self.connect(writer="web")
        await increment(restarted)
        await self.bucket.delete("visits")
        self.node.before_answer = lambda outcome: outcome.HasField("put") and outcome.error.CopyFrom(refusal("INTERNAL"))
        with self.assertRaises(quorate.QuorateError):
            await increment(restarted)
        late = self.node.siblings.pop(b"visits")
        self.node.before_answer = lambda _: None
        await increment(restarted)
        self.node.siblings[b"visits"] += late
        self.assertEqual((await increment(restarted), restarted.counters["writer_shared"]), (2, 0))
