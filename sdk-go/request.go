package quorate

import (
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// expiryLevel is the cluster level from which values can expire and all owners check conditions.
const expiryLevel = 3

// typesLevel is the cluster level from which buckets have types.
const typesLevel = 6

// changesLevel is the cluster level from which buckets can have a change feed.
const changesLevel = 7

// exactExpiryLevel is the cluster level from which an increment can ensure an expiry, and returns it.
const exactExpiryLevel = 8

// queryLevel is the cluster level from which buckets can have a separator.
const queryLevel = 8

// transactionsLevel is the cluster level from which nodes run transactions.
const transactionsLevel = 11

// writeRequest is the request of a put, a delete, an increment or a change of a set.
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

// versionOf returns 0 unless the response is that of a put in a linearizable bucket.
func versionOf(response writeResponse) uint64 {
	put, _ := response.(*kvpb.PutResponse)
	return put.GetVersion()
}

func isWrite(request proto.Message) bool {
	_, ok := request.(writeRequest)
	return ok
}

func isTransaction(request proto.Message) bool {
	_, reads := request.(*kvpb.TransactGetRequest)
	return reads || isCommit(request)
}

// isCommit reports whether the request is a transaction that writes. It is hedged and repeated like a read,
// since all its attempts share one record in the cluster.
func isCommit(request proto.Message) bool {
	_, ok := request.(*kvpb.TransactWriteRequest)
	return ok
}

// isUnlimited reports whether the request is for a page or for the ring. It may wait at its node for long, and so
// does not count towards the limit of the stream.
func isUnlimited(request proto.Message) bool {
	switch request.(type) {
	case *kvpb.ChangesRequest, *kvpb.ScanRequest, *kvpb.QueryRequest, *kvpb.GetTopologyRequest:
		return true
	}
	return false
}

// withNextAttempt returns a copy of a write that tells the node that it may have been applied.
func withNextAttempt(write proto.Message) proto.Message {
	next := proto.Clone(write).(writeRequest)
	next.GetOptions().Attempt++
	if deletion, ok := next.(*kvpb.DeleteRequest); ok && len(deletion.GetContext()) == 0 {
		// Below level 12, the node then reports a value that the retry could not remove.
		deletion.Options.Carried = true
	}
	return next
}

// withCallAge returns a copy of a write that tells the owners how long ago it may have been applied. The age is
// rounded up, and at least 1 ms, since 0 means that it is not known.
func withCallAge(write proto.Message, age time.Duration) proto.Message {
	aged := proto.Clone(write).(writeRequest)
	millis := (age + time.Millisecond - 1).Milliseconds()
	aged.GetOptions().CallAgeMillis = uint32(min(max(millis, 1), math.MaxInt32))
	return aged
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

// levelFor returns the cluster level from which nodes know the request, and the feature that it belongs to.
func levelFor(request proto.Message) (level uint32, feature string) {
	switch request.(type) {
	case *kvpb.IncrementRequest, *kvpb.UpdateSetRequest:
		return typesLevel, "bucket types"
	case *kvpb.ChangesRequest:
		return changesLevel, "watches"
	case *kvpb.QueryRequest:
		return queryLevel, "queries"
	case *kvpb.TransactWriteRequest, *kvpb.TransactGetRequest:
		return transactionsLevel, "transactions"
	}
	return 0, ""
}
