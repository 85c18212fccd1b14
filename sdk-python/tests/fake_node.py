"""A cluster of one node in memory. It is served by grpcio, so the tests check the SDK's transport against another implementation."""

import asyncio
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Self

import grpc

import quorate
from quorate import _messages as pb
from quorate._hash import key_hash

PATIENCE_SECONDS = 120
HASH_SEED = bytes(16)


UNAPPLIED = "unapplied repetition"  #: This makes `refusal` return the unknown outcome of an attempt that has itself written nothing.


def refusal(reason: str) -> pb.Status:
    """A reason such as "OVERLOADED@5000" says that the attempt has missed its window, and needs that time."""
    name, _, needed = reason.partition("@")
    detail = pb.ErrorInfo(reason=name, metadata={"needed_millis": needed} if needed else {})
    if reason == UNAPPLIED:
        detail = pb.ErrorInfo(reason="OUTCOME_UNKNOWN", metadata={"only_earlier_attempts": "true"})
    info = pb.Any(type_url="type.googleapis.com/google.rpc.ErrorInfo", value=detail.SerializeToString())
    return pb.Status(code=2, message="refused by the test", details=[info])


class FakeNode:
    """Each write replaces all siblings. `before_answer` may change an outcome, or delay it."""

    def __init__(self, tls: grpc.ServerCredentials | None = None, max_calls: int = 100) -> None:
        self.siblings: dict[bytes, list[pb.Sibling]] = {}
        self.writes: list[Any] = []
        self.callers: list[str] = []  # This has the token or the certificate's name for each operation.
        self.unknown_tokens: set[str] = set()
        self.refusals: list[str] = []  # The next writes fail for these reasons, and are not applied.
        self.streams = 0
        self.pings = 0
        self.routing: str | None = None  # This is what the last stream has announced.
        self.level = 11
        self.separator = b""  # This is that of the bucket "default".
        self.before_ring_is_sent = lambda: None
        self.queries: list[Any] = []
        self.pages: list[Any] = []  # Queries, also of indexes, get these pages or reasons in turn, and then an unknown method.
        self.offers_queries = False  # Its greetings say this.
        self.streamed_queries: list[Any] = []
        self.types: dict[str, int] = {}  # The node has these buckets beside "default" and "other".
        self.before_answer: Callable[[Any], object] = lambda outcome: None

        def unary(method: Any, request: Any) -> grpc.RpcMethodHandler:
            return grpc.unary_unary_rpc_method_handler(method, request.FromString, serialize)

        def serialize(message: Any) -> bytes:
            return message.SerializeToString()

        pipeline = grpc.stream_stream_rpc_method_handler(self._pipeline, pb.PipelineRequest.FromString, serialize)
        services = {
            "quorate.kv.v1.KvService": {
                "Pipeline": pipeline,
                "Scan": unary(self._scan, pb.ScanRequest),
                "Changes": unary(self._changes, pb.ChangesRequest),
                "Query": unary(self._query, pb.QueryRequest),
                "QueryIndex": unary(self._query, pb.QueryIndexRequest),
            },
            "quorate.kv.v1.TopologyService": {"GetTopology": unary(self._topology, pb.GetTopologyRequest)},
        }
        handlers = [grpc.method_handlers_generic_handler(name, methods) for name, methods in services.items()]
        options = [("grpc.so_reuseport", 0), ("grpc.max_concurrent_streams", max_calls)]
        self._server = grpc.server(ThreadPoolExecutor(64), handlers, options=options)
        port = self._server.add_secure_port("127.0.0.1:0", tls) if tls else self._server.add_insecure_port("127.0.0.1:0")
        self.address = f"localhost:{port}" if tls else f"127.0.0.1:{port}"

    def __enter__(self) -> Self:
        self._server.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._server.stop(None).wait()

    def hold(self, key: bytes, value: bytes, expiry: int | None = None) -> None:
        """Adds a sibling."""
        expire_time = None if expiry is None else pb.Timestamp(seconds=expiry)
        self.siblings.setdefault(key, []).append(pb.Sibling(value=value, expire_time=expire_time))

    def _topology(self, *_: object) -> pb.GetTopologyResponse:
        topology = pb.Topology(cluster_id="fake", epoch=1, level=self.level, hash_seed=HASH_SEED, owners=[0], row_width=1)
        topology.nodes.add(client_address=self.address, datacenter="dc1")
        topology.buckets.add(name="default", id=1, n=1, separator=self.separator)
        topology.buckets.add(name="other", id=2, n=1)
        for name, bucket_type in self.types.items():
            topology.buckets.add(name=name, id=len(topology.buckets) + 1, n=1, type=bucket_type)
        self.before_ring_is_sent()
        return pb.GetTopologyResponse(topology=topology)

    def _scan(self, request: pb.ScanRequest, _: object) -> pb.ScanResponse:
        keys = sorted((key_hash(HASH_SEED, 1, key, self.separator), key) for key in self.siblings)
        page = pb.ScanResponse()
        for place, key in [pair for pair in keys if pair[0] > request.page_token][: request.page_size or None]:
            page.entries.add(key=key, siblings=self.siblings[key])
            page.next_page_token = place
        return page

    def _changes(self, request: pb.ChangesRequest, _: object) -> pb.ChangesResponse:
        """After the first page, every key has changed."""
        entries = [{"key": key, "siblings": siblings} for key, siblings in self.siblings.items() if request.cursor]
        return pb.ChangesResponse(entries=entries, cursor=b"next")

    def _query(self, request: object, context: grpc.ServicerContext) -> object:
        self.queries.append(request)
        if not self.pages:
            context.abort(grpc.StatusCode.UNIMPLEMENTED, "Method not found")
        page = self.pages.pop(0)
        if isinstance(page, str):
            context.set_trailing_metadata([("grpc-status-details-bin", refusal(page).SerializeToString())])
            context.abort(grpc.StatusCode.INTERNAL, "refused")
        return page

    def _pipeline(self, batches: Iterator[pb.PipelineRequest], context: grpc.ServicerContext) -> Iterator[pb.PipelineResponse]:
        self.streams += 1
        token = dict(context.invocation_metadata()).get("authorization", "").removeprefix("Bearer ")
        if token in self.unknown_tokens:
            context.set_trailing_metadata([("grpc-status-details-bin", refusal("TOKEN_UNKNOWN").SerializeToString())])
            context.abort(grpc.StatusCode.UNAUTHENTICATED, "unknown token")
        caller = token or b"".join(context.peer_identities() or []).decode()
        self.routing = dict(context.invocation_metadata()).get("quorate-routing")
        yield pb.PipelineResponse(greeting={"boot": 1, "cluster_id": "fake", "epoch": 1, "pings": True, "queries": self.offers_queries})
        for batch in batches:
            if not batch.operations:
                self.pings += 1
                yield pb.PipelineResponse(pong=True)
            for operation in batch.operations:
                self.callers.append(caller)
                response = pb.PipelineResponse()
                outcome = response.outcomes.add(id=operation.id, **self._apply(operation))
                self.before_answer(outcome)
                yield response

    def _apply(self, operation: Any) -> dict[str, object]:
        if operation.HasField("get"):
            return {"get": pb.GetResponse(siblings=self.siblings.get(operation.get.key), context=b"read")}
        if (kind := operation.WhichOneof("op")) in ("query", "query_index"):
            self.streamed_queries.append(getattr(operation, kind))
            page = self.pages.pop(0)
            return {"error": refusal(page)} if isinstance(page, str) else {kind: page}
        if self.refusals:
            return {"error": refusal(self.refusals.pop(0))}
        if operation.HasField("increment"):
            self.writes.append(operation.increment)
            return {"increment": pb.IncrementResponse(value=operation.increment.amount)}
        if operation.HasField("update_set"):
            self.writes.append(operation.update_set)
            return {"update_set": pb.UpdateSetResponse(report=pb.Report())}
        if operation.HasField("put"):
            self.writes.append(operation.put)
            if self.types.get(operation.put.bucket) == pb.BUCKET_TYPE_LINEARIZABLE:
                version = len(self.writes)
                self.siblings[operation.put.key] = [pb.Sibling(value=operation.put.value, version=version)]
                return {"put": pb.PutResponse(context=b"written", version=version)}
            self.siblings[operation.put.key] = [pb.Sibling(value=operation.put.value)]
            return {"put": pb.PutResponse(context=b"written", report=pb.Report(alone=operation.put.options.if_absent))}
        self.writes.append(operation.delete)
        self.siblings.pop(operation.delete.key, None)
        return {"delete": pb.DeleteResponse(context=b"deleted")}


class NodeTestCase(unittest.IsolatedAsyncioTestCase):
    """Gives each test a node, a client, and a bucket with JSON values."""

    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().slow_callback_duration = PATIENCE_SECONDS
        self.node = self.enterContext(FakeNode())
        self.client = await self.connect()
        self.bucket = self.client.bucket("default", quorate.json_codec(quorate.latest))

    async def connect(self, **settings: Any) -> quorate.AsyncClient:
        return await self.enterAsyncContext(quorate.AsyncClient(self.node.address, timeout=PATIENCE_SECONDS, **settings))
