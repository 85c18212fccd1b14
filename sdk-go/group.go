package quorate

import (
	"container/list"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// A group has at most maxGroupSize writes. Changes of a set also stop at the other two bounds.
const (
	maxGroupSize  = 1024
	maxGroupItems = 256
	maxGroupBytes = 64 << 10
)

// maxSkippedBytes is the nodes' default limit for key and value. A larger put is always sent, since it must
// not succeed if a node would refuse it.
const maxSkippedBytes = 10 << 10

// part is a plain put, or an add to or a removal from a set, which may share a request with equal writes of its key.
type part struct {
	// call has the request that the write would make alone, but without a context.
	call    call
	options partOptions
}

// partOptions are equal in all writes of a group.
type partOptions struct {
	operation Operation
	// removes keeps removals apart from adds, which would win over them in one request.
	removes     bool
	consistency Consistency
	mode        Mode
	w           int
	ttl         time.Duration
}

func (b Bucket[T]) newPart(key string, request writeRequest) *part {
	o := b.options
	change, _ := request.(*kvpb.UpdateSetRequest)
	return &part{
		call:    b.newCall(key, request, retryTerms{}),
		options: partOptions{operationOf(request), len(change.GetRemove()) > 0, o.Consistency, o.Mode, o.W, o.TTL},
	}
}

// items returns nil for a put.
func (p *part) items() [][]byte {
	change, _ := p.call.request.(*kvpb.UpdateSetRequest)
	if p.options.removes {
		return change.GetRemove()
	}
	return change.GetAdd()
}

// sharedOutcome is the end of a write that has had no turn of its own. A change of a set has no response.
type sharedOutcome struct {
	response writeResponse
	err      *Error
	attempts int
}

// group is one request for consecutive writes that wait in a lane, so that a hot key needs few round trips.
// Of puts, it sends only the last. That is a valid order, because they all overlap in time. Of adds or
// removals, it sends all items. It holds the lane, and has a goroutine of its own, so no caller can cancel it
// for the others.
type group struct {
	client *Client
	key    bucketKey
	call   call
	// ctx has the latest deadline of the members.
	ctx    context.Context
	cancel context.CancelFunc
	// last is the put whose value is sent. It is nil in a group that changes a set.
	last *waiter
	// before is the context of the client's write before the group.
	before []byte
	// members lists the writes that still wait. The lock of the lanes guards it.
	members []*waiter
}

// formGroup takes the first waiters out of the lane, or returns nil if the first must go alone. The caller
// holds the lock of the lanes.
func (c *Client) formGroup(key bucketKey, waiters *list.List) *group {
	first := waiters.Front().Value.(*waiter).part
	if first == nil || waiters.Len() < 2 {
		return nil
	}
	var before []byte
	if first.options.operation == OperationPut {
		// Each linearizable put needs a version of its own, and a skipped put needs a context to return.
		kind := c.ring.Load().typeOf(key.bucket)
		if before = c.contexts.get(key); len(before) == 0 || kind != typeSiblings && kind != typeLatest {
			return nil
		}
	}
	members := combinable(waiters)
	if len(members) < 2 {
		return nil
	}
	last := members[len(members)-1]
	g := &group{client: c, key: key, call: last.part.call, before: before, members: members}
	if put, ok := g.call.request.(*kvpb.PutRequest); ok {
		put.Context, put.Options.Carried = before, true
		g.last = last
	} else {
		g.call.request = joinedChanges(members)
	}
	g.call.departure = new(departure)
	var deadline time.Time
	for _, w := range members {
		waiters.Remove(w.place)
		w.place, w.group = nil, g
		if own := c.deadline(w.ctx); own.After(deadline) {
			deadline = own
		}
	}
	g.ctx, g.cancel = context.WithDeadline(c.lifetime, deadline)
	return g
}

// combinable returns the first waiters of a lane, as far as one request could serve them.
func combinable(waiters *list.List) (members []*waiter) {
	items, size := 0, 0
	for place := waiters.Front(); place != nil && len(members) < maxGroupSize; place = place.Next() {
		w := place.Value.(*waiter)
		if w.part == nil || w.ctx.Err() != nil || len(members) > 0 && w.part.options != members[0].part.options {
			break
		}
		for _, item := range w.part.items() {
			items, size = items+1, size+len(item)
		}
		if items > maxGroupItems || size > maxGroupBytes {
			break
		}
		members = append(members, w)
		if put, ok := w.part.call.request.(*kvpb.PutRequest); ok && len(put.GetKey())+len(put.GetValue()) > maxSkippedBytes {
			break
		}
	}
	return members
}

// joinedChanges has a request id of its own, since a node would give a second request with that id the same answer.
func joinedChanges(members []*waiter) *kvpb.UpdateSetRequest {
	joined := proto.CloneOf(members[0].part.call.request.(*kvpb.UpdateSetRequest))
	joined.Options.RequestId = []byte(rand.Text())
	for _, w := range members[1:] {
		if w.part.options.removes {
			joined.Remove = append(joined.Remove, w.part.items()...)
		} else {
			joined.Add = append(joined.Add, w.part.items()...)
		}
	}
	return joined
}

func (g *group) run() {
	defer g.cancel()
	c := g.client
	response, err := g.call.do(g.ctx)
	put, _ := response.(*kvpb.PutResponse)
	if put != nil {
		c.rememberContext(g.key, put)
	}
	failure, _ := errors.AsType[*Error](err)

	c.lanes.mu.Lock()
	defer c.lanes.mu.Unlock()
	for _, w := range slices.Backward(g.members) {
		w.group = nil
		if failure == nil {
			w.done <- &sharedOutcome{response: g.responseFor(w, put), attempts: g.call.attempts}
			continue
		}
		switch g.sequelFor(w, failure) {
		case fails:
			w.done <- &sharedOutcome{err: g.errorFor(w, failure), attempts: g.call.attempts}
			continue
		case goesAlone:
			w.part = nil
		case goesOn:
		}
		w.place = c.lanes.waiters(g.key).PushFront(w)
	}
	c.passLane(g.key)
}

// responseFor gives a skipped put the context from before the group. That of the last put would cover a
// value that this caller has not seen.
func (g *group) responseFor(w *waiter, put *kvpb.PutResponse) writeResponse {
	switch {
	case put == nil:
		return nil
	case w == g.last:
		return put
	}
	return &kvpb.PutResponse{Context: g.before, Report: put.GetReport()}
}

// sequel is what becomes of a write after the request of its group has failed.
type sequel int

const (
	fails sequel = iota
	// goesOn returns the write to the head of its lane, where it may join another group.
	goesOn
	// goesAlone returns it there for a request of its own.
	goesAlone
)

func (g *group) sequelFor(w *waiter, failure *Error) sequel {
	switch {
	case failure.OutcomeUnknown || g.client.interruption(w.ctx) != nil:
		return fails
	case g.call.departure.isRecalled():
		return goesOn
	case g.last == nil && failure.Retryable:
		// The request has had its retries, and more requests would only add to the load.
		return fails
	case g.last == nil, failure.hasReason(ReasonContextInvalid):
		// Any of the items may be at fault. A put of its own knows how to go on without the context.
		return goesAlone
	case w == g.last:
		return fails
	}
	return goesOn
}

func (g *group) errorFor(w *waiter, failure *Error) *Error {
	own := *failure
	if failure.hasReason(ReasonInterrupted) && g.client.interruption(w.ctx) != nil {
		own = *g.client.interrupted(w, g.key)
		own.OutcomeUnknown = failure.OutcomeUnknown
	}
	if cause := w.ctx.Err(); cause != nil || !errors.Is(own.cause, context.DeadlineExceeded) {
		own.cause = cause
	}
	return &own
}

// quit lets an interrupted write leave, while the request goes on for the others. The only one that is left
// ends the request instead, and gets nil: it is about to learn the outcome. The caller holds the lock of the lanes.
func (g *group) quit(w *waiter) *sharedOutcome {
	if len(g.members) == 1 {
		// At its own deadline, the request ends with the last answer of a node, which tells the caller more.
		endsAnyway := errors.Is(w.ctx.Err(), context.DeadlineExceeded) && !g.client.deadline(w.ctx).Before(g.client.deadline(g.ctx))
		if !endsAnyway {
			g.cancel()
		}
		return nil
	}
	g.members = slices.DeleteFunc(g.members, func(member *waiter) bool { return member == w })
	err := g.client.interrupted(w, g.key)
	// The value of a skipped put never leaves the client.
	carried := g.last == nil || g.last == w
	if carried && g.call.departure.recall() {
		// The others go on in a request without this write.
		g.cancel()
	} else {
		err.OutcomeUnknown = carried
	}
	return &sharedOutcome{err: err}
}
