package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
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
	mistake        mistake
	random         *rand.Rand
	// seen has the answers of its last reads, by key.
	seen [keysPerGroup]*kv.GetResponse
}

func (c *transactionClient) perform(in transaction) transactionResult {
	// Runs with the same seed in other buckets must not use an id again.
	id := fmt.Appendf(nil, "%s-%x", c.bucket, c.random.Uint64())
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
		case out.outcome == unknown && in.writes():
			result = out
			if c.mistake != noMistake {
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
		return c.get(ctx, stub, in.actions[0])
	case in.kind == audit && c.mistake == readsOnce:
		return c.readOnce(ctx, stub, in.actions)
	case in.kind == audit:
		request := &kv.TransactGetRequest{}
		for _, each := range in.actions {
			request.Items = append(request.Items, &kv.TransactGetRequest_Item{Bucket: c.bucket, Key: c.key(each)})
		}
		answer, err := stub.TransactGet(ctx, request)
		return c.readResult(err, in.actions, answer.GetResponses()...)
	case c.mistake == inBatches:
		return c.multiWrite(ctx, stub, in.actions)
	case c.mistake == checksOnce:
		return c.checkOnce(ctx, stub, in.actions, id)
	}
	return c.transactWrite(ctx, stub, in.actions, id)
}

func (c *transactionClient) get(ctx context.Context, stub kv.KvServiceClient, read action) transactionResult {
	answer, err := stub.Get(ctx, &kv.GetRequest{Bucket: c.bucket, Key: c.key(read)})
	return c.readResult(err, []action{read}, answer)
}

func (c *transactionClient) readResult(err error, reads []action, answers ...*kv.GetResponse) transactionResult {
	result := transactionResult{outcome: outcomeOf(err), values: make([]string, len(answers))}
	for index, answer := range answers {
		c.seen[reads[index].key] = answer
		for _, sibling := range answer.GetSiblings() {
			result.values[index] = string(sibling.GetValue())
		}
	}
	return result
}

func (c *transactionClient) transactWrite(ctx context.Context, stub kv.KvServiceClient, actions []action, id []byte) transactionResult {
	request := &kv.TransactWriteRequest{RequestId: id}
	for _, each := range actions {
		request.Actions = append(request.Actions, c.wire(each))
	}
	answer, err := stub.TransactWrite(ctx, request)
	result := transactionResult{outcome: outcomeOf(err)}
	for _, each := range answer.GetResults() {
		result.values = append(result.values, strconv.FormatInt(each.GetNumber(), 10))
	}
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && result.outcome == refused {
			if result.failed, err = failuresIn(info.GetMetadata(), len(actions)); err != nil {
				log.Fatal(err)
			}
		}
	}
	return result
}

func (c *transactionClient) wire(each action) *kv.TransactWriteRequest_Action {
	wire := &kv.TransactWriteRequest_Action{Bucket: c.bucket, Key: c.key(each)}
	switch each.condition {
	case ifAbsent:
		wire.Condition = &kv.TransactWriteRequest_Action_IfVersion{}
	case ifVersion:
		wire.Condition = &kv.TransactWriteRequest_Action_IfVersion{IfVersion: c.seen[each.key].GetSiblings()[0].GetVersion()}
	case ifPresent:
		wire.Condition = &kv.TransactWriteRequest_Action_IfPresent{IfPresent: true}
	case ifValue:
		wire.Condition = &kv.TransactWriteRequest_Action_IfValue{IfValue: []byte(each.expected)}
	}
	switch each.change {
	case put:
		wire.Change = &kv.TransactWriteRequest_Action_Put{Put: []byte(each.value)}
	case remove:
		wire.Change = &kv.TransactWriteRequest_Action_Delete{Delete: true}
	case increment:
		wire.Change = &kv.TransactWriteRequest_Action_Increment{Increment: each.amount}
	}
	if each.limit != 0 {
		wire.AtLeast, wire.AtMost = new(-each.limit), new(each.limit)
	}
	return wire
}

// failuresIn reads a list such as "if_version:0,3 at_least:2", whose lowest index the other details must describe.
func failuresIn(details map[string]string, actions int) (failed []failure, err error) {
	for group := range strings.FieldsSeq(details["failed"]) {
		name, indexes, _ := strings.Cut(group, ":")
		for digits := range strings.SplitSeq(indexes, ",") {
			index, err := strconv.Atoi(digits)
			if err != nil || index < 0 || index >= actions || name == "" {
				return nil, fmt.Errorf("a refusal of %d actions has a wrong list: %v", actions, details)
			}
			failed = append(failed, failure{index, conditionName(name)})
		}
	}
	slices.SortFunc(failed, func(a, b failure) int { return cmp.Compare(a.index, b.index) })
	if len(failed) == 0 || details["action"] != strconv.Itoa(failed[0].index) || details["condition"] != string(failed[0].condition) {
		return nil, fmt.Errorf("a refusal does not describe the first action of its list: %v", details)
	}
	return failed, nil
}
