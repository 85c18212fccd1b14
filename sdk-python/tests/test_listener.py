import contextvars
import json
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable
from pathlib import Path

from fake_node import PATIENCE_SECONDS, FakeNode, refusal

import quorate


class ListenerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(FakeNode())

    def bucket_with(self, listener: Callable[[quorate.CallEvent], object]) -> quorate.Bucket[str]:
        return self.enterContext(quorate.Client(self.node.address, timeout=PATIENCE_SECONDS, listener=listener)).bucket("", quorate.TEXT)

    def test_it_runs_in_the_thread_and_the_context_of_the_caller(self) -> None:
        request = contextvars.ContextVar[str]("request")
        request.set("checkout")
        heard = []
        bucket = self.bucket_with(lambda event: heard.append((event.operation, request.get(), threading.get_ident())))
        bucket.put_many({"a": "1", "b": "2"})
        list(bucket.scan())
        self.assertEqual(heard, [("put", "checkout", threading.get_ident())] * 2)

    def test_it_hears_a_failure_once_with_all_attempts(self) -> None:
        heard: list[quorate.CallEvent] = []
        self.node.before_answer = lambda outcome: outcome.error.CopyFrom(refusal("OVERLOADED"))
        with self.assertRaises(quorate.QuorateError) as caught:
            self.bucket_with(heard.append).get("key")
        self.assertEqual([(event.key, event.attempts, event.error) for event in heard], [("key", 5, caught.exception)])

    def test_its_failure_is_logged_and_does_not_fail_the_call(self) -> None:
        with self.assertLogs("quorate", "ERROR"):
            self.assertEqual(self.bucket_with(lambda _: 1 / 0).put("key", "value").context, b"written")

    def test_an_async_listener_is_refused(self) -> None:
        async def never_awaited(_: object) -> None: ...

        self.assertRaisesRegex(TypeError, "must not be async", self.bucket_with, never_awaited)

    def test_the_spans_of_the_opentelemetry_example_have_their_parent(self) -> None:
        example = Path(__file__).parents[1] / "examples/tracing.py"
        printed = subprocess.check_output([sys.executable, example, self.node.address], timeout=PATIENCE_SECONDS)
        *calls, request = map(json.loads, printed.splitlines())
        parent = request["context"]["span_id"]
        self.assertEqual([(span["name"], span["parent_id"]) for span in calls], [("get default", parent), ("put default", parent)])
