"""Orders the owners of a key. Nodes and all SDKs use the same function, so they agree on the key's coordinator."""

from collections.abc import Sequence
from typing import NamedTuple

FULL_SHARE = 100
LAG_FLOOR_MILLIS = 20  #: A lag up to this never makes an owner late.


class Owner(NamedTuple):
    """What one call knows about one owner."""

    lag_millis: float
    share: int
    tries: int
    far: bool  #: The owner is in another datacenter than the client.


def late_ones(owners: Sequence[Owner]) -> list[bool]:
    """Lateness is relative, so at least one owner is never late."""
    limit = LAG_FLOOR_MILLIS + 2 * min(owner.lag_millis for owner in owners)
    return [owner.lag_millis > limit for owner in owners]


def order(owners: Sequence[Owner], draw: int, *, linearizable: bool) -> list[int]:
    """Returns the places of the owners in their row, with the best first."""
    late = late_ones(owners)
    best_share = max(owner.share for owner, is_late in zip(owners, late, strict=True) if not is_late)

    def rank(place: int) -> tuple[bool, int, bool, bool]:
        owner = owners[place]
        # Shares count relative to the best one, so no owner is left out when all of them limp.
        declines = draw * best_share >= FULL_SHARE * owner.share
        # Two coordinators of a linearizable key would compete, so the clients of all datacenters choose the same one.
        return late[place], owner.tries, declines, owner.far and not linearizable

    return sorted(range(len(owners)), key=rank)


def key_draw(key: bytes) -> int:
    """Returns a number from 0 to 99. An owner with a share of 25 keeps the keys whose draw is below 25."""
    multiplier, modulus = 40493, 65521
    total = 0
    for byte in key:
        total = (total + byte) * multiplier % modulus
    return total * FULL_SHARE // modulus
