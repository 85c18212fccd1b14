import dataclasses
import itertools
import unittest

from quorate._retry import NOTHING_WRITTEN, RETRYABLE, Decision, Failure, Next, RetryBudget, Situation, decide

FIRST = Situation(failures=1, seconds_left=5, has_budget=True, persistent=False, pinned=False, at_owner=True)
LOST = Failure("CONNECTION_LOST")
UNREACHABLE = Failure("CONNECT_FAILED", sent=False)
FAIL = Decision(Next.FAIL)


def retry(step: Next, delay_seconds: float = 0.01) -> Decision:
    return Decision(step, delay_seconds, costs_budget=True)


class RetryTest(unittest.TestCase):
    def test_decisions(self) -> None:
        table = [
            ({}, LOST, retry(Next.ANY_NODE)),
            ({}, Failure("OVERLOADED", sent=False), retry(Next.ANY_NODE)),
            ({}, Failure("OVERLOADED", retry_after_seconds=2), retry(Next.ANY_NODE, 2)),
            ({}, Failure("OVERLOADED", retry_after_seconds=5), FAIL),
            ({}, Failure("KEY_EMPTY"), FAIL),
            ({}, Failure("NOT_INVENTED_YET"), FAIL),
            ({}, Failure("TOKEN_UNKNOWN", sent=False), FAIL),
            ({}, Failure("CLUSTER_MISMATCH"), FAIL),
            ({}, Failure("CLUSTER_MISMATCH", sent=False), Decision(Next.ANY_NODE)),
            ({"failures": 4}, LOST, retry(Next.ANY_NODE, 0.08)),
            ({"failures": 5}, LOST, FAIL),
            ({"failures": 5000, "persistent": True}, LOST, retry(Next.ANY_NODE, 0.5)),
            ({"seconds_left": 0.01, "persistent": True}, LOST, FAIL),
            ({"has_budget": False}, LOST, Decision(Next.OUT_OF_BUDGET)),
            ({"has_budget": False}, Failure("KEY_EMPTY"), FAIL),
            ({"has_budget": False}, UNREACHABLE, Decision(Next.ANY_NODE)),
            ({"pinned": True}, LOST, retry(Next.SAME_BOOT)),
            ({"pinned": True}, Failure("NODE_DRAINING"), retry(Next.SAME_BOOT)),
            ({"pinned": True}, UNREACHABLE, FAIL),
            ({"pinned": True, "at_owner": False}, LOST, FAIL),
        ]
        for changes, failure, expected in table:
            with self.subTest(failure, **changes):
                self.assertEqual(decide(dataclasses.replace(FIRST, **changes), failure), expected)

    def test_a_pinned_write_never_goes_to_another_node(self) -> None:
        for reason, sent, at_owner, persistent in itertools.product(RETRYABLE | NOTHING_WRITTEN, *[(False, True)] * 3):
            situation = dataclasses.replace(FIRST, pinned=True, at_owner=at_owner, persistent=persistent)
            self.assertIn(decide(situation, Failure(reason, sent)).next, (Next.FAIL, Next.SAME_BOOT))

    def test_only_an_unsent_or_refused_write_is_known_to_have_no_effect(self) -> None:
        table = [("DEADLINE", True, True), ("DEADLINE", False, False), ("OVERLOADED", True, False), ("NOT_INVENTED_YET", True, True)]
        for reason, sent, expected in table:
            with self.subTest(reason, sent=sent):
                self.assertEqual(Failure(reason, sent).may_have_written, expected)

    def test_the_budget_allows_its_reserve_and_a_tenth_of_the_calls(self) -> None:
        budget = RetryBudget()
        retries = 0
        for _ in range(1005):
            budget.earn()
            while budget.available:
                budget.spend()
                retries += 1
        self.assertEqual(retries, 200)

    def test_only_a_lost_connection_overdraws_the_budget_and_by_one_reserve(self) -> None:
        for reason, expected in ("OVERLOADED", 100), ("CONNECTION_LOST", 200):
            budget = RetryBudget()
            retries = 0
            while budget.allows_retry_after(Failure(reason)):
                budget.spend()
                retries += 1
            self.assertEqual((retries, budget.available), (expected, False))
