package quorate

import (
	"strconv"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

const (
	firstWindowMillis   = 500
	longestWindowMillis = 8000

	// A node may need a millisecond for each unanswered operation of a stream, up to this time.
	longestBacklogMillis = 4000

	// A node waits at most this long for a window to begin.
	longestWaitMillis = 1000

	// freeMisses limits the attempts that are repeated at once and without budget because they have missed
	// their windows.
	freeMisses = 6
)

// attemptWindows gives each attempt to write a latest value or a set a later window of time than all attempts
// that may still be applied. If only the success of the last such attempt counts, no slow one can undo the
// caller's next write. The times are milliseconds of the cluster's time.
type attemptWindows struct {
	// The call shares this with the senders and receivers of its attempts.
	mu                           sync.Mutex
	after, until, needed, length int64
	openedAt                     time.Time
	misses                       int
	succeeded                    bool
	// givenUp is the end of the last window whose attempt the call has left for another one.
	givenUp int64
}

// newWindows returns nil unless the call may write a latest value or a set. That is so in a bucket that
// the ring lacks, and nodes ignore the window if its type is another one.
func (c *call) newWindows() *attemptWindows {
	switch c.request.(type) {
	case *kvpb.PutRequest, *kvpb.DeleteRequest, *kvpb.UpdateSetRequest:
		if kind := c.client.ring.Load().typeOf(c.bucket); kind == "" || kind == typeLatest || kind == typeSet {
			return &attemptWindows{length: firstWindowMillis}
		}
	}
	return nil
}

// open returns a copy of the write with the next window, and the end of that. The node would give a write
// the time nodeMillis. The copy is nil if an attempt has succeeded, since no other one may be sent then.
func (w *attemptWindows) open(write proto.Message, nodeMillis int64) (proto.Message, int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.succeeded {
		return nil, 0
	}
	w.after, w.openedAt = w.until, time.Now()
	w.until = max(nodeMillis, w.after, w.needed) + w.length
	within := proto.Clone(write).(writeRequest)
	within.GetOptions().Window = &kvpb.AttemptWindow{AfterMillis: w.after, UntilMillis: w.until}
	return within, w.until
}

// extraMillis returns how long the last attempt may wait at its node for its turn or its window, which is
// no sign of trouble.
func (w *attemptWindows) extraMillis(nodeMillis, backlogMillis int64) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return max(backlogMillis, min(w.after-nodeMillis, longestWaitMillis)) + w.length - firstWindowMillis
}

// inUse reports whether an attempt was sent with a window. It is false for nil.
func (w *attemptWindows) inUse() bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.openedAt.IsZero()
}

// giveUpLast keeps a success of the last attempt from counting. It returns false if that has just come.
func (w *attemptWindows) giveUpLast() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.givenUp = w.until
	return !w.succeeded
}

// judge returns what the outcome of the attempt with that window counts as.
func (w *attemptWindows) judge(until int64, result outcome) outcome {
	w.mu.Lock()
	defer w.mu.Unlock()
	last := until == w.until
	switch {
	case result.err != nil:
		if last && nothingWritten(result.err.Reason) {
			w.until = w.after
		}
		if needed, err := strconv.ParseInt(result.err.Details["needed_millis"], 10, 64); err == nil {
			w.needed = max(w.needed, needed)
			w.length = min(longestWindowMillis, 2*max(w.length, time.Since(w.openedAt).Milliseconds()))
			w.misses++
			result.missedWindow = w.misses <= freeMisses
		}
	case last && until != w.givenUp:
		w.succeeded = true
	default:
		result.response = nil
		result.err = newError(ReasonDeadline, "%s has answered only after the write was repeated", result.node.address)
	}
	return result
}

// nodeMillis returns the time that the node would give a write now, as far as its last message tells, and
// how long its unanswered operations may take. The time is 0 for nodes up to release 1.1.0.
func (p *pipeline) nodeMillis() (now, backlog int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.timeMillis == 0 {
		return 0, 0
	}
	now = p.timeMillis + max(p.leadMillis, time.Since(p.toldAt).Milliseconds())
	return now, min(int64(len(p.unanswered)), longestBacklogMillis)
}
