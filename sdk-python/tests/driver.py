"""Does what the conformance suite asks for; integration-tests/sdk-conformance/README.md has the protocol. --blocking avoids asyncio."""

import asyncio
import dataclasses
import json
import math
import sys
import time
from collections.abc import Callable, Iterator
from decimal import Decimal
from typing import Any

import quorate

BLOCKING = "--blocking" in sys.argv
HEX = quorate.Codec[str](lambda text: quorate.BYTES.encode(bytes.fromhex(text)), lambda stored: quorate.BYTES.decode(stored).hex())
CODECS: dict[str, Any] = {"json": quorate.json_codec(), "latest": quorate.json_codec(quorate.latest), "hex": HEX}
CODECS |= {"text": quorate.TEXT, "integer": quorate.INTEGER, "set": quorate.SET, "map": quorate.MAP, "counter": quorate.COUNTER}


def to_order(stored: bytes) -> dict[str, Any]:
    """Takes the members that it knows, as a dataclass would."""
    order = quorate.JSON.decode(stored)
    return {"lines": [{"sku": line["sku"]} for line in order["lines"]], "price": order["price"], "state": order["state"]}


ORDER = quorate.Codec(quorate.JSON.encode, to_order)
CODECS |= {"document": quorate.JSON, "exactDocument": quorate.JSON, "order": ORDER}
CODECS["droppingOrder"] = dataclasses.replace(ORDER, drop_unknown=True)
CODECS["firstOrder"] = dataclasses.replace(ORDER, resolve=lambda orders: orders[0])
CODECS["latestOrder"] = dataclasses.replace(ORDER, resolve=quorate.latest)
ACTION_OPTIONS = {"ifPresent": "if_present", "ifValue": "if_value"}
ACTION_NUMBERS = {"ifVersion": "if_version", "atLeast": "at_least", "atMost": "at_most"}
clients: dict[str, Any] = {}
heard: dict[str, list[quorate.CallEvent]] = {}
leases: dict[tuple[str, str], Any] = {}
losses: dict[tuple[str, str], list[quorate.LeaseLostError]] = {}
watches: dict[str, Any] = {}
loops: dict[str, Any] = {}


class ScriptError(Exception):
    """The function of a transaction raises this."""


def change_of(step: dict[str, Any]) -> Callable[[Any], Any]:
    changes: dict[str, Callable[[Any], Any]] = {
        "add": lambda items: (items or set()) | set(step["add"]),
        "remove": lambda items: (items or set()) - set(step["remove"]),
        "assign": lambda entries: {name: value for name, value in ((entries or {}) | step["assign"]).items() if value is not None},
        "merge": lambda members: members | step["merge"],
        "plus": lambda count: (count or 0) + step["plus"],
        "append": lambda text: (text or "") + step["append"],
        "to": lambda _: step["to"] or quorate.DELETE,
    }
    return next(change for name, change in changes.items() if name in step)


def options_of(step: dict[str, Any]) -> dict[str, Any]:
    options: dict[str, Any] = {name: step[name] / 1000 for name in ("timeout", "ttl", "touch") if name in step}
    options |= {name: step[name] for name in ("consistency", "r", "w", "mode") if name in step}
    names = {"ifAbsent": "if_absent", "ifCurrent": "if_current", "keepTtl": "keep_ttl", "ensureTtl": "ensure_ttl"}
    options |= {own: step[name] for name, own in names.items() if name in step}
    return options | ({"context": bytes.fromhex(step["context"])} if "context" in step else {})


async def call(method: Any, *arguments: Any, **options: Any) -> Any:
    return await (asyncio.to_thread(method, *arguments, **options) if BLOCKING else method(*arguments, **options))


async def race(step: dict[str, Any]) -> dict[str, Any]:
    async def put(client: str, key: str) -> str:
        try:
            await call(clients[client].bucket(step["bucket"], CODECS[step["codec"]]).put, key, client, **options_of(step))
        except quorate.QuorateError as error:
            return error.reason
        return "OK"

    return {"outcomes": await asyncio.gather(*(put(client, step["key"]) for client in step["clients"]))}


