package quorate

import (
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// oldestLevel is the cluster level that all calls need. Nodes of a lower one may ignore the fields that they do not know.
const oldestLevel = 11

// oldestRelease raises a cluster of any lower level to that one.
const oldestRelease = "1.4.0"

// valueConditionsLevel is the cluster level from which nodes know if_value, at_least, at_most and keep_ttl in a
// transaction. A node of a lower one may ignore them, and write.
const valueConditionsLevel = 12

// indexesLevel is the cluster level from which all nodes know indexes.
const indexesLevel = 12

// levelFor returns the lowest cluster level at which the request may be sent, and what needs that level.
func levelFor(request proto.Message) (level uint32, features string) {
	if _, ok := request.(*kvpb.QueryIndexRequest); ok {
		return indexesLevel, "indexes"
	}
	commit, _ := request.(*kvpb.TransactWriteRequest)
	for _, action := range commit.GetActions() {
		_, ifValue := action.GetCondition().(*kvpb.TransactWriteRequest_Action_IfValue)
		if ifValue || action.AtLeast != nil || action.AtMost != nil || action.GetKeepTtl() {
			return valueConditionsLevel, "IfValue, AtLeast, AtMost, KeepTTL and WhileHeld"
		}
	}
	return oldestLevel, "all calls"
}

// queryRequest is the request for a page of a partition key or of an index.
type queryRequest interface {
	proto.Message
	GetLimit() uint32
	GetCountOnly() bool
}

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

// keyCount returns the number of keys of a transaction, and 1 for any other request.
func keyCount(request proto.Message) int {
	switch request := request.(type) {
	case *kvpb.TransactWriteRequest:
		return len(request.GetActions())
	case *kvpb.TransactGetRequest:
		return len(request.GetItems())
	}
	return 1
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
	case *kvpb.ChangesRequest, *kvpb.ScanRequest, *kvpb.QueryRequest, *kvpb.QueryIndexRequest, *kvpb.GetTopologyRequest:
		return true
	}
	return false
}

// waitOf returns how long the node may wait for a change before it answers the request.
func waitOf(request proto.Message) time.Duration {
	changes, _ := request.(*kvpb.ChangesRequest)
	return changes.GetWait().AsDuration()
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
