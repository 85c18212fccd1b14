package quorate

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	// maxTransactionBytes is the size of a message, less room for the request id and the start time.
	maxTransactionBytes = 4<<20 - 128

	// actionHeaderBytes is the most that precedes an action in the request.
	actionHeaderBytes = 5
)

// Transaction holds up to 1,024 actions, each on another key of a linearizable bucket. It is an immutable value.
type Transaction struct {
	client  *Client
	actions []Action
	// requestID is nil unless the program has given one.
	requestID *string
}

// ActionResult is what one action of a committed transaction found and left.
type ActionResult struct {
	// Existed is true if the key had a value before.
	Existed bool
	// Version is that of its value afterwards, or 0 if it has none.
	Version uint64
	// Number is the number after an increment, and 0 for other actions.
	Number int64
}

// Transaction returns the actions as a transaction. Nothing is sent before [Transaction.Commit].
//
//	_, err := client.Transaction(
//		users.Item("17").Put("Ann"),
//		emails.Item("ann@example.com").Put("17").IfAbsent(),
//	).Commit(ctx)
func (c *Client) Transaction(actions ...Action) Transaction {
	return Transaction{client: c, actions: slices.Clone(actions)}
}

// WithRequestID names the transaction, with up to 64 bytes. For five minutes, a commit with the same id and
// actions then returns the first one's outcome, also in another process. Without an id, each commit is new.
func (t Transaction) WithRequestID(id string) Transaction {
	t.requestID = &id
	return t
}

// Commit applies all actions at one moment, or none, and returns their results in order. If conditions fail,
// the error has [ReasonPreconditionFailed], and lists their actions in [Error.Failed]. A transaction without
// actions succeeds, and sends nothing.
func (t Transaction) Commit(ctx context.Context) ([]ActionResult, error) {
	id := *cmp.Or(t.requestID, new(rand.Text()))
	response, err := t.send(ctx, id)
	if failure, failed := errors.AsType[*Error](err); failed {
		return nil, t.explain(*failure, id)
	}
	var results []ActionResult
	for _, result := range response.GetResults() {
		results = append(results, ActionResult{result.GetExisted(), result.GetVersion(), result.GetNumber()})
	}
	return results, err
}

func (t Transaction) send(ctx context.Context, id string) (*kvpb.TransactWriteResponse, error) {
	if id == "" {
		return nil, invalidRequest("", "the request id is empty; nothing was sent; give one that no other transaction has, or none")
	}
	request := &kvpb.TransactWriteRequest{RequestId: []byte(id)}
	size := 0
	for index, action := range t.actions {
		key, err := action.place.locate(ctx, index)
		if err != nil {
			return nil, err
		}
		if mistake := action.mistake(); mistake != nil {
			return nil, inAction(index, key, mistake)
		}
		wire := action.wire(key)
		if size, err = addSize(size, wire, index, key); err != nil {
			return nil, err
		}
		request.Actions = append(request.Actions, wire)
	}
	return runTransaction[*kvpb.TransactWriteResponse](ctx, t.client, request)
}

// explain adds the request id to the failure of a commit, and tells a lost lease from other failed conditions.
func (t Transaction) explain(failure Error, id string) *Error {
	failure.RequestID = id
	for _, failed := range failure.Failed {
		if lease := t.actions[failed.Index].lease; lease != nil {
			lease.loseKey()
			failure.Details = maps.Clone(failure.Details)
			failure.Details["lease"] = "lost"
			failure.Message = fmt.Sprintf("%v is no longer held; stop the work that it protects, and take a new lease. %s",
				lease.claim, failure.Message)
		}
	}
	return &failure
}

// TransactGet reads up to 1,024 keys of linearizable buckets as of one moment. It locks them only if it meets
// a writer.
//
//	var ann, bob quorate.Versioned[int64]
//	err := client.TransactGet(ctx, accounts.Item("ann").Into(&ann), accounts.Item("bob").Into(&bob))
func (c *Client) TransactGet(ctx context.Context, reads ...ItemRead) error {
	request := &kvpb.TransactGetRequest{}
	size := 0
	for index, read := range reads {
		key, err := read.place.locate(ctx, index)
		if err != nil {
			return err
		}
		wire := &kvpb.TransactGetRequest_Item{Bucket: read.place.bucket, Key: []byte(key)}
		if size, err = addSize(size, wire, index, key); err != nil {
			return err
		}
		request.Items = append(request.Items, wire)
	}
	response, err := runTransaction[*kvpb.TransactGetResponse](ctx, c, request)
	for index, each := range response.GetResponses() {
		reads[index].receive(string(request.GetItems()[index].GetKey()), each)
	}
	return err
}

// runTransaction makes the call, unless it has no keys. Any node coordinates it, and an owner of its first key
// saves some messages.
func runTransaction[R proto.Message](ctx context.Context, c *Client, request proto.Message) (R, error) {
	if keyCount(request) == 0 {
		var none R
		return none, nil
	}
	first := partAt(request, 0)
	return run[R](ctx, &call{client: c, bucket: first.GetBucket(), key: string(first.GetKey()), request: request})
}

func (p place) locate(ctx context.Context, index int) (string, error) {
	if mistake := p.mistake(); mistake != nil {
		return "", inAction(index, "", mistake)
	}
	return p.key(ctx)
}

func (p place) mistake() *Error {
	switch {
	case p.key == nil:
		return newError(ReasonRequestInvalid, "it is a zero value; make it with the method Item of a bucket, or from a lease that was taken")
	case !utf8.ValidString(p.bucket):
		return newError(ReasonRequestInvalid, "the bucket name %q is not UTF-8", p.bucket)
	}
	return nil
}

// addSize returns the size of the request up to this action.
func addSize(size int, action proto.Message, index int, key string) (int, error) {
	if size += actionHeaderBytes + proto.Size(action); size > maxTransactionBytes {
		return 0, inAction(index, key, newError(ReasonRequestInvalid,
			"the transaction has %d bytes up to here, and may have %d", size, maxTransactionBytes))
	}
	return size, nil
}

func inAction(index int, key string, mistake *Error) error {
	err := unsent(key, mistake)
	err.Message = fmt.Sprintf("Action %d: %s", index, err.Message)
	err.Details = map[string]string{"action": strconv.Itoa(index)}
	return err
}

// unsent returns a copy of the mistake of an action, which may be part of several transactions.
func unsent(key string, mistake *Error) *Error {
	err := *mistake
	err.Key, err.Message = key, mistake.Message+"; nothing was sent"
	return &err
}

// withStartTime adds the beginning of the call by a node's time, unless that is 0. It keeps a node that resumes
// after a long pause from running the request again.
func withStartTime(commit *kvpb.TransactWriteRequest, nodeMillis int64, sinceBegan time.Duration) *kvpb.TransactWriteRequest {
	began := timestamppb.New(time.UnixMilli(nodeMillis).Add(-sinceBegan))
	return &kvpb.TransactWriteRequest{Actions: commit.GetActions(), RequestId: commit.GetRequestId(), StartTime: began}
}
