package quorate

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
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

// Transaction holds up to 128 actions, each on another key of a linearizable bucket. It is an immutable value.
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

// Commit applies all actions at one moment, or none, and returns their results in order. If a condition fails,
// the error has [ReasonPreconditionFailed], and the action's index in Details["action"].
func (t Transaction) Commit(ctx context.Context) ([]ActionResult, error) {
	request := &kvpb.TransactWriteRequest{RequestId: []byte(*cmp.Or(t.requestID, new(rand.Text())))}
	if len(request.GetRequestId()) == 0 {
		return nil, invalidRequest("", "the request id is empty; nothing was sent; give one that no other transaction has, or none")
	}
	size := 0
	for index, action := range t.actions {
		key, err := action.place.locate(ctx, index)
		if err != nil {
			return nil, err
		}
		wire, mistake := action.wire()
		if mistake != nil {
			return nil, inAction(index, key, mistake)
		}
		wire.Key = []byte(key)
		if size, err = addSize(size, wire, index, key); err != nil {
			return nil, err
		}
		request.Actions = append(request.Actions, wire)
	}
	response, err := transact[*kvpb.TransactWriteResponse](ctx, t.client, request, request.GetActions())
	var results []ActionResult
	for _, result := range response.GetResults() {
		results = append(results, ActionResult{result.GetExisted(), result.GetVersion(), result.GetNumber()})
	}
	return results, err
}

// TransactGet reads up to 128 keys of linearizable buckets as of one moment. It locks them, so it costs as much
// as a write.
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
	response, err := transact[*kvpb.TransactGetResponse](ctx, c, request, request.GetItems())
	for index, each := range response.GetResponses() {
		reads[index].receive(string(request.GetItems()[index].GetKey()), each)
	}
	return err
}

// transactionPart is an action or an item of a request.
type transactionPart interface {
	GetBucket() string
	GetKey() []byte
}

// transact makes the call. Any node coordinates it, and an owner of its first key saves some messages.
func transact[R proto.Message, P transactionPart](ctx context.Context, c *Client, request proto.Message, parts []P) (R, error) {
	if len(parts) == 0 {
		var none R
		return none, invalidRequest("", "a transaction has 1 to 128 keys, not 0; nothing was sent")
	}
	return run[R](ctx, &call{client: c, bucket: parts[0].GetBucket(), key: string(parts[0].GetKey()), request: request})
}

func (p place) locate(ctx context.Context, index int) (string, error) {
	switch {
	case p.key == nil:
		return "", inAction(index, "", newError(ReasonRequestInvalid, "it is a zero value; make it with the method Item of a bucket"))
	case !utf8.ValidString(p.bucket):
		return "", inAction(index, "", newError(ReasonRequestInvalid, "the bucket name %q is not UTF-8", p.bucket))
	}
	return p.key(ctx)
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
	err := *mistake
	err.Message = fmt.Sprintf("Action %d: %s; nothing was sent", index, mistake.Message)
	err.Key, err.Details = key, map[string]string{"action": strconv.Itoa(index)}
	return &err
}

// withStartTime adds the beginning of the call by a node's time, unless that is 0. It keeps a node that resumes
// after a long pause from running the request again.
func withStartTime(commit *kvpb.TransactWriteRequest, nodeMillis int64, sinceBegan time.Duration) *kvpb.TransactWriteRequest {
	began := timestamppb.New(time.UnixMilli(nodeMillis).Add(-sinceBegan))
	return &kvpb.TransactWriteRequest{Actions: commit.GetActions(), RequestId: commit.GetRequestId(), StartTime: began}
}
