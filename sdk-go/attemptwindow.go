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

	// freeMisses limits the attempts that are repeated at once and without budget because they have missed
	// their windows.
	freeMisses = 6
)

// attemptWindows gives each attempt to write a latest value a later window of time than all attempts that
// may still be applied. If only the success of the last such attempt counts, no slow one can replace the
// caller's next write. The times are milliseconds of the cluster's time.
type attemptWindows struct {
	// The call shares this with the senders and receivers of its attempts.
	mu                           sync.Mutex
	after, until, needed, length int64
	openedAt                     time.Time
	misses                       int
	succeeded                    bool
}

// newWindows returns nil unless the call may write a latest value. That is so in a bucket that the ring
// lacks, and nodes ignore the window if its type is another one.
func (c *call) newWindows() *attemptWindows {
	switch c.request.(type) {
	case *kvpb.PutRequest, *kvpb.DeleteRequest:
		if kind := c.client.ring.Load().typeOf(c.bucket); kind == "" || kind == typeLatest {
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
	case last:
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
