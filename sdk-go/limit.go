package quorate

import (
	"math"
	"time"
)

const (
	// A stream may always leave this many calls, and this many bytes of requests, unanswered.
	minLimitCalls = 64
	minLimitBytes = 64 << 10

	// queueTime is the length of the queue that a stream keeps on a full line or at a busy node.
	queueTime = 250 * time.Millisecond
)

// sendLimit keeps the backlog in the client, where it costs nothing and can still move. A stream may leave as
// many calls, and as many bytes of requests, unanswered as have succeeded in the last queueTime plus a round
// trip, which is Little's law. It reads no clock, and numbers the calls from 1 in the order of their sending.
// A transaction counts as one call for each of its keys, since it costs the node as much.
type sendLimit struct {
	calls, bytes int
	// These sums decay only while calls count, so an idle client keeps its limit.
	succeededCalls, succeededBytes float64
	decayedAt                      time.Duration
	lastNumber                     uint64
	// The calls up to releasedNumber do not count.
	releasedNumber uint64
	// These fields describe the calls that count, and were sent before the last ping.
	pingedNumber             uint64
	pingedCalls, pingedBytes int
}

// advance is due before each batch and each message with answers.
func (l *sendLimit) advance(now, roundTrip time.Duration) {
	if l.calls > 0 {
		kept := math.Exp(float64(l.decayedAt-now) / float64(queueTime+roundTrip))
		l.succeededCalls *= kept
		l.succeededBytes *= kept
	}
	l.decayedAt = now
}

// fits lets a request that is larger than the limit leave alone. Its keys do not matter yet, or lighter calls
// would starve a transaction.
func (l *sendLimit) fits(size int) bool {
	total := l.bytes + size
	return l.calls == 0 ||
		(l.calls < minLimitCalls || float64(l.calls) < l.succeededCalls) && (total <= minLimitBytes || float64(total) <= l.succeededBytes)
}

// sent returns the number of the call.
func (l *sendLimit) sent(keys, size int) uint64 {
	l.calls += keys
	l.bytes += size
	l.lastNumber++
	return l.lastNumber
}

// answered is also due for an attempt that its call has given up.
func (l *sendLimit) answered(number uint64, keys, size int, succeeded bool) {
	if succeeded {
		l.succeededCalls += float64(keys)
		l.succeededBytes += float64(size)
	}
	if number <= l.releasedNumber {
		return
	}
	l.calls -= keys
	l.bytes -= size
	if number <= l.pingedNumber {
		l.pingedCalls -= keys
		l.pingedBytes -= size
	}
}

func (l *sendLimit) pinged() {
	l.pingedNumber, l.pingedCalls, l.pingedBytes = l.lastNumber, l.calls, l.bytes
}

// release is for a pong that reports no backlog. The calls before its ping then wait for something else, such
// as a locked key, and must not hold up others.
func (l *sendLimit) release() {
	l.calls -= l.pingedCalls
	l.bytes -= l.pingedBytes
	l.releasedNumber = l.pingedNumber
	l.pingedCalls, l.pingedBytes = 0, 0
}
