"""Puts and deletes, and the contexts that the client carries from one to the next. Callers hold the key's lane."""

from collections.abc import Callable

from . import _messages as pb
from ._call import DEFAULT_RETRIES, Call, Retries, Target
from ._errors import QuorateError
from ._options import Options
from ._requests import delete_request, get_call, put_request
from ._session import Session

WriteRequest = pb.PutRequest | pb.DeleteRequest
WriteResponse = pb.PutResponse | pb.DeleteResponse


def write_call(target: Target, request: WriteRequest, retries: Retries = DEFAULT_RETRIES) -> Call[WriteResponse]:
    return Call("put" if isinstance(request, pb.PutRequest) else "delete", request, target, retries)


def version_of(response: WriteResponse) -> int:
    """Returns 0 unless this answers a put in a linearizable bucket."""
    return response.version if isinstance(response, pb.PutResponse) else 0


def is_plain(options: Options) -> bool:
    """Whether a write has neither a context of the caller nor a condition."""
    return not ("context" in options or options.get("if_absent") or options.get("if_current"))


async def write(session: Session, call: Call[WriteResponse]) -> WriteResponse:
    """Runs a write, and remembers its context for the next write of the key."""
    response = await session.run(call)
    session.state.contexts.put(call.target.bucket_key, response.context)
    return response


async def put(session: Session, target: Target, value: bytes) -> WriteResponse:
    replaced = (await session.run(get_call(target))).siblings if target.options.get("keep_ttl") else ()
    return await _write_with_context(session, target, lambda context: put_request(target, value, context, replaced))


async def delete(session: Session, target: Target) -> WriteResponse:
    return await _write_with_context(session, target, lambda context: delete_request(target, context))


async def _write_with_context(session: Session, target: Target, request_with: Callable[[bytes], WriteRequest]) -> WriteResponse:
    """Uses the caller's context. A plain write carries that of the client's last write."""
    options = target.options
    if is_plain(options) and (carried := session.state.contexts.get(target.bucket_key)):
        request = request_with(carried)
        request.options.carried = True
        try:
            return await write(session, write_call(target, request))
        except QuorateError as error:
            # The context may be from a bucket that was dropped since. Nothing was written then, so a new request is safe.
            if error.reason != "CONTEXT_INVALID":
                raise
    return await write(session, write_call(target, request_with(options.get("context", b""))))