def key_of(step: dict[str, Any], field: str = "key") -> str | bytes:
    return bytes.fromhex(step[field]) if step.get("binaryKeys") else step[field]


def describe(report: quorate.Report) -> dict[str, Any]:
    return {name: getattr(report, name) for name in ("required", "acknowledgements", "strict", "overwrote")}


def connect(step: dict[str, Any]) -> None:
    settings = {name: step[name] for name in ("ca", "token", "certificate", "writer", "datacenter") if name in step}
    if "listener" in step:
        heard[step["client"]] = []
        settings["listener"] = heard[step["client"]].append
    clients[step["client"]] = (quorate.Client if BLOCKING else quorate.AsyncClient)(*step["seeds"], **settings)


async def update(bucket: Any, step: dict[str, Any]) -> dict[str, Any]:
    calls = (call(bucket.update, key_of(step), change_of(step), **options_of(step)) for _ in range(step.get("times", 1)))
    updates = list(map(asyncio.create_task, calls))
    if "rotateTo" in step:
        await asyncio.wait(updates, return_when=asyncio.FIRST_COMPLETED)
        clients[step["client"]].rotate_token(step["rotateTo"])
    return {"value": (await asyncio.gather(*updates))[0]}


async def scan(bucket: Any, step: dict[str, Any]) -> dict[str, Any]:
    shape = {"keys_only": step.get("keysOnly", False), "page_size": step.get("pageSize"), "resume_after": step.get("resume")}
    cursor = bucket.scan(key_of(step, "prefix"), **shape, **options_of(step))
    entries = []
    while len(entries) != step.get("limit") and (entry := next(cursor, None) if BLOCKING else await anext(cursor, None)):
        entries.append(entry)
    return listed(step, entries) | parts_of(step, entries) | {"position": cursor.position}


def parts_of(step: dict[str, Any], entries: list[quorate.Versioned[Any]]) -> dict[str, Any]:
    return {"parts": {entry.key: [entry.partition_key, entry.sort_key] for entry in entries}} if "parts" in step else {}


def range_of(step: dict[str, Any]) -> dict[str, Any]:
    bounds = {name: key_of(step, name) for name in ("start", "end", "after") if name in step}
    return {**bounds, "reverse": "reverse" in step, "limit": step.get("limit"), "page_size": step.get("pageSize")}


async def query(bucket: Any, step: dict[str, Any]) -> dict[str, Any]:
    entries = bucket.query(key_of(step, "prefix"), keys_only="keysOnly" in step, **range_of(step), **options_of(step))
    return listed(step, list(entries) if BLOCKING else [entry async for entry in entries])


def listed(step: dict[str, Any], entries: list[quorate.Versioned[Any]]) -> dict[str, Any]:
    keys = [entry.key_bytes.hex() if step.get("binaryKeys") else entry.key for entry in entries]
    result: dict[str, Any] = {"keys": keys, "count": len(entries)}
    if not step.get("keysOnly"):
        result["values"] = {key: entry.value for key, entry in zip(keys, entries, strict=True)}
    return result


async def watch(bucket: Any, step: dict[str, Any]) -> dict[str, Any]:
    if step["op"] == "watch":
        shape = {"existing": step.get("existing", False), "cursor": step.get("cursor"), "part": step.get("part")}
        watches[step["client"]] = bucket.watch(step["prefix"], **shape, **options_of(step))
    if step["op"] == "watch" or "newLoop" in step:
        loops[step["client"]] = (iter if BLOCKING else aiter)(watches[step["client"]])
    pages = loops[step["client"]]
    page = next(pages) if BLOCKING else await anext(pages)
    entries = {entry.key: entry.siblings if entry.found else None for entry in page.entries}
    result = {"entries": entries, "cursor": page.cursor, "complete": page.complete, "missing": len(page.missing_nodes)}
    return result | parts_of(step, page.entries)


