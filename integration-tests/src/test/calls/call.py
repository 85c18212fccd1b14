"""Unary calls with the bytes of UnaryCallsIT."""

import sys

import grpc

channel = grpc.insecure_channel(sys.argv[1])
for method, request, compression, name, value in map(str.split, sys.stdin):
    gzip = grpc.Compression.Gzip if compression == "gzip" else None
    try:
        answer = channel.unary_unary(method)(bytes.fromhex(request[1:]), timeout=20, metadata=[(name, value)], compression=gzip)
        print(f"0 x{answer.hex()} x")
    except grpc.RpcError as error:
        details = dict(error.trailing_metadata()).get("grpc-status-details-bin", b"")
        print(f"{error.code().value[0]} x{details.hex()} x{error.details().encode().hex()}")
