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

// batch collects the operations of one message. It reuses their memory for the next one.
type batch struct {
	// operations begins with the count that are in use.
	operations []*kvpb.PipelineRequest_Operation
	count      int
	bytes      int
}

// add appends a read or a write.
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
	}
	b.count++
	b.bytes += proto.Size(request)
}

func (b *batch) isFull() bool {
	return b.count == maxBatchOperations || b.bytes >= maxBatchBytes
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
	b.count, b.bytes = 0, 0
}
