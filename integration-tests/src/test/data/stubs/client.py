"""StubClient fills in the manual's lines, and describes the input and output."""

import sys

import grpc
from quorate.kv.v1 import kv_service_pb2 as kv
from quorate.kv.v1 import kv_service_pb2_grpc

channel: grpc.Channel
# CONNECT
store = kv_service_pb2_grpc.KvServiceStub(channel)
for line in sys.stdin.buffer:
    key, *value = line.split()
    try:
        if value:
            print("ok", store.Put(kv.PutRequest(key=key, value=value[0]), timeout=5).report.coordinator, flush=True)
        else:
            print("ok", *(sibling.value.decode() for sibling in store.Get(kv.GetRequest(key=key), timeout=5).siblings), flush=True)
    except grpc.RpcError as error:
        print(error.code().name, repr(error.details()), flush=True)
