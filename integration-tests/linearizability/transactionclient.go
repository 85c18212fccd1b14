package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"strconv"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	kv "quorate.dev/linearizability/kv/v1"
)

const (
	// retryFor is how long a call is repeated. The test's budget for a single call is far lower.
	retryFor   = 30 * time.Second
	retryPause = 10 * time.Millisecond
)

// A transactionClient has no logic but this: it repeats a request as it is, at another node.
type transactionClient struct {
	nodes          *cluster
	bucket, prefix string
	batches        bool
	random         *rand.Rand
	// seen has the answers of its last audit, by action.
	seen []*kv.GetResponse
}

func (c *transactionClient) perform(in transaction) transactionResult {
	id := fmt.Appendf(nil, "%x", c.random.Uint64())
	result := transactionResult{outcome: noEffect}
	var last *grpc.ClientConn
	for began := time.Now(); time.Since(began) < retryFor; time.Sleep(retryPause) {
		node := c.nodes.anyNode(c.random)
		if node == nil || node == last {
			continue
		}
		last = node
		ctx, cancel := c.nodes.callContext()
		out := c.attempt(ctx, kv.NewKvServiceClient(node), in, id)
		cancel()
		switch {
		case out.outcome == done || out.outcome == refused:
			return out
		case out.outcome == unknown && in.kind != get && in.kind != audit:
			result = out
			if c.batches {
				return result
			}
		}
	}
	return result
}

func (c *transactionClient) key(each action) []byte {
	return fmt.Appendf(nil, "%s%d", c.prefix, each.key)
}

func (c *transactionClient) attempt(ctx context.Context, stub kv.KvServiceClient, in transaction, id []byte) transactionResult {
	switch {
	case in.kind == get:
		answer, err := stub.Get(ctx, &kv.GetRequest{Bucket: c.bucket, Key: c.key(in.actions[0])})
		return readResult(err, answer)
	case in.kind == audit:
		request := &kv.TransactGetRequest{}
		for _, each := range in.actions {
			request.Items = append(request.Items, &kv.TransactGetRequest_Item{Bucket: c.bucket, Key: c.key(each)})
		}
		answer, err := stub.TransactGet(ctx, request)
		c.seen = answer.GetResponses()
		return readResult(err, c.seen...)
	case c.batches:
		return c.multiWrite(ctx, stub, in)
	}
	return c.transactWrite(ctx, stub, in, id)
}

func readResult(err error, answers ...*kv.GetResponse) transactionResult {
	result := transactionResult{outcome: outcomeOf(err), values: make([]string, len(answers))}
	for index, answer := range answers {
		for _, sibling := range answer.GetSiblings() {
			result.values[index] = string(sibling.GetValue())
		}
	}
	return result
}

func (c *transactionClient) transactWrite(ctx context.Context, stub kv.KvServiceClient, in transaction, id []byte) transactionResult {
	request := &kv.TransactWriteRequest{RequestId: id}
	for index, each := range in.actions {
		wire := &kv.TransactWriteRequest_Action{Bucket: c.bucket, Key: c.key(each)}
		wire.Change = &kv.TransactWriteRequest_Action_Increment{Increment: each.amount}
		if in.kind == appended {
			condition := &kv.TransactWriteRequest_Action_IfVersion{}
			for _, sibling := range c.seen[index].GetSiblings() {
				condition.IfVersion = sibling.GetVersion()
			}
			wire.Condition, wire.Change = condition, &kv.TransactWriteRequest_Action_Put{Put: []byte(each.value)}
		}
		request.Actions = append(request.Actions, wire)
	}
	answer, err := stub.TransactWrite(ctx, request)
	result := transactionResult{outcome: outcomeOf(err)}
	for _, each := range answer.GetResults() {
		result.values = append(result.values, strconv.FormatInt(each.GetNumber(), 10))
	}
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && result.outcome == refused {
			if result.refused, err = strconv.Atoi(info.GetMetadata()["action"]); err != nil {
				log.Fatalf("a failed condition names no action: %v", info)
			}
		}
	}
	return result
}

// multiWrite makes the same changes under the same conditions, each by itself.
func (c *transactionClient) multiWrite(ctx context.Context, stub kv.KvServiceClient, in transaction) transactionResult {
	request := &kv.MultiWriteRequest{}
	for index, each := range in.actions {
		write := &kv.MultiWriteRequest_Write{}
		write.Op = &kv.MultiWriteRequest_Write_Increment{Increment: &kv.IncrementRequest{Bucket: c.bucket, Key: c.key(each), Amount: each.amount}}
		if in.kind == appended {
			put := &kv.PutRequest{Bucket: c.bucket, Key: c.key(each), Value: []byte(each.value), Options: &kv.WriteOptions{IfAbsent: true}}
			if each.expected != "" {
				put.Context, put.Options = c.seen[index].GetContext(), &kv.WriteOptions{IfCurrent: true}
			}
			write.Op = &kv.MultiWriteRequest_Write_Put{Put: put}
		}
		request.Writes = append(request.Writes, write)
	}
	result := transactionResult{outcome: done, values: make([]string, len(in.actions))}
	stream, err := stub.MultiWrite(ctx, request)
	for err == nil {
		var answer *kv.MultiWriteResponse
		if answer, err = stream.Recv(); err != nil {
			break
		}
		result.values[answer.GetIndex()] = strconv.FormatInt(answer.GetIncrement().GetValue(), 10)
		if failure := outcomeOf(status.ErrorProto(answer.GetError())); failure == refused {
			result.outcome, result.refused = refused, int(answer.GetIndex())
		} else if failure != done {
			return transactionResult{outcome: unknown}
		}
	}
	if !errors.Is(err, io.EOF) {
		return transactionResult{outcome: unknown}
	}
	return result
}
