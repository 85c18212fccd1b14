"""Chooses the node for an attempt."""

import itertools
import random
import time
from collections.abc import Callable, Collection, Sequence

from ._attempt import Alarms
from ._node import Node
from ._pace import key_draw
from ._state import ProcessState
from ._tasks import Tasks

_BEST_RANK = (False, 0, False)


class Router:
    """The nodes that a client uses in one event loop."""

    def __init__(self, state: ProcessState, tasks: Tasks, refresh_ring: Callable[[Node | None], None]) -> None:
        self.state = state
        self.alarms = Alarms()
        self._tasks = tasks
        self._refresh_ring = refresh_ring
        self._random = random.Random()
        self._nodes: dict[str, Node] = {}

    def choose(
        self, bucket: str, key: bytes, tried: Sequence[Node], unreachable: Collection[Node], *, local_only: bool, read: bool = False
    ) -> Node | None:
        """Prefers nodes that are well, then those tried least often, then those in the client's datacenter, and then the key's owners."""
        ring = self.state.ring
        # Two coordinators of a linearizable key would compete, so the clients of all datacenters choose the same one.
        prefer_local = bucket not in ring.linearizable
        owners = ring.owners(bucket, key)
        if owners and not tried:
            # Nearly all calls end here, which saves them the ranking.
            first = self._nodes.get(owners[0])
            if first and not first.troubled and first.address in ring.local:
                return self._fittest(first, owners, key, tried, read=read) if prefer_local and len(owners) > 1 else first
        ranks = {}
        for address in itertools.chain(owners, ring.addresses):
            node = self._nodes.get(address) or self._add(address)
            remote = prefer_local and address not in ring.local
            rank = (node.troubled, tried.count(node), remote)
            if rank == _BEST_RANK:
                return self._fittest(node, owners, key, tried, read=read) if prefer_local and len(owners) > 1 else node
            if node.troubled:
                node.probe()
            if node not in unreachable and not (remote and local_only):
                ranks[node] = rank
        return min(ranks, key=lambda node: ranks[node], default=None)

    def _fittest(self, first: Node, owners: Sequence[str], key: bytes, tried: Sequence[Node], *, read: bool) -> Node:
        """Returns the first choice, unless that has just restarted or is slow, and another owner can stand in."""
        now = time.monotonic()
        ramping = first.pace.is_ramping(now)
        if not ramping and not read:
            return first
        draw = self._random.random() if read else key_draw(key)
        best = first
        for address in owners:
            node = self._nodes.get(address) or self._add(address)
            if node is not first and (ramping or first.pace.is_slower_than(node.pace, now)):
                usable = not node.troubled and node not in tried and address in self.state.ring.local
                if usable and best.pace.yields_to(node.pace, draw, now, read=read):
                    best = node
        return best

    def _add(self, address: str) -> Node:
        # A node that has left the ring needs no closing, since it ends its stream when it stops.
        for departed in self._nodes.keys() - self.state.ring.addresses:
            del self._nodes[departed]
        node = self._nodes[address] = Node(address, self.state, self._tasks, self._refresh_ring)
        return node
