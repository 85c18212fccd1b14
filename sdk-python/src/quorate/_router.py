"""Chooses the node for an attempt."""

from collections.abc import Callable, Collection, Iterable, Sequence
from typing import NamedTuple

from ._node import Node
from ._order import FULL_SHARE, LAG_FLOOR_MILLIS, Owner, key_draw, late_ones, order
from ._pulse import Pulse
from ._state import ProcessState
from ._tasks import Tasks
from ._ticker import Ticker


class Route(NamedTuple):
    """Where a call wants to go, and where it has been."""

    bucket: str
    key: bytes
    tried: Sequence[Node] = ()
    unreachable: Collection[Node] = ()
    local_only: bool = False


class Router:
    """The nodes that a client uses in one event loop."""

    def __init__(self, state: ProcessState, tasks: Tasks, refresh_ring: Callable[[Node | None], None]) -> None:
        self.state = state
        self.ticker = Ticker()
        self._tasks = tasks
        self._refresh_ring = refresh_ring
        self._nodes: dict[str, Node] = {}

    def fit_first_owner(self, bucket: str, key: bytes) -> Node | None:
        """Returns the first owner if it comes first whatever the others do. That saves nearly all calls the sorting of `choose`."""
        ring = self.state.ring
        owners = ring.owners(bucket, key)
        first = self._nodes.get(owners[0]) if owners else None
        if first is None or first.down or first.pulse.share < FULL_SHARE or first.pulse.lag_millis > LAG_FLOOR_MILLIS:
            return None
        return first if first.address in ring.local or bucket in ring.linearizable else None

    def choose(self, route: Route) -> Node | None:
        """Returns the best node that answers. If none does, it returns one that the call has not yet found unreachable."""
        if nodes := self._candidates(route):
            return nodes[self._best(route, [self._view(route, node) for node in nodes])]
        ring = self.state.ring
        rest = self._allowed(route, [*ring.owners(route.bucket, route.key), *ring.addresses])
        return min(rest, key=lambda node: (route.tried.count(node), node.down, self._is_far(route, node)), default=None)

    def better(self, route: Route, awaited: Pulse, lag_millis: float, *, untried: bool) -> Node | None:
        """Returns where a call should turn if the stream on which it waits is late with that lag or has no share, or None."""
        nodes = [node for node in self._candidates(route) if node.pulse is not awaited]
        views = [self._view(route, node) for node in nodes]
        if route.tried[-1] in nodes:
            # This address has a new connection, which a load balancer may have given to another node.
            place = nodes.index(route.tried[-1])
            views[place] = views[place]._replace(tries=views[place].tries - 1)
        views.append(Owner(lag_millis, awaited.share, tries=len(route.tried), far=False))
        best = self._best(route, views)
        if best == len(nodes) or (untried and views[best].tries):
            return None
        return nodes[best] if late_ones(views)[-1] or awaited.share == 0 < views[best].share else None

    def _candidates(self, route: Route) -> list[Node]:
        """Returns the owners that answer. If none of those is near, the other nodes follow, which would forward the call."""
        ring = self.state.ring
        owners = ring.owners(route.bucket, route.key)
        nodes = self._answering(route, owners)
        if all(self._is_far(route, node) for node in nodes):
            nodes += self._answering(route, (address for address in ring.addresses if address not in owners))
        if ring.epoch and not any(node.address in ring.members for node in nodes):
            self._leave_troubled_seeds()
        return nodes

    def _answering(self, route: Route, addresses: Iterable[str]) -> list[Node]:
        nodes = self._allowed(route, addresses)
        for node in nodes:
            node.check()
            if route.tried:
                # All idle connections may have been forgotten together. The call lacks the time and the attempts to try each in turn.
                node.ping_if_in_doubt()
        answering = [node for node in nodes if not node.down and not node.pulse.silent]
        if not answering:
            for node in nodes:
                node.replace_if_silent()
        return answering

    def _allowed(self, route: Route, addresses: Iterable[str]) -> list[Node]:
        nodes = (self._nodes.get(address) or self._add(address) for address in addresses)
        return [node for node in nodes if node not in route.unreachable and not (route.local_only and self._is_far(route, node))]

    def _leave_troubled_seeds(self) -> None:
        """A seed that is no member may be a load balancer, which can give a new connection to a healthy node."""
        for address in self.state.client.seeds:
            node = self._nodes.get(address)
            if node and node.pulse.troubled and address not in self.state.ring.members:
                node.reconnect()

    def _is_far(self, route: Route, node: Node) -> bool:
        ring = self.state.ring
        return node.address not in ring.local and route.bucket not in ring.linearizable

    def _view(self, route: Route, node: Node) -> Owner:
        return Owner(node.pulse.lag_millis, node.pulse.share, route.tried.count(node), node.address not in self.state.ring.local)

    def _best(self, route: Route, views: Sequence[Owner]) -> int:
        # The draw takes a step for each byte of the key, and does not matter while the shares are equal.
        draw = key_draw(route.key) if len({view.share for view in views}) > 1 else 0
        return order(views, draw, linearizable=route.bucket in self.state.ring.linearizable)[0]

    def _add(self, address: str) -> Node:
        # A node that has left the ring needs no closing, since it ends its stream when it stops.
        for departed in self._nodes.keys() - self.state.ring.addresses:
            del self._nodes[departed]
        node = self._nodes[address] = Node(address, self.state, self._tasks, self.ticker, self._refresh_ring)
        return node
