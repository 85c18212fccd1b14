package quorate

import (
	"fmt"
	"time"
)

// outstanding counts the attempts that the node has not answered. The caller holds the lock.
func (p *pipeline) outstanding() int {
	return len(p.unanswered) + len(p.invoked)
}

// expectAnswer starts the stream's only timer for an attempt that is about to be sent. The caller holds
// the lock, and has not counted the attempt yet.
func (p *pipeline) expectAnswer() {
	if p.outstanding() == 0 {
		p.pulse.expect(p.node.client.now())
	}
	p.startWatchdog()
}

// startWatchdog needs the lock.
func (p *pipeline) startWatchdog() {
	if !p.watched {
		p.watched = true
		p.watchdog.Reset(pingAfter)
	}
}

// watch runs on the timer. It pings a quiet node, wakes the calls that wait for one that ails, and cancels
// a stream that has stalled. The timer stops when all attempts and pings are answered.
func (p *pipeline) watch() {
	client := p.node.client
	limit := client.streamTimeouts.overdue
	p.mu.Lock()
	now, awaited := client.now(), false
	untilAwaited := p.untilAwaited(now)
	pongOwedFor, pingOpen := p.pulse.pongOwedFor(now)
	switch {
	case p.outstanding() == 0 && !pingOpen || isClosed(p.ended):
	case p.outstanding() == 0 && pongOwedFor >= limit:
		p.cancel(fmt.Errorf("the stream has been silent for %v after a ping", limit))
	case p.stalledSince(time.Now().Add(-limit)):
		p.cancel(fmt.Errorf("the stream has been silent for %v after the deadline of a request", limit))
	case untilAwaited == 0:
		awaited = true
		p.watchdog.Reset(p.pulse.watch(now))
	default:
		p.watchdog.Reset(min(limit/4, untilAwaited))
	}
	p.watched = awaited
	p.mu.Unlock()

	if awaited && p.pulse.ails(now) {
		p.node.raiseAlarm()
		if p.node.pulse.Load() == p.pulse {
			p.node.seekOtherBackend(now)
		}
	}
}

// untilAwaited returns the delay until an outstanding attempt counts as a waiting call, or else never.
// A call that waits for the limit counts too, since all attempts before it may be abandoned.
func (p *pipeline) untilAwaited(now time.Duration) time.Duration {
	if p.full.Load() {
		return 0
	}
	delay := never
	for _, attempts := range []map[uint64]*attempt{p.unanswered, p.invoked} {
		for _, a := range attempts {
			if a.isAbandoned() {
				continue
			}
			from := a.waitsFrom
			if wait := waitOf(a.request); wait > 0 {
				// Each message restarts the patience while the node may wait, so it gets one ping in that time.
				from += min(wait, max(0, p.lastMessage.Sub(a.sentTime())))
			}
			if from <= now {
				return 0
			}
			delay = min(delay, from-now)
		}
	}
	return delay
}

// stalledSince reports whether an answer was already due at that time, and no message has come since.
func (p *pipeline) stalledSince(since time.Time) bool {
	if p.lastMessage.After(since) {
		return false
	}
	for _, a := range p.unanswered {
		if a.deadline.Before(since) {
			return true
		}
	}
	return false
}
