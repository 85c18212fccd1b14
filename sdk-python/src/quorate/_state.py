"""The parts of a client that do not depend on an event loop."""

from collections import Counter
from collections.abc import Sequence

from . import _messages as pb
from ._credentials import Credentials
from ._lanes import Lanes
from ._options import Settings
from ._process import this_process
from ._recent import RecentKeys
from ._retry import RetryBudget
from ._ring import Ring
from ._writer import Writer

DEFAULT_TIMEOUT_SECONDS = 5.0


class ClientState:
    """The settings of a client, and the little state that a forked process takes over."""

    def __init__(self, seeds: Sequence[str], settings: Settings) -> None:
        self.seeds = [address for seed in seeds for address in seed.replace(",", " ").split()]
        self.timeout = settings.get("timeout", DEFAULT_TIMEOUT_SECONDS)
        self.datacenter = settings.get("datacenter")
        self.writer = settings.get("writer")
        self.listener = settings.get("listener")
        self.credentials = Credentials(settings)
        self.counters: Counter[str] = Counter()
        self.made_in = this_process()
        self.closed = False


class ProcessState:
    """What all calls of a client in one process share."""

    def __init__(self, client: ClientState) -> None:
        self.client = client
        self.ring = Ring(pb.Topology(), client.seeds, client.datacenter)
        self.budget = RetryBudget()
        self.request_bytes = 0  #: The requests of the calls that have not ended have this size, without the small ones.
        self.lanes = Lanes()
        self.contexts = RecentKeys[bytes](client.counters, "contexts_forgotten")
        self.writer = Writer(client.writer, client.counters, inherited=client.made_in != this_process())
