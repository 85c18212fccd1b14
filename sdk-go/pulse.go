package quorate

import (
	"math"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// pingAfter is how long a node may be quiet while a call waits, before it gets a ping.
	pingAfter = 10 * time.Millisecond
	// pingInterval is the shortest time between two pings on a stream, unless they make room in a full one.
	pingInterval = 100 * time.Millisecond
	// silenceLimit is how long beyond the round trip a node may be quiet while it owes an answer, before it
	// counts as silent.
	silenceLimit = 500 * time.Millisecond
	// doubtLimit is how long a ping may be followed by nothing, before the stream is in doubt. Twice this time
	// is less than silenceLimit, so a call knows how the other owners are when its own node becomes silent.
	doubtLimit = 200 * time.Millisecond
	// proofLifetime is how long an answer shows that the stream works.
	proofLifetime = time.Second
	// A greeting or pong that has taken longer than slowestProof proves nothing, unless a held write has waited for it.
	slowestProof = 3 * time.Second
	// minDownloadBytes is the size from which an answer keeps the client's other connections waiting on a slow line.
	minDownloadBytes = 8 << 10

	never = time.Duration(math.MaxInt64)
)

// pulse says how promptly the node behind one stream answers, and which share of its keys it asks for.
// An operation may be slow for many reasons, but a node answers a ping at once, so only pings measure
// the lag. Times are those of [Client.now]. It is safe for concurrent use.
type pulse struct {
	// pingDue gets a value when the stream is to carry a ping.
	pingDue chan struct{}
	// ponged gets a value at each pong.
	ponged   chan struct{}
	openedAt time.Duration

	// These fields let a call choose a healthy node without the lock.
	greeted atomic.Bool
	share   atomic.Int32
	// lagsFrom is the time from which the lag exceeds lagFloor, unless the node answers before.
	lagsFrom atomic.Int64

	mu sync.Mutex
	// takesPings is true from the greeting until the stream takes no more messages.
	takesPings bool
	pingOpen   bool
	pingedAt   time.Duration
	// lowest is the time of the fastest ping, which is due to the distance. Until the first pong, the time
	// of the greeting stands in for it.
	lowest   time.Duration
	measured bool
	// lastLag is the time of the last answered ping, less the lowest.
	lastLag time.Duration
	// lastPingedAt is the time at which that ping has left.
	lastPingedAt time.Duration
	pongedAt     time.Duration
	// backlog is what the last pong has said.
	backlog bool
	// heardAt is the time of the last message, or part of one.
	heardAt           time.Duration
	bytesSinceMessage int
	// quietSince is the time since which the node owes an answer or a pong and has sent nothing, or else never.
	quietSince time.Duration
	// provenAt is the time of the last timely greeting or pong, or outcome of a waiting call. Other messages
	// may have lain in the socket while this process was frozen.
	provenAt moment
}

// newPulse returns the pulse of a stream that is being opened, and so is owed a greeting.
func newPulse(now time.Duration) *pulse {
	p := &pulse{pingDue: make(chan struct{}, 1), ponged: make(chan struct{}, 1), openedAt: now, quietSince: now}
	p.share.Store(fullShare)
	p.publish()
	return p
}

// greet records the greeting. The first ping shows what is normal for this connection.
func (p *pulse) greet(now time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.takesPings, p.lowest = true, min(now-p.openedAt, silenceLimit)
	p.sendPing(now)
	p.greeted.Store(true)
}

// stopPings is for a stream that takes no more messages. From then on, only a long silence adds to its lag.
func (p *pulse) stopPings() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.takesPings, p.pingOpen = false, false
	p.publish()
}

// expect records that a node that has owed nothing got a request.
func (p *pulse) expect(now time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.pingOpen {
		p.quietSince = now
	}
	p.publish()
}

// forgive records that the client expects no answer any more.
func (p *pulse) forgive() {
	p.expect(never)
}

// hear records a message. Only a pong ends a ping, because other messages may have left the node earlier.
func (p *pulse) hear(pong, owesMore bool, now time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.heardAt, p.quietSince, p.bytesSinceMessage = now, never, 0
	if owesMore || p.pingOpen && !pong {
		p.quietSince = now
	}
	if pong && p.pingOpen {
		took := max(0, now-p.pingedAt)
		if !p.measured || took < p.lowest {
			p.lowest, p.measured = took, true
		}
		p.pingOpen, p.lastLag, p.lastPingedAt = false, took-p.lowest, p.pingedAt
		p.pongedAt = now
		signal(p.ponged)
	}
	p.publish()
}

// hearBytes records a part of a message, which ends a silence but no ping. It returns the size of the parts so far.
func (p *pulse) hearBytes(count int, now time.Duration) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.heardAt, p.quietSince = now, max(p.quietSince, now)
	p.bytesSinceMessage += count
	p.publish()
	return p.bytesSinceMessage
}

func (p *pulse) noteBacklog(backlog bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.backlog = backlog
}

func (p *pulse) roundTrip() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lowest
}

// pingForRoom is for a full stream. While pongs make room, each is followed by the next ping at once.
func (p *pulse) pingForRoom(now time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.takesPings && !p.pingOpen && !p.backlog {
		p.sendPing(now)
	}
	p.pingIfAllowed(now)
}

