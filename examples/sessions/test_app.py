"""Failures at the worst moment, which killing a real node produces only by chance."""

import unittest
from typing import Any
from unittest.mock import patch

import quorate

import app
from sessions import MAX_TRIES, Sessions


class CrashingBucket(quorate.Bucket[Any]):
    """Its next `crashes` writes reach only the disk of a node that dies. Their values return as siblings at its restart."""

    def __init__(self) -> None:
        self.crashes = 0
        self.siblings: dict[str, list[object]] = {}
        self.stranded: list[tuple[str, list[object]]] = []

    def get(self, key: str, **options: object) -> object:
        values = self.siblings.get(key, [])
        if len(values) > 1:
            raise quorate.QuorateError("CONFLICT", "the key has siblings")
        return values[0] if values else None

    def put(self, key: str, value: object, **options: object) -> None:
        self.write(key, [value])

    def delete(self, key: str, **options: object) -> None:
        self.write(key, [])

    def write(self, key: str, values: list[object]) -> None:
        if self.crashes:
            self.crashes -= 1
            self.stranded.append((key, values))
            error = quorate.QuorateError("CONNECTION_LOST", "the node has died")
            error.outcome_unknown = True
            raise error
        self.siblings[key] = values

    def restart(self) -> None:
        for key, values in self.stranded:
            self.siblings.setdefault(key, []).extend(values)


class UnknownOutcomeTest(unittest.TestCase):
    def setUp(self) -> None:
        self.bucket = CrashingBucket()
        self.enterContext(patch.object(app, "sessions", Sessions(self.bucket)))
        self.browser = app.app.test_client()

    def post(self, path: str, crashes: int = 0, **form: str) -> int:
        self.bucket.crashes = crashes
        return self.browser.post(path, data=form).status_code

    def cookie(self) -> str:
        cookie = self.browser.get_cookie(app.COOKIE)
        assert cookie is not None
        return cookie.value

    def test_a_write_that_returns_makes_no_conflict(self) -> None:
        self.post("/login", crashes=1, user="alice")
        self.post("/add", crashes=2, item="book")
        self.post("/add", item="pen")
        self.bucket.restart()
        self.assertIn("<ul><li>book</li><li>pen</li></ul>", self.browser.get("/").text)

    def test_a_write_that_returns_does_not_undo_a_logout(self) -> None:
        self.post("/login", crashes=1, user="alice")
        first = self.cookie()
        self.post("/add", crashes=1, item="book")
        second = self.cookie()
        self.assertEqual(self.post("/logout", crashes=1), 303)
        self.bucket.restart()
        for cookie in first, second:
            self.browser.set_cookie(app.COOKIE, cookie)
            self.assertEqual(self.browser.get("/").status_code, 401)

    def test_a_failed_logout_says_so_and_can_be_repeated(self) -> None:
        self.post("/login", user="alice")
        with self.assertLogs(app.app.logger):
            self.assertEqual(self.post("/logout", crashes=MAX_TRIES), 503)
        self.assertEqual(self.post("/logout"), 303)
        self.assertFalse(any(self.bucket.siblings.values()))

    def test_a_conflict_is_shown_and_emptying_the_cart_ends_it(self) -> None:
        self.post("/login", user="alice")
        self.bucket.siblings[f"cart/{self.cookie()}"] = [["book"], ["pen"]]
        with self.assertLogs(app.app.logger):
            self.assertEqual(self.browser.get("/").status_code, 409)
        self.post("/empty")
        self.assertIn("<ul></ul>", self.browser.get("/").text)
