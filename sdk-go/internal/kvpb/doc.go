// Package kvpb holds the messages of the key-value API, which scripts/generate generates from
// proto/src/main/proto/quorate/kv/v1. The .proto files document the fields.
//
// The protobuf runtime panics if a program registers a file or a message twice. These messages are
// therefore registered under the name quorate.sdkgo.v1, which leaves quorate.kv.v1 to the program's
// own stubs. The name is not part of the encoding, so nodes see no difference.
package kvpb

//go:generate sh ../../scripts/generate
