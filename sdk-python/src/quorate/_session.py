import asyncio
import ipaddress
import os
import secrets
import time
from collections import Counter, OrderedDict
from collections.abc import AsyncIterator, Coroutine
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Any, TypedDict
from weakref import WeakValueDictionary

import grpc

from ._call import Call
from ._errors import QuorateError
from ._node import TOPOLOGY, Attempt, Node
from ._ring import Ring
from ._wire import parse

MAX_CONTEXTS, TICK = 65536, 0.02
CHANNEL_OPTIONS = {"keepalive_time_ms": 20000, "keepalive_timeout_ms": 5000, "http2.max_pings_without_data": 0}
CHANNEL_OPTIONS |= {"enable_http_proxy": 0, "enable_retries": 0, "use_local_subchannel_pool": 1}


class Settings(TypedDict, total=False):
    """The keywords of a client: `Client("n1:7400", ca="ca.crt", token=token)`."""

    ca: str | os.PathLike[str]  #: A file with the output of "kvctl cert show"; turns TLS on.
    token: str  #: From "kvctl user add".
    timeout: float  #: Seconds for a call with its retries; 5 by default.
    datacenter: str  #: Calls prefer the nodes there.
    writer: str  #: This client's name in counters, unique among running clients; random by default.


class Session:
    """What the calls of a client share: streams, the ring, the budget of retries, and the lanes of keys."""

    def __init__(self, seeds: list[str], settings: Settings) -> None:
        self.seeds, self.settings = seeds, settings
        self.timeout, self.random_name = settings.get("timeout", 5), secrets.token_urlsafe(6)
        self.loop: asyncio.AbstractEventLoop | None = None
        self.metadata = (("authorization", f"Bearer {settings['token'].strip()}"),) if "token" in settings else ()
        self.tls = grpc.ssl_channel_credentials(read_authority(Path(settings["ca"]))) if "ca" in settings else None
        self.counters: Counter[str] = Counter()
        self.tasks: set[asyncio.Task[None]] = set()
        self.watched: set[Attempt] = set()
        self.closed = self.fetching = self.ticking = False
        self.spent = 0.0  # retries, less a tenth for each call
        self.lanes: WeakValueDictionary[tuple[bytes, bytes], asyncio.Lock] = WeakValueDictionary()
        self.contexts: OrderedDict[tuple[bytes, bytes], bytes] = OrderedDict()
        self.ring = self.ring_of(b"", {})

    @property
    def writer(self) -> str:
        # Processes that were forked before the first call must not share a name.
        return self.settings.get("writer") or f"{self.random_name}{os.getpid():x}"

    def check_loop(self) -> None:
        if self.loop is not asyncio.get_running_loop():
            if self.loop:
                raise RuntimeError("the client was used in another event loop, or before a fork; make a new one")
            self.loop = asyncio.get_running_loop()

    def ring_of(self, topology: bytes, nodes: dict[str, Node]) -> Ring:
        """Keeps the streams to nodes that stay. A node that has left ends its stream when it stops."""
        datacenter = self.settings.get("datacenter") or None
        return Ring(topology, self.seeds, datacenter, lambda address: nodes.setdefault(address, Node(self, address)))

    def dial(self, address: str) -> grpc.aio.Channel:
        options = [(f"grpc.{name}", value) for name, value in CHANNEL_OPTIONS.items()]
        if self.tls:
            return grpc.aio.secure_channel(f"dns:///{address}", self.tls, options)
        if self.metadata and not is_loopback(address.rpartition(":")[0].strip("[]")):
            raise ValueError("the token would travel in plaintext; give the client a ca")
        return grpc.aio.insecure_channel(f"dns:///{address}", options)

    def spawn(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        self.tasks.add(task := asyncio.create_task(work))
        task.add_done_callback(self.tasks.discard)
        return task

    def watch(self, attempt: Attempt, until: float) -> asyncio.Future[None]:
        """Completes when the attempt ends, or at that time. A timer for each attempt would cost a fifth of a get."""
        attempt.waiter, attempt.wake_at = asyncio.Future(loop=self.loop), until
        self.watched.add(attempt)
        if not self.ticking:
            self.ticking = True
            asyncio.get_running_loop().call_later(TICK, self.tick)
        return attempt.waiter

    def tick(self) -> None:
        now, self.ticking = time.monotonic(), bool(self.watched)
        for attempt in self.watched:
            if attempt.wake_at <= now:
                attempt.end(None)
        if self.ticking:
            asyncio.get_running_loop().call_later(TICK, self.tick)

    async def close(self) -> None:
        self.closed = True
        await asyncio.sleep(0)  # a task that has not begun would skip its clean-up
        for task in self.tasks:
            task.cancel()
        await asyncio.gather(*self.tasks, return_exceptions=True)

    def refresh(self, announcing: Node | None) -> None:
        """Fetches the ring in the background, at most four times a second: it changes more often while slots move."""

        async def fetch_and_rest() -> None:
            with suppress(QuorateError):  # the next message of a node, or the next failure, tries again
                await self.fetch(self.ring, announcing, time.monotonic() + self.timeout)
            await asyncio.sleep(0.25)
            self.fetching = False

        if self.ring.epoch and not self.fetching and not self.closed:
            self.fetching = True
            self.spawn(fetch_and_rest())

    async def fetch(self, known: Ring, announcing: Node | None, deadline: float) -> None:
        """Replaces the known ring, unless another task has done so."""
        async with self.lane(b"", b"", deadline):
            if self.ring is known:
                topology = parse(await Call(self, TOPOLOGY, b"", b"", deadline, first=announcing).run(b""))[1]
                if parse(topology)[2] >= known.epoch:
                    self.ring = self.ring_of(topology, {node.address: node for node in known.far})

    @asynccontextmanager
    async def lane(self, bucket: bytes, key: bytes, deadline: float) -> AsyncIterator[None]:
        """A client's writes of one key go one after the other, each with the context of the last, so they never conflict."""
        lock = self.lanes.setdefault((bucket, key), asyncio.Lock())
        try:
            async with asyncio.timeout(deadline - time.monotonic()):
                await lock.acquire()
        except TimeoutError:
            raise QuorateError("DEADLINE", "earlier calls took all the time", key.decode(errors="surrogateescape")) from None
        try:
            yield
        finally:
            lock.release()

    def remember(self, bucket: bytes, key: bytes, context: bytes) -> None:
        self.contexts[bucket, key] = context
        self.contexts.move_to_end((bucket, key))
        if len(self.contexts) > MAX_CONTEXTS:
            self.contexts.popitem(last=False)
            self.counters["contexts_forgotten"] += 1


def read_authority(file: Path) -> bytes:
    raw = file.read_bytes()
    text = raw.decode("utf-16" if raw[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "replace")
    if "-----BEGIN CERTIFICATE-----" not in text:
        raise ValueError(f"{file} has no certificate in PEM; save the output of 'kvctl cert show' there")
    return "".join(line.strip() + "\n" for line in text.splitlines() if line.strip()).encode()


def is_loopback(host: str) -> bool:
    with suppress(ValueError):
        return ipaddress.ip_address(host).is_loopback
    return host == "localhost"
