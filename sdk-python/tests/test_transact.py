"""What a transaction's function sends, and when it runs again. The conformance suite has its calls at real nodes."""

import asyncio
import pickle
import threading
import unittest
from collections.abc import Awaitable, Callable
from typing import Any

from virtual_cluster import VirtualTestCase

import quorate
from quorate import _messages as pb
from quorate._actions import new_fields

EXPIRY = pb.Timestamp(seconds=1_900_000_000)


def action(key: str, bucket: str = "names", **fields: Any) -> Any:
    return new_fields(bucket=bucket, key=key.encode(), **fields)


def refusal(reason: str, details: dict[str, str]) -> dict[str, object]:
    info = pb.ErrorInfo(reason=reason, metadata=details).SerializeToString()
    return {"error": pb.Status(code=2, message="refused", details=[pb.Any(type_url="x/google.rpc.ErrorInfo", value=info)])}


class ScriptedTestCase(VirtualTestCase):
    """Gets find `stored`. The next commits fail with the reasons and details in `refusals`, and later ones succeed."""

    def setUp(self) -> None:
        super().setUp()
        self.level = 12
        self.stored = {b"a": pb.Sibling(value=b"1", version=7, expire_time=EXPIRY), b"b": pb.Sibling(value=b"2", version=8)}
        self.refusals: list[tuple[str, dict[str, str]]] = []
        self.unreadable: list[bytes] = []  # The next get of each of these keys fails.
        self.gets: list[bytes] = []
        self.commits: list[Any] = []
        self.runs = 0
        for node in self.nodes:
            node.new_buckets = [{"name": "ledger", "id": 20, "n": 3, "type": pb.BUCKET_TYPE_LINEARIZABLE, "separator": b"/"}]
            node.outcome = lambda kind, request, usual=node.outcome: self.outcome(kind, request) or usual(kind, request)

    def outcome(self, kind: str, request: Any) -> dict[str, object] | None:
        if kind == "get":
            self.gets.append(request.key)
            if request.key in self.unreadable:
                self.unreadable.remove(request.key)
                return refusal("RIGHT_MISSING", {})
            return {"get": {"siblings": [self.stored[request.key]] if request.key in self.stored else []}}
        if kind == "transact_write":
            self.commits.append(request)
        if not kind.startswith("transact") or not self.refusals:
            return None
        return refusal(*self.refusals.pop(0))

    def fail_conditions(self, failed: str, times: int = 1) -> None:
        self.refusals += [("PRECONDITION_FAILED", {"failed": failed, "action": failed.split()[0].split(":")[1].split(",")[0]})] * times

    def assert_committed(self, *actions: Any) -> None:
        self.assertEqual(list(self.commits[-1].actions), list(actions))

    async def error_of(self, call: Awaitable[object]) -> quorate.QuorateError:
        with self.assertRaises(quorate.QuorateError) as caught:
            await call
        return caught.exception

    def script(self, *steps: Callable[[quorate.AsyncTx], Any]) -> Awaitable[list[Any]]:
        """Runs a function that takes these steps, and returns what those have given that are awaited."""

        async def function(tx: quorate.AsyncTx) -> list[Any]:
            self.runs += 1
            return [await result for step in steps if (result := step(tx))]

        return self.client.transact(function)

    def get(self, key: str) -> Callable[[quorate.AsyncTx], Any]:
        return lambda tx: tx.get(self.names, key)

    def put(self, key: str, value: str = "new", **options: Any) -> Callable[[quorate.AsyncTx], Any]:
        return lambda tx: tx.put(self.names, key, value, **options)

    def delete(self, key: str) -> Callable[[quorate.AsyncTx], Any]:
        return lambda tx: tx.delete(self.names, key)

    def increment(self, key: str, by: int = 1, **options: Any) -> Callable[[quorate.AsyncTx], Any]:
        return lambda tx: tx.increment(self.names, key, by, **options)


def refuse(_: quorate.AsyncTx) -> None:
    raise LookupError