async def on_partition(partition: Any, step: dict[str, Any]) -> dict[str, Any]:
    sort_key, options = step.get("sortKey"), options_of(step)
    shape = step.get("range", {}) | {"reverse": "reverse" in step, "keys_only": "keysOnly" in step}
    shape |= {name: step[name] for name in ("limit", "cursor") if name in step}
    match step["op"]:
        case "get":
            return {"value": await call(partition.get, sort_key, **options)}
        case "put":
            await call(partition.put, sort_key, step["value"], **options)
        case "delete":
            await call(partition.delete, sort_key, **options)
        case "update":
            return {"value": await call(partition.update, sort_key, change_of(step), **options)}
        case "increment":
            return {"value": str(await call(partition.increment, sort_key, int(step.get("by", 1)), **options))}
        case "add" | "remove":
            await call(getattr(partition, step["op"]), sort_key, *step["items"], **options)
        case "members":
            return {"members": await call(partition.members, sort_key, **options)}
        case "query":
            entries = partition.query(**shape, page_size=step.get("pageSize"), **options)
            first, again = [list(entries) if BLOCKING else [entry async for entry in entries] for _ in range(2)]
            return {"sortKeys": [entry.sort_key for entry in first], "again": [entry.sort_key for entry in again]}
        case "page":
            page = await call(partition.page, **shape, page_size=step.get("pageSize"), **options)
            shown = {"sortKeys": [entry.sort_key for entry in page.entries], "json": page.to_dict(), "printed": str(page.entries)}
            return shown | {"more": page.cursor is not None} | ({"cursor": page.cursor} if page.cursor else {})
        case "count":
            return {"count": await call(partition.count, **step.get("range", {}), **options)}
        case "deleteBefore":
            try:
                return {"deleted": await call(partition.delete_before, sort_key, **options)}
            except TypeError as error:
                raise quorate.QuorateError("REQUEST_INVALID", str(error)) from error
        case "trim":
            return {"deleted": await call(partition.trim, step["keep"], **options)}
        case "clear":
            return {"deleted": await call(partition.clear, **options)}
    return {}


def operand_of(given: Any) -> Any:
    types: dict[str, Callable[[str], Any]] = {"bytes": bytes.fromhex, "integer": int, "decimal": Decimal, "float": float}
    return types[given[0]](given[1]) if isinstance(given, list) else given


async def on_index(index: Any, step: dict[str, Any]) -> dict[str, Any]:
    equal, given, options = list(map(operand_of, step.get("equal", []))), step.get("range", {}), options_of(step)
    if "afterFirst" in step:
        options["after"] = (await call(index.page, *equal, limit=1, **options)).entries[0]
    options |= {name: operand_of(given.get(name)) for name in ("start", "end", "prefix")}
    options |= {"start_exclusive": "startExclusive" in given, "end_inclusive": "endInclusive" in given}
    if step["op"] == "count":
        return {"count": await call(index.count, *equal, **options)}
    options |= {"reverse": "reverse" in step, "keys_only": "keysOnly" in step, "page_size": step.get("pageSize")}
    options |= {name: source[name] for source, name in ((given, "after"), (step, "limit"), (step, "cursor")) if name in source}
    if step["op"] == "query":
        entries = index.query(*equal, **options)
        return {loop: [each.key for each in entries] if BLOCKING else [each.key async for each in entries] for loop in ("keys", "again")}
    page = await call(index.page, *equal, **options)
    shown = {"keys": [entry.key for entry in page.entries], "json": page.to_dict(), "more": page.cursor is not None}
    shown |= {"version": str(page.entries[0].version)} if page.entries and "keysOnly" not in step else {}
    return shown | ({"cursor": page.cursor} if page.cursor else {})


