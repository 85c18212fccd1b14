"""The arguments of transactions. The conformance suite has their calls."""

import unittest
from typing import Any

import quorate


class ArgumentsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.client = self.enterContext(quorate.Client())
        self.users = self.client.bucket("users")

    def test_no_condition_gets_lost(self) -> None:
        mistakes: list[dict[str, Any]] = [
            {"if_version": None},
            {"if_absent": None},
            {"if_present": None},
            {"if_version": "7"},
            {"if_version": -1},
            {"if_absent": True, "if_version": 7},
            {"if_current": True},
        ]
        for condition in mistakes:
            with self.subTest(condition), self.assertRaises(TypeError):
                self.client.transaction().put(self.users, "17", "Ann", **condition)

    def test_a_name_is_no_bucket(self) -> None:
        name: Any = "users"
        self.assertRaisesRegex(TypeError, "client.bucket", self.client.transaction().delete, name, "17")

    def test_an_empty_request_id_is_refused(self) -> None:
        self.assertRaises(ValueError, self.client.transaction().delete(self.users, "17").commit, request_id="")

    def test_a_mistake_in_an_action_names_its_index(self) -> None:
        with self.assertRaises(quorate.QuorateError) as raised:
            self.client.transaction().delete(self.users, "16").put(self.users, "17", "Ann", ttl=0)
        self.assertEqual((raised.exception.reason, raised.exception.details), ("REQUEST_INVALID", {"action": "1"}))