// isPrompt reports whether a recent pong shows that neither the line nor a queue holds up an overdue call.
// Otherwise it sends the ping that finds that out.
func (p *pulse) isPrompt(sentAt, overdueAt, now time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.takesPings {
		return p.heardAt > sentAt
	}
	prompt := overdueAt-p.lastPingedAt <= pingInterval && !p.backlog && !p.lags(now)
	if !prompt {
		p.pingIfAllowed(now)
	}
	return prompt
}

// knowsLag reports whether a recent pong tells how the line is now, or no ping can tell. Otherwise a ping is
// open afterwards.
func (p *pulse) knowsLag(now time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.takesPings || p.measured && now-p.pongedAt <= pingInterval {
		return true
	}
	p.pingIfAllowed(now)
	return false
}

// prove records a greeting, a pong or an outcome.
func (p *pulse) prove(now moment) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.provenAt = now
}

func (p *pulse) proofAge(now moment) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return now.since(p.provenAt)
}

// demandProof reports whether the node has answered within that time, or its stream takes no pings. Otherwise a ping
// is open afterwards.
func (p *pulse) demandProof(within time.Duration, now moment) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.takesPings || now.since(p.provenAt) <= within {
		return true
	}
	if !p.pingOpen {
		p.sendPing(now.monotonic)
	}
	return false
}

// watch pings the node if that is due while a call waits. It returns the delay until the next look.
func (p *pulse) watch(now time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	quiet := p.quietFor(now)
	if quiet >= pingAfter || p.lastLag > lagFloor {
		p.pingIfAllowed(now)
	}
	delay := pingAfter
	if quiet < pingAfter {
		delay -= quiet
	}
	if untilLag := time.Duration(p.lagsFrom.Load()) - now; untilLag > 0 {
		delay = min(delay, untilLag)
	}
	return delay
}

// lag also pings a node that lags. Such a node gets no calls, so nothing else would show its recovery.
func (p *pulse) lag(now time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.pingOpen:
		return max(p.lastLag, now-p.pingedAt-p.lowest)
	case !p.takesPings && p.quietFor(now) >= silenceLimit:
		return p.quietFor(now)
	case p.lastLag > lagFloor:
		p.pingIfAllowed(now)
	}
	return p.lastLag
}

// lags reports whether the lag exceeds lagFloor. Whether that is late depends on the other owners.
func (p *pulse) lags(now time.Duration) bool {
	return now >= time.Duration(p.lagsFrom.Load())
}

// ails reports whether an unsent call that waits for this node might do better at another.
func (p *pulse) ails(now time.Duration) bool {
	return p.lags(now) || p.share.Load() == 0
}

// isStalled reports whether a sent call may need another attempt. Lag alone is no reason, since it may be the
// client's own queue on a slow line.
func (p *pulse) isStalled(now time.Duration) bool {
	owedFor, open := p.pongOwedFor(now)
	return open && owedFor > p.roundTrip()+lagFloor || p.share.Load() == 0 || p.isSilent(now)
}

func (p *pulse) isSilent(now time.Duration) bool {
	if !p.lags(now) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pingOpen {
		return p.quietFor(now) >= p.lowest+silenceLimit
	}
	return !p.takesPings && p.quietFor(now) >= silenceLimit
}

// pongOwedFor returns the time for which an open ping has been followed by nothing, and false if none is open.
func (p *pulse) pongOwedFor(now time.Duration) (time.Duration, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return min(now-p.pingedAt, p.quietFor(now)), p.pingOpen
}

// isInDoubt reports whether the stream is silent, or is likely to become so.
func (p *pulse) isInDoubt(now time.Duration) bool {
	if !p.lags(now) {
		return false
	}
	owedFor, open := p.pongOwedFor(now)
	return open && owedFor >= doubtLimit || p.isSilent(now)
}

// untilVerdict returns the delay until the open ping puts the stream in doubt or makes it silent, or else never.
func (p *pulse) untilVerdict(now time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pingOpen {
		for _, at := range []time.Duration{max(p.pingedAt, p.quietSince) + doubtLimit, p.quietSince + p.lowest + silenceLimit} {
			if at > now {
				return at - now
			}
		}
	}
	return never
}

func (p *pulse) quietFor(now time.Duration) time.Duration {
	return max(0, now-p.quietSince)
}

func (p *pulse) pingIfAllowed(now time.Duration) {
	if p.takesPings && !p.pingOpen && now-p.pingedAt >= pingInterval {
		p.sendPing(now)
	}
}

// sendPing starts the ping's time at once, so a stream that is too full to take the ping lags too.
func (p *pulse) sendPing(now time.Duration) {
	p.pingOpen, p.pingedAt, p.quietSince = true, now, min(p.quietSince, now)
	signal(p.pingDue)
	p.publish()
}

// signal leaves a value in the channel, unless one is there.
func signal(wakeUp chan<- struct{}) {
	select {
	case wakeUp <- struct{}{}:
	default:
	}
}

func (p *pulse) publish() {
	from := never
	switch {
	case p.lastLag > lagFloor:
		from = 0
	case p.pingOpen:
		from = p.pingedAt + p.lowest + lagFloor + time.Nanosecond
	case !p.takesPings && p.quietSince != never:
		from = p.quietSince + silenceLimit
	}
	p.lagsFrom.Store(int64(from))
}
