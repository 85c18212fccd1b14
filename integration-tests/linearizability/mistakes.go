package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"time"

	"google.golang.org/grpc/status"

	kv "quorate.dev/linearizability/kv/v1"
)

// A mistake has the clients imitate a part of transactions with weaker calls. The checker must reject the history.
type mistake string

const (
	noMistake mistake = ""
	// inBatches writes each key by itself.
	inBatches mistake = "MultiWrite"
	// checksOnce reads a key that is only checked once, before the other keys are locked.
	checksOnce mistake = "CheckOnce"
	// readsOnce reads each key of an atomic read once.
	readsOnce mistake = "ReadOnce"
)

// messageDelay follows each single read, as any network may have it, so that a short run meets the race.
const messageDelay = 20 * time.Millisecond

func (c *transactionClient) readOnce(ctx context.Context, stub kv.KvServiceClient, actions []action) transactionResult {
	result := transactionResult{outcome: done}
	for _, each := range actions {
		seen := c.get(ctx, stub, each)
		if seen.outcome != done {
			return transactionResult{outcome: noEffect}
		}
		result.values = append(result.values, seen.values...)
		time.Sleep(messageDelay)
	}
	return result
}

// checkOnce relies on the checks being the last actions.
func (c *transactionClient) checkOnce(ctx context.Context, stub kv.KvServiceClient, actions []action, id []byte) transactionResult {
	changes := slices.IndexFunc(actions, func(each action) bool { return each.change == "" })
	if changes < 0 {
		return c.transactWrite(ctx, stub, actions, id)
	}
	result := c.readOnce(ctx, stub, actions[changes:])
	for index, value := range result.values {
		if _, failed := actions[changes+index].applyTo(value); failed != "" {
			result.outcome, result.failed = refused, append(result.failed, failure{changes + index, failed})
		}
	}
	if result.outcome != done || changes == 0 {
		return result
	}
	return c.transactWrite(ctx, stub, actions[:changes], id)
}

// multiWrite makes the same changes under the same conditions, each by itself.
func (c *transactionClient) multiWrite(ctx context.Context, stub kv.KvServiceClient, actions []action) transactionResult {
	request := &kv.MultiWriteRequest{}
	for _, each := range actions {
		write := &kv.MultiWriteRequest_Write{}
		write.Op = &kv.MultiWriteRequest_Write_Increment{Increment: &kv.IncrementRequest{Bucket: c.bucket, Key: c.key(each), Amount: each.amount}}
		if each.change == put {
			put := &kv.PutRequest{Bucket: c.bucket, Key: c.key(each), Value: []byte(each.value), Options: &kv.WriteOptions{IfAbsent: true}}
			if each.condition != ifAbsent {
				put.Context, put.Options = c.seen[each.key].GetContext(), &kv.WriteOptions{IfCurrent: true}
			}
			write.Op = &kv.MultiWriteRequest_Write_Put{Put: put}
		}
		request.Writes = append(request.Writes, write)
	}
	result := transactionResult{outcome: done, values: make([]string, len(actions))}
	stream, err := stub.MultiWrite(ctx, request)
	for err == nil {
		var answer *kv.MultiWriteResponse
		if answer, err = stream.Recv(); err != nil {
			break
		}
		index := int(answer.GetIndex())
		result.values[index] = strconv.FormatInt(answer.GetIncrement().GetValue(), 10)
		if ended := outcomeOf(status.ErrorProto(answer.GetError())); ended == refused {
			result.outcome, result.failed = refused, append(result.failed, failure{index, actions[index].condition})
		} else if ended != done {
			return transactionResult{outcome: unknown}
		}
	}
	if !errors.Is(err, io.EOF) {
		return transactionResult{outcome: unknown}
	}
	return result
}
