package quorate

import "sync/atomic"

const (
	callsPerRetry = 10
	retryReserve  = 100
)

// retryBudget limits retries to a tenth of the calls, plus a reserve. Without it, clients would
// multiply the load of a cluster that already has too much. The zero value is a full budget.
type retryBudget struct {
	// debt is the number of calls that it takes to fill the reserve again.
	debt atomic.Int64
}

// earn credits one call.
func (b *retryBudget) earn() {
	if b.debt.Load() > 0 {
		b.debt.Add(-1)
	}
}

// spend pays for one retry or hedge, or returns false.
func (b *retryBudget) spend() bool {
	return b.spendWithin(retryReserve)
}

// spendAfter pays for the retry of a failed attempt, or returns false. A lost connection may overdraw
// a second reserve, since hedges may have spent the first just before a node dies.
func (b *retryBudget) spendAfter(failure failedAttempt) bool {
	if failure.reason == ReasonConnectionLost {
		return b.spendWithin(2 * retryReserve)
	}
	return b.spend()
}

func (b *retryBudget) spendWithin(retries int64) bool {
	if b.debt.Add(callsPerRetry) > retries*callsPerRetry {
		b.debt.Add(-callsPerRetry)
		return false
	}
	return true
}
