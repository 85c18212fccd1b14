"""Concurrent requests and failures at the worst moment, which a real cluster produces only by chance."""

import unittest
from collections.abc import Callable
from unittest.mock import patch

import quorate

import app
from sessions import Sessions


class FakeBucket(quorate.Bucket[str]):
    """Serves the calls of the types latest and set from memory. `before_write` runs once, just before the next write."""

    def __init__(self) -> None:
        self.keys: dict[str, set[str]] = {}
        self.before_write: Callable[[], object] | None = None

    def get(self, key: str, **options: object) -> str | None:
        return next(iter(self.members(key)), None)

    def members(self, key: str, **options: object) -> list[str]:
        return sorted(self.keys.get(key, ()))

    def put(self, key: str, value: str, **options: object) -> None:
        self.write(key, lambda _: {value})

    def delete(self, key: str, **options: object) -> None:
        self.write(key, lambda _: set())

    def add(self, key: str, *items: str, **options: object) -> None:
        self.write(key, lambda held: held.union(items))

    def remove(self, key: str, *items: str, **options: object) -> None:
        self.write(key, lambda held: held.difference(items))

    def write(self, key: str, change: Callable[[set[str]], set[str]]) -> None:
        action, self.before_write = self.before_write, None
        if action:
            action()
        self.keys[key] = change(self.keys.get(key, set()))

    def fail_next_write(self, reason: str) -> None:
        def fail() -> None:
            raise quorate.QuorateError(reason, "the test has failed this write")

        self.before_write = fail


class ShopTest(unittest.TestCase):
    def setUp(self) -> None:
        self.logins, self.carts = FakeBucket(), FakeBucket()
        self.enterContext(patch.object(app, "sessions", Sessions(self.logins, self.carts)))
        self.browser = app.app.test_client()
        self.post("/login", user="alice")
        self.session = self.browser.get_cookie(app.COOKIE).value

    def post(self, path: str, **form: str) -> int:
        return self.browser.post(path, data=form).status_code

    def post_in_other_tab(self, path: str, **form: str) -> None:
        tab = app.app.test_client()
        tab.set_cookie(app.COOKIE, self.session)
        self.assertEqual(tab.post(path, data=form).status_code, 303)

    def status_with_cookie(self, cookie: str) -> int:
        self.browser.set_cookie(app.COOKIE, cookie)
        return self.browser.get("/").status_code

    def test_two_tabs_that_add_at_once_keep_both_items(self) -> None:
        self.carts.before_write = lambda: self.post_in_other_tab("/add", item="pen")
        self.post("/add", item="book")
        self.assertIn("<ul><li>book</li><li>pen</li></ul>", self.browser.get("/").text)

    def test_emptying_keeps_an_item_that_is_added_meanwhile(self) -> None:
        self.post("/add", item="book")
        self.carts.before_write = lambda: self.post_in_other_tab("/add", item="pen")
        self.post("/empty")
        self.assertIn("<ul><li>pen</li></ul>", self.browser.get("/").text)

    def test_a_slow_request_does_not_undo_a_logout(self) -> None:
        self.carts.before_write = lambda: self.post_in_other_tab("/logout")
        self.assertEqual(self.post("/add", item="book"), 303)
        self.assertEqual(self.status_with_cookie(self.session), 401)

    def test_a_failed_logout_says_so_and_can_be_repeated(self) -> None:
        self.post("/add", item="book")
        self.logins.fail_next_write("DEADLINE")
        with self.assertLogs(app.app.logger):
            self.assertEqual(self.post("/logout"), 503)
        self.assertEqual(self.post("/logout"), 303)
        self.assertFalse(any([*self.logins.keys.values(), *self.carts.keys.values()]))

    def test_a_logout_ends_the_session_even_if_the_cart_stays(self) -> None:
        self.carts.fail_next_write("DEADLINE")
        with self.assertLogs(app.app.logger):
            self.assertEqual(self.post("/logout"), 503)
        self.assertEqual(self.status_with_cookie(self.session), 401)

    def test_a_full_cart_refuses_the_item(self) -> None:
        self.carts.fail_next_write("TOO_MANY_SIBLINGS")
        with self.assertLogs(app.app.logger):
            self.assertEqual(self.post("/add", item="book"), 413)

    def test_only_staff_see_and_ship_the_orders_of_others(self) -> None:
        self.assertEqual(self.browser.get("/warehouse/open").status_code, 403)
        self.assertEqual(self.post("/ship", order="order/bob/1"), 403)
        self.post("/login", user=app.STAFF)
        self.assertEqual(self.post("/ship", order="sold/book"), 400)

    def test_a_cookie_cannot_name_other_keys_of_the_bucket(self) -> None:
        self.logins.put("other", "bob")
        self.assertEqual(self.status_with_cookie("other"), 401)
