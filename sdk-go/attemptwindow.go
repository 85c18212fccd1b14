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

	// A window allows for a line of 8 Mbit/s, up to maxTransferMillis.
	bytesPerMilli     = 1000
	maxTransferMillis = 4000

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
	// The last window was opened at openedAt, which was openedMillis at its node.
	openedAt     time.Time
	openedMillis int64
	misses       int
	succeeded    bool
	// givenUp is the end of the last window whose attempt the call has left for another one.
	givenUp int64
}

// transferMillis returns how long a message may take on the line. A large one shares the line with the messages
// to the other nodes, until all clientBytes are sent.
func transferMillis(messageBytes, clientBytes, nodes int64) int64 {
	var sharedBytes int64
	if messageBytes > minLimitBytes {
		sharedBytes = min(clientBytes, messageBytes*nodes)
	}
	return min(max(messageBytes, sharedBytes)/bytesPerMilli, maxTransferMillis)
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
// the time nodeMillis now, and the attempt may take delayMillis until a healthy node begins it. The copy is nil
// if an attempt has succeeded, since no other one may be sent then.
func (w *attemptWindows) open(write proto.Message, nodeMillis, delayMillis int64) (proto.Message, int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.succeeded {
		return nil, 0
	}
	w.after, w.openedAt, w.openedMillis = w.until, time.Now(), nodeMillis
	w.until = max(nodeMillis+delayMillis, w.after, w.needed) + w.length
	within := proto.Clone(write).(writeRequest)
	within.GetOptions().Window = &kvpb.AttemptWindow{AfterMillis: w.after, UntilMillis: w.until}
	return within, w.until
}

// extraMillis returns how long the last attempt may be on its way, or wait at its node for its window, which
// is no sign of trouble.
func (w *attemptWindows) extraMillis(delayMillis int64) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return max(delayMillis, min(w.after-w.openedMillis, longestWaitMillis)) + w.length - firstWindowMillis
}

// excess returns by how much the next window would begin later than a node waits for it. It is 0 for nil, and
// for a window above a time from a wrong clock, which is not worth the wait.
func (w *attemptWindows) excess() time.Duration {
	if !w.inUse() {
		return 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	millis := w.until - w.openedMillis - time.Since(w.openedAt).Milliseconds() - longestWaitMillis
	if millis < 0 || millis > maxTransferMillis+longestWindowMillis {
		return 0
	}
	return time.Duration(millis) * time.Millisecond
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

// nodeMillis returns the time that the node would give a write now, as far as its last message tells.
func (p *pipeline) nodeMillis() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.timeMillis + max(p.leadMillis, time.Since(p.toldAt).Milliseconds())
}
