"""Checks the type of a bucket for the calls that the client composes of gets and puts, which nodes cannot refuse as a whole."""

from typing import NamedTuple

from . import _messages as pb
from ._call import Call, Target
from ._errors import QuorateError
from ._node import Node
from ._results import KEYS_ONLY_CONTEXT
from ._ring import BucketType, Placement
from ._session import Session


class Demand(NamedTuple):
    """A call, as an error names it, and the types that can serve it."""

    call: str
    types: tuple[BucketType, ...]

    def refusal(self, target: Target, actual: BucketType) -> QuorateError:
        fitting = " or ".join(self.types)
        problem = f"bucket {target.bucket} has the type {actual}, which cannot serve {self.call}"
        instead = f"{_INSTEAD_OF_UPDATE[actual]} here, or " if self is UPDATE and actual in _INSTEAD_OF_UPDATE else ""
        error = target.error("WRONG_BUCKET_TYPE", f"{problem}; nothing was written; use {instead}a bucket of the type {fitting}")
        error.details = {"bucket": target.bucket, "type": str(actual), "call": self.call, "fitting_type": fitting}
        return error


UPDATE = Demand("an update", (BucketType.LINEARIZABLE, BucketType.SIBLINGS))
_INSTEAD_OF_UPDATE = {BucketType.LATEST: "put", BucketType.COUNTER: "increment", BucketType.SET: "add and remove"}
MEMBERS = Demand("listing members", (BucketType.SET,))
LEASE = Demand("a lease", (BucketType.LINEARIZABLE,))
TRANSACTION = Demand("a transaction", (BucketType.LINEARIZABLE,))


async def read_for(demand: Demand, session: Session, get: Call[pb.GetResponse]) -> tuple[pb.GetResponse, BucketType]:
    """Returns the answer and the bucket's type, or raises WRONG_BUCKET_TYPE."""
    target = get.target
    seen = await session.run(get)
    if session.state.ring.types.get(target.bucket) not in demand.types:
        # The bucket may be newer than the client's ring. The node that has answered knows it.
        await session.fetch_ring(target.deadline, get.answered_by)
    actual = session.state.ring.types.get(target.bucket, BucketType.SIBLINGS)
    if actual not in demand.types:
        raise demand.refusal(target, actual)
    return seen, actual


async def resolve_empty_context(session: Session, target: Target) -> None:
    """An empty context means `if_absent` in a linearizable bucket. Elsewhere it is refused, since nodes would take it for none."""
    if target.options.get("context") == KEYS_ONLY_CONTEXT:
        message = "a scan or query with keys_only reads no contexts; nothing was written; omit it, or read this key"
        raise target.error("REQUEST_INVALID", message)
    if target.options.get("context") != b"" or target.options.get("if_absent"):
        return
    if session.state.ring.types.get(target.bucket) is not BucketType.LINEARIZABLE:
        await session.fetch_ring(target.deadline)
    if session.state.ring.types.get(target.bucket) is not BucketType.LINEARIZABLE:
        message = "the context is empty, which that of a read never is; nothing was written; omit it to replace whatever the key holds"
        raise target.error("REQUEST_INVALID", message)
    target.options = target.options | {"if_absent": True}


async def checked_placement(session: Session, target: Target, node: Node | None, call: str) -> Placement:
    """Checks the ring with the node that has served a page. A bucket that was made anew has other hashes, and maybe another separator."""
    known = session.state.ring
    await session.fetch_ring(target.deadline, node, known.epoch if target.bucket in known.buckets else 0, always=True)
    if placement := session.state.ring.buckets.get(target.bucket):
        return placement
    error = target.error("BUCKET_NOT_FOUND", f"the bucket {target.bucket!r} was created or dropped as its {call} began; try again")
    error.retryable = True
    raise error


async def separator_of(session: Session, target: Target) -> bytes:
    """Returns the separator of the target's bucket, or raises BUCKET_NOT_FOUND or WRONG_BUCKET_TYPE."""
    # The client may have no ring yet, or the bucket was created since.
    await session.searches.run(target, None if session.state.ring.has_separator(target.bucket) else session.fetch_ring)
    placement = session.state.ring.buckets.get(target.bucket)
    if placement and placement.separator:
        return placement.separator
    if placement:
        problem = f"bucket {target.bucket} has no separator, so it has no partition keys"
    else:
        problem = f"bucket {target.bucket} does not exist, or this user has no right in it"
    advice = "nothing was sent; create a bucket with 'kvctl bucket create NAME --separator /'"
    error = target.error("WRONG_BUCKET_TYPE" if placement else "BUCKET_NOT_FOUND", f"{problem}; {advice}")
    error.details = {"bucket": target.bucket}
    raise error
