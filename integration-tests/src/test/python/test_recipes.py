"""Checks what docs/recipes.md says of its programs. RecipesIT makes the module `recipes` of that page."""

import threading
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

import recipes

T = TypeVar("T")


def at_once(count: int, work: Callable[[int], T]) -> list[T]:
    with ThreadPoolExecutor(count) as threads:
        return list(threads.map(work, range(count)))


def tearDownModule() -> None:
    recipes.client.close()


class RecipesTest(unittest.TestCase):
    def eventually(self, holds: Callable[[], bool]) -> None:
        end = time.monotonic() + 60
        while not holds():
            self.assertLess(time.monotonic(), end)

    def test_a_session_ends_with_its_logout(self) -> None:
        token = recipes.log_in("alice")
        self.assertEqual(recipes.user_of(token), "alice")
        recipes.log_out(token)
        self.assertIsNone(recipes.user_of(token))

    def test_a_cached_value_is_used_until_it_expires(self) -> None:
        recipes.cached("lasting", lambda: "first")
        self.assertEqual(recipes.cache.get("lasting", r=3), "first")
        recipes.cached("brief", lambda: "first", ttl=1)
        self.eventually(lambda: recipes.cached("brief", lambda: "second") == "second")
        self.assertEqual(recipes.cached("lasting", lambda: "second"), "first")

    def test_a_name_has_one_owner_who_may_claim_it_again(self) -> None:
        won = at_once(8, lambda user: recipes.claim("alice", str(user)))
        self.assertEqual(sum(won), 1)
        self.assertEqual([recipes.claim("alice", str(user)) for user in range(8)], won)

    def test_a_repeated_request_gets_the_first_result(self) -> None:
        answers_meanwhile: list[str | None] = []

        def pay() -> str:
            answers_meanwhile.append(recipes.once("order 1", lambda: "paid twice"))
            return "paid"

        at_once(8, lambda _: recipes.once("order 1", pay))
        self.assertEqual(recipes.once("order 1", pay), "paid")
        self.assertEqual(answers_meanwhile, [None])

    def test_five_of_twenty_requests_pass(self) -> None:
        self.assertEqual(sum(at_once(20, lambda _: recipes.allowed("alice"))), 5)

    def test_refused_requests_do_not_extend_the_window(self) -> None:
        self.assertTrue(recipes.allowed("bob", limit=1, window=1))
        self.eventually(lambda: recipes.allowed("bob", limit=1, window=1))

    def test_a_late_refund_does_not_block_a_user_for_ever(self) -> None:
        recipes.refund("carol")
        self.assertEqual([recipes.retry_after("carol", limit=1, window=3600) for _ in range(2)], [None, None])
        self.assertIn(recipes.retry_after("carol", limit=1, window=3600), range(3500, 3601))

    def test_one_process_builds_at_a_time(self) -> None:
        building = threading.Lock()

        def build() -> str:
            self.assertTrue(building.acquire(blocking=False))
            recipes.count_view("builds")
            building.release()
            return "built"

        at_once(4, lambda _: recipes.nightly(build))
        self.assertEqual(recipes.views_of("builds"), 4)

    def test_a_former_holder_cannot_publish(self) -> None:
        def stall() -> str:
            recipes.atomic.delete("lease/nightly")
            recipes.nightly(lambda: "new")
            return "stale"

        self.assertRaises(PermissionError, recipes.nightly, stall)
        self.assertEqual((recipes.reports.get("report") or {})["text"], "new")

    def test_every_view_counts(self) -> None:
        self.assertEqual(recipes.views_of("home"), 0)
        at_once(20, lambda _: recipes.count_view("home"))
        self.assertEqual(recipes.views_of("home"), 20)

    def test_an_item_added_during_the_checkout_stays(self) -> None:
        def order(items: list[str]) -> None:
            self.assertEqual(items, ["item 0", "item 1"])
            recipes.add_to_cart("alice", "lamp")

        at_once(2, lambda number: recipes.add_to_cart("alice", f"item {number}"))
        recipes.check_out("alice", order)
        self.assertEqual(recipes.carts.members("alice"), ["lamp"])
