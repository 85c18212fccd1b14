"""Does what the conformance suite asks for; integration-tests/sdk-conformance/README.md has the protocol. --blocking avoids asyncio."""

import asyncio
import json
import sys
from collections.abc import Callable
from typing import Any

import quorate

BLOCKING = "--blocking" in sys.argv
HEX = quorate.Codec[str](lambda text: quorate.BYTES.encode(bytes.fromhex(text)), lambda stored: quorate.BYTES.decode(stored).hex())
CODECS: dict[str, Any] = {"json": quorate.json_codec(), "latest": quorate.json_codec(quorate.latest), "hex": HEX}
CODECS |= {"set": quorate.SET, "map": quorate.MAP, "counter": quorate.COUNTER}
clients: dict[str, Any] = {}


def change_of(step: dict[str, Any]) -> Callable[[Any], Any]:
    changes: dict[str, Callable[[Any], Any]] = {
        "add": lambda items: (items or set()) | set(step["add"]),
        "remove": lambda items: (items or set()) - set(step["remove"]),
        "assign": lambda entries: {name: value for name, value in ((entries or {}) | step["assign"]).items() if value is not None},
        "plus": lambda count: (count or 0) + step["plus"],
        "append": lambda text: (text or "") + step["append"],
        "to": lambda _: step["to"] or quorate.DELETE,
    }
    return next(change for name, change in changes.items() if name in step)


def options_of(step: dict[str, Any]) -> dict[str, Any]:
    options: dict[str, Any] = {name: step[name] / 1000 for name in ("timeout", "ttl") if name in step}
    names = {"consistency": "consistency", "ifAbsent": "if_absent", "ifCurrent": "if_current", "keepTtl": "keep_ttl"}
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


async def perform(step: dict[str, Any]) -> dict[str, Any]:
    if step["op"] == "connect":
        settings = {name: step[name] for name in ("ca", "token", "writer", "datacenter") if name in step}
        clients[step["client"]] = (quorate.Client if BLOCKING else quorate.AsyncClient)(*step["seeds"], **settings)
        return {}
    client, key, options = clients[step["client"]], step.get("key"), options_of(step)
    bucket = client.bucket(step["bucket"], CODECS[step["codec"]])
    match step["op"]:
        case "close":
            await call(client.close)
        case "get":
            return {"value": await call(bucket.get, key, **options)}
        case "read":
            seen = await call(bucket.read, key, **options)
            return {"siblings": seen.siblings, "context": seen.context.hex()}
        case "put":
            await call(bucket.put, key, step["value"], **options)
        case "race":
            return await race(step)
        case "delete":
            await call(bucket.delete, key, **options)
        case "update":
            values = await asyncio.gather(*(call(bucket.update, key, change_of(step), **options) for _ in range(step.get("times", 1))))
            return {"value": values[0]}
        case "getMany":
            return {"values": await call(bucket.get_many, step["keys"], **options)}
        case "putMany":
            await call(bucket.put_many, step["values"], **options)
        case "scan":
            scan = bucket.scan(step["prefix"], **options)
            entries = list(scan) if BLOCKING else [entry async for entry in scan]
            return {"values": {entry.key: entry.value for entry in entries}, "count": len(entries)}
    return {}


async def main() -> None:
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        try:
            result = await perform(json.loads(line))
        except quorate.QuorateError as error:
            result = {"error": error.reason, "unknown": error.outcome_unknown, "retryable": error.retryable, "details": error.details}
        except ExceptionGroup as group:
            result = {"errors": {error.key: error.reason for error in group.exceptions if isinstance(error, quorate.QuorateError)}}
        print(json.dumps(result, default=sorted), flush=True)


asyncio.run(main())
