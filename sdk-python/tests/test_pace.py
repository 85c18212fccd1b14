import unittest
from unittest import mock

from fake_node import NodeTestCase, refusal

from quorate import QuorateError
from quorate._call import PATIENCE_SECONDS
from quorate._pace import RECHECK_SECONDS, Pace, key_draw


def kept(first: Pace, other: Pace, now: float, *, read: bool = False) -> set[int]:
    return {number for number in range(100) if not first.yields_to(other, key_draw(b"key%d" % number), now, read=read)}


class PaceTest(unittest.TestCase):
    def test_a_restarted_node_gets_each_key_back_once(self) -> None:
        restarted, other = Pace(), Pace()
        restarted.greeted(1, 0)
        restarted.greeted(1, 0)
        self.assertFalse(restarted.is_ramping(0))
        restarted.greeted(2, 0)
        for now, expected in [(0, 0), (15, 25), (30, 100)]:
            self.assertAlmostEqual(len(kept(restarted, other, now)), expected, delta=5)
            self.assertLessEqual(kept(restarted, other, now), kept(restarted, other, now + 1))
        other.begin_ramp(1)
        self.assertEqual(len(kept(restarted, other, 2)), 100)
        self.assertAlmostEqual(len(kept(other, restarted, 2)), 25, delta=5)

    def test_only_reads_leave_a_slow_node_until_it_answers_fast(self) -> None:
        slow, other = Pace(), Pace()
        slow.start_timing(0)
        slow.measured(0.04)
        self.assertEqual(len(kept(slow, other, 0, read=True)), 100)
        other.measured(0.001)
        self.assertEqual(len(kept(slow, other, 0, read=True)), 0)
        self.assertEqual(len(kept(slow, other, 0)), 100)
        self.assertEqual(len(kept(slow, other, RECHECK_SECONDS, read=True)), 100)
        slow.measured(0.002)
        self.assertEqual(len(kept(slow, other, 0, read=True)), 100)


class TimingTest(NodeTestCase):
    async def test_a_refusal_does_not_make_a_node_seem_fast(self) -> None:
        self.node.before_answer = lambda outcome: outcome.error.CopyFrom(refusal("OVERLOADED"))
        with mock.patch.object(Pace, "measured") as measured, self.assertRaises(QuorateError):
            await self.bucket.get("key")
        self.assertGreaterEqual(measured.call_args.args[0], PATIENCE_SECONDS)
