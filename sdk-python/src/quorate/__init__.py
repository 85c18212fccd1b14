"""The client of Quorate, a replicated key-value store.

Example:
    with quorate.Client("127.0.0.1:7400") as client:
        carts = client.bucket("carts")  # kvctl bucket create carts --type set
        carts.add("alice", "book")
"""

import pkgutil

from ._actions import Bounds, Condition
from ._aio import AsyncBucket, AsyncClient, AsyncPartition
from ._blocking import Bucket, Client, Partition
from ._codecs import BYTES, COUNTER, INTEGER, JSON, MAP, SET, TEXT, Codec, json_codec, latest, text_codec
from ._errors import FailedAction, LeaseHeldError, LeaseLostError, ManyKeysError, MapConflictError, QuorateError
from ._index import AsyncIndex, AsyncIndexQuery, Index, IndexPage, IndexQuery
from ._index_request import IndexOptions, IndexRange, Operand
from ._lease import AsyncLease, Lease
from ._listener import CallEvent
from ._options import Options, Settings
from ._partition_keys import SortKey
from ._partition_results import AsyncPartitionQuery, PartitionEntry, PartitionPage, PartitionQuery
from ._query import AsyncQuery, Query
from ._reasons import Reason
from ._results import IncrementResult, Report, Versioned, WriteResult
from ._scan import AsyncScan, Scan
from ._transact import AsyncTx, Tx
from ._transaction import ActionResult, AsyncTransaction, Transaction
from ._update import DELETE
from ._watch import AsyncWatch, Watch, WatchPage

__version__ = "1.5.0"
__all__ = [
    "BYTES",
    "COUNTER",
    "DELETE",
    "INTEGER",
    "JSON",
    "MAP",
    "SET",
    "TEXT",
    "ActionResult",
    "AsyncBucket",
    "AsyncClient",
    "AsyncIndex",
    "AsyncIndexQuery",
    "AsyncLease",
    "AsyncPartition",
    "AsyncPartitionQuery",
    "AsyncQuery",
    "AsyncScan",
    "AsyncTransaction",
    "AsyncTx",
    "AsyncWatch",
    "Bounds",
    "Bucket",
    "CallEvent",
    "Client",
    "Codec",
    "Condition",
    "FailedAction",
    "IncrementResult",
    "Index",
    "IndexOptions",
    "IndexPage",
    "IndexQuery",
    "IndexRange",
    "Lease",
    "LeaseHeldError",
    "LeaseLostError",
    "ManyKeysError",
    "MapConflictError",
    "Operand",
    "Options",
    "Partition",
    "PartitionEntry",
    "PartitionPage",
    "PartitionQuery",
    "Query",
    "QuorateError",
    "Reason",
    "Report",
    "Scan",
    "Settings",
    "SortKey",
    "Transaction",
    "Tx",
    "Versioned",
    "Watch",
    "WatchPage",
    "WriteResult",
    "json_codec",
    "latest",
    "text_codec",
]

# A program may keep its own generated stubs in a folder quorate/kv/v1, which this package would otherwise hide.
__path__ = pkgutil.extend_path(__path__, __name__)
