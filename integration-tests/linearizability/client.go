package main

import (
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strconv"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	kv "quorate.dev/linearizability/kv/v1"
)

// A store is the nodes of a cluster, or gateways in front of them.
type store interface {
	use(endpoints []string) error
	// each has a store for every endpoint, which uses only that one.
	each() []store
	perform(c *client, in request) response
}

// A client performs one operation at a time. Its conditions rest on what it last read or wrote.
type client struct {
	store  store
	bucket string
	random *rand.Rand

	key     string
	seen    int64
	context []byte
}

func (c *client) choose(key string) request {
	if key != c.key {
		c.key, c.seen, c.context = key, 0, nil
	}
	value := 1 + c.random.Int64N(1<<50)
	switch dice := c.random.IntN(100); {
	case dice < 40:
		return request{kind: get}
	case dice < 70:
		return request{kind: put, value: value, conditional: true, expected: c.seen}
	case dice < 76:
		return request{kind: put, value: value}
	case dice < 86:
		return request{kind: increment, value: value}
	case dice < 93 && c.seen != 0:
		return request{kind: remove, conditional: true, expected: c.seen}
	default:
		return request{kind: remove}
	}
}

// perform repeats a write with an unknown outcome once, with the same request id, at any node.
func (nodes *cluster) perform(c *client, in request) response {
	id := fmt.Appendf(nil, "%x", c.random.Uint64())
	first := nodes.attempt(c, in, &kv.WriteOptions{RequestId: id, Attempt: 1})
	if first.outcome != unknown {
		return first
	}
	if in.kind == get {
		return response{outcome: noEffect}
	}
	if second := nodes.attempt(c, in, &kv.WriteOptions{RequestId: id, Attempt: 2}); second.outcome != noEffect {
		return second
	}
	return first
}

func (nodes *cluster) attempt(c *client, in request, options *kv.WriteOptions) response {
	node := nodes.anyNode(c.random)
	if node == nil {
		return response{outcome: noEffect}
	}
	stub, key := kv.NewKvServiceClient(node), []byte(c.key)
	ctx, cancel := nodes.callContext()
	defer cancel()
	var context []byte
	options.IfAbsent = in.conditional && in.expected == 0
	if in.conditional && in.expected != 0 {
		options.IfCurrent, context = true, c.context
	}
	switch in.kind {
	case get:
		answer, err := stub.Get(ctx, &kv.GetRequest{Bucket: c.bucket, Key: key})
		read := newest(answer.GetSiblings(), outcomeOf(err))
		c.seen, c.context = read.value, answer.GetContext()
		return read
	case put:
		value := strconv.AppendInt(nil, in.value, 10)
		answer, err := stub.Put(ctx, &kv.PutRequest{Bucket: c.bucket, Key: key, Value: value, Context: context, Options: options})
		if err == nil {
			c.seen, c.context = in.value, answer.GetContext()
		}
		return response{outcome: outcomeOf(err), version: answer.GetVersion()}
	case increment:
		answer, err := stub.Increment(ctx, &kv.IncrementRequest{Bucket: c.bucket, Key: key, Amount: in.value, Options: options})
		return response{outcome: outcomeOf(err), value: answer.GetValue(), version: answer.GetVersion()}
	default:
		_, err := stub.Delete(ctx, &kv.DeleteRequest{Bucket: c.bucket, Key: key, Context: context, Options: options})
		return response{outcome: outcomeOf(err)}
	}
}

// newest resolves siblings as an application would, so that a bucket with siblings fails for its order, and not for its form.
func newest(siblings []*kv.Sibling, result outcome) response {
	if len(siblings) == 0 {
		return response{outcome: result}
	}
	last := slices.MaxFunc(siblings, func(a, b *kv.Sibling) int {
		return a.GetUpdateTime().AsTime().Compare(b.GetUpdateTime().AsTime())
	})
	value, err := strconv.ParseInt(string(last.GetValue()), 10, 64)
	if err != nil {
		log.Fatalf("a read gave a value that no client has written: %v", err)
	}
	return response{outcome: result, value: value, version: last.GetVersion()}
}

// outcomeOf trusts the reasons that the API describes as "Written: no", so the check covers that promise too.
func outcomeOf(err error) outcome {
	if err == nil {
		return done
	}
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			switch info.GetReason() {
			case "PRECONDITION_FAILED":
				return refused
			case "QUORUM_NOT_MET", "DEADLINE", "OUTCOME_UNKNOWN":
				return unknown
			case "INTERNAL", "CONTEXT_INVALID", "REQUEST_INVALID":
				log.Fatalf("a valid request has failed: %v", err)
			default:
				return noEffect
			}
		}
	}
	return unknown
}