class TableTest(ScriptedTestCase):
    async def test_a_key_is_read_once_and_later_gets_see_the_functions_changes(self) -> None:
        steps = self.get("a"), self.get("a"), self.put("a", ""), self.get("a"), self.delete("a"), self.get("a")
        self.assertEqual(await self.script(*steps, self.put("b"), self.get("b")), ["1", "1", "", None, "new"])
        self.assertEqual(self.gets, [b"a"])
        self.assert_committed(action("a", if_version=7, delete=True), action("b", put=b"new"))

    async def test_reads_become_conditions(self) -> None:
        await self.script(self.get("a"), self.get("absent"), self.get("b"), self.increment("b"))
        self.assert_committed(action("a", if_version=7), action("absent", if_version=0), action("b", if_version=8, increment=1))

    async def test_concurrent_gets_of_a_key_agree_with_its_condition(self) -> None:
        async def function(tx: quorate.AsyncTx) -> list[str | None]:
            tx.put(self.names, "b", "new")
            self.a.work_seconds = 0.004
            slow = asyncio.create_task(tx.get(self.names, "a"))
            await asyncio.sleep(0.001)
            self.a.work_seconds = 0
            quick = await tx.get(self.names, "a")
            self.stored[b"a"] = pb.Sibling(value=b"later", version=9)
            return [quick, await slow]

        await self.connected()
        self.assertEqual(await self.client.transact(function), ["1", "1"])
        self.assertEqual(self.gets.count(b"a"), 2)
        self.assert_committed(action("b", put=b"new"), action("a", if_version=7))

    async def test_a_value_that_is_changed_in_place_stays_as_it_was_read_or_put(self) -> None:
        carts = self.client.bucket("names", quorate.JSON)
        self.stored[b"cart"] = pb.Sibling(value=b"[]", version=3)

        async def function(tx: quorate.AsyncTx) -> list[Any]:
            cart = await tx.get(carts, "cart")
            cart.append("book")
            before = await tx.get(carts, "cart")
            tx.put(carts, "cart", cart)
            cart.append("pen")
            return [before, await tx.get(carts, "cart")]

        self.assertEqual(await self.client.transact(function), [[], ["book"]])

    async def test_a_sort_key_and_its_whole_key_share_an_entry(self) -> None:
        ledger = self.client.bucket("ledger")

        async def function(tx: quorate.AsyncTx) -> list[str | None]:
            tx.put(ledger.partition("ann"), "head", "new")
            tx.increment(ledger.partition("ann"), "count")
            tx.increment(ledger, "ann/count")
            return await asyncio.gather(tx.get(ledger, "ann/head"), tx.get(ledger.partition("bob"), "head"))

        self.assertEqual(await self.client.transact(function), ["new", None])
        changes = action("ann/head", "ledger", put=b"new"), action("ann/count", "ledger", increment=2)
        self.assert_committed(*changes, action("bob/head", "ledger", if_version=0))

    async def test_increments_add_up_under_the_narrowest_bounds_and_the_first_ttl(self) -> None:
        first, second = self.increment("a", -5, at_least=0, at_most=9, ttl=60), self.increment("a", 3, at_least=-4, at_most=7, ttl=1)
        await self.script(first, second, self.increment("a"), self.increment("b"), self.increment("b", -1))
        self.assert_committed(action("a", increment=-1, at_least=0, at_most=7, expire_after={"seconds": 60}), action("b", increment=0))

    async def test_other_combinations_are_refused_and_name_their_key(self) -> None:
        with_lease = await self.names.lease("a", 60)

        def hold(tx: quorate.AsyncTx) -> None:
            tx.while_held(with_lease)

        mistakes = [
            (self.increment("a"), self.get("a")),
            (self.put("a"), self.increment("a")),
            (self.delete("a"), self.increment("a")),
            (self.increment("a", 2**63 - 1), self.increment("a")),
            (hold, self.get("a")),
            (hold, self.delete("a")),
            (self.get("a"), hold),
            (self.put("a"), hold),
        ]
        for steps in mistakes:
            error = await self.error_of(self.script(*steps))
            self.assertEqual((error.reason, error.key), ("REQUEST_INVALID", "a"))
        self.assertEqual(self.commits, [])

    async def test_a_refused_change_is_not_lost_if_the_function_catches_the_error(self) -> None:
        async def catch(tx: quorate.AsyncTx) -> None:
            await self.error_of(tx.get(self.names, "b"))

        await self.assert_fails(self.script(self.put("a"), self.increment("a"), catch), "REQUEST_INVALID")
        self.assertEqual(self.commits, [])

    async def test_a_failed_get_fails_the_call_unless_a_later_one_reads_the_key(self) -> None:
        async def fail_get(tx: quorate.AsyncTx) -> None:
            self.unreadable.append(b"a")
            await self.error_of(tx.get(self.names, "a"))

        await self.assert_fails(self.script(fail_get, self.put("a"), self.get("a")), "RIGHT_MISSING")
        self.assertEqual(self.commits, [])
        await self.script(fail_get, self.get("a"), self.put("a"))
        self.assert_committed(action("a", if_version=7, put=b"new", keep_ttl=True))

    async def test_a_get_that_finds_no_whole_key_fails_the_call(self) -> None:
        call = self.script(lambda tx: self.error_of(tx.get(self.names.partition("p"), "k")), self.put("p/k"))
        await self.assert_fails(call, "WRONG_BUCKET_TYPE")
        self.assertEqual(self.commits, [])

    async def test_a_cancelled_get_fails_the_call(self) -> None:
        async def give_up(tx: quorate.AsyncTx) -> None:
            with self.assertRaises(TimeoutError):
                await asyncio.wait_for(tx.get(self.names, "a"), 0.0001)

        await self.connected()
        await self.assert_fails(self.script(give_up, self.put("a")), "REQUEST_INVALID")
        self.assertEqual(self.commits, [])

    async def test_a_function_that_leaves_a_get_behind_writes_nothing(self) -> None:
        left: list[asyncio.Task[str | None]] = []
        await self.connected()
        for get_begins in (lambda _: asyncio.sleep(0), lambda _: None):
            call = self.script(lambda tx: left.append(asyncio.create_task(tx.get(self.names, "a"))), get_begins, self.put("a"))
            await self.assert_fails(call, "REQUEST_INVALID")
        await asyncio.gather(*left, return_exceptions=True)
        self.assertEqual(self.commits, [])

    async def test_a_put_of_a_key_that_was_read_keeps_its_expiry_unless_it_names_one(self) -> None:
        cases: list[tuple[dict[str, Any], dict[str, Any]]] = [
            ({}, {"keep_ttl": True}),
            ({"keep_ttl": False}, {}),
            ({"ttl": 60}, {"expire_after": {"seconds": 60}}),
            ({"ttl": 60, "keep_ttl": True}, {"expire_after": {"seconds": 60}, "keep_ttl": True}),
        ]
        for options, fields in cases:
            await self.script(self.get("a"), self.put("a", **options))
            self.assert_committed(action("a", if_version=7, put=b"new", **fields))

    async def test_at_level_11_a_put_takes_the_expiry_from_the_read(self) -> None:
        self.level = 11
        await self.script(*map(self.get, "abc"), *(self.put(key, keep_ttl=True, ttl=60) for key in "bc"), self.put("a"))
        self.assert_committed(
            action("a", if_version=7, put=b"new", kept_expiry={"expire_time": EXPIRY}),
            action("b", if_version=8, put=b"new", kept_expiry={}),
            action("c", if_version=0, put=b"new", expire_after={"seconds": 60}),
        )
        await self.assert_fails(self.script(self.put("a", keep_ttl=True)), "NOT_BUILT")

    async def test_a_read_of_another_type_of_bucket_is_refused(self) -> None:
        await self.assert_fails(self.script(lambda tx: tx.get(self.profiles, "a")), "WRONG_BUCKET_TYPE")

    async def test_a_tx_that_outlives_its_function_refuses_calls(self) -> None:
        kept: list[quorate.AsyncTx] = []
        await self.script(kept.append)
        self.assertRaisesRegex(quorate.QuorateError, "has ended", kept[0].put, self.names, "a", "late")
        await self.assert_fails(kept[0].get(self.names, "a"), "REQUEST_INVALID")

    async def test_an_increment_takes_no_condition(self) -> None:
        with self.assertRaisesRegex(TypeError, "if_present"):
            await self.script(self.increment("a", if_present=True))


