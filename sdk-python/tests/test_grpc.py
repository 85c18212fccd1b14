"""Drives a connection frame by frame, with an HTTP/2 server in memory and a clock that the test sets."""

import asyncio
import unittest
from unittest import mock

import h2.config
import h2.connection
import h2.events
from hyperframe.frame import GoAwayFrame

from quorate._grpc import MAX_MESSAGE_BYTES, Connection, split_address


def framed(message: bytes) -> bytes:
    return b"\0" + len(message).to_bytes(4) + message


class ConnectionTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.now = 0
        self.enterContext(mock.patch.object(asyncio.get_running_loop(), "time", lambda: self.now))
        asyncio.get_running_loop().set_debug(False)
        self.server = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False))
        self.server.initiate_connection()
        self.events: list[h2.events.Event] = []
        self.transport = mock.Mock(write=lambda data: self.events.extend(self.server.receive_data(data)), is_closing=lambda: False)
        self.connection = Connection("http", "node:1", lambda: None)
        self.connection.connection_made(self.transport)
        self.addCleanup(self.connection.close)
        self.messages: list[bytes] = []
        self.stream = self.connection.open("/service/method", [], self.messages.append)
        self.deliver()

    def deliver(self) -> None:
        self.connection.data_received(self.server.data_to_send())

    def answer(self, data: bytes) -> None:
        self.server.send_headers(1, [(":status", "200")])
        self.server.send_data(1, data)

    async def pass_seconds(self, seconds: int) -> None:
        for _ in range(seconds):
            self.now += 1
            timers_have_run = asyncio.Event()
            asyncio.get_running_loop().call_later(0, timers_have_run.set)
            await timers_have_run.wait()

    def assert_ended(self, text: str) -> None:
        self.assertIn(text, str(self.stream.ended.result()))

    async def test_messages_may_be_split_anywhere(self) -> None:
        self.answer(framed(b"one") + framed(b"") + framed(b"two")[:2])
        self.server.send_data(1, framed(b"two")[2:])
        for byte in self.server.data_to_send():
            self.connection.data_received(bytes([byte]))
        self.assertEqual(self.messages, [b"one", b"", b"two"])

    async def test_a_stopping_server_still_delivers_its_answers_and_its_status(self) -> None:
        self.connection.data_received(GoAwayFrame(last_stream_id=1).serialize())
        self.assertFalse(self.connection.accepts_calls)
        self.answer(framed(b"last"))
        trailers = [("grpc-status", "14"), ("grpc-message", "n1%20stops"), ("grpc-status-details-bin", "AQ")]
        self.server.send_headers(1, trailers, end_stream=True)
        self.server.reset_stream(1)
        self.deliver()
        self.assert_ended("n1 stops")
        self.assertEqual((self.messages, self.stream.ended.result().status), ([b"last"], b"\x01"))

    async def test_a_call_that_a_stopping_server_has_not_accepted_ends(self) -> None:
        self.connection.data_received(GoAwayFrame(last_stream_id=0).serialize())
        self.assert_ended("has not accepted the call")

    async def test_sending_obeys_flow_control(self) -> None:
        self.connection.send(self.stream, bytes(100_000))
        self.assertEqual(len(self.stream.unsent), 100_005 - 65_535)
        self.server.acknowledge_received_data(65_535, 1)
        self.deliver()
        self.assertEqual(b"".join(event.data for event in self.events if isinstance(event, h2.events.DataReceived)), framed(bytes(100_000)))

    async def test_a_silent_connection_ends_after_25_seconds(self) -> None:
        await self.pass_seconds(24)
        self.assertFalse(self.stream.ended.done())
        await self.pass_seconds(1)
        self.assert_ended("silent for 25 s")
        self.transport.abort.assert_called_once()

    async def test_an_idle_connection_lasts_while_pings_are_answered(self) -> None:
        for _ in range(3):
            await self.pass_seconds(21)
            self.deliver()
        self.assertEqual(sum(isinstance(event, h2.events.PingReceived) for event in self.events), 3)
        self.assertFalse(self.stream.ended.done())

    async def test_a_call_that_times_out_frees_its_stream(self) -> None:
        call = asyncio.create_task(self.connection.unary("/service/method", [], b"", 1))
        await self.pass_seconds(3)
        with self.assertRaises(TimeoutError):
            await call
        self.assertEqual(self.server.open_inbound_streams, 1)

    async def test_the_error_page_of_a_proxy_is_not_read_as_messages(self) -> None:
        self.server.send_headers(1, [(":status", "502")])
        self.server.send_data(1, b"<html>Bad Gateway</html>", end_stream=True)
        self.deliver()
        self.assert_ended("HTTP status 502")

    async def test_another_protocol_fails_at_once(self) -> None:
        self.connection.data_received(b"HTTP/1.1 400 Bad Request\r\n\r\n")
        self.assert_ended("does not speak HTTP/2")

    async def test_a_message_beyond_the_limit_is_not_buffered(self) -> None:
        self.answer(b"\0" + (MAX_MESSAGE_BYTES + 1).to_bytes(4))
        self.deliver()
        self.assert_ended("larger than")

    async def test_a_status_after_half_a_message_is_not_believed(self) -> None:
        self.answer(framed(b"answer")[:-1])
        self.server.send_headers(1, [("grpc-status", "0")], end_stream=True)
        self.deliver()
        self.assert_ended("cut off")


class AddressTest(unittest.TestCase):
    def test_forms(self) -> None:
        self.assertEqual(list(map(split_address, ["n1:7400", "[::1]:7400", "n1"])), [("n1", 7400), ("::1", 7400), ("n1", 443)])
        for wrong in (":7400", "n1:port", "http://n1:7400"):
            self.assertRaises(ValueError, split_address, wrong)