def place_of(step: dict[str, Any], action: dict[str, Any]) -> tuple[Any, Any]:
    bucket = clients[step["client"]].bucket(action.get("bucket", step["bucket"]), CODECS[step["codec"]])
    return (bucket.partition(action["partition"]), action["sortKey"]) if "partition" in action else (bucket, action["key"])


def act(transaction: Any, step: dict[str, Any], action: dict[str, Any]) -> Any:
    """Makes one call of a builder, or of the argument of a function."""
    match action["op"]:
        case "whileHeld":
            return transaction.while_held(leases[step["client"], action["key"]])
        case "disturb":
            bucket, key = place_of(step, action)
            return bucket.put(key, action["value"], **options_of(step))
        case "raise":
            raise ScriptError
    options = options_of(action) | {own: action[name] for name, own in ACTION_OPTIONS.items() if name in action}
    options |= {own: int(action[name]) for name, own in ACTION_NUMBERS.items() if name in action}
    operands = [action["value"]] if "value" in action else [int(action["by"])] if "by" in action else []
    return getattr(transaction, action["op"])(*place_of(step, action), *operands, **options)


async def transact(client: Any, step: dict[str, Any]) -> dict[str, Any]:
    timeout = step["timeout"] / 1000
    if step["op"] == "transactGet":
        results = await call(client.transact_get, [place_of(step, action) for action in step["actions"]], timeout=timeout)
        shown = {"values": [each.value for each in results]}
    else:
        transaction = client.transaction()
        for action in step["actions"]:
            act(transaction, step, action)
        results = await call(transaction.commit, timeout=timeout, request_id=step.get("requestId"))
        shown = {
            "existed": [each.existed for each in results],
            "numbers": [str(each.number) for each in results if each.number is not None],
        }
    return shown | ({"version": str(results[0].version)} if results else {})


async def transact_function(client: Any, step: dict[str, Any]) -> dict[str, Any]:
    runs = 0

    def outcomes(tx: Any) -> Iterator[tuple[str, Any]]:
        nonlocal runs
        runs += 1
        return ((action["op"], act(tx, step, action)) for action in step["actions"] if action.get("run", runs) == runs)

    def blocking(tx: quorate.Tx) -> list[Any]:
        return [outcome for op, outcome in outcomes(tx) if op == "get"]

    async def awaiting(tx: quorate.AsyncTx) -> list[Any]:
        awaited = [(op, await outcome) for op, outcome in outcomes(tx) if outcome]
        return [outcome for op, outcome in awaited if op == "get"]

    try:
        result = {"values": await call(client.transact, blocking if BLOCKING else awaiting, timeout=step["timeout"] / 1000)}
    except ScriptError:
        result = {"raised": True}
    except quorate.QuorateError as error:
        result = failure_of(error)
    return result | {"runs": runs}


def failure_of(error: quorate.QuorateError) -> dict[str, Any]:
    result = {"error": error.reason, "unknown": error.outcome_unknown, "retryable": error.retryable, "details": error.details}
    if isinstance(error, quorate.MapConflictError):
        result |= {"maps": error.siblings, "context": error.context.hex()}
    failed = list(map(dataclasses.astuple, error.failed))
    return result | {"message": str(error), "key": error.key, "failed": failed, "requestId": error.request_id}


