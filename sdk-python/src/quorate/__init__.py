"""The client of Quorate, a replicated key-value store.

with quorate.Client("127.0.0.1:7400") as client:
    carts = client.bucket("default", quorate.SET)
    cart = carts.update("alice", lambda cart: (cart or set()) | {"book"})
"""

import pkgutil

from ._aio import AsyncBucket, AsyncClient
from ._blocking import Bucket, Client
from ._codecs import BYTES, COUNTER, DELETE, MAP, SET, Codec, Versioned, json_codec, latest
from ._errors import ManyKeysError, QuorateError
from ._options import Options
from ._session import Settings

__version__ = "0.1.0"
__all__ = ["BYTES", "COUNTER", "DELETE", "MAP", "SET", "AsyncBucket", "AsyncClient", "Bucket", "Client", "Codec", "Options"]
__all__ += ["ManyKeysError", "QuorateError", "Settings", "Versioned", "json_codec", "latest"]

# A program may have generated stubs in a folder quorate/kv/v1 of its own.
__path__ = pkgutil.extend_path(__path__, __name__)
