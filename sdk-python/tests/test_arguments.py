"""Options and values take effect or fail loudly."""

import array
import dataclasses
import math
from collections.abc import Awaitable
from typing import Any

from fake_node import NodeTestCase

import quorate
from quorate import _messages as pb


class ArgumentsTest(NodeTestCase):
    async def assert_refused(self, call: Awaitable[object], text: str, kind: type[Exception] = quorate.QuorateError) -> None:
        with self.assertRaisesRegex(kind, text):
            await call
        self.assertEqual(self.node.writes, [])

    async def test_a_ttl_must_be_above_zero(self) -> None:
        for ttl in (0, -1):
            await self.assert_refused(self.bucket.put("key", 1, ttl=ttl), "above 0.*REQUEST_INVALID")

    async def test_flags_and_times_are_not_mixed_up(self) -> None:
        await self.assert_refused(self.bucket.put("key", 1, ttl=True), "seconds", TypeError)
        await self.assert_refused(self.bucket.put("key", 1, keep_ttl=60), "True or False", TypeError)

    async def test_an_empty_context_does_not_overwrite(self) -> None:
        await self.assert_refused(self.bucket.put("key", 1, context=b""), "context is empty")
        await self.assert_refused(self.bucket.delete("key", context=b""), "context is empty")

    async def test_an_update_takes_no_context(self) -> None:
        await self.assert_refused(self.bucket.update("key", lambda _: 1, context=b"read"), "its own read")

    async def test_a_read_warns_of_write_options(self) -> None:
        self.node.hold(b"key", b"1")
        with self.assertWarnsRegex(UserWarning, "ignores ttl"):
            self.assertEqual(await self.bucket.get("key", ttl=60), 1)

    async def test_an_update_needs_a_value_from_its_function(self) -> None:
        async def later(_: object) -> int:
            return 1

        texts = self.client.bucket("default", quorate.Codec(lambda value: str(value).encode(), bytes.decode))
        await self.assert_refused(texts.update("key", later), "async", TypeError)
        await self.assert_refused(texts.update("key", lambda _: None), "None", TypeError)

    async def test_values_that_a_codec_would_change_are_refused(self) -> None:
        json = quorate.json_codec()
        cases: list[tuple[object, object]] = [(json, [{"7": 1, 7: 1}]), (json, math.nan), (json, {"a"}), (quorate.BYTES, 3)]
        cases += [(quorate.SET, "book"), (quorate.SET, {1}), (quorate.MAP, {"a": None}), (quorate.MAP, {"a"}), (quorate.COUNTER, 1.5)]
        for codec, value in cases:
            await self.assert_refused(self.client.bucket("default", codec).update("key", lambda _, new=value: new), "CODEC_FAILED")

    async def test_a_codec_may_return_any_buffer(self) -> None:
        numbers = array.array("I", [1, 2])
        await self.client.bucket("default", quorate.Codec[Any](lambda same: same, bytes)).put("key", numbers)
        self.assertEqual(self.node.writes[0].value, numbers.tobytes())

    async def test_a_resolver_that_returns_nothing_does_not_hide_the_key(self) -> None:
        self.node.hold(b"key", b"1")
        self.node.hold(b"key", b"2")
        await self.assert_refused(self.client.bucket("default", quorate.json_codec(list.sort)).update("key", lambda _: 0), "resolver")

    async def test_get_many_gives_a_stored_null(self) -> None:
        self.assertEqual(await self.bucket.get_many(["key"]), {})
        self.node.hold(b"key", b"null")
        self.assertEqual(await self.bucket.get_many(["key"]), {"key": None})

    async def test_none_is_not_the_default_bucket(self) -> None:
        self.assertRaisesRegex(TypeError, "name of a bucket", self.client.bucket, None, quorate.BYTES)

    async def test_an_empty_datacenter_is_none(self) -> None:
        bucket = (await self.connect(datacenter="")).bucket("default", quorate.BYTES)
        self.assertIsNone(await bucket.get("key", consistency="local_quorum"))

    async def test_touch_is_refused_where_it_cannot_apply(self) -> None:
        await self.assert_refused(self.bucket.update("key", lambda _: 1, touch=60), "option of reads")
        await self.assert_refused(self.bucket.put("key", 1, touch=60), "option of reads")
        await self.assert_refused(self.bucket.get("key", touch=0), "above 0")
        self.assertRaisesRegex(quorate.QuorateError, "extends no expiry", self.bucket.scan, touch=60)

    async def test_a_counter_refuses_weaker_quorums(self) -> None:
        for options in ({"r": 1}, {"w": 1}, {"mode": "sloppy"}):
            await self.assert_refused(self.client.bucket("default", quorate.COUNTER).update("key", lambda _: 1, **options), "majorities")

    async def test_quorums_are_checked(self) -> None:
        await self.assert_refused(self.bucket.put("key", 1, w=0), "from 1", ValueError)
        await self.assert_refused(self.bucket.put("key", 1, w="all"), "whole number", TypeError)
        await self.assert_refused(self.bucket.put("key", 1, mode="lax"), "sloppy", TypeError)

    async def test_one_key_is_not_deleted_letter_by_letter(self) -> None:
        await self.assert_refused(self.bucket.delete_many("key"), "list of keys", TypeError)

    async def test_a_text_and_its_bytes_are_one_key(self) -> None:
        await self.bucket.put("é", 1)
        await self.bucket.put("é".encode(), 2)
        self.assertTrue(self.node.writes[1].options.carried)
        self.assertEqual(await self.bucket.get_many(["é", b"\xc3\xa9", b"\xe9"]), {"é": 2, b"\xc3\xa9": 2})

    async def test_a_report_has_all_fields_of_the_api(self) -> None:
        report = (await self.bucket.put("key", 1, if_absent=True)).report
        self.assertTrue(report.alone)
        self.assertEqual(set(dataclasses.asdict(report)), set(pb.Report.DESCRIPTOR.fields_by_name))