async def perform(step: dict[str, Any]) -> dict[str, Any]:
    if step["op"] == "connect":
        connect(step)
        return {}
    client, options = clients[step["client"]], options_of(step)
    bucket = client.bucket(step["bucket"], CODECS[step["codec"]])
    if "partition" in step and step["op"] != "close":
        return await on_partition(bucket.partition(step["partition"]), step)
    if "index" in step and step["op"] in ("query", "page", "count"):
        return await on_index(bucket.index(step["index"]), step)
    match step["op"]:
        case "close":
            await call(client.close)
        case "transact" | "transactGet":
            return await transact(client, step)
        case "transactFunction":
            return await transact_function(client, step)
        case "rotateToken":
            client.rotate_token(step["token"])
        case "heard":
            events = heard[step["client"]]
            calls = [f"{event.operation} {event.bucket} {event.key} {event.error.reason if event.error else 'OK'}" for event in events]
            return {"calls": calls, "attempts": events[-1].attempts if events else 0}
        case "get":
            return {"value": await call(bucket.get, key_of(step), **options)}
        case "read":
            seen = await call(bucket.read, key_of(step), **options)
            expires_in = seen.expires_at and round(1000 * (seen.expires_at.timestamp() - time.time()))
            found = {"siblings": seen.siblings, "context": seen.context.hex(), "expiresIn": expires_in, "version": str(seen.version)}
            return found | describe(seen.report)
        case "put" if "times" in step:
            await asyncio.gather(*(call(bucket.put, key_of(step), step["value"], **options) for _ in range(step["times"])))
        case "add" | "remove" if "apart" in step:
            await asyncio.gather(*(call(getattr(bucket, step["op"]), key_of(step), item, **options) for item in step["items"]))
        case "put":
            written = await call(bucket.put, key_of(step), step["value"], **options)
            return {"written": written.context.hex(), "version": str(written.version)} | describe(written.report)
        case "delete":
            written = await call(bucket.delete, key_of(step), **options)
            return {"written": written.context.hex()} | describe(written.report)
        case "increment" if "withResult" in step:
            result = await call(bucket.increment_with_result, key_of(step), int(step.get("by", 1)), **options)
            expires_at = result.expires_at and round(1000 * (result.expires_at.timestamp() - time.time()))
            return {"value": str(result.value), "expiresAt": expires_at, "expiresIn": result.expires_in and round(1000 * result.expires_in)}
        case "increment":
            increments = (call(bucket.increment, key_of(step), int(step.get("by", 1)), **options) for _ in range(step.get("times", 1)))
            return {"value": str((await asyncio.gather(*increments))[0])}
        case "add" | "remove":
            await call(getattr(bucket, step["op"]), key_of(step), *step["items"], **options)
        case "members":
            return {"members": await call(bucket.members, key_of(step), **options)}
        case "lease":
            terms = {"wait": math.inf if "forever" in step else step.get("wait", 0) / 1000, "holder": step.get("holder", "")}
            lease = await call(bucket.lease, key_of(step), options["ttl"], **terms, timeout=options["timeout"])
            leases[step["client"], step["key"]], losses[step["client"], step["key"]] = lease, []
            if "onLost" in step:
                lease.on_lost(losses[step["client"], step["key"]].append)
            return {"fence": str(lease.fence)}
        case "held":
            return {"held": leases[step["client"], step["key"]].held, "losses": len(losses[step["client"], step["key"]])}
        case "holder":
            return {"holder": await call(bucket.lease_holder, key_of(step), timeout=options["timeout"])}
        case "renew" | "release":
            await call(getattr(leases[step["client"], step["key"]], step["op"]))
        case "race":
            return await race(step)
        case "update":
            return await update(bucket, step)
        case "getMany":
            return {"values": await call(bucket.get_many, step["keys"], **options)}
        case "putMany":
            await call(bucket.put_many, step["values"], **options)
        case "deleteMany":
            await call(bucket.delete_many, step["keys"], **options)
        case "deleteRange":
            return {"deleted": await call(bucket.delete_range, key_of(step, "prefix"), **range_of(step), **options)}
        case "scan":
            return await scan(bucket, step)
        case "query":
            return await query(bucket, step)
        case "watch" | "page":
            return await watch(bucket, step)
    return {}


async def main() -> None:
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        try:
            result = await perform(json.loads(line))
        except quorate.QuorateError as error:
            result = failure_of(error)
        except ExceptionGroup as group:
            result = {"errors": {error.key: error.reason for error in group.exceptions if isinstance(error, quorate.QuorateError)}}
        print(json.dumps(result, default=sorted), flush=True)


asyncio.run(main())
