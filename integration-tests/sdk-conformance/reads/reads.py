"""Reads by single calls of the generated stubs and through the SDK, by turns. Prints the two rates of each turn."""

import asyncio
import sys
import time

import grpc
import quorate
from quorate.kv.v1 import kv_service_pb2 as kv, kv_service_pb2_grpc

ADDRESS, IN_FLIGHT, TURNS = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])


async def rate(read):
    count, began = 0, time.monotonic()

    async def user():
        nonlocal count
        while time.monotonic() < began + 1:
            count += 1
            assert len(await read(f"key{count % 10000}")) == 100

    await asyncio.gather(*(user() for _ in range(IN_FLIGHT)))
    return round(count / (time.monotonic() - began))


async def main():
    async with grpc.aio.insecure_channel(ADDRESS) as channel, quorate.AsyncClient(ADDRESS) as client:
        stub, bucket = kv_service_pb2_grpc.KvServiceStub(channel), client.bucket("default", quorate.BYTES)

        async def single(key):
            return (await stub.Get(kv.GetRequest(key=key.encode()), timeout=5)).siblings[0].value

        for _ in range(TURNS):
            print(await rate(single), await rate(bucket.get))


asyncio.run(main())
