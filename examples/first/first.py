import grpc
from quorate.kv.v1 import kv_service_pb2 as kv, kv_service_pb2_grpc

channel = grpc.insecure_channel("127.0.0.1:7400")
store = kv_service_pb2_grpc.KvServiceStub(channel)
store.Put(kv.PutRequest(key=b"greeting", value=b"hello"), timeout=5)
answer = store.Get(kv.GetRequest(key=b"greeting"), timeout=5)
print([sibling.value.decode() for sibling in answer.siblings])
