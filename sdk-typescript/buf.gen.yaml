# The messages that scripts/generate writes. ts-proto emits plain functions and registers no names, so a program can
# load its own stubs of the same files.
version: v2
inputs:
  - directory: ../proto/src/main/proto
    types:
      - google.rpc.ErrorInfo
      - google.rpc.RetryInfo
      - quorate.kv.v1.GetTopologyRequest
      - quorate.kv.v1.GetTopologyResponse
      - quorate.kv.v1.MergedValue
      - quorate.kv.v1.PipelineRequest
      - quorate.kv.v1.PipelineResponse
      - quorate.kv.v1.QueryRequest
      - quorate.kv.v1.QueryResponse
      - quorate.kv.v1.ScanRequest
      - quorate.kv.v1.ChangesRequest
      - quorate.kv.v1.ScanResponse
      - quorate.kv.v1.ChangesResponse
      - quorate.kv.v1.TransactGetRequest
      - quorate.kv.v1.TransactGetResponse
      - quorate.kv.v1.TransactWriteRequest
      - quorate.kv.v1.TransactWriteResponse
plugins:
  - local: node_modules/.bin/protoc-gen-ts_proto
    out: .
    strategy: all
    opt:
      - annotateFilesWithVersion=false
      - comments=false
      - exportCommonSymbols=false
      - forceLong=bigint # A node's boot uses all 64 bits.
      - importSuffix=.js
      - outputJsonMethods=false
      - outputPartialMethods=false
      - outputServices=false
      - removeEnumPrefix=true
      - useDate=false # A Date would round the expiry that keepTtl sends back.
      - useOptionals=messages
