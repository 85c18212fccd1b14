package quorate

import (
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"
)

// bootID identifies one start of a node. A node forgets its request ids when it restarts.
type bootID uint64

// The sender and the caller race for a queued attempt. If the caller wins, nothing has been written.
const (
	attemptQueued int32 = iota
	attemptClaimed
	attemptWithdrawn
	// attemptAbandoned was sent, but its call waits no longer.
	attemptAbandoned
)

// attempt is one request to one node.
type attempt struct {
	node     *node
	request  proto.Message
	deadline time.Time
	// At halfTime, its call has used half of its timeout.
	halfTime time.Time
	// size is that of the request in bytes.
	size int
	// bypassesLimit is true if the attempt neither waits for the limit of its stream nor counts towards it.
	bypassesLimit bool
	// number is how that limit knows the attempt. It is 0 unless the attempt counts.
	number uint64
	// pinnedTo, if set, is the only start of the node that may get the request.
	pinnedTo *bootID
	// needsProof is true if the call could not leave a node that hangs. It is held until the node has just answered.
	needsProof bool
	// departure is nil unless several writes share the request.
	departure *departure
	// The node's lock guards the attempt's place in the queue, holdNumber and outlived.
	list           *attemptList
	earlier, later *attempt
	holdNumber     uint64
	// began is the start of its call.
	began time.Time
	// doubtSince is that of its call when the attempt was launched.
	doubtSince time.Time
	// outlived is true once the attempt has stayed in the queue beyond a connection.
	outlived bool
	// windows is nil unless the attempt may write a latest value or a set.
	windows *attemptWindows
	// until is the end of its window, if it was sent with one.
	until int64
	// extraMillis has lengthened or delayed its window. A repetition could not be applied any sooner, so it waits as well.
	extraMillis atomic.Int64
	// overdueAt is the time of [Client.now] by which a healthy node answers. It is set when a get, a query or a
	// write with a window is sent, and is 0 otherwise.
	overdueAt atomic.Int64

	state atomic.Int32
	// stream is the pulse of the stream that has taken or holds the attempt. It is nil until then.
	stream atomic.Pointer[pulse]
	// sentAt is the time of [Client.now] at which that stream has taken it.
	sentAt atomic.Int64
	// waitsFrom is the time from which a sent attempt counts as a waiting call. The lock of its pipeline guards it.
	waitsFrom time.Duration
	// cancelCall is nil unless the attempt has a unary call that waits for a change.
	cancelCall atomic.Pointer[context.CancelFunc]
	// done gets one value when outcome is set.
	done    chan struct{}
	outcome outcome
}

// outcome is the end of an attempt. It has either a response or an error.
type outcome struct {
	node     *node
	response proto.Message
	err      *Error
	// sent is true if the request may have reached the node.
	sent bool
	// sentAt is the time at which it left the client, if it did.
	sentAt time.Time
	// boot is the start of the node that got the request. It is zero for an abandoned attempt.
	boot bootID
	// missedWindow is true if the attempt has only needed a later time, so that the next one is free.
	missedWindow bool
}

func (o outcome) failure() failedAttempt {
	return failedAttempt{reason: o.err.Reason, sent: o.sent, retryAfter: o.err.retryAfter, redirect: o.missedWindow}
}

func newAttempt(n *node, request proto.Message, deadline time.Time, pinnedTo *bootID) *attempt {
	a := n.client.spareAttempts.Get().(*attempt)
	a.node, a.request, a.deadline, a.pinnedTo = n, request, deadline, pinnedTo
	return a
}

// ended returns nil for no attempt, so that a select passes over it.
func (a *attempt) ended() <-chan struct{} {
	if a == nil {
		return nil
	}
	return a.done
}

// isUnsent is false for no attempt.
func (a *attempt) isUnsent() bool {
	return a != nil && a.state.Load() == attemptQueued
}

