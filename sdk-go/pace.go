package quorate

import (
	"sync/atomic"
	"time"
)

const (
	// rampTime is how long a restarted node takes to get all its calls back.
	rampTime = 30 * time.Second
	// A node is slow if it takes twice as long as another, plus slowMargin.
	slowMargin = 2 * time.Millisecond
	// timingInterval is the shortest time between two timed reads of a node.
	timingInterval = 10 * time.Millisecond
	// A slow node gets one read in recheckInterval, which shows whether it has recovered.
	recheckInterval = 250 * time.Millisecond
)

var programStart = time.Now()

// pace says how fast a node answers reads, and how long ago it restarted. Times count from
// programStart. Goroutines may overwrite each other's measurements, which does no harm.
type pace struct {
	boot    atomic.Uint64
	rampEnd atomic.Int64
	timedAt atomic.Int64
	// latency is zero until the first measurement.
	latency atomic.Int64
}

func (p *pace) greeted(boot bootID, now time.Duration) {
	if former := bootID(p.boot.Swap(uint64(boot))); former != 0 && former != boot {
		p.beginRamp(now)
	}
}

func (p *pace) beginRamp(now time.Duration) {
	p.rampEnd.Store(int64(now + rampTime))
}

// startTiming reports whether the read that begins now is to be measured.
func (p *pace) startTiming(now time.Duration) bool {
	last := p.timedAt.Load()
	return now-time.Duration(last) >= timingInterval && p.timedAt.CompareAndSwap(last, int64(now))
}

// measured lets the latency rise slowly and fall at once, so that one fast answer clears a node.
func (p *pace) measured(took time.Duration) {
	before := p.latency.Load()
	p.latency.Store(min(int64(took), before+(int64(took)-before)/4))
}

// share grows from 0 to 1 during the ramp.
func (p *pace) share(now time.Duration) float64 {
	passed := 1 - float64(max(0, time.Duration(p.rampEnd.Load())-now))/float64(rampTime)
	return passed * passed
}

func (p *pace) mayBeSlow(now time.Duration) bool {
	return p.latency.Load() > int64(slowMargin) && now-time.Duration(p.timedAt.Load()) < recheckInterval
}

// yieldsTo reports whether a call should go to a later owner instead. The draw is from 0 to 1, and a
// node on its ramp gets the calls with a low one. Latency never moves a write, so that the writes of a
// key keep meeting at one node of a busy cluster.
func (p *pace) yieldsTo(other *pace, read bool, draw float64, now time.Duration) bool {
	// Shares are relative, because in a rolling restart all owners may be on their ramps.
	if own, others := p.share(now), other.share(now); draw*max(own, others) > min(own, others) {
		return own < others
	}
	faster := other.latency.Load()
	return read && faster > 0 && p.mayBeSlow(now) && p.latency.Load() > 2*faster+int64(slowMargin)
}

// keyDraw is the draw for the writes of a key. It is the same in all clients.
func keyDraw(key string) float64 {
	const multiplier, modulus = 40493, 65521
	var sum int64
	for i := range len(key) {
		sum = (sum + int64(key[i])) * multiplier % modulus
	}
	return float64(sum) / modulus
}
