package quorate

import (
	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// expiryLevel is the cluster level from which values can expire and all owners check conditions.
const expiryLevel = 3

// writeRequest is a PutRequest or a DeleteRequest.
type writeRequest interface {
	proto.Message
	GetKey() []byte
	GetOptions() *kvpb.WriteOptions
}

// writeResponse is a PutResponse or a DeleteResponse.
type writeResponse interface {
	proto.Message
	GetContext() []byte
	GetReport() *kvpb.Report
}

func isWrite(request proto.Message) bool {
	_, ok := request.(writeRequest)
	return ok
}

// withNextAttempt returns a copy of a write that tells the node that it may have been applied.
func withNextAttempt(write proto.Message) proto.Message {
	next := proto.Clone(write).(writeRequest)
	next.GetOptions().Attempt++
	return next
}

// needsExpiryLevel reports whether the request has an option that older nodes would silently ignore.
func needsExpiryLevel(request proto.Message) bool {
	switch request := request.(type) {
	case *kvpb.GetRequest:
		return request.GetTouch() != nil
	case writeRequest:
		return request.GetOptions().GetExpireAfter() != nil || request.GetOptions().GetIfCurrent()
	}
	return false
}