// isStranded reports whether the attempt is on a stream that ails, and that its node no longer uses.
func (a *attempt) isStranded(now time.Duration) bool {
	stream := a.stream.Load()
	return stream != nil && stream != a.node.pulse.Load() && stream.ails(now)
}

// becomeOverdueAsRead is for an attempt that has just been sent. It leaves a second one half of a short timeout.
func (a *attempt) becomeOverdueAsRead(onTheLine time.Duration) {
	a.overdueAt.Store(a.sentAt.Load() + int64(min(patience, a.deadline.Sub(a.sentTime())/2)+onTheLine))
}

// becomeOverdueAsTransaction adds the time for the keys, also to a short timeout.
func (a *attempt) becomeOverdueAsTransaction(onTheLine time.Duration) {
	a.becomeOverdueAsRead(onTheLine + time.Duration(keyCount(a.request))*patiencePerKey)
}

// isOverdue reports whether the attempt has taken too long at a node that answers pings at once. The event loop
// of its key may hang, or a replica, and another coordinator may get around that.
func (a *attempt) isOverdue(now time.Duration) bool {
	overdueAt := time.Duration(a.overdueAt.Load())
	return overdueAt != 0 && now >= overdueAt && a.stream.Load().isPrompt(time.Duration(a.sentAt.Load()), overdueAt, now)
}

// sentTime is only for an attempt that was sent.
func (a *attempt) sentTime() time.Time {
	return a.node.client.created.Add(time.Duration(a.sentAt.Load()))
}

func (a *attempt) unanswered() *Error {
	return newError(ReasonDeadline, "%s has not answered in time", a.node.address)
}

func (a *attempt) isAbandoned() bool {
	return a.state.Load() == attemptAbandoned
}

func (a *attempt) isWithdrawn() bool {
	return a.state.Load() == attemptWithdrawn
}

// recycle is only for an attempt whose response the caller has received. A queue or a pipeline may
// still hold any other.
func (a *attempt) recycle() {
	spare := &a.node.client.spareAttempts
	*a = attempt{done: a.done}
	spare.Put(a)
}

// claim reserves the attempt for sending. It returns false if the caller has withdrawn it.
func (a *attempt) claim(stream *pulse) bool {
	a.stream.Store(stream)
	a.sentAt.Store(int64(a.node.client.now()))
	return a.isUnsent() && a.departure.begin() && a.state.CompareAndSwap(attemptQueued, attemptClaimed)
}

// withdraw keeps the attempt from being sent. It returns false if the sender has claimed it.
func (a *attempt) withdraw() bool {
	if a.state.CompareAndSwap(attemptQueued, attemptWithdrawn) {
		a.node.dequeue(a)
	}
	return a.isWithdrawn()
}

// abandon returns the outcome for a caller that waits no longer. An answer that has just come still counts.
func (a *attempt) abandon(err *Error) outcome {
	select {
	case <-a.done:
		return a.outcome
	default:
	}
	if a.withdraw() {
		return outcome{node: a.node, err: err}
	}
	a.state.Store(attemptAbandoned)
	if cancel := a.cancelCall.Load(); cancel != nil {
		(*cancel)()
	}
	return outcome{node: a.node, err: err, sent: true, sentAt: a.sentTime()}
}

// finish ends an attempt that was sent.
func (a *attempt) finish(boot bootID, response proto.Message, err *Error) {
	if err != nil && err.hasReason(ReasonOverloaded) {
		a.node.overloadedUntil.Store(int64(a.node.client.now() + overloadMemory))
	}
	a.outcome = outcome{node: a.node, response: response, err: err, sent: true, sentAt: a.sentTime(), boot: boot}
	if a.until != 0 && !a.isAbandoned() {
		a.outcome = a.windows.judge(a.until, a.outcome)
	}
	a.done <- struct{}{}
}

// reject ends an attempt that was not sent.
func (a *attempt) reject(err *Error) {
	a.outcome = outcome{node: a.node, err: err}
	a.done <- struct{}{}
}