class RoundsTest(ScriptedTestCase):
    async def test_nothing_is_sent_without_a_change_or_a_second_read(self) -> None:
        await self.script()
        await self.script(self.get("a"), self.get("a"))
        with self.assertRaises(LookupError):
            await self.script(self.get("a"), self.put("b"), refuse)
        self.assertEqual(self.commits, [])

    async def test_a_stale_read_repeats_the_function_with_a_new_id(self) -> None:
        self.fail_conditions("at_least:0 if_version:1")
        self.refusals.append(("PRECONDITION_FAILED", {"action": "2", "condition": "if_absent"}))
        await self.script(self.increment("b", -1, at_least=0), self.get("a"), self.get("absent"))
        self.assertEqual((self.runs, len(self.gets), len({commit.request_id for commit in self.commits})), (3, 6, 3))
        self.assertEqual(self.client.counters["transact_repeats"], 2)

    async def test_no_other_failure_repeats_the_function(self) -> None:
        self.fail_conditions("at_least:1")
        await self.assert_fails(self.script(self.get("a"), self.increment("b", -1, at_least=0)), "PRECONDITION_FAILED")
        self.refusals = [("DEADLINE", {})] * 100
        await self.assert_fails(self.script(self.get("a"), self.put("a")), "DEADLINE", unknown=True)
        self.assertEqual(self.runs, 2)

    async def test_an_exception_passes_only_if_the_reads_hold_and_writes_nothing(self) -> None:
        self.fail_conditions("if_version:0")
        with self.assertRaises(LookupError):
            await self.script(self.get("a"), self.get("b"), self.put("a"), self.put("c"), refuse)
        self.assertEqual(self.runs, 2)
        self.assert_committed(action("a", if_version=7), action("b", if_version=8))

    async def test_errors_of_the_sdk_and_cancellations_pass_at_once(self) -> None:
        await self.assert_fails(self.script(self.get("a"), self.get("b"), self.put("c", ttl=0)), "REQUEST_INVALID")
        call = asyncio.ensure_future(self.script(self.get("a"), self.get("b"), lambda _: asyncio.sleep(1)))
        self.later(0.5, call.cancel)
        await asyncio.wait([call])
        self.assertEqual((call.cancelled(), self.commits), (True, []))

    async def test_a_lease_is_checked_even_alone_and_after_an_exception(self) -> None:
        self.enterContext(self.assertLogs("quorate"))
        lease = await self.names.lease("lock", 60)
        value = next(request.value for request in self.a.requests if isinstance(request, pb.PutRequest))
        await self.script(lambda tx: tx.while_held(lease), lambda tx: tx.while_held(lease))
        self.assert_committed(action("lock", if_value=value))
        self.fail_conditions("if_value:0")
        with self.assertRaises(quorate.LeaseLostError):
            await self.script(self.put("a"), lambda tx: tx.while_held(lease), refuse)

    async def test_a_lost_lease_ends_the_call_and_the_lease_even_beside_a_stale_read(self) -> None:
        lease = await self.names.lease("lock", 60)
        lost: asyncio.Future[quorate.LeaseLostError] = asyncio.Future()
        lease.on_lost(lost.set_result)
        self.fail_conditions("if_version:0 if_value:1")
        with self.assertLogs("quorate"):
            with self.assertRaises(quorate.LeaseLostError):
                await self.script(self.get("a"), lambda tx: tx.while_held(lease))
            self.assertEqual((self.runs, lease.held), (1, False))
            self.assertIn("has another holder", str(await asyncio.wait_for(lost, 0.001)))

    async def test_the_pauses_grow_until_the_call_gives_up_and_names_the_busy_key(self) -> None:
        await self.connected()
        self.random.return_value = 1.0
        self.fail_conditions("if_version:1", times=1000)
        starts: list[float] = []
        error = await self.error_of(self.script(lambda _: starts.append(self.time.now), self.get("a"), self.get("b"), self.put("a")))
        self.assertEqual((error.reason, error.key, error.retryable, error.outcome_unknown), ("OVERLOADED", "b", True, False))
        self.assertEqual(([each.key for each in error.failed], error.request_id), ([], self.commits[-1].request_id.decode()))
        self.assertEqual(self.client.counters["transact_timeouts"], 1)

        round_seconds, deadline = 0.003, starts[0] + 5
        for factor, start, following in zip([4, 16] + [64] * len(starts), starts, starts[1:], strict=False):
            end = start + round_seconds
            self.assertAlmostEqual(following - end, min(factor * round_seconds, (deadline - end) / 4), delta=0.0001)
        self.assertTrue(round_seconds < deadline - self.time.now < 3 * round_seconds)

    async def test_a_function_that_takes_all_the_time_commits_nothing(self) -> None:
        await self.connected()
        await self.assert_fails(self.script(self.put("a"), lambda _: asyncio.sleep(6)), "DEADLINE")
        self.assertEqual(self.commits, [])

    async def test_a_function_that_is_not_async_is_refused(self) -> None:
        with self.assertRaisesRegex(TypeError, "must be async"):
            await self.client.transact(self.put("a"))
        self.assertEqual(self.commits, [])


