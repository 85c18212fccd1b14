package quorate

import (
	"context"
	"log/slog"
	"runtime/debug"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Listener is called once for each read and write, after its last attempt and before the call
// returns. Its context has the values of the caller's, so a span can find its parent there.
//
// A call that makes several requests reports each of them: an update is a get and a put. The pages of
// a scan or watch are not reported, and neither are invalid options or the errors of a codec.
//
// A listener delays the call, so it should return quickly and must not write through the same client.
// It must be safe for concurrent use. If it panics, the client logs that and the call goes on.
type Listener func(ctx context.Context, call CallInfo)

// Operation is the kind of a call.
type Operation string

// These are the operations that a [Listener] hears of.
const (
	OperationGet       Operation = "get"
	OperationPut       Operation = "put"
	OperationDelete    Operation = "delete"
	OperationIncrement Operation = "increment"
	OperationUpdateSet Operation = "update_set"
	// OperationQuery is one page of a query. Its key is the prefix, or an index's name and the operands.
	OperationQuery Operation = "query"
	// OperationTransactWrite and OperationTransactGet have the bucket and the key of their first item.
	OperationTransactWrite Operation = "transact_write"
	OperationTransactGet   Operation = "transact_get"
)

// CallInfo describes a call that has ended.
type CallInfo struct {
	Operation Operation
	Bucket    string
	Key       string
	Start     time.Time
	// Duration covers all attempts and the delays between them.
	Duration time.Duration
	// Attempts is 1 if the call needed no retry and no hedge, and 0 if it failed before it could choose a
	// node. Writes that share a request all report its attempts.
	Attempts int
	// Err is nil or an [*Error].
	Err error
}

// operationOf returns an empty string for a request that listeners do not hear of.
func operationOf(request proto.Message) Operation {
	switch request.(type) {
	case *kvpb.GetRequest:
		return OperationGet
	case *kvpb.PutRequest:
		return OperationPut
	case *kvpb.DeleteRequest:
		return OperationDelete
	case *kvpb.IncrementRequest:
		return OperationIncrement
	case *kvpb.UpdateSetRequest:
		return OperationUpdateSet
	case *kvpb.QueryRequest, *kvpb.QueryIndexRequest:
		return OperationQuery
	case *kvpb.TransactWriteRequest:
		return OperationTransactWrite
	case *kvpb.TransactGetRequest:
		return OperationTransactGet
	}
	return ""
}

// notify tells the listener that a call has ended just now.
func (c *Client) notify(ctx context.Context, info CallInfo) {
	if c.config.Listener == nil || info.Operation == "" {
		return
	}
	defer func() {
		if cause := recover(); cause != nil {
			slog.ErrorContext(ctx, "quorate: the listener has panicked; the call is not affected",
				"panic", cause, "stack", string(debug.Stack()))
		}
	}()
	info.Duration = time.Since(info.Start)
	c.config.Listener(ctx, info)
}
