"""Checks what docs/develop/recipes.md says of its programs. RecipesIT makes the module `recipes` of that page."""

import subprocess
import sys
import threading
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from typing import Any, TypeVar
from unittest import mock

import quorate
import recipes

T = TypeVar("T")


def at_once(count: int, work: Callable[[int], T]) -> list[T]:
    with ThreadPoolExecutor(count) as threads:
        return list(threads.map(work, range(count)))


def tearDownModule() -> None:
    recipes.client.close()


class RecipesTest(unittest.TestCase):
    def eventually(self, holds: Callable[[], bool]) -> None:
        end = time.monotonic() + 180
        while not holds():
            self.assertLess(time.monotonic(), end)

    def test_a_session_ends_with_its_logout(self) -> None:
        token = recipes.log_in("alice")
        self.assertEqual(recipes.user_of(token), "alice")
        recipes.log_out(token)
        self.assertIsNone(recipes.user_of(token))

    def test_a_cached_value_is_used_until_it_expires(self) -> None:
        recipes.cached("lasting", lambda: "first")
        self.assertEqual(recipes.cache.get("lasting"), "first")
        recipes.cached("brief", lambda: "first", ttl=1)
        self.eventually(lambda: recipes.cached("brief", lambda: "second") == "second")
        self.assertEqual(recipes.cached("lasting", lambda: "second"), "first")

    def test_a_name_has_one_owner_who_may_claim_it_again(self) -> None:
        won = at_once(8, lambda user: recipes.claim("alice", str(user)))
        self.assertEqual(sum(won), 1)
        self.assertEqual([recipes.claim("alice", str(user)) for user in range(8)], won)

    def test_one_of_several_callers_takes_a_value(self) -> None:
        for round_ in range(10):
            recipes.atomic.put("code", str(round_))
            self.assertEqual([value for value in at_once(8, lambda _: recipes.take("code")) if value is not None], [str(round_)])
            self.assertIsNone(recipes.atomic.get("code"))

    def test_a_write_between_the_read_and_the_delete_of_a_take_is_noticed(self) -> None:
        def take_beside(write: Callable[[], object]) -> str | None:
            recipes.atomic.put("ticket", "old")
            writes, get = [write], quorate.Tx.get

            def get_and_write(*arguments: Any) -> object:
                value = get(*arguments)
                if writes:
                    writes.pop()()
                return value

            with mock.patch.object(quorate.Tx, "get", get_and_write):
                return recipes.take("ticket")

        self.assertEqual(take_beside(lambda: recipes.atomic.put("ticket", "")), "")
        self.assertIsNone(take_beside(lambda: recipes.atomic.delete("ticket")))

    def test_a_put_if_present_brings_no_key_back(self) -> None:
        for round_ in range(10):
            key = f"profile {round_}"
            recipes.atomic.put(key, "first")
            taken, *stored = at_once(5, lambda n, key=key: recipes.put_if_present(key, str(n)) if n else recipes.take(key))
            self.assertIn(taken, [str(n) for n, done in enumerate(stored, 1) if done] or ["first"])
            self.assertFalse(recipes.put_if_present(key, "late"))
            self.assertIsNone(recipes.atomic.get(key))

    def test_a_put_if_present_sets_the_expiry_and_refuses_an_expired_key(self) -> None:
        recipes.atomic.put("offer", "first")
        self.assertTrue(recipes.put_if_present("offer", "brief", ttl=0.2))
        self.eventually(lambda: recipes.atomic.get("offer") is None)
        self.assertFalse(recipes.put_if_present("offer", "late"))

    def test_a_repeated_request_gets_the_first_result(self) -> None:
        answers_meanwhile: list[str | None] = []

        def pay() -> str:
            answers_meanwhile.append(recipes.once("order 1", lambda: "paid twice"))
            return "paid"

        at_once(8, lambda _: recipes.once("order 1", pay))
        self.assertEqual(recipes.once("order 1", pay), "paid")
        self.assertEqual(answers_meanwhile, [None])

    def test_another_worker_takes_over_from_a_dead_one(self) -> None:
        worker = "import os, recipes; recipes.once('order 2', lambda: os._exit(7), takeover=6)"
        self.assertEqual(subprocess.run([sys.executable, "-c", worker], check=False).returncode, 7)
        self.eventually(lambda: recipes.once("order 2", lambda: "paid") == "paid")

    def test_a_failure_of_the_work_or_of_its_put_frees_the_claim(self) -> None:
        self.assertRaises(OSError, recipes.once, "order 3", mock.Mock(side_effect=OSError))
        with mock.patch.object(type(recipes.atomic), "put", side_effect=TimeoutError):
            self.assertRaises(TimeoutError, recipes.once, "order 3", lambda: "lost")
        self.assertEqual(recipes.once("order 3", lambda: ""), "")
        self.assertEqual(recipes.once("order 3", self.fail), "")

    def test_a_stalled_worker_returns_the_result_of_its_successor(self) -> None:
        def stall() -> str:
            recipes.atomic.delete("claim/order 4")
            self.assertEqual(recipes.once("order 4", lambda: "new"), "new")
            return "stale"

        self.assertEqual([recipes.once("order 4", stall), recipes.once("order 4", self.fail)], ["new", "new"])

    def test_five_of_twenty_requests_pass(self) -> None:
        self.assertEqual(sum(at_once(20, lambda _: recipes.allowed("alice"))), 5)

    def test_refused_requests_do_not_extend_the_window(self) -> None:
        self.assertTrue(recipes.allowed("bob", limit=1, window=1))
        self.eventually(lambda: recipes.allowed("bob", limit=1, window=1))

    def test_a_late_refund_does_not_block_a_user_for_ever(self) -> None:
        began = time.monotonic()
        recipes.refund("carol")
        self.assertEqual([recipes.retry_after("carol", limit=1, window=3600) for _ in range(2)], [None, None])
        self.assertIn(recipes.retry_after("carol", limit=1, window=3600), range(3590 - int(time.monotonic() - began), 3601))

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

        self.assertRaises(quorate.LeaseLostError, recipes.nightly, stall)
        self.assertEqual(recipes.atomic.get("report"), "new")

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

    def test_pages_of_a_chat_repeat_no_message_while_others_are_posted(self) -> None:
        ids = sorted(recipes.new_message_id() for _ in range(7))
        at_once(14, lambda number: recipes.post("team", ids[number % 7], str(number % 7)))
        recipes.post("team/2", recipes.new_message_id(), "another chat")
        pages = [recipes.history("team", size=3)]
        while pages[-1].cursor:
            recipes.post("team", recipes.new_message_id(), "later")
            pages.append(recipes.history("team", pages[-1].cursor, size=3))
        self.assertEqual([[entry.value for entry in page.entries] for page in pages], [["6", "5", "4"], ["3", "2", "1"], ["0"]])
        recipes.forget_old_messages("team", keep=3)
        self.assertEqual([entry["value"] for entry in recipes.history("team").to_dict()["entries"]], ["later", "later", "6"])

    def test_numbered_messages_continue_above_imported_ones(self) -> None:
        room = recipes.rooms.partition("dev/private")
        room.put(9, "imported")
        room.put(10, "imported")
        recipes.continue_after_import("dev/private")
        self.assertEqual(sorted(at_once(3, lambda _: recipes.say("dev/private", "new", ["bob"]))), [11, 12, 13])
        self.assertEqual([entry.value for entry in room.query()], ["imported"] * 2 + ["new"] * 3)
        self.assertEqual(recipes.unread_in("dev/private", "bob"), 3)
        recipes.mark_read("dev/private", "bob")
        self.assertEqual(recipes.unread_in("dev/private", "bob"), 0)

    def test_a_series_is_read_across_days_and_expires(self) -> None:
        midnight = datetime(2031, 5, 2, tzinfo=UTC)
        hours = [midnight + timedelta(hours=hour) for hour in range(-2, 3)]
        at_once(5, lambda number: recipes.record("roof", hours[number], number))
        self.assertEqual(list(recipes.between("roof", hours[1], hours[4])), [(hours[number], number) for number in (1, 2, 3)])
        self.assertEqual(list(recipes.between("roof", hours[1], midnight)), [(hours[1], 1)])
        self.assertEqual(list(recipes.between("roof", midnight, midnight)), [])
        self.assertIsNotNone(recipes.day_of("roof", midnight).read(recipes.instant(midnight)).expires_at)

    def test_a_user_logs_out_of_all_own_sessions(self) -> None:
        tokens = at_once(3, lambda number: recipes.start_session("dave", f"device {number}"))
        other = recipes.start_session("dave/2", "phone")
        self.assertEqual(sorted(recipes.devices_of("dave")), ["device 0", "device 1", "device 2"])
        recipes.log_out_everywhere("dave")
        self.assertFalse(any(recipes.is_logged_in("dave", token) for token in tokens))
        self.assertTrue(recipes.is_logged_in("dave/2", other))

    def test_concurrent_moves_leave_a_customer_in_one_city(self) -> None:
        cities = ["Oslo", "Bern"]
        at_once(6, lambda number: recipes.customers.update("erin", lambda _: {"city": cities[number % 2]}))
        self.assertEqual(sorted(recipes.customers_in(city) for city in cities), [[], ["erin"]])

    def test_a_customer_is_found_from_getting_a_city_to_being_deleted(self) -> None:
        recipes.customers.put("grace", {"name": "Grace"})
        recipes.customers.put("grace", {"name": "Grace", "city": "Lima"})
        self.assertEqual(recipes.customers_in("Lima"), ["grace"])
        recipes.customers.delete("grace")
        self.assertEqual(recipes.customers_in("Lima"), [])