class CommitTest(ScriptedTestCase):
    def claim(self) -> quorate.AsyncTransaction:
        claim = self.client.transaction().put(self.names, "free", "v").delete(self.names, "taken")
        return claim.increment(self.client.bucket("ledger").partition("ann"), "stock").check(self.names, "ban", if_absent=True)

    async def test_conditions_on_values_are_sent_also_if_they_are_empty_or_zero(self) -> None:
        numbers = self.client.bucket("names", quorate.INTEGER)
        transaction = self.client.transaction().put(self.names, "a", "new", if_value="", keep_ttl=True)
        await transaction.increment(numbers, "b", if_value=0, at_least=0, at_most=0).commit()
        self.assert_committed(
            action("a", put=b"new", if_value=b"", keep_ttl=True), action("b", increment=1, if_value=b"0", at_least=0, at_most=0)
        )

    async def test_level_11_gets_no_field_that_it_would_ignore_until_it_is_raised(self) -> None:
        self.level = 11
        lease, new = await self.names.lease("lock", 60), self.client.transaction
        transactions = [
            new().put(self.names, "a", "new", keep_ttl=True),
            new().delete(self.names, "b").delete(self.names, "a", if_value=""),
            new().increment(self.names, "a", at_least=0),
            new().increment(self.names, "a", at_most=0),
            new().while_held(lease),
        ]
        for transaction in transactions:
            error = await self.error_of(transaction.commit())
            self.assertEqual((error.reason, error.outcome_unknown), ("NOT_BUILT", False))
            self.assertIn("kvctl cluster upgrade", str(error))
        self.assertEqual(self.commits, [])
        for topology in self.topologies:
            topology.level = 12
        await transactions[0].commit()

    async def test_an_error_has_the_keys_of_all_failed_actions(self) -> None:
        self.fail_conditions("if_absent:1,3 at_least:2")
        error = pickle.loads(pickle.dumps(await self.error_of(self.claim().commit())))
        failed = [(1, "names", "taken", "if_absent"), (2, "ledger", "ann/stock", "at_least"), (3, "names", "ban", "if_absent")]
        self.assertEqual(error.failed, [quorate.FailedAction(*each) for each in failed])
        self.assertEqual((error.key, self.heard[-1].error.key), ("taken", "taken"))
        self.assertIn("'taken' in bucket names", str(error))

    async def test_another_error_has_a_key_only_if_an_action_is_its_cause(self) -> None:
        for details, key in ({"action": "3"}, "ban"), ({"action": "4"}, None), ({"first_outcome": "committed"}, None):
            self.refusals = [("REQUEST_INVALID", details)]
            error = await self.error_of(self.claim().commit())
            self.assertEqual((error.key, error.failed, error.details), (key, [], details))
        self.refusals = [("RIGHT_MISSING", {"action": "1"})]
        self.assertEqual((await self.error_of(self.client.transact_get([(self.names, "a"), (self.names, "b")]))).key, "b")

    async def test_only_the_check_of_a_lease_reports_its_loss(self) -> None:
        self.enterContext(self.assertLogs("quorate"))
        transaction = self.client.transaction().delete(self.names, "a", if_value="1").while_held(await self.names.lease("lock", 60))
        self.fail_conditions("if_value:0")
        self.assertIs(type(await self.error_of(transaction.commit())), quorate.QuorateError)
        self.fail_conditions("if_value:0,1")
        error = await self.error_of(transaction.commit())
        self.assertEqual((type(error), error.details["lease"], len(error.failed)), (quorate.LeaseLostError, "lost", 2))
        self.assertIn("the lease 'lock'", str(error))

    async def test_the_request_id_of_an_error_repeats_the_commit(self) -> None:
        self.refusals = [("OUTCOME_UNKNOWN", {})]
        error = await self.error_of(self.claim().commit())
        self.assertEqual((error.outcome_unknown, error.key), (True, None))
        await self.claim().commit(request_id=error.request_id)
        self.assertEqual(self.commits[0].request_id, self.commits[1].request_id)

    async def test_an_empty_transaction_and_an_empty_read_send_nothing(self) -> None:
        self.assertEqual([await self.client.transaction().commit(), await self.client.transact_get([])], [[], []])
        self.assertEqual([node.connections for node in self.nodes], [[], [], []])


class BlockingTest(unittest.TestCase):
    """The client has no seeds, so whatever it tries to send fails with CONNECT_FAILED."""

    def setUp(self) -> None:
        self.client = self.enterContext(quorate.Client())
        self.names = self.client.bucket("names")

    def test_the_function_runs_in_the_callers_thread(self) -> None:
        self.assertIs(self.client.transact(lambda _: threading.current_thread()), threading.current_thread())

    def test_changes_are_committed_only_if_the_function_returns(self) -> None:
        def give_up(tx: quorate.Tx) -> None:
            tx.put(self.names, "a", "new")
            raise StopIteration(tx.get(self.names, "a"))

        self.assertRaisesRegex(StopIteration, "new", self.client.transact, give_up)
        self.assertRaisesRegex(quorate.QuorateError, "CONNECT_FAILED", self.client.transact, lambda tx: tx.delete(self.names, "a"))

    def test_an_async_function_is_refused(self) -> None:
        async def function(tx: quorate.Tx) -> None:
            tx.delete(self.names, "a")

        self.assertRaisesRegex(TypeError, "must not be async", self.client.transact, function)
