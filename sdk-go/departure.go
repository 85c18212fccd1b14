package quorate

import "sync/atomic"

// departure decides the race between the first sender of a shared request, and a caller that wants its write
// out of that request. It has the states of an attempt.
type departure struct {
	state atomic.Int32
}

// begin reports whether the request may be sent. It is true for nil.
func (d *departure) begin() bool {
	return d == nil || d.state.CompareAndSwap(attemptQueued, attemptClaimed) || !d.isRecalled()
}

// recall keeps the request from being sent. It returns false if that is too late.
func (d *departure) recall() bool {
	d.state.CompareAndSwap(attemptQueued, attemptWithdrawn)
	return d.isRecalled()
}

func (d *departure) isRecalled() bool {
	return d.state.Load() == attemptWithdrawn
}
