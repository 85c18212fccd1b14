package quorate

import (
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"quorate.dev/sdk-go/internal/kvpb"
)

// A batch is sent as soon as it reaches one of these sizes.
const (
	maxBatchOperations = 1024
	maxBatchBytes      = 1 << 20
)

// batch collects the attempts of one message, and then their operations. It reuses their memory for the next one.
type batch struct {
	// attempts have left the queue, but are not claimed until the size of the message is known.
	attempts []*attempt
	bytes    int
	// operations begins with the count that are in use.
	operations []*kvpb.PipelineRequest_Operation
	count      int
}

func (b *batch) take(a *attempt) {
	b.attempts = append(b.attempts, a)
	b.bytes += a.size
}

// add appends a read, a write, a transaction or a query.
func (b *batch) add(id uint64, request proto.Message, timeout time.Duration) {
	if b.count == len(b.operations) {
		b.operations = append(b.operations, &kvpb.PipelineRequest_Operation{Timeout: &durationpb.Duration{}})
	}
	operation := b.operations[b.count]
	operation.Id = id
	operation.Timeout.Seconds, operation.Timeout.Nanos = int64(timeout/time.Second), int32(timeout%time.Second)
	switch request := request.(type) {
	case *kvpb.GetRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_Get{Get: request}
	case *kvpb.PutRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_Put{Put: request}
	case *kvpb.DeleteRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_Delete{Delete: request}
	case *kvpb.IncrementRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_Increment{Increment: request}
	case *kvpb.UpdateSetRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_UpdateSet{UpdateSet: request}
	case *kvpb.TransactWriteRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_TransactWrite{TransactWrite: request}
	case *kvpb.TransactGetRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_TransactGet{TransactGet: request}
	case *kvpb.QueryRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_Query{Query: request}
	case *kvpb.QueryIndexRequest:
		operation.Op = &kvpb.PipelineRequest_Operation_QueryIndex{QueryIndex: request}
	}
	b.count++
}

func (b *batch) isFull() bool {
	return len(b.attempts) == maxBatchOperations || b.bytes >= maxBatchBytes
}

// message is valid until the next reset.
func (b *batch) message() *kvpb.PipelineRequest {
	return &kvpb.PipelineRequest{Operations: b.operations[:b.count]}
}

// reset empties the batch, and lets go of its keys and values.
func (b *batch) reset() {
	for _, operation := range b.operations[:b.count] {
		operation.Op = nil
	}
	clear(b.attempts)
	b.attempts, b.count, b.bytes = b.attempts[:0], 0, 0
}
