from typing import Any

import grpc

from ._wire import parse

# The table of docs/errors.md. A reason that is in neither list may have written, and is not retried.
RETRYABLE = """CONNECT_FAILED CONNECTION_LOST DEADLINE NODE_DRAINING NODE_STARTING NOT_ENOUGH_REPLICAS_ALIVE OVERLOADED QUORUM_NOT_MET
    RECORD_CORRUPT""".split()  # noqa: SIM905
NOTHING_WRITTEN = """BUCKET_NOT_FOUND CLUSTER_MISMATCH CONTEXT_INVALID CONTEXT_REQUIRED KEY_EMPTY KEY_TOO_LARGE NODE_DRAINING
    NODE_NOT_FOUND NODE_STARTING NOT_BUILT NOT_ENOUGH_REPLICAS_ALIVE OVERLOADED PRECONDITION_FAILED QUORUM_INVALID RECORD_CORRUPT
    REQUEST_INVALID RIGHT_MISSING STORAGE_FULL TOKEN_UNKNOWN TOO_MANY_SIBLINGS VALUE_TOO_LARGE""".split()  # noqa: SIM905


class QuorateError(Exception):
    """The failure of a call: `except QuorateError as error: print(error.reason, error.outcome_unknown)`."""

    def __init__(self, reason: str, message: str, key: str | None = None) -> None:
        super().__init__(reason, message)
        self.reason = reason  #: For example "OVERLOADED"; docs/errors.md has all.
        self.key = key
        self.details: dict[str, str] = {}  #: The numbers that the node gave.
        self.retryable = reason in RETRYABLE  #: The same call may succeed later.
        self.retry_after = 0.0  #: Seconds, if the node has named a delay.
        self.outcome_unknown = False  #: The write may have been applied, or may be applied later.

    def __str__(self) -> str:
        return f"{self.args[1]} ({self.reason}{'; the write may have been applied' if self.outcome_unknown else ''})"


class ManyKeysError(ExceptionGroup[Exception]):
    """The failures of some keys: `except ManyKeysError as failed: found = failed.values`."""

    values: dict[str, Any]  #: What get_many has found of the other keys.


def status_error(address: str, status: bytes) -> QuorateError:
    """Of a google.rpc.Status."""
    fields = parse(status, 3)
    details: dict[bytes, Any] = {packed[1].rpartition(b".")[2]: packed.get(2, b"") for packed in map(parse, fields[3])}
    info, delay = parse(details.get(b"ErrorInfo", b""), 3), parse(parse(details.get(b"RetryInfo", b"")).get(1, b""))
    error = QuorateError(info.get(1, b"UNKNOWN").decode(), f"{address}: {fields.get(2, b'').decode()}")
    error.details = {pair[1].decode(): pair.get(2, b"").decode() for pair in map(parse, info[3])}
    error.retry_after = delay.get(1, 0) + delay.get(2, 0) / 1e9
    return error


def grpc_error(address: str, cause: BaseException, fallback: str) -> QuorateError:
    if not isinstance(cause, grpc.aio.AioRpcError):
        return QuorateError(fallback, f"{address}: {cause}")
    status = cause.trailing_metadata().get("grpc-status-details-bin")
    return status_error(address, status) if isinstance(status, bytes) else QuorateError(fallback, f"{address}: {cause.details()}")
