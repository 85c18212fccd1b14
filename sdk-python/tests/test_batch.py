import asyncio
import itertools

from fake_node import NodeTestCase

from quorate import _messages as pb
from quorate._batch import encode_operation
from quorate._expiry import duration
from quorate._node import MANY_OPERATIONS

REQUESTS = {
    "get": pb.GetRequest,
    "put": pb.PutRequest,
    "delete": pb.DeleteRequest,
    "increment": pb.IncrementRequest,
    "update_set": pb.UpdateSetRequest,
}


class BatchTest(NodeTestCase):
    def test_a_batch_has_the_bytes_that_protobuf_gives_it(self) -> None:
        expected = pb.PipelineRequest()
        parts = []
        for number, millis, name, size in itertools.product((1, 127, 128, 2**40), (-3, 0, 4999), REQUESTS, (1, 115, 126, 20_000)):
            request = REQUESTS[name](key=bytes(size))
            expected.operations.add(id=number, timeout=duration(millis / 1000), **{name: request})
            parts.append(encode_operation(number, millis, name, request.SerializeToString()))
        self.assertEqual(b"".join(parts), expected.SerializeToString())

    async def test_calls_that_fill_several_messages_each_get_their_answer(self) -> None:
        numbers = list(range(2 * MANY_OPERATIONS + 1))
        for number in numbers:
            self.node.hold(b"%d" % number, b"%d" % number)
        await self.bucket.get("connect")
        self.assertEqual(await asyncio.gather(*(self.bucket.get(str(number)) for number in numbers)), numbers)