class TransactionsTest(unittest.TestCase):
    def test_of_those_who_want_one_address_only_one_becomes_a_user(self) -> None:
        registered = at_once(6, lambda number: recipes.register(str(number), "Ann", "ann@example.com"))
        self.assertEqual(sum(registered), 1)
        winner = registered.index(True)
        self.assertEqual(recipes.emails.get("ann@example.com"), str(winner))
        self.assertEqual(recipes.users.get_many(map(str, range(6))), {str(winner): "Ann"})
        self.assertEqual([recipes.register(str(number), "Ann", "ann@example.com") for number in range(6)], registered)

    def test_concurrent_and_repeated_orders_sell_only_the_stock_and_each_has_one_mail(self) -> None:
        recipes.shop.put_many({"stock/book": 7, "stock/pen": 100})
        short = at_once(10, lambda number: recipes.place_order(str(number % 5), {"pen": 1, "book": 2}))
        self.assertEqual((sorted(short[:5]), short[5:]), ([[]] * 3 + [["stock/book"]] * 2, short[:5]))
        self.assertEqual(recipes.place_order("large", {"book": 2, "pen": 1, "lamp": 1}), ["stock/book", "stock/lamp"])
        self.assertEqual(recipes.shop.get_many(["stock/book", "stock/pen", "order/large"]), {"stock/book": 1, "stock/pen": 97})

        self.assertRaises(OSError, recipes.send_mails, mock.Mock(side_effect=OSError))
        mails: list[str] = []
        recipes.send_mails(mails.append)
        recipes.send_mails(mails.append)
        self.assertEqual(mails, [f"Order {number} is on its way" for number in range(5) if not short[number]])

    def test_concurrent_and_repeated_transfers_overdraw_no_account(self) -> None:
        recipes.accounts.put_many({"alice": 30, "bob": 0})
        paid = at_once(10, lambda number: recipes.transfer(f"fee {number % 5}", "alice", "bob", 10))
        self.assertEqual((sum(paid[:5]), paid[5:]), (3, paid[:5]))
        self.assertEqual(recipes.balances("alice", "bob"), [0, 30])

    def test_a_transfer_to_an_unknown_account_takes_nothing(self) -> None:
        recipes.accounts.put("carol", 5)
        self.assertRaisesRegex(quorate.QuorateError, "'nobody'", recipes.transfer, "lost", "carol", "nobody", 5)
        self.assertEqual(recipes.balances("carol", "nobody"), [5, None])

    def test_a_journal_takes_a_thousand_events_at_once_and_may_lose_its_oldest(self) -> None:
        events = [str(number) for number in range(1000)]
        self.assertEqual(recipes.replay("long"), [])
        self.assertTrue(recipes.append("long", 0, events))
        recipes.journals.partition("long").delete_before(2)
        self.assertEqual(recipes.replay("long"), events[2:])

    def test_readers_of_a_journal_see_whole_batches_without_gaps(self) -> None:
        def use(number: int) -> list[str]:
            while not recipes.append("cart", len(recipes.replay("cart")), [f"{number} opened", f"{number} closed"]):
                pass
            return recipes.replay("cart")

        for seen in at_once(6, use):
            self.assertEqual(seen, recipes.replay("cart")[: len(seen)])
            self.assertEqual([event.replace("opened", "closed") for event in seen[::2]], seen[1::2])
        self.assertEqual(len(recipes.replay("cart")), 12)
