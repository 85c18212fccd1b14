package quorate

import "time"

const (
	// maxFailures is the number of failed attempts that ends a call, unless the call is persistent.
	maxFailures = 5

	// The delay before a retry doubles from firstBackoff up to maxBackoff.
	firstBackoff = 10 * time.Millisecond
	maxBackoff   = 500 * time.Millisecond
)

// failedAttempt describes how one attempt has failed.
type failedAttempt struct {
	reason string
	// sent is false if the request has certainly not left the client.
	sent bool
	// retryAfter is the delay that the node asked for.
	retryAfter time.Duration
	// redirect is true if the node has sent the call away and an untried owner is left, or if the attempt
	// has only missed its window.
	redirect bool
}

// sendsAway reports whether the refusal is about that node alone, so that another owner may serve at once.
func (f failedAttempt) sendsAway() bool {
	return f.reason == ReasonNotEnoughReplicasAlive || f.reason == ReasonNodeDraining || f.reason == ReasonNodeStarting
}

// free reports whether the failure says nothing about the cluster's load, so that the next attempt
// needs neither a delay nor budget.
func (f failedAttempt) free() bool {
	return f.redirect || f.unreachable()
}

// mayHaveApplied reports whether a write that failed in this way may have taken effect.
func (f failedAttempt) mayHaveApplied() bool {
	return f.sent && !nothingWritten(f.reason)
}

// unreachable reports whether the attempt found no usable node at the address.
func (f failedAttempt) unreachable() bool {
	return !f.sent && (f.reason == ReasonConnectFailed || f.reason == ReasonClusterMismatch)
}

// retryState is what is known about a call, including its latest failure.
type retryState struct {
	// pinned is true for a write that may have been applied and must not be applied twice.
	pinned bool
	// persistent is true if maxFailures does not apply.
	persistent bool
	// failures counts the failed attempts, except the free ones.
	failures int
	timeLeft time.Duration
}

type retryAction int

const (
	// giveUp ends the call with its error.
	giveUp retryAction = iota
	// retryAnyNode sends the request to the best node, which is usually another one.
	retryAnyNode
	// retrySameNode sends the write to the node that may have applied it.
	retrySameNode
)

type retryDecision struct {
	action retryAction
	delay  time.Duration
	// costsBudget is false if the failed attempt has put no load on any node.
	costsBudget bool
}

// decideRetry says what follows a failed attempt. It is a pure function, which knows neither the
// nodes nor the clock.
//
// A read may go to any node, and so may a write that has not been applied. A pinned write may only
// go back to the same node, which recognises its request id. At any other node, it could bring back
// a value that another client has read and replaced in the meantime.
func decideRetry(state retryState, failure failedAttempt) retryDecision {
	action := retryAnyNode
	switch {
	case state.pinned && failure.unreachable():
		action = giveUp
	case state.pinned:
		action = retrySameNode
	}
	if failure.free() && state.timeLeft > 0 {
		return retryDecision{action: action}
	}

	delay := max(failure.retryAfter, backoff(state.failures))
	exhausted := state.failures >= maxFailures && !state.persistent
	if !retryable(failure.reason) || exhausted || delay >= state.timeLeft {
		return retryDecision{action: giveUp}
	}
	return retryDecision{action: action, delay: delay, costsBudget: true}
}

func backoff(failures int) time.Duration {
	delay := firstBackoff
	for i := 1; i < failures && delay < maxBackoff; i++ {
		delay *= 2
	}
	return min(delay, maxBackoff)
}
