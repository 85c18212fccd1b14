package quorate

import (
	"sync"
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
)

// attempt is one request to one node.
type attempt struct {
	request  proto.Message
	deadline time.Time
	// pinnedTo, if set, is the only start of the node that may get the request.
	pinnedTo *bootID

	state atomic.Int32
	// done gets one value when outcome is set.
	done    chan struct{}
	outcome outcome
}

// outcome is the end of an attempt. It has either a response or an error.
type outcome struct {
	response proto.Message
	err      *Error
	// sent is true if the request may have reached the node.
	sent bool
	// boot is the start of the node that got the request. It is zero for an abandoned attempt.
	boot bootID
}

var spareAttempts = sync.Pool{New: func() any { return &attempt{done: make(chan struct{}, 1)} }}

func newAttempt(request proto.Message, deadline time.Time, pinnedTo *bootID) *attempt {
	a := spareAttempts.Get().(*attempt)
	a.request, a.deadline, a.pinnedTo = request, deadline, pinnedTo
	return a
}

// recycle is only for an attempt whose response the caller has received. A queue or a pipeline may
// still hold any other.
func (a *attempt) recycle() {
	*a = attempt{done: a.done}
	spareAttempts.Put(a)
}

// claim reserves the attempt for sending. It returns false if the caller has withdrawn it.
func (a *attempt) claim() bool {
	return a.state.CompareAndSwap(attemptQueued, attemptClaimed)
}

// withdraw keeps the attempt from being sent. It returns false if the sender has claimed it.
func (a *attempt) withdraw() bool {
	return a.state.CompareAndSwap(attemptQueued, attemptWithdrawn) || a.state.Load() == attemptWithdrawn
}

// abandon returns the outcome for a caller that waits no longer.
func (a *attempt) abandon(err *Error) outcome {
	return outcome{err: err, sent: !a.withdraw()}
}

// finish ends an attempt that was sent.
func (a *attempt) finish(boot bootID, response proto.Message, err *Error) {
	a.outcome = outcome{response: response, err: err, sent: true, boot: boot}
	a.done <- struct{}{}
}

// reject ends an attempt that was not sent.
func (a *attempt) reject(err *Error) {
	a.outcome = outcome{err: err}
	a.done <- struct{}{}
}
